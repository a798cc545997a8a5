package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * A temporary fault. The static methods inject the faults that work on both processes and containers.
 *
 * @param clocks its effect on the nodes' clocks
 */
public record Fault(String name, Target target, Clocks clocks, Injector injector) {
    /** What a fault affects. Faults overlap only if their targets differ. */
    public enum Target {
        LINKS,
        NODES
    }

    /** Starts a fault. */
    @FunctionalInterface
    public interface Injector {
        /**
         * @param random selects the affected node and the severity
         */
        Injected inject(SplittableRandom random) throws Exception;
    }

    /**
     * An active fault.
     *
     * @param detail what the fault affects, for the report; read again when the fault has ended
     */
    public record Injected(Supplier<String> detail, Recovery recovery) {
        public Injected(String detail, Recovery recovery) {
            this(() -> detail, recovery);
        }
    }

    /** Ends a fault, and waits until the node accepts writes again. */
    @FunctionalInterface
    public interface Recovery {
        void end() throws Exception;
    }

    /** Creates a fault that does not affect clocks. */
    public Fault(String name, Target target, Injector injector) {
        this(name, target, Clocks.ACCURATE, injector);
    }

    /** Partitions one region from all others. */
    public static Injected isolate(Cluster cluster, SplittableRandom random) throws Exception {
        Site site = Site.any(cluster.sites(), random);
        cluster.isolate(site);
        return new Injected(site.region() + " from all others", cluster::heal);
    }

    /** Kills one node, which is restarted when the fault ends. */
    public static Injected kill(Cluster cluster, SplittableRandom random) throws Exception {
        Site site = Site.any(cluster.sites(), random);
        site.kill();
        return new Injected(site.name(), site::start);
    }

    /** Freezes one node. */
    public static Injected pause(Cluster cluster, SplittableRandom random) throws Exception {
        Site site = Site.any(cluster.sites(), random);
        site.pause();
        return new Injected(site.name(), site::resume);
    }

    /** Stops and starts one node after the other. */
    public static Injected rollingRestart(Cluster cluster) throws Exception {
        for (Site site : cluster.sites()) {
            site.stop();
            site.start();
        }
        return new Injected("one node after the other", () -> {});
    }
}
