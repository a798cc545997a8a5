package dev.likewise.replication.replica;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.store.StoredRecord;
import java.util.ArrayDeque;

/**
 * One origin's log on its way to one peer, during one link: what the peer should get, what was sent, and what the peer
 * has acknowledged. The outbox holds no records: the log is the queue. The window bounds memory for a slow or dead
 * peer.
 *
 * <p>Source: the progress of a follower in Ongaro, "Consensus: bridging theory and practice", 2014, section 10.2.1, and
 * etcd-io/raft's {@code tracker} package.
 */
final class Outbox {
    private static final int BACKOFF_MAX = 4;

    private record InFlight(long seq, int bytes) {}

    /** The peer should have the log up to this record since this time. */
    private record Owed(long seq, long sinceTicks) {}

    final ReplicaId origin;
    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();

    private long acked;
    private long sent;
    private long inFlightBytes;
    private long progressedAt;
    private int backoff;

    /** The first record that the peer lacks; {@code null} if it lacks none. */
    private Owed next;

    /** An earlier end of the log that the peer has not reached yet; {@code null} if the peer lacks no record. */
    private Owed goal;

    private boolean stuck;
    private boolean keepsUp;

    /** @param acked the number of the last record that the peer has */
    Outbox(ReplicaId origin, long acked) {
        this.origin = origin;
        this.acked = acked;
        this.sent = acked;
    }

    /** The peer has the log up to this record, from any sender. */
    void ack(long seq, long ticks) {
        if (seq <= acked) {
            return;
        }
        acked = seq;
        while (!inFlight.isEmpty() && inFlight.peekFirst().seq() <= acked) {
            inFlightBytes -= inFlight.removeFirst().bytes();
        }
        sent = Math.max(sent, acked);
        progressedAt = ticks;
        backoff = 0;
    }

    /** The number of the last record that was sent. */
    long sent() {
        return sent;
    }

    void sent(StoredRecord record, long ticks) {
        if (inFlight.isEmpty()) {
            progressedAt = ticks;
        }
        inFlight.addLast(new InFlight(record.seq(), record.bytes().length));
        inFlightBytes += record.bytes().length;
        sent = record.seq();
    }

    /** How many more bytes may be sent. One record may always be sent when nothing is in flight. */
    long room(int windowBytes) {
        return inFlight.isEmpty() ? Math.max(1, windowBytes) : windowBytes - inFlightBytes;
    }

    /**
     * Sends again from the last acknowledged record if the peer has made no progress for too long: frames were lost.
     */
    void resendIfStuck(long resendMillis, long ticks) {
        if (!inFlight.isEmpty() && ticks - progressedAt >= resendMillis << backoff) {
            backoff = Math.min(backoff + 1, BACKOFF_MAX);
            inFlight.clear();
            inFlightBytes = 0;
            sent = acked;
        }
    }

    /**
     * Updates {@link #isStuck} and {@link #keepsUp}. They do not depend on who sends the records to the peer.
     *
     * @param end the number of the last record that the peer should get
     */
    void watch(long end, long graceMillis, long ticks) {
        if (acked >= end) {
            next = null;
            goal = null;
            stuck = false;
            keepsUp = true;
            return;
        }
        if (next == null || acked >= next.seq()) {
            next = new Owed(acked + 1, ticks);
        }
        stuck = ticks - next.sinceTicks() >= graceMillis;
        boolean inTime = goal == null || ticks - goal.sinceTicks() < graceMillis;
        boolean reached = goal != null && acked >= goal.seq();
        keepsUp = inTime && (keepsUp || reached);
        if (goal == null || reached) {
            goal = new Owed(end, ticks);
        }
    }

    /** Whether the peer lacks records, and has applied none of them for the grace time. */
    boolean isStuck() {
        return stuck;
    }

    /** Whether the peer was last seen to get new records within the grace time. A peer with a backlog was not. */
    boolean keepsUp() {
        return keepsUp;
    }
}
