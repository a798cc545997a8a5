package dev.likewise.node.runtime.engine;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.runtime.engine.StoreRecovery.Generation;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.driver.CommittedStep;
import dev.likewise.replication.driver.ReplicaDriver;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.Stepper;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The replicas, the group commit and the reads of an {@link Engine}, over a store in memory. It has no threads, no
 * mailbox and no clock: the caller runs each step, one at a time. Reads are thread-safe.
 */
public final class SynchronousEngine {
    private final ReplicaDriver driver;
    private final Generation generation;
    private final GroupCommit groupCommit;
    private final NodeReads reads;

    public SynchronousEngine(ReplicaId self, MemberTable members, ShardPlacement placement, ReplicaSettings settings) {
        EngineStore.Source stores = new ControlledStore.Source(placement.shards(), new ControlledStore.Disk());
        stores.current().saveMembers(members);
        Lifecycle lifecycle = new Lifecycle();
        // The store never fails, so the worker never starts its thread.
        StoreRecovery recovery = new StoreRecovery(stores, lifecycle, 1, new Supervisor().worker("store-recovery"));
        recovery.start(new NoRecovery());
        generation = recovery.current();

        ShardViews views = new ShardViews(placement.shards());
        EngineCounters counters = new EngineCounters(placement.shards());
        groupCommit = new GroupCommit(views, counters, new OwnedRange(), lifecycle, List.of(new CallerResponds()));
        reads = new NodeReads(self, placement, recovery, views, groupCommit::watch, counters);
        driver = new ReplicaDriver(
                IntStream.range(0, placement.shards()).boxed().toList(),
                Stepper.Factory.replicas(settings, self, () -> StartMode.INITIALIZED));
        driver.load(generation.store(), members, views::publish);
    }

    /** Applies one input, makes it durable and publishes its counts. The caller completes a write. */
    public StepOutcome step(Now now, int shard, Input input) {
        driver.enqueue(shard, input);
        CommittedStep step = driver.step(now, (commits, outcomes) -> {
            commits.forEach(generation.counts()::withhold);
            generation.store().commit(commits, outcomes.get(0).idempotencyRecords(), now.wallMicros() / 1_000);
            return true;
        });
        groupCommit.submit(generation, 0, step);
        groupCommit.syncAndRelease();
        return step.outcomes().get(0);
    }

    public NodeReads reads() {
        return reads;
    }

    private static final class CallerResponds implements EngineListener {
        @Override
        public boolean holdResponses(List<StepOutcome> outcomes) {
            return true;
        }
    }

    /** Passes an error of the group commit, such as one that a watcher has thrown, to the caller of the step. */
    private static final class NoRecovery implements StoreRecovery.Hooks {
        @Override
        public void broken(Throwable thrown) {
            throw new AssertionError(thrown);
        }

        @Override
        public boolean isQuiescent(Generation failed) {
            return false;
        }

        @Override
        public void membersSaved() {}

        @Override
        public void resumed() {}
    }
}
