package dev.likewise.node.runtime.peer;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.runtime.peer.FrameCodec.MalformedFrame;
import dev.likewise.node.runtime.peer.LinkFaults.PeerFault;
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
 * <p>The peer is identified by the dialed address or by its {@code Hello}. An accepted connection sends nothing before
 * that {@code Hello}, because a partitioned peer must receive nothing and an unknown client need not learn this node's
 * name.
 */
final class FaultHandler extends ChannelDuplexHandler {
    private final LinkFaults faults;
    private final RandomGenerator random;
    private final String dialed;
    private final long heldBytesMax;
    private ChannelHandlerContext ctx;
    private FaultQueue in;
    private FaultQueue out;
    private String node;
    private boolean openedDuringPartition;

    /**
     * @param dialed the address that this side dialed, or empty for an accepted connection
     * @param heldBytesMax the maximum bytes buffered in each direction
     */
    FaultHandler(LinkFaults faults, RandomGenerator random, String dialed, long heldBytesMax) {
        this.faults = faults;
        this.random = random;
        this.dialed = dialed;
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
        if (!dialed.isEmpty()) {
            belongsTo(faults.directory().at(dialed, ctx.channel().remoteAddress()));
        } else {
            out.gated = true;
        }
        ctx.fireChannelActive();
    }

    private void belongsTo(String known) {
        if (known != null && !known.equals(node)) {
            node = known;
            openedDuringPartition = fault().isPartitioned();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Frame frame && frame.hasHello()) {
            identify(frame.getHello().getReplica());
            out.open();
        } else if (message instanceof MalformedFrame) {
            stopWaitingForHello();
        }
        in.offer(message, null);
    }

    private void identify(String replica) {
        String claimed;
        try {
            claimed = ReplicaId.parse(replica).fullName();
        } catch (IllegalArgumentException e) {
            // The protocol rejects a malformed id, and no fault can name it.
            return;
        }
        belongsTo(claimed);
        if (!dialed.isEmpty()) {
            faults.directory().addNodeAt(claimed, dialed, ctx.channel().remoteAddress());
        }
    }

    /** Called when no {@code Hello} will arrive. Drops the output that is waiting for it and lets later output pass. */
    void stopWaitingForHello() {
        if (out.gated) {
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
     * @return whether the connection must be replaced, because it lost frames to a partition that has now healed
     */
    boolean faultsChanged() {
        in.faultChanged();
        out.faultChanged();
        return (openedDuringPartition || in.droppedByPartition || out.droppedByPartition) && !fault().isPartitioned();
    }

    /** Returns the number of outgoing bytes that are being held back. */
    long heldBytes() {
        return out.heldBytes;
    }

    /** The node at the other end, {@code null} while it is not known. */
    String node() {
        return node;
    }

    /**
     * One direction of the connection. Drops or delays frames while preserving their order. A full queue drops frames,
     * as a network does. A gated queue holds all frames until it is opened.
     */
    private final class FaultQueue {

        private record Held(Object message, int bytes, ChannelPromise promise, long dueNanos) {}

        private final boolean inbound;
        private final EventExecutor loop = ctx.executor();
        private final Deque<Held> held = new ArrayDeque<>();
        private long heldBytes;
        private long lastDueNanos;
        private long freeNanos;
        private boolean gated;
        private boolean waiting;
        private boolean droppedByPartition;

        FaultQueue(boolean inbound) {
            this.inbound = inbound;
            this.lastDueNanos = loop.ticker().nanoTime();
            this.freeNanos = lastDueNanos;
        }

        private LinkFault current() {
            if (openedDuringPartition) {
                return LinkFault.PARTITION;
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
            if (PeerFault.passesAll(now) && held.isEmpty() && !gated) {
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
            droppedByPartition |= now.partitioned();
            return now.partitioned()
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

        /**
         * Releases the held frames immediately if the delay was lifted, or drops them if the link is now partitioned.
         */
        void faultChanged() {
            LinkFault now = current();
            if (now.partitioned() || (now.delayMillis() == 0 && now.jitterMillis() == 0 && now.bytesPerSecond() == 0)) {
                lastDueNanos = loop.ticker().nanoTime();
                freeNanos = lastDueNanos;
                if (!gated) {
                    releaseUntil(Long.MAX_VALUE);
                }
            }
        }

        void open() {
            gated = false;
            release();
        }

        /** Drops the held messages. */
        void clear() {
            held.forEach(one -> drop(one.promise()));
            held.clear();
            heldBytes = 0;
        }

        private void release() {
            if (gated) {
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
                if (next.bytes() > 0 && current().partitioned()) {
                    droppedByPartition = true;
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

        /** Called when the connection closes. Releases the held frames immediately, unless the link is partitioned. */
        void end() {
            gated = false;
            releaseUntil(Long.MAX_VALUE);
        }
    }
}
