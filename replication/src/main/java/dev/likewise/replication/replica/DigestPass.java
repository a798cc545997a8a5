package dev.likewise.replication.replica;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.DigestFrame.Phase;
import dev.likewise.replication.proto.DigestFrame.Purpose;
import dev.likewise.replication.store.ShardState.Pass;
import dev.likewise.replication.wire.Message;
import dev.likewise.replication.wire.Message.DigestScope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The periodic anti-entropy pass over one shard (ADR 0057). It consists of sessions over consecutive ranges, and its
 * position is part of the shard's state, so that a restart or a broken link repeats only one range.
 *
 * <p>A member that has lost an unlike gets it back only while the others have its tombstone. Because a pass can take
 * any length of time, members announce their passes, and a tombstone is kept until each has completed one with it.
 */
final class DigestPass {
    /** The first passes of a node's shards are staggered over this many parts of the interval. */
    private static final int PARTS = 16;

    /** The length of a range. Each session opens a read snapshot, which makes the store write back its buffers. */
    private static final int RANGE_CHUNKS = 100;

    private static final long NEVER_SET = Long.MIN_VALUE;

    private final ReplicaId self;
    private final ReplicaSettings settings;
    private final Peers peers;
    private final int part;
    private final boolean holdsTombstones;
    private final Map<ReplicaId, VersionVector> announced = new HashMap<>();
    private Pass pass;
    private long dueAt = NEVER_SET;

    /** The longest wait of a pass that is in progress or late. It doubles with each failure. */
    private long retryMillis;

    DigestPass(ReplicaId self, int shard, ReplicaSettings settings, Rules rules, Peers peers, Pass stored) {
        this.self = self;
        this.settings = settings;
        this.peers = peers;
        this.part = 1 + shard % PARTS;
        this.holdsTombstones = rules.awaitsPass(settings.digestMillis(), settings.purge());
        this.pass = rules.resumes(stored);
        this.retryMillis = settings.snapshots().retryMillis();
    }

    Pass state() {
        return pass;
    }

    void tick(StepState step) {
        long now = step.now.ticks();
        if (dueAt == NEVER_SET) {
            dueAt = now + settings.digestMillis() * part / PARTS;
        }
        if (step.applied.equals(VersionVector.EMPTY) || isAlone(step)) {
            pass = Pass.NONE;
            dueAt = now < dueAt ? dueAt : now + settings.digestMillis() / PARTS;
        } else if (pass.equals(Pass.NONE)) {
            pass = Pass.ended(VersionVector.EMPTY, wallMillis(step));
        } else if (isPending(step)) {
            dueAt = Math.min(dueAt, now + retryMillis);
        }
    }

    private boolean isAlone(StepState step) {
        return step.members.active().stream().allMatch(self::equals);
    }

    /** Whether a pass is in progress or late. Only the wall clock can tell the latter after a restart. */
    private boolean isPending(StepState step) {
        return pass.next().isPresent() || wallMillis(step) - pass.endedMillis() > settings.digestMillis();
    }

    private static long wallMillis(StepState step) {
        return step.now.wallMicros() / 1_000;
    }

    /** Returns the next range if it is due. */
    Optional<DigestScope> due(StepState step) {
        int rows = RANGE_CHUNKS * settings.snapshots().chunkRows();
        return step.now.ticks() < dueAt
                ? Optional.empty()
                : Optional.of(new DigestScope(Purpose.PASS, pass.next(), Optional.empty(), rows));
    }

    /** Handles a session that this shard initiated and could not complete. */
    void failed(StepState step) {
        retryMillis = Math.min(2 * retryMillis, settings.snapshots().timeoutMillis());
        dueAt = step.now.ticks() + settings.digestMillis() / PARTS;
    }

    /**
     * Handles a complete session, which advances the pass if it covers its position, whoever has initiated it.
     *
     * @param start the applied vector when the session began
     */
    void compared(StepState step, DigestScope scope, VersionVector start, boolean initiated) {
        retryMillis = settings.snapshots().retryMillis();
        boolean covers = pass.next()
                .map(next -> scope.reaches(next) && scope.first().orElse(next).compareTo(next) <= 0)
                .orElse(scope.first().isEmpty());
        VersionVector begun = scope.first().isEmpty() ? start : pass.begun();
        if (covers && scope.end().isEmpty()) {
            pass = Pass.ended(begun, wallMillis(step));
            dueAt = step.now.ticks() + settings.digestMillis();
            peers.connected().forEach(peer -> announce(step, peer.peer));
        } else if (covers) {
            pass = new Pass(scope.end(), begun, pass.compared(), pass.endedMillis());
        }
        if (scope.purpose() == Purpose.PASS && isPending(step)) {
            // The responder goes next, because its own pass may be at another position.
            dueAt = step.now.ticks() + (initiated ? retryMillis : 0);
        }
    }

    /** Tells a peer about the last complete pass. */
    void announce(StepState step, ReplicaId peer) {
        if (!pass.compared().equals(VersionVector.EMPTY)) {
            step.send(peer, new Message.Digest(0, Phase.COMPARED, pass.compared(), List.of()));
        }
    }

    void announced(ReplicaId peer, VersionVector compared) {
        announced.put(peer, compared);
    }

    /** Returns the last delta of an origin whose tombstones anti-entropy no longer needs. */
    long comparedSeq(StepState step, ReplicaId origin) {
        if (!holdsTombstones || isAlone(step)) {
            return Long.MAX_VALUE;
        }
        return step.members.active().stream()
                .map(member ->
                        member.equals(self) ? pass.compared() : announced.getOrDefault(member, VersionVector.EMPTY))
                .mapToLong(compared -> compared.seq(origin))
                .min()
                .orElseThrow();
    }
}
