package dev.likewise.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.function.Function;

/**
 * A response, and the node that has sent it.
 *
 * @param <T> the type of the value
 * @param url the base URL that was called
 * @param session the user's session after a write; see {@link NodeClient#as(String, Optional)}
 * @param body the complete JSON, including the fields that {@code value} omits
 */
public record NodeResponse<T>(URI url, String region, String node, Optional<String> session, ObjectNode body, T value) {
    static <T> NodeResponse<T> of(URI url, HttpResponse<byte[]> response, Function<ObjectNode, T> parser) {
        HttpHeaders headers = response.headers();
        ObjectNode body = Json.parse(response.body());
        if (body.isEmpty() && response.body().length > "{}".length()) {
            throw new IllegalArgumentException("the response is not a JSON object");
        }
        return new NodeResponse<>(
                url,
                headers.firstValue("Likewise-Region").orElse(""),
                headers.firstValue("Likewise-Node").orElse(""),
                headers.firstValue("Likewise-Session"),
                body,
                parser.apply(body));
    }

    /** Returns this response with another value. */
    public <R> NodeResponse<R> map(Function<T, R> function) {
        return new NodeResponse<>(url, region, node, session, body, function.apply(value));
    }

    /** Returns the node's full name, such as {@code us/us-1}. */
    public String label() {
        return region + "/" + node;
    }
}
