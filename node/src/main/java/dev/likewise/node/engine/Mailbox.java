package dev.likewise.node.engine;

import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.replica.ReplicaSettings.CountLaneSettings;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jctools.queues.MessagePassingQueue;
import org.jctools.queues.varhandle.MpscUnboundedVarHandleArrayQueue;
import org.jctools.queues.varhandle.MpscVarHandleArrayQueue;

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

    private final MessagePassingQueue<ShardInput> taps;
    private final MessagePassingQueue<ShardInput> fromPeers = new MpscUnboundedVarHandleArrayQueue<>(CHUNK);
    private final MessagePassingQueue<ShardInput> urgent = new MpscUnboundedVarHandleArrayQueue<>(URGENT_CHUNK);
    private final AtomicLong recordBytes = new AtomicLong();
    private final Wakeup wakeup;
    private final int capacity;

    /**
     * @param capacity how many taps may wait
     * @param wakeup rung after each input
     */
    Mailbox(int capacity, Wakeup wakeup) {
        this.taps = new MpscVarHandleArrayQueue<>(Math.max(2, capacity));
        this.capacity = capacity;
        this.wakeup = wakeup;
    }

    /** Adds a tap; false if there is no room. Any thread; never blocks. */
    boolean offerTap(ShardInput tap) {
        if (taps.size() >= capacity || !taps.offer(tap)) {
            return false;
        }
        wakeup.ring();
        return true;
    }

    /** Adds an input that is not a tap; there is always room. Any thread; never blocks. */
    void put(ShardInput next) {
        add(next.isCountLane() ? urgent : fromPeers, next);
    }

    /** As {@link #put}, ahead of other inputs from peers. */
    void putUrgent(ShardInput next) {
        add(urgent, next);
    }

    private void add(MessagePassingQueue<ShardInput> queue, ShardInput next) {
        recordBytes.addAndGet(next.recordBytes());
        queue.offer(next);
        wakeup.ring();
    }

    /** Takes at most {@code limit} taps and returns their number. Only the writer uses this. */
    int drainTaps(Consumer<ShardInput> taker, int limit) {
        return taps.drain(taker::accept, limit);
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
        return taps.isEmpty() && urgent.isEmpty();
    }

    /** About how many taps wait. */
    int taps() {
        return taps.size();
    }

    /** About how many inputs wait. */
    int size() {
        return taps.size() + fromPeers.size() + urgent.size();
    }

    /** An input on its way to a shard. */
    record ShardInput(int shard, Input input) {
        boolean isCountLane() {
            return input instanceof Input.Received received && received.message() instanceof Message.CountLane;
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
