package dev.likewise.simulations.sim;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.Deed.Verb;
import java.util.List;
import java.util.Optional;

/** The scenarios about comments and reactions. */
final class CommentScenarios {
    private static final long LIMIT_MILLIS = 20_000;
    private static final HybridTimestamp MADE = HybridTimestamp.ofMicros(Timeline.Clock.START_MICROS);
    private static final RegisterKey COMMENT = new RegisterKey(Subject.comments(Cluster.POST), "c1");
    private static final RegisterKey REPLY = new RegisterKey(Subject.replies("c1"), "c2");

    static final List<Scenario> ALL = List.of(
            new Scenario(
                    "deleted-and-answered-during-a-cut",
                    "a comment is deleted in one region, and later answered, edited and approved in the others",
                    Plan.calm(3),
                    CommentScenarios::deletedAndAnswered),
            new Scenario(
                    "verdict-on-an-edited-comment",
                    "a moderator approves a text that its author has edited, in the same region and across a partition",
                    Plan.calm(2),
                    CommentScenarios::verdictOnEditedComment),
            new Scenario(
                    "approval-against-a-verdict",
                    "a moderator restricts a comment; the post's author approves it across a partition, and again later",
                    Plan.calm(2),
                    CommentScenarios::approvalAgainstVerdict),
            new Scenario(
                    "reaction-changed-during-a-cut",
                    "a user changes one reaction in two regions that are cut off from each other",
                    Plan.calm(2),
                    CommentScenarios::reactionChanged),
            new Scenario(
                    "retry-of-a-purged-comment",
                    "the tombstone of a comment is settled and purged; then the comment's request comes again",
                    Scenarios.purged(2),
                    CommentScenarios::retryAfterPurge),
            new Scenario(
                    "deletion-that-comes-late",
                    "a deletion comes late, after a newer edit from another region",
                    Plan.calm(2),
                    CommentScenarios::lateDeletion),
            Scenario.ofDisasters(
                    "deletion-on-a-retired-disk",
                    "only a retired replica has a deletion, and the others have a newer edit; the node starts over",
                    Plan.calm(3),
                    CommentScenarios::recoveredDeletion),
            Scenario.ofDisasters(
                    "edit-on-a-disk-from-before-the-purge",
                    "a known limit: an old disk takes an edit of a purged comment; the comment is back until it is removed again",
                    Scenarios.purged(3),
                    CommentScenarios::editOnOldDisk));

    private CommentScenarios() {}

    private static void deletedAndAnswered(Cluster cluster) {
        act(cluster, 0, Verb.ADD, COMMENT);
        requireCounts(cluster, COMMENT.subject(), Status.VISIBLE.kind(), 1);
        cluster.isolate(0);
        act(cluster, 0, Verb.DELETE, COMMENT);
        act(cluster, 1, Verb.ADD, REPLY);
        act(cluster, 1, Verb.EDIT, COMMENT);
        act(cluster, 2, Verb.JUDGE, Status.VISIBLE, deed(Verb.EDIT).text());
        cluster.require("all five changes were written", cluster.counter(Counter.COMMENT_CHANGES) == 5);
        cluster.converge();
        requireDeleted(cluster);
        requireCounts(cluster, REPLY.subject(), Status.VISIBLE.kind(), 1);
    }

    private static void verdictOnEditedComment(Cluster cluster) {
        act(cluster, 0, Verb.ADD, Status.VISIBLE, "harmless");
        cluster.cut(0, 1);
        act(cluster, 0, Verb.EDIT, Status.FILTERED, "spam");
        act(cluster, 0, Verb.JUDGE, Status.VISIBLE, "harmless");
        act(cluster, 1, Verb.JUDGE, Status.VISIBLE, "harmless");
        cluster.converge();
        requireComment(cluster, Status.VISIBLE, "harmless");
    }

    private static void approvalAgainstVerdict(Cluster cluster) {
        act(cluster, 0, Verb.ADD, Status.RESTRICTED, "rude");
        cluster.cut(0, 1);
        act(cluster, 0, Verb.JUDGE, Status.RESTRICTED, "rude");
        act(cluster, 1, Verb.APPROVE, Status.VISIBLE, "rude");
        cluster.require("the verdict and the approval were written", cluster.counter(Counter.COMMENT_CHANGES) == 3);
        cluster.converge();
        act(cluster, 1, Verb.APPROVE, Status.VISIBLE, "rude");
        cluster.converge();
        requireComment(cluster, Status.RESTRICTED, "rude");
    }

    private static void reactionChanged(Cluster cluster) {
        Subject post = Subject.post(Cluster.POST);
        react(cluster, 0, 1);
        cluster.cut(0, 1);
        react(cluster, 0, 2);
        react(cluster, 1, 3);
        cluster.requireCounts(1);
        cluster.converge();
        cluster.requireCounts(1);
        requireCounts(cluster, post, 1, 0);
        requireCounts(cluster, post, 2, 0);
        requireCounts(cluster, post, 3, 1);
    }

    private static void retryAfterPurge(Cluster cluster) {
        act(cluster, 0, Verb.ADD, COMMENT);
        act(cluster, 1, Verb.REMOVE, COMMENT);
        cluster.await("both nodes purge the tombstone", LIMIT_MILLIS, () -> cluster.counter(Counter.PURGES) == 2);
        cluster.require("one node has settled it", cluster.counter(Counter.SETTLED) == 1);
        act(cluster, 0, Verb.ADD, COMMENT);
        cluster.converge();
        requireCounts(cluster, COMMENT.subject(), Status.VISIBLE.kind(), 0);
    }

    private static void lateDeletion(Cluster cluster) {
        act(cluster, 0, Verb.ADD, COMMENT);
        act(cluster, 1, Verb.EDIT, COMMENT);
        cluster.simulation.workload.tap(COMMENT, true, deed(Verb.DELETE), 0, 700_000, false);
        cluster.converge();
        requireDeleted(cluster);
    }

    private static void recoveredDeletion(Cluster cluster) {
        act(cluster, 0, Verb.ADD, COMMENT);
        cluster.isolate(2);
        act(cluster, 2, Verb.DELETE, COMMENT);
        act(cluster, 1, Verb.EDIT, COMMENT);
        cluster.retire(0, cluster.world.node(2).id);
        cluster.run(2_000);
        cluster.converge();
        cluster.require("the deletion was recovered", cluster.counter(Counter.RECOVERED) == 1);
        requireDeleted(cluster);
    }

    private static void editOnOldDisk(Cluster cluster) {
        act(cluster, 0, Verb.ADD, COMMENT);
        MemoryNodeStore disk = cluster.copyOfDisk(2);
        act(cluster, 0, Verb.REMOVE, COMMENT);
        cluster.await("all nodes purge the tombstone", LIMIT_MILLIS, () -> cluster.counter(Counter.PURGES) == 3);
        cluster.isolate(2);
        cluster.rollBack(2, disk);
        act(cluster, 2, Verb.EDIT, COMMENT);
        cluster.healLinks();
        cluster.run(5_000);
        cluster.require("the node has started over", cluster.counter(Counter.STARTED_OVER) == 1);
        requireCounts(cluster, COMMENT.subject(), Status.VISIBLE.kind(), 1);
        act(cluster, 0, Verb.REMOVE, COMMENT);
        cluster.converge();
        requireCounts(cluster, COMMENT.subject(), Status.VISIBLE.kind(), 0);
    }

    private static Deed deed(Verb verb) {
        return new Deed(verb, Status.VISIBLE.kind(), "text of " + verb, MADE);
    }

    private static void act(Cluster cluster, int node, Verb verb, RegisterKey key) {
        cluster.simulation.workload.tap(key, verb != Verb.REMOVE, deed(verb), node, 0, false);
        cluster.run(500);
    }

    private static void act(Cluster cluster, int node, Verb verb, Status status, String text) {
        cluster.simulation.workload.tap(COMMENT, true, new Deed(verb, status.kind(), text, MADE), node, 0, false);
        cluster.run(500);
    }

    private static void requireComment(Cluster cluster, Status status, String text) {
        for (SimNode node : cluster.world.nodes) {
            Comment held = Comment.in(cluster.shard(node.index)
                            .registers(List.of(COMMENT))
                            .get(0)
                            .register())
                    .orElseThrow();
            cluster.require(
                    "the comment is " + status.label() + " and has the text that was judged",
                    held.status() == status && held.text().equals(text));
        }
    }

    private static void react(Cluster cluster, int node, int kind) {
        cluster.simulation.workload.tap(Cluster.key("ann"), true, Deed.reaction(kind), node, 0, true);
        cluster.run(500);
    }

    private static void requireDeleted(Cluster cluster) {
        for (SimNode node : cluster.world.nodes) {
            Register held =
                    cluster.shard(node.index).registers(List.of(COMMENT)).get(0).register();
            cluster.require(
                    "only a marker remains",
                    Comment.in(held).equals(Optional.of(Comment.DELETED))
                            && held.body().size() == 0);
        }
        requireCounts(cluster, COMMENT.subject(), Status.VISIBLE.kind(), 0);
    }

    private static void requireCounts(Cluster cluster, Subject subject, int kind, long expected) {
        for (SimNode node : cluster.world.nodes) {
            long count = cluster.shard(node.index).columns(subject).raw(kind);
            cluster.require(
                    "kind " + kind + " of " + subject + " counts " + expected + ", and not " + count,
                    count == expected);
        }
    }
}
