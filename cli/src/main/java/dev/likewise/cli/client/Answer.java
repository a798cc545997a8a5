package dev.likewise.cli.client;

import dev.likewise.node.json.JsonObject;
import java.net.URI;
import java.util.Optional;
import java.util.function.Function;

/**
 * The answer of a node.
 *
 * @param url the URL that was called
 * @param region the node's region
 * @param node the node's name
 * @param session for the user's next call
 * @param body the JSON as the node sent it
 * @param value what was read from the body
 */
public record Answer<T>(
        URI url, String region, String node, Optional<String> session, JsonObject body, T value) {
    public <R> Answer<R> map(Function<T, R> function) {
        return new Answer<>(url, region, node, session, body, function.apply(value));
    }
}
