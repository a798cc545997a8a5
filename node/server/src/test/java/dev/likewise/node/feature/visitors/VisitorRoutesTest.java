package dev.likewise.node.feature.visitors;

import static dev.likewise.node.contract.VisitorCases.TOKEN;
import static dev.likewise.node.contract.VisitorCases.VISITOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.common.AddressBlock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.ThroughGateway;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.config.NewPostSettings;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.RateSettings;
import dev.likewise.node.contract.VisitorCases;
import dev.likewise.node.testing.RawClient;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.TestJson;
import dev.likewise.node.testing.TestNodes;
import dev.likewise.testkit.Slow;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits, proof of work and keys of visitors, and interrupted adoptions. The clock is frozen. */
public class VisitorRoutesTest {
    private static final String[] JSON = {"Content-Type", "application/json"};

    /** The burst size at one visitor per hour. */
    private static final int BURST = 5;

    private static RunningNode limited(int perHour, String... proxies) {
        List<AddressBlock> trusted = NodeConfig.of("c", "r", "n", Path.of("unused"))
                .with("insecure", "true")
                .with("trusted-proxies", proxies)
                .api()
                .rates()
                .trustedProxies();
        return TestNodes.withVisitors(
                TestNodes.VISITOR_KEY, 0, new RateSettings(0, 0, trusted, perHour, NewPostSettings.OFF));
    }

    private static HttpResponse<String> visit(RunningNode node, String... headers) {
        return node.call("POST", node.uri("/v1/visitors"), "", headers);
    }

    private static long admitted(RunningNode node, int tries, IntFunction<String> address) {
        return IntStream.range(0, tries)
                .filter(i -> visit(node, "X-Forwarded-For", address.apply(i)).statusCode() == 201)
                .count();
    }

    private static String element(HttpResponse<String> response, String name) {
        return TestJson.object(response.body()).get(name).toString();
    }

    private static String idIn(HttpResponse<String> response) {
        String claims = element(response, "token").split("\\.", -1)[1];
        return TestJson.object(new String(Base64.getUrlDecoder().decode(claims), StandardCharsets.UTF_8))
                .get("sub")
                .toString();
    }

    @Test
    @Slow
    void tenThousandNewVisitorsFromOneAddressAreLimited() {
        try (RunningNode node = limited(60);
                RawClient client = node.raw()) {
            int admitted = 0;
            for (int i = 0; i < 10_000; i++) {
                // Without trusted-proxies, the header must not help.
                client.send("POST /v1/visitors HTTP/1.1\r\nHost: localhost\r\nX-Forwarded-For: 10.0." + i % 256
                        + ".1\r\n\r\n");
                admitted += client.response().status() == 201 ? 1 : 0;
            }

            assertThat(admitted).isEqualTo(300);
            assertThat(visit(node).headers().firstValue("Retry-After")).hasValue("60");
            assertThat(node.http.services().rates().hint()).get().asString().contains("trusted-proxies");
            assertThat(visit(node, "Authorization", "Bearer " + TOKEN).statusCode())
                    .isEqualTo(200);
            node.nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
            assertThat(visit(node).statusCode()).isEqualTo(201);
            assertThat(visit(node).statusCode()).isEqualTo(429);
        }
    }

    @Test
    void behindAProxyAddressesAndNetworksAreLimited() {
        try (RunningNode node = limited(1, "127.0.0.1")) {
            assertThat(admitted(node, 30, i -> "192.0.2.1")).isEqualTo(BURST);
            assertThat(admitted(node, 30, i -> "192.0.2." + (i + 2))).isEqualTo(3 * BURST);
            assertThat(admitted(node, 1, i -> "192.0.3.1")).isOne();
            assertThat(admitted(node, 30, i -> "2001:db8:1:1::" + i)).isEqualTo(BURST);
            assertThat(admitted(node, 30, i -> "2001:db8:1:" + (i + 2) + "00::1"))
                    .isEqualTo(3 * BURST);
            assertThat(admitted(node, 1, i -> "2001:db8:2::1")).isOne();
        }
    }

    @Test
    void limitedAddressBehindAProxyIsNamedForTenMinutes() {
        try (RunningNode node = limited(1, "127.0.0.1")) {
            admitted(node, BURST + 9, i -> "192.0.2.1");
            assertThat(node.http.services().rates().hint()).isEmpty();

            admitted(node, 1, i -> "192.0.2.1");
            assertThat(node.http.services().rates().hint().orElseThrow())
                    .contains("192.0.2.1", "trusted-proxies", "rate-visitors");

            node.nanos.addAndGet(TimeUnit.MINUTES.toNanos(10));
            assertThat(node.http.services().rates().hint()).isEmpty();
        }
    }

    /** The first nonce from {@code from} on whose hash begins with exactly this many zero bits, at most 15. */
    private static int nonce(String challenge, int zeroBits, int from) throws Exception {
        for (int nonce = from; ; nonce++) {
            byte[] hash = MessageDigest.getInstance("SHA-256")
                    .digest((challenge + ":" + nonce).getBytes(StandardCharsets.UTF_8));
            if (Integer.numberOfLeadingZeros(hash[0] << 24 | (hash[1] & 0xff) << 16) == zeroBits) {
                return nonce;
            }
        }
    }

    private static HttpResponse<String> solve(RunningNode node, String challenge, int nonce) {
        return node.call(
                "POST",
                node.uri("/v1/visitors"),
                "{\"challenge\":\"" + challenge + "\",\"nonce\":\"" + nonce + "\"}",
                JSON);
    }

    @Test
    void oneChallengeYieldsOneVisitorOnAnyNode() throws Exception {
        try (RunningNode one = TestNodes.withVisitors(TestNodes.VISITOR_KEY, 9, RateSettings.OFF);
                RunningNode other = TestNodes.withVisitors(TestNodes.VISITOR_KEY, 9, RateSettings.OFF)) {
            Map<String, Object> asked = TestJson.object(visit(one).body());
            String challenge = asked.get("challenge").toString();
            int first = nonce(challenge, 9, 0);

            assertThat(asked).containsEntry("bits", 9L).containsEntry("type", "/problems/work-required");
            assertThat(solve(one, challenge, nonce(challenge, 8, 0)).statusCode())
                    .isEqualTo(403);
            assertThat(idIn(solve(one, challenge, first)))
                    .isEqualTo(idIn(solve(other, challenge, nonce(challenge, 9, first + 1))));
            assertThat(visit(one, "Authorization", "Bearer " + challenge).statusCode())
                    .as("a challenge is not a token")
                    .isEqualTo(403);
            for (String bad : List.of(VisitorCases.signed("work+jwt", VISITOR, 1), TOKEN, "made-up")) {
                assertThat(solve(one, bad, nonce(bad, 9, 0)).statusCode()).isEqualTo(403);
            }
            assertThat(visit(one, "Authorization", "Bearer " + TOKEN).statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void expiredOrAccountTokenIsRejected() {
        try (RunningNode node = TestNodes.withVisitors()) {
            for (String token : List.of(
                    VisitorCases.signed("visitor+jwt", VISITOR, 1),
                    VisitorCases.signed("visitor+jwt", "anna", VisitorCases.IN_2099))) {
                assertThat(visit(node, "Authorization", "Bearer " + token).statusCode())
                        .isEqualTo(401);
                assertThat(adopt(node, token).statusCode()).isEqualTo(400);
            }
        }
    }

    @Test
    void visitorSurvivesKeyRotationByRenewing(@TempDir Path dir) throws Exception {
        Path file = Files.copy(TestNodes.VISITOR_KEY, dir.resolve("key"));
        String fresh = "n".repeat(32) + "\n";
        Files.writeString(file, fresh + Files.readString(file));
        try (RunningNode node = TestNodes.withVisitors(file, 0, RateSettings.OFF)) {
            String renewed = element(visit(node, "Authorization", "Bearer " + TOKEN), "token");

            Files.writeString(file, fresh);

            await().until(() -> visit(node, "Authorization", "Bearer " + TOKEN).statusCode() == 401);
            assertThat(visit(node, "Authorization", "Bearer " + TOKEN).headers().firstValue("Retry-After"))
                    .as("the browser should request a new token instead of waiting for the old key")
                    .isEmpty();
            assertThat(idIn(visit(node, "Authorization", "Bearer " + renewed))).isEqualTo(VISITOR);
        }
    }

    @Test
    void socketAcceptsAVisitorAndIgnoresOtherTokensUnderAuthNone() {
        try (RunningNode node = TestNodes.withVisitors();
                SocketClient socket = SocketClient.to(node, "")) {
            socket.next("hello");
            socket.send("{\"type\":\"auth\",\"token\":\"" + TOKEN + "\"}").tap("like", "p", "1");

            assertThat(socket.until("ack").get("user").asText()).isEqualTo(VISITOR);
            assertThat(node.like("p", "anna", "Authorization", "Bearer other").statusCode())
                    .isEqualTo(201);
            assertThat(node.get("/v1/posts/p/likes?with=sample", "Authorization", "Basic eA==")
                            .body())
                    .contains("\"count\":2", "\"sample\":[{\"user\":\"anna\",\"reaction\":\"👍\"}]");
        }
    }

    @Test
    void listSkipsAllVisitorsInOneStep() {
        try (RunningNode node = TestNodes.withVisitors()) {
            IntStream.range(0, 2_000)
                    .forEach(i -> node.node.mergeRemote("p", "~visitor:" + i, true, HybridTimestamp.ofMicros(1)));
            node.like("p", "~~last");
            int before = node.node.memberScans.get();

            assertThat(node.get("/v1/posts/p/likers?user=u").body())
                    .contains("~~last")
                    .doesNotContain("visitor");
            assertThat(node.node.memberScans.get() - before)
                    .as("two scans per cell, and one for the author whose blocks apply")
                    .isEqualTo(ThroughGateway.isOn() ? 5 : 3);
        }
    }

    @Test
    void aVisitorCannotBeAnAuthor() {
        try (RunningNode node = TestNodes.withVisitors()) {
            String body = "{\"author\":\"" + VISITOR + "\",\"hide_count\":false}";

            assertThat(node.call("PUT", node.uri("/v1/posts/p/settings"), body, JSON)
                            .statusCode())
                    .isEqualTo(400);
        }
    }

    private static HttpResponse<String> adopt(RunningNode node, String token) {
        return node.call("POST", node.uri("/v1/me/adopt?user=anna"), "{\"visitor_token\":\"" + token + "\"}", JSON);
    }

    private static List<String> likers(RunningNode node, String post) {
        return node.node.replicas().stream()
                .flatMap(replica -> replica.elementsAfter(new Subject(Relation.LIKE, post), "", 10).stream())
                .map(liker -> liker.element())
                .sorted()
                .toList();
    }

    /** Two likes take five writes: the adoption marker, two likes and two unlikes. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void interruptedAdoptionLosesNothingAndTheNextOneCompletesIt(int writes) {
        try (RunningNode node = TestNodes.withVisitors()) {
            VisitorCases.like(node, "a");
            VisitorCases.like(node, "b");
            AtomicInteger left = new AtomicInteger(writes);
            node.node.deliverBy((tap, completion) -> {
                if (left.decrementAndGet() == 0) {
                    node.node.accepted = SubmitResult.NOT_WRITABLE;
                }
                tap.executor().execute(completion);
            });

            assertThat(adopt(node, TOKEN).statusCode()).isEqualTo(503);
            assertThat(List.of(likers(node, "a"), likers(node, "b"))).noneMatch(List::isEmpty);

            node.node.accepted = SubmitResult.ACCEPTED;
            assertThat(adopt(node, TOKEN).statusCode()).isEqualTo(200);
            assertThat(List.of(likers(node, "a"), likers(node, "b"))).containsOnly(List.of("anna"));
        }
    }
}
