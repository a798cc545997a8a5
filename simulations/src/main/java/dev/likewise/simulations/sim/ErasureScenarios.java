package dev.likewise.simulations.sim;

import static dev.likewise.crdt.Comment.CommentStatus.VISIBLE;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Scenarios in which one shard lags behind the others during an erasure, so that the request, the removals and the
 * proof reach the members in different orders. {@link ErasureInvariants} checks that no data remains.
 */
final class ErasureScenarios extends Scenarios {
    private static final long REPLICATION_MILLIS = 300;

    /** Many times longer than an erasure takes if nothing holds it up. */
    private static final long WAIT_MILLIS = 10_000;

    private static final Plan PLAN = Plan.faultFree(3).with(new ShardPlacement(16, 1));

    static final Erasure USER = new Erasure(Erasure.Kind.USER, "ann");
    private static final Erasure POST = new Erasure(Erasure.Kind.POST, "p");

    @Script("a node erases a post, and loses its disk when only the request has replicated")
    void erasureLosesItsRemovals() {
        startWithDisasters(PLAN);
        RegisterKey like = RegisterKey.like(POST.id(), "bob");
        new FeatureWorkload(cluster.world).like(cluster.world.node(0), POST.id(), "bob");
        cluster.run(REPLICATION_MILLIS);
        eraseAndLoseWorker(POST, like);
    }

    @Script("a store with a half-erased post joins a cluster that has more replies under it")
    void interruptedErasureJoinsItsCluster() {
        startWithDisasters(Plan.faultFree(2));
        FeatureWorkload users = new FeatureWorkload(cluster.world);
        SimNode eraser = cluster.world.node(0);
        RegisterKey comment = users.comment(eraser, POST.id(), "bob", VISIBLE);
        cluster.run(REPLICATION_MILLIS);
        cluster.isolate(0);
        RegisterKey reply =
                users.reply(cluster.world.node(1), comment, "cy", VISIBLE).orElseThrow();
        cluster.retire(0, cluster.world.node(1).id);
        eraser.process().eraser.request(POST);
        await("the comment is removed", () -> !eraser.register(comment).present());
        cluster.require(
                "the erasure is open", eraser.register(POST.requestKey()).present());
        cluster.healLinks();
        eraser.crash();
        eraser.rebootstrap(new Successor(
                "joins", cluster.world.node(1).process().members().withRetired(eraser.id), Successor.Mode.JOIN));
        eraser.boot();
        complete(POST);
        cluster.require(
                "the reply is erased", !cluster.world.node(1).register(reply).present());
    }

    @Script("users follow and unfollow on both sides of a partition; then a user with followers and follows is erased")
    void followsDuringAPartition() {
        startWithDisasters(PLAN);
        FeatureWorkload users = new FeatureWorkload(cluster.world);
        Subject ofAnn = new Subject(FeatureWorkload.FOLLOWS, USER.id());
        Subject ofBob = new Subject(FeatureWorkload.FOLLOWS, "bob");
        users.relate(cluster.world.node(0), ofAnn, "leaver", true);
        cluster.run(REPLICATION_MILLIS);
        cluster.isolate(0);
        for (SimNode node : List.of(cluster.world.node(0), cluster.world.node(1))) {
            users.relate(node, ofAnn, "leaver", false);
            users.relate(node, ofAnn, "bob", true);
            users.relate(node, ofBob, USER.id(), true);
            users.relate(node, ofBob, "cy", true);
        }
        cluster.run(REPLICATION_MILLIS);
        cluster.healLinks();
        cluster.run(WAIT_MILLIS);
        requireFollowers(ofAnn, List.of("bob"));
        requireFollowers(ofBob, List.of(USER.id(), "cy"));
        cluster.world.node(2).process().eraser.request(USER);
        cluster.run(REPLICATION_MILLIS);
        complete(USER);
        requireFollowers(ofAnn, List.of());
        requireFollowers(ofBob, List.of("cy"));
    }

    /** Checks the count and both lists at every node. Each of the followers follows nobody else. */
    private void requireFollowers(Subject followed, List<String> followers) {
        for (int node = 0; node < cluster.world.plan.nodes(); node++) {
            Reads reads = cluster.world.node(node).process().reads();
            cluster.require(
                    followed + " are counted exactly",
                    reads.counterEntries(followed).count() == followers.size());
            cluster.require(
                    followed + " are listed",
                    reads.elementsAfter(followed, "", followers.size() + 1).stream()
                            .map(PresentElement::element)
                            .toList()
                            .equals(followers));
            for (String user : followers) {
                cluster.require(
                        user + " follows " + followed.id(),
                        reads.rowsOf(user, followed.relation(), Optional.empty(), 2).stream()
                                .map(ElementRow::subject)
                                .toList()
                                .equals(List.of(followed)));
            }
        }
    }

    @Script("a node erases a user, and loses its disk when all but the deletion of a comment has replicated")
    void erasureLosesADeletion() {
        startWithDisasters(PLAN);
        RegisterKey comment =
                new FeatureWorkload(cluster.world).comment(cluster.world.node(0), Cluster.POST, USER.id(), VISIBLE);
        cluster.run(REPLICATION_MILLIS);
        eraseAndLoseWorker(USER, comment);
    }

    /** Erases at node 0, whose changes to one key's shard reach no other node, and then destroys that node. */
    private void eraseAndLoseWorker(Erasure erasure, RegisterKey stalled) {
        cluster.require(
                "node 1 has the data", cluster.world.node(1).register(stalled).present());
        stall(0, 1, erasure, stalled);
        stall(0, 2, erasure, stalled);
        eraseAndExpectToWait(0, erasure, 1, 2);
        cluster.lose(0);
        cluster.retire(1, cluster.world.node(0).id);
        complete(erasure);
    }

    @Script("a user is erased at a node that lacks a like of a retired replica, which another member has")
    void erasureLacksARetiredLog() {
        startWithDisasters(PLAN);
        ReplicaId lost = cluster.world.node(0).id;
        cluster.partition(0, 2);
        stall(1, 2, USER, RegisterKey.like(Cluster.POST, USER.id()));
        new FeatureWorkload(cluster.world).like(cluster.world.node(0), Cluster.POST, USER.id());
        cluster.run(REPLICATION_MILLIS);
        cluster.lose(0);
        cluster.retire(1, lost);
        eraseAndExpectToWait(2, USER, 1);
        complete(USER);
        cluster.requireMemberCounts(0);
    }

    @Script("a region that lacks the deletion of an erased user's reply responds to it and reports it")
    void copiesDuringAnErasure() {
        startWithDisasters(PLAN);
        FeatureWorkload users = new FeatureWorkload(cluster.world);
        RegisterKey reply = replyOfUser(users, Cluster.POST);
        stall(0, 1, USER, reply);
        stall(2, 1, USER, reply);
        eraseAndExpectToWait(0, USER, 1);
        RegisterKey response =
                users.reply(cluster.world.node(1), reply, "cy", VISIBLE).orElseThrow();
        users.report(cluster.world.node(1), reply, "cy");
        cluster.run(REPLICATION_MILLIS);
        cluster.require("the response mentions the user", mentionAt(1, response).isPresent());
        complete(USER);
        cluster.require(
                "the response remains",
                Comment.in(cluster.world.node(1).register(response))
                        .orElseThrow()
                        .author()
                        .equals("cy"));
    }

    @Script("a partitioned region gets a second report of a comment, just before another one erases its author")
    void reportBeforeARemoteErasure() {
        startWithDisasters(PLAN);
        FeatureWorkload users = new FeatureWorkload(cluster.world);
        RegisterKey reply = replyOfUser(users, Cluster.POST);
        users.report(cluster.world.node(0), reply, "bob");
        cluster.run(REPLICATION_MILLIS);
        cluster.isolate(2);
        users.report(cluster.world.node(2), reply, "cy");
        cluster.run(REPLICATION_MILLIS);
        RegisterKey report = new RegisterKey(Subject.reports(Cluster.POST, reply.element()), "cy");
        cluster.require(
                "node 2 has the report", cluster.world.node(2).register(report).present());
        eraseAndExpectToWait(0, USER, 2);
        complete(USER);
        cluster.require(
                "the report is removed", !cluster.world.node(2).register(report).present());
    }

    @Script("the erasing node has the copy of a reported text, but receives the report only after a restart")
    void reportLagsBehindItsCopy() {
        startWithDisasters(PLAN.with(new ShardPlacement(16, 16)));
        FeatureWorkload users = new FeatureWorkload(cluster.world);
        RegisterKey reply = replyOfUser(users, Cluster.POST);
        RegisterKey report = new RegisterKey(Subject.reports(Cluster.POST, reply.element()), "cy");
        SimNode eraser = cluster.world.node(0);
        stall(1, 0, USER, report);
        stall(2, 0, USER, report);
        users.report(cluster.world.node(1), reply, "cy");
        cluster.run(REPLICATION_MILLIS);
        List<PresentElement> copies =
                eraser.process().reads().elementsAfter(Subject.reportedTexts(Cluster.POST, reply.element()), "", 1);
        cluster.require(
                "node 0 has only the copy",
                !copies.isEmpty() && !eraser.register(report).present());
        eraseAndExpectToWait(0, USER, 1, 2);
        eraser.crash();
        eraser.boot();
        complete(USER);
        cluster.require("the report is removed", !eraser.register(report).present());
    }

    @Script("a node erases a post, and loses its disk when all but the removal of a reply has replicated")
    void erasureLosesAReply() {
        startWithDisasters(PLAN);
        RegisterKey reply = replyOfUser(new FeatureWorkload(cluster.world), POST.id());
        eraseAndLoseWorker(POST, reply);
    }

    @Script("a partitioned region replies to a comment that the erasure of its post has already removed")
    void replyOutlivesItsErasedComment() {
        startWithDisasters(PLAN);
        FeatureWorkload users = new FeatureWorkload(cluster.world);
        SimNode eraser = cluster.world.node(0);
        RegisterKey comment = users.comment(eraser, POST.id(), "bob", VISIBLE);
        cluster.run(REPLICATION_MILLIS);
        cluster.isolate(2);
        eraseAndExpectToWait(0, POST, 2);
        cluster.require("the comment is removed", !eraser.register(comment).present());
        RegisterKey reply =
                users.reply(cluster.world.node(2), comment, "cy", VISIBLE).orElseThrow();
        cluster.run(REPLICATION_MILLIS);
        cluster.require(
                "node 2 has the reply", cluster.world.node(2).register(reply).present());
        complete(POST);
    }

    @Script("an old dump is imported before the request arrives, while it is open, and after it is complete")
    void importDuringAnErasure() {
        startWithDisasters(PLAN);
        FeatureWorkload users = new FeatureWorkload(cluster.world);
        cluster.isolate(2);
        eraseAndExpectToWait(0, USER, 2);
        users.importDump(cluster.world.node(1), "open", USER.id());
        users.importDump(cluster.world.node(2), Cluster.POST, USER.id());
        cluster.run(REPLICATION_MILLIS);
        cluster.require("node 2 accepts the import", cluster.count(2) == 1);
        complete(USER);
        users.importDump(cluster.world.node(2), Cluster.POST, USER.id());
        users.importDump(cluster.world.node(2), Cluster.POST, "bob");
        cluster.run(REPLICATION_MILLIS);
        convergeTo(1);
    }

    private RegisterKey replyOfUser(FeatureWorkload users, String post) {
        RegisterKey top = users.comment(cluster.world.node(0), post, "bob", VISIBLE);
        cluster.run(REPLICATION_MILLIS);
        RegisterKey reply =
                users.reply(cluster.world.node(0), top, USER.id(), VISIBLE).orElseThrow();
        cluster.run(REPLICATION_MILLIS);
        return reply;
    }

    /** Stalls the shard of a key in one direction. The request and the proof must be in other shards. */
    private void stall(int from, int to, Erasure erasure, RegisterKey key) {
        requireOwnShard(key, erasure.requestKey());
        requireOwnShard(key, Erasure.proofKey(erasure.proof()));
        cluster.world.network.partitions.stall(from, to, cluster.world.shardOf(key));
    }

    private void requireOwnShard(RegisterKey key, RegisterKey other) {
        cluster.require(
                key + " is not in the shard of " + other, cluster.world.shardOf(key) != cluster.world.shardOf(other));
    }

    private void eraseAndExpectToWait(int worker, Erasure erasure, int... members) {
        SimEraser eraser = cluster.world.node(worker).process().eraser;
        eraser.request(erasure);
        cluster.run(WAIT_MILLIS);
        Set<ReplicaId> awaited = eraser.awaited();
        cluster.require(
                "the erasure names exactly the members that hold it up, and not " + awaited,
                awaited.equals(Arrays.stream(members)
                        .mapToObj(member -> cluster.world.node(member).id)
                        .collect(Collectors.toSet())));
    }

    private void complete(Erasure erasure) {
        cluster.healLinks();
        cluster.await("the erasure completes", WAIT_MILLIS, () -> cluster.world.erasures.isCompleted(erasure));
        cluster.converge();
    }
}
