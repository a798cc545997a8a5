package dev.likewise.node.http.comments;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.http.likes.PostPolicy;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardReader.PresentMember;
import dev.likewise.replication.store.UnreadableRowException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The comments under one post, as one viewer sees them. This is the only place that decides who sees which comment.
 * For one request, on one thread at a time; the methods block for the disk.
 */
final class Discussion {
    /** The most pinned comments of a post. */
    static final int PINS_MAX = 3;

    /** A page looks at this many rows at most, however many of them are hidden. */
    static final int ROWS_A_PAGE_MAX = 1_000;

    /** How many pins are read. It is above {@link #PINS_MAX}, because each region can pin during a cut. */
    private static final int PINS_READ = 16;

    /** How many keys are read for one id. An id has more than one only if regions took it during a cut. */
    private static final int PLACES_MAX = 16;

    private static final int ROWS_A_READ_MAX = 128;

    /** A stored comment or reply. */
    record Row(RegisterKey key, Comment comment) {
        static Optional<Row> of(RegisterKey key, Register register) {
            return Comment.in(register).map(comment -> new Row(key, comment));
        }

        /** A row of a page or a ranking; empty if it is malformed, so that the other rows are still shown. */
        static Optional<Row> of(LikeReader reader, Subject subject, PresentMember stored) {
            RegisterKey key = new RegisterKey(subject, stored.member());
            return reader.commentIn(key, stored.register()).map(comment -> new Row(key, comment));
        }

        /** Reads a row; empty if it is absent or unreadable. */
        static Optional<Row> at(LikeReader reader, RegisterKey key) {
            try {
                return reader.commentIn(key, reader.register(key)).map(comment -> new Row(key, comment));
            } catch (UnreadableRowException reported) {
                return Optional.empty();
            }
        }

        String id() {
            return key.member();
        }

        Status status() {
            return comment.status();
        }

        boolean isReply() {
            return key.subject().relation() == Relation.REPLY;
        }

        /** The id of the top comment of this row's thread. */
        String top() {
            return isReply() ? key.subject().id() : id();
        }
    }

    /** @param last the last row that was looked at; empty if no rows follow */
    record Page(List<Row> rows, Optional<String> last) {}

    private final LikeReader reader;
    private final String post;
    private final String viewer;
    private final Session session;
    private final boolean hidesCounts;

    // Read when they are first needed; most pages need none of them.
    private Optional<String> author;
    private PostPolicy policy;
    private List<String> pins;

    /** @param viewer {@code null} for an anonymous read */
    Discussion(LikeReader reader, String post, String viewer, Session session) {
        this(reader, post, viewer, session, false);
    }

    /** @param hidesCounts whether the viewer wants to see no counts, by a setting in another cell */
    Discussion(LikeReader reader, String post, String viewer, Session session, boolean hidesCounts) {
        this.hidesCounts = hidesCounts;
        this.reader = reader;
        this.post = post;
        this.viewer = viewer;
        this.session = session;
    }

    /** The keys that have a comment with this id, under any post. */
    static List<RegisterKey> keysOf(LikeReader reader, String id) {
        List<MemberRow> rows = reader.rowsOf(id, Relation.COMMENT, Optional.empty(), PLACES_MAX);
        return (rows.isEmpty() ? reader.rowsOf(id, Relation.REPLY, Optional.empty(), PLACES_MAX) : rows)
                .stream().map(MemberRow::key).toList();
    }

    /** The post under which a comment or a reply stands; empty if it has not arrived here. */
    static Optional<String> postOf(LikeReader reader, String id) {
        return keysOf(reader, id).stream()
                .flatMap(key -> key.subject().relation() == Relation.COMMENT
                        ? Stream.of(key)
                        : reader.keyOfTopComment(key.subject().id()).stream())
                .map(key -> key.subject().id())
                .findFirst();
    }

    /** The discussion that contains a comment or a reply, without a viewer; empty if it has not arrived here. */
    static Optional<Discussion> containing(LikeReader reader, String id) {
        return postOf(reader, id).map(post -> new Discussion(reader, post, null, Session.EMPTY));
    }

    /** The name under which a session remembers that its user has written or deleted a comment. */
    static String inSession(String id) {
        return "~wrote:" + id;
    }

    String post() {
        return post;
    }

    /** {@code null} for an anonymous read. */
    String viewer() {
        return viewer;
    }

    Session session() {
        return session;
    }

    @SuppressWarnings("NullOptional") // null means "not read yet"
    Optional<String> author() {
        if (author == null) {
            author = reader.author(post);
        }
        return author;
    }

    /** Whether the viewer has written the post. */
    boolean isViewersPost() {
        return viewer != null && author().equals(Optional.of(viewer));
    }

    PostPolicy policy() {
        if (policy == null) {
            policy = PostPolicy.of(reader, post);
        }
        return policy;
    }

    /** The ids of the pinned comments. Two regions may together pin more than {@link #PINS_MAX}. */
    List<String> pins() {
        if (pins == null) {
            Subject pinned = Subject.pins(post);
            pins = reader.columns(pinned).isEmpty()
                    ? List.of()
                    : reader.members(pinned, "", PINS_READ).stream()
                            .map(PresentMember::member)
                            .toList();
        }
        return pins;
    }

    /** The number of visible comments of a subject. */
    long count(Subject subject) {
        return reader.columns(subject).count(Status.VISIBLE.kind());
    }

    /** A top comment of this post, whoever may see it. */
    Optional<Row> top(String id) {
        return at(new RegisterKey(Subject.comments(post), id));
    }

    private Optional<Row> at(RegisterKey key) {
        return Row.at(reader, key);
    }

    /** A comment or a reply under this post, whoever may see it. */
    Optional<Row> find(String id) {
        return top(id).or(() -> reader.rowsOf(id, Relation.REPLY, Optional.empty(), PLACES_MAX).stream()
                .filter(row -> top(row.subject().id()).isPresent())
                .findFirst()
                .flatMap(row -> at(row.key())));
    }

    /**
     * As {@link #find}.
     *
     * @param wanted a row that fails this test is as good as missing, so the answer does not reveal it
     * @throws ProblemException 404; 503 if the viewer's session knows the comment, and it has not arrived here yet
     */
    Row require(String id, Predicate<Row> wanted) {
        return findArrived(id).filter(wanted).orElseThrow(Discussion::notFound);
    }

    /**
     * As {@link #find}.
     *
     * @throws ProblemException 503 if the viewer's session knows the comment, and it has not arrived here yet
     */
    Optional<Row> findArrived(String id) {
        Optional<Row> row = find(id);
        Session.Tap own = session.tapOn(inSession(id));
        if (row.isEmpty() && own != null && own.liked()) {
            throw new ProblemException(ProblemType.NOT_READABLE, "the comment has not arrived in this region yet")
                    .retryAfter(1);
        }
        return row;
    }

    static ProblemException notFound() {
        return new ProblemException(ProblemType.NOT_FOUND, "no such comment under this post");
    }

    /** Whether the viewer sees a row. That needs the top comment of its thread too, except for the viewer's own. */
    boolean sees(Row row) {
        return shows(row)
                && (!row.isReply()
                        || isViewers(row)
                        || top(row.top()).filter(this::shows).isPresent());
    }

    /** Whether the viewer sees a row that is not deleted. */
    boolean seesLiving(Row row) {
        return row.status() != Status.DELETED && sees(row);
    }

    /** Whether a page of the row's subject shows the row. */
    boolean shows(Row row) {
        Session.Tap own = session.taps().isEmpty() ? null : session.tapOn(inSession(row.id()));
        if (own != null && !own.liked() && row.status() != Status.DELETED) {
            return false;
        }
        return switch (row.status()) {
            case VISIBLE -> true;
            case PENDING, FILTERED -> isViewers(row);
            case RESTRICTED -> isViewers(row) || isViewersPost();
            case DELETED -> !row.isReply() && policy().leavesMarkers() && count(Subject.replies(row.id())) > 0;
        };
    }

    /** Whether the viewer has written a row. */
    boolean isViewers(Row row) {
        return row.comment().author().equals(viewer);
    }

    /**
     * The next rows of a subject that the viewer sees.
     *
     * @param after the last row of the page before; "" to begin
     * @param skipped tests the ids that an earlier page has shown
     */
    Page page(Subject subject, boolean newestFirst, String after, int limit, Predicate<String> skipped) {
        List<Row> rows = new ArrayList<>();
        String last = after;
        // One row more than the limit tells whether another page follows.
        int piece = limit + 1;
        for (int seen = 0;
                seen < ROWS_A_PAGE_MAX;
                seen += piece, piece = Math.min(ROWS_A_READ_MAX, ROWS_A_PAGE_MAX - seen)) {
            List<PresentMember> read =
                    newestFirst ? reader.membersBefore(subject, last, piece) : reader.members(subject, last, piece);
            for (PresentMember stored : read) {
                Optional<Row> row = Row.of(reader, subject, stored);
                if (row.isPresent() && !skipped.test(stored.member()) && shows(row.get())) {
                    if (rows.size() == limit) {
                        return new Page(rows, Optional.of(last));
                    }
                    rows.add(row.get());
                }
                last = stored.member();
            }
            if (read.size() < piece) {
                return new Page(rows, Optional.empty());
            }
        }
        return new Page(rows, Optional.of(last));
    }

    /** {@code [comment,…]}. */
    JsonBytes write(JsonBytes json, List<Row> rows) {
        json.raw('[');
        for (int i = 0; i < rows.size(); i++) {
            members(i == 0 ? json.raw('{') : json.plain(",{"), rows.get(i)).raw('}');
        }
        return json.raw(']');
    }

    /** The members of a comment, without braces. */
    JsonBytes members(JsonBytes json, Row row) {
        Comment comment = row.comment();
        json.plain("\"id\":").string(row.id()).plain(",\"post\":").string(post);
        if (row.isReply()) {
            json.plain(",\"parent\":").string(row.top());
        }
        if (row.status() != Status.DELETED) {
            json.plain(",\"author\":")
                    .string(comment.author())
                    .plain(",\"text\":")
                    .string(comment.text())
                    .plain(",\"version\":")
                    .string(comment.version());
        }
        if (!comment.mention().isEmpty()) {
            json.plain(",\"mention\":").string(comment.mention());
        }
        time(json.plain(",\"at\":"), CommentIds.millis(row.id()));
        if (comment.editedMillis() != 0) {
            time(json.plain(",\"edited_at\":"), comment.editedMillis());
        }
        json.plain(",\"status\":").string(row.status().label());
        if (comment.locked()) {
            json.plain(",\"locked\":true");
        }
        if (row.status() != Status.DELETED) {
            likes(json, Subject.likesOfComment(row.id()));
        }
        json.plain(",\"replies\":").number(row.isReply() ? 0 : count(Subject.replies(row.id())));
        return row.status() == Status.VISIBLE && pins().contains(row.id()) ? json.plain(",\"pinned\":true") : json;
    }

    private void likes(JsonBytes json, Subject likes) {
        Register own = viewer == null ? Register.NEVER : reader.register(new RegisterKey(likes, viewer));
        SessionOverlay like = SessionOverlay.of(own, session.tapOn(likes.id()));
        long count = like.count(reader.columns(likes));
        if (!hidesCounts && !reader.isHidden(likes.id(), viewer)) {
            json.plain(",\"likes\":").number(count);
        }
        if (viewer != null) {
            Answers.liked(json, like.liked());
        }
    }

    private static void time(JsonBytes json, long millis) {
        json.string(Answers.rfc3339(Instant.ofEpochMilli(millis)));
    }
}
