package dev.likewise.node.runtime.store;

import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.node.runtime.store.Tables.NativeStack;
import java.io.File;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.SstFileReader;
import org.rocksdb.util.StdErrLogger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the rows in the intact blocks of a damaged database's table files, without changing them and without their
 * manifest. Where a block is lost, older versions of its rows reappear. Not thread-safe.
 *
 * <p>Like RocksDB's {@code RepairDB}, which the Java API lacks, it lists the files in level 0 of a new manifest, so that
 * RocksDB merges their rows and deletions by sequence number.
 */
final class TableSalvage {

    private static final Logger LOG = LoggerFactory.getLogger(TableSalvage.class);

    /** The precision with which the end of an unreadable range is found. */
    private static final int KEY_BYTES = 128;

    private static final BigInteger KEY_MAX =
            BigInteger.ONE.shiftLeft(KEY_BYTES * Byte.SIZE).subtract(BigInteger.ONE);
    private static final byte[] FIRST = {};
    private static final byte[] BEYOND = toKey(KEY_MAX);

    /** Receives rows in key order. */
    interface RowSink {
        void accept(byte[] key, byte[] value) throws IOException;
    }

    /** A table file, and the keys at which its ranges become unreadable and readable again, in turn. */
    private record Table(File file, NavigableSet<byte[]> bounds) {
        boolean isReadableAt(byte[] key) {
            return bounds.headSet(key, true).size() % 2 == 0;
        }
    }

    private final Path dir;
    private final Path scratch;
    private boolean hasUnreadableFile;

    /** @param scratch a directory for temporary files, which is created if missing */
    TableSalvage(Path dir, Path scratch) throws IOException {
        this.dir = dir.toAbsolutePath();
        this.scratch = Files.createDirectories(scratch);
    }

    /**
     * Reads each key range of a family from those files that are intact there.
     *
     * @return whether all rows of the family were readable
     */
    boolean read(Family family, RowSink sink) throws IOException {
        List<Table> tables = new ArrayList<>();
        for (File file : Objects.requireNonNull(dir.toFile().listFiles((in, name) -> name.matches("[0-9]+\\.sst")))) {
            inspect(file, family).ifPresent(tables::add);
        }
        NavigableSet<byte[]> ends = new TreeSet<>(Arrays::compareUnsigned);
        ends.add(BEYOND);
        tables.forEach(table -> ends.addAll(table.bounds()));
        for (byte[] to : ends.tailSet(FIRST, false)) {
            byte[] from = Objects.requireNonNullElse(ends.lower(to), FIRST);
            List<Table> readable =
                    tables.stream().filter(table -> table.isReadableAt(from)).toList();
            try (NativeStack natives = new NativeStack()) {
                ReadOptions range = natives.add(new ReadOptions()).setIterateUpperBound(natives.add(new Slice(to)));
                RocksIterator rows = natives.add(open(readable, natives).newIterator(range));
                for (rows.seek(from); rows.isValid(); rows.next()) {
                    sink.accept(rows.key(), rows.value());
                }
                // The iterator runs into an unreadable range that follows.
                if (readable.stream().allMatch(table -> table.isReadableAt(to))) {
                    rows.status();
                }
            } catch (RocksDBException e) {
                throw Tables.failure(e);
            }
        }
        return ends.size() == 1 && areAllFilesOf(family, tables);
    }

    /** Only the manifest reveals a missing file, or the family of one without a footer. It opens for each family alone. */
    private boolean areAllFilesOf(Family family, List<Table> tables) {
        try (NativeStack natives = new NativeStack()) {
            Manifest.verify(dir);
            DBOptions options = natives.add(new DBOptions()).setMaxFileOpeningThreads(1);
            options.setLogger(natives.add(new StdErrLogger(InfoLogLevel.FATAL_LEVEL)));
            List<ColumnFamilyDescriptor> families = Stream.of(RocksDB.DEFAULT_COLUMN_FAMILY, family.diskName())
                    .map(name -> new ColumnFamilyDescriptor(name, natives.add(new ColumnFamilyOptions())))
                    .toList();
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            RocksDB db = natives.add(RocksDB.openReadOnly(options, dir.toString(), families, handles));
            handles.forEach(natives::add);
            return db.getLiveFilesMetaData().stream()
                    .allMatch(live -> tables.stream()
                            .anyMatch(table ->
                                    live.fileName().endsWith(table.file().getName())));
        } catch (RocksDBException | StoreDamagedException e) {
            // Unless the error names a table, the manifest itself is damaged.
            return !String.valueOf(e.getMessage()).contains(".sst") && !hasUnreadableFile;
        }
    }

    /** Returns empty if the file belongs to another family, or has lost its index or footer. */
    private Optional<Table> inspect(File file, Family family) throws IOException {
        try (NativeStack natives = new NativeStack()) {
            SstFileReader reader = natives.add(new SstFileReader(natives.add(new Options())));
            reader.open(file.toString());
            if (!Arrays.equals(reader.getTableProperties().getColumnFamilyName(), family.diskName())) {
                return Optional.empty();
            }
            Table table = new Table(file, new TreeSet<>(Arrays::compareUnsigned));
            findUnreadableRanges(open(List.of(table), natives), table.bounds());
            return Optional.of(table);
        } catch (RocksDBException e) {
            if (!Tables.isDamage(e)) {
                throw Tables.failure(e);
            }
            hasUnreadableFile = true;
            LOG.debug("Skipping {}", file, e);
            return Optional.empty();
        }
    }

    private static void findUnreadableRanges(RocksDB table, NavigableSet<byte[]> bounds) {
        byte[] next = FIRST;
        while (!Arrays.equals(next, BEYOND)) {
            try (RocksIterator rows = table.newIterator()) {
                for (rows.seek(next); rows.isValid(); rows.next()) {
                    next = Keys.next(Keys.buffer().raw(rows.key()));
                }
                rows.status();
                return;
            } catch (RocksDBException unreadable) {
                // Two adjacent ranges become one.
                if (!bounds.remove(next)) {
                    bounds.add(next);
                }
                next = firstReadable(table, next);
                bounds.add(next);
            }
        }
    }

    /** An iterator cannot step over a bad block, so this finds its end by exponential search, with keys as numbers. */
    private static byte[] firstReadable(RocksDB table, byte[] unreadable) {
        BigInteger bad = new BigInteger(1, Arrays.copyOf(unreadable, KEY_BYTES));
        BigInteger step = BigInteger.ONE;
        for (; !canSeek(table, bad.add(step)); step = step.shiftLeft(1)) {
            bad = bad.add(step);
        }
        for (; step.signum() > 0; step = step.shiftRight(1)) {
            bad = canSeek(table, bad.add(step)) ? bad : bad.add(step);
        }
        return toKey(bad.add(BigInteger.ONE).min(KEY_MAX));
    }

    private static boolean canSeek(RocksDB table, BigInteger key) {
        try (RocksIterator rows = table.newIterator()) {
            rows.seek(toKey(key.min(KEY_MAX)));
            rows.status();
            return true;
        } catch (RocksDBException unreadable) {
            return key.compareTo(KEY_MAX) >= 0;
        }
    }

    private static byte[] toKey(BigInteger number) {
        // The extra bit keeps the leading zeros.
        return Arrays.copyOfRange(number.setBit(KEY_BYTES * Byte.SIZE).toByteArray(), 1, KEY_BYTES + 1);
    }

    private RocksDB open(List<Table> tables, NativeStack natives) throws IOException, RocksDBException {
        for (Table table : tables) {
            Path link = scratch.resolve(table.file().getName());
            Files.deleteIfExists(link);
            Files.createSymbolicLink(link, table.file().toPath());
        }
        Files.write(
                scratch.resolve(Manifest.NAME),
                Manifest.of(tables.stream().map(Table::file).toList(), BEYOND));
        Files.writeString(scratch.resolve("CURRENT"), Manifest.NAME + "\n");
        Options options =
                natives.add(new Options()).setForceConsistencyChecks(false).setMaxFileOpeningThreads(1);
        options.setLogger(natives.add(new StdErrLogger(InfoLogLevel.FATAL_LEVEL)));
        return natives.add(RocksDB.openReadOnly(options, scratch.toString()));
    }
}
