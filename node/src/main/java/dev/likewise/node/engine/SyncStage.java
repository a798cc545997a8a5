package dev.likewise.node.engine;

import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.replication.driver.CommittedStep;
import dev.likewise.replication.driver.Effects;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.store.Commit.RegisterWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jctools.queues.MessagePassingQueue;
import org.jctools.queues.varhandle.MpscUnboundedVarHandleArrayQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that makes steps durable. It takes all waiting steps, syncs the store once, and releases their effects: counts are
 * published, taps are answered, messages leave. Steps that arrive meanwhile share the next sync. The writers bound the queue.
 */
final class SyncStage implements Runnable, Effects {
    private static final Logger LOG = LoggerFactory.getLogger(SyncStage.class);
    private static final int CHUNK = 128;
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Takes what leaves the engine. Called by the sync stage, so it must not block. */
    interface Listener {
        /** A shard's step is durable and its counts are published; its taps are not answered yet. */
        void durable(Outcome outcome);

        void send(List<ShardSend> sends);
    }

    /** A step, its generation, and a callback for when the step's effects were released or dropped. */
    private record Waiting(Generation generation, CommittedStep step, Runnable released) {}

    private final PublishedCounts counts;
    private final ShardViews views;
    private final Replies replies;
    private final EngineCounters counters;
    private final Listener listener;
    private final Wakeup wakeup = new Wakeup();
    private final MessagePassingQueue<Waiting> queue = new MpscUnboundedVarHandleArrayQueue<>(CHUNK);
    private final AtomicLong outstanding = new AtomicLong();
    private final List<Waiting> batch = new ArrayList<>();
    private volatile CountWatch watch = CountWatch.NONE;
    private volatile boolean stopping;
    private int generation;

    SyncStage(
            PublishedCounts counts, ShardViews views, Replies replies, EngineCounters counters, Listener listener) {
        this.counts = counts;
        this.views = views;
        this.replies = replies;
        this.counters = counters;
        this.listener = listener;
    }

    /** Sets who is told of changed counts. */
    void watch(CountWatch by) {
        watch = by;
    }

    CountWatch watch() {
        return watch;
    }

    /**
     * Takes a step whose commit has returned. Any thread; never blocks.
     *
     * @param released called when the step's effects were released or dropped
     */
    void take(Generation of, CommittedStep step, Runnable released) {
        outstanding.incrementAndGet();
        queue.offer(new Waiting(of, step, released));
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

    /**
     * Makes steps durable. Never syncs a failed generation: after a failed write, a sync can make a fault permanent that would
     * heal by itself.
     */
    private boolean isDurable(Generation of, List<CommittedStep> steps) {
        if (of.failed()) {
            return false;
        }
        long begun = System.nanoTime();
        try {
            if (CommittedStep.sync(steps, of.store())) {
                counters.turns.synced(System.nanoTime() - begun);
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
        replies.fail(taps, of.failure().reason());
    }

    @Override
    public void publish(Outcome outcome) {
        int shard = outcome.view().shard();
        if (outcome.recount()) {
            counts.forget(shard);
        }
        outcome.counts().forEach((subject, columns) -> counts.publish(generation, shard, subject, columns));
        // After the counts, which include the early columns that are removed here.
        outcome.ahead().forEach((subject, columns) -> counts.publishEarly(generation, shard, subject, columns));
        if (outcome.recount()) {
            watch.changedAll();
        }
        outcome.commit().ifPresent(commit -> commit.registers().forEach(this::tellOwner));
        outcome.counts().keySet().forEach(watch::changed);
        outcome.ahead().keySet().forEach(watch::changed);
        views.publish(outcome.view());
        listener.durable(outcome);
    }

    private void tellOwner(RegisterWrite register) {
        boolean present = register.after().register().present();
        if (present != register.before().register().present()) {
            watch.changed(register.key(), present);
        }
    }

    @Override
    public void answer(List<Outcome.Reply> answers) {
        replies.complete(answers);
    }

    @Override
    public void send(List<ShardSend> sends) {
        afterwards(() -> listener.send(sends));
    }

    /** Runs what follows the answers. It cannot take them back, so an error here does not stop the node. */
    private static void afterwards(Runnable effect) {
        try {
            effect.run();
        } catch (RuntimeException e) {
            LOG.error("Handing messages to the links failed; they count as lost and will be sent again", e);
        }
    }
}
