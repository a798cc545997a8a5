package dev.likewise.node.store;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.store.Keys.Family;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.MemberRowWrite;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.store.StoredRegister;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.rocksdb.RocksDBException;

/** Changes the store of a node that does not run, row by row, as a bug or a bad disk would: nothing else follows. */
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

    public Register register(RegisterKey key) {
        return store.shard(shard(key)).registers(List.of(key)).get(0).register();
    }

    /** Moves a column of a post whose likes are in one shard. */
    public void moveColumn(Subject post, ReplicaId replica, long positive, long negative) {
        int shard = store.identity().placement().shardsOf(post)[0];
        PnCounter before = store.shard(shard).columns(post).column(replica);
        NavigableMap<ReplicaId, PnCounter> columns = new TreeMap<>(
                Map.of(replica, new PnCounter(before.positive() + positive, before.negative() + negative)));
        commit(shard, List.of(), new TreeMap<>(Map.of(post, columns)), List.of());
    }

    /** Erases a register, and nothing else. */
    public void eraseEdge(RegisterKey key) {
        writeEdge(key, StoredRegister.NONE);
    }

    /** Makes a present register an absent one of the same stamp, and changes nothing else. */
    public void flipEdge(RegisterKey key) {
        Register register = register(key);
        writeEdge(
                key,
                StoredRegister.of(
                        new Register(
                                register.stamp(),
                                false,
                                register.credits().plus(register.stamp().replica(), -1)),
                        1));
    }

    private void writeEdge(RegisterKey key, StoredRegister after) {
        commit(shard(key), List.of(new RegisterWrite(key, StoredRegister.NONE, after)), new TreeMap<>(), List.of());
    }

    /** Makes or erases the row of a member's list. */
    public void memberRow(RegisterKey key, HybridTimestamp time, boolean there) {
        commit(shard(key), List.of(), new TreeMap<>(), List.of(new MemberRowWrite(MemberRow.of(key, time), there)));
    }

    /** All rows of members' lists. */
    public List<MemberRow> memberRows() {
        return store.memberRows(Optional.empty(), Integer.MAX_VALUE);
    }

    private void commit(
            int shard,
            List<RegisterWrite> registers,
            NavigableMap<Subject, NavigableMap<ReplicaId, PnCounter>> columns,
            List<MemberRowWrite> rows) {
        List<StoredRecord> none = List.of();
        store.commit(List.of(new Commit(
                shard,
                registers,
                columns,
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

    /** Flips the bit that says whether a register is present, in the row as it is on the disk. */
    public static void garbleEdge(Path dir, int shard, RegisterKey key) {
        // Time, a number below 128, flags.
        rewrite(dir, Family.EDGES, Keys.register(Keys.buffer(), shard, key), value -> {
            value[Long.BYTES + 1] ^= 1;
            return value;
        });
    }

    /** Truncates a column of a subject. */
    public static void garbleColumn(Path dir, int shard, Subject subject) {
        rewrite(dir, Family.COLUMNS, Keys.subject(Keys.buffer(), shard, subject), value -> new byte[0]);
    }

    /** Replaces the content of the first log record of a shard, and keeps its chain. */
    public static void garbleRecord(Path dir, int shard) {
        rewrite(dir, Family.LOG, Keys.shard(Keys.buffer(), shard), value -> {
            Arrays.fill(value, Long.BYTES, value.length, (byte) -1);
            return value;
        });
    }

    /** Changes the first row with a prefix. */
    private static void rewrite(Path dir, Family family, ByteWriter prefix, UnaryOperator<byte[]> change) {
        try (Database database = new DataDirectory(dir).open(StoreFiles.SMALL)) {
            BatchWriter batch = new BatchWriter(database::familyNumber, Keys.CAPACITY);
            database.scan(family, prefix.toBytes(), Keys.after(prefix.toBytes()), true, (row, value) -> {
                batch.key().raw(row);
                batch.put(family, change.apply(value));
                return false;
            });
            database.write(batch.toBytes());
            database.sync();
        } catch (RocksDBException e) {
            throw new AssertionError(e);
        }
    }
}
