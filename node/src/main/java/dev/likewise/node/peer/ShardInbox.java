package dev.likewise.node.peer;

import dev.likewise.crdt.MemberTable;
import dev.likewise.replication.link.LinkDriver;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.replica.Input;
import java.util.Optional;

/** Receives all that comes from peers. Called on the gossip event loop only; no method may throw. */
public interface ShardInbox {
    /**
     * Puts an input into a shard's mailbox. Must not block or refuse. A correct peer has at most one window per shard
     * in flight; {@link #pendingBytes} guards against other peers.
     */
    void deliver(int shard, Input input);

    /**
     * Makes the table durable, then passes it to all shards as {@link Input.Members}. May block for one write, because
     * the protocol must not answer earlier. Members change rarely.
     */
    void membersChanged(MemberTable members);

    /** A link is up, down or refused. Must not block. */
    void note(LinkEvent event);

    /** Another node runs as this replica; see {@link LinkDriver#copied}. Must not block. */
    default void copied(String why) {}

    /**
     * A dial failed. Called after every attempt. Must not block.
     *
     * @param reason in a few words
     */
    default void dialFailed(String address, String reason) {}

    /**
     * The verdict on this node's clock has changed. Must not block.
     *
     * @param wrong a sentence for the operator if the peers outvote this node's clock, else empty
     */
    default void clockJudged(Optional<String> wrong) {}

    /**
     * The bytes of peers' records that wait for a writer. Reading pauses above {@link PeerSettings#inboxBytesMax}.
     * Called after every burst of frames, so it must be cheap.
     */
    default long pendingBytes() {
        return 0;
    }
}
