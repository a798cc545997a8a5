package dev.likewise.node.api;

import dev.likewise.replication.region.Region;
import java.util.function.Consumer;

/** The way to the other nodes of this region. Never blocks; safe for all threads. */
public interface Siblings {
    /** Whether a link to a sibling is up. */
    boolean areLinked();

    /** Whether this node takes a user's requests itself. */
    boolean isHomeOf(String user);

    /**
     * Whether this is a gateway. Its users' homes are nodes of their cells, and know only their cell's part of a count.
     */
    default boolean areCells() {
        return false;
    }

    /** Brings a request to its user's home. The errand is called on the links' thread, and must not block it. */
    void forward(Region.Errand errand);

    /** Sets the receiver of the requests that siblings forward. It must not block, and may reply on any thread. */
    void serveWith(Consumer<Region.Visit> home);
}
