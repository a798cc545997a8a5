package dev.likewise.node.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.Request;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Paginates both directions of a relation between users and subjects, such as likes. Each method parses the request,
 * asks {@link Visibility}, and returns a read in the sense of {@link RegisterReader#runCold}. Thread-safe.
 */
public final class Pages {
    private static final int LIMIT_DEFAULT = 50;

    /** A page ends early once it has skipped this many hidden rows. */
    private static final int SKIPPED_MAX = 1_000;

    private static final int REFILL_ROWS = 250;

    /** Reactions have no index, so a page of one reaction ends early once it has examined this many visible likers. */
    private static final int EXAMINED_MAX = 5_000;

    /** A user's subjects have no counter, so they are counted by a scan, which this bounds. */
    private static final int COUNTED_MAX = 10_000;

    private final SharedServices shared;
    private final Cursor cursors;

    /** @param nextCursor empty on the last page */
    public record Page<T>(List<T> entries, Optional<String> nextCursor) {}

    /**
     * @param nextCursor empty on the last page
     * @param sortedById whether the list is too long to begin with the newest user
     */
    public record UsersPage(List<UserEntry> entries, Optional<String> nextCursor, boolean sortedById) {}

    /**
     * A user in the list of a subject, and the time of their write.
     *
     * @param reaction present only for a like
     */
    public record UserEntry(
            String user,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<String> reaction,
            Instant at) {
        /** Returns whether the user has this reaction, or true if none is given. */
        public boolean matches(Optional<String> filter) {
            return filter.isEmpty() || filter.equals(reaction);
        }
    }

    public Pages(SharedServices shared) {
        this.shared = shared;
        this.cursors = new Cursor(shared.services().view().cursorScope());
    }

    /** @param last the row after which the next page starts; empty on the last page */
    private record Scan<R>(List<R> rows, Optional<R> last) {
        Scan<R> truncate(int limit) {
            return rows.size() > limit ? new Scan<>(rows.subList(0, limit), Optional.of(rows.get(limit - 1))) : this;
        }
    }

    /**
     * Reads until it has a page of visible rows, so that neither the length of the page nor its cursor depends on the others.
     *
     * @param rowsAfter reads up to a number of rows, from the start of the page or after a row
     */
    private static <R> Scan<R> scan(
            int limit, BiFunction<Optional<R>, Integer, List<R>> rowsAfter, UnaryOperator<List<R>> visible) {
        List<R> found = new ArrayList<>();
        Optional<R> last = Optional.empty();
        int scanned = 0;
        do {
            int size =
                    Math.min(Cursor.LIMIT_MAX + 1, Math.max(limit + 1 - found.size(), scanned == 0 ? 0 : REFILL_ROWS));
            List<R> rows = rowsAfter.apply(last, size);
            found.addAll(visible.apply(rows));
            scanned += rows.size();
            last = rows.size() < size ? Optional.empty() : Optional.of(rows.get(size - 1));
        } while (last.isPresent() && found.size() <= limit && scanned - found.size() < SKIPPED_MAX);
        return new Scan<>(found, last).truncate(limit);
    }

    /**
     * Reads pages of visible rows until it has a page of those that match. Filtering within {@link #scan} would be
     * cheaper, but a page that ends early would then reveal hidden rows in its cursor.
     *
     * @param pageAfter reads a page of some size, from the start or after a row
     */
    private static <R> Scan<R> filter(
            int limit, BiFunction<Optional<R>, Integer, Scan<R>> pageAfter, Predicate<R> matches) {
        List<R> found = new ArrayList<>();
        Optional<R> last = Optional.empty();
        int examined = 0;
        do {
            int size = Math.min(examined == 0 ? REFILL_ROWS : Cursor.LIMIT_MAX, EXAMINED_MAX - examined);
            Scan<R> page = pageAfter.apply(last, size);
            page.rows().stream().filter(matches).forEach(found::add);
            examined += size;
            last = page.last();
        } while (last.isPresent() && found.size() <= limit && examined < EXAMINED_MAX);
        return new Scan<>(found, last).truncate(limit);
    }

    /**
     * Pages through the users of a subject, excluding visitors and {@linkplain Blocks blocked} users. They are listed
     * newest first, unless they are {@linkplain UserOrder too many}.
     *
     * @param reaction lists only the likers with this reaction, spelled as in {@link Reactions#names}
     */
    public Function<RegisterReader, UsersPage> usersOf(Request request, Subject subject, Optional<String> reaction) {
        int limit = Cursor.limit(request, LIMIT_DEFAULT);
        String list = reaction.map(name -> "reaction " + name).orElse("users") + " in " + subject;
        Optional<UserOrder.Position> after = cursors.of(request, list, UserOrder.Position::read);
        shared.visibility().require(request, subject.relation(), Visibility.View.LIST);
        return from -> {
            Blocks blocks =
                    shared.visibility().blocksIn(from, subject, request.caller().user());
            UserOrder order = UserOrder.of(from, subject, after);
            BiFunction<Optional<PresentElement>, Integer, Scan<PresentElement>> pageAfter = (start, rowsMax) -> scan(
                    rowsMax,
                    (last, size) -> order.rowsAfter(
                            last.or(() -> start).map(order::positionOf).or(() -> after), size),
                    rows -> withoutBlocked(subject, rows, blocks));
            Scan<PresentElement> page = reaction.isEmpty()
                    ? pageAfter.apply(Optional.empty(), limit)
                    : filter(limit, pageAfter, row -> entry(subject, row).matches(reaction));
            return new UsersPage(
                    page.rows().stream().map(row -> entry(subject, row)).toList(),
                    page.last()
                            .map(row ->
                                    cursors.encode(list, order.positionOf(row).toBytes())),
                    order.isById());
        };
    }

    private UserEntry entry(Subject subject, PresentElement row) {
        Optional<String> reaction = subject.relation().isLike()
                ? Optional.of(shared.reactions().name(row.register().kind()))
                : Optional.empty();
        return new UserEntry(row.element(), reaction, instant(row.register().since()));
    }

    private List<PresentElement> withoutBlocked(Subject subject, List<PresentElement> rows, Blocks blocks) {
        List<PresentElement> visible = blocks.visible(rows, PresentElement::element);
        if (visible.size() < rows.size()) {
            Set<PresentElement> shown = Set.copyOf(visible);
            rows.stream()
                    .filter(row -> !shown.contains(row))
                    .forEach(row ->
                            shared.followers().recheck(new RegisterKey(subject, row.element()), HybridTimestamp.ZERO));
        }
        return visible;
    }

    /**
     * Pages through the subjects of a user, newest first. The list omits those that the session has removed. It cannot
     * add those that only the session has, because a session holds only hashes.
     *
     * @param entry creates an entry from the id of a subject and the time of the write
     */
    public <T> Function<RegisterReader, Page<T>> subjectsOf(
            Request request, Relation relation, String user, Session session, BiFunction<String, Instant, T> entry) {
        int limit = Cursor.limit(request, LIMIT_DEFAULT);
        String list = relation.label() + " of " + user;
        Optional<ElementRow> after = cursors.of(request, list, position -> row(user, relation, position));
        Caller caller = request.caller();
        if (!user.equals(caller.user())) {
            shared.visibility().require(request, relation, Visibility.View.LIST);
        }
        return from -> {
            if (new Blocks(from, Optional.empty(), caller.user()).hides(user)) {
                return new Page<>(List.of(), Optional.empty());
            }
            Scan<ElementRow> page = subjects(from, caller, relation, user, after, limit);
            List<T> entries = page.rows().stream()
                    .filter(row -> !isUnlikedInSession(from, session, row))
                    .map(row -> entry.apply(row.subject().id(), instant(row.time())))
                    .toList();
            return new Page<>(entries, page.last().map(row -> cursors.encode(list, position(row))));
        };
    }

    /** @param more whether the user may have more subjects than were counted */
    public record SubjectCount(int count, boolean more) {}

    /** Counts the subjects of a user that a caller may see, or returns empty if that number is hidden from the caller. */
    public Optional<SubjectCount> countSubjects(RegisterReader from, Caller caller, Relation relation, String user) {
        boolean allowed = user.equals(caller.user())
                || shared.visibility().allows(caller, relation, Visibility.View.SUBJECT_COUNT);
        if (!allowed || Visibility.hidesAllCounts(from, caller.user())) {
            return Optional.empty();
        }
        Scan<ElementRow> all = subjects(from, caller, relation, user, Optional.empty(), COUNTED_MAX);
        return Optional.of(new SubjectCount(all.rows().size(), all.last().isPresent()));
    }

    private static Scan<ElementRow> subjects(
            RegisterReader from, Caller caller, Relation relation, String user, Optional<ElementRow> after, int limit) {
        return scan(
                limit,
                (last, size) -> from.rowsOf(user, relation, last.or(() -> after), size),
                rows -> Visibility.visibleSubjects(from, caller, rows));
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
}
