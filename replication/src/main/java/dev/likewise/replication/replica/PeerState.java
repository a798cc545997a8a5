package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.StoredRecord;
import java.util.ArrayDeque;

/**
 * All that this shard knows of one peer: its last report, what it has acknowledged, and which own records are on their
 * way to it. The window bounds memory for a slow or dead peer. There is no send queue: the log is the queue.
 *
 * <p>Source: the progress of a follower in Ongaro, "Consensus: bridging theory and practice", 2014, section 10.2.1, and
 * etcd-io/raft's {@code tracker} package.
 */
final class PeerState {
    private static final int BACKOFF_MAX = 4;

    private record InFlight(long seq, int bytes) {}

    /** "All my taps up to this time are in my log up to this record." */
    private record Promise(long seq, HybridTimestamp until) {}

    final ReplicaId peer;
    private final ReplicaId self;
    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();

    /** Own columns to send ahead of the records; {@code null} before the first link and after the peer is retired. */
    CountLaneSender.Backlog lane;

    private boolean up;
    private PeerView view = PeerView.NOTHING;
    private VersionVector acked = VersionVector.EMPTY;
    private Promise promise;
    private HybridTimestamp heardUntil;
    private long sent;
    private long inFlightBytes;
    private long progressedAt;
    private int backoff;
    private long trimmedSaidAt;
    private boolean trimmedSaid;

    PeerState(ReplicaId peer, ReplicaId self) {
        this.peer = peer;
        this.self = self;
    }

    /** A new link is up. Records sent on an older link may be lost, so sending starts from what the peer reports. */
    void up(PeerView reported, long ticks) {
        up = true;
        view = reported;
        acked = reported.applied();
        rewind(ticks);
        backoff = 0;
        trimmedSaid = false;
    }

    void down() {
        up = false;
        inFlight.clear();
        inFlightBytes = 0;
    }

    boolean isUp() {
        return up;
    }

    /** The peer's last report. */
    PeerView view() {
        return view;
    }

    void report(PeerView reported, long ticks) {
        view = reported;
        ack(reported.applied(), ticks);
    }

    /** What the peer has durably applied, by reports and acknowledgements. */
    VersionVector acked() {
        return acked;
    }

    /** The number of the last own record that the peer has. */
    long ackedSeq() {
        return acked.seq(self);
    }

    void ack(VersionVector applied, long ticks) {
        long before = ackedSeq();
        acked = VersionVector.merge(acked, applied);
        if (ackedSeq() == before) {
            return;
        }
        while (!inFlight.isEmpty() && inFlight.peekFirst().seq() <= ackedSeq()) {
            inFlightBytes -= inFlight.removeFirst().bytes();
        }
        sent = Math.max(sent, ackedSeq());
        progressedAt = ticks;
        backoff = 0;
    }

    /**
     * Takes the promise of the last report. It becomes valid when its record is applied here. An older open promise is
     * kept: under load, the newest promise would always be ahead of the applied records.
     *
     * @param appliedSeq the peer's last record that is applied here
     */
    void promised(long appliedSeq) {
        Promise latest = new Promise(view.applied().seq(peer), view.includedUntil());
        if (latest.seq() <= appliedSeq) {
            keep(latest);
        } else if (promise == null) {
            promise = latest;
        }
    }

    /** The peer's own records are applied here up to this one. */
    void applied(long seq) {
        if (promise != null && promise.seq() <= seq) {
            keep(promise);
            promise = null;
        }
    }

    private void keep(Promise kept) {
        heardUntil = heardUntil == null ? kept.until() : HybridTimestamp.max(heardUntil, kept.until());
    }

    /** All taps that the peer took up to this time are applied here; {@code null} if that is not known. */
    HybridTimestamp heardUntil() {
        return heardUntil;
    }

    /** The number of the last own record that was sent. */
    long sent() {
        return sent;
    }

    /** How many more bytes may be sent. One record may always be sent when nothing is in flight. */
    long room(int windowBytes) {
        return inFlight.isEmpty() ? Math.max(1, windowBytes) : windowBytes - inFlightBytes;
    }

    void sent(StoredRecord record, long ticks) {
        if (inFlight.isEmpty()) {
            progressedAt = ticks;
        }
        inFlight.addLast(new InFlight(record.seq(), record.bytes().length));
        inFlightBytes += record.bytes().length;
        sent = record.seq();
    }

    /**
     * Sends again from the last acknowledged record if the peer has made no progress for too long: frames were lost.
     */
    void resendIfStuck(long resendMillis, long ticks) {
        if (!inFlight.isEmpty() && ticks - progressedAt >= resendMillis << backoff) {
            backoff = Math.min(backoff + 1, BACKOFF_MAX);
            rewind(ticks);
        }
    }

    /** Whether to tell the peer now that the records it needs are trimmed. True at most once in each pause. */
    boolean maySayTrimmed(long pauseMillis, long ticks) {
        boolean due = !trimmedSaid || ticks - trimmedSaidAt >= pauseMillis;
        if (due) {
            trimmedSaid = true;
            trimmedSaidAt = ticks;
        }
        return due;
    }

    private void rewind(long ticks) {
        inFlight.clear();
        inFlightBytes = 0;
        sent = ackedSeq();
        progressedAt = ticks;
    }
}
