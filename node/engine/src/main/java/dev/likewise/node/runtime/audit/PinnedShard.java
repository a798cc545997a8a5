package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.runtime.audit.CreditSum.Difference;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import java.util.List;

/**
 * A read snapshot of a shard, unaffected by later commits. Must be closed.
 *
 * @param quiet see {@link Measurement#quiet}
 */
record PinnedShard(ReplicaId self, ShardReadSnapshot readSnapshot, ShardState state, boolean quiet)
        implements AutoCloseable {

    /** Pins a shard as it is now. */
    static PinnedShard of(AuditedNode node, ShardReader reader) {
        boolean before = reader.staged().isEmpty();
        ShardReadSnapshot readSnapshot = reader.readSnapshot();
        try {
            // A snapshot stays staged during its whole merge, so a check before and after the pin finds a merge.
            return new PinnedShard(
                    node.self(),
                    readSnapshot,
                    readSnapshot.state(),
                    before
                            && reader.staged().isEmpty()
                            && !node.members().get().cell().isDropping());
        } catch (RuntimeException e) {
            readSnapshot.close();
            throw e;
        }
    }

    /** Measures one subject as it is now. */
    static Measurement measureNow(AuditedNode node, int shard, Subject subject, Pacer pacer) {
        try (PinnedShard pinned = of(node, node.store().get().shard(shard).skipping(row -> {}))) {
            Total total = new Total();
            new SubjectWalk(pinned.readSnapshot, pacer).one(subject, total);
            return pinned.measure(total.sum, total.counterEntries);
        }
    }

    Measurement measure(CreditSum sum, PnVector entries) {
        return new Measurement(state, quiet, sum.against(entries, self, state.derived()));
    }

    @Override
    public void close() {
        readSnapshot.close();
    }

    /** Sums one subject. */
    private static final class Total implements SubjectWalk.Visitor {
        private final CreditSum sum = new CreditSum();
        private PnVector counterEntries;

        @Override
        public void begin(Subject subject, PnVector held) {
            counterEntries = held;
        }

        @Override
        public void registers(List<KeyedRegister> some) {
            some.forEach(row -> sum.add(row.stored().register()));
        }

        @Override
        public void end() {}
    }

    /**
     * One subject as of a read snapshot.
     *
     * @param state the shard's state in that read snapshot
     * @param quiet whether no replication snapshot was being merged and no split was dropping registers. Either makes
     *     the registers differ from what the applied vector implies.
     * @param differences empty if the subject is consistent
     */
    record Measurement(ShardState state, boolean quiet, List<Difference> differences) {
        boolean isConsistent() {
            return differences.isEmpty();
        }

        /** Returns the differences in the entries that this replica maintains: its own and the derived ones. */
        List<Difference> own() {
            return differences.stream()
                    .filter(difference -> !difference.requiresConvergence())
                    .toList();
        }

        boolean hasUndecided() {
            return differences.stream().anyMatch(Difference::requiresConvergence);
        }

        /** Whether an earlier difference is gone. */
        boolean isResolved(Difference before) {
            return differences.stream().noneMatch(before::isSameInvariantAs);
        }
    }
}
