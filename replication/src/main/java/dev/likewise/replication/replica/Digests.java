package dev.likewise.replication.replica;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.store.ShardReader;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Decides when to compare this shard with a peer, and with which peer. Equal applied vectors must mean equal registers;
 * otherwise a disk has lost or changed data. One {@link Comparison} runs at a time. A peer that asks meanwhile gets
 * "not now" and soon tries again. No tombstone is purged during a comparison, because it would look like a lost
 * register.
 *
 * <p>A snapshot can hide a branch of a forked log, see {@link ForkDetector#leap}. The shard then compares itself with
 * each member as soon as their vectors are equal. With the log's origin it also checks the columns. If all are equal,
 * there was no branch. A difference counts as a fork. A faulty disk could also be the cause, but then the only harm is
 * that the origin starts over.
 */
final class Digests {
    private static final Message NOT_NOW = new Message.Digest(VersionVector.EMPTY, List.of());

    /** The first comparisons of a node's shards are spread over this many parts of the pause. */
    private static final int PARTS = 16;

    private static final long NEVER_SET = Long.MIN_VALUE;

    private final ReplicaId self;
    private final ReplicaSettings settings;
    private final Rules rules;
    private final ShardReader store;
    private final Peers peers;
    private final Counting counting;
    private final ForkDetector forks;
    private final int part;
    private long dueAt = NEVER_SET;
    private long proofDueAt = NEVER_SET;
    private Optional<ReplicaId> lastPartner = Optional.empty();

    /** The peer that was turned away last. It is asked next, so that two busy peers cannot starve each other. */
    private Optional<ReplicaId> refused = Optional.empty();

    /** Members with equal registers since the last merged snapshot. */
    private final Set<ReplicaId> same = new HashSet<>();

    /** The comparison under way, or {@code null}. */
    private Comparison comparison;

    /** Whether this side has asked for the comparison. */
    private boolean asked;

    Digests(
            ReplicaId self,
            int shard,
            ReplicaSettings settings,
            Rules rules,
            ShardReader store,
            Peers peers,
            Counting counting,
            ForkDetector forks) {
        this.self = self;
        this.settings = settings;
        this.rules = rules;
        this.store = store;
        this.peers = peers;
        this.counting = counting;
        this.forks = forks;
        this.part = 1 + shard % PARTS;
    }

    /** Whether a comparison is under way. */
    boolean isBusy() {
        return comparison != null;
    }

    /**
     * Begins a comparison if it is due and a peer has the same applied vector. Ends one whose peer is silent.
     *
     * @param pending whether the shard waits for a snapshot or merges one; its registers are then ahead of its vector
     */
    void tick(StepState step, boolean pending) {
        long now = step.now.ticks();
        if (dueAt == NEVER_SET) {
            dueAt = now + settings.digestMillis() * part / PARTS;
        }
        if (isBusy() && (comparison.isGivenUp(now) || step.members.isRetired(comparison.partner))) {
            end(step);
        }
        boolean proves = forks.isUnproven() && !settleIfSame(step) && now >= proofDueAt;
        if (!isBusy() && (proves || now >= dueAt) && !pending) {
            partner(step, proves ? same : Set.of()).ifPresent(partner -> {
                begin(step, partner, true);
                step.send(partner, new Message.Digest(step.state.applied(), List.of()));
            });
        }
    }

    private boolean settleIfSame(StepState step) {
        boolean all = step.members.active().stream().allMatch(member -> member.equals(self) || same.contains(member));
        if (all) {
            forks.proven(step);
        }
        return all;
    }

    /** A snapshot is merged, so earlier results are no longer valid. */
    void merged() {
        same.clear();
    }

    /** The next connected peer, round robin, whose last report has the same applied vector. */
    private Optional<ReplicaId> partner(StepState step, Set<ReplicaId> without) {
        VersionVector applied = step.state.applied();
        List<ReplicaId> fit = peers.connected().stream()
                .filter(peer -> step.members.isActive(peer.peer) && !without.contains(peer.peer))
                .filter(peer -> !peer.view().pending() && !applied.equals(VersionVector.EMPTY))
                .filter(peer -> rules.isComparable(applied, peer.view().applied()))
                .map(peer -> peer.peer)
                .toList();
        if (refused.filter(fit::contains).isPresent()) {
            return refused;
        }
        Optional<ReplicaId> next = fit.stream()
                .filter(peer ->
                        lastPartner.map(last -> peer.compareTo(last) > 0).orElse(true))
                .findFirst();
        return next.or(() -> fit.stream().findFirst());
    }

    private void begin(StepState step, ReplicaId partner, boolean byAsking) {
        long now = step.now.ticks();
        comparison = new Comparison(
                self, partner, settings.snapshots(), rules, counting, store.moment(), forks.isUnproven(partner), now);
        asked = byAsking;
        lastPartner = Optional.of(partner);
        refused = refused.filter(peer -> !peer.equals(partner));
        dueAt = now + settings.digestMillis();
        proofDueAt = now + settings.snapshots().retryMillis();
    }

    /** A peer sends its hashes, asks for a comparison, or says "not now". */
    void heard(StepState step, ReplicaId from, Message.Digest digest, boolean pending) {
        boolean ours = isWith(from);
        if (digest.applied().equals(VersionVector.EMPTY)) {
            if (ours) {
                end(step);
                dueAt = asked ? step.now.ticks() + settings.digestMillis() / PARTS : dueAt;
            }
            return;
        }
        if (ours && !rules.isComparable(comparison.applied(), digest.applied())) {
            // The peer has begun a new comparison.
            end(step);
        }
        if (givesWay(from, digest, step.now.ticks())) {
            step.send(comparison.partner, NOT_NOW);
            end(step);
        }
        // Only a question begins a comparison. Late hashes would otherwise cause new hashes, without end.
        boolean asks = digest.buckets().isEmpty();
        if (!isBusy() && asks && !pending && rules.isComparable(step.state.applied(), digest.applied())) {
            begin(step, from, false);
        }
        if (isWith(from)) {
            comparison.heard(step, digest.buckets());
            endIfOver(step);
        } else {
            refused = Optional.of(from);
            step.send(from, NOT_NOW);
        }
    }

    /**
     * Whether to drop the own unanswered request and accept that of another peer. Otherwise peers that ask each other
     * in a ring would refuse each other for ever. The choice is pseudo-random, because a fixed order would starve one
     * peer.
     */
    private boolean givesWay(ReplicaId from, Message.Digest digest, long ticks) {
        return isBusy()
                && !isWith(from)
                && asked
                && !comparison.isAnswered()
                && digest.buckets().isEmpty()
                && new SplittableRandom(self.hashCode() + ticks).nextBoolean();
    }

    private boolean isWith(ReplicaId peer) {
        return isBusy() && comparison.partner.equals(peer);
    }

    /** Takes registers of a bucket that differs. */
    void rows(StepState step, ReplicaId from, Message.DigestRows rows) {
        if (!isWith(from)) {
            return;
        }
        if (comparison.rows(step, rows)) {
            endIfOver(step);
        } else {
            end(step);
        }
    }

    /** Whether {@link #work} has something to do. */
    boolean hasWork() {
        return isBusy() && comparison.hasWork();
    }

    /** Does one piece of the comparison. */
    void work(StepState step, boolean pending) {
        if (!isBusy()) {
            return;
        }
        if (pending) {
            step.send(comparison.partner, NOT_NOW);
            end(step);
            return;
        }
        comparison.work(step, settings.snapshots().chunkRows());
        endIfOver(step);
    }

    private void endIfOver(StepState step) {
        if (comparison.isOver()) {
            end(step);
        }
    }

    /** A link is gone or replaced, so messages may be lost. */
    void linkChanged(StepState step, ReplicaId peer) {
        if (isWith(peer)) {
            end(step);
        }
    }

    private void end(StepState step) {
        Optional<Outcome.Fault> fault = comparison.fault();
        fault.ifPresent(step.faults::add);
        if (fault.isPresent()) {
            forks.differs(step, comparison.partner);
        } else if (comparison.isOver() && !comparison.areColumnsRight()) {
            forks.miscounts(step, comparison.partner);
        } else if (comparison.isOver()) {
            same.add(comparison.partner);
            proofDueAt = step.now.ticks();
        }
        close();
    }

    /** Frees the store's moment. */
    void close() {
        if (isBusy()) {
            comparison.close();
            comparison = null;
        }
    }
}
