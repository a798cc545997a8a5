package dev.likewise.node.http.server;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Client;
import dev.likewise.node.config.Limits;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.proto.ForwardedRead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * One listening port. It detects the protocol of each new connection and builds the pipeline for it:
 *
 * <pre>
 * [TLS] - Connection - Http1 -------------------------- RequestHandler (after a 101: WebSocket)
 *                    \ Http2 - one channel per stream - RequestHandler
 * </pre>
 *
 * <p>Thread-safe.
 */
public final class HttpServer implements AutoCloseable {
    static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(32 << 10, 64 << 10);

    /** Divides the idle timeout when connections are scarce. The default result still exceeds nginx's one minute. */
    private static final int CROWDED_IDLE_DIVISOR = 8;

    /** The grace period for a client that connected just before the port closed to send its request. */
    private static final long LAST_REQUEST_MILLIS = 250;

    private record CachedHeaders(long second, HeaderBlock headers) {}

    private final EventLoops loops;
    private final Dispatcher dispatcher;
    private final Budgets budgets;
    private final HeaderBlock common;
    private final Timeouts timeouts;
    private final Clock clock;
    private final Optional<Tls> tls;
    private final Map<EventExecutor, Connection.Sweeper> sweepers = new HashMap<>();
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private RequestReporter reporter = RequestReporter.DIRECT;
    private volatile Channel listening;
    private volatile CachedHeaders cachedHeaders;
    private volatile boolean shutdownAnnounced;
    private volatile boolean draining;

    /**
     * Creates a server, on which the caller must then call {@link #bind}.
     *
     * @param common the headers of every response
     * @param nanos the monotonic clock for the timeouts of connections
     * @param tls closed with the server; empty to serve without TLS
     */
    public HttpServer(
            EventLoops loops,
            Dispatcher dispatcher,
            Budgets budgets,
            HeaderBlock common,
            Timeouts timeouts,
            Clock clock,
            LongSupplier nanos,
            Optional<Tls> tls) {
        this.loops = loops;
        this.dispatcher = dispatcher;
        this.budgets = budgets;
        this.common = common.and(dispatcher.cors().common());
        this.timeouts = timeouts;
        this.clock = clock;
        this.tls = tls;
        // Every loop sweeps from the start, so that the queueing time of its very first request is known too.
        loops.group.forEach(loop ->
                sweepers.put(loop, Connection.Sweeper.start(loop, timeouts.sweepMillis(), nanos, loops.supervisor)));
    }

    /** Sets how requests are reported, and returns this server. Call it before {@link #bind}. */
    public HttpServer reportingTo(RequestReporter given) {
        reporter = given;
        return this;
    }

    RequestReporter reporter() {
        return reporter;
    }

    /**
     * Starts listening, and returns this server. Blocks.
     *
     * @param address port 0 selects a free port
     * @throws IOException if the address cannot be bound, in which case the server is closed
     */
    public HttpServer bind(InetSocketAddress address) throws IOException {
        ChannelFuture bound = listen(address, new Http());
        listening = bound.channel();
        if (!bound.isSuccess()) {
            close();
            throw new IOException("cannot listen on " + address, bound.cause());
        }
        return this;
    }

    /** Opens a port on this server's event loops, for any protocol. Blocks until the result is known. */
    public ChannelFuture listen(InetSocketAddress address, Acceptor.Protocol protocol) {
        return new Acceptor(this, protocol).bind(address, loops.acceptor, loops.group);
    }

    /**
     * Returns a {@link System#nanoTime} that precedes the arrival of all bytes a loop is reading now. Call it on that
     * loop. The loop reads every socket at least once between two sweeps, however long it was paused, so it has accepted
     * and read everything that arrived before the oldest recorded sweep.
     */
    public long readAfter(EventExecutor loop) {
        return sweepers.get(loop).oldestSweep();
    }

    private final class Http implements Acceptor.Protocol {
        @Override
        public Client clientOf(InetAddress peer) {
            return budgets.clientOf(peer);
        }

        @Override
        public void accepted(SocketChannel channel, MeteredSocket socket) {
            accept(channel, socket);
        }
    }

    private void accept(SocketChannel channel, MeteredSocket socket) {
        Connection connection = new Connection(this, channel, socket, sweepers.get(channel.eventLoop()));
        if (tls.isPresent()) {
            channel.pipeline().addLast(new TlsDetector(connection), connection, new AlpnDetector(connection));
        } else {
            channel.pipeline().addLast(connection, new PrefaceDetector(connection));
        }
        connections.add(channel);
        if (draining) {
            // drain() may have missed this connection.
            channel.close();
        }
    }

    /** The address that the server listens on. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listening.localAddress();
    }

    /** Empty if the server speaks no TLS. */
    public Optional<Tls> tls() {
        return tls;
    }

    /** Returns the next event loop in round-robin order, for a request that has no local connection. */
    public Executor nextLoop() {
        return loops.group.next();
    }

    /**
     * Runs a read that a sibling has forwarded. Call this on the responder's executor.
     *
     * @throws ServiceException to reject the read
     */
    public void runForwarded(Caller caller, ForwardedRead read, Responder responder) {
        dispatcher.runForwarded(caller, read, this, responder);
    }

    Dispatcher dispatcher() {
        return dispatcher;
    }

    /** What the clients of this port are charged to. */
    public Budgets budgets() {
        return budgets;
    }

    public Limits limits() {
        return dispatcher.limits();
    }

    boolean isShutdownAnnounced() {
        return shutdownAnnounced;
    }

    boolean isDraining() {
        return draining;
    }

    public Timeouts timeouts() {
        return timeouts;
    }

    /** Returns the current idle timeout, which shrinks so that idle connections do not lock out active clients. */
    long idleMillis() {
        boolean crowded = connections.size() > limits().connectionsMax() / 2;
        return crowded ? timeouts.idleMillis() / CROWDED_IDLE_DIVISOR : timeouts.idleMillis();
    }

    /** Returns the headers of every response, including {@code Date}, which is formatted once per second. */
    HeaderBlock commonHeaders() {
        long second = TimeUnit.MILLISECONDS.toSeconds(clock.millis());
        CachedHeaders known = cachedHeaders;
        if (known == null || known.second != second) {
            String date = DateFormatter.format(Date.from(Instant.ofEpochSecond(second)));
            known = new CachedHeaders(second, common.and("Date", date));
            cachedHeaders = known;
        }
        return known.headers;
    }

    /**
     * Keeps serving for this long with {@code Connection: close} in every response, and then closes the port. Blocks.
     *
     * <p>HTTP/1.1 has no safe way to close an idle connection, because a request may be in transit and its client
     * cannot tell whether it was processed. Active connections are therefore closed after a response, before
     * {@link #drain} closes the rest.
     */
    public void announceShutdown(long millis) throws InterruptedException {
        shutdownAnnounced = true;
        listening.closeFuture().await(millis);
        listening.close().awaitUninterruptibly();
        for (EventExecutor loop : loops.group) {
            // The last connections may still be on their way from the acceptor.
            loop.submit(() -> {}).await(LAST_REQUEST_MILLIS);
        }
        connections.newCloseFuture().await(LAST_REQUEST_MILLIS);
    }

    /**
     * Stops accepting connections, completes the pending requests and waits until all connections are closed. Clients
     * are notified by {@code Connection: close} or GOAWAY.
     *
     * @return {@code false} if that took longer than {@code millis}
     */
    public boolean drain(long millis) throws InterruptedException {
        listening.close().awaitUninterruptibly();
        draining = true;
        connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(Connection.Event.DRAIN));
        return connections.newCloseFuture().await(millis);
    }

    /** Closes all connections at once. */
    @Override
    public void close() {
        listening.close().awaitUninterruptibly();
        connections.close();
        sweepers.values().forEach(Connection.Sweeper::stop);
        tls.ifPresent(Tls::close);
    }

    /** The threads that do the network I/O of some servers: with epoll on Linux, with the JDK's selector elsewhere. */
    public static final class EventLoops implements AutoCloseable {
        private static final long STOP_MILLIS = 5_000;

        private final EventLoopGroup acceptor;
        private final EventLoopGroup group;
        private final Supervisor supervisor;

        /** @param threads at least 1 */
        public EventLoops(int threads, Supervisor supervisor) {
            this.supervisor = supervisor;
            JsonBody.warmUp();
            IoHandlerFactory io = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
            acceptor = supervisor.eventLoops("accept", 1, io);
            group = supervisor.eventLoops("http", threads, io);
        }

        /** Stops the threads and closes their connections. */
        @Override
        public void close() {
            acceptor.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(STOP_MILLIS);
            group.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(2 * STOP_MILLIS);
        }
    }

    /** Starts TLS. A client that sends plain HTTP gets an error response that explains the mistake. */
    private final class TlsDetector extends OptionalSslHandler {
        private final Connection connection;

        TlsDetector(Connection connection) {
            super(tls.orElseThrow().context());
            this.connection = connection;
        }

        @Override
        protected SslHandler newSslHandler(ChannelHandlerContext ctx, SslContext context) {
            SslHandler handler = tls.orElseThrow().newHandler(ctx.alloc());
            handler.setHandshakeTimeoutMillis(timeouts.requestMillis());
            handler.setCloseNotifyFlushTimeoutMillis(timeouts.lingerMillis());
            return handler;
        }

        @Override
        protected ChannelHandler newNonSslHandler(ChannelHandlerContext ctx) {
            ctx.pipeline().remove(AlpnDetector.class);
            Http1.addTo(ctx.pipeline(), connection)
                    .reject(ServiceException.field("scheme", "scheme: http (expected: https, this port speaks TLS)"));
            return null;
        }
    }

    /** With TLS, the handshake names the protocol. The default is HTTP/1.1. */
    private static final class AlpnDetector extends ApplicationProtocolNegotiationHandler {
        private final Connection connection;

        AlpnDetector(Connection connection) {
            super(ApplicationProtocolNames.HTTP_1_1);
            this.connection = connection;
        }

        @Override
        protected void configurePipeline(ChannelHandlerContext ctx, String protocol) {
            if (protocol.equals(ApplicationProtocolNames.HTTP_2)) {
                Http2.addTo(ctx.pipeline(), connection);
            } else {
                Http1.addTo(ctx.pipeline(), connection);
            }
        }

        /** Netty would log a warning, which any client can cause at will. */
        @Override
        protected void handshakeFailure(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            ctx.close();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            super.userEventTriggered(ctx, event);
            if (event instanceof Connection.Event) {
                ctx.close();
            }
        }
    }

    /** Without TLS, a client of HTTP/2 starts with a fixed preface (RFC 9113, section 3.3). */
    private static final class PrefaceDetector extends ByteToMessageDecoder {
        private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf();

        private final Connection connection;

        PrefaceDetector(Connection connection) {
            this.connection = connection;
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            int length = Math.min(in.readableBytes(), PREFACE.readableBytes());
            if (!ByteBufUtil.equals(in, in.readerIndex(), PREFACE, PREFACE.readerIndex(), length)) {
                Http1.addTo(ctx.pipeline(), connection);
                ctx.pipeline().remove(this);
            } else if (length == PREFACE.readableBytes()) {
                Http2.addTo(ctx.pipeline(), connection);
                ctx.pipeline().remove(this);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof Connection.Event) {
                ctx.close();
            }
        }
    }
}
