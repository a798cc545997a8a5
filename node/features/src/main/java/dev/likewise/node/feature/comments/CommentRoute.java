package dev.likewise.node.feature.comments;

import static dev.likewise.node.http.server.RouteSpec.BodyMode.IGNORED;
import static dev.likewise.node.http.server.RouteSpec.BodyMode.JSON;
import static dev.likewise.node.http.server.RouteSpec.BodyMode.NONE;
import static io.netty.handler.codec.http.HttpMethod.DELETE;
import static io.netty.handler.codec.http.HttpMethod.GET;
import static io.netty.handler.codec.http.HttpMethod.PATCH;
import static io.netty.handler.codec.http.HttpMethod.POST;
import static io.netty.handler.codec.http.HttpMethod.PUT;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.auth.Credentials;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.http.server.RouteSpec.BodyMode;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The public routes of comments, in the order of the documentation. A node handles them, and a gateway relays them. */
@SuppressWarnings("ImmutableEnumChecker") // HttpMethod and Set.of are immutable.
public enum CommentRoute {
    ADD(POST, "/v1/posts/{post}/comments", JSON),
    LIST(GET, "/v1/posts/{post}/comments", IGNORED),
    READ(GET, "/v1/posts/{post}/comments/{id}", IGNORED),
    LIST_REPLIES(GET, "/v1/posts/{post}/comments/{id}/replies", IGNORED),
    EDIT(PATCH, "/v1/posts/{post}/comments/{id}", JSON),
    REMOVE(DELETE, "/v1/posts/{post}/comments/{id}", NONE, Role.MODERATOR),
    LIKE(PUT, "/v1/posts/{post}/comments/{id}/like", NONE),
    UNLIKE(DELETE, "/v1/posts/{post}/comments/{id}/like", NONE),
    PIN(PUT, "/v1/posts/{post}/comments/{id}/pin", NONE),
    UNPIN(DELETE, "/v1/posts/{post}/comments/{id}/pin", NONE),
    REPORT(POST, "/v1/posts/{post}/comments/{id}/reports", JSON),
    SET_STATUS(PUT, "/v1/posts/{post}/comments/{id}/status", JSON, Role.MODERATOR),
    APPEAL(POST, "/v1/posts/{post}/comments/{id}/appeal", JSON),
    READ_SETTINGS(GET, "/v1/posts/{post}/comment-settings", IGNORED),
    WRITE_SETTINGS(PUT, "/v1/posts/{post}/comment-settings", JSON),
    READ_HIDDEN_WORDS(GET, "/v1/me/hidden-words", IGNORED),
    WRITE_HIDDEN_WORDS(PUT, "/v1/me/hidden-words", JSON),
    LIST_QUEUE(GET, "/v1/moderation/queue", IGNORED, Role.MODERATOR),
    LIST_RECENT(GET, "/v1/moderation/comments", IGNORED, Role.MODERATOR),
    REVIEW(GET, "/v1/moderation/comments/{id}", IGNORED, Role.MODERATOR),
    DECIDE(PUT, "/v1/moderation/comments/{id}/status", JSON, Role.MODERATOR),
    LIST_BANS(GET, "/v1/moderation/bans", IGNORED, Role.MODERATOR),
    BAN(PUT, "/v1/moderation/bans/{account}", JSON, Role.MODERATOR),
    LIFT_BAN(DELETE, "/v1/moderation/bans/{account}", NONE, Role.MODERATOR);

    private final HttpMethod method;
    private final String template;
    private final BodyMode body;
    private final Set<Role> auditedRoles;

    CommentRoute(HttpMethod method, String template, BodyMode body, Role... auditedRoles) {
        this.method = method;
        this.template = template;
        this.body = body;
        this.auditedRoles = Set.of(auditedRoles);
    }

    /** Returns the routing table, with the given handler for each route. */
    public static List<RouteSpec> table(Function<CommentRoute, Route> handlers) {
        return Stream.of(values())
                .map(route -> new RouteSpec(
                        route.method,
                        route.template,
                        Media.JSON,
                        route.body,
                        handlers.apply(route),
                        false,
                        route.auditedRoles))
                .toList();
    }

    /** Whether the response is a {@link ModerationList}. */
    public boolean isModerationList() {
        return this == LIST_QUEUE || this == LIST_RECENT || this == LIST_BANS;
    }

    /** Whether every caller needs the scope {@link ModerationRoutes#SCOPE}. */
    private boolean isForModerators() {
        return template.startsWith("/v1/moderation/");
    }

    /** @throws ServiceException 401 or 403 if this route is only for moderators, and the caller is none */
    public void requireScope(Request request, Credentials credentials) {
        if (isForModerators()) {
            credentials.requireScope(request, ModerationRoutes.SCOPE);
        }
    }

    /**
     * Returns the post of a request about comments. The routes of moderators have it in the query, because they must
     * reach every comment, and some ids are unsafe in a path.
     *
     * @throws ServiceException 400 if it is missing or invalid
     */
    public static String postOf(Request request) {
        return request.hasPath("post")
                ? request.pathId("post")
                : request.query().id("post");
    }
}
