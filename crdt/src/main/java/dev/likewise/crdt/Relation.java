package dev.likewise.crdt;

/**
 * The kinds of registers. The relation is the first byte of each key. A replica merges, counts and relays unknown
 * relations like known ones.
 */
public final class Relation {
    /** (LIKE, post, user): the user likes the post. */
    public static final int LIKE = 1;

    /** (AUTHOR, post, user): the user has written the post. If a post has several, the newest register counts. */
    public static final int AUTHOR = 2;

    /** (HIDES_COUNT, post, {@link #FLAG}): the post's author hides its count. */
    public static final int HIDES_COUNT = 3;

    /** (HIDES_COUNTS, user, {@link #FLAG}): the user wants to see no counts. */
    public static final int HIDES_COUNTS = 4;

    /** (ERASURE, kind, id): an open order to forget a user or a post, or the receipt of one (ADR 0028). */
    public static final int ERASURE = 5;

    /** (PURGED_COLUMN, hash of a subject) has no members. Its columns are the last values of purged columns. */
    public static final int PURGED_COLUMN = 6;

    /** (ADOPTED_BY, visitor, a hash of the account): the account gets the visitor's likes. The oldest register counts. */
    public static final int ADOPTED_BY = 7;

    /** The member that holds a post's base count. Unicode reserves U+10FFFF for internal use; it sorts last. */
    public static final String UNKNOWN_LIKERS = "\uDBFF\uDFFF";

    /** The start of each visitor's id. So visitors lie together in the store, and a list can skip them (ADR 0029). */
    public static final String VISITOR_PREFIX = "~visitor:";

    /** The only member in relations that are a yes-or-no flag of their subject. */
    public static final String FLAG = "yes";

    /** The largest number that a relation can have; the smallest is 1. */
    public static final int MAX = 255;

    private Relation() {}
}
