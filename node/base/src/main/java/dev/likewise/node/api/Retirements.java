package dev.likewise.node.api;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/** Removes replicas from the cluster permanently. Thread-safe, and never blocks. */
public interface Retirements {
    /**
     * Retires a replica. The other replicas then reject its deltas, derive its counter entries from the registers, and
     * no longer wait for it before they purge tombstones and trim logs. Retirement is irreversible, and a node that
     * learns that it is retired stops accepting writes.
     *
     * @param replica an active member other than this node
     * @return completes once a second active member has stored the retirement durably, immediately if there is no such
     *     member, and after five seconds at the latest. Fails with an {@link IllegalStateException} if this node is
     *     shutting down or cannot make the retirement durable, and with a {@link ServiceException} if the replica may
     *     have the only complete copy.
     */
    CompletionStage<Retired> retire(ReplicaId replica);

    /**
     * Retires this node's own replica, so that it re-bootstraps from a node with which it has a conflict.
     *
     * @param force whether to proceed although that undoes purged removals
     * @param dryRun whether to stop after choosing the donor
     * @return the donor, or a {@link ServiceException} that names the remedy
     */
    CompletionStage<ReplicaId> join(ClusterId cluster, boolean force, boolean dryRun);

    /**
     * A retirement that is durable on this node: the response of {@code POST /v1/admin/retire}.
     *
     * @param knownBy the other members that have confirmed it
     * @param safe whether it would survive the loss of this node's disk, because another member has it or there is no
     *     other member
     */
    record Retired(ReplicaId replica, Set<ReplicaId> knownBy, boolean safe) {
        public Retired {
            knownBy = Collections.unmodifiableSet(new TreeSet<>(knownBy));
        }
    }
}
