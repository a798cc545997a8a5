package dev.likewise.simulations.bench;

import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.bench.Generator.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** What each {@link Workload} does. Most only enter contenders into the {@link Contest}. */
final class Workloads {
    /** The factor on {@code --connections} for hot-post-wide. */
    static final int WIDE = 4;
    /** The factor for the ramp. With few connections, an overload would wait in the generator and not in the server. */
    private static final int RAMP_WIDE = 16;

    private static final List<Integer> RAMP_PERCENTS = List.of(50, 75, 100, 125, 150);
    private static final int PIPELINE_DEPTH = 32;
    private static final int SOCKET_DEPTH = 16;
    private static final int BATCH_CONNECTIONS = 4;
    private static final int MIXED_POSTS = 1_000;
    private static final int WORLD_POSTS = 10_000;
    /** A probe is a light load that shows the latency beside other work. */
    private static final int PROBES_PER_SECOND = 100;

    private static final int PROBE_CONNECTIONS = 20;

    private final Lab lab;
    private final Plan plan;
    private final Generator generator;
    private final Result result;
    private final Contest contest;

    private Workloads(Lab lab, Plan plan, Result result) {
        this.lab = lab;
        this.plan = plan;
        this.generator = lab.generator();
        this.result = result;
        this.contest = new Contest(lab, plan, result);
    }

    static Result run(Workload workload, Lab lab, Plan plan) throws IOException {
        Result result = new Result(workload);
        new Workloads(lab, plan, result).play(workload);
        plan.with.stream()
                .filter(peer -> !result.has(peer))
                .forEach(peer -> lab.note("left out: " + peer + ", which has no part in " + workload.label()));
        return result;
    }

    private void play(Workload workload) throws IOException {
        switch (workload) {
            case HOT_POST -> taps(() -> Traffic.likes(1), plan.connections);
            case HOT_POST_WIDE -> taps(() -> Traffic.likes(1), WIDE * plan.connections);
            case COUNT -> count();
            case SADD -> sadd(1);
            case SADD_PIPELINED -> sadd(PIPELINE_DEPTH);
            case BATCH -> batch();
            case SOCKET -> socket();
            case SKEWED -> taps(() -> Traffic.skewed(plan.posts), plan.connections);
            case RAMP -> ramp();
            case MIXED -> taps(() -> Traffic.mixed(MIXED_POSTS), plan.connections);
            case SOAK -> soak();
            case FEED -> feed();
            case COMMENT_PAGES -> new CommentWorkloads(lab, plan, contest).pages();
            case COMMENT_ADDS -> new CommentWorkloads(lab, plan, contest).adds();
            case COMMENT_FEED -> new CommentWorkloads(lab, plan, contest).feed();
            case ACKS -> acks();
            case CELLS -> cells();
            case APPLY_REMOTE -> applyRemote();
            case HEAL -> heal();
        }
        contest.play();
    }

    private void taps(Supplier<Traffic> traffic, int connections) throws IOException {
        for (Server server : lab.nodesAnd(Plan.REDIS, Plan.POSTGRES)) {
            contest.enter(server.name(), server, server.load(server.taps(), traffic.get(), connections));
        }
    }

    private void count() throws IOException {
        for (Nodes nodes : lab.nodes()) {
            Traffic hot = Traffic.likes(1);
            lab.fill(nodes.load(Protocol.BATCH, hot, 1), Protocol.BATCH_TAPS);
            reads(nodes, Protocol.count(hot.posts().get(0)), hot);
        }
    }

    private void reads(Nodes nodes, Protocol read, Traffic traffic) throws IOException {
        contest.enter(nodes.name(), nodes, nodes.load(read, traffic, plan.connections));
        contest.enter(nodes.name() + " no-op", nodes, nodes.load(Protocol.NO_OP, traffic, plan.connections));
    }

    private void sadd(int depth) throws IOException {
        for (Server server : lab.nodesAnd(Plan.REDIS)) {
            Load load = server.load(Protocol.SADD, Traffic.likes(1), plan.connections);
            contest.enter(server.name(), server, load.withDepth(depth));
        }
    }

    private void batch() throws IOException {
        for (Nodes nodes : lab.nodes()) {
            contest.enter(nodes.name(), nodes, nodes.load(Protocol.BATCH, Traffic.likes(1), BATCH_CONNECTIONS));
        }
        RawRocks rocks = lab.own(() -> new RawRocks(lab.directory("rocksdb")));
        rocks.run(plan.warmUpSeconds() / 10);
        result.describe("rocksdb", rocks.about());
        contest.enter("rocksdb", () -> rocks.run(plan.seconds));
    }

    private void socket() throws IOException {
        for (Nodes nodes : lab.nodes()) {
            Load load = nodes.load(Protocol.SOCKET, Traffic.scrolling(plan.posts), plan.connections);
            contest.enter(nodes.name(), nodes, load.withDepth(SOCKET_DEPTH));
        }
    }

    private void ramp() throws IOException {
        for (Nodes nodes : lab.nodes()) {
            Load load = nodes.load(Protocol.HTTP, Traffic.likes(1), RAMP_WIDE * plan.connections);
            double ceiling = ceiling(nodes, load);
            for (int percent : RAMP_PERCENTS) {
                Load step = load.withRate(ceiling * percent / 100);
                result.add(nodes.name() + " " + percent + "%", contest.measure(nodes, step, plan.seconds));
            }
        }
    }

    private void soak() throws IOException {
        for (Nodes nodes : lab.nodes()) {
            Load load = nodes.load(Protocol.HTTP, Traffic.mixed(MIXED_POSTS), plan.connections);
            Load half = load.withRate(ceiling(nodes, load) / 2);
            Generator.Run noOp = generator.start(probe(nodes, Protocol.NO_OP), Long.MAX_VALUE);
            result.add(nodes.name(), contest.measure(nodes, half, plan.soakSeconds));
            result.add(nodes.name() + " no-op", Contest.latencies(noOp.stop()));
        }
    }

    /** The most taps a second that warm nodes take. */
    private double ceiling(Nodes nodes, Load load) throws IOException {
        lab.warmUp(nodes, load);
        contest.check(nodes, load.traffic());
        double ceiling = contest.measure(nodes, load, plan.seconds).get(Result.RATE);
        if (ceiling == 0) {
            throw new IOException(nodes.name() + " acknowledged no tap");
        }
        return ceiling;
    }

    private Load probe(Nodes nodes, Protocol protocol) {
        Traffic traffic = Traffic.likes(1);
        contest.check(nodes, traffic);
        return nodes.load(protocol, traffic, PROBE_CONNECTIONS).withRate(PROBES_PER_SECOND);
    }

    private void feed() throws IOException {
        Path data = Objects.requireNonNullElse(plan.feedData, lab.home())
                .resolve(plan.posts + "-posts-" + plan.likes + "-likes-" + plan.nodes + "-nodes");
        for (Nodes nodes : lab.nodes("", new Nodes.Shape(plan.nodes, 0, data, plan.settings))) {
            // The likes are the same in each run. So a dry run tells whether a kept store has them already.
            Traffic likes = Traffic.feedLikes(plan.posts);
            Traffic.Tap tap = new Traffic.Tap();
            IntStream.range(0, plan.likes).forEach(unused -> likes.draw(tap));
            if (!nodes.shows(likes)) {
                lab.note("filling " + nodes.name() + " with " + plan.likes + " likes");
                lab.fill(nodes.load(Protocol.BATCH, Traffic.feedLikes(plan.posts), BATCH_CONNECTIONS), plan.likes);
            }
            contest.check(nodes, likes);
            reads(nodes, Protocol.PAGE, Traffic.feedPages(plan.posts, plan.likes / Traffic.LIKES_PER_READER));
        }
    }

    private void acks() throws IOException {
        for (String acks : List.of("region", "node")) {
            Nodes.Shape shape =
                    new Nodes.Shape(Math.max(2, plan.nodes), 0, lab.home(), plan.settingsAnd("acks=" + acks));
            for (Nodes nodes : lab.nodes("-acks-" + acks, shape)) {
                contest.enter(nodes.name(), nodes, nodes.load(Protocol.HTTP, Traffic.likes(1), 1));
            }
        }
    }

    private void cells() throws IOException {
        List<Server> servers = new ArrayList<>(lab.nodes());
        servers.add(lab.cells("one-cell", 1));
        Server two = lab.cells("two-cells", 2);
        servers.add(two);
        for (Server server : servers) {
            contest.enter(server.name(), server, server.load(Protocol.HTTP, Traffic.likes(1), plan.connections));
        }
        // A tap is cheaper if more taps share its sync. So here each of the two nodes has as many clients as the one.
        contest.enter("two-cells 2x clients", two, two.load(Protocol.HTTP, Traffic.likes(1), 2 * plan.connections));
    }

    private List<Nodes> world() throws IOException {
        return lab.nodes(
                "", new Nodes.Shape(plan.nodes, plan.otherRegions, lab.home(), plan.settingsAnd("chaos=true")));
    }

    private void applyRemote() throws IOException {
        for (Nodes nodes : world()) {
            contest.enter(
                    nodes.name(),
                    nodes,
                    nodes.remoteLoad(Protocol.BATCH, Traffic.likes(WORLD_POSTS), BATCH_CONNECTIONS));
        }
    }

    private void heal() throws IOException {
        for (Nodes nodes : world()) {
            Traffic traffic = Traffic.likes(WORLD_POSTS);
            Load probe = probe(nodes, Protocol.HTTP);
            Load full = nodes.load(Protocol.HTTP, traffic, plan.connections);
            contest.check(nodes, traffic);
            lab.warmUp(nodes, full);
            // A small heal warms up the code that only a heal runs.
            cutAndHeal(nodes, traffic, probe, plan.healTaps / 10);

            Generator.Run running = generator.start(full, Long.MAX_VALUE);
            Sample busy = generator.run(probe, plan.seconds);
            running.stop();
            nodes.settle();
            Sample quiet = generator.run(probe, plan.seconds);

            result.add(nodes.name(), cutAndHeal(nodes, traffic, probe, plan.healTaps));
            result.add(nodes.name() + " quiet", Contest.latencies(quiet));
            result.add(nodes.name() + " busy", Contest.latencies(busy));
        }
    }

    private Map<String, Double> cutAndHeal(Nodes nodes, Traffic traffic, Load probe, int taps) throws IOException {
        nodes.cut();
        lab.fill(nodes.remoteLoad(Protocol.BATCH, traffic, BATCH_CONNECTIONS), taps);
        lab.fill(nodes.load(Protocol.BATCH, traffic, BATCH_CONNECTIONS), taps);
        Generator.Run probing = generator.start(probe, Long.MAX_VALUE);
        long start = System.nanoTime();
        nodes.heal();
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("last_wrong_count_s", (nodes.awaitCounts(traffic) - start) / 1e9);
        figures.put("all_counts_read_s", (System.nanoTime() - start) / 1e9);
        nodes.awaitRecordsBefore(start);
        figures.put("caught_up_s", (System.nanoTime() - start) / 1e9);
        figures.putAll(Contest.latencies(probing.stop()));
        return figures;
    }
}
