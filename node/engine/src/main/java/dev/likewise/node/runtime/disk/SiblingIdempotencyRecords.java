package dev.likewise.node.runtime.disk;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.IdempotencyRecords;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.EngineStore;
import dev.likewise.node.runtime.engine.SystemClock;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.proto.AckFrame;
import dev.likewise.replication.proto.IdempotencyEntry;
import dev.likewise.replication.proto.IdempotencyPageFrame;
import dev.likewise.replication.region.IdempotencyExchange;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.IdempotencyEntries;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The storage side of the {@link IdempotencyExchange}, which reads and writes pages on a dedicated thread. Each link
 * has at most one read and one write pending. Thread-safe.
 *
 * <p>The file {@code idempotency-from} lists the siblings whose idempotency records have all been fetched. It is
 * deleted before a snapshot is requested, so that after a crash the node knows what it still has to fetch.
 */
public final class SiblingIdempotencyRecords implements IdempotencyExchange.Disk, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SiblingIdempotencyRecords.class);
    private static final String FILE = "idempotency-from";

    /** The maximum records per page. That is about 100 KiB, so a page does not delay forwarded requests for long. */
    private static final int PAGE_IDEMPOTENCY_RECORDS = 1_000;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final DataFiles files;
    private final Engine engine;
    private final SystemClock clock;
    private final Executor links;
    private final Worker worker;
    private final AtomicLong round = new AtomicLong();
    private volatile List<String> complete;

    /** Guarded by this. */
    private boolean fileMayExist;

    /**
     * @param links runs the callbacks
     */
    public SiblingIdempotencyRecords(
            DataFiles files, Engine engine, SystemClock clock, Executor links, Supervisor supervisor) {
        this.worker = supervisor.worker("sibling-idempotency");
        this.files = files;
        this.engine = engine;
        this.clock = clock;
        this.links = links;
        complete = files.read(FILE).orElse(List.of());
        fileMayExist = !complete.isEmpty();
    }

    /**
     * Called when a shard installs a snapshot, after which all records must be fetched again. The first call blocks on
     * disk I/O.
     */
    public synchronized void beginRound() {
        round.incrementAndGet();
        complete = List.of();
        if (fileMayExist) {
            try {
                files.delete(FILE);
                fileMayExist = false;
            } catch (UncheckedIOException e) {
                LOG.debug("The next step of the snapshot tries again", e);
            }
        }
    }

    @Override
    public long round() {
        return round.get();
    }

    @Override
    public boolean hasAllOf(ReplicaId sibling) {
        return complete.contains(sibling.toString());
    }

    @Override
    public void read(ByteString from, Consumer<Optional<IdempotencyPageFrame>> done) {
        run(() -> Optional.of(engine.runDurably(store -> page(store, from))), Optional.empty(), done);
    }

    private static IdempotencyPageFrame page(EngineStore store, ByteString from) {
        IdempotencyPageFrame.Builder page = store.idempotencyRecords(from, PAGE_IDEMPOTENCY_RECORDS);
        for (int shard = 0; shard < store.shards(); shard++) {
            page.addApplied(AckFrame.newBuilder()
                    .setShard(shard)
                    .addAllApplied(Frames.positions(store.shard(shard).state().applied())));
        }
        return page.build();
    }

    @Override
    public void write(ReplicaId sibling, long ofRound, IdempotencyPageFrame page, Consumer<Boolean> done) {
        run(
                () -> {
                    long nowMillis = TimeUnit.MICROSECONDS.toMillis(clock.wallMicros());
                    int added = engine.runDurably(store -> merge(store, page, nowMillis));
                    LOG.debug("{} idempotency records from {} were new", added, sibling);
                    if (page.getNext().isEmpty()) {
                        markComplete(sibling, ofRound);
                    }
                    return true;
                },
                false,
                done);
    }

    /**
     * Commits the records that are missing or newer, and returns their number. A missing record keeps its original day;
     * otherwise siblings would keep renewing it for each other.
     */
    static int merge(EngineStore store, IdempotencyPageFrame page, long nowMillis) {
        if (TimeUnit.DAYS.toMillis(page.getDay() + 1L + IdempotencyRecords.KEPT_DAYS) <= nowMillis) {
            return 0;
        }
        List<IdempotencyRecord> missing = new ArrayList<>();
        List<IdempotencyRecord> newer = new ArrayList<>();
        for (IdempotencyEntry entry : page.getIdempotencyRecordsList()) {
            IdempotencyRecord idempotencyRecord = IdempotencyEntries.idempotencyRecord(entry);
            Optional<IdempotencyRecord> held =
                    store.idempotencyRecord(idempotencyRecord.user(), idempotencyRecord.key());
            if (held.isEmpty()) {
                missing.add(idempotencyRecord);
            } else if (idempotencyRecord.replaces(held.get())) {
                newer.add(idempotencyRecord);
            }
        }
        // A future day would make the store drop today's records.
        store.commit(List.of(), missing, Math.min(nowMillis, TimeUnit.DAYS.toMillis(page.getDay())));
        // A lookup finds the latest day first.
        store.commit(List.of(), newer, nowMillis);
        return missing.size() + newer.size();
    }

    private synchronized void markComplete(ReplicaId sibling, long ofRound) {
        if (ofRound == round.get()) {
            List<String> all = Stream.concat(complete.stream(), Stream.of(sibling.toString()))
                    .distinct()
                    .toList();
            fileMayExist = true;
            files.write(FILE, all);
            complete = all;
            LOG.info("Fetched all idempotency records from {}", sibling);
        }
    }

    private <T> void run(Supplier<T> work, T failed, Consumer<T> done) {
        worker.<T>submit(Duration.ZERO, result -> {
                    try {
                        result.complete(work.get());
                    } catch (StoreException | UncheckedIOException e) {
                        // The engine reports the disk failure, and the page is requested again.
                        LOG.debug("A page of idempotency records failed", e);
                        result.complete(failed);
                    }
                })
                .exceptionally(thrown -> failed)
                .thenAccept(result -> links.execute(() -> done.accept(result)));
    }

    /** Waits for the pages in progress. Call this after the links have stopped. */
    @Override
    public void close() {
        if (!worker.shutdownAndAwait(STOP_TIMEOUT)) {
            LOG.warn("A page of idempotency records is stuck in the store");
        }
    }
}
