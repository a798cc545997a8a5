package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;

/**
 * An error response (RFC 9457). {@code docs/reference/http-conventions.md} lists the types.
 *
 * @param status the HTTP status
 * @param type such as {@code insufficient-scope}; empty if the response came from a proxy
 * @param detail the cause and the remedy, for people
 */
public record Problem(int status, String type, String detail) implements Serializable {
    /** @param typeField a WebSocket message has the type in another field than an HTTP response */
    static Problem of(int status, JsonNode json, String typeField) {
        String type = json.path(typeField).asText();
        return new Problem(
                status,
                type.startsWith("/problems/") ? type.substring("/problems/".length()) : "",
                json.path("detail").asText("the response is not from Likewise; check the seed and any proxy"));
    }

    /** Whether the same request may succeed later. */
    boolean isTemporary() {
        return status >= 500 || status == 408 || status == 425 || status == 429 || type.equals("tap-in-flight");
    }

    /** Whether a write may have been applied nevertheless. A gateway can fail after its cell has written. */
    boolean isAmbiguous() {
        return status >= 500 || type.equals("tap-in-flight");
    }

    @Override
    public String toString() {
        return status + (type.isEmpty() ? "" : " " + type) + ": " + detail;
    }
}
