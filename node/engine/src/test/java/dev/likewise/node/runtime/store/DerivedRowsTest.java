package dev.likewise.node.runtime.store;

import static dev.likewise.node.runtime.store.StoreFiles.A;
import static dev.likewise.node.runtime.store.StoreFiles.B;
import static dev.likewise.node.runtime.store.StoreFiles.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ByteReader;
import dev.likewise.crdt.ByteWriter;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The derived column families contain exactly the rows that follow from the registers. */
class DerivedRowsTest {
    private static final RegisterKey KEY = RegisterKey.like("post", "user");
    private static final List<ReplicaId> REPLICAS = List.of(A, B, C);

    @TempDir
    private Path dir;

    private static CommitBuilder draft(RocksNodeStore store) {
        return CommitBuilder.of(store, 1);
    }

    @Test
    void togglingOneKeyLeavesOneRow() {
        try (RocksNodeStore store = StoreFiles.create(dir)) {
            for (int i = 1; i <= 500; i++) {
                draft(store)
                        .put(KEY, CommitBuilder.liked(REPLICAS.get(i % 3), 2L * i))
                        .commit();
                draft(store)
                        .put(KEY, CommitBuilder.unliked(REPLICAS.get(i % 2), 2L * i + 1, i))
                        .commit();
            }
        }
        assertThat(StoreFiles.rows(dir, Family.ELEMENTS)).isEmpty();
        assertThat(StoreFiles.rows(dir, Family.TOMBSTONES)).hasSize(1);
        try (RocksNodeStore store = StoreFiles.open(dir)) {
            draft(store).put(KEY, CommitBuilder.liked(C, 5_000)).commit();
            draft(store).put(KEY, CommitBuilder.liked(A, 6_000)).commit();
        }
        assertThat(StoreFiles.rows(dir, Family.ELEMENTS).keySet())
                .containsExactly(Keys.elementRow(
                                new ByteWriter(1),
                                KEY,
                                CommitBuilder.liked(A, 6_000).register().stamp().time())
                        .toBytes());
        assertThat(StoreFiles.rows(dir, Family.TOMBSTONES)).isEmpty();
    }

    @Test
    void replicaNumbersSurviveReopening() {
        try (RocksNodeStore store = StoreFiles.create(dir)) {
            draft(store).put(KEY, CommitBuilder.liked(B, 1)).commit();
            draft(store).counterEntry(KEY.subject(), C, new CounterEntry(1, 0)).commit();
        }
        NavigableMap<byte[], byte[]> before = replicaRows();
        assertThat(before).hasSize(2);
        try (RocksNodeStore store = StoreFiles.open(dir)) {
            draft(store)
                    .put(KEY, CommitBuilder.liked(A, 2))
                    .counterEntry(KEY.subject(), B, new CounterEntry(1, 0))
                    .commit();
            assertThat(store.shard(1).counterEntries(KEY.subject()).asMap()).containsOnlyKeys(B, C);
        }
        NavigableMap<byte[], byte[]> after = replicaRows();
        assertThat(after).hasSize(3);
        before.forEach((key, value) -> assertThat(after.get(key)).isEqualTo(value));
        assertThat(Keys.lastNumber(after.lastKey())).isEqualTo(3);
        assertThat(new ByteReader(after.lastEntry().getValue()).text()).isEqualTo(A.toString());
    }

    private NavigableMap<byte[], byte[]> replicaRows() {
        return StoreFiles.rows(dir, Family.META).subMap(Keys.REPLICAS, true, Keys.after(Keys.REPLICAS), false);
    }

    @Test
    void deletingATombstoneDeletesItsIndexRow() {
        try (RocksNodeStore store = StoreFiles.create(dir)) {
            draft(store).put(KEY, CommitBuilder.unliked(B, 1, 7)).commit();
            draft(store).erase(KEY).commit();
        }
        assertThat(StoreFiles.rows(dir, Family.REGISTERS)).isEmpty();
        assertThat(StoreFiles.rows(dir, Family.TOMBSTONES)).isEmpty();
    }

    @Test
    void repeatedWriteIsIdempotent() {
        try (RocksNodeStore store = StoreFiles.create(dir)) {
            RegisterKey other = RegisterKey.like("post", "other");
            for (int i = 0; i < 3; i++) {
                draft(store)
                        .put(KEY, CommitBuilder.unliked(B, 1, 7))
                        .put(other, CommitBuilder.liked(B, 1))
                        .commit();
            }
        }
        assertThat(StoreFiles.rows(dir, Family.TOMBSTONES)).hasSize(1);
        assertThat(StoreFiles.rows(dir, Family.ELEMENTS)).hasSize(1);
    }

    @Test
    @Slow
    void hundredThousandRandomWritesAgreeWithAModel() {
        SplittableRandom random = new SplittableRandom(42);
        NavigableMap<RegisterKey, StoredRegister> registers = new TreeMap<>();
        NavigableMap<Subject, PnVector> entries = new TreeMap<>();
        RocksNodeStore store = StoreFiles.create(dir);
        for (int commit = 0; commit < 1_000; commit++) {
            CommitBuilder draft = draft(store);
            writeRegisters(random, registers, draft);
            writeEntry(random, entries, draft);
            draft.delta(REPLICAS.get(commit % 3), random.nextInt(8, 200)).commit();
            assertReadsAgree(random, store, registers, entries);
            if (commit % 250 == 249) {
                store.close();
                store = StoreFiles.open(dir);
            }
        }
        NavigableMap<RegisterKey, StoredRegister> found = new TreeMap<>();
        store.shard(1).forEachRegister(found::put);
        assertThat(found).isEqualTo(registers);
        store.close();
        assertDerivedRows(registers);
    }

    private static void writeRegisters(
            SplittableRandom random, NavigableMap<RegisterKey, StoredRegister> registers, CommitBuilder draft) {
        TreeSet<RegisterKey> keys = new TreeSet<>();
        while (keys.size() < 100) {
            keys.add(key(random));
        }
        for (RegisterKey key : keys) {
            StoredRegister before = registers.getOrDefault(key, StoredRegister.NONE);
            StoredRegister after = register(random);
            draft.put(key, before, after);
            if (after.isNone()) {
                registers.remove(key);
            } else {
                registers.put(key, after);
            }
        }
    }

    private static RegisterKey key(SplittableRandom random) {
        return new RegisterKey(new Subject(Relation.of(1), "p" + random.nextInt(20)), "u" + random.nextInt(200));
    }

    private static StoredRegister register(SplittableRandom random) {
        ReplicaId writer = REPLICAS.get(random.nextInt(3));
        long micros = random.nextLong(1, 50);
        int kind = random.nextInt(10);
        return kind == 0
                ? StoredRegister.NONE
                : kind < 4
                        ? CommitBuilder.unliked(writer, micros, random.nextLong(1, 1 << 20))
                        : CommitBuilder.liked(writer, micros);
    }

    private static void writeEntry(
            SplittableRandom random, NavigableMap<Subject, PnVector> entries, CommitBuilder draft) {
        Subject subject = new Subject(Relation.of(1), "p" + random.nextInt(20));
        ReplicaId replica = REPLICAS.get(random.nextInt(3));
        PnVector before = entries.getOrDefault(subject, PnVector.EMPTY);
        CounterEntry entry = before.counterEntry(replica).plus(random.nextInt(-300, 300));
        entries.put(subject, before.with(replica, entry));
        draft.counterEntry(subject, replica, entry);
    }

    private static void assertReadsAgree(
            SplittableRandom random,
            RocksNodeStore store,
            NavigableMap<RegisterKey, StoredRegister> registers,
            NavigableMap<Subject, PnVector> entries) {
        List<RegisterKey> keys = new ArrayList<>();
        List<StoredRegister> expected = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            RegisterKey key = key(random);
            keys.add(key);
            expected.add(registers.getOrDefault(key, StoredRegister.NONE));
        }
        assertThat(store.shard(1).registers(keys)).isEqualTo(expected);
        Subject subject = keys.get(0).subject();
        assertThat(store.shard(1).counterEntries(subject)).isEqualTo(entries.getOrDefault(subject, PnVector.EMPTY));
    }

    private void assertDerivedRows(NavigableMap<RegisterKey, StoredRegister> registers) {
        List<byte[]> members = new ArrayList<>();
        int[] tombstones = {0};
        registers.forEach((key, stored) -> {
            LwwRegister register = stored.register();
            if (register.present()) {
                members.add(
                        Keys.elementRow(new ByteWriter(1), key, register.stamp().time())
                                .toBytes());
            } else {
                tombstones[0]++;
            }
        });
        NavigableMap<byte[], byte[]> found = StoreFiles.rows(dir, Family.ELEMENTS);
        assertThat(members).hasSize(found.size()).allMatch(found::containsKey);
        assertThat(StoreFiles.rows(dir, Family.TOMBSTONES).keySet())
                .hasSize(tombstones[0])
                .allSatisfy(row -> assertTombstoneRow(row, registers));
    }

    private static void assertTombstoneRow(byte[] row, NavigableMap<RegisterKey, StoredRegister> registers) {
        ByteReader in = new ByteReader(row);
        in.u16();
        in.u32();
        long seq = in.u64();
        RegisterKey key = new RegisterKey(new Subject(Relation.of(in.u8()), in.terminatedId()), in.lastId());
        assertThat(registers.get(key).tombstoneSeq()).isEqualTo(seq);
    }
}
