package dev.likewise.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.Node;
import dev.likewise.node.TestCells;
import dev.likewise.node.TestCluster;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.testkit.Relay;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Routing and failover between real nodes. The region us is near, and eu is far. */
@Slow
class RegionsTest {
    private final Relay near = new Relay(Duration.ZERO);
    private final Relay far = new Relay(Duration.ofMillis(150));
    private final List<Attempt> attempts = new CopyOnWriteArrayList<>();

    @TempDir
    Path dir;

    private TestCluster cluster;

    @BeforeEach
    void create() {
        cluster = new TestCluster(dir);
    }

    @AfterEach
    void stop() throws IOException {
        near.close();
        far.close();
        cluster.close();
    }

    private void startRegions() {
        start("us", near);
        start("eu", far);
        await().until(() -> cluster.get("eu").view().members().active().size() == 2);
    }

    private void start(String region, Relay relay) {
        Node node = cluster.bootstrap(
                cluster.config(region).with("live-heartbeat", "500ms").with("advertise-http", relay.url()));
        relay.forwardTo(node.httpAddress().getPort());
    }

    private Likewise.Builder builder(Relay seed) {
        return Likewise.builder()
                .seed(seed.url())
                .attemptTimeout(Duration.ofSeconds(2))
                .listener(attempts::add);
    }

    /** Returns a client that knows both regions, because it has found the near one through the far one. */
    private Likewise inNearRegion() {
        Likewise likes = builder(far).build();
        awaitRegion(likes, "us");
        return likes;
    }

    private static void awaitRegion(Likewise likes, String region) {
        await().until(() -> likes.region().equals(Optional.of(region)));
    }

    private void partition() {
        cluster.get("us").faults().orElseThrow().putLinkFault("eu", LinkFault.PARTITION);
    }

    private void heal() {
        cluster.get("us").faults().orElseThrow().healLink("eu");
        cluster.awaitConverged();
    }

    @Test
    void likeWhoseResponseIsLostCountsOnceAndTrafficReturns() {
        startRegions();
        try (Likewise likes = inNearRegion()) {
            partition();
            near.loseResponses(true);

            assertThat(likes.as("ann").like("p").liked()).isTrue();

            assertThat(List.of(TestCluster.count(cluster.get("us"), "p"), TestCluster.count(cluster.get("eu"), "p")))
                    .containsOnly(1L);
            assertThat(likes.region()).hasValue("eu");
            near.loseResponses(false);
            heal();
            awaitRegion(likes, "us");
            assertThat(likes.as("ann").lookup("p").count()).hasValue(1);
            assertThat(attempts)
                    .map(attempt -> attempt.node().toString())
                    .containsExactly(near.url(), far.url(), near.url());
        }
    }

    @Test
    void retriedLikeDoesNotUndoAnUnlikeFromAnotherDevice() {
        startRegions();
        try (Likewise likes = inNearRegion()) {
            near.loseResponses(true);
            CompletableFuture<TapResult> like = likes.as("ann").likeAsync("p");
            await().until(() -> TestCluster.count(cluster.get("eu"), "p") == 1);
            // A retry is dated later than its first attempt by the time in transit, which must be the shorter one.
            await().pollDelay(Duration.ofMillis(500)).until(() -> true);

            TestCluster.tap(cluster.get("eu"), "p", "ann", false).join();

            assertThat(like.join().liked()).isFalse();
        }
    }

    @Test
    void commentWhoseResponseIsLostIsCreatedOnce() {
        startRegions();
        try (Likewise likes = inNearRegion()) {
            partition();
            near.loseResponses(true);

            likes.as("ann").comments("p").add("Hello");
            heal();

            assertThat(likes.self().comments("p").list(CommentClient.Order.NEW).stream())
                    .hasSize(1);
        }
    }

    @Test
    void userReadsConcurrentWritesInARegionThatLacksThem() {
        startRegions();
        List<String> posts = IntStream.range(0, 10).mapToObj(i -> "p" + i).toList();
        try (Likewise likes = inNearRegion();
                Likewise otherProcess = builder(far).discovery(false).build()) {
            partition();
            posts.stream().map(likes.as("ann")::likeAsync).toList().forEach(CompletableFuture::join);
            near.loseResponses(true);

            assertThat(likes.as("ann").lookup(posts).values()).allMatch(PostLikes::liked);
            assertThat(otherProcess.as("ann").lookup(posts).values()).noneMatch(PostLikes::liked);
            String cookie = likes.as("ann").session().orElseThrow();
            assertThat(otherProcess.as("ann", cookie).lookup(posts).values()).allMatch(PostLikes::liked);
        }
    }

    @Test
    void subscriptionLeavesASilentRegion() {
        startRegions();
        AtomicLong count = new AtomicLong(-1);
        try (Likewise likes = inNearRegion()) {
            likes.watch("p", live -> count.set(live.count().orElseThrow()));
            await().until(() -> count.get() == 0);

            near.loseResponses(true);
            TestCluster.tap(cluster.get("eu"), "p", "ann", true).join();
            await().until(() -> count.get() == 1);

            int polls = attempts.size();
            TestCluster.tap(cluster.get("eu"), "p", "bob", true).join();
            await().until(() -> count.get() == 2);
            assertThat(attempts).as("the second change arrives over a socket").hasSize(polls);
        }
    }

    @Test
    void backEndIsExemptFromTheRateOfAUserOnEverySiblingButItsUsersAreNot() throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        List<Node> siblings = IntStream.of(1, 2)
                .mapToObj(number -> cluster.bootstrap(cluster.config("us", "us-" + number)
                        .with(Map.of("auth", "jwt", "jwt-secret-file", secret.toString()))
                        .with("rate-user", "1")))
                .toList();
        await().until(() -> siblings.stream()
                .allMatch(node -> node.view().region().siblings().stream().anyMatch(other -> other.serving())));

        for (Node node : siblings) {
            try (Likewise likes = Likewise.builder()
                    .seed("http://127.0.0.1:" + node.httpAddress().getPort())
                    .discovery(false)
                    .token(() -> TestTokens.longLived("shop", "users:act"))
                    .listener(attempts::add)
                    .build()) {
                attempts.clear();
                IntStream.range(0, 20).forEach(i -> likes.self().lookup("p"));
                assertThat(attempts).hasSize(20);

                IntStream.range(0, 5)
                        .mapToObj(i -> likes.as("ann").lookupAsync("p"))
                        .toList()
                        .forEach(CompletableFuture::join);
                assertThat(attempts).anyMatch(attempt -> attempt.status().orElseThrow() == 429);
            }
        }
    }

    @Test
    void eachUserOfABackEndHasTheirOwnLimitOfNewPosts() throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        Node node = cluster.bootstrap(cluster.config("us")
                .with(Map.of("auth", "jwt", "jwt-secret-file", secret.toString()))
                .with(Map.of("rate-new-posts", "1")));
        near.forwardTo(node.httpAddress().getPort());
        try (Likewise likes = builder(near)
                .token(() -> TestTokens.longLived("shop", "users:act"))
                .timeout(Duration.ofSeconds(15))
                .build()) {
            IntStream.range(0, 16).forEach(i -> likes.as("ann").like("burst" + i));
            likes.as("bob").like("p2");

            assertThatThrownBy(() -> likes.as("ann").like("p3"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("new posts");
        }
    }

    @Test
    void backEndActsForUsersOfAllCellsThroughAGateway() throws IOException {
        Path secret = Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        try (TestCells cells = new TestCells(dir)) {
            cells.cell("a", "us");
            cells.cell("b", "us");
            near.forwardTo(
                    cells.gateway(cells.config("us").with(Map.of("auth", "jwt", "jwt-secret-file", secret.toString())))
                            .httpAddress()
                            .getPort());
            try (Likewise likes = builder(near)
                    .token(() -> TestTokens.longLived("shop", "users:act"))
                    .build()) {
                for (int i = 0; i < 10; i++) {
                    UserClient user = likes.as("üser " + i);
                    user.like("p");
                    assertThat(user.lookup("p").liked()).isTrue();
                    assertThat(user.comments("p").add("Hello").author()).hasValue("üser " + i);
                }
                await().until(() -> likes.self().lookup("p").count().orElseThrow() == 10);
            }
        }
    }
}
