package dev.likewise.node.runtime.audit;

import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.AuditReport.AuditFinding;
import dev.likewise.node.api.AuditReport.AuditFinding.FindingKind;
import dev.likewise.node.runtime.audit.KnownDrift.ShardSubject;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardReadSnapshot;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Finds, reports and repairs rows of the element index that contradict their registers. If the counter entries
 * contradict the registers too, the subject is <em>disputed</em>: the registers are what is damaged, and the rows stay
 * as evidence. Not thread-safe.
 */
final class ElementRowAudit {

    /** The most rows that one step repairs. */
    private static final int REPAIR_ROWS = 256;

    private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long POLL_MILLIS = 5;

    private final AuditedNode node;
    private final Findings findings;
    private final Pacer pacer;
    private final Map<ShardSubject, Boolean> disputed = new HashMap<>();

    ElementRowAudit(AuditedNode node, Findings findings, Pacer pacer) {
        this.node = node;
        this.findings = findings;
        this.pacer = pacer;
    }

    /**
     * Scans the element index for stray rows. A write may land between reading a row and reading its register, so
     * a suspect row is rechecked in a read snapshot.
     *
     * @param wanted the subjects to check; rows of other subjects are skipped
     * @param after the result of the previous scan; empty to begin
     * @return the last row, if the scan has stopped because it had read {@code rows}
     */
    Optional<ElementRow> scan(Predicate<Subject> wanted, Optional<ElementRow> after, long rows) {
        NodeStore store = node.store().get();

        List<ElementRow> page = store.elementRows(after, Pacer.PAGE_ROWS);
        for (long read = page.size(); !page.isEmpty(); read += page.size()) {
            pacer.read(page.size());
            findings.elementRows(page.size());
            check(
                    store,
                    page.stream()
                            .filter(row -> wanted.test(row.key().subject()))
                            .toList());
            Optional<ElementRow> last = Optional.of(page.get(page.size() - 1));
            if (read >= rows) {
                return last;
            }
            page = store.elementRows(last, Pacer.PAGE_ROWS);
        }
        return Optional.empty();
    }

    private void check(NodeStore store, List<ElementRow> page) {
        Map<Integer, List<ElementRow>> byShard = new TreeMap<>();
        page.forEach(row -> byShard.computeIfAbsent(node.placement().shardOf(row.key()), shard -> new ArrayList<>())
                .add(row));
        byShard.forEach((shard, some) -> {
            Set<ElementRow> mismatched = mismatched(store.shard(shard), some);
            if (!mismatched.isEmpty()) {
                recheck(store, shard, mismatched);
            }
        });
    }

    private static Set<ElementRow> mismatched(ShardReader shard, List<ElementRow> rows) {
        Set<ElementRow> mismatched = new HashSet<>();
        for (ElementRow row : rows) {
            try {
                if (!row.matches(shard.register(row.key()))) {
                    mismatched.add(row);
                }
            } catch (StoreException unreadable) {
                // The audit of the shard reports an unreadable register. Here the other rows must still be checked.
            }
        }
        return mismatched;
    }

    private void recheck(NodeStore store, int shard, Set<ElementRow> mismatched) {
        try (ShardReadSnapshot readSnapshot = store.shard(shard).readSnapshot()) {
            List<ElementRow> stray = wrong(readSnapshot, readSnapshot.elementRows(mismatched)).stream()
                    .sorted()
                    .toList();
            found(FindingKind.ELEMENT_ROW_STRAY, shard, readSnapshot, stray);
        }
    }

    /** Reports wrong rows of one shard, and repairs those that are not evidence in a dispute. */
    void found(FindingKind kind, int shard, ShardReadSnapshot readSnapshot, List<ElementRow> rows) {
        for (int from = 0; from < rows.size(); from += REPAIR_ROWS) {
            VersionVector applied = readSnapshot.state().applied();
            List<ElementRow> repairable = new ArrayList<>();
            for (ElementRow row : rows.subList(from, Math.min(rows.size(), from + REPAIR_ROWS))) {
                boolean stale = kind == FindingKind.ELEMENT_ROW_STRAY && isSuperseded(readSnapshot, row);
                if (!stale && dispute(new ShardSubject(shard, row.key().subject()))) {
                    report(kind, shard, applied, row, node.hasPeers() ? Suspect.LEFT_TO_PEERS : Suspect.REGISTER_LOST);
                } else {
                    repairable.add(row);
                }
            }
            Set<ElementRow> left = repair(shard, repairable);
            repairable.forEach(
                    row -> report(kind, shard, applied, row, left.contains(row) ? Suspect.REPAIR_TIMED_OUT : ""));
        }
    }

    /** Whether a stray row has a later register, which would have replaced a lost one anyway. */
    private static boolean isSuperseded(ShardReadSnapshot readSnapshot, ElementRow row) {
        StoredRegister stored = readSnapshot.registers(List.of(row.key())).get(0);
        return !stored.isNone()
                && (row.isDerived() || stored.register().stamp().time().compareTo(row.time()) > 0);
    }

    /** Decides whether a subject whose index contradicts its registers is disputed. */
    private boolean dispute(ShardSubject key) {
        if (disputed.size() >= KnownDrift.SUBJECTS_MAX) {
            disputed.values().removeIf(Boolean.FALSE::equals);
        }
        return !findings.request().acceptLoss()
                && disputed.computeIfAbsent(
                        key,
                        first -> !PinnedShard.measureNow(node, key.shard(), key.subject(), pacer)
                                .own()
                                .isEmpty());
    }

    boolean isDisputed(Suspect suspect) {
        return disputed.getOrDefault(new ShardSubject(suspect.shard, suspect.subject), false);
    }

    /** @param detail why the row was not repaired; empty if it was */
    private void report(FindingKind kind, int shard, VersionVector applied, ElementRow row, String detail) {
        Subject subject = row.key().subject();
        boolean missing = kind == FindingKind.ELEMENT_ROW_MISSING;
        findings.drift(
                subject,
                new AuditFinding(
                        kind,
                        shard,
                        Optional.of(Labels.subject(subject)),
                        Labels.counted(subject, 0),
                        Labels.element(row.key()),
                        Optional.empty(),
                        missing ? 1 : 0,
                        missing ? 0 : 1,
                        detail.isEmpty(),
                        detail,
                        applied));
    }

    /** Has the replica rederive the rows and waits for the result. Returns the rows that are still wrong. */
    private Set<ElementRow> repair(int shard, List<ElementRow> rows) {
        node.repairs().deliver(shard, new Input.DeriveRows(List.copyOf(rows)));
        long start = pacer.nanos();
        Set<ElementRow> left = new HashSet<>(rows);
        while (!left.isEmpty() && pacer.nanos() - start < REPAIR_NANOS) {
            pacer.pause(POLL_MILLIS);
            try (ShardReadSnapshot readSnapshot =
                    node.store().get().shard(shard).readSnapshot()) {
                left = wrong(readSnapshot, left);
            }
        }
        return left;
    }

    /** The rows that are stray or missing. */
    private static Set<ElementRow> wrong(ShardReadSnapshot readSnapshot, Set<ElementRow> rows) {
        List<ElementRow> asked = new ArrayList<>(rows);
        Set<ElementRow> there = readSnapshot.elementRows(asked);
        List<StoredRegister> registers =
                readSnapshot.registers(asked.stream().map(ElementRow::key).toList());
        Set<ElementRow> wrong = new HashSet<>();
        for (int i = 0; i < asked.size(); i++) {
            ElementRow row = asked.get(i);
            if (there.contains(row) != row.matches(registers.get(i))) {
                wrong.add(row);
            }
        }
        return wrong;
    }
}
