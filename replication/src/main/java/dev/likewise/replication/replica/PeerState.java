package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import java.util.Map;
import java.util.TreeMap;

/**
 * All that this shard knows of one peer: its last report, what it has acknowledged, and which records are on their way
 * to it.
 */
final class PeerState {
    /** "All my taps up to this time are in my log up to this record." */
    private record Promise(long seq, HybridTimestamp until) {}

    final ReplicaId peer;

    /** Whether the peer is in the own region. */
    final boolean sibling;

    private final ReplicaId self;

    /** The logs of other regions that this shard passes on to the peer, by origin. */
    private final Map<ReplicaId, Outbox> passed = new TreeMap<>();

    /** The bridgehead that passes the own records on to this peer; {@code null} if the peer gets them directly. */
    PeerState via;

    /** Own columns to send ahead of the records; {@code null} before the first link and after the peer is retired. */
    CountLaneSender.Backlog lane;

    private boolean up;
    private PeerView view = PeerView.NOTHING;
    private VersionVector acked = VersionVector.EMPTY;
    private Promise promise;
    private HybridTimestamp heardUntil;
    private Outbox own;
    private long trimmedSaidAt;
    private boolean trimmedSaid;

    PeerState(ReplicaId peer, ReplicaId self) {
        this.peer = peer;
        this.self = self;
        this.sibling = peer.isSiblingOf(self);
        this.own = new Outbox(self, 0);
    }

    /** A new link is up. Records sent on an older link may be lost, so sending starts from what the peer reports. */
    void up(PeerView reported) {
        up = true;
        view = reported;
        acked = reported.applied();
        emptyOutboxes();
        trimmedSaid = false;
    }

    void down() {
        up = false;
        emptyOutboxes();
        via = null;
    }

    private void emptyOutboxes() {
        own = new Outbox(self, ackedSeq());
        passed.clear();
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
        acked = VersionVector.merge(acked, applied);
        own.ack(ackedSeq(), ticks);
        passed.forEach((origin, outbox) -> outbox.ack(acked.seq(origin), ticks));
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

    /** The outbox of the own log. */
    Outbox own() {
        return own;
    }

    /** The outbox of a log that this shard passes on. */
    Outbox passed(ReplicaId origin) {
        return passed.computeIfAbsent(origin, first -> new Outbox(origin, acked.seq(origin)));
    }

    /** This shard no longer passes a log on. */
    void stopPassing(ReplicaId origin) {
        passed.remove(origin);
    }

    /** Whether the peer is a sibling that has a link, and takes the records that this shard sends. */
    boolean isServedSibling() {
        return sibling && up && !own.isStuck() && passed.values().stream().noneMatch(Outbox::isStuck);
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
}
