package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.StagedSnapshot;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a commit may do to logs, to the applied vector and to a staged snapshot. {@link RowLaws} checks its registers
 * and columns, {@link PurgeLaws} its purges.
 */
final class CommitLaws {
    final PurgeLaws purges;
    private final World world;
    private final Laws laws;
    private final RowLaws rows;
    private final List<List<Expected>> expected = new ArrayList<>();
    private final List<Map<Integer, MemberTable>> members = new ArrayList<>();

    CommitLaws(World world, Laws laws) {
        this.world = world;
        this.laws = laws;
        purges = new PurgeLaws(world, laws);
        rows = new RowLaws(purges);
        for (int node = 0; node < world.plan.nodes(); node++) {
            List<Expected> shards = new ArrayList<>();
            for (int shard = 0; shard < world.shards(); shard++) {
                shards.add(
                        new Expected(laws.history, shard, world.plan.regions().idOf(node)));
            }
            expected.add(shards);
            members.add(new HashMap<>());
        }
    }

    Expected expected(SimNode node, int shard) {
        return expected.get(node.index).get(shard);
    }

    /** A shard hears who the members are. */
    void members(SimNode node, int shard, MemberTable table) {
        members.get(node.index).put(shard, table);
    }

    void committed(SimNode node, Commit commit) {
        int shard = commit.shard();
        Expected held = expected(node, shard);
        newcomer(node, commit, held);
        Set<RegisterKey> keys = new TreeSet<>();
        Set<Subject> subjects = new TreeSet<>();
        for (StoredRecord record : commit.records()) {
            held.apply(entry(node, shard, record), keys::add, subjects::add);
        }
        laws.requireHistory(node, shard, commit.state().applied(), "a commit's vector");
        boolean raises = positions(node, commit, held);
        commit.trims().forEach((origin, last) -> trimmed(node, shard, origin, last));
        purges.committed(node, commit, held, raises);
        rows.committed(node, commit, held, keys, subjects);
        stage(node, commit, held, raises);
        if (raises) {
            held.raise();
        }
        held.committed(node.store().shard(shard), !commit.stage().isEmpty());
        if (raises) {
            checkStore(node, shard);
        }
    }

    /** The store was opened again. */
    void reloaded(SimNode node, int shard) {
        ShardReader store = node.store().shard(shard);
        laws.requireHistory(node, shard, store.state().applied(), "the vector of a store opened again");
        expected(node, shard).reloaded(store);
        purges.reloaded(node, shard);
        checkStore(node, shard);
    }

    /** Checks everything that a shard's store holds. */
    void checkStore(SimNode node, int shard) {
        Expected held = expected(node, shard);
        rows.checkStore(node, shard, held);
        held.state().applied().asMap().keySet().forEach(origin -> checkLog(node, shard, origin, held));
    }

    // ---- logs ----

    private History.Entry entry(SimNode node, int shard, StoredRecord record) {
        world.counters.increment(Counter.RECORDS);
        History.Log log = laws.history.log(shard, record.origin());
        if (!record.origin().equals(node.id)) {
            laws.requireHistory(node, shard, record);
            return log.entry(record.seq());
        }
        if (record.seq() != log.length() + 1) {
            throw new LawBroken("a log has no gaps", node, shard, "record " + record.seq() + " after " + log.length());
        }
        History.Entry entry = log.append(record);
        world.story.tell(node.index, shard, () -> "commits " + Story.record(record.seq(), entry.decoded()));
        entry.decoded().columns().forEach((subject, owned) -> ownColumns(node, shard, subject, owned));
        return entry;
    }

    /** Compares the columns in an own record with the columns before it. */
    private void ownColumns(SimNode node, int shard, Subject subject, PnVector written) {
        written.forEach((id, column) -> {
            PnCounter before = expected(node, shard).stands().column(subject, id);
            if (!column.covers(before)) {
                throw new LawBroken("columns never shrink", node, shard, subject + ": was " + before);
            }
        });
    }

    /** A trim may remove the front of a log, but never an own record that no other node holds durably. */
    private void trimmed(SimNode node, int shard, ReplicaId origin, long last) {
        world.counters.increment(Counter.TRIMS);
        world.story.tell(node.index, shard, () -> "trims the log of " + Story.name(origin) + " up to #" + last);
        long first = node.store().shard(shard).logExtent(origin).firstSeq();
        if (first != 0 && first <= last) {
            throw new LawBroken(
                    "what is trimmed is gone", node, shard, origin + ": trimmed to " + last + ", begins with " + first);
        }
        if (!origin.equals(node.id)) {
            return;
        }
        MemberTable known = members.get(node.index).getOrDefault(shard, MemberTable.EMPTY);
        boolean alone = known.active().stream().allMatch(node.id::equals);
        boolean others = world.nodes.stream()
                .anyMatch(other -> other != node && laws.durable(other, shard).seq(origin) >= last);
        if (!others && !alone) {
            throw new LawBroken(
                    "an own record that no peer has durably is never trimmed", node, shard, "trimmed to " + last);
        }
    }

    /** The kept part of a log ends at the applied position, has no gaps, and has the bytes that its origin wrote. */
    private void checkLog(SimNode node, int shard, ReplicaId origin, Expected held) {
        ShardReader store = node.store().shard(shard);
        long end = held.state().applied().seq(origin);
        long first = store.logExtent(origin).firstSeq();
        if (first == 0) {
            return;
        }
        List<StoredRecord> records = store.records(origin, first - 1, Integer.MAX_VALUE);
        if (first + records.size() - 1 != end) {
            throw new LawBroken(
                    "a log has no gaps but at its front",
                    node,
                    shard,
                    origin + ": " + records.size() + " records from " + first + ", applied " + end);
        }
        records.forEach(record -> laws.requireHistory(node, shard, record));
    }

    // ---- the applied vector ----

    /**
     * Each record moves the applied vector by one. Only the end of a merge lets it jump, to the snapshot's head.
     *
     * @return whether this commit ends a merge
     */
    private boolean positions(SimNode node, Commit commit, Expected held) {
        VersionVector said = commit.state().applied();
        Map<ReplicaId, Long> ends = new TreeMap<>();
        held.state().applied().asMap().forEach((origin, position) -> ends.put(origin, position.seq()));
        commit.records().forEach(record -> ends.merge(record.origin(), 1L, Long::sum));
        if (!held.isMerging() || !erasesStage(commit)) {
            if (!isAt(said, ends)) {
                throw new LawBroken(
                        "the applied vector never over-claims: it moves by one a record",
                        node,
                        commit.shard(),
                        "applied " + Story.vector(said) + " after " + ends);
            }
            return false;
        }
        VersionVector head = held.head().applied();
        if (!said.equals(held.raised(said))) {
            throw new LawBroken(
                    "the applied vector jumps to what the head of the merged snapshot says",
                    node,
                    commit.shard(),
                    "applied " + Story.vector(said) + ", head " + Story.vector(head));
        }
        head.asMap().forEach((origin, position) -> {
            if (!origin.equals(node.id)) {
                ends.merge(origin, position.seq(), Math::max);
            }
        });
        if (!isAt(said, ends)) {
            throw new LawBroken(
                    "the applied vector never over-claims: it jumps no further than the merged snapshot's head",
                    node,
                    commit.shard(),
                    "applied " + Story.vector(said) + ", expected " + ends);
        }
        return true;
    }

    private static boolean isAt(VersionVector vector, Map<ReplicaId, Long> ends) {
        return vector.asMap().size() == ends.size()
                && ends.entrySet().stream().allMatch(end -> vector.seq(end.getKey()) == end.getValue());
    }

    // ---- snapshots: staged chunk by chunk, merged in order when complete, and then always to the end ----

    /** Whether a commit erases the whole staged snapshot. */
    static boolean erasesStage(Commit commit) {
        return commit.stage().stream().anyMatch(write -> write instanceof StageWrite.Erase erase && erase.first() == 0);
    }

    private static void newcomer(SimNode node, Commit commit, Expected held) {
        boolean takes = !commit.records().isEmpty() || (!commit.registers().isEmpty() && !held.isMerging());
        if (node.isJoining() && held.isEmpty() && takes && !held.isMerged()) {
            throw new LawBroken(
                    "a newcomer takes nothing but its snapshot",
                    node,
                    commit.shard(),
                    commit.records() + ", " + commit.registers());
        }
    }

    private void stage(SimNode node, Commit commit, Expected held, boolean raises) {
        if (commit.stage().isEmpty()) {
            return;
        }
        countSnapshots(node, commit, held, raises);
        ShardReader store = node.store().shard(commit.shard());
        Optional<StagedSnapshot> staged = store.staged();
        if (erasesStage(commit)) {
            boolean asksAgain =
                    commit.stage().stream().anyMatch(write -> write instanceof StageWrite.Put put && put.chunk() == 0);
            if (staged.isPresent() && !asksAgain) {
                throw new LawBroken(
                        "a stage that is merged or abandoned is erased", node, commit.shard(), "staged " + staged);
            }
        } else if (staged.isPresent() && !isInOrder(store, staged.get(), held)) {
            throw new LawBroken(
                    "chunks are staged and merged in order",
                    node,
                    commit.shard(),
                    "chunks " + staged.get().first() + " to " + staged.get().last() + ", complete " + held.isMerging());
        }
    }

    private static boolean isInOrder(ShardReader store, StagedSnapshot staged, Expected held) {
        for (int chunk = staged.first(); chunk > 0 && chunk <= staged.last(); chunk++) {
            if (store.stagedChunk(staged.id(), chunk) == null) {
                return false;
            }
        }
        return held.isMerging()
                ? staged.last() == 0
                        || staged.last() == held.staged().orElseThrow().notes().lastChunk()
                : staged.first() <= 1;
    }

    private void countSnapshots(SimNode node, Commit commit, Expected held, boolean raises) {
        int shard = commit.shard();
        for (StageWrite write : commit.stage()) {
            if (write instanceof StageWrite.Put put
                    && put.chunk() == 0
                    && held.staged().stream().noneMatch(before -> before.id() == put.id())) {
                world.counters.increment(Counter.SNAPSHOTS_ASKED);
                world.story.tell(node.index, shard, () -> "asks for a snapshot");
            }
        }
        if (raises) {
            world.counters.increment(node.isJoining() && held.isEmpty() ? Counter.JOINS : Counter.SNAPSHOTS_MERGED);
            world.story.tell(
                    node.index,
                    shard,
                    () -> "has merged a snapshot, applied "
                            + Story.vector(commit.state().applied()));
        } else if (erasesStage(commit)) {
            world.counters.increment(Counter.SNAPSHOTS_ABANDONED);
            world.story.tell(node.index, shard, () -> "gives a snapshot up");
        }
        world.story.tell(node.index, shard, () -> "stage: " + Story.stage(commit.stage()));
    }
}
