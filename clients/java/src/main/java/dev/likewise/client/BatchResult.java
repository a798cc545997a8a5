package dev.likewise.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * The outcome of a batch.
 *
 * @param accepted the number of taps that are durable, counting one for each user and post
 * @param changed how many of those changed anything
 * @param rejected the taps that were invalid, or that the node could not confirm at the moment. The latter may have
 *     been applied. The client does not retry them, but they have their keys, so you can.
 */
public record BatchResult(int accepted, int changed, List<Rejection> rejected, Durability durability) {
    /** Copies the list. */
    public BatchResult {
        rejected = List.copyOf(rejected);
    }

    static BatchResult of(ObjectNode json, List<Tap.ByUser> taps) {
        return new BatchResult(
                json.required("accepted").intValue(),
                json.required("changed").intValue(),
                Json.map(
                        json.required("rejected"),
                        line -> new Rejection(
                                taps.get(line.required("line").intValue() - 1),
                                Problem.of(line.required("status").intValue(), line, "type"))),
                Json.read(json.required("durability"), Durability.class));
    }

    /**
     * A tap that the node did not confirm.
     *
     * @param problem the reason, which tells whether it is {@linkplain Problem#isTemporary temporary}
     */
    public record Rejection(Tap.ByUser tap, Problem problem) {}
}
