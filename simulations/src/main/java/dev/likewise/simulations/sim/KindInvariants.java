package dev.likewise.simulations.sim;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.RegisterWrite;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The invariants of reactions and comments. They apply with and without disasters, and use kinds and texts rather than
 * ranks.
 */
final class KindInvariants {
    private static final String STAYS_DELETED = "a deleted comment never reappears";

    private KindInvariants() {}

    static void stepped(World world, SimNode node, StepOutcome outcome) {
        int shard = outcome.view().shard();
        for (Attempt attempt : Attempt.allOf(outcome.replies())) {
            Operation operation = attempt.operation();
            if (attempt.isWritten()) {
                world.counters.add(Counter.REACTIONS, operation.verb() == Operation.Verb.REACT ? 1 : 0);
                world.counters.add(Counter.COMMENT_CHANGES, operation.isCommentWrite() ? 1 : 0);
                written(node, shard, attempt);
            } else if (operation.verb() == Operation.Verb.DELETE
                    && attempt.writes()
                    && !attempt.isRejected()
                    && Operation.isAlive(attempt.result().before())) {
                throw new InvariantViolation("no newer change supersedes a deletion", node, shard, attempt.toString());
            }
        }
        outcome.commit().ifPresent(commit -> requireDeletedStay(node, commit));
    }

    private static void written(SimNode node, int shard, Attempt attempt) {
        LwwRegister old = attempt.result().before();
        LwwRegister register = attempt.result().register();
        boolean changed = old.present() != register.present() || old.kind() != register.kind();
        if (!attempt.operation().isReflectedIn(register, old)
                || changed != (attempt.result().kind() == WriteResult.Kind.CHANGED)) {
            throw new InvariantViolation("a written register matches its request", node, shard, attempt.toString());
        }
    }

    private static void requireDeletedStay(SimNode node, Commit commit) {
        for (RegisterWrite write : commit.registers()) {
            LwwRegister before = write.before().register();
            if (write.key().subject().relation().holdsComments()
                    && !before.isNever()
                    && !Operation.isAlive(before)
                    && Operation.isAlive(write.after().register())) {
                throw new InvariantViolation(
                        STAYS_DELETED,
                        node,
                        commit.shard(),
                        EventTrace.key(write.key()) + " " + EventTrace.register(before) + " became "
                                + EventTrace.register(write.after()));
            }
        }
    }

    /** Checks after convergence that every comment that one of these attempts deleted or removed is still deleted. */
    static void requireDeleted(World world, SimNode node, Stream<Attempt> safe) {
        safe.filter(attempt -> attempt.isWritten() && attempt.operation().isFinal())
                .forEach(attempt -> {
                    int shard = world.shardOf(attempt.key());
                    LwwRegister held = node.register(attempt.key());
                    if (Operation.isAlive(held)) {
                        throw new InvariantViolation(
                                STAYS_DELETED, node, shard, EventTrace.register(held) + " after " + attempt);
                    }
                });
    }

    /**
     * After convergence, a comment with an acknowledged verdict is deleted or descends from a verdict. An edit or an
     * approval can therefore follow a moderator's decision, but never wins against one that it has not seen.
     */
    static void requireVerdictsWin(World world, SimNode node, List<Attempt> attempts) {
        Map<RegisterKey, Map<LwwRegister, Attempt>> writers = new HashMap<>();
        attempts.stream()
                .filter(attempt -> attempt.isWritten() && attempt.operation().isCommentWrite())
                .forEach(attempt -> writers.computeIfAbsent(attempt.key(), first -> new HashMap<>())
                        .put(attempt.result().register(), attempt));
        for (Attempt verdict : attempts) {
            if (verdict.isWritten()
                    && verdict.state() == Attempt.State.RESPONDED
                    && verdict.operation().verb() == Operation.Verb.MODERATE) {
                LwwRegister held = node.register(verdict.key());
                if (Operation.isAlive(held) && !descendsFromVerdict(held, writers.get(verdict.key()))) {
                    throw new InvariantViolation(
                            "a verdict wins over every edit and approval that has not seen a verdict",
                            node,
                            world.shardOf(verdict.key()),
                            EventTrace.register(held) + " after " + verdict);
                }
            }
        }
    }

    private static boolean descendsFromVerdict(LwwRegister register, Map<LwwRegister, Attempt> writers) {
        Attempt writer = writers.get(register);
        while (writer != null && writer.operation().verb() != Operation.Verb.MODERATE) {
            writer = writers.get(writer.result().before());
        }
        return writer != null;
    }

    /**
     * Checks after convergence that the count of each kind equals the number of its elements. Because
     * {@link ConvergenceInvariants} checks the sum over all kinds, it follows that the reactions add up to the number
     * of users, and that a comment count equals the number of visible comments.
     */
    static void requireCounts(SimNode node, int shard) {
        ShardReader store = node.store().shard(shard);
        Map<Subject, long[]> members = new TreeMap<>();
        store.forEachCounter((subject, entries) -> members.put(subject, new long[LwwRegister.KINDS]));
        store.forEachRegister(
                (key, stored) -> members.computeIfAbsent(key.subject(), first -> new long[LwwRegister.KINDS])[
                                stored.register().kind()] +=
                        stored.register().weight());
        members.forEach((subject, expected) -> {
            PnVector entries = store.counterEntries(subject);
            for (int kind = 0; kind < LwwRegister.KINDS; kind++) {
                if (entries.raw(kind) != expected[kind]) {
                    throw new InvariantViolation(
                            subject.relation().holdsComments()
                                    ? "after convergence the count of a status is the number of its comments"
                                    : "after convergence the count of a reaction is the number of its users",
                            node,
                            shard,
                            subject + EventTrace.forKind(kind) + ": the count is " + entries.raw(kind)
                                    + ", but the number of elements is " + expected[kind]);
                }
            }
        });
    }
}
