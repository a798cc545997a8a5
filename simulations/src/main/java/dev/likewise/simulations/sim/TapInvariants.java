package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Checks the stamp of each tap, its delta, and that it survives crashes once it is acknowledged. */
final class TapInvariants {
    private static final long SETBACK_MAX_MICROS = 1_000_000;

    private final World world;
    private final History history;
    private final PurgeInvariants purges;

    /** For each node and key, the highest acknowledged register. */
    private final List<Map<RegisterKey, LwwRegister>> responded = new ArrayList<>();

    /** For each node and shard, the highest clock that it has stored before its wall clock was set back. */
    private final Map<List<Integer>, HybridTimestamp> setBackFrom = new HashMap<>();

    TapInvariants(World world, History history, PurgeInvariants purges) {
        this.world = world;
        this.history = history;
        this.purges = purges;
        for (int node = 0; node < world.plan.nodes(); node++) {
            responded.add(new HashMap<>());
        }
    }

    void stepped(SimNode node, int shard, Now now, StepOutcome outcome) {
        HybridTimestamp announced = node.store().shard(shard).state().clock();
        List<Integer> replica = List.of(node.index, shard);
        if (isFarAhead(announced, now)) {
            setBackFrom.put(replica, announced);
        }
        for (StepOutcome.WriteReply reply : outcome.replies()) {
            Attempt attempt = (Attempt) reply.write();
            attempt.stepped(
                    reply.result(),
                    outcome.view().includedUntil(),
                    setBackFrom.getOrDefault(replica, HybridTimestamp.ZERO));
            world.trace.log(node.index, shard, () -> "executes " + attempt.execution());
            require(
                    keepsBatchOrder(attempt, now),
                    "a tap overrides the previous tap of its batch",
                    node,
                    shard,
                    attempt);
            if (attempt.isWritten()) {
                stamped(node, shard, now, attempt);
            } else {
                require(
                        attempt.isLate()
                                || attempt.isRejected()
                                || !attempt.writes()
                                || !attempt.operation()
                                        .mustBeWritten(
                                                reply.result().before(),
                                                node.store()
                                                        .shard(shard)
                                                        .state()
                                                        .horizon()),
                        "only a late tap is superseded",
                        node,
                        shard,
                        attempt);
            }
        }
    }

    /**
     * Whether the register is now newer than the tap's predecessor, either through this tap or through one that has
     * superseded it. A node does not follow a stamp beyond its drift limit unless it has that register.
     */
    private boolean keepsBatchOrder(Attempt attempt, Now now) {
        HybridTimestamp predecessor = attempt.request.tap.predecessor();
        if (predecessor.equals(HybridTimestamp.ZERO) || attempt.isRejected() || !attempt.writes()) {
            return true;
        }
        boolean isTrusted = predecessor.compareTo(driftLimit(now)) <= 0
                || predecessor.equals(attempt.result().before().stamp().time());
        return !isTrusted || attempt.time().compareTo(predecessor) > 0;
    }

    private HybridTimestamp driftLimit(Now now) {
        return new HybridClock(world.plan.replicas().maxClockDriftMicros(), HybridTimestamp.ZERO)
                .limit(now.wallMicros());
    }

    private boolean isFarAhead(HybridTimestamp time, Now now) {
        return now.wallMicros() > 0 && time.micros() - driftLimit(now).micros() > SETBACK_MAX_MICROS;
    }

    private void stamped(SimNode node, int shard, Now now, Attempt attempt) {
        LwwRegister register = attempt.result().register();
        Stamp stamp = register.stamp();
        require(
                register.present() == attempt.present(),
                "a written register matches its request",
                node,
                shard,
                attempt);
        require(
                stamp.replica().equals(node.id),
                "a stamp names the replica that accepted the tap",
                node,
                shard,
                attempt);
        LwwRegister last = responded.get(node.index).getOrDefault(attempt.key(), LwwRegister.NEVER);
        require(
                ExpectedShard.beats(register, last),
                "the stamps of local taps increase per key and rank",
                node,
                shard,
                attempt);
        HybridTimestamp session = HybridTimestamp.min(attempt.session(), driftLimit(now));
        require(stamp.time().compareTo(session) > 0, "a tap is stamped after its session", node, shard, attempt);
        HybridTimestamp horizon = node.store().shard(shard).state().horizon();
        require(stamp.time().compareTo(horizon) > 0, "no tap is stamped at or below the horizon", node, shard, attempt);
        HybridTimestamp forced =
                HybridTimestamp.max(horizon, attempt.result().before().stamp().time());
        require(
                !isFarAhead(stamp.time(), now)
                        || stamp.time().micros() <= forced.micros()
                        || attempt.statedMicros() > 0,
                "a tap is not dated far ahead of its node's wall clock",
                node,
                shard,
                attempt);
    }

    /**
     * Checks that the step's local deltas hold all of its written taps in order, followed by any settled tombstones.
     */
    void committed(SimNode node, Commit commit, List<StepOutcome.WriteReply> replies) {
        int shard = commit.shard();
        History.Log log = history.log(shard, node.id);
        Iterator<Attempt> written = replies.stream()
                .map(reply -> (Attempt) reply.write())
                .filter(Attempt::isWritten)
                .iterator();
        for (StoredDelta delta : commit.deltas()) {
            if (delta.origin().equals(node.id)) {
                for (DecodedDelta.Register tap :
                        log.entry(delta.seq()).decoded().registers()) {
                    if (written.hasNext()) {
                        recorded(node, shard, log, delta.seq(), tap, written.next());
                    } else {
                        purges.settled(node, commit, tap);
                    }
                }
            }
        }
        if (written.hasNext()) {
            require(false, "every tap is in a delta", node, shard, written.next());
        }
    }

    private static void recorded(
            SimNode node, int shard, History.Log log, long seq, DecodedDelta.Register tap, Attempt attempt) {
        boolean same = tap.key().equals(attempt.key())
                && tap.register().equals(attempt.result().register());
        require(same, "a delta holds the taps as they were acknowledged", node, shard, attempt);
        attempt.committed(seq);
        log.tap(attempt);
        require(
                attempt.isBackdated() || attempt.time().compareTo(log.watermark()) > 0,
                "new taps are stamped above the announced watermark",
                node,
                shard,
                attempt);
    }

    void released(SimNode node, StepOutcome outcome) {
        for (StepOutcome.WriteReply reply : outcome.replies()) {
            Attempt attempt = (Attempt) reply.write();
            if (attempt.isWritten()) {
                responded
                        .get(node.index)
                        .merge(attempt.key(), attempt.result().register(), (a, b) -> ExpectedShard.beats(b, a) ? b : a);
            }
        }
    }

    /** Checks that the store still holds each acknowledged tap, or a newer one, after a crash. */
    void reloaded(SimNode node) {
        responded.get(node.index).forEach((key, last) -> {
            int shard = world.shardOf(key);
            LwwRegister held = world.invariants
                    .expected(node, shard)
                    .appliedRows()
                    .register(key)
                    .register();
            if (ExpectedShard.beats(last, held)) {
                throw new InvariantViolation(
                        "an acknowledged tap survives",
                        node,
                        shard,
                        key + ": acknowledged " + EventTrace.register(last) + ", now holds "
                                + EventTrace.register(held));
            }
        });
    }

    private static void require(boolean holds, String invariant, SimNode node, int shard, Attempt attempt) {
        if (!holds) {
            throw new InvariantViolation(invariant, node, shard, attempt.toString());
        }
    }
}
