package dev.likewise.simulations.process;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * A node or a gateway in a separate process, which keeps its ports and its disk across restarts. Only {@link #with} is
 * thread-safe.
 */
public final class NodeProcess implements AutoCloseable {
    private static final int PORT_MIN = 20_000;
    private static final int PORT_LIMIT = 30_000;
    private static final int TRIES = 100;
    /**
     * A TCP port appears free while its node is down. Holding the UDP port with the same number reserves it against all
     * processes that call {@link #freePort}, including this one.
     */
    private static final Queue<DatagramSocket> RESERVATIONS = new ConcurrentLinkedQueue<>();

    private final Path home;
    private final Path data;
    private final String region;
    private final String name;
    private final String host;
    private final int http;
    private final int admin;
    private final int gossip;
    private final List<String> settings = new CopyOnWriteArrayList<>();
    private List<String> wrapper = List.of();
    private Path launcher;
    private ChildProcess child;
    private int starts;
    private volatile boolean closed;

    /**
     * @param home the directory for the node's log and data
     * @param region the node is called {@code region-1}
     */
    NodeProcess(Path home, String region) {
        this(home, home.resolve("data-" + region), region);
    }

    NodeProcess(Path home, Path data, String region) {
        this(home, data, region, "127.0.0.1");
    }

    public NodeProcess(Path home, Path data, String region, String host) {
        this(home, data, region, region + "-1", host);
    }

    /** Creates a node with the given name, whose data directory is {@code data-NAME} in {@code home}. */
    NodeProcess(Path home, String region, String name) {
        this(home, home.resolve("data-" + name), region, name, "127.0.0.1");
    }

    /**
     * Creates a node without starting it.
     *
     * @param home the directory for the node's log
     * @param data the data directory
     * @param name the node's name; the log is {@code NAME.log}
     * @param host the loopback address on which the node listens, and from which it dials
     */
    public NodeProcess(Path home, Path data, String region, String name, String host) {
        this.home = home;
        this.data = data;
        this.region = region;
        this.name = name;
        this.host = host;
        this.http = freePort(host);
        this.admin = freePort(host);
        this.gossip = freePort(host);
    }

    /**
     * Returns a port below the ephemeral range, because an outgoing connection could otherwise take the port of a node
     * that starts later.
     */
    public static int freePort(String host) {
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(PORT_MIN, PORT_LIMIT);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getByName(host))) {
                RESERVATIONS.add(new DatagramSocket(port, socket.getInetAddress()));
                return port;
            } catch (IOException taken) {
                // Try another port.
            }
        }
        throw new IllegalStateException("no free port on the loopback");
    }

    /**
     * Starts or restarts the node, and does not wait until it is ready. The first of these nodes to start founds their
     * cluster, unless it has a store.
     */
    public void start(List<NodeProcess> peers) {
        if (starts == 0 && peers.stream().allMatch(peer -> peer.starts == 0) && !Files.exists(data.resolve("db"))) {
            init();
        }
        launch(nodeCommand(peers));
    }

    /** Founds a cluster in the node's empty directory. */
    void init() {
        List<String> command = nodeCommand(List.of());
        command.add("--init");
        try (ChildProcess init = run(command, home.resolve(name + ".init.log"))) {
            if (init.awaitExit() != 0) {
                throw new IllegalStateException(init.output());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Starts a gateway instead of a node. Its settings must include {@code cell-url}. */
    public void startGateway() {
        launch(new ArrayList<>(List.of("gateway")));
    }

    private List<String> nodeCommand(List<NodeProcess> peers) {
        List<String> arguments = new ArrayList<>(List.of(
                "node",
                "--cluster=process-test",
                "--name=" + name,
                "--data=" + data,
                "--gossip=" + host + ":" + gossip));
        peers.stream()
                .filter(peer -> peer != this)
                .forEach(peer -> arguments.add("--peer=" + peer.host + ":" + peer.gossip));
        return arguments;
    }

    private void launch(List<String> arguments) {
        child = run(arguments, home.resolve(name + ".log"));
        starts++;
    }

    private ChildProcess run(List<String> arguments, Path log) {
        if (closed) {
            throw new IllegalStateException(name + " is closed");
        }
        arguments.addAll(List.of("--region=" + region, "--http=" + host + ":" + http, "--admin=" + host + ":" + admin));
        if (settings.stream().noneMatch(setting -> setting.startsWith("--features"))) {
            arguments.add("--features=all");
        }
        arguments.addAll(settings);
        if (launcher == null) {
            return ChildProcess.run(log, wrapper, arguments);
        }
        arguments.addAll(0, List.of("env", "LIKEWISE_NO_BUILD=1", launcher.toString()));
        arguments.addAll(0, wrapper);
        return ChildProcess.start(log, arguments);
    }

    /** Waits until the node accepts requests. */
    public void awaitReady() {
        child.awaitLine("ready", starts);
    }

    /** Adds settings for all later starts, each as {@code --name=value}. */
    public NodeProcess with(String... more) {
        settings.addAll(List.of(more));
        return this;
    }

    /** Sets a command prefix for all later starts. It must exec the rest, as {@code env} does. */
    public NodeProcess wrappedIn(String... command) {
        wrapper = List.of(command);
        return this;
    }

    /**
     * Uses the launcher of a built checkout or an archive for all later starts, so that the JVM has its production
     * options.
     *
     * @param script {@code null} to return to this class path
     */
    public NodeProcess launchedBy(Path script) {
        launcher = script;
        return this;
    }

    public String name() {
        return name;
    }

    public Path data() {
        return data;
    }

    public String host() {
        return host;
    }

    public long pid() {
        return child.pid();
    }

    public boolean isAlive() {
        return child != null && child.isAlive();
    }

    /** Throws {@link IllegalStateException} with the exit status and the end of the log if the node has exited. */
    public void requireAlive() {
        child.requireAlive();
    }

    /** Freezes all threads of the node, until {@link #kill} or {@link #thaw}. */
    public void freeze() throws IOException {
        child.freeze();
    }

    public void thaw() throws IOException {
        child.thaw();
    }

    /**
     * Makes syncs return EIO without syncing, until the result is closed. Needs root and strace.
     *
     * <p>strace works from outside the process. A preloaded libfiu can do the same, but it starts a thread in each
     * process, which sometimes crashes the process at startup.
     *
     * @param oneIn the last of every so many syncs of a thread fails; 1 fails all
     */
    public ChildProcess failSyncs(int oneIn) throws IOException {
        String syncs = "fsync,fdatasync,sync_file_range";
        Path log = home.resolve(name + ".strace");
        Files.deleteIfExists(log);
        ChildProcess strace = ChildProcess.start(
                log,
                List.of(
                        "strace",
                        "--follow-forks",
                        "--output=/dev/null",
                        "--trace=" + syncs,
                        "--inject=" + syncs + ":error=EIO:when=" + oneIn + "+" + oneIn,
                        "--attach=" + pid()));
        strace.awaitText("attached");
        return strace;
    }

    /** Stops the node gracefully. */
    public void stop() throws InterruptedException {
        child.stop();
    }

    public void kill() throws InterruptedException {
        child.kill();
    }

    /** Deletes the data directory. The node must not be running. */
    public void loseDisk() throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Flips a bit in the first block of a random table file of a closed store, and returns the file's name. */
    public static String corruptTable(Path directory, SplittableRandom random) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("db"))) {
            List<Path> tables = files.filter(file -> file.toString().endsWith(".sst"))
                    .sorted()
                    .toList();
            Path table = tables.get(random.nextInt(tables.size()));
            byte[] bytes = Files.readAllBytes(table);
            bytes[random.nextInt(Long.BYTES)] ^= 1;
            Files.write(table, bytes);
            return table.getFileName().toString();
        }
    }

    public String url() {
        return "http://" + host + ":" + http;
    }

    public String adminUrl() {
        return "http://" + host + ":" + admin;
    }

    public String output() {
        return child.output();
    }

    @Override
    public void close() {
        closed = true;
        if (child != null) {
            child.close();
        }
    }
}
