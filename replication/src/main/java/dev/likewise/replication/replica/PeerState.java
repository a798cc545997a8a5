package dev.likewise.replication.replica;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import java.util.Map;
import java.util.TreeMap;

/** This shard's state for one peer: its last report, what it has acknowledged, and which deltas are in flight to it. */
final class PeerState {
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
    private SendWindow own;
    private long committedAt;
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

    /**
     * Even an idle peer advances its watermark, unless its store has failed. It drops deltas then, and writes that require
     * a second copy must not wait for a long backoff once it has recovered.
     */
    void report(PeerView reported, long resendMillis, long ticks) {
        ack(reported.applied(), ticks);
        if (!reported.includedUntil().equals(view.includedUntil())) {
            if (ticks - committedAt >= resendMillis) {
                own.endBackoff();
            }
            committedAt = ticks;
        }
        view = reported;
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
