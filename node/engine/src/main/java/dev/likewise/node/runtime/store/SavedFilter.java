package dev.likewise.node.runtime.store;

import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.store.StoreException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link RegisterFilter} of a store, and its copy in the file {@code FILTER}, which spares a start from reading all
 * registers (ADR 0025). Thread-safe.
 *
 * <p>The copy lists the table files whose keys it <em>covers</em>, each with its checksum. A start loads the copy and
 * adds the keys of all other table files. An outdated, foreign, damaged or missing copy therefore costs time, but never
 * hides a register, whatever has happened to the directory in the meantime.
 *
 * <pre>
 * version (4) | number of tables (4) | for each: name, size (8), checksum (4) | filter | CRC-32C of all before (4)
 * </pre>
 */
final class SavedFilter {
    static final String FILE = "FILTER";

    /** Must change with the layout, and with the hash functions of the filter. */
    private static final int VERSION = 1;

    private static final Logger LOG = LoggerFactory.getLogger(SavedFilter.class);

    /** Opening a store scans this much itself, so that a small one has its filter at once. */
    private static final long SCANNED_ON_OPEN_BYTES = 1 << 20;

    /** The copy is replaced when a start would have to scan this fraction of its size. */
    private static final int UNCOVERED_DIVISOR = 4;

    private static final int BUFFER_BYTES = 1 << 16;

    /** A scan lets the filter grow after this many keys. */
    private static final int KEYS_PER_GROWTH_CHECK = 4_096;

    private final Database database;
    private final StoreSettings settings;
    private final RowDamage damage;
    private final Path file;
    private final Path unfinished;

    /** Commits share it. It is held exclusively to replace the filter. */
    private final ReadWriteLock replacing = new ReentrantReadWriteLock();

    private volatile RegisterFilter filter;

    /** The tables that the file covers. Guarded by this. */
    private Set<TableFile> saved = Set.of();

    /** Whether each key that the filter lacks is in a table file. Guarded by this. */
    private boolean isFlushed = true;

    /** @param database has all its rows in table files, as it does when it has just been opened */
    SavedFilter(Database database, StoreSettings settings, RowDamage damage) {
        this.database = database;
        this.settings = settings;
        this.damage = damage;
        this.file = database.dir().resolve(FILE);
        this.unfinished = database.dir().resolve(FILE + ".new");
        try {
            load();
        } catch (NoSuchFileException none) {
            filter = newFilter();
        } catch (IOException | InvalidPathException e) {
            LOG.warn("Cannot use {}, so it is rebuilt from the store: {}", file, e.toString());
            filter = newFilter();
        }
        if (uncoveredBytes(tables()) <= SCANNED_ON_OPEN_BYTES) {
            complete();
        }
    }

    private RegisterFilter newFilter() {
        long registers = database.tables().estimatedRows(Family.REGISTERS);
        return new RegisterFilter(
                RegisterFilter.bytesFor(registers, settings.filterBytesMin()), settings.filterBytesMax());
    }

    private void load() throws IOException {
        try (CheckedInputStream checked = new CheckedInputStream(
                        new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES), new CRC32C());
                DataInputStream in = new DataInputStream(checked)) {
            if (in.readInt() != VERSION) {
                throw new IOException("another version has written it");
            }
            Set<TableFile> covered = new HashSet<>();
            for (int tables = in.readInt(); tables > 0; tables--) {
                covered.add(new TableFile(database.dir().resolve(in.readUTF()), in.readLong(), in.readInt()));
            }
            RegisterFilter read = RegisterFilter.readFrom(in, settings.filterBytesMax());
            if ((int) checked.getChecksum().getValue() != in.readInt()) {
                throw new IOException("it does not match its checksum");
            }
            filter = read;
            saved = covered;
        }
    }

    /** Returns the filter, for lookups. */
    RegisterFilter current() {
        return filter;
    }

    /** Runs a commit, which must add its keys to the given filter and then write their registers. */
    void commit(Consumer<RegisterFilter> commit) {
        replacing.readLock().lock();
        try {
            commit.accept(filter);
        } finally {
            replacing.readLock().unlock();
        }
    }

    /**
     * Puts the filter to use, unless it is in use, by adding the keys that it lacks. Blocks. After a failure, lookups go
     * to RocksDB.
     */
    synchronized void complete() {
        Set<TableFile> covered = new HashSet<>(saved);
        try {
            while (isFlushed && !filter.isComplete()) {
                // If a compaction removes a table, its keys have moved to one that the next pass finds.
                if (tables().stream().allMatch(table -> covered.contains(table) || scan(table, covered))) {
                    filter.markComplete();
                }
            }
        } catch (StoreException e) {
            LOG.warn("Cannot build the register filter, so likes and page reads are slower: {}", e.getMessage());
        }
    }

    private boolean scan(TableFile table, Set<TableFile> covered) {
        long[] keys = {0};
        boolean exists = database.tables().scanKeys(Family.REGISTERS, table, row -> {
            // No lookup can ask for a key that cannot be decoded.
            damage.decodeOrSkip(Family.REGISTERS, row, () -> Keys.register(row)).ifPresent(filter::add);
            if (++keys[0] % KEYS_PER_GROWTH_CHECK == 0) {
                filter.growIfFull();
            }
        });
        return exists && covered.add(table);
    }

    private List<TableFile> tables() {
        return database.tables().files(Family.REGISTERS);
    }

    private long uncoveredBytes(List<TableFile> tables) {
        return tables.stream()
                .filter(table -> !saved.contains(table))
                .mapToLong(TableFile::bytes)
                .sum();
    }

    /** Replaces the file if it has fallen too far behind. Blocks. After a failure, the previous file remains. */
    synchronized void saveIfOutdated() {
        // The tables are listed first. Their keys were added before they were written.
        List<TableFile> tables = tables();
        boolean hasSpace = database.dir().toFile().getUsableSpace() > 2 * filter.bytes() + settings.writeBufferBytes();
        if (filter.isComplete() && uncoveredBytes(tables) > filter.bytes() / UNCOVERED_DIVISOR && hasSpace) {
            try {
                write(tables);
                Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
                saved = Set.copyOf(tables);
            } catch (IOException e) {
                LOG.debug("Cannot write {}; the next attempt follows shortly", unfinished, e);
            } finally {
                unfinished.toFile().delete();
            }
        }
    }

    private void write(List<TableFile> tables) throws IOException {
        try (FileOutputStream bytes = new FileOutputStream(unfinished.toFile())) {
            CheckedOutputStream checked =
                    new CheckedOutputStream(new BufferedOutputStream(bytes, BUFFER_BYTES), new CRC32C());
            DataOutputStream out = new DataOutputStream(checked);
            out.writeInt(VERSION);
            out.writeInt(tables.size());
            for (TableFile table : tables) {
                out.writeUTF(table.path().getFileName().toString());
                out.writeLong(table.bytes());
                out.writeInt(table.checksum());
            }
            // One large sync at the end would delay the syncs of the log.
            filter.writeTo(out, () -> {
                database.requireOpen();
                bytes.getFD().sync();
            });
            out.writeInt((int) checked.getChecksum().getValue());
            out.flush();
            bytes.getFD().sync();
        }
    }

    /**
     * Builds the filter anew, so that neither it nor the file has a trace of a deleted key. Lookups go to RocksDB in the
     * meantime. Blocks.
     */
    synchronized void rebuild() throws IOException {
        saved = Set.of();
        Files.deleteIfExists(unfinished);
        Files.deleteIfExists(file);
        DataDirectory.sync(database.dir());
        RegisterFilter empty = newFilter();
        isFlushed = false;
        replacing.writeLock().lock();
        try {
            filter = empty;
        } finally {
            replacing.writeLock().unlock();
        }
        database.flush();
        isFlushed = true;
        complete();
    }

    /** Waits until no thread writes the file. Call this once the database is closed, which aborts such work. */
    synchronized void awaitIdle() {
        // Having the lock is enough.
    }
}
