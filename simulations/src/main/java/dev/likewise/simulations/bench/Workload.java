package dev.likewise.simulations.bench;

import java.util.Locale;

/** The benchmarks, in the order in which they run. Workloads that leave unlikes behind are last in their stage. */
enum Workload {
    SCATTERED(Stage.REGION, "SADD by the Redis protocol, uniform over a million posts and a million users"),
    SCATTERED_PIPELINED(Stage.REGION, "scattered with 32 commands in flight on each connection"),
    HOT_POST(Stage.REGION, "new users like one post, one HTTP request per tap"),
    HOT_POST_WIDE(Stage.REGION, "hot-post with four times the connections"),
    COUNT(Stage.REGION, "reads of one post's count, compared with the no-op route"),
    SADD(Stage.REGION, "SADD on one post by the Redis protocol, one at a time"),
    SADD_PIPELINED(Stage.REGION, "sadd with 32 commands in flight on each connection"),
    BATCH(Stage.REGION, "batches of 1,000 likes of one post, compared with RocksDB alone"),
    SOCKET(Stage.REGION, "WebSockets with 16 taps in flight on each"),
    SKEWED(Stage.REGION, "likes over HTTP, 90 % of them on 0.1 % of the posts"),
    RAMP(Stage.REGION, "hot-post at fixed rates, up to 1.5 times the ceiling"),
    OVERLOAD(Stage.REGION, "scattered likes over HTTP, offered at 1.5 times the ceiling"),
    MIXED(Stage.REGION, "taps over HTTP on 1,000 posts, with 5 % unlikes and 15 % repeated likes"),
    FAIR_SHARE(Stage.ALONE, "an address offers five times its share of requests, and of CPU time"),
    IDLE(Stage.ALONE, "the CPU time of a node whose load has ended"),
    FEED(Stage.ALONE, "pages of 20 posts for a user from a large store, compared with the no-op route"),
    SOAK(Stage.ALONE, "mixed on all posts of a large store at half the ceiling, compared with a concurrent no-op"),
    RESTART(Stage.ALONE, "the time from the start after kill -9 to the first like, with a large store"),
    LARGE_STORE(Stage.ALONE, "scattered in a large store, compared with a small one or with --upkeep"),
    LARGE_STORE_PIPELINED(Stage.ALONE, "large-store with 32 commands in flight on each connection"),
    COMMENT_PAGES(Stage.COMMENTS, "pages of 20 comments under a large post, compared with a post with 100"),
    COMMENT_ADDS(Stage.COMMENTS, "new users comment on one post and on many posts, compared with likes of one post"),
    COMMENT_FEED(Stage.COMMENTS, "pages of 20 posts with reactions and two comments each, compared with plain pages"),
    SAMPLE_FEED(Stage.ALONE, "pages of 20 posts with samples of likers for 200 follows, compared with plain pages"),
    SAMPLE_CELLS(Stage.ALONE, "sample-feed through a gateway over two cells"),
    SAMPLE_LIKES(Stage.ALONE, "likes of posts whose samples are in memory, compared with likes of other posts"),
    ACKS(Stage.ALONE, "one tap at a time in a region of two nodes, with acks region and acks node"),
    FAILOVER(Stage.ALONE, "the latency of likes at a node while its sibling hangs or crashes"),
    CELLS(Stage.ALONE, "hot-post through a gateway over one cell and over two, compared with a node alone"),
    COLD_PAGE(
            Stage.ALONE, "uncached pages through a gateway over one, two and three cells, compared with a node alone"),
    SPLIT(Stage.ALONE, "a cell with a preloaded store splits while a gateway accepts 200 likes a second"),
    DEPLOYED(Stage.ALONE, "likes in all regions with signed tokens and idempotency keys, compared with a plain node"),
    APPLY_REMOTE(Stage.WORLD, "a region applies the likes of other regions, compared with its own pipelined likes"),
    HEAL(Stage.WORLD, "a region is partitioned, both sides accept likes, and the partition heals");

    /** The workloads of one stage share a {@link Testbed}, so their servers warm up only once. */
    enum Stage {
        REGION,
        COMMENTS,
        WORLD,
        /** The exception: each of these workloads gets new servers. */
        ALONE
    }

    private final Stage stage;
    private final String description;

    Workload(Stage stage, String description) {
        this.stage = stage;
        this.description = description;
    }

    boolean sharesServersWith(Workload other) {
        return this == other || (stage == other.stage && stage != Stage.ALONE);
    }

    String description() {
        return description;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
