package dev.likewise.node.service;

import dev.likewise.node.api.TapRequest;
import dev.likewise.node.http.server.Route;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import java.util.Optional;

/**
 * Executes admitted taps: {@link LocalTapExecutor} on a node, and {@code RemoteTapExecutor} on a gateway. Thread-safe;
 * never blocks.
 */
public interface TapExecutor {
    /**
     * Makes a tap durable, or replays the response that is stored under its idempotency key.
     *
     * @throws ServiceException if the tap is rejected immediately, in which case the callback is not called
     */
    void execute(TapRequest tap, TapCallback callback);

    /** Wraps a read-only route so that it runs where its user's latest taps are visible. */
    Route withReadYourWrites(Route read);

    /** Returns the record to store with a tap that is submitted directly. Runs on the writer thread. */
    Optional<IdempotencyRecord> idempotencyRecord(TapRequest tap, WriteResult result);

    /**
     * Returns whether other nodes may hold a tap, in which case a replay must wait for them to report its durability.
     */
    boolean confirmsReplays();
}
