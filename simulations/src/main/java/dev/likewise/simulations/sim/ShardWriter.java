package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.replication.driver.CommittedStep;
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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Runs a production {@link ReplicaDriver} on virtual time, and takes inputs in an order that chance decides. */
final class ShardWriter {
    /** A longer wait of a tap counts as its age. A node in production allows far more; here it happens often. */
    private static final long WAIT_MICROS = 1_000;

    private record ShardInput(int shard, Input input, long putAt) {}

    private final World world;
    private final SimProcess process;
    private final SyncStage sync;
    private final ReplicaDriver driver;
    private final ArrayDeque<ShardInput> taps = new ArrayDeque<>();
    private final ArrayDeque<ShardInput> others = new ArrayDeque<>();
    private final Set<Integer> made = new HashSet<>();
    private boolean planned;

    ShardWriter(World world, SimProcess process, SyncStage sync, List<Integer> shards) {
        this.world = world;
        this.process = process;
        this.sync = sync;
        this.driver = new ReplicaDriver(shards, this::replica);
    }

    /** Makes all replicas from what the store holds, which must be durable. */
    void load(MemberTable members, Consumer<ShardView> published) {
        driver.load(process.node.store(), members, published);
    }

    private Stepper replica(int shard, MemberTable members, ShardReader store) {
        world.judge.members(process.node, shard, members);
        Stepper replica = world.mutation.replica(
                world.plan.replicas(), process.node.id, shard, members, store, process.node.beginning());
        world.judge.made(process.node, shard);
        return new Judged(shard, replica, !made.add(shard));
    }

    /** A replica whose steps are judged first, and then changed by the mutation under test. */
    private final class Judged implements Stepper {
        private final int shard;
        private final Stepper replica;
        private boolean madeAgain;

        private Judged(int shard, Stepper replica, boolean madeAgain) {
            this.shard = shard;
            this.replica = replica;
            this.madeAgain = madeAgain;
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
            return world.mutation.outcome(outcome, process.node.id);
        }

        @Override
        public void close() {
            replica.close();
        }
    }

    void put(int shard, Input input) {
        (input instanceof Input.Tap ? taps : others).addLast(new ShardInput(shard, input, world.time.now()));
        planTurn();
    }

    /** The number of inputs that wait. */
    int waiting() {
        return taps.size() + others.size();
    }

    boolean isIdle() {
        return waiting() == 0 && driver.isIdle() && !driver.isUnfinished();
    }

    /** Plans the next turn, unless one is planned. */
    void planTurn() {
        if (!planned) {
            planned = true;
            process.after(process.random.below(world.plan.driver().turnMaxMicros()), this::turn);
        }
    }

    /** One turn: takes inputs, steps the replicas, commits, and hands the step to the sync stage. */
    void turn() {
        planned = false;
        driver.proceed();
        take();
        if (!process.storeWorks()) {
            driver.abandon().forEach(tap -> process.fail(tap, Attempt.State.NOT_TAKEN));
        } else if (!driver.isIdle()) {
            step();
        }
        if (process.isAlive() && !isIdle()) {
            planTurn();
        }
    }

    private void take() {
        int most = process.random.between(1, world.plan.driver().batchMax());
        for (int i = 0; i < most && waiting() > 0; i++) {
            boolean tap = others.isEmpty() || (!taps.isEmpty() && process.random.coin());
            ShardInput next = (tap ? taps : others).removeFirst();
            long waited = world.time.now() - next.putAt();
            if (waited > WAIT_MICROS && next.input() instanceof Attempt attempt) {
                attempt.setWaited(waited);
            }
            driver.take(next.shard(), next.input());
        }
    }

    private void step() {
        try {
            CommittedStep step = driver.step(process.node.clock.now(), this::commit);
            if (process.isAlive() && !world.crashes.isHere(process.node, Point.AFTER_COMMIT, step.outcomes())) {
                sync.take(step);
            }
        } catch (StoreException e) {
            driver.abandon().forEach(tap -> process.fail(tap, Attempt.State.UNKNOWN));
            process.storeFailed(false, e);
        }
    }

    private boolean commit(List<Commit> commits, List<Outcome> outcomes) {
        if (world.crashes.isHere(process.node, Point.BEFORE_COMMIT, outcomes) || commits.isEmpty()) {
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
