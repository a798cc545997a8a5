package dev.likewise.node;

import static dev.likewise.node.TestCluster.count;
import static dev.likewise.node.TestCluster.tap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.AuditReport.AuditFinding;
import dev.likewise.node.api.AuditReport.AuditFinding.FindingKind;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.Faults.LinkFault;
import dev.likewise.node.runtime.store.Tampering;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.UnreadableRowException;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Corrupts the store of one region, and checks that the audit finds the damage and has it repaired. */
@Slow
class AuditRepairTest {
    private static final Subject POST = Subject.post("p1");
    private static final RegisterKey OF_US = RegisterKey.like("p1", "u0");
    private static final int USERS = 30;

    @TempDir
    Path dir;

    private TestCluster cluster;

    /** The users of each region like a post, and one user of each region unlikes it in another region. */
    @BeforeEach
    void likes() throws Exception {
        cluster = new TestCluster(dir);
        List<Node> nodes = List.of(cluster.bootstrap("us"), cluster.bootstrap("eu"), cluster.bootstrap("ap"));
        List<CompletableFuture<WriteResult>> responses = new ArrayList<>();
        for (int user = 0; user < USERS; user++) {
            responses.add(tap(nodes.get(user % 3), "p1", "u" + user, true));
            responses.add(tap(nodes.get(user % 3), "p2", "u" + user, true));
        }
        TestCluster.await(responses);
        cluster.awaitConverged();
        TestCluster.await(List.of(
                tap(nodes.get(1), "p1", "u3", false),
                tap(nodes.get(2), "p1", "u4", false),
                tap(nodes.get(0), "p1", "u5", false)));
        cluster.awaitConverged();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    /** Stops a region's node, modifies its store, and restarts it. */
    private Node tamper(String region, Consumer<Tampering> how) {
        cluster.stop(region);
        try (Tampering tampering = Tampering.with(dir.resolve(region))) {
            how.accept(tampering);
        }
        Node again = cluster.start(cluster.config(region));
        awaitSameVectors();
        return again;
    }

    private void awaitSameVectors() {
        cluster.awaitSame(
                node -> node.view().shards().stream().map(ShardView::applied).toList());
    }

    static AuditReport audit(Node node, String... posts) {
        Audits.Started started = node.audits().start(new Audits.Request(List.of(posts), false));
        assertThat(started.fresh()).isTrue();
        await().until(() ->
                node.audits().find(started.id()).orElseThrow().finishedAt().isPresent());
        AuditReport report = node.audits().find(started.id()).orElseThrow();
        assertThat(report.state()).as(report.detail()).isEqualTo(AuditReport.AuditState.DONE);
        return report;
    }

    private static AuditFinding only(AuditReport report, FindingKind kind) {
        List<AuditFinding> found =
                report.drift().stream().filter(one -> one.kind() == kind).toList();
        assertThat(found).as("%s", report.drift()).hasSize(1);
        return found.get(0);
    }

    private static List<FindingKind> kinds(AuditReport report) {
        return report.drift().stream().map(AuditFinding::kind).toList();
    }

    private void assertClean(Node node) {
        AuditReport report = audit(node);
        assertThat(report.drift()).isEmpty();
        assertThat(report.inFlight()).isEmpty();
        assertThat(node.audits().summary().driftPosts()).isZero();
    }

    private void assertAllAgreeAndAreClean(long count) {
        await().until(() -> Stream.of("us", "eu", "ap").allMatch(region -> count(cluster.get(region), "p1") == count));
        cluster.awaitConverged();
        for (String region : List.of("us", "eu", "ap")) {
            assertThat(count(cluster.get(region), "p1")).isEqualTo(count);
            assertClean(cluster.get(region));
        }
    }

    @Test
    void healthyStoresAreCleanAndTheReportShowsWhatWasRead() {
        for (String region : List.of("us", "eu", "ap")) {
            AuditReport report = audit(cluster.get(region));
            assertThat(report.drift()).isEmpty();
            assertThat(report.inFlight()).isEmpty();
            assertThat(report.shards())
                    .hasSize(4)
                    .allSatisfy(shard -> assertThat(shard.vector())
                            .isEqualTo(cluster.get(region)
                                    .view()
                                    .shards()
                                    .get(shard.shard())
                                    .applied()));
            assertThat(report.shards().stream()
                            .mapToLong(AuditReport.AuditedShard::registers)
                            .sum())
                    .isEqualTo(2 * USERS);
            assertThat(report.totals().elementRows()).isEqualTo(2 * USERS - 3);
            assertThat(cluster.get(region).audits().summary().checkedAt()).contains(report.startedAt());
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "0, 3", "1000000, 0"})
    void wrongOwnEntryIsFoundAndRepairedEverywhere(long positive, long negative) {
        Node us = tamper("us", store -> store.adjustEntry(POST, store.self(), positive, negative));
        AuditReport found = audit(us);
        AuditFinding entry = only(found, FindingKind.OWN_ENTRY);
        assertThat(entry.found() - entry.expected()).isEqualTo(positive - negative);
        assertThat(entry.repaired()).isFalse();
        assertThat(entry.post()).contains(POST);
        assertThat(entry.replica()).contains(us.view().self());
        assertThat(only(found, FindingKind.COUNT).expected()).isEqualTo(USERS - 3);
        assertThat(us.audits().summary().driftPosts()).isEqualTo(1);
        assertThat(MeasuredCluster.scrape(us).sum("likewise_count_drift_posts")).isEqualTo(1);

        assertAllAgreeAndAreClean(USERS - 3);
        assertThat(us.audits().summary().driftPosts()).isZero();
        assertThat(MeasuredCluster.scrape(us).sum("likewise_count_drift_posts")).isZero();
        assertThat(MeasuredCluster.scrape(us).sum("likewise_audit_age_seconds")).isBetween(0.0, 600.0);
    }

    @Test
    void repairOfNamedPostsLeavesOthersUnchanged() {
        Node us = tamper("us", store -> {
            store.adjustEntry(POST, store.self(), 5, 0);
            store.adjustEntry(Subject.post("p2"), store.self(), 7, 0);
        });
        AuditReport report = audit(us, "p2", "p3");
        assertThat(report.drift())
                .isNotEmpty()
                .allMatch(finding -> finding.post().equals(Optional.of(Subject.post("p2"))));
        await().until(() -> count(us, "p2") == USERS);
        assertThat(count(us, "p1")).isEqualTo(USERS + 2);
    }

    @Test
    void repairIsExactUnderConcurrentTaps() throws Exception {
        Node us = tamper("us", store -> store.adjustEntry(POST, store.self(), 0, 7));
        List<CompletableFuture<WriteResult>> responses = Collections.synchronizedList(new ArrayList<>());
        AtomicBoolean repaired = new AtomicBoolean();
        CompletableFuture<Void> tapping = CompletableFuture.runAsync(() -> {
            for (int i = 0; !repaired.get() || i < 500; i++) {
                CompletableFuture<WriteResult> response = tap(us, "p1", "more" + i % 100, i % 3 != 0);
                response.join();
                responses.add(response);
            }
        });
        await().until(() -> responses.size() > 20);
        only(audit(us, "p1"), FindingKind.OWN_ENTRY);
        await().until(() -> MeasuredCluster.scrape(us).sum("likewise_count_repairs_total") > 0);
        repaired.set(true);
        tapping.get();

        cluster.awaitConverged();
        for (String region : List.of("us", "eu", "ap")) {
            assertClean(cluster.get(region));
        }
    }

    @Test
    void missingIndexRowIsRecreated() {
        Node us = tamper(
                "us",
                store -> store.elementRow(OF_US, store.register(OF_US).stamp().time(), false));
        AuditReport found = audit(us);
        assertThat(kinds(found)).containsExactly(FindingKind.ELEMENT_ROW_MISSING);
        assertThat(only(found, FindingKind.ELEMENT_ROW_MISSING).user()).isEqualTo("u0");

        assertThat(found.drift()).singleElement().matches(AuditFinding::repaired);
        assertAllAgreeAndAreClean(USERS - 3);
    }

    @Test
    void indexRowWithoutARegisterIsDeleted() {
        RegisterKey never = RegisterKey.like("p1", "never");
        Node us = tamper("us", store -> {
            store.elementRow(never, HybridTimestamp.ofMicros(7), true);
            store.elementRow(OF_US, HybridTimestamp.ofMicros(8), true);
        });
        AuditReport found = audit(us);
        assertThat(kinds(found)).containsExactly(FindingKind.ELEMENT_ROW_STRAY, FindingKind.ELEMENT_ROW_STRAY);
        assertThat(found.drift()).extracting(AuditFinding::user).containsExactlyInAnyOrder("never", "u0");

        assertThat(found.drift()).hasSize(2).allMatch(AuditFinding::repaired);
        assertAllAgreeAndAreClean(USERS - 3);
        cluster.stop("us");
        try (Tampering tampering = Tampering.with(dir.resolve("us"))) {
            assertThat(tampering.elementRows()).hasSize(2 * USERS - 3);
        }
    }

    /**
     * The counter entry is correct but the register is gone, so adjusting the entry would spread the loss everywhere.
     */
    @ParameterizedTest
    @CsvSource({"erased, everything", "flipped, everything", "erased, p1", "flipped, p1"})
    void lostOrAlteredRegisterIsRestoredAndItsCountLeftUnchanged(String how, String what) {
        Node us = tamper("us", store -> {
            if (how.equals("erased")) {
                store.deleteRegister(OF_US);
            } else {
                store.flipRegister(OF_US);
            }
        });
        AuditReport report = what.equals("p1") ? audit(us, "p1") : audit(us);
        assertThat(kinds(report)).contains(FindingKind.OWN_ENTRY, FindingKind.COUNT);
        AuditFinding entry = only(report, FindingKind.OWN_ENTRY);
        assertThat(entry.found()).isEqualTo(entry.expected() + 1);
        assertThat(entry.repaired()).isFalse();
        assertThat(entry.detail()).contains("anti-entropy repairs this");
        assertThat(count(us, "p1")).isEqualTo(USERS - 3);

        awaitRestored(us);
        assertAllAgreeAndAreClean(USERS - 3);
    }

    private static void awaitRestored(Node node) {
        await().ignoreException(UnreadableRowException.class)
                .until(() ->
                        node.reads().registers(List.of(OF_US)).get(0).register().present());
    }

    @Test
    void alteredRegisterOfAnotherRegionIsRestored() {
        ReplicaId us = cluster.get("us").view().self();
        Node eu = tamper("eu", store -> store.flipRegister(OF_US));
        AuditReport report = audit(eu);
        AuditFinding entry = only(report, FindingKind.FOREIGN_ENTRY);
        assertThat(entry.replica()).contains(us);
        assertThat(entry.repaired()).isFalse();
        assertThat(entry.detail()).contains("anti-entropy repairs this");
        assertThat(only(report, FindingKind.COUNT).repaired()).isFalse();
        assertThat(count(eu, "p1")).isEqualTo(USERS - 3);
        assertThat(eu.audits().summary().driftPosts()).isEqualTo(1);
        awaitRestored(eu);
        assertAllAgreeAndAreClean(USERS - 3);
    }

    @Test
    void copyThatIsTooHighIsRepairedByItsOwner() {
        ReplicaId us = cluster.get("us").view().self();
        Node eu = tamper("eu", store -> store.adjustEntry(POST, us, 2, 0));
        AuditReport report = audit(eu);
        assertThat(kinds(report)).containsExactlyInAnyOrder(FindingKind.FOREIGN_ENTRY, FindingKind.COUNT);
        assertThat(report.drift()).noneMatch(AuditFinding::repaired);
        assertAllAgreeAndAreClean(USERS - 3);
    }

    @Test
    void unreadableRowIsReportedAndAllOtherRowsAreAudited() {
        int shard = cluster.get("us").view().placement().shardOf(OF_US);
        cluster.stop("us");
        Tampering.garbleRegister(dir.resolve("us"), shard, OF_US);
        Node us = cluster.start(cluster.config("us"));
        AuditReport report = audit(us);
        assertThat(only(report, FindingKind.UNREADABLE).detail()).contains("a row of registers cannot be read");
        assertThat(only(report, FindingKind.UNREADABLE).shard()).isEqualTo(shard);
        assertThat(only(report, FindingKind.UNREADABLE).post()).contains(POST);
        assertThat(kinds(report)).containsExactly(FindingKind.UNREADABLE);
        assertThat(report.shards()).hasSize(4);
        assertThat(us.audits().summary().checkedAt()).isEmpty();
        awaitRestored(us);
        assertAllAgreeAndAreClean(USERS - 3);
    }

    /**
     * A state that persists for hours during a partition is not drift: eu has the like from us, which owes a
     * correction.
     */
    @Test
    void doubleLikeWithPartitionedCorrectionIsReportedAsInFlight() throws Exception {
        Node us = cluster.get("us");
        Node eu = cluster.get("eu");
        Node ap = cluster.get("ap");
        partition(eu, "us");
        partition(eu, "ap");
        TestCluster.await(List.of(tap(us, "p1", "both", true)));
        await().until(() -> count(ap, "p1") == USERS - 2);
        TestCluster.await(List.of(tap(eu, "p1", "both", true)));
        partition(us, "ap");
        eu.faults().orElseThrow().healLink("ap");
        await().until(() -> count(eu, "p1") == USERS - 1);

        AuditReport first = audit(eu);
        assertThat(first.drift()).isEmpty();
        assertThat(first.inFlight()).extracting(AuditFinding::kind).contains(FindingKind.COUNT);
        AuditReport second = audit(eu);
        assertThat(second.drift()).isEmpty();
        assertThat(second.inFlight()).anyMatch(one -> one.detail().contains("no progress since the previous audit"));

        us.faults().orElseThrow().healLink("ap");
        eu.faults().orElseThrow().healLink("us");
        assertAllAgreeAndAreClean(USERS - 2);
    }

    private static void partition(Node node, String peer) {
        node.faults().orElseThrow().putLinkFault(peer, LinkFault.PARTITION);
    }
}
