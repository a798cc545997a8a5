package dev.likewise.node.feature.likes;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.config.AuthSettings.LikersVisibility;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.Request;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Paginates both directions of a relation between users and subjects, such as likes. Each method parses the request, and
 * returns a read in the sense of {@link LikeReader#runCold}. The read takes one row more than the limit to find out
 * whether another page follows. Thread-safe.
 */
public final class Pages {
    private static final int LIMIT_DEFAULT = 50;

    private final Services services;
    private final Cursor cursors;

    /** @param nextCursor empty on the last page */
    public record Page<T>(List<T> entries, Optional<String> nextCursor) {}

    /** A user in the list of a subject, and the time of their write. */
    public record UserEntry(String user, Instant at) {
        static UserEntry of(PresentElement present) {
            return new UserEntry(present.element(), instant(present.register().since()));
        }
    }

    public Pages(Services services) {
        this.services = services;
        this.cursors = new Cursor(services.view().cursorScope());
    }

    /** @throws ServiceException if {@code likers-visibility} does not let the caller list what other users did */
    public void requireVisible(Request request) {
        switch (services.settings().auth().likersVisibility()) {
            case SCOPE -> services.credentials().requireScope(request, LikersVisibility.SCOPE_NAME);
            case USERS -> services.credentials().requireAccount(request);
            case EVERYONE -> {}
        }
    }

    /** Pages through the users of a subject, ordered by id and excluding visitors. */
    public Function<LikeReader, Page<UserEntry>> usersOf(Request request, Subject subject) {
        int limit = Cursor.limit(request, LIMIT_DEFAULT);
        String list = "users in " + subject;
        String after = cursors.of(request, list, Cursor::id).orElse("");
        return from -> {
            List<PresentElement> found = from.likersExcludingVisitors(subject, after, limit + 1);
            return new Page<>(
                    found.stream().limit(limit).map(UserEntry::of).toList(),
                    nextCursor(list, found, limit, last -> Ids.utf8(last.element())));
        };
    }

    /**
     * Pages through the subjects of a user, newest first. The list omits those that the session has removed. It cannot add
     * those that only the session has, because a session holds only hashes.
     *
     * @param entry creates an entry from the id of a subject and the time of the write
     */
    public <T> Function<LikeReader, Page<T>> subjectsOf(
            Request request, Relation relation, String user, Session session, BiFunction<String, Instant, T> entry) {
        int limit = Cursor.limit(request, LIMIT_DEFAULT);
        String list = relation.label() + " of " + user;
        Optional<ElementRow> after = cursors.of(request, list, position -> row(user, relation, position));
        return from -> {
            List<ElementRow> found = from.rowsOf(user, relation, after, limit + 1);
            List<T> entries = found.stream()
                    .limit(limit)
                    .filter(row -> !isUnlikedInSession(from, session, row))
                    .map(row -> entry.apply(row.subject().id(), instant(row.time())))
                    .toList();
            return new Page<>(entries, nextCursor(list, found, limit, Pages::position));
        };
    }

    /**
     * Returns whether the session has a newer unlike. Deciding that needs the register's stamp, which is read only for
     * the few rows that the session has unliked.
     */
    private static boolean isUnlikedInSession(LikeReader from, Session session, ElementRow row) {
        Session.SessionTap tap = session.tapOn(row.subject());
        return tap != null
                && !tap.liked()
                && !SessionOverlay.of(from.register(row.key()), tap).liked();
    }

    private static byte[] position(ElementRow row) {
        byte[] post = Ids.utf8(row.subject().id());
        return ByteBuffer.allocate(Long.BYTES + post.length)
                .putLong(row.time().packed())
                .put(post)
                .array();
    }

    private static ElementRow row(String user, Relation relation, ByteBuffer position) {
        HybridTimestamp time = new HybridTimestamp(position.getLong());
        return new ElementRow(user, time, new Subject(relation, Cursor.id(position)));
    }

    private static Instant instant(HybridTimestamp time) {
        return Instant.ofEpochMilli(time.millis());
    }

    /** Returns a cursor after the page's last row, or empty if {@code found} has no row beyond the limit. */
    private <T> Optional<String> nextCursor(String list, List<T> found, int limit, Function<T, byte[]> position) {
        return found.size() > limit
                ? Optional.of(cursors.encode(list, position.apply(found.get(limit - 1))))
                : Optional.empty();
    }
}
