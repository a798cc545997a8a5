package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** What happens to a tap: its stamp, its record, and that it survives. */
final class TapLaws {
    private final World world;
    private final History history;
    private final PurgeLaws purges;

    /** By node and key, the highest register that was answered. */
    private final List<Map<RegisterKey, Register>> answered = new ArrayList<>();

    TapLaws(World world, History history, PurgeLaws purges) {
        this.world = world;
        this.history = history;
        this.purges = purges;
        for (int node = 0; node < world.plan.nodes(); node++) {
            answered.add(new HashMap<>());
        }
    }

    void stepped(SimNode node, int shard, Now now, Outcome outcome) {
        for (Outcome.Reply reply : outcome.replies()) {
            Attempt attempt = (Attempt) reply.tap();
            attempt.stepped(reply.result());
            world.story.tell(node.index, shard, () -> "takes " + attempt);
            if (attempt.isWritten()) {
                stamped(node, shard, now, attempt);
            } else {
                require(
                        attempt.isLate()
                                || attempt.isRefused()
                                || !attempt.writes()
                                || !attempt.deed()
                                        .isDue(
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

    private void stamped(SimNode node, int shard, Now now, Attempt attempt) {
        Register register = attempt.result().register();
        Stamp stamp = register.stamp();
        require(register.present() == attempt.present(), "a tap is what was asked", node, shard, attempt);
        require(stamp.replica().equals(node.id), "a stamp names the replica that took the tap", node, shard, attempt);
        Register last = answered.get(node.index).getOrDefault(attempt.key(), Register.NEVER);
        require(Expected.beats(register, last), "the stamps of local taps rise per key and rank", node, shard, attempt);
        HybridTimestamp limit = new HybridClock(world.plan.replicas().maxClockDriftMicros(), HybridTimestamp.ZERO)
                .limit(now.wallMicros());
        HybridTimestamp session = HybridTimestamp.min(attempt.session(), limit);
        require(stamp.time().compareTo(session) > 0, "a tap comes after its session", node, shard, attempt);
        HybridTimestamp horizon = node.store().shard(shard).state().horizon();
        require(stamp.time().compareTo(horizon) > 0, "no tap is stamped at or below the horizon", node, shard, attempt);
    }

    /** The step's own records hold all written taps of the step, in order. Settled tombstones come after them. */
    void committed(SimNode node, Commit commit, List<Outcome.Reply> replies) {
        int shard = commit.shard();
        History.Log log = history.log(shard, node.id);
        Iterator<Attempt> written = replies.stream()
                .map(reply -> (Attempt) reply.tap())
                .filter(Attempt::isWritten)
                .iterator();
        for (StoredRecord record : commit.records()) {
            if (record.origin().equals(node.id)) {
                for (DecodedRecord.Tap tap : log.entry(record.seq()).decoded().taps()) {
                    if (written.hasNext()) {
                        recorded(node, shard, log, record.seq(), tap, written.next());
                    } else {
                        purges.settled(node, commit, tap);
                    }
                }
            }
        }
        if (written.hasNext()) {
            require(false, "every tap is in a record", node, shard, written.next());
        }
    }

    private static void recorded(
            SimNode node, int shard, History.Log log, long seq, DecodedRecord.Tap tap, Attempt attempt) {
        boolean same = tap.key().equals(attempt.key())
                && tap.register().equals(attempt.result().register());
        require(same, "a record holds the taps as they were answered", node, shard, attempt);
        attempt.committed(seq);
        log.tap(attempt);
        require(
                attempt.isBackdated() || attempt.time().compareTo(log.promised()) > 0,
                "later taps get larger stamps than the time that others were told is complete",
                node,
                shard,
                attempt);
    }

    void released(SimNode node, Outcome outcome) {
        for (Outcome.Reply reply : outcome.replies()) {
            Attempt attempt = (Attempt) reply.tap();
            if (attempt.isWritten()) {
                answered.get(node.index)
                        .merge(attempt.key(), attempt.result().register(), (a, b) -> Expected.beats(b, a) ? b : a);
            }
        }
    }

    /** After a crash the store still holds each answered tap, or a newer one. */
    void reloaded(SimNode node) {
        answered.get(node.index).forEach((key, last) -> {
            int shard = world.shardOf(key);
            Register held =
                    world.laws.expected(node, shard).stands().register(key).register();
            if (Expected.beats(last, held)) {
                throw new LawBroken(
                        "an acknowledged tap survives",
                        node,
                        shard,
                        key + ": answered " + Story.register(last) + ", now holds " + Story.register(held));
            }
        });
    }

    private static void require(boolean holds, String law, SimNode node, int shard, Attempt attempt) {
        if (!holds) {
            throw new LawBroken(law, node, shard, attempt.toString());
        }
    }
}
