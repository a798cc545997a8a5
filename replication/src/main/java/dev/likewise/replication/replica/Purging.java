package dev.likewise.replication.replica;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tombstone garbage collection. A tombstone is purged once all five conditions of {@code docs/internals/tombstones.md}
 * hold: it has no credits, it is stable because all members have its delta, it is older than any late tap,
 * anti-entropy has compared it, and the shard has no pending work. If only its credits prevent this, one replica
 * settles the tombstone, and a later sweep purges it (ADR 0026).
 *
 * <p>A sweep walks the purge queue origin by origin, one batch per tick. Shards take turns, so a write waits for at
 * most one batch. An origin's queue is in time order except for late taps, so a sweep stops at the first tombstone that
 * must wait. Only the first sweep continues, in order to count the rest.
 *
 * <p>Source of the stability condition: Wuu and Bernstein, "Efficient solutions to the replicated log and dictionary
 * problems", PODC 1984.
 */
final class Purging {
    private static final int READ_BATCH = 32;
    private static final Comparator<Tombstone> QUEUE_ORDER =
            Comparator.comparingLong(Tombstone::seq).thenComparing(Tombstone::key);

    private final ReplicaId self;
    private final PurgeSettings settings;
    private final Rules rules;
    private final ShardReader store;
    private final Peers peers;
    private final Counting counting;
    private final AntiEntropyScheduler antiEntropy;

    private final CounterEntryPurging counterEntries;

    /** The origins that this sweep has not finished. */
    private final Deque<ReplicaId> origins = new ArrayDeque<>();

    /**
     * For each origin, a sequence number below which its queue is empty. A store keeps deleted rows until a compaction,
     * so a sweep from the beginning would read everything that was purged since then.
     */
    private final Map<ReplicaId, Long> heads = new HashMap<>();

    /** The last row of the queue that was examined. */
    private Optional<Tombstone> at = Optional.empty();

    /** Whether all tombstones after {@link #at} must wait. */
    private boolean waiting;

    private long purged;
    private long dueAt;
    private boolean batchDue;
    private boolean firstSweep = true;

    /** The number of rows in the purge queue. During the first sweep, only those that it has passed. */
    private long queued;

    /** The number of tombstones found so far in this sweep that wait for another replica to settle them. */
    private long creditedCount;

    /** The same number for the last complete sweep. */
    private long creditedBefore;

    Purging(
            ReplicaId self,
            PurgeSettings settings,
            Rules rules,
            ShardReader store,
            Peers peers,
            Counting counting,
            CounterEntryPurging entries,
            AntiEntropyScheduler antiEntropy) {
        this.self = self;
        this.settings = settings;
        this.rules = rules;
        this.store = store;
        this.peers = peers;
        this.counting = counting;
        this.antiEntropy = antiEntropy;
        this.counterEntries = entries;
    }

    TombstoneGauges gauges() {
        long live = firstSweep ? 0 : Math.max(0, queued - creditedBefore);
        return new TombstoneGauges(live, creditedBefore, purged);
    }

    /** Schedules the next batch of the sweep, or a new sweep when one is due. */
    void tick(StepState step, boolean mayPurge) {
        boolean due = !origins.isEmpty() || step.now.ticks() >= dueAt || counterEntries.hasRequests();
        batchDue = due && mayPurge && consistentCut(step).isPresent();
    }

    boolean hasWork() {
        return batchDue;
    }

    /** Sweeps the batch that is due. If the shard may not purge now, the next tick schedules it again. */
    void work(StepState step, boolean mayPurge) {
        Optional<List<VersionVector>> cut = batchDue && mayPurge ? consistentCut(step) : Optional.empty();
        batchDue = false;
        if (cut.isEmpty()) {
            return;
        }
        counterEntries.purge(step, cut.get());
        if (origins.isEmpty()) {
            origins.addAll(step.applied.asMap().keySet());
        }
        sweep(step, cut.get());
        if (origins.isEmpty()) {
            dueAt = step.now.ticks() + settings.intervalMillis();
            creditedBefore = creditedCount;
            creditedCount = 0;
            firstSweep = false;
        }
    }

    /** Keeps the number of tombstones and the heads of the queues up to date, so that no sweep has to find them. */
    void committed(List<Commit.RegisterWrite> writes) {
        for (Commit.RegisterWrite write : writes) {
            queued +=
                    (isCounted(write.key(), write.after()) ? 1 : 0) - (isCounted(write.key(), write.before()) ? 1 : 0);
            StoredRegister after = write.after();
            if (after.register().isTombstone()) {
                // A repair or a snapshot can bring a tombstone of an old delta.
                heads.computeIfPresent(
                        after.register().stamp().replica(), (origin, head) -> Math.min(head, after.tombstoneSeq()));
            }
        }
    }

    /** Whether this is a tombstone at a position in the queue that the first sweep has passed. */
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
     * Returns a consistent cut through all logs, which consists of the reported applied vectors of all active members,
     * or empty while a write based on an older state may be in flight. Each member must therefore have reported, and
     * all deltas in its report must be applied here. It must also know all retired replicas and have the same tips of
     * forked logs. Finally, it must have met all its peers, because one of them may be a member unknown to this node.
     */
    private Optional<List<VersionVector>> consistentCut(StepState step) {
        List<VersionVector> reports = new ArrayList<>();
        reports.add(antiEntropy.sessionStart().orElse(step.applied));
        for (ReplicaId member : step.members.active()) {
            Optional<PeerView> view = peers.reported(member);
            if (member.equals(self) || (view.isEmpty() && !rules.needsReport())) {
                continue;
            }
            if (view.isEmpty()) {
                return Optional.empty();
            }
            boolean hasUnappliedDeltas = !step.applied.covers(view.get().applied());
            boolean knowsRetired = view.get().retired().containsAll(step.members.retired());
            if (!rules.isUsableInCut(hasUnappliedDeltas, knowsRetired)
                    || !rules.knowsAll(view.get().allPeersContacted())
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
            List<Tombstone> found = read(origin, step.applied.seq(origin), rows);
            examine(step, origin, found, Math.min(cutSeq, antiEntropy.pass().comparedSeq(step, origin)));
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

    private List<Tombstone> read(ReplicaId origin, long lastSeq, int rows) {
        long head = Math.min(heads.getOrDefault(origin, 0L), lastSeq);
        List<Tombstone> found = store.tombstones(origin, at, head, lastSeq, rows);
        if (at.isEmpty()) {
            heads.put(origin, found.isEmpty() ? lastSeq : found.get(0).seq());
        }
        return found;
    }

    private void examine(StepState step, ReplicaId origin, List<Tombstone> found, long cutSeq) {
        int next = 0;
        while (next < found.size() && !waiting) {
            List<Tombstone> batch = found.subList(next, Math.min(found.size(), next + READ_BATCH));
            step.load(batch.stream().map(Tombstone::key).toList());
            for (Tombstone row : batch) {
                if (!waiting) {
                    examine(step, origin, row, cutSeq);
                    next++;
                }
            }
        }
    }

    private void examine(StepState step, ReplicaId origin, Tombstone row, long cutSeq) {
        StoredRegister stored = step.register(row.key());
        LwwRegister register = stored.register();
        if (stored.tombstoneSeq() != row.seq() || !register.stamp().replica().equals(origin)) {
            // This step has replaced the tombstone, and its commit deletes the row.
            return;
        }
        // The stored clock stays ahead after the wall clock has been corrected.
        HybridTimestamp clock =
                step.state.clock().minusMicros(Math.max(0, step.state.clock().micros() - step.now.wallMicros()));
        boolean stable = rules.isStable(row.seq(), cutSeq);
        if (!stable || !rules.isPastLateTaps(register, clock, settings)) {
            // A stamp from a clock that is far ahead implies nothing about the tombstones after it in the queue.
            waiting = !stable || register.stamp().time().compareTo(clock) <= 0;
        } else if (rules.isPurgeable(register)) {
            step.setRegister(row.key(), StoredRegister.NONE);
            step.markPurged(
                    VersionVector.EMPTY.with(origin, new LogPosition(row.seq(), 0)),
                    register.stamp().time());
            purged++;
        } else if (rules.settles(self, step.members.successorOf(origin))) {
            counting.settle(step, row.key());
        } else {
            creditedCount++;
        }
    }
}
