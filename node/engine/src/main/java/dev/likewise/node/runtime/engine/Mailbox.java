package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.budget.DelayLimit;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import dev.likewise.replication.wire.Message;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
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
 */
final class Mailbox {
    private static final int CHUNK_SIZE = 1_024;
    private static final int URGENT_CHUNK_SIZE = 64;

    /** This many writes are worth a step, so they do not wait for the end of a long turn of their event loop. */
    private static final int WAKING_WRITES = 128;

    private record WriteGroup(List<ShardInput> writes, boolean single, long queuedNanos) {}

    private final MessagePassingQueue<WriteGroup> writeGroups = new MpscUnboundedVarHandleArrayQueue<>(CHUNK_SIZE);
    private final MessagePassingQueue<ShardInput> fromPeers = new MpscUnboundedVarHandleArrayQueue<>(CHUNK_SIZE);
    private final MessagePassingQueue<ShardInput> urgent = new MpscUnboundedVarHandleArrayQueue<>(URGENT_CHUNK_SIZE);
    private final AtomicInteger queuedWrites = new AtomicInteger();
    private final AtomicInteger queuedSingleWrites = new AtomicInteger();
    private final AtomicLong deltaBytes = new AtomicLong();
    private final Wakeup wakeup;
    private final int capacity;
    private final ReplicaId self;
    private final LongSupplier nanos;

    /** A short queue fits into the next step, so its writes wait for the disk rather than for each other. */
    private final DelayLimit delay = new DelayLimit(DelayLimit.SHORT_QUEUE);

    /**
     * @param capacity the maximum number of queued writes
     * @param nanos a monotonic clock
     * @param wakeup signaled after each input
     */
    Mailbox(ReplicaId self, int capacity, LongSupplier nanos, Wakeup wakeup) {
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
        (next.isUrgentAt(self) ? urgent : fromPeers).offer(next);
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
     * Removes urgent messages until either limit is reached, but at least one if there is any. Called only by the
     * writer.
     */
    void drainUrgent(Consumer<ShardInput> consumer, int limit, int limitBytes) {
        drain(urgent, consumer, limit, limitBytes);
    }

    /** Like {@link #drainUrgent}, but for all other inputs from peers. */
    void drainFromPeers(Consumer<ShardInput> consumer, int limit, int limitBytes) {
        drain(fromPeers, consumer, limit, limitBytes);
    }

    private void drain(
            MessagePassingQueue<ShardInput> queue, Consumer<ShardInput> consumer, int limit, int limitBytes) {
        long bytes = 0;
        for (int i = 0; i < limit && bytes < limitBytes; i++) {
            ShardInput next = queue.poll();
            if (next == null) {
                break;
            }
            bytes += next.deltaBytes();
            consumer.accept(next);
        }
        if (bytes > 0) {
            deltaBytes.addAndGet(-bytes);
        }
    }

    /** Returns the size of the queued messages from peers. */
    long deltaBytes() {
        return deltaBytes.get();
    }

    boolean isEmpty() {
        return hasNoPriorityInput() && fromPeers.isEmpty();
    }

    /** Returns whether no write and no urgent message is queued. */
    boolean hasNoPriorityInput() {
        return writeGroups.isEmpty() && urgent.isEmpty();
    }

    /** Returns the approximate number of queued writes. */
    int queuedWrites() {
        return queuedWrites.get();
    }

    /** Returns the approximate number of queued inputs. */
    int size() {
        return queuedWrites.get() + fromPeers.size() + urgent.size();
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
