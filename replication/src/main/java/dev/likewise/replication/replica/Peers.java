package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRecord;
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
 * The peers of this shard, and all records that travel between them: pushes own records, acknowledges others' records,
 * passes the records of other regions on to siblings, answers pulls, and pulls from a third replica when a link is cut.
 */
final class Peers {
    /** The most messages of one log that a step pushes to one peer. So a step stays short when a window is free. */
    private static final int PUSHES_A_STEP = 4;

    private record Pull(ReplicaId peer, ReplicaId origin) {}

    private final ReplicaId self;
    private final ReplicaSettings settings;
    private final ShardReader store;
    private final CountLaneSender lane;
    private final Relay relay;
    private final Rules rules;
    private final Bridgeheads bridgeheads;
    private final NavigableMap<ReplicaId, PeerState> peers = new TreeMap<>();

    /** For each origin in another region, the number of the last record that came here over a long line. */
    private final NavigableMap<ReplicaId, Long> crossed = new TreeMap<>();

    /** For each peer, the origins whose records it has sent in this step. */
    private final NavigableMap<ReplicaId, TreeSet<ReplicaId>> acksDue = new TreeMap<>();

    /** Pulls that were answered in this step. */
    private final Set<Pull> answered = new HashSet<>();

    Peers(ReplicaId self, int shard, ReplicaSettings settings, Rules rules, ShardReader store) {
        this.self = self;
        this.settings = settings;
        this.store = store;
        this.rules = rules;
        this.bridgeheads = new Bridgeheads(shard, rules);
        this.lane = new CountLaneSender(self, settings, store);
        this.relay = new Relay(self, settings.relayGraceMillis());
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

    /** What a member has durably applied, as far as it is known; {@link VersionVector#EMPTY} for an unknown member. */
    VersionVector acked(ReplicaId member) {
        PeerState known = peers.get(member);
        return known == null ? VersionVector.EMPTY : known.acked();
    }

    /** The last report of a member, connected or not; empty if there was none. */
    Optional<PeerView> reported(ReplicaId member) {
        return Optional.ofNullable(peers.get(member)).map(PeerState::view);
    }

    /** The peers with a link, by id. */
    List<PeerState> connected() {
        return peers.values().stream().filter(PeerState::isUp).toList();
    }

    /** The number of the last own record that at least one peer has. */
    long farthestAckedSeq() {
        long farthest = 0;
        for (PeerState peer : peers.values()) {
            farthest = Math.max(farthest, peer.ackedSeq());
        }
        return farthest;
    }

    /** For each peer, the time up to which all its taps are applied here. */
    Map<ReplicaId, HybridTimestamp> heardUntil() {
        Map<ReplicaId, HybridTimestamp> heard = new HashMap<>();
        for (PeerState peer : peers.values()) {
            if (peer.heardUntil() != null) {
                heard.put(peer.peer, peer.heardUntil());
            }
        }
        return heard;
    }

    /** What each peer has applied. */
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
                            peer.view().passesTo()));
        }
        return progress;
    }

    void up(StepState step, ReplicaId id, PeerView view) {
        PeerState peer = of(id);
        peer.up(view);
        peer.promised(step.applied.seq(id));
        lane.up(peer, step.applied.seq(self));
    }

    void down(ReplicaId id) {
        PeerState peer = peers.get(id);
        if (peer != null) {
            peer.down();
            if (peer.lane != null) {
                peer.lane.down();
            }
        }
    }

    /** A peer is retired: nothing more is sent to it. */
    void forget(ReplicaId id) {
        down(id);
        bridgeheads.remove(id);
        if (peers.containsKey(id)) {
            peers.get(id).lane = null;
        }
    }

    void report(StepState step, ReplicaId id, PeerView view) {
        PeerState peer = of(id);
        peer.report(view, step.now.ticks());
        peer.promised(step.applied.seq(id));
        lane.heard(peer);
    }

    void ack(StepState step, ReplicaId id, VersionVector applied) {
        PeerState peer = of(id);
        peer.ack(applied, step.now.ticks());
        lane.heard(peer);
    }

    /** Records came from a peer. It gets an acknowledgement also if none was new. */
    void received(StepState step, ReplicaId from, ReplicaId origin, boolean anyNew) {
        ackDue(from, origin);
        if (anyNew) {
            relay.delivered(origin, from, step.now.ticks());
            applied(step, origin);
            if (rules.passesOn(!from.isSiblingOf(self) && !origin.isSiblingOf(self))) {
                crossed.put(origin, step.applied.seq(origin));
            }
        }
    }

    private void ackDue(ReplicaId peer, ReplicaId origin) {
        acksDue.computeIfAbsent(peer, first -> new TreeSet<>()).add(origin);
    }

    private void applied(StepState step, ReplicaId origin) {
        PeerState peer = peers.get(origin);
        if (peer != null) {
            peer.applied(step.applied.seq(origin));
        }
    }

    /** A snapshot has moved the applied vector: all peers get an acknowledgement. */
    void jumped(StepState step, VersionVector to) {
        to.asMap().keySet().forEach(origin -> {
            applied(step, origin);
            connected().forEach(peer -> ackDue(peer.peer, origin));
        });
    }

    /**
     * Answers a pull with records, or with the number of the first record that is kept. A second pull of the same peer
     * and origin in one step gets no answer: this bounds what a step sends.
     */
    void pull(StepState step, ReplicaId from, ReplicaId origin, long afterSeq) {
        if (afterSeq >= step.applied.seq(origin) || !answered.add(new Pull(from, origin))) {
            return;
        }
        List<StoredRecord> records = store.records(origin, afterSeq, settings.pullBytes());
        if (records.isEmpty()) {
            sayTrimmed(step, from, origin, afterSeq);
        } else {
            step.send(from, Message.Records.of(records));
        }
    }

    /** Tells a peer where a log begins, if the record after {@code afterSeq} is trimmed. */
    private void sayTrimmed(StepState step, ReplicaId peer, ReplicaId origin, long afterSeq) {
        long held = store.logExtent(origin).firstSeq();
        long first = held == 0 ? step.state.applied().seq(origin) + 1 : held;
        if (first > afterSeq + 1) {
            step.send(peer, new Message.Trimmed(origin, first));
        }
    }

    /**
     * Ends a step: sends acknowledgements, pulls, records and, to peers that are behind, own columns.
     *
     * @param fresh own records of this step
     * @param end where the own log ends with this step
     */
    void flush(StepState step, List<StoredRecord> fresh, LogPosition end) {
        acksDue.forEach((peer, origins) -> step.send(peer, ack(step, origins)));
        acksDue.clear();
        answered.clear();
        relay.check(step, peers.values());
        for (PeerState peer : peers.values()) {
            watch(step, peer.own(), end.seq());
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
                crossed.forEach((origin, last) -> passOn(step, peer, origin, last));
            }
        }
    }

    private void watch(StepState step, Outbox outbox, long end) {
        outbox.resendIfStuck(settings.resendMillis(), step.now.ticks());
        outbox.watch(end, settings.relayGraceMillis(), step.now.ticks());
    }

    private void sendOwn(StepState step, PeerState peer, List<StoredRecord> fresh, LogPosition end) {
        boolean mayPush = lane.goAhead(step, peer, end);
        int front = step.sends.size();
        if (mayPush && peer.via == null) {
            push(step, peer, peer.own(), fresh, end.seq());
        }
        lane.follow(step, peer, end, front);
    }

    private void passOn(StepState step, PeerState sibling, ReplicaId origin, long last) {
        if (sibling.acked().seq(origin) >= last || step.state.forks().isForked(origin)) {
            // Nobody applies or acknowledges the records of a forked log.
            sibling.stopPassing(origin);
            return;
        }
        List<StoredRecord> fresh = step.recordsOf(origin);
        Outbox outbox = sibling.passed(origin);
        watch(step, outbox, last);
        push(step, sibling, outbox, fresh, last);
    }

    private static Message ack(StepState step, Collection<ReplicaId> origins) {
        NavigableMap<ReplicaId, LogPosition> positions = new TreeMap<>();
        origins.forEach(origin -> positions.put(origin, step.applied.of(origin)));
        return new Message.Ack(VersionVector.of(positions));
    }

    /**
     * Sends the records of one log to one peer as far as the window allows: those of this step from memory, older ones
     * from the store.
     *
     * @param fresh the log's records of this step, which the store does not have yet
     * @param end the number of the last record that the peer should get
     */
    void push(StepState step, PeerState peer, Outbox outbox, List<StoredRecord> fresh, long end) {
        if (peer.view().takesNothing()) {
            return;
        }
        for (int messages = 0;
                peer.isUp() && outbox.sent() < end && outbox.room(settings.windowBytes()) > 0;
                messages++) {
            if (messages == PUSHES_A_STEP) {
                step.unfinished = true;
                return;
            }
            List<StoredRecord> batch = nextBatch(outbox, fresh);
            if (batch.isEmpty()) {
                // Only the origin says so. It may still have records that a bridgehead has trimmed.
                if (outbox.origin.equals(self) && peer.maySayTrimmed(settings.resendMillis(), step.now.ticks())) {
                    sayTrimmed(step, peer.peer, self, outbox.sent());
                }
                return;
            }
            batch.forEach(record -> outbox.sent(record, step.now.ticks()));
            step.send(peer.peer, Message.Records.of(batch));
        }
    }

    private List<StoredRecord> nextBatch(Outbox outbox, List<StoredRecord> fresh) {
        long budget = Math.min(outbox.room(settings.windowBytes()), settings.pullBytes());
        long after = outbox.sent();
        if (fresh.isEmpty() || after + 1 < fresh.get(0).seq()) {
            return store.records(outbox.origin, after, (int) budget);
        }
        List<StoredRecord> batch = new ArrayList<>();
        for (StoredRecord record : fresh) {
            if (record.seq() > after && (batch.isEmpty() || budget >= record.bytes().length)) {
                batch.add(record);
                budget -= record.bytes().length;
            } else if (record.seq() > after) {
                break;
            }
        }
        return batch;
    }

    /**
     * Pulls records from a third replica when their origin does not deliver. So a cut link heals through another
     * region. In steady state nothing is pulled and nothing is sent twice.
     */
    static final class Relay {
        /** A pull in flight. Until it is answered or expires, there is no second pull for that origin. */
        private record Asked(ReplicaId peer, long until) {}

        private final ReplicaId self;
        private final long graceMillis;
        private final Map<ReplicaId, Long> behindSince = new HashMap<>();
        private final Map<ReplicaId, Asked> asked = new HashMap<>();

        Relay(ReplicaId self, long graceMillis) {
            this.self = self;
            this.graceMillis = graceMillis;
        }

        /**
         * New records were applied. Records that the origin has pushed, or that a sibling has passed on, restart the
         * grace time. Pulled records allow the next pull.
         */
        void delivered(ReplicaId origin, ReplicaId from, long ticks) {
            Asked last = asked.get(origin);
            boolean answer = last != null && last.peer().equals(from);
            if (from.equals(origin) || (!answer && from.isSiblingOf(self))) {
                behindSince.put(origin, ticks);
            } else {
                asked.remove(origin);
            }
        }

        /** Pulls records that peers have had for longer than the grace time and that are missing here. */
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
            Asked last = asked.get(origin);
            Optional<PeerState> best = best(origin, have, peers, last);
            if (best.isEmpty()) {
                behindSince.remove(origin);
                return;
            }
            long since = behindSince.computeIfAbsent(origin, first -> now);
            if (now - since >= graceMillis && (last == null || now >= last.until())) {
                ReplicaId peer = best.get().peer;
                asked.put(origin, new Asked(peer, now + graceMillis));
                step.send(peer, new Message.Pull(origin, have));
            }
        }

        /**
         * A sibling that has more of an origin's log, or else the peer that has most. After a pull without an answer,
         * that peer comes last, and siblings are not preferred: the whole region may have a fault.
         */
        private static Optional<PeerState> best(
                ReplicaId origin, long have, Collection<PeerState> peers, Asked unanswered) {
            return peers.stream()
                    .filter(peer -> peer.isUp() && !peer.peer.equals(origin))
                    .filter(peer -> peer.acked().seq(origin) > have)
                    .max(Comparator.<PeerState>comparingInt(
                                    peer -> unanswered != null && peer.peer.equals(unanswered.peer()) ? 0 : 1)
                            .thenComparing(peer -> peer.sibling && unanswered == null)
                            .thenComparingLong(peer -> peer.acked().seq(origin))
                            .thenComparing(peer -> peer.peer));
        }
    }
}
