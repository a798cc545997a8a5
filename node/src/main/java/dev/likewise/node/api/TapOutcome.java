package dev.likewise.node.api;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.replication.replica.Outcome.TapResult;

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
        NOT_LIKED
    }

    /**
     * The outcome of a tap that a replica took. It describes the change as the user sees it. If the user's last tap has
     * not arrived here yet, the session gives the earlier state.
     *
     * @param result any but {@link TapResult.Kind#CLOCK_REFUSED}
     * @param columns the columns of the post after the tap
     */
    public static TapOutcome of(TapRequest tap, TapResult result, PnVector columns) {
        SessionOverlay before = SessionOverlay.of(result.before(), tap.lastTap());
        if (result.kind() == TapResult.Kind.SUPERSEDED) {
            Stamp version = before.bySession() ? Stamp.NEVER : result.register().stamp();
            return new TapOutcome(
                    Kind.SUPERSEDED, before.liked(), version, Math.max(0, columns.raw() + before.delta()));
        }
        if (tap.strict() && !before.liked()) {
            return NOT_LIKED;
        }
        Kind kind = before.liked() == tap.like() ? Kind.UNCHANGED : Kind.CHANGED;
        return new TapOutcome(kind, tap.like(), result.register().stamp(), columns.count());
    }
}
