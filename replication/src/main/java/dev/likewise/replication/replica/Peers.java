package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Propagates deltas between this shard and its peers. It pushes local deltas, acknowledges those of others, forwards
 * deltas from other regions to siblings, serves pulls, and pulls from a third replica when an origin is unreachable.
 */
final class Peers {
    /** The maximum number of messages per log and peer in one step, which keeps steps short when a window opens. */
    private static final int PUSHES_PER_STEP = 4;

    private record Pull(ReplicaId peer, ReplicaId origin) {}

    final Watermarks watermarks;

    private final ReplicaId self;
    private final ReplicaSettings settings;
    private final ShardReader store;
    private final CountLaneSender lane;
    private final GapPuller puller;
    private final Rules rules;
    private final Bridgeheads bridgeheads;
    private final NavigableMap<ReplicaId, PeerState> peers = new TreeMap<>();

    /** For each origin in another region, the sequence number of the last delta received over an inter-region link. */
    private final NavigableMap<ReplicaId, Long> receivedCrossRegion = new TreeMap<>();

    /** For each peer, the origins whose deltas it has sent in this step. */
    private final NavigableMap<ReplicaId, TreeSet<ReplicaId>> acksDue = new TreeMap<>();

    /** The pulls that were served in this step. */
    private final Set<Pull> servedPulls = new HashSet<>();

    Peers(ReplicaId self, int shard, ReplicaSettings settings, Rules rules, ShardReader store) {
        this.self = self;
        this.settings = settings;
        this.store = store;
        this.rules = rules;
        this.watermarks = new Watermarks(self, rules, store.state().receivedUntil());
        this.bridgeheads = new Bridgeheads(shard, rules);
        this.lane = new CountLaneSender(self, settings, store);
        this.puller = new GapPuller(self, settings.relayGraceMillis());
    }

    private PeerState of(ReplicaId peer) {
        return peers.computeIfAbsent(peer, id -> {
            PeerState added = new PeerState(id, self);
            if (!added.sibling) {
                bridgeheads.add(added);
            }
            return added;
        });
    }

    /** Returns what a member is known to have durably applied; {@link VersionVector#EMPTY} for an unknown member. */
    VersionVector acked(ReplicaId member) {
        PeerState known = peers.get(member);
        return known == null ? VersionVector.EMPTY : known.acked();
    }

    /** Returns the last report of a member, connected or not, or empty if there was none. */
    Optional<PeerView> reported(ReplicaId member) {
        return Optional.ofNullable(peers.get(member)).map(PeerState::view);
    }

    /** Returns the connected peers, sorted by id. */
    List<PeerState> connected() {
        return peers.values().stream().filter(PeerState::isUp).toList();
    }

    /** Returns the sequence number of the last local delta that at least one peer has. */
    long farthestAckedSeq() {
        long farthest = 0;
        for (PeerState peer : peers.values()) {
            farthest = Math.max(farthest, peer.ackedSeq());
        }
        return farthest;
    }

    /** Returns what each peer has applied. */
    Map<ReplicaId, ShardView.PeerProgress> progress() {
        if (peers.isEmpty()) {
            return Map.of();
        }
        Map<ReplicaId, ShardView.PeerProgress> progress = new HashMap<>();
        for (PeerState peer : peers.values()) {
            progress.put(
                    peer.peer,
                    new ShardView.PeerProgress(
                            peer.ackedSeq(),
                            peer.view().applied(),
                            peer.isServedSibling(),
                            peer.view().forwardsTo()));
        }
        return progress;
    }

    void up(StepState step, ReplicaId id, PeerView view) {
        PeerState peer = of(id);
        peer.up(view);
        watermarks.report(step, id, view);
        lane.up(peer, step.applied.seq(self));
    }

    /** @param now the latest time that a correct clock can show */
    void down(ReplicaId id, HybridTimestamp now) {
        PeerState peer = peers.get(id);
        if (peer != null) {
            peer.down();
            watermarks.limit(id, now);
            if (peer.lane != null) {
                peer.lane.down();
            }
        }
    }

    /**
     * Discards the watermarks that the corrected local clock shows to be wrong, unless the origin can replace them.
     *
     * @param now the latest time that a correct clock can show
     */
    void clockReset(HybridTimestamp now) {
        watermarks.discardAfter(
                now, origin -> peers.containsKey(origin) && peers.get(origin).isUp());
    }

    /** Stops sending to a retired peer. */
    void removeRetired(ReplicaId id, HybridTimestamp now) {
        down(id, now);
        bridgeheads.remove(id);
        if (peers.containsKey(id)) {
            peers.get(id).lane = null;
        }
    }

    void report(StepState step, ReplicaId id, PeerView view) {
        PeerState peer = of(id);
        peer.report(view, settings.resendMillis(), step.now.ticks());
        watermarks.report(step, id, view);
        lane.peerResponded(peer);
    }

    void ack(StepState step, ReplicaId id, VersionVector applied) {
        PeerState peer = of(id);
        peer.ack(applied, step.now.ticks());
        lane.peerResponded(peer);
    }

    /** Handles deltas from a peer, which is sent an acknowledgment even if none of them was new. */
    void received(StepState step, ReplicaId from, ReplicaId origin, boolean anyNew) {
        ackDue(from, origin);
        if (anyNew) {
            puller.delivered(origin, from, step.now.ticks());
            watermarks.applied(step, origin);
            if (rules.forwardsToSiblings(!from.isSiblingOf(self) && !origin.isSiblingOf(self))) {
                receivedCrossRegion.put(origin, step.applied.seq(origin));
            }
        }
    }

    private void ackDue(ReplicaId peer, ReplicaId origin) {
        acksDue.computeIfAbsent(peer, first -> new TreeSet<>()).add(origin);
    }

    /** Sends an acknowledgment to all peers after a snapshot has advanced the applied vector. */
    void snapshotMerged(StepState step, VersionVector to) {
        to.asMap().keySet().forEach(origin -> {
            watermarks.applied(step, origin);
            connected().forEach(peer -> ackDue(peer.peer, origin));
        });
    }

    /**
     * Responds to a pull with deltas, or with the first sequence number that is retained. A second pull of the same
     * peer and origin in one step is ignored, which bounds what a step sends.
     */
    void pull(StepState step, ReplicaId from, ReplicaId origin, long afterSeq) {
        if (afterSeq >= step.applied.seq(origin) || !servedPulls.add(new Pull(from, origin))) {
            return;
        }
        List<StoredDelta> deltas = store.deltas(origin, afterSeq, settings.pullBytes());
        if (deltas.isEmpty()) {
            sendTrimmed(step, from, origin, afterSeq);
        } else {
            step.send(from, Message.Deltas.of(deltas));
        }
    }

    /** Tells a peer where a log begins, if the delta after {@code afterSeq} is trimmed. */
    private void sendTrimmed(StepState step, ReplicaId peer, ReplicaId origin, long afterSeq) {
        long firstStored = store.logExtent(origin).firstSeq();
        long first = firstStored == 0 ? step.state.applied().seq(origin) + 1 : firstStored;
        if (first > afterSeq + 1) {
            step.send(peer, new Message.Trimmed(origin, first));
        }
    }

    /**
     * Ends a step by sending acknowledgments, pulls, deltas and, to lagging peers, counter entries.
     *
     * @param fresh the local deltas of this step
     * @param end the end of the local log after this step
     */
    void flush(StepState step, List<StoredDelta> fresh, LogPosition end) {
        acksDue.forEach((peer, origins) -> step.send(peer, ack(step, origins)));
        acksDue.clear();
        servedPulls.clear();
        puller.check(step, peers.values());
        for (PeerState peer : peers.values()) {
            updateProgress(step, peer.own(), end.seq());
        }
        bridgeheads.choose();
        for (PeerState peer : peers.values()) {
            if (peer.via == null) {
                sendOwn(step, peer, fresh, end);
            }
        }
        // The count lane of a peer behind a bridgehead depends on what the bridgehead was just sent.
        for (PeerState peer : peers.values()) {
            if (peer.via != null) {
                sendOwn(step, peer, fresh, end);
            } else if (peer.sibling && peer.isUp()) {
                receivedCrossRegion.forEach((origin, last) -> forward(step, peer, origin, last));
            }
        }
    }

    private void updateProgress(StepState step, SendWindow window, long end) {
        window.resendIfStuck(settings.resendMillis(), step.now.ticks());
        window.updateProgress(end, settings.relayGraceMillis(), step.now.ticks());
    }

    private void sendOwn(StepState step, PeerState peer, List<StoredDelta> fresh, LogPosition end) {
        boolean mayPush = lane.sendAhead(step, peer, end);
        int front = step.sends.size();
        if (mayPush && peer.via == null) {
            push(step, peer, peer.own(), fresh, end.seq());
        }
        lane.afterPush(step, peer, end, front);
    }

    private void forward(StepState step, PeerState sibling, ReplicaId origin, long last) {
        if (sibling.acked().seq(origin) >= last || step.state.forks().isForked(origin)) {
            // The deltas of a forked log are never applied or acknowledged.
            sibling.stopForwarding(origin);
            return;
        }
        List<StoredDelta> fresh = step.deltasOf(origin);
        SendWindow window = sibling.forwarded(origin);
        updateProgress(step, window, last);
        push(step, sibling, window, fresh, last);
    }

    private static Message ack(StepState step, Collection<ReplicaId> origins) {
        NavigableMap<ReplicaId, LogPosition> positions = new TreeMap<>();
        origins.forEach(origin -> positions.put(origin, step.applied.of(origin)));
        return new Message.Ack(VersionVector.of(positions));
    }

    /**
     * Sends the deltas of one log to one peer as far as the window allows. Those of this step come from memory, and
     * older ones from the store.
     *
     * @param fresh the log's deltas of this step, which the store does not have yet
     * @param end the sequence number of the last delta that the peer should receive
     */
    void push(StepState step, PeerState peer, SendWindow window, List<StoredDelta> fresh, long end) {
        if (peer.view().awaitsFirstSnapshot()) {
            return;
        }
        for (int messages = 0;
                peer.isUp() && window.sent() < end && window.availableBytes(settings.windowBytes()) > 0;
                messages++) {
            if (messages == PUSHES_PER_STEP) {
                step.unfinished = true;
                return;
            }
            List<StoredDelta> batch = nextBatch(window, fresh);
            if (batch.isEmpty()) {
                // Only the origin reports this, because it may still have deltas that a bridgehead has trimmed.
                if (window.origin.equals(self) && peer.maySendTrimmed(settings.resendMillis(), step.now.ticks())) {
                    sendTrimmed(step, peer.peer, self, window.sent());
                }
                return;
            }
            batch.forEach(delta -> window.sent(delta, step.now.ticks()));
            step.send(peer.peer, Message.Deltas.of(batch));
        }
    }

    private List<StoredDelta> nextBatch(SendWindow window, List<StoredDelta> fresh) {
        long budget = Math.min(window.availableBytes(settings.windowBytes()), settings.pullBytes());
        long after = window.sent();
        if (fresh.isEmpty() || after + 1 < fresh.get(0).seq()) {
            return store.deltas(window.origin, after, (int) budget);
        }
        List<StoredDelta> batch = new ArrayList<>();
        for (StoredDelta delta : fresh) {
            if (delta.seq() > after && (batch.isEmpty() || budget >= delta.bytes().length)) {
                batch.add(delta);
                budget -= delta.bytes().length;
            } else if (delta.seq() > after) {
                break;
            }
        }
        return batch;
    }

    /**
     * Pulls deltas from a third replica when their origin does not deliver them, so that replication routes around a
     * partial network partition. In steady state nothing is pulled and nothing is sent twice.
     */
    static final class GapPuller {
        /** A pull in flight. There is no second pull for that origin until it completes or expires. */
        private record PendingPull(ReplicaId peer, long until) {}

        private final ReplicaId self;
        private final long graceMillis;
        private final Map<ReplicaId, Long> behindSince = new HashMap<>();
        private final Map<ReplicaId, PendingPull> pendingPulls = new HashMap<>();

        GapPuller(ReplicaId self, long graceMillis) {
            this.self = self;
            this.graceMillis = graceMillis;
        }

        /**
         * Records that new deltas were applied. Deltas pushed by the origin or forwarded by a sibling restart the grace
         * period, whereas pulled deltas allow the next pull.
         */
        void delivered(ReplicaId origin, ReplicaId from, long ticks) {
            PendingPull last = pendingPulls.get(origin);
            boolean response = last != null && last.peer().equals(from);
            if (from.equals(origin) || (!response && from.isSiblingOf(self))) {
                behindSince.put(origin, ticks);
            } else {
                pendingPulls.remove(origin);
            }
        }

        /** Pulls missing deltas that peers have had for longer than the grace period. */
        void check(StepState step, Collection<PeerState> peers) {
            TreeSet<ReplicaId> missing = new TreeSet<>();
            for (PeerState peer : peers) {
                peer.acked().asMap().forEach((origin, position) -> {
                    if (position.seq() > step.applied.seq(origin)) {
                        missing.add(origin);
                    }
                });
            }
            missing.remove(self);
            behindSince.keySet().retainAll(missing);
            missing.forEach(origin -> check(step, origin, step.applied.seq(origin), peers));
        }

        private void check(StepState step, ReplicaId origin, long have, Collection<PeerState> peers) {
            long now = step.now.ticks();
            PendingPull last = pendingPulls.get(origin);
            Optional<PeerState> best = best(origin, have, peers, last);
            if (best.isEmpty()) {
                behindSince.remove(origin);
                return;
            }
            long since = behindSince.computeIfAbsent(origin, first -> now);
            if (now - since >= graceMillis && (last == null || now >= last.until())) {
                ReplicaId peer = best.get().peer;
                pendingPulls.put(origin, new PendingPull(peer, now + graceMillis));
                step.send(peer, new Message.Pull(origin, have));
            }
        }

        /**
         * Returns a sibling that has more of an origin's log, or else the most advanced peer. After a pull without a
         * response, that peer comes last and siblings are not preferred, because the fault may affect the whole region.
         */
        private static Optional<PeerState> best(
                ReplicaId origin, long have, Collection<PeerState> peers, PendingPull unacknowledged) {
            return peers.stream()
                    .filter(peer -> peer.isUp() && !peer.peer.equals(origin))
                    .filter(peer -> peer.acked().seq(origin) > have)
                    .max(Comparator.<PeerState>comparingInt(
                                    peer -> unacknowledged != null && peer.peer.equals(unacknowledged.peer()) ? 0 : 1)
                            .thenComparing(peer -> peer.sibling && unacknowledged == null)
                            .thenComparingLong(peer -> peer.acked().seq(origin))
                            .thenComparing(peer -> peer.peer));
        }
    }
}
