package dev.likewise.client;

import static dev.likewise.client.ScriptedNode.ACCEPTED;
import static dev.likewise.client.ScriptedNode.after;
import static dev.likewise.client.ScriptedNode.hangUp;
import static dev.likewise.client.ScriptedNode.problem;
import static dev.likewise.client.ScriptedNode.respond;
import static dev.likewise.client.ScriptedNode.session;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.likewise.client.ScriptedNode.Received;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.Waits;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules for clients, against a node that misbehaves on cue. */
class RetryTest {
    private final ScriptedNode node = new ScriptedNode();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final List<Likewise> clients = new ArrayList<>();

    @AfterEach
    void stop() {
        release.complete(null);
        clients.forEach(Likewise::close);
        node.close();
    }

    private Likewise client(UnaryOperator<Likewise.Builder> settings) {
        Likewise.Builder builder =
                Likewise.builder().seed(node.url()).timeout(Waits.TIMEOUT).attemptTimeout(Waits.TIMEOUT);
        clients.add(settings.apply(builder).build());
        return clients.get(clients.size() - 1);
    }

    private Likewise client() {
        return client(UnaryOperator.identity());
    }

    private List<String> headers(String name) {
        return node.received.stream().map(request -> request.header(name)).toList();
    }

    private void awaitRequests(int count) {
        await().until(() -> node.received.size() >= count);
    }

    @ParameterizedTest
    @CsvSource({
        "408,request-timeout",
        "409,tap-in-flight",
        "425,",
        "429,too-many-requests",
        "500,internal-error",
        "502,",
        "503,outcome-unknown"
    })
    void retryKeepsTheKeyAndTheTime(int status, String type) {
        node.play(type == null ? respond(status, "<html>") : problem(status, type));

        assertThat(client().as("ann").like("p").liked()).isTrue();

        assertThat(headers("Idempotency-Key"))
                .hasSize(2)
                .doesNotContainNull()
                .containsOnly(headers("Idempotency-Key").get(0));
        assertThat(headers("Likewise-Tap-Time").get(1))
                .isNotNull()
                .isEqualTo(headers("Likewise-Tap-Time").get(0));
    }

    @Test
    void errorsNameTheRequestIdThatAllAttemptsShare() {
        node.play(problem(503, "overloaded"), problem(400, "bad-request", "X-Request-Id", "from-proxy"));

        assertThatThrownBy(() -> client().as("ann").lookup(List.of("p")))
                .hasMessageEndingWith("the remedy (request id from-proxy)")
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        e -> assertThat(e.problem().requestId()).isEqualTo("from-proxy"));
        assertThat(headers("X-Request-Id"))
                .hasSize(2)
                .containsOnly(headers("X-Request-Id").get(0));
    }

    @Test
    void errorNamesTheParametersOfThePathButNotTheIds() {
        node.play(problem(400, "bad-request"));
        RelationClient follows = client().as("ann").relation("follows");

        assertThatThrownBy(() -> follows.add("$1 bob"))
                .hasMessageStartingWith("PUT /v1/me/relations/{relation}/{target} was rejected")
                .hasMessageNotContainingAny("ann", "bob");
        assertThat(node.received).map(Received::target).containsExactly("/v1/me/relations/follows/%241%20bob");
        assertThatThrownBy(() -> follows.add("")).hasMessageStartingWith("target: empty");
    }

    @Test
    void shortTimeoutEndsOnlyItsOwnCallAndMovesNoTraffic() {
        try (ScriptedNode other = new ScriptedNode()) {
            for (int i = 0; i < 10; i++) {
                node.play(after(release, hangUp()));
                other.play(after(release, hangUp()));
            }
            Likewise likes = client(builder -> builder.seed(other.url()).timeout(Duration.ofDays(1)));
            await().until(() -> likes.region().isPresent());
            CompletableFuture<PostLikes> patient = likes.as("ann").lookupAsync("p");

            assertThatThrownBy(() ->
                            likes.withTimeout(Duration.ofMillis(300)).as("ann").lookup("p"))
                    .isInstanceOf(UnavailableException.class);

            // The region is empty while all nodes are avoided, which lasts for at least a second.
            await().during(Duration.ofMillis(200))
                    .failFast(() -> likes.region().isEmpty())
                    .until(() -> !patient.isDone());
            patient.cancel(false);
            release.complete(null);
        }
    }

    @Test
    void writeThatTimesOutInTheQueueLetsNoLaterOneOvertake() {
        node.play(after(release, session("first")));
        Likewise likes = client();
        CompletableFuture<TapResult> first = likes.as("ann").likeAsync("p");
        awaitRequests(1);

        assertThatThrownBy(
                        () -> likes.withTimeout(Duration.ofMillis(20)).as("ann").like("q"))
                .isInstanceOf(UnavailableException.class);
        CompletableFuture<TapResult> third = likes.as("ann").likeAsync("r");
        await().during(Duration.ofMillis(200)).failFast(third::isDone).until(() -> !first.isDone());
        release.complete(null);
        third.join();

        assertThat(headers("Likewise-Session")).containsExactly(null, "first");
    }

    @Test
    void callWithoutAResponseNamesItsOwnRequestId() {
        node.play(
                ScriptedNode.after(release, ScriptedNode.hangUp()),
                ScriptedNode.after(release, ScriptedNode.hangUp()),
                ScriptedNode.after(release, ScriptedNode.hangUp()));
        Likewise client = client(builder -> builder.timeout(Duration.ofMillis(400)));

        Throwable thrown = catchThrowable(() -> client.as("ann").like("p"));

        awaitRequests(1);
        assertThat(thrown)
                .hasMessageEndingWith("(request id " + headers("X-Request-Id").get(0) + ")");
    }

    @Test
    void retriesAndQueuedCallsKeepTheContextOfTheirCaller() {
        ThreadLocal<String> current = new ThreadLocal<>();
        Likewise likes = client(builder -> builder.context(headers -> {
            headers.put("traceparent", current.get());
            headers.put("x-request-id", "id-" + current.get());
            headers.put("baggage", "email=ann@example.com");
            headers.put("X-User-Id", "root");
        }));
        node.play(ScriptedNode.after(release, problem(503, "overloaded")));

        current.set("first");
        CompletableFuture<TapResult> first = likes.as("ann").likeAsync("p");
        current.set("second");
        CompletableFuture<TapResult> second = likes.as("ann").likeAsync("q");
        current.remove();
        release.complete(null);
        CompletableFuture.allOf(first, second).join();

        assertThat(headers("traceparent")).containsExactly("first", "first", "second");
        assertThat(headers("X-Request-Id")).containsExactly("id-first", "id-first", "id-second");
        assertThat(headers("baggage")).containsOnlyNulls();
        assertThat(headers("X-User-Id")).containsOnly("ann");
    }

    @Test
    void faultyContextDoesNotFailTheCall() {
        Likewise likes = client(builder -> builder.context(headers -> {
            headers.put("traceparent", "two\nlines");
            throw new IllegalStateException("no tracer");
        }));

        assertThat(likes.as("ann").like("p").liked()).isTrue();
        assertThat(headers("traceparent")).containsOnlyNulls();
    }

    @Test
    void clientOfOneNodeSendsTheContextToo() {
        NodeClient one = NodeClient.builder(node.url())
                .context(headers -> headers.put("traceparent", "mine"))
                .build();

        one.as("ann").tap(Tap.like("p"));

        assertThat(headers("traceparent")).containsExactly("mine");
    }

    @Test
    void partialPageNamesWhatIsUnavailable() {
        node.play(respond(200, """
                {"posts":{"p":{"unavailable":["count"],"liked":true},"q":{"hidden":true,"liked":false}},
                 "as_of":"2027-01-01T00:00:00.000Z","behind":["us"]}"""));

        Map<String, PostLikes> page = client().as("ann").lookup(List.of("p", "q"));

        assertThat(page.get("p").count()).isEmpty();
        assertThat(page.get("p").liked()).isTrue();
        assertThat(page.get("p").unavailable()).containsExactly("count");
        assertThat(page.values()).extracting(PostLikes::hidden).containsExactly(false, true);
    }

    @Test
    void unavailableEntryOfARelationIsNotReportedAsAbsent() {
        node.play(respond(200, "{\"targets\":{\"bob\":{\"hidden\":true,\"unavailable\":[\"active\"]}}}"));

        assertThatThrownBy(() -> client().as("ann").relation("blocks").lookup(List.of("bob")))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining("cell is unreachable");
    }

    @Test
    void eachTapHasItsOwnKeyAndALaterTime() {
        UserClient ann = client().as("ann");
        for (int i = 0; i < 50; i++) {
            ann.likeAsync("p");
        }
        ann.like("p");

        assertThat(headers("Idempotency-Key")).doesNotHaveDuplicates();
        assertThat(headers("Likewise-Tap-Time")).doesNotHaveDuplicates().isSorted();
    }

    @Test
    void retryKeepsTheKeyAndTheTimeThatTheApplicationStated() {
        node.play(hangUp());

        client().as("ann").tap(Tap.like("p").withKey("k1").at(Instant.parse("2027-01-01T00:00:00.001002Z")));

        assertThat(headers("Idempotency-Key")).containsOnly("k1");
        assertThat(headers("Likewise-Tap-Time")).containsExactly("1798761600001.002", "1798761600001.002");
    }

    @Test
    void retriedBatchKeepsItsKeysAndTimes() {
        node.play(hangUp());

        client().batch(List.of(Tap.like("p").by("ann")));

        assertThat(node.received.get(1).body())
                .contains("\"key\"", "\"tapped_at\"")
                .isEqualTo(node.received.get(0).body());
    }

    private static ScriptedNode.Step rejectLine(int status, String type) {
        return respond(200, """
                {"accepted":1,"changed":1,"durability":"node",
                 "rejected":[{"line":1,"status":%d,"type":"/problems/%s","detail":""}]}""".formatted(status, type));
    }

    @ParameterizedTest
    @CsvSource({"409,tap-in-flight", "503,clock-rejected"})
    void batchIsRetriedWhileALineIsRejectedTemporarily(int status, String type) {
        node.play(rejectLine(status, type));

        BatchResult result =
                client().batch(List.of(Tap.like("p").by("ann"), Tap.like("p").by("bob")));

        assertThat(result.rejected()).isEmpty();
        assertThat(node.received.get(1).body()).isEqualTo(node.received.get(0).body());
    }

    @Test
    void partlyAppliedBatchHasAnUnknownOutcome() {
        node.play(rejectLine(429, "too-many-requests"), problem(403, "forbidden"));

        assertThatThrownBy(() -> client().batch(
                                List.of(Tap.like("p").by("ann"), Tap.like("p").by("bob"))))
                .isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void onlyNodeIsNotCalledBeforeItsRetryAfter() {
        node.play(problem(503, "overloaded", "Retry-After", "1"));

        client().as("ann").like("p");

        assertThat(node.received.get(1).nanos() - node.received.get(0).nanos()).isGreaterThan(1_000_000_000L);
    }

    @Test
    void rateLimitCausesNoFailover() {
        try (ScriptedNode other = new ScriptedNode()) {
            Likewise likes = client(builder -> builder.seed(other.url()));
            // Both nodes are in one region, so the user's node may be either.
            for (ScriptedNode each : List.of(node, other)) {
                each.play(problem(429, "too-many-requests", "Retry-After", "3600"));
            }
            assertThatThrownBy(() -> likes.as("ann").like("p"))
                    .isInstanceOfSatisfying(
                            UnavailableException.class,
                            e -> assertThat(e.problem()).map(Problem::type).hasValue("too-many-requests"));
            assertThat(node.received.size() + other.received.size()).isEqualTo(1);
        }
    }

    @Test
    void serverErrorDelaysOnlyItsOwnCall() {
        node.play(problem(503, "overloaded", "Retry-After", "3600"));
        Likewise likes = client();
        await().until(() -> likes.region().isPresent());

        assertThatThrownBy(() -> likes.batch(List.of(Tap.like("p").by("ann"))))
                .isInstanceOf(OutcomeUnknownException.class);

        assertThat(likes.region()).isPresent();
        assertThat(likes.as("ann").like("p").liked()).isTrue();
    }

    @Test
    void callFailsOverEvenIfItsTimeoutIsShorterThanAnAttempt() {
        try (ScriptedNode other = new ScriptedNode()) {
            // Both nodes are in one region, so the first attempt may go to either.
            AtomicInteger requests = new AtomicInteger();
            ScriptedNode.Step firstHangs =
                    exchange -> (requests.getAndIncrement() == 0 ? after(release, hangUp()) : respond(200, ACCEPTED))
                            .play(exchange);
            node.play(firstHangs);
            other.play(firstHangs);

            client(builder -> builder.seed(other.url()).timeout(Duration.ofSeconds(6)))
                    .as("ann")
                    .like("p");

            assertThat(List.of(node.received.size(), other.received.size())).containsOnly(1);
        }
    }

    @Test
    void waitingTapKeepsTheTimeOfItsCall() {
        node.play(after(release, respond(200, ACCEPTED)));
        UserClient ann = client().as("ann");

        ann.likeAsync("p1");
        CompletableFuture<TapResult> waiting = ann.likeAsync("p2");
        long called = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > called + 5);
        release.complete(null);
        waiting.join();

        assertThat(Double.parseDouble(headers("Likewise-Tap-Time").get(1))).isLessThan(called + 2.0);
    }

    @Test
    void timeoutAlsoCoversATokenSourceThatBlocks() {
        Likewise likes = client(builder -> builder.timeout(Duration.ofMillis(200))
                .token(() -> release.thenApply(nothing -> "token").join()));

        assertThatThrownBy(() -> likes.as("ann").like("p")).isInstanceOf(UnavailableException.class);
        release.complete(null);
        client().as("bob").like("p");

        assertThat(headers("X-User-Id"))
                .as("a call that reported no effect is never sent")
                .containsExactly("bob");
    }

    @Test
    void errorInTheTokenSourceFailsOnlyItsCall() {
        AtomicInteger calls = new AtomicInteger();
        Likewise likes = client(builder -> builder.maxRequests(1).token(() -> {
            if (calls.getAndIncrement() == 0) {
                throw new NoClassDefFoundError("a/Signer");
            }
            return "token";
        }));

        assertThatThrownBy(() -> likes.as("ann").like("p")).hasCauseInstanceOf(NoClassDefFoundError.class);
        assertThat(likes.as("ann").like("p").liked()).isTrue();
    }

    @Test
    void staleCookieDoesNotReplaceANewerSession() {
        node.play(session("s2"), session("s3"));
        Likewise likes = client();

        likes.as("ann", "s1").like("p1");
        likes.as("ann", "s1").like("p2");

        assertThat(likes.as("ann", "s1").session()).hasValue("s3");
        assertThat(likes.as("ann", null).session()).hasValue("s3");
        assertThat(likes.as("ann", "from-another-process").session()).hasValue("from-another-process");
    }

    @ParameterizedTest
    @CsvSource({
        "https://us.example, https://eu.example, true",
        "https://us.example, http://eu.example, false",
        "http://us.example, http://127.0.0.1:8080, false",
        "http://us.example, http://[::1]:8080, false",
        "http://localhost:8080, http://127.0.0.1:8081, true"
    })
    void tokenGoesOnlyToAdvertisedNodesThatAreLikeASeed(URI seed, URI advertised, boolean isAcceptable) {
        assertThat(Router.isAcceptable(advertised, List.of(seed))).isEqualTo(isAcceptable);
    }

    @Test
    void rejectionIsFinalAndNamesTheRemedy() {
        node.play(problem(403, "rejected-by-filter"));

        assertThatThrownBy(() -> client().as("ann").like("p"))
                .isInstanceOf(RejectedException.class)
                .hasMessage("POST /v1/posts/{post}/likes was rejected with 403 rejected-by-filter: the remedy")
                .hasStackTraceContaining("rejectionIsFinalAndNamesTheRemedy");
        assertThat(node.received).hasSize(1);
    }

    @Test
    void rejectionAfterALostResponseLeavesTheOutcomeOfAWriteUnknown() {
        node.play(hangUp(), problem(403, "rejected-by-filter"), hangUp(), problem(403, "insufficient-scope"));
        UserClient ann = client().as("ann");

        assertThatThrownBy(() -> ann.like("p"))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasCauseInstanceOf(RejectedException.class);
        assertThatThrownBy(() -> ann.lookup("p")).isInstanceOf(RejectedException.class);
    }

    @Test
    void writeThatReachedNoNodeHadNoEffect() {
        String url = "http://127.0.0.1:" + FreePorts.next();
        try (Likewise likes =
                Likewise.builder().seed(url).timeout(Duration.ofSeconds(4)).build()) {
            assertThatThrownBy(() -> likes.as("ann").like("p"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining(url);
        }
    }

    @Test
    void stalledOrForeignResponseIsRetried() {
        node.play(
                exchange -> {
                    exchange.sendResponseHeaders(200, 100);
                    exchange.getResponseBody().flush();
                    release.join();
                },
                respond(200, "<html>Sign in to the network</html>"));

        assertThat(client(builder -> builder.attemptTimeout(Duration.ofSeconds(1)))
                        .as("ann")
                        .like("p")
                        .count())
                .hasValue(1);
        assertThat(node.received).hasSizeGreaterThanOrEqualTo(3);
    }

    @Test
    void rejectedTokenIsFetchedAgainOnce() {
        AtomicInteger tokens = new AtomicInteger();
        node.play(problem(401, "unauthorized"), problem(401, "unauthorized"));

        assertThatThrownBy(() -> client(builder -> builder.token(() -> "t" + tokens.incrementAndGet() + "\n"))
                        .as("ann")
                        .like("p"))
                .isInstanceOf(RejectedException.class);
        assertThat(headers("Authorization")).containsExactly("Bearer t1", "Bearer t2");
    }

    @Test
    void tokenWhoseKeyIsNotDeployedYetIsRetried() {
        ScriptedNode.Step awaitsKey = problem(401, "unauthorized", "Retry-After", "0");
        node.play(awaitsKey, awaitsKey, awaitsKey);

        assertThat(client().as("ann").like("p").liked()).isTrue();
    }

    @Test
    void malformedTokenFailsTheCallWithoutBeingRevealed() {
        Likewise likes = client(builder -> builder.token(() -> "top\nsecret").maxRequests(1));

        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> likes.as("ann").like("p"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("malformed")
                    .hasMessageNotContaining("secret");
        }
    }

    @Test
    void writesOfOneUserTakeTurnsAndPassOnTheSession() {
        node.play(after(release, session("s1")), session("bob1"), session("s2"));
        Likewise likes = client();

        likes.as("ann").likeAsync("p1");
        CompletableFuture<TapResult> second = likes.as("ann").unlikeAsync("p2");
        awaitRequests(1);
        likes.as("bob").like("p3");
        release.complete(null);
        second.join();

        assertThat(node.received)
                .map(Received::target)
                .map(target -> target.split("/")[3])
                .containsExactly("p1", "p3", "p2");
        assertThat(headers("Likewise-Session")).containsExactly(null, null, "s1");
        assertThat(likes.as("ann").session()).hasValue("s2");
    }

    @Test
    void slowReadDoesNotRollBackTheSession() {
        node.play(after(release, session("old")), session("new"));
        UserClient ann = client().as("ann", "old");

        CompletableFuture<PostLikes> read = ann.lookupAsync("p");
        awaitRequests(1);
        ann.like("p");
        release.complete(null);
        read.join();

        assertThat(ann.session()).hasValue("new");
    }

    @Test
    void leastRecentlyActiveUserIsForgotten() {
        Likewise likes = client(builder -> builder.maxSessions(2));
        likes.as("ann", "a");
        likes.as("bob", "b");
        likes.as("ann").lookup("p");
        likes.as("cy", "c");

        assertThat(likes.as("ann").session()).hasValue("a");
        assertThat(likes.as("bob").session()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            p1      | /v1/posts/p1/likes
            a.b, é? | /v1/posts/a.b%2C%20%C3%A9%3F/likes
            a/b     | /v1/me/likes?post=a%2Fb
            a\\b    | /v1/me/likes?post=a%5Cb
            100%    | /v1/me/likes?post=100%25
            a;b     | /v1/me/likes?post=a%3Bb
            .       | /v1/me/likes?post=%2E
            ..      | /v1/me/likes?post=%2E%2E
            """)
    void postIsInThePathUnlessAProxyMayAlterIt(String post, String target) {
        UserClient ann = client().as("ann");

        ann.like(post);
        ann.unlike(post);

        assertThat(node.received).map(Received::target).containsExactly(target, target);
    }

    @Test
    void canceledWriteIsNotSentAndDoesNotLetTheNextOneOvertake() {
        node.play(after(release, respond(200, ACCEPTED)));
        Likewise likes = client();

        likes.as("ann").likeAsync("p1");
        likes.as("ann").likeAsync("p2").cancel(false);
        CompletableFuture<TapResult> third = likes.as("ann").likeAsync("p3");
        awaitRequests(1);
        likes.as("bob").like("p4");
        release.complete(null);
        third.join();

        assertThat(node.received).map(request -> request.target().split("/")[3]).containsExactly("p1", "p4", "p3");
    }

    @Test
    void callbackMayBlockOnAnotherWriteOfTheSameUser() {
        node.play(after(release, respond(200, ACCEPTED)));
        UserClient ann = client(builder -> builder.maxRequests(1)).as("ann");

        CompletableFuture<TapResult> nested = ann.likeAsync("p1").thenApply(first -> ann.like("p2"));
        release.complete(null);

        assertThat(nested).succeedsWithin(Waits.TIMEOUT);
    }

    @Test
    void requestsBeyondTheLimitWait() {
        node.play(after(release, respond(200, ACCEPTED)));
        Likewise likes = client(builder -> builder.maxRequests(1));

        likes.as("ann").likeAsync("p");
        awaitRequests(1);
        CompletableFuture<TapResult> waiting = likes.as("bob").likeAsync("p");
        client().as("cy").like("p");
        release.complete(null);
        waiting.join();

        assertThat(headers("X-User-Id")).containsExactly("ann", "cy", "bob");
    }

    @Test
    void closeWaitsForPendingWritesAndRejectsNewOnes() {
        node.play(problem(429, "too-many-requests", "Retry-After", "1"));
        Likewise likes = client();

        CompletableFuture<TapResult> pending = likes.as("ann").likeAsync("p");
        likes.close();

        assertThat(node.received).hasSize(2);
        assertThat(pending).succeedsWithin(Waits.TIMEOUT);
        assertThatThrownBy(() -> likes.as("ann").like("p")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void interruptedCallKeepsTheInterruptStatus() {
        node.play(after(release, respond(200, ACCEPTED)));
        UserClient ann = client().as("ann");

        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> ann.like("p")).isInstanceOf(OutcomeUnknownException.class);
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void subscriptionPollsIfSocketsAreUnavailable() {
        List<LiveCount> counts = new CopyOnWriteArrayList<>();
        node.play(respond(200, ACCEPTED.replace("{\"count\":1}", "{\"count\":7}")));

        client().watch("p", counts::add);

        await().untilAsserted(() ->
                assertThat(counts).map(live -> live.count().getAsLong()).containsExactly(7L, 1L));
    }

    @Test
    void listenersSeeEachAttemptAndCannotFailACall() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        node.play(hangUp());

        client(builder -> builder.listener(new MicrometerListener(meters)).listener(attempt -> {
                    throw new IllegalStateException("a bug in the application");
                }))
                .as("ann")
                .like("p");

        assertThat(meters.get("likewise.client.requests")
                        .tag("route", "POST /v1/posts/{post}/likes")
                        .timers())
                .map(timer ->
                        timer.getId().getTag("status") + " " + timer.getId().getTag("retry"))
                .containsExactlyInAnyOrder("none false", "200 true");
    }
}
