package dev.likewise.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.OptionalLong;

/**
 * The result of a durable write to a relation. Its components have the same meaning as in {@link TapResult}.
 *
 * @param active whether the user has the target now
 * @param count the number of the target's users; empty if it is private or hidden
 */
public record RelationResult(
        boolean active, boolean changed, boolean superseded, OptionalLong count, Durability durability) {
    static RelationResult of(ObjectNode json) {
        return Json.read(Json.withCurrent(json, "active"), RelationResult.class);
    }
}
