package dev.likewise.node.runtime.engine;

import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/**
 * Runs blocking reads concurrently, because a cloud disk takes about as long for many reads as for one. RocksDB's
 * {@code MultiGet} cannot do this: it needs io_uring, which its Java build lacks.
 *
 * <p>The failure of a read is ignored. Whoever needs the row reads it again, and then gets the error.
 *
 * <p>The {@linkplain Waiter kinds of work} take turns, and so do the batches of each kind. A batch therefore waits for
 * one read of each other batch at a time, however large that is. Callers bound the number of batches. Thread-safe.
 */
public final class DiskReads implements Monitored {
    /** The depth of the disk's queue. At half a millisecond per read, it allows over 100,000 reads per second. */
    public static final int THREADS = 64;

    /**
     * Each thread that finds more work wakes the next ones. While reads are fast or the processors are busy, few threads
     * therefore wake at all.
     */
    private static final int WAKING_MAX = 2;

    /** What waits for a batch. */
    public enum Waiter {
        /** A client's read, such as a page. */
        READ,
        /** A single write. */
        WRITE,
        /** The writes of a batch, an import or a pipeline. */
        BULK_WRITE,
        /** Deltas from a peer. */
        REPLICATION,
        /** A step on a writer thread, which does background work or whose prefetched rows have been evicted. */
        STEP
    }

    /** The state of one {@link Waiter}. */
    private static final class Lane {
        /** The batches with reads that have not started, in the order of their turns. */
        private final Deque<Batch> turns = new ArrayDeque<>();

        private long batches;
        private long waitedNanos;
    }

    private static final class Batch {
        private final Lane lane;
        private final Iterator<Runnable> unstarted;
        private final long startNanos = System.nanoTime();
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private int unfinished;

        private Batch(Lane lane, List<Runnable> reads) {
            this.lane = lane;
            this.unstarted = reads.iterator();
            this.unfinished = reads.size();
        }
    }

    private record Read(Batch batch, Runnable task) {}

    private static final List<Waiter> WAITERS = List.of(Waiter.values());

    private final Map<Waiter, Lane> lanes = new EnumMap<>(Waiter.class);

    private volatile Executor threads = Runnable::run;

    // Guarded by this, as are the lanes and the batches.
    private int unstarted;
    private int nextLane;
    private int running;
    private int waking;

    public DiskReads() {
        WAITERS.forEach(waiter -> lanes.put(waiter, new Lane()));
    }

    /** Uses this executor from now on, which should have {@link #THREADS} threads. Until then, callers do the reads. */
    public void runOn(Executor executor) {
        threads = executor;
    }

    /**
     * Starts a batch of reads. Never blocks once there is an executor.
     *
     * @return completes, usually on a reading thread, when all reads have ended; never fails
     */
    public CompletableFuture<Void> start(Waiter waiter, List<Runnable> reads) {
        if (reads.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Batch batch = add(waiter, reads);
        wakeThreads();
        return batch.done;
    }

    /** Like {@link #start}, but takes part in the reads, and returns when all have ended. */
    public void run(Waiter waiter, List<Runnable> reads) {
        if (!reads.isEmpty()) {
            Batch batch = add(waiter, reads);
            for (Read read = takeFrom(batch); read != null; read = takeFrom(batch)) {
                perform(read);
            }
            batch.done.join();
        }
    }

    /**
     * Returns the rows of some keys in the same order, and reads those that are not in memory concurrently. Blocks.
     *
     * @param inMemory returns null if it would have to wait for the disk
     * @param read never returns null; its exceptions are thrown here
     */
    public <K, V> List<V> loadAll(Waiter waiter, List<K> keys, Function<K, V> inMemory, Function<K, V> read) {
        List<V> rows = new ArrayList<>(keys.size());
        List<Runnable> reads = new ArrayList<>();
        for (K key : keys) {
            int index = rows.size();
            rows.add(inMemory.apply(key));
            if (rows.get(index) == null) {
                reads.add(() -> rows.set(index, read.apply(key)));
            }
        }
        run(waiter, reads);
        for (int index = 0; index < rows.size(); index++) {
            if (rows.get(index) == null) {
                rows.set(index, read.apply(keys.get(index)));
            }
        }
        return rows;
    }

    private synchronized Batch add(Waiter waiter, List<Runnable> reads) {
        Batch batch = new Batch(lanes.get(waiter), reads);
        batch.lane.turns.add(batch);
        unstarted += reads.size();
        return batch;
    }

    private void wakeThreads() {
        while (reserveThread()) {
            try {
                threads.execute(this::serve);
            } catch (RejectedExecutionException closed) {
                // The store is closed, so the reads fail at once.
                serve();
            }
        }
    }

    private synchronized boolean reserveThread() {
        boolean needed = waking < Math.min(unstarted, WAKING_MAX) && running < THREADS;
        if (needed) {
            waking++;
            running++;
        }
        return needed;
    }

    private void serve() {
        synchronized (this) {
            waking--;
        }
        for (Read read = takeNextOrLeave(); read != null; read = takeNextOrLeave()) {
            try {
                perform(read);
            } catch (RuntimeException | Error bug) {
                synchronized (this) {
                    running--;
                }
                wakeThreads();
                throw bug;
            }
        }
    }

    private synchronized Read takeNextOrLeave() {
        if (unstarted == 0) {
            running--;
            return null;
        }
        Batch next = null;
        while (next == null) {
            nextLane = (nextLane + 1) % WAITERS.size();
            next = lanes.get(WAITERS.get(nextLane)).turns.peek();
        }
        return takeFrom(next);
    }

    /** Returns the next read of a batch, or null if all have started. The batch moves to the end of its lane. */
    private synchronized Read takeFrom(Batch batch) {
        if (!batch.unstarted.hasNext()) {
            return null;
        }
        Read read = new Read(batch, batch.unstarted.next());
        unstarted--;
        batch.lane.turns.remove(batch);
        if (batch.unstarted.hasNext()) {
            batch.lane.turns.add(batch);
        }
        return read;
    }

    private void perform(Read read) {
        try {
            wakeThreads();
            read.task().run();
        } catch (StoreException | IllegalStateException unreadable) {
            // See the comment of the class.
        } finally {
            if (endsBatch(read.batch())) {
                read.batch().done.complete(null);
            }
        }
    }

    private synchronized boolean endsBatch(Batch batch) {
        if (--batch.unfinished > 0) {
            return false;
        }
        batch.lane.batches++;
        batch.lane.waitedNanos += System.nanoTime() - batch.startNanos;
        return true;
    }

    @Override
    public synchronized void writeMetrics(MetricWriter out) {
        MetricWriter.Metric waits = out.counter(
                "likewise_read_waits_total",
                "Times that a read, a write, a peer message or a step waited for the disk.");
        MetricWriter.Metric seconds =
                out.counter("likewise_read_wait_seconds_total", "Time spent waiting for rows from the disk.");
        for (Waiter waiter : WAITERS) {
            Lane lane = lanes.get(waiter);
            waits.is(lane.batches, "waiter", MetricWriter.label(waiter));
            seconds.is(MetricWriter.seconds(Duration.ofNanos(lane.waitedNanos)), "waiter", MetricWriter.label(waiter));
        }
    }
}
