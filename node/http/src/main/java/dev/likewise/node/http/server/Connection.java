package dev.likewise.node.http.server;

import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Evictable.Activity;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.work.Supervisor;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollTcpInfo;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's socket, independent of protocol: its buffers, the timeouts for slow clients, and graceful shutdown. This
 * handler precedes the decoder, where it sees every byte arrive, and notifies later handlers with an {@link Event}.
 * Runs on the event loop.
 */
final class Connection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** No client times out sooner than this. A client that simply has nothing more to send half-closes immediately. */
    private static final int ABANDON_MILLIS = 500;

    /** The budget for connections covers buffers of this size in each direction. */
    private static final int FREE_BUFFER_BYTES = 2 << 10;

    /** The reasons to close a connection. Each protocol handles them in its own way. */
    enum Event {
        /** The server is shutting down. Pending requests still get responses. */
        DRAIN,
        /** No request arrived within the idle timeout. */
        IDLE,
        /** Part of a request arrived, but the rest timed out. */
        REQUEST_TIMEOUT,
        /** The client has shut down its output. */
        INPUT_ENDED
    }

    /** Runs while no request is open. */
    final Timer idle = new Timer();
    /** Starts with any byte. The protocol stops it at the end of a request or a frame. */
    final Timer receiving = new Timer();
    /** Runs while written bytes are waiting for the client. The protocol restarts it when the client reads some. */
    final Timer sending = new Timer();

    /** The requests that have started and have no response yet. */
    final AtomicInteger runningRequests = new AtomicInteger();

    private final Timer unwritable = new Timer();
    private final Timer lingering = new Timer();
    private final HttpServer server;
    private final SocketChannel channel;
    private final InetAddress client;
    private final MeteredSocket socket;
    private final Buffers input;
    private final Buffers output;
    private final Sweeper sweeper;
    private ChannelHandlerContext context;
    private Runnable protocolCheck = () -> {};
    private boolean inputEnded;
    private boolean abandoned;

    Connection(HttpServer server, SocketChannel channel, MeteredSocket socket, Sweeper sweeper) {
        this.server = server;
        this.channel = channel;
        this.client = channel.remoteAddress().getAddress();
        this.socket = socket;
        this.input = new Buffers(Resource.REQUEST_BYTES);
        this.output = new Buffers(Resource.RESPONSE_BYTES);
        this.sweeper = sweeper;
    }

    HttpServer server() {
        return server;
    }

    InetAddress client() {
        return client;
    }

    /** The client that pays for this connection, and by default for its requests. */
    Client chargedTo() {
        return socket.client();
    }

    MeteredSocket socket() {
        return socket;
    }

    /** Charges the connection to a back end that has authenticated, or to the one client for whom a proxy keeps it. */
    void dedicateTo(Client other) {
        if (other.equals(socket.client())) {
            return;
        }
        socket.chargeTo(other);
        if (input.lease
                .transferTo(other)
                .or(() -> output.lease.transferTo(other))
                .isPresent()) {
            closeNow();
        }
    }

    /** Reports the memory that the protocol holds for incomplete messages. Closes the connection if that is too much. */
    void holdsInput(long bytes) {
        input.resize(bytes);
    }

    /** As {@link MeteredSocket#run}, but later, on the event loop. Thread-safe. */
    void executeMetered(Runnable work) {
        channel.eventLoop().execute(() -> socket.run(work));
    }

    /** Returns whether the connection will close once its pending requests have responses. */
    boolean isEnding() {
        return server.isDraining() || inputEnded;
    }

    boolean hasInputEnded() {
        return inputEnded;
    }

    /** Returns whether the client waited for a response and then closed its side. */
    boolean isAbandoned() {
        // A throttled socket reports the end of its input only after all input that it holds.
        return inputEnded ? abandoned : channel.isInputShutdown() && hasWaited();
    }

    /** See {@link HttpServer#readAfter}. The wait of a throttled socket counts as a delay in the network. */
    long readAfter() {
        return sweeper.oldestSweep();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        idle.start();
        socket.trackActivity(
                () -> runningRequests.get() > 0 ? Activity.WORKING : idle.running ? Activity.IDLE : Activity.OPEN);
        sweeper.connections.add(this);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        sweeper.connections.remove(this);
        input.resize(0);
        output.resize(0);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        receiving.start();
        ctx.fireChannelRead(bytes);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        unwritable.restartIf(!channel.isWritable());
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        ctx.fireUserEventTriggered(event);
        if (event instanceof ChannelInputShutdownEvent || event == SslCloseCompletionEvent.SUCCESS) {
            inputEnded = true;
            abandoned = hasWaited();
            if (lingering.running) {
                ctx.close();
            } else {
                ctx.fireUserEventTriggered(Event.INPUT_ENDED);
            }
        }
    }

    /** Only Linux reports the time between the client's last data and its FIN. Elsewhere every client is served. */
    private boolean hasWaited() {
        if (!(channel instanceof EpollSocketChannel socket) || !socket.isOpen()) {
            return false;
        }
        EpollTcpInfo times = socket.tcpInfo();
        return times.lastDataRecv() - times.lastAckRecv() > ABANDON_MILLIS;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(cause);
    }

    /** Closes at once. Logs only what is not the client's fault, so that scanners cannot fill the log. */
    void fail(Throwable cause) {
        if (!isClientsFault(cause)) {
            LOG.warn("A connection failed", cause);
        }
        closeNow();
    }

    /** Closes without waiting for the client, which still gets the responses that the socket accepts immediately. */
    private void closeNow() {
        context.flush().close();
    }

    static boolean isClientsFault(Throwable cause) {
        return cause instanceof IOException
                || cause instanceof PrematureChannelClosureException
                || (cause instanceof DecoderException && cause.getCause() instanceof SSLException);
    }

    /** Sends what was written, then closes. */
    void close() {
        sendAll().addListener(sent -> context.close());
    }

    /**
     * Flushes, shuts down the output and waits for the client to close. After a full close, further bytes from the
     * client would trigger a reset, which can destroy the last response in transit.
     */
    void closeOutput() {
        sendAll().addListener(sent -> {
            if (inputEnded || !sent.isSuccess()) {
                context.close();
                return;
            }
            sending.stop();
            linger();
            SslHandler tls = channel.pipeline().get(SslHandler.class);
            (tls == null ? sent : tls.closeOutbound()).addListener(done -> channel.shutdownOutput());
        });
    }

    private ChannelFuture sendAll() {
        sending.start();
        return context.writeAndFlush(Unpooled.EMPTY_BUFFER);
    }

    /** Gives the client the linger time to close its side. */
    void linger() {
        lingering.start();
        socket.setReading(true);
    }

    /** Runs the protocol's own check whenever the timeouts are checked, until the connection closes. */
    void onEachSweep(Runnable check) {
        protocolCheck = check;
    }

    private long unsentBytes() {
        return HttpServer.WATER_MARK.high() - channel.bytesBeforeUnwritable();
    }

    private void checkDeadlines() {
        protocolCheck.run();
        if (unsentBytes() > 0) {
            // A response may be waiting for the end of the loop's turn, and not for the client.
            context.flush();
        }
        // Large responses are charged as a whole. This covers what piles up until the channel becomes unwritable.
        output.resize(unsentBytes());
        Timeouts timeouts = server.timeouts();
        if (!channel.config().isAutoRead()) {
            // The server is not reading, so the client is not at fault.
            receiving.restartIf(receiving.running);
        }
        if (unwritable.hasExpired(timeouts.writeMillis())
                || sending.hasExpired(timeouts.writeMillis())
                || lingering.hasExpired(timeouts.lingerMillis())) {
            context.close();
        } else if (receiving.hasExpired(timeouts.requestMillis())) {
            receiving.stop();
            context.fireUserEventTriggered(Event.REQUEST_TIMEOUT);
        } else if (idle.hasExpired(server.idleMillis())) {
            context.fireUserEventTriggered(Event.IDLE);
        }
    }

    /** The charge for the buffers of one direction. */
    private final class Buffers {
        private final Budget.Lease lease;
        private long charged;

        Buffers(Resource resource) {
            lease = server.budgets().of(resource).lease(socket.client(), socket);
        }

        void resize(long bytes) {
            long due = channel.isOpen() ? Math.max(0, bytes - FREE_BUFFER_BYTES) : 0;
            if (due != charged) {
                charged = due;
                if (lease.resize(due).isPresent()) {
                    closeNow();
                }
            }
        }
    }

    /** Measures one kind of wait, with the resolution of the sweep interval. */
    final class Timer {
        private volatile boolean running;
        private long sinceNanos;

        /** Does nothing if the timer runs already. */
        void start() {
            if (!running) {
                restartIf(true);
            }
        }

        void stop() {
            running = false;
        }

        /** Restarts from zero if the wait continues, and otherwise stops. */
        void restartIf(boolean waiting) {
            running = waiting;
            sinceNanos = sweeper.now;
        }

        boolean isRunning() {
            return running;
        }

        private boolean hasExpired(long millis) {
            return running && sweeper.now - sinceNanos >= TimeUnit.MILLISECONDS.toNanos(millis);
        }
    }

    /** Checks the timeouts of one event loop's connections, so that a request needs neither a task nor a clock read. */
    static final class Sweeper {
        private final Set<Connection> connections = new HashSet<>();
        private final LongSupplier nanos;
        private Future<?> task;
        private long now;

        /** The {@link System#nanoTime} of the last sweeps, as a ring. */
        private final long[] sweeps = new long[4];

        private int oldest;

        private Sweeper(LongSupplier nanos) {
            this.nanos = nanos;
            now = nanos.getAsLong();
            Arrays.fill(sweeps, System.nanoTime());
        }

        static Sweeper start(EventExecutor loop, long everyMillis, LongSupplier nanos, Supervisor supervisor) {
            Sweeper sweeper = new Sweeper(nanos);
            sweeper.task = supervisor.repeatOn(loop, "http-timeouts", everyMillis, sweeper::sweep);
            return sweeper;
        }

        long oldestSweep() {
            return sweeps[oldest];
        }

        private void sweep() {
            now = nanos.getAsLong();
            sweeps[oldest] = System.nanoTime();
            oldest = (oldest + 1) % sweeps.length;
            // A copy, because a closed connection removes itself.
            List.copyOf(connections).forEach(Connection::checkDeadlines);
        }

        /** Thread-safe. */
        void stop() {
            task.cancel(false);
        }
    }
}
