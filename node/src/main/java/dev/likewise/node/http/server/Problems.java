package dev.likewise.node.http.server;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps a {@link ServiceException} to HTTP: a status and a problem document (RFC 9457). */
public final class Problems {
    private static final HeaderBlock HEADERS =
            HeaderBlock.of("Content-Type", "application/problem+json", "Cache-Control", "no-store");
    private static final int TYPICAL_BYTES = 256;

    private static final Map<ErrorCode, Mapping> MAPPINGS =
            Stream.of(ErrorCode.values()).collect(Collectors.toUnmodifiableMap(Function.identity(), Problems::map));

    private record Mapping(int status, String title) {}

    private Problems() {}

    /** A test compares this table with {@code docs/reference/http-conventions.md}. */
    private static Mapping map(ErrorCode type) {
        return switch (type) {
            case BAD_REQUEST -> new Mapping(400, "The request is not valid");
            case DAMAGED_SESSION -> new Mapping(400, "The session token is malformed");
            case UNAUTHORIZED -> new Mapping(401, "A valid token is required");
            case INSUFFICIENT_SCOPE -> new Mapping(403, "The token lacks the required scope");
            case FOREIGN_REQUEST -> new Mapping(403, "The origin or host is not allowed");
            case WORK_REQUIRED -> new Mapping(403, "A new visitor must solve a challenge");
            case NOT_ALLOWED -> new Mapping(403, "The user may not perform this action on the comment");
            case COMMENTS_CLOSED -> new Mapping(403, "The user may not comment on this post");
            case REFUSED_BY_FILTER -> new Mapping(403, "The site's filter rejected the request");
            case HELD_BY_FILTER -> new Mapping(403, "The site's filter is holding this like");
            case NOT_FOUND -> new Mapping(404, "The resource was not found");
            case METHOD_NOT_ALLOWED -> new Mapping(405, "The method is not allowed");
            case NOT_ACCEPTABLE -> new Mapping(406, "No acceptable media type is available");
            case REQUEST_TIMEOUT -> new Mapping(408, "The request timed out");
            case NOT_LIKED -> new Mapping(409, "There is no like to remove");
            case TAP_IN_FLIGHT -> new Mapping(409, "The same tap is already in progress");
            case CONFLICT -> new Mapping(409, "The request conflicts with the current state");
            case AUDIT_RUNNING -> new Mapping(409, "Another audit is in progress");
            case RETIRE_ELSEWHERE -> new Mapping(409, "The request must be sent to another node");
            case SPLIT_REFUSED -> new Mapping(409, "The request conflicts with the state of the cell");
            case BACKUP_RUNNING -> new Mapping(409, "Another backup is in progress");
            case BACKUP_REFUSED -> new Mapping(409, "The backup destination cannot be used");
            case WRONG_CLUSTER -> new Mapping(409, "The cursor belongs to another cluster");
            case EVENTS_GONE -> new Mapping(410, "The requested events are no longer retained");
            case CONTENT_TOO_LARGE -> new Mapping(413, "The body is too large");
            case URI_TOO_LONG -> new Mapping(414, "The request line is too long");
            case UNSUPPORTED_MEDIA_TYPE -> new Mapping(415, "The media type of the body is not supported");
            case EXPECTATION_FAILED -> new Mapping(417, "The expectation cannot be met");
            case MISDIRECTED -> new Mapping(421, "The user belongs to another cell");
            case IDEMPOTENCY_KEY_REUSED -> new Mapping(422, "The idempotency key was used for a different request");
            case UPGRADE_REQUIRED -> new Mapping(426, "A WebSocket upgrade is required");
            case TOO_MANY_REQUESTS -> new Mapping(429, "The rate limit is exceeded");
            case HEADERS_TOO_LARGE -> new Mapping(431, "The headers are too large");
            case INTERNAL_ERROR -> new Mapping(500, "An internal error occurred");
            case OVERLOADED -> new Mapping(503, "The server is overloaded");
            case NOT_WRITABLE -> new Mapping(503, "This node is not accepting writes");
            case NOT_READABLE -> new Mapping(503, "This node is not serving reads");
            case OUTCOME_UNKNOWN -> new Mapping(503, "The outcome of the write is unknown; retry it");
            case CLOCK_REFUSED -> new Mapping(503, "This node's clock is wrong");
            case BACKUP_FAILED -> new Mapping(503, "The backup failed");
            case VERSION_NOT_SUPPORTED -> new Mapping(505, "The HTTP version is not supported");
        };
    }

    public static HttpResponseStatus status(ErrorCode type) {
        return HttpResponseStatus.valueOf(MAPPINGS.get(type).status());
    }

    /** Returns the title that all problems of a type share. */
    public static String title(ErrorCode type) {
        return MAPPINGS.get(type).title();
    }

    /** Returns the name that follows {@code /problems/} in the type's URI. */
    public static String slug(ErrorCode type) {
        return type.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static Response response(ServiceException problem) {
        Response response = Response.of(status(problem.code()), HEADERS, json(new JsonBytes(TYPICAL_BYTES), problem))
                .shed(problem.shed());
        if (problem.retrySeconds() > 0) {
            response.with("Retry-After", Integer.toString(problem.retrySeconds()));
        }
        problem.forEachHeader(response::with);
        return response;
    }

    /** Appends the problem as a JSON object. */
    public static JsonBytes json(JsonBytes json, ServiceException problem) {
        json.plain("{\"type\":\"/problems/").plain(slug(problem.code())).raw('"');
        return describe(json, problem).raw('}');
    }

    /** Appends all members except {@code type} to an open object that already has a member. */
    public static JsonBytes describe(JsonBytes json, ServiceException problem) {
        json.plain(",\"title\":").string(title(problem.code()));
        json.plain(",\"status\":").number(status(problem.code()).code());
        json.plain(",\"detail\":").string(problem.getMessage());
        if (!problem.field().isEmpty()) {
            json.plain(",\"field\":").string(problem.field());
        }
        problem.forEachDetail(
                (name, value) -> json.raw(',').string(name).raw(':').string(value),
                (name, value) -> json.raw(',').string(name).raw(':').number(value));
        return json;
    }
}
