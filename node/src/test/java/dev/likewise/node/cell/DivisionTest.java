package dev.likewise.node.cell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.DatedTaps.NotWrittenException;
import dev.likewise.node.api.Divisions.Progress;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.store.Tampering;
import dev.likewise.replication.replica.Input.Dated;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes divide. A node's name is its region, a dash, and its cell. */
@Slow
class DivisionTest {
    private static final int USERS = 6_000;
    private static final List<String> URLS = List.of("http://127.0.0.1:1");
    private static final LinkFault CUT = new LinkFault(LinkFault.Direction.BOTH, true, 0, 0, 0, 0, 0);
    private static final RegisterKey WORDS =
            new RegisterKey(Subject.comments("quiet"), "01900000-0000-7000-8000-000000000000");

    @TempDir
    Path dir;

    private TestCluster cluster;
    private final Map<String, Node> nodes = new ConcurrentHashMap<>();
    /** The answered likes. */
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
        return cluster.config(parts[0], name).with("cell", parts[1]).with("stop-ship-timeout", "100ms");
    }

    private Node start(String name) {
        NodeConfig config = config(name);
        Node node = cluster.start(nodes.isEmpty() ? config.with("found", "true") : config);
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
        start(names[0]).cell().learn(CellMap.even(Map.of("a", URLS)));
        Stream.of(names).skip(1).forEach(this::start);
    }

    private void like(String name, String post, int from, int to) throws InterruptedException {
        Node node = nodes.get(name);
        List<RegisterKey> keys = IntStream.range(from, to)
                .mapToObj(user -> RegisterKey.like(post, "u" + user))
                .filter(node.cell().range()::has)
                .toList();
        HybridTimestamp now = HybridTimestamp.ofMicros(1_000 * System.currentTimeMillis());
        DatedTaps.write(
                node.taps(), keys.stream().map(key -> new Dated(key, 1, now)).toList());
        liked.addAll(keys);
    }

    private long expected(String post, UserRange range) {
        return liked.stream()
                .filter(key -> key.subject().id().equals(post) && range.has(key))
                .count();
    }

    private void awaitCounts(String post) {
        await().untilAsserted(() -> nodes.forEach((name, node) -> assertThat(TestCluster.count(node, post))
                .as(name)
                .isEqualTo(expected(post, node.cell().range()))));
    }

    private Progress order(String name, String into) {
        return nodes.get(name)
                .divisions()
                .divide(into, URLS)
                .toCompletableFuture()
                .join();
    }

    /** Asks again while the new nodes are not known to have joined. */
    private void divide(String name, String into) {
        await().ignoreExceptions().until(() -> order(name, into) != null);
    }

    private void awaitStep(String name, String step) {
        await().untilAsserted(() ->
                assertThat(nodes.get(name).divisions().progress().step()).isEqualTo(step));
    }

    private void awaitWaitsFor(String name, String words) {
        await().untilAsserted(
                        () -> assertThat(nodes.get(name).divisions().progress().waitsFor())
                                .anyMatch(sentence -> sentence.contains(words)));
    }

    private static List<KeyedRegister> registers(Node node) {
        return IntStream.range(0, node.view().placement().shards())
                .mapToObj(shard -> node.reads().registersOf(shard, Optional.empty(), Integer.MAX_VALUE / 2))
                .flatMap(List::stream)
                .toList();
    }

    /** Waits for the end. Then each node must be a sound cluster with the other nodes of its cell, and no others. */
    private void awaitApart(String... posts) {
        await().untilAsserted(() -> nodes.forEach((name, node) -> {
            assertThat(node.cell().held())
                    .as("%s: %s", name, node.divisions().progress())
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
            assertThat(registers(node))
                    .filteredOn(one -> !node.cell().range().has(one.key()))
                    .allMatch(one -> !one.stored().register().present()
                            && one.stored().register().credits().isEmpty());
            String audit =
                    node.audits().start(new Audits.Request(List.of(), false)).id();
            await().until(() -> node.audits().find(audit).orElseThrow().state() != AuditReport.State.RUNNING);
            AuditReport report = node.audits().find(audit).orElseThrow();
            assertThat(report.isClean()).as("%s: %s", name, report.drift()).isTrue();
        });
    }

    @Test
    void aCellDividesUnderTapsAndRestartsAndNoCountIsEverWrong() throws Exception {
        begin("eu-a", "us-a", "eu-b", "us-b");
        like("eu-a", "quiet", 0, USERS / 3);
        like("us-a", "quiet", USERS / 3, 2 * USERS / 3);
        like("us-b", "quiet", 2 * USERS / 3, USERS);
        DatedTaps.change(
                nodes.get("us-a").taps(),
                Map.of(
                        WORDS,
                        new Comment(Comment.Status.VISIBLE, "u1", "words", "", 0).add(Comment.timeIn(WORDS.member()))));
        DatedTaps.write(
                nodes.get("us-a").taps(), List.of(new Dated(RegisterKey.base("old"), 70, HybridTimestamp.ofMicros(1))));
        cluster.awaitConverged();
        Set<ReplicaId> replicas = nodes.get("eu-a").view().members().active();
        AtomicBoolean over = new AtomicBoolean();
        CompletableFuture<Void> traffic =
                CompletableFuture.runAsync(() -> tapAndRead(over), task -> new Thread(task).start());

        try {
            stop("us-a");
            divide("eu-a", "b");
            awaitWaitsFor("eu-b", "us/us-a");
            stop("us-b");
            start("us-a");
            start("us-b");
            await().until(() -> nodes.get("us-b").view().members().hasLeft("a"));
            // Its setting peer now names nodes of the other half.
            stop("us-b");
            start("us-b");
            await().until(() ->
                    nodes.values().stream().noneMatch(node -> node.cell().isDividing()));
        } finally {
            over.set(true);
        }

        traffic.get(90, TimeUnit.SECONDS);
        awaitApart("quiet", "busy");
        assertThat(nodes.values()).map(node -> node.view().self()).containsExactlyInAnyOrderElementsOf(replicas);
        assertThat(expected("busy", nodes.get("eu-b").cell().range())).isPositive();
        assertThat(TestCluster.count(nodes.get("eu-a"), "old")).isEqualTo(70);
        assertThat(TestCluster.count(nodes.get("eu-b"), "old")).isZero();
        assertThat(registers(nodes.get("eu-b")))
                .filteredOn(one -> one.key().equals(WORDS))
                .map(one -> one.stored().register().body())
                .containsExactly(Body.ERASED);

        stop("us-b");
        assertThatThrownBy(() -> cluster.start(config("us-b").with("cell", "a")))
                .hasMessageContaining("cell: a (expected: b)");
    }

    /** Uses the nodes in eu, which do not restart. */
    private void tapAndRead(AtomicBoolean over) {
        for (int user = 0; !over.get(); user++) {
            for (String name : List.of("eu-a", "eu-b")) {
                LocalCell cell = nodes.get(name).cell();
                UserRange range = cell.range();
                cell.reads(range).ifPresent(reads -> {
                    long count = reads.columns(Subject.post("quiet")).count();
                    if (range.equals(cell.range())) {
                        assertThat(count).as(name).isEqualTo(expected("quiet", range));
                    }
                });
                try {
                    like(name, "busy", user, user + 1);
                } catch (NotWrittenException refused) {
                    // The range has just changed. The other half takes this user.
                } catch (InterruptedException e) {
                    throw new AssertionError(e);
                }
            }
        }
    }

    private void cutRegions(boolean cut) {
        for (String name : List.of("eu-a", "eu-b")) {
            if (cut) {
                nodes.get(name).faults().orElseThrow().putLinkFault("us", CUT);
            } else {
                nodes.get(name).faults().orElseThrow().healLink("us");
            }
        }
    }

    @Test
    void aRegionThatIsAwayDelaysTheEndAndLosesNoTap() throws Exception {
        begin("eu-a", "us-a", "eu-b", "us-b");
        assertThatThrownBy(() -> order("eu-a", "a")).hasMessageContaining("cell a has users already");
        await().until(() -> registers(nodes.get("eu-a")).stream()
                        .filter(one -> one.key().subject().id().equals("notes"))
                        .count()
                == 2);
        like("eu-a", "p", 400, 420);
        cutRegions(true);

        divide("eu-a", "b");
        awaitWaitsFor("eu-b", "us/us-a");
        assertThat(order("eu-a", "b").step()).isEqualTo("handing-over");
        assertThatThrownBy(() -> order("eu-a", "c")).hasMessageContaining("the cell divides into b");
        assertThat(nodes.get("us-a").cell().range()).isEqualTo(UserRange.ALL);
        like("us-a", "p", 0, 200);
        like("eu-a", "p", 200, 400);
        like("eu-b", "p", 200, 400);
        assertThat(nodes.get("eu-a").view().members().hasLeft("b")).isFalse();
        cutRegions(false);

        awaitApart("p");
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
    void ofTwoDivisionsAtOnceOneWinsWhenTheOtherCellIsRetired() throws Exception {
        begin("eu-a", "eu-c", "eu-b");
        like("eu-a", "p", 0, 200);
        await().untilAsserted(() -> assertThatThrownBy(() -> order("eu-a", "b")).hasMessageContaining("is in cell c"));
        // Each operator has asked a node that knew only one of the new cells.
        CellMap map = nodes.get("eu-a").cell().map();
        nodes.get("eu-b").cell().change(map.with("b", UserRange.ALL.middle(), URLS));
        nodes.get("eu-c").cell().change(map.with("c", UserRange.ALL.middle(), URLS));
        awaitWaitsFor("eu-a", "is in cell b, which is neither half");

        ReplicaId loser = nodes.get("eu-b").view().self();
        stop("eu-b");
        nodes.get("eu-a").retirements().retire(loser);

        awaitApart("p");
    }

    @Test
    void splitCompletesDespiteAnUnreadableRegister() throws Exception {
        begin("eu-a", "eu-b");
        like("eu-a", "p", 0, 50);
        like("eu-a", "damaged", 0, 1);
        cluster.awaitConverged();
        RegisterKey key = RegisterKey.like("damaged", "u0");
        int shard = nodes.get("eu-b").view().placement().shardOf(key);
        stop("eu-b");
        Tampering.garbleEdge(config("eu-b").data(), shard, key);
        start("eu-b");

        divide("eu-a", "b");

        await().until(() ->
                nodes.values().stream().noneMatch(node -> node.cell().held().isAll()));
        awaitCounts("p");
    }

    @Test
    void aDivisionIsGivenUpAndThenDoneTwice() throws Exception {
        begin("eu-a", "eu-b", "eu-b-2");
        like("eu-a", "p", 0, 200);
        await().until(() -> registers(nodes.get("eu-a")).stream()
                        .filter(one -> one.key().subject().id().equals("notes"))
                        .count()
                == 2);
        ReplicaId lost = nodes.get("eu-b-2").view().self();
        stop("eu-b-2");
        divide("eu-a", "b");
        awaitWaitsFor("eu-b", lost.toString());
        like("eu-b", "p", 200, 400);

        nodes.get("eu-b").divisions().giveUp().toCompletableFuture().join();
        awaitStep("eu-a", "giving-up");
        awaitWaitsFor("eu-a", lost.toString());
        assertThat(nodes.get("eu-a").cell().isDividing()).isTrue();
        nodes.get("eu-a").retirements().retire(lost);
        awaitStep("eu-a", "none");
        awaitStep("eu-b", "none");
        assertThat(nodes.get("eu-a").cell().range()).isEqualTo(UserRange.ALL);
        assertThat(nodes.get("eu-a").cell().map().entry("b"))
                .as("announced, divided and given up; gateways dial it no more")
                .contains(new CellMap.Entry("b", 3, UserRange.POSITIONS, List.of()));
        awaitCounts("p");

        divide("eu-a", "b");
        awaitApart("p");

        // A new node goes with the half that it meets.
        assertThatThrownBy(() -> order("eu-b", "c")).hasMessageContaining("cell c has no node in eu");
        Node third = cluster.start(config("eu-c")
                .with("peer", "127.0.0.1:" + nodes.get("eu-b").gossipAddress().getPort()));
        nodes.put("eu-c", third);
        divide("eu-b", "c");
        await().until(() -> !third.cell().map().rangeOf("c").isEmpty());
        awaitApart("p");
        assertThat(third.cell().held()).isEqualTo(new UserRange(UserRange.POSITIONS / 4 * 3, UserRange.POSITIONS));
    }

    @Test
    void aHalfKeepsAllLikesWhileTheOtherHasNoMemberAndANodeThatStartsOverHandsItsTapsOver() throws Exception {
        begin("eu-a", "eu-b");
        like("eu-a", "p", 0, 200);
        awaitCounts("p");
        assertThatThrownBy(() -> nodes.get("eu-a")
                        .divisions()
                        .giveUp()
                        .toCompletableFuture()
                        .join())
                .hasMessageContaining("no division runs");
        Node b = nodes.get("eu-b");
        ReplicaId first = b.view().self();
        b.faults().orElseThrow().putLinkFault("eu", CUT);
        like("eu-b", "p", 200, 400);
        stop("eu-b");
        LocalCell a = nodes.get("eu-a").cell();
        a.change(a.map().with("b", UserRange.ALL.middle(), URLS));
        nodes.get("eu-a").retirements().retire(first);
        awaitWaitsFor("eu-a", "cell b has no member");

        start("eu-b");

        awaitApart("p");
        assertThat(nodes.get("eu-b").view().self()).isNotEqualTo(first);
    }
}
