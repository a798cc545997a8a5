package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteWriter;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.CounterWrite;
import dev.likewise.replication.store.Commit.ElementRowWrite;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Modifies individual rows of an offline store as a bug or a bad disk would, without updating derived rows. */
public final class Tampering implements AutoCloseable {
    private final RocksNodeStore store;

    private Tampering(RocksNodeStore store) {
        this.store = store;
    }

    /** Opens the store in a node's data directory. */
    public static Tampering with(Path dir) {
        return new Tampering(StoreFiles.open(dir));
    }

    public ReplicaId self() {
        return store.identity().replica();
    }

    private int shard(RegisterKey key) {
        return store.identity().placement().shardOf(key);
    }

    public LwwRegister register(RegisterKey key) {
        return store.shard(shard(key)).registers(List.of(key)).get(0).register();
    }

    /** Changes a counter entry of a post whose likes are in one shard. */
    public void adjustEntry(Subject post, ReplicaId replica, long positive, long negative) {
        int shard = store.identity().placement().shardsOf(post)[0];
        PnVector before = store.shard(shard).counterEntries(post);
        CounterEntry entry = before.counterEntry(replica);
        PnVector after =
                before.with(replica, new CounterEntry(entry.positive() + positive, entry.negative() + negative));
        commit(shard, List.of(), Map.of(post, new CounterWrite(before, after)), List.of());
    }

    /** Deletes a register and nothing else. */
    public void deleteRegister(RegisterKey key) {
        writeRegister(key, StoredRegister.NONE);
    }

    /** Makes a present register an absent one of the same stamp, and changes nothing else. */
    public void flipRegister(RegisterKey key) {
        LwwRegister register = register(key);
        writeRegister(
                key,
                StoredRegister.of(
                        new LwwRegister(
                                register.stamp(),
                                false,
                                register.credits().plus(register.stamp().replica(), -1)),
                        1));
    }

    private void writeRegister(RegisterKey key, StoredRegister after) {
        commit(shard(key), List.of(new RegisterWrite(key, StoredRegister.NONE, after)), Map.of(), List.of());
    }

    /** Writes or deletes a row of the element index. */
    public void elementRow(RegisterKey key, HybridTimestamp time, boolean there) {
        commit(shard(key), List.of(), Map.of(), List.of(new ElementRowWrite(ElementRow.of(key, time), there)));
    }

    /** Returns all rows of the element index. */
    public List<ElementRow> elementRows() {
        return store.elementRows(Optional.empty(), Integer.MAX_VALUE);
    }

    private void commit(
            int shard, List<RegisterWrite> registers, Map<Subject, CounterWrite> counters, List<ElementRowWrite> rows) {
        List<StoredDelta> none = List.of();
        store.commit(List.of(new Commit(
                shard,
                registers,
                counters,
                none,
                Map.of(),
                List.of(),
                rows,
                store.shard(shard).state())));
    }

    @Override
    public void close() {
        store.close();
    }

    /** Flips the presence bit of a register in its encoded row. */
    public static void garbleRegister(Path dir, int shard, RegisterKey key) {
        // Time, a number below 128, flags.
        rewrite(dir, Family.REGISTERS, Keys.register(Keys.buffer(), shard, key), value -> {
            value[Long.BYTES + 1] ^= 1;
            return value;
        });
    }

    /** Truncates a counter entry of a subject. */
    public static void garbleEntry(Path dir, int shard, Subject subject) {
        rewrite(dir, Family.COUNTERS, Keys.subject(Keys.buffer(), shard, subject), value -> new byte[0]);
    }

    /** Replaces the content of a shard's first delta, but keeps its chain hash. */
    public static void garbleDelta(Path dir, int shard) {
        rewrite(dir, Family.LOG, Keys.shard(Keys.buffer(), shard), value -> {
            Arrays.fill(value, Long.BYTES, value.length, (byte) -1);
            return value;
        });
    }

    /** Changes the first row with a prefix. */
    private static void rewrite(Path dir, Family family, ByteWriter prefix, UnaryOperator<byte[]> change) {
        try (Database database = new DataDirectory(dir).open(StoreFiles.SMALL, Tables.OpenMode.READ_WRITE)) {
            Batch batch = new Batch();
            database.scan(family, prefix.toBytes(), Keys.after(prefix.toBytes()), true, (row, value) -> {
                batch.key().raw(row);
                batch.put(family, change.apply(value));
                return false;
            });
            database.write(batch);
            database.sync();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Adds a chunk as an interrupted snapshot leaves it. */
    public static void stageChunk(Path dir) throws IOException {
        try (Database database = new DataDirectory(dir).open(StoreFiles.SMALL, Tables.OpenMode.READ_WRITE)) {
            Batch batch = new Batch();
            Keys.stage(batch.key(), 0, 1, 1);
            batch.put(Family.STAGE, new byte[100]);
            database.write(batch);
        }
    }

    /** Marks the replica of a stopped node as retired in its own store. */
    public static void retire(Path data) {
        try (RocksNodeStore store = RocksNodeStore.open(data, StoreSettings.DEFAULT)) {
            store.saveMembers(store.members().withRetired(store.identity().replica()));
        }
    }
}
