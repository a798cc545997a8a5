package dev.likewise.simulations.bench;

import static dev.likewise.simulations.bench.IdentityProvider.ES256;
import static dev.likewise.simulations.bench.IdentityProvider.RS256;

import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.bench.Generator.Sample;
import dev.likewise.simulations.bench.IdentityProvider.Tokens;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Implements each {@link Workload}. Most only add contenders to the {@link Comparison}. */
final class Workloads {
    private static final int PIPELINE_DEPTH = 32;
    static final int BATCH_CONNECTIONS = 4;

    /** HAProxy caches no tokens, so it can verify the same ones repeatedly. */
    private static final int HAPROXY_USERS = 10_000;

    /** The multiplier of {@code --connections} for the ceiling of overload. A node sheds none of that many. */
    private static final int CEILING_WIDE = 4;

    /** The multiplier for overload, which keeps more requests in flight than a node completes in 100 ms. */
    private static final int OVERLOAD_WIDE = 64;

    private static final double OVERLOAD_FACTOR = 2;
    private static final int KNOWN_USERS = 100;
    private static final int KNOWN_REQUESTS = 3;
    private static final int KNOWN_PER_SECOND = 200;
    private static final int WORLD_POSTS = 10_000;

    private static final Duration ROUND_TRIP = Duration.ofMillis(80);

    /** The multiplier for acks-throughput. With too few requests in flight, the round trip alone limits the rate. */
    private static final int ACKS_WIDE = 32;

    private static final int ACKS_LOW_PER_SECOND = 100;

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

    /** Returns one result, or one for each signature algorithm or each part of a workload on the slow disk. */
    static List<Result> run(Workload workload, Testbed testbed, BenchOptions options) throws IOException {
        List<Result> results = options.slowDisk
                ? new SlowDiskWorkloads(testbed, options, workload).run()
                : runVariants(workload, testbed, options);
        options.with.stream()
                .filter(peer -> !results.get(0).has(peer))
                .forEach(peer -> testbed.log("skipping " + peer + ", which does not take part in " + workload.label()));
        return results;
    }

    private static List<Result> runVariants(Workload workload, Testbed testbed, BenchOptions options)
            throws IOException {
        List<Result> results = new ArrayList<>();
        boolean hasVariants = workload == Workload.SIGNED_IN;
        for (String algorithm : hasVariants ? List.of(ES256, RS256) : List.of(ES256)) {
            Result result = new Result(workload, workload.label() + (hasVariants ? " " + algorithm : ""));
            new Workloads(testbed, options, result).execute(workload, algorithm);
            results.add(result);
        }
        return results;
    }

    private void execute(Workload workload, String algorithm) throws IOException {
        switch (workload) {
            case SIGNED_IN -> signedIn(algorithm);
            case OVERLOAD -> overload(algorithm);
            case SCATTERED -> sadd(() -> Traffic.scattered(options.posts()), 1);
            case SCATTERED_PIPELINED -> sadd(() -> Traffic.scattered(options.posts()), PIPELINE_DEPTH);
            case HOT_POST -> hotPost();
            case SADD -> sadd(() -> Traffic.likes(1), 1);
            case SKEWED -> taps(() -> Traffic.skewed(options.posts()));
            case BATCH -> batch();
            case FEED -> stores.feed();
            case SOAK -> stores.soak();
            case LARGE_STORE -> stores.largeStore();
            case CELLS -> cells();
            case DEPLOYED -> deployed(algorithm);
            case APPLY_REMOTE -> applyRemote();
            case ACKS_THROUGHPUT -> acks(algorithm, ACKS_WIDE * options.connections, 0);
            case ACKS_LATENCY -> acks(algorithm, options.connections, ACKS_LOW_PER_SECOND);
        }
        comparison.run();
    }

    private void taps(Supplier<Traffic> traffic) throws IOException {
        for (Server server : testbed.withPeers(testbed.nodes(), BenchOptions.REDIS, BenchOptions.POSTGRES)) {
            comparison.addContender(
                    server.name(), server, server.load(server.taps(), traffic.get(), options.connections));
        }
    }

    /**
     * The peer is in another region, so that the measured writer accepts every like and the peer's CPU time is not
     * counted. A sibling would be the home node of half of the users.
     */
    private void hotPost() throws IOException {
        taps(() -> Traffic.likes(1));
        for (Nodes nodes : testbed.nodes("-replicated", new Nodes.Topology(1, 1, false, options.settings))) {
            comparison.addContender(
                    nodes.name(), nodes, nodes.load(Protocol.HTTP, Traffic.likes(1), options.connections));
        }
    }

    private void sadd(Supplier<Traffic> traffic, int depth) throws IOException {
        for (Server server : testbed.withPeers(testbed.nodes(), BenchOptions.REDIS, BenchOptions.KVROCKS)) {
            Load load = server.load(Protocol.SADD, traffic.get(), options.connections);
            comparison.addContender(server.name(), server, load.withDepth(depth));
        }
    }

    private void batch() throws IOException {
        for (Nodes nodes : testbed.nodes("", new Nodes.Topology(options.nodes, 1, false, options.settings))) {
            comparison.addContender(
                    nodes.name(), nodes, nodes.load(Protocol.BATCH, Traffic.likes(1), BATCH_CONNECTIONS));
        }
    }

    private List<Nodes> signedInNodes(int otherRegions) throws IOException {
        List<String> settings = options.settingsAnd(testbed.identityProvider().settings());
        return testbed.nodes("", new Nodes.Topology(options.nodes, otherRegions, true, settings));
    }

    private void signedIn(String algorithm) throws IOException {
        IdentityProvider provider = testbed.identityProvider();
        for (Server server : testbed.withPeers(signedInNodes(0), BenchOptions.HAPROXY)) {
            Tokens tokens = server instanceof Nodes
                    ? provider.newUsers(algorithm)
                    : provider.returningUsers(algorithm, HAPROXY_USERS);
            Traffic traffic = Traffic.likes(1).signedIn(tokens);
            comparison.addContender(
                    server.name(), server, server.load(Protocol.signedIn(algorithm), traffic, options.connections));
        }
    }

    private void overload(String algorithm) throws IOException {
        IdentityProvider provider = testbed.identityProvider();
        Protocol protocol = Protocol.signedIn(algorithm);
        for (Nodes nodes : signedInNodes(0)) {
            Traffic spike = Traffic.likes(1).signedIn(provider.newUsers(algorithm));
            double ceiling = comparison.ceiling(nodes, nodes.load(protocol, spike, CEILING_WIDE * options.connections));
            Load load = nodes.load(protocol, spike, OVERLOAD_WIDE * options.connections)
                    .withRate(OVERLOAD_FACTOR * ceiling);
            // One user skips each post, so that the users share the cost of new posts, which is rate-limited.
            Traffic steady =
                    Traffic.successive(KNOWN_USERS - 1).signedIn(provider.returningUsers(algorithm, KNOWN_USERS));
            Load known = nodes.load(protocol, steady, options.connections).withRate(KNOWN_PER_SECOND);
            // Measuring the ceiling has not warmed up the code that sheds.
            generator.run(load, options.warmUpSeconds() / 2);
            comparison.check(nodes, steady);
            comparison.addTurn(nodes.name(), () -> overloadTurn(nodes, load, known));
            // No rejection is cheaper than a route that does nothing, so this bounds what shedding can achieve.
            Load noOp = nodes.load(Protocol.NO_OP_TLS, Traffic.likes(1), load.connections());
            comparison.addContender(nodes.name() + " no-op", nodes, noOp.withRate(load.rate()));
        }
    }

    private Map<String, Double> overloadTurn(Nodes nodes, Load load, Load known) throws IOException {
        // A full cache admits a token only if it has been used more often than the one that it would replace.
        testbed.fill(known, KNOWN_REQUESTS * KNOWN_USERS);
        load.prepare(options.turnSeconds());
        Map<String, Double> metrics = new LinkedHashMap<>(Map.of(Result.OFFERED, load.rate()));
        metrics.putAll(Comparison.measure(nodes.pids(), () -> {
            List<Sample> samples = generator.run(List.of(load, known), options.turnSeconds());
            metrics.put("of_ceiling", samples.get(0).perSecond() * OVERLOAD_FACTOR / load.rate());
            metrics.put("known_p99_ms", samples.get(1).millisAt(99));
            metrics.put(Result.KNOWN_ERRORS, (double) samples.get(1).errors());
            return samples.get(0);
        }));
        return metrics;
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

    private void deployed(String algorithm) throws IOException {
        Tokens tokens = testbed.identityProvider().newUsers(algorithm);
        for (Nodes nodes : signedInNodes(options.otherRegions)) {
            Traffic traffic = Traffic.sessions(options.posts()).signedIn(tokens);
            comparison.addContender(
                    nodes.name(), nodes, nodes.load(Protocol.signedIn(algorithm), traffic, options.connections));
        }
        for (Nodes nodes : testbed.nodes("-plain", options.region())) {
            comparison.addContender(
                    nodes.name(),
                    nodes,
                    nodes.load(Protocol.HTTP, Traffic.sessions(options.posts()), options.connections));
        }
    }

    /** @param perSecond 0 for clients that wait for each response */
    private void acks(String algorithm, int connections, double perSecond) throws IOException {
        IdentityProvider provider = testbed.identityProvider();
        for (String acks : List.of("two-regions", "region")) {
            List<String> settings = new ArrayList<>(options.settingsAnd(provider.settings()));
            settings.addAll(List.of("chaos=true", "acks=" + acks));
            for (Nodes nodes : testbed.nodes("-" + acks, new Nodes.Topology(options.nodes, 1, false, settings))) {
                nodes.delayLinks(ROUND_TRIP);
                Traffic traffic = Traffic.sessions(options.posts()).signedIn(provider.newUsers(algorithm));
                Load load = nodes.load(Protocol.signedIn(algorithm), traffic, connections);
                comparison.addContender(nodes.name(), nodes, load.withRate(perSecond));
            }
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
