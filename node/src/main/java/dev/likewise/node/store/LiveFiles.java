package dev.likewise.node.store;

import dev.likewise.node.store.Keys.Family;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Compares the files that a database needs with those on the disk. RocksDB keeps its files open, so it works on after
 * one is deleted, and fails only at its next start. Thread-safe.
 */
final class LiveFiles {
    private static final String WAL_SUFFIX = ".log";

    private final Database database;

    /** The largest size that each WAL file was seen with. RocksDB's own list of them is only a directory listing. */
    private final Map<String, Long> walBytes = new HashMap<>();

    LiveFiles(Database database) {
        this.database = database;
        noteWalFiles();
    }

    /** One sentence for each file that is missing or truncated. Blocks. */
    synchronized List<String> damaged() throws IOException {
        noteWalFiles();
        SortedMap<String, String> damaged = new TreeMap<>();
        for (Map.Entry<String, Long> needed : needed().entrySet()) {
            Path file = database.dir().resolve(needed.getKey());
            try {
                long bytes = Files.size(file);
                if (bytes < needed.getValue()) {
                    damaged.put(
                            needed.getKey(),
                            file + " is truncated to " + bytes + " of " + needed.getValue() + " bytes");
                }
            } catch (NoSuchFileException e) {
                damaged.put(needed.getKey(), file + " is missing");
            }
        }
        if (!damaged.isEmpty()) {
            // A flush or a compaction may have replaced the file meanwhile.
            damaged.keySet().retainAll(needed().keySet());
        }
        return List.copyOf(damaged.values());
    }

    private void noteWalFiles() {
        File[] files = database.dir().toFile().listFiles((dir, name) -> name.matches("[0-9]+\\" + WAL_SUFFIX));
        if (files != null) {
            Stream.of(files).forEach(file -> walBytes.merge(file.getName(), file.length(), Math::max));
        }
    }

    private Map<String, Long> needed() {
        long oldestWal = database.property(Family.META, "rocksdb.min-log-number-to-keep");
        walBytes.keySet().removeIf(name -> Long.parseLong(name.replace(WAL_SUFFIX, "")) < oldestWal);
        Map<String, Long> needed = database.liveFiles();
        needed.putAll(walBytes);
        return needed;
    }
}
