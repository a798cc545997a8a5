package dev.likewise.node.feature.comments;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CommentReport;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.CommentIndex;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.service.Blocks;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Visibility;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.UnreadableRowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The comments under one post, as one viewer sees them. This is the only place that decides who sees which comment.
 *
 * <p>An instance serves one request and is not thread-safe. Its methods block on disk I/O.
 */
public final class Discussion {
    /** The maximum number of pinned comments on a post. */
    static final int PINS_MAX = 3;

    /** The maximum number of rows that one page scans, however many of them are hidden. */
    static final int SCANNED_ROWS_MAX = 1_000;

    /**
     * The number of pins to read. It exceeds {@link #PINS_MAX}, because each region can add pins during a network
     * partition.
     */
    private static final int PINS_READ = 16;

    private static final int ROWS_PER_READ_MAX = 128;

    /** The number of the viewer's most recent texts that are searched for blocked comments. */
    private static final int OWN_TEXTS_READ = 200;

    /** A stored comment or reply. */
    public record CommentRow(RegisterKey key, Comment comment) {
        static Optional<CommentRow> of(RegisterKey key, LwwRegister register) {
            return Comment.in(register).map(comment -> new CommentRow(key, comment));
        }

        /**
         * Decodes a row for a page or a ranking. Returns empty if it is malformed, so that other rows are still shown.
         */
        static Optional<CommentRow> of(RegisterReader reader, Subject subject, PresentElement stored) {
            RegisterKey key = new RegisterKey(subject, stored.element());
            return reader.decodeComment(key, stored.register()).map(comment -> new CommentRow(key, comment));
        }

        /** Reads a row, or returns empty if it is absent or unreadable. */
        static Optional<CommentRow> at(RegisterReader reader, RegisterKey key) {
            try {
                return reader.decodeComment(key, reader.register(key)).map(comment -> new CommentRow(key, comment));
            } catch (UnreadableRowException reported) {
                return Optional.empty();
            }
        }

        public String id() {
            return key.element();
        }

        CommentStatus status() {
            return comment.status();
        }

        boolean isReply() {
            return key.subject().relation() == Relation.REPLY;
        }

        /** Returns the id of the top-level comment of this row's thread. */
        String threadId() {
            return isReply() ? key.subject().localId() : id();
        }

        /** Returns the subject that this comment has in a relation, such as its likes. */
        public Subject subjectIn(Relation relation) {
            return Subject.ofComment(relation, key.subject().ownerId(), id());
        }
    }

    /**
     * @param last the id of the row after which the next page starts; empty if no rows follow
     */
    public record Page(List<CommentRow> rows, Optional<String> last) {}

    /** Whether the author of a comment that a moderator has hidden has appealed, and with what result. */
    enum AppealState {
        AVAILABLE,
        PENDING,
        REJECTED
    }

    private final RegisterReader reader;
    private final String post;
    private final String viewer;
    private final Session session;

    // These are loaded lazily, because most requests need few of them.
    private Optional<String> author;
    private PostPolicy policy;
    private List<String> pins;
    private Blocks blocks;
    private Boolean hidesCounts;
    private List<ElementRow> ownTexts;

    private BooleanSupplier isViewerBanned = () -> false;

    /** @param viewer {@code null} for an anonymous read */
    public Discussion(RegisterReader reader, String post, String viewer, Session session) {
        this.reader = reader;
        this.post = post;
        this.viewer = viewer;
        this.session = session;
    }

    /** Returns the name under which a session records that its user has written or deleted a comment. */
    static String sessionKey(String id) {
        return "~wrote:" + id;
    }

    RegisterReader reader() {
        return reader;
    }

    String post() {
        return post;
    }

    /** Returns the viewer, or {@code null} for an anonymous read. */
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

    /** Supplies the post's author, so that it need not be read. */
    void setAuthor(Optional<String> known) {
        author = known;
    }

    /** Supplies the test of whether the viewer is banned, which may read. */
    void setBanCheck(BooleanSupplier check) {
        isViewerBanned = check;
    }

    /** Returns whether the viewer is the post's author. */
    boolean isViewerPostAuthor() {
        return viewer != null && author().equals(Optional.of(viewer));
    }

    PostPolicy policy() {
        if (policy == null) {
            policy = PostPolicy.of(reader, post);
        }
        return policy;
    }

    /**
     * Returns the ids of the pinned comments. A pin counts only while its comment is visible, because another region
     * may hide or delete it concurrently. Concurrent pins in different regions may exceed {@link #PINS_MAX}.
     */
    public List<String> pins() {
        if (pins == null) {
            pins = commentsWithPins()
                    .filter(row -> row.status() == CommentStatus.VISIBLE)
                    .map(CommentRow::id)
                    .toList();
        }
        return pins;
    }

    /** Returns whether a pinned comment counts toward {@link #PINS_MAX}, which one that others cannot see does not. */
    boolean occupiesPin(CommentRow row) {
        return row.status() == CommentStatus.VISIBLE
                && !new Blocks(reader, author(), null).hides(row.comment().author());
    }

    /** Returns the comments that have a pin, regardless of their status. */
    Stream<CommentRow> commentsWithPins() {
        Subject pinned = Subject.pins(post);
        return reader.counterEntries(pinned).isEmpty()
                ? Stream.empty()
                : reader.elementsAfter(pinned, "", PINS_READ).stream()
                        .flatMap(pin -> findTopLevel(pin.element()).stream());
    }

    /** Returns the author of the reply that a row responds to, unless that reply is deleted, missing or may be blocked. */
    public Optional<String> mention(CommentRow row) {
        return replyIn(row.key().subject(), row.comment().replyTo())
                .filter(parent -> parent.status() != CommentStatus.DELETED
                        && !reader.ifAvailable(() -> isHiddenByBlock(parent)).orElse(true))
                .map(parent -> parent.comment().author());
    }

    /** Returns the comment or reply that a reply responds to, regardless of visibility. */
    Optional<CommentRow> answered(CommentRow row) {
        return row.isReply()
                ? replyIn(row.key().subject(), row.comment().replyTo()).or(() -> findTopLevel(row.threadId()))
                : Optional.empty();
    }

    /** Returns the number of visible comments of a subject, including those that only appear visible to the viewer. */
    long count(Subject subject) {
        return reader.counterEntries(subject).count(CommentStatus.VISIBLE.kind())
                + ownBlocked(subject).count();
    }

    /** Returns the viewer's comments in a subject that have the status {@link CommentStatus#BLOCKED}. */
    Stream<CommentRow> ownBlocked(Subject subject) {
        return reader.counterEntries(subject).count(CommentStatus.BLOCKED.kind()) == 0
                ? Stream.empty()
                : ownBlocked(subject::equals);
    }

    /** Like {@link #ownBlocked(Subject)}, for the replies that would count for the post if they were visible. */
    Stream<CommentRow> ownBlockedReplies() {
        return ownBlocked(subject -> subject.relation() == Relation.REPLY
                        && subject.ownerId().equals(post))
                .filter(reply -> findTopLevel(reply.threadId())
                        .filter(top -> top.status().apparent() == CommentStatus.VISIBLE
                                || (top.status() == CommentStatus.DELETED && policy().leavesMarkers()))
                        .isPresent());
    }

    private Stream<CommentRow> ownBlocked(Predicate<Subject> subjects) {
        if (viewer == null) {
            return Stream.empty();
        }
        if (ownTexts == null) {
            ownTexts = reader.rowsOf(viewer, Relation.WROTE, Optional.empty(), OWN_TEXTS_READ);
        }
        return ownTexts.stream()
                .map(ElementRow::key)
                .filter(key -> subjects.test(key.subject()))
                .flatMap(key -> at(key).stream())
                .filter(row -> row.status() == CommentStatus.BLOCKED);
    }

    /**
     * Returns whether the viewer is blocked by someone whom a comment would address: the author of the post, of the
     * thread, or of the reply that it responds to. Nobody can silence the post's author, and a commenter cannot keep a
     * user from answering a reply that was addressed to that user.
     *
     * @param replyTo the id of that reply, or ""
     */
    boolean isViewerBlocked(RegisterKey key, String replyTo) {
        Optional<CommentRow> thread = key.subject().relation() == Relation.REPLY
                ? findTopLevel(key.subject().localId())
                : Optional.empty();
        Optional<CommentRow> parent = replyIn(key.subject(), replyTo);
        Optional<String> answered = parent.filter(reply -> Stream.concat(
                                thread.stream(),
                                replyIn(key.subject(), reply.comment().replyTo()).stream())
                        .anyMatch(this::isWrittenByViewer))
                .map(reply -> reply.comment().author());
        Stream<String> commenters = Stream.concat(thread.stream(), parent.stream())
                .filter(row -> row.status() != CommentStatus.DELETED)
                .map(row -> row.comment().author())
                .filter(user -> !answered.equals(Optional.of(user)));
        return !isViewerPostAuthor()
                && Blocks.anyExists(
                        reader, Stream.concat(author().stream(), commenters).toList(), viewer);
    }

    private Optional<CommentRow> replyIn(Subject thread, String id) {
        return id.isEmpty() ? Optional.empty() : at(new RegisterKey(thread, id));
    }

    /** Covers the comments that were written before a block, or in a region that it had not reached. */
    private boolean isHiddenByBlock(CommentRow row) {
        if (blocks == null) {
            blocks = new Blocks(reader, author(), viewer);
        }
        return blocks.hides(row.comment().author());
    }

    /** Returns a top-level comment of this post, regardless of visibility. */
    Optional<CommentRow> findTopLevel(String id) {
        return at(new RegisterKey(Subject.comments(post), id));
    }

    private Optional<CommentRow> at(RegisterKey key) {
        return CommentRow.at(reader, key);
    }

    /** Returns a comment or reply under this post, regardless of visibility. */
    public Optional<CommentRow> find(String id) {
        return findTopLevel(id)
                .or(() -> new CommentIndex(reader.reads())
                        .replyKeys(post, id)
                        .filter(key -> findTopLevel(key.subject().localId()).isPresent())
                        .findFirst()
                        .flatMap(this::at));
    }

    /**
     * Like {@link #find}, but fails if the comment is missing.
     *
     * @param filter a row that fails this test is treated as missing, so that the response does not reveal it
     * @throws ServiceException 404 if it is missing, or 503 as for {@link #findConsistent}
     */
    CommentRow require(String id, Predicate<CommentRow> filter) {
        return findConsistent(id).filter(filter).orElseThrow(Discussion::notFound);
    }

    /**
     * Like {@link #find}, but provides read-your-writes.
     *
     * @throws ServiceException 503 if the viewer's session has the comment but it has not replicated here yet
     */
    Optional<CommentRow> findConsistent(String id) {
        Optional<CommentRow> row = find(id);
        Session.Tap own = session.tapOn(sessionKey(id));
        if (row.isEmpty() && own != null && own.liked()) {
            throw new ServiceException(ErrorCode.NOT_READABLE, "the comment has not replicated to this region yet");
        }
        return row;
    }

    static ServiceException notFound() {
        return new ServiceException(ErrorCode.NOT_FOUND, "no such comment under this post");
    }

    /**
     * Returns whether the viewer can see a row. Unless the viewer wrote it, a reply also needs its top-level comment to
     * be shown.
     */
    public boolean canSee(CommentRow row) {
        return isListed(row)
                && (!row.isReply()
                        || isWrittenByViewer(row)
                        || findTopLevel(row.threadId()).filter(this::isListed).isPresent());
    }

    /** Returns whether a row is not deleted and the viewer can see it. */
    public boolean canSeeUndeleted(CommentRow row) {
        return row.status() != CommentStatus.DELETED && canSee(row);
    }

    /** Returns whether the viewer could see a row if nobody had blocked anybody. No block may prevent a report. */
    public boolean canReport(CommentRow row) {
        return row.status().apparent() == CommentStatus.VISIBLE
                || (row.status() == CommentStatus.RESTRICTED && isViewerPostAuthor())
                || canSeeUndeleted(row);
    }

    /** Returns a comment's appeal, which is stored as a report by its own author (ADR 0068). */
    Optional<CommentReport> appealOf(CommentRow row) {
        return row.comment().author().isEmpty()
                ? Optional.empty()
                : CommentReport.in(reader.register(new RegisterKey(
                                row.subjectIn(Relation.REPORT), row.comment().author()))
                        .body());
    }

    /** Returns the state of a comment's appeal, or empty unless a moderator has hidden the comment. */
    Optional<AppealState> appealState(CommentRow row) {
        if (!row.comment().locked()) {
            return Optional.empty();
        }
        if (appealOf(row).isEmpty()) {
            return Optional.of(AppealState.AVAILABLE);
        }
        boolean isQueued = !reader.elementsAfter(row.subjectIn(Relation.REPORTED_TEXT), "", 1)
                .isEmpty();
        return Optional.of(isQueued ? AppealState.PENDING : AppealState.REJECTED);
    }

    /** Returns the state of an appeal as the comment's author sees it. A banned user is not offered one. */
    Optional<AppealState> offeredAppeal(CommentRow row) {
        return appealState(row)
                .filter(state -> state != AppealState.AVAILABLE
                        || !reader.ifAvailable(isViewerBanned::getAsBoolean).orElse(false));
    }

    /** Returns whether a row is listed for the viewer on a page of its own subject. */
    boolean isListed(CommentRow row) {
        Session.Tap own = session.taps().isEmpty() ? null : session.tapOn(sessionKey(row.id()));
        if (own != null && !own.liked() && row.status() != CommentStatus.DELETED) {
            return false;
        }
        return switch (row.status()) {
            case VISIBLE -> !isHiddenByBlock(row);
            case PENDING, FILTERED, BLOCKED -> isWrittenByViewer(row);
            case RESTRICTED -> isWrittenByViewer(row) || (isViewerPostAuthor() && !isHiddenByBlock(row));
            case DELETED -> !row.isReply() && policy().leavesMarkers() && count(row.subjectIn(Relation.REPLY)) > 0;
        };
    }

    /** Returns whether the viewer wrote a row. */
    boolean isWrittenByViewer(CommentRow row) {
        return row.comment().author().equals(viewer);
    }

    /**
     * Returns the next rows of a subject that the viewer can see.
     *
     * @param after the id of the previous page's last row, or "" for the first page
     * @param skipped matches the ids that an earlier page has shown
     */
    public Page page(Subject subject, boolean newestFirst, String after, int limit, Predicate<String> skipped) {
        List<CommentRow> rows = new ArrayList<>();
        String last = after;
        // Reading one row more than the limit reveals whether another page follows.
        int batchSize = limit + 1;
        for (int scanned = 0;
                scanned < SCANNED_ROWS_MAX;
                scanned += batchSize, batchSize = Math.min(ROWS_PER_READ_MAX, SCANNED_ROWS_MAX - scanned)) {
            List<PresentElement> read = newestFirst
                    ? reader.elementsBefore(subject, last, batchSize)
                    : reader.elementsAfter(subject, last, batchSize);
            for (PresentElement stored : read) {
                Optional<CommentRow> row = CommentRow.of(reader, subject, stored);
                if (row.isPresent() && !skipped.test(stored.element()) && isListed(row.get())) {
                    if (rows.size() == limit) {
                        // The cursor must not name a row that the viewer cannot see.
                        return new Page(
                                rows,
                                Optional.of(
                                        rows.isEmpty()
                                                ? after
                                                : rows.get(limit - 1).id()));
                    }
                    rows.add(row.get());
                }
                last = stored.element();
            }
            if (read.size() < batchSize) {
                return new Page(rows, Optional.empty());
            }
        }
        return new Page(rows, Optional.of(last));
    }

    /** Returns the viewer's like of a comment, including a tap that so far exists only in the session. */
    SessionOverlay ownLike(Subject likes) {
        LwwRegister own = viewer == null ? LwwRegister.NEVER : reader.register(new RegisterKey(likes, viewer));
        return SessionOverlay.of(own, session.tapOn(likes));
    }

    /** Returns the number of a comment's likes, or empty if the viewer hides counts. */
    Optional<Long> likeCount(Subject likes, SessionOverlay own) {
        long count = own.count(reader.counterEntries(likes));
        return hidesCounts() ? Optional.empty() : Optional.of(count);
    }

    /** Returns whether the viewer hides all counts, or may do so because the setting is unavailable. */
    boolean hidesCounts() {
        if (hidesCounts == null) {
            hidesCounts = reader.ifAvailable(() -> Visibility.hidesAllCounts(reader, viewer))
                    .orElse(true);
        }
        return hidesCounts;
    }

    /** Reads the viewer's settings for the response to a write, because no other cell can be read after the write. */
    void prepareResponse() {
        hidesCounts();
    }

    /** Like {@link #prepareResponse()}, and also reads the blocks that decide on the {@link #mention} of a row. */
    void prepareResponse(CommentRow row) {
        prepareResponse();
        var unused = mention(row);
    }
}
