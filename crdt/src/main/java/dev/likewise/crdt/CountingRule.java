package dev.likewise.crdt;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The rule that keeps a subject's PN-counter equal to the size of its LWW-element set: whenever a replica replaces a
 * register, it adjusts its own counter entry by the change in its own {@link Credits}. The rule is the same for local
 * writes and for registers merged from other replicas. For example, if two regions concurrently count the same user's
 * like, the region whose write loses the merge subtracts its 1 again.
 *
 * <p>The count converges to the exact value for these reasons ({@code docs/internals/counting.md} has the proof):
 *
 * <ol>
 *   <li>The credits of a register sum to 1 if it is present, and to 0 if not. Those of a base count sum to its value.
 *   <li>The net value of a replica's counter entry is the sum of its credits over the registers that it holds.
 *   <li>Hence, once all replicas hold the same registers, the entries sum to the number of present registers.
 * </ol>
 *
 * <p>The same holds for each kind separately, because each kind has its own credits and counter entries (ADR 0001).
 */
public final class CountingRule {
    private CountingRule() {}

    /** A write that does more than add or remove an element, and may depend on the register that it replaces. */
    @FunctionalInterface
    public interface RegisterMutator {
        /**
         * Returns the new register, or empty if there is nothing to write. Runs inside a replica's step, so it must not
         * block.
         *
         * @param stamp greater than the stamp of {@code old}
         */
        Optional<LwwRegister> apply(LwwRegister old, Stamp stamp);
    }

    /** Returns a write that makes a register present with this kind and body. */
    public static RegisterMutator put(int kind, Body body) {
        return (old, stamp) -> Optional.of(tap(old, 1, kind, body, stamp.time(), stamp));
    }

    /**
     * Returns the register after a local tap.
     *
     * @param old the register before the tap; {@link LwwRegister#NEVER} if there was none
     * @param present true for a like, false for an unlike
     * @param stamp the tap's stamp, which is greater than the old one and names the replica that accepts the tap
     */
    public static LwwRegister tap(LwwRegister old, boolean present, Stamp stamp) {
        return tap(old, present ? 1 : 0, stamp.time(), stamp);
    }

    /**
     * Like {@link #tap(LwwRegister, boolean, Stamp)}, for a write that is backdated or represents many likes.
     *
     * @param weight see {@link LwwRegister#weight}
     * @param date when the user tapped; not after the stamp. An existing like keeps its date if that is earlier.
     */
    public static LwwRegister tap(LwwRegister old, int weight, HybridTimestamp date, Stamp stamp) {
        return tap(old, weight, old.kind(), old.body(), date, stamp);
    }

    /**
     * Like {@link #tap(LwwRegister, int, HybridTimestamp, Stamp)}, for a write that also sets the kind and the body.
     * The writer's credits subtract the old weight from the old kind and add the new weight to the new kind, atomically
     * within this one register. The stamp may be older than that of {@code old} if the body has a higher rank.
     */
    public static LwwRegister tap(LwwRegister old, int weight, int kind, Body body, HybridTimestamp date, Stamp stamp) {
        if (!stamp.isAfter(old.stamp()) && body.rank() <= old.body().rank()) {
            throw new IllegalArgumentException("a tap at " + stamp + " cannot replace " + old.stamp());
        }
        HybridTimestamp since = old.present() ? HybridTimestamp.min(old.since(), date) : date;
        ReplicaId writer = stamp.replica();
        Credits credits = kind == old.kind()
                ? old.credits().plus(writer.forKind(kind), weight - old.weight())
                : old.credits().plus(writer.forKind(old.kind()), -old.weight()).plus(writer.forKind(kind), weight);
        return weight > 0
                ? new LwwRegister(stamp, true, credits, since, body)
                : new LwwRegister(stamp, false, credits, stamp.time(), body.removed());
    }

    /**
     * Rewrites a tombstone without its credits, so that it can be purged. This is the first phase of tombstone garbage
     * collection (ADR 0026). The count is unaffected, because the credits of a tombstone sum to 0.
     *
     * @param tombstone a tombstone with credits
     * @param replica the replica that settles it
     */
    public static LwwRegister settle(LwwRegister tombstone, ReplicaId replica) {
        if (!tombstone.isUnsettled()) {
            throw new IllegalArgumentException("only a tombstone with credits is settled, not " + tombstone);
        }
        HybridTimestamp time = lastTime(tombstone);
        return new LwwRegister(new Stamp(time, replica), false, Credits.NONE, time, tombstone.body());
    }

    /**
     * Returns the time that a new write to this register must exceed. A tombstone with credits reserves the timestamp
     * right after its own for {@link #settle}, so that settling never wins over a tap.
     */
    public static HybridTimestamp lastTime(LwwRegister register) {
        HybridTimestamp time = register.stamp().time();
        return register.isUnsettled() ? time.next() : time;
    }

    /** Returns the replica's counter entries that a replacement may change: kind 0, and each kind with a credit. */
    public static List<ReplicaId> counterEntries(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
        int kinds = old.credits().kinds() | replacement.credits().kinds();
        if (kinds == 0) {
            return List.of(replica);
        }
        return BitSet.valueOf(new long[] {Integer.toUnsignedLong(kinds | 1)}).stream()
                .mapToObj(replica::forKind)
                .toList();
    }

    /**
     * Returns the amount by which a replica must adjust its own counter entry when it replaces a register.
     *
     * @return −1, 0 or 1 for a local tap. A remote register can cause a larger change: likes in one region and unlikes
     *     in another accumulate credits, and a winning tap that has not observed them reverses them all (ADR 0001).
     */
    public static int creditChange(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
        return replacement.credits().of(replica) - old.credits().of(replica);
    }
}
