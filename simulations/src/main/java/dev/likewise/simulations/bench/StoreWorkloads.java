package dev.likewise.simulations.bench;

import dev.likewise.simulations.bench.Generator.Load;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The workloads that begin with a {@link PreloadedStore}. New likes come from new users, and go to the stored posts. */
final class StoreWorkloads {
    /** The suffix of the contender that a large store is compared with. */
    private static final String SMALL = "-small";

    static final List<String> CONSTANT_UPKEEP = List.of("anti-entropy-interval=1ms", "audit-interval=1s");

    private static final String UPKEEP = "-upkeep";
    private static final String NO_UPKEEP = "-no-upkeep";

    /** The figures that show how much upkeep has run during a turn. Each is named after a counter of the node. */
    static final List<String> UPKEEP_ROWS = List.of("anti_entropy_rows", "audit_rows");

    /** The time that thawed nodes get to resume their sessions. They reject the first writes, which is not measured. */
    private static final double THAW_SECONDS = 3;

    private static final int SMALL_LIKES = 1_000_000;
    private static final int FEED_LIKES = 10_000_000;
    private static final int SOAK_LIKES = 50_000_000;
    private static final int LARGE_LIKES = 100_000_000;

    /** A light load of no-ops during the soak shows which stalls are not the store's. */
    private static final int PROBES_PER_SECOND = 100;

    private static final int PROBE_CONNECTIONS = 20;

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
            Traffic pages = Traffic.feedPages(options.posts(), likes / Traffic.LIKES_PER_READER, IdFormat.SHORT);
            comparison.addContender(nodes.name(), nodes, nodes.load(Protocol.PAGE, pages, options.connections));
            comparison.addContender(
                    nodes.name() + " no-op", nodes, nodes.load(Protocol.NO_OP, pages, options.connections));
        }
    }

    void largeStore() throws IOException {
        int large = options.likesOr(LARGE_LIKES);
        if (options.upkeep) {
            upkeep(large);
            return;
        }
        int tenth = Math.max(1, large / 10 / Protocol.BATCH_TAPS) * Protocol.BATCH_TAPS;
        // The small store comes first, so that the large one can grow from it.
        scattered(SMALL, Math.min(SMALL_LIKES, tenth));
        scattered("", large);
    }

    /** Both contenders get the same fixed rate, because clients that wait for responses would hide a stall. */
    private void upkeep(int likes) throws IOException {
        PreloadedStore store = store("", likes, withPeer("anti-entropy-interval=7d", "audit-interval=0ms"));
        Nodes off = store.start(NO_UPKEEP).get(0);
        store.awaitBackgroundWork(off);
        Load ofOff = scattered(off, store);
        double rate = comparison.ceiling(off, ofOff) / 2;
        Nodes on = store.start(UPKEEP, withPeer(CONSTANT_UPKEEP.toArray(String[]::new)))
                .get(0);
        store.awaitBackgroundWork(on);
        Load ofOn = scattered(on, store);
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

    private void scattered(String suffix, int likes) throws IOException {
        PreloadedStore store = store(suffix, likes);
        for (Nodes nodes : store.start(suffix)) {
            store.awaitBackgroundWork(nodes);
            comparison.addContender(nodes.name(), nodes, scattered(nodes, store));
        }
    }

    private Load scattered(Nodes nodes, PreloadedStore store) {
        return nodes.load(
                Protocol.SADD, Traffic.scattered(options.posts()).after(store.contents()), options.connections);
    }

    void soak() throws IOException {
        PreloadedStore store = store("", options.likesOr(SOAK_LIKES));
        for (Nodes nodes : store.start("")) {
            store.awaitBackgroundWork(nodes);
            Traffic traffic = Traffic.mixed(options.posts()).after(store.contents());
            Load load = nodes.load(Protocol.HTTP, traffic, options.connections);
            Load half = load.withRate(comparison.ceiling(nodes, load) / 2);
            Load probe = nodes.load(Protocol.NO_OP, Traffic.likes(1), PROBE_CONNECTIONS)
                    .withRate(PROBES_PER_SECOND);
            Generator.Run noOp = testbed.generator().start(probe, Long.MAX_VALUE);
            result.add(nodes.name(), comparison.measure(nodes, half, options.soakSeconds()));
            result.add(nodes.name() + " no-op", Comparison.latencies(noOp.stop()));
        }
    }

    private PreloadedStore store(String suffix, int likes) {
        return store(suffix, likes, options.region());
    }

    private PreloadedStore store(String suffix, int likes, Nodes.Topology topology) {
        PreloadedStore store = new PreloadedStore(testbed, options, likes, IdFormat.SHORT, topology);
        result.describe("store" + suffix, store.description());
        return store;
    }
}
