package dev.likewise.simulations.sim;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.Commit.ElementRowWrite;
import dev.likewise.replication.store.ElementRow;
import java.util.List;
import java.util.Optional;

/** Mutations of moderation, of blocks, and of what each node derives from a comment (ADR 0049). */
enum CommentMutation implements Mutation {
    /** A verdict applies to whatever text the comment has. */
    VERDICT_IGNORES_VERSION(Detector.scenario("verdict-on-an-edited-comment")) {
        @Override
        public Optional<RegisterMutator> change(Operation operation) {
            return operation.verb() != Operation.Verb.MODERATE
                    ? operation.change()
                    : Optional.of((old, stamp) -> Comment.undeleted(old)
                            .flatMap(held -> Comment.moderate(CommentStatus.ofKind(operation.kind()), held.version())
                                    .apply(old, stamp)));
        }
    },
    /** The post's author can approve a comment that a moderator has restricted. */
    VERDICT_DOES_NOT_LOCK(Detector.scenario("approval-against-a-verdict")) {
        @Override
        public Optional<RegisterMutator> change(Operation operation) {
            return operation.verb() == Operation.Verb.MODERATE && operation.kind() == CommentStatus.RESTRICTED.kind()
                    ? Optional.of(Comment.moderate(
                            Comment.CommentStatus.RESTRICTED, false, Comment.versionOf(operation.text())))
                    : operation.change();
        }
    },
    /** An approval has the rank of a verdict, so it wins over an earlier one in another region. */
    APPROVAL_RANKS_AS_VERDICT(Detector.scenario("approval-against-a-verdict")) {
        @Override
        public Optional<RegisterMutator> change(Operation operation) {
            RegisterMutator verdict = Comment.moderate(CommentStatus.VISIBLE, Comment.versionOf(operation.text()));
            return operation.verb() != Operation.Verb.APPROVE
                    ? operation.change()
                    : operation
                            .change()
                            .map(approval -> (old, stamp) ->
                                    approval.apply(old, stamp).flatMap(allowed -> verdict.apply(old, stamp)));
        }
    },
    /** Only the node that has written a comment indexes it by its author. */
    AUTHOR_NOT_DERIVED(Detector.disasters()) {
        @Override
        public StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return DriverMutation.with(outcome, commit -> derivedOnlyAtOrigin(commit, Relation.WROTE, self));
        }
    },
    /** Only the node that has held or reported a comment queues it. */
    QUEUE_NOT_DERIVED(Detector.disasters()) {
        @Override
        public StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return DriverMutation.with(outcome, commit -> derivedOnlyAtOrigin(commit, Relation.QUEUE, self));
        }
    },
    /** Only the node that has written a comment lists it among the recent ones. */
    RECENT_NOT_DERIVED(Detector.disasters()) {
        @Override
        public StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
            return DriverMutation.with(outcome, commit -> derivedOnlyAtOrigin(commit, Relation.RECENT, self));
        }
    },

    /** Authors close the reports of their comments by deleting them. */
    DELETION_CLOSES_REPORTS(Detector.scenario("deletion-of-a-reported-comment")) {
        @Override
        public boolean deletionClosesReports() {
            return true;
        }
    },

    /** A ban has a rank, like a verdict, so a later lift in a region that has not received it loses. */
    BAN_OUTRANKS_LIFT(Detector.scenario("bans-across-partitions")) {
        @Override
        public Body ban(Body correct) {
            return Body.of(1, correct.bytes());
        }
    },

    /** A pin counts even if its comment is hidden or deleted. */
    PIN_IGNORES_STATUS(Detector.disasters()) {
        @Override
        public boolean isPinned(boolean correct, boolean hasPin) {
            return hasPin;
        }
    },
    /** A reply keeps a copy of the name of its parent's author. */
    MENTION_COPIED(Detector.disasters()) {
        @Override
        public Optional<String> mention(Optional<String> correct, Optional<String> whenWritten) {
            return whenWritten;
        }
    },
    /** A follow that has got past a block is never removed. */
    BLOCKED_FOLLOW_KEPT(Detector.scenario("blocks-and-follows-across-partitions")) {
        @Override
        public HybridTimestamp blocksKnownUntil(HybridTimestamp asOf, HybridTimestamp now) {
            return HybridTimestamp.ZERO;
        }

        @Override
        public boolean awaitsAllRegions() {
            return true;
        }
    },
    /** A blocked follower stays for as long as any region is unreachable. */
    UNRELATED_REGION_AWAITED(Detector.scenario("blocks-and-follows-during-an-outage")) {
        @Override
        public boolean awaitsAllRegions() {
            return true;
        }
    },
    /** A node removes a follow for a block whose end it has not received yet. */
    UNBLOCK_NOT_AWAITED(Detector.scenario("blocks-and-follows-across-partitions")) {
        @Override
        public HybridTimestamp blocksKnownUntil(HybridTimestamp asOf, HybridTimestamp now) {
            return now;
        }
    };

    private final Detector detector;

    CommentMutation(Detector detector) {
        this.detector = detector;
    }

    @Override
    public Detector detector() {
        return detector;
    }

    /** Deletes the rows of one relation that the store derives from other replicas' registers. */
    private static Commit derivedOnlyAtOrigin(Commit commit, Relation relation, ReplicaId self) {
        List<ElementRowWrite> deletions = commit.registers().stream()
                .filter(write -> !self.equals(write.after().register().stamp().replica()))
                .flatMap(write ->
                        ElementRow.derivedFrom(write.key(), write.after().register()).stream())
                .filter(row -> row.subject().relation() == relation)
                .map(row -> new ElementRowWrite(row, false))
                .toList();
        return new Commit(
                commit.shard(),
                commit.registers(),
                commit.counters(),
                commit.deltas(),
                commit.trims(),
                commit.stage(),
                deletions,
                commit.state());
    }
}
