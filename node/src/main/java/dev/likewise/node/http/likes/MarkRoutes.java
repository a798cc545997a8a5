package dev.likewise.node.http.likes;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.http.likes.RegisterWriter.Write;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.function.Consumer;

/**
 * The marks that a user puts on a post beside the like: a share, a save, and each of several reactions. Each mark is a
 * register of the same shape as a like. PUT sets it and DELETE takes it back.
 */
final class MarkRoutes {
    private static final int USUAL_BYTES = 256;

    private final Services services;
    private final LikeReader reader;
    private final Reactions reactions;

    MarkRoutes(Services services) {
        this.services = services;
        this.reader = services.reader();
        this.reactions = services.reactions();
    }

    /** {@code GET /v1/reactions}. */
    void names(Request request, Responder responder) {
        JsonBytes json = Answers.strings(new JsonBytes(USUAL_BYTES).plain("{\"reactions\":"), reactions.names());
        responder.respond(Response.of(HttpResponseStatus.OK, Answers.HALF_A_MINUTE, json.raw('}')));
    }

    /** {@code /v1/me/shares/{post}}. */
    void share(Request request, Responder responder) {
        RegisterKey key = key(request, Relation.SHARE);
        mark(request, responder, key, json -> {
            json.plain(",\"shared\":").bool(reader.register(key).present());
            shares(json, key.subject().id(), reader.isHidden(key.subject().id(), key.member()));
        });
    }

    /** {@code /v1/me/saves/{post}}. */
    void save(Request request, Responder responder) {
        RegisterKey key = key(request, Relation.SAVE);
        mark(
                request,
                responder,
                key,
                json -> json.plain(",\"saved\":").bool(reader.register(key).present()));
    }

    /** {@code /v1/posts/{post}/reactions/{reaction}}. */
    void react(Request request, Responder responder) {
        RegisterKey key = key(request, Relation.REACTION + reactions.kind(request.pathText(Reactions.FIELD)));
        mark(request, responder, key, json -> reactions(json, key.subject().id(), key.member(), Session.EMPTY));
    }

    private RegisterKey key(Request request, int relation) {
        return new RegisterKey(
                new Subject(relation, request.pathId("post")),
                services.credentials().requireUser(request));
    }

    /** @param members adds the members of the answer; it runs on a read thread, after the write */
    private void mark(Request request, Responder responder, RegisterKey key, Consumer<JsonBytes> members) {
        Write write = Write.set(key, request.method().equals(HttpMethod.PUT));
        services.writer()
                .write(
                        request,
                        responder,
                        List.of(write),
                        done -> services.respondFromDisk(responder, () -> {
                            JsonBytes json = new JsonBytes(USUAL_BYTES)
                                    .plain("{\"post\":")
                                    .string(key.subject().id());
                            members.accept(json);
                            return Response.of(HttpResponseStatus.OK, Answers.PRIVATE, json.raw('}'));
                        }));
    }

    /**
     * The members for {@code with=reactions}. Blocks.
     *
     * @param user {@code null} for an anonymous read
     */
    void reactions(JsonBytes json, String post, String user, Session session) {
        PostPolicy policy = PostPolicy.of(reader, post);
        Reactions.Tally tally = reactions.read(reader, post, policy, user, session);
        if (!reader.isHidden(post, user)) {
            reactions.counts(json, tally);
        }
        if (user != null) {
            reactions.mine(json, tally);
        }
        if (policy.severalReactions()) {
            json.plain(",\"several_reactions\":true");
        }
    }

    /** The members for {@code with=shares}, as {@link #reactions}. */
    void shares(JsonBytes json, String post, String user) {
        shares(json, post, reader.isHidden(post, user));
        if (user != null) {
            json.plain(",\"shared\":").bool(has(user, Relation.SHARE, post));
            json.plain(",\"saved\":").bool(has(user, Relation.SAVE, post));
        }
    }

    private void shares(JsonBytes json, String post, boolean hidden) {
        if (!hidden) {
            json.plain(",\"shares\":")
                    .number(reader.columns(new Subject(Relation.SHARE, post)).count());
        }
    }

    private boolean has(String user, int relation, String post) {
        return reader.register(new RegisterKey(new Subject(relation, post), user))
                .present();
    }
}
