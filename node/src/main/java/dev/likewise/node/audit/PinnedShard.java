package dev.likewise.node.audit;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.audit.CreditSum.Difference;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import java.util.List;

/**
 * A shard at one moment, which later commits do not change. Must be closed.
 *
 * @param quiet whether no snapshot was being merged in that moment
 */
record PinnedShard(ReplicaId self, ShardMoment moment, ShardState state, boolean quiet) implements AutoCloseable {

    /** Pins a shard as it is now. */
    static PinnedShard of(AuditedNode node, ShardReader reader) {
        boolean before = reader.staged().isEmpty();
        ShardMoment moment = reader.moment();
        try {
            // A snapshot stays staged during its whole merge, so a check before and after the pin finds a merge.
            return new PinnedShard(
                    node.self(),
                    moment,
                    moment.state(),
                    before && reader.staged().isEmpty());
        } catch (RuntimeException e) {
            moment.close();
            throw e;
        }
    }

    /** Measures one subject as it is now. */
    static Measurement measureNow(AuditedNode node, int shard, Subject subject, Pacer pacer) {
        try (PinnedShard pinned = of(node, node.store().get().shard(shard))) {
            Total total = new Total();
            new SubjectWalk(pinned.moment, pacer).one(subject, total);
            return pinned.measure(total.sum, total.columns);
        }
    }

    Measurement measure(CreditSum sum, PnVector columns) {
        return new Measurement(state, quiet, sum.against(columns, self, state.derived()));
    }

    @Override
    public void close() {
        moment.close();
    }

    /** Adds one subject up. */
    private static final class Total implements SubjectWalk.Visitor {
        private final CreditSum sum = new CreditSum();
        private PnVector columns;

        @Override
        public void begin(Subject subject, PnVector held) {
            columns = held;
        }

        @Override
        public void registers(List<KeyedRegister> some) {
            some.forEach(row -> sum.add(row.stored().register()));
        }

        @Override
        public void end() {}
    }

    /**
     * One subject at one moment.
     *
     * @param state the shard's state at that moment
     * @param quiet whether no snapshot was being merged; a merge puts registers ahead of the applied vector
     * @param differences empty if the subject is sound
     */
    record Measurement(ShardState state, boolean quiet, List<Difference> differences) {
        boolean isSound() {
            return differences.isEmpty();
        }

        /** The differences of the own columns. */
        List<Difference> own() {
            return differences.stream().filter(Difference::isOwn).toList();
        }

        boolean hasUndecided() {
            return differences.stream().anyMatch(Difference::onlyAtRest);
        }

        /** Whether an earlier difference is gone. */
        boolean isWithout(Difference before) {
            return differences.stream().noneMatch(before::isSameLawAs);
        }
    }
}
