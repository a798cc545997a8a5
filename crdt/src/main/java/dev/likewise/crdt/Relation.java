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

    /** (COMMENT, post, id of a comment): a {@link Comment} under the post. */
    public static final int COMMENT = 8;

    /** (REPLY, id of a comment, id of a reply): a {@link Comment} under another comment. */
    public static final int REPLY = 9;

    /** (WROTE, user, id of a comment or reply): lets an erasure find all comments of a user. */
    public static final int WROTE = 10;

    /** (PINNED, post, id of a comment): the comment stands on top of the first page. */
    public static final int PINNED = 11;

    /** (COMMENT_SETTINGS, post, {@link #FLAG}): the body has the post's settings for comments and reactions. */
    public static final int COMMENT_SETTINGS = 12;

    /** (HIDDEN_WORDS, author, {@link #FLAG}): the body has the words that the author hides under their posts. */
    public static final int HIDDEN_WORDS = 13;

    /** (BLOCKS, author, user): the user cannot comment on the author's posts. */
    public static final int BLOCKS = 14;

    /** (RESTRICTS, author, user): the user's comments on the author's posts wait for approval. */
    public static final int RESTRICTS = 15;

    /** (REPORT, id of a comment, user): the user has reported the comment. The body is a {@link Report}. */
    public static final int REPORT = 16;

    /** (QUEUE, {@link #FLAG}, id of a comment): a moderator should look at the comment. */
    public static final int QUEUE = 17;

    /** (SHARE, post, user): the user has shared the post. */
    public static final int SHARE = 18;

    /** (SAVE, post, user): the user has saved the post. */
    public static final int SAVE = 19;

    /**
     * (VIEWERS, post, name of a sketch): the body is a sketch of some viewers of the post, without a rank. The post's
     * viewers are the union of all present sketches (ADR 0036).
     *
     * <p>A replica replaces the sketch that has its own name, so nobody else may write a sketch under that name. An
     * import must take a new key from {@link RegisterKey#importedSketch}, and must leave tombstones out. It may bring
     * the same viewers twice, because a union counts them once.
     */
    public static final int VIEWERS = 20;

    /** (CELLS, topic, name): the {@link CellMap}, and what the nodes of a cell note while it divides (ADR 0038). */
    public static final int CELLS = 21;

    /** (REPORTED_TEXT, id of a comment, version): the body is a {@link ReportedText}. */
    public static final int REPORTED_TEXT = 22;

    /** (REACTION + kind, post, user), for all {@link Register#KINDS}: one of several reactions of a user. */
    public static final int REACTION = 64;

    /** The likes of a comment are the likes of a post with this prefix and the comment's id. */
    public static final String COMMENT_PREFIX = "~comment:";

    /** The member that holds a post's base count. Unicode reserves U+10FFFF for internal use; it sorts last. */
    public static final String UNKNOWN_LIKERS = "\uDBFF\uDFFF";

    /** The start of each visitor's id. So visitors lie together in the store, and a list can skip them (ADR 0029). */
    public static final String VISITOR_PREFIX = "~visitor:";

    /** The only member in relations that are a yes-or-no flag of their subject. */
    public static final String FLAG = "yes";

    /** The largest number that a relation can have; the smallest is 1. */
    public static final int MAX = 255;

    private Relation() {}

    /** Whether the registers of a relation are {@linkplain Comment comments}. */
    public static boolean holdsComments(int relation) {
        return relation == COMMENT || relation == REPLY;
    }

    /** Whether the subjects of a relation have one register, whose member is {@link #FLAG}. */
    public static boolean isFlag(int relation) {
        return relation == HIDES_COUNT
                || relation == HIDES_COUNTS
                || relation == COMMENT_SETTINGS
                || relation == HIDDEN_WORDS;
    }

    /** Whether a relation is {@link #REACTION} plus a kind. */
    public static boolean isReaction(int relation) {
        return relation >= REACTION && relation < REACTION + Register.KINDS;
    }
}
