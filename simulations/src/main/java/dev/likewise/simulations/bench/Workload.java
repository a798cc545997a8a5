package dev.likewise.simulations.bench;

import java.util.Locale;

/** What can be measured, in the order in which it runs. Workloads that leave unlikes behind are last on their stage. */
enum Workload {
    HOT_POST(Stage.REGION, "new users like one post, one request a tap"),
    HOT_POST_WIDE(Stage.REGION, "hot-post with four times the connections"),
    COUNT(Stage.REGION, "reads of one post's count, beside the no-op route"),
    SADD(Stage.REGION, "SADD on one post by the Redis protocol, one at a time"),
    SADD_PIPELINED(Stage.REGION, "sadd with 32 commands in flight on each connection"),
    BATCH(Stage.REGION, "batches of 1,000 likes of one post, beside RocksDB alone"),
    SOCKET(Stage.REGION, "WebSockets with 16 taps in flight on each"),
    SKEWED(Stage.REGION, "90 % of the likes go to 0.1 % of the posts"),
    RAMP(Stage.REGION, "hot-post at fixed rates, up to 1.5 times the ceiling"),
    MIXED(Stage.REGION, "taps on 1,000 posts, with 5 % unlikes and 15 % repeated likes"),
    SOAK(Stage.REGION, "mixed at half of the ceiling, beside a no-op at the same moment"),
    FEED(Stage.FEED, "pages of 20 posts for a user from a large store, beside the no-op route"),
    COMMENT_PAGES(Stage.COMMENTS, "pages of 20 comments under a large post, beside a post with 100"),
    COMMENT_ADDS(Stage.COMMENTS, "new users comment on one post and on many posts, beside likes of one post"),
    COMMENT_FEED(Stage.COMMENTS, "pages of 20 posts with reactions and two comments each, beside plain pages"),
    ACKS(Stage.SIBLINGS, "one tap at a time in a region of two nodes, with acks region and acks node"),
    CELLS(Stage.CELLS, "hot-post through a gateway over one cell and over two, beside a node alone"),
    APPLY_REMOTE(Stage.WORLD, "a region applies the likes that the other regions take"),
    HEAL(Stage.WORLD, "a region is cut off, both sides take likes, and the cut heals");

    /** The workloads of one stage share a {@link Lab}, so their servers warm up only once. */
    enum Stage {
        REGION,
        FEED,
        COMMENTS,
        SIBLINGS,
        CELLS,
        WORLD
    }

    private final Stage stage;
    private final String about;

    Workload(Stage stage, String about) {
        this.stage = stage;
        this.about = about;
    }

    Stage stage() {
        return stage;
    }

    String about() {
        return about;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
