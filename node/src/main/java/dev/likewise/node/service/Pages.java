package dev.likewise.node.service;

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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Paginates both directions of a relation between users and subjects, such as likes. Each method parses the request,
 * and returns a read in the sense of {@link RegisterReader#runCold}. The read takes one row more than the limit to find out
 * whether another page follows. Thread-safe.
 */
public final class Pages {
    private static final int LIMIT_DEFAULT = 50;

    /** A page ends early once it has skipped this many blocked users. */
    private static final int SKIPPED_MAX = 1_000;

    private static final int REFILL_ROWS = 250;

    private final Services services;
    private final Cursor cursors;

    /** @param nextCursor empty on the last page */
    public record Page<T>(List<T> entries, Optional<String> nextCursor) {}

    /** A user in the list of a subject, and the time of their write. */
    public record UserEntry(String user, Instant at) {
        public static UserEntry of(PresentElement present) {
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

    /**
     * Pages through the users of a subject, ordered by id and excluding visitors and {@linkplain Blocks blocked} users.
     */
    public Function<RegisterReader, Page<UserEntry>> usersOf(Request request, Subject subject) {
        int limit = Cursor.limit(request, LIMIT_DEFAULT);
        String list = "users in " + subject;
        String after = cursors.of(request, list, Cursor::id).orElse("");
        return from -> {
            Blocks blocks = Blocks.in(from, subject, request.caller().user());
            List<PresentElement> found = new ArrayList<>();
            Optional<String> position = Optional.of(after);
            int scanned = 0;
            while (position.isPresent() && found.size() <= limit && scanned - found.size() < SKIPPED_MAX) {
                int size = scanned == 0 ? limit + 1 : REFILL_ROWS;
                List<PresentElement> rows = from.likersExcludingVisitors(subject, position.get(), size);
                found.addAll(blocks.visible(rows, PresentElement::element));
                scanned += rows.size();
                position = rows.size() < size
                        ? Optional.empty()
                        : Optional.of(rows.get(size - 1).element());
            }
            Optional<String> last =
                    found.size() > limit ? Optional.of(found.get(limit - 1).element()) : position;
            return new Page<>(
                    found.stream().limit(limit).map(UserEntry::of).toList(),
                    last.map(id -> cursors.encode(list, Ids.utf8(id))));
        };
    }

    /**
     * Pages through the subjects of a user, newest first. The list omits those that the session has removed. It cannot
     * add those that only the session has, because a session holds only hashes. Another user's list is subject to the
     * viewer's blocks, whereas one's own is complete, so that every entry can be removed.
     *
     * @param entry creates an entry from the id of a subject and the time of the write
     */
    public <T> Function<RegisterReader, Page<T>> subjectsOf(
            Request request, Relation relation, String user, Session session, BiFunction<String, Instant, T> entry) {
        int limit = Cursor.limit(request, LIMIT_DEFAULT);
        String list = relation.label() + " of " + user;
        Optional<ElementRow> after = cursors.of(request, list, position -> row(user, relation, position));
        String viewer = request.caller().user();
        boolean listsOthers = relation.subject() == Relation.IdType.USER && !user.equals(viewer);
        return from -> {
            Blocks blocks = new Blocks(from, Optional.empty(), viewer);
            List<ElementRow> found = blocks.hides(user) ? List.of() : from.rowsOf(user, relation, after, limit + 1);
            List<ElementRow> page = found.stream().limit(limit).toList();
            List<ElementRow> shown =
                    listsOthers ? blocks.visible(page, row -> row.subject().id()) : page;
            List<T> entries = shown.stream()
                    .filter(row -> !isUnlikedInSession(from, session, row))
                    .map(row -> entry.apply(row.subject().id(), instant(row.time())))
                    .toList();
            return new Page<>(entries, nextCursor(list, found, limit));
        };
    }

    /**
     * Returns whether the session has a newer unlike. Deciding that needs the register's stamp, which is read only for
     * the few rows that the session has unliked.
     */
    private static boolean isUnlikedInSession(RegisterReader from, Session session, ElementRow row) {
        Session.Tap tap = session.tapOn(row.subject());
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
    private Optional<String> nextCursor(String list, List<ElementRow> found, int limit) {
        return found.size() > limit
                ? Optional.of(cursors.encode(list, position(found.get(limit - 1))))
                : Optional.empty();
    }
}
