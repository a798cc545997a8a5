package dev.likewise.crdt;

import dev.likewise.crdt.CountingRule.RegisterMutator;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * A comment and the operations on it. A comment is stored in one register, with its status as the register's kind and
 * all other fields in the body. The counting rule therefore yields an exact count of comments per status.
 *
 * <p>Concurrent changes are resolved by rank (ADR 0034):
 *
 * <pre>
 * deleted  wins over  the later verdict  wins over  edited or approved  wins over  added
 * </pre>
 *
 * <p>Text and status are always replaced together, and a verdict or an approval applies only to the
 * {@linkplain #version version} that it names. A merge can therefore never combine a decision with text that it was not
 * made for.
 *
 * @param author empty if the comment is deleted
 * @param text plain text of at most {@link #TEXT_BYTES_MAX} bytes of UTF-8; empty if the comment is deleted
 * @param replyTo the id of the reply in the same thread that this one responds to, or empty
 * @param editedMillis the time of the last edit, in milliseconds since the Unix epoch; 0 if never edited
 * @param locked whether a moderator has restricted or filtered the comment, so that it awaits neither the post's author
 *     nor a verdict
 * @param heldFor why the comment is pending; {@link HoldReason#NONE} for every other status
 * @param textKey an id that all copies of the text share, or empty. The writer computes it, because that needs Unicode
 *     tables, in which the versions of Java differ.
 */
public record Comment(
        CommentStatus status,
        String author,
        String text,
        String replyTo,
        long editedMillis,
        boolean locked,
        HoldReason heldFor,
        String textKey) {
    /** The maximum length of the text, in bytes of UTF-8. */
    public static final int TEXT_BYTES_MAX = 10_000;

    /** The placeholder for a deleted comment, under which its replies remain. */
    public static final Comment DELETED = new Comment(CommentStatus.DELETED, "", "", "", 0);

    private static final long ADDED = 1;
    private static final long EDITED = 2;

    /** The lowest bit of the flags in the body. The next three hold the {@link HoldReason}. */
    private static final long LOCKED = 1;

    /** Why a node has held a comment for review. The order of the constants is part of the disk and wire formats. */
    public enum HoldReason {
        /** The comment is not pending, or a moderator or an import has made it so. */
        NONE,
        /** Too many copies of its text were written within a short time. */
        REPEATED_TEXT,
        /** The site's filter service has held it. */
        FILTER,
        /** The site's filter service gave no verdict in time. */
        FILTER_UNAVAILABLE;

        private static final HoldReason[] ALL = values();

        @SuppressWarnings("EnumOrdinal") // the order is fixed
        private long toFlags() {
            return (long) ordinal() << 1;
        }

        /** A reason of a later version reads as none. */
        private static HoldReason in(long flags) {
            int ordinal = (int) (flags >> 1) & 7;
            return ordinal < ALL.length ? ALL[ordinal] : NONE;
        }
    }

    /** Determines who can see a comment. The order of the constants is part of the disk and wire formats. */
    public enum CommentStatus {
        /** Visible to everybody. */
        VISIBLE,
        /** Visible only to its author until a moderator decides. */
        PENDING,
        /** Visible only to its author, because hidden words, a filter or a moderator have excluded it. */
        FILTERED,
        /** Visible to its author and to the post's author, who may approve it unless it is locked. */
        RESTRICTED,
        /** Permanently invisible. */
        DELETED,
        /** Visible only to its author, to whom it is presented as {@link #VISIBLE} (ADR 0053). */
        BLOCKED;

        private static final CommentStatus[] ALL = values();

        /** Returns the register kind for this status. It is never 0, so every status change is an event. */
        @SuppressWarnings("EnumOrdinal") // the order is fixed
        public int kind() {
            return ordinal() + 1;
        }

        /** @throws IllegalArgumentException if no status has this kind */
        public static CommentStatus ofKind(int kind) {
            if (kind < 1 || kind > ALL.length) {
                throw new IllegalArgumentException("status: " + kind + " (expected: 1 to " + ALL.length + ")");
            }
            return ALL[kind - 1];
        }

        /** Whether a verdict with this status {@linkplain Comment#locked locks} the comment by default. */
        public boolean canBeLocked() {
            return this == RESTRICTED || this == FILTERED;
        }

        /** Returns the status that the comment's author sees. */
        public CommentStatus apparent() {
            return this == BLOCKED ? VISIBLE : this;
        }

        /** Returns the name used in the API. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @throws IllegalArgumentException if the text is too long, or a locked comment has a status that cannot be locked */
    public Comment {
        check(text);
        if (locked && !status.canBeLocked()) {
            throw new IllegalArgumentException("locked: only a restricted or filtered comment can be locked");
        }
        if (!textKey.isEmpty()) {
            Ids.check("text key", textKey);
        }
        heldFor = status == CommentStatus.PENDING ? heldFor : HoldReason.NONE;
    }

    /** Creates a comment without a hold reason or a text key. */
    public Comment(
            CommentStatus status, String author, String text, String replyTo, long editedMillis, boolean locked) {
        this(status, author, text, replyTo, editedMillis, locked, HoldReason.NONE, "");
    }

    /** Creates an unlocked comment. */
    public Comment(CommentStatus status, String author, String text, String replyTo, long editedMillis) {
        this(status, author, text, replyTo, editedMillis, false);
    }

    /** Rejects oversized text on the caller's thread, because an exception inside a step would stop the replica. */
    private static void check(String text) {
        int bytes = Ids.utf8(text).length;
        if (bytes > TEXT_BYTES_MAX) {
            throw new IllegalArgumentException("text: " + bytes + " bytes (expected: up to " + TEXT_BYTES_MAX + ")");
        }
    }

    /** Creates a comment that has never been edited and responds to no reply. */
    public Comment(CommentStatus status, String author, String text) {
        this(status, author, text, "", 0);
    }

    /**
     * Decodes the comment in a register, or returns empty if the register is absent.
     *
     * @throws IllegalArgumentException if the register does not contain a comment
     */
    public static Optional<Comment> in(LwwRegister register) {
        if (!register.present()) {
            return Optional.empty();
        }
        return Optional.of(of(register.kind(), register.body()));
    }

    /**
     * Decodes a comment from the kind and the body of a present register.
     *
     * @throws IllegalArgumentException if they do not encode a comment
     */
    public static Comment of(int kind, Body body) {
        CommentStatus status = CommentStatus.ofKind(kind);
        if (status == CommentStatus.DELETED) {
            return DELETED;
        }
        Canonical.Input in = new Canonical.Input(body.bytes());
        String author = in.text();
        String text = in.text();
        String replyTo = in.text();
        long edited = in.varint();
        // Empty fields at the end are omitted, and a later version may add more.
        long flags = in.hasMore() ? in.varint() : 0;
        String textKey = in.hasMore() ? in.text() : "";
        return new Comment(status, author, text, replyTo, edited, (flags & LOCKED) != 0, HoldReason.in(flags), textKey);
    }

    /** Whether the comment is in the moderation queue even if nobody has reported it. */
    public boolean awaitsVerdict() {
        return status == CommentStatus.PENDING || (status == CommentStatus.FILTERED && !locked);
    }

    /** Identifies the current text; see {@link #versionOf}. */
    public String version() {
        return versionOf(text);
    }

    /**
     * Returns the first 128 bits of the text's SHA-256, as 32 hexadecimal digits. Unlike an edit counter, a hash cannot
     * refer to different text in different regions. A shorter hash would let an author prepare a collision.
     */
    public static String versionOf(String text) {
        return Ids.hash(text);
    }

    /**
     * Adds this comment unless the key already has a register, which makes retries idempotent.
     *
     * @param createdAt the time encoded in the comment's id
     */
    public RegisterMutator add(HybridTimestamp createdAt) {
        return (old, stamp) -> old.isNever()
                ? Optional.of(CountingRule.tap(
                        old, 1, status.kind(), body(ADDED), HybridTimestamp.min(createdAt, stamp.time()), stamp))
                : Optional.empty();
    }

    /**
     * Replaces the text of a comment by the same author with this one's. A visible comment also gets this one's status,
     * so an edit never makes a comment visible.
     */
    public RegisterMutator edit() {
        return (old, stamp) -> undeleted(old)
                .filter(current -> current.author.equals(author))
                .map(current -> {
                    Comment decisive =
                            current.status.apparent() == CommentStatus.VISIBLE && status != CommentStatus.VISIBLE
                                    ? this
                                    : current;
                    // Reports identify an edit by this time, so it must change with every edit.
                    long edited =
                            Math.max(current.editedMillis + 1, stamp.time().millis());
                    return new Comment(
                                    decisive.status,
                                    author,
                                    text,
                                    current.replyTo,
                                    edited,
                                    current.locked,
                                    decisive.heldFor,
                                    textKey)
                            .replace(old, userRank(old), stamp);
                });
    }

    /** Applies a moderator's verdict, which locks the comment if its status {@link CommentStatus#canBeLocked}. */
    public static RegisterMutator moderate(CommentStatus status, String version) {
        return moderate(status, true, version);
    }

    /**
     * Applies a moderator's verdict, unless the comment is deleted or has a different version.
     *
     * @param lock false to let the post's author approve a restricted comment, or to keep a filtered one in the queue
     */
    public static RegisterMutator moderate(CommentStatus status, boolean lock, String version) {
        boolean locked = lock && status.canBeLocked();
        return (old, stamp) -> undeleted(old)
                .filter(current -> current.version().equals(version))
                .map(held -> held.with(status, locked).replace(old, verdictRank(old, stamp), stamp));
    }

    /** Approves a restricted comment for the post's author, unless it is locked or has a different version. */
    public static RegisterMutator approve(String version) {
        return (old, stamp) -> undeleted(old)
                .filter(current -> current.status == CommentStatus.RESTRICTED && !current.locked)
                .filter(held -> held.version().equals(version))
                .map(held -> held.with(CommentStatus.VISIBLE, false).replace(old, userRank(old), stamp));
    }

    /**
     * Gives a pending comment an unlocked status, for a filter service that decides late. It ranks as an approval, so it
     * never overrules a moderator, in any region.
     */
    public static RegisterMutator release(CommentStatus status, String version) {
        return (old, stamp) -> undeleted(old)
                .filter(current -> current.status == CommentStatus.PENDING)
                .filter(held -> held.version().equals(version))
                .map(held -> held.with(status, false).replace(old, userRank(old), stamp));
    }

    /** Deletes a comment regardless of its author and version. */
    public static RegisterMutator delete() {
        return (old, stamp) -> undeleted(old).map(current -> DELETED.replace(old, Body.FINAL, stamp));
    }

    /** Like {@link #in}, but also empty for a deleted comment, and for a corrupt one because a step must not throw. */
    public static Optional<Comment> undeleted(LwwRegister register) {
        try {
            return in(register).filter(current -> current.status != CommentStatus.DELETED);
        } catch (IllegalArgumentException corrupt) {
            return Optional.empty();
        }
    }

    /** Returns the time encoded in a version 7 UUID, or {@link HybridTimestamp#ZERO} if the id is not a UUID. */
    public static HybridTimestamp timeIn(String id) {
        try {
            return HybridTimestamp.ofMicros((UUID.fromString(id).getMostSignificantBits() >>> 16) * 1_000);
        } catch (IllegalArgumentException | ArithmeticException noId) {
            return HybridTimestamp.ZERO;
        }
    }

    /**
     * Returns when this comment's text was written or approved. A client chooses the time in the id, so that is used only once a
     * verdict has replaced the register's timestamp.
     */
    HybridTimestamp writtenAt(String id, LwwRegister register) {
        if (register.body().rank() <= EDITED) {
            return register.stamp().time();
        }
        return editedMillis > 0
                ? HybridTimestamp.ofMicros(Math.min(editedMillis, HybridTimestamp.MAX_MICROS / 1_000) * 1_000)
                : timeIn(id);
    }

    /** A verdict is ranked by its time, so the later of two verdicts wins regardless of subsequent edits. */
    private static long verdictRank(LwwRegister old, Stamp stamp) {
        return Math.min(Body.FINAL - 1, Math.max(userRank(old) + 1, stamp.time().packed()));
    }

    /** Edits and approvals keep the rank of the last verdict, so they lose to every later verdict. */
    private static long userRank(LwwRegister old) {
        return Math.max(EDITED, old.body().rank());
    }

    /** Returns this comment as pending, for a reason. */
    public Comment held(HoldReason reason) {
        return new Comment(CommentStatus.PENDING, author, text, replyTo, editedMillis, false, reason, textKey);
    }

    /** Returns this comment as a response to another reply of its thread. */
    public Comment inReplyTo(String reply) {
        return new Comment(status, author, text, reply, editedMillis, locked, heldFor, textKey);
    }

    /** Compares everything but the {@link #textKey}, which two versions may compute differently for the same text. */
    public boolean equalsIgnoringTextKey(Comment other) {
        return other.equals(new Comment(status, author, text, replyTo, editedMillis, locked, heldFor, other.textKey));
    }

    private Comment with(CommentStatus otherStatus, boolean otherLocked) {
        return new Comment(otherStatus, author, text, replyTo, editedMillis, otherLocked, heldFor, textKey);
    }

    private LwwRegister replace(LwwRegister old, long rank, Stamp stamp) {
        return CountingRule.tap(old, 1, status.kind(), body(rank), old.since(), stamp);
    }

    /** Encodes this comment as a register body. A deleted comment always has the highest rank. */
    public Body body(long rank) {
        if (status == CommentStatus.DELETED) {
            return Body.ERASED;
        }
        Canonical.Output out = new Canonical.Output();
        out.text(author);
        out.text(text);
        out.text(replyTo);
        out.varint(editedMillis);
        long flags = (locked ? LOCKED : 0) | heldFor.toFlags();
        if (flags != 0 || !textKey.isEmpty()) {
            out.varint(flags);
        }
        if (!textKey.isEmpty()) {
            out.text(textKey);
        }
        return Body.of(rank, out.toBytes());
    }

    /** Omits the author and the text, because this string may be logged. */
    @Override
    public String toString() {
        return "a " + status.label() + " comment";
    }
}
