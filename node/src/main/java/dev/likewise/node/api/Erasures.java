package dev.likewise.node.api;

import dev.likewise.node.json.JsonText.Omit;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Makes the cluster forget users and posts, and confirms it ({@code docs/forgetting.md}). Safe for all threads; never
 * blocks. A result fails with an {@link IllegalStateException} that says why the node cannot do this now.
 */
public interface Erasures {
    /** The most users, and the most posts, in one call. */
    int ORDERS_MAX = 1_000;

    /** The most receipts in one audit. */
    int RECEIPTS_MAX = 10_000;

    /** Writes the orders durably. This node then removes the likes in the background. */
    CompletionStage<Orders> order(List<Erasure> erasures);

    /** Only says how far the erasures are. */
    CompletionStage<Orders> look(List<Erasure> erasures);

    /**
     * Searches the whole store for the names behind some receipts.
     *
     * @param scrub whether to rewrite the files now, if only they can still hold one of the names
     */
    CompletionStage<ErasureAudit> audit(List<String> receipts, boolean scrub);

    /** How far one erasure is on this node. */
    enum State {
        /** This node has neither an order nor a receipt. */
        UNKNOWN,
        /** The order is open: likes are being removed, or a node has not been heard since the order. */
        OPEN,
        /** The likes are removed. Tombstones, log records or stored answers may still hold the name. */
        REMOVED,
        /** No row holds the name. Files may, until the next scrub. Only an audit can say this. */
        IN_FILES,
        /** No file of the store holds the name. Only an audit can say this. */
        GONE
    }

    /**
     * The answer of {@code POST /v1/admin/erasures}.
     *
     * @param erasures in the order of the request, users first
     * @param behind the regions that are behind; an order stays open until they are heard
     * @param goneWithinMs how long after the end of an order this node's files may hold the name, by its settings
     */
    record Orders(List<Progress> erasures, List<String> behind, long goneWithinMs) {}

    /**
     * One erasure.
     *
     * @param likes how many likes this node still has of the user or the post
     * @param comments how many comments are not deleted yet; of a post, only the top comments
     */
    record Progress(
            String receipt,
            State state,
            long likes,
            @Omit(when = "0") long comments) {}

    /**
     * The answer of {@code POST /v1/admin/erasures:audit}.
     *
     * @param setAside how many stores of earlier replicas lie in the data directory; no erasure touches them
     * @param scrubBy this node rewrites its files before this time, if a name can be in them
     */
    record ErasureAudit(List<Traces> erasures, int setAside, Instant scrubBy) {}

    /**
     * What an audit found of one name.
     *
     * @param likes likes that count; after the order has ended, these are new likes with the same name
     * @param rows all rows that hold the name: registers, columns, log records and stored answers
     */
    record Traces(String receipt, State state, long likes, long rows) {}
}
