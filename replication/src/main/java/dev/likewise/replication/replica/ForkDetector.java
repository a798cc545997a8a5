package dev.likewise.replication.replica;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.wire.SnapshotHeads;
import java.util.HashSet;
import java.util.Set;

/**
 * Detects and heals forks in the delta logs of other replicas. A log has forked if two replicas hold different deltas
 * with the same sequence number. This means that the origin's disk was rolled back or copied, and the node retires that
 * origin.
 *
 * <p>Deltas cannot join two branches. Instead, each replica merges the other's snapshot, and records the end (the tip)
 * of each branch that it contains. Replicas with the same tips have the same data, and their applied vectors name the
 * highest tip. Nothing is purged until all members report the same tips.
 *
 * <p>Conflicting positions in reports prove a fork, whereas a delta that breaks the chain may merely be corrupt. Such a
 * delta is treated as a fork only if its origin is already retired, because a false positive is then harmless.
 */
final class ForkDetector {
    /** The maximum number of unproven positions per log. Beyond that, the oldest are discarded. */
    private static final int UNPROVEN_MAX = 8;

    private final ReplicaId self;
    private final Rules rules;
    private final ShardReader store;
    private ForkTips tips;
    private ForkTips unproven;

    /** The origins whose unproven positions have been reported as a fork, so that the node retires them. */
    private final Set<ReplicaId> reported = new HashSet<>();

    /** @param state the state in the store */
    ForkDetector(ReplicaId self, Rules rules, ShardReader store, ShardState state) {
        this.self = self;
        this.rules = rules;
        this.store = store;
        this.tips = state.forks();
        this.unproven = state.unproven();
    }

    /** Returns the tips of forked logs, which every commit persists. */
    ForkTips tips() {
        return tips;
    }

    /** Returns the positions that may be on a branch (see {@link #beforeSkip}), which every commit persists. */
    ForkTips unproven() {
        return unproven;
    }

    boolean isForked(ReplicaId origin) {
        return tips.isForked(origin);
    }

    /**
     * Compares a peer's positions with the local copies of other replicas' logs.
     *
     * @return whether the peer has a branch that this shard lacks
     */
    boolean detect(StepState step, ReplicaId peer, PeerView view) {
        boolean lacks = false;
        for (ReplicaId origin : view.applied().asMap().keySet()) {
            if (!origin.equals(self)) {
                lacks |= detect(step, peer, view, origin);
            }
        }
        return lacks;
    }

    private boolean detect(StepState step, ReplicaId peer, PeerView view, ReplicaId origin) {
        LogPosition ours = step.applied.of(origin);
        LogPosition theirs = view.applied().of(origin);
        if (ours.seq() == 0 || theirs.seq() == 0) {
            // One side has nothing of this log, so there is no conflict. Deltas or a snapshot will deliver it.
            return false;
        }
        if (!isForked(origin)) {
            if (!view.forks().isForked(origin) && !contradicts(origin, ours, theirs)) {
                return false;
            }
            tips = tips.with(origin, ours);
            step.forked = true;
        }
        if (!step.members.isRetired(origin)) {
            String detail = "it has " + theirs + " of that log, this shard has " + ours;
            step.fault(StepOutcome.ReplicaFault.Kind.FORKED, peer, origin, detail);
        }
        Set<LogPosition> branches = view.forks().isForked(origin) ? view.forks().of(origin) : Set.of(theirs);
        return !tips.of(origin).containsAll(branches);
    }

    /** Treats a retired replica's log as forked without proof. A false positive costs only an unnecessary snapshot. */
    void suspect(StepState step, ReplicaId origin) {
        if (!isForked(origin) && step.applied.seq(origin) > 0 && rules.suspectsForks()) {
            tips = tips.with(origin, step.applied.of(origin));
            step.forked = true;
        }
    }

    /**
     * Called before a snapshot advances the applied vector in a log. The old position may be on a branch, and the
     * deltas that would reveal this may be trimmed, so the position is recorded as unproven and propagated in
     * snapshots. It becomes a tip when the origin is retired, which happens to the origin of every forked log.
     */
    void beforeSkip(StepState step, ReplicaId origin) {
        LogPosition local = step.applied.of(origin);
        if (!rules.mayLeaveBranch(local.seq()) || isForked(origin)) {
            return;
        }
        if (step.members.isRetired(origin)) {
            suspect(step, origin);
        } else {
            unproven = unproven.with(origin, local).atMost(UNPROVEN_MAX, origin);
            step.forked = true;
        }
    }

    /** Whether any log has an unproven position. */
    boolean isUnproven() {
        return !unproven.origins().isEmpty();
    }

    /** Whether this origin's log has an unproven position. */
    boolean isUnproven(ReplicaId origin) {
        return unproven.isForked(origin);
    }

    /**
     * Clears the unproven positions, because all members have the same registers, so no branch is hidden here. A log
     * that was reported as forked keeps its positions, because a repair has made the registers equal.
     */
    void proven(StepState step) {
        for (ReplicaId origin : Set.copyOf(unproven.origins())) {
            if (!reported.contains(origin)) {
                unproven = unproven.without(origin);
                step.forked = true;
            }
        }
    }

    /** Reports all unproven logs as forked, because a peer with the same applied vector has different registers. */
    void registersDiffer(StepState step, ReplicaId peer) {
        unproven.origins().forEach(origin -> reportFork(step, peer, origin, "registers differ"));
    }

    /** Reports a peer's log as forked, because its counter entries here are wrong although the registers match. */
    void entriesDiffer(StepState step, ReplicaId peer) {
        reportFork(step, peer, peer, "its counter entries differ");
    }

    private void reportFork(StepState step, ReplicaId peer, ReplicaId origin, String reason) {
        reported.add(origin);
        String detail = "with the same applied vector " + reason + ", and a snapshot skipped from "
                + unproven.of(origin) + " of that log";
        step.fault(StepOutcome.ReplicaFault.Kind.FORKED, peer, origin, detail);
    }

    /** Turns the unproven positions of retired replicas into tips. */
    void tick(StepState step) {
        for (ReplicaId origin : Set.copyOf(unproven.origins())) {
            if (step.members.isRetired(origin)) {
                if (rules.suspectsForks()) {
                    unproven.of(origin).forEach(position -> tips = tips.with(origin, position));
                    tips = tips.with(origin, step.applied.of(origin));
                }
                unproven = unproven.without(origin);
                step.forked = true;
            }
        }
    }

    /** Whether the local copy has a different chain at the peer's position. False if that delta is not stored here. */
    private boolean contradicts(ReplicaId origin, LogPosition ours, LogPosition theirs) {
        if (theirs.seq() >= ours.seq()) {
            return theirs.seq() == ours.seq() && rules.isFork(theirs.chain(), ours.chain());
        }
        return store.deltas(origin, theirs.seq() - 1, 1).stream()
                .limit(1)
                .anyMatch(local -> rules.isFork(theirs.chain(), local.chain()));
    }

    /** Adopts the tips of a merged snapshot, and moves the applied vector to the highest tip of each forked log. */
    void merged(StepState step, SnapshotHeads.Head head) {
        for (ReplicaId origin : head.forks().origins()) {
            // Only the source knew of this fork, or suspected it. The local end of the log is a tip too.
            if (!isForked(origin) && step.applied.seq(origin) > 0) {
                tips = tips.with(origin, step.applied.of(origin));
            }
        }
        tips = ForkTips.merge(tips, head.forks());
        unproven = ForkTips.merge(unproven, head.unproven()).without(self);
        for (ReplicaId origin : Set.copyOf(unproven.origins())) {
            unproven = unproven.atMost(UNPROVEN_MAX, origin);
        }
        for (ReplicaId origin : Set.copyOf(tips.origins())) {
            LogPosition theirs = head.applied().of(origin);
            if (!head.forks().isForked(origin) && theirs.seq() > 0) {
                tips = tips.with(origin, theirs);
            }
            moveToHighestTip(step, origin);
        }
        step.forked |= !tips.origins().isEmpty() || !unproven.origins().isEmpty();
    }

    private void moveToHighestTip(StepState step, ReplicaId origin) {
        LogPosition local = step.applied.of(origin);
        LogPosition top = tips.top(origin);
        if (!origin.equals(self) && !local.equals(top)) {
            // The stored deltas lead to a different tip than the applied vector will name, so they are trimmed.
            step.trims.merge(origin, local.seq(), Math::max);
            step.dropDeltas(origin);
            step.advance(origin, top);
        }
    }
}
