package dev.likewise.simulations.bench;

import java.util.EnumSet;
import java.util.Locale;
import java.util.stream.Stream;

/** The benchmarks, in the order in which they run. */
enum Workload {
    SIGNED_IN("new users like one post over TLS, each with a new token and an idempotency key"),
    OVERLOAD("signed-in offered at twice the ceiling, beside users whose tokens are known"),
    SCATTERED("SADD by the Redis protocol, uniform over a million posts and a million users"),
    SCATTERED_PIPELINED("scattered with 32 commands in flight on each connection"),
    HOT_POST("new users like one post, one HTTP request per tap, with and without replication"),
    SADD("SADD on one post by the Redis protocol, one at a time"),
    SKEWED("likes over HTTP, 90 % of them on 0.1 % of the posts"),
    BATCH("batches of 1,000 likes of one post, replicated to another region"),
    FEED("pages of 20 posts for a user from a large store, compared with the no-op route"),
    SOAK("likes, repeats and unlikes in a large store at half the ceiling, beside a no-op"),
    LARGE_STORE("a large store, compared with a small one, with --upkeep, or on a --slow-disk with free reads"),
    CELLS("hot-post through a gateway over one cell and over two, compared with a node alone"),
    DEPLOYED("likes in all regions with TLS, tokens and idempotency keys, compared with a plain node"),
    APPLY_REMOTE("a region applies the likes of other regions, compared with its own pipelined likes"),
    ACKS_THROUGHPUT("acks two-regions compared with the default, with 80 ms between regions and many clients"),
    ACKS_LATENCY("acks-throughput at 100 likes per second");

    private final String description;

    Workload(String description) {
        this.description = description;
    }

    /** Workloads that need the same nodes share a {@link Testbed}, so their servers warm up only once. */
    boolean sharesServersWith(Workload other) {
        return Stream.of(
                        EnumSet.of(this),
                        EnumSet.of(SIGNED_IN, OVERLOAD),
                        EnumSet.range(SCATTERED, SKEWED),
                        EnumSet.of(ACKS_THROUGHPUT, ACKS_LATENCY))
                .anyMatch(group -> group.contains(this) && group.contains(other));
    }

    String description() {
        return description;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
