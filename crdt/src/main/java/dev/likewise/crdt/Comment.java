package dev.likewise.crdt;

import dev.likewise.crdt.CountingRule.Change;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * A comment, and the ways to change one. A comment is one register: its status is the register's kind, and all
 * else is the body. So the counting rule counts the comments of each status exactly.
 *
 * <p>The ranks decide between changes that did not know of each other (ADR 0034):
 *
 * <pre>
 * deleted  wins over  the later verdict  wins over  edited or approved  wins over  added
 * </pre>
 *
 * <p>Text and status are always replaced together, and a verdict or an approval applies only to the {@linkplain
 * #version version} that it names. No merge can therefore combine a decision with a text that it was not made for.
 *
 * @param author empty if the comment is deleted
 * @param text plain text of at most {@link #TEXT_BYTES_MAX} bytes of UTF-8; empty if the comment is deleted
 * @param mention the author of the reply that this comment answers; else empty
 * @param editedMillis when the text was last changed, in milliseconds since 1970; 0 if never
 * @param locked whether a moderator has restricted the comment, so that the post's author cannot approve it
 */
public record Comment(Status status, String author, String text, String mention, long editedMillis, boolean locked) {
    /** The longest text, in bytes of UTF-8. */
    public static final int TEXT_BYTES_MAX = 10_000;

    /** All that remains of a deleted comment. It keeps the place of its replies. */
    public static final Comment DELETED = new Comment(Status.DELETED, "", "", "", 0);

    private static final long ADDED = 1;
    private static final long EDITED = 2;
    private static final int VERSION_BYTES = 16;

    /** A bit in the flags that end the body. The flags are omitted if none is set. */
    private static final long LOCKED = 1;

    /** Who sees a comment. The order is part of the formats. */
    public enum Status {
        /** Everybody. */
        VISIBLE,
        /** Its author, until a moderator decides. */
        PENDING,
        /** Its author. Hidden words, a filter or a moderator have taken it out. */
        FILTERED,
        /** Its author and the post's author, who may approve it unless it is locked. */
        RESTRICTED,
        /** Nobody, for ever. */
        DELETED;

        private static final Status[] ALL = values();

        /** The kind of a register with this status. It is never 0, so each change of a status is an event. */
        @SuppressWarnings("EnumOrdinal") // the order is fixed
        public int kind() {
            return ordinal() + 1;
        }

        /** @throws IllegalArgumentException if no status has this kind */
        public static Status ofKind(int kind) {
            if (kind < 1 || kind > ALL.length) {
                throw new IllegalArgumentException("status: " + kind + " (expected: 1 to " + ALL.length + ")");
            }
            return ALL[kind - 1];
        }

        /** The name in the API. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** @throws IllegalArgumentException if the text is too long, or the comment is locked but not restricted */
    public Comment {
        check(text);
        if (locked && status != Status.RESTRICTED) {
            throw new IllegalArgumentException("locked: only a restricted comment can be locked");
        }
    }

    /** A comment that is not locked. */
    public Comment(Status status, String author, String text, String mention, long editedMillis) {
        this(status, author, text, mention, editedMillis, false);
    }

    /** Refuses a long text on the caller's thread. In a step, the error would stop the replica. */
    private static void check(String text) {
        int bytes = Ids.utf8(text).length;
        if (bytes > TEXT_BYTES_MAX) {
            throw new IllegalArgumentException("text: " + bytes + " bytes (expected: up to " + TEXT_BYTES_MAX + ")");
        }
    }

    /** A comment that was never edited, and mentions nobody. */
    public Comment(Status status, String author, String text) {
        this(status, author, text, "", 0);
    }

    /**
     * The comment in a register; empty if the register is absent.
     *
     * @throws IllegalArgumentException if the register holds something else
     */
    public static Optional<Comment> in(Register register) {
        if (!register.present()) {
            return Optional.empty();
        }
        return Optional.of(of(register.kind(), register.body()));
    }

    /**
     * The comment in the kind and the body of a present register.
     *
     * @throws IllegalArgumentException if they hold something else
     */
    public static Comment of(int kind, Body body) {
        Status status = Status.ofKind(kind);
        if (status == Status.DELETED) {
            return DELETED;
        }
        Canonical.Input in = new Canonical.Input(body.bytes());
        // A later version may add fields at the end.
        return new Comment(
                status, in.text(), in.text(), in.text(), in.unsigned(), in.hasMore() && (in.unsigned() & LOCKED) != 0);
    }

    /** Identifies the current text; see {@link #versionOf}. */
    public String version() {
        return versionOf(text);
    }

    /**
     * Identifies a text by the first 128 bits of its SHA-256, as 32 hexadecimal digits. Unlike a counter of edits, this
     * cannot name different texts in different regions. A shorter hash would let an author prepare two texts that
     * collide.
     */
    public static String versionOf(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(Ids.utf8(text)), 0, VERSION_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime provides SHA-256", e);
        }
    }

    /**
     * Adds this comment, unless the key has a register. So a retry changes nothing.
     *
     * @param made the time in the comment's id
     */
    public Change add(HybridTimestamp made) {
        return (old, stamp) -> old.isNever()
                ? Optional.of(CountingRule.tap(
                        old, 1, status.kind(), body(ADDED), HybridTimestamp.min(made, stamp.time()), stamp))
                : Optional.empty();
    }

    /**
     * Replaces the text of an author's comment. An edit never makes a comment visible.
     *
     * @param earned the status that a new comment with this text would get
     */
    public static Change edit(String author, String text, Status earned) {
        check(text);
        return (old, stamp) -> living(old)
                .filter(held -> held.author.equals(author))
                .map(held -> {
                    Status status = held.status == Status.VISIBLE ? earned : held.status;
                    // Reports tell edits apart by this time, so it must change with every edit.
                    long edited = Math.max(held.editedMillis + 1, stamp.time().millis());
                    return new Comment(status, author, text, held.mention, edited, held.locked)
                            .replace(old, userRank(old), stamp);
                });
    }

    /**
     * A moderator's verdict. It changes nothing if the comment is deleted or has another version. A comment that it
     * restricts is locked.
     */
    public static Change judge(Status status, String version) {
        return verdict(status, status == Status.RESTRICTED, version);
    }

    /** As {@link #judge} with {@link Status#RESTRICTED}, but leaves the approval to the post's author. */
    public static Change referToAuthor(String version) {
        return verdict(Status.RESTRICTED, false, version);
    }

    private static Change verdict(Status status, boolean locked, String version) {
        return (old, stamp) -> living(old)
                .filter(held -> held.version().equals(version))
                .map(held -> held.with(status, locked).replace(old, verdictRank(old, stamp), stamp));
    }

    /** The post's author makes a restricted comment visible, unless it is locked or has another version. */
    public static Change approve(String version) {
        return (old, stamp) -> living(old)
                .filter(held -> held.status == Status.RESTRICTED && !held.locked)
                .filter(held -> held.version().equals(version))
                .map(held -> held.with(Status.VISIBLE, false).replace(old, userRank(old), stamp));
    }

    /** Deletes a comment, whatever its author and version. */
    public static Change delete() {
        return (old, stamp) -> living(old).map(held -> DELETED.replace(old, Body.FINAL, stamp));
    }

    /** Deletes a comment, if this user has written it. */
    public static Change delete(String author) {
        return (old, stamp) ->
                living(old).filter(held -> held.author.equals(author)).flatMap(held -> delete().apply(old, stamp));
    }

    /** Takes a forgotten user out of a reply's mention. The rank stays, so no verdict is lost. */
    public static Change unmention(String user) {
        return (old, stamp) -> living(old)
                .filter(held -> held.mention.equals(user))
                .map(held -> held.withoutMention().replace(old, old.body().rank(), stamp));
    }

    /** As {@link #in}; also empty for a deleted comment, and for a damaged one, because a step must not throw. */
    public static Optional<Comment> living(Register register) {
        try {
            return in(register).filter(held -> held.status != Status.DELETED);
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    /** The time in an id, which is a UUID of version 7; {@link HybridTimestamp#ZERO} for any other text. */
    public static HybridTimestamp timeIn(String id) {
        try {
            return HybridTimestamp.ofMicros((UUID.fromString(id).getMostSignificantBits() >>> 16) * 1_000);
        } catch (IllegalArgumentException | ArithmeticException noId) {
            return HybridTimestamp.ZERO;
        }
    }

    /** The rank of a verdict is its time. So the later of two verdicts wins, whatever edits follow them. */
    private static long verdictRank(Register old, Stamp stamp) {
        return Math.min(Body.FINAL - 1, Math.max(userRank(old) + 1, stamp.time().packed()));
    }

    /** Edits and approvals keep the rank of the last verdict, so they lose to every later verdict. */
    private static long userRank(Register old) {
        return Math.max(EDITED, old.body().rank());
    }

    private Comment with(Status otherStatus, boolean otherLocked) {
        return new Comment(otherStatus, author, text, mention, editedMillis, otherLocked);
    }

    /** This comment without the name of the user whom it replies to. */
    public Comment withoutMention() {
        return new Comment(status, author, text, "", editedMillis, locked);
    }

    private Register replace(Register old, long rank, Stamp stamp) {
        return CountingRule.tap(old, 1, status.kind(), body(rank), old.since(), stamp);
    }

    /** The body of this comment's register. A deleted comment always has the highest rank. */
    public Body body(long rank) {
        if (status == Status.DELETED) {
            return Body.ERASED;
        }
        Canonical.Output out = new Canonical.Output();
        out.text(author);
        out.text(text);
        out.text(mention);
        out.unsigned(editedMillis);
        if (locked) {
            out.unsigned(LOCKED);
        }
        return Body.of(rank, out.toBytes());
    }

    /** Leaves out the author and the text, because this may reach a log. */
    @Override
    public String toString() {
        return "a " + status.label() + " comment";
    }
}
