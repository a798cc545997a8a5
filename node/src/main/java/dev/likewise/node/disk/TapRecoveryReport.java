package dev.likewise.node.disk;

import com.fasterxml.jackson.core.JsonEncoding;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.SerializedString;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.LostTaps;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The outcome of a {@link TapRecovery}: {@code report.jsonl} beside the store set aside, with one JSON object a line and the
 * totals in the last line. Safe for all threads.
 */
final class TapRecoveryReport implements AutoCloseable {
    private static final String FILE = "report.jsonl";
    private static final String TAKEN = "taken";
    private static final String REDATED = "redated";
    private static final String SUPERSEDED = "superseded";
    private static final String UNJUDGED = "unjudged_records";

    private enum Fate {
        /** The tap stands, with its original time. */
        TAKEN,
        /** The tap stands, with a later time, because a later unlike may be purged already. */
        REDATED,
        /** A newer tap stands. */
        SUPERSEDED
    }

    private final Path unfinished;
    private final Path file;
    private final JsonGenerator out;
    private long taken;
    private long redated;
    private long superseded;
    private long unjudged;

    private TapRecoveryReport(Path dir, JsonGenerator out) {
        this.unfinished = dir.resolve(FILE + ".new");
        this.file = dir.resolve(FILE);
        this.out = out;
    }

    /** Begins a report on taps of {@code old} that {@code self} recovers. */
    static TapRecoveryReport open(Path dir, ReplicaId old, ReplicaId self) throws IOException {
        JsonGenerator out =
                new JsonFactory().createGenerator(dir.resolve(FILE + ".new").toFile(), JsonEncoding.UTF8);
        out.setRootValueSeparator(new SerializedString("\n"));
        TapRecoveryReport report = new TapRecoveryReport(dir, out);
        report.line(() -> {
            out.writeStringField("old", old.toString());
            out.writeStringField("new", self.toString());
        });
        return report;
    }

    /**
     * The totals of a complete report; empty if there is none or it is unreadable. Reads the whole file.
     *
     * @param dir the directory of the store set aside
     */
    static Optional<SetAside.Report> totals(Path dir) throws IOException {
        Path file = dir.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Map<String, String> totals = new HashMap<>();
        try (JsonParser in = new JsonFactory().createParser(file.toFile())) {
            while (in.nextToken() != null) {
                if (in.currentToken().isScalarValue()) {
                    totals.put(in.currentName(), in.getText());
                }
            }
            return Optional.of(new SetAside.Report(
                    file,
                    totals.getOrDefault("new", ""),
                    Long.parseLong(totals.get(TAKEN)),
                    Long.parseLong(totals.get(REDATED)),
                    Long.parseLong(totals.get(SUPERSEDED)),
                    Long.parseLong(totals.get(UNJUDGED))));
        } catch (JsonProcessingException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Adds a tap that its shard has answered. */
    synchronized void taken(LostTaps.Tap tap, TapResult result) {
        if (out.isClosed()) {
            // The recovery was interrupted, and this answer came late. The next attempt writes a new report.
            return;
        }
        Fate fate = fate(tap, result);
        switch (fate) {
            case TAKEN -> taken++;
            case REDATED -> redated++;
            case SUPERSEDED -> superseded++;
        }
        line(() -> {
            out.writeStringField("fate", fate.name().toLowerCase(Locale.ROOT));
            out.writeNumberField("relation", tap.key().subject().relation());
            out.writeStringField("subject", tap.key().subject().id());
            out.writeStringField("member", tap.key().member());
            out.writeBooleanField("present", tap.present());
            out.writeStringField("version", tap.stamp().toString());
            out.writeStringField("stands", result.register().stamp().toString());
        });
    }

    private static Fate fate(LostTaps.Tap tap, TapResult result) {
        if (result.kind() == TapResult.Kind.SUPERSEDED || result.kind() == TapResult.Kind.CLOCK_REFUSED) {
            return Fate.SUPERSEDED;
        }
        return result.register().stamp().time().equals(tap.stamp().time()) ? Fate.TAKEN : Fate.REDATED;
    }

    /** Adds records that could not be compared, so taps in them may be lost. */
    synchronized void unjudged(int shard, List<LostTaps.Unjudged> records) {
        for (LostTaps.Unjudged gap : records) {
            unjudged += gap.last() - gap.first() + 1;
            line(() -> {
                out.writeStringField("fate", "unjudged");
                out.writeNumberField("shard", shard);
                out.writeStringField("origin", gap.origin().toString());
                out.writeNumberField("first", gap.first());
                out.writeNumberField("last", gap.last());
            });
        }
    }

    /** Completes the report, durably; returns the totals as a sentence. */
    synchronized String finish() throws IOException {
        line(() -> {
            out.writeNumberField(TAKEN, taken);
            out.writeNumberField(REDATED, redated);
            out.writeNumberField(SUPERSEDED, superseded);
            out.writeNumberField(UNJUDGED, unjudged);
        });
        out.writeRaw('\n');
        out.close();
        Trees.force(unfinished);
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        return taken + " taps taken, " + redated + " with a later time, " + superseded + " superseded, " + unjudged
                + " records that could not be judged; see " + file;
    }

    private interface Fields {
        void write() throws IOException;
    }

    private void line(Fields fields) {
        try {
            out.writeStartObject();
            fields.write();
            out.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
