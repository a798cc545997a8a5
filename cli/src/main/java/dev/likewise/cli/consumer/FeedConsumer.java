package dev.likewise.cli.consumer;

import dev.likewise.node.api.Change;
import java.util.List;
import java.util.Optional;

/**
 * Takes the changes of a cluster from a {@link Follower}, on one thread. A consumer stores each cursor together with the
 * results of its changes. So it may be killed at any point.
 */
public interface FeedConsumer {
    /** Whether the consumer wants all relations, not only the likes of posts. */
    boolean wantsEverything();

    /** The last cursor that the consumer was given; empty at first, and from the start of an export to its end. */
    Optional<String> cursor();

    /** @param changes may be empty, if only the cursor has moved */
    void changes(List<Change> changes, String cursor);

    /** An export follows. It replaces all that the consumer knows. An export that has not ended begins again. */
    void exportBegins();

    /** One page of the export, with tombstones. Each key comes once, shard after shard. */
    void exported(List<Change> registers);

    /** @param cursor where the changes go on; some of them may be in the export already */
    void exportEnds(String cursor);

    /** Called about five times a second while nothing comes, also while no node answers. */
    void idle();
}
