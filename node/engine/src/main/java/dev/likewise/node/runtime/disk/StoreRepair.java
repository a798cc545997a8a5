package dev.likewise.node.runtime.disk;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.Payload;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.Salvage;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.CounterWrite;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.DeltaReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Builds a consistent store from the {@link Salvage} copy of a damaged one, and counts what is lost (ADR 0056). Only the
 * registers and the shard states are carried over; counters and indexes are derived again. Blocks on disk I/O.
 *
 * <p>Where a table of registers is damaged, newer versions are missing and removed ones reappear. For each shard, the
 * first of these that applies decides what is present:
 *
 * <ol>
 *   <li>The registers are intact.
 *   <li>The delta log reaches back to the backup, or to the beginning. Replaying it gives the exact state.
 *   <li>The element index is intact. It lists exactly the present registers, and is enough to rebuild those without
 *       a body.
 *   <li>The readable registers remain. The log and the backup add only what no purged tombstone can have removed.
 * </ol>
 */
final class StoreRepair {
    private static final int PAGE_ROWS = 1_000;
    private static final int PAGE_BYTES = 256 << 10;

    private final RocksNodeStore salvaged;
    private final Salvage.Result readable;
    private final Optional<RocksNodeStore> backup;
    private final RocksNodeStore repaired;
    private final MemberTable members;
    private final SortedMap<String, Long> counted = new TreeMap<>();
    private final SortedSet<String> uncounted = new TreeSet<>();

    /**
     * @param backup an intact store with the same history
     * @param repaired an empty store
     */
    StoreRepair(
            RocksNodeStore salvaged,
            Salvage.Result readable,
            Optional<RocksNodeStore> backup,
            RocksNodeStore repaired) {
        this.salvaged = salvaged;
        this.readable = readable;
        this.backup = backup;
        this.repaired = repaired;
        this.members = salvaged.members();
    }

    /** Whether the element index has all rows of a present register, so that it is neither removed nor outdated. */
    static boolean isIndexed(ShardReader shard, RegisterKey key, LwwRegister register) {
        List<ElementRow> rows = new ArrayList<>(ElementRow.derivedFrom(key, register));
        rows.add(ElementRow.of(key, register.since()));
        try (ShardReadSnapshot snapshot = shard.readSnapshot()) {
            return snapshot.elementRows(rows).containsAll(rows);
        }
    }

    Loss run() {
        List<Shard> shards =
                IntStream.range(0, salvaged.shards()).mapToObj(Shard::new).toList();
        shards.forEach(Shard::mergeRegisters);
        List<ElementRow> rows = readable.needsIndex() ? salvaged.elementRows(Optional.empty(), PAGE_ROWS) : List.of();
        while (!rows.isEmpty()) {
            rows.forEach(row -> shards.get(salvaged.identity().placement().shardOf(row.key()))
                    .rebuild(row));
            rows = salvaged.elementRows(Optional.of(rows.get(rows.size() - 1)), PAGE_ROWS);
        }
        shards.forEach(Shard::deriveCounters);
        shards.forEach(Shard::countLoss);
        return new Loss(counted, List.copyOf(uncounted));
    }

    private void lose(String kind, long count) {
        if (count > 0) {
            counted.merge(kind, count, Long::sum);
        }
    }

    private final class Shard {
        private final int number;
        private final ShardReader old;
        private final ShardState state;
        private final Optional<ShardReader> base;
        private final ShardState baseState;
        private final Map<RegisterKey, RegisterWrite> pending = new LinkedHashMap<>();
        private final boolean isIntact =
                readable.hasRegisters() && readable.lostRecords().isEmpty();
        private final boolean isReplayed;

        Shard(int number) {
            this.number = number;
            old = salvaged.shard(number).skipping(row -> lose("undecodable rows", 1));
            state = old.state();
            base = backup.map(store -> store.shard(number));
            baseState = base.map(ShardReader::state).orElse(ShardState.EMPTY);
            isReplayed = !isIntact
                    && readable.lostRecords().isEmpty()
                    && state.forks().equals(baseState.forks())
                    && forEachDeltaSinceBackup(delta -> {});
        }

        /** Visits the readable deltas, and returns whether none is missing. */
        private boolean forEachDeltaSinceBackup(Consumer<StoredDelta> visitor) {
            long missing = 0;
            for (Map.Entry<ReplicaId, LogPosition> end : state.applied().asMap().entrySet()) {
                long after = baseState.applied().seq(end.getKey());
                long last = end.getValue().seq();
                long first = old.logExtent(end.getKey()).firstSeq();
                missing += Math.max(0, last - after);
                after = Math.max(after, first == 0 ? last : first - 1);
                while (after < last) {
                    List<StoredDelta> deltas = old.deltas(end.getKey(), after, PAGE_BYTES);
                    deltas.forEach(visitor);
                    missing -= deltas.size();
                    after += Math.max(1, deltas.size());
                }
            }
            return missing == 0;
        }

        void mergeRegisters() {
            if (!isReplayed) {
                old.forEachRegister((key, stored) -> merge(key, stored, true));
            }
            if (!isIntact) {
                base.ifPresent(shard -> shard.forEachRegister((key, stored) -> merge(key, stored, isReplayed)));
                forEachDeltaSinceBackup(delta -> DeltaReader.read(delta)
                        .registers()
                        .forEach(write ->
                                merge(write.key(), StoredRegister.of(write.register(), delta.seq()), isReplayed)));
            }
            commit(Map.of());
        }

        /** @param isCurrent whether a later removal would have replaced the register in its source, or is merged too */
        private void merge(RegisterKey key, StoredRegister stored, boolean isCurrent) {
            LwwRegister register = stored.register();
            StoredRegister held = held(key);
            if (register.winsOver(held.register())
                    && (!register.present() || isPresent(key, register, held.register(), isCurrent))) {
                // The purge queue ends at the applied vector, beyond which another node's backup may reach.
                long last = Math.max(1, state.applied().seq(register.stamp().replica()));
                put(key, held, StoredRegister.of(register, Math.min(stored.tombstoneSeq(), last)));
            }
        }

        private boolean isPresent(RegisterKey key, LwwRegister register, LwwRegister held, boolean isCurrent) {
            if (readable.needsIndex()) {
                return isIndexed(old, key, register);
            }
            HybridTimestamp time = register.body().isRanked()
                    ? register.since()
                    : register.stamp().time();
            return isCurrent
                    || time.compareTo(state.horizon()) > 0
                    || (held.present() && held.since().equals(register.since()))
                    || (!readable.hasRegisters() && isIndexed(old, key, register));
        }

        /** Rebuilds a register that only the index still has. A like gets the default reaction. */
        void rebuild(ElementRow row) {
            StoredRegister held = held(row.key());
            Relation relation = row.subject().relation();
            HybridTimestamp heldTime = held.register().stamp().time();
            if (row.isDerived() || row.matches(held) || heldTime.compareTo(row.time()) >= 0) {
                return;
            }
            if (relation.payload() == Payload.BODY || row.key().isBase()) {
                lose(relation.label(), readable.hasCounters() ? 0 : 1);
                return;
            }
            // The earlier time lets the original win, if a node that joins still has it.
            HybridTimestamp time = HybridTimestamp.max(row.time().minusMicros(1), heldTime.next());
            ReplicaId writer = salvaged.identity().replica();
            put(
                    row.key(),
                    held,
                    StoredRegister.of(new LwwRegister(new Stamp(time, writer), true, Credits.of(writer, 1)), 0));
        }

        private StoredRegister held(RegisterKey key) {
            RegisterWrite write = pending.get(key);
            return write != null ? write.after() : repaired.shard(number).register(key);
        }

        private void put(RegisterKey key, StoredRegister held, StoredRegister stored) {
            if (!members.cell().hasMoved(key)) {
                pending.merge(
                        key,
                        new RegisterWrite(key, held, stored),
                        (first, next) -> new RegisterWrite(key, first.before(), stored));
            }
            if (pending.size() == PAGE_ROWS) {
                commit(Map.of());
            }
        }

        private void commit(Map<Subject, CounterWrite> counters) {
            repaired.commit(List.of(new Commit(number, List.copyOf(pending.values()), counters, List.of(), state)));
            pending.clear();
        }

        /** Sets each counter entry to the sum of its credits, as for any retired replica. */
        void deriveCounters() {
            commit(Map.of());
            ShardReader shard = repaired.shard(number);
            for (List<KeyedRegister> rows = page(Optional.empty());
                    !rows.isEmpty();
                    rows = page(Optional.of(rows.get(rows.size() - 1).key()))) {
                Map<Subject, CounterWrite> counters = new LinkedHashMap<>();
                for (KeyedRegister row : rows) {
                    row.stored()
                            .register()
                            .credits()
                            .forEach((entry, credit) ->
                                    counters.compute(row.key().subject(), (subject, write) -> {
                                        PnVector before =
                                                write == null ? shard.counterEntries(subject) : write.before();
                                        PnVector sum = write == null ? before : write.after();
                                        long net = sum.counterEntry(entry).net() + credit;
                                        return new CounterWrite(before, sum.with(entry, CounterEntry.ofNet(net)));
                                    }));
                }
                commit(counters);
            }
        }

        private List<KeyedRegister> page(Optional<RegisterKey> after) {
            try (ShardReadSnapshot snapshot = repaired.shard(number).readSnapshot()) {
                return snapshot.registers(after, PAGE_ROWS);
            }
        }

        /** Compares the old counters with the new ones, unless the shard is known to be exact. */
        void countLoss() {
            if (isIntact || isReplayed) {
                return;
            }
            if (!readable.lostRecords().isEmpty()) {
                uncounted.add("recent writes of any kind");
            }
            if (!readable.hasRegisters() && !(readable.hasIndex() && readable.hasCounters())) {
                uncounted.add("other writes of any kind");
            }
            if (readable.hasCounters() || !readable.hasIndex()) {
                old.forEachCounter(this::compare);
            }
        }

        private void compare(Subject subject, PnVector before) {
            Relation relation = subject.relation();
            PnVector after = repaired.shard(number).counterEntries(subject);
            long missing = before.count() - after.count();
            lose(relation.label(), missing);
            if (readable.hasCounters() && !readable.needsIndex()) {
                lose("removals of " + relation.label(), -missing);
            }
            long otherKind = IntStream.range(0, LwwRegister.KINDS)
                    .mapToLong(kind -> Math.max(0, before.count(kind) - after.count(kind)))
                    .sum();
            lose(relation.isLike() ? "reactions" : "moderation decisions", otherKind - Math.max(0, missing));
            // Neither the index nor the counters show that such a body has changed.
            boolean isOpaque =
                    relation.payload() == Payload.BODY && !relation.holdsComments() && relation != Relation.VIEWERS;
            if (isOpaque && !readable.hasRegisters() && after.count() > 0) {
                uncounted.add("changes of " + relation.label());
            }
        }
    }
}
