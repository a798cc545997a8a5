package dev.likewise.replication.replica;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Replica.Beginning;
import dev.likewise.replication.store.ShardReader;
import java.util.List;
import java.util.function.Supplier;

/** One shard's state machine as its driver sees it: a {@link Replica}, or what a test or the simulator puts around one. */
public interface Stepper extends AutoCloseable {
    /** See {@link Replica#view}. */
    ShardView view();

    /** See {@link Replica#step}. */
    Outcome step(Now now, List<Input> inputs);

    /** See {@link Replica#close}. */
    @Override
    default void close() {}

    /** Makes the state machine of one shard from what the store has. */
    interface Factory {
        Stepper make(int shard, MemberTable members, ShardReader store);

        /** Replicas as they are; {@code beginning} is asked each time that they are made. */
        static Factory replicas(ReplicaSettings settings, ReplicaId self, Supplier<Beginning> beginning) {
            return (shard, members, store) -> new Replica(settings, self, shard, members, store, beginning.get());
        }
    }
}
