package dev.likewise.node.feature.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.service.Reactions;
import dev.likewise.node.testing.RunningNode;
import dev.likewise.node.testing.SocketClient;
import dev.likewise.node.testing.SocketSchema;
import dev.likewise.testkit.Slow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code docs/live.schema.json} and the server accept the same client messages: the server accepts the
 * schema's examples, and both reject near misses. {@link SocketClient} validates the server's messages.
 */
public class LiveSchemaTest {
    private static final List<String> KINDS = List.of("subscribe", "unsubscribe", "like");

    /** Each message has its own user, because an id is valid for only one tap of a user. */
    private static final AtomicInteger USERS = new AtomicInteger();

    private static Stream<JsonNode> examples() {
        List<JsonNode> examples = new ArrayList<>();
        for (String kind : KINDS) {
            SocketSchema.definition(kind).get("examples").forEach(examples::add);
        }
        return examples.stream();
    }

    @Test
    void schemaExamplesAreAccepted() {
        try (RunningNode running = new RunningNode()) {
            examples().forEach(example -> {
                assertThat(SocketSchema.clientViolations(example)).isEmpty();
                assertThat(isAccepted(running, example)).as(example.toString()).isTrue();
            });
        }
    }

    @Test
    @Slow
    void nearMissesAreRejectedBySchemaAndServer() {
        try (RunningNode running = new RunningNode()) {
            examples().flatMap(LiveSchemaTest::nearMisses).forEach(close -> {
                boolean documented = SocketSchema.clientViolations(close).isEmpty() && hasNoUnknownReaction(close);
                assertThat(isAccepted(running, close)).as(close.toString()).isEqualTo(documented);
            });
        }
    }

    /** The names of reactions are a setting, so the schema cannot list them. */
    private static boolean hasNoUnknownReaction(JsonNode message) {
        return !message.has("reaction")
                || new Reactions(CommentSettings.DEFAULT.reactions())
                        .names()
                        .contains(message.get("reaction").asText());
    }

    private static Stream<JsonNode> nearMisses(JsonNode example) {
        List<JsonNode> close = new ArrayList<>();
        example.fieldNames().forEachRemaining(name -> {
            close.add(with(example, name, null));
            for (String value :
                    List.of("7", "-1", "1.5", "null", "true", "\"\"", "\"x\"", "[]", "[7]", "86400000", "86400001")) {
                close.add(with(example, name, SocketClient.read(value)));
            }
        });
        close.add(with(example, "reaction", SocketClient.read("\"❤️\"")));
        close.add(with(example, "more", SocketClient.read("1")));
        return close.stream();
    }

    private static JsonNode with(JsonNode example, String name, JsonNode value) {
        ObjectNode copy = example.deepCopy();
        if (value == null) {
            copy.remove(name);
        } else {
            copy.set(name, value);
        }
        return copy;
    }

    /**
     * Only taps are acknowledged. Other messages are accepted silently, which shows in that an invalid message after
     * them is the first to be rejected.
     */
    private static boolean isAccepted(RunningNode running, JsonNode message) {
        boolean tap = List.of("like", "unlike").contains(message.path("type").asText());
        try (SocketClient client =
                SocketClient.of(running, "u" + USERS.incrementAndGet()).send(message.toString())) {
            if (!tap) {
                client.send("{\"type\":\"session\"}");
            }
            JsonNode response = client.next();
            while (response.get("type").asText().equals("count")) {
                response = client.next();
            }
            return tap
                    ? response.get("type").asText().equals("ack")
                    : response.path("field").asText().equals("session");
        }
    }
}
