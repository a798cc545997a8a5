package dev.likewise.replication.store;

import dev.likewise.crdt.Stamp;

/**
 * What a tap has done.
 *
 * @param liked whether the user likes the post after the tap
 * @param version the stamp of the register after the tap; {@link Stamp#NEVER} if there is none, or if only the session
 *     knows it
 * @param count the post's count after the tap, at least 0; {@link #COUNT_UNKNOWN} in receipts of a post in several
 *     shards
 */
public record TapOutcome(Kind kind, boolean liked, Stamp version, long count) {
    /** One shard writes the receipt, and it does not know what the others count. */
    public static final long COUNT_UNKNOWN = -1;
    /** A strict unlike without a like. */
    public static final TapOutcome NOT_LIKED = new TapOutcome(Kind.NOT_LIKED, false, Stamp.NEVER, 0);

    /** What a tap can do. */
    public enum Kind {
        /** It changed the like. */
        CHANGED,
        /** The like already had this state. */
        UNCHANGED,
        /** It came late, and a newer tap wins. */
        SUPERSEDED,
        /** It was a strict unlike without a like. */
        NOT_LIKED,
        /** The like stays, and has another reaction now. */
        REACTED;

        /** Whether the user sees a change. */
        public boolean isChange() {
            return this == CHANGED || this == REACTED;
        }
    }

    /** This outcome with another count. */
    public TapOutcome withCount(long other) {
        return new TapOutcome(kind, liked, version, other);
    }
}
