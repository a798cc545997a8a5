package dev.likewise.node.feature.comments;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.node.feature.comments.Site.Response;
import dev.likewise.node.feature.comments.Site.UserClient;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests reactions on one node. */
class ReactionsTest extends SingleNodeFixture {
    private Response react(UserClient person, String reaction) {
        return person.call("POST", "/v1/posts/" + post + "/likes", Map.of("reaction", reaction));
    }

    private JsonNode read(UserClient person) {
        return person.get("/v1/posts/" + post + "/likes?with=reactions");
    }

    @Test
    void changingReactionKeepsTotalCount() {
        assertThat(bob.call("POST", "/v1/posts/" + post + "/likes").is(201).has("reactions"))
                .isFalse();
        react(alice, "👍").is(201);

        JsonNode changed = react(alice, "❤").is(200);
        assertThat(changed.get("changed").asBoolean()).isTrue();
        assertThat(changed.get("count").asLong()).isEqualTo(2);
        assertThat(changed.get("reactions").toString()).isEqualTo("{\"👍\":1,\"❤️\":1}");
        assertThat(react(alice, "❤️").is(200).get("changed").asBoolean()).isFalse();
        assertThat(alice.call("POST", "/v1/posts/" + post + "/likes")
                        .is(200)
                        .get("mine")
                        .toString())
                .isEqualTo("[\"❤️\"]");
        assertThat(alice.call("DELETE", "/v1/posts/" + post + "/likes")
                        .is(200)
                        .get("reactions")
                        .toString())
                .isEqualTo("{\"👍\":1}");
        assertThat(read(alice).get("mine")).isEmpty();
    }

    @Test
    void unknownReactionAndReactionInUnlikeAreRejected() {
        react(alice, "🦆").isProblem(400, "bad-request");
        alice.call("DELETE", "/v1/posts/" + post + "/likes", Map.of("reaction", "👍"))
                .isProblem(400, "bad-request");
    }

    @Test
    void idempotencyKeyCannotBeReusedForAnotherReaction() {
        String path = "/v1/posts/" + post + "/likes";
        alice.call("POST", path, Map.of("reaction", "😂"), "Idempotency-Key", post)
                .is(201);
        react(alice, "😢").is(200);

        alice.call("POST", path, Map.of("reaction", "😂"), "Idempotency-Key", post)
                .is(201);
        alice.call("POST", path, Map.of("reaction", "😡"), "Idempotency-Key", post)
                .is(422);
        assertThat(read(reader).get("reactions").toString()).isEqualTo("{\"😢\":1}");
    }

    @Test
    void hiddenCountAlsoHidesReactionsAndShares() {
        site.as(node, "app", "posts:write")
                .call("PUT", "/v1/posts/" + post + "/settings", Map.of("author", owner, "hide_count", true))
                .is(200);

        assertThat(react(alice, "😂").is(201).has("reactions")).isFalse();

        assertThat(read(alice).fieldNames()).toIterable().contains("mine").doesNotContain("reactions");
        assertThat(read(author).get("reactions").toString()).isEqualTo("{\"😂\":1}");
    }
}
