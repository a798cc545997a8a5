package dev.likewise.node.runtime.disk;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.json.Json;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.UnreadableRow;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The outcome of a {@link WriteRecovery}: the file {@code report.jsonl} next to the quarantined store, with one JSON
 * object per line and the totals in the last line. The withheld writes that the cluster never received are also in
 * {@code unreplicated.ndjson}, which an operator can import. Thread-safe.
 */
final class WriteRecoveryReport implements AutoCloseable {
    static final String UNREPLICATED_FILE = "unreplicated.ndjson";

    static final String FILE = "report.jsonl";
    /** The marker from which the node reads the totals, because the report has no checksum. */
    private static final String TOTALS = "totals";

    private static final String RECOVERED = "recovered";
    private static final String WITHHELD = "withheld";
    private static final String SUPERSEDED = "superseded";
    private static final String MISDIRECTED = "misdirected";

    /** A recovery may cover a whole store, and a line is several times as large as a stored write. */
    private static final int RECOVERED_LINES_MAX = 100_000;

    private record HeaderLine(
            String old, @JsonProperty("new") ReplicaId successor) {}

    private record WriteLine(
            String outcome, int relation, String subject, String element, boolean present, String version) {}

    private record UnreadableLine(String outcome, String reason) {}

    private record UnverifiedLine(String outcome, int shard, ReplicaId origin, long first, long last) {}

    private record TotalsLine(
            long recovered,
            long superseded,
            long withheld,
            long unreplicated,
            long unverifiedDeltas,
            @JsonInclude(NON_DEFAULT) long misdirected,
            @JsonInclude(NON_DEFAULT) long lost,
            @JsonInclude(NON_DEFAULT) int unreadable) {}

    private final ReplicaId self;
    private final Path unfinished;
    private final Path file;
    private final OutputStream out;
    private final Path importFile;
    private final OutputStream importLines;
    private long recovered;
    private long withheld;
    private long unreplicated;
    private long superseded;
    private long unverified;
    private long misdirected;
    private long lost;
    private boolean closed;
    private final Set<UnreadableRow> unreadable = new HashSet<>();

    private WriteRecoveryReport(Path dir, ReplicaId self, OutputStream out, OutputStream importLines) {
        this.self = self;
        this.importFile = dir.resolve(UNREPLICATED_FILE);
        this.importLines = importLines;
        this.unfinished = dir.resolve(FILE + ".new");
        this.file = dir.resolve(FILE);
        this.out = out;
    }

    /** Starts a report on the writes of {@code old} that {@code self} recovers. */
    static WriteRecoveryReport open(Path dir, String old, ReplicaId self) throws IOException {
        OutputStream out = new BufferedOutputStream(PrivateFiles.newOutputStream(dir.resolve(FILE + ".new")));
        WriteRecoveryReport report;
        try {
            OutputStream importLines = PrivateFiles.newOutputStream(dir.resolve(UNREPLICATED_FILE));
            report = new WriteRecoveryReport(dir, self, out, new BufferedOutputStream(importLines));
        } catch (IOException e) {
            out.close();
            throw e;
        }
        report.line(new HeaderLine(old, self));
        return report;
    }

    /**
     * Returns the totals of a complete report, or empty if there is none or they are unreadable.
     *
     * @param dir the directory of the quarantined store
     */
    static Optional<QuarantinedStore.RecoveryReport> totals(Path dir) {
        return new DataFiles(dir).read(TOTALS).filter(lines -> !lines.isEmpty()).map(lines -> {
            long[] counts = lines.stream().skip(1).mapToLong(Long::parseLong).toArray();
            return new QuarantinedStore.RecoveryReport(
                    dir.resolve(FILE),
                    lines.get(0),
                    counts[0],
                    counts[1],
                    counts[2],
                    counts[3],
                    counts[4],
                    counts[5],
                    counts[6]);
        });
    }

    /**
     * Adds a write that its shard has processed.
     *
     * @param importLine present if the write is unreplicated and can be imported
     */
    synchronized void recordWrite(LostWrites.LostWrite tap, WriteResult result, Optional<String> importLine) {
        if (closed) {
            // The recovery was interrupted and this response arrived late. The next attempt writes a new report.
            return;
        }
        if (tap.isWithheld(result) && tap.finding() == LostWrites.Finding.UNREPLICATED) {
            importLine.ifPresent(this::unreplicated);
        } else if (tap.isWithheld(result)) {
            withheld(tap);
        } else if (result.kind() == WriteResult.Kind.SUPERSEDED || result.kind().isRejection()) {
            superseded++;
            line(describe(tap, SUPERSEDED));
        } else {
            recovered(tap);
        }
    }

    /** Adds a write that this recovery or an earlier one has applied. */
    synchronized void recovered(LostWrites.LostWrite tap) {
        if (++recovered <= RECOVERED_LINES_MAX) {
            line(describe(tap, RECOVERED));
        }
    }

    /** Adds a write that is not applied, because a newer removal may have been purged. */
    private void withheld(LostWrites.LostWrite tap) {
        withheld++;
        line(describe(tap, WITHHELD));
    }

    synchronized void unreplicated(String importLine) {
        unreplicated++;
        try {
            importLines.write((importLine + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds a write for another cell's user that no import can express. It is lost unless an operator repeats it. */
    synchronized void misdirected(LostWrites.LostWrite tap) {
        misdirected++;
        line(describe(tap, MISDIRECTED));
    }

    /** Adds a row that was skipped. The line has no ids, because the row may belong to an erased user. */
    synchronized void unreadable(UnreadableRow row) {
        if (unreadable.add(row)) {
            line(new UnreadableLine("unreadable", row.reason()));
        }
    }

    /** Adds damage to a file, which may have destroyed any number of writes. */
    void damaged(String description) {
        unreadable(new UnreadableRow(0, Optional.empty(), Optional.empty(), description));
    }

    /** Adds writes that a restore could only count. */
    synchronized void lost(long count) {
        lost += count;
    }

    private static WriteLine describe(LostWrites.LostWrite tap, String outcome) {
        Subject subject = tap.key().subject();
        return new WriteLine(
                outcome,
                subject.relation().id(),
                subject.qualifiedId(),
                tap.key().element(),
                tap.present(),
                tap.stamp().toString());
    }

    /** Counts a write of an erased user or post as superseded, because the report must not contain the ID. */
    synchronized void erased() {
        superseded++;
    }

    /** Adds deltas that could not be compared, so writes in them may be lost. */
    synchronized void unverified(int shard, List<LostWrites.UnverifiedRange> deltas) {
        for (LostWrites.UnverifiedRange gap : deltas) {
            unverified += gap.last() - gap.first() + 1;
            line(new UnverifiedLine("unverified", shard, gap.origin(), gap.first(), gap.last()));
        }
    }

    /** Completes the report durably and returns a summary of the totals. */
    synchronized String finish() throws IOException {
        importLines.close();
        if (unreplicated == 0) {
            Files.delete(importFile);
        } else {
            Trees.force(importFile);
        }
        line(new TotalsLine(
                recovered, superseded, withheld, unreplicated, unverified, misdirected, lost, unreadable.size()));
        close();
        Trees.force(unfinished);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        new DataFiles(file.getParent())
                .write(
                        TOTALS,
                        Stream.of(
                                        self,
                                        recovered,
                                        superseded,
                                        withheld,
                                        unreplicated,
                                        unverified,
                                        misdirected + unreadable.size(),
                                        lost)
                                .map(Object::toString)
                                .toList());
        return recovered + " writes recovered, " + superseded + " superseded, " + withheld + " withheld, "
                + (unreplicated > 0 ? unreplicated + " TO IMPORT because they never reached the cluster, " : "")
                + (misdirected > 0 ? misdirected + " NOT RECOVERED because their users belong to another cell, " : "")
                + (unreadable.isEmpty() ? "" : unreadable.size() + " unreadable rows or files SKIPPED, ")
                + (lost > 0 ? lost + " LOST, " : "")
                + unverified
                + " deltas that could not be compared; see " + file;
    }

    private void line(Record line) {
        try {
            out.write(Json.lines(List.of(line)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        try (importLines) {
            out.close();
        }
    }
}
