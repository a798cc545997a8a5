package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.feature.erasure.Erasures.ErasureAudit;
import dev.likewise.node.feature.erasure.Erasures.ErasureFindings;
import dev.likewise.node.feature.erasure.Erasures.ErasureState;
import dev.likewise.node.runtime.disk.ActiveStore;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.runtime.disk.LastFailure;
import dev.likewise.node.runtime.disk.QuarantinedStore;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.SystemClock;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.work.UnreadableRows;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoreException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes erased ids from this node's files. RocksDB keeps a deleted row until it happens to compact that file, which
 * may be never. A <i>scrub</i> therefore scans the rows for each erased id, rewrites all files, and records which ids
 * it did not find. Only those ids are reported as gone. Not thread-safe.
 */
final class Scrubber {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final String FILE = DataFiles.SCRUBBED;
    private static final int PAGE = 1_000;
    private static final long RETRY_MICROS = TimeUnit.HOURS.toMicros(1);

    /** Counter entries are purged within a few heartbeats, unless a cluster member is unreachable. */
    private static final long PURGE_TIMEOUT_MILLIS = 10_000;

    private final Engine engine;
    private final ActiveStore stores;
    private final DataFiles files;
    private final SystemClock clock;
    private final UnreadableRows unreadable;
    private final LastFailure failure;
    private final long intervalMicros;

    /** No scrub is due before this time. Avoids reading the proofs every second. */
    private long notBeforeMicros;

    Scrubber(Engine engine, ActiveStore stores, long intervalMillis, UnreadableRows unreadable) {
        this.unreadable = unreadable;
        this.engine = engine;
        this.stores = stores;
        this.files = stores.home().files();
        this.clock = engine.clock();
        this.failure = new LastFailure(files, "scrub");
        // Shorten the interval by up to an eighth, so that the nodes do not all rewrite their files at once.
        long eighth = TimeUnit.MILLISECONDS.toMicros(intervalMillis) / 8;
        this.intervalMicros =
                8 * eighth - Math.floorMod(SubjectHash.of(engine.self().toString()), eighth);
    }

    /**
     * The result of the last scrub of this replica's store, kept in the file {@code scrubbed}.
     *
     * @param atMicros when the scrub began
     * @param covers the scrub included all proofs up to this time
     * @param remaining the proofs among those whose ids were still found
     */
    private record ScrubResult(long atMicros, HybridTimestamp covers, Set<String> remaining) {
        private static final ScrubResult NONE = new ScrubResult(0, HybridTimestamp.ZERO, Set.of());

        boolean isGone(String proof, HybridTimestamp completedAt) {
            return completedAt.compareTo(covers) <= 0 && !remaining.contains(proof);
        }
    }

    /** Ignores a file that is corrupt or belongs to a previous replica, which only costs one extra scrub. */
    private ScrubResult lastScrub() {
        return files.read(FILE)
                .filter(lines ->
                        !lines.isEmpty() && lines.get(0).equals(engine.self().toString()))
                .map(lines -> new ScrubResult(
                        Long.parseLong(lines.get(1)),
                        HybridTimestamp.parse(lines.get(2)),
                        Set.copyOf(lines.subList(3, lines.size()))))
                .orElse(ScrubResult.NONE);
    }

    private void write(ScrubResult lastScrub) {
        List<String> lines = new ArrayList<>(List.of(
                engine.self().toString(),
                Long.toString(lastScrub.atMicros()),
                lastScrub.covers().toString()));
        lines.addAll(new TreeSet<>(lastScrub.remaining()));
        files.write(FILE, lines);
    }

    /** Returns the proofs whose ids may still be in the files, with the times at which their requests completed. */
    private Map<String, HybridTimestamp> pendingProofs(ScrubResult lastScrub) {
        Map<String, HybridTimestamp> proofs = new HashMap<>();
        List<PresentElement> page = engine.reads().elementsAfter(Erasure.PROOFS, "", PAGE);
        while (!page.isEmpty()) {
            for (PresentElement proof : page) {
                HybridTimestamp completedAt = proof.register().stamp().time();
                if (!lastScrub.isGone(proof.element(), completedAt)) {
                    proofs.put(proof.element(), completedAt);
                }
            }
            page = engine.reads()
                    .elementsAfter(Erasure.PROOFS, page.get(page.size() - 1).element(), PAGE);
        }
        return proofs;
    }

    /** Returns the time one interval after the last scrub, or after the oldest pending proof if that is later. */
    private long dueMicros(ScrubResult lastScrub, Map<String, HybridTimestamp> pending) {
        long oldest = pending.isEmpty()
                ? clock.wallMicros()
                : Collections.min(pending.values()).micros();
        return Math.max(lastScrub.atMicros(), oldest) + intervalMicros;
    }

    /** Returns why the last scrub failed, even before a restart. May be called from any thread. */
    Optional<String> failure() {
        return failure.reason();
    }

    /** Runs a scrub if one is due. After a failure, the next attempt is due within an hour or after a restart. */
    void scrubIfDue() throws InterruptedException {
        long now = clock.wallMicros();
        if (now < notBeforeMicros || engine.writes().rejection().isPresent()) {
            return;
        }
        try {
            ScrubResult lastScrub = lastScrub();
            notBeforeMicros = failure().isPresent() ? now : dueMicros(lastScrub, pendingProofs(lastScrub));
            if (now >= notBeforeMicros) {
                attempt(lastScrub);
            }
        } catch (RuntimeException | Error e) {
            if (!recordFailure(e)) {
                throw e;
            }
        }
    }

    private void attempt(ScrubResult before) throws InterruptedException {
        failure.begin();
        scrub(before);
        failure.succeed();
    }

    /** Schedules the retry. Returns false for an internal error, whose message is omitted because it may hold an id. */
    private boolean recordFailure(Throwable cause) {
        notBeforeMicros = clock.wallMicros() + Math.min(intervalMicros, RETRY_MICROS);
        if (!(cause instanceof StoreException
                || cause instanceof IllegalStateException
                || cause instanceof UncheckedIOException)) {
            failure.fail("The scrub failed after an internal error; see the log.");
            return false;
        }
        // An interrupt means that the node is shutting down. If a scrub had begun, its marker remains.
        if (!Thread.currentThread().isInterrupted()) {
            failure.fail("The scrub failed: " + cause.getMessage());
            LOG.warn(
                    "Scrub failed; erased ids remain in the files until the next attempt within an hour: {}",
                    cause.toString());
        }
        return true;
    }

    private void scrub(ScrubResult before) throws InterruptedException {
        long startedMicros = clock.wallMicros();
        HybridTimestamp receivedUntil = engine.freshness().asOfTimestamp();
        Map<String, HybridTimestamp> pending = pendingProofs(before);
        if (pending.isEmpty()) {
            return;
        }
        // A proof older than the newest one may still be in transit.
        HybridTimestamp covers = HybridTimestamp.min(Collections.max(pending.values()), receivedUntil);
        RocksNodeStore store = stores.current();
        store.expireIdempotencyRecords(TimeUnit.MICROSECONDS.toMillis(startedMicros));
        purgeEntries(new ErasedIdScan(store, pending.keySet(), unreadable));
        Set<String> remaining =
                new ErasedIdScan(store, pending.keySet(), unreadable).scanAll().keySet();
        if (remaining.size() < pending.size()) {
            store.rewriteFiles();
        }
        write(new ScrubResult(startedMicros, HybridTimestamp.max(before.covers(), covers), remaining));
        LOG.info(
                "Scrub completed in {} s: {} erased ids removed from the files, {} still in rows",
                TimeUnit.MICROSECONDS.toSeconds(clock.wallMicros() - startedMicros),
                pending.size() - remaining.size(),
                remaining.size());
    }

    private void purgeEntries(ErasedIdScan scan) throws InterruptedException {
        List<ErasedIdScan.CounterEntries> zeroEntries = scan.zeroEntries();
        zeroEntries.forEach(
                entries -> engine.deliver(entries.shard(), new Input.PurgeCounterEntries(entries.subject())));
        long until = clock.ticks() + PURGE_TIMEOUT_MILLIS;
        for (ErasedIdScan.CounterEntries entries : zeroEntries) {
            engine.await(
                    () -> Thread.currentThread().isInterrupted()
                            || engine.store()
                                    .shard(entries.shard())
                                    .counterEntries(entries.subject())
                                    .isEmpty(),
                    until - clock.ticks());
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** See {@link dev.likewise.node.feature.erasure.Erasures#audit}. Blocks until it has read the whole store. */
    ErasureAudit audit(List<String> proofs, boolean scrub) throws InterruptedException {
        if (scrub) {
            try {
                attempt(lastScrub());
            } catch (RuntimeException | Error e) {
                recordFailure(e);
                throw e;
            }
        }
        ScrubResult lastScrub = lastScrub();
        ErasedIdScan scan = new ErasedIdScan(stores.current(), Set.copyOf(proofs), unreadable);
        Map<String, ErasedIdScan.Matches> found = scan.scanAll();
        Map<String, HybridTimestamp> pending = pendingProofs(lastScrub);
        List<ErasureFindings> all = new ArrayList<>();
        for (String proof : proofs) {
            ErasedIdScan.Matches matches = found.getOrDefault(proof, new ErasedIdScan.Matches());
            // An id cannot be reported as gone while a row that might contain it is unreadable.
            matches.rows += scan.unsearchable();
            all.add(new ErasureFindings(proof, state(proof, matches, pending.keySet()), matches.likes, matches.rows));
        }
        Instant due = Instant.EPOCH.plus(dueMicros(lastScrub, pending), ChronoUnit.MICROS);
        return new ErasureAudit(all, QuarantinedStore.all(files.dir()).size(), due.truncatedTo(ChronoUnit.SECONDS));
    }

    private ErasureState state(String proof, ErasedIdScan.Matches matches, Set<String> pendingProofs) {
        if (matches.requestOpen) {
            return ErasureState.OPEN;
        }
        if (!engine.reads()
                .registers(List.of(Erasure.proofKey(proof)))
                .get(0)
                .register()
                .present()) {
            return ErasureState.UNKNOWN;
        }
        if (matches.rows > 0) {
            return ErasureState.REMOVED;
        }
        return pendingProofs.contains(proof) ? ErasureState.IN_FILES : ErasureState.GONE;
    }
}
