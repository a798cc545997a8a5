package dev.likewise.crdt.invariants;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import java.util.List;

/** The counting rules of a {@link ModelReplica}: the real ones, unless a test overrides one to break it. */
public interface Rule {
    /** The correct rules. */
    Rule REAL = new Rule() {};

    /** See {@link CountingRule#tap}. */
    default LwwRegister tap(LwwRegister old, boolean present, Stamp stamp) {
        return CountingRule.tap(old, present, stamp);
    }

    /** See {@link CountingRule#creditChange}. */
    default int creditChange(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
        return CountingRule.creditChange(old, replacement, replica);
    }

    /** See {@link CountingRule#counterEntries}. */
    default List<ReplicaId> counterEntries(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
        return CountingRule.counterEntries(old, replacement, replica);
    }

    /** See {@link LwwRegister#merge}. */
    default LwwRegister merge(LwwRegister local, LwwRegister remote) {
        return LwwRegister.merge(local, remote);
    }

    /** See {@link CounterEntry#merge}. */
    default CounterEntry merge(CounterEntry local, CounterEntry remote) {
        return CounterEntry.merge(local, remote);
    }

    /** Returns whether the counter entry of a retired replica is derived from the registers. */
    default boolean derivesRetired() {
        return true;
    }
}
