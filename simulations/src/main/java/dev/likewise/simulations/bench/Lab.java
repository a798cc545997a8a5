package dev.likewise.simulations.bench;

import dev.likewise.simulations.bench.Generator.Load;
import dev.likewise.simulations.process.Command;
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
import java.util.function.Consumer;

/**
 * The servers that some workloads share, and their temporary directory. A server starts when a workload first asks for
 * it. Closing the lab, Ctrl-C and SIGTERM end all servers and delete the directory.
 */
final class Lab implements AutoCloseable {
    /** Code that may fail with I/O. */
    interface Task<T> {
        T run() throws IOException;
    }

    private final Plan plan;
    private final Consumer<String> notes;
    private final Path home;
    private final Deque<AutoCloseable> owned = new ArrayDeque<>();
    private final Map<String, Server> servers = new HashMap<>();
    private final Map<Server, Set<String>> warmProtocols = new HashMap<>();
    private final Generator generator;
    private final Thread atExit = new Thread(this::cleanUp, "likewise-bench-exit");
    private boolean closed;

    Lab(Plan plan, Consumer<String> notes) throws IOException {
        this.plan = plan;
        this.notes = notes;
        this.home = Files.createTempDirectory(plan.dir.toAbsolutePath(), "likewise-bench-");
        this.generator = new Generator(notes);
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    Generator generator() {
        return generator;
    }

    /** Tells the user what happens. */
    void note(String words) {
        notes.accept(words);
    }

    Path home() {
        return home;
    }

    synchronized Path directory(String name) throws IOException {
        requireOpen();
        return Files.createDirectories(home.resolve(name));
    }

    /** Starts something that the lab will close. The lock keeps a process from starting behind the clean-up. */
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

    /** One region of this checkout, and one of {@code --before}. */
    List<Nodes> nodes() throws IOException {
        return nodes("", new Nodes.Shape(plan.nodes, 0, home, plan.settings));
    }

    /** A cluster of this checkout, and one of {@code --before}. In one lab, a suffix stands for one shape. */
    List<Nodes> nodes(String suffix, Nodes.Shape shape) throws IOException {
        List<Nodes> clusters = new ArrayList<>();
        for (Map.Entry<String, Path> checkout : plan.checkouts().entrySet()) {
            String name = checkout.getKey() + suffix;
            clusters.add((Nodes) server(name, () -> new Nodes(this, name, checkout.getValue(), shape)));
        }
        return clusters;
    }

    /** {@link #nodes()}, and those of these peers that {@code --with} names. */
    List<Server> nodesAnd(String... peers) throws IOException {
        List<Server> all = new ArrayList<>(nodes());
        // The connections of a round may still be closing when the next round begins.
        int connectionsMax = 2 * Workloads.WIDE * plan.connections;
        for (String peer : peers) {
            if (plan.with.contains(peer)) {
                all.add(server(
                        peer, () -> peer.equals(Plan.REDIS) ? new Redis(this) : new Postgres(this, connectionsMax)));
            }
        }
        return all;
    }

    /** So many cells of this checkout, behind a gateway. */
    Server cells(String name, int number) throws IOException {
        return server(name, () -> new Cells(this, name, plan.checkouts().get("likewise"), number, plan));
    }

    private Server server(String name, Task<Server> start) throws IOException {
        if (!servers.containsKey(name)) {
            servers.put(name, start.run());
            note("started " + name + ", process ids " + servers.get(name).pids());
        }
        return servers.get(name);
    }

    /** Sends so many likes or comments, in whole requests. Throws unless the server takes all. */
    void fill(Load load, int operations) throws IOException {
        long errors = generator
                .start(load, Math.max(1, operations / load.protocol().operations()))
                .await()
                .errors();
        if (errors > 0) {
            throw new IOException("the nodes refused " + errors + " of the likes or comments that the workload needs");
        }
    }

    /**
     * Runs a load without measuring it. A new JVM gets all of {@code --warm-up}, and a third of it for each further
     * protocol. A peer gets a sixth, in which the generator's own code warms up. All other loads get a thirtieth.
     */
    void warmUp(Server server, Load load) throws IOException {
        Set<String> warm = warmProtocols.computeIfAbsent(server, unused -> new HashSet<>());
        int divisor = 30;
        if (!load.protocol().equals(Protocol.NO_OP) && warm.add(load.protocol().name())) {
            int forNodes = warm.size() == 1 ? 1 : 3;
            divisor = server instanceof Nodes || server instanceof Cells ? forNodes : 6;
        }
        generator.run(load, plan.warmUpSeconds() / divisor);
        server.settle();
    }

    @Override
    public void close() {
        cleanUp();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException exiting) {
            // The hook runs already, and finds nothing left to do.
        }
    }

    private synchronized void cleanUp() {
        if (closed) {
            return;
        }
        closed = true;
        // The generator ends first, because PostgreSQL waits for its clients.
        generator.close();
        owned.add(() -> Command.run("rm", "-rf", home.toString()));
        for (AutoCloseable one : owned) {
            try {
                one.close();
            } catch (Exception e) {
                note("the clean-up failed: " + e.getMessage());
            }
        }
    }
}
