package dev.likewise.node.testing;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Retirements;
import dev.likewise.node.api.ServiceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Retirements whose results the test controls. */
public final class FakeRetirements implements Retirements {
    public final List<ReplicaId> retired = new ArrayList<>();
    public volatile Set<ReplicaId> knownBy = Set.of();
    public volatile boolean safe = true;
    public volatile String failure;

    @Override
    public CompletableFuture<Retired> retire(ReplicaId replica) {
        if (failure != null) {
            return CompletableFuture.failedFuture(new IllegalStateException(failure));
        }
        retired.add(replica);
        return CompletableFuture.completedFuture(new Retired(replica, knownBy, safe));
    }

    @Override
    public CompletableFuture<ReplicaId> join(ClusterId cluster, boolean force, boolean dryRun) {
        if (cluster.isNone()) {
            return CompletableFuture.failedFuture(new ServiceException(ErrorCode.CONFLICT, "rejected"));
        }
        return failure == null
                ? CompletableFuture.completedFuture(ReplicaId.parse("us/n1/a"))
                : CompletableFuture.failedFuture(new IllegalStateException(failure));
    }
}
