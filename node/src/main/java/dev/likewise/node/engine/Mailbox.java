package dev.likewise.node.engine;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jctools.queues.MessagePassingQueue;
import org.jctools.queues.varhandle.MpscUnboundedVarHandleArrayQueue;

/**
 * The inputs that wait for one writer. Many threads put, one takes.
 *
 * <p>There are three queues, each in order; nothing depends on the order between them. Taps are bounded and refused
 * when their queue is full. Inputs from peers always have room, because the link protocol bounds them. So a flood of
 * taps never blocks records, and neither kind takes the other's share of a step. Urgent messages come first:
 * the count lane, and the records of siblings.
 */
final class Mailbox {
    private static final int CHUNK = 1_024;
    private static final int URGENT_CHUNK = 64;

    private final MessagePassingQueue<List<ShardInput>> tapGroups = new MpscUnboundedVarHandleArrayQueue<>(CHUNK);
    private final MessagePassingQueue<ShardInput> fromPeers = new MpscUnboundedVarHandleArrayQueue<>(CHUNK);
    private final MessagePassingQueue<ShardInput> urgent = new MpscUnboundedVarHandleArrayQueue<>(URGENT_CHUNK);
    private final AtomicInteger taps = new AtomicInteger();
    private final AtomicLong recordBytes = new AtomicLong();
    private final Wakeup wakeup;
    private final int capacity;
    private final ReplicaId self;

    /**
     * @param capacity how many taps may wait
     * @param wakeup rung after each input
     */
    Mailbox(ReplicaId self, int capacity, Wakeup wakeup) {
        this.self = self;
        this.capacity = capacity;
        this.wakeup = wakeup;
    }

    /** Reserves room for one tap; false if there is none. Any thread; never blocks. */
    boolean reserveTap() {
        return taps.getAndUpdate(count -> Math.min(capacity, count + 1)) < capacity;
    }

    /** Adds taps whose room is reserved. One step takes all of them. Any thread; never blocks. */
    void putTaps(List<ShardInput> group) {
        tapGroups.offer(group);
        wakeup.ring();
    }

    /** Adds an input that is not a tap; there is always room. Any thread; never blocks. */
    void put(ShardInput next) {
        recordBytes.addAndGet(next.recordBytes());
        (next.isUrgentAt(self) ? urgent : fromPeers).offer(next);
        wakeup.ring();
    }

    /** Takes whole groups until it has {@code limit} taps, and returns their number. Only the writer uses this. */
    int drainTaps(Consumer<ShardInput> taker, int limit) {
        int taken = 0;
        while (taken < limit) {
            List<ShardInput> group = tapGroups.poll();
            if (group == null) {
                break;
            }
            group.forEach(taker);
            taken += group.size();
        }
        taps.addAndGet(-taken);
        return taken;
    }

    /**
     * Takes urgent messages up to a number and a size, but at least one if there is any. Only the writer uses this.
     */
    void drainUrgent(Consumer<ShardInput> taker, int limit, int limitBytes) {
        drain(urgent, taker, limit, limitBytes);
    }

    /** Like {@link #drainUrgent}, for all other inputs from peers. */
    void drainFromPeers(Consumer<ShardInput> taker, int limit, int limitBytes) {
        drain(fromPeers, taker, limit, limitBytes);
    }

    private void drain(MessagePassingQueue<ShardInput> queue, Consumer<ShardInput> taker, int limit, int limitBytes) {
        long bytes = 0;
        for (int i = 0; i < limit && bytes < limitBytes; i++) {
            ShardInput next = queue.poll();
            if (next == null) {
                break;
            }
            bytes += next.recordBytes();
            taker.accept(next);
        }
        if (bytes > 0) {
            recordBytes.addAndGet(-bytes);
        }
    }

    /** The size of the waiting records and count lane messages. */
    long recordBytes() {
        return recordBytes.get();
    }

    boolean isEmpty() {
        return hasOnlyRecords() && fromPeers.isEmpty();
    }

    /** Whether only inputs for {@link #drainFromPeers} wait. */
    boolean hasOnlyRecords() {
        return tapGroups.isEmpty() && urgent.isEmpty();
    }

    /** About how many taps wait. */
    int taps() {
        return taps.get();
    }

    /** About how many inputs wait. */
    int size() {
        return taps.get() + fromPeers.size() + urgent.size();
    }

    /** An input on its way to a shard. */
    record ShardInput(int shard, Input input) {
        /** Clients wait for counts and for a sibling's own records. So these overtake a backlog from other regions. */
        boolean isUrgentAt(ReplicaId self) {
            return input instanceof Input.Received received
                    && (received.message() instanceof Message.CountLane
                            || (received.message() instanceof Message.Records records
                                    && records.origin().isSiblingOf(self)));
        }

        /** The size of its records or chunk; an estimate for count lane messages. */
        int recordBytes() {
            return input instanceof Input.Received received ? recordBytes(received.message()) : 0;
        }

        private static int recordBytes(Message message) {
            if (message instanceof Message.Records records) {
                return records.records().stream().mapToInt(one -> one.length).sum();
            }
            if (message instanceof Message.CountLane lane) {
                return CountLaneSettings.ROW_BYTES * lane.columns().size();
            }
            if (message instanceof Message.DigestRows rows) {
                return rows.content().length;
            }
            return message instanceof Message.SnapshotPart part ? part.content().length : 0;
        }
    }
}
