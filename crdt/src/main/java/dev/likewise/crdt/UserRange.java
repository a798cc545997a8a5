package dev.likewise.crdt;

/**
 * The users that one cell owns, as a range of positions in the hash space. A user's position is the upper 32 bits of
 * the hash of the user's id.
 *
 * <p>Each register also has a position, which is determined by its {@linkplain Relation.Placement placement} and
 * assigns it to a cell (ADR 0037). A post is hashed like a user, so the range also selects the posts of a cell.
 *
 * @param from the first position, at least 0
 * @param to the end of the range (exclusive), at most {@link #POSITIONS}; equal to {@code from} for an empty range
 */
public record UserRange(long from, long to) {
    /** The size of the hash space. */
    public static final long POSITIONS = 1L << 32;

    /** The position of a register that every cell may hold. */
    public static final long ANYWHERE = -1;

    /** All users. */
    public static final UserRange ALL = new UserRange(0, POSITIONS);

    /** No users. */
    public static final UserRange NONE = new UserRange(POSITIONS, POSITIONS);

    public UserRange {
        if (from < 0 || from > to || to > POSITIONS) {
            throw new IllegalArgumentException(
                    "range: " + from + " to " + to + " (expected: 0 <= from <= to <= " + POSITIONS + ")");
        }
    }

    /**
     * Parses the {@link #toString} of a range that is not empty.
     *
     * @throws IllegalArgumentException if it is not such a range
     */
    public static UserRange parse(String text) {
        if (text.matches("[0-9a-f]{8}-[0-9a-f]{8}")) {
            long first = Long.parseLong(text.substring(0, 8), 16);
            long last = Long.parseLong(text.substring(9), 16);
            if (first <= last) {
                return new UserRange(first, last + 1);
            }
        }
        throw new IllegalArgumentException("users: invalid (expected: a range such as 00000000-7fffffff)");
    }

    /** Returns the position of a user or a post. This function is part of the disk format, and must never change. */
    public static long positionOf(String id) {
        return SubjectHash.of(id) >>> Integer.SIZE;
    }

    /** Returns the position of a register, or {@link #ANYWHERE}. */
    public static long positionOf(RegisterKey key) {
        return switch (key.subject().relation().placement()) {
            case BY_ELEMENT -> positionOf(key.isBase() ? key.subject().id() : key.element());
            case BY_SUBJECT -> positionOf(key.subject().ownerId());
            case EVERY_CELL -> ANYWHERE;
        };
    }

    /** Returns whether a cell with this range may hold registers of a subject. */
    public boolean hasPartOf(Subject subject) {
        return subject.relation().placement() == Relation.Placement.BY_ELEMENT
                ? !isEmpty()
                : contains(new RegisterKey(subject, Relation.FLAG));
    }

    /** Returns whether this range contains a position. Every range contains {@link #ANYWHERE}. */
    public boolean contains(long position) {
        return position == ANYWHERE || (from <= position && position < to);
    }

    /** Returns whether a register belongs to a cell with this range. */
    public boolean contains(RegisterKey key) {
        return isAll() || contains(positionOf(key));
    }

    /** Returns whether this range contains all users of a non-empty range. */
    public boolean encloses(UserRange other) {
        return !other.isEmpty() && from <= other.from && other.to <= to;
    }

    public boolean isAll() {
        return from == 0 && to == POSITIONS;
    }

    public boolean isEmpty() {
        return from == to;
    }

    /** Returns the position at which a cell with this range splits. The new cell receives the upper half. */
    public long middle() {
        return from + (to - from) / 2;
    }

    /** Returns the half of this range that contains a position. */
    public UserRange halfWith(long position) {
        return position < middle() ? new UserRange(from, middle()) : new UserRange(middle(), to);
    }

    @Override
    public String toString() {
        return isEmpty() ? "no users" : String.format("%08x-%08x", from, to - 1);
    }
}
