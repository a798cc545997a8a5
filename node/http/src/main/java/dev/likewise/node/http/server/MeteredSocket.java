package dev.likewise.node.http.server;

import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.CpuBudget;
import dev.likewise.node.budget.Evictable;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Resource;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Charges a socket of any protocol to its client. While the client's address has no {@linkplain CpuBudget CPU time}, the
 * socket holds back its input and stops reading, so TCP slows the client down and nothing is lost. It comes first in
 * the pipeline, where the decision precedes all work, including TLS. Runs on the event loop unless stated otherwise.
 */
public final class MeteredSocket extends ChannelDuplexHandler implements Evictable {
    /** Bounds both the work that one read causes and the memory that a waiting socket holds. */
    private static final int READ_BYTES_MAX = 2 << 10;

    private final HttpServer server;
    private final SocketChannel channel;
    private final Lease connectionLease;
    private final Lease heldLease;

    /** A buffer that waits for its turn, followed by the buffers and events that must not overtake it. */
    private final Queue<Object> held = new ArrayDeque<>(1);

    private final Runnable turn = this::takeTurn;

    private volatile Client client;
    private volatile Supplier<Activity> protocolActivity = () -> Activity.IDLE;
    private volatile boolean paused;
    private ChannelHandlerContext context;
    private Optional<CpuBudget> cpu;

    /** {@code null} unless the first bytes of the connection have had to wait. */
    private Future<?> openingDeadline;

    private boolean opened;
    private boolean awaitsTurn;
    private boolean wantsInput = true;

    MeteredSocket(HttpServer server, SocketChannel channel, Client client) {
        this.server = server;
        this.channel = channel;
        this.client = client;
        this.connectionLease = server.budgets().of(Resource.CONNECTIONS).lease(client, this);
        this.heldLease = server.budgets().of(Resource.REQUEST_BYTES).lease(client, this);
    }

    /** Charges the connection itself until it closes. Called on the acceptor's thread. */
    Optional<Rejection> admit() {
        channel.closeFuture().addListener(closed -> connectionLease.release());
        return connectionLease.grow(1);
    }

    /** Thread-safe. */
    public Client client() {
        return client;
    }

    /** Charges the connection and its CPU time to another client from now on. */
    public void chargeTo(Client other) {
        client = other;
        cpu = server.budgets().cpu(other, channel.eventLoop());
        connectionLease.transferTo(other);
        heldLease.transferTo(other);
    }

    /** Sets the thread-safe source of the protocol's activity. Without one, the protocol is always idle. */
    void trackActivity(Supplier<Activity> source) {
        protocolActivity = source;
    }

    /** Runs work that is already admitted. Its time delays the client's later input. */
    void run(Runnable work) {
        if (cpu.isPresent()) {
            cpu.get().run(client, work);
        } else {
            work.run();
        }
    }

    /** Applies the protocol's own backpressure. Protocols must use this instead of the channel's auto-read option. */
    public void setReading(boolean wanted) {
        wantsInput = wanted;
        if (!channel.isOpen()) {
            return;
        }
        if (wanted && paused && !awaitsTurn) {
            awaitsTurn = true;
            cpu.ifPresentOrElse(
                    budget -> budget.enqueue(client, turn, !opened),
                    () -> channel.eventLoop().execute(turn));
        }
        boolean reading = wanted && !paused;
        if (channel.config().isAutoRead() != reading) {
            channel.config().setAutoRead(reading);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        cpu = server.budgets().cpu(client, channel.eventLoop());
        RecvByteBufAllocator adaptive = channel.config().getRecvByteBufAllocator();
        channel.config().setRecvByteBufAllocator(() -> new SmallReads(adaptive.newHandle()));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (paused) {
            // This happens after a half-close, when epoll reads the remaining input regardless of auto-read.
            held.add(bytes);
            heldLease.grow(bytes.capacity()).ifPresent(rejection -> ctx.close());
        } else if (cpu.isEmpty() || cpu.get().hasTime(client)) {
            opened = true;
            run(() -> ctx.fireChannelRead(bytes));
        } else {
            hold(bytes);
        }
    }

    private void hold(ByteBuf bytes) {
        held.add(bytes);
        heldLease.force(bytes.capacity());
        paused = true;
        if (!opened) {
            openingDeadline = channel.eventLoop()
                    .schedule(this::reject, server.timeouts().requestMillis(), TimeUnit.MILLISECONDS);
        }
        setReading(wantsInput);
    }

    private void reject() {
        server.budgets().countUnservedConnection(client);
        context.close();
    }

    private void takeTurn() {
        awaitsTurn = false;
        if (!channel.isOpen() || !wantsInput) {
            return;
        }
        if (!opened) {
            opened = true;
            openingDeadline.cancel(false);
        }
        ByteBuf bytes = (ByteBuf) held.remove();
        heldLease.force(-bytes.capacity());
        // Netty's flow control delivers messages only while auto-read is on.
        paused = false;
        setReading(true);
        context.fireChannelRead(bytes).fireChannelReadComplete();
        while (!held.isEmpty() && !(held.peek() instanceof ByteBuf)) {
            context.fireUserEventTriggered(held.remove());
        }
        paused = !held.isEmpty();
        setReading(wantsInput);
    }

    /** Netty's decoders ask for input even without auto-read, and epoll throws if the input has ended. */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (!paused && !channel.isInputShutdown()) {
            ctx.read();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!paused) {
            ctx.fireUserEventTriggered(event);
        } else if (event instanceof ChannelInputShutdownEvent
                && !opened
                && server.tls().isPresent()) {
            // The client can no longer complete a handshake.
            ctx.close();
        } else {
            held.add(event);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        if (!opened && openingDeadline != null) {
            openingDeadline.cancel(false);
            cpu.orElseThrow().cancel(client, turn);
        }
        held.forEach(ReferenceCountUtil::release);
        held.clear();
        heldLease.release();
    }

    @Override
    public Activity activity() {
        // Until the channel is registered, it has no event loop on which it could be closed.
        Activity activity = channel.isRegistered() ? protocolActivity.get() : Activity.WORKING;
        return activity == Activity.IDLE && paused ? Activity.OPEN : activity;
    }

    /** Closes below TLS, which would wait for a client that may not be reading. */
    @Override
    public void evict() {
        channel.eventLoop().execute(() -> context.close());
    }

    /** Caps the size of reads for as long as the client has to take turns. */
    @SuppressWarnings("deprecation") // Netty's own signatures still use Handle.
    private final class SmallReads extends RecvByteBufAllocator.DelegatingHandle
            implements RecvByteBufAllocator.ExtendedHandle {
        SmallReads(RecvByteBufAllocator.Handle adaptive) {
            super(adaptive);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(cpu.isEmpty() ? guess() : Math.min(guess(), READ_BYTES_MAX));
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier hasMore) {
            return ((RecvByteBufAllocator.ExtendedHandle) delegate()).continueReading(hasMore);
        }
    }
}
