package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.PauseWatch;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.node.runtime.engine.Mailbox.ShardInput;
import dev.likewise.node.runtime.engine.StoreRecovery.Generation;
import dev.likewise.node.work.TimeShare;
import dev.likewise.replication.driver.CommittedStep;
import dev.likewise.replication.driver.ReplicaDriver;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The thread that applies all inputs to a fixed set of shards. In each cycle, it drains its {@link Mailbox}, steps the
 * replicas, writes all their changes in one commit, and makes that durable through the {@link GroupCommit}. Inputs that
 * arrive during the sync form the next step, so under load many writes share one commit and one sync without any
 * batching timer.
 *
 * <p>Other threads may add inputs, query the mailbox, open read snapshots and stop the writer. The replicas are
 * confined to the writer's own thread.
 */
final class Writer implements Runnable {
    static final long TICK_MILLIS = 500;

    private static final int STEP_PEER_BYTES = 16 << 10;

    /** The share of its time that a busy writer spends deleting the other half's likes during a split. */
    private static final int SPLIT_PERCENT = 15;

    /**
     * A pause leaves time for writes, so a writer that has none may shorten it. With {@link #SPLIT_PERCENT},
     * a split then gets about three quarters of the time that writes leave unused.
     */
    private static final int SPLIT_IDLE_WEIGHT = 20;

    /**
     * The thread-safe objects that all writers of a node share.
     *
     * @param recovery holds the current generation and the durable member table
     */
    record Context(
            EngineSettings settings,
            ReplicaId self,
            SystemClock clock,
            PauseWatch pauses,
            StoreRecovery recovery,

            ShardViews views,

            GroupCommit groupCommit,

            OwnedRange ownedRange,
            Supplier<Prefetch> newPrefetch) {}

    private final Context context;
    private final ReplicaDriver driver;
    private final Wakeup wakeup = new Wakeup();
    private final Mailbox mailbox;
    private final TickSchedule ticks;
    private final Throttle deltaThrottle;

    /**
     * Throttles long-running work during a split. After the cutover, each node scans all its registers to drop
     * those of the other half and to derive counter entries. No count depends on that, so it must not delay writes.
     */
    private final Throttle longWorkThrottle;

    /** The generation in which the driver's replicas were loaded. They are never stepped in any other. */
    private Generation loadedGeneration;

    /** Held while a commit is written and numbered, so that a read snapshot corresponds to an exact commit number. */
    private final Object commitLock = new Object();

    private long commitNumber;

    private int unsyncedSteps;
    /** When the oldest step that is waiting for a sync began. */
    private long unsyncedSinceNanos;

    private long lastSyncNanos;
    private long upkeepDueNanos = System.nanoTime();

    /** When the current cycle began, on the engine's clock; 0 while the writer sleeps. */
    private volatile long busySinceNanos;

    private volatile Generation abandonedGeneration;
    private volatile boolean stopping;
    private volatile boolean closed;

    /** @param driver runs the shards that this writer owns exclusively */
    Writer(Context context, ReplicaDriver driver) {
        this.context = context;
        this.driver = driver;
        this.mailbox = new Mailbox(
                context.self(),
                context.settings().mailboxWrites(),
                context.clock()::nanos,
                wakeup,
                input -> context.newPrefetch().get().add(input).start(DiskReads.Waiter.REPLICATION));
        this.ticks = new TickSchedule(TICK_MILLIS, context.clock().ticks());
        this.deltaThrottle = new Throttle(context.settings().catchUpPercent(), 1);
        this.longWorkThrottle = new Throttle(SPLIT_PERCENT, SPLIT_IDLE_WEIGHT);
    }

    /** See {@link Mailbox#reserveWrite}. */
    boolean reserveWrite() {
        return mailbox.reserveWrite();
    }

    /** See {@link Mailbox#isOverloaded}. */
    boolean isOverloaded() {
        return mailbox.isOverloaded();
    }

    /** See {@link Mailbox#putWrite}. */
    void putWrite(ShardInput write) {
        mailbox.putWrite(write);
        failWritesIfClosed();
    }

    /** See {@link Mailbox#putWrites}. */
    void putWrites(List<ShardInput> group) {
        mailbox.putWrites(group);
        failWritesIfClosed();
    }

    private void failWritesIfClosed() {
        if (closed) {
            // The writer may have exited before these writes were queued, in which case only this thread can fail them.
            failQueuedWrites();
        }
    }

    /** Queues an input other than a write. May be called on any thread, and never blocks. */
    void put(int shard, Input input) {
        mailbox.put(new ShardInput(shard, input));
    }

    /** Returns whether the mailbox's write queue is more than half full. */
    boolean isBusy() {
        return 2L * mailbox.queuedWrites() > context.settings().mailboxWrites();
    }

    /** Returns the approximate number of queued inputs. */
    int waitingInputs() {
        return mailbox.size();
    }

    /** Returns the size of the queued deltas. */
    long waitingDeltaBytes() {
        return mailbox.deltaBytes();
    }

    /** Returns how long the current cycle has taken, or zero. A cycle is short unless it waits for the disk. */
    Duration busyTime() {
        long since = busySinceNanos;
        return Duration.ofNanos(since == 0 ? 0 : context.clock().nanos() - since);
    }

    /** Returns whether this writer has noticed the failure of a generation, and will run no more steps in it. */
    boolean hasAbandoned(Generation generation) {
        return abandonedGeneration == generation;
    }

    /** See {@link Engine#withSnapshot}. May be called on any thread, and waits for a commit in progress. */
    ShardReadSnapshot readSnapshot(ShardReader shard, LongConsumer commitNumberReceiver) {
        synchronized (commitLock) {
            commitNumberReceiver.accept(commitNumber);
            return shard.readSnapshot();
        }
    }

    void wake() {
        wakeup.signal();
    }

    /** Stops the thread once the mailbox is empty. */
    void stop() {
        stopping = true;
        wakeup.signal();
    }

    @Override
    public void run() {
        try {
            while (!stopping || !mailbox.isEmpty()) {
                cycle();
            }
        } finally {
            sync();
            closed = true;
            failQueuedWrites();
        }
    }

    private void cycle() {
        busySinceNanos = context.clock().nanos() | 1;
        Generation current = context.recovery().current();
        Now now = context.clock().now();
        long startNanos = System.nanoTime();
        deltaThrottle.beginStep(startNanos);
        longWorkThrottle.beginStep(startNanos);
        boolean hasBacklog = false;
        if (unsyncedSteps == 0) {
            unsyncedSinceNanos = startNanos;
        }
        try {
            if (current != loadedGeneration && !current.failed()) {
                load(current);
            }
            if (driver.hasUpkeep() && startNanos - upkeepDueNanos >= 0) {
                upkeep(current, now);
            }
            if (ticks.pollDue(now.ticks())) {
                driver.tick();
            }
            if (longWorkThrottle.mayWork()) {
                longWorkThrottle.recordWork(
                        driver.hasBackgroundWork() && context.ownedRange().isSplitting());
                driver.scheduleBackgroundWork();
            }
            hasBacklog = drainMailbox(startNanos) || driver.hasBackgroundWork();
            if (current.failed()) {
                abandon(current);
            } else if (!driver.isIdle()) {
                step(current, now);
            }
        } catch (StoreException e) {
            current.fail(Generation.Cause.WRITE, e);
            abandon(current);
        } catch (RuntimeException | Error e) {
            // An internal error. The durable data is still correct, so protect it by writing nothing more.
            current.fail(Generation.Cause.BROKEN, e);
            abandon(current);
        }
        // The throttles limit the time for stepping, which does not include waiting for the disk.
        long endNanos = System.nanoTime();
        long longWorkPause = longWorkThrottle.endStep(endNanos);
        long deltaPause = deltaThrottle.endStep(endNanos);
        if (hasBacklog && longWorkPause == 0 && deltaPause == 0 && mayDeferSync(endNanos)) {
            return;
        }
        sync();
        busySinceNanos = 0;
        boolean maySleep = !stopping || (!mailbox.isEmpty() && mailbox.hasNoReadyInput());
        if (maySleep && (longWorkPause > 0 || !driver.hasBackgroundWork())) {
            long untilTick = TimeUnit.MILLISECONDS.toNanos(ticks.millisUntilDue(now.ticks()));
            long idleSinceNanos = System.nanoTime();
            long untilDue = driver.hasUpkeep() ? Math.min(untilTick, upkeepDueNanos - idleSinceNanos) : untilTick;
            sleep(longWorkPause > 0 ? Math.min(longWorkPause, untilDue) : untilDue, deltaPause);
            longWorkThrottle.recordIdle(System.nanoTime() - idleSinceNanos);
        }
    }

    /** Runs one increment of upkeep in a step of its own, so that its share does not depend on the load. */
    private void upkeep(Generation generation, Now now) {
        long startNanos = System.nanoTime();
        driver.scheduleUpkeep();
        if (!generation.failed()) {
            step(generation, now);
        }
        long endNanos = System.nanoTime();
        upkeepDueNanos = endNanos + TimeShare.UPKEEP.pauseAfter(endNanos - startNanos);
    }

    /**
     * A writer with a backlog keeps stepping for as long as a sync takes. A slow disk therefore at most halves its
     * throughput, and the deferral at most doubles the latency.
     */
    private boolean mayDeferSync(long nanos) {
        return unsyncedSteps < context.settings().syncBacklogSteps() && nanos - unsyncedSinceNanos < lastSyncNanos;
    }

    private void sync() {
        if (unsyncedSteps > 0) {
            long startNanos = System.nanoTime();
            context.groupCommit().syncAndRelease();
            lastSyncNanos = System.nanoTime() - startNanos;
            unsyncedSteps = 0;
        }
    }

    /** Sleeps until there is work, or until the timeout expires. Throttled deltas do not wake the writer. */
    private void sleep(long nanos, long deltaPauseNanos) {
        if (deltaPauseNanos > 0) {
            wakeup.await(Math.min(nanos, deltaPauseNanos), mailbox::hasNoPriorityInput);
        } else {
            wakeup.await(nanos, mailbox::hasNoReadyInput);
        }
    }

    /** Loads all replicas from the store, whose content is durable at the start of a generation. */
    private void load(Generation generation) {
        driver.load(generation.store(), context.recovery().members(), context.views()::publish);
        loadedGeneration = generation;
    }

    /** Releases the resources that the replicas hold in the store. Call it after the thread has exited. */
    void closeReplicas() {
        driver.close();
    }

    /** Passes one step's share of the mailbox to the driver, and returns whether there was more than that. */
    private boolean drainMailbox(long stepNanos) {
        EngineSettings settings = context.settings();
        mailbox.drainUrgent(this::enqueuePeerInput, settings.stepInputs(), STEP_PEER_BYTES);
        if (deltaThrottle.mayWork() || stopping) {
            mailbox.drainFromPeers(this::enqueuePeerInput, settings.stepInputs(), STEP_PEER_BYTES);
            deltaThrottle.recordWork(mailbox.deltaBytes() > 0);
        }
        // The step has already read the clock, so a pause after this check cannot make a timestamp too recent.
        context.pauses().sample();
        List<Input.LocalWrite> ofUnknownAge = new ArrayList<>();
        int writes = mailbox.drainWrites(input -> enqueueWrite(input, stepNanos, ofUnknownAge), settings.stepInputs());
        if (writes > 0) {
            deltaThrottle.recordWrites();
            longWorkThrottle.recordWrites();
        }
        if (!ofUnknownAge.isEmpty()) {
            context.groupCommit().fail(ofUnknownAge, "the node was paused, so the age of this write is unknown");
        }
        return writes >= settings.stepInputs() || mailbox.hasReadyDeltas();
    }

    /**
     * Passes a write to the driver, or adds it to {@code ofUnknownAge} if its age is unknown (ADR 0015).
     *
     * @param stepNanos when the step read the clock from which the replica subtracts the write's wait
     */
    private void enqueueWrite(ShardInput input, long stepNanos, List<Input.LocalWrite> ofUnknownAge) {
        PendingWrite write = (PendingWrite) input.input();
        if (write.backdated().isEmpty()) {
            TapRequest.Age age = write.request().age();
            if (!context.pauses().isAgeKnown(age)) {
                ofUnknownAge.add(write);
                return;
            }
            long waitedMicros = TimeUnit.NANOSECONDS.toMicros(stepNanos - age.readAt());
            if (waitedMicros > Input.LocalWrite.NEGLIGIBLE_WAIT_MICROS) {
                write.setWaited(waitedMicros);
            }
        }
        driver.enqueue(input.shard(), write);
    }

    private void enqueuePeerInput(ShardInput input) {
        driver.enqueue(input.shard(), input.input());
    }

    private void step(Generation generation, Now now) {
        CommittedStep step = driver.step(now, (commits, outcomes) -> commit(generation, now, commits, outcomes));
        context.groupCommit().submit(generation, commitNumber, step);
        unsyncedSteps++;
    }

    /**
     * Atomically writes the changes of all shards together with their idempotency records. Returns false if there was
     * nothing to write.
     */
    private boolean commit(Generation generation, Now now, List<Commit> commits, List<StepOutcome> outcomes) {
        List<IdempotencyRecord> idempotencyRecords = new ArrayList<>();
        int writes = 0;
        for (StepOutcome outcome : outcomes) {
            writes += outcome.replies().size();
            for (IdempotencyRecord idempotencyRecord : outcome.idempotencyRecords()) {
                if (isNew(generation, idempotencyRecord)) {
                    idempotencyRecords.add(idempotencyRecord);
                }
            }
        }
        // Sort by version, because the store keeps the last of two records with the same key.
        idempotencyRecords.sort(Comparator.comparing(
                idempotencyRecord -> idempotencyRecord.outcome().version()));
        if (commits.isEmpty() && idempotencyRecords.isEmpty()) {
            return false;
        }
        long startNanos = System.nanoTime();
        commits.forEach(generation.counts()::withhold);
        synchronized (commitLock) {
            generation.store().commit(commits, idempotencyRecords, TimeUnit.MICROSECONDS.toMillis(now.wallMicros()));
            commitNumber++;
        }
        context.groupCommit().recordCommit(System.nanoTime() - startNanos, writes);

        return true;
    }

    /** A sibling's idempotency record may arrive after this node has executed and acknowledged the same request. */
    private boolean isNew(Generation generation, IdempotencyRecord idempotencyRecord) {
        return idempotencyRecord.outcome().version().replica().equals(context.self())
                || generation
                        .store()
                        .idempotencyRecord(idempotencyRecord.user(), idempotencyRecord.key())
                        .map(idempotencyRecord::replaces)
                        .orElse(true);
    }

    /** Fails the writes of the current step, because the generation has failed. */
    private void abandon(Generation generation) {
        // Fails the earlier steps, which must have left the generation before the recovery may begin.
        sync();
        context.groupCommit().fail(driver.abandon(), generation.failure().forClients());
        abandonedGeneration = generation;
    }

    /** Fails the writes that are still in the mailbox. Synchronized, because the mailbox allows only one consumer. */
    private synchronized void failQueuedWrites() {
        List<Input.LocalWrite> writes = new ArrayList<>();
        mailbox.drainWrites(input -> writes.add((Input.LocalWrite) input.input()), Integer.MAX_VALUE);
        context.groupCommit().fail(writes, "the node is shutting down");
    }

    /**
     * Schedules the ticks of a writer's shards. The ticks of all writers are aligned, so that idle shards cause only
     * one commit per writer and one sync per node. Confined to the writer's thread.
     */
    static final class TickSchedule {
        private final long periodMillis;
        private long dueTicks;

        /**
         * @param periodMillis the interval between ticks, at least 1
         * @param nowTicks the current time; see {@link SystemClock#ticks}
         */
        TickSchedule(long periodMillis, long nowTicks) {
            this.periodMillis = periodMillis;
            this.dueTicks = after(nowTicks);
        }

        private long after(long ticks) {
            return (Math.floorDiv(ticks, periodMillis) + 1) * periodMillis;
        }

        /** Returns true once for each tick that is due. Missed ticks are skipped. */
        boolean pollDue(long nowTicks) {
            boolean due = nowTicks >= dueTicks;
            if (due) {
                dueTicks = after(nowTicks);
            }
            return due;
        }

        /** Returns the time until the next tick, or 0 if it is due. */
        long millisUntilDue(long nowTicks) {
            return Math.max(0, dueTicks - nowTicks);
        }
    }

    /**
     * Limits the share of a writer's time that one kind of background work, such as applying deltas from peers, may use
     * while writes are arriving. If more of that work remains after a step, it is paused in proportion to the duration
     * of the step, while writes and urgent messages continue. Without recent writes, there is no limit. Confined to the
     * writer's thread.
     */
    static final class Throttle {
        private static final long RECENT_WRITE_NANOS = TimeUnit.SECONDS.toNanos(1);
        private static final int FULL_PERCENT = 100;

        private final int percent;
        private final int idleWeight;
        private long now;
        private long pausedUntil;
        private long lastWriteNanos;
        private boolean hasSeenWrite;
        private boolean moreWork;

        /**
         * @param percent the work's share of the time, from 1 to 100
         * @param idleWeight how many times faster a pause elapses while the writer is idle; at least 1
         */
        Throttle(int percent, int idleWeight) {
            this.idleWeight = idleWeight;
            this.percent = percent;
        }

        void beginStep(long nanos) {
            now = nanos;
            moreWork = false;
        }

        /** Returns whether the current step may do the work. */
        boolean mayWork() {
            return !isPaused(now);
        }

        private boolean isPaused(long nanos) {
            return pausedUntil != 0 && nanos - pausedUntil < 0;
        }

        /** Records that the current step does the work, if there is any, and whether more remains. */
        void recordWork(boolean moreRemains) {
            moreWork = moreRemains;
            pausedUntil = 0;
        }

        /** Records that the writer has slept because it had nothing else to do. */
        void recordIdle(long nanos) {
            if (pausedUntil != 0) {
                pausedUntil -= (idleWeight - 1) * nanos;
            }
        }

        void recordWrites() {
            hasSeenWrite = true;
            lastWriteNanos = now;
        }

        /** Ends the step, and returns how many idle nanoseconds would end the pause, or 0 if there is none. */
        long endStep(long nanos) {
            boolean hasRecentWrites = hasSeenWrite && nanos - lastWriteNanos < RECENT_WRITE_NANOS;
            if (moreWork && hasRecentWrites) {
                pausedUntil = nanos + (nanos - now) * (FULL_PERCENT - percent) / percent;
            }
            return isPaused(nanos) ? Math.max(1, (pausedUntil - nanos) / idleWeight) : 0;
        }
    }
}
