package dev.likewise.simulations.bench;

import dev.likewise.cli.base.DurationConverter;
import dev.likewise.cli.shell.Failure;
import dev.likewise.simulations.process.Command;
import dev.likewise.simulations.process.SlowDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The measurement options of {@code likewise bench}. */
final class BenchOptions {
    static final String LIKEWISE = "likewise";
    static final String HAPROXY = "haproxy";
    static final String REDIS = "redis";
    static final String KVROCKS = "kvrocks";
    static final String POSTGRES = "postgres";

    private static final Duration SHORTEST_RUN = Duration.ofMillis(100);
    private static final int SECONDS_MAX = 24 * 3_600;
    private static final int LIKES_MAX = 1_000_000_000;

    @Option(
            names = "--with",
            split = ",",
            paramLabel = "PEER",
            description = "Also measure these: haproxy, redis, kvrocks, postgres.")
    List<String> with = new ArrayList<>();

    @Option(names = "--before", paramLabel = "DIR", description = "Also measure this other checkout. Build it first.")
    Path before;

    @Option(
            names = "--turn",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long each contender is measured in each round (default: 5s).")
    Duration turn = Duration.ofSeconds(5);

    @Option(names = "--rounds", paramLabel = "N", description = "Turns of each contender (default: 5). soak runs once.")
    int rounds = 5;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long a new node is under load before it is measured (default: 60s).")
    Duration warmUp = Duration.ofSeconds(60);

    @Option(names = "--connections", paramLabel = "N", description = "Connections to each contender (default: 64).")
    int connections = 64;

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes in the measured region, 1 to 3 (default: 1).")
    int nodes = 1;

    @Option(
            names = "--upkeep",
            description = "In large-store, compare two regions whose anti-entropy, audit and checksum verification run"
                    + " constantly with two in which they are off.")
    boolean upkeep;

    @Option(
            names = "--slow-disk",
            description =
                    "Run large-store or soak with realistic ids, small caches, and a disk that adds 0.5 ms to each"
                            + " read and 1 ms to each sync. Needs Linux and a C compiler.")
    boolean slowDisk;

    @Option(
            names = "--other-regions",
            paramLabel = "N",
            description = "Regions in addition to the measured one, in deployed and apply-remote (default: 2).")
    int otherRegions = 2;

    @Option(
            names = "--posts",
            paramLabel = "N",
            description =
                    "Posts of the workloads that spread their load widely (default: 1000000, or 2000000 with --slow-disk).")
    private Integer posts;

    @Option(
            names = "--likes",
            paramLabel = "N",
            description = "Likes in a preloaded store (default: 10 million in feed, 50 million in"
                    + " soak, and 100 million in large-store; with --slow-disk, 200 million in soak and"
                    + " 8 million in large-store).")
    Integer likes;

    @Option(
            names = "--soak",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long the workload soak runs (default: 15min).")
    Duration soak = Duration.ofMinutes(15);

    @Option(names = "--set", paramLabel = "NAME=VALUE", description = "A setting for all nodes. May be repeated.")
    List<String> settings = new ArrayList<>();

    // Many systems keep /tmp in memory, where a sync costs nothing.
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Where the servers keep their data until the end. Its disk is measured (default: /var/tmp).")
    Path dir = Path.of("/var/tmp");

    @Option(
            names = "--stores",
            paramLabel = "DIR",
            description =
                    "Where preloaded stores are kept between runs (default: target/bench-stores of each checkout).")
    Path stores;

    int posts() {
        return Objects.requireNonNullElse(posts, slowDisk ? 2_000_000 : 1_000_000);
    }

    /** Whether any node may run upkeep constantly. */
    boolean hasUpkeep() {
        return upkeep || slowDisk;
    }

    int likesOr(int usual) {
        return Objects.requireNonNullElse(likes, usual);
    }

    /** Returns the directory of a checkout's preloaded stores. Checkouts share none, because their formats may differ. */
    Path stores(String checkout) {
        Path directory =
                stores == null ? checkouts().get(checkout).resolve("target/bench-stores") : stores.resolve(checkout);
        return directory.toAbsolutePath();
    }

    /** Returns the measured region, without other regions. */
    Nodes.Topology region() {
        return Nodes.Topology.region(nodes, settings);
    }

    double turnSeconds() {
        return turn.toMillis() / 1e3;
    }

    double soakSeconds() {
        return soak.toMillis() / 1e3;
    }

    double warmUpSeconds() {
        return warmUp.toMillis() / 1e3;
    }

    /** Throws {@link Failure} if the options are invalid. */
    void check() throws IOException {
        requireDuration("--turn", turn, SHORTEST_RUN);
        requireDuration("--soak", soak, SHORTEST_RUN);
        requireWithin("--warm-up", warmUpSeconds(), 0, SECONDS_MAX);
        requireWithin("--rounds", rounds, 1, 1_000);
        requireWithin("--connections", connections, 1, 1_000);
        requireWithin("--nodes", nodes, 1, 3);
        requireWithin("--other-regions", otherRegions, 1, 8);
        requireWithin("--posts", posts(), 1_000, Traffic.POSTS_MAX);
        requireBatches("--likes", likesOr(Protocol.BATCH_TAPS));
        require(Files.isDirectory(dir) && Files.isWritable(dir), "--dir: " + dir + " (expected: a writable directory)");
        require(
                before == null || Files.exists(before.resolve("cli/target/likewise.jar")),
                "--before: " + before + " (expected: a checkout that is built)");
        require(!slowDisk || !upkeep, "--upkeep does not apply with --slow-disk, where soak always includes upkeep");
        require(
                !slowDisk || Command.find(SlowDisk.COMPILER).isPresent(),
                "--slow-disk needs a C compiler (Debian's packages gcc and libc6-dev)");
        for (String peer : with) {
            switch (peer) {
                case HAPROXY ->
                    require(Command.find(HAPROXY).isPresent(), "--with: haproxy needs Debian's package haproxy");
                case REDIS ->
                    require(
                            Redis.isInstalled("redis-server"),
                            "--with: redis needs redis-server and redis-cli (Debian's package redis-server) on the PATH");
                case KVROCKS ->
                    require(
                            Redis.isInstalled("kvrocks"),
                            "--with: kvrocks needs kvrocks (from conda-forge) and redis-cli (Debian's package redis-tools) on the PATH");
                case POSTGRES ->
                    require(
                            Postgres.programs().isPresent(),
                            "--with: postgres needs initdb, postgres and psql (Debian's package postgresql)");
                default -> throw Failure.usage("--with: " + peer + " (expected: haproxy, redis, kvrocks or postgres)");
            }
        }
    }

    private static void requireDuration(String option, Duration value, Duration min) {
        require(
                value.compareTo(min) >= 0 && value.toSeconds() <= SECONDS_MAX,
                option + ": " + plain(value.toMillis() / 1e3) + "s (expected: " + min.toMillis() + "ms to 1d)");
    }

    private static void requireBatches(String option, int value) {
        requireWithin(option, value, Protocol.BATCH_TAPS, LIKES_MAX);
        require(value % Protocol.BATCH_TAPS == 0, option + ": " + value + " (expected: a multiple of 1000)");
    }

    private static void requireWithin(String option, double value, double min, double max) {
        require(
                value >= min && value <= max,
                option + ": " + plain(value) + " (expected: " + plain(min) + " to " + plain(max) + ")");
    }

    private static String plain(double value) {
        return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw Failure.usage(message);
        }
    }

    /** Returns the checkouts to measure, by contender name. */
    Map<String, Path> checkouts() {
        // The launcher runs CHECKOUT/simulations/target/JAR. Tests specify the checkout.
        String own = System.getProperty("likewise.root", System.getProperty("java.class.path") + "/../../..");
        Map<String, Path> checkouts = new LinkedHashMap<>();
        checkouts.put(LIKEWISE, Path.of(own).toAbsolutePath().normalize());
        if (before != null) {
            checkouts.put("before", before);
        }
        return checkouts;
    }

    List<String> settingsAnd(String... more) {
        return Stream.concat(settings.stream(), Stream.of(more)).toList();
    }

    /** Returns the settings, and this one as {@code name=value} unless {@code --set} has that name. */
    List<String> settingsOr(String usual) {
        String name = usual.substring(0, usual.indexOf('=') + 1);
        return settings.stream().anyMatch(setting -> setting.startsWith(name)) ? settings : settingsAnd(usual);
    }

    /** Returns the machine and the sizes, which are needed to interpret the results. */
    Map<String, Object> describe() throws IOException {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("system", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        all.put("processors", Runtime.getRuntime().availableProcessors());
        all.put("java", Runtime.version().toString());
        all.put("file_system", Files.getFileStore(dir).type());
        all.put("turn_seconds", turnSeconds());
        all.put("rounds", rounds);
        all.put("warm_up_seconds", warmUpSeconds());
        all.put("connections", connections);
        all.put("nodes", nodes);
        all.put("other_regions", otherRegions);
        all.put("posts", posts());
        all.put("soak_seconds", soakSeconds());
        return all;
    }
}
