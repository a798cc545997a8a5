package dev.likewise.simulations.bench;

import dev.likewise.node.http.auth.DevelopmentToken;
import dev.likewise.node.http.auth.KeyFileException;
import dev.likewise.simulations.bench.Generator.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/** Implements each {@link Workload}. Most only add contenders to the {@link Comparison}. */
final class Workloads {
    private static final int PIPELINE_DEPTH = 32;
    static final int BATCH_CONNECTIONS = 4;

    /**
     * The multiplier of {@code --connections} with which overload measures the ceiling.
     */
    private static final int CEILING_WIDE = 16;

    /** The multiplier for overload, which keeps more requests in flight than a node completes in 100 ms. */
    private static final int OVERLOAD_WIDE = 64;

    private static final double OVERLOAD_FACTOR = 1.5;
    private static final int WORLD_POSTS = 10_000;

    private final Testbed testbed;
    private final BenchOptions options;
    private final Generator generator;
    private final Comparison comparison;
    private final StoreWorkloads stores;

    private Workloads(Testbed testbed, BenchOptions options, Result result) {
        this.testbed = testbed;
        this.options = options;
        this.generator = testbed.generator();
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
            case HOT_POST -> taps(() -> Traffic.likes(1));
            case SADD -> sadd(() -> Traffic.likes(1), 1);
            case BATCH -> batch();
            case SKEWED -> taps(() -> Traffic.skewed(options.posts));
            case OVERLOAD -> overload();
            case FEED -> stores.feed();
            case SOAK -> stores.soak();
            case LARGE_STORE -> stores.largeStore();
            case CELLS -> cells();
            case DEPLOYED -> deployed();
            case APPLY_REMOTE -> applyRemote();
        }
        comparison.run();
    }

    private void taps(Supplier<Traffic> traffic) throws IOException {
        for (Server server : testbed.nodesAnd(BenchOptions.REDIS, BenchOptions.POSTGRES)) {
            comparison.addContender(
                    server.name(), server, server.load(server.taps(), traffic.get(), options.connections));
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
    }

    private void overload() throws IOException {
        for (Nodes nodes : testbed.nodes()) {
            Traffic traffic = Traffic.scattered(options.posts);
            double ceiling =
                    comparison.ceiling(nodes, nodes.load(Protocol.HTTP, traffic, CEILING_WIDE * options.connections));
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

    private void cells() throws IOException {
        List<Server> servers = new ArrayList<>(testbed.nodes());
        servers.add(testbed.cells("one-cell", 1));
        Server two = testbed.cells("two-cells", 2);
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

    private void deployed() throws IOException {
        Path secret = Files.writeString(
                testbed.directory("tokens").resolve("secret"), UUID.randomUUID().toString());
        // All users share the generator's address, so its limits are as high as possible or off. Those of a user apply.
        List<String> settings = options.settingsAnd(
                "auth=jwt", "jwt-secret-file=" + secret, "rate-address=1000000", "rate-new-posts=0");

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

    private void applyRemote() throws IOException {
        Nodes.Topology topology = new Nodes.Topology(options.nodes, options.otherRegions, false, options.settings);
        for (Nodes nodes : testbed.nodes("", topology)) {
            Traffic traffic = Traffic.likes(WORLD_POSTS);
            comparison.addContender(nodes.name(), nodes, nodes.remoteLoad(Protocol.BATCH, traffic, BATCH_CONNECTIONS));
            Load local = nodes.load(Protocol.SADD, traffic, options.connections);
            comparison.addContender(nodes.name() + " local", nodes, local.withDepth(PIPELINE_DEPTH));
        }
    }
}
