package dev.likewise.node.api;

import dev.likewise.crdt.ReplicaId;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;

/** Removes replicas from the cluster permanently. Safe for all threads; never blocks. */
public interface Retirements {
    /**
     * Retires a replica. Other replicas then refuse its records, derive its column from the registers, and no longer
     * wait for it when they purge and trim. A replica cannot come back; a node that finds itself retired takes no taps.
     *
     * @param replica an active member other than this node
     * @return completes when a second active member knows it durably, at once if there is no second one, and after five
     *     seconds in any case. Fails with an {@link IllegalStateException} if this node stops or cannot make it durable
     */
    CompletionStage<Retired> retire(ReplicaId replica);

    /**
     * A replica that this node knows durably to be retired. Its JSON is the answer of {@code POST /v1/admin/retire}.
     *
     * @param knownBy the other members that confirmed it
     * @param safe whether it survives the loss of this node's disk: another member knows it, or there is no other
     *     member
     */
    record Retired(ReplicaId replica, Set<ReplicaId> knownBy, boolean safe) {
        public Retired {
            knownBy = Collections.unmodifiableSet(new TreeSet<>(knownBy));
        }
    }
}
