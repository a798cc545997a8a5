package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.SnapshotHeads;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * What may leave a node: only durable and true statements, a bounded number of bytes, and nothing when all is quiet.
 */
final class MessageLaws {
    private static final String DURABLE = "nothing is released before it is durable";
    private static final String BOUNDED = "bytes in flight to a peer are bounded";

    private record Route(int node, int shard, ReplicaId peer) {}

    private final World world;
    private final Laws laws;

    /** By route, the sizes of the own records that the peer has not acknowledged. */
    private final Map<Route, NavigableMap<Long, Integer>> flights = new HashMap<>();

    private boolean quiet;

    MessageLaws(World world, Laws laws) {
        this.world = world;
        this.laws = laws;
    }

    // ---- only what is durable and true ----

    void released(SimNode node, Outcome outcome) {
        int shard = outcome.view().shard();
        outcome.sends().forEach(send -> sent(node, shard, send.message()));
        for (Outcome.Reply reply : outcome.replies()) {
            Attempt attempt = (Attempt) reply.tap();
            if (attempt.isWritten() && attempt.seq() > laws.durable(node, shard).seq(node.id)) {
                throw new LawBroken(DURABLE, node, shard, "answers " + attempt + " in record " + attempt.seq());
            }
        }
        shown(node, outcome.view());
    }

    private void sent(SimNode node, int shard, Message message) {
        if (message instanceof Message.Records records) {
            for (StoredRecord record : records.stored()) {
                if (record.seq() > laws.durable(node, shard).seq(record.origin())) {
                    throw new LawBroken(DURABLE, node, shard, "sends " + record);
                }
                laws.requireHistory(node, shard, record);
            }
        } else if (message instanceof Message.Ack ack) {
            requireDurable(node, shard, ack.applied(), "acknowledges ");
        } else if (message instanceof Message.SnapshotPart part) {
            world.counters.add(Counter.SNAPSHOTS_SERVED, part.last() ? 1 : 0);
            if (part.chunk() == 1) {
                requireDurable(node, shard, SnapshotHeads.read(part.content()).applied(), "serves a snapshot of ");
            }
        } else if (message instanceof Message.CountLane lane) {
            requireDurable(node, shard, VersionVector.EMPTY.with(node.id, lane.end()), "sends ahead what leads to ");
        } else if (message instanceof Message.Digest digest) {
            requireDurable(node, shard, digest.applied(), "digests ");
        }
    }

    private void requireDurable(SimNode node, int shard, VersionVector said, String verb) {
        VersionVector durable = laws.durable(node, shard);
        if (!durable.covers(said)) {
            throw new LawBroken(DURABLE, node, shard, verb + Story.vector(said) + ", durable " + Story.vector(durable));
        }
        laws.requireHistory(node, shard, said, "a message");
    }

    /** A view is published, and heartbeats report it. */
    private void shown(SimNode node, ShardView view) {
        requireDurable(node, view.shard(), view.applied(), "shows ");
        History.Log own = laws.history.log(view.shard(), node.id);
        requireComplete(node, view, own, view.includedUntil());
        own.promise(view.includedUntil());
        view.heardUntil()
                .forEach((origin, until) -> requireComplete(node, view, laws.history.log(view.shard(), origin), until));
    }

    /** The applied vector covers all taps of a log up to a time, except backdated taps. */
    private static void requireComplete(SimNode node, ShardView view, History.Log log, HybridTimestamp until) {
        long applied = view.applied().seq(log.origin());
        for (Attempt tap : log.tapsAfter(applied)) {
            if (!tap.isBackdated() && tap.time().compareTo(until) <= 0) {
                throw new LawBroken(
                        "a node that says it has all taps up to a time has them",
                        node,
                        view.shard(),
                        "the taps of " + log.origin() + " up to " + Story.time(until) + " are said to be in #" + applied
                                + ", but #" + tap.seq() + " holds " + tap);
            }
        }
    }

    // ---- bounded bytes ----

    void stepped(SimNode node, int shard, List<Input> inputs, Outcome outcome) {
        for (Outcome.Fault fault : outcome.faults()) {
            // Clocks may be wrong; in everything else all peers are honest.
            if (fault.kind() != Outcome.Fault.Kind.CLOCK_AHEAD) {
                throw new LawBroken("no honest node is accused", node, shard, fault.toString());
            }
        }
        inputs.forEach(input -> arrived(node, shard, input));
        outcome.sends().forEach(send -> {
            if (send.message() instanceof Message.Records records) {
                fly(node, shard, send.to(), records.stored());
            }
        });
    }

    private void arrived(SimNode node, int shard, Input input) {
        if (input instanceof Input.Received received && received.message() instanceof Message.Ack ack) {
            landed(node, shard, received.from(), ack.applied());
        } else if (input instanceof Input.Report report) {
            landed(node, shard, report.from(), report.view().applied());
        } else if (input instanceof Input.PeerUp up) {
            flight(node, shard, up.peer()).clear();
        }
    }

    private void landed(SimNode node, int shard, ReplicaId peer, VersionVector applied) {
        flight(node, shard, peer).headMap(applied.seq(node.id), true).clear();
    }

    /**
     * The own records that a peer has not acknowledged fill at most the window and one record more. One message has at
     * most the bytes of a pull, or one record.
     */
    private void fly(SimNode node, int shard, ReplicaId to, List<StoredRecord> records) {
        NavigableMap<Long, Integer> flight = flight(node, shard, to);
        int largest = 0;
        int together = 0;
        for (StoredRecord record : records) {
            int bytes = record.bytes().length;
            largest = Math.max(largest, bytes);
            together += bytes;
            if (record.origin().equals(node.id)) {
                flight.put(record.seq(), bytes);
            }
        }
        long all = 0;
        int largestOfAll = 0;
        for (int bytes : flight.values()) {
            all += bytes;
            largestOfAll = Math.max(largestOfAll, bytes);
        }
        long pull = world.plan.replicas().pullBytes();
        long window = world.plan.replicas().windowBytes();
        if (together > Math.max(pull, largest)) {
            throw new LawBroken(BOUNDED, node, shard, together + " bytes at once, pull " + pull);
        }
        if (all > 0 && all >= window + largestOfAll) {
            throw new LawBroken(BOUNDED, node, shard, all + " bytes to " + to + ", window " + window);
        }
    }

    private NavigableMap<Long, Integer> flight(SimNode node, int shard, ReplicaId peer) {
        return flights.computeIfAbsent(new Route(node.index, shard, peer), first -> new TreeMap<>());
    }

    /** A new replica knows of no record in flight. */
    void reloaded(SimNode node, int shard) {
        flights.keySet().removeIf(route -> route.node() == node.index && route.shard() == shard);
    }

    // ---- frames and links ----

    /** From now on nodes may send only heartbeats and digests. */
    void expectQuiet(boolean expected) {
        quiet = expected;
    }

    void written(SimNetwork.End end, Frame frame) {
        world.counters.add(Counter.PULLS, frame.hasPull() ? 1 : 0);
        world.counters.add(Counter.DIGESTS, frame.getDigest().getBucketsCount() > 0 ? 1 : 0);
        world.counters.add(Counter.COUNT_LANE_FRAMES, frame.hasLane() ? 1 : 0);
        boolean periodic = frame.hasReport() || frame.hasStanding() || frame.hasDigest();
        if (quiet && !periodic && !end.isToSelf()) {
            throw new LawBroken(
                    "at rest nothing but heartbeats and digests is sent",
                    end.process.node,
                    LawBroken.ANY,
                    "sends " + frame.getKindCase());
        }
    }

    void noted(SimNode node, LinkEvent event) {
        boolean refused = event.kind() == LinkEvent.Kind.REFUSED
                || (event.kind() == LinkEvent.Kind.REFUSED_BY_PEER
                        && !event.detail().endsWith("stops"));
        if (refused) {
            throw new LawBroken("no link between honest nodes is refused", node, LawBroken.ANY, event.toString());
        }
    }
}
