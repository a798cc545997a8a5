package dev.likewise.simulations.bench;

import dev.likewise.simulations.bench.Generator.Load;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The workloads that begin with a {@link PreloadedStore}. New likes come from new users, and go to the stored posts. */
final class StoreWorkloads {
    /** The suffix of the contender that a large store is compared with. */
    static final String SMALL = "-small";

    static final String UPKEEP = "-upkeep";
    static final String NO_UPKEEP = "-no-upkeep";

    /** The figures that show how much upkeep has run during a turn. Each is named after a counter of the node. */
    static final List<String> UPKEEP_ROWS = List.of("anti_entropy_rows", "audit_rows");

    /** The time that thawed nodes get to resume their sessions. They reject the first writes, which is not measured. */
    private static final double THAW_SECONDS = 3;

    private static final int SMALL_LIKES = 1_000_000;
    private static final int FEED_LIKES = 10_000_000;
    private static final int SOAK_LIKES = 50_000_000;
    private static final int LARGE_LIKES = 100_000_000;
    private static final int SPLIT_LIKES = 4_000_000;
    private static final int SPLIT_LIKES_PER_SECOND = 200;
    private static final int SPLIT_WARM_UP_LIKES_PER_SECOND = 1_000;
    /** With more, requests would share their commits and messages, and the code for those would stay cold. */
    private static final int SPLIT_WARM_UP_CONNECTIONS = 2;

    private static final String NEW_CELL = "new";

    private final Testbed testbed;
    private final BenchOptions options;
    private final Result result;
    private final Comparison comparison;

    StoreWorkloads(Testbed testbed, BenchOptions options, Result result, Comparison comparison) {
        this.testbed = testbed;
        this.options = options;
        this.result = result;
        this.comparison = comparison;
    }

    void feed() throws IOException {
        int likes = options.likesOr(FEED_LIKES);
        PreloadedStore store = store("", likes);
        for (Nodes nodes : store.start("")) {
            store.awaitBackgroundWork(nodes);
            comparison.check(nodes, store.contents());
            comparison.addReads(
                    nodes, Protocol.PAGE, Traffic.feedPages(options.posts, likes / Traffic.LIKES_PER_READER));
        }
    }

    void largeStore(int depth) throws IOException {
        int large = options.likesOr(LARGE_LIKES);
        if (options.upkeep) {
            upkeep(large, depth);
            return;
        }
        int tenth = Math.max(1, large / 10 / Protocol.BATCH_TAPS) * Protocol.BATCH_TAPS;
        // The small store comes first, so that the large one can grow from it.
        scattered(SMALL, Math.min(SMALL_LIKES, tenth), depth);
        scattered("", large, depth);
    }

    /** Both contenders get the same fixed rate, because clients that wait for responses would hide a stall. */
    private void upkeep(int likes, int depth) throws IOException {
        PreloadedStore store = store("", likes, withPeer("anti-entropy-interval=7d", "audit-interval=0ms"));
        Nodes off = store.start(NO_UPKEEP).get(0);
        store.awaitPreload(off);
        Load ofOff = scattered(off, store).withDepth(depth);
        double rate = comparison.ceiling(off, ofOff) / 2;
        Nodes on = store.start(UPKEEP, withPeer("anti-entropy-interval=1ms", "audit-interval=1s"))
                .get(0);
        store.awaitPreload(on);
        Load ofOn = scattered(on, store).withDepth(depth);
        // A compaction affects p99 more than upkeep does, so both must begin with the same data and without a backlog.
        testbed.fill(ofOn, Math.toIntExact(ofOff.traffic().total()));
        comparison.check(on, ofOn.traffic());
        on.awaitReplication();
        store.awaitBackgroundWork(on);
        comparison.addTurn(on.name(), () -> off.whileFrozen(() -> upkeepTurn(on, ofOn.withRate(rate))));
        comparison.addTurn(off.name(), () -> on.whileFrozen(() -> upkeepTurn(off, ofOff.withRate(rate))));
    }

    private Nodes.Topology withPeer(String... settings) {
        return new Nodes.Topology(options.nodes, 1, false, options.settingsAnd(settings));
    }

    private Map<String, Double> upkeepTurn(Nodes nodes, Load load) throws IOException {
        testbed.generator().run(load, THAW_SECONDS);
        nodes.awaitReplication();
        Map<String, Double> rows = new LinkedHashMap<>();
        for (String figure : UPKEEP_ROWS) {
            rows.put(figure, nodes.metric("likewise_" + figure + "_total"));
        }
        Map<String, Double> metrics = Comparison.measure(nodes.pids(), () -> {
            Generator.Sample sample = testbed.generator().run(load, options.turnSeconds());
            for (String figure : UPKEEP_ROWS) {
                rows.put(figure, nodes.metric("likewise_" + figure + "_total") - rows.get(figure));
            }
            return sample;
        });
        metrics.putAll(rows);
        return metrics;
    }

    private void scattered(String suffix, int likes, int depth) throws IOException {
        PreloadedStore store = store(suffix, likes);
        for (Nodes nodes : store.start(suffix)) {
            store.awaitBackgroundWork(nodes);
            comparison.addContender(nodes.name(), nodes, scattered(nodes, store).withDepth(depth));
        }
    }

    private Load scattered(Nodes nodes, PreloadedStore store) {
        return nodes.load(Protocol.SADD, Traffic.scattered(options.posts).after(store.contents()), options.connections);
    }

    void soak() throws IOException {
        PreloadedStore store = store("", options.likesOr(SOAK_LIKES));
        for (Nodes nodes : store.start("")) {
            store.awaitBackgroundWork(nodes);
            Traffic traffic = Traffic.mixed(options.posts).after(store.contents());
            Load load = nodes.load(Protocol.HTTP, traffic, options.connections);
            Load half = load.withRate(comparison.ceiling(nodes, load) / 2);
            Generator.Run noOp = testbed.generator().start(comparison.probe(nodes, Protocol.NO_OP), Long.MAX_VALUE);
            result.add(nodes.name(), comparison.measure(nodes, half, options.soakSeconds()));
            result.add(nodes.name() + " no-op", Comparison.latencies(noOp.stop()));
        }
    }

    void restart() throws IOException {
        PreloadedStore store = store("", options.likesOr(SOAK_LIKES));
        for (Nodes nodes : store.start("")) {
            Load load = scattered(nodes, store).withDepth(Workloads.PIPELINE_DEPTH);
            comparison.check(nodes, load.traffic());
            comparison.addTurn(nodes.name(), () -> {
                // The kill follows full load immediately, so that there is a log to replay.
                testbed.generator().run(load, options.turnSeconds());
                nodes.kill();
                long start = System.nanoTime();
                nodes.start();
                testbed.fill(nodes.load(Protocol.HTTP, load.traffic(), 1), 1);
                return Map.of(Result.FIRST_LIKE, (System.nanoTime() - start) / 1e9);
            });
        }
    }

    /** A split is permanent, so each turn has its own servers. */
    void split() {
        int likes = options.likesOr(SPLIT_LIKES);
        PreloadedStore store = store("", likes);
        options.checkouts()
                .forEach((name, checkout) -> comparison.addTurn(name, () -> {
                    try (Testbed turn = new Testbed(options, testbed::log)) {
                        store.copyTo(turn.data(name), name);
                        Nodes nodes = new Nodes(turn, name, checkout, options.region(), turn.data(name));
                        return split(turn, nodes, store, likes);
                    }
                }));
    }

    private Map<String, Double> split(Testbed turn, Nodes nodes, PreloadedStore store, int likes) throws IOException {
        Server gateway = new CellCluster(turn, nodes.name(), Map.of("main", nodes), List.of());
        result.describe(gateway.name(), gateway.description());
        nodes.join(options.settingsAnd("cell=" + NEW_CELL));
        Traffic traffic = store.contents();
        // The warm-up has a fixed size rather than a fixed duration, so that all contenders split the same data.
        int warmUpLikes = (int) (options.warmUpSeconds() * SPLIT_WARM_UP_LIKES_PER_SECOND);
        turn.fill(gateway.load(Protocol.HTTP, traffic, SPLIT_WARM_UP_CONNECTIONS), warmUpLikes);
        store.awaitBackgroundWork(nodes);
        Load steady = gateway.load(Protocol.HTTP, traffic, options.connections).withRate(SPLIT_LIKES_PER_SECOND);
        Generator.Sample quiet = turn.generator().run(steady, options.turnSeconds());

        turn.log("splitting " + nodes.name());
        Generator.Run running = turn.generator().start(steady, Long.MAX_VALUE);
        long start = System.nanoTime();
        nodes.splitInto(NEW_CELL);
        double seconds = (System.nanoTime() - start) / 1e9;
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put(Result.RATE, (likes + warmUpLikes) / seconds);
        metrics.put("split_s", seconds);
        metrics.putAll(Comparison.latencies(running.stop()));
        metrics.put("quiet_p99_ms", quiet.millisAt(99));
        if (!gateway.hasCorrectCounts(traffic)) {
            result.miscounted(gateway.name());
        }
        return metrics;
    }

    private PreloadedStore store(String suffix, int likes) {
        return store(suffix, likes, options.region());
    }

    private PreloadedStore store(String suffix, int likes, Nodes.Topology topology) {
        result.describe("store" + suffix, likes + " likes on " + options.posts + " posts at the start");
        return new PreloadedStore(testbed, options, likes, topology);
    }
}
