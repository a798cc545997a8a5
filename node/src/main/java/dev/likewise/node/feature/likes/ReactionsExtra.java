package dev.likewise.node.feature.likes;

import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.Reactions;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import java.util.List;

/** Provides {@code with=reactions}, and the names of the reactions. */
final class ReactionsExtra implements PostExtra {

    private final Reactions reactions;

    private record ReactionNames(List<String> reactions) {}

    ReactionsExtra(SharedServices shared) {
        this.reactions = shared.reactions();
    }

    /** {@code GET /v1/reactions}: the names of the configured reactions. */
    void reactionNames(Request request, Responder responder) {
        responder.respond(Responses.ok(Responses.RARELY_CHANGING, new ReactionNames(reactions.names())));
    }

    @Override
    public String name() {
        return "reactions";
    }

    @Override
    public Appender read(RegisterReader reader, List<String> posts, String user, Session session, Client client) {
        return (json, index, hidden) -> {
            String post = posts.get(index);
            Reactions.Tally tally = reactions.read(reader, post, user, session);
            if (!Visibility.isHidden(reader, Subject.post(post), user)) {
                reactions.appendCounts(json, tally);
            }
            if (user != null) {
                reactions.appendMine(json, tally);
            }
        };
    }
}
