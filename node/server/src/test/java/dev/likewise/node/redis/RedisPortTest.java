package dev.likewise.node.redis;

import static dev.likewise.node.budget.Resource.BODY_BYTES;
import static dev.likewise.node.budget.Resource.CONNECTIONS;
import static dev.likewise.node.budget.Resource.RESPONSE_BYTES;
import static dev.likewise.node.budget.Resource.SUBSCRIPTIONS;
import static dev.likewise.node.testing.TestSettings.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.node.api.Writes;
import dev.likewise.node.budget.Budget;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.Limits;
import dev.likewise.node.config.Limits.Timeouts;
import dev.likewise.node.config.MemoryShares;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.security.TlsFiles;
import dev.likewise.node.service.TapCounters.TapStatus;
import dev.likewise.node.service.TapCounters.Via;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.TestCertificate;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.node.testing.TestSettings;
import dev.likewise.testkit.Slow;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Redis port over a node in memory, which delays, fails or rejects writes as the test specifies. */
@Slow
public class RedisPortTest {
    private static final String ECHOED = "$16000|" + "x".repeat(16_000);
    private static final String ECHO = "*2|$4|ECHO|" + ECHOED;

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
        RedisSocket client = new RedisSocket(server.address().orElseThrow());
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

    private void holdResponses() {
        running.node.deliverBy((tap, response) -> held.add(() -> tap.executor().execute(response)));
    }

    private void releaseResponses() {
        running.node.deliverBy((tap, response) -> tap.executor().execute(response));
        held.forEach(Runnable::run);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().pollInterval(Duration.ofMillis(10)).until(condition);
    }

    private static void stays(Callable<Boolean> condition) {
        Awaitility.await().during(Duration.ofMillis(200)).until(condition);
    }

    @Test
    void writesAreBatchedRepliesKeepTheirOrderAndAReadDelaysLaterWrites() throws IOException {
        RedisSocket client = start(new RunningNode());
        holdResponses();
        client.send("SADD p a|SADD p b c|SCARD p|SREM p a").endOutput();
        await(() -> held.size() == 3);
        held.remove(2).run();
        held.remove(1).run();
        stays(() -> client.isSilent() && held.size() == 1);
        releaseResponses();
        assertThat(client.rest()).isEqualTo(":1|:2|:3|:1|");
        assertThat(running.counters.taps().get(Via.REDIS, true, TapStatus.CHANGED))
                .isEqualTo(3);
        assertThat(running.counters.redis().commands().sum()).isEqualTo(4);
    }

    @Test
    void longPipelineWaitsForItsWindow() throws IOException {
        RedisSocket client = start(new RunningNode());
        holdResponses();
        client.send("SREM p a|".repeat(8_000) + "QUIT");
        stays(() -> held.size() == 2_048);
        releaseResponses();
        assertThat(client.rest()).isEqualTo(":0|".repeat(8_000) + "+OK|");
    }

    @Test
    void writesWaitForCapacityUntilATimeout() throws IOException {
        RedisSocket client = start(new RunningNode());
        running.node.accepted = Writes.SubmitResult.OVERLOADED;
        client.send("SADD p a b|SREM p a|SCARD p");
        await(() -> running.node.rejectedTaps.get() > 1);
        running.node.accepted = Writes.SubmitResult.ACCEPTED;
        client.expect(":2|:1|:1");
        running.node.busy = true;
        client.send("SADD p c|SCARD p").expect("-TRYAGAIN too many writes are waiting|:1");
    }

    @Test
    void eachNodeFailureHasItsError() throws IOException {
        RedisSocket client = start(new RunningNode());
        running.node.clockWrong = true;
        client.send("SADD p a").expect("-READONLY this node's clock is wrong");
        running.node.registersFull = true;
        assertThat(client.send("SADD p a").line()).startsWith("-TRYAGAIN this register has too many credits");
        running.node.failing = true;
        client.send("SADD p a b").expect("-TRYAGAIN the command may or may not have been applied: the store failed");
        running.node.accepted = Writes.SubmitResult.NOT_WRITABLE;
        client.send("SADD p a b|SCARD p").expect("-READONLY the disk is full|:0");
        running.node.joining = true;
        for (String command : List.of("SADD p a", "GET p", "SUBSCRIBE likes:p")) {
            assertThat(client.send(command).line()).startsWith("-LOADING");
        }
    }

    @Test
    void invalidIdFailsItsCommandAndItsTransaction() throws IOException {
        start(new RunningNode())
                .send("SADD p a ÿ|MULTI|SADD p a|SADD ÿ a|EXEC|SCARD p")
                .expect("-ERR user: is not UTF-8|+OK|+QUEUED|-ERR post: is not UTF-8")
                .expect("-EXECABORT Transaction discarded because of previous errors.|:0");
    }

    @Test
    void keyFromJavaSerializationGetsTheRemedy() throws IOException {
        start(new RunningNode())
                .send("*2|$5|SCARD|$8|\u00ac\u00ed\0\5t\0\1p")
                .expect("-ERR post: is not UTF-8; in Spring, use StringRedisTemplate");
    }

    @Test
    void oversizedTransactionIsAbortedWithItsLimit() throws IOException {
        String large = "SADD p" + " a".repeat(8_000) + "|";
        assertThat(start(new RunningNode())
                        .send("MULTI|" + large.repeat(23) + "EXEC|SCARD p|QUIT")
                        .rest())
                .contains("|-TOOLARGE a transaction may take at most 8388608 bytes")
                .contains("|+QUEUED|-EXECABORT Transaction discarded because of TOOLARGE a transaction may take")
                .endsWith(":0|+OK|");
    }

    @Test
    void oversizedCommandGetsItsLimitAndTheConnectionRemainsUsable() throws IOException {
        String tooMany = "*12000|$4|MGET" + "|$1|p".repeat(11_999);
        String error = "-TOOLARGE a command may have at most 10002 arguments: split it";
        RedisSocket client = start(new RunningNode());
        client.send(tooMany + "|PING").expect(error + "|+PONG");
        client.send("MULTI|SADD p a|" + tooMany + "|EXEC").expect("+OK|+QUEUED|" + error);
        assertThat(client.line()).startsWith("-EXECABORT").contains("10002");
        client.send("CLIENT SETNAME " + "n".repeat(257) + "|SCARD p")
                .expect("-TOOLARGE a client name may have at most 256 bytes|:0");
    }

    private Budget budget(Resource resource) {
        return running.http.publicPort().budgets().of(resource);
    }

    /** Takes all but this amount of a budget, as other clients would. */
    private Budget.Lease leaveOnly(Resource resource, long amount) {
        Budget budget = budget(resource);
        Budget.Lease others = budget.lease(Client.TRUSTED);
        others.force(budget.usage().limit() - budget.used() - amount);
        return others;
    }

    private void closeClientsAndExpectAllBudgetsReturned() throws IOException {
        for (RedisSocket client : clients) {
            client.close();
        }
        await(() -> Stream.of(CONNECTIONS, BODY_BYTES, RESPONSE_BYTES, SUBSCRIPTIONS)
                .allMatch(resource -> budget(resource).used() == 0));
    }

    /** Small socket buffers, so that a few megabytes fill all buffers between the client and the node. */
    private RedisSocket connectWithSmallBuffers() throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(256 << 10);
        socket.setSendBufferSize(256 << 10);
        socket.connect(server.address().orElseThrow());
        clients.add(new RedisSocket(socket));
        return clients.get(clients.size() - 1);
    }

    @Test
    void pipelineThatIsWrittenBeforeAnyReplyIsReadGetsAllReplies() throws IOException {
        start(new RunningNode());
        assertThat(connectWithSmallBuffers()
                        .send((ECHO + "|").repeat(1_000) + "QUIT")
                        .rest()
                        .replace(ECHOED + "|", "."))
                .isEqualTo(".".repeat(1_000) + "+OK|");
        closeClientsAndExpectAllBudgetsReturned();
    }

    @Test
    void pipelineBeyondTheBudgetGetsAnErrorForEachRemainingCommand() throws IOException {
        start(new RunningNode());
        Budget.Lease others = leaveOnly(BODY_BYTES, 2 << 20);
        RedisSocket client = connectWithSmallBuffers().send((ECHO + "|").repeat(1_999) + ECHO);
        // One letter for each reply. The commands that are in the socket when the client begins to read may succeed.
        assertThat(client.endOutput()
                        .rest()
                        .replace(ECHOED + "|", "r")
                        .replaceAll("-TOOLARGE a pipeline [^|]* memory for requests, now \\d+ bytes[^|]*\\|", "e"))
                .hasSize(2_000)
                .matches("r+e+r*");
        others.release();
        closeClientsAndExpectAllBudgetsReturned();
    }

    @Test
    void transactionsShareTheBudgetAndSmallCommandsDoNotNeedIt() throws IOException {
        RedisSocket first = start(new RunningNode());
        Budget.Lease others = leaveOnly(BODY_BYTES, 1 << 20);
        String large = "MULTI" + ("|" + ECHO).repeat(40);
        first.send(large).expect("+OK" + "|+QUEUED".repeat(40));
        assertThat(connect().send(large + "|SADD p b|EXEC|QUIT").rest())
                .contains("-EXECABORT Transaction discarded because of TRYAGAIN", "request bodies (memory-budget")
                .endsWith("+OK|");

        others.force(1 << 20);
        RedisSocket small = connect().send("MULTI|SADD p a|EXEC|SCARD p").expect("+OK|+QUEUED|*1|:1|:1");
        assertThat(small.send("SADD p" + " u".repeat(100)).line()).startsWith("-TRYAGAIN");
        others.release();
        closeClientsAndExpectAllBudgetsReturned();
    }

    @Test
    void commandsAfterARejectedMultiDoNotRun() throws IOException {
        RedisSocket client = start(new RunningNode());
        Budget.Lease others = leaveOnly(BODY_BYTES, 0);
        client.send("SADD p" + " u".repeat(100) + "|MULTI");
        assertThat(List.of(client.line(), client.line())).allMatch(reply -> reply.startsWith("-TRYAGAIN"));
        others.release();
        assertThat(client.send("SADD p a|EXEC|SCARD p|QUIT").rest())
                .startsWith("+QUEUED|-EXECABORT")
                .endsWith("|:0|+OK|");
    }

    @Test
    void incompleteCommandIsChargedAndSkippedBeyondTheBudget() throws IOException {
        RedisSocket client = start(new RunningNode());
        Budget.Lease others = leaveOnly(BODY_BYTES, 256 << 10);
        String words = (ECHOED + "|").repeat(9) + ECHOED;
        client.send("*31|$4|ECHO|" + words);
        await(() -> budget(BODY_BYTES).used() - others.amount() > 150_000);
        assertThat(client.send(words).line()).startsWith("-TRYAGAIN").contains("request bodies (memory-budget");
        await(() -> budget(BODY_BYTES).used() == others.amount());
        client.send(words + "|PING").expect("+PONG");
    }

    @Test
    void unreadRepliesAreChargedAndEndTheConnectionBeyondTheBudget() throws IOException {
        start(new RunningNode());
        String pipeline = (ECHO + "|").repeat(600) + "PING";
        connectWithSmallBuffers().send(pipeline);
        await(() -> budget(RESPONSE_BYTES).used() > 32 << 10);
        closeClientsAndExpectAllBudgetsReturned();

        leaveOnly(RESPONSE_BYTES, 0);
        RedisSocket client = connectWithSmallBuffers();
        assertThatThrownBy(() -> client.send(pipeline).send(pipeline).send(pipeline))
                .isInstanceOf(IOException.class);
        connect().send("SADD p a").expect(":1");
    }

    @Test
    void unauthenticatedClientGetsFewReplies() throws IOException {
        assertThat(start(TestNodes.withTokens()).send("a|".repeat(5_000)).rest().split("\\|"))
                .hasSize(101)
                .endsWith("-NOAUTH closing the connection after 100 commands without a valid token");
    }

    @Test
    void unauthenticatedClientHoldsAFewKilobytes() throws IOException {
        RedisSocket client = start(TestNodes.withTokens());
        client.send("*10|" + (ECHOED + "|").repeat(9) + ECHOED + "|*11" + "|$1|x".repeat(11))
                .expect("-NOAUTH a command may have at most 25600 bytes before authentication: send AUTH first")
                .expect("-NOAUTH a command may have at most 10 arguments before authentication: send AUTH first");
        client.send("*3|$4|AUTH|$9000|" + "x".repeat(9_000));
        await(() -> budget(BODY_BYTES).used() == 8 << 10);
    }

    @Test
    void unauthenticatedClientTimesOutWithinACommand() throws IOException {
        RedisSocket client = start(TestNodes.withTokens(new Timeouts(LONG, 2_000, LONG, 2_000)))
                .send("*3|$4|AUTH");
        assertThat(client.rest()).isEqualTo("-NOAUTH closing the connection after 2000 ms without a valid token|");
    }

    @Test
    void largeCommandMayFollowAuthInOneWrite() throws IOException {
        start(TestNodes.withTokens())
                .send("AUTH " + TestTokens.longLived("app", "likes:batch") + ("|" + ECHO).repeat(8))
                .expect("+OK" + ("|" + ECHOED).repeat(8));
    }

    @Test
    void wholeSetsAreReadUpToTheirLimit() throws IOException {
        RedisSocket client = start(new RunningNode());
        for (int from = 0; from < 10_000; from += 2_000) {
            client.send(IntStream.range(from, from + 2_000)
                            .mapToObj(user -> " " + user)
                            .collect(Collectors.joining("", "SADD p", "")))
                    .expect(":2000");
        }
        assertThat(connect().send("SMEMBERS p|QUIT").rest())
                .startsWith("*10000|$1|0|")
                .endsWith("|$4|9999|+OK|");
        String error = "-TOOLARGE SMEMBERS and SINTER read at most 10000 likers: use SSCAN or SMISMEMBER";
        client.send("SADD q 1|SINTER q p|SADD p more|SMEMBERS p").expect(":1|" + error + "|:1|" + error);
        assertThat(client.send("HELLO 3|SMEMBERS q|QUIT").rest()).endsWith("|~1|$1|1|+OK|");
    }

    @Test
    void transactionCompletesAfterItsClientDisconnects() throws IOException {
        start(new RunningNode()).close();
        holdResponses();
        Socket socket = new Socket(
                server.address().orElseThrow().getAddress(),
                server.address().orElseThrow().getPort());
        socket.setSoLinger(true, 0);
        try (RedisSocket client = new RedisSocket(socket)) {
            client.send("MULTI|SADD p a|SCARD p|SADD p b|EXEC");
            await(() -> held.size() == 1);
        }
        releaseResponses();
        await(() -> running.node.register("p", "b").present());
    }

    @Test
    void messageWaitsForTheEndOfTheExecReply() throws IOException {
        RedisSocket client = start(new RunningNode());
        holdResponses();
        client.send("HELLO 3|SUBSCRIBE likes:p|MULTI|SADD p a|EXEC");
        stays(() -> held.size() == 1);
        releaseResponses();
        await(() -> running.counters.live().pushes().sum() == 1);
        assertThat(client.send("QUIT").rest()).startsWith("%7|").endsWith("*1|:1|>3|$7|message|$7|likes:p|$1|1|+OK|");
    }

    @Test
    void hiddenCountAppearsInNoReplyOrMessage() throws IOException {
        RedisSocket client = start(new RunningNode());
        hide(true);
        RedisSocket subscriber = connect().send("SUBSCRIBE likes:p").expect("*3|$9|subscribe|$7|likes:p|:1");
        client.send("EXISTS p|TYPE p|SADD p a|EXISTS p").expect(":1|+set|:1|:1");
        client.send("MGET p q|SISMEMBER p a").expect("*2|$-1|$1|0|:1");
        for (String command : List.of("SCARD p", "SSCAN p 0", "SRANDMEMBER p", "SMEMBERS p", "SINTER p q")) {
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
        leaveOnly(SUBSCRIPTIONS, 1_000);
        first.send("SUBSCRIBE" + names(1_000) + "|PSUBSCRIBE" + names(256));
        await(() -> running.counters.redis().subscriptions().sum() == 1_256);
        RedisSocket second = connect();
        assertThat(second.send("SUBSCRIBE likes:p").line())
                .startsWith("-TRYAGAIN")
                .contains("live counts (the heap size");
        assertThat(second.send("PSUBSCRIBE *").line()).startsWith("-TRYAGAIN").contains("256");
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
        String rejected = "-NOAUTH Authentication required.";
        for (String command : List.of("SADD p a", "GET p", "PSUBSCRIBE *", "MULTI", "INFO", "HELLO 3")) {
            client.send(command).expect(rejected);
        }
        client.send("AUTH " + TestTokens.longLived("app", "") + "|SADD p a")
                .expect("-WRONGPASS the token lacks the scope likes:batch|" + rejected);
        client.send("AUTH " + TestTokens.longLived("app", "likes:batch") + "|SADD p a|SSCAN p 0|RESET|SADD p b")
                .expect("+OK|:1|-NOPERM the token lacks the scope likers:read|+RESET|" + rejected);
        client.send("HELLO 3 AUTH default " + TestTokens.longLived("app", "likes:batch likers:read"));
        assertThat(client.send("SRANDMEMBER p|QUIT").rest()).startsWith("%7|").endsWith("|$1|a|+OK|");
        assertThat(connect().send("AUTH x|".repeat(5)).rest())
                .matches("(-WRONGPASS [^|]*\\|){3}-NOAUTH closing the connection after 3 wrong tokens\\|");
    }

    @Test
    void anExpiredTokenStopsCommandsAndMessages() throws IOException {
        RedisSocket client = start(TestNodes.withTokens());
        String lasting = "AUTH " + TestTokens.longLived("app", "likes:batch");
        RedisSocket other = connect().send(lasting).expect("+OK");
        Map<String, Object> claims = TestTokens.claims("app");
        claims.put("scope", "likes:batch");
        Instant expiry = Instant.now().plus(Duration.ofDays(1));
        claims.put("exp", expiry.getEpochSecond());
        String expiring = "AUTH " + TestTokens.hs256(claims);
        RedisSocket subscriber =
                connect().send(expiring + "|SUBSCRIBE likes:p").expect("+OK|*3|$9|subscribe|$7|likes:p|:1");
        client.send(expiring).expect("+OK");
        running.setTime(expiry.plusSeconds(TestTokens.LEEWAY_SECONDS));
        client.send("SADD q a").expect("-NOAUTH the token has expired");
        other.send("SADD p a").expect(":1");
        stays(subscriber::isSilent);
        client.send(lasting + "|SCARD p").expect("+OK|:1");
    }

    @Test
    void patternSubscriberThatWouldMissCountsIsDisconnected() throws IOException {
        RedisSocket client = start(new RunningNode()).send("PSUBSCRIBE x").expect("*3|$10|psubscribe|$1|x|:1");
        CountDownLatch reading = new CountDownLatch(1);
        CountDownLatch flooded = new CountDownLatch(1);
        running.node.beforeReads = () -> {
            reading.countDown();
            flooded.await();
        };
        running.node.setEntry("first", new CounterEntry(1, 0));
        await(() -> reading.getCount() == 0);
        IntStream.rangeClosed(0, 100_000).forEach(i -> running.node.setEntry("p" + i, new CounterEntry(1, 0)));
        flooded.countDown();
        assertThat(client.rest()).startsWith("-TOOLARGE patterns follow at most 100000 changed posts");
    }

    @Test
    void theCertificateOfThePublicPortIsUsed(@TempDir Path dir) throws IOException {
        TlsFiles files = TestCertificate.files(dir);
        TestCertificate certificate = TestCertificate.make(Algorithm.ecp256).write(files);
        RedisSocket plain = start(new RunningNode(TestSettings.withTls(files, TestSettings.TIMEOUTS)));
        assertThat(plain.send("SADD p a").rest()).doesNotContain(":1");
        try (RedisSocket client = new RedisSocket(certificate
                .trusting()
                .getSocketFactory()
                .createSocket("127.0.0.1", server.address().orElseThrow().getPort()))) {
            assertThat(client.send("SADD p a|QUIT").rest()).isEqualTo(":1|+OK|");
        }
    }

    @Test
    void httpRequestBodyIsNotExecuted() throws IOException {
        assertThat(start(new RunningNode())
                        .send("POST / HTTP/1.1|Host: x||SADD p a")
                        .rest())
                .isEqualTo("-ERR Protocol error: this port does not speak HTTP|");
        connect().send("SCARD p").expect(":0");
    }

    @Test
    void connectionsShareTheBudgetAndAuthenticationLiftsTheShareOfAnAddress() throws IOException {
        String auth = "AUTH " + TestTokens.longLived("app", "likes:batch");
        MemoryShares memory = TestSettings.memory(1 << 20, 1 << 20, 1 << 20, TestSettings.SUBSCRIPTIONS_MAX);
        Limits limits = new Limits(1 << 20, 8, 4);
        start(TestNodes.withTokens(TestSettings.addressShares(), limits, memory))
                .send(auth)
                .expect("+OK");
        List<RedisSocket> unauthenticated = List.of(connect(), connect(), connect());
        for (RedisSocket client : unauthenticated) {
            client.send("PING").expect("-NOAUTH Authentication required.");
        }
        assertThat(connect().rest()).startsWith("-ERR max number of clients reached: this address has used its share");

        for (RedisSocket client : unauthenticated) {
            client.send(auth).expect("+OK");
        }
        assertThat(connect().rest())
                .startsWith("-ERR max number of clients reached")
                .contains("connections-max");
    }

    @Test
    void idleAuthenticatedConnectionOutlivesAnUnauthenticatedOne() throws IOException {
        RedisSocket idle = start(TestNodes.withTokens(new Timeouts(100, 10_000, LONG, 2_000)));
        idle.send("AUTH " + TestTokens.longLived("app", "likes:batch")).expect("+OK");
        running.startTimers();
        assertThat(connect().rest()).startsWith("-NOAUTH closing the connection");
        idle.send("PING").expect("+PONG");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void idleConnectionIsProbedWithinTwoMinutes() throws IOException {
        start(new RunningNode()).send("PING").expect("+PONG");
        // An established socket on the server's port, whose timer 2 (keepalive) expires in so many hundredths of a
        // second.
        Pattern socket = Pattern.compile(":%04X \\w+:\\w+ 01 \\S+ 02:(\\w+) "
                .formatted(server.address().orElseThrow().getPort()));
        await(() -> {
            Path ipv6 = Path.of("/proc/net/tcp6");
            Matcher timer = socket.matcher(
                    Files.readString(Path.of("/proc/net/tcp")) + (Files.exists(ipv6) ? Files.readString(ipv6) : ""));
            return timer.find() && Long.parseLong(timer.group(1), 16) <= 120 * 100;
        });
    }

    @Test
    void clientThatNeverReadsIsDropped() throws IOException {
        RedisSocket client = start(new Timeouts(LONG, LONG, 100, 2_000));
        leaveOnly(BODY_BYTES, 2 << 20);
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 8_000; i++) {
                        client.send(ECHO);
                    }
                })
                .isInstanceOf(IOException.class);
        assertThat(running.counters.redis().dropped().sum()).isOne();
    }

    @Test
    void drainRepliesToCommandsAlreadyRead() throws Exception {
        RedisSocket client = start(new RunningNode());
        holdResponses();
        client.send("SADD p a|SCARD p|SADD p b");
        await(() -> held.size() == 1);
        server.drain(0);
        releaseResponses();
        assertThat(client.rest()).isEqualTo(":1|:1|:1|");
    }
}
