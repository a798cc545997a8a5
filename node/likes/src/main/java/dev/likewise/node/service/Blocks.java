package dev.likewise.node.service;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which users a viewer does not see in a subject: those whom the viewer or the subject's owner has blocked.
 * Viewers always see themselves, so that the result does not tell them who has blocked them (ADR 0053).
 *
 * <p>An instance serves one read, and may block as its {@link RegisterReader} does.
 */
public final class Blocks {
    private static final int LOOKUPS_MAX = 1_001;

    private final RegisterReader reader;
    private final String viewer;
    private final List<String> blockers;

    /** @param viewer {@code null} for an anonymous read */
    public Blocks(RegisterReader reader, Optional<String> owner, String viewer) {
        this.reader = reader;
        this.viewer = viewer;
        this.blockers = Stream.concat(owner.stream(), Stream.ofNullable(viewer))
                .distinct()
                .toList();
    }

    /** Returns the key of the register that is present while one user has blocked another. */
    public static RegisterKey key(String blocker, String user) {
        return new RegisterKey(new Subject(Relation.BLOCKS, blocker), user);
    }

    /** Returns whether one user has blocked another. */
    public static boolean exists(RegisterReader reader, String blocker, String user) {
        return reader.register(key(blocker, user)).present();
    }

    /** Returns whether any of some users has blocked another. It reads all blocks, so its failure reveals none. */
    public static boolean anyExists(RegisterReader reader, List<String> blockers, String user) {
        boolean found = false;
        for (String blocker : blockers) {
            found |= exists(reader, blocker, user);
        }
        return found;
    }

    /** Returns whether a user is hidden from the viewer. */
    public boolean hides(String user) {
        return !user.equals(viewer) && anyExists(reader, blockers, user);
    }

    /** Removes the rows whose user {@link #hides} would hide. */
    <T> List<T> visible(List<T> rows, Function<T, String> userOf) {
        List<String> others =
                rows.stream().map(userOf).filter(user -> !user.equals(viewer)).toList();
        Set<String> hidden = new HashSet<>();
        for (String blocker : blockers) {
            for (int from = 0; from < others.size(); from += LOOKUPS_MAX) {
                List<String> some = others.subList(from, Math.min(others.size(), from + LOOKUPS_MAX));
                reader.reads()
                        .elementsAmong(new Subject(Relation.BLOCKS, blocker), some)
                        .forEach(blocked -> hidden.add(blocked.element()));
            }
        }
        return rows.stream().filter(row -> !hidden.contains(userOf.apply(row))).toList();
    }
}
