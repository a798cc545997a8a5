package dev.likewise.node.http.server;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.ShedReason;
import dev.likewise.node.json.Json;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.replication.proto.Problem;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Maps a {@link ServiceException} to HTTP: a status and a problem document (RFC 9457). */
public final class Problems {
    private static final HeaderBlock HEADERS =
            HeaderBlock.of("Content-Type", "application/problem+json", "Cache-Control", "no-store");

    private static final Map<ErrorCode, Type> TYPES =
            Stream.of(ErrorCode.values()).collect(Collectors.toUnmodifiableMap(Function.identity(), Problems::map));

    /** What all problems of one kind share. */
    public record Type(String uri, int status, String title) {}

    /** The members of a problem document other than {@code type}, which a WebSocket message uses for its own type. */
    public record Description(
            String title,
            int status,
            String detail,
            @JsonInclude(NON_EMPTY) String field,
            @JsonAnyGetter Map<String, Object> details) {}

    /** A problem document. */
    public record Document(
            String type,
            @JsonUnwrapped Description description,
            @JsonInclude(NON_EMPTY) String requestId) {}

    /** The errors that only HTTP has. */
    enum ProtocolError {
        METHOD_NOT_ALLOWED(405, "The method is not allowed"),
        NOT_ACCEPTABLE(406, "No acceptable media type is available"),
        URI_TOO_LONG(414, "The request line is too long"),
        UNSUPPORTED_MEDIA_TYPE(415, "The media type of the body is not supported"),
        EXPECTATION_FAILED(417, "The expectation cannot be met"),
        UPGRADE_REQUIRED(426, "A WebSocket upgrade is required"),
        HEADERS_TOO_LARGE(431, "The headers are too large"),
        VERSION_NOT_SUPPORTED(505, "The HTTP version is not supported");

        private final int status;
        private final String title;

        ProtocolError(int status, String title) {
            this.status = status;
            this.title = title;
        }

        private Type type() {
            return Problems.type(this, status, title);
        }
    }

    private Problems() {}

    /** A test compares this table with {@code docs/reference/http-conventions.md}. */
    private static Type map(ErrorCode code) {
        return switch (code) {
            case BAD_REQUEST -> type(code, 400, "The request is not valid");
            case DAMAGED_SESSION -> type(code, 400, "The session token is malformed");
            case UNAUTHORIZED -> type(code, 401, "A valid token is required");
            case INSUFFICIENT_SCOPE -> type(code, 403, "The token lacks the required scope");
            case FOREIGN_REQUEST -> type(code, 403, "The origin or host is not allowed");
            case WORK_REQUIRED -> type(code, 403, "A new visitor must solve a challenge");
            case FEATURE_DISABLED -> type(code, 403, "The feature is disabled");
            case NOT_ALLOWED -> type(code, 403, "The user may not perform this action on the comment");
            case COMMENTS_CLOSED -> type(code, 403, "The user may not comment on this post");
            case BANNED -> type(code, 403, "The user is banned");
            case REJECTED_BY_FILTER -> type(code, 403, "The site's filter rejected the request");
            case HELD_BY_FILTER -> type(code, 403, "The site's filter is holding this like");
            case NOT_FOUND -> type(code, 404, "The resource was not found");
            case REQUEST_TIMEOUT -> type(code, 408, "The request timed out");
            case NOT_LIKED -> type(code, 409, "There is no like to remove");
            case TAP_IN_FLIGHT -> type(code, 409, "The same tap is already in progress");
            case CONFLICT -> type(code, 409, "The request conflicts with the current state");
            case AUDIT_RUNNING -> type(code, 409, "Another audit is in progress");
            case RETIRE_ELSEWHERE -> type(code, 409, "The request must be sent to another node");
            case SPLIT_REJECTED -> type(code, 409, "The request conflicts with the state of the cell");
            case BACKUP_RUNNING -> type(code, 409, "Another backup is in progress");
            case BACKUP_REJECTED -> type(code, 409, "This node cannot take part in the backup");
            case WRONG_CLUSTER -> type(code, 409, "The cursor belongs to another cluster");
            case EVENTS_GONE -> type(code, 410, "The requested events are no longer retained");
            case CONTENT_TOO_LARGE -> type(code, 413, "The body is too large");
            case MISDIRECTED -> type(code, 421, "The data belongs to another cell");
            case IDEMPOTENCY_KEY_REUSED -> type(code, 422, "The idempotency key was used for a different request");
            case TOO_MANY_REQUESTS -> type(code, 429, "The rate limit is exceeded");
            case INTERNAL_ERROR -> type(code, 500, "An internal error occurred");
            case OVERLOADED -> type(code, 503, "The server is overloaded");
            case NOT_WRITABLE -> type(code, 503, "This node is not accepting writes");
            case NOT_READABLE -> type(code, 503, "This node is not serving reads");
            case OUTCOME_UNKNOWN -> type(code, 503, "The outcome of the write is unknown; retry it");
            case CLOCK_REJECTED -> type(code, 503, "This node's clock is wrong");
            case REGISTER_FULL -> type(code, 503, "The record has no room for this write");
            case DEPENDENCY_UNAVAILABLE -> type(code, 503, "A service that this request needs is unavailable");
            case BACKUP_FAILED -> type(code, 503, "The backup failed");
        };
    }

    private static Type type(Enum<?> error, int status, String title) {
        return new Type("/problems/" + error.name().toLowerCase(Locale.ROOT).replace('_', '-'), status, title);
    }

    /** Returns all types, ordered by status. */
    public static List<Type> types() {
        return Stream.concat(
                        Stream.of(ErrorCode.values()).map(TYPES::get),
                        Stream.of(ProtocolError.values()).map(ProtocolError::type))
                .sorted(Comparator.comparingInt(Type::status))
                .toList();
    }

    public static Type typeOf(ServiceException problem) {
        return violation(problem).map(ProtocolError::type).orElse(TYPES.get(problem.code()));
    }

    private static Optional<ProtocolError> violation(ServiceException problem) {
        return problem instanceof HttpException http ? http.violation() : Optional.empty();
    }

    private static List<String> headers(ServiceException problem) {
        return problem instanceof HttpException http ? http.headers() : List.of();
    }

    public static Response response(ServiceException problem, RequestContext request) {
        HttpResponseStatus status = HttpResponseStatus.valueOf(typeOf(problem).status());
        Response response = Response.of(status, HEADERS, Json.bytes(document(problem, request)))
                .shed(problem.shed());
        if (problem.retrySeconds() > 0) {
            response.with("Retry-After", Integer.toString(problem.retrySeconds()));
        }
        forEachPair(headers(problem), response::with);
        return response;
    }

    public static Document document(ServiceException problem, RequestContext request) {
        return new Document(typeOf(problem).uri(), describe(problem), request.id());
    }

    public static Description describe(ServiceException problem) {
        Type type = typeOf(problem);
        return new Description(type.title(), type.status(), problem.getMessage(), problem.field(), problem.details());
    }

    /** Encodes an error for the sibling or gateway that forwarded the request. */
    public static Problem encode(ServiceException problem) {
        Problem.Builder sent = Problem.newBuilder()
                .setType(
                        violation(problem).map(Enum::name).orElse(problem.code().name()))
                .setField(problem.field())
                .setDetail(problem.getMessage())
                .setRetrySeconds(problem.retrySeconds())
                .setShed(problem.shed() == null ? "" : problem.shed().name())
                .addAllHeaders(headers(problem));
        problem.details().forEach((name, value) -> {
            if (value instanceof String text) {
                sent.addMembers(name).addMembers(text);
            }
        });
        return sent.build();
    }

    /** The inverse of {@link #encode}. */
    public static ServiceException decode(Problem sent) {
        String type = sent.getType();
        HttpException problem =
                Stream.of(ProtocolError.values()).map(Enum::name).anyMatch(type::equals)
                        ? new HttpException(ProtocolError.valueOf(type), sent.getField(), sent.getDetail())
                        : new HttpException(ErrorCode.valueOf(type), sent.getField(), sent.getDetail());
        forEachPair(sent.getHeadersList(), problem::withHeader);
        forEachPair(sent.getMembersList(), problem::withDetail);
        return problem.retryAfter(sent.getRetrySeconds())
                .shed(sent.getShed().isEmpty() ? null : ShedReason.valueOf(sent.getShed()));
    }

    private static void forEachPair(List<String> namesAndValues, BiConsumer<String, String> action) {
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            action.accept(namesAndValues.get(i), namesAndValues.get(i + 1));
        }
    }
}
