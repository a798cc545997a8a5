package dev.likewise.node.audit;

import dev.likewise.crdt.Subject;
import dev.likewise.node.api.AuditReport.AuditFinding.Kind;
import dev.likewise.node.audit.CreditSum.Difference;
import dev.likewise.node.audit.PinnedShard.Measurement;

/** A subject whose columns differed from its registers in one shard. One thread. */
final class Suspect {
    static final String REPAIR_UNSEEN = "the repair did not take effect in time: audit again";

    private static final String REGISTER_LOST =
            "a register of this post is lost or altered here, as a left-over row shows:"
                    + " let digests between nodes bring it back, then audit again";

    final int shard;
    final Subject subject;
    private Measurement measured;
    private boolean atRest;
    private boolean registerLost;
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
        atRest = false;
    }

    /** The shard was at rest when it was measured. */
    void decide() {
        atRest = true;
    }

    /** Whether records in flight may still explain a difference. */
    boolean isUndecided() {
        return !atRest && measured.hasUndecided();
    }

    boolean isDecided(Difference difference) {
        return atRest || !difference.onlyAtRest();
    }

    /** Notes that a stray member row proves a lost or altered register. */
    void registerLost() {
        registerLost = true;
    }

    /** Whether the registers are in doubt. Then no column may be repaired from them. */
    boolean isRegisterLost() {
        return registerLost;
    }

    void repaired(Measurement seen) {
        afterRepair = seen;
    }

    /** Whether a difference was seen to be gone after a repair. */
    boolean isRepaired(Difference difference) {
        return afterRepair != null && afterRepair.isWithout(difference);
    }

    /** One sentence for the operator: why a difference remains, and what to do. */
    String advice(Difference difference, boolean repairAsked) {
        if (registerLost && (difference.isOwn() || difference.kind() == Kind.FOREIGN_COLUMN)) {
            return REGISTER_LOST;
        }
        return switch (difference.kind()) {
            case OWN_COLUMN ->
                repairAsked ? REPAIR_UNSEEN : "audit with repair, and the column follows from the registers again";
            case FOREIGN_COLUMN ->
                "only " + difference.replica().orElseThrow().owner() + " moves this column: audit that node;"
                        + " if it is clean there, the damage is on this node's disk";
            case DERIVED_COLUMN -> "repair moves a node's own column only; this one was derived wrongly here";
            case COUNT -> measured.own().isEmpty() ? "follows from a column" : "follows from the own column";
            case MEMBER_ROW_MISSING, MEMBER_ROW_STRAY, UNREADABLE, DAMAGED_COMMENT ->
                throw new IllegalArgumentException(difference + " (expected: of a column or the count)");
        };
    }
}
