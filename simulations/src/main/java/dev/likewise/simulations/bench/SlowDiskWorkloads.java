package dev.likewise.simulations.bench;

import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.bench.Generator.Sample;
import dev.likewise.simulations.process.SlowDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The workloads of {@code --slow-disk}, whose store is much larger than the caches. Ids are realistic, and posts are
 * chosen uniformly, so that caching helps as little as possible.
 */
final class SlowDiskWorkloads {
    private static final String DISK_READS = "disk_reads";

    /** The suffix of a contender whose reads are not delayed. Its syncs still are. */
    private static final String FREE_READS = " free reads";

    private static final String FED_BY_PEER = "-with-peer";

    private static final int LARGE_STORE_LIKES = 8_000_000;
    private static final String LARGE_STORE_BUDGET = "memory-budget=64MiB";
    private static final int SOAK_LIKES = 200_000_000;
    private static final String SOAK_BUDGET = "memory-budget=2GiB";

    private static final int HOT_CONNECTIONS = 16;

    /** The share of the steady rate that counts as full speed. */
    private static final double FULL_SPEED = 0.9;

    private static final Protocol LIKES = Protocol.http(IdFormat.REALISTIC);

    private final Testbed testbed;
    private final BenchOptions options;
    private final Workload workload;
    private final SlowDisk disk;
    private final List<Result> results = new ArrayList<>();

    /** The likes that each server receives. Only these change the counts of the stored posts. */
    private final Map<Server, Load> likes = new LinkedHashMap<>();

    private PreloadedStore store;
    private Result result;
    private Comparison comparison;

    SlowDiskWorkloads(Testbed testbed, BenchOptions options, Workload workload) throws IOException {
        this.testbed = testbed;
        this.options = options;
        this.workload = workload;
        this.disk = testbed.slowDisk();
    }

    List<Result> run() throws IOException {
        if (workload == Workload.SOAK) {
            soak();
        } else {
            largeStore();
        }
        return results;
    }

    private void largeStore() throws IOException {
        int stored = options.likesOr(LARGE_STORE_LIKES);
        List<String> settings = options.settingsOr(LARGE_STORE_BUDGET);
        List<Nodes> regions = start("", stored, Nodes.Topology.region(options.nodes, settings), List.of());
        regions.forEach(nodes -> likes.put(nodes, newLikes(nodes, LIKES)));
        if (options.with.contains(BenchOptions.POSTGRES)) {
            Server postgres = new Postgres().start(testbed, 2 * options.connections, store, settings);
            likes.put(postgres, newLikes(postgres, postgres.taps()));
        }
        compareLikes();
        comparePages(stored);
        compareHotPost(regions);
        compareRestart(regions);
        regions.forEach(Nodes::stop);
        Nodes.Topology withPeer = new Nodes.Topology(options.nodes, 1, false, settings);
        compareReplication(start(FED_BY_PEER, stored, withPeer, List.of()));
        compareSignedIn(start(
                "-signed-in",
                stored,
                withPeer,
                List.of(testbed.identityProvider().settings())));
    }

    /** @param more settings that do not apply while the store is filled */
    private List<Nodes> start(String suffix, int stored, Nodes.Topology topology, List<String> more)
            throws IOException {
        disk.delay(Duration.ZERO, Duration.ZERO);
        store = new PreloadedStore(testbed, options, stored, IdFormat.REALISTIC, topology);
        // A peer that sends the load must not be the bottleneck.
        List<String> ofPeer = suffix.equals(FED_BY_PEER) ? List.of() : disk.wrapper();
        List<Nodes> regions = store.start(suffix, topology.with(more, disk.wrapper(), ofPeer));
        regions.forEach(store::awaitBackgroundWork);
        return regions;
    }

    private Load newLikes(Server server, Protocol protocol) {
        return server.load(protocol, Traffic.likes(options.posts()).after(store.contents()), options.connections);
    }

    private void begin(String part) {
        testbed.log("measuring " + part);
        result = new Result(workload, workload.label() + " " + part);
        result.describe("store", store.description());
        result.describe("disk", "0.5 ms more for each read, and 1 ms more for each sync");
        results.add(result);
        comparison = new Comparison(testbed, options, result);
        disk.delay(SlowDisk.READ, SlowDisk.SYNC);
    }

    private void compareLikes() throws IOException {
        begin("likes");
        for (Map.Entry<Server, Load> next : likes.entrySet()) {
            addContenders(next.getKey(), List.of(next.getValue()));
        }
        comparison.run();
    }

    private void comparePages(int stored) throws IOException {
        begin("pages");
        for (Server server : likes.keySet()) {
            Protocol page = server instanceof Nodes ? Protocol.page(IdFormat.REALISTIC) : Protocol.SQL_PAGE;
            Traffic pages = Traffic.feedPages(options.posts(), stored / Traffic.LIKES_PER_READER, IdFormat.REALISTIC);
            addContenders(server, List.of(server.load(page, pages, options.connections)));
        }
        comparison.run();
    }

    private void compareHotPost(List<Nodes> regions) throws IOException {
        begin("hot post");
        for (Nodes nodes : regions) {
            Load hot = nodes.load(Protocol.HTTP, Traffic.likes(1), HOT_CONNECTIONS);
            addContenders(nodes, List.of(hot, likes.get(nodes)));
        }
        comparison.run();
    }

    /** The rate is that at which the measured region has applied the likes. Only that region has the slow disk. */
    private void compareReplication(List<Nodes> regions) throws IOException {
        begin("replication");
        for (Nodes nodes : regions) {
            Traffic traffic = Traffic.likes(options.posts()).after(store.contents());
            Protocol batch = Protocol.batch(IdFormat.REALISTIC);
            addContenders(nodes, List.of(nodes.remoteLoad(batch, traffic, Workloads.BATCH_CONNECTIONS)));
        }
        comparison.run();
        regions.forEach(Nodes::stop);
    }

    /**
     * Likes as a site sends them: over TLS, each with a new token and an idempotency key, and replicated to a second
     * region.
     */
    private void compareSignedIn(List<Nodes> regions) throws IOException {
        begin("signed in");
        Protocol protocol = Protocol.signedIn(IdentityProvider.ES256, IdFormat.REALISTIC);
        for (Nodes nodes : regions) {
            Traffic traffic = Traffic.likes(options.posts())
                    .after(store.contents())
                    .signedIn(testbed.identityProvider().newUsers(IdentityProvider.ES256));
            addContenders(nodes, List.of(nodes.load(protocol, traffic, options.connections)));
        }
        comparison.run();
    }

    /** Adds a server with slow reads and with free ones. The first load is measured, and the others run beside it. */
    private void addContenders(Server server, List<Load> loads) throws IOException {
        disk.delay(Duration.ZERO, SlowDisk.SYNC);
        testbed.warmUp(server, loads.get(0));
        loads.forEach(load -> comparison.check(server, load.traffic()));
        comparison.addTurn(server.name(), () -> turn(server, loads, SlowDisk.READ, options.turnSeconds()));
        comparison.addTurn(server.name() + FREE_READS, () -> turn(server, loads, Duration.ZERO, options.turnSeconds()));
    }

    private Map<String, Double> turn(Server server, List<Load> loads, Duration read, double seconds)
            throws IOException {
        disk.delay(read, SlowDisk.SYNC);
        loads.get(0).prepare(seconds);
        Map<String, Double> own = new LinkedHashMap<>();
        Map<String, Double> metrics = Comparison.measure(server.pids(), () -> {
            long reads = disk.reads();
            List<Sample> samples = testbed.generator().run(loads, seconds);
            long ended = System.nanoTime();
            server.awaitReplication();
            Sample sample = samples.get(0);
            if (server instanceof Nodes nodes && nodes.haveOtherRegions()) {
                own.put(Result.RATE, sample.acknowledged() * 1e9 / (sample.nanos() + System.nanoTime() - ended));
            }
            if (samples.size() > 1) {
                own.put("beside_per_second", samples.get(1).perSecond());
            } else {
                own.put(DISK_READS, (disk.reads() - reads) / (double) sample.acknowledged());
            }
            return sample;
        });
        metrics.putAll(own);
        return metrics;
    }

    /**
     * A restarted node is measured once it has been under load for {@code --warm-up}. That turn and the one for the
     * steady rate are as long as the warm-up, so that both include compactions.
     */
    private void compareRestart(List<Nodes> regions) throws IOException {
        begin("restart");
        for (Nodes nodes : regions) {
            Load load = likes.get(nodes);
            comparison.check(nodes, load.traffic());
            double seconds = Math.max(options.turnSeconds(), options.warmUpSeconds());
            double steady = turn(nodes, List.of(load), SlowDisk.READ, seconds).get(Result.RATE);
            for (int round = 0; round < options.rounds; round++) {
                Map<String, Double> restart = restart(nodes, load, steady, 0);
                restart.putAll(turn(nodes, List.of(load), SlowDisk.READ, seconds));
                restart.put("of_steady_rate", restart.get(Result.RATE) / steady);
                result.add(nodes.name(), restart);
            }
        }
        comparison.run();
    }

    /**
     * Restarts the measured region, and runs a load for {@code --warm-up}. The times count from the new start.
     *
     * @param secondsMax how long the load may continue if the region has not reached full speed by then
     */
    private Map<String, Double> restart(Nodes nodes, Load load, double steady, double secondsMax) throws IOException {
        Map<String, Double> metrics = new LinkedHashMap<>();
        nodes.stopMeasured();
        long reads = disk.reads();
        long started = System.nanoTime();
        nodes.startAgain();
        metrics.put("ready_seconds", secondsSince(started));
        metrics.put("disk_reads_until_ready", (double) (disk.reads() - reads));
        double fullSpeed = Double.NaN;
        for (double loaded = 0;
                loaded < options.warmUpSeconds() || (Double.isNaN(fullSpeed) && loaded < secondsMax);
                loaded += options.turnSeconds()) {
            double rate = testbed.generator().run(load, options.turnSeconds()).perSecond();
            if (Double.isNaN(fullSpeed) && rate >= FULL_SPEED * steady) {
                fullSpeed = secondsSince(started);
            }
        }
        metrics.put("full_speed_seconds", fullSpeed);
        return metrics;
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    /** Half of the ceiling, with a peer and with constant upkeep. Both regions have the slow disk. */
    private void soak() throws IOException {
        Nodes.Topology topology = new Nodes.Topology(options.nodes, 1, false, options.settingsOr(SOAK_BUDGET));
        List<Nodes> regions = start("", options.likesOr(SOAK_LIKES), topology, StoreWorkloads.CONSTANT_UPKEEP);
        begin("likes");
        for (Nodes nodes : regions) {
            Load load = nodes.load(LIKES, Traffic.mixed(options.posts()).after(store.contents()), options.connections);
            double ceiling = comparison.ceiling(nodes, load);
            Map<String, Double> metrics = soak(nodes, load.withRate(ceiling / 2));
            metrics.putAll(restart(nodes, load, ceiling, options.soakSeconds()));
            result.add(nodes.name(), metrics);
        }
        comparison.run();
    }

    private Map<String, Double> soak(Nodes nodes, Load load) throws IOException {
        Map<String, Double> metrics = new LinkedHashMap<>(Map.of(Result.OFFERED, load.rate()));
        List<Double> lags = new ArrayList<>();
        for (String figure : StoreWorkloads.UPKEEP_ROWS) {
            metrics.put(figure, -nodes.metric("likewise_" + figure + "_total"));
        }
        long reads = disk.reads();
        metrics.putAll(Comparison.measure(nodes.pids(), () -> {
            Generator.Run run = testbed.generator().start(load, Long.MAX_VALUE);
            for (long started = System.nanoTime(); secondsSince(started) < options.soakSeconds(); ) {
                Comparison.pause(Duration.ofSeconds(1).toNanos());
                lags.add(nodes.metric("likewise_replication_lag_seconds"));
            }
            Sample sample = run.stop();
            metrics.put(DISK_READS + "_both_regions", (disk.reads() - reads) / (double) sample.acknowledged());
            return sample;
        }));
        for (String figure : StoreWorkloads.UPKEEP_ROWS) {
            metrics.merge(figure, nodes.metric("likewise_" + figure + "_total"), Double::sum);
        }
        Result.Summary.of(lags).ifPresent(lag -> {
            metrics.put("lag_median_seconds", lag.median());
            metrics.put("lag_max_seconds", lag.max());
        });
        return metrics;
    }
}
