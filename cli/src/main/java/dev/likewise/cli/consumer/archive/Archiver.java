package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.consumer.FeedConsumer;
import dev.likewise.cli.consumer.Follower;
import dev.likewise.cli.consumer.archive.Archive.Commit;
import dev.likewise.cli.consumer.archive.Archive.Part;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Time;
import dev.likewise.node.api.Change;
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
 * Collects changes and exports in memory, and commits them to an archive. It has no other state, so it may be killed at
 * any point. For one thread; the gauges are read by another.
 */
final class Archiver implements FeedConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
    /** With this many waiting bytes, the archiver commits at once. */
    private static final int WAITING_BYTES_MAX = Archive.PLAIN_BYTES_MAX / 2;
    /** So many changes are encoded at once. With the largest bodies they still fit the other half of a file. */
    private static final int PIECE_CHANGES = 1_000;
    /** An archiver that stands by takes over after this many flush intervals without a commit. */
    private static final int SILENT_FLUSHES = 3;

    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration DROP_EVERY = Duration.ofHours(1);

    /** @param keep how far back a rebuild can go */
    record Schedule(Duration flushEvery, Duration exportEvery, Duration keep) {}

    /** Another archiver has made the next commit. */
    private static final class Overtaken extends RuntimeException {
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

    /** Lines of NDJSON that no commit has yet, by shard. */
    private final SortedMap<Integer, List<byte[]>> waiting = new TreeMap<>();

    private long waitingBytes;
    /** The cursor after the waiting changes. */
    private String cursor = "";
    /** The first commit of the export that is under way; 0 if there is none. */
    private long exportFirst;

    private List<String> replicas = List.of();
    /** Whether a node has shown that the archive is its cluster's. Until then, nothing is deleted. */
    private boolean isOwn;

    private Instant exportBegan = Instant.EPOCH;
    private Instant dropped = Instant.EPOCH;

    private volatile Commit head = Commit.NONE;
    private volatile Optional<Instant> waitingSince = Optional.empty();
    private volatile boolean standsBy;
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
                        () -> waitingSince
                                .map(since -> overdueSeconds(since, schedule.flushEvery()))
                                .orElse(0L))
                .description("How much longer than --flush-every the oldest change has waited in memory")
                .register(meters);
        Gauge.builder("likewise.archive.export.overdue.seconds", this::exportOverdueSeconds)
                .description("How much older than --export-every the newest complete export is")
                .register(meters);
        Gauge.builder("likewise.archive.retention.failed", () -> dropFailed ? 1 : 0)
                .description("1 if the last try to delete old files has failed")
                .register(meters);
        Gauge.builder("likewise.archive.standby", () -> standsBy ? 1 : 0)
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
     * @throws IOException if the archive cannot be used at the start. Later the archiver waits for it.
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
            } catch (Overtaken e) {
                standBy();
            }
        }
        LOG.info("Stopped after commit {}", head.number());
    }

    private void beginAt(Commit newest) {
        head = newest;
        cursor = newest.cursor();
        replicas = newest.replicas();
        isOwn = false;
        exportFirst = 0;
        forgetWaiting();
    }

    private void forgetWaiting() {
        waiting.clear();
        waitingBytes = 0;
        waitingSince = Optional.empty();
    }

    /** Waits until the other archiver is silent. If it only has nothing to write, one of the two loses again later. */
    private void standBy() {
        LOG.info("Another archiver writes to {}; standing by", archive.target());
        standsBy = true;
        dropFailed = false;
        forgetWaiting();
        do {
            beginAt(patiently(archive::newest));
            Instant heard = clock.instant();
            while (!follower.isStopped() && !isOver(heard, schedule.flushEvery().multipliedBy(SILENT_FLUSHES))) {
                time.pause(PAUSE);
            }
        } while (!follower.isStopped() && patiently(() -> archive.has(head.number() + 1)));
        standsBy = false;
    }

    /** A clock that was set back must not stop the work. */
    private boolean isOver(Instant since, Duration interval) {
        return Duration.between(since, clock.instant()).abs().compareTo(interval) >= 0;
    }

    @Override
    public boolean wantsEverything() {
        return true;
    }

    @Override
    public Optional<String> cursor() {
        boolean isOld = isOver(head.exportedAt(), schedule.exportEvery());
        boolean due = cursor.isEmpty() || exportFirst != 0 || (isOld && follower.nodeHasAll());
        return due ? Optional.empty() : Optional.of(cursor);
    }

    @Override
    public void changes(List<Change> changes, String next) {
        add(changes);
        cursor = next;
        idle();
    }

    @Override
    public void exportBegins() {
        checkCluster();
        if (exportFirst == 0) {
            flush();
        }
        forgetWaiting();
        exportFirst = head.number() + 1;
        exportBegan = clock.instant();
    }

    @Override
    public void exported(List<Change> registers) {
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
        if (waitingSince.filter(since -> isOver(since, schedule.flushEvery())).isPresent()) {
            flush();
        }
        // A node of another cluster does not accept the archive's cursor.
        isOwn |= follower.nodeHasAll();
        if (isOwn && isOver(dropped, DROP_EVERY)) {
            dropOldFiles();
        }
    }

    private void add(List<Change> changes) {
        for (int from = 0; from < changes.size(); from += PIECE_CHANGES) {
            noteWaiting();
            changes.subList(from, Math.min(changes.size(), from + PIECE_CHANGES)).stream()
                    .collect(Collectors.groupingBy(Change::shard))
                    .forEach((shard, some) -> {
                        byte[] lines = Change.encode(some);
                        waiting.computeIfAbsent(shard, none -> new ArrayList<>())
                                .add(lines);
                        waitingBytes += lines.length;
                    });
            // This commit has the cursor from before the page. After a kill the page comes again, which does no harm.
            if (waitingBytes >= WAITING_BYTES_MAX) {
                flush();
            }
        }
        noteWaiting();
    }

    private void noteWaiting() {
        waitingSince = waitingSince.or(() -> Optional.of(clock.instant()));
    }

    /**
     * The name of a cluster is not enough. After a disaster, an empty cluster gets the old name, and its export would
     * replace the only copy of the data.
     */
    private void checkCluster() {
        List<String> now = follower.replicas();
        if (!replicas.isEmpty() && Collections.disjoint(replicas, now)) {
            throw Failure.refused(
                    archive.target()
                            + " is the archive of another cluster: give this cluster a new place, also if it was rebuilt from that archive");
        }
        replicas = now;
        isOwn = true;
    }

    private void flush() {
        if (waitingSince.isPresent()) {
            commit(head.exportFirst(), head.exportLast(), head.exportedAt());
        }
    }

    /** Writes the waiting lines, and then the commit that makes them count. */
    private void commit(long first, long last, Instant exportedAt) {
        long number = head.number() + 1;
        Instant now = clock.instant();
        Map<Part, byte[]> packed = new LinkedHashMap<>();
        waiting.forEach((shard, lines) -> {
            byte[] bytes = Archive.pack(lines);
            packed.put(Archive.partOf(number, now, exportFirst != 0, shard, bytes), bytes);
        });
        List<Part> parts = List.copyOf(packed.keySet());
        if (!parts.isEmpty()) {
            patiently(() -> archive.announce(new Archive.Manifest(number, parts)));
        }
        packed.forEach((part, bytes) -> patiently(() -> archive.target().create(part.name(), bytes)));
        Commit commit = new Commit(number, now, cursor, first, last, exportedAt, replicas, parts);
        if (!patiently(() -> archive.append(commit))) {
            throw new Overtaken();
        }
        head = commit;
        files.increment(parts.size());
        forgetWaiting();
    }

    /** A failure does not stop the archiving: new changes matter more. */
    private void dropOldFiles() {
        dropped = clock.instant();
        try {
            archive.dropBefore(dropped.minus(schedule.keep()));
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

    /** Repeats a call until it works. Meanwhile the changes wait in the logs of the nodes. */
    private <T> T patiently(Call<T> call) {
        for (boolean first = true; ; first = false) {
            try {
                return call.run();
            } catch (IOException e) {
                failures.increment();
                if (follower.isStopped()) {
                    throw ArchiveOptions.unusable(archive.target().toString(), e);
                }
                if (first) {
                    LOG.warn("Cannot use {}; trying again: {}", archive.target(), Failure.fileReason(e));
                }
                time.pause(RETRY);
            }
        }
    }
}
