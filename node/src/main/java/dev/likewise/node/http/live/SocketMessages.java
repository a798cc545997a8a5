package dev.likewise.node.http.live;

import dev.likewise.node.api.NodeView;
import dev.likewise.node.config.Settings.LiveSettings;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.Reactions;
import dev.likewise.node.http.likes.TapService;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;

/** The messages of a socket, except visible counts; see {@code docs/live.schema.json}. */
final class SocketMessages {
    private static final byte[] HELLO = JsonBytes.ascii("{\"type\":\"hello\",\"region\":");
    private static final byte[] NODE = JsonBytes.ascii(",\"node\":");
    private static final byte[] USER = JsonBytes.ascii(",\"user\":");
    private static final byte[] TICK = JsonBytes.ascii(",\"tick_ms\":");
    private static final byte[] BEAT = JsonBytes.ascii(",\"beat_ms\":");
    private static final byte[] POSTS = JsonBytes.ascii(",\"posts_max\":");
    private static final byte[] BYTES = JsonBytes.ascii(",\"message_bytes_max\":");
    private static final byte[] COUNT = JsonBytes.ascii("{\"type\":\"count\",\"post\":");
    private static final byte[] HIDDEN = JsonBytes.ascii(",\"hidden\":true");
    private static final byte[] ACK = JsonBytes.ascii("{\"type\":\"ack\",\"id\":");
    private static final byte[] REPLAYED = JsonBytes.ascii(",\"replayed\":true");
    private static final byte[] SESSION = JsonBytes.ascii(",\"session\":");
    private static final byte[] ERROR = JsonBytes.ascii("{\"type\":\"error\",\"problem\":\"/problems/");
    private static final byte[] RETRY_AFTER = JsonBytes.ascii(",\"retry_after\":");
    private static final byte[] ID = JsonBytes.ascii(",\"id\":");
    private static final byte[] BYE = JsonBytes.ascii("{\"type\":\"bye\",\"retry_ms\":");
    private static final int USUAL_BYTES = 256;
    private static final int SESSION_BYTES = 512;

    private SocketMessages() {}

    /** @param user {@code null} for an anonymous client */
    static byte[] hello(NodeView view, String user, LiveSettings settings, int postsMax) {
        JsonBytes json = new JsonBytes(USUAL_BYTES);
        json.raw(HELLO)
                .string(view.self().region())
                .raw(NODE)
                .string(view.self().node());
        if (user != null) {
            json.raw(USER).string(user);
        }
        json.raw(TICK).number(settings.tickMillis()).raw(BEAT).number(settings.beatMillis());
        json.raw(POSTS).number(postsMax).raw(BYTES).number(settings.messageBytesMax());
        return json.raw('}').toBytes();
    }

    /** @param liked whether the user likes it; {@code null} if that has not changed */
    static byte[] hidden(String post, Boolean liked) {
        JsonBytes json = new JsonBytes(USUAL_BYTES);
        json.raw(COUNT).string(post).raw(HIDDEN);
        if (liked != null) {
            Answers.liked(json, liked);
        }
        return json.raw('}').toBytes();
    }

    /**
     * A tap is durable.
     *
     * @param session the session token after the tap
     */
    static byte[] ack(String id, TapService.Answer answer, Reactions reactions, String session) {
        JsonBytes json = new JsonBytes(USUAL_BYTES + SESSION_BYTES);
        json.raw(ACK).string(id).raw(',');
        Answers.tap(json, answer, reactions);
        if (answer.replayed()) {
            json.raw(REPLAYED);
        }
        // A session is base64url, which needs no escapes.
        return json.raw(SESSION)
                .raw('"')
                .raw(JsonBytes.ascii(session))
                .raw('"')
                .raw('}')
                .toBytes();
    }

    /** @param id of the refused message; {@code null} if it has none */
    static byte[] error(ProblemException problem, String id) {
        JsonBytes json = new JsonBytes(USUAL_BYTES);
        json.raw(ERROR).plain(problem.type().slug()).raw('"');
        problem.describe(json);
        if (problem.retrySeconds() > 0) {
            json.raw(RETRY_AFTER).number(problem.retrySeconds());
        }
        if (id != null) {
            json.raw(ID).string(id);
        }
        return json.raw('}').toBytes();
    }

    static byte[] bye(int retryMillis) {
        JsonBytes json = new JsonBytes(USUAL_BYTES);
        return json.raw(BYE).number(retryMillis).raw('}').toBytes();
    }
}
