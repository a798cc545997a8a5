package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.budget.DelayLimit;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.wire.Message;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jctools.queues.MessagePassingQueue;
import org.jctools.queues.varhandle.MpscUnboundedVarHandleArrayQueue;

/**
 * The input queue of one writer, with many producers and a single consumer.
 *
 * <p>It consists of three FIFO queues, and nothing depends on the order between them:
 *
 * <ul>
 *   <li><em>Writes</em> are bounded, and are rejected when the queue is full. <em>Single</em> writes, for each of
 *       which a user is waiting, are rejected earlier if they form a standing queue (see {@link DelayLimit}).
 *   <li><em>Peer inputs</em> are always accepted, because the flow control of the links already bounds them.
 *   <li><em>Urgent messages</em>, which are the count lane and the deltas of siblings, are drained first.
 * </ul>
 *
 * <p>Each queue has its own share of a step, so a flood of writes cannot starve replication, or vice versa.
 *
 * <p>Writes arrive with their rows in memory. The rows of deltas are {@linkplain Prefetch prefetched} here, shortly before
 * their turn, because a peer may have sent more of them than the caches hold.
 */
final class Mailbox {
    private static final int CHUNK_SIZE = 1_024;
    private static final int URGENT_CHUNK_SIZE = 64;

    /** This many writes are worth a step, so they do not wait for the end of a long turn of their event loop. */
    private static final int WAKING_WRITES = 128;

    /** The size of the deltas in one queue whose rows are loaded ahead. These are about a thousand likes. */
    private static final int PREFETCHED_BYTES = 64 << 10;

    private record WriteGroup(List<ShardInput> writes, boolean single, long queuedNanos) {}

    private final MessagePassingQueue<WriteGroup> writeGroups = new MpscUnboundedVarHandleArrayQueue<>(CHUNK_SIZE);
    private final PeerQueue fromPeers = new PeerQueue(CHUNK_SIZE);
    private final PeerQueue urgent = new PeerQueue(URGENT_CHUNK_SIZE);
    private final AtomicInteger queuedWrites = new AtomicInteger();
    private final AtomicInteger queuedSingleWrites = new AtomicInteger();
    private final AtomicLong deltaBytes = new AtomicLong();
    private final Wakeup wakeup;
    private final int capacity;
    private final ReplicaId self;
    private final LongSupplier nanos;
    private final Function<ShardInput, CompletableFuture<Void>> prefetch;

    /** A short queue fits into the next step, so its writes wait for the disk rather than for each other. */
    private final DelayLimit delay = new DelayLimit(DelayLimit.SHORT_QUEUE);

    /**
     * @param capacity the maximum number of queued writes
     * @param nanos a monotonic clock
     * @param wakeup signaled after each input
     * @param prefetch starts to load the rows of an input from a peer; called by the writer
     */
    Mailbox(
            ReplicaId self,
            int capacity,
            LongSupplier nanos,
            Wakeup wakeup,
            Function<ShardInput, CompletableFuture<Void>> prefetch) {
        this.prefetch = prefetch;
        this.self = self;
        this.capacity = capacity;
        this.nanos = nanos;
        this.wakeup = wakeup;
    }

    /** Reserves capacity for one write, and returns false if the mailbox is full. Never blocks. */
    boolean reserveWrite() {
        return queuedWrites.getAndUpdate(count -> Math.min(capacity, count + 1)) < capacity;
    }

    /** Returns whether a single write would wait too long, and must be shed. */
    boolean isOverloaded() {
        return queuedSingleWrites.get() >= delay.limit();
    }

    /** Adds a single write for which capacity is reserved. Never blocks. */
    void putWrite(ShardInput write) {
        queuedSingleWrites.incrementAndGet();
        offer(new WriteGroup(List.of(write), true, nanos.getAsLong()));
    }

    /** Adds bulk writes for which capacity is reserved. They will all be applied in the same step. Never blocks. */
    void putWrites(List<ShardInput> group) {
        offer(new WriteGroup(group, false, nanos.getAsLong()));
    }

    private void offer(WriteGroup group) {
        Executor producer = group.writes().get(0).input() instanceof PendingWrite write ? write.executor() : null;
        writeGroups.offer(group);
        if (queuedWrites.get() < WAKING_WRITES) {
            wakeup.signalAfterTurnOf(producer);
        } else {
            wakeup.signal();
        }
    }

    /** Adds an input other than a write. Never blocks or fails. */
    void put(ShardInput next) {
        deltaBytes.addAndGet(next.deltaBytes());
        (next.isUrgentAt(self) ? urgent : fromPeers).add(next);
        wakeup.signal();
    }

    /**
     * Removes whole groups of writes until it has at least {@code limit} writes or none is left, and returns their
     * number. Called only by the writer.
     */
    int drainWrites(Consumer<ShardInput> consumer, int limit) {
        WriteGroup oldest = writeGroups.peek();
        long now = nanos.getAsLong();
        delay.observe(now, queuedSingleWrites.get(), oldest == null ? 0 : now - oldest.queuedNanos());
        int drained = 0;
        int single = 0;
        while (drained < limit) {
            WriteGroup group = writeGroups.poll();
            if (group == null) {
                break;
            }
            group.writes().forEach(consumer);
            drained += group.writes().size();
            single += group.single() ? 1 : 0;
        }
        queuedSingleWrites.addAndGet(-single);
        queuedWrites.addAndGet(-drained);
        return drained;
    }

    /**
     * Removes urgent messages until either limit is reached, but at least one if the first is ready. Called only by
     * the writer.
     */
    void drainUrgent(Consumer<ShardInput> consumer, int limit, int limitBytes) {
        urgent.drain(consumer, limit, limitBytes);
    }

    /** Like {@link #drainUrgent}, but for all other inputs from peers. */
    void drainFromPeers(Consumer<ShardInput> consumer, int limit, int limitBytes) {
        fromPeers.drain(consumer, limit, limitBytes);
    }

    /** Returns the size of the queued messages from peers. */
    long deltaBytes() {
        return deltaBytes.get();
    }

    boolean isEmpty() {
        return writeGroups.isEmpty() && urgent.size.get() == 0 && fromPeers.size.get() == 0;
    }

    /** Returns whether deltas are queued, and draining them would make progress. Called only by the writer. */
    boolean hasReadyDeltas() {
        return deltaBytes() > 0 && (urgent.isReady() || fromPeers.isReady());
    }

    /** Returns whether the mailbox is empty, or all its inputs wait for the disk. Called only by the writer. */
    boolean hasNoReadyInput() {
        return hasNoPriorityInput() && !fromPeers.isReady();
    }

    /** Like {@link #hasNoReadyInput}, for the writes and the urgent messages. */
    boolean hasNoPriorityInput() {
        return writeGroups.isEmpty() && !urgent.isReady();
    }

    /** Returns the approximate number of queued writes. */
    int queuedWrites() {
        return queuedWrites.get();
    }

    /** Returns the approximate number of queued inputs. */
    int size() {
        return queuedWrites.get() + fromPeers.size.get() + urgent.size.get();
    }

    private record Loading(ShardInput input, int bytes, CompletableFuture<Void> loaded) {}

    /** A FIFO queue whose first inputs are being prefetched. An input leaves it once its rows are in memory. */
    private final class PeerQueue {
        private final MessagePassingQueue<ShardInput> arrived;
        private final AtomicInteger size = new AtomicInteger();

        // Confined to the writer's thread.
        private final Queue<Loading> loading = new ArrayDeque<>();
        private long loadingBytes;

        PeerQueue(int chunkSize) {
            arrived = new MpscUnboundedVarHandleArrayQueue<>(chunkSize);
        }

        void add(ShardInput next) {
            size.incrementAndGet();
            arrived.offer(next);
        }

        boolean isReady() {
            return isFirstLoaded() || mayPrefetch();
        }

        private boolean isFirstLoaded() {
            return !loading.isEmpty() && loading.element().loaded().isDone();
        }

        private boolean mayPrefetch() {
            return loadingBytes < PREFETCHED_BYTES && !arrived.isEmpty();
        }

        void drain(Consumer<ShardInput> consumer, int limit, int limitBytes) {
            prefetchMore();
            long bytes = 0;
            for (int i = 0; i < limit && bytes < limitBytes && isFirstLoaded(); i++) {
                Loading next = loading.remove();
                bytes += next.bytes();
                loadingBytes -= next.bytes();
                deltaBytes.addAndGet(-next.bytes());
                size.decrementAndGet();
                consumer.accept(next.input());
                // The next rows load while the writer steps.
                prefetchMore();
            }
        }

        private void prefetchMore() {
            while (mayPrefetch()) {
                ShardInput next = arrived.poll();
                Loading started = new Loading(next, next.deltaBytes(), prefetch.apply(next));
                loading.add(started);
                loadingBytes += started.bytes();
                started.loaded().thenRun(wakeup::signal);
            }
        }
    }

    /** An input and the shard that it is addressed to. */
    record ShardInput(int shard, Input input) {
        /**
         * Counts and a sibling's own deltas overtake a backlog from other regions, because clients are waiting for
         * them.
         */
        boolean isUrgentAt(ReplicaId self) {
            return input instanceof Input.Received received
                    && (received.message() instanceof Message.CountLane
                            || (received.message() instanceof Message.Deltas deltas
                                    && deltas.origin().isSiblingOf(self)));
        }

        /** Returns the size of the message's payload, which is an estimate for the count lane. */
        int deltaBytes() {
            return input instanceof Input.Received received ? deltaBytes(received.message()) : 0;
        }

        private static int deltaBytes(Message message) {
            if (message instanceof Message.Deltas deltas) {
                return deltas.deltas().stream().mapToInt(delta -> delta.length).sum();
            }
            if (message instanceof Message.CountLane lane) {
                return CountLaneSettings.ROW_BYTES * lane.counterEntries().size();
            }
            if (message instanceof Message.DigestRows rows) {
                return rows.content().length;
            }
            return message instanceof Message.SnapshotPart part ? part.content().length : 0;
        }
    }
}
