package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The laws that hold at any time where disks are sound. The simulator reports each event; a broken law throws {@link
 * LawBroken}.
 *
 * <ul>
 *   <li>what a step may write: {@link CommitLaws}, {@link RowLaws}, {@link PurgeLaws};
 *   <li>what may leave a node, and when: {@link MessageLaws}, {@link CountLaws};
 *   <li>what happens to a tap: {@link TapLaws};
 * <li>what reactions and comments add: {@link KindLaws};
 *   <li>what holds when all work is done: {@link RestLaws}.
 * </ul>
 */
final class Laws implements World.Judge {
    final History history;
    final MessageLaws messages;
    private final World world;
    private final CommitLaws commits;
    private final TapLaws taps;
    private final CountLaws counts;
    private final List<List<VersionVector>> durable = new ArrayList<>();
    private BiConsumer<SimNode, Outcome> observer = (node, outcome) -> {};

    Laws(World world) {
        this.world = world;
        history = new History(world.shards());
        commits = new CommitLaws(world, this);
        messages = new MessageLaws(world, this);
        taps = new TapLaws(world, history, commits.purges);
        counts = new CountLaws(world);
        for (int node = 0; node < world.plan.nodes(); node++) {
            durable.add(new ArrayList<>(Collections.nCopies(world.shards(), VersionVector.EMPTY)));
        }
    }

    @Override
    public void members(SimNode node, int shard, MemberTable table) {
        commits.members(node, shard, table);
    }

    @Override
    public void stepped(SimNode node, int shard, Now now, List<Input> inputs, Outcome outcome) {
        inputs.forEach(input -> {
            if (input instanceof Input.Members heard) {
                members(node, shard, heard.table());
            }
        });
        taps.stepped(node, shard, now, outcome);
        KindLaws.stepped(world, node, outcome);
        messages.stepped(node, shard, inputs, outcome);
    }

    @Override
    public void committed(SimNode node, Outcome outcome) {
        outcome.commit().ifPresent(commit -> {
            boolean merging = expected(node, commit.shard()).isMerging() && !CommitLaws.erasesStage(commit);
            world.counters.add(Counter.CORRECTIONS, outcome.tally().corrections());
            counts.committed(node, outcome, merging);
            commits.committed(node, commit);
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
    public void released(SimNode node, Outcome outcome) {
        messages.released(node, outcome);
        counts.released(node, outcome);
        taps.released(node, outcome);
        observer.accept(node, outcome);
    }

    @Override
    public void written(SimNetwork.End end, Frame frame) {
        messages.written(end, frame);
    }

    @Override
    public void noted(SimNode node, LinkEvent event) {
        messages.noted(node, event);
    }

    @Override
    public void remade(SimNode node) {
        counts.reloaded(node);
    }

    @Override
    public void reloaded(SimNode node) {
        for (int shard = 0; shard < world.shards(); shard++) {
            VersionVector left = node.store().shard(shard).state().applied();
            if (!left.covers(durable(node, shard))) {
                throw new LawBroken(
                        "what was durable survives a crash", node, shard, "a store lost what it had synced");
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

    /** How often a replica has settled a tombstone or purged a column. */
    long chores() {
        return world.counters.of(Counter.SETTLED) + world.counters.of(Counter.COLUMNS_PURGED);
    }

    /** Lets a test see all released outcomes. */
    void observe(BiConsumer<SimNode, Outcome> other) {
        observer = other;
    }

    /** How much of each log a node holds durably. Others may learn of nothing more. */
    VersionVector durable(SimNode node, int shard) {
        return durable.get(node.index).get(shard);
    }

    /** What a shard of a node must hold. */
    Expected expected(SimNode node, int shard) {
        return commits.expected(node, shard);
    }

    /** Requires that every position is in its origin's log. */
    void requireHistory(SimNode node, int shard, VersionVector vector, String what) {
        vector.asMap().forEach((origin, position) -> {
            History.Log log = history.log(shard, origin);
            if (!log.has(position)) {
                throw new LawBroken(
                        "the applied vector never over-claims: " + what
                                + " names only records that their origin's disk has",
                        node,
                        shard,
                        position + " of " + origin + ", whose log has " + log.length());
            }
        });
    }

    /** Requires that a record is the one that its origin wrote. */
    void requireHistory(SimNode node, int shard, StoredRecord record) {
        if (!history.log(shard, record.origin()).has(record)) {
            throw new LawBroken(
                    "a record is the same bytes everywhere", node, shard, record + " is not what its origin wrote");
        }
    }

    /** Checks everything that all stores hold. */
    void checkAll() {
        for (SimNode node : world.nodes) {
            for (int shard = 0; shard < world.shards(); shard++) {
                commits.checkStore(node, shard);
            }
            counts.atRest(node);
        }
    }
}
