package dev.likewise.replication.replica;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.wire.SnapshotHeads;
import java.util.Set;

/**
 * Detects and heals forks in the logs of other replicas. A log has forked if two shards have different records with the
 * same number. The origin's disk was then rolled back or copied, and the node retires that origin.
 *
 * <p>Records cannot join two branches. So each shard merges the other's snapshot, and remembers the end (the tip) of
 * each branch that it contains. Shards with the same tips have the same data, and their applied vectors name the
 * highest tip. Nothing is purged until all members report the same tips.
 *
 * <p>Positions in reports prove a fork. A record that breaks the chain may just be damaged. It counts as a fork only if
 * its origin is already retired, because a mistake then does no harm.
 */
final class ForkDetector {
    /** The most unproven positions for one log. Beyond that, the oldest are forgotten. */
    private static final int UNPROVEN_MAX = 8;

    private final ReplicaId self;
    private final Rules rules;
    private final ShardReader store;
    private ForkTips tips;
    private ForkTips unproven;

    /** @param state the state in the store */
    ForkDetector(ReplicaId self, Rules rules, ShardReader store, ShardState state) {
        this.self = self;
        this.rules = rules;
        this.store = store;
        this.tips = state.forks();
        this.unproven = state.unproven();
    }

    /** The tips of forked logs. Each commit stores them. */
    ForkTips tips() {
        return tips;
    }

    /** The positions that may be on a branch, see {@link #leap}. Each commit stores them. */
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
    boolean judge(StepState step, ReplicaId peer, PeerView view) {
        boolean lacks = false;
        for (ReplicaId origin : view.applied().asMap().keySet()) {
            if (!origin.equals(self)) {
                lacks |= judge(step, peer, view, origin);
            }
        }
        return lacks;
    }

    private boolean judge(StepState step, ReplicaId peer, PeerView view, ReplicaId origin) {
        LogPosition ours = step.applied.of(origin);
        LogPosition theirs = view.applied().of(origin);
        if (ours.seq() == 0 || theirs.seq() == 0) {
            // One side has nothing of this log, so there is no conflict. Records or a snapshot will bring it.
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
            step.fault(Outcome.Fault.Kind.FORKED, peer, origin, detail);
        }
        Set<LogPosition> branches = view.forks().isForked(origin) ? view.forks().of(origin) : Set.of(theirs);
        return !tips.of(origin).containsAll(branches);
    }

    /** Treats a retired replica's log as forked, without proof. A mistake costs only a needless snapshot. */
    void suspect(StepState step, ReplicaId origin) {
        if (!isForked(origin) && step.applied.seq(origin) > 0 && rules.suspectsForks()) {
            tips = tips.with(origin, step.applied.of(origin));
            step.forked = true;
        }
    }

    /**
     * A snapshot is about to move the applied vector forward in a log. The old position may be on a branch, and the
     * records that would show this may be trimmed. So the position is remembered as unproven, and snapshots pass it on.
     * It becomes a tip when the origin is retired, which happens to every origin of a forked log.
     */
    void leap(StepState step, ReplicaId origin) {
        LogPosition held = step.applied.of(origin);
        if (!rules.mayLeaveBranch(held.seq()) || isForked(origin)) {
            return;
        }
        if (step.members.isRetired(origin)) {
            suspect(step, origin);
        } else {
            unproven = unproven.with(origin, held).atMost(UNPROVEN_MAX, origin);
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

    /** All members have the same registers as this shard, so no branch is hidden here. */
    void proven(StepState step) {
        unproven = ForkTips.NONE;
        step.forked = true;
    }

    /** A peer with the same applied vector has other registers: reports all unproven logs as forked. */
    void differs(StepState step, ReplicaId peer) {
        unproven.origins().forEach(origin -> isBranch(step, peer, origin, "registers differ"));
    }

    /** A peer has the same applied vector and registers, but its columns here do not match: its log has forked. */
    void miscounts(StepState step, ReplicaId peer) {
        isBranch(step, peer, peer, "its columns differ from its credits");
    }

    private void isBranch(StepState step, ReplicaId peer, ReplicaId origin, String why) {
        String detail = "with the same applied vector " + why + ", and a snapshot skipped from " + unproven.of(origin)
                + " of that log";
        step.fault(Outcome.Fault.Kind.FORKED, peer, origin, detail);
    }

    /** Makes tips of the unproven positions of retired replicas. */
    void tick(StepState step) {
        for (ReplicaId origin : Set.copyOf(unproven.origins())) {
            if (step.members.isRetired(origin)) {
                if (rules.suspectsForks()) {
                    unproven.of(origin).forEach(place -> tips = tips.with(origin, place));
                    tips = tips.with(origin, step.applied.of(origin));
                }
                unproven = unproven.without(origin);
                step.forked = true;
            }
        }
    }

    /** Whether the local log has another chain at the peer's position. False if that record is not here. */
    private boolean contradicts(ReplicaId origin, LogPosition ours, LogPosition theirs) {
        if (theirs.seq() >= ours.seq()) {
            return theirs.seq() == ours.seq() && rules.isFork(theirs.chain(), ours.chain());
        }
        return store.records(origin, theirs.seq() - 1, 1).stream()
                .limit(1)
                .anyMatch(held -> rules.isFork(theirs.chain(), held.chain()));
    }

    /** A snapshot is merged: takes its tips, and moves the applied vector to the highest tip of each forked log. */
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
            settle(step, origin);
        }
        step.forked |= !tips.origins().isEmpty() || !unproven.origins().isEmpty();
    }

    private void settle(StepState step, ReplicaId origin) {
        LogPosition held = step.applied.of(origin);
        LogPosition top = tips.top(origin);
        if (!origin.equals(self) && !held.equals(top)) {
            // The stored records lead to another tip than the applied vector will name, so they are erased.
            step.trims.merge(origin, held.seq(), Math::max);
            step.dropRecords(origin);
            step.advance(origin, top);
        }
    }
}
