package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.replication.driver.CommittedStep;
import dev.likewise.replication.driver.Effects;
import dev.likewise.replication.driver.Effects.ShardSend;
import dev.likewise.replication.driver.ReplicaDriver;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import dev.likewise.simulations.sim.CrashInjector.Point;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Replaces the writer threads of one process. The production {@link ReplicaDriver} runs the steps, and the production
 * {@link CommittedStep} syncs them and orders their effects. This class decides only when that happens in virtual time,
 * which inputs share a step, and where the process crashes or its store fails.
 */
final class StepScheduler implements Effects {

    private record ShardInput(int shard, Input input, long putAt) {}

    private final World world;
    private final SimProcess process;
    private final List<Writer> writers = new ArrayList<>();
    private final Set<Integer> created = new HashSet<>();
    private final ArrayDeque<CommittedStep> waiting = new ArrayDeque<>();

    /** The outcomes that are being released. The region needs all of them, including those without replies. */
    private final List<StepOutcome> published = new ArrayList<>();

    private List<CommittedStep> syncing = List.of();
    private boolean busy;
    private boolean syncedEarly;
    private int generation;

    StepScheduler(World world, SimProcess process) {
        this.world = world;
        this.process = process;
        List<Integer> shards = IntStream.range(0, world.shards()).boxed().toList();
        if (world.plan.driver().oneWriter()) {
            writers.add(new Writer(shards));
        } else {
            shards.forEach(shard -> writers.add(new Writer(List.of(shard))));
        }
    }

    /** Creates all replicas from the contents of the store, which must be durable. */
    void load(MemberTable members, Consumer<ShardView> views) {
        process.node.idempotencyRecords.reload(process.node.store());
        world.regionInvariants.synced(process.node);
        world.durabilityInvariants.synced(process.node);
        writers.forEach(writer -> writer.driver.load(process.node.store(), members, views));
    }

    private Stepper replica(int shard, MemberTable members, ShardReader store) {
        world.checker.members(process.node, shard, members);
        Stepper replica = world.mutation.replica(
                world.plan.replicas(), process.node.id, shard, members, store, process.node.beginning());

        return new CheckedReplica(shard, replica, !created.add(shard), members);
    }

    /** A replica whose steps are first checked and then modified by the mutation under test. */
    private final class CheckedReplica implements Stepper {
        private final int shard;
        private final Stepper replica;
        private boolean recreated;
        private MemberTable members;

        private CheckedReplica(int shard, Stepper replica, boolean recreated, MemberTable members) {
            this.shard = shard;
            this.replica = replica;
            this.recreated = recreated;
            this.members = members;
        }

        @Override
        public boolean hasOnlyUpkeep() {
            return replica.hasOnlyUpkeep();
        }

        @Override
        public ShardView view() {
            return replica.view();
        }

        @Override
        public StepOutcome step(Now now, List<Input> all) {
            List<Input> inputs = recreated ? world.mutation.firstInputs(all) : List.copyOf(all);
            recreated = false;
            StepOutcome outcome = replica.step(now, inputs);
            world.checker.stepped(process.node, shard, now, inputs, outcome);
            boolean knowsSibling = members.hasSiblingOf(process.node.id);
            for (Input input : inputs) {
                if (input instanceof Input.MembersUpdate update) {
                    members = update.table();
                    knowsSibling &= members.hasSiblingOf(process.node.id);
                }
            }
            world.regionInvariants.stepped(process.node, now, outcome, knowsSibling);
            world.durabilityInvariants.stepped(outcome);
            return world.mutation.outcome(outcome, process.node.id);
        }

        @Override
        public void close() {
            replica.close();
        }
    }

    // ---- when steps happen ----

    Writer writerOf(int shard) {
        return writers.get(world.plan.driver().oneWriter() ? 0 : shard);
    }

    /** Schedules a step of each writer after the store has recovered. */
    void resume() {
        writers.forEach(Writer::scheduleStep);
    }

    /** The input queue of one driver. Taps and other inputs are interleaved at random. */
    final class Writer {
        private final ReplicaDriver driver;
        private final ArrayDeque<ShardInput> taps = new ArrayDeque<>();
        private final ArrayDeque<ShardInput> others = new ArrayDeque<>();
        private boolean scheduled;

        private Writer(List<Integer> shards) {
            driver = new ReplicaDriver(shards, StepScheduler.this::replica);
        }

        void put(int shard, Input input) {
            (input instanceof Input.LocalWrite ? taps : others).addLast(new ShardInput(shard, input, world.time.now()));
            scheduleStep();
        }

        int waiting() {
            return taps.size() + others.size();
        }

        private boolean isIdle() {
            return waiting() == 0 && driver.isIdle() && !driver.hasBackgroundWork() && !driver.hasUpkeep();
        }

        /** Schedules the next step, unless one is already scheduled. */
        private void scheduleStep() {
            if (!scheduled) {
                scheduled = true;
                process.after(process.random.below(world.plan.driver().stepMaxMicros()), this::run);
            }
        }

        /** Passes some of the queued inputs to the driver, and runs a step. */
        private void run() {
            scheduled = false;
            driver.scheduleBackgroundWork();
            driver.scheduleUpkeep();
            take();
            if (!process.storeHealthy()) {
                driver.abandon().forEach(tap -> process.fail(tap, Attempt.State.REJECTED));
            } else if (!driver.isIdle()) {
                step();
            }
            if (process.isAlive() && !isIdle()) {
                scheduleStep();
            }
        }

        private void take() {
            int most = process.random.between(1, world.plan.driver().batchMax());
            for (int i = 0; i < most && waiting() > 0; i++) {
                boolean tap = others.isEmpty() || (!taps.isEmpty() && process.random.coin());
                ShardInput next = (tap ? taps : others).removeFirst();
                if (next.input() instanceof Attempt attempt) {
                    long waited = world.time.now() - next.putAt() + attempt.forwardedMicros;
                    attempt.setWaited(waited > world.plan.regions().waitMicros() ? waited : 0);
                }
                driver.enqueue(next.shard(), next.input());
            }
        }

        private void step() {
            try {
                CommittedStep step = driver.step(process.node.clock.now(), this::commit);
                if (process.isAlive()) {
                    step.outcomes().forEach(process.node.idempotencyRecords::commit);
                }
                if (process.isAlive() && !crashes(Point.AFTER_COMMIT, step.outcomes())) {
                    awaitSync(step);
                }
            } catch (StoreException e) {
                driver.abandon().forEach(tap -> process.fail(tap, Attempt.State.UNKNOWN));
                process.storeFailed(false, e);
            }
        }

        private boolean commit(List<Commit> commits, List<StepOutcome> outcomes) {
            if (crashes(Point.BEFORE_COMMIT, outcomes) || commits.isEmpty()) {
                return false;
            }
            try {
                process.node.faults.arm(true);
                process.node.store().commit(commits);
            } finally {
                process.node.faults.arm(false);
            }
            outcomes.forEach(outcome -> world.checker.committed(process.node, outcome));
            return true;
        }
    }

    // ---- when syncs and effects happen ----

    /** A step that is committed during a sync waits for the next sync. */
    private void awaitSync(CommittedStep step) {
        List<StepOutcome> left = step.outcomes().stream()
                .map(outcome -> world.mutation.releasedEarly(outcome, this::releaseEarly))
                .toList();
        waiting.addLast(new CommittedStep(left, step.written()));
        if (!busy) {
            busy = true;
            schedule(process.random.below(1_000), this::beginSync);
        }
    }

    private void schedule(long micros, Runnable action) {
        int mine = generation;
        process.after(micros, () -> {
            if (mine == generation) {
                action.run();
            }
        });
    }

    /** Starts a sync, which covers all earlier commits and, at random, later ones too. */
    private void beginSync() {
        syncing = List.copyOf(waiting);
        waiting.clear();
        syncedEarly = process.random.coin();
        if (!crashes(Point.BEFORE_SYNC, outcomes(syncing)) && (!syncedEarly || sync(syncing))) {
            schedule(process.random.below(world.plan.driver().syncMaxMicros()), this::endSync);
        }
    }

    private void endSync() {
        if ((syncedEarly || sync(syncing)) && !crashes(Point.AFTER_SYNC, outcomes(syncing))) {
            List<CommittedStep> durable = syncing;
            syncing = List.of();
            CommittedStep.release(durable, this);
            busy = !waiting.isEmpty();
            if (busy) {
                schedule(process.random.below(1_000), this::beginSync);
            }
        }
    }

    /** Whether a count is in the store but is not published yet, because its step awaits a sync. */
    boolean hasUnpublishedCounts() {
        return Stream.concat(syncing.stream(), waiting.stream())
                .flatMap(step -> step.outcomes().stream())
                .anyMatch(outcome -> !outcome.counts().isEmpty());
    }

    private static List<StepOutcome> outcomes(List<CommittedStep> steps) {
        return steps.stream().flatMap(step -> step.outcomes().stream()).toList();
    }

    private boolean crashes(Point point, List<StepOutcome> outcomes) {
        return world.crashes.maybeCrash(process.node, point, outcomes);
    }

    private boolean sync(List<CommittedStep> steps) {
        try {
            process.node.faults.arm(true);
            if (CommittedStep.sync(steps, process.node.store())) {
                world.checker.synced(process.node);
                world.regionInvariants.synced(process.node);
                world.durabilityInvariants.synced(process.node);
            }
            return true;
        } catch (StoreException e) {
            process.storeFailed(true, e);
            return false;
        } finally {
            process.node.faults.arm(false);
        }
    }

    private void releaseEarly(StepOutcome outcome) {
        CommittedStep.release(List.of(new CommittedStep(List.of(outcome), false)), this);
    }

    @Override
    public void publish(StepOutcome outcome) {
        if (process.isAlive()) {
            world.checker.released(process.node, outcome);
            world.regionInvariants.released(process, outcome);
            world.durabilityInvariants.released(process, outcome);
            published.add(outcome);
            outcome.faults().forEach(process::handleFault);
            process.publish(outcome.view());
            crashes(Point.BETWEEN_EFFECTS, List.of(outcome));
        }
    }

    @Override
    public void respond(List<StepOutcome.WriteReply> replies) {
        if (process.isAlive()) {
            published.forEach(process::respond);
            published.clear();
            crashes(Point.BETWEEN_EFFECTS, List.of());
        }
    }

    @Override
    public void send(List<ShardSend> sends) {
        if (process.isAlive()) {
            sends.forEach(one -> process.send(one.shard(), one.send()));
        }
    }

    // ---- failures and graceful shutdown ----

    boolean isIdle() {
        return waiting.isEmpty() && syncing.isEmpty() && writers.stream().allMatch(Writer::isIdle);
    }

    /** Drops all waiting steps without their effects. Their taps may have been written. */
    void abandon() {
        drain().forEach(step -> step.writes().forEach(tap -> process.fail(tap, Attempt.State.UNKNOWN)));
    }

    /** Steps each writer once, then syncs and releases all steps without delay. */
    void finishNow() {
        for (Writer writer : writers) {
            if (process.isAlive()) {
                writer.run();
            }
        }
        if (process.isAlive()) {
            List<CommittedStep> all = drain();
            if (sync(all)) {
                CommittedStep.release(all, this);
            }
        }
    }

    private List<CommittedStep> drain() {
        List<CommittedStep> all = new ArrayList<>(syncing);
        all.addAll(waiting);
        syncing = List.of();
        waiting.clear();
        busy = false;
        generation++;
        return all;
    }
}
