package dev.likewise.simulations.sim;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The laws of reactions and comments. They hold in both courses, and judge by kinds and texts, not by ranks. */
final class KindLaws {
    private static final String STAYS_DELETED = "a deleted comment never comes back";

    private KindLaws() {}

    static void stepped(World world, SimNode node, Outcome outcome) {
        int shard = outcome.view().shard();
        for (Attempt attempt : Attempt.allOf(outcome.replies())) {
            Deed deed = attempt.deed();
            if (attempt.isWritten()) {
                world.counters.add(Counter.REACTIONS, deed.verb() == Deed.Verb.REACT ? 1 : 0);
                world.counters.add(Counter.COMMENT_CHANGES, deed.isOfComment() ? 1 : 0);
                written(node, shard, attempt);
            } else if (deed.verb() == Deed.Verb.DELETE
                    && attempt.writes()
                    && !attempt.isRefused()
                    && Deed.isAlive(attempt.result().before())) {
                throw new LawBroken("no newer change supersedes a deletion", node, shard, attempt.toString());
            }
        }
        outcome.commit().ifPresent(commit -> requireDeletedStay(node, commit));
    }

    private static void written(SimNode node, int shard, Attempt attempt) {
        Register old = attempt.result().before();
        Register register = attempt.result().register();
        boolean changed = old.present() != register.present() || old.kind() != register.kind();
        if (!attempt.deed().isDoneIn(register, old)
                || changed != (attempt.result().kind() == TapResult.Kind.CHANGED)) {
            throw new LawBroken("a tap is what was asked", node, shard, attempt.toString());
        }
    }

    private static void requireDeletedStay(SimNode node, Commit commit) {
        for (RegisterWrite write : commit.registers()) {
            Register before = write.before().register();
            if (Relation.holdsComments(write.key().subject().relation())
                    && !before.isNever()
                    && !Deed.isAlive(before)
                    && Deed.isAlive(write.after().register())) {
                throw new LawBroken(
                        STAYS_DELETED,
                        node,
                        commit.shard(),
                        Story.key(write.key()) + " " + Story.register(before) + " became "
                                + Story.register(write.after()));
            }
        }
    }

    /** At rest, no comment is alive that one of these attempts has deleted or removed. */
    static void requireDeleted(World world, SimNode node, Stream<Attempt> safe) {
        safe.filter(attempt -> attempt.isWritten() && attempt.deed().isFinal()).forEach(attempt -> {
            int shard = world.shardOf(attempt.key());
            Register held = held(world, node, attempt.key());
            if (Deed.isAlive(held)) {
                throw new LawBroken(STAYS_DELETED, node, shard, Story.register(held) + " after " + attempt);
            }
        });
    }

    /**
     * After convergence, a comment with an acknowledged verdict is deleted or descends from a verdict. An edit or an
     * approval can therefore follow a moderator's decision, but never wins against one that it has not seen.
     */
    static void requireVerdictsWin(World world, SimNode node, List<Attempt> attempts) {
        Map<RegisterKey, Map<Register, Attempt>> writers = new HashMap<>();
        attempts.stream()
                .filter(attempt -> attempt.isWritten() && attempt.deed().isOfComment())
                .forEach(attempt -> writers.computeIfAbsent(attempt.key(), first -> new HashMap<>())
                        .put(attempt.result().register(), attempt));
        for (Attempt verdict : attempts) {
            if (verdict.isWritten()
                    && verdict.state() == Attempt.State.ANSWERED
                    && verdict.deed().verb() == Deed.Verb.JUDGE) {
                Register held = held(world, node, verdict.key());
                if (Deed.isAlive(held) && !descendsFromVerdict(held, writers.get(verdict.key()))) {
                    throw new LawBroken(
                            "a verdict wins over every edit and approval that has not seen a verdict",
                            node,
                            world.shardOf(verdict.key()),
                            Story.register(held) + " after " + verdict);
                }
            }
        }
    }

    private static boolean descendsFromVerdict(Register register, Map<Register, Attempt> writers) {
        Attempt writer = writers.get(register);
        while (writer != null && writer.deed().verb() != Deed.Verb.JUDGE) {
            writer = writers.get(writer.result().before());
        }
        return writer != null;
    }

    private static Register held(World world, SimNode node, RegisterKey key) {
        return node.store()
                .shard(world.shardOf(key))
                .registers(List.of(key))
                .get(0)
                .register();
    }

    /**
     * At rest, the count of each kind is the number of its members. {@link RestLaws} checks the sum of all kinds. So the
     * reactions add up to the number of people, and the count of comments is the number of visible comments.
     */
    static void requireCounts(SimNode node, int shard) {
        ShardReader store = node.store().shard(shard);
        Map<Subject, long[]> members = new TreeMap<>();
        store.forEachColumns((subject, columns) -> members.put(subject, new long[Register.KINDS]));
        store.forEachRegister(
                (key, stored) -> members.computeIfAbsent(key.subject(), first -> new long[Register.KINDS])[
                                stored.register().kind()] +=
                        stored.register().weight());
        members.forEach((subject, expected) -> {
            PnVector columns = store.columns(subject);
            for (int kind = 0; kind < Register.KINDS; kind++) {
                if (columns.raw(kind) != expected[kind]) {
                    throw new LawBroken(
                            Relation.holdsComments(subject.relation())
                                    ? "at rest the count of a status is the number of its comments"
                                    : "at rest the count of a reaction is the number of its people",
                            node,
                            shard,
                            subject + ", kind " + kind + ": count " + columns.raw(kind) + ", members "
                                    + expected[kind]);
                }
            }
        });
    }
}
