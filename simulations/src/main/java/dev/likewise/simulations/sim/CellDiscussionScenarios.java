package dev.likewise.simulations.sim;

import dev.likewise.crdt.UserRange;
import dev.likewise.node.feature.comments.CommentResponse;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.simulations.sim.CellDiscussionInvariants.Posted;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Scenarios in which a discussion depends on users of other cells. */
final class CellDiscussionScenarios extends CellSteps {
    private static final UserRange LOWER = UserRange.ALL.halfWith(0);
    private static final UserRange UPPER = UserRange.ALL.halfWith(UserRange.ALL.middle());
    private static final List<String> USERS = CellDiscussions.USERS;

    /** Long enough for all attempts of a request, and for its replication. */
    private static final long REQUEST_MILLIS = 500;

    private CellDiscussions discussions;

    @Script("Users comment and block before, during and after a split, during which a commenter and a post are erased.")
    void discussionsDuringASplit() {
        install("a");
        discussions = simulation.discussions;
        List<String> posts = List.of(CellErasures.POST.id(), idIn(LOWER, "t"), idIn(UPPER, "t"));
        posts.forEach(post -> discussions.setAuthor(gateway, post, USERS.get(0)));
        discuss(posts);

        beginStalledSplit("a", "b");
        hideFromGateways(List.of(cells.machinesOf("a").get(1)));
        cluster.run(REQUEST_MILLIS);
        discuss(posts);
        discussions.block(gateway, USERS.get(0), USERS.get(1));
        discussions.block(gateway, USERS.get(2), USERS.get(3));
        for (Erasure erasure : List.of(CellErasures.OF_POST, new Erasure(Erasure.Kind.USER, USERS.get(4)))) {
            simulation.erasures.requestEverywhere(erasure, gateway.map(), this::first);
        }
        cluster.run(REQUEST_MILLIS);
        cluster.require(
                "both erasures are accepted before the cutover",
                cluster.counter(Counter.ERASURES) == 2 && cluster.counter(Counter.CUTOVERS) == 0);

        cluster.healLinks();
        showToGateways();
        awaitSplit("a", "b");
        cluster.converge();
        discuss(posts.subList(1, posts.size()));
        cluster.converge();
    }

    /** Each user comments on each post, and the next users reply, like and report. */
    private void discuss(List<String> posts) {
        List<Posted> comments = new ArrayList<>();
        posts.forEach(post -> USERS.forEach(user -> comments.add(discussions.comment(gateway, post, user))));
        cluster.run(REQUEST_MILLIS);
        cluster.require(
                "the comments are acknowledged",
                discussions.invariants.acknowledgedComments().containsAll(comments));
        for (Posted comment : comments) {
            String next = USERS.get((USERS.indexOf(comment.author()) + 1) % USERS.size());
            discussions.reply(gateway, comment, next);
            discussions.like(gateway, comment, next);
            discussions.report(gateway, comment, next);
        }
        cluster.run(REQUEST_MILLIS);
    }

    @Script("A post's author has blocked many commenters, and then the author's cell becomes unreachable.")
    void blockerInAnUnreachableCell() {
        install("a", "b");
        discussions = simulation.discussions;
        String post = idIn(LOWER, "t");
        String author = idIn(UPPER, "author");
        // So many in a row that finding their blocks page by page would exhaust the attempts.
        List<String> blocked = idsIn(LOWER, "troll").limit(30).toList();
        discussions.setAuthor(gateway, post, author);
        blocked.forEach(user -> discussions.comment(gateway, post, user));
        cluster.run(REQUEST_MILLIS);
        Posted welcome = discussions.comment(gateway, post, USERS.get(0));
        blocked.forEach(user -> discussions.block(gateway, author, user));
        cluster.run(REQUEST_MILLIS);

        hideFromGateways(cells.machinesOf("b"));
        cluster.run(REQUEST_MILLIS);
        CompletableFuture<List<CommentResponse>> during = discussions.read(gateway, post, null);
        Posted refused = discussions.comment(gateway, post, blocked.get(0));
        await("the read ends", during::isDone);
        cluster.run(REQUEST_MILLIS);
        cluster.require("the read fails", during.isCompletedExceptionally());
        cluster.require(
                "the write fails",
                !discussions.invariants.acknowledgedComments().contains(refused));

        showToGateways();
        cluster.run(REQUEST_MILLIS);
        CompletableFuture<List<CommentResponse>> after = discussions.read(gateway, post, null);
        Posted hidden = discussions.comment(gateway, post, blocked.get(0));
        await("the read succeeds", () -> after.isDone() && !after.isCompletedExceptionally());
        await(
                "the write succeeds",
                () -> discussions.invariants.acknowledgedComments().contains(hidden));
        cluster.require(
                "only the comment of the user who is not blocked is shown",
                after.join().stream().map(CommentResponse::id).toList().equals(List.of(welcome.id())));
        cluster.converge();
    }

    private static String idIn(UserRange range, String prefix) {
        return idsIn(range, prefix).findFirst().orElseThrow();
    }

    private static Stream<String> idsIn(UserRange range, String prefix) {
        return IntStream.iterate(0, n -> n + 1)
                .mapToObj(n -> prefix + n)
                .filter(id -> range.contains(UserRange.positionOf(id)));
    }
}
