package dev.likewise.node.engine;

import dev.likewise.node.api.Receipts.Receipt;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.replication.driver.CommittedStep;
import dev.likewise.replication.driver.ReplicaDriver;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A thread that owns some shards. In each cycle it takes inputs from the mailbox, steps their shards, writes all changes in one
 * commit, and gives the step to the sync stage. The next cycle runs while the sync stage makes the step durable. So under load many
 * taps share one commit and one sync, without a timer.
 */
final class Writer implements Runnable {
    /**
     * What all writers of a node share. All of it is safe for all threads.
     *
     * @param spread whether a post is in several shards
     * @param generation the current generation
     * @param replicas creates the state machines of the shards
     */
    record Context(
            EngineSettings settings,
            boolean spread,
            SystemClock clock,
            PauseWatch pauses,
            Supplier<Generation> generation,
            Stepper.Factory replicas,
            MemberBook members,
            ShardViews views,
            Replies replies,
            SyncStage sync,
            EngineCounters counters) {}

    private final Context context;
    private final ReplicaDriver driver;
    private final Wakeup wakeup = new Wakeup();
    private final Mailbox mailbox;
    private final Semaphore backlog;
    private final TickSchedule ticks;
    private final CatchUpPace pace;

    /** The generation of the driver's replicas. The writer makes no step in another one. */
    private Generation loaded;

    private volatile Generation left;
    private volatile boolean stopping;
    private volatile boolean closed;

    /** @param shards at least one; no other writer may have them */
    Writer(Context context, List<Integer> shards) {
        this.context = context;
        this.driver = new ReplicaDriver(shards, context.replicas());
        this.mailbox = new Mailbox(context.settings().mailboxTaps(), wakeup);
        this.backlog = new Semaphore(context.settings().syncBacklogTurns());
        this.ticks = new TickSchedule(
                context.settings().tickMillis(), context.clock().ticks());
        this.pace = new CatchUpPace(context.settings().catchUpPercent());
    }

    /** Adds a tap; false if there is no room. Any thread; never blocks. */
    boolean offerTap(int shard, Input.Tap tap) {
        if (!mailbox.offerTap(new ShardInput(shard, tap))) {
            return false;
        }
        if (closed) {
            // The writer may have ended just before this tap came, so that only this thread can answer it.
            failLeftovers();
        }
        return true;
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
        Generation current = context.generation().get();
        Now now = context.clock().now();
        pace.turnBegins(System.nanoTime());
        try {
            if (current != loaded && !current.failed()) {
                load(current);
            }
            if (ticks.takeDue(now.ticks())) {
                driver.tick();
            }
            driver.proceed();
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
        if (!stopping && !driver.isUnfinished()) {
            sleep(now);
        }
    }

    /** Sleeps until there is work. */
    private void sleep(Now now) {
        long untilTick = TimeUnit.MILLISECONDS.toNanos(ticks.millisUntilDue(now.ticks()));
        long rest = pace.turnEnds(System.nanoTime());
        if (rest > 0) {
            wakeup.await(Math.min(untilTick, rest), mailbox::hasOnlyRecords);
        } else {
            wakeup.await(untilTick, mailbox::isEmpty);
        }
    }

    /** Creates all replicas from the store, where everything is durable. */
    private void load(Generation generation) {
        driver.load(generation.store(), context.members().durable(), context.views()::publish);
        loaded = generation;
    }

    /** Frees the replicas' resources in the store. Call this after the thread has ended. */
    void closeReplicas() {
        driver.close();
    }

    private void takeInputs() {
        EngineSettings settings = context.settings();
        mailbox.drainLane(this::take, settings.turnPeerInputs(), settings.turnPeerBytes());
        if (pace.mayTakeRecords() || stopping) {
            mailbox.drainFromPeers(this::take, settings.turnPeerInputs(), settings.turnPeerBytes());
            pace.tookRecords(mailbox.recordBytes() > 0);
        }
        // After the clock was read: a later pause cannot make a stamp too new.
        context.pauses().look();
        List<Input.Tap> late = new ArrayList<>();
        if (mailbox.drainTaps(input -> takeTap(input, late), settings.turnTaps()) > 0) {
            pace.tookTaps();
        }
        if (!late.isEmpty()) {
            context.replies().fail(late, "the node stood still, and how long this tap has waited is not known");
        }
    }

    private void takeTap(ShardInput input, List<Input.Tap> late) {
        PendingTap tap = (PendingTap) input.input();
        if (context.pauses().isAgeKnown(tap)) {
            driver.take(input.shard(), tap);
        } else {
            late.add(tap);
        }
    }

    private void take(ShardInput input) {
        driver.take(input.shard(), input.input());
    }

    private void step(Generation generation, Now now) {
        CommittedStep step = driver.step(now, (commits, outcomes) -> commit(generation, now, commits, outcomes));
        backlog.acquireUninterruptibly();
        context.sync().take(generation, step, backlog::release);
    }

    /** Writes the changes of all shards and the receipts of their taps, atomically. */
    private boolean commit(Generation generation, Now now, List<Commit> commits, List<Outcome> outcomes) {
        List<Receipt> receipts = new ArrayList<>();
        int taps = 0;
        for (Outcome outcome : outcomes) {
            taps += outcome.replies().size();
            for (Outcome.Reply reply : outcome.replies()) {
                Receipt.of(((PendingTap) reply.tap()).request(), reply.result(), context.spread())
                        .ifPresent(receipts::add);
            }
        }
        if (commits.isEmpty() && receipts.isEmpty()) {
            return false;
        }
        long begun = System.nanoTime();
        generation.store().commit(commits, receipts, TimeUnit.MICROSECONDS.toMillis(now.wallMicros()));
        context.counters().turns.committed(System.nanoTime() - begun, taps);
        context.counters().commits.increment();
        return true;
    }

    /** Fails the taps of a step, because the generation has failed. */
    private void abandon(Generation generation) {
        context.replies().fail(driver.abandon(), generation.failure().reason());
        left = generation;
    }

    private void failLeftovers() {
        // The mailbox allows only one consumer at a time.
        synchronized (this) {
            List<Input.Tap> taps = new ArrayList<>();
            mailbox.drainTaps(input -> taps.add((Input.Tap) input.input()), Integer.MAX_VALUE);
            context.replies().fail(taps, "the node stops");
        }
    }
}
