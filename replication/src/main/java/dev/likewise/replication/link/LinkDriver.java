package dev.likewise.replication.link;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardState;
import java.util.List;

/**
 * The I/O that {@link Gossip} needs. Gossip calls these methods on its own thread. They must not block, throw, or call
 * back into Gossip.
 */
public interface LinkDriver {
    /**
     * Opens a connection. The driver later calls {@link Gossip#connected} or {@link Gossip#closed} with this id.
     *
     * @param link a new id; accepted connections are numbered from the same sequence, see {@link Gossip#nextLinkId}
     * @param address {@code host:port}
     */
    void dial(long link, String address);

    /** Writes one frame. It may be lost if the link breaks, and may be dropped if the other side does not read. */
    void write(long link, Frame frame);

    /** Closes a connection after the frames written so far. The driver does not call {@link Gossip#closed} for it. */
    void close(long link);

    /** Puts an input into a shard's mailbox. There is always room, because peers have bounded data in flight. */
    void deliver(int shard, Input input);

    /** Makes the table durable before this returns, then hands it to all shards as {@link Input.MembersUpdate}. */
    void membersChanged(MemberTable members);

    /** Reports an event to operators. */
    void reportEvent(LinkEvent event);

    /**
     * Returns whether a verification of all files of the store has passed that began at or after the given tick. If
     * not, the driver starts one, and calls {@link Gossip#storeDamaged} if that fails.
     */
    boolean isIntactSince(long ticks);

    /** Returns whether the disk has room for a second store beside this one. */
    boolean hasRoomForRebuild();

    /** Stops this replica, which is retired, and restarts the node as a new one. Called at most once. */
    void replaceWith(Successor successor);

    /**
     * How a node continues after its replica is retired.
     *
     * @param reason why it was retired, for operators
     * @param members the first member table of the new replica
     */
    record Successor(String reason, MemberTable members, Mode mode) {
        /** What becomes of the store. */
        public enum Mode {
            /** It is quarantined, and the node joins with an empty one that {@link #inheritPurges inherits its purges}. */
            REBUILD,
            /** The same without the purges, which the other side of a conflict does not have. */
            JOIN,
            /** It is the last copy, so the new replica keeps it. */
            KEEP
        }

        /**
         * Gives a new store the purged vectors of its predecessor, so that it takes no snapshot that undoes a removal.
         * Idempotent, and durable on return.
         */
        public static void inheritPurges(NodeStore empty, List<ShardState> old) {
            empty.initialize(old.stream()
                    .map(state -> ShardState.EMPTY.withPurged(state.purged(), state.horizon()))
                    .toList());
        }
    }

    /**
     * A link event, for operators.
     *
     * @param kind what happened
     * @param peer the replica id, or the address while the id is unknown
     * @param detail a message; may be empty
     */
    record LinkEvent(Kind kind, String peer, String detail) {
        /** What happened. */
        public enum Kind {
            UP,
            DOWN,
            /** This side rejected the other. */
            REJECTED,
            /** The other side rejected this one. */
            REJECTED_BY_PEER,
            /** The other side is shutting down. */
            PEER_STOPPING
        }

        static LinkEvent of(Kind kind, ReplicaId peer, String detail) {
            return new LinkEvent(kind, peer.toString(), detail);
        }
    }
}
