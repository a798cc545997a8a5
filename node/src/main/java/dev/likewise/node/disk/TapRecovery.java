package dev.likewise.node.disk;

import com.fasterxml.jackson.core.JsonEncoding;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.SerializedString;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.Erasure.Kind;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.Taps.Accepted;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.security.PrivateFiles;
import dev.likewise.node.store.RocksNodeStore;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.LostTaps;
import dev.likewise.replication.replica.Outcome.TapResult;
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
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers taps that only a store set aside has: takes them again as taps of this replica. Runs on its own thread once
 * the replica has joined, while other taps go on. A report beside the old store lists the outcome of each tap. An
 * interrupted recovery starts again from the beginning, which is harmless: a tap that was taken already changes
 * nothing.
 */
public final class TapRecovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TapRecovery.class);
    private static final int IN_FLIGHT = 256;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final DataHome home;
    private final Engine engine;
    private final Predicate<RegisterKey> handsOver;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final Worker worker;

    /** The quarantined stores that are not fully recovered, with a sentence that says why. */
    private final Map<String, String> incomplete = new ConcurrentSkipListMap<>();

    /** @param handsOver whether a register of another cell can still reach that cell from here */
    public TapRecovery(DataHome home, Engine engine, Predicate<RegisterKey> handsOver, Supervisor supervisor) {
        this.worker = supervisor.worker("recovery");
        this.handsOver = handsOver;
        this.home = home;
        this.engine = engine;
    }

    /** Starts the recovery, and reads the reports of earlier ones. Call it once. */
    public void start() {
        worker.retry(this::run);
    }

    /**
     * One sentence for each quarantined store whose recovery fails, or has left writes out. The latter is listed until
     * an operator removes the store. Reads the disk.
     */
    public List<String> incomplete() {
        incomplete
                .keySet()
                .removeIf(name -> !Files.exists(home.files().aside(name))
                        && !home.files().unsent().contains(name));
        return List.copyOf(incomplete.values());
    }

    /** Whether some taps are still to be taken again, now or after the join. Reads a file. */
    public boolean isDue() {
        return !home.files().unsent().isEmpty();
    }

    private void run() throws InterruptedException, IOException {
        for (String name : home.files().unsent()) {
            try {
                recover(name);
            } catch (IOException | RuntimeException | Error e) {
                incomplete.put(name, "The recovery from " + home.files().aside(name) + " has failed, and is retried.");
                throw e;
            }
            incomplete.remove(name);
        }
        if (Files.isDirectory(home.files().asides())) {
            for (String name : Trees.others(home.files().asides(), Set.of())) {
                TapRecoveryReport.totals(home.files().aside(name))
                        .filter(report -> report.skipped() + report.unjudgedRecords() > 0)
                        .ifPresent(report -> incomplete.put(
                                name,
                                "Skipped rows: " + report.skipped() + ", log records that could not be compared: "
                                        + report.unjudgedRecords() + ". See " + report.file() + "."));
            }
        }
    }

    private void recover(String name) throws InterruptedException, IOException {
        try (RocksNodeStore old = home.openAside(name);
                TapRecoveryReport report = TapRecoveryReport.open(
                        home.files().aside(name), old.identity().replica(), engine.self())) {
            for (int shard = 0; shard < old.shards(); shard++) {
                LostTaps unsent = new LostTaps(
                        old.shard(shard).skipping(report::unreadable),
                        old.identity().replica(),
                        engine.store().shard(shard),
                        engine.store().shard(shard).state());
                if (!takeAll(unsent, new Forgotten(engine.reads(), old), report)) {
                    throw new StoreException(
                            "the recovered writes or their report could not be stored: "
                                    + engine.refusal().orElse("check the disk"),
                            null);
                }
                report.unjudged(shard, unsent.unjudged());
            }
            LOG.warn("taken again from {}: {}", home.files().aside(name), report.finish());
            home.files().noteSent(name);
        }
    }

    private boolean takeAll(LostTaps unsent, Forgotten forgotten, TapRecoveryReport report)
            throws InterruptedException {
        Batch batch = new Batch(report);
        for (Optional<List<LostTaps.Tap>> taps = unsent.next(); taps.isPresent(); taps = unsent.next()) {
            boolean any = Erasure.isAnyIn(engine.reads());
            for (LostTaps.Tap tap : taps.get()) {
                Optional<LostTaps.Tap> left;
                try {
                    left = any ? forgotten.leftOf(tap) : Optional.of(tap);
                } catch (IllegalArgumentException | UnreadableRowException e) {
                    // It may belong to an erased user or post, so it must not be restored unchecked.
                    report.unreadable(UnreadableRow.of(tap.key(), "cannot be checked against the erasures"));
                    continue;
                }
                // A map that no member has seen would begin a division that the others know nothing of.
                if (left.isEmpty() || tap.key().subject().relation() == Relation.CELLS) {
                    report.forgotten();
                } else if (!batch.take(left.get())) {
                    return false;
                }
            }
        }
        return batch.await();
    }

    /** Stops, and waits for the answers of taps under way. */
    @Override
    public void close() {
        stopping.countDown();
        worker.finish(STOP_TIMEOUT);
    }

    /** Keeps forgotten users and posts out of the taps of an old store. */
    private record Forgotten(Reads reads, RocksNodeStore old) {
        /** The tap without forgotten names; empty if nothing of it may come back. */
        Optional<LostTaps.Tap> leftOf(LostTaps.Tap tap) {
            RegisterKey key = tap.key();
            boolean isComment = Relation.holdsComments(key.subject().relation());
            // A late verdict does not make an old comment new.
            HybridTimestamp time =
                    isComment ? tap.register().since() : tap.stamp().time();
            Stream<Erasure> posts = commentOf(key).flatMap(this::postsOf).map(post -> new Erasure(Kind.POST, post));
            List<Erasure> named = Erasure.namedBy(key);
            named.addAll(Erasure.authorOfCopy(key, tap.register().body()));
            if (Stream.concat(named.stream(), posts).anyMatch(name -> name.covers(reads, time))) {
                return Optional.empty();
            }
            Optional<Comment> comment = isComment ? Comment.living(tap.register()) : Optional.empty();
            // A deleted comment still comes back, because it keeps the place of other users' replies.
            Stamp next = new Stamp(tap.stamp().time().next(), tap.stamp().replica());
            return comment.flatMap(held -> withoutUsers(held, time))
                    .flatMap(change -> change.apply(tap.register(), next))
                    .map(register -> new LostTaps.Tap(key, register))
                    .or(() -> Optional.of(tap));
        }

        private Optional<Change> withoutUsers(Comment comment, HybridTimestamp time) {
            if (new Erasure(Kind.USER, comment.author()).covers(reads, time)) {
                return Optional.of(Comment.delete(comment.author()));
            }
            return Optional.of(comment.mention())
                    .filter(user -> !user.isEmpty() && new Erasure(Kind.USER, user).covers(reads, time))
                    .map(Comment::unmention);
        }

        /** The id of the comment on which a register hangs, if its key does not name the post. */
        private static Stream<String> commentOf(RegisterKey key) {
            String subject = key.subject().id();
            return switch (key.subject().relation()) {
                case Relation.REPLY, Relation.REPORT, Relation.REPORTED_TEXT -> Stream.of(subject);
                case Relation.WROTE, Relation.QUEUE -> Stream.of(key.member());
                case Relation.LIKE ->
                    key.subject().isLikesOfComment()
                            ? Stream.of(subject.substring(Relation.COMMENT_PREFIX.length()))
                            : Stream.empty();
                default -> Stream.empty();
            };
        }

        /** Asks the old store, because the new one has nothing of a forgotten post. */
        private Stream<String> postsOf(String comment) {
            return Stream.concat(Stream.of(comment), subjectOf(comment, Relation.REPLY))
                    .flatMap(top -> subjectOf(top, Relation.COMMENT));
        }

        private Stream<String> subjectOf(String comment, int relation) {
            return old.memberRows(comment, relation, Optional.empty(), 1).stream()
                    .map(row -> row.subject().id());
        }
    }

    /** The taps of one shard that wait for their answers, at most {@link #IN_FLIGHT}. */
    private final class Batch {
        private final TapRecoveryReport report;
        private final Semaphore room = new Semaphore(IN_FLIGHT);
        private volatile boolean failed;

        private Batch(TapRecoveryReport report) {
            this.report = report;
        }

        /** Hands a tap over when there is room; false if the recovery must end. */
        private boolean take(LostTaps.Tap tap) throws InterruptedException {
            room.acquire();
            PendingTap again = new Pending(tap);
            if (handsOver.test(tap.key())) {
                again.allowForeign();
            }
            Accepted accepted;
            while ((accepted = engine.takeAgain(again)) == Accepted.OVERLOADED) {
                if (failed || stopping.await(1, TimeUnit.MILLISECONDS)) {
                    return false;
                }
            }
            if (accepted == Accepted.MISDIRECTED) {
                room.release();
                report.misdirected(tap);
            }
            return !failed && stopping.getCount() > 0;
        }

        private boolean await() throws InterruptedException {
            room.acquire(IN_FLIGHT);
            return !failed;
        }

        private final class Pending extends PendingTap {
            private final LostTaps.Tap tap;

            private Pending(LostTaps.Tap tap) {
                super(tap);
                this.tap = tap;
            }

            @Override
            public Executor executor() {
                return Runnable::run;
            }

            @Override
            public void complete(TapResult result, Durability durability) {
                try {
                    report.taken(tap, result);
                } catch (UncheckedIOException e) {
                    // The disk may be full. The tap is recovered, but the report must start again.
                    LOG.error("cannot write the report of the tap recovery", e);
                    failed = true;
                } finally {
                    room.release();
                }
            }

            @Override
            public void fail(String reason) {
                failed = true;
                room.release();
            }
        }
    }

    /**
     * The outcome of a {@link TapRecovery}: {@code report.jsonl} beside the store set aside, with one JSON object a
     * line and the totals in the last line. Safe for all threads.
     */
    static final class TapRecoveryReport implements AutoCloseable {
        private static final String FILE = "report.jsonl";
        private static final String TAKEN = "taken";
        private static final String REDATED = "redated";
        private static final String SUPERSEDED = "superseded";
        private static final String MISDIRECTED = "misdirected";
        private static final String UNREADABLE = "unreadable";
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
        private long misdirected;
        private final Set<UnreadableRow> unreadable = new HashSet<>();

        private TapRecoveryReport(Path dir, JsonGenerator out) {
            this.unfinished = dir.resolve(FILE + ".new");
            this.file = dir.resolve(FILE);
            this.out = out;
        }

        /** Begins a report on taps of {@code old} that {@code self} recovers. */
        static TapRecoveryReport open(Path dir, ReplicaId old, ReplicaId self) throws IOException {
            JsonGenerator out = new JsonFactory()
                    .createGenerator(PrivateFiles.newOutputStream(dir.resolve(FILE + ".new")), JsonEncoding.UTF8);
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
                        Long.parseLong(totals.get(UNJUDGED)),
                        Long.parseLong(totals.getOrDefault(MISDIRECTED, "0"))
                                + Long.parseLong(totals.getOrDefault(UNREADABLE, "0"))));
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
                describe(tap, fate.name().toLowerCase(Locale.ROOT));
                out.writeStringField("stands", result.register().stamp().toString());
            });
        }

        /** Adds a tap of a user that another cell has now. It is lost, unless an operator sends it again. */
        synchronized void misdirected(LostTaps.Tap tap) {
            misdirected++;
            line(() -> describe(tap, MISDIRECTED));
        }

        /** Adds a row that was skipped. The line has no ids, because the row may belong to an erased user. */
        synchronized void unreadable(UnreadableRow row) {
            if (unreadable.add(row)) {
                line(() -> {
                    out.writeStringField("fate", UNREADABLE);
                    out.writeStringField("reason", row.reason());
                });
            }
        }

        private void describe(LostTaps.Tap tap, String fate) throws IOException {
            out.writeStringField("fate", fate);
            out.writeNumberField("relation", tap.key().subject().relation());
            out.writeStringField("subject", tap.key().subject().id());
            out.writeStringField("member", tap.key().member());
            out.writeBooleanField("present", tap.present());
            out.writeStringField("version", tap.stamp().toString());
        }

        /** Counts a tap of a forgotten user or post as superseded. The report must not have the name. */
        synchronized void forgotten() {
            superseded++;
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
            return taken + " taps taken, " + redated + " with a later time, " + superseded + " superseded, "
                    + (misdirected > 0 ? misdirected + " NOT TAKEN because another cell has their users, " : "")
                    + (unreadable.isEmpty() ? "" : unreadable.size() + " unreadable rows SKIPPED, ")
                    + unjudged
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
}
