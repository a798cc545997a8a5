package dev.likewise.simulations.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Opens many misbehaving connections to a node: idle ones, ones that send their requests a byte at a time, and one that
 * sends many requests and never reads. It runs in its own process because file descriptors are limited, and prints how
 * many connections are open.
 */
final class ConnectionFlood {
    private static final String SLOW_REQUEST = "GET /v1/posts/p/likes HTTP/1.1\r\nHost: localhost\r\nX-Filler: ";
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int ASKED_AT_ONCE = 64;

    private ConnectionFlood() {}

    /**
     * Runs until it receives input and the node has closed all slow connections. The arguments are the port and the
     * numbers of idle and of slow connections.
     */
    public static void main(String[] args) throws IOException {
        InetSocketAddress node = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]));
        List<SocketChannel> idle = connect(node, Integer.parseInt(args[1]));
        List<SocketChannel> slow = connect(node, Integer.parseInt(args[2]));
        SocketChannel greedy = connect(node, 1).get(0);
        System.out.println("open " + (idle.size() + slow.size() + 1));
        ByteBuffer many = ByteBuffer.wrap("GET /v1/likes?posts=a,b,c,d,e,f,g,h HTTP/1.1\r\nHost: localhost\r\n\r\n"
                .repeat(ASKED_AT_ONCE)
                .getBytes(StandardCharsets.US_ASCII));
        long asked = 0;
        for (int round = 0; System.in.available() == 0 || !slow.isEmpty(); round++) {
            byte next = (byte) (round < SLOW_REQUEST.length() ? SLOW_REQUEST.charAt(round) : 'x');
            slow.removeIf(channel -> !send(channel, ByteBuffer.wrap(new byte[] {next})));
            for (int wrote = 1; wrote > 0 && greedy.isOpen(); asked += wrote) {
                many.rewind();
                wrote = sendManyRequests(greedy, many);
            }
            LockSupport.parkNanos(ROUND_NANOS);
        }
        idle.removeIf(ConnectionFlood::isClosed);
        System.out.println("asked " + asked);
        System.out.println("slow " + slow.size());
        System.out.println("idle " + idle.size());
    }

    private static List<SocketChannel> connect(InetSocketAddress node, int number) throws IOException {
        List<SocketChannel> channels = new ArrayList<>();
        for (int i = 0; i < number; i++) {
            SocketChannel channel = SocketChannel.open(node);
            channel.configureBlocking(false);
            channels.add(channel);
        }
        return channels;
    }

    private static boolean send(SocketChannel channel, ByteBuffer bytes) {
        try {
            channel.write(bytes);
            return !isClosed(channel);
        } catch (IOException closed) {
            return false;
        }
    }

    private static int sendManyRequests(SocketChannel channel, ByteBuffer bytes) throws IOException {
        try {
            return channel.write(bytes);
        } catch (IOException closed) {
            channel.close();
            return 0;
        }
    }

    /** Returns whether the node has closed the connection, skipping any data that it sent before. */
    private static boolean isClosed(SocketChannel channel) {
        try {
            ByteBuffer sent = ByteBuffer.allocate(512);
            int read = channel.read(sent);
            while (read > 0) {
                sent.clear();
                read = channel.read(sent);
            }
            return read < 0;
        } catch (IOException closed) {
            return true;
        }
    }
}
