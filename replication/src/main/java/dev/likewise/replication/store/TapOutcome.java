package dev.likewise.replication.store;

import dev.likewise.crdt.Stamp;

/**
 * The outcome of a tap.
 *
 * @param liked whether the user likes the post after the tap
 * @param version the stamp of the register after the tap; {@link Stamp#NEVER} if there is none, or if only the session
 *     has it
 * @param count the post's count after the tap, at least 0; {@link #COUNT_UNKNOWN} in the idempotency records of a post
 *     that is spread over several shards
 */
public record TapOutcome(Effect kind, boolean liked, Stamp version, long count) {
    /** Used because the shard that writes an idempotency record does not have the counts of the other shards. */
    public static final long COUNT_UNKNOWN = -1;
    /** A strict unlike without a like. */
    public static final TapOutcome NOT_LIKED = new TapOutcome(Effect.NOT_LIKED, false, Stamp.NEVER, 0);

    /** The effect of a tap. */
    public enum Effect {
        /** It changed the like. */
        CHANGED,
        /** The like already had this state. */
        UNCHANGED,
        /** It arrived late and lost to a newer tap. */
        SUPERSEDED,
        /** It was a strict unlike without a like. */
        NOT_LIKED,
        /** It changed the reaction of an existing like. */
        REACTED;

        /** Whether the user sees a change. */
        public boolean isChange() {
            return this == CHANGED || this == REACTED;
        }
    }

    /** Returns a copy with another count. */
    public TapOutcome withCount(long other) {
        return new TapOutcome(kind, liked, version, other);
    }
}
