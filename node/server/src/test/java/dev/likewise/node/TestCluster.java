package dev.likewise.node;

import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node.LocalRegions;
import dev.likewise.node.api.Backups;
import dev.likewise.node.api.Backups.Backup;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.LenientSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Runs nodes in this process, on free ports and real disks. */
public final class TestCluster implements AutoCloseable {
    private static final int POSTS = 5;

    private final Path dir;
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final Map<Path, Integer> gossipPorts = new HashMap<>();
    private final LocalRegions regions = new LocalRegions();

    public TestCluster(Path dir) {
        this.dir = dir;
    }

    /**
     * Returns the settings of a region's node: free ports, fast links, all running nodes as peers, and backups next to
     * the data.
     */
    public NodeConfig config(String region) {
        return config(region, region + "-1");
    }

    /** The first node of a region is keyed by its region, and further nodes by their names. */
    private static String key(String region, String name) {
        return name.equals(region + "-1") ? region : name;
    }

    /** As {@link #config(String)}, for any node of a region. */
    public NodeConfig config(String region, String name) {
        NodeConfig config = NodeConfig.of("test", region, name, dir.resolve(key(region, name)))
                .with("http", "127.0.0.1:0")
                .with("admin", "127.0.0.1:0")
                .with("gossip", "127.0.0.1:0")
                .with("chaos", "true")
                .with("shards", "4")
                .with("writers", "2")
                .with("memory-budget", "64MiB")
                .with("heartbeat", "100ms")
                .with(LenientSettings.NODE)
                .with("relay-grace", "300ms")
                .with("drain-notice", "0ms")
                .with("drain-timeout", "20s");
        String[] peers = nodes.values().stream()
                .map(node -> "127.0.0.1:" + node.gossipAddress().getPort())
                .toArray(String[]::new);
        return config.with("peer", peers);
    }

    public Node bootstrap(String region) {
        return bootstrap(config(region));
    }

    /** Starts a node and waits until it is ready. An empty node without peers founds a cluster. */
    public Node bootstrap(NodeConfig config) {
        return ready(start(foundIfFirst(config)));
    }

    /**
     * As {@link #bootstrap}, but the node also serves all nodes on its public port, like the first node of {@code dev}.
     */
    public Node bootstrapServingAll(String region) {
        NodeConfig config = foundIfFirst(config(region));
        return ready(taken(config, Node.start(withFixedPorts(config), regions)));
    }

    /** Founds a cluster if the node has neither peers nor a store. Returns its argument. */
    public static NodeConfig foundIfFirst(NodeConfig config) {
        if (config.peers().isEmpty() && !RocksNodeStore.exists(config.data())) {
            Node.initialize(config);
        }
        return config;
    }

    private static Node ready(Node node) {
        Awaitility.await().until(() -> node.view().notReady().isEmpty());
        return node;
    }

    public Node start(NodeConfig config) {
        return taken(config, Node.start(withFixedPorts(config)));
    }

    /** Replaces port 0, because a node releases its ports while it re-bootstraps, and any socket may take such a port. As on a real machine, a node keeps its gossip address when it restarts. */
    private NodeConfig withFixedPorts(NodeConfig config) {
        NodeConfig fixed = config;
        for (String port : List.of("http", "admin", "gossip", "redis")) {
            if (config.flags().contains("--" + port + "=127.0.0.1:0")) {
                fixed = fixed.with(
                        port, "127.0.0.1:" + (port.equals("gossip") ? gossipPort(config) : FreePorts.next()));
            }
        }
        return fixed;
    }

    private int gossipPort(NodeConfig config) {
        return gossipPorts.computeIfAbsent(config.data(), unused -> FreePorts.next());
    }

    private Node taken(NodeConfig config, Node node) {
        nodes.put(key(config.region(), config.name()), node);
        regions.add(config, node);
        return node;
    }

    public void stop(String region) {
        nodes.remove(region).close();
    }

    /** Copies the store of a stopped node for {@link #rollBack}. */
    public void saveDisk(String region) throws IOException {
        Path store = dir.resolve(region).resolve("db");
        try (Stream<Path> files = Files.walk(store)) {
            for (Path file : files.toList()) {
                Files.copy(file, dir.resolve(region + "-saved").resolve(store.relativize(file)));
            }
        }
    }

    /** Replaces the store of a stopped node with its saved copy, without the node's knowledge. */
    public void rollBack(String region) throws IOException {
        Path store = dir.resolve(region).resolve("db");
        Trees.remove(store);
        Files.move(dir.resolve(region + "-saved"), store);
    }

    public Node get(String region) {
        return nodes.get(region);
    }

    /** Submits a tap. The future completes when the tap is durable. */
    public static CompletableFuture<WriteResult> tap(Node node, String post, String user, boolean like) {
        return write(node, RegisterKey.like(post, user), like);
    }

    /** Makes any register present or absent, without validation. */
    public static CompletableFuture<WriteResult> write(Node node, RegisterKey key, boolean present) {
        CompletableFuture<WriteResult> response = new CompletableFuture<>();
        PendingWrite pending = PendingWrite.of(TapRequest.plain(key, present, TapRequest.Age.now()))
                .onCompletion(
                        Runnable::run,
                        (result, durability) -> response.complete(result),
                        reason -> response.completeExceptionally(new IllegalStateException(reason.getMessage())));
        SubmitResult accepted = node.writes().submit(pending);
        if (accepted != SubmitResult.ACCEPTED) {
            throw new AssertionError(accepted + " " + node.writes().rejection());
        }
        return response;
    }

    /** Submits likes of the users in this range, spread over a few posts, and returns when all are durable. */
    public static void likes(Node node, int from, int to) throws Exception {
        List<CompletableFuture<WriteResult>> responses = new ArrayList<>();
        for (int user = from; user < to; user++) {
            responses.add(tap(node, "p" + user % POSTS, "u" + user, true));
        }
        await(responses);
    }

    /** Returns the node's total count over the posts of {@link #likes}. */
    public static long total(Node node) {
        long total = 0;
        for (int post = 0; post < POSTS; post++) {
            total += count(node, "p" + post);
        }
        return total;
    }

    /** Waits until each of these nodes has the expected total. */
    public static void awaitTotals(long expected, Node... nodes) {
        for (Node node : nodes) {
            awaitAcrossRebootstrap()
                    .untilAsserted(() -> Assertions.assertThat(total(node)).isEqualTo(expected));
        }
    }

    public static void await(List<CompletableFuture<WriteResult>> responses) throws Exception {
        for (CompletableFuture<WriteResult> response : responses) {
            response.get();
        }
    }

    public static long count(Node node, String post) {
        return node.reads().counterEntries(Subject.post(post)).count();
    }

    /** Waits until all nodes have the same registers and counter entries, and have published them. */
    public void awaitConverged() {
        // Deriving a counter entry advances no version vector, so hasPublished cannot detect it.
        awaitAcrossRebootstrap()
                .during(Duration.ofMillis(100))
                .until(() -> isSame(node -> node.view().digests())
                        && nodes.values().stream().allMatch(TestCluster::hasPublished));
    }

    /** The digests include a commit before its sync, whereas views and reads include it only afterward. */
    private static boolean hasPublished(Node node) {
        return node.view().digests().stream()
                .allMatch(digest -> digest.vector()
                        .equals(node.view().shards().get(digest.shard()).applied()));
    }

    /** Waits until the function returns the same value for all nodes. */
    public void awaitSame(Function<Node, ?> something) {
        awaitAcrossRebootstrap().until(() -> isSame(something));
    }

    private boolean isSame(Function<Node, ?> something) {
        return nodes.values().stream().map(something).distinct().count() == 1;
    }

    /** A node that re-bootstraps exposes its old, closed components until the new ones have started. */
    private static ConditionFactory awaitAcrossRebootstrap() {
        return Awaitility.await().ignoreExceptionsMatching(e -> "the store is closed".equals(e.getMessage()));
    }

    @Override
    public void close() {
        // Closing in parallel would be faster, but an operator stops nodes one by one.
        nodes.values().forEach(Node::close);
    }

    /** Merges a node into another's cluster, as {@code likewise cluster join} does, and waits until it accepts writes. */
    public static void join(Node node, Node member) {
        ClusterId cluster = member.view().members().cluster();
        Awaitility.await()
                .ignoreExceptions()
                .untilAsserted(() -> node.retirements()
                        .join(cluster, false, false)
                        .toCompletableFuture()
                        .get());
        Awaitility.await()
                .ignoreExceptions()
                .until(() -> node.view().members().cluster().equals(cluster)
                        && node.writes().rejection().isEmpty());
    }

    /** Copies a backup into a directory, as {@code likewise backup} does. */
    public static Backup backUp(Node node, Path to) {
        Backups backups = node.backups();
        Backup backup = backups.begin().toCompletableFuture().join();
        try {
            PrivateFiles.createDirectories(to.resolve("db"));
            for (Backups.BackupFile file : backup.files()) {
                try (FileChannel out = PrivateFiles.open(to.resolve(file.name()))) {
                    while (out.position() < file.bytes()) {
                        out.write(ByteBuffer.wrap(backups.read(backup.id(), file.name(), out.position())
                                .toCompletableFuture()
                                .join()));
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        finish(backups, backup, Optional.empty());
        return backup;
    }

    /** Begins a backup, and reports that its destination has failed. */
    public static void failBackup(Node node, String reason) {
        finish(node.backups(), node.backups().begin().toCompletableFuture().join(), Optional.of(reason));
    }

    private static void finish(Backups backups, Backup backup, Optional<String> failure) {
        backups.finish(backup.id(), backup.clusterId(), backup.at(), failure)
                .toCompletableFuture()
                .join();
    }
}
