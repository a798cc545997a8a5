package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The invariants that hold at all times in schedules without disasters. The simulator reports each event to this class,
 * which throws {@link InvariantViolation} on a violation. The checks are divided as follows:
 *
 * <ul>
 *   <li>commits: {@link CommitInvariants}, {@link RowInvariants}, {@link PurgeInvariants};
 *   <li>messages and published counts: {@link MessageInvariants}, {@link CountInvariants};
 *   <li>taps: {@link TapInvariants};
 *   <li>reactions and comments: {@link KindInvariants};
 *   <li>the converged state: {@link ConvergenceInvariants}.
 * </ul>
 */
final class Invariants implements World.Checker {
    final History history;
    final MessageInvariants messages;
    private final World world;
    private final CommitInvariants commits;
    private final TapInvariants taps;
    private final CountInvariants counts;
    private final List<List<VersionVector>> durable = new ArrayList<>();
    private BiConsumer<SimNode, StepOutcome> observer = (node, outcome) -> {};

    Invariants(World world) {
        this.world = world;
        history = new History(world.shards());
        commits = new CommitInvariants(world, this);
        messages = new MessageInvariants(world, this);
        taps = new TapInvariants(world, history, commits.purges);
        counts = new CountInvariants(world);
        for (int node = 0; node < world.plan.nodes(); node++) {
            durable.add(new ArrayList<>(Collections.nCopies(world.shards(), VersionVector.EMPTY)));
        }
    }

    @Override
    public void members(SimNode node, int shard, MemberTable table) {
        commits.members(node, shard, table);
    }

    @Override
    public void stepped(SimNode node, int shard, Now now, List<Input> inputs, StepOutcome outcome) {
        inputs.forEach(input -> {
            if (input instanceof Input.MembersUpdate update) {
                members(node, shard, update.table());
            }
        });
        taps.stepped(node, shard, now, outcome);
        KindInvariants.stepped(world, node, outcome);
        messages.stepped(node, shard, inputs, outcome);
    }

    @Override
    public void committed(SimNode node, StepOutcome outcome) {
        outcome.commit().ifPresent(commit -> {
            boolean merging = expected(node, commit.shard()).isMerging() && !CommitInvariants.erasesStage(commit);
            world.counters.add(Counter.CORRECTIONS, outcome.tally().corrections());
            counts.committed(node, outcome, merging);
            commits.committed(node, commit);
            messages.committed(node, outcome.view());
            taps.committed(node, commit, outcome.replies());
        });
    }

    @Override
    public void synced(SimNode node) {
        for (int shard = 0; shard < world.shards(); shard++) {
            durable.get(node.index).set(shard, node.store().shard(shard).state().applied());
        }
        commits.purges.synced(node);
    }

    @Override
    public void released(SimNode node, StepOutcome outcome) {
        messages.released(node, outcome);
        counts.released(node, outcome);
        taps.released(node, outcome);
        observer.accept(node, outcome);
    }

    @Override
    public void written(SimNetwork.Endpoint end, Frame frame) {
        messages.written(end, frame);
    }

    @Override
    public void linkEvent(SimNode node, LinkEvent event) {
        messages.linkEvent(node, event);
    }

    @Override
    public void recreated(SimNode node) {
        counts.reloaded(node);
    }

    @Override
    public void reloaded(SimNode node) {
        for (int shard = 0; shard < world.shards(); shard++) {
            VersionVector left = node.store().shard(shard).state().applied();
            if (!left.covers(durable(node, shard))) {
                throw new InvariantViolation("durable data survives a crash", node, shard, "a store lost synced data");
            }
            history.log(shard, node.id).truncate(left.seq(node.id));
            commits.reloaded(node, shard);
            messages.reloaded(node, shard);
        }
        synced(node);
        taps.reloaded(node);
        counts.reloaded(node);
        for (SimNode other : world.nodes) {
            for (int shard = 0; shard < world.shards(); shard++) {
                requireHistory(other, shard, other.store().shard(shard).state().applied(), "a node's vector");
            }
        }
    }

    /** Returns how often replicas have settled a tombstone or purged a counter entry. */
    long gcOperations() {
        return world.counters.of(Counter.SETTLED) + world.counters.of(Counter.ENTRIES_PURGED);
    }

    /** Registers an observer of all released outcomes, for tests. */
    void observe(BiConsumer<SimNode, StepOutcome> other) {
        observer = other;
    }

    /** Returns how much of each log a node has stored durably. The node must not expose anything beyond this. */
    VersionVector durable(SimNode node, int shard) {
        return durable.get(node.index).get(shard);
    }

    /** Returns the expected state of a node's shard. */
    ExpectedShard expected(SimNode node, int shard) {
        return commits.expected(node, shard);
    }

    /** Requires that every position is in its origin's log. */
    void requireHistory(SimNode node, int shard, VersionVector vector, String what) {
        vector.asMap().forEach((origin, position) -> {
            History.Log log = history.log(shard, origin);
            if (!log.has(position)) {
                throw new InvariantViolation(
                        "the applied vector never over-claims: " + what
                                + " covers only deltas that are on their origin's disk",
                        node,
                        shard,
                        position + " of " + origin + ", whose log has " + log.length());
            }
        });
    }

    /** Requires that a delta is the one that its origin wrote. */
    void requireHistory(SimNode node, int shard, StoredDelta delta) {
        if (!history.log(shard, delta.origin()).has(delta)) {
            throw new InvariantViolation(
                    "a delta has the same bytes on every node", node, shard, delta + " is not what its origin wrote");
        }
    }

    /** Checks the entire contents of all stores. */
    void checkAll() {
        for (SimNode node : world.nodes) {
            for (int shard = 0; shard < world.shards(); shard++) {
                commits.checkStore(node, shard);
            }
            counts.checkConverged(node);
        }
    }
}
