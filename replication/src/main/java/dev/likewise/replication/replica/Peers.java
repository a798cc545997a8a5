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
 * answers pulls, and pulls from a third replica when a link is cut.
 */
final class Peers {
    /** The most messages that one step pushes to one peer, so that a step stays short when a whole window is free. */
    private static final int PUSHES_A_STEP = 4;

    private record Pull(ReplicaId peer, ReplicaId origin) {}

    private final ReplicaId self;
    private final ReplicaSettings settings;
    private final ShardReader store;
    private final CountLaneSender lane;
    private final Relay relay;
    private final NavigableMap<ReplicaId, PeerState> peers = new TreeMap<>();

    /** For each peer, the origins whose records it has sent in this step. */
    private final NavigableMap<ReplicaId, TreeSet<ReplicaId>> acksDue = new TreeMap<>();

    /** Pulls that were answered in this step. */
    private final Set<Pull> answered = new HashSet<>();

    Peers(ReplicaId self, ReplicaSettings settings, ShardReader store) {
        this.self = self;
        this.settings = settings;
        this.store = store;
        this.lane = new CountLaneSender(self, settings, store);
        this.relay = new Relay(self, settings.relayGraceMillis());
    }

    private PeerState of(ReplicaId peer) {
        return peers.computeIfAbsent(peer, added -> new PeerState(added, self));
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
        return peers.values().stream().mapToLong(PeerState::ackedSeq).max().orElse(0);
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
                    new ShardView.PeerProgress(peer.ackedSeq(), peer.view().applied()));
        }
        return progress;
    }

    void up(StepState step, ReplicaId id, PeerView view) {
        PeerState peer = of(id);
        peer.up(view, step.now.ticks());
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
     * Ends a step: sends acknowledgements, pulls, own records and, to peers that are behind, own columns.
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
            peer.resendIfStuck(settings.resendMillis(), step.now.ticks());
            boolean mayPush = lane.goAhead(step, peer, end);
            int front = step.sends.size();
            if (mayPush) {
                push(step, peer, fresh, end.seq());
            }
            lane.follow(step, peer, end, front);
        }
    }

    private static Message ack(StepState step, Collection<ReplicaId> origins) {
        NavigableMap<ReplicaId, LogPosition> positions = new TreeMap<>();
        origins.forEach(origin -> positions.put(origin, step.applied.of(origin)));
        return new Message.Ack(VersionVector.of(positions));
    }

    /**
     * Sends own records to one peer as far as its window allows: those of this step from memory, older ones from the
     * log.
     *
     * @param fresh own records of this step, which the store does not have yet
     * @param end the number of the last own record
     */
    void push(StepState step, PeerState peer, List<StoredRecord> fresh, long end) {
        if (peer.view().takesNothing()) {
            return;
        }
        for (int messages = 0; peer.isUp() && peer.sent() < end && peer.room(settings.windowBytes()) > 0; messages++) {
            if (messages == PUSHES_A_STEP) {
                step.unfinished = true;
                return;
            }
            List<StoredRecord> batch = nextBatch(peer, fresh);
            if (batch.isEmpty()) {
                if (peer.maySayTrimmed(settings.resendMillis(), step.now.ticks())) {
                    sayTrimmed(step, peer.peer, self, peer.sent());
                }
                return;
            }
            batch.forEach(record -> peer.sent(record, step.now.ticks()));
            step.send(peer.peer, Message.Records.of(batch));
        }
    }

    private List<StoredRecord> nextBatch(PeerState peer, List<StoredRecord> fresh) {
        long budget = Math.min(peer.room(settings.windowBytes()), settings.pullBytes());
        long after = peer.sent();
        if (fresh.isEmpty() || after + 1 < fresh.get(0).seq()) {
            return store.records(self, after, (int) budget);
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
         * New records were applied. Records from the origin restart the grace time; relayed ones allow the next pull.
         */
        void delivered(ReplicaId origin, ReplicaId from, long ticks) {
            if (from.equals(origin)) {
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

        /** The peer that has most of an origin's log. A peer that did not answer the last pull comes last. */
        private static Optional<PeerState> best(
                ReplicaId origin, long have, Collection<PeerState> peers, Asked unanswered) {
            return peers.stream()
                    .filter(peer -> peer.isUp() && !peer.peer.equals(origin))
                    .filter(peer -> peer.acked().seq(origin) > have)
                    .max(Comparator.<PeerState>comparingInt(
                                    peer -> unanswered != null && peer.peer.equals(unanswered.peer()) ? 0 : 1)
                            .thenComparingLong(peer -> peer.acked().seq(origin))
                            .thenComparing(peer -> peer.peer));
        }
    }
}
