package dev.likewise.simulations.sim;

import static dev.likewise.crdt.Comment.CommentStatus.DELETED;
import static dev.likewise.crdt.Comment.CommentStatus.PENDING;
import static dev.likewise.crdt.Comment.CommentStatus.VISIBLE;

import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.api.Session;
import dev.likewise.node.feature.comments.Discussion;
import dev.likewise.node.feature.erasure.Erasure;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/** Scenarios in which a comment and what depends on it could diverge. See {@link DiscussionInvariants}. */
final class DiscussionScenarios {
    private static final long REPLICATION_MILLIS = 300;
    private static final long WAIT_MILLIS = 20_000;
    private static final String AUTHOR = "ann";

    static final List<Scenario> ALL = List.of(
            scenario(
                    "erasure-of-a-stranded-comment",
                    "a disk is lost when only the shard of a new comment has replicated; then its author is erased",
                    DiscussionScenarios::erasesStrandedComment),
            scenario(
                    "stranded-comment-is-held",
                    "a disk is lost when only the shard of a held comment has replicated",
                    DiscussionScenarios::holdsStrandedComment),
            scenario(
                    "conflicting-verdicts",
                    "during a partition, one region approves a held comment, and another one later holds it again",
                    DiscussionScenarios::conflictingVerdicts),
            scenario(
                    "report-after-a-remote-verdict",
                    "during a partition, one region approves a reported comment, and another one later gets a new report",
                    DiscussionScenarios::reportAfterVerdict),
            scenario(
                    "pin-of-a-deleted-comment",
                    "during a partition, one region deletes a comment and another one pins it",
                    DiscussionScenarios::pinOfDeletedComment),
            scenario(
                    "mention-of-a-deleted-reply",
                    "during a partition, one region deletes a reply and another one responds to it",
                    DiscussionScenarios::mentionOfDeletedReply));

    private DiscussionScenarios() {}

    private static Scenario scenario(String name, String description, BiConsumer<Cluster, FeatureWorkload> play) {
        return Scenario.ofDisasters(
                name,
                description,
                Plan.faultFree(3).with(new ShardPlacement(16, 1)),
                cluster -> play.accept(cluster, new FeatureWorkload(cluster.world)));
    }

    private static void erasesStrandedComment(Cluster cluster, FeatureWorkload users) {
        strandComment(cluster, users, VISIBLE);
        Erasure erasure = new Erasure(Erasure.Kind.USER, AUTHOR);
        cluster.world.node(1).process().eraser.request(erasure);
        cluster.await("the erasure completes", WAIT_MILLIS, () -> cluster.world.erasures.isCompleted(erasure));
        cluster.converge();
    }

    private static void holdsStrandedComment(Cluster cluster, FeatureWorkload users) {
        RegisterKey comment = strandComment(cluster, users, PENDING);
        cluster.converge();
        requireQueued(cluster, comment);
    }

    /** Writes a comment at node 0, and destroys that node when no other shard than the comment's has replicated. */
    private static RegisterKey strandComment(Cluster cluster, FeatureWorkload users, CommentStatus status) {
        RegisterKey comment = users.comment(cluster.world.node(0), Cluster.POST, AUTHOR, status);
        IntStream.range(0, cluster.world.shards())
                .filter(shard -> shard != cluster.world.shardOf(comment))
                .forEach(shard -> {
                    cluster.world.network.partitions.stall(0, 1, shard);
                    cluster.world.network.partitions.stall(0, 2, shard);
                });
        cluster.run(REPLICATION_MILLIS);
        cluster.require(
                "node 1 has the comment",
                discussionAt(cluster, 1).find(comment.element()).isPresent());
        ReplicaId lost = cluster.world.node(0).id;
        cluster.lose(0);
        cluster.retire(1, lost);
        return comment;
    }

    private static void conflictingVerdicts(Cluster cluster, FeatureWorkload users) {
        RegisterKey comment = users.comment(cluster.world.node(0), Cluster.POST, AUTHOR, PENDING);
        isolateAndModerate(cluster, users, comment, VISIBLE);
        users.moderate(cluster.world.node(1), comment, PENDING);
        converge(cluster);
        requireQueued(cluster, comment);
    }

    private static void reportAfterVerdict(Cluster cluster, FeatureWorkload users) {
        RegisterKey comment = users.comment(cluster.world.node(0), Cluster.POST, AUTHOR, VISIBLE);
        cluster.run(REPLICATION_MILLIS);
        users.report(cluster.world.node(0), comment, "bob");
        isolateAndModerate(cluster, users, comment, VISIBLE);
        cluster.require(
                "the verdict empties the queue",
                cluster.world.discussions.queueAt(cluster.world.node(0)).isEmpty());
        users.report(cluster.world.node(1), comment, "cy");
        converge(cluster);
        requireQueued(cluster, comment);
    }

    private static void pinOfDeletedComment(Cluster cluster, FeatureWorkload users) {
        RegisterKey comment = users.comment(cluster.world.node(0), Cluster.POST, AUTHOR, VISIBLE);
        isolateAndModerate(cluster, users, comment, DELETED);
        users.pin(cluster.world.node(1), comment);
        cluster.run(REPLICATION_MILLIS);
        cluster.require("node 1 has pinned it", discussionAt(cluster, 1).pins().size() == 1);
        converge(cluster);
        cluster.require("all pins are free", discussionAt(cluster, 1).pins().isEmpty());
    }

    private static void mentionOfDeletedReply(Cluster cluster, FeatureWorkload users) {
        RegisterKey top = users.comment(cluster.world.node(0), Cluster.POST, "bob", VISIBLE);
        cluster.run(REPLICATION_MILLIS);
        RegisterKey reply =
                users.reply(cluster.world.node(0), top, AUTHOR, VISIBLE).orElseThrow();
        isolateAndModerate(cluster, users, reply, DELETED);
        RegisterKey response =
                users.reply(cluster.world.node(1), reply, "cy", VISIBLE).orElseThrow();
        cluster.run(REPLICATION_MILLIS);
        cluster.require(
                "node 1 shows the mention", mentionAt(cluster, 1, response).equals(Optional.of(AUTHOR)));
        converge(cluster);
        cluster.require("the mention is gone", mentionAt(cluster, 1, response).isEmpty());
    }

    /** Lets a comment replicate, and then gives a verdict at node 0 that the others do not receive. */
    private static void isolateAndModerate(
            Cluster cluster, FeatureWorkload users, RegisterKey comment, CommentStatus status) {
        cluster.run(REPLICATION_MILLIS);
        cluster.isolate(0);
        users.moderate(cluster.world.node(0), comment, status);
        cluster.run(REPLICATION_MILLIS);
    }

    private static void converge(Cluster cluster) {
        cluster.run(REPLICATION_MILLIS);
        cluster.converge();
    }

    private static void requireQueued(Cluster cluster, RegisterKey comment) {
        cluster.require(
                "the queue has exactly this comment",
                cluster.world.discussions.queueAt(cluster.world.node(1)).equals(List.of(comment.element())));
    }

    /** Returns the user whom a node shows as the mention of a reply under {@link Cluster#POST}. */
    static Optional<String> mentionAt(Cluster cluster, int node, RegisterKey reply) {
        Discussion discussion = discussionAt(cluster, node);
        return discussion.mention(discussion.find(reply.element()).orElseThrow());
    }

    private static Discussion discussionAt(Cluster cluster, int node) {
        return new Discussion(cluster.world.node(node).process().reader(), Cluster.POST, null, Session.EMPTY);
    }
}
