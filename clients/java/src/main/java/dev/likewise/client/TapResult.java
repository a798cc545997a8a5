package dev.likewise.client;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The result of a durable like or unlike.
 *
 * @param liked whether the user likes the post now. Display this instead of the request, because a later tap may have
 *     won.
 * @param changed whether this tap changed anything, as far as the region knows. Two regions can both report a change,
 *     so trigger side effects from the change feed instead.
 * @param superseded whether the tap was delayed and lost to a later one
 * @param count the number of likes; empty if it is hidden, or if a gateway could not reach all cells
 * @param display the count rounded for display, such as {@code 12.3K}
 * @param hidden whether the author or the user hides the count
 * @param reactions the number of users for each reaction; empty if the post has only plain likes
 * @param ownReactions the user's reaction, if the post has any others than plain likes
 * @param version that of this tap, or of the one that superseded it; empty if the latter has not reached the node
 */
public record TapResult(
        boolean liked,
        boolean changed,
        boolean superseded,
        OptionalLong count,
        Optional<String> display,
        boolean hidden,
        Map<String, Long> reactions,
        @JsonProperty("mine") List<String> ownReactions,
        Optional<String> version,
        Durability durability) {
    /** Copies the collections. */
    public TapResult {
        reactions = Collections.unmodifiableMap(new LinkedHashMap<>(reactions));
        ownReactions = List.copyOf(ownReactions);
    }

    static TapResult of(ObjectNode json) {
        return Json.read(Json.withCurrent(json, "liked"), TapResult.class);
    }
}
