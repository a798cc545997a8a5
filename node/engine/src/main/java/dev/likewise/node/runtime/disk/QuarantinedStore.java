package dev.likewise.node.runtime.disk;

import dev.likewise.common.Trees;
import dev.likewise.crdt.ReplicaId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A store that was quarantined when its node re-bootstrapped. The static methods list and remove such stores, whether
 * or not the node is running. They block on disk I/O and throw {@link DiskException}.
 *
 * @param incarnation the name of its directory
 * @param replica the replica that owned the store, if known
 * @param reason why it was quarantined; empty if unknown
 * @param bytes the size of its files
 * @param recovery whether its writes have been recovered
 * @param report the outcome of the recovery, once complete
 */
public record QuarantinedStore(
        String incarnation,
        Optional<ReplicaId> replica,
        String reason,
        long bytes,
        RecoveryState recovery,
        Optional<RecoveryReport> report) {

    /** Marks a store with {@linkplain dev.likewise.replication.replica.LostWrites#hasLostRemovals lost removals}. */
    static final String OWN_REMOVALS = "removals";

    static final String OWN_REMOVALS_REMEDY = "may be the only correct store, because it has purged unlikes or"
            + " erasures that the cluster never received. To keep them, restore it as 'likewise status' shows, and join"
            + " the other nodes to this one. To give them up, delete its directory yourself";

    /** The progress of the recovery of a store's writes. */
    public enum RecoveryState {
        /** The recovery is pending or running. */
        NOT_YET,
        /** All writes that existed only in this store have been recovered. */
        DONE,
        /** There is no marker, because files were moved manually. */
        UNKNOWN
    }

    /**
     * The totals of a recovery.
     *
     * @param file the full report, one JSON object per line
     * @param by the replica that recovered the writes
     * @param recovered writes that were applied
     * @param superseded unreplicated writes that a newer write has replaced, or that belong to an erased user or post
     * @param withheld writes that were not applied, because the cluster may have removed them and purged the tombstone
     * @param unreplicated those of the withheld writes that the cluster never received, and that can be imported
     * @param unverifiedDeltas deltas that could not be compared, so writes in them may be lost
     * @param skipped rows and files that were not recovered, because they are unreadable or belong to another cell
     * @param lost the writes that the restore of this store could only count
     */
    public record RecoveryReport(
            Path file,
            String by,
            long recovered,
            long superseded,
            long withheld,
            long unreplicated,
            long unverifiedDeltas,
            long skipped,
            long lost) {
        /** Returns the import file with the unreplicated writes, which exists only if there are any. */
        public Path unreplicatedFile() {
            return file.resolveSibling(WriteRecoveryReport.UNREPLICATED_FILE);
        }
    }

    /** Returns all quarantined stores in a data directory, oldest first. */
    public static List<QuarantinedStore> all(Path data) {
        if (!Files.isDirectory(data)) {
            throw DiskException.rejected("'" + data + "' is not a directory: specify a node's data directory");
        }
        DataFiles files = new DataFiles(data);
        files.requireKnownFormat();
        if (!Files.isDirectory(files.quarantineRoot())) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(files.quarantineRoot())) {
            // The order matters: a running node adds a store to 'unsent' before it deletes 'rebootstrapping', and
            // writes the report before it removes the store from 'unsent'.
            Set<String> waiting = new TreeSet<>();
            Rebootstrap.inProgress(files).ifPresent(waiting::add);
            waiting.addAll(files.unrecovered());
            return all.filter(Files::isDirectory)
                    .sorted()
                    .map(dir -> describe(dir, waiting.contains(dir.getFileName().toString())))
                    .toList();
        } catch (IOException e) {
            throw unreadable(files, e);
        } catch (UncheckedIOException e) {
            throw unreadable(files, e.getCause());
        }
    }

    private static DiskException unreadable(DataFiles files, IOException e) {
        return DiskException.failed(
                "'" + files.quarantineRoot() + "' cannot be read (" + Trees.reason(e)
                        + "): check its owner and the disk",
                e);
    }

    private static QuarantinedStore describe(Path dir, boolean waiting) {
        try {
            Optional<List<String>> reason = Rebootstrap.reason(dir);
            Optional<RecoveryReport> report = WriteRecoveryReport.totals(dir);
            return new QuarantinedStore(
                    dir.getFileName().toString(),
                    reason.flatMap(lines -> replica(lines.get(0))),
                    reason.map(lines -> lines.get(1)).orElse(""),
                    Trees.bytes(dir),
                    waiting ? RecoveryState.NOT_YET : report.isPresent() ? RecoveryState.DONE : RecoveryState.UNKNOWN,
                    report);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<ReplicaId> replica(String text) {
        try {
            return Optional.of(ReplicaId.parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Permanently removes a store and its report. Throws like {@link #removable}. */
    public static void remove(Path data, String incarnation) {
        QuarantinedStore gone = removable(data, incarnation);
        DataFiles files = new DataFiles(data);
        Path dir = files.quarantineDir(gone.incarnation());
        try {
            // Remove the metadata last, so that after a crash it still describes what is left.
            Trees.remove(dir.resolve("db"));
            Trees.remove(dir);
            new DataFiles(files.quarantineRoot()).sync();
        } catch (IOException e) {
            throw DiskException.failed(
                    "'" + dir + "' cannot be removed (" + Trees.reason(e) + "): check its owner and the disk", e);
        }
    }

    /**
     * Returns the store that {@link #remove} would remove.
     *
     * @throws DiskException if there is no such store, its writes are not recovered yet, or only it has some removals
     */
    public static QuarantinedStore removable(Path data, String incarnation) {
        List<QuarantinedStore> all = all(data);
        QuarantinedStore one = all.stream()
                .filter(store -> store.incarnation().equals(incarnation))
                .findFirst()
                .orElseThrow(() -> DiskException.rejected(
                        "'" + incarnation + "' is not quarantined in '" + data + "': " + namesOf(all)));
        if (one.recovery() == RecoveryState.NOT_YET) {
            throw DiskException.rejected(
                    "'" + incarnation + "' has writes that have not been recovered: run the node until"
                            + " 'likewise salvage' reports that they have");
        }
        Path dir = new DataFiles(data).quarantineDir(incarnation);
        if (hasOwnRemovals(dir)) {
            throw DiskException.rejected("'" + dir + "' " + OWN_REMOVALS_REMEDY);
        }
        return one;
    }

    static boolean hasOwnRemovals(Path dir) {
        return new DataFiles(dir).exists(OWN_REMOVALS);
    }

    private static String namesOf(List<QuarantinedStore> all) {
        return all.isEmpty()
                ? "there are no quarantined stores"
                : "found " + all.stream().map(QuarantinedStore::incarnation).collect(Collectors.joining(", "));
    }
}
