package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.replication.driver.CommittedStep;
import dev.likewise.replication.driver.Effects;
import dev.likewise.replication.driver.Effects.ShardSend;
import dev.likewise.replication.driver.ReplicaDriver;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import dev.likewise.simulations.sim.Crashes.Point;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Stands in for the writer threads and the sync thread of one process. The production {@link ReplicaDriver} makes the
 * steps, and the production {@link CommittedStep} syncs them and orders their effects. This class decides only when
 * that happens in virtual time, which inputs share a step, and where the process crashes or its store fails.
 */
final class StepScheduler implements Effects {

    private record ShardInput(int shard, Input input, long putAt) {}

    private final World world;
    private final SimProcess process;
    private final List<Writer> writers = new ArrayList<>();
    private final Set<Integer> made = new HashSet<>();
    private final ArrayDeque<CommittedStep> waiting = new ArrayDeque<>();

    /** The outcomes of the current release. The region needs them whole, also those without replies. */
    private final List<Outcome> published = new ArrayList<>();

    private List<CommittedStep> underWay = List.of();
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

    /** Makes all replicas from what the store holds, which must be durable. */
    void load(MemberTable members, Consumer<ShardView> views) {
        process.node.receipts.reload(process.node.store());
        world.regionLaws.synced(process.node);
        writers.forEach(writer -> writer.driver.load(process.node.store(), members, views));
    }

    private Stepper replica(int shard, MemberTable members, ShardReader store) {
        world.judge.members(process.node, shard, members);
        Stepper replica = world.mutation.replica(
                world.plan.replicas(), process.node.id, shard, members, store, process.node.beginning());

        return new Judged(shard, replica, !made.add(shard), members);
    }

    /** A replica whose steps are judged first, and then changed by the mutation under test. */
    private final class Judged implements Stepper {
        private final int shard;
        private final Stepper replica;
        private boolean madeAgain;
        private MemberTable members;

        private Judged(int shard, Stepper replica, boolean madeAgain, MemberTable members) {
            this.shard = shard;
            this.replica = replica;
            this.madeAgain = madeAgain;
            this.members = members;
        }

        @Override
        public ShardView view() {
            return replica.view();
        }

        @Override
        public Outcome step(Now now, List<Input> all) {
            List<Input> inputs = madeAgain ? world.mutation.firstInputs(all) : List.copyOf(all);
            madeAgain = false;
            Outcome outcome = replica.step(now, inputs);
            world.judge.stepped(process.node, shard, now, inputs, outcome);
            boolean knowsSibling = members.hasSiblingOf(process.node.id);
            for (Input input : inputs) {
                if (input instanceof Input.Members heard) {
                    members = heard.table();
                    knowsSibling &= members.hasSiblingOf(process.node.id);
                }
            }
            world.regionLaws.stepped(process.node, now, outcome, knowsSibling);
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

    /** Plans a step of each writer, after the store has recovered. */
    void resume() {
        writers.forEach(Writer::planStep);
    }

    /** The inputs that wait for one driver. Chance decides how taps and other inputs interleave. */
    final class Writer {
        private final ReplicaDriver driver;
        private final ArrayDeque<ShardInput> taps = new ArrayDeque<>();
        private final ArrayDeque<ShardInput> others = new ArrayDeque<>();
        private boolean planned;

        private Writer(List<Integer> shards) {
            driver = new ReplicaDriver(shards, StepScheduler.this::replica);
        }

        void put(int shard, Input input) {
            (input instanceof Input.Tap ? taps : others).addLast(new ShardInput(shard, input, world.time.now()));
            planStep();
        }

        int waiting() {
            return taps.size() + others.size();
        }

        private boolean isIdle() {
            return waiting() == 0 && driver.isIdle() && !driver.isUnfinished();
        }

        /** Plans the next step, unless one is planned. */
        private void planStep() {
            if (!planned) {
                planned = true;
                process.after(process.random.below(world.plan.driver().stepMaxMicros()), this::run);
            }
        }

        /** Gives the driver some of the waiting inputs, and lets it step. */
        private void run() {
            planned = false;
            driver.proceed();
            take();
            if (!process.storeWorks()) {
                driver.abandon().forEach(tap -> process.fail(tap, Attempt.State.NOT_TAKEN));
            } else if (!driver.isIdle()) {
                step();
            }
            if (process.isAlive() && !isIdle()) {
                planStep();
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
                driver.take(next.shard(), next.input());
            }
        }

        private void step() {
            try {
                CommittedStep step = driver.step(process.node.clock.now(), this::commit);
                if (process.isAlive()) {
                    step.outcomes().forEach(process.node.receipts::commit);
                }
                if (process.isAlive() && !crashes(Point.AFTER_COMMIT, step.outcomes())) {
                    awaitSync(step);
                }
            } catch (StoreException e) {
                driver.abandon().forEach(tap -> process.fail(tap, Attempt.State.UNKNOWN));
                process.storeFailed(false, e);
            }
        }

        private boolean commit(List<Commit> commits, List<Outcome> outcomes) {
            if (crashes(Point.BEFORE_COMMIT, outcomes) || commits.isEmpty()) {
                return false;
            }
            try {
                process.node.faults.arm(true);
                process.node.store().commit(commits);
            } finally {
                process.node.faults.arm(false);
            }
            outcomes.forEach(outcome -> world.judge.committed(process.node, outcome));
            return true;
        }
    }

    // ---- when syncs and effects happen ----

    /** A step that is committed during a sync waits for the next sync. */
    private void awaitSync(CommittedStep step) {
        List<Outcome> left = step.outcomes().stream()
                .map(outcome -> world.mutation.releasedEarly(outcome, this::releaseEarly))
                .toList();
        waiting.addLast(new CommittedStep(left, step.written()));
        if (!busy) {
            busy = true;
            plan(process.random.below(1_000), this::beginSync);
        }
    }

    private void plan(long micros, Runnable action) {
        int mine = generation;
        process.after(micros, () -> {
            if (mine == generation) {
                action.run();
            }
        });
    }

    /** The sync covers all earlier commits. Chance decides whether it covers later ones too. */
    private void beginSync() {
        underWay = List.copyOf(waiting);
        waiting.clear();
        syncedEarly = process.random.coin();
        if (!crashes(Point.BEFORE_SYNC, outcomes(underWay)) && (!syncedEarly || sync(underWay))) {
            plan(process.random.below(world.plan.driver().syncMaxMicros()), this::endSync);
        }
    }

    private void endSync() {
        if ((syncedEarly || sync(underWay)) && !crashes(Point.AFTER_SYNC, outcomes(underWay))) {
            List<CommittedStep> durable = underWay;
            underWay = List.of();
            CommittedStep.release(durable, this);
            busy = !waiting.isEmpty();
            if (busy) {
                plan(process.random.below(1_000), this::beginSync);
            }
        }
    }

    private static List<Outcome> outcomes(List<CommittedStep> steps) {
        return steps.stream().flatMap(step -> step.outcomes().stream()).toList();
    }

    private boolean crashes(Point point, List<Outcome> outcomes) {
        return world.crashes.isHere(process.node, point, outcomes);
    }

    private boolean sync(List<CommittedStep> steps) {
        try {
            process.node.faults.arm(true);
            if (CommittedStep.sync(steps, process.node.store())) {
                world.judge.synced(process.node);
                world.regionLaws.synced(process.node);
            }
            return true;
        } catch (StoreException e) {
            process.storeFailed(true, e);
            return false;
        } finally {
            process.node.faults.arm(false);
        }
    }

    private void releaseEarly(Outcome outcome) {
        CommittedStep.release(List.of(new CommittedStep(List.of(outcome), false)), this);
    }

    @Override
    public void publish(Outcome outcome) {
        if (process.isAlive()) {
            world.judge.released(process.node, outcome);
            world.regionLaws.released(process, outcome);
            published.add(outcome);
            outcome.faults().forEach(process::blamed);
            process.publish(outcome.view());
            crashes(Point.BETWEEN_EFFECTS, List.of(outcome));
        }
    }

    @Override
    public void answer(List<Outcome.Reply> replies) {
        if (process.isAlive()) {
            published.forEach(process::answer);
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

    // ---- failures and the orderly stop ----

    boolean isIdle() {
        return waiting.isEmpty() && underWay.isEmpty() && writers.stream().allMatch(Writer::isIdle);
    }

    /** Drops all waiting steps without their effects. Their taps may have been written. */
    void abandon() {
        drain().forEach(step -> step.taps().forEach(tap -> process.fail(tap, Attempt.State.UNKNOWN)));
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
        List<CommittedStep> all = new ArrayList<>(underWay);
        all.addAll(waiting);
        underWay = List.of();
        waiting.clear();
        busy = false;
        generation++;
        return all;
    }
}
