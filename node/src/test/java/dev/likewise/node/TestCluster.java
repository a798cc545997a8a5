package dev.likewise.node;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node.LocalRegions;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps.Accepted;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Some nodes in this process, on free ports and real disks. */
public final class TestCluster implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int POSTS = 5;

    private final Path dir;
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final LocalRegions regions = new LocalRegions();

    public TestCluster(Path dir) {
        this.dir = dir;
    }

    /** The settings of a region's node: free ports, quick links, all nodes that run as peers, backups beside the data. */
    public NodeConfig config(String region) {
        return config(region, region + "-1");
    }

    /** The first node of a region is known by the region here, further ones by their names. */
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
                .with("backup-dir", dir.toString())
                .with("shards", "4")
                .with("writers", "2")
                .with("block-cache-bytes", "8MiB")
                .with("register-filter-bytes", "1MiB")
                .with("write-buffer-bytes", "8MiB")
                .with("heartbeat", "100ms")
                .with("link-timeout", "2s")
                .with("redial-min", "20ms")
                .with("redial-max", "200ms")
                .with("relay-grace", "300ms")
                .with("drain-notice", "0ms")
                .with("stop-ship-timeout", "10s");
        String[] peers = nodes.values().stream()
                .map(node -> "127.0.0.1:" + node.gossipAddress().getPort())
                .toArray(String[]::new);
        return config.with("peer", peers);
    }

    /** Starts a region's node as one of the first. */
    public Node found(String region) {
        return start(config(region).with("found", "true"));
    }

    /** As {@link #found}, and it serves all nodes under its public port, as the first one of {@code dev}. */
    public Node foundForAll(String region) {
        NodeConfig config = config(region).with("found", "true");
        return taken(config, Node.start(config, regions));
    }

    public Node start(NodeConfig config) {
        return taken(config, Node.start(config));
    }

    private Node taken(NodeConfig config, Node node) {
        nodes.put(key(config.region(), config.settings().node().name()), node);
        regions.add(config, node);
        if (config.found()) {
            // One of the first looks first whether a peer has anything.
            Awaitility.await().atMost(LIMIT).until(() -> node.view().notReady().isEmpty());
        }
        return node;
    }

    public void stop(String region) {
        nodes.remove(region).close();
    }

    public Node get(String region) {
        return nodes.get(region);
    }

    /** Taps; the answer comes when the tap is durable. */
    public static CompletableFuture<TapResult> tap(Node node, String post, String user, boolean like) {
        CompletableFuture<TapResult> answer = new CompletableFuture<>();
        PendingTap pending =
                new PendingTap(TapRequest.plain(RegisterKey.like(post, user), like, TapRequest.Age.now())) {
                    @Override
                    public Executor executor() {
                        return Runnable::run;
                    }

                    @Override
                    public void complete(TapResult result, Durability durability) {
                        answer.complete(result);
                    }

                    @Override
                    public void fail(String reason) {
                        answer.completeExceptionally(new IllegalStateException(reason));
                    }
                };
        Accepted accepted = node.taps().submit(pending);
        if (accepted != Accepted.TAKEN) {
            throw new AssertionError(accepted + " " + node.taps().refusal());
        }
        return answer;
    }

    /** Likes of the users so numbered, spread over a few posts; all of them durable on return. */
    public static void likes(Node node, int from, int to) throws Exception {
        List<CompletableFuture<TapResult>> answers = new ArrayList<>();
        for (int user = from; user < to; user++) {
            answers.add(tap(node, "p" + user % POSTS, "u" + user, true));
        }
        await(answers);
    }

    /** What {@link #likes} come to, as a node counts them. */
    public static long total(Node node) {
        long total = 0;
        for (int post = 0; post < POSTS; post++) {
            total += count(node, "p" + post);
        }
        return total;
    }

    /** Waits until each of these nodes counts so many. */
    public static void awaitTotals(long expected, Node... nodes) {
        for (Node node : nodes) {
            acrossStartOver()
                    .untilAsserted(() -> Assertions.assertThat(total(node)).isEqualTo(expected));
        }
    }

    public static void await(List<CompletableFuture<TapResult>> answers) throws Exception {
        for (CompletableFuture<TapResult> answer : answers) {
            answer.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    public static long count(Node node, String post) {
        return node.reads().columns(Subject.post(post)).count();
    }

    /** Waits until all nodes have the same registers and columns, and have had the time to publish them. */
    public void awaitConverged() {
        // The digests include a commit before its sync, and reads include it only afterwards.
        acrossStartOver()
                .during(Duration.ofMillis(100))
                .until(() -> isSame(node -> node.view().digests()));
    }

    /** Waits until something is the same of all nodes. */
    public void awaitSame(Function<Node, ?> something) {
        acrossStartOver().until(() -> isSame(something));
    }

    private boolean isSame(Function<Node, ?> something) {
        return nodes.values().stream().map(something).distinct().count() == 1;
    }

    /** A node that starts over gives out its old, closed parts until the new ones have started. */
    private static ConditionFactory acrossStartOver() {
        return Awaitility.await()
                .atMost(LIMIT)
                .ignoreExceptionsMatching(e -> "the store is closed".equals(e.getMessage()));
    }

    @Override
    public void close() {
        // All at once would be quicker, one by one is what a person does.
        nodes.values().forEach(Node::close);
    }
}
