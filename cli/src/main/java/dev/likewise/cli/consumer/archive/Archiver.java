package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.consumer.FeedConsumer;
import dev.likewise.cli.consumer.FeedLine;
import dev.likewise.cli.consumer.Follower;
import dev.likewise.cli.consumer.archive.Archive.Commit;
import dev.likewise.cli.consumer.archive.Archive.Part;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Time;
import dev.likewise.crdt.Ids;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Buffers changes and exports in memory, and commits them to an archive. It has no other state, so it may be killed at
 * any point. Runs on one thread; only the gauges are read by another.
 */
final class Archiver implements FeedConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    /** The archiver commits immediately once this many bytes are buffered. */
    private static final int BUFFERED_BYTES_MAX = Archive.UNCOMPRESSED_BYTES_MAX / 2;
    /** The number of changes encoded at once. Even with the largest bodies they fit the other half of a file. */
    private static final int CHUNK_CHANGES = 1_000;
    /** A standby archiver takes over after this many flush intervals without a commit. */
    private static final int SILENT_FLUSHES = 3;

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration DROP_EVERY = Duration.ofHours(1);

    /** @param keep how far back a rebuild can go */
    record Schedule(Duration flushEvery, Duration exportEvery, Duration keep) {}

    /** Thrown when another archiver has made the next commit. */
    private static final class CommitConflictException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private interface Call<T> {
        T run() throws IOException;
    }

    private final Archive archive;
    private final Schedule schedule;
    private final Follower follower;
    private final Clock clock;
    private final Time time;
    private final Instant started;
    private final Counter failures;
    private final Counter files;

    /** The uncommitted NDJSON lines, by shard. */
    private final SortedMap<Integer, List<byte[]>> buffered = new TreeMap<>();

    private long bufferedBytes;
    /** The cursor after the buffered changes. */
    private String cursor = "";
    /** The first commit of the export in progress; 0 if there is none. */
    private long exportFirst;

    private Instant exportBegan = Instant.EPOCH;
    private Instant dropped = Instant.EPOCH;

    private volatile Commit head = Commit.NONE;
    private volatile Optional<Instant> bufferedSince = Optional.empty();
    private volatile boolean standby;
    private volatile boolean dropFailed;

    Archiver(Archive archive, Schedule schedule, Follower follower, Clock clock, Time time, MeterRegistry meters) {
        this.archive = archive;
        this.schedule = schedule;
        this.follower = follower;
        this.clock = clock;
        this.time = time;
        started = clock.instant();
        failures = Counter.builder("likewise.archive.failures")
                .description("Calls to the archive that have failed")
                .register(meters);
        files = Counter.builder("likewise.archive.files")
                .description("Files that this archiver has committed")
                .register(meters);
        Gauge.builder(
                        "likewise.archive.flush.overdue.seconds",
                        () -> bufferedSince
                                .map(since -> overdueSeconds(since, schedule.flushEvery()))
                                .orElse(0L))
                .description("How much longer than --flush-every the oldest change has waited in memory")
                .register(meters);
        Gauge.builder("likewise.archive.export.overdue.seconds", this::exportOverdueSeconds)
                .description("How much older than --export-every the newest complete export is")
                .register(meters);
        Gauge.builder("likewise.archive.retention.failed", () -> dropFailed ? 1 : 0)
                .description("1 if the last attempt to delete old files has failed")
                .register(meters);
        Gauge.builder("likewise.archive.standby", () -> standby ? 1 : 0)
                .description("1 while another archiver writes")
                .register(meters);
    }

    private long exportOverdueSeconds() {
        Commit newest = head;
        return newest.exportFirst() == 0
                ? overdueSeconds(started, Duration.ZERO)
                : overdueSeconds(newest.exportedAt(), schedule.exportEvery());
    }

    private long overdueSeconds(Instant since, Duration allowed) {
        return Math.max(
                0, Duration.between(since, clock.instant()).minus(allowed).toSeconds());
    }

    /**
     * Archives until the follower is stopped.
     *
     * @throws IOException if the archive is unusable at startup; later failures are retried
     */
    void run() throws IOException {
        archive.prepare();
        beginAt(archive.newest());
        LOG.info("Archiving to {}, which has {} commits", archive.target(), head.number());
        while (!follower.isStopped()) {
            try {
                follower.run(this);
                if (exportFirst == 0) {
                    flush();
                }
            } catch (CommitConflictException e) {
                standBy();
            }
        }
        LOG.info("Stopped after commit {}", head.number());
    }

    private void beginAt(Commit newest) {
        head = newest;
        cursor = newest.cursor();
        exportFirst = 0;
        clearBuffer();
    }

    private void clearBuffer() {
        buffered.clear();
        bufferedBytes = 0;
        bufferedSince = Optional.empty();
    }

    /** Waits until the other archiver stops committing. If it was merely idle, one of the two loses again later. */
    private void standBy() {
        LOG.info("Another archiver is writing to {}; standing by", archive.target());
        standby = true;
        dropFailed = false;
        clearBuffer();
        do {
            beginAt(withRetries(archive::newest));
            Instant lastSeen = clock.instant();
            while (!follower.isStopped()
                    && !hasElapsed(lastSeen, schedule.flushEvery().multipliedBy(SILENT_FLUSHES))) {
                time.pause(PAUSE);
            }
        } while (!follower.isStopped() && withRetries(() -> archive.has(head.number() + 1)));
        standby = false;
    }

    /** Uses the absolute difference, so that a clock that was set back does not stall the archiver. */
    private boolean hasElapsed(Instant since, Duration interval) {
        return Duration.between(since, clock.instant()).abs().compareTo(interval) >= 0;
    }

    @Override
    public Optional<String> cursor() {
        boolean isOld = hasElapsed(head.exportedAt(), schedule.exportEvery());
        boolean due = cursor.isEmpty() || exportFirst != 0 || (isOld && follower.isNodeUpToDate());
        return due ? Optional.empty() : Optional.of(cursor);
    }

    @Override
    public Optional<String> notBefore() {
        return Optional.of(cursor).filter(text -> !text.isEmpty());
    }

    @Override
    public void changes(List<FeedLine> changes, String next) {
        add(changes);
        cursor = next;
        idle();
    }

    @Override
    public void exportBegins() {
        if (exportFirst == 0) {
            flush();
        }
        clearBuffer();
        exportFirst = head.number() + 1;
        exportBegan = clock.instant();
    }

    @Override
    public void exported(List<FeedLine> registers) {
        add(registers);
        idle();
    }

    @Override
    public void exportEnds(String next) {
        cursor = next;
        commit(exportFirst, head.number() + 1, exportBegan);
        exportFirst = 0;
        dropOldFiles();
    }

    @Override
    public void idle() {
        if (bufferedSince
                .filter(since -> hasElapsed(since, schedule.flushEvery()))
                .isPresent()) {
            flush();
        }
        // While its cluster is missing, the archive may be the only copy.
        if (follower.isNodeUpToDate() && hasElapsed(dropped, DROP_EVERY)) {
            dropOldFiles();
        }
    }

    private void add(List<FeedLine> changes) {
        for (int from = 0; from < changes.size(); from += CHUNK_CHANGES) {
            markBuffered();
            changes.subList(from, Math.min(changes.size(), from + CHUNK_CHANGES)).stream()
                    .collect(Collectors.groupingBy(line -> line.change().shard()))
                    .forEach((shard, some) -> {
                        byte[] lines =
                                Ids.utf8(some.stream().map(FeedLine::json).collect(Collectors.joining("\n", "", "\n")));
                        buffered.computeIfAbsent(shard, none -> new ArrayList<>())
                                .add(lines);
                        bufferedBytes += lines.length;
                    });
            // This commit has the cursor from before the page. After a crash the page is read again, which is harmless.
            if (bufferedBytes >= BUFFERED_BYTES_MAX) {
                flush();
            }
        }
        markBuffered();
    }

    private void markBuffered() {
        bufferedSince = bufferedSince.or(() -> Optional.of(clock.instant()));
    }

    private void flush() {
        if (bufferedSince.isPresent()) {
            commit(head.exportFirst(), head.exportLast(), head.exportedAt());
        }
    }

    /** Writes the buffered lines, and then the commit that publishes them. */
    private void commit(long first, long last, Instant exportedAt) {
        long number = head.number() + 1;
        Instant now = clock.instant();
        Map<Part, byte[]> packed = new LinkedHashMap<>();
        buffered.forEach((shard, lines) -> {
            byte[] bytes = Archive.compress(lines);
            packed.put(Archive.partOf(number, now, exportFirst != 0, shard, bytes), bytes);
        });
        List<Part> parts = List.copyOf(packed.keySet());
        if (!parts.isEmpty()) {
            withRetries(() -> archive.writeManifest(new Archive.Manifest(number, parts)));
        }
        packed.forEach((part, bytes) -> withRetries(() -> archive.target().create(part.name(), bytes)));
        Commit commit = new Commit(number, now, now.plus(schedule.keep()), cursor, first, last, exportedAt, parts);
        if (!withRetries(() -> archive.append(commit))) {
            throw new CommitConflictException();
        }
        head = commit;
        files.increment(parts.size());
        clearBuffer();
    }

    /** A failure does not stop archiving, because new changes matter more. */
    private void dropOldFiles() {
        dropped = clock.instant();
        try {
            boolean keptVersions = archive.target().hasKeptVersions();
            // One wrong clock must not make files look old.
            archive.dropExpired(
                    Collections.min(List.of(dropped, archive.target().now())), schedule.keep());
            if (!keptVersions && archive.target().hasKeptVersions()) {
                LOG.info("{}", ArchiveStorage.VERSIONS_KEPT);
            }
            dropFailed = false;
        } catch (IOException e) {
            failures.increment();
            dropFailed = true;
            LOG.warn(
                    "Cannot delete old files of {}; trying again in an hour: {}",
                    archive.target(),
                    Failure.fileReason(e));
        }
    }

    /** Retries a call until it succeeds. The changes remain in the nodes' logs in the meantime. */
    private <T> T withRetries(Call<T> call) {
        for (boolean first = true; ; first = false) {
            try {
                return call.run();
            } catch (IOException e) {
                failures.increment();
                if (follower.isStopped()) {
                    throw ArchiveOptions.unusable("archive", archive.target().toString(), e);
                }
                if (first) {
                    LOG.warn("Cannot use {}; trying again: {}", archive.target(), Failure.fileReason(e));
                }
                time.pause(RETRY);
            }
        }
    }
}
