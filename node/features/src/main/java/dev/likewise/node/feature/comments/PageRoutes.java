package dev.likewise.node.feature.comments;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.feature.comments.Discussion.Page;
import dev.likewise.node.feature.comments.Rankings.Entry;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.replication.store.ShardReader.PresentElement;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The routes that read comments: pages of comments and replies, single comments, and the preview of a post in a feed.
 */
final class PageRoutes {
    /** The maximum page size. A cursor stores four bytes for each comment on the first page. */
    static final int LIMIT_MAX = 50;

    private static final int COMMENTS_PER_PAGE = 20;
    private static final int REPLIES_PER_PAGE = 3;
    private static final int PREVIEW_SIZE = 2;
    private static final int FOLLOWS_MAX = 100;

    /** A comment by someone whom the viewer follows gains two doublings, as if it had four times the points. */
    private static final int FOLLOWED_BONUS = 2;

    /**
     * The viewer's own comments are listed first if they are among this many most recent ones and less than a day old.
     */
    private static final int OWN_SEARCHED = 10;

    /** The index also has a row for each reported version of a comment. */
    private static final int OWN_ROWS_READ = 4 * OWN_SEARCHED;

    private static final int OWN_MAX = 3;
    private static final long OWN_AGE_MAX_MILLIS = TimeUnit.DAYS.toMillis(1);

    private final SharedServices shared;
    private final Services services;
    private final Rankings rankings;
    private final CommentCounts counts;
    private final Cursor cursors;

    /**
     * The position at which the next page starts.
     *
     * @param after the last row that a chronological page has scanned, or "" if there has been no such page
     * @param shown the hashes of the ids on the ranked page
     */
    private record Position(String after, Set<Integer> shown) {
        static final Position START = new Position("", Set.of());

        static int hash(String id) {
            return (int) SubjectHash.of(id);
        }

        boolean hasShown(String id) {
            return !shown.isEmpty() && shown.contains(hash(id));
        }

        byte[] toBytes() {
            ByteBuffer out =
                    ByteBuffer.allocate(1 + (after.isEmpty() ? 0 : CommentIds.BYTES) + Integer.BYTES * shown.size());
            out.put((byte) shown.size());
            shown.stream().sorted().forEach(out::putInt);
            return (after.isEmpty() ? out : CommentIds.write(out, after)).array();
        }

        static Position read(ByteBuffer in) {
            Set<Integer> shown = new HashSet<>();
            for (int n = in.get(); n > 0; n--) {
                shown.add(in.getInt());
            }
            return new Position(in.hasRemaining() ? CommentIds.read(in) : "", shown);
        }
    }

    /** @param postAuthor with the settings, this saves a page two requests for each discussion that it shows */
    private record PageResponse(
            String post,
            @JsonInclude(NON_ABSENT) Optional<String> postAuthor,
            PostPolicy settings,
            long count,
            List<CommentResponse> comments,
            Optional<String> nextCursor,
            Optional<Instant> asOf,
            Set<String> behind) {}

    PageRoutes(SharedServices shared, Rankings rankings, CommentCounts counts) {
        this.counts = counts;
        this.shared = shared;
        this.services = shared.services();
        this.rankings = rankings;
        this.cursors = new Cursor(services.view().cursorScope());
    }

    /** {@code GET /v1/posts/{post}/comments}. */
    void comments(Request request, Exchange exchange) {
        Discussion discussion = exchange.discussion(request.caller().user());
        String sort = Optional.ofNullable(request.query().text("sort")).orElse("top");
        if (!Set.of("top", "new", "old").contains(sort)) {
            throw ServiceException.field("sort", "sort: unknown value (expected: top, new, old)");
        }
        int limit = Cursor.limit(request, COMMENTS_PER_PAGE, LIMIT_MAX);
        Optional<Set<String>> follows = request.query().has("follows")
                ? Optional.of(Set.copyOf(request.query().ids("follows", FOLLOWS_MAX)))
                : Optional.empty();
        Subject subject = Subject.comments(discussion.post());
        String list = sort + " comments " + discussion.post();
        Optional<Position> cursor = cursors.of(request, list, Position::read);
        services.respondFromDisk(exchange, () -> {
            Freshness freshness = services.view().freshness();
            if (cursor.isEmpty() && sort.equals("top")) {
                List<CommentRow> rows = ranked(discussion, limit, follows);
                Position next = new Position(
                        "", rows.stream().map(row -> Position.hash(row.id())).collect(Collectors.toSet()));
                Page rest = discussion.page(subject, true, "", 0, next::hasShown);
                return response(
                        discussion,
                        subject,
                        list,
                        rows,
                        rest.last().map(last -> new Position(last, next.shown())),
                        freshness);
            }
            return chronologicalPage(
                    discussion, subject, list, !sort.equals("old"), cursor.orElse(Position.START), limit, freshness);
        });
    }

    /** {@code GET /v1/posts/{post}/comments/{id}/replies}. */
    void replies(Request request, Exchange exchange) {
        Discussion discussion = exchange.discussion(request.caller().user());
        String id = CommentRequests.id(request);
        int limit = Cursor.limit(request, REPLIES_PER_PAGE, LIMIT_MAX);
        String list = "replies " + id;
        Position from = cursors.of(request, list, Position::read).orElse(Position.START);
        services.respondFromDisk(exchange, () -> {
            Freshness freshness = services.view().freshness();
            discussion.require(id, discussion::canSee);
            return chronologicalPage(
                    discussion, Subject.replies(discussion.post(), id), list, false, from, limit, freshness);
        });
    }

    /** {@code GET /v1/posts/{post}/comments/{id}}. Moderators can read a comment of any status. */
    void comment(Request request, Exchange exchange) {
        Discussion discussion = exchange.discussion(request.caller().user());
        String id = CommentRequests.id(request);
        boolean moderator = request.caller().scopes().contains(ModerationRoutes.SCOPE);
        services.respondFromDisk(
                exchange,
                () -> CommentRequests.response(
                        HttpResponseStatus.OK,
                        discussion,
                        discussion.require(id, row -> moderator || discussion.canSee(row)),
                        discussion.session()));
    }

    private Response chronologicalPage(
            Discussion discussion,
            Subject subject,
            String list,
            boolean newestFirst,
            Position from,
            int limit,
            Freshness freshness) {
        Page page = discussion.page(subject, newestFirst, from.after(), limit, from::hasShown);
        return response(
                discussion,
                subject,
                list,
                page.rows(),
                page.last().map(last -> new Position(last, from.shown())),
                freshness);
    }

    private Response response(
            Discussion discussion,
            Subject subject,
            String list,
            List<CommentRow> rows,
            Optional<Position> next,
            Freshness freshness) {
        PageResponse page = new PageResponse(
                discussion.post(),
                discussion.author(),
                discussion.policy(),
                subject.relation() == Relation.REPLY ? discussion.count(subject) : total(discussion),
                CommentResponse.of(discussion, rows),
                next.map(position -> cursors.encode(list, position.toBytes())),
                freshness.knownAsOf(),
                freshness.behind());
        return discussion.viewer() == null
                ? Responses.ok(Responses.PUBLIC, page)
                : CommentRequests.forViewer(HttpResponseStatus.OK, page, discussion, discussion.session());
    }

    /** Returns the number of comments and replies under a post, including those that only appear visible to the viewer. */
    private long total(Discussion discussion) {
        String post = discussion.post();
        return counts.entries(new Subject(Relation.DISCUSSION, post), true).count()
                + discussion.ownBlocked(Subject.comments(post)).count()
                + (discussion.viewer() != null && counts.repliesUnder(post).blocked() > 0
                        ? discussion.ownBlockedReplies().count()
                        : 0);
    }

    /**
     * Returns the first page: the pins, the viewer's own comments, and then the best of the cached ranking and the
     * newest comments.
     *
     * @param namedFollows the users whom the viewer follows, if the request names them
     */
    private List<CommentRow> ranked(Discussion discussion, int limit, Optional<Set<String>> namedFollows) {
        Subject subject = Subject.comments(discussion.post());
        if (shared.reader().counterEntries(subject).isEmpty()) {
            return List.of();
        }
        Map<String, Entry> entries = new HashMap<>();
        best(discussion).forEach(entry -> entries.put(entry.id(), entry));
        // The cached ranking is up to a second old and lacks the comments that only this viewer can see.
        Map<String, CommentRow> newest = new HashMap<>();
        for (CommentRow row :
                discussion.page(subject, true, "", limit, id -> false).rows()) {
            newest.put(row.id(), row);
            entries.compute(row.id(), (id, known) -> rankings.score(row, known != null && known.authorReplied()));
        }
        Set<String> follows = namedFollows.orElseGet(() -> followedAmong(entries.values(), discussion, limit));
        Stream<String> best = entries.values().stream()
                .map(entry -> follows.contains(entry.author())
                        ? new Entry(entry.id(), entry.author(), entry.authorReplied(), entry.score() + FOLLOWED_BONUS)
                        : entry)
                .sorted(Entry.BEST_FIRST)
                .map(Entry::id);
        Map<String, CommentRow> page = new LinkedHashMap<>();
        fill(page, Math.min(limit, Discussion.PINS_MAX), discussion.pins().stream(), id -> visible(discussion, id));
        fill(
                page,
                Math.min(limit, page.size() + OWN_MAX),
                recentOwn(discussion),
                id -> discussion
                        .findTopLevel(id)
                        .filter(discussion::isWrittenByViewer)
                        .filter(discussion::isListed));
        fill(
                page,
                limit,
                best,
                id -> Optional.ofNullable(newest.get(id))
                        .or(() -> discussion.findTopLevel(id).filter(discussion::isListed)));
        return List.copyOf(page.values());
    }

    /** Looks up which authors the viewer follows, for the comments that the bonus could bring onto the page. */
    private Set<String> followedAmong(Collection<Entry> entries, Discussion discussion, int limit) {
        String viewer = discussion.viewer();
        if (viewer == null || entries.size() < 2 || shared.relations().follows().isEmpty()) {
            return Set.of();
        }
        List<Entry> sorted = entries.stream().sorted(Entry.BEST_FIRST).toList();
        double lowest = sorted.get(Math.min(limit, sorted.size()) - 1).score() - FOLLOWED_BONUS;
        RegisterReader reader = discussion.reader();
        // The page is more important than its order, so it must not fail if the viewer's cell is unavailable.
        return reader.ifAvailable(() -> sorted.stream()
                        .takeWhile(entry -> entry.score() >= lowest)
                        .map(Entry::author)
                        .distinct()
                        .filter(author ->
                                !author.isEmpty() && shared.relations().isFollower(reader, viewer, author))
                        .collect(Collectors.toSet()))
                .orElse(Set.of());
    }

    private Stream<String> recentOwn(Discussion discussion) {
        if (discussion.viewer() == null) {
            return Stream.empty();
        }
        return shared.reader().rowsOf(discussion.viewer(), Relation.WROTE, Optional.empty(), OWN_ROWS_READ).stream()
                .filter(entry -> entry.key().subject().relation().holdsComments())
                .limit(OWN_SEARCHED)
                .map(entry -> entry.subject().id())
                .sorted(Comparator.reverseOrder())
                .filter(id -> CommentIds.millis(id) > services.clock().millis() - OWN_AGE_MAX_MILLIS);
    }

    /** Adds those of the given comments that {@code find} returns, until the page has {@code size} rows. */
    private static void fill(
            Map<String, CommentRow> page, int size, Stream<String> ids, Function<String, Optional<CommentRow>> find) {
        ids.takeWhile(id -> page.size() < size)
                .filter(id -> !page.containsKey(id))
                .forEachOrdered(id -> find.apply(id).ifPresent(row -> page.put(id, row)));
    }

    private static Optional<CommentRow> visible(Discussion discussion, String id) {
        return discussion
                .findTopLevel(id)
                .filter(row -> row.status().apparent() == CommentStatus.VISIBLE)
                .filter(discussion::isListed);
    }

    /** Returns the cached ranking, and the viewer's blocked comments where they would rank if they were visible. */
    private Stream<Entry> best(Discussion discussion) {
        Stream<Entry> cached = rankings.best(discussion.post()).stream();
        List<Entry> own = discussion
                .ownBlocked(Subject.comments(discussion.post()))
                .map(row -> rankings.score(row, false))
                .toList();
        return own.isEmpty() ? cached : Stream.concat(cached, own.stream()).sorted(Entry.BEST_FIRST);
    }

    /** Returns the members for {@code with=comments}. Once the post's ranking is cached, this needs no scan. Blocks. */
    byte[] preview(Discussion discussion) {
        String post = discussion.post();
        Subject subject = Subject.comments(post);
        int wanted = (int) Math.min(discussion.count(subject), PREVIEW_SIZE);
        Map<String, CommentRow> page = new LinkedHashMap<>();
        if (wanted > 0) {
            discussion.setAuthor(rankings.authorOf(post));
            Stream<String> ids =
                    Stream.concat(discussion.pins().stream(), best(discussion).map(Entry::id));
            fill(page, wanted, ids, id -> visible(discussion, id));
        }
        if (page.size() < wanted) {
            // Fall back to the newest comments, so that a post's first comments appear before the next refresh.
            Stream<String> newest = shared.reader().elementsBefore(subject, "", COMMENTS_PER_PAGE).stream()
                    .map(PresentElement::element);
            fill(page, wanted, newest, id -> visible(discussion, id));
        }
        return Ids.utf8(",\"comment_count\":" + total(discussion) + ",\"comments\":"
                + Json.text(CommentResponse.of(discussion, page.values())));
    }
}
