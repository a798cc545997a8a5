package dev.likewise.node.feature.live;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.ApiSettings.LiveSettings;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.Reactions;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.TapResponse;
import java.util.Optional;

/**
 * Encodes the messages that a node sends on a WebSocket, except for visible counts, which {@link LiveCount} encodes.
 * See {@code docs/live.schema.json}.
 */
final class SocketMessages {
    /** The size of the largest message that a client may send. */
    static final int BYTES_MAX = 64 << 10;

    private static final byte[] COUNT = JsonBytes.ascii("{\"type\":\"count\",");
    private static final byte[] HIDDEN = JsonBytes.ascii(",\"hidden\":true");
    private static final byte[] ACK = JsonBytes.ascii("{\"type\":\"ack\",\"id\":");
    private static final byte[] REPLAYED = JsonBytes.ascii(",\"replayed\":true");
    private static final byte[] SESSION = JsonBytes.ascii(",\"session\":");
    private static final int TYPICAL_BYTES = 256;
    private static final int SESSION_BYTES = 512;

    private record Hello(
            String type,
            String region,
            String node,
            @JsonInclude(NON_ABSENT) Optional<String> user,
            long tickMillis,
            long beatMillis,
            int postsMax,
            int messageBytesMax) {}

    private record Rejected(
            String type,
            String problem,
            @JsonUnwrapped Problems.Description description,
            @JsonInclude(NON_DEFAULT) int retryAfter,
            @JsonInclude(NON_ABSENT) Optional<String> id) {}

    private record Bye(String type, int retryMillis) {}

    private SocketMessages() {}

    /** @param user {@code null} for an anonymous client */
    static byte[] hello(ServerView view, String user, LiveSettings settings, int postsMax) {
        return Json.bytes(new Hello(
                "hello",
                view.regionName(),
                view.name(),
                Optional.ofNullable(user),
                settings.tickMillis(),
                settings.heartbeatMillis(),
                postsMax,
                BYTES_MAX));
    }

    /**
     * Returns the message for a hidden count.
     *
     * @param liked whether the user likes the post, or {@code null} if that has not changed
     */
    static byte[] hidden(Subject subject, Boolean liked) {
        JsonBytes json = new JsonBytes(TYPICAL_BYTES);
        Responses.subject(json.raw(COUNT), subject).raw(HIDDEN);
        if (liked != null) {
            Responses.liked(json, liked);
        }
        return json.raw('}').toBytes();
    }

    /**
     * Returns the acknowledgment of a durable tap.
     *
     * @param session the session token after the tap
     */
    static byte[] ack(String id, TapResponse response, Reactions reactions, String session) {
        JsonBytes json = new JsonBytes(TYPICAL_BYTES + SESSION_BYTES);
        json.raw(ACK).string(id).raw(',');
        Responses.tap(json, response, reactions);
        if (response.replayed()) {
            json.raw(REPLAYED);
        }
        // A session token is base64url, which needs no escaping.
        return json.raw(SESSION).raw('"').plain(session).raw('"').raw('}').toBytes();
    }

    /**
     * @param id the id of the rejected message, or {@code null} if it has none
     */
    static byte[] error(ServiceException problem, String id) {
        return Json.bytes(new Rejected(
                "error",
                Problems.typeOf(problem).uri(),
                Problems.describe(problem),
                problem.retrySeconds(),
                Optional.ofNullable(id)));
    }

    static byte[] bye(int retryMillis) {
        return Json.bytes(new Bye("bye", retryMillis));
    }
}
