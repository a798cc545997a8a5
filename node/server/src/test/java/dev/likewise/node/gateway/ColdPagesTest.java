package dev.likewise.node.gateway;

import static dev.likewise.node.gateway.Client.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.Gateway;
import dev.likewise.node.TestCells;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.cells.link.GatewayCounters;
import dev.likewise.node.cells.link.GatewayLinks;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.testing.TestJson;
import dev.likewise.replication.proto.Call;
import dev.likewise.testkit.Slow;
import java.net.InetAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts what concurrent feed pages that miss a gateway's cache cost the cells, and what they hold while they wait. */
@Slow
class ColdPagesTest {
    private static final int PAGES = 50;
    private static final String HIDE = "{\"author\":\"ann\",\"hide_count\":true}";

    @TempDir
    Path dir;

    private final CompletableFuture<Void> thawed = new CompletableFuture<>();
    private TestCells cells;

    @BeforeEach
    void start() {
        cells = new TestCells(dir);
        for (String cell : List.of("a", "b")) {
            cells.cell(cell, node -> node.with("views-interval", "100ms"), "us");
        }
    }

    @AfterEach
    void stop() {
        thawed.complete(null);
        cells.close();
    }

    /**
     * The links get half as many event loops as the clients, so each has its own. A single blocked read would occupy all
     * read threads.
     */
    private GatewayConfig config() {
        return cells.config("us")
                .with("event-loops", "4")
                .with("read-threads", "1")
                .with("link-timeout", "5min");
    }

    private static String page(int number) {
        return IntStream.range(0, 20)
                .mapToObj(i -> "p" + number + "-" + i)
                .collect(Collectors.joining(",", "/v1/likes?posts=", ""));
    }

    private GatewayCounters counters(String cell) {
        return cells.get(cell).get("us").feature(GatewayLinks.class).counters();
    }

    /** Blocks the event loop of the link to cell b until {@link #thawed}, so that the cell appears to have stopped. */
    private CellLink freezeLinkToB(Gateway gateway) {
        CellLink link = gateway.client().cells().nearest(gateway.map().cells().get(1));
        Thread test = Thread.currentThread();
        CompletableFuture<Boolean> isFrozen;
        do {
            CompletableFuture<Boolean> attempt = new CompletableFuture<>();
            link.call(Call.newBuilder().setHasData(true)).thenRun(() -> {
                // If the reply has already arrived, this runs on the test's thread.
                attempt.complete(!Thread.currentThread().equals(test));
                if (attempt.join()) {
                    thawed.join();
                }
            });
            isFrozen = attempt;
        } while (!isFrozen.join());
        return link;
    }

    private static Budget waitingReads(Gateway gateway) {
        return gateway.http().services().budgets().of(Resource.WAITING_READ_BYTES);
    }

    @Test
    void concurrentPagesMakeOneCallPerCellEachAndShareOneMessage() {
        Gateway gateway = cells.gateway(config().with("count-cache", "1min"));
        Client user = Client.of(gateway, "b", 0);
        new Client(cells.get("b").get("us").httpAddress(), user.user()).like("p7-3");
        CellLink toB = freezeLinkToB(gateway);
        long callsOfA = counters("a").calls().sum();
        long callsOfB = counters("b").calls().sum();
        long messagesOfB = counters("b").messages().sum();

        List<CompletableFuture<HttpResponse<String>>> pages = IntStream.range(0, PAGES)
                .mapToObj(i -> user.send("GET", page(i), ""))
                .toList();
        eventually(() -> assertThat(toB.calls()).isEqualTo(PAGES));
        thawed.complete(null);

        assertThat(pages).allMatch(page -> page.join().statusCode() == 200);
        assertThat(pages.get(7).join().body())
                .containsOnlyOnce("\"liked\":true")
                .containsPattern("\"p7-3\":\\{\"count\":1,[^}]*\"liked\":true");
        assertThat(counters("a").calls().sum() - callsOfA).isEqualTo(PAGES);
        assertThat(counters("b").calls().sum() - callsOfB).isEqualTo(PAGES);
        assertThat(counters("b").messages().sum() - messagesOfB).isEqualTo(1);
        assertThat(waitingReads(gateway).used()).isZero();
    }

    @Test
    void readsThatWaitForAStoppedCellHoldNoThread() {
        Gateway gateway = cells.gateway(config());
        Client ofA = Client.of(gateway, "a", 0);
        // Reads of one user would share the call for that user's settings.
        Iterator<String> usersOfB = TestCells.usersOf(gateway.map(), "b").iterator();
        CellLink toB = freezeLinkToB(gateway);

        List<CompletableFuture<HttpResponse<String>>> waiting = Stream.of(
                        page(0),
                        page(1) + "&with=comments,reactions,relations,viewers",
                        "/v1/posts/p/likes",
                        "/v1/posts/p/likers",
                        "/v1/me/liked?posts=p",
                        "/v1/me/likes",
                        "/v1/me/relations/saves",
                        "/v1/me/settings")
                .map(path -> new Client(gateway.httpAddress(), usersOfB.next()).send("GET", path, ""))
                .toList();
        eventually(() -> assertThat(toB.calls()).isEqualTo(waiting.size()));

        // Changing a post's settings needs a read thread, and only its own cell.
        ofA.ok("PUT", "/v1/posts/q/settings", HIDE);
        assertThat(ofA.status("/v1/me/liked?posts=q")).isEqualTo(200);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        thawed.complete(null);
        assertThat(waiting).allMatch(read -> read.join().statusCode() == 200);
    }

    @Test
    void inspectionsThatWaitForAStoppedCellHoldNoThread() {
        Gateway gateway = cells.gateway(config());
        Client ofA = Client.of(gateway, "a", 0);
        String register = "/v1/posts/p/likers/" + Client.of(gateway, "b", 0).user();
        CellLink toB = freezeLinkToB(gateway);

        List<CompletableFuture<HttpResponse<String>>> waiting = Stream.of("/v1/posts/p/vector", register)
                .map(path -> ofA.send("GET", path, ""))
                .toList();
        eventually(() -> assertThat(toB.calls()).isEqualTo(waiting.size()));

        ofA.ok("PUT", "/v1/posts/q/settings", HIDE);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        thawed.complete(null);
        assertThat(waiting).allMatch(read -> read.join().statusCode() == 200);
    }

    @Test
    void tapOmitsAnUnknownCountWithoutCallingItHidden() {
        Gateway gateway = cells.gateway(config());
        Client ofA = Client.of(gateway, "a", 0);
        Client hidesCounts = Client.of(gateway, "a", 1);
        hidesCounts.ok("PUT", "/v1/me/settings", "{\"hide_counts\":true}");
        freezeLinkToB(gateway);

        assertThat(TestJson.members(ofA.json("POST", "/v1/posts/p/likes", "{\"reaction\":\"😂\"}")))
                .containsEntry("liked", true)
                .containsKey("mine")
                .doesNotContainKeys("hidden", "count", "reactions");
        assertThat(TestJson.members(hidesCounts.json("POST", "/v1/posts/p/likes", "")))
                .containsEntry("hidden", true)
                .doesNotContainKeys("count");
    }

    @Test
    void readsBeyondTheBudgetAreShedWhileCachedOnesSucceed() {
        Gateway gateway = cells.gateway(config().with("memory-budget", "1MiB").with("count-cache", "1min"));
        Client anyone = Client.of(gateway);
        anyone.get(page(-1));
        freezeLinkToB(gateway);

        List<CompletableFuture<HttpResponse<String>>> pages = IntStream.range(0, 2 * PAGES)
                .mapToObj(i -> anyone.send("GET", page(i), ""))
                .toList();
        eventually(() -> assertThat(pages)
                .anyMatch(page -> page.isDone() && page.join().body().contains("reads that wait for cells")));

        assertThat(anyone.status(page(-1))).isEqualTo(200);
        thawed.complete(null);
        pages.forEach(CompletableFuture::join);
        assertThat(waitingReads(gateway).used()).isZero();
    }

    @Test
    void extrasAreFetchedForAllPostsAtOnce() {
        Gateway gateway = cells.gateway(config().with("count-cache", "1min"));
        Client user = Client.of(gateway, "b", 0);
        user.ok("PUT", "/v1/me/relations/saves/p0-3", "");

        assertThat(callsOf(
                        gateway,
                        () -> assertThat(user.ok("GET", page(0) + "&with=relations", "")
                                        .body())
                                .containsOnlyOnce("\"active\":true")))
                .isEqualTo(2);
        assertThat(callsOf(gateway, () -> user.get(page(1) + "&with=reactions")))
                .isEqualTo(2);
    }

    private static long callsOf(Gateway gateway, Runnable request) {
        long before = gateway.client().cells().calls.sum();
        request.run();
        return gateway.client().cells().calls.sum() - before;
    }

    @Test
    void readsThatShareACallAllEndWithoutCountsWhenItsCellIsLost() {
        Gateway gateway = cells.gateway(config());
        CellLink toB = freezeLinkToB(gateway);
        List<CompletableFuture<HttpResponse<String>>> pages = Stream.generate(
                        () -> Client.of(gateway).send("GET", page(0), ""))
                .limit(5)
                .toList();
        eventually(() -> assertThat(toB.calls()).isPositive());

        cells.get("b").close();
        thawed.complete(null);

        assertThat(pages)
                .allSatisfy(page -> assertThat(page.join().body())
                        .contains("\"unavailable\":[\"count\"]")
                        .doesNotContain("\"count\":"));
        assertThat(waitingReads(gateway).used()).isZero();
    }

    @Test
    void countThatIsHiddenWhileAReadWaitsForItIsNotShown() {
        Gateway gateway = cells.gateway(config().with("count-cache", "0ms"));
        CellLink toA = gateway.client().cells().nearest(gateway.map().cells().get(0));
        CellLink toB = freezeLinkToB(gateway);
        CompletableFuture<HttpResponse<String>> page = Client.of(gateway).send("GET", "/v1/likes?posts=p", "");
        eventually(() -> assertThat(toB.calls() == 1 && toA.calls() == 0).isTrue());

        Client.of(gateway, "a", 0).ok("PUT", "/v1/posts/p/settings", HIDE);
        long hiddenAt = System.nanoTime();
        await().until(() -> System.nanoTime() - hiddenAt > PartialCounts.LONG_WAIT_NANOS);
        thawed.complete(null);

        assertThat(page.join().body()).contains("\"hidden\":true");
    }

    @Test
    void listIsChargedForTheRowsThatItHas() {
        FetchedValues values = cells.gateway(config()).client().reads().newValues(false);
        Subject authors = new Subject(Relation.AUTHOR, "p");

        assertThatThrownBy(() -> values.elementsAfter(authors, "", 1_000)).isInstanceOf(FetchedValues.Missing.class);
        assertThat(values.bytes()).isPositive();
        values.resume(values.fetch());

        assertThat(values.elementsAfter(authors, "", 1_000)).isEmpty();
        assertThat(values.bytes()).isZero();
    }

    @Test
    void largestPageFitsIntoAShareOfTheBudgetAndALargerReadIsRejected() {
        Gateway gateway = cells.gateway(config().with("memory-budget", "8MiB").with("rate-address", "1000000"));
        RegisterReader reader = gateway.http().feature(SharedServices.class).reader();
        var address = dev.likewise.node.budget.Client.of(InetAddress.getLoopbackAddress());

        assertThat(reader.offer(
                        address,
                        Runnable::run,
                        from -> FetchedValues.of(from.reads())
                                .await("large", 8 << 20, result -> 0, CompletableFuture::new)))
                .isEmpty();

        Client.of(gateway, "b", 0).ok("POST", "/v1/views", "{\"post\":\"p199\",\"viewer\":\"v\"}");
        String posts = IntStream.range(0, 200).mapToObj(i -> "p" + i).collect(Collectors.joining(","));
        eventually(() -> assertThat(Client.of(gateway)
                        .ok("GET", "/v1/likes?with=viewers&posts=" + posts, "")
                        .body())
                .containsOnlyOnce("\"viewers_approx\":1")
                .containsPattern("\"p199\":[^}]*\"viewers_approx\":1"));
    }
}
