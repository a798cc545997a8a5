package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.Entry.Clocks;
import java.util.SplittableRandom;

/**
 * A fault that lasts for a while. The static methods inject the faults that work on processes and on containers.
 *
 * @param clocks its effect on the nodes' clocks
 */
public record Fault(String name, Target target, Clocks clocks, Injector injector) {
    /** What a fault hits. Faults overlap only if their targets differ. */
    public enum Target {
        LINKS,
        NODES
    }

    /** Begins a fault. */
    @FunctionalInterface
    public interface Injector {
        /** @param random decides which node the fault hits, and how hard */
        Injected inject(SplittableRandom random) throws Exception;
    }

    /**
     * A fault that is under way.
     *
     * @param detail what the fault has hit, for the report
     */
    public record Injected(String detail, Ending ending) {}

    /** Ends a fault, and waits until the node takes taps again. */
    @FunctionalInterface
    public interface Ending {
        void end() throws Exception;
    }

    /** A fault that does not change clocks. */
    public Fault(String name, Target target, Injector injector) {
        this(name, target, Clocks.SOUND, injector);
    }

    /** Cuts one region off from all others. */
    public static Injected isolate(Cluster cluster, SplittableRandom random) throws Exception {
        Site site = Site.any(cluster.sites(), random);
        cluster.isolate(site);
        return new Injected(site.region() + " from all others", cluster::heal);
    }

    /** Kills one node, and starts it again at the end. */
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
