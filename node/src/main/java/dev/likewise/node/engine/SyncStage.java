package dev.likewise.node.engine;

import dev.likewise.crdt.Register;
import dev.likewise.crdt.Relation;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.engine.StoreRecovery.Generation;
import dev.likewise.node.security.SafeLog;
import dev.likewise.replication.driver.CommittedStep;
import dev.likewise.replication.driver.Effects;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.store.Commit.RegisterWrite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jctools.queues.MessagePassingQueue;
import org.jctools.queues.varhandle.MpscUnboundedVarHandleArrayQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that makes steps durable. It takes all waiting steps, syncs the store once, and releases their effects:
 * counts are published, taps are answered, messages leave. Steps that arrive meanwhile share the next sync. The writers
 * bound the queue.
 */
final class SyncStage implements Runnable, Effects {
    private static final Logger LOG = LoggerFactory.getLogger(SyncStage.class);
    private static final int CHUNK = 128;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A step, its generation, and a callback for when the step's effects were released or dropped. */
    private record Waiting(Generation generation, long number, CommittedStep step, Runnable released) {}

    private final PublishedCounts counts;
    private final ShardViews views;
    private final EngineCounters counters;
    private final CellFence fence;
    private final Consumer<Outcome> durable;
    private final Consumer<List<ShardSend>> links;
    private final Wakeup wakeup = new Wakeup();
    private final MessagePassingQueue<Waiting> queue = new MpscUnboundedVarHandleArrayQueue<>(CHUNK);
    private final AtomicLong outstanding = new AtomicLong();
    private final List<Waiting> batch = new ArrayList<>();
    private volatile CountWatch watch = CountWatch.NONE;
    private volatile Optional<Engine.CommitWatch> commitWatch = Optional.empty();
    private volatile Predicate<List<Outcome>> holder = outcomes -> false;
    private volatile boolean stopping;
    private int generation;

    /**
     * Both callbacks run on this stage's thread and must not block.
     *
     * @param durable takes a shard's outcome after its counts are published, and before its taps are answered
     * @param links takes messages for peers
     */
    SyncStage(
            PublishedCounts counts,
            ShardViews views,
            EngineCounters counters,
            CellFence fence,
            Consumer<Outcome> durable,
            Consumer<List<ShardSend>> links) {
        this.counts = counts;
        this.views = views;
        this.counters = counters;
        this.fence = fence;
        this.durable = durable;
        this.links = links;
    }

    /** Sets the listener for changed counts. */
    void watch(CountWatch by) {
        watch = by;
    }

    /** See {@link Engine#holdAnswersIn}. */
    void holdAnswersIn(Predicate<List<Outcome>> by) {
        holder = by;
    }

    void watchCommits(Engine.CommitWatch by) {
        commitWatch = Optional.of(by);
    }

    Optional<Engine.CommitWatch> commitWatch() {
        return commitWatch;
    }

    CountWatch watch() {
        return watch;
    }

    /**
     * Takes a step whose commit has returned. Any thread; never blocks.
     *
     * @param number of the writer's last commit
     * @param released called when the step's effects were released or dropped
     */
    void take(Generation of, long number, CommittedStep step, Runnable released) {
        outstanding.incrementAndGet();
        queue.offer(new Waiting(of, number, step, released));
        wakeup.ring();
    }

    /** Whether no step waits or is under way. */
    boolean isDrained() {
        return outstanding.get() == 0;
    }

    /** Ends the thread when the queue is empty. No step may come after this call. */
    void stop() {
        stopping = true;
        wakeup.ring();
    }

    @Override
    public void run() {
        while (!stopping || !queue.isEmpty()) {
            queue.drain(batch::add);
            if (batch.isEmpty()) {
                wakeup.await(IDLE_NANOS, () -> queue.isEmpty() && !stopping);
            } else {
                process();
            }
        }
    }

    private void process() {
        Generation first = batch.get(0).generation();
        List<CommittedStep> steps = batch.stream().map(Waiting::step).toList();
        try {
            if (batch.stream().anyMatch(waiting -> waiting.generation() != first)) {
                // A recovery begins a generation only when this queue is empty.
                throw new IllegalStateException(
                        "invariant broken: two generations in one sync, the first " + first.number());
            }
            if (isDurable(first, steps)) {
                generation = first.number();
                commitWatch.ifPresent(this::tellCommits);
                CommittedStep.release(steps, this);
                afterwards(views::checkJoined);
            } else {
                abandon(first, steps);
            }
        } catch (RuntimeException | Error e) {
            first.fail(Generation.Cause.BROKEN, e);
            abandon(first, steps);
        } finally {
            batch.forEach(waiting -> waiting.released().run());
            outstanding.addAndGet(-batch.size());
            batch.clear();
        }
    }

    private void tellCommits(Engine.CommitWatch told) {
        for (Waiting waiting : batch) {
            for (Outcome outcome : waiting.step().outcomes()) {
                outcome.commit().ifPresent(commit -> told.durable(waiting.number(), commit, watch));
            }
        }
    }

    /**
     * Makes steps durable. Never syncs a failed generation: after a failed write, a sync can make a fault permanent
     * that would heal by itself.
     */
    private boolean isDurable(Generation of, List<CommittedStep> steps) {
        if (of.failed()) {
            return false;
        }
        long begun = System.nanoTime();
        try {
            if (CommittedStep.sync(steps, of.store())) {
                counters.observer.synced(System.nanoTime() - begun);
                counters.syncs.increment();
            }
            return true;
        } catch (RuntimeException e) {
            of.fail(Generation.Cause.SYNC, e);
            return false;
        }
    }

    /** Drops the effects of steps, and fails their taps. */
    private void abandon(Generation of, List<CommittedStep> steps) {
        List<Input.Tap> taps = new ArrayList<>();
        steps.forEach(step -> taps.addAll(step.taps()));
        fail(taps, of.failure().reason());
    }

    @Override
    public void publish(Outcome outcome) {
        int shard = outcome.view().shard();
        if (outcome.recount()) {
            counts.forget(shard);
        }
        outcome.counts().forEach((subject, columns) -> counts.publish(generation, shard, subject, columns));
        // This comes second: the counts above include the early columns that are removed here.
        outcome.ahead().forEach((subject, columns) -> counts.publishEarly(generation, shard, subject, columns));
        if (outcome.recount()) {
            watch.changedAll();
        }
        outcome.commit().ifPresent(commit -> commit.registers().forEach(this::tellOwner));
        outcome.counts().keySet().forEach(watch::changed);
        outcome.ahead().keySet().forEach(watch::changed);
        views.publish(outcome.view());
        durable.accept(outcome);
    }

    private void tellOwner(RegisterWrite register) {
        if (!fence.range().has(register.key())) {
            // A cell that drops the other half's likes must not tell their users of an unlike.
            return;
        }
        Register before = register.before().register();
        Register after = register.after().register();
        int relation = register.key().subject().relation();
        if (relation == Relation.COMMENT_SETTINGS) {
            // New settings move no column, but they decide which reactions a post shows.
            watch.changed(register.key().subject());
        }
        // Rankings need a comment's new status, and a user's other devices need the new reaction.
        if (after.present() != before.present() || after.kind() != before.kind()) {
            watch.changed(register.key(), after.present());
        }
    }

    @Override
    public void answer(List<Outcome.Reply> answers) {
        List<Outcome> outcomes = new ArrayList<>();
        batch.forEach(waiting -> outcomes.addAll(waiting.step().outcomes()));
        if (!holder.test(outcomes)) {
            answer(answers, Durability.NODE);
        }
    }

    /** Completes durable taps. Any thread. */
    void answer(List<Outcome.Reply> answers, Durability durability) {
        callBack(answers, Outcome.Reply::tap, reply -> ((PendingTap) reply.tap()).complete(reply.result(), durability));
        (durability == Durability.REGION ? counters.tapsInRegion : counters.tapsOnNode).add(answers.size());
    }

    /** Tells taps that they may or may not be durable, and why. Any thread. */
    void fail(Collection<Input.Tap> taps, String reason) {
        callBack(taps, tap -> tap, tap -> ((PendingTap) tap).fail(reason));
        counters.tapsFailed.add(taps.size());
    }

    /** Gives each executor one task with all its answers, in order: waking an event loop costs more than an answer. */
    private static <T> void callBack(Collection<T> items, Function<T, Input.Tap> tapOf, Consumer<T> answer) {
        IdentityHashMap<Executor, List<T>> groups = new IdentityHashMap<>();
        for (T item : items) {
            PendingTap tap = (PendingTap) tapOf.apply(item);
            groups.computeIfAbsent(tap.executor(), executor -> new ArrayList<>())
                    .add(item);
        }
        groups.forEach((executor, group) -> {
            try {
                executor.execute(() -> answerEach(group, answer));
            } catch (RejectedExecutionException e) {
                LOG.debug("Dropped {} answers, because their event loop has stopped", group.size());
            }
        });
    }

    private static <T> void answerEach(List<T> group, Consumer<T> answer) {
        for (T item : group) {
            try {
                answer.accept(item);
            } catch (RuntimeException e) {
                SafeLog.error(LOG, "An answer to a tap failed; the others go on", e);
            }
        }
    }

    @Override
    public void send(List<ShardSend> sends) {
        afterwards(() -> links.accept(sends));
    }

    /** Runs work that follows the answers. The answers are already sent, so an error here does not stop the node. */
    private static void afterwards(Runnable effect) {
        try {
            effect.run();
        } catch (RuntimeException e) {
            LOG.error("Handing messages to the links failed; they count as lost and will be sent again", e);
        }
    }
}
