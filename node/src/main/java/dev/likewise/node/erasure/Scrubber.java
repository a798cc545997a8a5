package dev.likewise.node.erasure;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.Erasures.ErasureAudit;
import dev.likewise.node.api.Erasures.State;
import dev.likewise.node.api.Erasures.Traces;
import dev.likewise.node.disk.DataFiles;
import dev.likewise.node.disk.SetAside;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.engine.SystemClock;
import dev.likewise.node.store.RocksNodeStore;
import dev.likewise.node.work.UnreadableRows;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.store.ShardReader.PresentMember;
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
 * Removes forgotten names from this node's files. RocksDB keeps a deleted row until it happens to compact that file,
 * which may be never. So a <i>scrub</i> first searches the rows for each forgotten name, then has all files rewritten,
 * and notes which names it has not found. Only these names count as gone. For one thread.
 */
final class Scrubber {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final String FILE = "scrubbed";
    private static final int PAGE = 1_000;
    private static final long RETRY_MICROS = TimeUnit.HOURS.toMicros(1);

    /** Columns go within a few heartbeats, unless a member is away. */
    private static final long COLUMNS_MILLIS = 10_000;

    private final Engine engine;
    private final DataFiles files;
    private final SystemClock clock;
    private final UnreadableRows unreadable;
    private final long everyMicros;

    /** No scrub is due before this time. Keeps the receipts from being read every second. */
    private long notBeforeMicros;

    private volatile Optional<String> failure = Optional.empty();

    Scrubber(Engine engine, DataFiles files, SystemClock clock, long everyMillis, UnreadableRows unreadable) {
        this.unreadable = unreadable;
        this.engine = engine;
        this.files = files;
        this.clock = clock;
        // Up to an eighth earlier, so that the nodes do not all rewrite their files at the same time.
        long eighth = TimeUnit.MILLISECONDS.toMicros(everyMillis) / 8;
        this.everyMicros =
                8 * eighth - Math.floorMod(SubjectHash.of(engine.self().toString()), eighth);
    }

    /**
     * The file {@code scrubbed}: the result of the last scrub of this replica's store.
     *
     * @param atMicros when the scrub began
     * @param covers the scrub knew all receipts up to this time
     * @param left those of these receipts whose names it found
     */
    private record Note(long atMicros, HybridTimestamp covers, Set<String> left) {
        private static final Note NONE = new Note(0, HybridTimestamp.ZERO, Set.of());

        boolean saysGone(String receipt, HybridTimestamp ended) {
            return ended.compareTo(covers) <= 0 && !left.contains(receipt);
        }
    }

    /** A note that is damaged, or of an earlier replica, only costs one more scrub. */
    private Note note() {
        try {
            return files.read(FILE)
                    .filter(lines -> lines.get(0).equals(engine.self().toString()))
                    .map(lines -> new Note(
                            Long.parseLong(lines.get(1)),
                            HybridTimestamp.parse(lines.get(2)),
                            Set.copyOf(lines.subList(3, lines.size()))))
                    .orElse(Note.NONE);
        } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return Note.NONE;
        }
    }

    private void write(Note note) {
        List<String> lines = new ArrayList<>(List.of(
                engine.self().toString(),
                Long.toString(note.atMicros()),
                note.covers().toString()));
        lines.addAll(new TreeSet<>(note.left()));
        files.write(FILE, lines);
    }

    /** The receipts whose names may be in the files, with the times at which their orders ended. */
    private Map<String, HybridTimestamp> notGone(Note note) {
        Map<String, HybridTimestamp> receipts = new HashMap<>();
        List<PresentMember> page = engine.reads().members(Erasure.RECEIPTS, "", PAGE);
        while (!page.isEmpty()) {
            for (PresentMember receipt : page) {
                HybridTimestamp ended = receipt.register().stamp().time();
                if (!note.saysGone(receipt.member(), ended)) {
                    receipts.put(receipt.member(), ended);
                }
            }
            page = engine.reads()
                    .members(Erasure.RECEIPTS, page.get(page.size() - 1).member(), PAGE);
        }
        return receipts;
    }

    /** One period after the last scrub, or after the oldest waiting receipt if that is later. */
    private long dueMicros(Note note, Map<String, HybridTimestamp> waiting) {
        long oldest = waiting.isEmpty()
                ? clock.wallMicros()
                : Collections.min(waiting.values()).micros();
        return Math.max(note.atMicros(), oldest) + everyMicros;
    }

    /** Why the last scrub that was due has failed. Any thread may ask. */
    Optional<String> failure() {
        return failure;
    }

    /** Scrubs if that is due. After a failure, the next attempt is due within an hour. */
    void scrubIfDue() throws InterruptedException {
        long now = clock.wallMicros();
        if (now < notBeforeMicros || engine.refusal().isPresent()) {
            return;
        }
        try {
            Note note = note();
            notBeforeMicros = dueMicros(note, notGone(note));
            if (now >= notBeforeMicros) {
                scrub(note);
            }
        } catch (StoreException | IllegalStateException | UncheckedIOException e) {
            notBeforeMicros = now + Math.min(everyMicros, RETRY_MICROS);
            failure = Optional.of("The scrub failed: " + e.getMessage());
            if (!Thread.currentThread().isInterrupted()) {
                LOG.warn("forgotten names stay in the files, until the next try within an hour: {}", e.toString());
            }
        } catch (RuntimeException | Error e) {
            notBeforeMicros = now + Math.min(everyMicros, RETRY_MICROS);
            failure = Optional.of("The scrub failed after an internal error; see the log.");
            throw e;
        }
    }

    private void scrub(Note before) throws InterruptedException {
        long began = clock.wallMicros();
        HybridTimestamp heard = engine.freshness().asOfTimestamp();
        Map<String, HybridTimestamp> waiting = notGone(before);
        if (waiting.isEmpty()) {
            return;
        }
        // A receipt from before the newest one may still be on its way.
        HybridTimestamp covers = HybridTimestamp.min(Collections.max(waiting.values()), heard);
        RocksNodeStore store = (RocksNodeStore) engine.store();
        store.expireReceipts(TimeUnit.MICROSECONDS.toMillis(began));
        purgeColumns(new NameSearch(store, waiting.keySet(), unreadable));
        Set<String> left =
                new NameSearch(store, waiting.keySet(), unreadable).everywhere().keySet();
        if (left.size() < waiting.size()) {
            store.rewriteFiles();
        }
        write(new Note(began, HybridTimestamp.max(before.covers(), covers), left));
        failure = Optional.empty();
        LOG.info(
                "scrubbed in {} s: {} forgotten names are gone from the files, {} are still in rows",
                TimeUnit.MICROSECONDS.toSeconds(clock.wallMicros() - began),
                waiting.size() - left.size(),
                left.size());
    }

    private void purgeColumns(NameSearch search) throws InterruptedException {
        List<NameSearch.Columns> idle = search.idleColumns();
        idle.forEach(columns -> engine.deliver(columns.shard(), new Input.PurgeColumns(columns.subject())));
        long until = clock.ticks() + COLUMNS_MILLIS;
        for (NameSearch.Columns columns : idle) {
            engine.await(
                    () -> Thread.currentThread().isInterrupted()
                            || engine.store()
                                    .shard(columns.shard())
                                    .columns(columns.subject())
                                    .isEmpty(),
                    until - clock.ticks());
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** See {@link dev.likewise.node.api.Erasures#audit}. Blocks until it has read the whole store. */
    ErasureAudit audit(List<String> receipts, boolean scrub) throws InterruptedException {
        if (scrub) {
            scrub(note());
        }
        Note note = note();
        NameSearch search = new NameSearch((RocksNodeStore) engine.store(), Set.copyOf(receipts), unreadable);
        Map<String, NameSearch.Found> found = search.everywhere();
        Map<String, HybridTimestamp> waiting = notGone(note);
        List<Traces> all = new ArrayList<>();
        for (String receipt : receipts) {
            NameSearch.Found traces = found.getOrDefault(receipt, new NameSearch.Found());
            // No name is proven gone while a row that could hold it cannot be read.
            traces.rows += search.unsearchable();
            all.add(new Traces(receipt, state(receipt, traces, waiting.keySet()), traces.likes, traces.rows));
        }
        Instant due = Instant.EPOCH.plus(dueMicros(note, waiting), ChronoUnit.MICROS);
        return new ErasureAudit(all, SetAside.all(files.dir()).size(), due.truncatedTo(ChronoUnit.SECONDS));
    }

    private State state(String receipt, NameSearch.Found traces, Set<String> notGone) {
        if (traces.ordered) {
            return State.OPEN;
        }
        if (!engine.reads()
                .registers(List.of(Erasure.receiptKey(receipt)))
                .get(0)
                .register()
                .present()) {
            return State.UNKNOWN;
        }
        if (traces.rows > 0) {
            return State.REMOVED;
        }
        return notGone.contains(receipt) ? State.IN_FILES : State.GONE;
    }
}
