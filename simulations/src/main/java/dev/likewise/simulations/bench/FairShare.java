package dev.likewise.simulations.bench;

import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.bench.Generator.Sample;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Measures how much of its share an address receives if it offers five times as much. */
final class FairShare {
    /** The metric: the throughput as a fraction of the share. */
    static final String RECEIVED = "share_received";

    /** The suffixes of the contenders, which are limited by {@code rate-address} and by the event loop's time. */
    static final String RATE = "-rate";

    static final String CPU = "-cpu";

    private static final int EXCESS = 5;
    private static final int RATE_ADDRESS = 200;
    private static final int RIVALS = 3;
    private static final int CONNECTIONS = 16;

    private FairShare() {}

    /** @param secret for tokens, without which a node would trust every client */
    static void addContenders(Testbed testbed, BenchOptions options, Comparison comparison, Path secret)
            throws IOException {
        Generator generator = testbed.generator();
        // The default burst would flatter a short turn.
        for (Nodes nodes : testbed.nodes(RATE, limitedTo(RATE_ADDRESS, RATE_ADDRESS / 20, options, secret))) {
            Load load = pings(nodes, CONNECTIONS).withRate(EXCESS * RATE_ADDRESS);
            testbed.warmUp(nodes, load);
            comparison.addTurn(nodes.name(), () -> metrics(generator.run(load, options.turnSeconds()), RATE_ADDRESS));
        }
        for (Nodes nodes : testbed.nodes(CPU, limitedTo(1_000_000, 1_000_000, options, secret))) {
            Load load = pings(nodes, CONNECTIONS);
            generator.run(load, options.warmUpSeconds());
            comparison.addTurn(nodes.name(), () -> {
                double share = generator.run(load, options.turnSeconds()).perSecond() / (RIVALS + 1);
                List<Generator.Run> rivals = new ArrayList<>();
                for (int i = 1; i <= RIVALS; i++) {
                    // Without shares, these connections would get the rivals nearly all the time.
                    rivals.add(generator.start(
                            pings(nodes, EXCESS * CONNECTIONS),
                            Long.MAX_VALUE,
                            new InetSocketAddress("127.0." + i + ".1", 0)));
                }
                Sample sample = generator.run(load.withRate(EXCESS * share), options.turnSeconds() / EXCESS);
                for (Generator.Run rival : rivals) {
                    rival.stop();
                }
                return metrics(sample, share);
            });
        }
    }

    private static Nodes.Topology limitedTo(int rate, int burst, BenchOptions options, Path secret) {
        return Nodes.Topology.region(
                1,
                options.settingsAnd(
                        "auth=jwt",
                        "jwt-secret-file=" + secret,
                        "event-loops=1",
                        "rate-address=" + rate,
                        "rate-address-burst=" + burst));
    }

    private static Load pings(Nodes nodes, int connections) {
        return nodes.load(Protocol.NO_OP, Traffic.likes(1), connections).withDepth(Workloads.PIPELINE_DEPTH);
    }

    private static Map<String, Double> metrics(Sample sample, double share) {
        return Map.of(Result.RATE, sample.perSecond(), RECEIVED, sample.perSecond() / share);
    }
}
