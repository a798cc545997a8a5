package dev.likewise.crdt.invariants;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import java.util.Optional;
import java.util.stream.Stream;

/** One thing that happens in a history; see the methods of {@link ModelCluster}. */
public sealed interface Step {
    /** Makes it happen. */
    void run(ModelCluster cluster);

    /** Simpler steps of the same kind. */
    default Stream<Step> smaller() {
        return Stream.empty();
    }

    /** A user taps. */
    record Tap(int replica, int key, boolean present, long ageMicros) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.tap(replica, key, present, ageMicros);
        }

        @Override
        public Stream<Step> smaller() {
            return Stream.of(new Tap(replica, key, present, 0), new Tap(replica, 0, present, ageMicros))
                    .filter(step -> !step.equals(this))
                    .map(Step.class::cast);
        }
    }

    /** A user reacts. */
    record React(int replica, int key, int kind) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.change(replica, key, CountingRule.put(kind, Body.NONE));
        }
    }

    /** A user adds or changes a comment. */
    record ChangeComment(int replica, int key, Verb verb, CommentStatus status) implements Step {
        enum Verb {
            ADD,
            EDIT,
            MODERATE,
            APPROVE,
            REMOVE
        }

        @Override
        public void run(ModelCluster cluster) {
            cluster.change(
                    replica,
                    key,
                    switch (verb) {
                        case ADD -> new Comment(status, "ann", "added").add(HybridTimestamp.ZERO);
                        case EDIT -> new Comment(status, "ann", "edited").edit();
                        case MODERATE ->
                            (old, stamp) ->
                                    Comment.moderate(status, versionIn(old)).apply(old, stamp);
                        case APPROVE ->
                            (old, stamp) -> Comment.approve(versionIn(old)).apply(old, stamp);
                        case REMOVE ->
                            (old, stamp) -> Optional.of(old)
                                    .filter(LwwRegister::present)
                                    .map(held -> CountingRule.tap(held, false, stamp));
                    });
        }

        private static String versionIn(LwwRegister register) {
            return Comment.undeleted(register).map(Comment::version).orElse("");
        }
    }

    /** A replica sends a register, either its own or one that it has received. */
    record SendRegister(int from, int to, int key) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.sendRegister(from, to, key);
        }

        @Override
        public Stream<Step> smaller() {
            return key == 0 ? Stream.empty() : Stream.of(new SendRegister(from, to, 0));
        }
    }

    /** A replica sends all counter entries of one subject. */
    record SendCounterEntries(int from, int to, int key) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.sendEntries(from, to, key);
        }
    }

    /** A replica sends its full state. */
    record SendState(int from, int to) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.sendState(from, to);
        }
    }

    /** A message is delivered, and may be delivered again later. */
    record Deliver(int message, boolean again) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.deliver(message, again);
        }

        @Override
        public Stream<Step> smaller() {
            return message == 0 ? Stream.empty() : Stream.of(new Deliver(0, again), new Deliver(message - 1, again));
        }
    }

    /** A message never arrives. */
    record Drop(int message) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.drop(message);
        }
    }

    /** Time passes. */
    record AdvanceTime(long micros) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.pass(micros);
        }
    }

    /** A wall clock jumps. */
    record Skew(int replica, long micros) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.skew(replica, micros);
        }
    }

    /** A link is partitioned in one direction. */
    record Partition(int from, int to) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.partition(from, to);
        }
    }

    /** All links heal. */
    record Heal() implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.heal();
        }
    }

    /** A disk is lost. */
    record LoseDisk(int replica) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.lose(replica);
        }
    }

    /** A replica learns which others are lost. */
    record LearnOfLosses(int replica) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.learn(replica);
        }
    }

    /** A new replica joins. */
    record Join(int donor) implements Step {
        @Override
        public void run(ModelCluster cluster) {
            cluster.join(donor);
        }
    }
}
