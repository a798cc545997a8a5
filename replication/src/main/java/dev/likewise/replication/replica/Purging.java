package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.Tombstone;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Purges tombstones. All four conditions of {@code docs/replication.md} must hold: the tombstone has no credits, all
 * members have its record, it is older than any late tap, and the shard waits for nothing. If only its credits are in
 * the way, one replica settles the tombstone, and a later sweep purges it (ADR 0026).
 *
 * <p>A sweep goes through the purge queue, origin by origin and one piece a tick. Shards take turns with their
 * pieces, so a tap waits for at most one. The queue of an origin is in the order of time, except for late taps. So a
 * sweep ends at the first tombstone that must wait. Only the first sweep goes on, to count the rest.
 *
 * <p>Source of the cut: Wuu and Bernstein, "Efficient solutions to the replicated log and dictionary problems", PODC
 * 1984.
 */
final class Purging {
    private static final int READ_AT_ONCE = 32;
    private static final Comparator<Tombstone> QUEUE_ORDER =
            Comparator.comparingLong(Tombstone::seq).thenComparing(Tombstone::key);

    private final ReplicaId self;
    private final PurgeSettings settings;
    private final Rules rules;
    private final ShardReader store;
    private final Peers peers;
    private final Counting counting;
    private final ColumnPurging columns;

    /** The origins that this sweep has not finished. */
    private final Deque<ReplicaId> origins = new ArrayDeque<>();

    /** The last row of the queue that was looked at. */
    private Optional<Tombstone> at = Optional.empty();

    /** Whether all tombstones after {@link #at} must wait. */
    private boolean waiting;

    private long purged;
    private long dueAt;
    private boolean pieceDue;
    private boolean firstSweep = true;

    /** The rows of the purge queue. During the first sweep, only those that it has passed. */
    private long queued;

    /** The tombstones that wait for another replica to settle them, as far as this sweep has come. */
    private long creditedCount;

    /** The same, of the last complete sweep. */
    private long creditedBefore;

    Purging(
            ReplicaId self,
            PurgeSettings settings,
            Rules rules,
            ShardReader store,
            Peers peers,
            Counting counting,
            ColumnPurging columns) {
        this.self = self;
        this.settings = settings;
        this.rules = rules;
        this.store = store;
        this.peers = peers;
        this.counting = counting;
        this.columns = columns;
    }

    TombstoneGauges gauges() {
        long live = firstSweep ? 0 : Math.max(0, queued - creditedBefore);
        return new TombstoneGauges(live, creditedBefore, purged);
    }

    /** Asks for the next piece of the sweep, or for a new sweep when it is due. */
    void tick(StepState step, boolean mayPurge) {
        boolean due = !origins.isEmpty() || step.now.ticks() >= dueAt || columns.hasRequests();
        pieceDue = due && mayPurge && cut(step).isPresent();
    }

    boolean hasWork() {
        return pieceDue;
    }

    /** Sweeps the piece that is due. If the shard may not purge now, the next tick asks again. */
    void work(StepState step, boolean mayPurge) {
        Optional<List<VersionVector>> cut = pieceDue && mayPurge ? cut(step) : Optional.empty();
        pieceDue = false;
        if (cut.isEmpty()) {
            return;
        }
        columns.purge(step, cut.get());
        if (origins.isEmpty()) {
            origins.addAll(step.applied.asMap().keySet());
        }
        sweep(step, cut.get());
        if (origins.isEmpty()) {
            dueAt = step.now.ticks() + settings.everyMillis();
            creditedBefore = creditedCount;
            creditedCount = 0;
            firstSweep = false;
        }
    }

    /** Keeps the number of tombstones up to date, so that no later sweep has to count them. */
    void committed(List<Commit.RegisterWrite> writes) {
        for (Commit.RegisterWrite write : writes) {
            queued +=
                    (isCounted(write.key(), write.after()) ? 1 : 0) - (isCounted(write.key(), write.before()) ? 1 : 0);
        }
    }

    /** Whether this is a tombstone at a place in the queue that the first sweep has passed. */
    private boolean isCounted(RegisterKey key, StoredRegister stored) {
        if (!stored.register().isTombstone() || (firstSweep && origins.isEmpty())) {
            return false;
        }
        ReplicaId origin = stored.register().stamp().replica();
        if (!firstSweep || !origins.contains(origin)) {
            return true;
        }
        return origin.equals(origins.peekFirst())
                && at.isPresent()
                && QUEUE_ORDER.compare(new Tombstone(stored.tombstoneSeq(), key), at.get()) <= 0;
    }

    /**
     * A consistent cut through all logs: the reported applied vectors of all active members. It is empty while a tap on
     * an older state can be in flight. So each member must have reported, and all records in its report must be applied
     * here. The member must also know all retired replicas and have the same tips of forked logs. And it must have met
     * all its peers, because one of them may be a member that this node does not know.
     */
    private Optional<List<VersionVector>> cut(StepState step) {
        List<VersionVector> reports = new ArrayList<>();
        reports.add(step.applied);
        for (ReplicaId member : step.members.active()) {
            Optional<PeerView> view = peers.reported(member);
            if (member.equals(self) || (view.isEmpty() && !rules.needsReport())) {
                continue;
            }
            if (view.isEmpty()) {
                return Optional.empty();
            }
            boolean newsHere = !step.applied.covers(view.get().applied());
            boolean knowsRetired = view.get().retired().containsAll(step.members.retired());
            if (!rules.isSettled(newsHere, knowsRetired)
                    || !rules.knowsAll(view.get().allMet())
                    || !view.get().forks().equals(step.state.forks())) {
                return Optional.empty();
            }
            reports.add(view.get().applied());
        }
        return Optional.of(reports);
    }

    private void sweep(StepState step, List<VersionVector> cut) {
        int rows = settings.rows();
        while (rows > 0 && !origins.isEmpty()) {
            ReplicaId origin = origins.peekFirst();
            long cutSeq =
                    cut.stream().mapToLong(report -> report.seq(origin)).min().orElse(0);
            List<Tombstone> found = store.tombstones(origin, at, step.applied.seq(origin), rows);
            look(step, origin, found, cutSeq);
            queued += firstSweep ? found.size() : 0;
            if (found.size() < rows || (waiting && !firstSweep)) {
                origins.removeFirst();
                at = Optional.empty();
                waiting = false;
            } else {
                at = Optional.of(found.get(found.size() - 1));
            }
            rows -= found.size();
        }
    }

    private void look(StepState step, ReplicaId origin, List<Tombstone> found, long cutSeq) {
        int next = 0;
        while (next < found.size() && !waiting) {
            List<Tombstone> few = found.subList(next, Math.min(found.size(), next + READ_AT_ONCE));
            step.load(few.stream().map(Tombstone::key).toList());
            for (Tombstone row : few) {
                if (!waiting) {
                    look(step, origin, row, cutSeq);
                    next++;
                }
            }
        }
    }

    private void look(StepState step, ReplicaId origin, Tombstone row, long cutSeq) {
        StoredRegister stored = step.register(row.key());
        Register register = stored.register();
        if (stored.tombstoneSeq() != row.seq() || !register.stamp().replica().equals(origin)) {
            // This step has replaced the tombstone, and its commit erases the row.
            return;
        }
        HybridTimestamp clock = step.state.clock();
        boolean stable = rules.isStable(row.seq(), cutSeq);
        if (!stable || !rules.isPastLateTaps(register, clock, settings)) {
            // A stamp from a clock that is far ahead says nothing about the tombstones behind it.
            waiting = !stable || register.stamp().time().compareTo(clock) <= 0;
        } else if (rules.isForgettable(register)) {
            step.setRegister(row.key(), StoredRegister.NONE);
            step.markPurged(
                    VersionVector.EMPTY.with(origin, new LogPosition(row.seq(), 0)),
                    register.stamp().time());
            purged++;
        } else if (rules.settles(self, step.members.heirOf(origin))) {
            counting.settle(step, row.key());
        } else {
            creditedCount++;
        }
    }
}
