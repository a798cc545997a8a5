package dev.likewise.node.disk;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.engine.EngineStore;
import dev.likewise.node.engine.SystemClock;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.proto.Ack;
import dev.likewise.replication.proto.ReceiptEntry;
import dev.likewise.replication.proto.ReceiptsPage;
import dev.likewise.replication.region.ReceiptExchange;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.ReceiptEntries;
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
 * The disk's side of the {@link ReceiptExchange}: reads and writes pages on a thread of its own. Each link has at most
 * one read and one write waiting. Safe for all threads.
 *
 * <p>The file {@code receipts-from} names the siblings whose receipts are all here. It is deleted before a snapshot is
 * asked for. So after a crash the node knows what it still has to fetch.
 */
public final class SiblingReceipts implements ReceiptExchange.Disk, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SiblingReceipts.class);
    private static final String FILE = "receipts-from";

    /** The most receipts in a page. That is about 100 KiB, so forwarded requests do not wait long behind one. */
    private static final int PAGE_RECEIPTS = 1_000;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private final DataFiles files;
    private final Engine engine;
    private final SystemClock clock;
    private final long ttlMillis;
    private final Executor links;
    private final Worker worker;
    private final AtomicLong round = new AtomicLong();
    private volatile List<String> complete;

    /** Guarded by this. */
    private boolean fileMayExist;

    /**
     * @param ttlMillis the shortest time for which a receipt is kept
     * @param links runs the callbacks
     */
    public SiblingReceipts(
            DataFiles files, Engine engine, SystemClock clock, long ttlMillis, Executor links, Supervisor supervisor) {
        this.worker = supervisor.worker("sibling-receipts");
        this.files = files;
        this.engine = engine;
        this.clock = clock;
        this.ttlMillis = ttlMillis;
        this.links = links;
        complete = files.read(FILE).orElse(List.of());
        fileMayExist = !complete.isEmpty();
    }

    /** A shard takes a snapshot, so all receipts must be fetched again. The first call blocks for the disk. */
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
    public void read(ByteString from, Consumer<Optional<ReceiptsPage>> done) {
        run(() -> Optional.of(engine.durably(store -> page(store, from))), Optional.empty(), done);
    }

    private static ReceiptsPage page(EngineStore store, ByteString from) {
        ReceiptsPage.Builder page = store.receipts(from, PAGE_RECEIPTS);
        for (int shard = 0; shard < store.shards(); shard++) {
            page.addApplied(Ack.newBuilder()
                    .setShard(shard)
                    .addAllApplied(Frames.positions(store.shard(shard).state().applied())));
        }
        return page.build();
    }

    @Override
    public void write(ReplicaId sibling, long ofRound, ReceiptsPage page, Consumer<Boolean> done) {
        run(
                () -> {
                    long nowMillis = TimeUnit.MICROSECONDS.toMillis(clock.wallMicros());
                    int added = engine.durably(store -> merge(store, page, nowMillis, ttlMillis));
                    LOG.debug("{} receipts from {} were new", added, sibling);
                    if (page.getNext().isEmpty()) {
                        noteComplete(sibling, ofRound);
                    }
                    return true;
                },
                false,
                done);
    }

    /**
     * Commits the receipts that are missing or newer, and returns their number. A missing receipt keeps its day, or
     * siblings would keep it alive for each other for ever.
     */
    static int merge(EngineStore store, ReceiptsPage page, long nowMillis, long ttlMillis) {
        if (TimeUnit.DAYS.toMillis(page.getDay() + 1L) + ttlMillis <= nowMillis) {
            return 0;
        }
        List<Receipt> missing = new ArrayList<>();
        List<Receipt> newer = new ArrayList<>();
        for (ReceiptEntry entry : page.getReceiptsList()) {
            Receipt receipt = ReceiptEntries.receipt(entry);
            Optional<Receipt> held = store.receipt(receipt.user(), receipt.key());
            if (held.isEmpty()) {
                missing.add(receipt);
            } else if (receipt.replaces(held.get())) {
                newer.add(receipt);
            }
        }
        // A day in the future would make the store drop the receipts of today.
        store.commit(List.of(), missing, Math.min(nowMillis, TimeUnit.DAYS.toMillis(page.getDay())));
        // A lookup finds the latest day first.
        store.commit(List.of(), newer, nowMillis);
        return missing.size() + newer.size();
    }

    private synchronized void noteComplete(ReplicaId sibling, long ofRound) {
        if (ofRound == round.get()) {
            List<String> all = Stream.concat(complete.stream(), Stream.of(sibling.toString()))
                    .distinct()
                    .toList();
            fileMayExist = true;
            files.write(FILE, all);
            complete = all;
            LOG.info("This node has the receipts of {}", sibling);
        }
    }

    private <T> void run(Supplier<T> work, T failed, Consumer<T> done) {
        worker.<T>submit(Duration.ZERO, result -> {
                    try {
                        result.complete(work.get());
                    } catch (StoreException | UncheckedIOException e) {
                        // The engine reports a failed disk, and the page is asked for again.
                        LOG.debug("A page of receipts failed", e);
                        result.complete(failed);
                    }
                })
                .exceptionally(thrown -> failed)
                .thenAccept(result -> links.execute(() -> done.accept(result)));
    }

    /** Waits for the pages under way. Call this after the links have stopped. */
    @Override
    public void close() {
        if (!worker.finish(STOP_TIMEOUT)) {
            LOG.warn("A page of receipts is stuck in the store");
        }
    }
}
