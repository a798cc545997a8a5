package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/**
 * The outcome of a batch.
 *
 * @param accepted the number of taps that are durable or were replaced by a later one
 * @param changed how many of those changed anything
 * @param rejected the taps that the node has rejected. After a temporary failure, the client retries the batch instead.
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
                Json.map(json.required("rejected"), line -> rejection(line, taps)),
                Json.read(json.required("durability"), Durability.class));
    }

    private static Rejection rejection(JsonNode line, List<Tap.ByUser> taps) {
        Problem problem = Problem.of(line.required("status").intValue(), line, "type");
        if (problem.isTemporary()) {
            throw new Call.PartialFailure(problem);
        }
        return new Rejection(taps.get(line.required("line").intValue() - 1), problem);
    }

    /** A tap that the node has rejected, and would reject again. */
    public record Rejection(Tap.ByUser tap, Problem problem) {}
}
