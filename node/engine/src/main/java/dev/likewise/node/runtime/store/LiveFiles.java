package dev.likewise.node.runtime.store;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the files of an open store, which keeps working after one is damaged and would fail only at its next start.
 * What the process still has in memory or open is written again, and the rest is reported as {@link
 * RocksNodeStore#damage}. Thread-safe. All methods block, and throw {@link IllegalStateException} if the store is
 * closed.
 */
public final class LiveFiles {

    private static final Logger LOG = LoggerFactory.getLogger(LiveFiles.class);

    private final DataDirectory directory;
    private final Database database;
    private final Tables tables;

    LiveFiles(DataDirectory directory, Database database) {
        this.directory = directory;
        this.database = database;
        this.tables = database.tables();
    }

    /** Looks for missing and truncated files, without reading any. */
    public void checkSizes() throws IOException {
        if (tables.damage().isDone()) {
            return;
        }
        for (TableFile table : tables.files()) {
            if (table.checkSize().isPresent()) {
                confirm(table);
            }
        }
        for (Map.Entry<String, Long> needed : database.replaceableFiles().entrySet()) {
            File file = database.dir().resolve(needed.getKey()).toFile();
            // A flush or a compaction may have replaced the file meanwhile.
            if (file.length() < needed.getValue()
                    && database.replaceableFiles().containsKey(needed.getKey())
                    && database.isInPlace()) {
                LOG.error(
                        "{} was deleted or truncated; replacing it with a checkpoint. Find out what changed it", file);
                database.flush();
                return;
            }
        }
    }

    /**
     * Compares all table files with their checksums, in random order, so that frequent restarts neglect none.
     *
     * @param pace receives the size of each read in bytes; it may sleep, or throw to cancel
     * @return whether the store is intact
     */
    public boolean verify(IntConsumer pace) throws IOException {
        List<TableFile> files = new ArrayList<>(tables.files());
        Collections.shuffle(files);
        for (TableFile table : files) {
            if (!tables.damage().isDone() && table.verify(pace).isPresent()) {
                confirm(table);
            }
        }
        return !tables.damage().isDone();
    }

    private synchronized void confirm(TableFile table) throws IOException {
        if (!tables.files().contains(table) || !database.isInPlace()) {
            return;
        }
        if (Files.notExists(table.path())) {
            undelete(table);
        }
        Optional<String> damage = table.verify(bytes -> {});
        if (damage.isPresent() && tables.files().contains(table)) {
            // While the whole disk is failing, a read error says nothing about this file.
            if (damage.get().contains(TableFile.UNREADABLE)) {
                directory.probeDisk(0, 0);
            }
            tables.damage().complete(damage.get());
        }
    }

    /** On Linux, a deleted file stays readable through the descriptor that RocksDB holds. */
    private void undelete(TableFile table) throws IOException {
        Path deleted = database.dir().toRealPath().resolve(table.path().getFileName() + " (deleted)");
        Path unfinished = database.dir().resolve("undeleted.new");
        for (File descriptor :
                Optional.ofNullable(new File("/proc/self/fd").listFiles()).orElse(new File[0])) {
            try {
                if (Files.readSymbolicLink(descriptor.toPath()).equals(deleted)) {
                    Files.copy(descriptor.toPath(), unfinished, StandardCopyOption.REPLACE_EXISTING);
                    DataDirectory.sync(unfinished);
                    Files.move(unfinished, table.path(), StandardCopyOption.ATOMIC_MOVE);
                    DataDirectory.sync(database.dir());
                    LOG.error("{} was deleted; restored it from the open file. Find out what deleted it", table.path());
                    break;
                }
            } catch (IOException e) {
                LOG.debug("Cannot copy {}", descriptor, e);
            }
        }
        // No leftover may keep rows that are erased later.
        Files.deleteIfExists(tables.files().contains(table) ? unfinished : table.path());
    }

    /** Makes the proof durable that the log was synced. The more often, the less damage can pass for a torn write. */
    public void persistSyncMark() throws IOException {
        database.persistSyncMark();
    }
}
