package dev.likewise.node.testing;

import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.AuditReport.AuditFinding;
import dev.likewise.node.api.AuditReport.AuditProgress;
import dev.likewise.node.api.AuditReport.AuditState;
import dev.likewise.node.api.AuditReport.AuditedShard;
import dev.likewise.node.api.AuditReport.Totals;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Sample audit reports: one that has just started, and one with every kind of finding. */
public final class TestAudits {
    private static final VersionVector APPLIED = VersionVector.EMPTY.with(MemoryNode.SELF, new LogPosition(17, 99));
    private static final Instant START = Instant.parse("2026-01-31T09:30:00Z");

    private TestAudits() {}

    public static AuditReport running(boolean acceptLoss, String... posts) {
        return new AuditReport(
                "k3-1",
                AuditState.RUNNING,
                "",
                false,
                acceptLoss,
                List.of(posts),
                START,
                Optional.empty(),
                new AuditProgress("registers", 1, 4, 1_234),
                Totals.of(0, Map.of(), 0, 0, 0),
                List.of(),
                List.of(),
                List.of());
    }

    public static AuditReport done() {
        List<AuditFinding> everything = Stream.of(AuditFinding.FindingKind.values())
                .map(TestAudits::finding)
                .toList();
        return new AuditReport(
                "k3-1",
                AuditState.DONE,
                "",
                true,
                false,
                List.of(),
                START,
                Optional.of(START.plusMillis(1_500)),
                new AuditProgress("done", 4, 4, 1_234),
                Totals.of(1, Map.of(AuditFinding.FindingKind.COUNT, 1L), 1, 1, 9),
                List.of(new AuditedShard(2, APPLIED, 1, 7, 40)),
                everything,
                List.of(finding(AuditFinding.FindingKind.COUNT)));
    }

    private static AuditFinding finding(AuditFinding.FindingKind kind) {
        boolean unreadable = kind == AuditFinding.FindingKind.UNREADABLE;
        return new AuditFinding(
                kind,
                unreadable ? AuditFinding.NO_SHARD : 2,
                unreadable ? Optional.empty() : Optional.of(Subject.post("p1")),
                kind == AuditFinding.FindingKind.COUNT ? "visible comments" : "",
                kind == AuditFinding.FindingKind.ELEMENT_ROW_STRAY ? "u1" : "",
                kind == AuditFinding.FindingKind.OWN_ENTRY ? Optional.of(MemoryNode.SELF) : Optional.empty(),
                3,
                -5,
                false,
                "look there",
                APPLIED);
    }
}
