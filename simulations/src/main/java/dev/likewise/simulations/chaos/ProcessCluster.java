package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Firewall.Hop;
import dev.likewise.simulations.chaos.ProcessSite.Role;
import dev.likewise.simulations.chaos.ProcessSite.Tool;
import dev.likewise.simulations.chaos.check.HistoryEvent.Acks;
import dev.likewise.simulations.process.SlowDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * A cluster of processes, or cells behind gateways. Node n of region k runs on 127.0.k.n, so a packet's addresses
 * identify both nodes.
 */
final class ProcessCluster implements Cluster {

    /** The cell that exists from the start, followed by those that splits may create. */
    static final List<String> CELLS = List.of("a", "b", "c");

    private static final int GATEWAY_HOST = 100;

    /** The group id of the first gateway, from a range that Debian does not assign to users. */
    private static final int GATEWAY_GROUP = 65_100;

    private final Path home;
    private final List<String> regions;
    private final Acks acks;
    private final Set<Tool> tools;
    private final List<ProcessSite> all = new ArrayList<>();
    private final List<ProcessSite> started = new CopyOnWriteArrayList<>();
    private final List<ProcessSite> gateways = new ArrayList<>();
    private final Map<String, List<ProcessSite>> cells = new TreeMap<>();
    private final Optional<Firewall> firewall;
    private final Optional<SlowDisk> slowDisk;
    private final Thread atExit = new Thread(this::closeAtExit, "likewise-chaos-exit");
    private boolean closed;

    private ProcessCluster(Path home, List<String> regions, Acks acks, Set<Tool> tools) throws IOException {
        this.home = home;
        this.regions = List.copyOf(regions);
        this.acks = acks;
        this.tools = tools;
        this.slowDisk = tools.contains(Tool.SLOW_DISK) ? Optional.of(new SlowDisk(home)) : Optional.empty();
        slowDisk.ifPresent(disk -> disk.delay(SlowDisk.READ, SlowDisk.SYNC));
        this.firewall = tools.contains(Tool.FIREWALL) ? Optional.of(Firewall.open()) : Optional.empty();
    }

    /**
     * Starts the nodes and waits until all accept writes.
     *
     * @param home the directory for their disks and logs
     * @param nodes the number of nodes in each region
     * @param cells whether to start the first cell and a gateway per region instead; a cell has one node per region
     */
    static ProcessCluster start(Path home, List<String> regions, int nodes, boolean cells, Acks acks, Set<Tool> tools)
            throws IOException {
        ProcessCluster cluster = new ProcessCluster(home, regions, acks, tools);
        Runtime.getRuntime().addShutdownHook(cluster.atExit);
        boolean started = false;
        try {
            if (cells) {
                cluster.startCells();
            } else {
                cluster.startNodes(nodes);
            }
            started = true;
            return cluster;
        } finally {
            if (!started) {
                cluster.close();
            }
        }
    }

    private void startNodes(int nodes) throws IOException {
        for (String region : regions) {
            for (int node = 1; node <= nodes; node++) {
                addNode(region, region + "-" + node, nodes == 1, node);
            }
        }
        startAll(all, all);
    }

    /** Creates the nodes of later cells too, so that a partition also applies to those that start while it lasts. */
    private void startCells() throws IOException {
        for (String cell : CELLS) {
            for (String region : regions) {
                ProcessSite node = addNode(region, cell + "-" + region, false, CELLS.indexOf(cell) + 1);
                node.process().with("--cell=" + cell);
                cells.computeIfAbsent(cell, name -> new ArrayList<>()).add(node);
            }
        }
        for (String region : regions) {
            String host = host(region, GATEWAY_HOST);
            ProcessSite gateway = new ProcessSite(
                    home, Role.GATEWAY, region, "gateway-" + region, false, host, Set.of(), Optional.empty());
            all.add(gateway);
            gateways.add(gateway);
            if (firewall.isPresent()) {
                gateway.process().wrappedIn(firewall.get().dialFrom(host, GATEWAY_GROUP + regions.indexOf(region)));
            }
        }
        startCell(CELLS.get(0), List.of());
        addToGateways(CELLS.get(0));
        startAll(gateways, List.of());
    }

    private ProcessSite addNode(String region, String name, boolean alone, int number) throws IOException {
        ProcessSite node = new ProcessSite(home, Role.NODE, region, name, alone, host(region, number), tools, slowDisk);
        all.add(node);
        node.process().with("--acks=" + acks.label());
        if (acks.isStrict()) {
            // Shorter than the clients' timeout and most faults, so that clients see how a node ends the wait.
            node.process().with("--acks-timeout=1s");
        }
        return node;
    }

    /** Requires {@link Tool#SLOW_DISK}. */
    SlowDisk slowDisk() {
        return slowDisk.orElseThrow();
    }

    private String host(String region, int number) {
        return "127.0." + (regions.indexOf(region) + 1) + "." + number;
    }

    /**
     * Starts the nodes of a cell and waits until they are ready. From then on they are subject to node faults.
     *
     * @param parent the nodes that they join
     */
    void startCell(String cell, List<ProcessSite> parent) {
        startAll(cell(cell), Stream.concat(parent.stream(), cell(cell).stream()).toList());
    }

    /** Lists a cell in the settings of the gateways, which read them when they next start. */
    void addToGateways(String cell) {
        for (ProcessSite gateway : gateways) {
            cell(cell).forEach(node -> gateway.process().with("--cell-url=" + cell + "=" + node.adminUrl()));
        }
    }

    private void startAll(List<ProcessSite> sites, List<ProcessSite> peers) {
        for (ProcessSite site : sites) {
            site.setPeers(peers.stream().map(ProcessSite::process).toList());
            site.launch();
        }
        sites.forEach(site -> site.process().awaitReady());
        started.addAll(sites);
    }

    @Override
    public List<ProcessSite> sites() {
        return List.copyOf(started);
    }

    @Override
    public List<ProcessSite> endpoints() {
        return gateways.isEmpty() ? sites() : List.copyOf(gateways);
    }

    @Override
    public List<List<ProcessSite>> replicaGroups() {
        return cells.isEmpty()
                ? List.of(sites())
                : cells.values().stream().filter(started::containsAll).toList();
    }

    /** Returns the started sites that are not gateways. */
    List<ProcessSite> nodes() {
        return started.stream().filter(site -> !gateways.contains(site)).toList();
    }

    /** Returns the nodes of one of the {@link #CELLS}. */
    List<ProcessSite> cell(String name) {
        return List.copyOf(cells.get(name));
    }

    List<String> regions() {
        return regions;
    }

    List<ProcessSite> in(String region) {
        return all.stream().filter(site -> site.region().equals(region)).toList();
    }

    List<ProcessSite> outside(String region) {
        return all.stream().filter(site -> !site.region().equals(region)).toList();
    }

    List<ProcessSite> siblings(Site site) {
        return in(site.region()).stream().filter(other -> other != site).toList();
    }

    /** Drops all packets in one direction. No connection between the sides works, although one side still receives. */
    void drop(List<ProcessSite> from, List<ProcessSite> to) throws IOException {
        firewall().block(hops(from, to));
    }

    /** Drops all packets in both directions. */
    void partition(List<ProcessSite> one, List<ProcessSite> other) throws IOException {
        drop(one, other);
        drop(other, one);
    }

    @Override
    public void isolate(Site site) throws IOException {
        partition(in(site.region()), outside(site.region()));
    }

    /** Drops a random share of the packets between all nodes. */
    void dropRandomly(int percent) throws IOException {
        firewall().dropRandomly(percent, hops(all, all));
    }

    private static List<Hop> hops(List<ProcessSite> senders, List<ProcessSite> receivers) {
        List<Hop> hops = new ArrayList<>();
        for (ProcessSite from : senders) {
            receivers.stream().filter(to -> to != from).forEach(to -> hops.add(new Hop(from.host(), to.host())));
        }
        return hops;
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

    /** Runs on Ctrl-C or SIGTERM, so that no node, mount or packet rule is left behind. */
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
            // The JVM is exiting, and the hook closes the cluster.
        }
        closeOnce();
    }

    private synchronized void closeOnce() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        IOException failed = null;
        for (ProcessSite site : all) {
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
