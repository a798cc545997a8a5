package dev.likewise.node.runtime.disk;

import dev.likewise.crdt.Credits;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.Salvage;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/**
 * Rebuilds the lost registers of likes and named relations in a {@link Salvage} copy from its element index. Only the
 * reaction is not in the index. Blocks on disk I/O.
 *
 * @param checkCanceled runs between reads, and may throw
 */
record SalvagedLikes(RocksNodeStore copy, Runnable checkCanceled) {
    private static final int PAGE_ROWS = 1_000;

    /** Returns the number of likes and named relations in a shard according to its counters. */
    static long counted(ShardReader shard) {
        LongAdder total = new LongAdder();
        shard.skipping(row -> {})
                .forEachCounter((subject, counter) -> total.add(isCovered(subject) ? counter.count() : 0));
        return total.sum();
    }

    private static boolean isCovered(Subject subject) {
        return subject.relation() == Relation.LIKE || subject.relation().isNamed();
    }

    /** Removed likes reappear in a damaged index, so it is used only where the counters confirm a loss. */
    void rebuild() {
        BitSet incomplete = new BitSet();
        IntStream.range(0, copy.shards())
                .filter(shard -> counted(copy.shard(shard)) > stored(copy.shard(shard)))
                .forEach(incomplete::set);
        List<ElementRow> rows = incomplete.isEmpty() ? List.of() : copy.elementRows(Optional.empty(), PAGE_ROWS);
        while (!rows.isEmpty()) {
            checkCanceled.run();
            for (ElementRow row : rows) {
                int shard = copy.identity().placement().shardOf(row.key());
                if (incomplete.get(shard)
                        && isCovered(row.subject())
                        && !row.key().isBase()) {
                    rebuild(shard, row);
                }
            }
            rows = copy.elementRows(Optional.of(rows.get(rows.size() - 1)), PAGE_ROWS);
        }
    }

    private void rebuild(int shard, ElementRow row) {
        StoredRegister before = copy.shard(shard).registers(List.of(row.key())).get(0);
        ReplicaId replica = copy.identity().replica();
        // The earlier time lets the original win, if a delta or another node still has it.
        LwwRegister like = new LwwRegister(new Stamp(row.time().minusMicros(1), replica), true, Credits.of(replica, 1));
        if (!before.register().present() && like.winsOver(before.register())) {
            RegisterWrite write = new RegisterWrite(row.key(), before, StoredRegister.of(like, 0));
            copy.commit(List.of(new Commit(
                    shard,
                    List.of(write),
                    Map.of(),
                    List.of(),
                    copy.shard(shard).state())));
        }
    }

    private long stored(ShardReader shard) {
        long total = 0;
        try (ShardReadSnapshot snapshot = shard.readSnapshot()) {
            List<KeyedRegister> rows = snapshot.registers(Optional.empty(), PAGE_ROWS);
            while (!rows.isEmpty()) {
                checkCanceled.run();
                for (KeyedRegister row : rows) {
                    total += isCovered(row.key().subject())
                            ? row.stored().register().weight()
                            : 0;
                }
                RegisterKey last = rows.get(rows.size() - 1).key();
                rows = snapshot.registers(Optional.of(last), PAGE_ROWS);
            }
        }
        return total;
    }
}
