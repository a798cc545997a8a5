package dev.likewise.node.disk;

import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.engine.Engine;
import dev.likewise.node.store.RocksNodeStore;
import dev.likewise.replication.replica.LostTaps;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers taps that only a store set aside has: takes them again as taps of this replica. Runs on its own thread once the
 * replica has joined, while other taps go on. A report beside the old store lists the outcome of each tap. An interrupted
 * recovery starts again from the beginning, which is harmless: a tap that was taken already changes nothing.
 */
public final class TapRecovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TapRecovery.class);
    private static final int IN_FLIGHT = 256;
    private static final long RETRY_MILLIS = 1_000;
    private static final long STOP_MILLIS = 10_000;

    private final DataHome home;
    private final Engine engine;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final AtomicReference<Thread> thread = new AtomicReference<>();

    public TapRecovery(DataHome home, Engine engine) {
        this.home = home;
        this.engine = engine;
    }

    /** Starts the thread if there are taps to recover. Call it once. */
    public void start() {
        if (!home.files().unsent().isEmpty()) {
            Thread started = new Thread(this::run, "likewise-retaking");
            thread.set(started);
            started.start();
        }
    }

    private void run() {
        try {
            for (String incarnation : home.files().unsent()) {
                while (!takeAll(incarnation)) {
                    if (stopping.await(RETRY_MILLIS, TimeUnit.MILLISECONDS)) {
                        return;
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether all taps of a store are recovered. */
    private boolean takeAll(String incarnation) throws InterruptedException {
        try (RocksNodeStore old = home.openAside(incarnation);
                TapRecoveryReport report = TapRecoveryReport.open(
                        home.files().aside(incarnation), old.identity().replica(), engine.self())) {
            for (int shard = 0; shard < old.shards(); shard++) {
                LostTaps unsent = new LostTaps(
                        old.shard(shard),
                        old.identity().replica(),
                        engine.store().shard(shard),
                        engine.store().shard(shard).state());
                if (!takeAll(unsent, report)) {
                    return false;
                }
                report.unjudged(shard, unsent.unjudged());
            }
            LOG.warn("taken again from {}: {}", home.files().aside(incarnation), report.finish());
            home.files().noteSent(incarnation);
            return true;
        } catch (StoreException | IllegalStateException | UncheckedIOException | IOException e) {
            LOG.error(
                    "taking taps again from the store of {} failed, next attempt in {} ms",
                    incarnation,
                    RETRY_MILLIS,
                    e);
            return false;
        }
    }

    private boolean takeAll(LostTaps unsent, TapRecoveryReport report) throws InterruptedException {
        Batch batch = new Batch(report);
        for (Optional<List<LostTaps.Tap>> taps = unsent.next(); taps.isPresent(); taps = unsent.next()) {
            for (LostTaps.Tap tap : taps.get()) {
                if (!batch.take(tap)) {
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
        Thread running = thread.get();
        if (running == null) {
            return;
        }
        try {
            running.join(STOP_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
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
            while (!engine.takeAgain(again)) {
                if (failed || stopping.await(1, TimeUnit.MILLISECONDS)) {
                    return false;
                }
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
            public void complete(TapResult result) {
                try {
                    report.taken(tap, result);
                } catch (UncheckedIOException e) {
                    // The disk may be full. The tap is recovered, but the report must start again.
                    LOG.error("the report on what is taken again cannot be written", e);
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
}
