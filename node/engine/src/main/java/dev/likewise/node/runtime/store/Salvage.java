package dev.likewise.node.runtime.store;

import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Copies what is readable in a damaged store into a new one, and leaves the original untouched. The copy may lack any
 * row, so no replica may run on it.
 */
public final class Salvage {

    /**
     * How complete a copy is. A family that is not intact may lack any row, and may have rows that were deleted.
     *
     * @param lostRecords the damage to the write-ahead log, whose lost records are missing from all families alike
     * @param hasRegisters whether the tables of the registers are intact
     * @param hasIndex the same for the element index
     * @param hasCounters the same for the counters
     */
    public record Result(List<String> lostRecords, boolean hasRegisters, boolean hasIndex, boolean hasCounters) {
        /** Describes an undamaged store, which needs no copy. */
        public static final Result INTACT = new Result(List.of(), true, true, true);

        /** Whether the index knows better than the registers which of them are present. */
        public boolean needsIndex() {
            return hasIndex && !hasRegisters;
        }
    }

    /** What restores and the recovery of writes read. */
    private static final List<Family> FAMILIES =
            List.of(Family.META, Family.REGISTERS, Family.ELEMENTS, Family.COUNTERS, Family.LOG);

    private static final int BATCH_BYTES = 1 << 20;

    private final Tables copy;
    private final BooleanSupplier canceled;
    private Batch batch = new Batch();

    private Salvage(Tables copy, BooleanSupplier canceled) {
        this.copy = copy;
        this.canceled = canceled;
    }

    /** Estimates the most disk space that the copy of a store takes, which is during its compaction. */
    public static long bytesNeeded(Path from, StoreSettings settings) {
        DataDirectory store = new DataDirectory(from);
        return store.diskBytes() + store.diskBytes(".sst") * 3 / 4 + settings.writeBufferBytes();
    }

    /**
     * Makes the copy. Blocks.
     *
     * @param from the data directory of the damaged store
     * @param to a data directory that does not exist, on the same file system
     * @throws StoreException if the disk has no room for the copy
     */
    public static Result copy(Path from, Path to, StoreSettings settings, BooleanSupplier canceled) throws IOException {
        long needed = bytesNeeded(from, settings);
        if (from.toFile().getUsableSpace() < needed) {
            throw new StoreException(
                    "no space left to read the damaged store in " + from + ": free " + (needed >> 20) + " MiB",
                    null,
                    true);
        }
        try (Tables copy =
                Tables.open(Files.createDirectories(to.resolve("db")), settings, Tables.OpenMode.CREATE_COMPACT)) {
            return new Salvage(copy, canceled).run(from.resolve("db"), to.resolve("scratch"));
        }
    }

    private Result run(Path damaged, Path scratch) throws IOException {
        TableSalvage tables = new TableSalvage(damaged, scratch);
        Set<Family> intact = EnumSet.noneOf(Family.class);
        for (Family family : FAMILIES) {
            if (tables.read(family, (key, value) -> put(family, key, value))) {
                intact.add(family);
            }
        }
        MetadataCopy.read(damaged).ifPresent(rows -> rows.forEach(batch::putMeta));
        writeBatch();
        List<String> lost = WalReader.read(damaged, copy, (record, changes, afterGap) -> {
            batch.changes().raw(changes);
            writeBatch();
        });
        copy.flush(true);
        new SyncMark(copy.dir(), 0).close();
        return new Result(
                lost,
                intact.contains(Family.REGISTERS),
                intact.contains(Family.ELEMENTS),
                intact.contains(Family.COUNTERS));
    }

    private void put(Family family, byte[] key, byte[] value) throws IOException {
        batch.key().raw(key);
        batch.put(family, value);
        if (batch.changes().size() >= BATCH_BYTES) {
            writeBatch();
        }
    }

    private void writeBatch() throws IOException {
        if (canceled.getAsBoolean()) {
            throw new InterruptedIOException("the node is shutting down");
        }
        copy.write(batch);
        batch = new Batch();
    }
}
