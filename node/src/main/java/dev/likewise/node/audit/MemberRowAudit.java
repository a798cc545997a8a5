package dev.likewise.node.audit;

import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.AuditReport.AuditFinding;
import dev.likewise.node.api.AuditReport.AuditFinding.Kind;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/** Finds, reports and repairs member rows (the rows of members' lists) that contradict their registers. One thread. */
final class MemberRowAudit {
    private static final int PIECE_ROWS = 1_000;

    /** The most rows that one step repairs. */
    private static final int REPAIR_ROWS = 256;

    private static final long REPAIR_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LOOK_MILLIS = 5;

    private final AuditedNode node;
    private final Findings findings;
    private final Pacer pacer;
    private final boolean repair;

    MemberRowAudit(AuditedNode node, Findings findings, Pacer pacer) {
        this.node = node;
        this.findings = findings;
        this.pacer = pacer;
        this.repair = findings.request().repair();
    }

    /**
     * Scans all member rows for stray ones. A tap may come between reading a row and reading its register, so a
     * doubtful row is checked again at a pinned moment.
     *
     * @param wanted the subjects to check; rows of other subjects are skipped
     * @param lost receives the subject and shard of each register that is lost or altered
     */
    void scan(Predicate<Subject> wanted, ObjIntConsumer<Subject> lost) {
        NodeStore store = node.store().get();
        Optional<MemberRow> after = Optional.empty();
        List<MemberRow> piece = store.memberRows(after, PIECE_ROWS);
        while (!piece.isEmpty()) {
            pacer.read(piece.size());
            findings.memberRows(piece.size());
            look(store, piece.stream().filter(row -> wanted.test(row.subject())).toList(), lost);
            after = Optional.of(piece.get(piece.size() - 1));
            piece = store.memberRows(after, PIECE_ROWS);
        }
    }

    private void look(NodeStore store, List<MemberRow> piece, ObjIntConsumer<Subject> lost) {
        Map<Integer, List<MemberRow>> byShard = new TreeMap<>();
        piece.forEach(row -> byShard.computeIfAbsent(node.placement().shardOf(row.key()), shard -> new ArrayList<>())
                .add(row));
        byShard.forEach((shard, some) -> {
            Set<MemberRow> doubted = doubted(store.shard(shard), some);
            if (!doubted.isEmpty()) {
                lookAgain(store, shard, doubted, lost);
            }
        });
    }

    private static Set<MemberRow> doubted(ShardReader shard, List<MemberRow> rows) {
        Set<MemberRow> doubted = new HashSet<>();
        for (MemberRow row : rows) {
            try {
                if (!row.follows(shard.register(row.key()))) {
                    doubted.add(row);
                }
            } catch (StoreException unreadable) {
                // The audit of the shard reports an unreadable register. Here the other rows must still be checked.
            }
        }
        return doubted;
    }

    private void lookAgain(NodeStore store, int shard, Set<MemberRow> doubted, ObjIntConsumer<Subject> lost) {
        try (ShardMoment moment = store.shard(shard).moment()) {
            List<MemberRow> stray =
                    wrong(moment, moment.memberRows(doubted)).stream().sorted().toList();
            noteLostRegisters(moment, shard, stray, lost);
            found(Kind.MEMBER_ROW_STRAY, shard, moment.state().applied(), stray);
        }
    }

    /**
     * A stray row proves a lost or altered register if there is no register, or an absent one with the row's time. A
     * row beside a later register is only left over.
     */
    private static void noteLostRegisters(
            ShardMoment moment, int shard, List<MemberRow> stray, ObjIntConsumer<Subject> lost) {
        List<StoredRegister> registers =
                moment.registers(stray.stream().map(MemberRow::key).toList());
        for (int i = 0; i < stray.size(); i++) {
            MemberRow row = stray.get(i);
            StoredRegister stored = registers.get(i);
            if (stored.isNone() || stored.register().since().equals(row.time())) {
                lost.accept(row.subject(), shard);
            }
        }
    }

    /**
     * Reports wrong rows of one shard, and repairs them if asked to.
     *
     * @param applied the shard's applied vector when the rows were read
     */
    void found(Kind kind, int shard, VersionVector applied, List<MemberRow> rows) {
        for (int from = 0; from < rows.size(); from += REPAIR_ROWS) {
            List<MemberRow> some = rows.subList(from, Math.min(rows.size(), from + REPAIR_ROWS));
            Set<MemberRow> left = repair ? repair(shard, some) : new HashSet<>(some);
            some.forEach(row -> report(kind, shard, applied, row, !left.contains(row)));
        }
    }

    private void report(Kind kind, int shard, VersionVector applied, MemberRow row, boolean repaired) {
        Subject subject = row.subject();
        boolean missing = kind == Kind.MEMBER_ROW_MISSING;
        findings.drift(new AuditFinding(
                kind,
                shard,
                Optional.of(Labels.subject(subject)),
                Labels.counted(subject, 0),
                Labels.member(row.key()),
                Optional.empty(),
                missing ? 1 : 0,
                missing ? 0 : 1,
                repaired,
                detail(repaired),
                applied));
    }

    private String detail(boolean repaired) {
        if (repaired) {
            return "";
        }
        return repair ? Suspect.REPAIR_UNSEEN : "audit with repair, and it follows from its register again";
    }

    /** Asks the replica to derive rows again and waits for the result. Returns the rows that are still wrong. */
    private Set<MemberRow> repair(int shard, List<MemberRow> rows) {
        node.repairs().deliver(shard, new Input.DeriveRows(List.copyOf(rows)));
        long start = pacer.nanos();
        Set<MemberRow> left = new HashSet<>(rows);
        while (!left.isEmpty() && pacer.nanos() - start < REPAIR_NANOS) {
            pacer.pause(LOOK_MILLIS);
            try (ShardMoment moment = node.store().get().shard(shard).moment()) {
                left = wrong(moment, left);
            }
        }
        return left;
    }

    /** The rows that are stray or missing. */
    private static Set<MemberRow> wrong(ShardMoment moment, Set<MemberRow> rows) {
        List<MemberRow> asked = new ArrayList<>(rows);
        Set<MemberRow> there = moment.memberRows(asked);
        List<StoredRegister> registers =
                moment.registers(asked.stream().map(MemberRow::key).toList());
        Set<MemberRow> wrong = new HashSet<>();
        for (int i = 0; i < asked.size(); i++) {
            MemberRow row = asked.get(i);
            if (there.contains(row) != row.follows(registers.get(i))) {
                wrong.add(row);
            }
        }
        return wrong;
    }
}
