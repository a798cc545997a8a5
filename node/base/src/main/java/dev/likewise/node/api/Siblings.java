package dev.likewise.node.api;

import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import java.util.function.Consumer;

/** Forwards requests to and from the other nodes of this region. Thread-safe, and never blocks. */
public interface Siblings {
    /** Returns whether a link to any sibling is up. */
    boolean areLinked();

    /** Returns the durability that responses wait for. */
    Durability acks();

    /** Returns whether this node is the user's home node, and therefore handles the user's requests itself. */
    boolean isHomeOf(String user);

    /** Forwards a request to its user's home node. Its callbacks run on the links' thread, and must not block. */
    void forward(Region.OutgoingForward outgoing);

    /**
     * Sets the handler for requests that siblings forward to this node. It must not block, and may reply on any thread.
     */
    void serveWith(Consumer<Region.IncomingForward> handler);
}
