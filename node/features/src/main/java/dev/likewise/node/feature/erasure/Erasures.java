package dev.likewise.node.feature.erasure;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.node.telemetry.Monitored;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Erases users and posts from the cluster and verifies the result ({@code docs/how-to/operate/erasure.md}).
 * Thread-safe; never blocks. If the node cannot perform an operation now, its result fails with an
 * {@link IllegalStateException} that gives the reason.
 */
public interface Erasures extends Monitored {
    /** The maximum number of users, and of posts, in one call. */
    int REQUESTS_MAX = 1_000;

    /** The maximum number of proofs in one audit. */
    int PROOFS_MAX = 10_000;

    /** Starts the background work. */
    void start();

    /** Stops the background work, which resumes after a restart. */
    void close();

    /** Durably writes the erasure requests. This node then removes the data in the background. */
    CompletionStage<ErasureRequests> erase(List<Erasure> erasures);

    /** Returns the progress of erasures without requesting them. */
    CompletionStage<ErasureRequests> status(List<Erasure> erasures);

    /**
     * Searches the whole store for the ids that match some proofs.
     *
     * @param scrub whether to rewrite the files now if one of the ids can only remain in files
     */
    CompletionStage<ErasureAudit> audit(List<String> proofs, boolean scrub);

    /** The progress of one erasure on this node. */
    enum ErasureState {
        /** This node has neither a request nor a proof. */
        UNKNOWN,
        /** The request is open: data is being removed, or a member has yet to confirm that it has the removals. */
        OPEN,
        /** All members have removed the data. Tombstones, logs or idempotency records may still contain the id. */
        REMOVED,
        /** No row contains the id, but files may until the next scrub. Reported only by an audit. */
        IN_FILES,
        /** No file of the store contains the id. Reported only by an audit. */
        GONE
    }

    /**
     * The response to {@code POST /v1/admin/erasures}.
     *
     * @param erasures in request order, users first
     * @param waitingFor the replicas that the open requests among them are waiting for, including {@code unreachable}
     * @param unreachable the members that this node cannot reach while one of the requests is open, as replica ids, or
     *     as addresses if it has never reached them
     * @param goneWithinMs how long this node's files may contain an id after its request completes, given the node's
     *     settings and size
     */
    record ErasureRequests(
            List<Progress> erasures, List<String> waitingFor, List<String> unreachable, long goneWithinMs) {}

    /**
     * The progress of one erasure.
     *
     * @param likes the number of likes of the user or post that this node still has
     * @param comments the number of comments not yet deleted; for a post, only top-level comments
     * @param relations the number of entries of named relations in which the id is the user or the target
     */
    record Progress(
            String proof,
            ErasureState state,
            long likes,
            @JsonInclude(NON_DEFAULT) long comments,
            @JsonInclude(NON_DEFAULT) long relations) {}

    /**
     * The response to {@code POST /v1/admin/erasures:audit}.
     *
     * @param quarantined the number of quarantined stores in the data directory, which erasure does not touch
     * @param scrubBy the time by which this node rewrites its files, if they may contain an erased id
     */
    record ErasureAudit(List<ErasureFindings> erasures, int quarantined, Instant scrubBy) {}

    /**
     * The audit result for one id.
     *
     * @param likes the likes that are counted; once the request has completed, these are new likes under the same id
     * @param rows all rows that contain the id: registers, counter entries, logged deltas and idempotency records
     */
    record ErasureFindings(String proof, ErasureState state, long likes, long rows) {}
}
