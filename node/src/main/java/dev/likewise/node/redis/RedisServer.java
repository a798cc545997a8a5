package dev.likewise.node.redis;

import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Taps;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.config.HostPort.ListenException;
import dev.likewise.node.http.NodeHttp;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.Acceptor;
import dev.likewise.node.http.server.CpuMeter;
import dev.likewise.node.http.server.HttpCounters.RedisCounters;
import dev.likewise.node.http.server.HttpServer;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The port of the Redis protocol. It shares the event loops, read threads, tokens, certificate, timeouts and
 * budgets of the public HTTP port. So start it after {@link NodeHttp}, and close it before. Safe for all threads.
 */
public final class RedisServer implements AutoCloseable {
    /** The event that tells a connection to read no more commands. */
    static final Object DRAIN = new Object();

    /** Below the idle timeouts of cloud load balancers and NAT gateways, of which the shortest is four minutes. */
    private static final int KEEPALIVE_IDLE_SECONDS = 120;

    private static final int KEEPALIVE_INTERVAL_SECONDS = 30;
    private static final int KEEPALIVE_PROBES = 4;

    final Taps taps;
    final HttpServer http;
    final Services services;
    final Queries queries;
    final Publisher publisher;

    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final AtomicLong lastId = new AtomicLong();
    private final Channel listening;
    private volatile boolean draining;

    /**
     * Starts to listen. Blocks.
     *
     * @param address port 0 takes a free port
     * @throws IOException if the address cannot be bound; nothing is left running then
     */
    public RedisServer(InetSocketAddress address, Taps taps, Reads reads, NodeHttp beside) throws IOException {
        this.taps = taps;
        http = beside.publicPort();
        services = beside.live().services();
        queries = new Queries(services.likersVisibility(), taps);
        publisher = new Publisher(services.reader(), beside.live().settings(), services.supervisor());
        ChannelFuture bound = http.listen(address, new Redis());
        listening = bound.channel();
        if (!bound.isSuccess()) {
            close();
            throw new ListenException("redis", address, bound.cause());
        }
        reads.watch(beside.watch().and(publisher));
    }

    private final class Redis implements Acceptor.Protocol {
        @Override
        public Client clientOf(InetAddress peer) {
            return Handshake.usesTokens(services) ? http.budgets().clientOf(peer) : Client.TRUSTED;
        }

        @Override
        public void accepted(SocketChannel channel, Budget.Lease lease) {
            accept(channel, new ConnectionBudget(http.budgets(), lease));
        }

        @Override
        public void rejected(SocketChannel channel, Rejection rejection) {
            services.counters().redis().dropped().increment();
            if (http.tls().isEmpty()) {
                // Client libraries recognize the first words.
                String error = "-ERR max number of clients reached: " + rejection.message() + "\r\n";
                channel.writeAndFlush(ByteBufUtil.writeAscii(channel.alloc(), error));
            }
        }
    }

    private void accept(SocketChannel channel, ConnectionBudget budget) {
        RedisCounters counters = services.counters().redis();
        enableKeepAlive(channel);
        channel.pipeline().addLast(new CpuMeter(http.budgets().cpu(), budget::client));
        http.tls().ifPresent(tls -> channel.pipeline().addLast(tls.context().newHandler(channel.alloc())));
        channel.pipeline().addLast(new RedisConnection(this, channel, budget, lastId.incrementAndGet()));
        connections.add(channel);
        counters.connections().increment();
        channel.closeFuture().addListener(closed -> counters.connections().decrement());
        if (draining) {
            // drain() may have missed this connection.
            channel.pipeline().fireUserEventTriggered(DRAIN);
        }
    }

    /** An idle connection stays open, as in Redis, so only the kernel can find out that the client's machine is gone. */
    private static void enableKeepAlive(SocketChannel channel) {
        channel.config().setKeepAlive(true);
        if (channel.config() instanceof EpollSocketChannelConfig epoll) {
            epoll.setTcpKeepIdle(KEEPALIVE_IDLE_SECONDS)
                    .setTcpKeepIntvl(KEEPALIVE_INTERVAL_SECONDS)
                    .setTcpKeepCnt(KEEPALIVE_PROBES);
        }
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listening.localAddress();
    }

    /**
     * Takes no more connections or commands, answers the commands that were read, and closes the connections. Blocks
     * for at most this long. Call it while the engine still takes taps.
     */
    public void drain(long millis) throws InterruptedException {
        listening.close().awaitUninterruptibly();
        draining = true;
        connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(DRAIN));
        connections.newCloseFuture().await(millis);
    }

    /** Closes all connections at once. A second call does nothing. */
    @Override
    public void close() {
        if (listening.isOpen()) {
            listening.close().awaitUninterruptibly();
        }
        connections.close().awaitUninterruptibly();
        publisher.close();
    }
}
