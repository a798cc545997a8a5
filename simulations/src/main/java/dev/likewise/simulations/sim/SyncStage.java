package dev.likewise.simulations.sim;

import dev.likewise.replication.driver.CommittedStep;
import dev.likewise.replication.driver.Effects;
import dev.likewise.replication.driver.Effects.ShardSend;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.store.StoreException;
import dev.likewise.simulations.sim.Crashes.Point;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Syncs committed steps, and then lets their effects happen in the order of the steps. Steps that arrive during a sync wait
 * for the next one. The process may crash between any two effects.
 */
final class SyncStage implements Effects {
    private final World world;
    private final SimProcess process;
    private final ArrayDeque<CommittedStep> waiting = new ArrayDeque<>();
    private List<CommittedStep> underWay = List.of();
    private boolean busy;
    private boolean syncedEarly;
    private int generation;

    SyncStage(World world, SimProcess process) {
        this.world = world;
        this.process = process;
    }

    /** Takes a step whose commit has returned. */
    void take(CommittedStep step) {
        List<Outcome> left = step.outcomes().stream()
                .map(outcome -> world.mutation.releasedEarly(outcome, this::releaseEarly))
                .toList();
        waiting.addLast(new CommittedStep(left, step.written()));
        if (!busy) {
            busy = true;
            plan(process.random.below(1_000), this::begin);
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

    /** The sync covers all earlier commits. Whether it covers later ones too, chance decides. */
    private void begin() {
        underWay = List.copyOf(waiting);
        waiting.clear();
        syncedEarly = process.random.coin();
        if (!crashes(Point.BEFORE_SYNC, outcomes(underWay)) && (!syncedEarly || sync(underWay))) {
            plan(process.random.below(world.plan.driver().syncMaxMicros()), this::end);
        }
    }

    private void end() {
        if ((syncedEarly || sync(underWay)) && !crashes(Point.AFTER_SYNC, outcomes(underWay))) {
            List<CommittedStep> durable = underWay;
            underWay = List.of();
            CommittedStep.release(durable, this);
            busy = !waiting.isEmpty();
            if (busy) {
                plan(process.random.below(1_000), this::begin);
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
            outcome.faults().forEach(process::blamed);
            process.publish(outcome.view());
            crashes(Point.BETWEEN_EFFECTS, List.of(outcome));
        }
    }

    @Override
    public void answer(List<Outcome.Reply> replies) {
        if (process.isAlive()) {
            replies.forEach(process::answer);
            crashes(Point.BETWEEN_EFFECTS, List.of());
        }
    }

    @Override
    public void send(List<ShardSend> sends) {
        if (process.isAlive()) {
            sends.forEach(one -> process.send(one.shard(), one.send()));
        }
    }

    boolean isIdle() {
        return waiting.isEmpty() && underWay.isEmpty();
    }

    /** Drops all waiting steps without their effects. Their taps may have been written. */
    void abandon() {
        drain().forEach(step -> step.taps().forEach(tap -> process.fail(tap, Attempt.State.UNKNOWN)));
    }

    /** Syncs and releases all waiting steps at once, for an orderly stop. */
    void finishNow() {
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
