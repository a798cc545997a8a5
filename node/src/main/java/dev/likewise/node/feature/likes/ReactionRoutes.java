package dev.likewise.node.feature.likes;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.feature.likes.RegisterWriter.RegisterUpdate;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;

/**
 * Provides {@code with=reactions}, and the routes for reactions on posts that allow several per user. Each of these is
 * a register with the same shape as a like, which PUT sets and DELETE clears.
 */
final class ReactionRoutes implements PostExtra {
    private static final int TYPICAL_BYTES = 256;

    private final LikeServices likes;
    private final Services services;
    private final Reactions reactions;

    private record ReactionNames(List<String> reactions) {}

    ReactionRoutes(LikeServices likes) {
        this.likes = likes;
        this.services = likes.services();
        this.reactions = likes.reactions();
    }

    /** {@code GET /v1/reactions}: the names of the configured reactions. */
    void reactionNames(Request request, Responder responder) {
        responder.respond(LikeResponses.ok(LikeResponses.RARELY_CHANGING, new ReactionNames(reactions.names())));
    }

    /** {@code PUT} and {@code DELETE /v1/posts/{post}/reactions/{reaction}}. Responds once the write is durable. */
    void react(Request request, Responder responder) {
        Relation relation = Relation.reaction(reactions.kind(request.pathText(Reactions.FIELD)));
        String post = request.pathId("post");
        String user = services.credentials().requireUser(request);
        RegisterUpdate write = RegisterUpdate.set(
                new RegisterKey(new Subject(relation, post), user),
                request.method().equals(HttpMethod.PUT));
        likes.writer()
                .write(
                        request,
                        responder,
                        List.of(write),
                        done -> likes.reader().respondCold(responder, reader -> {
                            JsonBytes json = new JsonBytes(TYPICAL_BYTES)
                                    .plain("{\"post\":")
                                    .string(post);
                            reactions(reader, json, post, user, Session.EMPTY);
                            return Response.of(HttpResponseStatus.OK, LikeResponses.PRIVATE, json.raw('}'));
                        }));
    }

    /**
     * Appends the members for {@code with=reactions}.
     *
     * @param user {@code null} for an anonymous read
     */
    private void reactions(LikeReader reader, JsonBytes json, String post, String user, Session session) {
        PostPolicy policy = PostPolicy.of(reader, post);
        Reactions.ReactionTally tally = reactions.read(reader, post, policy, user, session);
        if (!reader.isHidden(post, user)) {
            reactions.appendCounts(json, tally);
        }
        if (user != null) {
            reactions.appendMine(json, tally);
        }
        if (policy.severalReactions()) {
            json.plain(",\"several_reactions\":true");
        }
    }

    @Override
    public String name() {
        return "reactions";
    }

    @Override
    public void prefetch(LikeReader reader, List<String> posts, String user) {
        reader.prefetch(posts, Relation.COMMENT_SETTINGS);
    }

    @Override
    public Appender read(LikeReader reader, List<String> posts, String user, Session session, Client client) {
        return (json, index, hidden) -> reactions(reader, json, posts.get(index), user, session);
    }
}
