package dev.likewise.node.runtime.disk;

import com.fasterxml.jackson.core.JsonEncoding;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.SerializedString;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.security.PrivateFiles;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.UnreadableRow;
import dev.likewise.replication.store.UnreadableRowException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the writes that exist only in a quarantined store by resubmitting them as writes of this replica. It runs on
 * its own thread once the replica has joined, concurrently with normal traffic. A report next to the old store lists
 * the outcome of each write. An interrupted recovery restarts from the beginning, which is safe because resubmitting a
 * write is idempotent.
 */
public final class WriteRecovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WriteRecovery.class);
    private static final int IN_FLIGHT = 256;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final DataHome home;
    private final Engine engine;
    private final Predicate<RegisterKey> canHandOver;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final Worker worker;
    private final Function<NodeStore, Screen> screens;

    /** Decides what may be restored from one quarantined store. */
    public interface Screen {
        /** Returns a function that maps a write to its restorable form, or to empty. Both may read the disk. */
        Function<LostWrites.LostWrite, Optional<LostWrites.LostWrite>> forNextBatch();
    }

    /** The quarantined stores that are not fully recovered, each with the reason. */
    private final Map<String, String> incomplete = new ConcurrentSkipListMap<>();

    /** @param handsOver whether a register of another cell can still reach that cell from here */
    public WriteRecovery(
            DataHome home,
            Engine engine,
            Predicate<RegisterKey> handsOver,
            Function<NodeStore, Screen> screens,
            Supervisor supervisor) {
        this.screens = screens;
        this.worker = supervisor.worker("recovery");
        this.canHandOver = handsOver;
        this.home = home;
        this.engine = engine;
    }

    /** Starts the recovery, and reads the reports of earlier ones. Call it once. */
    public void start() {
        worker.retry(this::run);
    }

    /**
     * Returns one message for each quarantined store whose recovery is failing or has skipped writes. The latter are
     * listed until an operator removes the store. Reads the disk.
     */
    public List<String> incomplete() {
        incomplete
                .keySet()
                .removeIf(name -> !Files.exists(home.files().quarantineDir(name))
                        && !home.files().unrecovered().contains(name));
        return List.copyOf(incomplete.values());
    }

    /** Returns whether any writes remain to be recovered, now or after the join. Reads a file. */
    public boolean isPending() {
        return !home.files().unrecovered().isEmpty();
    }

    private void run() throws InterruptedException, IOException {
        for (String name : home.files().unrecovered()) {
            try {
                recover(name);
            } catch (IOException | RuntimeException | Error e) {
                incomplete.put(
                        name, "The recovery from " + home.files().quarantineDir(name) + " has failed, and is retried.");
                throw e;
            }
            incomplete.remove(name);
        }
        if (Files.isDirectory(home.files().quarantineRoot())) {
            for (String name : Trees.unknownEntries(home.files().quarantineRoot(), Set.of())) {
                WriteRecoveryReport.totals(home.files().quarantineDir(name))
                        .filter(report -> report.skipped() + report.unverifiedDeltas() > 0)
                        .ifPresent(report -> incomplete.put(
                                name,
                                "Skipped rows: " + report.skipped() + ", deltas that could not be compared: "
                                        + report.unverifiedDeltas() + ". See " + report.file() + "."));
            }
        }
    }

    private void recover(String name) throws InterruptedException, IOException {
        try (RocksNodeStore old = home.openQuarantined(name);
                WriteRecoveryReport report = WriteRecoveryReport.open(
                        home.files().quarantineDir(name), old.identity().replica(), engine.self())) {
            for (int shard = 0; shard < old.shards(); shard++) {
                LostWrites unsent = new LostWrites(
                        old.shard(shard).skipping(report::unreadable),
                        old.identity().replica(),
                        engine.store().shard(shard),
                        engine.store().shard(shard).state());
                if (!resubmitAll(unsent, screens.apply(old), report)) {
                    throw new StoreException(
                            "the recovered writes or their report could not be stored: "
                                    + engine.writes().refusal().orElse("check the disk"),
                            null);
                }
                report.unverified(shard, unsent.unrecoverable());
            }
            LOG.warn("recovered writes from {}: {}", home.files().quarantineDir(name), report.finish());
            home.files().markRecovered(name);
        }
    }

    private boolean resubmitAll(LostWrites unsent, Screen screen, WriteRecoveryReport report)
            throws InterruptedException {
        Batch batch = new Batch(report);
        for (Optional<List<LostWrites.LostWrite>> taps = unsent.next(); taps.isPresent(); taps = unsent.next()) {
            Function<LostWrites.LostWrite, Optional<LostWrites.LostWrite>> filter = screen.forNextBatch();
            for (LostWrites.LostWrite tap : taps.get()) {
                Optional<LostWrites.LostWrite> left;
                try {
                    left = filter.apply(tap);
                } catch (IllegalArgumentException | UnreadableRowException e) {
                    // It may belong to an erased user or post, so it must not be restored unchecked.
                    report.unreadable(UnreadableRow.of(tap.key(), "cannot be checked against the erasures"));
                    continue;
                }
                // A cell map that no member has seen would start a split that the others do not know about.
                if (left.isEmpty() || tap.key().subject().relation().isClusterLocal()) {
                    report.erased();
                } else if (!batch.resubmit(left.get())) {
                    return false;
                }
            }
        }
        return batch.await();
    }

    /** Stops the recovery and waits for the writes in flight. */
    @Override
    public void close() {
        stopping.countDown();
        worker.shutdownAndAwait(STOP_TIMEOUT);
    }

    /** The in-flight writes of one shard, at most {@link #IN_FLIGHT}. */
    private final class Batch {
        private final WriteRecoveryReport report;
        private final Semaphore permits = new Semaphore(IN_FLIGHT);
        private volatile boolean failed;

        private Batch(WriteRecoveryReport report) {
            this.report = report;
        }

        /** Submits a write once there is capacity. Returns false if the recovery must stop. */
        private boolean resubmit(LostWrites.LostWrite tap) throws InterruptedException {
            permits.acquire();
            PendingWrite again = PendingWrite.of(tap)
                    .onCompletion(Runnable::run, (result, durability) -> report(tap, result), this::fail);
            if (canHandOver.test(tap.key())) {
                again.allowForeign();
            }
            SubmitResult accepted;
            while ((accepted = engine.writes().submitRecovered(again)) == SubmitResult.OVERLOADED) {
                if (failed || stopping.await(1, TimeUnit.MILLISECONDS)) {
                    return false;
                }
            }
            if (accepted == SubmitResult.MISDIRECTED) {
                permits.release();
                report.misdirected(tap);
            }
            return !failed && stopping.getCount() > 0;
        }

        private boolean await() throws InterruptedException {
            permits.acquire(IN_FLIGHT);
            return !failed;
        }

        private void report(LostWrites.LostWrite tap, WriteResult result) {
            try {
                report.recordWrite(tap, result);
            } catch (UncheckedIOException e) {
                // The disk may be full. The write is recovered, but the report must start again.
                LOG.error("cannot write the report of the tap recovery", e);
                failed = true;
            } finally {
                permits.release();
            }
        }

        private void fail(String reason) {
            failed = true;
            permits.release();
        }
    }

    /**
     * The outcome of a {@link WriteRecovery}: the file {@code report.jsonl} next to the quarantined store, with one JSON
     * object per line and the totals in the last line. Thread-safe.
     */
    static final class WriteRecoveryReport implements AutoCloseable {
        private static final String FILE = "report.jsonl";
        private static final String RECOVERED = "recovered";
        private static final String REDATED = "redated";
        private static final String SUPERSEDED = "superseded";
        private static final String MISDIRECTED = "misdirected";
        private static final String UNREADABLE = "unreadable";
        private static final String UNVERIFIED = "unverified_deltas";

        private enum RecoveryOutcome {
            /** The write was applied with its original timestamp. */
            RECOVERED,
            /** The write was applied with a later timestamp, because a later unlike may already have been purged. */
            REDATED,
            /** A newer write won. */
            SUPERSEDED
        }

        private final Path unfinished;
        private final Path file;
        private final JsonGenerator out;
        private long recovered;
        private long redated;
        private long superseded;
        private long unverified;
        private long misdirected;
        private final Set<UnreadableRow> unreadable = new HashSet<>();

        private WriteRecoveryReport(Path dir, JsonGenerator out) {
            this.unfinished = dir.resolve(FILE + ".new");
            this.file = dir.resolve(FILE);
            this.out = out;
        }

        /** Starts a report on the writes of {@code old} that {@code self} recovers. */
        static WriteRecoveryReport open(Path dir, ReplicaId old, ReplicaId self) throws IOException {
            JsonGenerator out = new JsonFactory()
                    .createGenerator(PrivateFiles.newOutputStream(dir.resolve(FILE + ".new")), JsonEncoding.UTF8);
            out.setRootValueSeparator(new SerializedString("\n"));
            WriteRecoveryReport report = new WriteRecoveryReport(dir, out);
            report.line(() -> {
                out.writeStringField("old", old.toString());
                out.writeStringField("new", self.toString());
            });
            return report;
        }

        /**
         * Returns the totals of a complete report, or empty if there is none or it is unreadable. Reads the whole file.
         *
         * @param dir the directory of the quarantined store
         */
        static Optional<QuarantinedStore.RecoveryReport> totals(Path dir) throws IOException {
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
                return Optional.of(new QuarantinedStore.RecoveryReport(
                        file,
                        totals.getOrDefault("new", ""),
                        Long.parseLong(totals.get(RECOVERED)),
                        Long.parseLong(totals.get(REDATED)),
                        Long.parseLong(totals.get(SUPERSEDED)),
                        Long.parseLong(totals.get(UNVERIFIED)),
                        Long.parseLong(totals.getOrDefault(MISDIRECTED, "0"))
                                + Long.parseLong(totals.getOrDefault(UNREADABLE, "0"))));
            } catch (JsonProcessingException | NumberFormatException e) {
                return Optional.empty();
            }
        }

        /** Adds a write that its shard has processed. */
        synchronized void recordWrite(LostWrites.LostWrite tap, WriteResult result) {
            if (out.isClosed()) {
                // The recovery was interrupted and this response arrived late. The next attempt writes a new report.
                return;
            }
            RecoveryOutcome outcome = outcome(tap, result);
            switch (outcome) {
                case RECOVERED -> recovered++;
                case REDATED -> redated++;
                case SUPERSEDED -> superseded++;
            }
            line(() -> {
                describe(tap, outcome.name().toLowerCase(Locale.ROOT));
                out.writeStringField(
                        "current_version", result.register().stamp().toString());
            });
        }

        /** Adds a write of a user who now belongs to another cell. It is lost unless an operator resubmits it. */
        synchronized void misdirected(LostWrites.LostWrite tap) {
            misdirected++;
            line(() -> describe(tap, MISDIRECTED));
        }

        /** Adds a row that was skipped. The line has no ids, because the row may belong to an erased user. */
        synchronized void unreadable(UnreadableRow row) {
            if (unreadable.add(row)) {
                line(() -> {
                    out.writeStringField("outcome", UNREADABLE);
                    out.writeStringField("reason", row.reason());
                });
            }
        }

        private void describe(LostWrites.LostWrite tap, String outcome) throws IOException {
            out.writeStringField("outcome", outcome);
            out.writeNumberField("relation", tap.key().subject().relation().id());
            out.writeStringField("subject", tap.key().subject().id());
            out.writeStringField("element", tap.key().element());
            out.writeBooleanField("present", tap.present());
            out.writeStringField("version", tap.stamp().toString());
        }

        /** Counts a write of an erased user or post as superseded, because the report must not contain the ID. */
        synchronized void erased() {
            superseded++;
        }

        private static RecoveryOutcome outcome(LostWrites.LostWrite tap, WriteResult result) {
            if (result.kind() == WriteResult.WriteResultKind.SUPERSEDED
                    || result.kind() == WriteResult.WriteResultKind.CLOCK_REFUSED) {
                return RecoveryOutcome.SUPERSEDED;
            }
            return result.register().stamp().time().equals(tap.stamp().time())
                    ? RecoveryOutcome.RECOVERED
                    : RecoveryOutcome.REDATED;
        }

        /** Adds deltas that could not be compared, so writes in them may be lost. */
        synchronized void unverified(int shard, List<LostWrites.UnrecoverableRange> deltas) {
            for (LostWrites.UnrecoverableRange gap : deltas) {
                unverified += gap.last() - gap.first() + 1;
                line(() -> {
                    out.writeStringField("outcome", "unverified");
                    out.writeNumberField("shard", shard);
                    out.writeStringField("origin", gap.origin().toString());
                    out.writeNumberField("first", gap.first());
                    out.writeNumberField("last", gap.last());
                });
            }
        }

        /** Completes the report durably and returns a summary of the totals. */
        synchronized String finish() throws IOException {
            line(() -> {
                out.writeNumberField(RECOVERED, recovered);
                out.writeNumberField(REDATED, redated);
                out.writeNumberField(SUPERSEDED, superseded);
                out.writeNumberField(UNVERIFIED, unverified);
                if (misdirected > 0) {
                    out.writeNumberField(MISDIRECTED, misdirected);
                }
                if (!unreadable.isEmpty()) {
                    out.writeNumberField(UNREADABLE, unreadable.size());
                }
            });
            out.writeRaw('\n');
            out.close();
            Trees.force(unfinished);
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            return recovered + " writes recovered, " + redated + " with a new timestamp, " + superseded
                    + " superseded, "
                    + (misdirected > 0
                            ? misdirected + " NOT RECOVERED because their users belong to another cell, "
                            : "")
                    + (unreadable.isEmpty() ? "" : unreadable.size() + " unreadable rows SKIPPED, ")
                    + unverified
                    + " deltas that could not be compared; see " + file;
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
}
