package dev.likewise.crdt;

/**
 * The rule that makes the count exact: when a replica replaces a register, it changes its own column by the change of
 * its own credits. It does not matter whether the new register comes from a local tap or from another replica.
 *
 * <p>Why this is enough ({@code docs/counting.md} has the proof):
 *
 * <ol>
 *   <li>The credits of a register add up to 1 if it is present, and to 0 if not.
 *   <li>The net of a replica's column is the sum of its credits in its registers.
 *   <li>So when all replicas have the same registers, the columns add up to the number of present registers.
 * </ol>
 */
public final class CountingRule {
    private CountingRule() {}

    /**
     * The register after a local tap.
     *
     * @param old the register before the tap; {@link Register#NEVER} if there was none
     * @param present true for a like, false for an unlike
     * @param stamp the tap's stamp, larger than the old one; it names the replica that takes the tap
     */
    public static Register tap(Register old, boolean present, Stamp stamp) {
        if (!stamp.isAfter(old.stamp())) {
            throw new IllegalArgumentException("a tap at " + stamp + " cannot replace " + old.stamp());
        }
        int d = (present ? 1 : 0) - (old.present() ? 1 : 0);
        HybridTimestamp since = present && old.present() ? old.since() : stamp.time();
        return new Register(stamp, present, old.credits().plus(stamp.replica(), d), since);
    }

    /**
     * The change of a replica's own column when the replica replaces a register.
     *
     * @return −1, 0 or 1 for a local tap. A remote register can cause more: likes in one region and unlikes in another
     *     pile up credits, and a winning tap that has not seen them takes all of them back (ADR 0006).
     */
    public static int correction(Register old, Register replacement, ReplicaId replica) {
        return replacement.credits().of(replica) - old.credits().of(replica);
    }
}
