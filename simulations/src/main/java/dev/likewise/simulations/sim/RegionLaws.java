package dev.likewise.simulations.sim;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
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
 * What the nodes of a region promise: true durabilities, fences, receipts, bounded waits and equal homes. These
 * laws hold in both courses, so they name a record by its chain too: after a rollback two records have one number.
 */
final class RegionLaws {
    private record Place(int shard, ReplicaId origin, LogPosition position) {}

    /** An own record of some node. */
    private static final class Written {
        /** The record before it on its branch; null for the first. */
        private Written previous;

        /** The receipts that the record must bring to the siblings. */
        private final List<Receipt> receipts = new ArrayList<>();

        private boolean syncedBySibling;
    }

    private record Known(SimProcess process, ReceiptKey key) {}

    private final World world;
    private final Map<Place, Written> records = new HashMap<>();

    /** The last own record after the step of each attempt; null if the log was empty. */
    private final Map<Attempt, Written> ends = new HashMap<>();

    /** The idempotency keys of the records that a process has applied durably. */
    private final Set<Known> known = new HashSet<>();

    private final Set<Attempt> fenceTooFarAhead = new HashSet<>();
    private boolean calm;

    RegionLaws(World world) {
        this.world = world;
    }

    /** A copied disk makes a sibling where the plan has none. */
    private boolean mayHaveSiblings() {
        return world.plan.hasSiblings() || world.disasters != null;
    }

    /** @param knowsSibling whether the shard knew of a sibling. If not, its records have no receipts */
    void stepped(SimNode node, Now now, Outcome outcome, boolean knowsSibling) {
        if (!mayHaveSiblings()) {
            return;
        }
        int shard = outcome.view().shard();
        List<Attempt> attempts = Attempt.allOf(outcome.replies());
        outcome.commit().ifPresent(commit -> remember(node, commit, knowsSibling ? attempts : List.of()));
        for (Attempt attempt : attempts) {
            ends.put(
                    attempt,
                    records.get(
                            new Place(shard, node.id, outcome.view().applied().of(node.id))));
            if (attempt.fence().after().micros()
                    > now.wallMicros() + world.plan.replicas().maxClockDriftMicros()) {
                fenceTooFarAhead.add(attempt);
            }
            requireFenced(attempt.request);
        }
    }

    private void remember(SimNode node, Commit commit, List<Attempt> attempts) {
        LogPosition last = node.store().shard(commit.shard()).state().applied().of(node.id);
        for (StoredRecord record : commit.records()) {
            if (record.origin().equals(node.id)) {
                Written written = new Written();
                written.previous = records.get(new Place(commit.shard(), node.id, last));
                for (DecodedRecord.Tap tap : RecordReader.read(record).taps()) {
                    attempts.stream()
                            .filter(attempt ->
                                    attempt.isWritten() && attempt.key().equals(tap.key()))
                            .filter(attempt ->
                                    attempt.stamp().equals(tap.register().stamp()))
                            .forEach(
                                    attempt -> attempt.receipt(attempt.result()).ifPresent(written.receipts::add));
                }
                last = record.position();
                records.putIfAbsent(new Place(commit.shard(), node.id, last), written);
            }
        }
    }

    // ---- durability ----

    /** All that the store of a node holds is durable. */
    void synced(SimNode node) {
        for (int shard = 0; mayHaveSiblings() && shard < world.shards(); shard++) {
            VersionVector applied = node.store().shard(shard).state().applied();
            for (ReplicaId origin : applied.asMap().keySet()) {
                Written record =
                        origin.isSiblingOf(node.id) ? records.get(new Place(shard, origin, applied.of(origin))) : null;
                for (; record != null && !record.syncedBySibling; record = record.previous) {
                    record.syncedBySibling = true;
                }
            }
        }
    }

    /** The node that took an attempt answers it. {@link DisasterLaws} checks that "region" outlives a disk. */
    void answered(SimNode node, Attempt attempt, Durability durability) {
        if (durability == Durability.REGION) {
            world.counters.increment(Counter.IN_REGION);
            world.story.tell(node.index, world.shardOf(attempt.key()), () -> "a sibling has " + attempt.request);
            Written end = ends.get(attempt);
            require(
                    end == null || end.syncedBySibling,
                    "an answer says region only when a sibling's disk has the tap",
                    attempt.request);
        }
    }

    // ---- fences ----

    /**
     * Whether the fence of a failover is further ahead of the node's clock than the allowed drift. The node does not
     * stamp so far ahead, and the fence then promises nothing.
     */
    boolean isFenceTooFarAhead(Attempt attempt) {
        return fenceTooFarAhead.contains(attempt);
    }

    /**
     * The answered attempt beats all other attempts of its request. So a tap that beats the answer beats them too. A
     * tap with an age is exempt: each node stamps it in the past.
     */
    private void requireFenced(Request request) {
        Attempt answer = request.answer();
        if (answer != null && answer.isWritten() && answer.ageMicros() == 0 && !isFenceTooFarAhead(answer)) {
            require(
                    request.attempts.stream()
                            .noneMatch(copy -> copy.isWritten() && copy.stamp().isAfter(answer.stamp())),
                    "a late copy of a forwarded tap never beats the answer",
                    request);
        }
    }

    // ---- receipts ----

    void released(SimProcess process, Outcome outcome) {
        if (!mayHaveSiblings()) {
            return;
        }
        int shard = outcome.view().shard();
        for (StoredRecord record : outcome.commit().map(Commit::records).orElse(List.of())) {
            if (record.origin().region().equals(process.node.id.region())) {
                List<Receipt> due = records.get(new Place(shard, record.origin(), record.position())).receipts;
                if (!outcome.receipts().containsAll(due)) {
                    throw new LawBroken(
                            "a sibling that has applied a record has its receipts",
                            process.node,
                            shard,
                            record + ": " + due);
                }
                due.forEach(receipt -> known.add(new Known(process, receipt.key())));
            }
        }
    }

    /** A node gives an attempt to its replica. */
    void submitted(SimProcess process, Attempt attempt) {
        world.counters.add(Counter.REPLAYS, attempt.writes() ? 0 : 1);
        attempt.request
                .tap
                .receiptKey()
                .ifPresent(key -> require(
                        !attempt.writes() || !known.contains(new Known(process, key)),
                        "a retry changes nothing at a node that has the record of its tap",
                        attempt.request));
    }

    // ---- bounded waits ----

    /**
     * A request may wait once for each sibling, and once more for a sibling that has started over meanwhile. An entry
     * node that does not serve also waits for the home's acks.
     */
    void forwarded(SimProcess process, Request request, BooleanSupplier back) {
        Plan.Regions plan = world.plan.regions();
        long nodes = world.nodes.stream()
                .filter(node -> node.id.region().equals(process.node.id.region()))
                .count();
        long each = plan.forwardTimeoutMillis() + plan.acksTimeoutMillis() + SimRegion.WAIT_TICK_MILLIS;
        afterRunning(
                process,
                nodes * each,
                () -> require(back.getAsBoolean(), "a request waits for its homes for a bounded time", request));
    }

    void held(SimProcess process, Outcome outcome) {
        long millis = world.plan.regions().acksTimeoutMillis() + SimRegion.WAIT_TICK_MILLIS;
        for (Attempt attempt : Attempt.allOf(outcome.replies())) {
            afterRunning(
                    process,
                    millis,
                    () -> require(
                            attempt.state() != Attempt.State.PENDING,
                            "an answer waits for the siblings for a bounded time",
                            attempt.request));
        }
    }

    /** Checks when a process has run for this long without a pause. */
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

    /** Whether each node takes for homes exactly the nodes of its region that it can reach. */
    boolean homesAgree() {
        List<SimNode> running =
                world.nodes.stream().filter(node -> node.process() != null).toList();
        return running.stream()
                .allMatch(node -> node.process().front.homes().nodes().equals(reached(node, running)));
    }

    private List<ReplicaId> reached(SimNode node, List<SimNode> running) {
        return running.stream()
                .filter(other -> other == node
                        || (other.id.isSiblingOf(node.id) && !world.network.cuts.isCut(node.index, other.index)))
                .map(other -> other.id)
                .sorted()
                .toList();
    }

    /** From now on nothing fails, each region has several nodes, and users stay in their regions. */
    void expectCalm() {
        calm = true;
    }

    /** An entry node answers its user. */
    void told(Request request) {
        requireFenced(request);
        if (!calm) {
            return;
        }
        Attempt answer = request.answer();
        require(homesAgree(), "without faults the homes agree", request);
        require(answer.durability() == Durability.REGION, "without faults each answer says region", request);
        require(world.counters.of(Counter.CORRECTIONS) == 0, "without faults a region makes no corrections", request);
        for (SimNode node : world.regionOf(world.node(request.entry))) {
            Optional<ReplicaId> home =
                    node.process().front.homes().of(answer.key().member(), List.of());
            require(
                    home.equals(Optional.of(answer.taker)),
                    "without faults each node sends a user to the home that took the user's tap",
                    request);
            Stamp held = node.store()
                    .shard(world.shardOf(answer.key()))
                    .registers(List.of(answer.key()))
                    .get(0)
                    .register()
                    .stamp();
            require(
                    !answer.outcome().version().isAfter(held),
                    "without faults each node of the region has an answered tap",
                    request);
        }
    }

    private void require(boolean holds, String law, Request request) {
        if (!holds) {
            throw new LawBroken(
                    law, request.entry, world.shardOf(request.tap.key()), request + "; attempts: " + request.attempts);
        }
    }
}
