package dev.likewise.node.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Audits this node's store by checking counter entries against credits, and the element index against the registers.
 * Thread-safe, and never blocks.
 */
public interface Audits {
    /** The maximum number of posts in one request. */
    int POSTS_MAX = 1_000;

    /** Starts an audit, unless a requested audit is still running. A background audit is stopped in its favor. */
    Started start(Request request);

    /** Returns the report of an audit, or empty if the id is unknown or the report has been discarded. */
    Optional<AuditReport> find(String id);

    /** Returns the combined result of all audits. */
    Summary summary();

    /**
     * Specifies what to audit.
     *
     * @param posts at most {@link #POSTS_MAX} posts, or empty for the whole store
     * @param acceptLoss whether to repair counts and lists even where they show that a register is lost
     */
    record Request(List<String> posts, boolean acceptLoss) {
        public Request {
            posts = List.copyOf(posts);
        }
    }

    /**
     * Identifies the running audit.
     *
     * @param fresh whether this request started it
     * @param id the id to pass to {@link #find}
     */
    record Started(boolean fresh, String id) {}

    /**
     * The combined result of all audits.
     *
     * @param driftPosts the number of posts with an unrepaired error
     * @param checkedAt everything was audited at or after this time; empty if some part has never been audited
     * @param running whether an audit is running
     * @param last the id of the most recently started audit; in JSON, its path
     */
    record Summary(long driftPosts, Optional<Instant> checkedAt, boolean running, Optional<String> last) {}
}
