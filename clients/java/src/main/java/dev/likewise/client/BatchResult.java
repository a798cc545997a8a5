package dev.likewise.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * The outcome of a batch.
 *
 * @param accepted the number of taps that are durable
 * @param changed how many of those changed anything
 * @param rejected the taps that were invalid, or that the node could not accept at the moment. The client does not
 *     retry them.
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
                json.required("rejected")
                        .valueStream()
                        .map(line -> new Rejection(
                                taps.get(line.required("line").intValue() - 1),
                                line.required("detail").asText()))
                        .toList(),
                Json.read(json.required("durability"), Durability.class));
    }

    /**
     * A tap that the node did not accept.
     *
     * @param detail the reason, for people
     */
    public record Rejection(Tap.ByUser tap, String detail) {}
}
