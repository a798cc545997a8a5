package dev.likewise.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.PnCounter;
import dev.likewise.node.api.Taps;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Outcome;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Via;
import dev.likewise.node.http.server.Limits;
import dev.likewise.node.http.server.Limits.Timeouts;
import dev.likewise.node.redis.RedisServer;
import dev.likewise.node.redis.RedisSocket;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.testkit.Slow;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Redis port over a fake node, which answers late, fails or refuses when a test says so. */
@Slow
class RedisPortTest {
    private final List<RedisSocket> clients = new ArrayList<>();
    private final List<Runnable> held = new CopyOnWriteArrayList<>();
    private RunningNode running;
    private RedisServer server;

    private RedisSocket start(RunningNode node) throws IOException {
        running = node;
        server = node.startRedis();
        return connect();
    }

    private RedisSocket start(Timeouts timeouts) throws IOException {
        return start(new RunningNode(TestSettings.with(Limits.DEFAULT, timeouts, List.of())));
    }

    private RedisSocket connect() throws IOException {
        RedisSocket client = new RedisSocket(server.address());
        clients.add(client);
        return client;
    }

    @AfterEach
    void stop() throws IOException {
        for (RedisSocket client : clients) {
            client.close();
        }
        server.close();
        running.close();
    }

    private void holdAnswers() {
        running.node.deliverBy((tap, answer) -> held.add(() -> tap.executor().execute(answer)));
    }

    private void releaseAnswers() {
        running.node.deliverBy((tap, answer) -> tap.executor().execute(answer));
        held.forEach(Runnable::run);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    private static void stays(Callable<Boolean> condition) {
        Awaitility.await()
                .during(Duration.ofMillis(200))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }

    @Test
    void writesGoTogetherRepliesKeepTheirOrderAndAReadHoldsLaterWritesBack() throws IOException {
        RedisSocket client = start(new RunningNode());
        holdAnswers();
        client.send("SADD p a|SADD p b c|SCARD p|SREM p a").endOutput();
        await(() -> held.size() == 3);
        held.remove(2).run();
        held.remove(1).run();
        stays(() -> client.isSilent() && held.size() == 1);
        releaseAnswers();
        assertThat(client.rest()).isEqualTo(":1|:2|:3|:1|");
        assertThat(running.counters.taps().get(Via.REDIS, true, Outcome.CHANGED))
                .isEqualTo(3);
        assertThat(running.counters.redis().commands().sum()).isEqualTo(4);
    }

    @Test
    void aLongPipelineWaitsForItsWindow() throws IOException {
        RedisSocket client = start(new RunningNode());
        holdAnswers();
        client.send("SREM p a|".repeat(8_000) + "QUIT");
        stays(() -> held.size() == 2_048);
        releaseAnswers();
        assertThat(client.rest()).isEqualTo(":0|".repeat(8_000) + "+OK|");
    }

    @Test
    void writesWaitForRoomButNotForEver() throws IOException {
        RedisSocket client = start(new RunningNode());
        running.node.accepted = Taps.Accepted.OVERLOADED;
        client.send("SADD p a b|SREM p a|SCARD p");
        await(() -> running.node.refusedTaps.get() > 1);
        running.node.accepted = Taps.Accepted.TAKEN;
        client.expect(":2|:1|:1");
        running.node.busy = true;
        client.send("SADD p c|SCARD p").expect("-TRYAGAIN too many taps are waiting|:1");
    }

    @Test
    void eachTroubleOfTheNodeHasItsError() throws IOException {
        RedisSocket client = start(new RunningNode());
        running.node.clockWrong = true;
        client.send("SADD p a").expect("-READONLY this node's clock is wrong");
        running.node.failing = true;
        client.send("SADD p a b").expect("-TRYAGAIN the command may or may not count: the store failed");
        running.node.accepted = Taps.Accepted.NOT_WRITABLE;
        client.send("SADD p a b|SCARD p").expect("-READONLY the disk is full|:0");
        running.node.joining = true;
        for (String command : List.of("SADD p a", "GET p", "SUBSCRIBE likes:p")) {
            assertThat(client.send(command).line()).startsWith("-LOADING");
        }
    }

    @Test
    void oneWrongIdStopsItsCommandAndItsTransaction() throws IOException {
        start(new RunningNode())
                .send("SADD p a ÿ|MULTI|SADD p a|SADD ÿ a|EXEC|SCARD p")
                .expect("-ERR user: is not UTF-8|+OK|+QUEUED|-ERR post: is not UTF-8")
                .expect("-EXECABORT Transaction discarded because of previous errors.|:0");
    }

    @Test
    void aTransactionHasALimit() throws IOException {
        String large = "SADD p" + " a".repeat(8_000) + "|";
        assertThat(start(new RunningNode())
                        .send("MULTI|" + large.repeat(22) + "EXEC|SCARD p|QUIT")
                        .rest())
                .contains("too large", "-EXECABORT")
                .endsWith(":0|+OK|");
    }

    @Test
    void allTransactionsTogetherHaveALimit() throws IOException {
        RedisSocket small = start(new RunningNode());
        String large = "MULTI" + ("|ECHO " + "x".repeat(16_000)).repeat(250);
        for (long held = 0; held <= Limits.DEFAULT.bodiesBytesMax(); held += large.length()) {
            try {
                connect().send(large);
            } catch (IOException dropped) {
                break;
            }
        }
        await(() -> running.counters.redis().dropped().sum() > 0);
        small.send("MULTI|SADD p a|EXEC").expect("+OK|+QUEUED|*1|:1");

        for (RedisSocket client : clients) {
            client.close();
        }
        await(() -> running.counters.redis().connections().sum() == 0);
        assertThat(connect().send(large + "|DISCARD|QUIT").rest()).endsWith("+OK|+OK|");
    }

    @Test
    void aClientWithoutATokenGetsFewReplies() throws IOException {
        assertThat(start(TestNodes.withTokens()).send("a|".repeat(5_000)).rest().split("\\|").length)
                .isEqualTo(100);
    }

    @Test
    void aTransactionEndsThoughItsClientIsGone() throws IOException {
        start(new RunningNode()).close();
        holdAnswers();
        Socket socket =
                new Socket(server.address().getAddress(), server.address().getPort());
        socket.setSoLinger(true, 0);
        try (RedisSocket client = new RedisSocket(socket)) {
            client.send("MULTI|SADD p a|SCARD p|SADD p b|EXEC");
            await(() -> held.size() == 1);
        }
        releaseAnswers();
        await(() -> running.node.register("p", "b").present());
    }

    @Test
    void aMessageWaitsForTheEndOfTheReplyToExec() throws IOException {
        RedisSocket client = start(new RunningNode());
        holdAnswers();
        client.send("HELLO 3|SUBSCRIBE likes:p|MULTI|SADD p a|EXEC");
        stays(() -> held.size() == 1);
        releaseAnswers();
        await(() -> running.counters.live().pushes() == 1);
        assertThat(client.send("QUIT").rest()).startsWith("%7|").endsWith("*1|:1|>3|$7|message|$7|likes:p|$1|1|+OK|");
    }

    @Test
    void aHiddenCountIsInNoReplyAndNoMessage() throws IOException {
        RedisSocket client = start(new RunningNode());
        hide(true);
        RedisSocket subscriber = connect().send("SUBSCRIBE likes:p").expect("*3|$9|subscribe|$7|likes:p|:1");
        client.send("SADD p a|MGET p q|SISMEMBER p a").expect(":1|*2|$-1|$1|0|:1");
        for (String command : List.of("SCARD p", "SSCAN p 0", "SRANDMEMBER p")) {
            assertThat(client.send(command).line()).startsWith("-HIDDEN");
        }
        stays(subscriber::isSilent);
        hide(false);
        subscriber.expect("*3|$7|message|$7|likes:p|$1|1");
    }

    private void hide(boolean hidden) {
        String body = "{\"author\":\"ann\",\"hide_count\":" + hidden + "}";
        assertThat(running.call("PUT", running.uri("/v1/posts/p/settings"), body, "Content-Type", "application/json")
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void subscriptionsHaveALimitAndEndWithTheirConnection() throws IOException {
        RedisSocket first = start(new RunningNode());
        first.send("SUBSCRIBE" + names(1_000) + "|PSUBSCRIBE" + names(256));
        await(() -> running.counters.redis().subscriptions().sum() == 1_256);
        RedisSocket second = connect();
        assertThat(second.send("SUBSCRIBE likes:p").line()).startsWith("-TRYAGAIN");
        assertThat(second.send("PSUBSCRIBE *").line()).startsWith("-TRYAGAIN");
        assertThat(second.send("SUBSCRIBE news").line()).startsWith("-ERR no such channel");
        first.close();
        await(() -> running.counters.redis().subscriptions().sum() == 0);
        assertThat(second.send("SUBSCRIBE likes:p|PSUBSCRIBE *|QUIT").rest()).endsWith(":2|+OK|");
    }

    private static String names(int count) {
        return IntStream.range(0, count).mapToObj(i -> " likes:" + i).collect(Collectors.joining());
    }

    @Test
    void commandsNeedATokenWithTheScope() throws IOException {
        RedisSocket client = start(TestNodes.withTokens());
        String refused = "-NOAUTH Authentication required.";
        for (String command : List.of("SADD p a", "GET p", "PSUBSCRIBE *", "MULTI", "INFO", "HELLO 3")) {
            client.send(command).expect(refused);
        }
        client.send("AUTH " + TestTokens.forEver("app", "") + "|SADD p a")
                .expect("-WRONGPASS the token lacks the scope likes:batch|" + refused);
        client.send("AUTH " + TestTokens.forEver("app", "likes:batch") + "|SADD p a|SSCAN p 0|RESET|SADD p b")
                .expect("+OK|:1|-NOPERM the token lacks the scope likers:read|+RESET|" + refused);
        client.send("HELLO 3 AUTH default " + TestTokens.forEver("app", "likes:batch likers:read"));
        assertThat(client.send("SRANDMEMBER p|QUIT").rest()).startsWith("%7|").endsWith("|$1|a|+OK|");
        assertThat(connect().send("AUTH x|".repeat(5)).rest().split("\\|"))
                .hasSize(3)
                .allMatch(line -> line.startsWith("-WRONGPASS"));
    }

    @Test
    void anExpiredTokenStopsCommandsAndMessages() throws IOException {
        RedisSocket client = start(TestNodes.withTokens());
        String lasting = "AUTH " + TestTokens.forEver("app", "likes:batch");
        RedisSocket other = connect().send(lasting).expect("+OK");
        Map<String, Object> claims = TestTokens.claims("app");
        claims.put("scope", "likes:batch");
        claims.put("exp", Instant.now().getEpochSecond() + 4);
        String expiring = "AUTH " + TestTokens.hs256(claims);
        RedisSocket subscriber =
                connect().send(expiring + "|SUBSCRIBE likes:p").expect("+OK|*3|$9|subscribe|$7|likes:p|:1");
        client.send(expiring).expect("+OK");
        await(() -> client.send("SADD q a").line().equals("-NOAUTH the token has expired"));
        other.send("SADD p a").expect(":1");
        stays(subscriber::isSilent);
        client.send(lasting + "|SCARD p").expect("+OK|:1");
    }

    @Test
    void aClientWithoutATokenIsNotReadAndThenDropped() throws IOException {
        RedisSocket client = start(TestNodes.withTokens(new Timeouts(60_000, 2_000, 30_000, 2_000)));
        // Words of one long command, so that no reply slows the client down.
        client.send("*10|" + ("$16000|" + "x".repeat(16_000) + "|").repeat(10));
        await(() -> running.counters.redis().dropped().sum() == 1);
        assertThat(running.counters.redis().commands().sum()).isZero();
    }

    @Test
    void aPatternThatWouldMissCountsLosesItsConnection() throws IOException {
        RedisSocket client = start(new RunningNode()).send("PSUBSCRIBE x").expect("*3|$10|psubscribe|$1|x|:1");
        CountDownLatch reading = new CountDownLatch(1);
        CountDownLatch flooded = new CountDownLatch(1);
        running.node.beforeReads = () -> {
            reading.countDown();
            flooded.await();
        };
        running.node.setColumn("first", new PnCounter(1, 0));
        await(() -> reading.getCount() == 0);
        IntStream.rangeClosed(0, 100_000).forEach(i -> running.node.setColumn("p" + i, new PnCounter(1, 0)));
        flooded.countDown();
        assertThat(client.rest()).isEmpty();
    }

    @Test
    void theCertificateOfThePublicPortIsUsed(@TempDir Path dir) throws IOException {
        TlsFiles files = TestCertificate.files(dir);
        TestCertificate certificate = TestCertificate.make(Algorithm.ecp256).write(files);
        RedisSocket plain = start(new RunningNode(TestSettings.withTls(files, Timeouts.DEFAULT)));
        assertThat(plain.send("SADD p a").rest()).doesNotContain(":1");
        try (RedisSocket client = new RedisSocket(certificate
                .trusting()
                .getSocketFactory()
                .createSocket("127.0.0.1", server.address().getPort()))) {
            assertThat(client.send("SADD p a|QUIT").rest()).isEqualTo(":1|+OK|");
        }
    }

    @Test
    void aBrowsersBodyDoesNotRun() throws IOException {
        assertThat(start(new RunningNode())
                        .send("POST / HTTP/1.1|Host: x||SADD p a")
                        .rest())
                .isEqualTo("-ERR Protocol error: this port does not speak HTTP|");
        connect().send("SCARD p").expect(":0");
    }

    @Test
    void connectionsHaveALimit() throws IOException {
        start(new RunningNode(TestSettings.with(TestSettings.LIMITS, Timeouts.DEFAULT, List.of())));
        while (clients.size() < TestSettings.LIMITS.connectionsMax()) {
            connect();
        }
        await(() -> running.counters.redis().connections().sum() == clients.size());
        assertThat(connect().rest()).isEqualTo("-ERR max number of clients reached|");
    }

    @Test
    void anIdleConnectionEndsUnlessItSubscribes() throws IOException {
        RedisSocket subscriber = start(new Timeouts(1_000, 10_000, 30_000, 2_000));
        subscriber.send("SUBSCRIBE likes:p");
        assertThat(connect().rest()).isEmpty();
        assertThat(subscriber.send("QUIT").rest()).endsWith("+OK|");
    }

    @Test
    void aClientThatReadsNothingIsStoppedAndThenDropped() throws IOException {
        RedisSocket client = start(new Timeouts(60_000, 10_000, 100, 2_000));
        String echo = "*2|$4|ECHO|$16000|" + "x".repeat(16_000);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 8_000; i++) {
                        client.send(echo);
                    }
                })
                .isInstanceOf(IOException.class);
        assertThat(running.counters.redis().dropped().sum()).isOne();
    }

    @Test
    void aDrainAnswersWhatWasRead() throws Exception {
        RedisSocket client = start(new RunningNode());
        holdAnswers();
        client.send("SADD p a|SCARD p|SADD p b");
        await(() -> held.size() == 1);
        server.drain(0);
        releaseAnswers();
        assertThat(client.rest()).isEqualTo(":1|:1|:1|");
    }
}
