package dev.likewise.node.api;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.NodeView.PeerStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;

/** What routes need to know about the process that serves them, a node or a gateway. Thread-safe. */
public interface ServerView {
    /** Returns the version of Likewise that this process runs. */
    static String version() {
        return Objects.requireNonNullElse(ServerView.class.getPackage().getImplementationVersion(), "development");
    }

    String regionName();

    /** Returns the name of this node or gateway within its region. */
    String name();

    /** Returns the name to which cursors are bound: the cluster on a node, and one shared name on all gateways. */
    String cursorScope();

    /** Returns why the server is not ready for reads and writes, or empty if it is. Does not depend on peers. */
    Optional<String> notReady();

    /** Returns why the server does not serve reads, or empty if it does. Does not depend on writes or links. */
    Optional<String> notReadable();

    /** Returns whether another node of this region and cell accepts writes. A gateway has no siblings. */
    default boolean hasServingSibling() {
        return false;
    }

    /**
     * Returns whether the node is still performing its initial sync, or catching up with its siblings after a restart.
     */
    boolean isJoining();

    /**
     * Returns whether the node has found that its data is not that of its cluster, as with a restored backup or a copy
     * of a volume. Such data may include users who have since been erased.
     */
    default boolean isOutdated() {
        return false;
    }

    /** Returns the identity of the cluster's data; an empty string on a gateway, and on a node that has none yet. */
    default String clusterId() {
        return members().cluster().isNone() ? "" : members().cluster().toString();
    }

    /** Returns the maximum age of a delayed tap, in milliseconds. */
    long tapAgeLimitMillis();

    /**
     * Returns how up to date the data is. Call it before reading the data, or it may vouch for writes that the read has
     * missed.
     */
    Freshness freshness();

    MemberTable members();

    List<PeerStatus> peers();

    /**
     * Returns, for each replica, how far its log is applied in the shards of a post.
     *
     * @param read the values that a {@link ReadRunner} has supplied, through which a gateway waits for its cells
     */
    SortedMap<String, String> applied(Subject post, Reads read);

    /** Returns the members of a region from which nothing has ever been received, so that counts still wait for them. */
    List<String> neverSeen(String region);
}
