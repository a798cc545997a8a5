package dev.likewise.node.redis;

import dev.likewise.common.HostPort;
import dev.likewise.common.HostPort.ListenException;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Acceptor;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.MeteredSocket;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.MetricWriter;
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
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Redis protocol port. It shares the event loops, read threads, tokens, certificate, timeouts and budgets of the
 * public HTTP port. Thread-safe.
 */
public final class RedisServer implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(RedisServer.class);

    /** The pipeline event that makes a connection stop reading commands. */
    static final Object DRAIN = new Object();

    /** Below the idle timeouts of cloud load balancers and NAT gateways, of which the shortest is four minutes. */
    private static final int KEEPALIVE_IDLE_SECONDS = 120;

    private static final int KEEPALIVE_INTERVAL_SECONDS = 30;
    private static final int KEEPALIVE_PROBES = 4;
    final Services services;
    final SharedServices shared;
    final LongAdder pushes;
    final RedisCounters counters = new RedisCounters();
    volatile HttpServer http;
    final Queries queries;
    final Publisher publisher;

    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final AtomicLong lastId = new AtomicLong();
    private final Optional<InetSocketAddress> configured;
    private volatile Optional<Channel> listening = Optional.empty();
    private volatile boolean draining;

    /** @param address empty if the protocol is disabled; port 0 selects a free port */
    public RedisServer(SharedServices shared, LongAdder pushes, Optional<InetSocketAddress> address) {
        this.shared = shared;
        this.services = shared.services();
        this.pushes = pushes;
        this.configured = address;
        queries = new Queries(shared);
        publisher = new Publisher(shared);
    }

    @Override
    public void start(HttpServer publicPort) throws IOException {
        http = publicPort;
        if (configured.isPresent()) {
            listen(configured.get());
        }
    }

    /**
     * Opens the port. Call this at most once, after {@link #start}. Blocks.
     *
     * @throws IOException if the address cannot be bound
     */
    public void listen(InetSocketAddress address) throws IOException {
        ChannelFuture bound = http.listen(address, new RedisProtocol());
        listening = Optional.of(bound.channel());
        if (!bound.isSuccess()) {
            throw new ListenException("redis", address, bound.cause());
        }
        publisher.start();
        LOG.info(
                "Listening for the Redis protocol on {}",
                HostPort.advertised(address().orElseThrow()));
    }

    @Override
    public Optional<CountWatch> countWatch() {
        return Optional.of(publisher);
    }

    public RedisCounters counters() {
        return counters;
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        counters.writeMetrics(out);
    }

    private final class RedisProtocol implements Acceptor.Protocol {
        @Override
        public Client clientOf(InetAddress peer) {
            return Handshake.usesTokens(services) ? http.budgets().clientOf(peer) : Client.TRUSTED;
        }

        @Override
        public void accepted(SocketChannel channel, MeteredSocket socket) {
            accept(channel, new ConnectionBudget(http.budgets(), socket));
        }

        @Override
        public void rejected(SocketChannel channel, Rejection rejection) {
            counters.dropped().increment();
            if (http.tls().isEmpty()) {
                // Client libraries recognize this error by its prefix.
                String error = "-ERR max number of clients reached: " + rejection.message() + "\r\n";
                channel.writeAndFlush(ByteBufUtil.writeAscii(channel.alloc(), error));
            }
        }
    }

    private void accept(SocketChannel channel, ConnectionBudget budget) {

        enableKeepAlive(channel);
        http.tls().ifPresent(tls -> channel.pipeline().addLast(tls.newHandler(channel.alloc())));
        channel.pipeline().addLast(new RedisConnection(this, channel, budget, lastId.incrementAndGet()));
        connections.add(channel);
        counters.connections().increment();
        channel.closeFuture().addListener(closed -> counters.connections().decrement());
        if (draining) {
            // drain() may have missed this connection.
            channel.pipeline().fireUserEventTriggered(DRAIN);
        }
    }

    /** Idle connections stay open, as in Redis, so only TCP keepalive can detect that a client's machine is gone. */
    private static void enableKeepAlive(SocketChannel channel) {
        channel.config().setKeepAlive(true);
        if (channel.config() instanceof EpollSocketChannelConfig epoll) {
            epoll.setTcpKeepIdle(KEEPALIVE_IDLE_SECONDS)
                    .setTcpKeepIntvl(KEEPALIVE_INTERVAL_SECONDS)
                    .setTcpKeepCnt(KEEPALIVE_PROBES);
        }
    }

    /** Returns the bound address; empty if the protocol is disabled. */
    public Optional<InetSocketAddress> address() {
        return listening.map(channel -> (InetSocketAddress) channel.localAddress());
    }

    /**
     * Stops accepting connections and commands, replies to the commands already read, and closes the connections.
     * Blocks for at most the given time. Call it while the engine is still accepting writes.
     */
    @Override
    public void drain(long millis) throws InterruptedException {
        stopListening();
        draining = true;
        connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(DRAIN));
        connections.newCloseFuture().await(millis);
    }

    /** Closes all connections immediately. Idempotent. */
    @Override
    public void close() {
        stopListening();
        connections.close().awaitUninterruptibly();
        publisher.close();
    }

    private void stopListening() {
        listening.filter(Channel::isOpen).ifPresent(channel -> channel.close().awaitUninterruptibly());
    }
}
