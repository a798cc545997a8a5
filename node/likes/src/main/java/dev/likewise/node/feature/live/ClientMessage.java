package dev.likewise.node.feature.live;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.likewise.crdt.Ids;
import dev.likewise.node.http.server.JsonBody;
import java.util.List;
import java.util.Optional;

/** A message that a client sends on a WebSocket. See {@code docs/live.schema.json}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
    @JsonSubTypes.Type(name = "auth", value = ClientMessage.Authenticate.class),
    @JsonSubTypes.Type(name = "subscribe", value = ClientMessage.Subscribe.class),
    @JsonSubTypes.Type(name = "unsubscribe", value = ClientMessage.Unsubscribe.class),
    @JsonSubTypes.Type(name = "like", value = ClientMessage.LikePost.class),
    @JsonSubTypes.Type(name = "unlike", value = ClientMessage.UnlikePost.class),
    @JsonSubTypes.Type(name = "session", value = ClientMessage.ResumeSession.class)
})
sealed interface ClientMessage {
    record Authenticate(String token) implements ClientMessage {}

    /** Has either posts, or a relation and its targets. */
    record Subscribe(
            Optional<List<String>> posts,
            Optional<String> relation,
            Optional<List<String>> targets,
            @JsonProperty(defaultValue = "count") PushOn on,
            Optional<List<String>> with)
            implements ClientMessage {}

    /** Whether every change of a count is pushed, or only a change of its display form. */
    enum PushOn {
        COUNT,
        DISPLAY
    }

    record Unsubscribe(Optional<List<String>> posts, Optional<String> relation, Optional<List<String>> targets)
            implements ClientMessage {}

    record LikePost(String post, String id, Optional<String> reaction, long ageMillis, Optional<Double> tappedAt)
            implements ClientMessage {}

    record UnlikePost(String post, String id, long ageMillis, Optional<Double> tappedAt) implements ClientMessage {}

    record ResumeSession(String session) implements ClientMessage {}

    /** Loads Jackson's support for subtypes, so that the first message does not stall an event loop. */
    static void warmUp() {
        JsonBody.read(Ids.utf8("{\"post\":\"p\",\"id\":\"1\",\"type\":\"like\"}"), ClientMessage.class);
    }
}
