package dev.likewise.node.service;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The users of a subject, without visitors, in the order of their list. An instance serves one read.
 *
 * <p>The store orders them by id, and an index by time would cost every like another row. A list of up to {@link
 * #SORTED_MAX} users is therefore read completely for each page, and sorted newest first. A longer one keeps the order of
 * the store. A list keeps the order of its first page.
 */
final class UserOrder {
    private static final int SORTED_MAX = 5_000;

    /** Leaves room for a list to grow while a client is paging through it. */
    private static final int SCANNED_MAX = 2 * SORTED_MAX;

    private final RegisterReader reader;
    private final Subject subject;

    /** Empty if the list is ordered by id. */
    private final Optional<List<PresentElement>> sorted;

    /** A place in a list. Its time is zero if the list is ordered by id. */
    record Position(boolean isById, HybridTimestamp time, String user) {
        private static final Comparator<Position> ORDER = Comparator.comparing(
                        Position::time, Comparator.reverseOrder())
                .thenComparing(Position::user, Ids.UTF8_ORDER);

        private static Position byTime(PresentElement row) {
            return new Position(false, row.register().since(), row.element());
        }

        static Position read(ByteBuffer in) {
            return new Position(in.get() != 0, new HybridTimestamp(in.getLong()), Cursor.id(in));
        }

        byte[] toBytes() {
            byte[] id = Ids.utf8(user);
            return ByteBuffer.allocate(1 + Long.BYTES + id.length)
                    .put((byte) (isById ? 1 : 0))
                    .putLong(time.packed())
                    .put(id)
                    .array();
        }
    }

    private UserOrder(RegisterReader reader, Subject subject, Optional<List<PresentElement>> sorted) {
        this.reader = reader;
        this.subject = subject;
        this.sorted = sorted;
    }

    /**
     * Chooses the order for a page. May block as the reader does.
     *
     * @param after where the previous page ended
     * @throws ServiceException 400 if the list has outgrown the order of the previous page
     */
    static UserOrder of(RegisterReader reader, Subject subject, Optional<Position> after) {
        boolean isById = after.map(Position::isById).orElseGet(() -> isLong(reader, subject));
        Optional<List<PresentElement>> sorted = isById ? Optional.empty() : newestFirst(reader, subject);
        if (!isById && sorted.isEmpty() && after.isPresent()) {
            throw ServiceException.field(
                    "cursor",
                    "cursor: the list has grown too much since its first page (expected: none, to start again)");
        }
        return new UserOrder(reader, subject, sorted);
    }

    /** An imported base count stands for users who are not listed. */
    private static boolean isLong(RegisterReader reader, Subject subject) {
        long count = reader.counterEntries(subject).count();
        if (count > SORTED_MAX && subject.isLikesOfPost()) {
            count -= reader.register(new RegisterKey(subject, Relation.UNKNOWN_LIKERS))
                    .weight();
        }
        return count > SORTED_MAX;
    }

    private static Optional<List<PresentElement>> newestFirst(RegisterReader reader, Subject subject) {
        List<PresentElement> all = new ArrayList<>();
        while (all.size() <= SCANNED_MAX) {
            List<PresentElement> page = reader.likersExcludingVisitors(
                    subject, all.isEmpty() ? "" : all.get(all.size() - 1).element(), Cursor.LIMIT_MAX);
            all.addAll(page);
            if (page.size() < Cursor.LIMIT_MAX) {
                all.sort(Comparator.comparing(Position::byTime, Position.ORDER));
                return Optional.of(all);
            }
        }
        return Optional.empty();
    }

    boolean isById() {
        return sorted.isEmpty();
    }

    Position positionOf(PresentElement row) {
        return isById() ? new Position(true, HybridTimestamp.ZERO, row.element()) : Position.byTime(row);
    }

    /** Returns up to {@code max} rows, from the start or after a position. May block as the reader does. */
    List<PresentElement> rowsAfter(Optional<Position> after, int max) {
        return sorted.map(rows -> rows.stream()
                        .dropWhile(row ->
                                after.isPresent() && Position.ORDER.compare(Position.byTime(row), after.get()) <= 0)
                        .limit(max)
                        .toList())
                .orElseGet(() -> reader.likersExcludingVisitors(
                        subject, after.map(Position::user).orElse(""), max));
    }
}
