package dev.likewise.node.http.likes;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.auth.AuthSettings.LikersVisibility;
import dev.likewise.node.http.server.EntityTag;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Counts of posts, and whether the user likes them.
 *
 * <p>Each route reads the user's like first, then the columns. A tap of the user that arrives in between counts twice
 * in this one answer. In the other order the user would miss their own tap. The freshness comes before both: see
 * {@link dev.likewise.node.api.NodeView#freshness}.
 */
final class CountRoutes {
    private static final byte[] POST = JsonBytes.ascii("{\"post\":");
    private static final byte[] SAMPLE = JsonBytes.ascii(",\"sample\":");
    private static final byte[] POSTS = JsonBytes.ascii("{\"posts\":{");
    private static final byte[] LIKED = JsonBytes.ascii("{\"liked\":{");

    private static final int USUAL_BYTES = 256;
    private static final int USUAL_BYTES_A_POST = 80;

    private static final String FIELD = "posts";

    private static final String WITH = "with";
    private static final List<String> EXTRAS = List.of("reactions", "comments", "shares", "viewers");

    /** The most posts of a call with comments. Each may need a first scan, and has up to 20 kB of text. */
    static final int PREVIEWS_MAX = 50;

    private final Services services;
    private final MarkRoutes marks;
    private final LikesApi.Previews previews;
    private final Function<List<String>, long[]> viewers;
    private volatile FreshnessJson lastFreshness = new FreshnessJson(null, "");

    /** The members {@code as_of} and {@code behind}, encoded once for many answers. */
    private record FreshnessJson(Freshness freshness, String members) {}

    CountRoutes(
            Services services, MarkRoutes marks, LikesApi.Previews previews, Function<List<String>, long[]> viewers) {
        this.services = services;
        this.marks = marks;
        this.previews = previews;
        this.viewers = viewers;
    }

    /** {@code GET /v1/posts/{post}/likes}: the count of one post, and its first likers. */
    void count(Request request, Responder responder) {
        Subject post = Subject.post(request.pathId("post"));
        Session session = SessionToken.of(request, request.caller().user());
        Set<String> with = request.query().words(WITH, EXTRAS);
        read(responder, with, reader -> readCount(reader, request, post, session, with));
    }

    /** Only plain counts are tried on the event loop. */
    private void read(Responder responder, Set<String> with, Function<LikeReader, Response> read) {
        if (with.isEmpty()) {
            services.reader().run(responder, reader -> responder.respond(read.apply(reader)));
        } else {
            services.respondFromDisk(responder, () -> read.apply(services.reader()));
        }
    }

    private static void expect(LikeReader reader, List<String> posts, Set<String> with) {
        reader.expect(posts, Relation.LIKE, Relation.HIDES_COUNT);
        if (with.contains("reactions")) {
            reader.expect(posts, Relation.COMMENT_SETTINGS);
        }
        if (with.contains("shares")) {
            reader.expect(posts, Relation.SHARE);
        }
    }

    /** The members that {@code with} asks for. Comments and viewers are read for all posts at once, which saves a gateway calls. */
    private final class Extras {
        private final Set<String> with;
        private final List<String> posts;
        private final String user;
        private final Session session;
        private final List<byte[]> comments;
        private final long[] seen;

        Extras(Set<String> with, List<String> posts, String user, Session session, Client client) {
            this.with = with;
            this.posts = posts;
            this.user = user;
            this.session = session;
            comments = with.contains("comments") ? previews.of(posts, user, session, client) : null;
            seen = with.contains("viewers") ? viewers.apply(posts) : null;
        }

        /** @param hidden whether the count is hidden; read after this object was made */
        void append(JsonBytes json, int index, boolean hidden) {
            String post = posts.get(index);
            if (with.contains("reactions")) {
                marks.reactions(json, post, user, session);
            }
            if (comments != null) {
                json.raw(comments.get(index));
            }
            if (with.contains("shares")) {
                marks.shares(json, post, user);
            }
            if (seen != null && !hidden) {
                json.plain(",\"viewers_approx\":").number(seen[index]);
            }
        }
    }

    private Response readCount(LikeReader reader, Request request, Subject post, Session session, Set<String> with) {
        Freshness freshness = services.view().freshness();
        String user = request.caller().user();
        expect(reader, List.of(post.id()), with);
        Register register = user == null ? Register.NEVER : reader.register(new RegisterKey(post, user));
        SessionOverlay like = SessionOverlay.of(register, session.tapOn(post.id()));
        PnVector columns = reader.columns(post);
        Extras extras = new Extras(with, List.of(post.id()), user, session, request.chargedTo());
        boolean hidden = reader.isHidden(post.id(), user);

        JsonBytes json = new JsonBytes(USUAL_BYTES + post.id().length());
        Answers.count(json.raw(POST).string(post.id()).raw(','), like.count(columns), hidden);
        // A short sample, or an ETag that changes with the sample, would reveal a hidden count.
        if (!hidden) {
            Answers.strings(json.raw(SAMPLE), seesSample(request) ? reader.sample(post, columns) : List.of());
        }
        extras.append(json, 0, hidden);
        if (user != null) {
            return Answers.forUser(Answers.liked(append(json, freshness), like).raw('}'), user, session);
        }
        // The ETag leaves out as_of, so that regions that agree give the same tag.
        String tag = EntityTag.of(json.hash(freshness.behind().hashCode()));
        append(json, freshness).raw('}');
        Response response = EntityTag.matches(request, tag)
                ? Response.empty(HttpResponseStatus.NOT_MODIFIED, Answers.UNCHANGED)
                : Response.of(HttpResponseStatus.OK, Answers.anonymous(freshness), json);
        return response.with(EntityTag.HEADER, tag);
    }

    private boolean seesSample(Request request) {
        return services.likersVisibility() != LikersVisibility.SCOPE
                || request.caller().has(LikersVisibility.SCOPE_NAME);
    }

    /** {@code GET /v1/likes?posts=…}: the counts of a page of posts. */
    void page(Request request, Responder responder) {
        respondPage(request, responder, request.query().ids(FIELD, LikesApi.POSTS_MAX));
    }

    /** {@code POST /v1/likes:lookup}: as {@link #page}, for ids that are too long for a query. */
    void lookup(Request request, Responder responder) {
        JsonFields body = JsonFields.read(request.body());
        body.requireOnly(Set.of(FIELD));
        body.require(FIELD);
        List<String> posts = body.ids(FIELD, LikesApi.POSTS_MAX);
        if (posts.isEmpty()) {
            throw ProblemException.field(FIELD, "posts: none (expected: 1 to " + LikesApi.POSTS_MAX + " ids)");
        }
        respondPage(request, responder, posts.stream().distinct().toList());
    }

    private void respondPage(Request request, Responder responder, List<String> posts) {
        String user = request.caller().user();
        Session session = SessionToken.of(request, user);
        Set<String> with = request.query().words(WITH, EXTRAS);
        if (with.contains("comments") && posts.size() > PREVIEWS_MAX) {
            throw ProblemException.field(
                    FIELD,
                    "posts: " + posts.size() + " of them (expected: at most " + PREVIEWS_MAX + " with comments)");
        }
        read(responder, with, reader -> readPage(reader, posts, user, session, with, request.chargedTo()));
    }

    private Response readPage(
            LikeReader reader, List<String> posts, String user, Session session, Set<String> with, Client client) {
        Freshness freshness = services.view().freshness();
        expect(reader, posts, with);
        List<SessionOverlay> likes = user == null ? List.of() : reader.likes(posts, user, session);
        PnVector[] columns = new PnVector[posts.size()];
        Arrays.setAll(columns, i -> reader.columns(Subject.post(posts.get(i))));
        Extras extras = new Extras(with, posts, user, session, client);
        boolean[] hidden = reader.areHidden(posts, user);

        JsonBytes json = new JsonBytes(USUAL_BYTES_A_POST * posts.size()).raw(POSTS);
        for (int i = 0; i < columns.length; i++) {
            memberName(json, posts, i).raw('{');
            if (user == null) {
                Answers.count(json, columns[i].count(), hidden[i]);
            } else {
                Answers.count(json, likes.get(i).count(columns[i]), hidden[i]);
                Answers.liked(json, likes.get(i));
            }
            extras.append(json, i, hidden[i]);
            json.raw('}');
        }
        append(json.raw('}'), freshness).raw('}');
        return user == null
                ? Response.of(HttpResponseStatus.OK, Answers.anonymous(freshness), json)
                : Answers.forUser(json, user, session);
    }

    /** Reads all that a feed shows of these posts, their first likers and their authors. Blocks. */
    void warm(List<String> posts) {
        LikeReader reader = services.reader();
        readPage(reader, posts, null, Session.EMPTY, Set.copyOf(EXTRAS), Client.TRUSTED);
        for (String post : posts) {
            reader.sample(Subject.post(post), reader.columns(Subject.post(post)));
            reader.author(post);
        }
    }

    /** {@code GET /v1/me/liked?posts=…}: which of these posts the user likes. */
    void liked(Request request, Responder responder) {
        List<String> posts = request.query().ids(FIELD, LikesApi.POSTS_MAX);
        String user = services.credentials().requireUser(request);
        Session session = SessionToken.of(request, user);
        services.respondFromDisk(responder, () -> {
            List<SessionOverlay> likes = services.reader().likes(posts, user, session);
            JsonBytes json = new JsonBytes(USUAL_BYTES).raw(LIKED);
            for (int i = 0; i < posts.size(); i++) {
                memberName(json, posts, i).bool(likes.get(i).liked());
            }
            return Answers.forUser(json.raw('}').raw('}'), user, session);
        });
    }

    /** {@code GET /v1/me/likes/{post}}: the user's like of one post; 404 if there is none. */
    void myLike(Request request, Responder responder) {
        String post = request.pathId("post");
        String user = services.credentials().requireUser(request);
        Session session = SessionToken.of(request, user);
        services.respondFromDisk(responder, () -> readMyLike(services.reader(), post, user, session));
    }

    private static Response readMyLike(LikeReader reader, String post, String user, Session session) {
        RegisterKey key = RegisterKey.like(post, user);
        Register register = reader.register(key);
        SessionOverlay like = SessionOverlay.of(register, session.tapOn(post));
        if (!like.liked()) {
            throw new ProblemException(ProblemType.NOT_FOUND, "no like of this user")
                    .with(Answers.SESSION, SessionToken.encode(user, session));
        }
        long count = like.count(reader.columns(key.subject()));
        JsonBytes json = Answers.postAndUser(new JsonBytes(USUAL_BYTES).raw('{'), key);
        Answers.count(Answers.liked(json, true).raw(','), count, reader.isHidden(post, user));
        // A like that only the session knows has no version here.
        if (!like.bySession()) {
            Answers.version(json, register.stamp());
        }
        return Answers.forUser(json.raw('}'), user, session);
    }

    private static JsonBytes memberName(JsonBytes json, List<String> names, int index) {
        return (index == 0 ? json : json.raw(',')).string(names.get(index)).raw(':');
    }

    @SuppressWarnings("ReferenceEquality") // equals would cost as much as encoding
    private JsonBytes append(JsonBytes json, Freshness freshness) {
        FreshnessJson encoded = lastFreshness;
        if (encoded.freshness() != freshness) {
            encoded = new FreshnessJson(
                    freshness,
                    Answers.freshness(new JsonBytes(USUAL_BYTES), freshness).toString());
            lastFreshness = encoded;
        }
        return json.plain(encoded.members());
    }
}
