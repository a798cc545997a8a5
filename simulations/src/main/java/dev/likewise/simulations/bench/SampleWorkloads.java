package dev.likewise.simulations.bench;

import dev.likewise.crdt.UserRange;
import dev.likewise.node.json.JsonText;
import dev.likewise.simulations.bench.Generator.Load;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The workloads with samples of likers. Likes and reads follow a Zipf distribution over the posts, each of which has an
 * author, and each viewer follows other users among those who have liked something.
 */
final class SampleWorkloads {
    // The suffixes of the contenders.
    static final String PLAIN = " plain";
    static final String FROM_REQUEST = " request";
    static final String FROM_RELATION = " relation";
    static final String FIRST_PAGE = " first page";
    static final String SAMPLED = " sampled";

    static final int FOLLOWS = 200;

    /** Feeds show recent posts, so these workloads use only this fraction of {@code --posts}. */
    private static final int POSTS_DIVISOR = 10;

    private static final String RELATION = "relation=follows";
    private static final int USERS_PER_VIEWER = 10;
    private static final int LIKED_POSTS = 1_000;
    private static final long DATE_MICROS = 1_700_000_000_000_000L;

    private final Testbed testbed;
    private final BenchOptions options;
    private final Comparison comparison;

    SampleWorkloads(Testbed testbed, BenchOptions options, Comparison comparison) {
        this.testbed = testbed;
        this.options = options;
        this.comparison = comparison;
    }

    void feed() throws IOException {
        for (Nodes nodes : testbed.nodes("", Nodes.Topology.region(options.nodes, options.settingsAnd(RELATION)))) {
            pages(nodes, List.of(nodes));
        }
    }

    void cells() throws IOException {
        CellCluster cells = testbed.cells(Workloads.CELLS.get(1), 2, List.of(RELATION), List.of(RELATION));
        pages(cells, cells.cells());
    }

    private void pages(Server server, List<Nodes> cells) throws IOException {
        int posts = options.posts / POSTS_DIVISOR;
        int likes = options.likesOr(options.posts / Protocol.BATCH_TAPS * Protocol.BATCH_TAPS);
        int users = likes / Traffic.LIKES_PER_READER;
        int viewers = users / USERS_PER_VIEWER;
        testbed.log("filling " + server.name() + " with " + likes + " likes on " + posts + " posts, for " + viewers
                + " viewers");
        Traffic stored = Traffic.feedLikes(posts);
        testbed.fill(server.load(Protocol.REACTIONS, stored, Workloads.BATCH_CONNECTIONS), likes);
        importAuthors(cells.get(0), posts);
        importFollows(cells, viewers, users);
        comparison.check(server, stored);

        // Each post is read once, so that the result does not depend on the length of the warm-up.
        testbed.fill(server.load(Protocol.SAMPLE_PAGE, Traffic.feedPosts(posts), 1), posts / Traffic.PAGE_POSTS);
        add(server, FROM_REQUEST, Protocol.pageWithFollows(users), Traffic.feedPages(posts, viewers));
        Load eachViewer =
                server.load(Protocol.SAMPLE_PAGE, Traffic.feedPagesInTurn(posts, viewers), options.connections);
        testbed.fill(eachViewer, viewers);
        add(server, FROM_RELATION, Protocol.SAMPLE_PAGE, Traffic.feedPages(posts, viewers));
        add(server, PLAIN, Protocol.PAGE, Traffic.feedPages(posts, viewers));
        comparison.addTurn(server.name() + FIRST_PAGE, () -> {
            // A follow removes the viewer's follows from the cache.
            testbed.fill(server.load(Protocol.FOLLOW, Traffic.feedPosts(posts), options.connections), viewers);
            Comparison.awaitIdle(server);
            return Comparison.measure(
                    server.pids(),
                    () -> testbed.generator().start(eachViewer, viewers).await());
        });
    }

    private static void importFollows(List<Nodes> cells, int viewers, int users) {
        IntStream.range(0, viewers).forEach(viewer -> {
            String id = Protocol.userId(viewer);
            cells.get((int) (UserRange.positionOf(id) * cells.size() / UserRange.POSITIONS))
                    .importLines(IntStream.range(0, FOLLOWS)
                            .mapToObj(i -> JsonText.of(Map.of(
                                    "record_type",
                                    "relation:follows",
                                    "user",
                                    id,
                                    "record_key",
                                    Protocol.userId(Traffic.followed(viewer, i, users)),
                                    "date_us",
                                    DATE_MICROS - i)))
                            .collect(Collectors.joining("\n")));
        });
    }

    /** The settings route would also leave a tombstone for each post, which makes the plain page slower. */
    private static void importAuthors(Nodes nodes, int posts) {
        for (int from = 0; from < posts; from += Protocol.BATCH_TAPS) {
            nodes.importLines(IntStream.range(from, Math.min(posts, from + Protocol.BATCH_TAPS))
                    .mapToObj(post -> JsonText.of(Map.of(
                            "record_type",
                            "author",
                            "post",
                            Protocol.postId(post),
                            "user",
                            Protocol.userId(post),
                            "date_us",
                            DATE_MICROS)))
                    .collect(Collectors.joining("\n")));
        }
    }

    /** A like updates the likers in memory only if the post's sample has been read. */
    void likes() throws IOException {
        for (Nodes nodes : testbed.nodes()) {
            Traffic sampled = Traffic.likes(LIKED_POSTS);
            testbed.fill(nodes.load(Protocol.SAMPLE_PAGE, sampled.uniformPages(), 1), LIKED_POSTS);
            add(nodes, SAMPLED, Protocol.HTTP, sampled);
            add(nodes, PLAIN, Protocol.HTTP, Traffic.likes(LIKED_POSTS));
        }
    }

    private void add(Server server, String suffix, Protocol protocol, Traffic traffic) throws IOException {
        comparison.addContender(server.name() + suffix, server, server.load(protocol, traffic, options.connections));
    }
}
