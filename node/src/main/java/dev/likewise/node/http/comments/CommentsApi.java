package dev.likewise.node.http.comments;

import static io.netty.handler.codec.http.HttpMethod.DELETE;
import static io.netty.handler.codec.http.HttpMethod.PATCH;
import static io.netty.handler.codec.http.HttpMethod.POST;
import static io.netty.handler.codec.http.HttpMethod.PUT;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.api.Session;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.comments.Discussion.Row;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.LikesApi;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.likes.SessionToken;
import dev.likewise.node.http.likes.TapService;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.text.UnicodeText;
import dev.likewise.replication.replica.Outcome.TapResult;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.stream.Stream;

/** The routing table of comments on both ports, and the parts of requests and answers that its routes share. */
public final class CommentsApi implements AutoCloseable {
    /** The longest reason of a report, in bytes of UTF-8. */
    public static final int REASON_BYTES_MAX = 200;

    private static final String COMMENTS = "/v1/posts/{post}/comments";
    private static final String COMMENT = COMMENTS + "/{id}";
    private static final int USUAL_BYTES = 512;

    private final Services services;
    private final Rankings rankings;
    private final PageRoutes pages;
    private final WriteRoutes writes;
    private final ModerationRoutes moderation;
    private final QueueRoutes queue;
    private final AuthorRoutes authors;

    public CommentsApi(HttpBackend.Core backend, Services services, CommentSettings settings) {
        this.services = services;
        this.rankings = new Rankings(services.reader(), backend.reads(), services.supervisor());
        this.pages = new PageRoutes(services, rankings);
        this.writes = new WriteRoutes(services, backend.receipts(), settings.editMillis());
        this.moderation = new ModerationRoutes(services);
        this.queue = new QueueRoutes(services);
        this.authors = new AuthorRoutes(services);
    }

    /** The public port's routes, in the order of the documentation. All of them read, so a joining node serves none. */
    public List<RouteSpec> routes() {
        return onceJoined(
                RouteSpec.changeWithBody(POST, COMMENTS, writes::add),
                RouteSpec.get(COMMENTS, pages::comments),
                RouteSpec.get(COMMENT, pages::one),
                RouteSpec.get(COMMENT + "/replies", pages::replies),
                RouteSpec.changeWithBody(PATCH, COMMENT, writes::edit),
                RouteSpec.change(DELETE, COMMENT, moderation::delete),
                RouteSpec.change(PUT, COMMENT + "/like", writes::like),
                RouteSpec.change(DELETE, COMMENT + "/like", writes::like),
                RouteSpec.change(PUT, COMMENT + "/pin", authors::pin),
                RouteSpec.change(DELETE, COMMENT + "/pin", authors::pin),
                RouteSpec.changeWithBody(POST, COMMENT + "/reports", moderation::report),
                RouteSpec.changeWithBody(PUT, COMMENT + "/status", moderation::setStatus),
                RouteSpec.get("/v1/moderation/queue", queue::page),
                RouteSpec.get("/v1/moderation/comments/{id}", queue::one),
                RouteSpec.get("/v1/posts/{post}/comment-settings", authors::policy),
                RouteSpec.changeWithBody(PUT, "/v1/posts/{post}/comment-settings", authors::changePolicy),
                RouteSpec.get("/v1/me/blocked", authors.list(Relation.BLOCKS)),
                RouteSpec.change(PUT, "/v1/me/blocked/{other}", authors.changeList(Relation.BLOCKS)),
                RouteSpec.change(DELETE, "/v1/me/blocked/{other}", authors.changeList(Relation.BLOCKS)),
                RouteSpec.get("/v1/me/restricted", authors.list(Relation.RESTRICTS)),
                RouteSpec.change(PUT, "/v1/me/restricted/{other}", authors.changeList(Relation.RESTRICTS)),
                RouteSpec.change(DELETE, "/v1/me/restricted/{other}", authors.changeList(Relation.RESTRICTS)),
                RouteSpec.get("/v1/me/hidden-words", authors::words),
                RouteSpec.changeWithBody(PUT, "/v1/me/hidden-words", authors::changeWords));
    }

    /** The admin port's routes. */
    public List<RouteSpec> adminRoutes() {
        return onceJoined(
                RouteSpec.get("/v1/admin/comments/queue", queue::pageAsAdmin),
                RouteSpec.get("/v1/admin/comments/{id}", queue::oneAsAdmin),
                RouteSpec.changeWithBody(PUT, "/v1/admin/comments/{id}/status", moderation::setStatusAsAdmin));
    }

    private List<RouteSpec> onceJoined(RouteSpec... routes) {
        return Stream.of(routes)
                .map(route -> LikesApi.onceJoined(services.view(), route))
                .toList();
    }

    /** The comments of posts in a feed. */
    public LikesApi.Previews previews() {
        return (posts, user, session, client) -> posts.stream()
                .map(post -> pages.preview(new Discussion(services.reader(), post, user, session)))
                .toList();
    }

    /** One of the {@link #previews}, for the caller of a gateway's request. Blocks for the disk. */
    public byte[] preview(Request request, String post) {
        return pages.preview(
                discussion(services, request, post, request.caller().user()));
    }

    /** Starts the thread of the rankings. The caller must report each change of a count to the returned watch. */
    public CountWatch start() {
        rankings.start();
        return rankings;
    }

    @Override
    public void close() {
        rankings.close();
    }

    /** The discussion under the post of a request. */
    static Discussion discussion(Services services, Request request, String viewer) {
        return discussion(services, request, request.pathId("post"), viewer);
    }

    private static Discussion discussion(Services services, Request request, String post, String viewer) {
        return new Discussion(services.reader(), post, viewer, SessionToken.of(request, viewer), request.hidesCounts());
    }

    /** The id of the comment in a request's path. */
    static String id(Request request) {
        return CommentIds.check("id", request.pathText("id"));
    }

    /**
     * Returns a text that is safe to store. The problem never quotes the text.
     *
     * @throws ProblemException 400 if it is too long, is no valid Unicode, or has a control character other than a line
     *     break or a tab
     */
    public static String plainText(String field, String text, int bytesMax) {
        int bytes = Ids.utf8(text).length;
        if (bytes > bytesMax) {
            throw ProblemException.field(
                    field, field + ": " + bytes + " bytes of UTF-8 (expected: at most " + bytesMax + ")");
        }
        if (!UnicodeText.isPlain(text)) {
            throw ProblemException.field(
                    field, field + ": holds a control character, or is not valid Unicode (expected: plain text)");
        }
        return text;
    }

    /**
     * Returns a text that is valid for a comment.
     *
     * @throws ProblemException 400 as for {@link #plainText}, or if the text has no visible character
     */
    public static String commentText(String field, String text) {
        if (UnicodeText.isBlank(plainText(field, text, Comment.TEXT_BYTES_MAX))) {
            throw ProblemException.field(field, field + ": empty (expected: at least one visible character)");
        }
        return text;
    }

    /**
     * The comment after a write that had to change it.
     *
     * @throws ProblemException 404 if it was deleted meanwhile; 503 if a write from another node came first
     */
    static Row changed(Row before, TapResult result) {
        Row row = Row.of(before.key(), result.register())
                .filter(found -> found.status() != Status.DELETED)
                .orElseThrow(Discussion::notFound);
        if (result.kind() == TapResult.Kind.SUPERSEDED) {
            throw TapService.unknown("the comment was changed elsewhere at the same time");
        }
        return row;
    }

    /** The viewer's session, which now knows that a comment exists, or that it is deleted. */
    static Session sessionAfter(Discussion discussion, Row row, TapResult result) {
        long hash = SubjectHash.of(Discussion.inSession(row.id()));
        return discussion
                .session()
                .after(new Session.Tap(hash, result.register().stamp().time(), row.status() != Status.DELETED));
    }

    /** The answer with one comment. Blocks for the disk. */
    static Response answer(HttpResponseStatus status, Discussion discussion, Row row, Session session) {
        JsonBytes json = discussion
                .members(new JsonBytes(USUAL_BYTES + row.comment().text().length()).raw('{'), row)
                .raw('}');
        Response response = Response.of(status, Answers.PRIVATE, json);
        return discussion.viewer() == null
                ? response
                : response.with(Answers.SESSION, SessionToken.encode(discussion.viewer(), session));
    }
}
