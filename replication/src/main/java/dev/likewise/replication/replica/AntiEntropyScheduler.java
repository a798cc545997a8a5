package dev.likewise.replication.replica;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.DigestFrame.Phase;
import dev.likewise.replication.proto.DigestFrame.Purpose;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.wire.Message;
import dev.likewise.replication.wire.Message.DigestScope;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Schedules anti-entropy: decides when to compare this shard with a peer, and with which one. The same deltas must
 * produce the same registers, so a difference means that a disk has lost or corrupted data. Only one
 * {@link AntiEntropySession} runs at a time, and a peer that requests another is declined and soon retries. No
 * tombstone that arrives during a session is purged before its end, because it would look like a lost register.
 *
 * <p>A range in which a session or an audit finds damage is <em>rechecked</em> with every member right away, because
 * any of them may have a lost register, own a wrong counter entry, or hold a wrong copy of a local one.
 *
 * <p>A snapshot can hide a branch of a forked log; see {@link ForkDetector#beforeSkip}. The shard then compares itself
 * with each member as soon as possible, and also verifies the counter entries when the partner is the log's origin. If
 * everything matches, there was no branch. A difference is treated as a fork. A faulty disk could also be the cause,
 * but the only cost is then that the origin re-bootstraps.
 *
 * <p>After a split, the two halves can no longer repair each other, and all new nodes may have copied the same damaged
 * member. The shard therefore also compares itself with each member of the other half until they match, starting as
 * soon as the new nodes have joined.
 */
final class AntiEntropyScheduler {
    /** A write may have to wait for one increment of upkeep, and this many rows take less than a millisecond. */
    private static final int UPKEEP_ROWS_MAX = 250;

    /** Further damage is left to the next pass. */
    private static final int RECHECKS_MAX = 1_000;

    private static final long NEVER_SET = Long.MIN_VALUE;

    private final ReplicaId self;
    private final ReplicaSettings settings;
    private final Rules rules;
    private final ShardReader store;
    private final Peers peers;
    private final Counting counting;
    private final ForkDetector forks;
    private final DigestPass pass;
    private long retryAt = NEVER_SET;
    private long lastId = NEVER_SET;
    private Optional<ReplicaId> lastPartner = Optional.empty();

    /** The peer that was declined last. It is the next partner, so that two busy peers cannot starve each other. */
    private Optional<ReplicaId> declined = Optional.empty();

    /** The members whose registers have matched since the last merged snapshot. */
    private final Set<ReplicaId> matching = new HashSet<>();

    /** The ranges to recheck, each with the members that it has been compared with since its last repair. */
    private final Map<DigestScope, Set<ReplicaId>> rechecks = new LinkedHashMap<>();

    /** The session in progress, or {@code null}. */
    private AntiEntropySession session;

    /** The scope with which that session began. */
    private DigestScope requested;

    /** The applied vector when that session began. */
    private VersionVector start;

    AntiEntropyScheduler(
            ReplicaId self,
            DigestPass pass,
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
        this.pass = pass;
    }

    DigestPass pass() {
        return pass;
    }

    /** Returns the applied vector at the start of the session in progress, beyond which nothing may be purged. */
    Optional<VersionVector> sessionStart() {
        return isBusy() ? Optional.of(start) : Optional.empty();
    }

    /** Whether the session's work is upkeep; see {@link Stepper#hasOnlyUpkeep}. */
    boolean isUpkeep() {
        return isBusy() && session.isUpkeep();
    }

    private boolean isBusy() {
        return session != null;
    }

    /**
     * Starts a session if one is due, and ends one that has timed out.
     *
     * @param pending whether the registers do not correspond to the applied vector, as while a snapshot is merged
     */
    void tick(StepState step, boolean pending) {
        long now = step.now.ticks();
        pass.tick(step);
        if (isBusy()) {
            session.keepAlive(step);
        }
        if (isBusy() && (session.isTimedOut(step) || step.members.isRetired(session.partner))) {
            abort(step);
        }
        if (forks.isUnproven() && step.members.active().stream().noneMatch(member -> awaitsMatch(step, member))) {
            forks.proven(step);
        }
        if (isBusy() || pending) {
            return;
        }
        if (now >= retryAt) {
            prove(step);
        }
        pass.due(step).ifPresent(scope -> initiate(step, scope, peer -> true));
        if (now >= retryAt) {
            recheck(step);
        }
    }

    private void prove(StepState step) {
        initiate(step, DigestScope.PROOF, peer -> awaitsMatch(step, peer));
    }

    private void recheck(StepState step) {
        rechecks.values().removeIf(confirmed -> areAllMembers(step, confirmed));
        rechecks.forEach((scope, confirmed) -> initiate(step, scope, peer -> !confirmed.contains(peer)));
    }

    /** Starts a session, unless one is in progress or no wanted peer is available. */
    private void initiate(StepState step, DigestScope scope, Predicate<ReplicaId> wanted) {
        if (!isBusy() && !step.repaired) {
            partner(step, wanted)
                    .ifPresent(peer -> begin(step, peer, nextId(step), scope).initiate(step));
        }
    }

    /** Several sessions may begin within one millisecond. */
    private long nextId(StepState step) {
        lastId = Math.max(lastId + 1, step.now.ticks());
        return lastId;
    }

    /** Schedules a recheck of a subject. Half of the capacity is reserved for the findings of sessions. */
    void suspect(Subject subject) {
        if (rechecks.size() < RECHECKS_MAX / 2) {
            rechecks.put(new DigestScope(Purpose.RECHECK, Optional.of(subject), Optional.empty(), 1), Set.of());
        }
    }

    private boolean areAllMembers(StepState step, Set<ReplicaId> others) {
        return step.members.active().stream().allMatch(member -> member.equals(self) || others.contains(member));
    }

    /** Whether a possible fork or a split is waiting for this shard to match a member. */
    private boolean awaitsMatch(StepState step, ReplicaId member) {
        return !member.equals(self)
                && !matching.contains(member)
                && (forks.isUnproven() || isInOtherHalf(step.members, member));
    }

    private boolean isInOtherHalf(MemberTable members, ReplicaId member) {
        return rules.comparesBeforeCutover(!members.cell().isNone()
                && !members.get(member).cell().equals(members.get(self).cell()));
    }

    /** Whether this shard has matched every member from which a cutover would separate it. */
    boolean matchesOtherHalf(MemberTable members) {
        return members.active().stream()
                .allMatch(member -> matching.contains(member) || !isInOtherHalf(members, member));
    }

    /** Invalidates the session and earlier results after a snapshot has been merged. */
    void merged(StepState step) {
        cancel(step);
        matching.clear();
    }

    /** Aborts the session, if there is one. */
    void cancel(StepState step) {
        if (isBusy()) {
            abort(step);
        }
    }

    /**
     * Returns the next connected peer in round-robin order. The deltas in its last report must be applied here, because
     * a shard that is working through a backlog would have to roll forward too far.
     */
    private Optional<ReplicaId> partner(StepState step, Predicate<ReplicaId> wanted) {
        List<ReplicaId> eligible = peers.connected().stream()
                .filter(peer -> step.members.isActive(peer.peer) && wanted.test(peer.peer))
                .filter(peer -> !peer.view().pending() && peer.view().forks().equals(step.state.forks()))
                .filter(peer -> step.applied.covers(peer.view().applied()))
                .map(peer -> peer.peer)
                .toList();
        if (declined.filter(eligible::contains).isPresent()) {
            return declined;
        }
        Optional<ReplicaId> next = eligible.stream()
                .filter(peer ->
                        lastPartner.map(last -> peer.compareTo(last) > 0).orElse(true))
                .findFirst();
        return next.or(() -> eligible.stream().findFirst());
    }

    private AntiEntropySession begin(StepState step, ReplicaId partner, long id, DigestScope scope) {
        long now = step.now.ticks();
        session = new AntiEntropySession(id, self, partner, settings.snapshots(), rules, counting, store, scope);
        requested = scope;
        start = step.state.applied();
        lastPartner = Optional.of(partner);
        declined = declined.filter(peer -> !peer.equals(partner));
        retryAt = now + settings.snapshots().retryMillis();
        return session;
    }

    /** Handles a request, or a later phase of the current session. */
    void receive(StepState step, ReplicaId from, Message.Digest digest, boolean pending) {
        if (digest.phase() == Phase.REQUEST) {
            requested(step, from, digest, pending);
        } else if (digest.phase() == Phase.COMPARED) {
            pass.announced(from, digest.applied());
        } else if (isCurrent(from, digest.session())) {
            if (digest.phase() == Phase.BUSY || digest.phase() == Phase.ACCEPT || digest.phase() == Phase.HASHES) {
                session.receive(step, digest);
                endIfComplete(step);
            } else {
                conclude(step);
            }
        } else if (digest.phase() == Phase.BUSY) {
            // The session has ended only here. The peer would decline all requests until it has read its range.
            step.send(from, Message.Digest.abort(digest.session()));
        }
    }

    private void requested(StepState step, ReplicaId from, Message.Digest request, boolean pending) {
        boolean waits = isBusy() && session.awaitsAcceptance();
        if (waits && isWith(from)) {
            // The requests have crossed, and that of the smaller replica id prevails.
            if (self.compareTo(from) < 0) {
                return;
            }
            close();
        } else if (waits && new SplittableRandom(self.hashCode() + step.now.ticks()).nextBoolean()) {
            // Peers whose requests form a cycle would livelock if none yielded, and a fixed order would starve one.
            abort(step);
        }
        if (!isBusy() && !pending) {
            begin(step, from, request.session(), request.scope()).respondTo(step, request);
        } else if (!isCurrent(from, request.session())) {
            declined = Optional.of(from);
            step.send(from, Message.Digest.abort(request.session()));
        }
    }

    private boolean isWith(ReplicaId peer) {
        return isBusy() && session.partner.equals(peer);
    }

    private boolean isCurrent(ReplicaId peer, long id) {
        return isWith(peer) && session.id == id;
    }

    /** Passes the deltas of a step to the session. Called when the step has sealed its last delta. */
    void stepped(StepState step) {
        if (isBusy() && !session.retain(step)) {
            abort(step);
        }
    }

    /** Handles registers of a differing bucket. */
    void rows(StepState step, ReplicaId from, Message.DigestRows rows) {
        if (!isCurrent(from, rows.session())) {
            return;
        }
        if (session.rows(step, rows)) {
            endIfComplete(step);
        } else {
            abort(step);
        }
    }

    /** Whether {@link #work} has something to do. */
    boolean hasWork(StepState step) {
        return isBusy() && session.hasWork(step.applied);
    }

    /** Performs one increment of the session. */
    void work(StepState step, boolean pending) {
        if (!isBusy()) {
            return;
        }
        if (pending) {
            abort(step);
            return;
        }
        int rows = settings.snapshots().chunkRows();
        session.work(step, isUpkeep() ? Math.min(rows, UPKEEP_ROWS_MAX) : rows);
        endIfComplete(step);
    }

    private void endIfComplete(StepState step) {
        if (!session.isComplete()) {
            return;
        }
        if (conclude(step)) {
            // Not at the next tick, because a member whose ticks come first could keep one side busy at every one.
            prove(step);
            recheck(step);
        }
    }

    /** Ends the session if its link is closed or replaced, because messages may have been lost. */
    void linkChanged(StepState step, ReplicaId peer) {
        if (isWith(peer)) {
            conclude(step);
        }
    }

    private void abort(StepState step) {
        step.send(session.partner, Message.Digest.abort(session.id));
        conclude(step);
    }

    /**
     * Acts on the findings of a session, complete or not, and schedules the next one.
     *
     * @return whether the two shards have matched
     */
    private boolean conclude(StepState step) {
        DigestScope scope = session.scope();
        boolean complete = session.isComplete() && !session.leavesBuckets();
        boolean whole = scope.first().isEmpty() && scope.end().isEmpty();
        if (complete) {
            repairCounts(step, scope);
            pass.compared(step, scope, start, session.isInitiator());
        } else if (session.isInitiator() && scope.purpose() != Purpose.RECHECK) {
            pass.failed(step);
        }
        session.report(step);
        boolean matched = false;
        if (session.registersDiffer()) {
            matching.remove(session.partner);
            forks.registersDiffer(step, session.partner);
        } else if (session.peerEntriesDiffer() && forks.isUnproven(session.partner)) {
            forks.entriesDiffer(step, session.partner);
        } else if (complete) {
            if (whole) {
                matching.add(session.partner);
            }
            retryAt = step.now.ticks();
            matched = true;
        }
        close();
        return matched;
    }

    private void repairCounts(StepState step, DigestScope scope) {
        DigestScope range = new DigestScope(Purpose.RECHECK, scope.first(), scope.end(), 0);
        Set<ReplicaId> earlier = rechecks.remove(rechecks.containsKey(requested) ? requested : range);
        Set<ReplicaId> confirmed = new HashSet<>(earlier == null ? Set.of() : earlier);
        confirmed.add(session.partner);
        boolean changed = session.repairCounts(step, areAllMembers(step, confirmed));
        if ((changed || earlier != null || session.needsOtherMembers()) && rechecks.size() < RECHECKS_MAX) {
            rechecks.put(range, changed ? Set.of(session.partner) : confirmed);
        }
    }

    /** Releases the read snapshot. */
    void close() {
        if (isBusy()) {
            session.close();
            session = null;
        }
    }
}
