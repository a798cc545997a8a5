package dev.likewise.node.runtime.peer;

import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.wire.Build;
import dev.likewise.testkit.Waits;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Optional;

/** A peer on a plain socket, for behavior that a correct peer would never show. */
final class RawPeer implements AutoCloseable {
    final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    RawPeer(TestNode node) throws IOException {
        int port = node.socketAddress().getPort();
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
    }

    /** Sends a valid {@code Hello}. */
    RawPeer hello(String replica) throws IOException {
        write(Frame.newBuilder()
                .setHello(HelloFrame.newBuilder()
                        .setProtocol(Build.current("test").maxProtocol())
                        .setCluster(TestNode.HASTY.cluster())
                        .setShards(TestNode.PLACEMENT.shards())
                        .setSpread(TestNode.PLACEMENT.spread())
                        .setReplica(replica)
                        .setReport(ReportFrame.newBuilder().setNumber(1).setClusterId(TestNode.CLUSTER.value())))
                .build());
        return this;
    }

    void write(Frame frame) throws IOException {
        out.writeInt(frame.getSerializedSize());
        frame.writeTo(out);
        out.flush();
    }

    void write(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
    }

    /** The next frame; empty at the end of the stream. */
    Optional<Frame> read() throws IOException {
        int length = in.read();
        if (length < 0) {
            return Optional.empty();
        }
        for (int i = 1; i < Integer.BYTES; i++) {
            length = (length << 8) | in.readUnsignedByte();
        }
        return Optional.of(Frame.parseFrom(in.readNBytes(length)));
    }

    /** Reads to the end of the stream and returns the last frame. */
    Frame readToLast() throws IOException {
        Frame last = Frame.getDefaultInstance();
        for (Optional<Frame> next = read(); next.isPresent(); next = read()) {
            last = next.get();
        }
        return last;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
