package dev.likewise.node;

import static dev.likewise.node.TestCluster.likes;
import static dev.likewise.node.TestCluster.tap;
import static dev.likewise.node.TestCluster.total;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.feature.comments.CommentIds;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.erasure.Erasures;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.runtime.disk.QuarantinedStore;
import dev.likewise.node.runtime.store.Tampering;
import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.store.UnreadableRowException;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real nodes with one bad row: the work around it completes, and health reports it. */
@Slow
class DamagedRowsTest {
    private static final RegisterKey BAD = RegisterKey.like("p0", "u5");

    @TempDir
    Path dir;

    private TestCluster cluster;

    @BeforeEach
    void open() {
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Node restart(String region, IntConsumer damageOfShard, UnaryOperator<NodeConfig> settings) {
        int shard = cluster.get(region).view().placement().shardOf(BAD);
        cluster.stop(region);
        damageOfShard.accept(shard);
        return cluster.bootstrap(settings.apply(cluster.config(region)));
    }

    private Node withUnreadableRegister(String region, UnaryOperator<NodeConfig> settings) {
        return restart(region, shard -> Tampering.garbleRegister(dir.resolve(region), shard, BAD), settings);
    }

    private static HealthIssue awaitAlert(Node node, String alert) {
        return await().until(
                        () -> node.view().health().issues().stream()
                                .filter(issue -> issue.alert().equals(alert))
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static HttpResponse<String> get(Node node, String target) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + node.httpAddress().getPort() + target);
        return HttpClient.newHttpClient().send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    private static void erase(Node node, Erasure erasure) {
        node.erasures().erase(List.of(erasure)).toCompletableFuture().join();
        await().until(() -> node.erasures()
                        .status(List.of(erasure))
                        .toCompletableFuture()
                        .join()
                        .erasures()
                        .get(0)
                        .state()
                == Erasures.ErasureState.REMOVED);
    }

    @Test
    void exportFeedAndErasureContinuePastAnUnreadableRegister() throws Exception {
        likes(cluster.bootstrap("us"), 0, 20);
        Node us = withUnreadableRegister("us", config -> config.with("max-clock-drift", "50ms"));

        HttpResponse<String> export = get(us, "/v1/export");
        assertThat(export.body().lines()).hasSize(19);
        assertThat(export.headers().firstValue("Likewise-Unreadable-Rows")).contains("1");
        assertThat(get(us, "/v1/changes").body().lines()).hasSize(20);
        assertThat(awaitAlert(us, "LikewiseRowsUnreadable").danger()).isEqualTo(Danger.DAMAGED);
        assertThat(MeasuredCluster.scrape(us).sum("likewise_unreadable_rows")).isOne();

        erase(us, new Erasure(Erasure.Kind.POST, "p0"));
        assertThat(us.reads().elementsAfter(Subject.post("p0"), "", 10)).isEmpty();
        assertThat(us.reads().registers(List.of(BAD)).get(0).register().isTombstone())
                .isTrue();
    }

    @Test
    void erasureOverwritesAnUnreadableCommentOfItsUser() throws Exception {
        RegisterKey key = new RegisterKey(Subject.comments("p0"), CommentIds.generate(Instant.now()));
        Comment comment = new Comment(Comment.CommentStatus.VISIBLE, "ann", "text");
        Node intact = cluster.bootstrap("us");
        BackdatedWrites.change(intact.writes(), Map.of(key, comment.add(Comment.timeIn(key.element()))));
        int shard = intact.view().placement().shardOf(key);
        Node us = restart(
                "us",
                other -> Tampering.garbleRegister(dir.resolve("us"), shard, key),
                config -> config.with("max-clock-drift", "50ms"));

        erase(us, new Erasure(Erasure.Kind.USER, "ann"));

        assertThat(Comment.in(us.reads().registers(List.of(key)).get(0).register()))
                .contains(Comment.DELETED);
        // The row in the author's index can no longer be derived, so it remains until an audit repairs it.
        Erasure ann = new Erasure(Erasure.Kind.USER, "ann");
        assertThat(us.erasures()
                        .status(List.of(ann))
                        .toCompletableFuture()
                        .get()
                        .erasures()
                        .get(0)
                        .comments())
                .isZero();
        long withStrayRow = rowsWithId(us, ann);
        us.audits().start(new Audits.Request(List.of(), false));
        await().until(() ->
                us.reads().rowsOf("ann", Relation.WROTE, Optional.empty(), 1).isEmpty());
        assertThat(rowsWithId(us, ann)).isEqualTo(withStrayRow - 1);
    }

    private static long rowsWithId(Node node, Erasure erasure) {
        return node.erasures()
                .audit(List.of(erasure.proof()), false)
                .toCompletableFuture()
                .join()
                .erasures()
                .get(0)
                .rows();
    }

    @Test
    void unreadableEntryAndLogRecordAffectOnlyTheirOwnReads() throws Exception {
        likes(cluster.bootstrap("us"), 0, 20);
        Node us = restart(
                "us",
                shard -> {
                    Tampering.garbleEntry(dir.resolve("us"), shard, BAD.subject());
                    Tampering.garbleDelta(dir.resolve("us"), shard);
                },
                config -> config);

        HttpResponse<String> counts = get(us, "/v1/export?of=counts");
        assertThat(counts.body().lines()).hasSize(4);
        assertThat(counts.headers().firstValue("Likewise-Unreadable-Rows")).contains("1");
        assertThat(get(us, "/v1/changes").statusCode())
                .as("sends the consumer to an export")
                .isEqualTo(410);
        assertThat(get(us, "/v1/export").body().lines()).hasSize(20);
        assertThat(MeasuredCluster.scrape(us).sum("likewise_unreadable_rows")).isEqualTo(2);

        // The shard has trimmed its log by the time the health check has run again.
        awaitAlert(us, "LikewiseRowsUnreadable");
        assertThat(tap(us, "other", "ann", true)).succeedsWithin(Waits.TIMEOUT);
    }

    @ParameterizedTest
    @CsvSource({"alone, read", "alone, write", "peer, read", "peer, write"})
    void undecodableCounterIsRepairedOnFirstUse(String members, String use) throws Exception {
        List<Node> nodes = new ArrayList<>();
        Node intact = cluster.bootstrap("us");
        if (members.equals("peer")) {
            nodes.add(cluster.bootstrap("eu"));
        }
        likes(intact, 0, 20);
        cluster.awaitConverged();
        Node us = restart(
                "us", shard -> Tampering.garbleEntry(dir.resolve("us"), shard, BAD.subject()), config -> config);
        nodes.add(us);

        if (use.equals("write")) {
            assertThat(tap(us, "p0", "ann", true)).succeedsWithin(Waits.TIMEOUT);
        }

        int expected = use.equals("write") ? 21 : 20;
        await().ignoreException(UnreadableRowException.class)
                .until(() -> nodes.stream().allMatch(node -> total(node) == expected));
        awaitAlert(us, "LikewiseCountRepaired");
    }

    @Test
    void antiEntropyRestoresAnUnreadableRegisterFromAPeer() throws Exception {
        cluster.bootstrap("us");
        likes(cluster.bootstrap("eu"), 0, 20);
        cluster.awaitConverged();
        Node us = withUnreadableRegister("us", config -> config.with("anti-entropy-interval", "200ms"));

        await().ignoreException(UnreadableRowException.class)
                .until(() ->
                        us.reads().registers(List.of(BAD)).get(0).register().present());
        assertThat(total(us)).isEqualTo(20);
    }

    @Test
    void rankingAndPagesSkipAMalformedComment() throws Exception {
        Node us = cluster.bootstrap("us");
        HybridTimestamp now = HybridTimestamp.ofMicros(1_000 * System.currentTimeMillis());
        Comment good = new Comment(Comment.CommentStatus.VISIBLE, "ann", "readable");
        BackdatedWrites.write(
                us.writes(),
                Stream.of(good.body(1), Body.of(1, new byte[] {-1}))
                        .map(body -> new BackdatedWrite(
                                new RegisterKey(Subject.comments("p"), CommentIds.generate(Instant.now())),
                                1,
                                now,
                                good.status().kind(),
                                body))
                        .toList());

        assertThat(get(us, "/v1/posts/p/comments").body()).contains("readable");
        assertThat(get(us, "/v1/posts/p/comments?sort=old").body()).contains("readable");
        assertThat(MeasuredCluster.scrape(us).sum("likewise_unreadable_rows")).isOne();
    }

    @Test
    void recoveryTakesAnUnreadableLikeFromItsDeltaAndReportsTheRow() throws Exception {
        Node us = cluster.bootstrap("us");
        Node eu = cluster.bootstrap(cluster.config("eu").with("drain-timeout", "200ms"));
        // With an erasure, the recovery also checks each write against it.
        us.erasures()
                .erase(List.of(new Erasure(Erasure.Kind.USER, "gone")))
                .toCompletableFuture()
                .join();
        cluster.awaitConverged();
        us.faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);

        likes(eu, 0, 100);
        ReplicaId old = eu.view().self();
        eu.faults().orElseThrow().putLinkFault("us", LinkFault.PARTITION);

        Node again = restart(
                "eu",
                shard -> {
                    Tampering.garbleRegister(dir.resolve("eu"), shard, BAD);
                    Tampering.retire(dir.resolve("eu"));
                    us.faults().orElseThrow().healLink("eu");
                },
                config -> config);

        assertThat(awaitAlert(again, "LikewiseStoreQuarantined").detail()).contains("Skipped rows or damaged files: 1");
        TestCluster.awaitTotals(100, us, again);
        QuarantinedStore.remove(dir.resolve("eu"), old.incarnation());
        assertThat(MeasuredCluster.scrape(again).sum("likewise_quarantined_stores"))
                .isZero();
    }

    @Test
    void recoveryThatFailsIsReportedWithItsCause() throws IOException {
        cluster.bootstrap("us");
        Files.createDirectories(dir.resolve("us/quarantined/empty/db"));
        Node us = restart(
                "us", shard -> new DataFiles(dir.resolve("us")).write("unsent", List.of("empty")), config -> config);

        assertThat(awaitAlert(us, "LikewiseStoreQuarantined").danger()).isEqualTo(Danger.AT_RISK);
        assertThat(awaitAlert(us, "LikewiseWorkerFailing").detail()).contains("no store in");
        assertThat(MeasuredCluster.scrape(us).sum("likewise_worker_failing", "worker", "recovery"))
                .isOne();
    }
}
