package dev.likewise.simulations.sim;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The guarantees of a region: accurate durability in responses, fencing, replicated idempotency records, bounded waits
 * and agreement on home nodes. They also apply with disasters, so a delta is identified by its chain hash as well as
 * its sequence number, which a rollback can reuse.
 */
final class RegionInvariants {
    private record DeltaId(int shard, ReplicaId origin, LogPosition position) {}

    /** A delta that some node has originated. */
    private static final class LocalDelta {
        /** The preceding delta on the same branch, or null for the first. */
        private LocalDelta previous;

        /** The idempotency records that the delta must carry to the siblings. */
        private final List<IdempotencyRecord> idempotencyRecords = new ArrayList<>();

        private boolean syncedBySibling;
    }

    private record KnownKey(SimProcess process, IdempotencyKey key) {}

    private final World world;
    private final Map<DeltaId, LocalDelta> deltas = new HashMap<>();

    /** The last local delta after the step of each attempt, or null if the log was empty. */
    private final Map<Attempt, LocalDelta> ends = new HashMap<>();

    /** The idempotency keys of the deltas that a process has applied durably. */
    private final Set<KnownKey> known = new HashSet<>();

    private final Set<Attempt> fenceTooFarAhead = new HashSet<>();
    private boolean faultFree;

    RegionInvariants(World world) {
        this.world = world;
    }

    /** A copied disk creates a sibling even if the plan has none. */
    private boolean mayHaveSiblings() {
        return world.plan.hasSiblings() || world.disasters != null;
    }

    /**
     * @param knowsSibling whether the shard knew of a sibling. Otherwise its deltas carry no idempotency records
     */
    void stepped(SimNode node, Now now, StepOutcome outcome, boolean knowsSibling) {
        if (!mayHaveSiblings()) {
            return;
        }
        int shard = outcome.view().shard();
        List<Attempt> attempts = Attempt.allOf(outcome.replies());
        outcome.commit().ifPresent(commit -> remember(node, commit, knowsSibling ? attempts : List.of()));
        for (Attempt attempt : attempts) {
            ends.put(
                    attempt,
                    deltas.get(
                            new DeltaId(shard, node.id, outcome.view().applied().of(node.id))));
            if (attempt.fence().after().micros()
                    > now.wallMicros() + world.plan.replicas().maxClockDriftMicros()) {
                fenceTooFarAhead.add(attempt);
            }
            requireFenced(attempt.request);
        }
    }

    private void remember(SimNode node, Commit commit, List<Attempt> attempts) {
        LogPosition last = node.store().shard(commit.shard()).state().applied().of(node.id);
        for (StoredDelta delta : commit.deltas()) {
            if (delta.origin().equals(node.id)) {
                LocalDelta written = new LocalDelta();
                written.previous = deltas.get(new DeltaId(commit.shard(), node.id, last));
                for (DecodedDelta.Register tap : DeltaReader.read(delta).registers()) {
                    attempts.stream()
                            .filter(attempt ->
                                    attempt.isWritten() && attempt.key().equals(tap.key()))
                            .filter(attempt ->
                                    attempt.stamp().equals(tap.register().stamp()))
                            .forEach(attempt -> attempt.idempotencyRecord(attempt.result())
                                    .ifPresent(written.idempotencyRecords::add));
                }
                last = delta.position();
                deltas.putIfAbsent(new DeltaId(commit.shard(), node.id, last), written);
            }
        }
    }

    // ---- durability ----

    /** Marks everything in a node's store as durable. */
    void synced(SimNode node) {
        for (int shard = 0; mayHaveSiblings() && shard < world.shards(); shard++) {
            VersionVector applied = node.store().shard(shard).state().applied();
            for (ReplicaId origin : applied.asMap().keySet()) {
                LocalDelta delta =
                        origin.isSiblingOf(node.id) ? deltas.get(new DeltaId(shard, origin, applied.of(origin))) : null;
                for (; delta != null && !delta.syncedBySibling; delta = delta.previous) {
                    delta.syncedBySibling = true;
                }
            }
        }
    }

    /**
     * Checks the response to an attempt. {@link DisasterInvariants} checks that "region" survives the loss of a disk.
     */
    void responded(SimNode node, Attempt attempt, Durability durability) {
        if (durability == Durability.REGION) {
            world.trace.log(node.index, world.shardOf(attempt.key()), () -> "a sibling has " + attempt.request);
            LocalDelta end = ends.get(attempt);
            require(
                    end == null || end.syncedBySibling,
                    "a response reports the durability region only after a sibling has synced the tap",
                    attempt.request);
        }
    }

    // ---- fences ----

    /**
     * Returns whether the fence of a failover is further ahead of the node's clock than the allowed drift. The node
     * does not assign stamps that far ahead, so the fence then guarantees nothing.
     */
    boolean isFenceTooFarAhead(Attempt attempt) {
        return fenceTooFarAhead.contains(attempt);
    }

    /**
     * Checks that the acknowledged attempt wins over all other attempts of its request, so that a tap that supersedes
     * it also supersedes them. A tap with an age is exempt, because each node backdates it. The
     * copies of a tap with a stated time may differ only in their replicas.
     */
    private void requireFenced(Request request) {
        Attempt response = request.response();
        if (response != null && response.isWritten() && response.ageMicros() == 0 && !isFenceTooFarAhead(response)) {
            require(
                    request.attempts.stream()
                            .filter(copy -> copy.isWritten() && copy.stamp().isAfter(response.stamp()))
                            .allMatch(copy ->
                                    copy.statedMicros() > 0 && copy.time().equals(response.time())),
                    "a late copy of a forwarded tap never wins over the acknowledged copy",
                    request);
        }
    }

    // ---- idempotency records ----

    void released(SimProcess process, StepOutcome outcome) {
        if (!mayHaveSiblings()) {
            return;
        }
        int shard = outcome.view().shard();
        for (StoredDelta delta : outcome.commit().map(Commit::deltas).orElse(List.of())) {
            if (delta.origin().region().equals(process.node.id.region())) {
                List<IdempotencyRecord> due =
                        deltas.get(new DeltaId(shard, delta.origin(), delta.position())).idempotencyRecords;
                if (!outcome.idempotencyRecords().containsAll(due)) {
                    throw new InvariantViolation(
                            "a sibling that has applied a delta has its idempotency records",
                            process.node,
                            shard,
                            delta + ": " + due);
                }
                due.forEach(idempotencyRecord -> known.add(new KnownKey(process, idempotencyRecord.key())));
            }
        }
    }

    /** Called when a node submits an attempt to its replica. */
    void submitted(SimProcess process, Attempt attempt) {
        world.counters.add(Counter.REPLAYS, attempt.writes() ? 0 : 1);
        attempt.request
                .tap
                .idempotencyKey()
                .ifPresent(key -> require(
                        !attempt.writes() || !known.contains(new KnownKey(process, key)),
                        "a retry changes nothing at a node that has the delta of its tap",
                        attempt.request));
    }

    // ---- bounded waits ----

    /**
     * A request may wait once for each sibling, and once more for a sibling that has re-bootstrapped in the meantime.
     * An entry node that is not serving also waits for the acknowledgments of the home node.
     */
    void forwarded(SimProcess process, Request request, BooleanSupplier returned) {
        Plan.Regions plan = world.plan.regions();
        long nodes = world.nodes.stream()
                .filter(node -> node.id.region().equals(process.node.id.region()))
                .count();
        long each = plan.forwardTimeoutMillis() + plan.acksTimeoutMillis() + SimRegion.WAIT_TICK_MILLIS;
        afterRunning(
                process,
                nodes * each,
                () -> require(returned.getAsBoolean(), "a request waits for its homes for a bounded time", request));
    }

    void held(SimProcess process, StepOutcome outcome) {
        long millis = world.plan.regions().acksTimeoutMillis() + SimRegion.WAIT_TICK_MILLIS;
        for (Attempt attempt : Attempt.allOf(outcome.replies())) {
            afterRunning(
                    process,
                    millis,
                    () -> require(
                            attempt.state() != Attempt.State.PENDING,
                            "a response waits for other nodes for a bounded time",
                            attempt.request));
        }
    }

    /** Runs a check once the process has run for this long without being paused. */
    private void afterRunning(SimProcess process, long millis, Runnable check) {
        long began = world.time.now();
        process.after(1_000 * (millis + 1), () -> {
            if (process.delayedUntil() > began) {
                afterRunning(process, millis, check);
            } else {
                check.run();
            }
        });
    }

    // ---- without faults ----

    /**
     * Returns whether each node's home nodes are exactly the nodes of its region that it can reach and that can write.
     */
    boolean homesAgree() {
        List<SimNode> running =
                world.nodes.stream().filter(node -> node.process() != null).toList();
        return running.stream()
                .allMatch(node -> node.process().simRegion.homes().nodes().equals(reached(node, running)));
    }

    private List<ReplicaId> reached(SimNode node, List<SimNode> running) {
        return running.stream()
                .filter(other -> other == node
                        || (other.id.isSiblingOf(node.id)
                                && !world.network.partitions.isPartitioned(node.index, other.index)))
                .filter(other -> reachesSecondCopy(other, running))
                .map(other -> other.id)
                .sorted()
                .toList();
    }

    /** Returns true if writes require no second copy. */
    private boolean reachesSecondCopy(SimNode node, List<SimNode> running) {
        Durability acks = world.plan.regions().acks();
        return !acks.isStrict()
                || running.stream()
                        .filter(other ->
                                other != node && !world.network.partitions.isPartitioned(node.index, other.index))
                        .anyMatch(other -> acks == Durability.TWO_NODES || !other.id.isSiblingOf(node.id));
    }

    /**
     * Enables the checks for runs without faults, in which each region has several nodes and users stay in their
     * regions.
     */
    void expectNoFaults() {
        faultFree = true;
    }

    /** Called when an entry node responds to its user. */
    void respondedToUser(Request request) {
        requireFenced(request);
        if (!faultFree) {
            return;
        }
        Attempt response = request.response();
        require(homesAgree(), "without faults the homes agree", request);
        require(
                response.durability() == Durability.REGION,
                "without faults each response reports the durability region",
                request);
        require(world.counters.of(Counter.CORRECTIONS) == 0, "without faults a region makes no corrections", request);
        for (SimNode node : world.regionOf(world.node(request.entry))) {
            Optional<ReplicaId> home =
                    node.process().simRegion.homes().of(response.key().element(), List.of());
            require(
                    home.equals(Optional.of(response.executor)),
                    "without faults each node sends a user to the home that executed the user's tap",
                    request);
            Stamp held = node.register(response.key()).stamp();
            require(
                    !response.outcome().version().isAfter(held),
                    "without faults each node of the region has an acknowledged tap",
                    request);
        }
    }

    private void require(boolean holds, String invariant, Request request) {
        if (!holds) {
            throw new InvariantViolation(
                    invariant,
                    request.entry,
                    world.shardOf(request.tap.key()),
                    request + "; attempts: " + request.attempts);
        }
    }
}
