package dev.likewise.node.http.likes;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.http.auth.AuthSettings.LikersVisibility;
import dev.likewise.node.http.server.Json;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardReader.PresentMember;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Lists that are read a page at a time: the likers of a post, and the likes, shares and saves of a user. Each route
 * reads one row more than the limit, to learn whether another page follows.
 */
final class ListRoutes {
    private static final int LIMIT_DEFAULT = 50;

    private final Services services;
    private final LikeReader reader;
    private final Cursor cursors;

    ListRoutes(Services services) {
        this.services = services;
        this.reader = services.reader();
        this.cursors = new Cursor(services.view().cluster());
    }

    /** {@code GET /v1/posts/{post}/likers}: the likers of a post, ordered by user id, without visitors. */
    void likers(Request request, Responder responder) {
        Subject post = Subject.post(request.pathId("post"));
        int limit = Cursor.limit(request, LIMIT_DEFAULT);
        switch (services.likersVisibility()) {
            case SCOPE -> services.credentials().requireScope(request, LikersVisibility.SCOPE_NAME);
            case USERS -> services.credentials().requireAccount(request);
            case EVERYONE -> {}
        }
        String viewer = request.caller().user();
        String list = "likers " + post.id();
        String after = cursors.of(request, list, Cursor::id).orElse("");
        services.respondFromDisk(responder, () -> {
            if (!reader.isHidden(post.id(), viewer)) {
                return likersPage(list, reader.namedLikers(post, after, limit + 1), limit);
            }
            // A complete list would reveal the hidden count, and so would a short sample.
            int size = LikeReader.SAMPLE_SIZE;
            List<PresentMember> sample = reader.namedLikers(post, "", size);
            return likersPage(list, sample.size() < size ? List.of() : sample, size);
        });
    }

    private Response likersPage(String list, List<PresentMember> found, int limit) {
        return Response.of(HttpResponseStatus.OK, Answers.PRIVATE, Json.object(json -> {
            json.writeArrayFieldStart("likers");
            for (PresentMember liker : found.subList(0, Math.min(limit, found.size()))) {
                writeRow(json, "user", liker.member(), liker.register().since());
            }
            endPage(json, list, found.size() > limit ? utf8(found.get(limit - 1).member()) : null);
        }));
    }

    /**
     * {@code GET /v1/me/likes}: the user's likes, newest first. The list leaves out comments, and posts that the session
     * has unliked. It cannot add posts that only the session has liked, because a session holds only hashes of ids.
     */
    void myLikes(Request request, Responder responder) {
        if (request.query().text("post") != null) {
            throw ProblemException.field(
                    "post", "post: not a parameter of the list (expected: /v1/me/liked?posts=, to ask about one)");
        }
        int limit = Cursor.limit(request, LIMIT_DEFAULT);
        String user = services.credentials().requireUser(request);
        Session session = SessionToken.of(request, user);
        String list = "likes of " + user;
        Optional<MemberRow> after = cursors.of(request, list, position -> row(user, Relation.LIKE, position));
        services.respondFromDisk(responder, () -> {
            List<MemberRow> found = reader.likesOf(user, after, limit + 1);
            byte[] body = Json.object(json -> {
                json.writeArrayFieldStart("likes");
                for (MemberRow row : found.subList(0, Math.min(limit, found.size()))) {
                    if (!isTakenBack(session, row) && !row.subject().isLikesOfComment()) {
                        writeRow(json, "post", row.subject().id(), row.time());
                    }
                }
                endPage(json, list, found.size() > limit ? position(found.get(limit - 1)) : null);
            });
            return Response.of(HttpResponseStatus.OK, Answers.PRIVATE, body)
                    .with(Answers.SESSION, SessionToken.encode(user, session));
        });
    }

    /** {@code GET /v1/me/shares} or {@code /v1/me/saves}: the posts with the user's mark, newest first. */
    Route myMarks(int relation) {
        return (request, responder) -> {
            int limit = Cursor.limit(request, LIMIT_DEFAULT);
            String user = services.credentials().requireUser(request);
            String list = relation + " of " + user;
            Optional<MemberRow> after = cursors.of(request, list, position -> row(user, relation, position));
            services.respondFromDisk(responder, () -> {
                List<MemberRow> found = reader.rowsOf(user, relation, after, limit + 1);
                return Response.of(HttpResponseStatus.OK, Answers.PRIVATE, Json.object(json -> {
                    json.writeArrayFieldStart("posts");
                    for (MemberRow row : found.subList(0, Math.min(limit, found.size()))) {
                        writeRow(json, "post", row.subject().id(), row.time());
                    }
                    endPage(json, list, found.size() > limit ? position(found.get(limit - 1)) : null);
                }));
            });
        };
    }

    /**
     * Whether the session has a newer unlike. Only the register has the stamp that decides; few rows need that read.
     */
    private boolean isTakenBack(Session session, MemberRow row) {
        Session.Tap tap = session.tapOn(row.subject().id());
        return tap != null
                && !tap.liked()
                && !SessionOverlay.of(reader.register(row.key()), tap).liked();
    }

    private static byte[] position(MemberRow row) {
        byte[] post = utf8(row.subject().id());
        return ByteBuffer.allocate(Long.BYTES + post.length)
                .putLong(row.time().packed())
                .put(post)
                .array();
    }

    private static MemberRow row(String user, int relation, ByteBuffer position) {
        HybridTimestamp time = new HybridTimestamp(position.getLong());
        return new MemberRow(user, time, new Subject(relation, Cursor.id(position)));
    }

    private static void writeRow(JsonGenerator json, String name, String id, HybridTimestamp at) throws IOException {
        json.writeStartObject();
        json.writeStringField(name, id);
        json.writeStringField("at", Answers.rfc3339(at));
        json.writeEndObject();
    }

    /** @param position of the page's last row; {@code null} if no page follows */
    private void endPage(JsonGenerator json, String list, byte[] position) throws IOException {
        json.writeEndArray();
        json.writeStringField("next_cursor", position == null ? null : cursors.encode(list, position));
    }

    private static byte[] utf8(String id) {
        return id.getBytes(StandardCharsets.UTF_8);
    }
}
