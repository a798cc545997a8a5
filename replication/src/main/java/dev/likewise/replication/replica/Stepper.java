package dev.likewise.replication.replica;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.store.ShardReader;
import java.util.List;
import java.util.function.Supplier;

/**
 * The interface through which a driver runs a {@link Replica}. The simulator wraps replicas to check each step, and
 * tests wrap them to inject failures and background work.
 */
public interface Stepper extends AutoCloseable {
    /** See {@link Replica#view}. */
    ShardView view();

    /** See {@link Replica#step}. */
    StepOutcome step(Now now, List<Input> inputs);

    /** Whether all work that the last step has left unfinished is upkeep, for which nobody waits. */
    default boolean hasOnlyUpkeep() {
        return false;
    }

    /** See {@link Replica#close}. */
    @Override
    default void close() {}

    /** Loads the replica of one shard from the store. */
    interface Factory {
        Stepper make(int shard, MemberTable members, ShardReader store);

        /** Creates plain replicas. Calls {@code beginning} again for each one. */
        static Factory replicas(ReplicaSettings settings, ReplicaId self, Supplier<StartMode> startMode) {
            return (shard, members, store) -> new Replica(settings, self, shard, members, store, startMode.get());
        }
    }
}
