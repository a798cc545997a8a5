package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.audit.CreditSum.Difference;
import dev.likewise.node.runtime.audit.PinnedShard.Measurement;

/** A subject whose counter entries differed from its registers in one shard. Not thread-safe. */
final class Suspect {
    static final String REPAIR_TIMED_OUT = "the repair did not take effect in time: audit again";

    static final String REGISTER_LOST =
            "a register of this post is lost or altered, as the count and the index show, and there is no peer to"
                    + " restore it from: repeat the user's write, or run 'likewise cluster audit --accept-loss'";

    static final String LEFT_TO_PEERS =
            "anti-entropy repairs this once it has compared the post with every member: start those that are down";

    final int shard;
    final Subject subject;
    private Measurement measured;
    private boolean converged;

    private Measurement afterRepair;

    Suspect(int shard, Subject subject, Measurement measured) {
        this.shard = shard;
        this.subject = subject;
        this.measured = measured;
    }

    Measurement measured() {
        return measured;
    }

    /** Replaces the measurement with a later one. */
    void measureAgain(Measurement later) {
        measured = later;
        converged = false;
    }

    /** Records that the shard had converged when it was measured. */
    void decide() {
        converged = true;
    }

    /** Returns whether deltas in flight may still explain a difference. */
    boolean isUndecided() {
        return !converged && measured.hasUndecided();
    }

    boolean isDecided(Difference difference) {
        return converged || !difference.requiresConvergence();
    }

    void repaired(Measurement seen) {
        afterRepair = seen;
    }

    /** Whether a difference was seen to be gone after a repair. */
    boolean isRepaired(Difference difference) {
        return afterRepair != null && afterRepair.isResolved(difference);
    }
}
