package dev.likewise.simulations.bench;

import dev.likewise.cli.client.CommentClient;
import dev.likewise.cli.client.CommentPage;
import dev.likewise.cli.client.CommentPage.CommentPageRequest;
import dev.likewise.simulations.bench.Generator.Load;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The workloads with comments. They populate their posts, and add contenders to the {@link Comparison}. */
final class CommentWorkloads {
    /** The number of comments of the small post, which the large post is compared with. */
    static final int SMALL_POST_COMMENTS = 100;

    private static final int PAGE_COMMENTS = 20;
    /** More than a feed shows, so that the node must choose. */
    private static final int COMMENTS_PER_POST = 3;

    private static final int REACTIONS_PER_POST = 10;

    private final Testbed testbed;
    private final BenchOptions options;
    private final Comparison comparison;

    CommentWorkloads(Testbed testbed, BenchOptions options, Comparison comparison) {
        this.testbed = testbed;
        this.options = options;
        this.comparison = comparison;
    }

    void pages() throws IOException {
        for (Nodes nodes : testbed.nodes()) {
            Map<String, Protocol> large = pagesOf(nodes, options.comments);
            Map<String, Protocol> small = pagesOf(nodes, SMALL_POST_COMMENTS);
            for (String page : large.keySet()) {
                addContender(nodes, page + " of many", large.get(page), Traffic.none());
                addContender(nodes, page + " of " + SMALL_POST_COMMENTS, small.get(page), Traffic.none());
            }
            // After the first ranked page, the node scores all older comments. That work must not affect any turn.
            if (!Comparison.awaitLongIdle(nodes, PreloadedStore.IDLE_PERCENT, Duration.ofMinutes(1))) {
                testbed.log(nodes.name() + " is still busy with background work, which will slow down the first turns");
            }
        }
    }

    /** Populates a new post, and returns the requests for its pages by name. */
    private Map<String, Protocol> pagesOf(Nodes nodes, int comments) throws IOException {
        Traffic traffic = Traffic.comments(1);
        String post = traffic.posts().get(0);
        CommentClient client = nodes.comments(post);
        Load adding = nodes.load(Protocol.COMMENT, traffic, Workloads.WIDE * options.connections);
        testbed.log("filling a post of " + nodes.name() + " with " + comments + " comments");
        // A cursor keeps its position, so one that is taken at the top of the first half ends up in the middle.
        testbed.fill(adding, comments / 2);
        Optional<String> middle = client.page("new", new CommentPageRequest(Optional.empty(), 1))
                .value()
                .next();
        testbed.fill(adding, comments - comments / 2);
        nodes.awaitReplication();
        comparison.check(nodes, traffic);
        Map<String, Protocol> pages = new LinkedHashMap<>();
        pages.put("top", page(client, post, "top", Optional.empty()));
        pages.put("new", page(client, post, "new", Optional.empty()));
        pages.put("deep", page(client, post, "new", Optional.of(middle.orElseThrow())));
        return pages;
    }

    /**
     * Reads the page once to verify its length, because the generator checks only the status and a short page would be
     * misleadingly fast.
     */
    private static Protocol page(CommentClient client, String post, String sort, Optional<String> cursor)
            throws IOException {
        CommentPage page =
                client.page(sort, new CommentPageRequest(cursor, PAGE_COMMENTS)).value();
        if (page.comments().size() != PAGE_COMMENTS) {
            throw new IOException("a page has " + page.comments().size() + " comments, not " + PAGE_COMMENTS);
        }
        return Protocol.comments(post, sort, PAGE_COMMENTS, cursor);
    }

    void adds() throws IOException {
        for (Nodes nodes : testbed.nodes()) {
            addContender(nodes, "one post", Protocol.COMMENT, Traffic.comments(1));
            addContender(nodes, "many posts", Protocol.COMMENT, Traffic.comments(options.commentedPosts));
            addContender(nodes, "likes", Protocol.HTTP, Traffic.likes(1));
        }
    }

    void feed() throws IOException {
        int posts = options.commentedPosts;
        int reactions = REACTIONS_PER_POST * posts;
        for (Nodes nodes : testbed.nodes()) {
            testbed.log("filling " + posts + " posts of " + nodes.name() + " with comments and reactions");
            Traffic comments = Traffic.feedComments(posts);
            Traffic likes = Traffic.feedLikes(posts);
            testbed.fill(nodes.load(Protocol.COMMENT, comments, options.connections), COMMENTS_PER_POST * posts);
            testbed.fill(nodes.load(Protocol.REACTIONS, likes, 1), reactions);
            // This reads each post once, so all posts have their prepared lists before the first turn.
            if (!nodes.hasCorrectCounts(comments)) {
                throw new IOException(nodes.name() + " does not count the comments that the workload needs");
            }
            comparison.check(nodes, likes);
            int readers = reactions / Traffic.LIKES_PER_READER;
            addContender(nodes, "full", Protocol.FULL_PAGE, Traffic.feedPages(posts, readers));
            addContender(nodes, "plain", Protocol.PAGE, Traffic.feedPages(posts, readers));
        }
    }

    private void addContender(Nodes nodes, String name, Protocol protocol, Traffic traffic) throws IOException {
        comparison.addContender(nodes.name() + " " + name, nodes, nodes.load(protocol, traffic, options.connections));
    }
}
