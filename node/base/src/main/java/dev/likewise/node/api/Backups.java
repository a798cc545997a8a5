package dev.likewise.node.api;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Offers online backups of the node's store to a client, which copies them (ADR 0066). Thread-safe, and never blocks.
 * Calls fail with a {@link ServiceException}.
 */
public interface Backups {
    /**
     * Prepares and verifies a backup that includes every write that was acknowledged before this call. A node offers one
     * backup at a time, until the client finishes it or stops reading.
     */
    CompletionStage<Backup> begin();

    /** Reads the next part of a file, which is empty at its end. */
    CompletionStage<byte[]> read(String id, String file, long offset);

    /**
     * Records the outcome of a backup, which another node of the cluster may have offered, and releases its files.
     *
     * @param failure why it has not reached its destination; empty if it has
     */
    CompletionStage<Void> finish(String id, ClusterId cluster, Instant at, Optional<String> failure);

    /**
     * A backup that can be read: the response of {@code POST /v1/admin/backup}.
     *
     * @param replica the replica whose store it is
     * @param at when the backup started, by this machine's clock
     * @param files in the order in which to copy them, so that only a complete copy has the last one
     */
    record Backup(String id, ClusterId clusterId, ReplicaId replica, Instant at, List<BackupFile> files) {}

    /** @param name the path in the backup's directory */
    record BackupFile(String name, long bytes, String sha256) {}
}
