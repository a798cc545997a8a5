package dev.likewise.simulations.sim;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Operation.Verb;
import java.util.Optional;

/** The scenarios about comments and reactions. */
final class CommentScenarios extends Scenarios {
    private static final HybridTimestamp CREATED_AT = HybridTimestamp.ofMicros(Timeline.Clock.START_MICROS);
    private static final RegisterKey COMMENT = new RegisterKey(Subject.comments(Cluster.POST), "c1");
    private static final RegisterKey REPLY = new RegisterKey(Subject.replies(Cluster.POST, "c1"), "c2");

    @Script("a comment is deleted in one region, and later replied to, edited and approved in the others")
    void deletionAndReplyDuringAPartition() {
        start(Plan.faultFree(3));
        act(0, Verb.ADD, COMMENT);
        requireCounts(COMMENT.subject(), CommentStatus.VISIBLE.kind(), 1);
        cluster.isolate(0);
        act(0, Verb.DELETE, COMMENT);
        act(1, Verb.ADD, REPLY);
        act(1, Verb.EDIT, COMMENT);
        act(2, Verb.MODERATE, CommentStatus.VISIBLE, operation(Verb.EDIT).text());
        cluster.require("all five changes were written", cluster.counter(Counter.COMMENT_CHANGES) == 5);
        cluster.converge();
        requireDeleted();
        requireCounts(REPLY.subject(), CommentStatus.VISIBLE.kind(), 1);
    }

    @Script("a moderator approves a text that its author has edited, in the same region and across a partition")
    void verdictOnAnEditedComment() {
        start(Plan.faultFree(2));
        act(0, Verb.ADD, CommentStatus.VISIBLE, "harmless");
        cluster.partition(0, 1);
        act(0, Verb.EDIT, CommentStatus.FILTERED, "spam");
        act(0, Verb.MODERATE, CommentStatus.VISIBLE, "harmless");
        act(1, Verb.MODERATE, CommentStatus.VISIBLE, "harmless");
        cluster.converge();
        requireComment(CommentStatus.VISIBLE, "harmless");
    }

    @Script("a moderator restricts a comment; the post's author approves it across a partition, and again later")
    void approvalAgainstAVerdict() {
        start(Plan.faultFree(2));
        act(0, Verb.ADD, CommentStatus.RESTRICTED, "rude");
        cluster.partition(0, 1);
        act(0, Verb.MODERATE, CommentStatus.RESTRICTED, "rude");
        act(1, Verb.APPROVE, CommentStatus.VISIBLE, "rude");
        cluster.require("the verdict and the approval were written", cluster.counter(Counter.COMMENT_CHANGES) == 3);
        cluster.converge();
        act(1, Verb.APPROVE, CommentStatus.VISIBLE, "rude");
        cluster.converge();
        requireComment(CommentStatus.RESTRICTED, "rude");
    }

    @Script("a user changes one reaction in two regions that are partitioned from each other")
    void reactionChangedDuringAPartition() {
        start(Plan.faultFree(2));
        Subject post = Subject.post(Cluster.POST);
        react(0, 1);
        cluster.partition(0, 1);
        react(0, 2);
        react(1, 3);
        cluster.requireCounts(1);
        convergeTo(1);
        requireCounts(post, 1, 0);
        requireCounts(post, 2, 0);
        requireCounts(post, 3, 1);
    }

    @Script("a reaction arrives after the replica that accepted it has been retired")
    void reactionOfARetiredReplica() {
        startWithDisasters(Plan.faultFree(3));
        ReplicaId lost = cluster.world.node(2).id;
        cluster.isolate(0);
        react(2, 1);
        cluster.lose(2);
        cluster.retire(0, lost);
        cluster.run(2_000);
        cluster.converge();
        requireCounts(Subject.post(Cluster.POST), 1, 1);
    }

    @Script("the tombstone of a comment is settled and purged; then the request that added the comment is retried")
    void retryOfAPurgedComment() {
        start(purged(2));
        act(0, Verb.ADD, COMMENT);
        act(1, Verb.REMOVE, COMMENT);
        await("both nodes purge the tombstone", () -> cluster.counter(Counter.PURGES) == 2);
        cluster.require("one node has settled it", cluster.counter(Counter.SETTLED) == 1);
        act(0, Verb.ADD, COMMENT);
        cluster.converge();
        requireCounts(COMMENT.subject(), CommentStatus.VISIBLE.kind(), 0);
    }

    @Script("a deletion arrives late, after a newer edit from another region")
    void lateDeletion() {
        start(Plan.faultFree(2));
        act(0, Verb.ADD, COMMENT);
        act(1, Verb.EDIT, COMMENT);
        cluster.simulation.workload.tap(COMMENT, true, operation(Verb.DELETE), 0, 700_000, false);
        cluster.converge();
        requireDeleted();
    }

    @Script("only a retired replica has a deletion, and the others have a newer edit; the node re-bootstraps")
    void deletionOnARetiredDisk() {
        startWithDisasters(Plan.faultFree(3));
        act(0, Verb.ADD, COMMENT);
        cluster.isolate(2);
        act(2, Verb.DELETE, COMMENT);
        act(1, Verb.EDIT, COMMENT);
        cluster.retire(0, cluster.world.node(2).id);
        cluster.run(2_000);
        cluster.converge();
        cluster.require("the deletion was recovered", cluster.counter(Counter.RECOVERED) == 1);
        requireDeleted();
    }

    @Script("an old disk accepts an edit of a purged comment, which must not reappear")
    void editOnADiskFromBeforeThePurge() {
        startWithDisasters(purged(3));
        act(0, Verb.ADD, COMMENT);
        MemoryNodeStore disk = cluster.copyOfDisk(2);
        act(0, Verb.REMOVE, COMMENT);
        await("all nodes purge the tombstone", () -> cluster.counter(Counter.PURGES) == 3);
        cluster.isolate(2);
        cluster.rollBack(2, disk);
        act(2, Verb.EDIT, COMMENT);
        cluster.healLinks();
        cluster.run(5_000);
        cluster.require("the node has re-bootstrapped", cluster.counter(Counter.REBOOTSTRAPS) == 1);
        cluster.converge();
        requireCounts(COMMENT.subject(), CommentStatus.VISIBLE.kind(), 0);
    }

    private static Operation operation(Verb verb) {
        return new Operation(verb, CommentStatus.VISIBLE.kind(), "text of " + verb, CREATED_AT);
    }

    private void act(int node, Verb verb, RegisterKey key) {
        cluster.simulation.workload.tap(key, verb != Verb.REMOVE, operation(verb), node, 0, false);
        cluster.run(500);
    }

    private void act(int node, Verb verb, CommentStatus status, String text) {
        cluster.simulation.workload.tap(
                COMMENT, true, new Operation(verb, status.kind(), text, CREATED_AT), node, 0, false);
        cluster.run(500);
    }

    private void requireComment(CommentStatus status, String text) {
        for (SimNode node : cluster.world.nodes) {
            Comment held = Comment.in(node.register(COMMENT)).orElseThrow();
            cluster.require(
                    "the comment is " + status.label() + " and has the moderated text",
                    held.status() == status && held.text().equals(text));
        }
    }

    private void react(int node, int kind) {
        cluster.simulation.workload.tap(Cluster.key("ann"), true, Operation.reaction(kind), node, 0, true);
        cluster.run(500);
    }

    private void requireDeleted() {
        for (SimNode node : cluster.world.nodes) {
            LwwRegister held = node.register(COMMENT);
            cluster.require(
                    "only a deletion marker remains",
                    Comment.in(held).equals(Optional.of(Comment.DELETED))
                            && held.body().size() == 0);
        }
        requireCounts(COMMENT.subject(), CommentStatus.VISIBLE.kind(), 0);
    }

    private void requireCounts(Subject subject, int kind, long expected) {
        for (SimNode node : cluster.world.nodes) {
            long count = cluster.shard(node.index).counterEntries(subject).raw(kind);
            cluster.require(
                    "kind " + kind + " of " + subject + " counts " + expected + ", and not " + count,
                    count == expected);
        }
    }
}
