package dev.likewise.node.runtime.disk;

import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Splits.SavedWrites;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.replication.cells.CellIdentity;
import dev.likewise.replication.replica.LostWrites.Finding;
import dev.likewise.replication.replica.LostWrites.LostWrite;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Saves the writes that the recovery of a cell is about to delete, and that the cells of their users may lack. They are
 * kept like the report on a quarantined store, so the same alert and commands apply. Blocks on disk I/O.
 *
 * @param importLines returns the line of an import file for a write, if it has one
 * @param onSaved is called once a new report is durable
 */
public record DroppedWrites(
        DataFiles files, Engine engine, Function<LostWrite, Optional<String>> importLines, Runnable onSaved) {
    private static final int PAGE = 1_000;

    /**
     * Returns whether the node has any register that belongs only to the cell with these users.
     *
     * @param isReplacement whether the node was initialized in place of the cell, so that its own writes do not count
     */
    public boolean keepsAny(CellIdentity node, UserRange kept, boolean isReplacement) {
        return registers()
                .filter(row ->
                        !isReplacement || isCopied(row.stored().register().stamp(), node))
                .anyMatch(row -> kept.contains(row.key()) && UserRange.positionOf(row.key()) != UserRange.ANYWHERE);
    }

    /**
     * Saves the writes outside the recovered range. Those that were handed over are left out, because their users may have removed
     * them since. Imported ones are only counted, for the same reason and because their source still has them.
     *
     * @throws UncheckedIOException if they cannot be saved
     */
    public SavedWrites save(CellIdentity node, CellState recovered) {
        UserRange held = node.members().cell().held();
        UserRange kept = recovered.held();
        if (held.equals(kept)) {
            return SavedWrites.NONE;
        }
        Stream<LostWrite> writes = registers()
                .filter(row -> held.contains(row.key()) && !kept.contains(row.key()))
                .map(row -> new LostWrite(row.key(), row.stored().register(), Finding.UNREPLICATED))
                .filter(write -> node.mayBeOnlyHere(write.stamp(), recovered.map()));
        try {
            return save(writes, node, files.quarantineDir(node.self().incarnation() + "-" + kept));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An import and a backup keep the dates of their writes, which therefore precede the cluster itself. */
    private static boolean isCopied(Stamp write, CellIdentity node) {
        return node.members()
                .founderOf(node.members().cluster())
                .filter(founder -> write.time().micros() < Rebootstrap.createdMicros(founder))
                .isPresent();
    }

    private SavedWrites save(Stream<LostWrite> writes, CellIdentity node, Path dir) throws IOException {
        LongSummaryStatistics times = new LongSummaryStatistics();
        LongAdder other = new LongAdder();
        LongAdder imported = new LongAdder();
        PrivateFiles.createDirectories(dir);
        try (WriteRecoveryReport report =
                WriteRecoveryReport.open(dir, engine.self().toString(), engine.self())) {
            writes.forEach(write -> {
                if (node.members().cell().isNone() && isCopied(write.stamp(), node)) {
                    imported.increment();
                    return;
                }
                times.accept(write.stamp().time().micros());
                importLines.apply(write).ifPresentOrElse(report::unreplicated, () -> {
                    other.increment();
                    report.misdirected(write);
                });
            });
            report.finish();
        }
        if (times.getCount() == 0) {
            Trees.remove(dir);
            return new SavedWrites(0, 0, imported.sum(), "", "", "");
        }
        Instant asOf = Instant.EPOCH.plus(times.getMin(), ChronoUnit.MICROS);
        Path file = dir.toAbsolutePath().resolve(WriteRecoveryReport.UNREPLICATED_FILE);
        if (Files.exists(file)) {
            // An import takes this for the time of the dump.
            Files.setLastModifiedTime(file, FileTime.from(asOf));
        }
        new DataFiles(dir)
                .write(
                        Rebootstrap.WHY,
                        List.of(
                                engine.self().toString(),
                                "writes for other cells' users, saved by 'likewise cells recover'"));
        Trees.force(files.quarantineRoot());
        files.sync();
        onSaved.run();
        return new SavedWrites(
                times.getCount() - other.sum(),
                other.sum(),
                imported.sum(),
                file.toString(),
                file.resolveSibling(WriteRecoveryReport.FILE).toString(),
                asOf.toString());
    }

    private Stream<KeyedRegister> registers() {
        return IntStream.range(0, engine.store().shards())
                .boxed()
                .flatMap(shard -> Stream.iterate(
                        engine.reads().registersOf(shard, Optional.empty(), PAGE),
                        page -> !page.isEmpty(),
                        page -> engine.reads()
                                .registersOf(
                                        shard,
                                        Optional.of(page.get(page.size() - 1).key()),
                                        PAGE)))
                .flatMap(List::stream);
    }
}
