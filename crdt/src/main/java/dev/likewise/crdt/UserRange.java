package dev.likewise.crdt;

/**
 * The users of one cell: a range of positions. A user's position is the upper half of the hash of the user's id.
 *
 * <p>Each register has a position too, so each register lives in one cell (ADR 0037):
 *
 * <ul>
 *   <li>A user's likes, reactions, shares, saves and settings have the user's position.
 *   <li>Comments, base counts and the settings of posts and authors have position 0. The cell with position 0 is the
 *       <i>first cell</i>. They stay together, because reading or forgetting one of them needs the others.
 *   <li>Sketches of viewers, erasures and the map itself have no position. Each cell has its own.
 * </ul>
 *
 * @param from the first position, at least 0
 * @param to the first position after the range, at most {@link #POSITIONS}; equal to {@code from} for no users
 */
public record UserRange(long from, long to) {
    /** How many positions there are. */
    public static final long POSITIONS = 1L << 32;

    /** The position of a register that every cell may have. */
    public static final long ANYWHERE = -1;

    /** All users. */
    public static final UserRange ALL = new UserRange(0, POSITIONS);

    /** No users. */
    public static final UserRange NONE = new UserRange(POSITIONS, POSITIONS);

    /** Which part of a key decides about its cell. */
    public enum Placed {
        /** The member is a user. So each cell has a part of the subject. */
        BY_MEMBER,
        /** The subject is a user. */
        BY_SUBJECT,
        IN_FIRST_CELL,
        IN_ANY_CELL
    }

    public UserRange {
        if (from < 0 || from > to || to > POSITIONS) {
            throw new IllegalArgumentException(
                    "range: " + from + " to " + to + " (expected: 0 <= from <= to <= " + POSITIONS + ")");
        }
    }

    /** The position of a user. It is part of the disk format, and must never change. */
    public static long positionOf(String user) {
        return SubjectHash.of(user) >>> Integer.SIZE;
    }

    /** The position of a register, or {@link #ANYWHERE}. */
    public static long positionOf(RegisterKey key) {
        return switch (placed(key.subject())) {
            case BY_MEMBER -> key.isBase() ? 0 : positionOf(key.member());
            case BY_SUBJECT -> positionOf(key.subject().id());
            case IN_FIRST_CELL -> 0;
            case IN_ANY_CELL -> ANYWHERE;
        };
    }

    /** Where the registers of a subject live. */
    public static Placed placed(Subject subject) {
        return switch (subject.relation()) {
            case Relation.LIKE -> subject.isLikesOfComment() ? Placed.IN_FIRST_CELL : Placed.BY_MEMBER;
            case Relation.SHARE, Relation.SAVE -> Placed.BY_MEMBER;
            case Relation.HIDES_COUNTS, Relation.ADOPTED_BY -> Placed.BY_SUBJECT;
            case Relation.VIEWERS, Relation.ERASURE, Relation.PURGED_COLUMN, Relation.CELLS -> Placed.IN_ANY_CELL;
            default -> Relation.isReaction(subject.relation()) ? Placed.BY_MEMBER : Placed.IN_FIRST_CELL;
        };
    }

    /** Whether a cell with this range may have registers of a subject. */
    public boolean hasPartOf(Subject subject) {
        return placed(subject) == Placed.BY_MEMBER ? !isEmpty() : has(new RegisterKey(subject, Relation.FLAG));
    }

    /** Whether a cell with this range has a position. Each cell has {@link #ANYWHERE}. */
    public boolean has(long position) {
        return position == ANYWHERE || (from <= position && position < to);
    }

    /** Whether a register belongs to a cell with this range. */
    public boolean has(RegisterKey key) {
        return isAll() || has(positionOf(key));
    }

    public boolean isAll() {
        return from == 0 && to == POSITIONS;
    }

    public boolean isEmpty() {
        return from == to;
    }

    /** The position at which a cell with this range divides. The new cell gets the upper half. */
    public long middle() {
        return from + (to - from) / 2;
    }

    @Override
    public String toString() {
        return isEmpty() ? "no users" : String.format("%08x-%08x", from, to - 1);
    }
}
