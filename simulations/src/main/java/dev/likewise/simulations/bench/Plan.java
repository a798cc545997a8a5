package dev.likewise.simulations.bench;

import dev.likewise.cli.command.DurationConverter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options of {@code likewise bench} that say how to measure. */
final class Plan {
    static final String REDIS = "redis";
    static final String POSTGRES = "postgres";

    private static final int SECONDS_MAX = 24 * 3_600;
    private static final int LIKES_MAX = 1_000_000_000;

    @Option(names = "--with", split = ",", paramLabel = "PEER", description = "Also measure these: redis, postgres.")
    List<String> with = new ArrayList<>();

    @Option(names = "--before", paramLabel = "DIR", description = "Also measure this other checkout. Build it first.")
    Path before;

    @Option(names = "--seconds", paramLabel = "N", description = "The length of one contender's turn (default: 5).")
    double seconds = 5;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Turns of each contender (default: 5). ramp, soak and heal run once.")
    int rounds = 5;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long a new node is under load before it is measured (default: 30s).")
    Duration warmUp = Duration.ofSeconds(30);

    @Option(names = "--connections", paramLabel = "N", description = "Connections to each contender (default: 64).")
    int connections = 64;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes in the measured region, 1 to 3 (default: 1).")
    int nodes = 1;

    @Option(
            names = "--other-regions",
            paramLabel = "N",
            description = "Regions beside the measured one, in apply-remote and heal (default: 2).")
    int otherRegions = 2;

    @Option(names = "--posts", paramLabel = "N", description = "Posts in feed, skewed and socket (default: 1000000).")
    int posts = 1_000_000;

    @Option(names = "--likes", paramLabel = "N", description = "Likes in the store of feed (default: 10000000).")
    int likes = 10_000_000;

    @Option(
            names = "--comments",
            paramLabel = "N",
            description = "Comments of the large post in comment-pages (default: 500000).")
    int comments = 500_000;

    @Option(
            names = "--commented-posts",
            paramLabel = "N",
            description = "Posts in comment-adds and comment-feed (default: 10000).")
    int commentedPosts = 10_000;

    @Option(names = "--heal-taps", paramLabel = "N", description = "Likes on each side of the cut (default: 1000000).")
    int healTaps = 1_000_000;

    @Option(names = "--soak-seconds", paramLabel = "N", description = "The length of soak (default: 3600).")
    double soakSeconds = 3_600;

    @Option(names = "--set", paramLabel = "NAME=VALUE", description = "A setting for all nodes. May be repeated.")
    List<String> settings = new ArrayList<>();

    // Many systems keep /tmp in memory, where a sync costs nothing.
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Where the servers keep their data until the end. Its disk is measured (default: /var/tmp).")
    Path dir = Path.of("/var/tmp");

    @Option(
            names = "--feed-data",
            paramLabel = "DIR",
            description = "Keep the store of feed here, so that the next run need not fill it.")
    Path feedData;

    double warmUpSeconds() {
        return warmUp.toMillis() / 1e3;
    }

    /** Throws {@link IllegalArgumentException} with a sentence for the user, if this plan cannot run. */
    void check() throws IOException {
        requireWithin("--seconds", seconds, 0.1, SECONDS_MAX);
        requireWithin("--soak-seconds", soakSeconds, 0.1, SECONDS_MAX);
        requireWithin("--warm-up", warmUpSeconds(), 0, SECONDS_MAX);
        requireWithin("--rounds", rounds, 1, 1_000);
        requireWithin("--connections", connections, 1, 1_000);
        requireWithin("--nodes", nodes, 1, 3);
        requireWithin("--other-regions", otherRegions, 1, 8);
        requireWithin("--posts", posts, 1_000, Traffic.POSTS_MAX);
        requireWithin("--comments", comments, CommentWorkloads.FEW, LIKES_MAX);
        requireWithin("--commented-posts", commentedPosts, 100, Traffic.POSTS_MAX);
        requireBatches("--likes", likes);
        requireBatches("--heal-taps", healTaps);
        require(
                Files.isDirectory(dir) && Files.isWritable(dir),
                "--dir: " + dir + " (expected: a directory that may be written)");
        require(
                before == null || Files.exists(before.resolve("cli/target/likewise.jar")),
                "--before: " + before + " (expected: a checkout that is built)");
        for (String peer : with) {
            switch (peer) {
                case REDIS ->
                    require(
                            Redis.isInstalled(),
                            "--with: redis needs redis-server and redis-cli (Debian's package redis-server)");
                case POSTGRES ->
                    require(
                            Postgres.programs().isPresent(),
                            "--with: postgres needs initdb, postgres and psql (Debian's package postgresql)");
                default -> throw new IllegalArgumentException("--with: " + peer + " (expected: redis or postgres)");
            }
        }
    }

    private static void requireBatches(String option, int value) {
        requireWithin(option, value, Protocol.BATCH_TAPS, LIKES_MAX);
        require(value % Protocol.BATCH_TAPS == 0, option + ": " + value + " (expected: whole thousands)");
    }

    private static void requireWithin(String option, double value, double least, double most) {
        require(
                value >= least && value <= most,
                option + ": " + plain(value) + " (expected: " + plain(least) + " to " + plain(most) + ")");
    }

    private static String plain(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }

    private static void require(boolean condition, String sentence) {
        if (!condition) {
            throw new IllegalArgumentException(sentence);
        }
    }

    /** The checkouts to measure, by their names as contenders. */
    Map<String, Path> checkouts() {
        // The launcher runs CHECKOUT/simulations/target/JAR. Tests name the checkout.
        String own = System.getProperty("likewise.root", System.getProperty("java.class.path") + "/../../..");
        Map<String, Path> checkouts = new LinkedHashMap<>();
        checkouts.put("likewise", Path.of(own).toAbsolutePath().normalize());
        if (before != null) {
            checkouts.put("before", before);
        }
        return checkouts;
    }

    List<String> settingsAnd(String setting) {
        return Stream.concat(settings.stream(), Stream.of(setting)).toList();
    }

    /** The machine and the sizes, which a reader needs beside the figures. */
    Map<String, Object> describe() throws IOException {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("system", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        all.put("processors", Runtime.getRuntime().availableProcessors());
        all.put("java", Runtime.version().toString());
        all.put("file_system", Files.getFileStore(dir).type());
        all.put("seconds", seconds);
        all.put("rounds", rounds);
        all.put("warm_up", warmUpSeconds());
        all.put("connections", connections);
        all.put("nodes", nodes);
        all.put("other_regions", otherRegions);
        all.put("posts", posts);
        all.put("likes", likes);
        all.put("comments", comments);
        all.put("commented_posts", commentedPosts);
        all.put("heal_taps", healTaps);
        all.put("soak_seconds", soakSeconds);
        return all;
    }
}
