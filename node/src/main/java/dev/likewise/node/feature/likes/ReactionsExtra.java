package dev.likewise.node.feature.likes;

import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import java.util.List;

/** Provides {@code with=reactions}, and the names of the reactions. */
final class ReactionsExtra implements PostExtra {

    private final Reactions reactions;

    private record ReactionNames(List<String> reactions) {}

    ReactionsExtra(LikeServices likes) {
        this.reactions = likes.reactions();
    }

    /** {@code GET /v1/reactions}: the names of the configured reactions. */
    void reactionNames(Request request, Responder responder) {
        responder.respond(LikeResponses.ok(LikeResponses.RARELY_CHANGING, new ReactionNames(reactions.names())));
    }

    @Override
    public String name() {
        return "reactions";
    }

    @Override
    public Appender read(LikeReader reader, List<String> posts, String user, Session session, Client client) {
        return (json, index, hidden) -> {
            String post = posts.get(index);
            Reactions.ReactionTally tally = reactions.read(reader, post, user, session);
            if (!reader.isHidden(post, user)) {
                reactions.appendCounts(json, tally);
            }
            if (user != null) {
                reactions.appendMine(json, tally);
            }
        };
    }
}
