package dev.likewise.simulations.sim;

import static dev.likewise.crdt.Comment.CommentStatus.DELETED;
import static dev.likewise.crdt.Comment.CommentStatus.PENDING;
import static dev.likewise.crdt.Comment.CommentStatus.VISIBLE;

import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.service.Ban;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Scenarios in which a comment and what depends on it could diverge. See {@link DiscussionInvariants}. */
final class DiscussionScenarios extends Scenarios {
    private static final long REPLICATION_MILLIS = 300;
    private static final String AUTHOR = "ann";

    @Script("a disk is lost when only the shard of a new comment has replicated; then its author is erased")
    void erasureOfAStrandedComment() {
        FeatureWorkload users = startWithUsers();
        strandComment(users, VISIBLE);
        Erasure erasure = new Erasure(Erasure.Kind.USER, AUTHOR);
        node(1).process().eraser.request(erasure);
        await("the erasure completes", () -> cluster.world.erasures.isCompleted(erasure));
        cluster.converge();
    }

    @Script("a disk is lost when only the shard of a held comment has replicated")
    void strandedCommentIsHeld() {
        FeatureWorkload users = startWithUsers();
        RegisterKey comment = strandComment(users, PENDING);
        cluster.converge();
        requireQueued(comment);
    }

    /** Writes a comment at node 0, and destroys that node when no other shard than the comment's has replicated. */
    private RegisterKey strandComment(FeatureWorkload users, CommentStatus status) {
        RegisterKey comment = users.comment(node(0), Cluster.POST, AUTHOR, status);
        IntStream.range(0, cluster.world.shards())
                .filter(shard -> shard != cluster.world.shardOf(comment))
                .forEach(shard -> {
                    cluster.world.network.partitions.stall(0, 1, shard);
                    cluster.world.network.partitions.stall(0, 2, shard);
                });
        cluster.run(REPLICATION_MILLIS);
        cluster.require(
                "node 1 has the comment",
                discussionAt(1).find(comment.element()).isPresent());
        cluster.lose(0);
        cluster.retire(1, node(0).id);
        return comment;
    }

    @Script("during a partition, one region approves a held comment, and another one later holds it again")
    void conflictingVerdicts() {
        FeatureWorkload users = startWithUsers();
        RegisterKey comment = users.comment(node(0), Cluster.POST, AUTHOR, PENDING);
        isolateAndModerate(users, comment, VISIBLE);
        users.moderate(node(1), comment, PENDING);
        converge();
        requireQueued(comment);
    }

    @Script("during a partition, one region approves a reported comment, and another one later gets a new report")
    void reportAfterARemoteVerdict() {
        FeatureWorkload users = startWithUsers();
        RegisterKey comment = users.comment(node(0), Cluster.POST, AUTHOR, VISIBLE);
        cluster.run(REPLICATION_MILLIS);
        users.report(node(0), comment, "bob");
        isolateAndModerate(users, comment, VISIBLE);
        cluster.require(
                "the verdict empties the queue",
                cluster.world.discussions.queueAt(node(0)).isEmpty());
        users.report(node(1), comment, "cy");
        converge();
        requireQueued(comment);
    }

    @Script("an author deletes a reported comment, and another one during a partition in which it is reported")
    void deletionOfAReportedComment() {
        FeatureWorkload users = startWithUsers();
        RegisterKey first = users.comment(node(0), Cluster.POST, AUTHOR, VISIBLE);
        RegisterKey second = users.comment(node(0), Cluster.POST, AUTHOR, VISIBLE);
        cluster.run(REPLICATION_MILLIS);
        users.report(node(1), first, "bob");
        cluster.run(REPLICATION_MILLIS);
        users.delete(node(0), first);
        converge();
        requireQueued(first);
        users.moderate(node(2), first, DELETED);
        converge();

        duringPartition(() -> users.report(node(1), second, "bob"), () -> users.delete(node(0), second));
        requireQueued(second);

        Erasure erasure = new Erasure(Erasure.Kind.USER, AUTHOR);
        node(1).process().eraser.request(erasure);
        await("the erasure completes", () -> cluster.world.erasures.isCompleted(erasure));
        cluster.converge();
        cluster.require(
                "the erasure empties the queue",
                cluster.world.discussions.queueAt(node(1)).isEmpty());
    }

    @Script("during a partition, one region deletes a comment and another one pins it")
    void pinOfADeletedComment() {
        FeatureWorkload users = startWithUsers();
        RegisterKey comment = users.comment(node(0), Cluster.POST, AUTHOR, VISIBLE);
        isolateAndModerate(users, comment, DELETED);
        users.pin(node(1), comment);
        cluster.run(REPLICATION_MILLIS);
        cluster.require("node 1 has pinned it", discussionAt(1).pins().size() == 1);
        converge();
        cluster.require("all pins are free", discussionAt(1).pins().isEmpty());
    }

    @Script("during a partition, one region deletes a reply and another one responds to it")
    void mentionOfADeletedReply() {
        FeatureWorkload users = startWithUsers();
        RegisterKey top = users.comment(node(0), Cluster.POST, "bob", VISIBLE);
        cluster.run(REPLICATION_MILLIS);
        RegisterKey reply = users.reply(node(0), top, AUTHOR, VISIBLE).orElseThrow();
        isolateAndModerate(users, reply, DELETED);
        RegisterKey response = users.reply(node(1), reply, "cy", VISIBLE).orElseThrow();
        cluster.run(REPLICATION_MILLIS);
        cluster.require("node 1 shows the mention", mentionAt(1, response).equals(Optional.of(AUTHOR)));
        converge();
        cluster.require("the mention is gone", mentionAt(1, response).isEmpty());
    }

    @Script("regions ban a user, shorten the ban and lift it during partitions; finally the user is erased")
    void bansAcrossPartitions() {
        FeatureWorkload users = startWithUsers();
        Optional<Instant> tomorrow =
                Optional.of(DiscussionInvariants.timeAt(node(0)).plus(Duration.ofDays(1)));

        duringPartition(() -> users.ban(node(0), AUTHOR, Optional.empty()), () -> users.lift(node(1), AUTHOR));
        requireBan("the later lift wins", Optional.empty());
        duringPartition(() -> users.lift(node(0), AUTHOR), () -> users.ban(node(1), AUTHOR, Optional.empty()));
        requireBan("the later ban wins", Optional.of(new Ban(Optional.empty())));
        duringPartition(() -> users.ban(node(1), AUTHOR, Optional.empty()), () -> users.ban(node(0), AUTHOR, tomorrow));
        requireBan("the later end wins", Optional.of(new Ban(tomorrow)));

        Erasure erasure = new Erasure(Erasure.Kind.USER, AUTHOR);
        duringPartition(() -> node(1).process().eraser.request(erasure), () -> users.ban(node(0), AUTHOR, tomorrow));
        await("the erasure completes", () -> cluster.world.erasures.isCompleted(erasure));
        cluster.converge();
        requireBan("the erasure removes the ban", Optional.empty());
    }

    private SimNode node(int index) {
        return cluster.world.node(index);
    }

    /** Runs two actions in turn while node 0 is isolated, and heals the partition. */
    private void duringPartition(Runnable earlier, Runnable later) {
        cluster.isolate(0);
        earlier.run();
        cluster.run(REPLICATION_MILLIS);
        later.run();
        converge();
    }

    private void requireBan(String reason, Optional<Ban> expected) {
        cluster.world.nodes.forEach(node -> cluster.require(
                reason,
                DiscussionInvariants.banAt(node, AUTHOR, DiscussionInvariants.timeAt(node))
                        .equals(expected)));
    }

    /** Lets a comment replicate, and then gives a verdict at node 0 that the others do not receive. */
    private void isolateAndModerate(FeatureWorkload users, RegisterKey comment, CommentStatus status) {
        cluster.run(REPLICATION_MILLIS);
        cluster.isolate(0);
        users.moderate(node(0), comment, status);
        cluster.run(REPLICATION_MILLIS);
    }

    private void converge() {
        cluster.run(REPLICATION_MILLIS);
        cluster.converge();
    }

    private void requireQueued(RegisterKey comment) {
        cluster.require(
                "the queue has exactly this comment",
                cluster.world.discussions.queueAt(node(1)).equals(List.of(comment.element())));
    }

    private FeatureWorkload startWithUsers() {
        startWithDisasters(Plan.faultFree(3).with(new ShardPlacement(16, 1)));
        return new FeatureWorkload(cluster.world);
    }
}
