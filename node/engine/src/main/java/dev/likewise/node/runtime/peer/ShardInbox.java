package dev.likewise.node.runtime.peer;

import dev.likewise.crdt.MemberTable;
import dev.likewise.replication.link.LinkDriver;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.MembershipStatus.Obstacle;
import dev.likewise.replication.replica.Input;
import java.util.Optional;

/** Receives everything that arrives from peers. Called on the gossip event loop only; no method may throw. */
public interface ShardInbox {
    /**
     * Puts an input into a shard's mailbox. Must not block or reject. A correct peer has at most one window per shard
     * in flight; {@link #pendingBytes} guards against other peers.
     */
    void deliver(int shard, Input input);

    /**
     * Persists the table and then passes it to all shards as {@link Input.MembersUpdate}. May block for one write,
     * because the protocol must not respond earlier and membership rarely changes.
     */
    void membersChanged(MemberTable members);

    /** Called when a link comes up, goes down or is rejected. Must not block. */
    void linkEvent(LinkEvent event);

    /** See {@link LinkDriver#isIntactSince}. Must not block. */
    default boolean isIntactSince(long ticks) {
        return false;
    }

    /** See {@link LinkDriver#hasRoomForRebuild}. */
    default boolean hasRoomForRebuild() {
        return true;
    }

    /** Called when what keeps this node from being a full member changes. Must not block. */
    default void obstacleChanged(Obstacle obstacle) {}

    /** See {@link LinkDriver#replaceWith}. Must not block. */
    default void replaceWith(Successor successor) {}

    /**
     * A dial failed. Called after every attempt. Must not block.
     *
     * @param reason in a few words
     */
    default void dialFailed(String address, String reason) {}

    /**
     * Called when the verdict on this node's clock changes. Must not block.
     *
     * @param wrong a message for the operator if the peers outvote this node's clock, otherwise empty
     */
    default void clockVerdictChanged(Optional<String> wrong) {}

    /**
     * Returns the bytes of peers' deltas that are queued for a writer. Reading pauses above
     * {@link PeerSettings#inboxBytesMax}. Called after every burst of frames, so it must be cheap.
     */
    default long pendingBytes() {
        return 0;
    }
}
