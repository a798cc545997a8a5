package dev.likewise.simulations.bench;

import dev.likewise.node.http.auth.DevelopmentToken;
import dev.likewise.node.http.auth.KeyFileException;
import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.bench.Generator.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** Implements each {@link Workload}. Most only add contenders to the {@link Comparison}. */
final class Workloads {
    static final int PIPELINE_DEPTH = 32;
    static final int BATCH_CONNECTIONS = 4;
    /** The contenders of cold-page and cells, in the order of their number of cells. */
    static final List<String> CELLS = List.of("one-cell", "two-cells", "three-cells");
    /** The suffixes of the contenders of failover. */
    static final String HANG = " hang";

    static final String CRASH = " crash";
    /** The multiplier of {@code --connections} for hot-post-wide. */
    static final int WIDE = 4;
    /**
     * The multiplier for the ramp. With few connections, excess load would queue in the generator, not in the server.
     */
    private static final int RAMP_WIDE = 16;

    /** The multiplier for overload, which keeps more requests in flight than a node completes in 100 ms. */
    private static final int OVERLOAD_WIDE = 64;

    private static final double OVERLOAD_FACTOR = 1.5;
    private static final List<Integer> RAMP_PERCENTS = List.of(50, 75, 100, 125, 150);
    private static final int SOCKET_DEPTH = 16;
    private static final int MIXED_POSTS = 1_000;
    private static final int WORLD_POSTS = 10_000;
    /** The posts of cold-page fit into a node's caches, so that no disk read hides the cost of the gateway. */
    private static final int COLD_POSTS = 10_000;

    private static final int COLD_LIKES = 100_000;

    private final Testbed testbed;
    private final BenchOptions options;
    private final Generator generator;
    private final Result result;
    private final Comparison comparison;
    private final StoreWorkloads stores;

    private Workloads(Testbed testbed, BenchOptions options, Result result) {
        this.testbed = testbed;
        this.options = options;
        this.generator = testbed.generator();
        this.result = result;
        this.comparison = new Comparison(testbed, options, result);
        this.stores = new StoreWorkloads(testbed, options, result, comparison);
    }

    static Result run(Workload workload, Testbed testbed, BenchOptions options) throws IOException {
        Result result = new Result(workload);
        new Workloads(testbed, options, result).execute(workload);
        options.with.stream()
                .filter(peer -> !result.has(peer))
                .forEach(peer -> testbed.log("skipping " + peer + ", which does not take part in " + workload.label()));
        return result;
    }

    private void execute(Workload workload) throws IOException {
        switch (workload) {
            case SCATTERED -> sadd(() -> Traffic.scattered(options.posts), 1);
            case SCATTERED_PIPELINED -> sadd(() -> Traffic.scattered(options.posts), PIPELINE_DEPTH);
            case HOT_POST -> taps(() -> Traffic.likes(1), options.connections);
            case HOT_POST_WIDE -> taps(() -> Traffic.likes(1), WIDE * options.connections);
            case COUNT -> count();
            case SADD -> sadd(() -> Traffic.likes(1), 1);
            case SADD_PIPELINED -> sadd(() -> Traffic.likes(1), PIPELINE_DEPTH);
            case BATCH -> batch();
            case SOCKET -> socket();
            case SKEWED -> taps(() -> Traffic.skewed(options.posts), options.connections);
            case RAMP -> ramp();
            case OVERLOAD -> overload();
            case MIXED -> taps(() -> Traffic.mixed(MIXED_POSTS), options.connections);
            case FAIR_SHARE -> FairShare.addContenders(testbed, options, comparison, newSecret());
            case IDLE -> idle();
            case FEED -> stores.feed();
            case SOAK -> stores.soak();
            case RESTART -> stores.restart();
            case LARGE_STORE -> stores.largeStore(1);
            case LARGE_STORE_PIPELINED -> stores.largeStore(PIPELINE_DEPTH);
            case COMMENT_PAGES -> new CommentWorkloads(testbed, options, comparison).pages();
            case COMMENT_ADDS -> new CommentWorkloads(testbed, options, comparison).adds();
            case COMMENT_FEED -> new CommentWorkloads(testbed, options, comparison).feed();
            case SAMPLE_FEED -> new SampleWorkloads(testbed, options, comparison).feed();
            case SAMPLE_CELLS -> new SampleWorkloads(testbed, options, comparison).cells();
            case SAMPLE_LIKES -> new SampleWorkloads(testbed, options, comparison).likes();
            case ACKS -> acks();
            case FAILOVER -> failover();
            case CELLS -> cells();
            case COLD_PAGE -> coldPage();
            case SPLIT -> stores.split();
            case DEPLOYED -> deployed();
            case APPLY_REMOTE -> applyRemote();
            case HEAL -> heal();
        }
        comparison.run();
    }

    private void taps(Supplier<Traffic> traffic, int connections) throws IOException {
        for (Server server : testbed.nodesAnd(BenchOptions.REDIS, BenchOptions.POSTGRES)) {
            comparison.addContender(server.name(), server, server.load(server.taps(), traffic.get(), connections));
        }
    }

    private void count() throws IOException {
        for (Nodes nodes : testbed.nodes()) {
            Traffic hot = Traffic.likes(1);
            testbed.fill(nodes.load(Protocol.BATCH, hot, 1), Protocol.BATCH_TAPS);
            comparison.addReads(nodes, Protocol.count(hot.posts().get(0)), hot);
        }
    }

    private void sadd(Supplier<Traffic> traffic, int depth) throws IOException {
        for (Server server : testbed.nodesAnd(BenchOptions.REDIS, BenchOptions.KVROCKS)) {
            Load load = server.load(Protocol.SADD, traffic.get(), options.connections);
            comparison.addContender(server.name(), server, load.withDepth(depth));
        }
    }

    private void batch() throws IOException {
        for (Nodes nodes : testbed.nodes()) {
            comparison.addContender(
                    nodes.name(), nodes, nodes.load(Protocol.BATCH, Traffic.likes(1), BATCH_CONNECTIONS));
        }
        RawRocks rocks = testbed.own(() -> new RawRocks(testbed.directory("rocksdb")));
        rocks.run(options.warmUpSeconds() / 10);
        result.describe("rocksdb", rocks.description());
        comparison.addContender("rocksdb", () -> rocks.run(options.turnSeconds()));
    }

    private void socket() throws IOException {
        for (Nodes nodes : testbed.nodes()) {
            Load load = nodes.load(Protocol.SOCKET, Traffic.scrolling(options.posts), options.connections);
            comparison.addContender(nodes.name(), nodes, load.withDepth(SOCKET_DEPTH));
        }
    }

    private void ramp() throws IOException {
        for (Nodes nodes : testbed.nodes()) {
            Load load = nodes.load(Protocol.HTTP, Traffic.likes(1), RAMP_WIDE * options.connections);
            double ceiling = comparison.ceiling(nodes, load);
            for (int percent : RAMP_PERCENTS) {
                Load step = load.withRate(ceiling * percent / 100);
                result.add(nodes.name() + " " + percent + "%", comparison.measure(nodes, step, options.turnSeconds()));
            }
        }
    }

    private void overload() throws IOException {
        for (Nodes nodes : testbed.nodes()) {
            Traffic traffic = Traffic.scattered(options.posts);
            double ceiling =
                    comparison.ceiling(nodes, nodes.load(Protocol.HTTP, traffic, RAMP_WIDE * options.connections));
            Load load = nodes.load(Protocol.HTTP, traffic, OVERLOAD_WIDE * options.connections)
                    .withRate(OVERLOAD_FACTOR * ceiling);
            // Measuring the ceiling has not warmed up the code that sheds.
            generator.run(load, options.warmUpSeconds() / 2);
            comparison.addContender(nodes.name(), nodes, load);
            // No rejection is cheaper than a route that does nothing, so this bounds what shedding can achieve.
            Load noOp = nodes.load(Protocol.NO_OP, traffic, load.connections()).withRate(load.rate());
            comparison.addContender(nodes.name() + " no-op", nodes, noOp);
        }
    }

    private void idle() throws IOException {
        for (Nodes nodes : testbed.nodes()) {
            Load load = nodes.load(Protocol.HTTP, Traffic.scattered(options.posts), options.connections);
            testbed.warmUp(nodes, load);
            comparison.check(nodes, load.traffic());
            if (!Comparison.awaitLongIdle(nodes, PreloadedStore.IDLE_PERCENT, Duration.ofMinutes(1))) {
                testbed.log(nodes.name() + " is still busy a minute after its load has ended");
            }
            // The JVM still has to compile the periodic tasks.
            Comparison.pause(options.warmUp.multipliedBy(2).toNanos());
            // The kernel reports CPU time in units of 10 ms, which is too coarse for a single turn.
            Duration time = options.turn.multipliedBy(2);
            comparison.addTurn(nodes.name(), () -> Map.of(Result.CPU_PERCENT, Comparison.cpuPercent(nodes, time)));
        }
    }

    private void acks() throws IOException {
        for (String acks : List.of("region", "node")) {
            Nodes.Topology topology =
                    Nodes.Topology.region(Math.max(2, options.nodes), options.settingsAnd("acks=" + acks));
            for (Nodes nodes : testbed.nodes("-acks-" + acks, topology)) {
                comparison.addContender(nodes.name(), nodes, nodes.load(Protocol.HTTP, Traffic.likes(1), 1));
            }
        }
    }

    private void failover() throws IOException {
        for (Nodes nodes : testbed.nodes("", Nodes.Topology.region(2, options.settingsAnd()))) {
            Load probe = comparison.probe(nodes, Protocol.HTTP).atFirstAddress();
            testbed.warmUp(nodes, probe.withRate(0));
            comparison.addTurn(nodes.name() + HANG, () -> loseSibling(nodes, probe, true));
            comparison.addTurn(nodes.name() + CRASH, () -> loseSibling(nodes, probe, false));
        }
    }

    private Map<String, Double> loseSibling(Nodes nodes, Load probe, boolean hangs) throws IOException {
        // The previous turn has restarted the sibling, whose first requests are slow.
        generator.run(probe, options.turnSeconds());
        Generator.Run probing = generator.start(probe, Long.MAX_VALUE);
        if (hangs) {
            nodes.freezeLast();
        } else {
            nodes.killLast();
        }
        Comparison.pause(options.turn.toNanos());
        Sample sample = probing.stop();
        nodes.restartLast();
        return Comparison.latencies(sample);
    }

    private void cells() throws IOException {
        List<Server> servers = new ArrayList<>(testbed.nodes());
        servers.add(testbed.cells(CELLS.get(0), 1));
        Server two = testbed.cells(CELLS.get(1), 2);
        servers.add(two);
        for (Server server : servers) {
            comparison.addContender(
                    server.name(), server, server.load(Protocol.HTTP, Traffic.likes(1), options.connections));
        }
        // A tap is cheaper if more taps share its sync, so here each of the two nodes has as many clients as the single
        // one.
        comparison.addContender(
                "two-cells 2x clients", two, two.load(Protocol.HTTP, Traffic.likes(1), 2 * options.connections));
    }

    private void coldPage() throws IOException {
        List<Server> servers = new ArrayList<>(testbed.nodes());
        for (int cells = 1; cells <= CELLS.size(); cells++) {
            servers.add(testbed.cells(CELLS.get(cells - 1), cells, "count-cache=0ms"));
        }
        for (Server server : servers) {
            Traffic likes = Traffic.scattered(COLD_POSTS);
            testbed.fill(server.load(Protocol.BATCH, likes, 1), COLD_LIKES);
            comparison.check(server, likes);
            comparison.addContender(
                    server.name(), server, server.load(Protocol.PAGE, likes.uniformPages(), options.connections));
        }
    }

    private Path newSecret() throws IOException {
        return Files.writeString(
                testbed.directory("tokens").resolve("secret"), UUID.randomUUID().toString());
    }

    private void deployed() throws IOException {
        Path secret = newSecret();
        // All users share the generator's address, so its limits are as high as possible or off. Those of a user apply.
        List<String> settings = options.settingsAnd(
                "auth=jwt",
                "jwt-secret-file=" + secret,
                "rate-address=1000000",
                "rate-address-burst=1000000",
                "rate-new-posts=0");
        Protocol signed = Protocol.signed(user -> token(user, secret));
        for (Nodes nodes : testbed.nodes("", new Nodes.Topology(options.nodes, options.otherRegions, true, settings))) {
            comparison.addContender(
                    nodes.name(), nodes, nodes.load(signed, Traffic.sessions(options.posts), options.connections));
        }
        for (Nodes nodes : testbed.nodes("-plain", options.region())) {
            comparison.addContender(
                    nodes.name(),
                    nodes,
                    nodes.load(Protocol.HTTP, Traffic.sessions(options.posts), options.connections));
        }
    }

    private static String token(String user, Path secret) {
        try {
            return new DevelopmentToken(
                            user,
                            List.of(),
                            Optional.empty(),
                            Optional.empty(),
                            Clock.systemUTC().instant(),
                            Duration.ofHours(1))
                    .signed(secret);
        } catch (KeyFileException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    private List<Nodes> multiRegionClusters() throws IOException {
        return testbed.nodes(
                "", new Nodes.Topology(options.nodes, options.otherRegions, false, options.settingsAnd("chaos=true")));
    }

    private void applyRemote() throws IOException {
        for (Nodes nodes : multiRegionClusters()) {
            Traffic traffic = Traffic.likes(WORLD_POSTS);
            comparison.addContender(nodes.name(), nodes, nodes.remoteLoad(Protocol.BATCH, traffic, BATCH_CONNECTIONS));
            Load local = nodes.load(Protocol.SADD, traffic, options.connections);
            comparison.addContender(nodes.name() + " local", nodes, local.withDepth(PIPELINE_DEPTH));
        }
    }

    private void heal() throws IOException {
        for (Nodes nodes : multiRegionClusters()) {
            Traffic traffic = Traffic.likes(WORLD_POSTS);
            Load probe = comparison.probe(nodes, Protocol.HTTP);
            Load full = nodes.load(Protocol.HTTP, traffic, options.connections);
            comparison.check(nodes, traffic);
            testbed.warmUp(nodes, full);
            // A small partition warms up the code that runs only during healing.
            partitionAndHeal(nodes, traffic, probe, options.healTaps / 10);

            Generator.Run running = generator.start(full, Long.MAX_VALUE);
            Sample busy = generator.run(probe, options.turnSeconds());
            running.stop();
            nodes.awaitReplication();
            Sample quiet = generator.run(probe, options.turnSeconds());

            result.add(nodes.name(), partitionAndHeal(nodes, traffic, probe, options.healTaps));
            result.add(nodes.name() + " quiet", Comparison.latencies(quiet));
            result.add(nodes.name() + " busy", Comparison.latencies(busy));
        }
    }

    private Map<String, Double> partitionAndHeal(Nodes nodes, Traffic traffic, Load probe, int taps)
            throws IOException {
        nodes.partition();
        testbed.fill(nodes.remoteLoad(Protocol.BATCH, traffic, BATCH_CONNECTIONS), taps);
        testbed.fill(nodes.load(Protocol.BATCH, traffic, BATCH_CONNECTIONS), taps);
        Generator.Run probing = generator.start(probe, Long.MAX_VALUE);
        long start = System.nanoTime();
        nodes.heal();
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("last_wrong_count_s", (nodes.awaitCounts(traffic) - start) / 1e9);
        metrics.put("all_counts_read_s", (System.nanoTime() - start) / 1e9);
        nodes.awaitDeltasBefore(start);
        metrics.put("caught_up_s", (System.nanoTime() - start) / 1e9);
        metrics.putAll(Comparison.latencies(probing.stop()));
        return metrics;
    }
}
