package dev.likewise.node.http.audience;

import static dev.likewise.node.http.audience.Audience.cut;
import static dev.likewise.node.http.audience.Audience.eventually;
import static dev.likewise.node.http.audience.Audience.heal;
import static dev.likewise.node.http.audience.Audience.sketches;
import static dev.likewise.node.http.audience.ViewerSketchTest.sketch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.http.audience.StoredSketches.Fresh;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.replica.Input.Dated;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Writes in a chosen order, on two real nodes whose posts are spread over shards. */
class StoredSketchesTest {
    private static TestCluster cluster;
    private static Node us;
    private static Node eu;

    private final Budget budget = new Budget(Resource.VIEW_BYTES, 1 << 20, 0);
    private String post;

    @BeforeAll
    static void start(@TempDir Path dir) {
        cluster = new TestCluster(dir);
        us = cluster.start(cluster.config("us").with("found", "true").with("spread", "4"));
        eu = cluster.start(cluster.config("eu").with("found", "true").with("spread", "4"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void name(TestInfo test) {
        post = test.getDisplayName();
    }

    private static StoredSketches at(Node node) {
        return new StoredSketches(node.taps(), node.reads(), node.view(), new HttpCounters().views());
    }

    private static HybridTimestamp inSeconds(int seconds) {
        return HybridTimestamp.ofMicros(1_000 * (System.currentTimeMillis() + 1_000L * seconds));
    }

    private List<String> add(Node node, int from, int to) throws InterruptedException {
        return at(node).add(List.of(new Fresh(post, sketch(post, from, to), inSeconds(0))));
    }

    private void everywhere(long viewers, int sketches) {
        eventually(() -> assertThat(List.of(us, eu)).allSatisfy(node -> {
            assertThat(at(node).union(post).estimate()).isEqualTo(viewers);
            assertThat(sketches(node, post)).hasSize(sketches);
        }));
    }

    private static void put(Node node, RegisterKey key, Body body, HybridTimestamp date) throws InterruptedException {
        DatedTaps.write(node.taps(), List.of(new Dated(key, 1, date, 0, body)));
    }

    @Test
    void aWriteFoldsTheSketchesOfOthersAndKnownViewersWriteNothing() throws Exception {
        add(us, 0, 10);
        everywhere(10, 1);

        assertThat(add(eu, 5, 20)).containsExactly(post);
        everywhere(20, 1);
        assertThat(add(us, 0, 20)).isEmpty();
    }

    @Test
    void aLaterRemovalLosesToTheSketchThatItHasNotSeen() throws Exception {
        add(eu, 0, 10);
        everywhere(10, 1);

        cut(eu, "us");
        add(eu, 10, 20);
        add(us, 20, 30);
        heal(eu, "us");

        everywhere(30, 2);
    }

    @Test
    void theRoundAfterTheLastWriteLeavesOneSketch() throws Exception {
        try (WaitingViews views = new WaitingViews(
                at(us), 10_000, budget, new HttpCounters().views(), Clock.systemUTC(), new Supervisor())) {
            cut(eu, "us");
            add(eu, 0, 10);
            views.add(Client.TRUSTED, List.of(new WaitingViews.View(post, "another")));
            views.round();
            heal(eu, "us");
            everywhere(11, 2);

            at(eu).tidy(List.of(post));
            assertThat(sketches(eu, post)).as("us has the newest sketch").hasSize(2);
            views.round();
            everywhere(11, 1);
        }
    }

    @Test
    void aRoundWritesMorePostsThanOneGroup() throws InterruptedException {
        HttpCounters.ViewCounters counters = new HttpCounters().views();
        List<String> posts = IntStream.range(0, 300).mapToObj(i -> post + i).toList();
        try (WaitingViews views =
                new WaitingViews(at(us), 10_000, budget, counters, Clock.systemUTC(), new Supervisor())) {
            views.add(
                    Client.TRUSTED,
                    posts.stream().map(one -> new WaitingViews.View(one, "ann")).toList());
            views.round();
        }

        assertThat(posts)
                .allSatisfy(one -> assertThat(at(us).union(one).estimate()).isEqualTo(1));
        assertThat(budget.used()).isZero();
    }

    @Test
    void twoReplicasThatRemoveEachOthersSketchesLoseNothing() throws Exception {
        cut(eu, "us");
        add(eu, 0, 10);
        add(us, 10, 20);
        heal(eu, "us");
        everywhere(20, 2);

        cut(eu, "us");
        add(eu, 20, 30);
        add(us, 30, 40);
        heal(eu, "us");

        everywhere(40, 2);
    }

    /** Both writes follow the stamp directly, and us would win the tie. */
    @Test
    void aSketchWinsOverTheRemovalAlsoAfterAClockWasAhead() throws Exception {
        add(eu, 0, 10);
        RegisterKey own =
                new RegisterKey(Subject.viewers(post), sketches(eu, post).get(0).member());
        put(eu, own, sketch(post, 0, 11).body().orElseThrow(), inSeconds(3_600));
        everywhere(11, 1);

        cut(eu, "us");
        add(eu, 11, 20);
        add(us, 20, 30);
        heal(eu, "us");

        everywhere(30, 2);
    }

    /** Otherwise a lost disk could leave a removal in one shard, without its sketch in another. */
    @Test
    void onlySketchesInTheSameLogAreRemovedAndUnreadableOnesStay() throws Exception {
        Subject subject = Subject.viewers(post);
        int first = us.view().placement().shardsOf(subject)[0];
        List<RegisterKey> imported = IntStream.range(0, 12)
                .mapToObj(i -> RegisterKey.importedSketch(
                        post, sketch(post, i, i + 1).body().orElseThrow()))
                .toList();
        for (int i = 0; i < imported.size(); i++) {
            put(us, imported.get(i), sketch(post, i, i + 1).body().orElseThrow(), inSeconds(-60));
        }
        put(us, new RegisterKey(subject, "newer"), Body.of(0, new byte[] {1, 2, 3}), inSeconds(-60));
        int elsewhere = (int) imported.stream()
                .filter(key -> us.view().placement().shardOf(key) != first)
                .count();
        assertThat(elsewhere).isBetween(1, 11);

        add(us, 10, 20);

        everywhere(20, elsewhere + 2);
    }

    @Test
    void aForgottenPostLosesItsViewersAlsoThoseThatComeLate() throws Exception {
        HybridTimestamp before = inSeconds(-1);
        add(eu, 0, 10);
        Erasure erasure = new Erasure(Erasure.Kind.POST, post);

        us.erasures().order(List.of(erasure)).toCompletableFuture().get();
        eventually(() -> assertThat(
                        eu.reads().registers(List.of(Erasure.receiptKey(erasure.receipt()), erasure.order())))
                .extracting(stored -> stored.register().present())
                .containsExactly(true, false));
        everywhere(0, 0);

        assertThat(at(eu).add(List.of(new Fresh(post, sketch(post, 10, 20), before))))
                .as("views that waited in memory")
                .isEmpty();
        put(
                eu,
                new RegisterKey(Subject.viewers(post), "late"),
                sketch(post, 0, 10).body().orElseThrow(),
                before);
        everywhere(0, 1);

        add(eu, 20, 23);
        everywhere(3, 1);
    }
}
