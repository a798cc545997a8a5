package dev.likewise.crdt.laws;

import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import java.util.List;

/** What a {@link ModelReplica} counts by: the real rules, unless a test hands in one that breaks one of them. */
public interface Rule {
    /** The rules as they are. */
    Rule REAL = new Rule() {};

    /** See {@link CountingRule#tap}. */
    default Register tap(Register old, boolean present, Stamp stamp) {
        return CountingRule.tap(old, present, stamp);
    }

    /** See {@link CountingRule#correction}. */
    default int correction(Register old, Register replacement, ReplicaId replica) {
        return CountingRule.correction(old, replacement, replica);
    }

    /** See {@link CountingRule#columns}. */
    default List<ReplicaId> columns(Register old, Register replacement, ReplicaId replica) {
        return CountingRule.columns(old, replacement, replica);
    }

    /** See {@link Register#merge}. */
    default Register merge(Register mine, Register heard) {
        return Register.merge(mine, heard);
    }

    /** See {@link PnCounter#merge}. */
    default PnCounter merge(PnCounter mine, PnCounter heard) {
        return PnCounter.merge(mine, heard);
    }

    /** Whether the column of a retired replica is what the registers say. */
    default boolean derivesRetired() {
        return true;
    }
}
