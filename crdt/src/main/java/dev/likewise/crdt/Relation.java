package dev.likewise.crdt;

import static dev.likewise.crdt.Relation.Access.AUTHORIZED;
import static dev.likewise.crdt.Relation.Access.END_USER;
import static dev.likewise.crdt.Relation.Access.INTERNAL;
import static dev.likewise.crdt.Relation.ErasureRule.BY_KEY;
import static dev.likewise.crdt.Relation.ErasureRule.DERIVED;
import static dev.likewise.crdt.Relation.ErasureRule.RETAINED;
import static dev.likewise.crdt.Relation.ErasureRule.WITH_TEXT;
import static dev.likewise.crdt.Relation.IdType.COMMENT_ID;
import static dev.likewise.crdt.Relation.IdType.OPAQUE;
import static dev.likewise.crdt.Relation.IdType.POST;
import static dev.likewise.crdt.Relation.IdType.POST_AND_COMMENT;
import static dev.likewise.crdt.Relation.IdType.SINGLETON;
import static dev.likewise.crdt.Relation.IdType.USER;
import static dev.likewise.crdt.Relation.Payload.BODY;
import static dev.likewise.crdt.Relation.Payload.KIND;
import static dev.likewise.crdt.Relation.Payload.NONE;
import static dev.likewise.crdt.Relation.Payload.STAMP;
import static dev.likewise.crdt.Relation.Placement.BY_ELEMENT;
import static dev.likewise.crdt.Relation.Placement.BY_SUBJECT;
import static dev.likewise.crdt.Relation.Placement.EVERY_CELL;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.regex.Pattern;

/**
 * The schema of the data: one row for each kind of (subject, element) pair, such as "post is liked by user".
 *
 * <p>Replication merges and counts all relations alike. Cell placement, admission, erasure, export, import, audit and
 * recovery read what differs from the columns here, none of which has a default. Choices that cannot lose data, such as
 * which counts are pushed live, belong to the features. To add a relation, add a row; {@code RelationSchemaTest} takes
 * every row through export, import, audit, erasure and recovery.
 *
 * <p>Operators add {@linkplain #named named relations}, such as follows, without a row. These share two ids, and their
 * name is part of each key, so data can be read without knowing any declarations (ADR 0051).
 *
 * <p>There is one instance for each id and name, so instances are compared with {@code ==}. Immutable.
 */
public final class Relation implements Comparable<Relation> {
    /** The largest id; the smallest is 1. The id is the first byte of each key on disk. */
    public static final int MAX = 255;

    /** The element that holds a post's base count. Unicode reserves U+10FFFF for internal use, and it sorts last. */
    public static final String UNKNOWN_LIKERS = "\uDBFF\uDFFF";

    /** The prefix of all visitor ids, which makes them adjacent in the store so that lists can skip them (ADR 0029). */
    public static final String VISITOR_PREFIX = "~visitor:";

    /** The only id of the type {@link IdType#SINGLETON}. */
    public static final String FLAG = "yes";

    /** The syntax of a {@link #name}. */
    public static final Pattern NAME = Pattern.compile("[a-z]{1,32}");

    /** Precedes the name in the {@link #recordType} of a named relation. */
    public static final String NAMED_RECORD_PREFIX = "relation:";

    /** The id of all named relations whose subjects are posts. */
    public static final int NAMED_OF_POSTS = 18;

    /** The id of all named relations whose subjects are users. */
    public static final int NAMED_OF_USERS = 19;

    /** By {@link #toString}. The references are weak because names also come from requests. */
    private static final Map<String, WeakReference<Relation>> NAMED = new WeakHashMap<>();

    private static final String NOT_EXPORTED = "";
    private static final Relation[] BY_ID = new Relation[MAX + 1];

    // The columns: id, subject, element, payload, placement, access, erasure, record type in exports, label.

    /** The user likes the post. The register's kind is the reaction. */
    public static final Relation LIKE = row(1, POST, USER, KIND, BY_ELEMENT, END_USER, BY_KEY, "like", "likes");

    /** The user wrote the post. If a post has several authors, the newest register wins. */
    public static final Relation AUTHOR =
            row(2, POST, USER, STAMP, BY_SUBJECT, AUTHORIZED, BY_KEY, "author", "authors");

    /** The post's author hides its count. */
    public static final Relation HIDES_COUNT =
            row(3, POST, SINGLETON, STAMP, BY_SUBJECT, AUTHORIZED, BY_KEY, "hide_count", "hidden count");

    /** The user has chosen to see no counts. */
    public static final Relation HIDES_COUNTS =
            row(4, USER, SINGLETON, STAMP, BY_SUBJECT, AUTHORIZED, BY_KEY, "hide_counts", "hidden counts");

    /** An open erasure request, or the proof of a completed one (ADR 0028). */
    public static final Relation ERASURE =
            row(5, OPAQUE, OPAQUE, STAMP, EVERY_CELL, INTERNAL, RETAINED, "erased", "erasures");

    /** Has no registers. Its counters keep the last values of purged counters, under a hash of their subject. */
    public static final Relation PURGED_ENTRY =
            row(6, OPAQUE, OPAQUE, NONE, EVERY_CELL, INTERNAL, RETAINED, NOT_EXPORTED, "purged entries");

    /** The account with this hash has adopted the visitor. The oldest register wins. */
    public static final Relation ADOPTED_BY =
            row(7, USER, OPAQUE, STAMP, BY_SUBJECT, INTERNAL, BY_KEY, "adopted", "adoptions");

    /** A {@link Comment} under the post. */
    public static final Relation COMMENT =
            row(8, POST, COMMENT_ID, BODY, BY_SUBJECT, END_USER, BY_KEY, "comment", "comments");

    /** A {@link Comment} under another comment. */
    public static final Relation REPLY =
            row(9, POST_AND_COMMENT, COMMENT_ID, BODY, BY_SUBJECT, END_USER, BY_KEY, "comment", "replies");

    /** The user wrote a text that is stored for the comment: the comment itself, or a {@link ReportedText}. */
    public static final Relation WROTE =
            row(10, COMMENT_ID, USER, NONE, EVERY_CELL, INTERNAL, DERIVED, NOT_EXPORTED, "texts by author");

    /** The comment is shown at the top of the first page, for as long as it is visible. */
    public static final Relation PINNED =
            row(11, POST, COMMENT_ID, NONE, BY_SUBJECT, AUTHORIZED, WITH_TEXT, "pin", "pins");

    /** The body holds the post's settings for comments. */
    public static final Relation COMMENT_SETTINGS =
            row(12, POST, SINGLETON, BODY, BY_SUBJECT, AUTHORIZED, BY_KEY, "comment_settings", "comment settings");

    /** The body holds the words that an author hides under their posts. */
    public static final Relation HIDDEN_WORDS =
            row(13, USER, SINGLETON, BODY, BY_SUBJECT, AUTHORIZED, BY_KEY, "hidden_words", "hidden words");

    /** The element is hidden from the subject, and from everybody under the subject's posts (ADR 0053). */
    public static final Relation BLOCKS = row(14, USER, USER, NONE, BY_SUBJECT, AUTHORIZED, BY_KEY, "block", "blocks");

    /** The element's comments on the subject's posts need approval. */
    public static final Relation RESTRICTS =
            row(15, USER, USER, NONE, BY_SUBJECT, AUTHORIZED, BY_KEY, "restrict", "restrictions");

    /** The user has reported the comment. The body is a {@link CommentReport}. */
    public static final Relation REPORT =
            row(16, POST_AND_COMMENT, USER, BODY, BY_SUBJECT, AUTHORIZED, WITH_TEXT, "report", "reports");

    /** The comment is in the moderation queue, because it awaits a verdict or has a {@link ReportedText}. */
    public static final Relation QUEUE =
            row(17, COMMENT_ID, SINGLETON, NONE, EVERY_CELL, INTERNAL, DERIVED, NOT_EXPORTED, "queue entries");

    /**
     * The body is an unranked sketch of some of the post's viewers, who are the union of all present sketches
     * (ADR 0036).
     *
     * <p>A replica overwrites the sketch that bears its own name, so nobody else may write under that name. An import
     * must use {@link RegisterKey#importedSketch} and omit tombstones.
     */
    public static final Relation VIEWERS =
            row(20, POST, OPAQUE, BODY, EVERY_CELL, INTERNAL, BY_KEY, "viewers", "sketches of viewers");

    /** The body is a {@link ReportedText}, and the element is the version of that text. */
    public static final Relation REPORTED_TEXT = row(
            22, POST_AND_COMMENT, OPAQUE, BODY, BY_SUBJECT, AUTHORIZED, WITH_TEXT, "reported_text", "reported texts");

    /** The user likes the comment or reply. */
    public static final Relation COMMENT_LIKE =
            row(23, POST_AND_COMMENT, USER, KIND, BY_SUBJECT, END_USER, BY_KEY, "comment_like", "comment likes");

    /** The user may write nothing that others can see. The body holds the end of the ban, if it has one. */
    public static final Relation BAN = row(24, USER, SINGLETON, BODY, BY_SUBJECT, AUTHORIZED, BY_KEY, "ban", "bans");

    /** The comment is not deleted. Its entry is dated by when its text was written. */
    public static final Relation RECENT =
            row(25, COMMENT_ID, SINGLETON, NONE, EVERY_CELL, INTERNAL, DERIVED, NOT_EXPORTED, "recent comments");

    /** The comment is not deleted, and the element is its {@link Comment#textKey}. */
    public static final Relation COPY =
            row(26, COMMENT_ID, OPAQUE, NONE, EVERY_CELL, INTERNAL, DERIVED, NOT_EXPORTED, "comments by text");

    /** Has only a counter, of the comments and replies that everybody sees under the post. Each node computes it. */
    public static final Relation DISCUSSION =
            row(27, POST, OPAQUE, NONE, BY_SUBJECT, INTERNAL, DERIVED, NOT_EXPORTED, "comments and replies");

    private static final List<Relation> KNOWN =
            Arrays.stream(BY_ID).filter(Objects::nonNull).toList();

    static {
        // A newer version may send relations that this one does not know. They are stored and relayed unchanged.
        for (int id = 1; id <= MAX; id++) {
            if (BY_ID[id] == null) {
                row(id, OPAQUE, OPAQUE, BODY, BY_SUBJECT, INTERNAL, RETAINED, NOT_EXPORTED, "relation " + id);
            }
        }
    }

    /** What the id of a subject or an element refers to. */
    public enum IdType {
        POST,
        /** An account or a visitor. */
        USER,
        /** A comment or a reply. */
        COMMENT_ID,
        /** Only for a subject; see {@link Subject#ofComment}. */
        POST_AND_COMMENT,
        /** Always {@link #FLAG}. */
        SINGLETON,
        /** A hash or an internal name. */
        OPAQUE;

        private boolean isErasable() {
            return this != SINGLETON && this != OPAQUE;
        }
    }

    /** What a present register holds besides its creation time, and therefore what an export must preserve. */
    public enum Payload {
        /** Nothing. An export is dated by the register's creation, which orders lists. */
        NONE,
        /** A kind, such as the reaction of a like. An export is dated as for {@link #NONE}. */
        KIND,
        /** The time of its last change, which decides conflicts. An export is dated by that change. */
        STAMP,
        /** A {@link Body}, and for a comment also its status as the kind. An export is dated as for {@link #STAMP}. */
        BODY
    }

    /** Which cell stores a register (ADR 0037). */
    public enum Placement {
        /** The cell of the element, which is a user, so each cell has a part of the subject. A base count is in its post's cell. */
        BY_ELEMENT,
        /** The cell of the user or post that {@linkplain Subject#ownerId owns} the subject. */
        BY_SUBJECT,
        /** Each cell has its own registers. */
        EVERY_CELL
    }

    /** Who may write a register through the public API. */
    public enum Access {
        /** Any end user, subject to the limits on new posts and to the filter hook. */
        END_USER,
        /** A caller whose permission the route has checked. */
        AUTHORIZED,
        /** Nobody; the node writes it itself. */
        INTERNAL
    }

    /** When an erasure removes a register (ADR 0028). */
    public enum ErasureRule {
        /** With the user or post that its key names. A comment is also deleted with its author. */
        BY_KEY,
        /** As {@link #BY_KEY}, and also when an erasure finds a text of the comment that its key names. */
        WITH_TEXT,
        /** The relation has no registers. Each {@link DerivedEntry} disappears with the register that implies it. */
        DERIVED,
        /** Never, because it is cluster metadata. Its key must not name a user, post or comment. */
        RETAINED
    }

    private final int id;
    private final String name;
    private final String idAndName;
    private final IdType subject;
    private final IdType element;
    private final Payload payload;
    private final Placement placement;
    private final Access access;
    private final ErasureRule erasure;
    private final String recordType;
    private final String label;

    private Relation(
            int id,
            String name,
            IdType subject,
            IdType element,
            Payload payload,
            Placement placement,
            Access access,
            ErasureRule erasure,
            String recordType,
            String label) {
        this.id = id;
        this.name = name;
        this.idAndName = name.isEmpty() ? Integer.toString(id) : id + ":" + name;
        this.subject = subject;
        this.element = element;
        this.payload = payload;
        this.placement = placement;
        this.access = access;
        this.erasure = erasure;
        this.recordType = recordType;
        this.label = label;
    }

    private static Relation row(
            int id,
            IdType subject,
            IdType element,
            Payload payload,
            Placement placement,
            Access access,
            ErasureRule erasure,
            String recordType,
            String label) {
        if (BY_ID[id] != null) {
            throw new IllegalStateException("two relations have the id " + id);
        }
        if (erasure == RETAINED && (subject.isErasable() || element.isErasable())) {
            throw new IllegalStateException("relation " + id + " names a user, post or comment, but is never erased");
        }
        BY_ID[id] = new Relation(id, "", subject, element, payload, placement, access, erasure, recordType, label);
        return BY_ID[id];
    }

    /**
     * Returns the relation with an id, which this version need not know.
     *
     * @throws IllegalArgumentException if the id is not between 1 and {@link #MAX}
     */
    public static Relation of(int id) {
        if (id < 1 || id > MAX) {
            throw new IllegalArgumentException("relation: " + id + " (expected: 1 to " + MAX + ")");
        }
        return BY_ID[id];
    }

    /**
     * Returns the relation with an {@link #id} and a {@link #name}.
     *
     * @throws IllegalArgumentException if either is invalid, or if relations with this id have no name
     */
    public static Relation of(int id, String name) {
        if (name.isEmpty()) {
            return of(id);
        }
        if (!hasNames(id)) {
            throw new IllegalArgumentException("relation: " + id + " with a name (expected: no name)");
        }
        return named(name, id == NAMED_OF_POSTS ? POST : USER);
    }

    /**
     * Returns a named relation, whose elements are the users who act on a target, for example by following it.
     *
     * @param target the type of its subjects: {@link IdType#POST} or {@link IdType#USER}
     * @throws IllegalArgumentException if the name does not match {@link #NAME}, or the target has another type
     */
    public static Relation named(String name, IdType target) {
        int id = switch (target) {
            case POST -> NAMED_OF_POSTS;
            case USER -> NAMED_OF_USERS;
            default -> throw new IllegalArgumentException("target: " + target + " (expected: a post or a user)");
        };
        String key = id + ":" + name;
        synchronized (NAMED) {
            WeakReference<Relation> known = NAMED.get(key);
            Relation relation = known == null ? null : known.get();
            if (relation == null) {
                if (!NAME.matcher(name).matches()) {
                    throw new IllegalArgumentException("relation: not a name (expected: 1 to 32 of the letters a-z)");
                }
                relation = new Relation(
                        id, name, target, USER, NONE, BY_ELEMENT, END_USER, BY_KEY, NAMED_RECORD_PREFIX + name, name);
                // A put alone would keep the key of a collected instance, and the new entry would disappear with it.
                NAMED.remove(key);
                NAMED.put(relation.idAndName, new WeakReference<>(relation));
            }
            return relation;
        }
    }

    /** Whether several relations share this id, so that an encoding must include the {@link #name}. */
    public static boolean hasNames(int id) {
        return id == NAMED_OF_POSTS || id == NAMED_OF_USERS;
    }

    /** Returns the built-in relations, ordered by id. */
    public static List<Relation> all() {
        return KNOWN;
    }

    /**
     * Whether it does no harm to restore a register that was removed, whereas losing one does. An erasure needs its
     * request, and a sketch may be the only copy of those that were folded into it.
     */
    public boolean isSafeToRevive() {
        return this == ERASURE || this == VIEWERS;
    }

    /** The number that represents this relation on disk and on the wire. */
    public int id() {
        return id;
    }

    /** The name of a {@linkplain #named named relation}; empty for all others. */
    public String name() {
        return name;
    }

    /** Whether {@link #named} returns this relation. */
    public boolean isNamed() {
        return !name.isEmpty();
    }

    public IdType subject() {
        return subject;
    }

    public IdType element() {
        return element;
    }

    public Payload payload() {
        return payload;
    }

    public Placement placement() {
        return placement;
    }

    public Access access() {
        return access;
    }

    public ErasureRule erasure() {
        return erasure;
    }

    /** The name of its records in an export; empty if the relation is unknown or {@link #isClusterLocal}. */
    public Optional<String> recordType() {
        return recordType.isEmpty() ? Optional.empty() : Optional.of(recordType);
    }

    /** Whether it is the cluster's own state, which exports, the change feed and the recovery of writes omit. */
    public boolean isClusterLocal() {
        return recordType.isEmpty() && KNOWN.contains(this);
    }

    /** What its counters count, for audit reports. */
    public String label() {
        return label;
    }

    /** Whether each subject has a single register, whose element is {@link #FLAG}. */
    public boolean isFlag() {
        return element == SINGLETON;
    }

    /**
     * Whether the registers record a user's own choice, and so move to the account that adopts a visitor. The user is
     * the subject of a {@linkplain #isFlag flag}, and otherwise the element.
     */
    public boolean isAdoptable() {
        return isFlag() ? subject == USER : element == USER && access == END_USER;
    }

    /** Whether the registers are likes, of a post or of a comment. */
    public boolean isLike() {
        return this == LIKE || this == COMMENT_LIKE;
    }

    /** Whether each subject is a user's own list or setting, which lies in that user's cell. */
    public boolean isOfUser() {
        return subject == USER && placement == BY_SUBJECT;
    }

    /** Whether each key names a post and one of its comments. */
    public boolean isAboutComments() {
        return subject == POST_AND_COMMENT || element == COMMENT_ID;
    }

    /** Whether the registers are {@linkplain Comment comments}. */
    public boolean holdsComments() {
        return this == COMMENT || this == REPLY;
    }

    @Override
    public int compareTo(Relation other) {
        return id != other.id ? Integer.compare(id, other.id) : name.compareTo(other.name);
    }

    /** Unlike the identity hash, this one is the same in every run, which keeps the simulator deterministic. */
    @Override
    public int hashCode() {
        return id + (name.hashCode() << Byte.SIZE);
    }

    @Override
    public String toString() {
        return idAndName;
    }
}
