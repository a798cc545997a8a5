package dev.likewise.replication.replica;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.store.StoredDelta;
import java.util.ArrayDeque;

/**
 * Tracks the replication of one origin's log to one peer over one link: what the peer should receive, what has been
 * sent, and what it has acknowledged. It holds no deltas, because the log itself is the queue. The window's size
 * bounds the memory used for a slow or dead peer.
 *
 * <p>Source: the progress of a follower in Ongaro, "Consensus: bridging theory and practice", 2014, section 10.2.1, and
 * etcd-io/raft's {@code tracker} package.
 */
final class SendWindow {
    private static final int BACKOFF_MAX = 4;

    private record InFlight(long seq, int bytes) {}

    /** A sequence number that the peer should reach, and the time since which it has been outstanding. */
    private record Outstanding(long seq, long sinceTicks) {}

    final ReplicaId origin;
    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();

    private long acked;
    private long sent;
    private long inFlightBytes;
    private long progressedAt;
    private int backoff;

    /** The first delta that the peer lacks; {@code null} if it lacks none. */
    private Outstanding next;

    /** An earlier end of the log that the peer has not reached yet; {@code null} if the peer lacks no delta. */
    private Outstanding goal;

    private boolean stuck;
    private boolean keepsUp;

    /**
     * @param acked the sequence number of the last delta that the peer has
     */
    SendWindow(ReplicaId origin, long acked) {
        this.origin = origin;
        this.acked = acked;
        this.sent = acked;
    }

    /** Records that the peer has the log up to this sequence number, from any sender. */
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

    /** Returns the sequence number of the last delta that was sent. */
    long sent() {
        return sent;
    }

    void sent(StoredDelta delta, long ticks) {
        if (inFlight.isEmpty()) {
            progressedAt = ticks;
        }
        inFlight.addLast(new InFlight(delta.seq(), delta.bytes().length));
        inFlightBytes += delta.bytes().length;
        sent = delta.seq();
    }

    /** Returns how many more bytes may be sent. One delta may always be sent when nothing is in flight. */
    long availableBytes(int windowBytes) {
        return inFlight.isEmpty() ? Math.max(1, windowBytes) : windowBytes - inFlightBytes;
    }

    /** Retransmits from the last acknowledged delta if the peer has stalled for too long, as frames were then lost. */
    void resendIfStuck(long resendMillis, long ticks) {
        if (!inFlight.isEmpty() && ticks - progressedAt >= resendMillis << backoff) {
            backoff = Math.min(backoff + 1, BACKOFF_MAX);
            rewind();
        }
    }

    /** Retransmits at once if an earlier retransmission has had no effect. */
    void endBackoff() {
        if (backoff > 0) {
            backoff = 0;
            rewind();
        }
    }

    private void rewind() {
        inFlight.clear();
        inFlightBytes = 0;
        sent = acked;
    }

    /**
     * Updates {@link #isStuck} and {@link #keepsUp}, which do not depend on who sends the deltas to the peer.
     *
     * @param end the sequence number of the last delta that the peer should receive
     */
    void updateProgress(long end, long graceMillis, long ticks) {
        if (acked >= end) {
            next = null;
            goal = null;
            stuck = false;
            keepsUp = true;
            return;
        }
        if (next == null || acked >= next.seq()) {
            next = new Outstanding(acked + 1, ticks);
        }
        stuck = ticks - next.sinceTicks() >= graceMillis;
        boolean inTime = goal == null || ticks - goal.sinceTicks() < graceMillis;
        boolean reached = goal != null && acked >= goal.seq();
        keepsUp = inTime && (keepsUp || reached);
        if (goal == null || reached) {
            goal = new Outstanding(end, ticks);
        }
    }

    /** Whether the peer lacks deltas and has applied none of them for the grace period. */
    boolean isStuck() {
        return stuck;
    }

    /** Whether the peer last received new deltas within the grace period. False for a peer with a backlog. */
    boolean keepsUp() {
        return keepsUp;
    }
}
