package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import java.util.Map;
import java.util.TreeMap;

/** This shard's state for one peer: its last report, what it has acknowledged, and which deltas are in flight to it. */
final class PeerState {
    /** A peer's guarantee that all its writes up to this time are in its log up to this sequence number. */
    private record Watermark(long seq, HybridTimestamp until) {}

    final ReplicaId peer;

    /** Whether the peer is in the local region. */
    final boolean sibling;

    private final ReplicaId self;

    /** The logs of other regions that this shard forwards to the peer, by origin. */
    private final Map<ReplicaId, SendWindow> forwarded = new TreeMap<>();

    /** The bridgehead that forwards local deltas to this peer; {@code null} if the peer receives them directly. */
    PeerState via;

    /**
     * Counter entries to send ahead of the deltas; {@code null} before the first link and after the peer is retired.
     */
    CountLaneSender.Backlog lane;

    private boolean up;
    private PeerView view = PeerView.NOTHING;
    private VersionVector acked = VersionVector.EMPTY;
    private Watermark pendingWatermark;
    private HybridTimestamp receivedUntil;
    private SendWindow own;
    private long trimmedSentAt;
    private boolean trimmedSent;

    PeerState(ReplicaId peer, ReplicaId self) {
        this.peer = peer;
        this.self = self;
        this.sibling = peer.isSiblingOf(self);
        this.own = new SendWindow(self, 0);
    }

    /** Handles a new link. Deltas sent on an earlier link may be lost, so sending resumes at the reported position. */
    void up(PeerView reported) {
        up = true;
        view = reported;
        acked = reported.applied();
        resetWindows();
        trimmedSent = false;
    }

    void down() {
        up = false;
        resetWindows();
        via = null;
    }

    private void resetWindows() {
        own = new SendWindow(self, ackedSeq());
        forwarded.clear();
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

    /** What the peer has durably applied, according to its reports and acknowledgments. */
    VersionVector acked() {
        return acked;
    }

    /** The sequence number of the last local delta that the peer has. */
    long ackedSeq() {
        return acked.seq(self);
    }

    void ack(VersionVector applied, long ticks) {
        acked = VersionVector.merge(acked, applied);
        own.ack(ackedSeq(), ticks);
        forwarded.forEach((origin, window) -> window.ack(acked.seq(origin), ticks));
    }

    /**
     * Records the watermark of the last report, which takes effect once its delta is applied here. An older pending
     * watermark is kept, because under load the newest one would always be ahead of the applied deltas.
     *
     * @param appliedSeq the peer's last delta that is applied here
     */
    void recordWatermark(long appliedSeq, Now now) {
        Watermark latest = new Watermark(view.applied().seq(peer), view.includedUntil());
        if (receivedUntil != null && receivedUntil.micros() > now.wallMicros()) {
            // The peer's clock was ahead, and may have been corrected.
            limitWatermark(latest.until());
        }
        if (latest.seq() <= appliedSeq) {
            advanceTo(latest);
        } else if (pendingWatermark == null) {
            pendingWatermark = latest;
        }
    }

    /** Records that the peer's own deltas are applied here up to this sequence number. */
    void applied(long seq) {
        if (pendingWatermark != null && pendingWatermark.seq() <= seq) {
            advanceTo(pendingWatermark);
            pendingWatermark = null;
        }
    }

    /** Lowers a watermark from a fast clock, which would otherwise cover writes that the peer has yet to accept. */
    void limitWatermark(HybridTimestamp limit) {
        if (receivedUntil != null) {
            receivedUntil = HybridTimestamp.min(receivedUntil, limit);
        }
        if (pendingWatermark != null) {
            pendingWatermark =
                    new Watermark(pendingWatermark.seq(), HybridTimestamp.min(pendingWatermark.until(), limit));
        }
    }

    private void advanceTo(Watermark reached) {
        receivedUntil = receivedUntil == null ? reached.until() : HybridTimestamp.max(receivedUntil, reached.until());
    }

    /** Returns the time up to which all writes of the peer are applied here, or {@code null} if it is unknown. */
    HybridTimestamp receivedUntil() {
        return receivedUntil;
    }

    /** The window of the local log. */
    SendWindow own() {
        return own;
    }

    /** The window of a log that this shard forwards. */
    SendWindow forwarded(ReplicaId origin) {
        return forwarded.computeIfAbsent(origin, first -> new SendWindow(origin, acked.seq(origin)));
    }

    /** Stops forwarding a log. */
    void stopForwarding(ReplicaId origin) {
        forwarded.remove(origin);
    }

    /** Whether the peer is a connected sibling that is applying the deltas that this shard sends. */
    boolean isServedSibling() {
        return sibling && up && !own.isStuck() && forwarded.values().stream().noneMatch(SendWindow::isStuck);
    }

    /** Whether to notify the peer that the deltas it needs are trimmed. True at most once per interval. */
    boolean maySendTrimmed(long intervalMillis, long ticks) {
        boolean due = !trimmedSent || ticks - trimmedSentAt >= intervalMillis;
        if (due) {
            trimmedSent = true;
            trimmedSentAt = ticks;
        }
        return due;
    }
}
