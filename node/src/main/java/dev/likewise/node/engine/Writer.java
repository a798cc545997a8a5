package dev.likewise.node.engine;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.PauseWatch;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.node.engine.Mailbox.ShardInput;
import dev.likewise.node.engine.StoreRecovery.Generation;
import dev.likewise.replication.driver.CommittedStep;
import dev.likewise.replication.driver.ReplicaDriver;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * A thread that owns some shards. In each cycle it takes inputs from the mailbox, steps their shards, writes all
 * changes in one commit, and gives the step to the sync stage. The next cycle runs while the sync stage makes the step
 * durable. So under load many taps share one commit and one sync, without a timer.
 */
final class Writer implements Runnable {

    /** A longer wait in the node counts as age, because the user may have tapped in another region meanwhile. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * What all writers of a node share. All of it is safe for all threads.
     *
     * @param recovery has the current generation and the durable member table
     * @param replicas creates the state machines of the shards
     */
    record Context(
            EngineSettings settings,
            ReplicaId self,
            SystemClock clock,
            PauseWatch pauses,
            StoreRecovery recovery,
            Stepper.Factory replicas,

            ShardViews views,

            SyncStage sync,
            EngineCounters counters,
            CellFence fence) {}

    private final Context context;
    private final ReplicaDriver driver;
    private final Wakeup wakeup = new Wakeup();
    private final Mailbox mailbox;
    private final Semaphore backlog;
    private final TickSchedule ticks;
    private final Pace records;

    /**
     * Paces long work while the cell divides. After the cut each node reads all its registers, to derive columns. No
     * count depends on that work, so it must not delay taps.
     */
    private final Pace longWork;

    /** The generation of the driver's replicas. The writer makes no step in another one. */
    private Generation loaded;

    /** Held while a commit is written and numbered, so that a frozen view of a shard has an exact number. */
    private final Object committing = new Object();

    private long commitNumber;

    private volatile Generation left;
    private volatile boolean stopping;
    private volatile boolean closed;

    /** @param shards at least one; no other writer may have them */
    Writer(Context context, List<Integer> shards) {
        this.context = context;
        this.driver = new ReplicaDriver(shards, context.replicas());
        this.mailbox = new Mailbox(context.self(), context.settings().mailboxTaps(), wakeup);
        this.backlog = new Semaphore(context.settings().syncBacklogSteps());
        this.ticks = new TickSchedule(
                context.settings().tickMillis(), context.clock().ticks());
        this.records = new Pace(context.settings().catchUpPercent());
        // Deriving only reads, so it keeps up with the dropping in a third of the time.
        this.longWork = new Pace(Math.max(1, context.settings().divisionPercent() / 3));
    }

    /** See {@link Mailbox#reserveTap}. */
    boolean reserveTap() {
        return mailbox.reserveTap();
    }

    /** See {@link Mailbox#putTaps}. */
    void putTaps(List<ShardInput> group) {
        mailbox.putTaps(group);
        if (closed) {
            // The writer may have ended just before these taps came, so that only this thread can answer them.
            failLeftovers();
        }
    }

    /** Adds an input that is not a tap. Any thread; never blocks. */
    void put(int shard, Input input) {
        mailbox.put(new ShardInput(shard, input));
    }

    /** Whether the taps' part of the mailbox is more than half full. */
    boolean isBusy() {
        return 2L * mailbox.taps() > context.settings().mailboxTaps();
    }

    /** About how many inputs wait. */
    int waiting() {
        return mailbox.size();
    }

    /** Bytes of records that wait. */
    long waitingRecordBytes() {
        return mailbox.recordBytes();
    }

    /** Whether this writer has seen that a generation failed, and makes no more steps in it. */
    boolean hasLeft(Generation generation) {
        return left == generation;
    }

    /** See {@link Engine#moment}. Any thread; waits for a commit under way. */
    ShardMoment moment(ShardReader shard, LongConsumer numbered) {
        synchronized (committing) {
            numbered.accept(commitNumber);
            return shard.moment();
        }
    }

    void wake() {
        wakeup.ring();
    }

    /** Ends the thread once the mailbox is empty. */
    void stop() {
        stopping = true;
        wakeup.ring();
    }

    @Override
    public void run() {
        try {
            while (!stopping || !mailbox.isEmpty()) {
                cycle();
            }
        } finally {
            closed = true;
            failLeftovers();
        }
    }

    private void cycle() {
        Generation current = context.recovery().current();
        Now now = context.clock().now();
        long begun = System.nanoTime();
        records.stepBegins(begun);
        longWork.stepBegins(begun);
        try {
            if (current != loaded && !current.failed()) {
                load(current);
            }
            if (ticks.takeDue(now.ticks())) {
                driver.tick();
            }
            if (longWork.mayWork()) {
                longWork.worked(driver.isUnfinished() && context.fence().isDividing());
                driver.proceed();
            }
            takeInputs();
            if (current.failed()) {
                abandon(current);
            } else if (!driver.isIdle()) {
                step(current, now);
            }
        } catch (StoreException e) {
            current.fail(Generation.Cause.WRITE, e);
            abandon(current);
        } catch (RuntimeException | Error e) {
            // A bug. The durable data is still right, so the node writes nothing more.
            current.fail(Generation.Cause.BROKEN, e);
            abandon(current);
        }
        long rest = longWork.stepEnds(System.nanoTime());
        if (!stopping && (rest > 0 || !driver.isUnfinished())) {
            long untilTick = TimeUnit.MILLISECONDS.toNanos(ticks.millisUntilDue(now.ticks()));
            sleep(rest > 0 ? Math.min(rest, untilTick) : untilTick);
        }
    }

    /** Sleeps until there is work, but at most so long. */
    private void sleep(long nanos) {
        long rest = records.stepEnds(System.nanoTime());
        if (rest > 0) {
            wakeup.await(Math.min(nanos, rest), mailbox::hasOnlyRecords);
        } else {
            wakeup.await(nanos, mailbox::isEmpty);
        }
    }

    /** Creates all replicas from the store, where everything is durable. */
    private void load(Generation generation) {
        driver.load(generation.store(), context.recovery().members(), context.views()::publish);
        loaded = generation;
    }

    /** Frees the replicas' resources in the store. Call this after the thread has ended. */
    void closeReplicas() {
        driver.close();
    }

    private void takeInputs() {
        EngineSettings settings = context.settings();
        mailbox.drainUrgent(this::take, settings.stepPeerInputs(), settings.stepPeerBytes());
        if (records.mayWork() || stopping) {
            mailbox.drainFromPeers(this::take, settings.stepPeerInputs(), settings.stepPeerBytes());
            records.worked(mailbox.recordBytes() > 0);
        }
        // The step has already read its time, so a later pause cannot make a stamp too new.
        context.pauses().look();
        List<Input.Tap> late = new ArrayList<>();
        if (mailbox.drainTaps(input -> takeTap(input, late), settings.stepTaps()) > 0) {
            records.tookTaps();
            longWork.tookTaps();
        }
        if (!late.isEmpty()) {
            context.sync().fail(late, "the node stood still, and how long this tap has waited is not known");
        }
    }

    /** Gives a tap to the driver, or adds it to {@code late} if its age is unknown (ADR 0015). */
    private void takeTap(ShardInput input, List<Input.Tap> late) {
        PendingTap tap = (PendingTap) input.input();
        if (!tap.fits(context.fence().sealed())) {
            context.sync().fail(List.of(tap), "another cell has taken over this user");
            return;
        }
        if (tap.dated().isEmpty()) {
            TapRequest.Age age = tap.request().age();
            if (!context.pauses().knowsAge(age)) {
                late.add(tap);
                return;
            }
            long waited = System.nanoTime() - age.readAt();
            if (waited > WAIT_NANOS) {
                tap.setWaited(TimeUnit.NANOSECONDS.toMicros(waited));
            }
        }
        driver.take(input.shard(), tap);
    }

    private void take(ShardInput input) {
        driver.take(input.shard(), input.input());
    }

    private void step(Generation generation, Now now) {
        CommittedStep step = driver.step(now, (commits, outcomes) -> commit(generation, now, commits, outcomes));
        backlog.acquireUninterruptibly();
        context.sync().take(generation, commitNumber, step, backlog::release);
    }

    /** Writes the changes of all shards and the receipts of their taps, atomically. */
    private boolean commit(Generation generation, Now now, List<Commit> commits, List<Outcome> outcomes) {
        List<Receipt> receipts = new ArrayList<>();
        int taps = 0;
        for (Outcome outcome : outcomes) {
            taps += outcome.replies().size();
            for (Receipt receipt : outcome.receipts()) {
                if (isNew(generation, receipt)) {
                    receipts.add(receipt);
                }
            }
        }
        // Of two receipts for one key, the store keeps the last.
        receipts.sort(Comparator.comparing(receipt -> receipt.outcome().version()));
        if (commits.isEmpty() && receipts.isEmpty()) {
            return false;
        }
        long begun = System.nanoTime();
        synchronized (committing) {
            generation.store().commit(commits, receipts, TimeUnit.MICROSECONDS.toMillis(now.wallMicros()));
            commitNumber++;
        }
        context.counters().observer.committed(System.nanoTime() - begun, taps);
        context.counters().commits.increment();
        return true;
    }

    /** A sibling's receipt may arrive after this node has taken the same tap, and has answered it. */
    private boolean isNew(Generation generation, Receipt receipt) {
        return receipt.outcome().version().replica().equals(context.self())
                || generation
                        .store()
                        .receipt(receipt.user(), receipt.key())
                        .map(receipt::replaces)
                        .orElse(true);
    }

    /** Fails the taps of a step, because the generation has failed. */
    private void abandon(Generation generation) {
        context.sync().fail(driver.abandon(), generation.failure().reason());
        left = generation;
    }

    /** Fails the taps in the mailbox. Synchronized, because the mailbox allows only one consumer at a time. */
    private synchronized void failLeftovers() {
        List<Input.Tap> taps = new ArrayList<>();
        mailbox.drainTaps(input -> taps.add((Input.Tap) input.input()), Integer.MAX_VALUE);
        context.sync().fail(taps, "the node stops");
    }

    /**
     * When a writer ticks its shards. All writers of a node tick at the same moments, so that idle shards cause one
     * write per writer and one sync per node. Only the writer uses this.
     */
    static final class TickSchedule {
        private final long periodMillis;
        private long dueTicks;

        /**
         * @param periodMillis the period, 1 or more
         * @param nowTicks the current time, see {@link SystemClock#ticks}
         */
        TickSchedule(long periodMillis, long nowTicks) {
            this.periodMillis = periodMillis;
            this.dueTicks = after(nowTicks);
        }

        private long after(long ticks) {
            return (Math.floorDiv(ticks, periodMillis) + 1) * periodMillis;
        }

        /** Whether a tick is due; true once a tick. Missed ticks are skipped. */
        boolean takeDue(long nowTicks) {
            boolean due = nowTicks >= dueTicks;
            if (due) {
                dueTicks = after(nowTicks);
            }
            return due;
        }

        /** The time until the next tick; at least 0. */
        long millisUntilDue(long nowTicks) {
            return Math.max(0, dueTicks - nowTicks);
        }
    }

    /**
     * Limits the time that a writer spends on one kind of work while taps come, such as peers' records. After a step
     * with that work, if more of it waits, the writer does none for a while. So the work gets its share of the time and
     * no more. Taps and urgent messages go on. Without taps there is no limit. Only the writer uses this.
     */
    static final class Pace {
        private static final long TAPS_COUNT_NANOS = TimeUnit.SECONDS.toNanos(1);
        private static final int ALL = 100;

        private final int percent;
        private long now;
        private long restUntil;
        private long tappedAt;
        private boolean tapped;
        private boolean more;

        /** @param percent the work's share of the time, 1 to 100 */
        Pace(int percent) {
            this.percent = percent;
        }

        void stepBegins(long nanos) {
            now = nanos;
            more = false;
        }

        /** Whether this step may do the work. */
        boolean mayWork() {
            return !isResting(now);
        }

        private boolean isResting(long nanos) {
            return restUntil != 0 && nanos - restUntil < 0;
        }

        /** The step does the work, or there is none. */
        void worked(boolean moreWaits) {
            more = moreWaits;
            restUntil = 0;
        }

        void tookTaps() {
            tapped = true;
            tappedAt = now;
        }

        /** Ends the step. Returns for how many nanoseconds the work rests; 0 or less for no pause. */
        long stepEnds(long nanos) {
            boolean tapsCome = tapped && nanos - tappedAt < TAPS_COUNT_NANOS;
            if (more && tapsCome) {
                restUntil = nanos + (nanos - now) * (ALL - percent) / percent;
            }
            return isResting(nanos) ? restUntil - nanos : 0;
        }
    }
}
