package dev.likewise.cli.consumer;

import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Change;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteOptions;

/**
 * Merges changes into the registers that win, and converts these into the lines that {@code likewise import} reads. The
 * registers are kept in a scratch RocksDB, because they need not fit into memory. For one thread.
 */
public final class MergedRegisters implements AutoCloseable {
    private static final int BLOOM_BITS = 10;

    // The first byte of a key.
    /** relation, subject, 0, member → the change that wins. */
    private static final byte REGISTERS = 'r';
    /** The id of a comment → relation, subject. Lines about a comment need its post, which may be in another shard. */
    private static final byte PLACES = 'p';

    private final Path directory;
    private final BloomFilter bloom = new BloomFilter(BLOOM_BITS);
    private final Options options = new Options()
            .setCreateIfMissing(true)
            .setAvoidFlushDuringShutdown(true)
            .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(bloom));
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final RocksDB db;

    private MergedRegisters(Path directory) {
        this.directory = directory;
        try {
            db = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            closeOptions();
            throw failed(e);
        }
    }

    /** @param directory for the scratch files; it must not exist, and the caller removes it after {@link #close} */
    public static MergedRegisters in(Path directory) {
        RocksDB.loadLibrary();
        return new MergedRegisters(directory);
    }

    /** Keeps each change that wins over the previous ones with its key. */
    public void merge(Change change) {
        RegisterKey register = change.key();
        Subject subject = register.subject();
        byte[] key = key(REGISTERS, subject.relation(), subject.id() + '\0' + register.member());
        try {
            byte[] held = db.get(key);
            if (held == null || change.winsOver(Change.decode(held).get(0))) {
                db.put(unlogged, key, Change.encode(List.of(change)));
                if (Relation.holdsComments(subject.relation()) && change.present()) {
                    db.put(unlogged, key(PLACES, 0, register.member()), key(PLACES, subject.relation(), subject.id()));
                } else if (Relation.holdsComments(subject.relation())) {
                    db.delete(unlogged, key(PLACES, 0, register.member()));
                }
            }
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    /** Gives a line for each register that is present. */
    public void writeTo(DumpConverter dump) throws IOException {
        try (RocksIterator at = db.newIterator()) {
            for (at.seek(new byte[] {REGISTERS}); at.isValid(); at.next()) {
                dump.convert(Change.decode(at.value()).get(0), this::placeOf);
            }
            at.status();
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    private Optional<Subject> placeOf(String comment) {
        try {
            return Optional.ofNullable(db.get(key(PLACES, 0, comment)))
                    .map(place ->
                            new Subject(place[1], new String(place, 2, place.length - 2, StandardCharsets.UTF_8)));
        } catch (RocksDBException e) {
            throw failed(e);
        }
    }

    private static byte[] key(byte table, int relation, String text) {
        byte[] bytes = Ids.utf8(text);
        return ByteBuffer.allocate(2 + bytes.length)
                .put(table)
                .put((byte) relation)
                .put(bytes)
                .array();
    }

    private Failure failed(RocksDBException e) {
        return Failure.usage("cannot use " + directory + " (" + e.getMessage() + "): give another --scratch", e);
    }

    @Override
    public void close() {
        db.close();
        closeOptions();
    }

    private void closeOptions() {
        unlogged.close();
        options.close();
        bloom.close();
    }
}
