package dev.likewise.node.contract;

import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.node.testing.NodeFixtures;
import dev.likewise.node.testing.TestNodes;
import java.util.List;
import java.util.stream.Stream;

/** Success cases and route-specific failures of single taps and batches. */
final class TapCases {
    private static final String KEY = "Idempotency-Key";
    private static final String LATE = "Likewise-Tap-Age";
    /** A time in the future, so that the tap has no age whenever the test runs. */
    private static final String IN_2099 = "4070908800000";

    private static final String SESSION = "Likewise-Session";
    private static final String HEART = "{\"reaction\":\"❤️\"}";

    private TapCases() {}

    static Stream<ApiCase> all() {
        return Stream.of(
                        likes("POST", "/v1/posts/{post}/likes", "/v1/posts/p1/likes"),
                        likes("POST", "/v1/me/likes", "/v1/me/likes?post=p1"),
                        unlikes("/v1/posts/{post}/likes", "/v1/posts/p1/likes"),
                        unlikes("/v1/me/likes", "/v1/me/likes?post=p1"),
                        batches())
                .flatMap(List::stream);
    }

    private static String byU1(String path) {
        return path + (path.contains("?") ? "&" : "?") + "user=u1";
    }

    private static ApiCase full(String name, String method, String template, String path) {
        return withAllHeaders(ApiCase.of(name, method, template, byU1(path)));
    }

    private static String soon() {
        return Long.toString(System.currentTimeMillis() + 1_000);
    }

    /** Sends the tap as u1, with the idempotency key k. */
    static ApiCase withAllHeaders(ApiCase tap) {
        return tap.with("X-User-Id", "u1")
                .with(SESSION, NodeFixtures.EMPTY_SESSION)
                .with(LATE, "0")
                .with("Likewise-Tap-Before", IN_2099)
                .with("Likewise-Tap-Time", soon())
                .with(KEY, "k");
    }

    private static List<ApiCase> likes(String method, String template, String path) {
        ApiCase full =
                full("a like with all optional headers", method, template, path).gives(201);
        ApiCase like = ApiCase.of("a like", method, template, byU1(path)).gives(201);
        ApiCase reaction = like.sendingJson(HEART);
        return List.of(
                full.sendingJson(HEART),
                like,
                reaction.named("another reaction").after(NodeFixtures::liked).gives(200),
                reaction.named("a reaction without counts").after(NodeFixtures::hidden),
                like.named("an unknown reaction")
                        .sendingJson("{\"reaction\":\"meh\"}")
                        .rejectedFor("reaction"),
                like.named("a second like").after(NodeFixtures::liked).gives(200),
                like.named("a late like")
                        .after(NodeFixtures::likedElsewhereLater)
                        .with(LATE, "9")
                        .gives(200),
                like.named("a like that the session supersedes")
                        .with(SESSION, NodeFixtures.AHEAD)
                        .with(LATE, "9")
                        .gives(200),
                like.named("one of many likes").after(NodeFixtures::likedByMany),
                like.named("a like without a count").after(NodeFixtures::hidden),
                full.named("a replayed like").after(NodeFixtures::keyUsed),
                full.named("a like replayed after an unlike")
                        .after(NodeFixtures::keyUsed)
                        .after(NodeFixtures::unliked),
                like.named("another like with the same idempotency key")
                        .with(KEY, "k")
                        .after(NodeFixtures::keyUsedElsewhere)
                        .rejected(422, "idempotency-key-reused"),
                like.named("a like whose idempotency key is in flight")
                        .with(KEY, "k")
                        .after(NodeFixtures::keyInFlight)
                        .rejected(409, "tap-in-flight"),
                like.named("a like whose write fails")
                        .after(NodeFixtures::failing)
                        .rejected(503, "outcome-unknown"),
                like.named("a like while the clock is wrong")
                        .after(NodeFixtures::clockWrong)
                        .rejected(503, "clock-rejected"),
                like.named("a like whose register is full")
                        .after(running -> running.node.registersFull = true)
                        .rejected(503, "register-full"),
                like.named("a like that cannot be written")
                        .after(NodeFixtures::notWritable)
                        .rejected(503, "not-writable"),
                like.named("a like with a token signed by an unknown key")
                        .on(TestNodes::withTokens)
                        .with("Authorization", "Bearer " + signedByAnother())
                        .rejected(401, "unauthorized"),
                ApiCase.of("a like without a user", method, template, path).rejectedFor("user"));
    }

    private static String signedByAnother() {
        String token = TestTokens.longLived("u1", "");
        return token.substring(0, token.lastIndexOf('.') + 1) + "AAAA";
    }

    private static List<ApiCase> unlikes(String template, String path) {
        ApiCase full = full("an unlike with all optional headers", "DELETE", template, path)
                .with("Prefer", "handling=strict")
                .after(NodeFixtures::liked);
        ApiCase unlike = ApiCase.of("an unlike without a like", "DELETE", template, byU1(path));
        ApiCase strict = unlike.named("a strict unlike without a like").with("Prefer", "handling=strict");
        return List.of(
                full,
                unlike,
                unlike.named("an unlike").after(NodeFixtures::liked),
                unlike.named("an unlike with a reaction").sendingJson(HEART).rejectedFor("reaction"),
                strict.rejected(409, "not-liked"),
                strict.named("a replayed strict unlike")
                        .with(KEY, "k")
                        .after(NodeFixtures::strictlyRejected)
                        .rejected(409, "not-liked"),
                unlike.named("another unlike with the same idempotency key")
                        .with(KEY, "k")
                        .after(NodeFixtures::keyUsedElsewhere)
                        .rejected(422, "idempotency-key-reused"),
                unlike.named("an unlike whose write fails")
                        .after(NodeFixtures::failing)
                        .rejected(503, "outcome-unknown"),
                unlike.named("an unlike without a user").to(path).rejectedFor("user"));
    }

    private static List<ApiCase> batches() {
        ApiCase batch = ApiCase.of("a batch", "POST", "/v1/likes:batch", "/v1/likes:batch");
        String line = "{\"user\":\"u1\",\"post\":\"p1\",\"action\":\"like\",\"key\":\"k\",\"age_ms\":9,\"tapped_at\":"
                + soon() + "}\n";
        return List.of(
                batch.sending(
                        "application/x-ndjson", line + "{\"user\":\"u2\",\"post\":\"p1\",\"action\":\"unlike\"}\n"),
                batch.named("a batch with a reaction")
                        .sending("application/x-ndjson", line.replace("}", ",\"reaction\":\"❤️\"}")),
                batch.named("a replayed batch").after(NodeFixtures::keyUsed).sending("application/x-ndjson", line),
                batch.named("a batch whose lines are rejected")
                        .sending("application/x-ndjson", line)
                        .after(NodeFixtures::clockWrong),
                batch.named("a batch of too many lines")
                        .sending("application/x-ndjson", "\n".repeat(10_001))
                        .rejected(413, "content-too-large"),
                batch.named("a batch while the node is busy")
                        .sending("application/x-ndjson", line)
                        .after(NodeFixtures::busy)
                        .rejected(503, "overloaded"),
                batch.named("a batch that cannot be written")
                        .sending("application/x-ndjson", line)
                        .after(NodeFixtures::notWritable)
                        .rejected(503, "not-writable"));
    }
}
