package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.AuditReport.AuditFinding.FindingKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Sums the registers of one subject and compares the sums with its counter entries. The invariants are described in
 * {@code docs/internals/counting.md}: an entry's net value is the sum of its replica's credits, and the sum of all net
 * values is the number of present registers plus the base count. The same holds for each kind separately.
 */
final class CreditSum {
    private final Map<ReplicaId, Long> credits = new TreeMap<>();
    private final Map<Integer, Long> presentByKind = new TreeMap<>();
    private long present;
    private long registers;

    void add(LwwRegister register) {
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
     * Returns the differences for each counter entry, then for the total count, then for the count of each kind.
     *
     * @param derived the retired replicas whose entries this node derives
     */
    List<Difference> against(PnVector entries, ReplicaId self, Set<ReplicaId> derived) {
        Set<ReplicaId> replicas = new TreeSet<>(credits.keySet());
        replicas.addAll(entries.asMap().keySet());
        List<Difference> differences = new ArrayList<>();
        for (ReplicaId replica : replicas) {
            compare(
                    differences,
                    kind(replica.owner(), self, derived),
                    Optional.of(replica),
                    replica.kind(),
                    credits.getOrDefault(replica, 0L),
                    entries.counterEntry(replica).net());
        }
        compare(differences, FindingKind.COUNT, Optional.empty(), 0, present, entries.raw());
        // The count of kind 0 follows from the others.
        for (int counted : replicas.stream()
                .mapToInt(ReplicaId::kind)
                .filter(one -> one != 0)
                .distinct()
                .toArray()) {
            compare(
                    differences,
                    FindingKind.COUNT,
                    Optional.empty(),
                    counted,
                    presentByKind.getOrDefault(counted, 0L),
                    entries.raw(counted));
        }
        return differences;
    }

    private static FindingKind kind(ReplicaId replica, ReplicaId self, Set<ReplicaId> derived) {
        if (replica.equals(self)) {
            return FindingKind.OWN_ENTRY;
        }
        return derived.contains(replica) ? FindingKind.DERIVED_ENTRY : FindingKind.FOREIGN_ENTRY;
    }

    private static void compare(
            List<Difference> differences,
            FindingKind kind,
            Optional<ReplicaId> replica,
            int counted,
            long expected,
            long found) {
        if (expected != found) {
            differences.add(new Difference(kind, replica, counted, expected, found));
        }
    }

    /**
     * A mismatch between two numbers that must be equal.
     *
     * @param kind the violated invariant
     * @param replica the ID of the counter entry; empty for the count
     * @param counted the {@linkplain LwwRegister#kind kind of the registers}; also 0 for the count of all kinds
     * @param expected the value according to the registers
     * @param found the value according to the counter entries
     */
    record Difference(FindingKind kind, Optional<ReplicaId> replica, int counted, long expected, long found) {
        /**
         * Returns whether the invariant holds only after convergence, so deltas in flight may explain the difference.
         */
        boolean requiresConvergence() {
            return kind == FindingKind.FOREIGN_ENTRY || kind == FindingKind.COUNT;
        }

        /** Returns whether both differences concern the same counter entry, or the same count. */
        boolean isSameInvariantAs(Difference other) {
            return kind == other.kind && replica.equals(other.replica) && counted == other.counted;
        }
    }
}
