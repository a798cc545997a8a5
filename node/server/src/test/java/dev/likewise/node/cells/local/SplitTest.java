package dev.likewise.node.cells.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.BackdatedWrites.NotWrittenException;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.store.Tampering;
import dev.likewise.replication.cells.SplitProgress;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.testkit.Slow;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Splits cells of real nodes. Each node is named after its region and its cell, such as {@code eu-a}. */
@Slow
class SplitTest {
    private static final int USERS = 6_000;
    private static final List<String> URLS = List.of("http://127.0.0.1:1");
    private static final RegisterKey WORDS =
            new RegisterKey(Subject.comments("quiet"), "01900000-0000-7000-8000-000000000000");

    @TempDir
    Path dir;

    private TestCluster cluster;
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    /** The acknowledged likes. */
    private final Set<RegisterKey> liked = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void open() {
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(20));
    }

    private NodeConfig config(String name) {
        String[] parts = name.split("-");
        return cluster.config(parts[0], name).with("cell", parts[1]).with("drain-timeout", "200ms");
    }

    private Node start(String name) {
        NodeConfig config = config(name);
        Node node = cluster.bootstrap(config);
        await().until(() -> node.view().notReady().isEmpty());
        nodes.put(name, node);
        return node;
    }

    private void stop(String name) {
        nodes.remove(name);
        cluster.stop(name);
    }

    /** Starts cell a with its first map, and then the other nodes. */
    private void begin(String... names) {
        Node first = start(names[0]);
        first.cell().mergeMap(TestCells.firstMap(first.view().self(), "a"));
        Stream.of(names).skip(1).forEach(this::start);
    }

    private void like(String name, String post, int from, int to) throws InterruptedException {
        Node node = nodes.get(name);
        List<RegisterKey> keys = IntStream.range(from, to)
                .mapToObj(user -> RegisterKey.like(post, "u" + user))
                .filter(node.cell().range()::contains)
                .toList();
        HybridTimestamp now = HybridTimestamp.ofMicros(1_000 * System.currentTimeMillis());
        BackdatedWrites.write(
                node.writes(),
                keys.stream().map(key -> new BackdatedWrite(key, 1, now)).toList());
        liked.addAll(keys);
    }

    private long expected(String post, UserRange range) {
        return liked.stream()
                .filter(key -> key.subject().id().equals(post) && range.contains(key))
                .count();
    }

    private void awaitCounts(String post) {
        await().untilAsserted(() -> nodes.forEach((name, node) -> assertThat(TestCluster.count(node, post))
                .as(name)
                .isEqualTo(expected(post, node.cell().range()))));
    }

    private SplitProgress requestSplit(String name, String into) {
        return nodes.get(name).splits().split(into, URLS).toCompletableFuture().join();
    }

    /** Retries until the new nodes are known to have completed their initial sync. */
    private void split(String name, String into) {
        await().ignoreExceptions().until(() -> requestSplit(name, into) != null);
    }

    private void awaitStep(String name, String step) {
        await().untilAsserted(() ->
                assertThat(nodes.get(name).splits().progress().step()).isEqualTo(step));
    }

    private void awaitWaitsFor(String name, String words) {
        await().untilAsserted(
                        () -> assertThat(nodes.get(name).splits().progress().waitsFor())
                                .anyMatch(sentence -> sentence.contains(words)));
    }

    private static CellState state(Node node) {
        return node.view().members().cell();
    }

    /** Waits until all nodes know each other and the map. */
    private void awaitJoined() {
        cluster.awaitSame(node -> node.view().members());
        cluster.awaitConverged();
    }

    private static List<KeyedRegister> registers(Node node) {
        return IntStream.range(0, node.view().placement().shards())
                .mapToObj(shard -> node.registersOf(shard, Optional.empty(), Integer.MAX_VALUE / 2))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Waits for the split to finish. Each node must then form a healthy cluster with exactly the other nodes of its
     * cell.
     */
    private void awaitSplitFinished(String... posts) {
        await().untilAsserted(() -> nodes.forEach((name, node) -> {
            assertThat(state(node).counted())
                    .as("%s: %s", name, node.splits().progress())
                    .isNotEqualTo(UserRange.ALL)
                    .isEqualTo(node.cell().map().rangeOf(node.cell().name()));
        }));
        Stream.of(posts).forEach(this::awaitCounts);
        nodes.forEach((name, node) -> {
            List<Node> half = nodes.values().stream()
                    .filter(other -> other.cell().name().equals(node.cell().name()))
                    .toList();
            assertThat(node.view().members().active())
                    .containsExactlyInAnyOrderElementsOf(
                            half.stream().map(other -> other.view().self()).toList());
            await().untilAsserted(() -> {
                assertThat(node.view().digests()).isEqualTo(half.get(0).view().digests());
                assertThat(node.view().peers()).hasSize(half.size() - 1).allMatch(PeerStatus::isUp);
            });
            assertThat(registers(node)).allMatch(one -> node.cell().range().contains(one.key()));
            String audit =
                    node.audits().start(new Audits.Request(List.of(), false)).id();
            await().until(() -> node.audits().find(audit).orElseThrow().state() != AuditReport.AuditState.RUNNING);
            AuditReport report = node.audits().find(audit).orElseThrow();
            assertThat(report.isClean()).as("%s: %s", name, report.drift()).isTrue();
        });
    }

    @Test
    void countsStayCorrectDuringSplitWithTapsAndRestarts() throws Exception {
        begin("eu-a", "us-a", "eu-b", "us-b");
        like("eu-a", "quiet", 0, USERS / 3);
        like("us-a", "quiet", USERS / 3, 2 * USERS / 3);
        like("us-b", "quiet", 2 * USERS / 3, USERS);
        BackdatedWrites.change(
                nodes.get("us-a").writes(),
                Map.of(
                        WORDS,
                        new Comment(Comment.CommentStatus.VISIBLE, "u1", "words", "", 0)
                                .add(Comment.timeIn(WORDS.element()))));
        BackdatedWrites.write(
                nodes.get("us-a").writes(),
                List.of(new BackdatedWrite(RegisterKey.base("old"), 70, HybridTimestamp.ofMicros(1))));
        cluster.awaitConverged();
        Set<ReplicaId> replicas = nodes.get("eu-a").view().members().active();
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Void> traffic =
                CompletableFuture.runAsync(() -> tapAndRead(over), task -> new Thread(task).start());

        try {
            stop("us-a");
            split("eu-a", "b");
            awaitWaitsFor("eu-b", "us/us-a");
            stop("us-b");
            start("us-a");
            start("us-b");
            await().until(() -> state(nodes.get("us-b")).isElsewhere("a"));
            // Its peer setting now lists nodes of the other half.
            stop("us-b");
            start("us-b");
            await().until(() ->
                    nodes.values().stream().noneMatch(node -> node.cell().isSplitting()));
        } finally {
            over.set(true);
        }

        traffic.get();
        awaitSplitFinished("quiet", "busy");
        assertThat(nodes.values()).map(node -> node.view().self()).containsExactlyInAnyOrderElementsOf(replicas);
        assertThat(expected("busy", nodes.get("eu-b").cell().range())).isPositive();
        assertThat(TestCluster.count(nodes.get("eu-b"), "old"))
                .as("a base count moves with its post")
                .isEqualTo(70);
        assertThat(TestCluster.count(nodes.get("eu-a"), "old")).isZero();
        assertThat(registers(nodes.get("eu-a"))).anyMatch(one -> one.key().equals(WORDS));

        stop("us-b");
        assertThatThrownBy(() -> cluster.start(config("us-b").with("cell", "a")))
                .hasMessageContaining("cell: a (expected: b)");
    }

    @Test
    void largePostsAreCountedBeforeTheSplitBegins() throws Exception {
        begin("eu-a");
        like("eu-a", "large", 0, USERS / 2);
        assertThat(nodes.get("eu-a").cell().registerCounts()).isEmpty();
        Stream.of("eu-b", "eu-b-2").forEach(this::start);
        awaitJoined();
        // The absent member keeps the split from ending.
        stop("eu-b-2");
        List<LocalCell> cells = nodes.values().stream().map(Node::cell).toList();
        List<RegisterCounts> prepared =
                cells.stream().map(cell -> cell.registerCounts().orElseThrow()).toList();
        await().until(() -> prepared.stream().allMatch(half -> half.entriesInMemory(Subject.post("large")) != null));
        like("eu-b", "large", USERS / 2, USERS);
        awaitCounts("large");

        split("eu-a", "b");
        awaitStep("eu-b", "handing-over");

        assertThat(cells).map(cell -> cell.registerCounts().orElseThrow()).isEqualTo(prepared);
        awaitCounts("large");
        start("eu-b-2");
        awaitSplitFinished("large");
        assertThat(cells).allMatch(cell -> cell.registerCounts().isEmpty());
    }

    /** Uses the nodes in eu, which do not restart. */
    private void tapAndRead(AtomicBoolean over) {
        for (int user = 0; !over.get(); user++) {
            for (String name : List.of("eu-a", "eu-b")) {
                LocalCell cell = nodes.get(name).cell();
                UserRange range = cell.range();
                cell.reads(range).ifPresent(reads -> {
                    long count = reads.counterEntries(Subject.post("quiet")).count();
                    if (range.equals(cell.range())) {
                        assertThat(count).as(name).isEqualTo(expected("quiet", range));
                    }
                });
                try {
                    like(name, "busy", user, user + 1);
                } catch (NotWrittenException rejected) {
                    // The range has just changed, and the other half now owns this user.
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
            }
        }
    }

    private void partitionRegions(boolean partitioned) {
        for (String name : List.of("eu-a", "eu-b")) {
            if (partitioned) {
                nodes.get(name).faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);
            } else {
                nodes.get(name).faults().orElseThrow().healLink("us");
            }
        }
    }

    @Test
    void partitionedRegionDelaysTheSplitAndLosesNoTap() throws Exception {
        begin("eu-a", "us-a", "eu-b", "us-b");
        assertThatThrownBy(() -> requestSplit("eu-a", "a")).hasMessageContaining("cell a has users already");
        awaitJoined();
        like("eu-a", "p", 400, 420);
        partitionRegions(true);

        split("eu-a", "b");
        awaitWaitsFor("eu-b", "us/us-a");
        assertThat(requestSplit("eu-a", "b").step()).isEqualTo("handing-over");
        assertThatThrownBy(() -> requestSplit("eu-a", "c")).hasMessageContaining("the cell is splitting into b");
        assertThat(nodes.get("us-a").cell().range()).isEqualTo(UserRange.ALL);
        like("us-a", "p", 0, 200);
        like("eu-a", "p", 200, 400);
        like("eu-b", "p", 200, 400);
        assertThat(state(nodes.get("eu-a")).isElsewhere("b")).isFalse();
        partitionRegions(false);

        awaitSplitFinished("p");
        assertThat(liked).hasSize(420);
        for (String name : List.of("eu-a", "eu-b")) {
            URI export = URI.create(
                    "http://127.0.0.1:" + nodes.get(name).httpAddress().getPort() + "/v1/export?cell="
                            + nodes.get(name).cell().name());
            try (InputStream in = export.toURL().openStream()) {
                assertThat(new String(in.readAllBytes(), UTF_8))
                        .contains("\"liked\":true")
                        .doesNotContain("\"liked\":false");
            }
        }
    }

    @Test
    void oneOfTwoConcurrentSplitsWinsOnceTheOtherCellIsRetired() throws Exception {
        begin("eu-a", "eu-c", "eu-b");
        like("eu-a", "p", 0, 200);
        await().untilAsserted(() ->
                assertThatThrownBy(() -> requestSplit("eu-a", "b")).hasMessageContaining("is in cell c"));
        // Each operator's request went to a node that knew of only one of the new cells.
        CellMap map = nodes.get("eu-a").cell().map();
        nodes.get("eu-b").cell().mergeMap(map.propose("b", UserRange.ALL.middle(), URLS));
        nodes.get("eu-c").cell().mergeMap(map.propose("c", UserRange.ALL.middle(), URLS));
        awaitWaitsFor("eu-a", "is in cell b, which is neither half");

        ReplicaId loser = nodes.get("eu-b").view().self();
        stop("eu-b");
        nodes.get("eu-a").retirements().retire(loser);

        awaitSplitFinished("p");
    }

    @Test
    void unreadableRegisterIsRepairedBeforeTheOtherHalfDropsItsCopy() throws Exception {
        begin("eu-a", "eu-b");
        like("eu-a", "p", 0, 50);
        cluster.awaitConverged();
        garbleMovingLike("eu-b");

        split("eu-a", "b");

        awaitSplitEnded();
        awaitCounts("p");
    }

    @Test
    void countIsRepairedAfterTheOnlyCopyOfAMovedRegisterWasUnreadable() throws Exception {
        begin("eu-a");
        like("eu-a", "p", 0, 50);
        liked.remove(garbleMovingLike("eu-a"));
        start("eu-b");

        split("eu-a", "b");
        awaitSplitEnded();

        awaitCounts("p");
    }

    /** Restarts a node with one unreadable like of a user in the upper half, and returns its key. */
    private RegisterKey garbleMovingLike(String name) throws Exception {
        RegisterKey key = liked.stream()
                .filter(UserRange.ALL.halfWith(UserRange.ALL.middle())::contains)
                .findFirst()
                .orElseThrow();
        int shard = nodes.get(name).view().placement().shardOf(key);
        stop(name);
        Tampering.garbleRegister(config(name).data(), shard, key);
        start(name);
        return key;
    }

    private void awaitSplitEnded() {
        await().until(() ->
                nodes.values().stream().noneMatch(node -> state(node).counted().isAll()));
    }

    @Test
    void cellCanSplitTwiceAfterAnAbort() throws Exception {
        begin("eu-a", "eu-b", "eu-b-2");
        like("eu-a", "p", 0, 200);
        awaitJoined();
        ReplicaId lost = nodes.get("eu-b-2").view().self();
        stop("eu-b-2");
        split("eu-a", "b");
        awaitWaitsFor("eu-b", lost.toString());
        like("eu-b", "p", 200, 400);

        nodes.get("eu-b").splits().abort().toCompletableFuture().join();
        awaitStep("eu-a", "aborting");
        awaitWaitsFor("eu-a", lost.toString());
        assertThat(nodes.get("eu-a").cell().isSplitting()).isTrue();
        nodes.get("eu-a").retirements().retire(lost);
        awaitStep("eu-a", "none");
        awaitStep("eu-b", "none");
        assertThat(nodes.get("eu-a").cell().range()).isEqualTo(UserRange.ALL);
        assertThat(nodes.get("eu-a").cell().map().entry("b"))
                .as("announced, split and aborted; gateways no longer connect to it")
                .hasValueSatisfying(entry -> assertThat(entry.urls()).isEmpty());
        awaitCounts("p");

        split("eu-a", "b");
        awaitSplitFinished("p");

        // A new node joins whichever half it connects to.
        assertThatThrownBy(() -> requestSplit("eu-b", "c")).hasMessageContaining("cell c has no node in eu");
        Node third = cluster.start(config("eu-c")
                .with("peer", "127.0.0.1:" + nodes.get("eu-b").gossipAddress().getPort()));
        nodes.put("eu-c", third);
        split("eu-b", "c");
        await().until(() -> !third.cell().map().rangeOf("c").isEmpty());
        awaitSplitFinished("p");
        assertThat(state(third).counted()).isEqualTo(new UserRange(UserRange.POSITIONS / 4 * 3, UserRange.POSITIONS));
    }

    @Test
    void halfKeepsLikesWhileOtherHasNoMemberAndRebootstrappedNodeHandsOverItsTaps() throws Exception {
        begin("eu-a", "eu-b");
        like("eu-a", "p", 0, 200);
        awaitCounts("p");
        assertThatThrownBy(() ->
                        nodes.get("eu-a").splits().abort().toCompletableFuture().join())
                .hasMessageContaining("no split is running");
        Node b = nodes.get("eu-b");
        ReplicaId first = b.view().self();
        b.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
        like("eu-b", "p", 200, 400);
        stop("eu-b");
        TestCells.proposeSplit(nodes.get("eu-a"), "b");
        nodes.get("eu-a").retirements().retire(first);
        awaitWaitsFor("eu-a", "cell b has no member");

        start("eu-b");

        awaitSplitFinished("p");
        assertThat(nodes.get("eu-b").view().self()).isNotEqualTo(first);
    }
}
