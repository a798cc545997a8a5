package dev.likewise.crdt;

import dev.likewise.crdt.CountingRule.Change;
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
 * deleted  wins over  the later verdict  wins over  approved  wins over  edited  wins over  added
 * </pre>
 *
 * @param author empty if the comment is deleted
 * @param text plain text of at most {@link #TEXT_BYTES_MAX} bytes of UTF-8; empty if the comment is deleted
 * @param mention the author of the reply that this comment answers; else empty
 * @param editedMillis when the text was last changed, in milliseconds since 1970; 0 if never
 */
public record Comment(Status status, String author, String text, String mention, long editedMillis) {
    /** The longest text, in bytes of UTF-8. */
    public static final int TEXT_BYTES_MAX = 10_000;

    /** All that remains of a deleted comment. It keeps the place of its replies. */
    public static final Comment DELETED = new Comment(Status.DELETED, "", "", "", 0);

    private static final long ADDED = 1;
    private static final long EDITED = 2;

    /** Who sees a comment. The order is part of the formats. */
    public enum Status {
        /** Everybody. */
        VISIBLE,
        /** Its author, until a moderator decides. */
        PENDING,
        /** Its author. Hidden words, a filter or a moderator have taken it out. */
        FILTERED,
        /** Its author, until the post's author approves it. */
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

    /** @throws IllegalArgumentException if the text is too long */
    public Comment {
        check(text);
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
        return new Comment(status, in.text(), in.text(), in.text(), in.unsigned());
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
                    long rank = Math.max(EDITED, old.body().rank());
                    return new Comment(
                                    status,
                                    author,
                                    text,
                                    held.mention,
                                    stamp.time().millis())
                            .replace(old, rank, stamp);
                });
    }

    /** Sets the status of a comment, unless the comment is deleted. */
    public static Change judge(Status status) {
        return (old, stamp) -> living(old)
                .map(held -> status == Status.DELETED
                        ? CountingRule.tap(old, 1, status.kind(), Body.ERASED, old.since(), stamp)
                        : held.with(status).replace(old, verdict(old, stamp), stamp));
    }

    /** Makes a restricted comment visible. It wins over edits, but not over a moderator's verdict that it did not know. */
    public static Change approve() {
        return (old, stamp) -> living(old)
                .filter(held -> held.status == Status.RESTRICTED)
                .map(held -> held.with(Status.VISIBLE).replace(old, nextRank(old), stamp));
    }

    /** Deletes a comment, if this user has written it. */
    public static Change delete(String author) {
        return (old, stamp) -> living(old)
                .filter(held -> held.author.equals(author))
                .flatMap(held -> judge(Status.DELETED).apply(old, stamp));
    }

    /** Takes a forgotten user out of a reply's mention. The rank stays, so no verdict is lost. */
    public static Change unmention(String user) {
        return (old, stamp) -> living(old)
                .filter(held -> held.mention.equals(user))
                .map(held -> new Comment(held.status, held.author, held.text, "", held.editedMillis)
                        .replace(old, old.body().rank(), stamp));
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
    private static long verdict(Register old, Stamp stamp) {
        return Math.max(nextRank(old), Math.min(Body.FINAL - 1, stamp.time().packed()));
    }

    private static long nextRank(Register old) {
        return Math.min(Body.FINAL - 1, Math.max(EDITED, old.body().rank()) + 1);
    }

    private Comment with(Status other) {
        return new Comment(other, author, text, mention, editedMillis);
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
        return Body.of(rank, out.toBytes());
    }

    /** Leaves out the author and the text, because this may reach a log. */
    @Override
    public String toString() {
        return "a " + status.label() + " comment";
    }
}
