package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Firewall.Hop;
import dev.likewise.simulations.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Nodes as processes. Region k runs on 127.0.k.1, so the addresses of a packet name its two regions. */
final class ProcessCluster implements Cluster {
    /** Equipment that some faults need from the start of the cluster. */
    enum Tool {
        /** Packets between nodes can be dropped. */
        FIREWALL,
        /** Each node has a file system of its own. */
        DISKS,
        /** Syncs can be made to fail. */
        SYNCS,
        /** Wall clocks can be set wrong. */
        CLOCKS
    }

    private final List<ProcessSite> sites = new ArrayList<>();
    private final Optional<Firewall> firewall;
    private final Thread atExit = new Thread(this::closeAtExit, "likewise-chaos-exit");
    private boolean closed;

    private ProcessCluster(Optional<Firewall> firewall) {
        this.firewall = firewall;
    }

    /**
     * Starts a node in each region and waits until all take taps.
     *
     * @param home the directory for their disks and logs
     */
    static ProcessCluster start(Path home, List<String> regions, Set<Tool> tools) throws IOException {
        ProcessCluster cluster =
                new ProcessCluster(tools.contains(Tool.FIREWALL) ? Optional.of(Firewall.open()) : Optional.empty());
        Runtime.getRuntime().addShutdownHook(cluster.atExit);
        boolean started = false;
        try {
            cluster.startAll(home, regions, tools);
            started = true;
            return cluster;
        } finally {
            if (!started) {
                cluster.close();
            }
        }
    }

    private void startAll(Path home, List<String> regions, Set<Tool> tools) throws IOException {
        for (String region : regions) {
            sites.add(new ProcessSite(home, region, "127.0." + (sites.size() + 1) + ".1", tools));
        }
        List<NodeProcess> processes = sites.stream().map(ProcessSite::process).toList();
        for (ProcessSite site : sites) {
            site.meet(processes);
            site.process().start(processes);
        }
        sites.forEach(site -> site.process().awaitReady());
    }

    @Override
    public List<ProcessSite> sites() {
        return List.copyOf(sites);
    }

    /** Drops all packets in one direction. No connection between the two works then, but one side hears the other. */
    void cut(ProcessSite from, ProcessSite to) throws IOException {
        firewall().cut(List.of(new Hop(from.host(), to.host())));
    }

    @Override
    public void isolate(Site site) throws IOException {
        for (ProcessSite other : sites) {
            if (other != site) {
                cut((ProcessSite) site, other);
                cut(other, (ProcessSite) site);
            }
        }
    }

    /** Drops a random share of the packets between all nodes. */
    void lose(int percent) throws IOException {
        List<Hop> hops = new ArrayList<>();
        for (ProcessSite from : sites) {
            sites.stream().filter(to -> to != from).forEach(to -> hops.add(new Hop(from.host(), to.host())));
        }
        firewall().lose(percent, hops);
    }

    @Override
    public void heal() throws IOException {
        if (firewall.isPresent()) {
            firewall.get().heal();
        }
    }

    private Firewall firewall() {
        return firewall.orElseThrow(() -> new IllegalStateException("started without a firewall"));
    }

    /** Runs on Ctrl-C or SIGTERM, so that no node, mount or packet rule stays behind. */
    private void closeAtExit() {
        try {
            closeOnce();
        } catch (IOException e) {
            System.err.println("likewise: the clean-up failed: " + e.getMessage());
        }
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException exiting) {
            // The JVM exits, and the hook closes the cluster.
        }
        closeOnce();
    }

    private synchronized void closeOnce() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        IOException failed = null;
        for (ProcessSite site : sites) {
            try {
                site.close();
            } catch (IOException e) {
                failed = e;
            }
        }
        if (firewall.isPresent()) {
            firewall.get().close();
        }
        if (failed != null) {
            throw failed;
        }
    }
}
