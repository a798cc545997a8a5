package dev.likewise.simulations.bench;

import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.process.Command;
import dev.likewise.simulations.process.SlowDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The servers that several workloads share, and their temporary directory. A server starts when a workload first needs
 * it. Closing the testbed, Ctrl-C and SIGTERM stop all servers and delete the directory.
 */
final class Testbed implements AutoCloseable {
    private static final int WARM_UP_PARTS = 4;

    /** Code that may fail with I/O. */
    interface Task<T> {
        T run() throws IOException;
    }

    private final BenchOptions options;
    private final Consumer<String> progress;
    private final Path home;
    private final Deque<AutoCloseable> owned = new ArrayDeque<>();
    private final Map<String, Server> servers = new HashMap<>();
    private final Map<Server, Set<String>> warmProtocols = new HashMap<>();
    private final Generator generator;
    private final Thread atExit = new Thread(this::cleanUp, "likewise-bench-exit");
    private IdentityProvider identityProvider;
    private SlowDisk slowDisk;
    private boolean closed;

    Testbed(BenchOptions options, Consumer<String> progress) throws IOException {
        this.options = options;
        this.progress = progress;
        this.home = Files.createTempDirectory(options.dir.toAbsolutePath(), "likewise-bench-");
        this.generator = new Generator(progress);
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    Generator generator() {
        return generator;
    }

    IdentityProvider identityProvider() throws IOException {
        if (identityProvider == null) {
            identityProvider = new IdentityProvider(directory("identity"));
        }
        return identityProvider;
    }

    SlowDisk slowDisk() throws IOException {
        if (slowDisk == null) {
            slowDisk = new SlowDisk(directory("slow-disk"));
        }
        return slowDisk;
    }

    /** Prints a progress message. */
    void log(String message) {
        progress.accept(message);
    }

    synchronized Path directory(String name) throws IOException {
        requireOpen();
        return Files.createDirectories(home.resolve(name));
    }

    /** Returns the directory for the data of a cluster's nodes, which may not exist yet. */
    Path data(String cluster) throws IOException {
        return directory(cluster).resolve("data");
    }

    /** Starts a resource that the testbed will close. The lock prevents a process from starting after the cleanup. */
    synchronized <T extends AutoCloseable> T own(Task<T> start) throws IOException {
        requireOpen();
        T started = start.run();
        owned.push(started);
        return started;
    }

    synchronized void requireOpen() throws IOException {
        if (closed) {
            throw new IOException("the benchmark was stopped");
        }
    }

    /** Returns one region of this checkout, and one of {@code --before}. */
    List<Nodes> nodes() throws IOException {
        return nodes("", options.region());
    }

    /** Returns a cluster of this checkout, and one of {@code --before}. Each suffix identifies one topology. */
    List<Nodes> nodes(String suffix, Nodes.Topology topology) throws IOException {
        List<Nodes> clusters = new ArrayList<>();
        for (Map.Entry<String, Path> checkout : options.checkouts().entrySet()) {
            String name = checkout.getKey() + suffix;
            clusters.add((Nodes) server(name, () -> new Nodes(this, name, checkout.getValue(), topology, data(name))));
        }
        return clusters;
    }

    /** Returns the nodes, and those of the given systems that {@code --with} selects. */
    List<Server> withPeers(List<Nodes> nodes, String... peers) throws IOException {
        List<Server> all = new ArrayList<>(nodes);
        for (String peer : peers) {
            if (options.with.contains(peer)) {
                all.add(server(peer, () -> startPeer(peer)));
            }
        }
        return all;
    }

    private Server startPeer(String peer) throws IOException {
        return switch (peer) {
            case BenchOptions.REDIS -> Redis.redis(this);
            case BenchOptions.KVROCKS -> Redis.kvrocks(this);
            case BenchOptions.HAPROXY -> Haproxy.start(this);
            // The connections of a round may still be closing when the next round begins.
            default -> new Postgres().start(this, 2 * options.connections);
        };
    }

    /** Returns the given number of single-node cells of this checkout, behind a gateway. */
    Server cells(String name, int number) throws IOException {
        return server(name, () -> {
            Path checkout = options.checkouts().get(BenchOptions.LIKEWISE);
            Map<String, Nodes> cells = new TreeMap<>();
            for (char cell = 'a'; cell < 'a' + number; cell++) {
                Nodes.Topology topology = Nodes.Topology.region(1, options.settingsAnd("cell=" + cell));
                String cluster = name + "-" + cell;
                cells.put(String.valueOf(cell), new Nodes(this, cluster, checkout, topology, data(cluster)));
            }
            return CellCluster.start(this, name, cells);
        });
    }

    private Server server(String name, Task<Server> start) throws IOException {
        if (!servers.containsKey(name)) {
            servers.put(name, start.run());
            log("started " + name + ", process ids " + servers.get(name).pids());
        }
        return servers.get(name);
    }

    /** Sends the given number of likes, in whole requests. Throws unless the server accepts all. */
    void fill(Load load, int operations) throws IOException {
        long errors = generator
                .start(load, Math.max(1, operations / load.protocol().operations()))
                .await()
                .errors();
        if (errors > 0) {
            throw new IOException("the nodes rejected " + errors + " of the likes that the workload needs");
        }
    }

    /**
     * Runs a load without measuring it. A new JVM gets all of {@code --warm-up}, and a third of it for each further
     * protocol. Other systems get a sixth, which warms up the generator's own code. All other loads get a
     * thirtieth.
     */
    void warmUp(Server server, Load load) throws IOException {
        Set<String> warm = warmProtocols.computeIfAbsent(server, unused -> new HashSet<>());
        String protocol = load.protocol().name();
        int divisor = 30;
        if (!protocol.equals(Protocol.NO_OP.name()) && warm.add(protocol)) {
            int forNodes = warm.size() == 1 ? 1 : 3;
            divisor = options.with.contains(server.name()) ? 6 : forNodes;
        }
        // Each start and end of a load takes code paths that make the JVM recompile, so the warm-up has them too.
        for (int part = 0; part < WARM_UP_PARTS; part++) {
            generator.run(load, options.warmUpSeconds() / divisor / WARM_UP_PARTS);
            server.awaitReplication();
            Comparison.awaitIdle(server);
        }
    }

    @Override
    public void close() {
        cleanUp();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException exiting) {
            // The hook is already running, and has nothing left to do.
        }
    }

    private synchronized void cleanUp() {
        if (closed) {
            return;
        }
        closed = true;
        // The generator stops first, because PostgreSQL waits for its clients.
        generator.close();
        owned.add(() -> Command.run("rm", "-rf", home.toString()));
        for (AutoCloseable one : owned) {
            try {
                one.close();
            } catch (Exception e) {
                log("the clean-up failed: " + e.getMessage());
            }
        }
    }
}
