package dev.likewise.simulations.bench;

import dev.likewise.cli.client.CommentClient;
import dev.likewise.cli.client.CommentPage;
import dev.likewise.cli.client.CommentPage.Place;
import dev.likewise.simulations.bench.Generator.Load;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The workloads with comments. They fill their posts, and enter contenders into the {@link Contest}. */
final class CommentWorkloads {
    /** The comments of the post that the large post is compared with. */
    static final int FEW = 100;

    private static final int PAGE_COMMENTS = 20;
    /** More than a feed shows, so that the node must choose. */
    private static final int COMMENTS_PER_POST = 3;

    private static final int REACTIONS_PER_POST = 10;

    private final Lab lab;
    private final Plan plan;
    private final Contest contest;

    CommentWorkloads(Lab lab, Plan plan, Contest contest) {
        this.lab = lab;
        this.plan = plan;
        this.contest = contest;
    }

    void pages() throws IOException {
        for (Nodes nodes : lab.nodes()) {
            Map<String, Protocol> large = pagesOf(nodes, plan.comments);
            Map<String, Protocol> small = pagesOf(nodes, FEW);
            for (String page : large.keySet()) {
                enter(nodes, page + " of many", large.get(page), Traffic.none());
                enter(nodes, page + " of " + FEW, small.get(page), Traffic.none());
            }
            // After the first ranked page the node scores all older comments. No turn should pay for that.
            if (!Contest.awaitLongRest(nodes)) {
                lab.note(nodes.name() + " still works in the background, so the first turns are too slow");
            }
        }
    }

    /** Fills a new post, and returns the requests for its pages, by name. */
    private Map<String, Protocol> pagesOf(Nodes nodes, int comments) throws IOException {
        Traffic traffic = Traffic.comments(1);
        String post = traffic.posts().get(0);
        CommentClient client = nodes.comments(post);
        Load adding = nodes.load(Protocol.COMMENT, traffic, Workloads.WIDE * plan.connections);
        lab.note("filling a post of " + nodes.name() + " with " + comments + " comments");
        // A cursor stays at its place. So one from the top of the first half ends up in the middle.
        lab.fill(adding, comments / 2);
        Optional<String> middle =
                client.page("new", new Place(Optional.empty(), 1)).value().next();
        lab.fill(adding, comments - comments / 2);
        nodes.settle();
        contest.check(nodes, traffic);
        Map<String, Protocol> pages = new LinkedHashMap<>();
        pages.put("top", page(client, post, "top", Optional.empty()));
        pages.put("new", page(client, post, "new", Optional.empty()));
        pages.put("deep", page(client, post, "new", Optional.of(middle.orElseThrow())));
        return pages;
    }

    /** The generator looks only at the status, and a short page would be fast. So this reads the page once. */
    private static Protocol page(CommentClient client, String post, String sort, Optional<String> cursor)
            throws IOException {
        CommentPage page = client.page(sort, new Place(cursor, PAGE_COMMENTS)).value();
        if (page.comments().size() != PAGE_COMMENTS) {
            throw new IOException("a page has " + page.comments().size() + " comments, not " + PAGE_COMMENTS);
        }
        return Protocol.comments(post, sort, PAGE_COMMENTS, cursor);
    }

    void adds() throws IOException {
        for (Nodes nodes : lab.nodes()) {
            enter(nodes, "one post", Protocol.COMMENT, Traffic.comments(1));
            enter(nodes, "many posts", Protocol.COMMENT, Traffic.comments(plan.commentedPosts));
            enter(nodes, "likes", Protocol.HTTP, Traffic.likes(1));
        }
    }

    void feed() throws IOException {
        int posts = plan.commentedPosts;
        int reactions = REACTIONS_PER_POST * posts;
        for (Nodes nodes : lab.nodes()) {
            lab.note("filling " + posts + " posts of " + nodes.name() + " with comments and reactions");
            Traffic comments = Traffic.feedComments(posts);
            Traffic likes = Traffic.feedLikes(posts);
            lab.fill(nodes.load(Protocol.COMMENT, comments, plan.connections), COMMENTS_PER_POST * posts);
            lab.fill(nodes.load(Protocol.REACTIONS, likes, 1), reactions);
            // This reads each post once. So all posts have their prepared lists before the first turn.
            if (!nodes.hasCounted(comments)) {
                throw new IOException(nodes.name() + " does not count the comments that the workload needs");
            }
            contest.check(nodes, likes);
            int readers = reactions / Traffic.LIKES_PER_READER;
            enter(nodes, "full", Protocol.FULL_PAGE, Traffic.feedPages(posts, readers));
            enter(nodes, "plain", Protocol.PAGE, Traffic.feedPages(posts, readers));
        }
    }

    private void enter(Nodes nodes, String name, Protocol protocol, Traffic traffic) throws IOException {
        contest.enter(nodes.name() + " " + name, nodes, nodes.load(protocol, traffic, plan.connections));
    }
}
