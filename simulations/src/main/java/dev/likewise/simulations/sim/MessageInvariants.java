package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.link.LinkStatus;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.Message;
import dev.likewise.replication.wire.SnapshotHeads;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Checks what a node sends: messages are accurate and describe only durable state, the bytes in flight are bounded, and
 * a converged cluster sends only periodic messages.
 */
final class MessageInvariants {
    private static final String DURABLE = "nothing is released before it is durable";
    private static final String BOUNDED = "bytes in flight to a peer are bounded";
    private static final long PLAUSIBLE_MICROS = Timeline.Clock.START_MICROS - 86_400_000_000L;
    private static final ShardView NEVER_COMMITTED = new ShardView(
            0, VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO, HybridTimestamp.ZERO, Map.of(), 0);

    private record Route(int node, int shard, ReplicaId peer) {}

    private record Copy(ReplicaId replica, int shard) {}

    private final World world;
    private final Invariants invariants;

    /** For each route, the sizes of the local deltas that the peer has not acknowledged. */
    private final Map<Route, NavigableMap<Long, Integer>> inFlight = new HashMap<>();

    /** The views after each shard's last durable commit and after all later ones. A crash leaves one of them. */
    private final Map<Copy, List<ShardView>> committed = new HashMap<>();

    /** The process that has last stepped each shard. */
    private final Map<Copy, SimProcess> processes = new HashMap<>();

    private boolean quiet;

    MessageInvariants(World world, Invariants invariants) {
        this.world = world;
        this.invariants = invariants;
    }

    // ---- messages are durable and accurate ----

    void released(SimNode node, StepOutcome outcome) {
        int shard = outcome.view().shard();
        outcome.sends().forEach(send -> sent(node, shard, send.message()));
        for (StepOutcome.WriteReply reply : outcome.replies()) {
            Attempt attempt = (Attempt) reply.write();
            if (attempt.isWritten()
                    && attempt.seq() > invariants.durable(node, shard).seq(node.id)) {
                throw new InvariantViolation(
                        DURABLE, node, shard, "acknowledges " + attempt + " in delta " + attempt.seq());
            }
        }
        checkPublished(node, outcome.view());
        if (outcome.commit().isPresent()) {
            List<ShardView> views = viewsOf(node, shard);
            views.subList(0, Math.max(0, views.indexOf(outcome.view()))).clear();
        }
    }

    void committed(SimNode node, ShardView view) {
        viewsOf(node, view.shard()).add(view);
    }

    private List<ShardView> viewsOf(SimNode node, int shard) {
        return committed.computeIfAbsent(new Copy(node.id, shard), first -> new ArrayList<>(List.of(NEVER_COMMITTED)));
    }

    private void checkWatermarks(SimNode node, ShardView view) {
        List<ShardView> stored = viewsOf(node, view.shard());
        view.receivedUntil().forEach((origin, until) -> {
            if (until.micros() > 0
                    && until.micros() < PLAUSIBLE_MICROS
                    && saved(stored.get(0), origin).micros() >= PLAUSIBLE_MICROS) {
                throw new InvariantViolation(
                        "an implausible clock lowers no watermark", node, view.shard(), "it lowered that of " + origin);
            }
        });
        boolean hasRestarted = processes.put(new Copy(node.id, view.shard()), node.process()) != node.process();
        if (hasRestarted && stored.stream().noneMatch(before -> keepsWatermarks(node, view, before))) {
            throw new InvariantViolation(
                    "a restart keeps the time that a node reports",
                    node,
                    view.shard(),
                    "it had committed " + new TreeMap<>(stored.get(0).receivedUntil()));
        }
    }

    /** A watermark from a clock that was ahead may fall. */
    private static boolean keepsWatermarks(SimNode node, ShardView view, ShardView before) {
        return before.receivedUntil().keySet().stream().allMatch(origin -> {
            HybridTimestamp saved = saved(before, origin);
            HybridTimestamp kept = view.receivedUntil().getOrDefault(origin, HybridTimestamp.ZERO);
            return kept.compareTo(saved) >= 0 || saved.micros() > node.clock.wallMicros();
        });
    }

    private static HybridTimestamp saved(ShardView view, ReplicaId origin) {
        return HybridTimestamp.min(
                view.receivedUntil().getOrDefault(origin, HybridTimestamp.ZERO), view.includedUntil());
    }

    private void sent(SimNode node, int shard, Message message) {
        if (message instanceof Message.Deltas deltas) {
            for (StoredDelta delta : deltas.stored()) {
                if (delta.seq() > invariants.durable(node, shard).seq(delta.origin())) {
                    throw new InvariantViolation(DURABLE, node, shard, "sends " + delta);
                }
                invariants.requireHistory(node, shard, delta);
            }
        } else if (message instanceof Message.Ack ack) {
            requireDurable(node, shard, ack.applied(), "acknowledges ");
        } else if (message instanceof Message.SnapshotPart part) {
            if (part.chunk() == 1) {
                requireDurable(node, shard, SnapshotHeads.read(part.content()).applied(), "serves a snapshot of ");
            }
        } else if (message instanceof Message.CountLane lane) {
            requireDurable(
                    node, shard, VersionVector.EMPTY.with(node.id, lane.end()), "sends count lane values up to ");
        } else if (message instanceof Message.Digest digest) {
            requireDurable(node, shard, digest.applied(), "digests ");
        }
    }

    private void requireDurable(SimNode node, int shard, VersionVector claimed, String verb) {
        VersionVector durable = invariants.durable(node, shard);
        if (!durable.covers(claimed)) {
            throw new InvariantViolation(
                    DURABLE,
                    node,
                    shard,
                    verb + EventTrace.vector(claimed) + ", durable " + EventTrace.vector(durable));
        }
        invariants.requireHistory(node, shard, claimed, "a message");
    }

    /** Checks a published view, which heartbeats report to peers. */
    private void checkPublished(SimNode node, ShardView view) {
        requireDurable(node, view.shard(), view.applied(), "publishes ");
        History.Log own = invariants.history.log(view.shard(), node.id);
        requireComplete(node, view, own, view.includedUntil());
        own.raiseWatermark(view.includedUntil());
        view.receivedUntil()
                .forEach((origin, until) ->
                        requireComplete(node, view, invariants.history.log(view.shard(), origin), until));
    }

    /** Checks that the applied vector covers all taps that a log has accepted up to a time. */
    private static void requireComplete(SimNode node, ShardView view, History.Log log, HybridTimestamp until) {
        long applied = view.applied().seq(log.origin());
        for (Attempt tap : log.tapsAfter(applied)) {
            if (tap.dueAt().compareTo(until) <= 0) {
                throw new InvariantViolation(
                        "a node has all taps up to the time that it reports",
                        node,
                        view.shard(),
                        "the taps of " + log.origin() + " up to " + EventTrace.time(until) + " are reported to be in #"
                                + applied + ", but #" + tap.seq() + " holds " + tap);
            }
        }
    }

    // ---- bounded bytes ----

    void stepped(SimNode node, int shard, List<Input> inputs, StepOutcome outcome) {
        for (StepOutcome.ReplicaFault fault : outcome.faults()) {
            // Clocks may be wrong, but peers are otherwise correct.
            if (fault.kind() != StepOutcome.ReplicaFault.Kind.CLOCK_AHEAD) {
                throw new InvariantViolation("no correct node is reported as faulty", node, shard, fault.toString());
            }
        }
        checkWatermarks(node, outcome.view());
        inputs.forEach(input -> arrived(node, shard, input));
        outcome.sends().forEach(send -> {
            if (send.message() instanceof Message.Deltas deltas) {
                checkInFlight(node, shard, send.to(), deltas.stored());
            }
        });
    }

    private void arrived(SimNode node, int shard, Input input) {
        if (input instanceof Input.Received received && received.message() instanceof Message.Ack ack) {
            acknowledged(node, shard, received.from(), ack.applied());
        } else if (input instanceof Input.PeerReport report) {
            acknowledged(node, shard, report.from(), report.view().applied());
        } else if (input instanceof Input.PeerUp up) {
            inFlightTo(node, shard, up.peer()).clear();
        }
    }

    private void acknowledged(SimNode node, int shard, ReplicaId peer, VersionVector applied) {
        inFlightTo(node, shard, peer).headMap(applied.seq(node.id), true).clear();
    }

    /**
     * Checks that the unacknowledged local deltas exceed the window by at most one delta, and that a message holds
     * either a single delta or no more bytes than a pull allows.
     */
    private void checkInFlight(SimNode node, int shard, ReplicaId to, List<StoredDelta> deltas) {
        NavigableMap<Long, Integer> inFlightTo = inFlightTo(node, shard, to);
        int largest = 0;
        int together = 0;
        for (StoredDelta delta : deltas) {
            int bytes = delta.bytes().length;
            largest = Math.max(largest, bytes);
            together += bytes;
            if (delta.origin().equals(node.id)) {
                inFlightTo.put(delta.seq(), bytes);
            }
        }
        long all = 0;
        int largestOfAll = 0;
        for (int bytes : inFlightTo.values()) {
            all += bytes;
            largestOfAll = Math.max(largestOfAll, bytes);
        }
        long pull = world.plan.replicas().pullBytes();
        long window = world.plan.replicas().windowBytes();
        if (together > Math.max(pull, largest)) {
            throw new InvariantViolation(BOUNDED, node, shard, together + " bytes at once, pull " + pull);
        }
        if (all > 0 && all >= window + largestOfAll) {
            throw new InvariantViolation(BOUNDED, node, shard, all + " bytes to " + to + ", window " + window);
        }
    }

    private NavigableMap<Long, Integer> inFlightTo(SimNode node, int shard, ReplicaId peer) {
        return inFlight.computeIfAbsent(new Route(node.index, shard, peer), first -> new TreeMap<>());
    }

    /** Resets the accounting, because a recreated replica has no deltas in flight. */
    void reloaded(SimNode node, int shard) {
        inFlight.keySet().removeIf(route -> route.node() == node.index && route.shard() == shard);
    }

    // ---- frames and links ----

    /** Sets whether nodes may send only heartbeats and digests from now on. */
    void expectQuiet(boolean expected) {
        quiet = expected;
    }

    void written(SimNetwork.Endpoint end, Frame frame) {
        world.counters.add(Counter.PULLS, frame.hasPull() ? 1 : 0);
        boolean periodic = frame.hasReport() || frame.hasHeartbeat() || frame.hasDigest();
        if (quiet && !periodic && !end.isToSelf()) {
            throw new InvariantViolation(
                    "after convergence only heartbeats and digests are sent",
                    end.process.node,
                    InvariantViolation.ANY,
                    "sends " + frame.getKindCase());
        }
    }

    /** Checks a connection on which a Hello has arrived. */
    static void checkProtocol(SimNetwork.Endpoint end) {
        Build own = end.process.build;
        Build other = end.remote().build;
        int highest = IntStream.rangeClosed(own.minProtocol(), own.maxProtocol())
                .filter(other::speaks)
                .max()
                .orElse(-1);
        for (LinkStatus link : end.process.gossip.status()) {
            if (link.link() == end.link && link.protocol() != highest) {
                throw new InvariantViolation(
                        "a link uses the highest protocol version that both sides speak",
                        end.process.node,
                        InvariantViolation.ANY,
                        own + " uses " + link.protocol() + " with " + other);
            }
        }
    }

    /**
     * Checks the rejecting side, which reports every rejection that indicates a fault. The rejected side is not checked,
     * because it also reports a peer's graceful stop as a rejection.
     */
    void linkEvent(SimNode node, LinkEvent event) {
        // Only a scenario installs builds that have no version in common.
        boolean expected = node.installed.isPresent() && event.detail().startsWith("no common protocol");
        if (event.kind() == LinkEvent.Kind.REJECTED && !expected) {
            throw new InvariantViolation(
                    "no link between correct nodes is rejected", node, InvariantViolation.ANY, event.toString());
        }
    }
}
