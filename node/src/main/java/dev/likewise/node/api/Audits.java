package dev.likewise.node.api;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Audits of this node's store: columns against credits, members' lists against registers. Safe for all threads; never
 * blocks.
 */
public interface Audits {
    /** How many posts one audit can name. */
    int POSTS_MAX = 1_000;

    /** Begins an audit, unless a requested one still runs. A background audit stops for a requested one. */
    Started start(Request request);

    /** The report of an audit; empty if the id is unknown or the report was dropped. */
    Optional<AuditReport> find(String id);

    /** The state of the whole store. */
    Summary summary();

    /**
     * What to audit.
     *
     * @param posts at most {@link #POSTS_MAX}; empty for everything
     * @param repair whether to repair what this node may repair
     */
    record Request(List<String> posts, boolean repair) {
        public Request {
            posts = List.copyOf(posts);
        }
    }

    /**
     * The audit that runs now.
     *
     * @param fresh whether this request began it
     * @param id for {@link #find}
     */
    record Started(boolean fresh, String id) {}

    /**
     * What all audits together know about the store.
     *
     * @param driftPosts posts with an error that was not repaired
     * @param checkedAt everything was audited at this time or later; empty if some part was never audited since the
     *     node started
     * @param running whether an audit runs
     * @param last id of the audit that began last; its path in JSON
     */
    record Summary(long driftPosts, Optional<Instant> checkedAt, boolean running, Optional<String> last) {}
}
