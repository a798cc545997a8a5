package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.runtime.engine.Lifecycle.Phase;
import dev.likewise.node.runtime.engine.StoreRecovery.Generation;
import dev.likewise.replication.driver.CommittedStep;
import dev.likewise.replication.driver.Effects;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jctools.queues.MessagePassingQueue;
import org.jctools.queues.varhandle.MpscUnboundedVarHandleArrayQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes steps durable. A writer that calls {@link #syncAndRelease} syncs the store once for the submitted steps of all
 * writers, and then releases their effects in this order: it publishes the counts, completes the writes and sends the
 * messages to peers. Only one writer does so at a time, and steps that arrive meanwhile share the next sync.
 *
 * <p>There is no thread of its own, because waking one costs about as much as a sync on a fast disk. The queue needs no
 * bound, because each {@link Writer} limits how many of its steps may be waiting. Thread-safe.
 */
final class GroupCommit implements Effects {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);
    private static final int CHUNK_SIZE = 128;

    /** A committed step that is waiting for a sync; see {@link #submit}. */
    private record QueuedStep(Generation generation, long commitNumber, CommittedStep step) {}

    private final ShardViews views;
    private final EngineCounters counters;
    private final OwnedRange ownedRange;
    private final Lifecycle lifecycle;
    private final List<EngineListener> listeners;
    private final MessagePassingQueue<QueuedStep> queue = new MpscUnboundedVarHandleArrayQueue<>(CHUNK_SIZE);
    private final List<QueuedStep> batch = new ArrayList<>();
    private volatile CountWatch watch = CountWatch.NONE;

    GroupCommit(
            ShardViews views,
            EngineCounters counters,
            OwnedRange ownedRange,
            Lifecycle lifecycle,
            List<EngineListener> listeners) {
        this.views = views;
        this.counters = counters;
        this.ownedRange = ownedRange;
        this.lifecycle = lifecycle;
        this.listeners = listeners;
    }

    /** Sets the listener that is notified of changed counts. */
    void watch(CountWatch newWatch) {
        watch = newWatch;
    }

    CountWatch watch() {
        return watch;
    }

    /** Records the duration of a writer's commit. */
    void recordCommit(long nanos, int writes) {
        counters.commits.increment();
        listeners.forEach(listener -> listener.committed(nanos, writes));
    }

    /**
     * Queues a step whose commit has returned. May be called on any thread, and never blocks.
     *
     * @param commitNumber the number of the writer's last commit
     */
    void submit(Generation generation, long commitNumber, CommittedStep step) {
        queue.offer(new QueuedStep(generation, commitNumber, step));
    }

    /** Blocks until the effects of all steps that were submitted before the call are released or discarded. */
    synchronized void syncAndRelease() {
        queue.drain(batch::add);
        if (batch.isEmpty()) {
            return;
        }
        Generation first = batch.get(0).generation();
        List<CommittedStep> steps = batch.stream().map(QueuedStep::step).toList();
        try {
            if (batch.stream().anyMatch(queued -> queued.generation() != first)) {
                // Cannot happen, because a recovery begins a new generation only after all writers have left this one.
                throw new IllegalStateException(
                        "invariant broken: two generations in one sync, of which the first is " + first.number());
            }
            if (makeDurable(first, steps)) {
                reportCommits();
                CommittedStep.release(steps, this);
                runAfterCompletion(this::checkInitialSync);
            } else {
                abandon(first, steps);
            }
        } catch (RuntimeException | Error e) {
            first.fail(Generation.Cause.BROKEN, e);
            abandon(first, steps);
        } finally {
            batch.clear();
        }
    }

    /** The initial sync is complete once each shard has merged its first snapshot, or learned that no peer has one. */
    void checkInitialSync() {
        if (lifecycle.isPending(Phase.JOINING) && views.complete() && !views.isAnyPending()) {
            listeners.forEach(EngineListener::onInitialSyncComplete);
            LOG.info("Initial sync complete");
            lifecycle.complete(Phase.JOINING);
        }
    }

    private void reportCommits() {
        for (QueuedStep queued : batch) {
            for (StepOutcome outcome : queued.step().outcomes()) {
                if (outcome.commit().isPresent()) {
                    Commit commit = outcome.commit().get();
                    listeners.forEach(listener -> listener.commitDurable(queued.commitNumber(), commit, watch));
                }
            }
        }
    }

    /**
     * Syncs the store if the steps need it, and returns whether they are durable. Never syncs a failed generation,
     * because a sync after a failed write can turn a transient fault into a permanent one.
     */
    private boolean makeDurable(Generation stepGeneration, List<CommittedStep> steps) {
        if (stepGeneration.failed()) {
            return false;
        }
        long startNanos = System.nanoTime();
        try {
            if (CommittedStep.sync(steps, stepGeneration.store())) {
                long nanos = System.nanoTime() - startNanos;
                listeners.forEach(listener -> listener.synced(nanos));
                counters.syncs.increment();
            }
            return true;
        } catch (RuntimeException e) {
            stepGeneration.fail(Generation.Cause.SYNC, e);
            return false;
        }
    }

    /** Discards the effects of steps and fails their writes. */
    private void abandon(Generation stepGeneration, List<CommittedStep> steps) {
        List<Input.LocalWrite> writes = new ArrayList<>();
        steps.forEach(step -> writes.addAll(step.writes()));
        fail(writes, stepGeneration.failure().forClients());
    }

    @Override
    public void publish(StepOutcome outcome) {
        batch.get(0).generation().counts().publish(outcome);
        if (outcome.recount()) {
            watch.changedAll();
        }
        outcome.commit().ifPresent(commit -> commit.registers().forEach(this::notifyRegisterChange));
        outcome.counts().keySet().forEach(watch::changed);
        outcome.laneEntries().keySet().forEach(watch::changed);
        views.publish(outcome.view());
        counters.recordStep(outcome);
        listeners.forEach(listener -> listener.stepDurable(outcome));
    }

    private void notifyRegisterChange(RegisterWrite register) {
        if (!ownedRange.current().contains(register.key())) {
            // When a split drops the other half's likes, their users must not be notified of an unlike.
            return;
        }
        LwwRegister before = register.before().register();
        LwwRegister after = register.after().register();
        watch.replaced(register.key(), before, after);
        // A new kind also matters: rankings need a comment's status, and a user's other devices need the reaction.
        if (after.present() != before.present() || after.kind() != before.kind()) {
            watch.changed(register.key(), after.present());
        }
    }

    @Override
    public void respond(List<StepOutcome.WriteReply> responses) {
        responses.forEach(reply -> ((PendingWrite) reply.write()).markDurable());
        List<StepOutcome> outcomes = new ArrayList<>();
        batch.forEach(queued -> outcomes.addAll(queued.step().outcomes()));
        for (EngineListener listener : listeners) {
            if (listener.holdResponses(outcomes)) {
                return;
            }
        }
        respond(responses, Durability.NODE);
    }

    /** Completes durable writes. May be called on any thread. */
    void respond(List<StepOutcome.WriteReply> responses, Durability durability) {
        dispatch(
                responses,
                StepOutcome.WriteReply::write,
                reply -> ((PendingWrite) reply.write()).complete(reply.result(), durability));
        counters.writesDurable.add(durability, responses.size());
    }

    /** Fails writes, whose outcome is then unknown to their clients. May be called on any thread. */
    void fail(Collection<Input.LocalWrite> writes, String reason) {
        fail(writes, WriteErrors.outcomeUnknown(reason));
    }

    void fail(Collection<Input.LocalWrite> writes, ServiceException problem) {
        dispatch(writes, write -> write, tap -> ((PendingWrite) tap).fail(problem));
        counters.writesFailed.add(writes.size());
    }

    /**
     * Runs the completions in order, as one task per executor, because waking an event loop costs more than a
     * completion.
     */
    private static <T> void dispatch(
            Collection<T> items, Function<T, Input.LocalWrite> writeOf, Consumer<T> completion) {
        IdentityHashMap<Executor, List<T>> groups = new IdentityHashMap<>();
        for (T item : items) {
            PendingWrite write = (PendingWrite) writeOf.apply(item);
            groups.computeIfAbsent(write.executor(), executor -> new ArrayList<>())
                    .add(item);
        }
        groups.forEach((executor, group) -> {
            try {
                executor.execute(() -> completeEach(group, completion));
            } catch (RejectedExecutionException e) {
                LOG.debug("Dropped {} write completions because their event loop has stopped", group.size());
            }
        });
    }

    private static <T> void completeEach(List<T> group, Consumer<T> completion) {
        for (T item : group) {
            try {
                completion.accept(item);
            } catch (RuntimeException e) {
                LOG.error("The completion handler of a write failed; continuing with the others", e);
            }
        }
    }

    @Override
    public void send(List<ShardSend> sends) {
        runAfterCompletion(() -> listeners.forEach(listener -> listener.send(sends)));
    }

    /**
     * Runs work that follows the completion of the writes. They are already acknowledged, so an error here does not
     * fail the generation.
     */
    private static void runAfterCompletion(Runnable effect) {
        try {
            effect.run();
        } catch (RuntimeException e) {
            LOG.error("Failed to pass messages to the links; they will be retransmitted", e);
        }
    }
}
