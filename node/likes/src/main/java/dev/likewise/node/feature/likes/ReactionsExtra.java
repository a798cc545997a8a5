package dev.likewise.node.feature.likes;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.budget.Client;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.Reactions;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.Visibility;
import java.util.List;
import java.util.Optional;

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
    public FeatureName feature() {
        return FeatureName.LIKES;
    }

    @Override
    public String name() {
        return "reactions";
    }

    @Override
    public Appender read(RegisterReader reader, List<String> posts, String user, Session session, Client client) {
        return (json, index, hidden) -> {
            String post = posts.get(index);
            Optional<LwwRegister> own = user == null
                    ? Optional.empty()
                    : reader.ifAvailable(() -> reader.register(RegisterKey.like(post, user)));
            Optional<PnVector> likes = reader.ifAvailable(() -> reader.counterEntries(Subject.post(post)));
            SessionOverlay counted = SessionOverlay.of(own.orElse(LwwRegister.NEVER), null);
            Reactions.Tally tally = reactions.tally(
                    likes.orElse(PnVector.EMPTY),
                    counted,
                    own.map(like -> SessionOverlay.of(like, session.tapOn(post)))
                            .orElse(counted));
            if (likes.isPresent()
                    && !reader.ifAvailable(() -> Visibility.isHidden(reader, Subject.post(post), user))
                            .orElse(true)) {
                reactions.appendCounts(json, tally);
            }
            if (own.isPresent()) {
                reactions.appendMine(json, tally);
            }
        };
    }
}
