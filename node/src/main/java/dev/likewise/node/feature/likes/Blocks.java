package dev.likewise.node.feature.likes;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which users a viewer does not see in a subject: those whom the viewer or the subject's owner has blocked.
 * Viewers always see themselves, so that the result does not tell them who has blocked them (ADR 0053).
 *
 * <p>An instance serves one read, and may block as its {@link LikeReader} does.
 */
public final class Blocks {
    private final LikeReader reader;
    private final String viewer;
    private final List<String> blockers;

    /** @param viewer {@code null} for an anonymous read */
    public Blocks(LikeReader reader, Optional<String> owner, String viewer) {
        this.reader = reader;
        this.viewer = viewer;
        this.blockers = Stream.concat(owner.stream(), Stream.ofNullable(viewer))
                .distinct()
                .toList();
    }

    /** Returns whether one user has blocked another. */
    public static boolean exists(LikeReader reader, String blocker, String user) {
        return reader.register(key(blocker, user)).present();
    }

    private static RegisterKey key(String blocker, String user) {
        return new RegisterKey(new Subject(Relation.BLOCKS, blocker), user);
    }

    /** Returns whether a user is hidden from the viewer. */
    public boolean hides(String user) {
        return !user.equals(viewer) && blockers.stream().anyMatch(blocker -> exists(reader, blocker, user));
    }
}
