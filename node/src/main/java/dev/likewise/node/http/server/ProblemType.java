package dev.likewise.node.http.server;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Locale;

/** All types of problems (RFC 9457). A test compares this list with {@code docs/http-api.md}. */
public enum ProblemType {
    BAD_REQUEST(400, "The request is not valid"),
    DAMAGED_SESSION(400, "The session token is damaged"),
    UNAUTHORIZED(401, "A valid token is needed"),
    INSUFFICIENT_SCOPE(403, "The token does not allow this"),
    FOREIGN_REQUEST(403, "Pages of this origin are not answered here"),
    WORK_REQUIRED(403, "A new visitor has to solve a challenge"),
    NOT_ALLOWED(403, "This user cannot do this to the comment"),
    COMMENTS_CLOSED(403, "This user cannot comment here"),
    REFUSED_BY_FILTER(403, "The site's filter has refused this"),
    HELD_BY_FILTER(403, "The site's filter holds this like"),
    NOT_FOUND(404, "There is nothing here"),
    METHOD_NOT_ALLOWED(405, "This cannot be done here"),
    NOT_ACCEPTABLE(406, "No answer in an accepted media type"),
    REQUEST_TIMEOUT(408, "The request did not come in time"),
    NOT_LIKED(409, "The post was not liked"),
    TAP_IN_FLIGHT(409, "The same tap is under way"),
    CONFLICT(409, "This does not fit the post or the comment as it is"),
    AUDIT_RUNNING(409, "Another audit is under way"),
    RETIRE_ELSEWHERE(409, "Another node has to be asked"),
    DIVISION_REFUSED(409, "This does not fit the cell as it is"),
    BACKUP_RUNNING(409, "Another backup is under way"),
    BACKUP_REFUSED(409, "A backup cannot be made there"),
    EVENTS_GONE(410, "The events that come next are not kept any more"),
    CONTENT_TOO_LARGE(413, "The body is too large"),
    URI_TOO_LONG(414, "The request line is too long"),
    UNSUPPORTED_MEDIA_TYPE(415, "The body is of a type that is not read here"),
    EXPECTATION_FAILED(417, "The expectation cannot be met"),
    MISDIRECTED(421, "Another cell has this user"),
    IDEMPOTENCY_KEY_REUSED(422, "The key was given before, with another request"),
    UPGRADE_REQUIRED(426, "This is spoken over a WebSocket"),
    TOO_MANY_REQUESTS(429, "Too many requests in a short time"),
    HEADERS_TOO_LARGE(431, "The headers are too large"),
    INTERNAL_ERROR(500, "Something is wrong here"),
    OVERLOADED(503, "Too much to do at the moment"),
    NOT_WRITABLE(503, "This node takes no taps at the moment"),
    NOT_READABLE(503, "This node cannot read at the moment"),
    OUTCOME_UNKNOWN(503, "The tap may or may not count; send it again"),
    CLOCK_REFUSED(503, "This node's clock is wrong"),
    BACKUP_FAILED(503, "The backup was begun and failed"),
    VERSION_NOT_SUPPORTED(505, "Another version of HTTP is needed");

    private final int status;
    private final String title;
    private final String slug;

    ProblemType(int status, String title) {
        this.status = status;
        this.title = title;
        this.slug = name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public HttpResponseStatus status() {
        return HttpResponseStatus.valueOf(status);
    }

    /** A summary that is the same for each problem of this type. */
    public String title() {
        return title;
    }

    /** The name after {@code /problems/}. */
    public String slug() {
        return slug;
    }
}
