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
import dev.likewise.node.http.server.Route;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The routes for a user's other kinds of engagement with a post: shares, saves, and reactions on posts that allow
 * several per user. Each is a register with the same shape as a like, which PUT sets and DELETE clears.
 */
final class EngagementRoutes {
    private static final int TYPICAL_BYTES = 256;

    private final LikeServices likes;
    private final Services services;
    private final Reactions reactions;

    private record ReactionNames(List<String> reactions) {}

    EngagementRoutes(LikeServices likes) {
        this.likes = likes;
        this.services = likes.services();
        this.reactions = likes.reactions();
    }

    /** {@code GET /v1/reactions}: the names of the configured reactions. */
    void reactionNames(Request request, Responder responder) {
        responder.respond(LikeResponses.ok(LikeResponses.RARELY_CHANGING, new ReactionNames(reactions.names())));
    }

    /** {@code PUT} and {@code DELETE /v1/me/shares/{post}}. */
    void share(Request request, Responder responder) {
        RegisterKey key = key(request, Relation.SHARE);
        setOrClear(request, responder, key, (reader, json) -> {
            json.plain(",\"shared\":").bool(reader.register(key).present());
            shares(
                    reader,
                    json,
                    key.subject().id(),
                    reader.isHidden(key.subject().id(), key.element()));
        });
    }

    /**
     * Returns the {@code PUT} and {@code DELETE} route for a relation of posts and users whose count is not shown, such
     * as {@code /v1/me/saves/{post}}.
     *
     * @param member the boolean member of the response that says whether the register is set; must need no escaping
     */
    Route myPost(Relation relation, String member) {
        String prefix = ",\"" + member + "\":";
        return (request, responder) -> {
            RegisterKey key = key(request, relation);
            setOrClear(
                    request,
                    responder,
                    key,
                    (reader, json) ->
                            json.plain(prefix).bool(reader.register(key).present()));
        };
    }

    /** {@code PUT} and {@code DELETE /v1/posts/{post}/reactions/{reaction}}. */
    void react(Request request, Responder responder) {
        RegisterKey key = key(request, Relation.reaction(reactions.kind(request.pathText(Reactions.FIELD))));
        setOrClear(
                request,
                responder,
                key,
                (reader, json) -> reactions(reader, json, key.subject().id(), key.element(), Session.EMPTY));
    }

    private RegisterKey key(Request request, Relation relation) {
        return new RegisterKey(
                new Subject(relation, request.pathId("post")),
                services.credentials().requireUser(request));
    }

    /**
     * Sets or clears a register, and responds once the write is durable.
     *
     * @param members appends the members of the response, as a read in the sense of {@link LikeReader#runCold}
     */
    private void setOrClear(
            Request request, Responder responder, RegisterKey key, BiConsumer<LikeReader, JsonBytes> members) {
        RegisterUpdate write = RegisterUpdate.set(key, request.method().equals(HttpMethod.PUT));
        likes.writer()
                .write(
                        request,
                        responder,
                        List.of(write),
                        done -> likes.reader().respondCold(responder, reader -> {
                            JsonBytes json = new JsonBytes(TYPICAL_BYTES)
                                    .plain("{\"post\":")
                                    .string(key.subject().id());
                            members.accept(reader, json);
                            return Response.of(HttpResponseStatus.OK, LikeResponses.PRIVATE, json.raw('}'));
                        }));
    }

    /**
     * Appends the members for {@code with=reactions}.
     *
     * @param user {@code null} for an anonymous read
     */
    void reactions(LikeReader reader, JsonBytes json, String post, String user, Session session) {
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

    /**
     * Appends the members for {@code with=shares}.
     *
     * @param user {@code null} for an anonymous read
     */
    void shares(LikeReader reader, JsonBytes json, String post, String user) {
        shares(reader, json, post, reader.isHidden(post, user));
        if (user != null) {
            json.plain(",\"shared\":").bool(has(reader, user, Relation.SHARE, post));
            json.plain(",\"saved\":").bool(has(reader, user, Relation.SAVE, post));
        }
    }

    private static void shares(LikeReader reader, JsonBytes json, String post, boolean hidden) {
        if (!hidden) {
            json.plain(",\"shares\":")
                    .number(reader.counterEntries(new Subject(Relation.SHARE, post))
                            .count());
        }
    }

    private static boolean has(LikeReader reader, String user, Relation relation, String post) {
        return reader.register(new RegisterKey(new Subject(relation, post), user))
                .present();
    }

    /** Returns the provider of {@code with=reactions}. */
    PostExtra reactionsExtra() {
        return new EngagementExtra("reactions", Relation.COMMENT_SETTINGS, List.of(), this::reactions);
    }

    /** Returns the provider of {@code with=shares}. */
    PostExtra sharesExtra() {
        return new EngagementExtra(
                "shares",
                Relation.SHARE,
                List.of(Relation.SHARE, Relation.SAVE),
                (reader, json, post, user, session) -> shares(reader, json, post, user));
    }

    private interface PostMembers {
        void append(LikeReader reader, JsonBytes json, String post, String user, Session session);
    }

    /**
     * @param ofPost the relation whose counter or flag is read for each post
     * @param ofUser the relations in which the user's register is read for each post
     */
    private record EngagementExtra(String name, Relation ofPost, List<Relation> ofUser, PostMembers members)
            implements PostExtra {
        @Override
        public void prefetch(LikeReader reader, List<String> posts, String user) {
            reader.prefetch(posts, ofPost);
            ofUser.forEach(relation -> reader.prefetchRegisters(posts, user, relation));
        }

        @Override
        public Appender read(LikeReader reader, List<String> posts, String user, Session session, Client client) {
            return (json, index, hidden) -> members.append(reader, json, posts.get(index), user, session);
        }
    }
}
