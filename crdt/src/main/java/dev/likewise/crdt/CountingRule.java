package dev.likewise.crdt;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The rule that makes the count exact: when a replica replaces a register, it changes its own column by the change of
 * its own credits. It does not matter whether the new register comes from a local tap or from another replica.
 *
 * <p>Why this is enough ({@code docs/counting.md} has the proof):
 *
 * <ol>
 *   <li>The credits of a register add up to 1 if it is present, and to 0 if not. A base count adds up to its number.
 *   <li>The net of a replica's column is the sum of its credits in its registers.
 *   <li>So when all replicas have the same registers, the columns add up to the number of present registers.
 * </ol>
 *
 * <p>The same holds for each kind alone, because each kind has its own credits and its own columns (ADR 0033).
 */
public final class CountingRule {
    private CountingRule() {}

    /** A write that says more than "present" or "absent". It may depend on the register that it replaces. */
    @FunctionalInterface
    public interface Change {
        /**
         * The new register; empty if nothing must be written. Runs in a replica's step, so it must not block.
         *
         * @param stamp larger than the stamp of {@code old}
         */
        Optional<Register> apply(Register old, Stamp stamp);
    }

    /** Makes a register present, with this kind and this body. */
    public static Change put(int kind, Body body) {
        return (old, stamp) -> Optional.of(tap(old, 1, kind, body, stamp.time(), stamp));
    }

    /**
     * The register after a local tap.
     *
     * @param old the register before the tap; {@link Register#NEVER} if there was none
     * @param present true for a like, false for an unlike
     * @param stamp the tap's stamp, larger than the old one; it names the replica that takes the tap
     */
    public static Register tap(Register old, boolean present, Stamp stamp) {
        return tap(old, present ? 1 : 0, stamp.time(), stamp);
    }

    /**
     * As {@link #tap(Register, boolean, Stamp)}, for a tap that brings its own date, or stands for many likes.
     *
     * @param weight see {@link Register#weight}
     * @param date when the user tapped; not after the stamp. A like that exists already keeps an earlier date.
     */
    public static Register tap(Register old, int weight, HybridTimestamp date, Stamp stamp) {
        return tap(old, weight, old.kind(), old.body(), date, stamp);
    }

    /**
     * As {@link #tap(Register, int, HybridTimestamp, Stamp)}, for a tap that also sets the kind and the body. The
     * replica takes the old weight from the old kind, and gives the new weight to the new kind, in this one register.
     */
    public static Register tap(Register old, int weight, int kind, Body body, HybridTimestamp date, Stamp stamp) {
        if (!stamp.isAfter(old.stamp())) {
            throw new IllegalArgumentException("a tap at " + stamp + " cannot replace " + old.stamp());
        }
        HybridTimestamp since = old.present() ? HybridTimestamp.min(old.since(), date) : date;
        ReplicaId writer = stamp.replica();
        Credits credits = kind == old.kind()
                ? old.credits().plus(writer.forKind(kind), weight - old.weight())
                : old.credits().plus(writer.forKind(old.kind()), -old.weight()).plus(writer.forKind(kind), weight);
        return weight > 0
                ? new Register(stamp, true, credits, since, body)
                : new Register(stamp, false, credits, stamp.time(), body.removed());
    }

    /**
     * Writes a tombstone again, without its credits. They add up to 0, so the count stays. The new tombstone can be
     * purged (ADR 0026).
     *
     * @param tombstone has credits
     * @param replica the replica that settles
     */
    public static Register settle(Register tombstone, ReplicaId replica) {
        if (!tombstone.isUnsettled()) {
            throw new IllegalArgumentException("only a tombstone with credits is settled, not " + tombstone);
        }
        HybridTimestamp time = lastTime(tombstone);
        return new Register(new Stamp(time, replica), false, Credits.NONE, time, tombstone.body());
    }

    /**
     * Removes a register that belongs to another cell now. The tombstone has no credits, so each replica takes its own
     * credit back, and it does no harm if two replicas drop the same register (ADR 0038).
     */
    public static Register drop(Register old, Stamp stamp) {
        return new Register(stamp, false, Credits.NONE, stamp.time(), old.body().removed());
    }

    /**
     * The last time that belongs to a register; a new tap must be later. A tombstone with credits also owns the time
     * after its stamp. {@link #settle} uses that time, so it never wins over a tap.
     */
    public static HybridTimestamp lastTime(Register register) {
        HybridTimestamp time = register.stamp().time();
        return register.isUnsettled() ? time.next() : time;
    }

    /** The columns of a replica that may move when it replaces a register: kind 0, and each kind with a credit. */
    public static List<ReplicaId> columns(Register old, Register replacement, ReplicaId replica) {
        int kinds = old.credits().kinds() | replacement.credits().kinds();
        if (kinds == 0) {
            return List.of(replica);
        }
        return BitSet.valueOf(new long[] {Integer.toUnsignedLong(kinds | 1)}).stream()
                .mapToObj(replica::forKind)
                .toList();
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
