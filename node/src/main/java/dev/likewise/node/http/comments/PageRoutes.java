package dev.likewise.node.http.comments;

import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.http.comments.Discussion.Page;
import dev.likewise.node.http.comments.Discussion.Row;
import dev.likewise.node.http.comments.Rankings.Entry;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.Cursor;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.replication.store.ShardReader.PresentMember;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads comments: pages under a post, replies, one comment, and the two comments of a post in a feed. */
final class PageRoutes {
    /** The most comments on a page. A cursor remembers each comment of the first page in four bytes. */
    static final int LIMIT_MAX = 50;

    private static final int COMMENTS_A_PAGE = 20;
    private static final int REPLIES_A_PAGE = 3;
    private static final int COMMENTS_IN_A_FEED = 2;
    private static final int FOLLOWS_MAX = 100;

    /** Two doublings: a comment of someone whom the viewer follows counts as if it had four times the points. */
    private static final int FOLLOWED_BONUS = 2;

    /** The viewer's own comments stand on top if they are among this many last ones, and younger than a day. */
    private static final int OWN_SEARCHED = 10;

    private static final int OWN_MAX = 3;
    private static final long OWN_MILLIS = TimeUnit.DAYS.toMillis(1);
    private static final int USUAL_BYTES_A_COMMENT = 320;

    private final Services services;
    private final Rankings rankings;
    private final Cursor cursors;

    /**
     * Where the next page begins.
     *
     * @param after the last row that a page by time has looked at; "" if there was no such page yet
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

    PageRoutes(Services services, Rankings rankings) {
        this.services = services;
        this.rankings = rankings;
        this.cursors = new Cursor(services.view().cluster());
    }

    /** {@code GET /v1/posts/{post}/comments}. */
    void comments(Request request, Responder responder) {
        Discussion discussion =
                CommentsApi.discussion(services, request, request.caller().user());
        String sort = Optional.ofNullable(request.query().text("sort")).orElse("top");
        if (!Set.of("top", "new", "old").contains(sort)) {
            throw ProblemException.field("sort", "sort: another value (expected: top, new, old)");
        }
        int limit = Cursor.limit(request, COMMENTS_A_PAGE, LIMIT_MAX);
        Set<String> follows =
                request.query().has("follows") ? Set.copyOf(request.query().ids("follows", FOLLOWS_MAX)) : Set.of();
        Subject subject = Subject.comments(discussion.post());
        String list = sort + " comments " + discussion.post();
        Optional<Position> cursor = cursors.of(request, list, Position::read);
        services.respondFromDisk(responder, () -> {
            Freshness freshness = services.view().freshness();
            if (cursor.isEmpty() && sort.equals("top")) {
                List<Row> rows = ranked(discussion, limit, follows);
                Position next = new Position(
                        "", rows.stream().map(row -> Position.hash(row.id())).collect(Collectors.toSet()));
                Page rest = discussion.page(subject, true, "", 0, next::hasShown);
                return answer(
                        discussion,
                        subject,
                        list,
                        rows,
                        rest.last().map(last -> new Position(last, next.shown())),
                        freshness);
            }
            return byTime(
                    discussion, subject, list, !sort.equals("old"), cursor.orElse(Position.START), limit, freshness);
        });
    }

    /** {@code GET /v1/posts/{post}/comments/{id}/replies}. */
    void replies(Request request, Responder responder) {
        Discussion discussion =
                CommentsApi.discussion(services, request, request.caller().user());
        String id = CommentsApi.id(request);
        int limit = Cursor.limit(request, REPLIES_A_PAGE, LIMIT_MAX);
        String list = "replies " + id;
        Position from = cursors.of(request, list, Position::read).orElse(Position.START);
        services.respondFromDisk(responder, () -> {
            Freshness freshness = services.view().freshness();
            discussion.require(id, discussion::sees);
            return byTime(discussion, Subject.replies(id), list, false, from, limit, freshness);
        });
    }

    /** {@code GET /v1/posts/{post}/comments/{id}}. A moderator sees a comment of any status. */
    void one(Request request, Responder responder) {
        Discussion discussion =
                CommentsApi.discussion(services, request, request.caller().user());
        String id = CommentsApi.id(request);
        boolean moderator = request.caller().scopes().contains(ModerationRoutes.SCOPE);
        services.respondFromDisk(
                responder,
                () -> CommentsApi.answer(
                        HttpResponseStatus.OK,
                        discussion,
                        discussion.require(id, row -> moderator || discussion.sees(row)),
                        discussion.session()));
    }

    private Response byTime(
            Discussion discussion,
            Subject subject,
            String list,
            boolean newestFirst,
            Position from,
            int limit,
            Freshness freshness) {
        Page page = discussion.page(subject, newestFirst, from.after(), limit, from::hasShown);
        return answer(
                discussion,
                subject,
                list,
                page.rows(),
                page.last().map(last -> new Position(last, from.shown())),
                freshness);
    }

    private Response answer(
            Discussion discussion,
            Subject subject,
            String list,
            List<Row> rows,
            Optional<Position> next,
            Freshness freshness) {
        JsonBytes json = new JsonBytes(USUAL_BYTES_A_COMMENT * (1 + rows.size()));
        json.plain("{\"post\":").string(discussion.post()).plain(",\"count\":").number(discussion.count(subject));
        discussion.write(json.plain(",\"comments\":"), rows);
        cursors.next(json, list, next.map(Position::toBytes));
        Answers.freshness(json, freshness).raw('}');
        return discussion.viewer() == null
                ? Response.of(HttpResponseStatus.OK, Answers.anonymous(freshness), json)
                : Answers.forUser(json, discussion.viewer(), discussion.session());
    }

    /** The first page: pins, the viewer's own comments, and then the best of the prepared and the newest ones. */
    private List<Row> ranked(Discussion discussion, int limit, Set<String> follows) {
        Subject subject = Subject.comments(discussion.post());
        if (services.reader().columns(subject).isEmpty()) {
            return List.of();
        }
        Map<String, Entry> entries = new HashMap<>();
        rankings.best(discussion.post()).forEach(entry -> entries.put(entry.id(), entry));
        // The prepared list is up to a second old, and lacks what only this viewer sees.
        for (Row row : discussion.page(subject, true, "", limit, id -> false).rows()) {
            entries.compute(row.id(), (id, known) -> rankings.score(row, known != null && known.answered()));
        }
        Stream<String> best = entries.values().stream()
                .map(entry -> follows.contains(entry.author())
                        ? new Entry(entry.id(), entry.author(), entry.answered(), entry.score() + FOLLOWED_BONUS)
                        : entry)
                .sorted(Entry.BEST_FIRST)
                .map(Entry::id);
        Map<String, Row> page = new LinkedHashMap<>();
        fill(page, Math.min(limit, Discussion.PINS_MAX), discussion, discussion.pins().stream(), PageRoutes::isVisible);
        fill(page, Math.min(limit, page.size() + OWN_MAX), discussion, recentOwn(discussion), discussion::isViewers);
        fill(page, limit, discussion, best, row -> true);
        return List.copyOf(page.values());
    }

    private Stream<String> recentOwn(Discussion discussion) {
        if (discussion.viewer() == null) {
            return Stream.empty();
        }
        return services.reader().membersBefore(Subject.writtenBy(discussion.viewer()), "", OWN_SEARCHED).stream()
                .map(PresentMember::member)
                .filter(id -> CommentIds.millis(id) > services.clock().millis() - OWN_MILLIS);
    }

    /** Adds the comments with these ids, as far as the viewer sees them, until the page has this size. */
    private static void fill(
            Map<String, Row> page, int size, Discussion discussion, Stream<String> ids, Predicate<Row> wanted) {
        ids.takeWhile(id -> page.size() < size)
                .filter(id -> !page.containsKey(id))
                .forEachOrdered(id -> discussion
                        .top(id)
                        .filter(wanted)
                        .filter(discussion::shows)
                        .ifPresent(row -> page.put(id, row)));
    }

    private static boolean isVisible(Row row) {
        return row.status() == Status.VISIBLE;
    }

    /** The members for {@code with=comments}. Once a post has its prepared list, this needs no scan. Blocks. */
    byte[] preview(Discussion discussion) {
        String post = discussion.post();
        JsonBytes json = new JsonBytes(USUAL_BYTES_A_COMMENT * COMMENTS_IN_A_FEED);
        Subject subject = Subject.comments(post);
        long count = discussion.count(subject);
        int wanted = (int) Math.min(count, COMMENTS_IN_A_FEED);
        Map<String, Row> page = new LinkedHashMap<>();
        if (wanted > 0) {
            Stream<String> ids = Stream.concat(
                    discussion.pins().stream(), rankings.best(post).stream().map(Entry::id));
            fill(page, wanted, discussion, ids, PageRoutes::isVisible);
        }
        if (page.size() < wanted) {
            // The first comments of a post must not wait for the next refresh.
            Stream<String> newest = services.reader().membersBefore(subject, "", COMMENTS_A_PAGE).stream()
                    .map(PresentMember::member);
            fill(page, wanted, discussion, newest, PageRoutes::isVisible);
        }
        return discussion
                .write(
                        json.plain(",\"comment_count\":").number(count).plain(",\"comments\":"),
                        List.copyOf(page.values()))
                .toBytes();
    }
}
