package dev.likewise.node.runtime.audit;

import static dev.likewise.node.runtime.audit.FakeAuditedNode.OTHER;
import static dev.likewise.node.runtime.audit.FakeAuditedNode.SELF;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.DerivedEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.AuditReport;
import dev.likewise.node.api.AuditReport.AuditFinding;
import dev.likewise.node.api.AuditReport.AuditFinding.FindingKind;
import dev.likewise.node.api.AuditReport.AuditState;
import dev.likewise.node.api.Audits;
import dev.likewise.node.config.Settings.AuditSettings;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.store.Commit.StageWrite;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.testkit.Slow;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Background and requested audits, one at a time, on in-memory replicas. */
@Slow
class AuditorTest {
    private static final Audits.Request ALL = new Audits.Request(List.of(), false);
    private static final Audits.Request ACCEPT_LOSS = new Audits.Request(List.of(), true);
    private static final RegisterKey KEY = RegisterKey.like("p1", "u0");

    private final FakeAuditedNode node = new FakeAuditedNode();
    private Auditor auditor;

    @TempDir
    Path dir;

    private Auditor auditor(long everyMillis) {
        return auditor(everyMillis, System::nanoTime);
    }

    private Auditor auditor(long everyMillis, LongSupplier nanos) {
        auditor = new Auditor(
                new AuditSettings(everyMillis, 1_000),
                node.parts(),
                new DataFiles(dir),
                Clock.systemUTC(),
                nanos,
                new SplittableRandom(7),
                new Supervisor());
        auditor.start();
        return auditor;
    }

    @AfterEach
    void stop() {
        auditor.close();
    }

    private void likes(int users) {
        for (int user = 0; user < users; user++) {
            node.like("p1", "u" + user);
        }
    }

    private AuditReport done(Audits.Request request) {
        Audits.Started started = auditor.start(request);
        assertThat(started.fresh()).isTrue();
        await().until(() -> report(started).finishedAt().isPresent());
        return report(started);
    }

    private AuditReport report(Audits.Started started) {
        return auditor.find(started.id()).orElseThrow();
    }

    @Test
    void secondAuditRequestReturnsTheRunningOne() {
        likes(10_000);
        auditor(0, () -> 1_000 * System.nanoTime());
        Audits.Started first = auditor.start(ALL);
        assertThat(first.fresh()).isTrue();
        assertThat(auditor.start(ALL)).isEqualTo(new Audits.Started(false, first.id()));
        assertThat(auditor.summary().running()).isTrue();
        assertThat(report(first).state()).isEqualTo(AuditState.RUNNING);

        auditor.close();
        assertThat(report(first).state()).isEqualTo(AuditState.STOPPED);
        assertThat(report(first).detail()).isEqualTo("the node is shutting down");
        assertThat(auditor.summary().checkedAt()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1", "0"})
    void backgroundAuditCoversAllSlotsAndRepairs(double sample) {
        node.indexSample = sample;
        likes(10);
        node.draft(KEY)
                .counterEntry(KEY.subject(), SELF, new CounterEntry(12, 0))
                .commit();
        auditor(20);
        await().until(() -> auditor.summary().checkedAt().isPresent());

        assertThat(auditor.summary().driftPosts()).isZero();
        assertThat(count()).isEqualTo(10);
        AuditReport last = auditor.find(auditor.summary().last().orElseThrow()).orElseThrow();
        assertThat(last.background()).isTrue();
        assertThat(last.progress().shards()).isLessThanOrEqualTo(1);
    }

    @Test
    void backgroundAuditOfALargeShardCompletesAlthoughTheNodeKeepsRestarting() {
        List<String> posts = IntStream.range(0, 100)
                .mapToObj(i -> "p" + i)
                .filter(post -> node.placement().shardOf(RegisterKey.like(post, "u")) == 0)
                .limit(3)
                .toList();
        int users = BackgroundRound.RANGE_ROWS / 2;
        posts.forEach(post -> IntStream.range(0, users).forEach(user -> node.like(post, "u" + user)));
        List<AuditReport> reports = new ArrayList<>();

        do {
            // A clock that hardly moves makes each start audit one slot, without pauses.
            AtomicLong clock = new AtomicLong();
            auditor(1, clock::get);
            clock.set(200_000);
            await().until(() ->
                    auditor.summary().last().isPresent() && !auditor.summary().running());
            auditor.close();
            reports.add(lastBackground());
        } while (auditor.summary().checkedAt().isEmpty());

        assertThat(reports)
                .allMatch(report -> report.drift().isEmpty())
                .as("the last ranges of the shard and of the index")
                .anyMatch(report -> report.shards().stream().anyMatch(shard -> shard.registers() == users))
                .anyMatch(report -> report.totals().elementRows() == users);
    }

    private long count() {
        return node.store
                .shard(node.placement().shardOf(KEY))
                .counterEntries(KEY.subject())
                .count();
    }

    @ParameterizedTest
    @CsvSource({"accept, 4, 1", "like again, 5, 1", "accept, 4, 0"})
    void lostRegisterOfALoneNodeIsReportedUntilTheAdviceIsFollowed(String remedy, long expected, double sample) {
        node.indexSample = sample;
        likes(5);
        LwwRegister like =
                node.store.shard(node.placement().shardOf(KEY)).register(KEY).register();
        node.draft(KEY)
                .put(KEY, StoredRegister.NONE)
                .memberRow(ElementRow.of(KEY, like.since()), true)
                .commit();
        auditor(20);
        await().until(() -> auditor.summary().checkedAt().isPresent());

        assertThat(done(ALL).drift())
                .hasSize(3)
                .allMatch(finding -> finding.detail().contains("--accept-loss"))
                .anyMatch(finding -> finding.user().equals("u0"));
        assertThat(auditor.summary().driftPosts()).isOne();
        assertThat(count()).isEqualTo(5);

        if (remedy.equals("accept")) {
            done(ACCEPT_LOSS);
        } else {
            node.like("p1", "u0");
        }

        await().until(() -> auditor.summary().driftPosts() == 0);
        assertThat(count()).isEqualTo(expected);
        assertThat(done(ALL).drift()).isEmpty();
    }

    @Test
    void sampledAuditRepairsNoCountFromARegisterThatTheIndexLacks() {
        node.indexSample = 0;
        likes(5);
        removeIndexRow();
        node.draft(KEY)
                .counterEntry(KEY.subject(), SELF, new CounterEntry(5, 1))
                .commit();

        auditor(20);

        await().until(() -> auditor.summary().checkedAt().isPresent());
        assertThat(auditor.summary().driftPosts()).isOne();
        assertThat(count()).isEqualTo(4);
    }

    @Test
    void requestedAuditChecksTheIndexRowsOutsideTheSample() {
        node.indexSample = 0;
        likes(5);
        removeIndexRow();
        auditor(20);
        await().until(() -> auditor.summary().checkedAt().isPresent());

        assertThat(done(ALL).totals().repaired()).isOne();
    }

    private void removeIndexRow() {
        LwwRegister like =
                node.store.shard(node.placement().shardOf(KEY)).register(KEY).register();
        node.draft(KEY).memberRow(ElementRow.of(KEY, like.since()), false).commit();
    }

    @Test
    void loneNodeRepairsTheEntryOfARetiredReplica() {
        node.members = node.members.with(OTHER, ClusterMember.UNKNOWN.asRetired());
        node.draft(KEY)
                .put(KEY, CommitBuilder.liked(OTHER, 5))
                .delta(OTHER, 20)
                .state(state ->
                        new ShardState(state.applied(), state.purged(), state.horizon(), state.clock(), Set.of(OTHER)))
                .commit();
        node.restart();
        auditor(0);

        assertThat(done(ALL).drift())
                .allMatch(AuditFinding::repaired)
                .extracting(AuditFinding::kind)
                .contains(FindingKind.DERIVED_ENTRY);
        assertThat(count()).isOne();
    }

    @Test
    void driftThatAntiEntropyHasRepairedClearsWithoutAnotherAudit() {
        node.members = node.members.with(OTHER, ClusterMember.UNKNOWN);
        likes(1);
        node.draft(KEY)
                .counterEntry(KEY.subject(), SELF, new CounterEntry(2, 0))
                .commit();
        auditor(0);
        done(ALL);
        assertThat(auditor.summary().driftPosts()).isOne();
        assertThat(count()).as("no peer has confirmed the registers").isEqualTo(2);

        node.draft(KEY)
                .counterEntry(KEY.subject(), SELF, new CounterEntry(2, 1))
                .commit();

        await().until(() -> auditor.summary().driftPosts() == 0);
    }

    @Test
    void requestedAuditPreemptsTheBackgroundAudit() {
        likes(10_000);
        auditor(1, () -> 1_000 * System.nanoTime());
        // The one shard that has something to read takes minutes at this pace.
        await().until(() -> lastBackground().progress().rows() > 0);
        String background = lastBackground().id();
        Audits.Started asked = auditor.start(ALL);

        assertThat(asked.fresh()).isTrue();
        await().until(() -> auditor.find(background).orElseThrow().finishedAt().isPresent());
        AuditReport report = auditor.find(background).orElseThrow();
        assertThat(report.state()).isEqualTo(AuditState.STOPPED);
        assertThat(report.detail()).isEqualTo("another audit was requested");
    }

    private AuditReport lastBackground() {
        await().until(() -> auditor.summary().last().isPresent());
        AuditReport report =
                auditor.find(auditor.summary().last().orElseThrow()).orElseThrow();
        assertThat(report.background()).isTrue();
        return report;
    }

    @Test
    void auditOfAClosedStoreFailsWithTheReason() {
        auditor(0);
        node.store.close();
        AuditReport report = done(ALL);
        assertThat(report.state()).isEqualTo(AuditState.FAILED);
        assertThat(report.detail()).contains("the store was closed").contains("audit again");
    }

    @Test
    void eachKindsEntryIsRepairedEvenIfTheSumIsCorrect() {
        node.write(KEY, CountingRule.put(2, Body.NONE));
        node.write(RegisterKey.like("p1", "u1"), CountingRule.put(3, Body.NONE));
        node.draft(KEY)
                .counterEntry(KEY.subject(), SELF.forKind(2), new CounterEntry(2, 0))
                .counterEntry(KEY.subject(), SELF.forKind(3), new CounterEntry(1, 1))
                .commit();
        node.restart();
        auditor(0);

        assertThat(done(ALL).drift())
                .allMatch(AuditFinding::repaired)
                .extracting(AuditFinding::kind, AuditFinding::of, AuditFinding::expected, AuditFinding::found)
                .containsExactly(
                        tuple(FindingKind.OWN_ENTRY, "reaction 2", 1L, 2L),
                        tuple(FindingKind.OWN_ENTRY, "reaction 3", 1L, 0L),
                        tuple(FindingKind.COUNT, "reaction 2", 1L, 2L),
                        tuple(FindingKind.COUNT, "reaction 3", 1L, 0L));
        assertThat(done(ALL).drift()).isEmpty();
    }

    @Test
    void auditOfAPostCoversItsCommentsAndTheirDependents() {
        List<RegisterKey> keys = List.of(
                new RegisterKey(Subject.comments("p1"), "c1"),
                new RegisterKey(Subject.replies("p1", "c1"), "r1"),
                new RegisterKey(Subject.comments("p2"), "c2"));
        for (RegisterKey key : keys) {
            node.write(key, new Comment(CommentStatus.VISIBLE, "ann", "hello").add(HybridTimestamp.ofMicros(7)));
            node.draft(key)
                    .counterEntry(key.subject(), SELF.forKind(CommentStatus.VISIBLE.kind()), new CounterEntry(5, 0))
                    .commit();
        }
        RegisterKey like = new RegisterKey(Subject.likesOfComment("p1", "r1"), "bob");
        node.draft(like)
                .counterEntry(like.subject(), SELF, new CounterEntry(1, 0))
                .commit();
        node.restart();
        auditor(0, () -> 100 * System.nanoTime());
        node.deaf = true;
        done(ALL);
        node.deaf = false;
        assertThat(auditor.summary().driftPosts()).isEqualTo(4);

        assertThat(done(new Audits.Request(List.of("p1"), false)).drift())
                .allMatch(AuditFinding::repaired)
                .filteredOn(finding -> finding.kind() == FindingKind.OWN_ENTRY)
                .extracting(finding -> finding.post().orElseThrow().localId() + " " + finding.of())
                .containsExactlyInAnyOrder("p1 visible comments", "c1 visible replies", "r1 comment likes");
        assertThat(auditor.summary().driftPosts()).isOne();
    }

    @Test
    void aDamagedCommentIsFoundAndNoFindingHasATextOrAUser() {
        Body truncated = Body.of(1, "@secret".getBytes(StandardCharsets.UTF_8));
        node.write(new RegisterKey(Subject.comments("p1"), "c1"), CountingRule.put(1, truncated));
        RegisterKey block = new RegisterKey(new Subject(Relation.BLOCKS, "secret-ann"), "secret-bob");
        node.draft(block)
                .counterEntry(block.subject(), SELF, new CounterEntry(1, 0))
                .memberRow(ElementRow.of(block, HybridTimestamp.ofMicros(7)), true)
                .commit();
        auditor(0);

        AuditReport report = done(ALL);

        assertThat(report.drift())
                .extracting(AuditFinding::kind, AuditFinding::of)
                .contains(
                        tuple(FindingKind.DAMAGED_COMMENT, "comment c1"),
                        tuple(FindingKind.OWN_ENTRY, "blocks"),
                        tuple(FindingKind.ELEMENT_ROW_STRAY, "blocks"));
        assertThat(report.toString()).doesNotContain("secret");
    }

    @Test
    void missingAndStrayDerivedRowsAreRepairedWithoutNamingTheAuthor() {
        RegisterKey key = new RegisterKey(Subject.comments("p1"), "c1");
        Comment comment = new Comment(Comment.CommentStatus.VISIBLE, "secret", "text");
        node.write(key, comment.add(HybridTimestamp.ofMicros(1)));
        DerivedEntry wrote =
                new DerivedEntry(new RegisterKey(new Subject(Relation.WROTE, "c1"), "secret"), HybridTimestamp.ZERO);
        node.draft(key)
                .memberRow(ElementRow.of(key, wrote), false)
                .memberRow(ElementRow.of(key, DerivedEntry.queued("c1")), true)
                .commit();
        auditor(0);

        AuditReport report = done(ALL);

        assertThat(report.drift())
                .extracting(AuditFinding::kind, AuditFinding::repaired)
                .containsExactlyInAnyOrder(
                        tuple(FindingKind.ELEMENT_ROW_MISSING, true), tuple(FindingKind.ELEMENT_ROW_STRAY, true));
        assertThat(report.toString()).doesNotContain("secret");
        assertThat(done(ALL).isClean()).isTrue();
    }

    @Test
    void thousandFindingsAreListedAndAllAreCountedAndRepaired() {
        node.like("p1", "u0");
        for (int user = 0; user < 1_200; user++) {
            node.draft(KEY)
                    .memberRow(ElementRow.of(RegisterKey.like("p1", "gone" + user), HybridTimestamp.ofMicros(7)), true)
                    .commit();
        }
        auditor(0);
        AuditReport report = done(ALL);
        assertThat(report.drift()).hasSize(AuditReport.LISTED_MAX).allMatch(AuditFinding::repaired);
        assertThat(report.totals().drift()).isEqualTo(1_200);
        assertThat(report.totals().repaired()).isEqualTo(1_200);
        assertThat(report.totals().driftPosts()).isEqualTo(1);
        assertThat(done(ALL).drift()).isEmpty();
    }

    @Test
    void ineffectiveRepairIsNotReportedAsRepaired() {
        node.like("p1", "u0");
        node.draft(KEY)
                .memberRow(ElementRow.of(RegisterKey.like("p1", "gone"), HybridTimestamp.ofMicros(7)), true)
                .commit();
        node.deaf = true;
        // The clock runs a hundred times faster than real time, so that timeouts expire sooner.
        auditor(0, () -> 100 * System.nanoTime());
        AuditReport report = done(ALL);
        assertThat(report.drift()).singleElement().satisfies(finding -> {
            assertThat(finding.repaired()).isFalse();
            assertThat(finding.detail()).contains("audit again");
        });
        assertThat(auditor.summary().driftPosts()).isEqualTo(1);
    }

    @Test
    void foreignEntriesAreCheckedOnlyAfterConvergence() {
        node.members = node.members.with(OTHER, ClusterMember.UNKNOWN);
        node.like("p1", "u0");
        node.draft(KEY)
                .counterEntry(KEY.subject(), OTHER, new CounterEntry(2, 0))
                .commit();
        auditor(0);
        AuditReport unknown = done(ALL);
        assertThat(unknown.drift()).isEmpty();
        assertThat(unknown.inFlight())
                .extracting(AuditFinding::kind)
                .containsExactlyInAnyOrder(FindingKind.FOREIGN_ENTRY, FindingKind.COUNT);

        int shard = node.placement().shardOf(KEY);
        VersionVector applied = node.store.shard(shard).state().applied();
        node.step(shard, new Input.PeerReport(OTHER, new PeerView(applied, VersionVector.EMPTY, HybridTimestamp.ZERO)));
        AuditReport known = done(ALL);
        assertThat(known.drift())
                .extracting(AuditFinding::kind)
                .containsExactlyInAnyOrder(FindingKind.FOREIGN_ENTRY, FindingKind.COUNT);
        assertThat(known.inFlight()).isEmpty();
    }

    @Test
    void entriesOfARetiredReplicaAreNotCheckedUntilDerived() {
        node.members = node.members.with(OTHER, ClusterMember.UNKNOWN.asRetired());
        node.draft(KEY)
                .counterEntry(KEY.subject(), OTHER, new CounterEntry(2, 0))
                .commit();
        auditor(0);
        assertThat(done(ALL).drift()).isEmpty();
        assertThat(done(ALL).inFlight()).isNotEmpty();
    }

    @Test
    void nothingIsDecidedDuringASnapshotMerge() {
        node.draft(KEY)
                .counterEntry(KEY.subject(), OTHER, new CounterEntry(2, 0))
                .stage(new StageWrite.Put(5, 0, new byte[1]))
                .commit();
        auditor(0);
        AuditReport report = done(ALL);
        assertThat(report.drift()).isEmpty();
        assertThat(report.inFlight()).isNotEmpty();
    }

    @Test
    void differenceResolvedWhileWaitingIsNotAFinding() {
        node.members = node.members.with(OTHER, ClusterMember.UNKNOWN);
        node.like("p1", "u0");
        node.draft(KEY)
                .counterEntry(KEY.subject(), OTHER, new CounterEntry(2, 0))
                .commit();
        // The clock stands still, so the audit waits for as long as the difference remains.
        auditor(0, () -> 0);
        Audits.Started started = auditor.start(ALL);
        await().until(() -> report(started).progress().shardsDone() == 4);
        // The missing data arrives in a delta, which advances the version vector, so the audit measures again.
        node.draft(KEY)
                .put(RegisterKey.like("p1", "a"), CommitBuilder.liked(OTHER, 5))
                .put(RegisterKey.like("p1", "b"), CommitBuilder.liked(OTHER, 6))
                .delta(OTHER, 20)
                .commit();
        await().until(() -> report(started).finishedAt().isPresent());
        assertThat(report(started).drift()).isEmpty();
        assertThat(report(started).inFlight()).isEmpty();
    }

    @Test
    void oldestReportsAreEvicted() {
        auditor(0);
        String first = done(ALL).id();
        for (int i = 0; i < 63; i++) {
            done(new Audits.Request(List.of("p1"), false));
        }
        assertThat(auditor.find(first)).isPresent();
        done(new Audits.Request(List.of("p1"), false));
        assertThat(auditor.find(first)).isEmpty();
    }
}
