package dev.likewise.node.disk;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.disk.TapRecovery.TapRecoveryReport;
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
 * A store that was set aside when its node started over. The static methods list and remove such stores, whether the
 * node runs or not. They block for the disk and throw {@link DiskException}.
 *
 * @param incarnation the name of its directory
 * @param replica the replica whose store it was, if known
 * @param why why it was set aside; empty if unknown
 * @param bytes the size of its files
 * @param retaken whether its taps were recovered
 * @param report the outcome of the recovery, when done
 */
public record SetAside(
        String incarnation,
        Optional<ReplicaId> replica,
        String why,
        long bytes,
        Retaken retaken,
        Optional<Report> report) {

    /** How far the node is with the recovery of a store's taps. */
    public enum Retaken {
        /** The recovery waits or runs. */
        NOT_YET,
        /** All taps that only this store had are recovered. */
        DONE,
        /** There is no note: files were moved by hand. */
        UNKNOWN
    }

    /**
     * The totals of a recovery.
     *
     * @param file the whole report, one JSON object a line
     * @param by the replica that recovered the taps
     * @param taken taps that stand, with their original time
     * @param redated taps that stand, with a later time
     * @param superseded taps that a newer tap had replaced
     * @param unjudgedRecords records that could not be compared, so taps in them may be lost
     * @param skipped rows that were not recovered, because they are unreadable or belong to another cell
     */
    public record Report(
            Path file, String by, long taken, long redated, long superseded, long unjudgedRecords, long skipped) {}

    /** All stores set aside in a data directory, the oldest first. */
    public static List<SetAside> all(Path data) {
        if (!Files.isDirectory(data)) {
            throw DiskException.refused("'" + data + "' is no directory: name a node's data directory");
        }
        DataFiles files = new DataFiles(data);
        if (!Files.isDirectory(files.asides())) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(files.asides())) {
            // In this order: a running node adds a store to 'unsent' before it deletes 'starting-over', and writes the
            // report before it removes the store from 'unsent'.
            Set<String> waiting = new TreeSet<>();
            StartOver.underWay(files).ifPresent(waiting::add);
            waiting.addAll(files.unsent());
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
                "'" + files.asides() + "' cannot be read (" + Trees.reason(e) + "): see to its owner and the disk", e);
    }

    private static SetAside describe(Path dir, boolean waiting) {
        try {
            Optional<List<String>> why = StartOver.why(dir);
            Optional<Report> report = TapRecoveryReport.totals(dir);
            return new SetAside(
                    dir.getFileName().toString(),
                    why.flatMap(lines -> replica(lines.get(0))),
                    why.map(lines -> lines.get(1)).orElse(""),
                    Trees.bytes(dir),
                    waiting ? Retaken.NOT_YET : report.isPresent() ? Retaken.DONE : Retaken.UNKNOWN,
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

    /** Removes a store and its report for good; fails as {@link #removable}. */
    public static void remove(Path data, String incarnation) {
        SetAside gone = removable(data, incarnation);
        DataFiles files = new DataFiles(data);
        Path dir = files.aside(gone.incarnation());
        try {
            // The notes go last: after a crash they still describe what is left.
            Trees.remove(dir.resolve("db"));
            Trees.remove(dir);
            new DataFiles(files.asides()).sync();
        } catch (IOException e) {
            throw DiskException.failed(
                    "'" + dir + "' cannot be removed (" + Trees.reason(e) + "): see to its owner and the disk", e);
        }
    }

    /**
     * The store that {@link #remove} would remove.
     *
     * @throws DiskException if there is no such store, or its taps are not recovered yet
     */
    public static SetAside removable(Path data, String incarnation) {
        List<SetAside> all = all(data);
        SetAside one = all.stream()
                .filter(aside -> aside.incarnation().equals(incarnation))
                .findFirst()
                .orElseThrow(() -> DiskException.refused(
                        "'" + incarnation + "' is not set aside in '" + data + "': " + namesOf(all)));
        if (one.retaken() == Retaken.NOT_YET) {
            throw DiskException.refused(
                    "'" + incarnation + "' has taps that have not been taken again: run the node until"
                            + " 'likewise salvage' says that they have");
        }
        return one;
    }

    private static String namesOf(List<SetAside> all) {
        return all.isEmpty()
                ? "nothing is"
                : "there is " + all.stream().map(SetAside::incarnation).collect(Collectors.joining(", "));
    }
}
