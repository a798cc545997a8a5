package dev.likewise.node.feature.viewers;

import static dev.likewise.node.feature.viewers.ViewerClient.eventually;
import static dev.likewise.node.feature.viewers.ViewerClient.heal;
import static dev.likewise.node.feature.viewers.ViewerClient.partition;
import static dev.likewise.node.feature.viewers.ViewerClient.sketch;
import static dev.likewise.node.feature.viewers.ViewerClient.sketches;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Node;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.node.feature.viewers.StoredSketches.PendingSketch;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.replica.Input.BackdatedWrite;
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

/** Tests writes in a controlled order, on two real nodes whose posts are spread over shards. */
class StoredSketchesTest {
    private static TestCluster cluster;
    private static Node us;
    private static Node eu;

    private final Budget budget = new Budget(Resource.VIEW_BYTES, 1 << 20, 0);
    private String post;

    @BeforeAll
    static void start(@TempDir Path dir) {
        cluster = new TestCluster(dir);
        us = cluster.bootstrap(cluster.config("us").with("spread", "4"));
        eu = cluster.bootstrap(cluster.config("eu").with("spread", "4"));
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
        return new StoredSketches(node.writes(), node.reads(), node.view(), new ViewCounters());
    }

    private static HybridTimestamp inSeconds(int seconds) {
        return HybridTimestamp.ofMicros(1_000 * (System.currentTimeMillis() + 1_000L * seconds));
    }

    private List<String> add(Node node, int from, int to) throws InterruptedException {
        return at(node).add(List.of(new PendingSketch(post, sketch(post, from, to), inSeconds(0))));
    }

    private void everywhere(long viewers, int sketches) {
        eventually(() -> assertThat(List.of(us, eu)).allSatisfy(node -> {
            assertThat(at(node).union(post).estimate()).isEqualTo(viewers);
            assertThat(sketches(node, post)).hasSize(sketches);
        }));
    }

    private static void put(Node node, RegisterKey key, Body body, HybridTimestamp date) throws InterruptedException {
        BackdatedWrites.write(node.writes(), List.of(new BackdatedWrite(key, 1, date, 0, body)));
    }

    @Test
    void writeFoldsOtherSketchesAndSkipsKnownViewers() throws Exception {
        add(us, 0, 10);
        everywhere(10, 1);

        assertThat(add(eu, 5, 20)).containsExactly(post);
        everywhere(20, 1);
        assertThat(add(us, 0, 20)).isEmpty();
    }

    @Test
    void laterRemovalLosesToUnobservedSketch() throws Exception {
        add(eu, 0, 10);
        everywhere(10, 1);

        partition(eu, "us");
        add(eu, 10, 20);
        add(us, 20, 30);
        heal(eu, "us");

        everywhere(30, 2);
    }

    @Test
    void flushAfterLastWriteLeavesOneSketch() throws Exception {
        try (ViewBuffer views =
                new ViewBuffer(at(us), 10_000, budget, new ViewCounters(), Clock.systemUTC(), new Supervisor())) {
            partition(eu, "us");
            add(eu, 0, 10);
            views.add(Client.TRUSTED, List.of(new ViewBuffer.View(post, "another")));
            views.flush();
            heal(eu, "us");
            everywhere(11, 2);

            at(eu).compact(List.of(post));
            assertThat(sketches(eu, post)).as("us has the newest sketch").hasSize(2);
            views.flush();
            everywhere(11, 1);
        }
    }

    @Test
    void flushWritesMorePostsThanOneBatch() throws InterruptedException {
        ViewCounters counters = new ViewCounters();
        List<String> posts = IntStream.range(0, 300).mapToObj(i -> post + i).toList();
        try (ViewBuffer views = new ViewBuffer(at(us), 10_000, budget, counters, Clock.systemUTC(), new Supervisor())) {
            views.add(
                    Client.TRUSTED,
                    posts.stream().map(one -> new ViewBuffer.View(one, "ann")).toList());
            views.flush();
        }

        assertThat(posts)
                .allSatisfy(one -> assertThat(at(us).union(one).estimate()).isEqualTo(1));
        assertThat(budget.used()).isZero();
    }

    @Test
    void mutualRemovalOfSketchesLosesNoViewers() throws Exception {
        partition(eu, "us");
        add(eu, 0, 10);
        add(us, 10, 20);
        heal(eu, "us");
        everywhere(20, 2);

        partition(eu, "us");
        add(eu, 20, 30);
        add(us, 30, 40);
        heal(eu, "us");

        everywhere(40, 2);
    }

    /** Both writes immediately follow the same timestamp, and region us would win the tie. */
    @Test
    void sketchWinsOverRemovalEvenAfterClockWasAhead() throws Exception {
        add(eu, 0, 10);
        RegisterKey own =
                new RegisterKey(Subject.viewers(post), sketches(eu, post).get(0).element());
        put(eu, own, sketch(post, 0, 11).body().orElseThrow(), inSeconds(3_600));
        everywhere(11, 1);

        partition(eu, "us");
        add(eu, 11, 20);
        add(us, 20, 30);
        heal(eu, "us");

        everywhere(30, 2);
    }

    /** Otherwise a lost disk could leave a removal in one shard, without its sketch in another. */
    @Test
    void foldRemovesOnlyReadableSketchesInSameShard() throws Exception {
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
    void erasedPostLosesViewersIncludingLateOnes() throws Exception {
        HybridTimestamp before = inSeconds(-1);
        add(eu, 0, 10);
        Erasure erasure = new Erasure(Erasure.Kind.POST, post);

        us.erasures().erase(List.of(erasure)).toCompletableFuture().get();
        eventually(() -> assertThat(
                        eu.reads().registers(List.of(Erasure.proofKey(erasure.proof()), erasure.requestKey())))
                .extracting(stored -> stored.register().present())
                .containsExactly(true, false));
        everywhere(0, 0);

        assertThat(at(eu).add(List.of(new PendingSketch(post, sketch(post, 10, 20), before))))
                .as("views that were buffered in memory")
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
