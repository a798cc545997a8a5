package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * An error response (RFC 9457). {@code docs/reference/http-conventions.md} lists the types.
 *
 * @param status the HTTP status
 * @param type such as {@code insufficient-scope}; empty if the response came from a proxy
 * @param detail the cause and the remedy, for people
 * @param retryAfter how long the server has asked the client to wait; zero if it has not
 * @param requestId the id of the request in the server's logs; empty if the response has none
 * @param feature such as {@code comments} if the type is {@code feature-disabled}; otherwise empty
 */
public record Problem(int status, String type, String detail, Duration retryAfter, String requestId, String feature)
        implements Serializable {
    /**
     * The {@link #detail} of a response that has none.
     *
     * @hidden public only for the {@code likewise} command
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden.
    public static final String NO_DETAIL = "the response is not from Likewise; check the address and any proxy";

    private static final int TEXT_BYTES_MAX = 500;

    static Problem of(HttpResponse<byte[]> response) {
        Problem problem = of(response.statusCode(), Json.parse(response.body()), "type");
        // A gossip port, like most other servers, explains itself in plain text.
        boolean isText =
                response.headers().firstValue("Content-Type").orElse("").startsWith("text/plain");
        String text = isText
                ? new String(
                        response.body(), 0, Math.min(response.body().length, TEXT_BYTES_MAX), StandardCharsets.UTF_8)
                : "";
        return new Problem(
                problem.status,
                problem.type,
                text.lines().findFirst().orElse(problem.detail),
                Http.retryAfter(response).orElse(Duration.ZERO),
                response.headers().firstValue(Request.ID_HEADER).orElse(""),
                problem.feature);
    }

    /** @param typeField a WebSocket message has the type in another field than an HTTP response */
    static Problem of(int status, JsonNode json, String typeField) {
        String type = json.path(typeField).asText();
        return new Problem(
                status,
                type.startsWith("/problems/") ? type.substring("/problems/".length()) : "",
                json.path("detail").asText(NO_DETAIL),
                Duration.ZERO,
                "",
                json.path("feature").asText());
    }

    /** Whether the same request may succeed later. */
    public boolean isTemporary() {
        return status >= 500 || status == 408 || status == 425 || status == 429 || type.equals("tap-in-flight");
    }

    /** Whether a write may have been applied nevertheless. A gateway can fail after its cell has written. */
    boolean isAmbiguous() {
        return status >= 500 || type.equals("tap-in-flight");
    }

    @Override
    public String toString() {
        return status + (type.isEmpty() ? "" : " " + type) + ": " + detail
                + (requestId.isEmpty() ? "" : " (request id " + requestId + ")");
    }
}
