package dev.likewise.node.peer;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.peer.FrameCodec.Garbled;
import dev.likewise.node.peer.LinkFaults.PeerFault;
import dev.likewise.replication.proto.Frame;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Applies {@link LinkFaults} to one connection, between the codec and {@link Connection}.
 *
 * <p>The dialled address or the peer's {@code Hello} identifies the peer. An accepted connection sends nothing before
 * that {@code Hello}: a peer behind a cut must receive nothing, and a stranger need not learn this node's name.
 */
final class FaultHandler extends ChannelDuplexHandler {
    private final LinkFaults faults;
    private final RandomGenerator random;
    private final String dialled;
    private final long heldBytesMax;
    private ChannelHandlerContext ctx;
    private FaultQueue in;
    private FaultQueue out;
    private String node;
    private boolean openedDuringCut;

    /**
     * @param dialled the address that this side dialled, empty if it accepted
     * @param heldBytesMax how much may be kept back in each direction
     */
    FaultHandler(LinkFaults faults, RandomGenerator random, String dialled, long heldBytesMax) {
        this.faults = faults;
        this.random = random;
        this.dialled = dialled;
        this.heldBytesMax = heldBytesMax;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        ctx = context;
        in = new FaultQueue(true);
        out = new FaultQueue(false);
    }

    private PeerFault fault() {
        return node == null ? PeerFault.NONE : faults.of(node);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (!dialled.isEmpty()) {
            belongsTo(faults.directory().at(dialled, ctx.channel().remoteAddress()));
        } else {
            out.shut = true;
        }
        ctx.fireChannelActive();
    }

    private void belongsTo(String known) {
        if (known != null && !known.equals(node)) {
            node = known;
            openedDuringCut = fault().isCut();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Frame frame && frame.hasHello()) {
            identify(frame.getHello().getReplica());
            out.open();
        } else if (message instanceof Garbled) {
            stopWaitingForHello();
        }
        in.offer(message, null);
    }

    private void identify(String replica) {
        String said;
        try {
            said = ReplicaId.parse(replica).fullName();
        } catch (IllegalArgumentException e) {
            // The protocol refuses a malformed id, and no fault can name it.
            return;
        }
        belongsTo(said);
        if (!dialled.isEmpty()) {
            faults.directory().metAt(said, dialled, ctx.channel().remoteAddress());
        }
    }

    /** No {@code Hello} will come. Drops the output that waits for it, and lets later output pass. */
    void stopWaitingForHello() {
        if (out.shut) {
            out.clear();
            out.open();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        out.offer(message, promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        in.end();
        out.end();
        ctx.fireChannelInactive();
    }

    /**
     * Applies changed faults.
     *
     * @return whether the connection must be replaced, because it lost frames to a cut that is now healed
     */
    boolean faultsChanged() {
        in.faultChanged();
        out.faultChanged();
        return (openedDuringCut || in.cutDropped || out.cutDropped) && !fault().isCut();
    }

    /** How many bytes are kept back on their way out. */
    long heldBytes() {
        return out.heldBytes;
    }

    /** The node at the other end, {@code null} while it is not known. */
    String node() {
        return node;
    }

    /**
     * One direction of the connection. Drops or delays frames and keeps their order. A full queue drops frames, as a
     * network does. A shut queue holds all frames until it is opened.
     */
    private final class FaultQueue {

        private record Held(Object message, int bytes, ChannelPromise promise, long dueNanos) {}

        private final boolean inbound;
        private final EventExecutor loop = ctx.executor();
        private final Deque<Held> held = new ArrayDeque<>();
        private long heldBytes;
        private long lastDueNanos;
        private long freeNanos;
        private boolean shut;
        private boolean waiting;
        private boolean cutDropped;

        FaultQueue(boolean inbound) {
            this.inbound = inbound;
            this.lastDueNanos = loop.ticker().nanoTime();
            this.freeNanos = lastDueNanos;
        }

        private LinkFault current() {
            if (openedDuringCut) {
                return PeerFault.CUT;
            }
            return inbound ? fault().in() : fault().out();
        }

        private void pass(Object message, ChannelPromise promise) {
            if (inbound) {
                ctx.fireChannelRead(message);
            } else {
                ctx.write(message, promise);
            }
        }

        /** Passes, delays or drops a frame. Other messages keep their place among the frames and are never dropped. */
        void offer(Object message, ChannelPromise promise) {
            LinkFault now = current();
            if (PeerFault.passesAll(now) && held.isEmpty() && !shut) {
                pass(message, promise);
                return;
            }
            int bytes = message instanceof Frame frame ? FrameCodec.LENGTH_BYTES + frame.getSerializedSize() : 0;
            if (bytes > 0 && isDropped(now, bytes)) {
                drop(promise);
                return;
            }
            held.add(new Held(message, bytes, promise, dueNanos(now, bytes)));
            heldBytes += bytes;
            release();
        }

        private boolean isDropped(LinkFault now, int bytes) {
            cutDropped |= now.cut();
            return now.cut()
                    || heldBytes + bytes > heldBytesMax
                    || (now.loss() > 0 && random.nextDouble() < now.loss());
        }

        private static void drop(ChannelPromise promise) {
            if (promise != null) {
                promise.trySuccess();
            }
        }

        /** When a frame may pass. Never before the previous frame, so that jitter keeps the order. */
        private long dueNanos(LinkFault now, int bytes) {
            long nanos = loop.ticker().nanoTime();
            if (now.bytesPerSecond() > 0) {
                freeNanos = Math.max(freeNanos, nanos) + TimeUnit.SECONDS.toNanos(bytes) / now.bytesPerSecond();
                nanos = freeNanos;
            }
            long jitter = now.jitterMillis() == 0
                    ? 0
                    : random.nextLong(TimeUnit.MILLISECONDS.toNanos(now.jitterMillis()) + 1);
            long due = nanos + TimeUnit.MILLISECONDS.toNanos(now.delayMillis()) + jitter;
            lastDueNanos = Math.max(lastDueNanos, due);
            return lastDueNanos;
        }

        /** Passes the held frames at once if the delay has ended, or drops them if the link is now cut. */
        void faultChanged() {
            LinkFault now = current();
            if (now.cut() || (now.delayMillis() == 0 && now.jitterMillis() == 0 && now.bytesPerSecond() == 0)) {
                lastDueNanos = loop.ticker().nanoTime();
                freeNanos = lastDueNanos;
                if (!shut) {
                    releaseUntil(Long.MAX_VALUE);
                }
            }
        }

        void open() {
            shut = false;
            release();
        }

        /** Drops the held messages. */
        void clear() {
            held.forEach(one -> drop(one.promise()));
            held.clear();
            heldBytes = 0;
        }

        private void release() {
            if (shut) {
                return;
            }
            releaseUntil(loop.ticker().nanoTime());
            if (!held.isEmpty() && !waiting) {
                waiting = true;
                long wait = held.element().dueNanos() - loop.ticker().nanoTime();
                loop.schedule(this::waited, Math.max(0, wait), TimeUnit.NANOSECONDS);
            }
        }

        private void waited() {
            waiting = false;
            release();
        }

        private void releaseUntil(long nanos) {
            boolean any = false;
            while (!held.isEmpty() && held.element().dueNanos() <= nanos) {
                Held next = held.remove();
                heldBytes -= next.bytes();
                if (next.bytes() > 0 && current().cut()) {
                    cutDropped = true;
                    drop(next.promise());
                } else {
                    pass(next.message(), next.promise());
                    any = true;
                }
            }
            if (any && inbound) {
                ctx.fireChannelReadComplete();
            } else if (any) {
                ctx.flush();
            }
        }

        /** The connection is closed. Passes the held frames at once, unless the link is cut. */
        void end() {
            shut = false;
            releaseUntil(Long.MAX_VALUE);
        }
    }
}
