package dev.likewise.node.feature.erasure;

import static dev.likewise.node.TestCluster.count;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.feature.erasure.Erasures.ErasureFindings;
import dev.likewise.node.feature.erasure.Erasures.ErasureState;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.testing.TestJson;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests erasure in three regions with the default periods for tombstones, logs and scrubs. The tests advance the clocks
 * to simulate days.
 */
@Slow
class ErasureAcrossRegionsTest {
    // These sort first and last, so the manifest has them as the bounds of table files.
    private static final String USER = "0-Zq7xKv93LmWp";
    private static final String POST = "zz-Hd4Rt82YbNc";

    /** Appears in every comment text that must be erased. */
    private static final String TEXT = "Wq3nB8sVx1Ko";

    private static final Erasure OF_USER = new Erasure(Erasure.Kind.USER, USER);
    private static final Erasure OF_POST = new Erasure(Erasure.Kind.POST, POST);
    private static final List<Erasure> BOTH = List.of(OF_USER, OF_POST);
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path dir;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<Node> nodes = new ArrayList<>();
    private Duration clocksAhead = Duration.ZERO;
    private TestCluster cluster;
    private Node us;
    private Node eu;
    private Node ap;

    @BeforeEach
    void start() {
        cluster = new TestCluster(dir);
        us = bootstrap("us");
        eu = bootstrap("eu");
        ap = bootstrap("ap");
        eventually(() ->
                nodes.forEach(node -> assertThat(node.view().members().active()).hasSize(3)));
    }

    private Node bootstrap(String region) {
        Node node = cluster.bootstrap(
                cluster.config(region).with("anti-entropy-interval", "1s").with("purge-interval", "100ms"));
        nodes.add(node);
        return node;
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void idsAreErasedFromAllNodesIncludingOnePartitionedForADay() throws Exception {
        for (Node node : nodes) {
            send(node, "POST", "/v1/posts/p" + nodes.indexOf(node) + "/likes", USER, "");
            send(node, "POST", "/v1/posts/" + POST + "/likes", "u" + nodes.indexOf(node), "");
        }
        send(eu, "POST", "/v1/posts/p1/likes", "stays", "");
        send(eu, "PUT", "/v1/me/settings", USER, "{\"hide_counts\":true}");
        send(eu, "PUT", "/v1/posts/p2/settings", "any", "{\"author\":\"" + USER + "\",\"hide_count\":false}");
        send(eu, "PUT", "/v1/posts/" + POST + "/settings", "any", "{\"author\":\"ann\",\"hide_count\":true}");
        BackdatedWrites.write(
                eu.writes(), List.of(new BackdatedWrite(RegisterKey.base(POST), 500, HybridTimestamp.ofMicros(1))));
        RegisterKey adoption = new RegisterKey(new Subject(Relation.ADOPTED_BY, USER), "mark");
        BackdatedWrites.write(eu.writes(), List.of(new BackdatedWrite(adoption, 1, HybridTimestamp.ofMicros(1))));
        RegisterKey own = comment(us, Subject.comments("p1"), USER, TEXT, "");
        RegisterKey other = comment(eu, Subject.comments("p1"), "stays", "hello", "");
        Subject thread = Subject.replies("p1", other.element());
        RegisterKey reply = comment(ap, thread, USER, TEXT, "");
        RegisterKey response = comment(eu, thread, "stays", "well said", reply.element());
        RegisterKey underPost = comment(eu, Subject.comments(POST), "u1", TEXT, "");
        RegisterKey replyUnderPost = comment(us, Subject.replies(POST, underPost.element()), "u2", TEXT, "");
        List<RegisterKey> rows = new ArrayList<>(rowsAround(own, other, replyUnderPost));
        for (RegisterKey row : rows) {
            BackdatedWrites.change(eu.writes(), Map.of(row, CountingRule.put(0, Body.of(0, Ids.utf8(TEXT)))));
        }
        cluster.awaitConverged();
        // A backup flushes, so the names are in table files too.
        for (Node node : nodes) {
            backUp(node, "old");
        }
        isolateAp(true);
        send(ap, "POST", "/v1/posts/before/likes", USER, "");

        assertThat(us.erasures().status(BOTH).toCompletableFuture().get().erasures())
                .extracting(Erasures.Progress::comments)
                .containsExactly(2L, 1L);
        long stated = us.erasures().erase(BOTH).toCompletableFuture().get().goneWithinMs();

        assertThat(stated).isEqualTo(Duration.ofDays(16).toMillis());
        eventually(() -> assertThat(List.of(count(eu, "p0"), count(eu, "p1"), count(eu, "p2"), count(eu, POST)))
                .containsExactly(0L, 1L, 0L, 0L));
        eventually(() -> assertThat(commentsAt(eu, own, reply)).containsOnly(Comment.DELETED));
        eventually(() -> assertThat(eu.reads().registers(List.of(underPost, replyUnderPost)))
                .noneMatch(stored -> stored.register().present()));
        moveClocks(DAY);
        eventually(() -> send(ap, "POST", "/v1/posts/meanwhile/likes", USER, ""));
        send(ap, "POST", "/v1/posts/" + POST + "/likes", "u9", "");
        RegisterKey late = comment(ap, Subject.comments("p2"), USER, TEXT, "");
        RegisterKey lateResponse = comment(ap, thread, "stays", "well said", reply.element());
        RegisterKey lateReply = comment(ap, replyUnderPost.subject(), "u9", TEXT, "");
        BackdatedWrites.change(ap.writes(), Map.of(own, new Comment(CommentStatus.VISIBLE, USER, TEXT + "!").edit()));
        rows.addAll(List.of(underPost, replyUnderPost, lateReply));
        eventually(() -> assertThat(us.view().freshness().behind()).containsExactly("ap"));
        assertThat(states(us)).containsOnly(ErasureState.OPEN);

        isolateAp(false);

        awaitStates(ErasureState.REMOVED);
        for (Node node : nodes) {
            eventually(() -> assertThat(
                            Stream.of("before", "meanwhile", "p2", POST).map(post -> count(node, post)))
                    .containsOnly(0L));
            assertThat(node.reads().rowsOf(USER, Relation.LIKE, Optional.empty(), 10))
                    .isEmpty();
            assertThat(feed(node).body()).contains(USER, POST);
            eventually(() -> {
                assertThat(node.reads().registers(rows))
                        .noneMatch(stored -> stored.register().present());
                assertThat(commentsAt(node, own, reply, late)).containsOnly(Comment.DELETED);
                assertThat(commentsAt(node, response, lateResponse))
                        .containsOnly(new Comment(CommentStatus.VISIBLE, "stays", "well said", reply.element(), 0));
                assertThat(node.reads().counterEntries(own.subject()).count(CommentStatus.VISIBLE.kind()))
                        .isOne();
            });
            assertThat(commentsAt(node, other)).containsExactly(new Comment(CommentStatus.VISIBLE, "stays", "hello"));
        }
        assertThat(filesWithAName(dir.resolve("us"))).isNotEmpty();

        // The erasure completed on day 1. Tombstones are settled a day later, and that delta is retained for a week.
        moveClocks(DAY.multipliedBy(2).plusMinutes(10));
        eventually(() -> nodes.forEach(node -> assertThat(node.reads()
                        .registers(List.of(
                                RegisterKey.like("meanwhile", USER),
                                RegisterKey.like("p1", USER),
                                RegisterKey.like(POST, "u9"),
                                underPost,
                                lateReply,
                                OF_USER.requestKey(),
                                OF_POST.requestKey())))
                .allMatch(stored -> stored.isNone())));
        cluster.awaitConverged();
        // The first scrub of eu cannot write its marker file.
        Path obstacle = Files.createDirectory(dir.resolve("eu/scrubbed.new"));
        moveClocks(DAY.multipliedBy(9).plusMinutes(20));
        for (Node node : nodes) {
            eventually(() -> assertThat(feed(node).statusCode()).isEqualTo(410));
        }
        eventually(() -> assertThat(List.of(dir.resolve("us/scrubbed"), dir.resolve("ap/scrubbed")))
                .allMatch(Files::exists));
        eventually(() -> assertThat(us.view().health().toString()).contains("eu/eu-1 still has erased ids"));
        Files.delete(obstacle);
        moveClocks(DAY.plusMillis(stated));

        awaitStates(ErasureState.GONE);
        for (Node node : nodes) {
            assertThat(filesWithAName(dir.resolve(node.view().self().region()))).isEmpty();
            assertThat(filesWithAName(backUp(node, "new"))).isEmpty();
            assertThat(count(node, "p1")).isOne();
        }
        assertThat(filesWithAName(dir.resolve("old-us"))).isNotEmpty();

        eventually(() -> assertThat(us.view().health().toString()).doesNotContain("erased ids"));

        // The names may be used again.
        eventually(() -> send(eu, "POST", "/v1/posts/" + POST + "/likes", USER, ""));
        eventually(() -> nodes.forEach(node -> assertThat(count(node, POST)).isOne()));
    }

    @Test
    void erasedBotsLeaveTheCountsAndOneNodeRemovesTheirLikes() throws Exception {
        TestCluster.likes(us, 0, 600);
        TestCluster.likes(eu, 600, 1_200);
        cluster.awaitConverged();
        isolateAp(true);
        TestCluster.likes(ap, 1_000, 1_500);
        List<Erasure> bots = IntStream.range(500, 1_400)
                .mapToObj(user -> new Erasure(Erasure.Kind.USER, "u" + user))
                .toList();

        eu.erasures().erase(bots).toCompletableFuture().get();

        TestCluster.awaitTotals(500, us, eu);
        moveClocks(DAY);
        isolateAp(false);
        TestCluster.awaitTotals(600, us, eu, ap);
        eventually(() -> assertThat(
                        ap.erasures().status(bots).toCompletableFuture().get().erasures())
                .allMatch(one -> one.state() == ErasureState.REMOVED && one.likes() == 0));
        // A later tombstone of the same user comes from settling.
        Map<List<JsonNode>, Stamp> firstUnlikes = feed(us).body()
                .lines()
                .map(TestJson::tree)
                .filter(line -> !line.required("liked").booleanValue())
                .collect(Collectors.toMap(
                        line -> List.of(line.required("post"), line.path("user")),
                        line -> Stamp.parse(line.required("version").textValue()),
                        BinaryOperator.minBy(Comparator.<Stamp>naturalOrder())));
        assertThat(firstUnlikes.values())
                .extracting(version -> version.replica().region())
                .isNotEmpty()
                .doesNotContain("us");
    }

    @Test
    void successorCompletesTheErasureOfARetiredNodeWhichRestoresNoLikes() throws Exception {
        ReplicaId retired = ap.view().self();
        send(us, "POST", "/v1/posts/p0/likes", USER, "");
        cluster.awaitConverged();
        // While eu is unreachable, ap cannot complete its erasure request.
        partition(ap, "eu", true);
        ap.erasures().erase(List.of(OF_POST)).toCompletableFuture().get();
        eventually(() -> assertThat(states(us)).containsExactly(ErasureState.UNKNOWN, ErasureState.OPEN));
        isolateAp(true);
        send(ap, "POST", "/v1/posts/p1/likes", USER, "");
        send(ap, "POST", "/v1/posts/p1/likes", "stays", "");
        RegisterKey lost = comment(ap, Subject.comments("p1"), USER, TEXT, "");
        RegisterKey response = comment(ap, Subject.replies("p1", lost.element()), "stays", "well said", "");
        ReportedText copy = new ReportedText(USER, TEXT);
        BackdatedWrites.change(ap.writes(), Map.of(copy.key("p1", lost.element()), CountingRule.put(0, copy.body())));
        us.erasures().erase(List.of(OF_USER)).toCompletableFuture().get();

        us.retirements().retire(retired).toCompletableFuture().get();

        eventually(() -> assertThat(states(us)).containsOnly(ErasureState.REMOVED));
        // The node keeps the report only of a store that it cannot delete.
        Path kept = Files.createDirectories(dir.resolve("ap/quarantined/" + retired.incarnation()));
        new DataFiles(kept).write("damaged", List.of("a bad block"));
        isolateAp(false);
        eventually(() -> assertThat(kept.resolve("report.jsonl"))
                .content()
                .contains("stays")
                .doesNotContain(USER));
        cluster.awaitConverged();
        assertThat(us.reads().elementsAfter(new Subject(Relation.LIKE, "p1"), "", 10))
                .extracting(liker -> liker.element())
                .containsExactly("stays");
        assertThat(us.reads().elementsAfter(Subject.reportedTexts("p1", lost.element()), "", 1))
                .isEmpty();
        assertThat(commentsAt(us, lost, response))
                .containsExactly(Comment.DELETED, new Comment(CommentStatus.VISIBLE, "stays", "well said"));
        assertThat(ap.erasures()
                        .audit(List.of(OF_USER.proof()), false)
                        .toCompletableFuture()
                        .get()
                        .quarantined())
                .isOne();
    }

    @Test
    void retiredNodeDoesNotRestoreRepliesOfAnErasedPost() throws Exception {
        ReplicaId retired = ap.view().self();
        RegisterKey top = comment(us, Subject.comments(POST), "u1", TEXT, "");
        cluster.awaitConverged();
        isolateAp(true);
        RegisterKey reply = comment(ap, Subject.replies(POST, top.element()), "u2", TEXT, "");
        RegisterKey like = new RegisterKey(Subject.likesOfComment(POST, reply.element()), "u3");
        put(ap, like);
        RegisterKey stays = comment(ap, Subject.comments("p1"), "u2", "hello", "");
        us.erasures().erase(List.of(OF_POST)).toCompletableFuture().get();
        us.retirements().retire(retired).toCompletableFuture().get();
        eventually(() -> assertThat(states(us).get(1)).isEqualTo(ErasureState.REMOVED));

        isolateAp(false);

        eventually(() -> assertThat(ap.view().self()).isNotEqualTo(retired));
        eventually(() ->
                assertThat(new DataFiles(dir.resolve("ap")).oldestUnrecovered()).isEmpty());
        cluster.awaitConverged();
        assertThat(us.reads().registers(List.of(stays, top, reply, like)))
                .extracting(stored -> stored.register().present())
                .containsExactly(true, false, false, false);
    }

    @Test
    void commentTombstoneIsNewerThanItsIdAndAuditFindsANameInABody() throws Exception {
        RegisterKey ahead = new RegisterKey(Subject.comments(POST), idAt(System.currentTimeMillis() + 50_000));
        HybridTimestamp made = Comment.timeIn(ahead.element());
        BackdatedWrites.change(us.writes(), Map.of(ahead, new Comment(CommentStatus.VISIBLE, USER, TEXT).add(made)));
        assertThat(traces(us).get(0).rows()).as("the register and its delta").isEqualTo(2);

        us.erasures().erase(List.of(OF_POST)).toCompletableFuture().get();

        eventually(() -> assertThat(states(us).get(1)).isEqualTo(ErasureState.REMOVED));
        LwwRegister tombstone = us.reads().registers(List.of(ahead)).get(0).register();
        assertThat(tombstone.isTombstone()).isTrue();
        assertThat(tombstone.stamp().time()).isGreaterThan(made);
    }

    @Test
    void erasureCompletesWhileThePostKeepsGettingLikes() throws Exception {
        TestCluster.tap(eu, POST, "before", true).get();
        us.erasures().erase(List.of(OF_POST)).toCompletableFuture().get();

        AtomicInteger users = new AtomicInteger();
        Awaitility.await().pollInterval(Duration.ofMillis(5)).until(() -> {
            for (Node node : nodes) {
                TestCluster.tap(node, POST, "u" + users.incrementAndGet(), true).get();
            }
            return stateOf(us, OF_POST) == ErasureState.REMOVED;
        });

        nodes.forEach(node -> assertThat(node.reads().registers(List.of(RegisterKey.like(POST, "before"))))
                .noneMatch(stored -> stored.register().present()));
    }

    @Test
    void erasureCompletesAfterARestartWithARetiredNodeAmongThePeers() throws Exception {
        ReplicaId retired = us.view().self();
        String address = "127.0.0.1:" + us.gossipAddress().getPort();
        cluster.stop("us");
        eu.erasures().erase(List.of(OF_USER)).toCompletableFuture().get();
        eventually(() -> assertThat(
                        ap.erasures().status(BOTH).toCompletableFuture().get().waitingFor())
                .containsExactly(eu.view().self().toString(), retired.toString()));
        cluster.stop("ap");
        eu.retirements().retire(retired).toCompletableFuture().get();
        cluster.stop("eu");

        Node restarted = cluster.start(cluster.config("eu").with("peer", address));
        cluster.start(cluster.config("ap"));

        eventually(() -> assertThat(stateOf(restarted, OF_USER)).isEqualTo(ErasureState.REMOVED));
    }

    @Test
    void slowClockDoesNotCompleteAnErasureWhileARegionIsUnreachable() throws Exception {
        cluster.awaitConverged();
        Instant linked = Instant.now();
        eventually(() -> assertThat(us.view().freshness().asOf()).isAfter(linked));
        isolateAp(true);
        send(ap, "POST", "/v1/posts/p0/likes", USER, "");
        // Both clocks, because a node rejects writes if all its peers contradict its clock.
        List.of(us, eu).forEach(node -> node.faults().orElseThrow().setClockOffsetMillis(-60_000));

        us.erasures().erase(List.of(OF_USER)).toCompletableFuture().get();

        Awaitility.await().during(Duration.ofSeconds(2)).until(() -> states(us).get(0) == ErasureState.OPEN);
        moveClocks(Duration.ZERO);
        isolateAp(false);
        eventually(() -> assertThat(states(ap).get(0)).isEqualTo(ErasureState.REMOVED));
        eventually(() -> assertThat(count(ap, "p0")).isZero());
    }

    /** Returns one register of each relation that names the user or the post, or belongs to one of their comments. */
    private static List<RegisterKey> rowsAround(RegisterKey own, RegisterKey other, RegisterKey underPost) {
        List<RegisterKey> rows = new ArrayList<>(List.of(
                key(Relation.PINNED, "p1", own.element()),
                key(Relation.PINNED, POST, underPost.subject().localId()),
                key(Relation.COMMENT_SETTINGS, POST, Relation.FLAG),
                key(Relation.HIDDEN_WORDS, USER, Relation.FLAG),
                new RegisterKey(Subject.reports("p1", other.element()), USER),
                new RegisterKey(Subject.likesOfComment("p1", other.element()), USER),
                new RegisterKey(Subject.likesOfComment(POST, underPost.element()), "u1")));
        for (RegisterKey comment : List.of(own, underPost)) {
            String post = comment.subject().ownerId();
            rows.add(new RegisterKey(Subject.reports(post, comment.element()), "u1"));
            rows.add(new ReportedText(USER, TEXT).key(post, comment.element()));
        }
        for (Relation relation : List.of(Relation.BLOCKS, Relation.RESTRICTS)) {
            rows.addAll(List.of(key(relation, USER, "u1"), key(relation, "u1", USER)));
        }
        for (Relation relation : List.of(
                Relation.named("shares", Relation.IdType.POST), Relation.named("saves", Relation.IdType.POST))) {
            rows.addAll(List.of(key(relation, POST, "u1"), key(relation, "p1", USER)));
        }
        return rows;
    }

    private static RegisterKey key(Relation relation, String subject, String element) {
        return new RegisterKey(new Subject(relation, subject), element);
    }

    private static void put(Node node, RegisterKey key) throws Exception {
        BackdatedWrites.change(node.writes(), Map.of(key, CountingRule.put(0, Body.NONE)));
    }

    /** Writes a comment. The id contains the node's time, which the tests advance. */
    private RegisterKey comment(Node node, Subject under, String author, String text, String replyTo) throws Exception {
        String id = idAt(System.currentTimeMillis() + clocksAhead.toMillis());
        RegisterKey key = new RegisterKey(under, id);
        BackdatedWrites.change(
                node.writes(),
                Map.of(key, new Comment(CommentStatus.VISIBLE, author, text, replyTo, 0).add(Comment.timeIn(id))));
        return key;
    }

    private static String idAt(long millis) {
        return new UUID(millis << 16 | 0x7000, UUID.randomUUID().getLeastSignificantBits()).toString();
    }

    private static List<Comment> commentsAt(Node node, RegisterKey... keys) {
        return node.reads().registers(List.of(keys)).stream()
                .map(stored -> Comment.in(stored.register()).orElseThrow())
                .toList();
    }

    private void isolateAp(boolean partition) {
        partition(ap, "us", partition);
        partition(ap, "eu", partition);
    }

    private static void partition(Node node, String peer, boolean partition) {
        if (partition) {
            node.faults().orElseThrow().putLinkFault(peer, LinkFault.PARTITION);
        } else {
            node.faults().orElseThrow().healLink(peer);
        }
    }

    private void moveClocks(Duration ahead) {
        clocksAhead = ahead;
        nodes.forEach(node -> node.faults().orElseThrow().setClockOffsetMillis(ahead.toMillis()));
    }

    private void awaitStates(ErasureState expected) {
        nodes.forEach(node -> eventually(() -> assertThat(traces(node)).allMatch(one -> one.state() == expected)));
    }

    private static ErasureState stateOf(Node node, Erasure erasure) throws Exception {
        return node.erasures()
                .status(List.of(erasure))
                .toCompletableFuture()
                .get()
                .erasures()
                .get(0)
                .state();
    }

    private static List<ErasureState> states(Node node) throws Exception {
        return traces(node).stream().map(ErasureFindings::state).toList();
    }

    private static List<ErasureFindings> traces(Node node) throws Exception {
        return node.erasures()
                .audit(BOTH.stream().map(Erasure::proof).toList(), false)
                .toCompletableFuture()
                .get()
                .erasures();
    }

    private Path backUp(Node node, String name) {
        Path backup = dir.resolve(name + "-" + node.view().self().region());
        TestCluster.backUp(node, backup);
        return backup;
    }

    /** Sends a tap with an idempotency key, or changes settings. */
    private void send(Node node, String method, String path, String user, String body) throws Exception {
        HttpResponse<String> response = http.send(
                request(node, path)
                        .header("X-User-Id", user)
                        .header("Idempotency-Key", Long.toString(System.nanoTime()))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
    }

    private HttpResponse<String> feed(Node node) throws Exception {
        return http.send(request(node, "/v1/changes").build(), HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(Node node, String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + path))
                .version(HttpClient.Version.HTTP_1_1);
    }

    /** Searches the bytes, also for the hexadecimal form that RocksDB's own log uses. */
    private static List<Path> filesWithAName(Path root) throws IOException {
        List<String> forms = Stream.of(USER, POST, TEXT)
                .flatMap(name -> Stream.of(
                        name, HexFormat.of().withUpperCase().formatHex(name.getBytes(StandardCharsets.UTF_8))))
                .toList();
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try {
                    String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                    if (forms.stream().anyMatch(bytes::contains)) {
                        found.add(file);
                    }
                } catch (NoSuchFileException deletedMeanwhile) {
                    // A file that no longer exists contains no name.
                }
            }
        }
        return found;
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().ignoreExceptions().untilAsserted(assertion);
    }
}
