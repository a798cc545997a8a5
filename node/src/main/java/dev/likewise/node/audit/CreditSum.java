package dev.likewise.node.audit;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.AuditReport.AuditFinding.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Adds up the registers of one subject and compares the sums with its columns. The laws are in {@code
 * docs/counting.md}: a column's net is the sum of its replica's credits, and the sum of all nets is the number of
 * present registers, plus the base count. The same holds for each kind alone.
 */
final class CreditSum {
    private final Map<ReplicaId, Long> credits = new TreeMap<>();
    private final Map<Integer, Long> presentByKind = new TreeMap<>();
    private long present;
    private long registers;

    void add(Register register) {
        registers++;
        present += register.weight();
        if (register.kind() != 0) {
            presentByKind.merge(register.kind(), (long) register.weight(), Long::sum);
        }
        register.credits().forEach((replica, amount) -> credits.merge(replica, (long) amount, Long::sum));
    }

    /** How many registers were added. */
    long registers() {
        return registers;
    }

    /**
     * The differences of each column, then of the count, then of the count of each kind.
     *
     * @param derived retired replicas whose columns this node derives
     */
    List<Difference> against(PnVector columns, ReplicaId self, Set<ReplicaId> derived) {
        Set<ReplicaId> replicas = new TreeSet<>(credits.keySet());
        replicas.addAll(columns.asMap().keySet());
        List<Difference> differences = new ArrayList<>();
        for (ReplicaId replica : replicas) {
            compare(
                    differences,
                    kind(replica.owner(), self, derived),
                    Optional.of(replica),
                    replica.kind(),
                    credits.getOrDefault(replica, 0L),
                    columns.column(replica).net());
        }
        compare(differences, Kind.COUNT, Optional.empty(), 0, present, columns.raw());
        // The count of kind 0 follows from the others.
        for (int counted : replicas.stream()
                .mapToInt(ReplicaId::kind)
                .filter(one -> one != 0)
                .distinct()
                .toArray()) {
            compare(
                    differences,
                    Kind.COUNT,
                    Optional.empty(),
                    counted,
                    presentByKind.getOrDefault(counted, 0L),
                    columns.raw(counted));
        }
        return differences;
    }

    private static Kind kind(ReplicaId replica, ReplicaId self, Set<ReplicaId> derived) {
        if (replica.equals(self)) {
            return Kind.OWN_COLUMN;
        }
        return derived.contains(replica) ? Kind.DERIVED_COLUMN : Kind.FOREIGN_COLUMN;
    }

    private static void compare(
            List<Difference> differences,
            Kind kind,
            Optional<ReplicaId> replica,
            int counted,
            long expected,
            long found) {
        if (expected != found) {
            differences.add(new Difference(kind, replica, counted, expected, found));
        }
    }

    /**
     * Two numbers that must be equal and are not.
     *
     * @param kind the broken law
     * @param replica the id of the column; empty for the count
     * @param counted the {@linkplain Register#kind kind of the registers}; 0 also for the count of all kinds
     * @param expected the number according to the registers
     * @param found the number according to the columns
     */
    record Difference(Kind kind, Optional<ReplicaId> replica, int counted, long expected, long found) {
        /** Whether the law holds only at rest. Until then, records in flight may explain the difference. */
        boolean onlyAtRest() {
            return kind == Kind.FOREIGN_COLUMN || kind == Kind.COUNT;
        }

        boolean isOwn() {
            return kind == Kind.OWN_COLUMN;
        }

        /** Whether the other is about the same column, or both about the count. */
        boolean isSameLawAs(Difference other) {
            return kind == other.kind && replica.equals(other.replica) && counted == other.counted;
        }
    }
}
