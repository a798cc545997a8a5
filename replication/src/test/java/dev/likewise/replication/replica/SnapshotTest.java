package dev.likewise.replication.replica;

import static dev.likewise.replication.replica.EagerGcCluster.A;
import static dev.likewise.replication.replica.EagerGcCluster.B;
import static dev.likewise.replication.replica.EagerGcCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.Message;
import dev.likewise.replication.wire.SnapshotHeads;
import dev.likewise.replication.wire.SnapshotHeads.StagingMetadata;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    private static final SnapshotSettings SMALL = new SnapshotSettings(2, 2, 2_000, 10_000, 2);

    private final EagerGcCluster eagerGc = new EagerGcCluster(SMALL, 0);
    private final TestCluster cluster = eagerGc.cluster;

    /** C misses deltas that A and B have trimmed, and then reconnects to A only. */
    private void laggingReplica() {
        eagerGc.add(A);
        eagerGc.add(B);
        eagerGc.add(C);
        cluster.link(A, B);
        cluster.link(A, C);
        cluster.link(B, C);
        eagerGc.like(C, "p", "x");
        eagerGc.settle();
        cluster.partition(A, C);
        cluster.partition(B, C);
        for (int i = 0; i < 7; i++) {
            eagerGc.like(A, "p" + i % 3, "u" + i);
            eagerGc.unlike(B, "p", "v" + i);
        }
        eagerGc.like(A, "p", "x");
        eagerGc.settle();
    }

    private long chunks() {
        return eagerGc.sent.stream()
                .filter(message -> message.frame().getKindCase() == Frame.KindCase.SNAPSHOT_PART)
                .count();
    }

    @Test
    void replicaBehindTheTrimmedLogCatchesUp() {
        laggingReplica();
        cluster.link(A, C);
        eagerGc.settle();
        assertThat(chunks()).isGreaterThan(5);
        assertThat(cluster.get(C).reader().state().applied())
                .isEqualTo(cluster.get(A).reader().state().applied());
        assertThat(cluster.get(C).reader().staged()).isEmpty();
        cluster.link(B, C);
        eagerGc.settle();
        cluster.assertAgreement();
    }

    /** Members come with reports, which wake the shard; until then stepping it again and again would change nothing. */
    @Test
    void aMergeThatWaitsForRetiredReplicasDoesNotKeepItsWriterBusy() {
        TestReplica newcomer = TestReplica.newcomer(A, ReplicaSettings.STANDARD);
        MemberTable active = MemberTable.EMPTY.with(B, ClusterMember.UNKNOWN);
        MemberTable retired = active.with(C, ClusterMember.UNKNOWN.asRetired());
        PeerView donor = Steps.view(VersionVector.EMPTY);
        StepOutcome asked = newcomer.step(
                Steps.at(1), new Input.MembersUpdate(active), new Input.PeerUp(B, donor), new Input.Tick());
        long id = asked.sends().stream()
                .map(StepOutcome.Send::message)
                .filter(Message.SnapshotPull.class::isInstance)
                .mapToLong(pull -> ((Message.SnapshotPull) pull).id())
                .findFirst()
                .orElseThrow();
        byte[] head = SnapshotHeads.write(retired, ShardState.EMPTY);
        StepOutcome staged =
                newcomer.step(Steps.at(2), new Input.Received(B, new Message.SnapshotPart(id, 1, true, head)));
        assertThat(staged.unfinished()).isFalse();
        assertThat(newcomer.step(Steps.at(3), new Input.Proceed()).unfinished()).isFalse();

        StepOutcome afterUpdate = newcomer.step(Steps.at(4), new Input.MembersUpdate(retired));
        assertThat(afterUpdate.unfinished()).isTrue();
        for (int i = 5; afterUpdate.unfinished(); i++) {
            afterUpdate = newcomer.step(Steps.at(i), new Input.Proceed());
        }
        assertThat(afterUpdate.view().pending()).isFalse();
    }

    /** A user who pages through their likes must not miss one because it was repeated in the meantime. */
    @Test
    void aLikeThatIsRepeatedKeepsItsPlaceInListsEverywhere() {
        laggingReplica();
        eagerGc.like(A, "first", "x");
        eagerGc.like(A, "second", "x");
        List<ElementRow> before = likesOfX(A);
        eagerGc.settle();
        eagerGc.like(B, "first", "x");
        eagerGc.settle();
        cluster.link(A, C);
        eagerGc.settle();
        cluster.link(B, C);
        eagerGc.settle();

        assertThat(before).hasSize(3);
        assertThat(List.of(A, B, C)).allSatisfy(id -> assertThat(likesOfX(id)).isEqualTo(before));
        cluster.assertAgreement();
    }

    private List<ElementRow> likesOfX(ReplicaId id) {
        return cluster.get(id).elementRows().stream()
                .filter(row -> row.element().equals("x"))
                .toList();
    }

    @Test
    void receiversOwnWritesSurviveTheMerge() {
        laggingReplica();
        eagerGc.like(C, "p0", "u0");
        eagerGc.like(C, "p0", "mine");
        eagerGc.unlike(C, "p", "x");
        cluster.link(A, C);
        eagerGc.settle();
        cluster.link(B, C);
        eagerGc.settle();
        cluster.assertAgreement();
        assertThat(cluster.get(A).counterEntries("p0").count()).isEqualTo(4);
    }

    @Test
    void tapsGoOnWhileASnapshotIsStagedAndMerged() {
        laggingReplica();
        cluster.link(A, C);
        for (int i = 0; i < 300; i++) {
            eagerGc.like(C, "q", "w" + i % 11);
            cluster.take(A, C).ifPresent(cluster::deliver);
            cluster.take(C, A).ifPresent(cluster::deliver);
        }
        eagerGc.settle();
        assertThat(cluster.get(A).counterEntries("q").count()).isEqualTo(11);
        cluster.link(B, C);
        eagerGc.settle();
        cluster.assertAgreement();
    }

    /** Counts are not published until the merge ends, so only the count lane's values are shown until then. */
    @Test
    void laneValuesStayUntilTheMergeEnds() {
        laggingReplica();
        TestReplica other = TestReplica.of("d");
        other.step(Steps.at(1), Steps.like("p", "w"));
        cluster.link(A, C);
        for (int i = 0; i < 1_000 && !isMerging(); i++) {
            cluster.take(A, C).ifPresent(cluster::deliver);
            cluster.take(C, A).ifPresent(cluster::deliver);
            cluster.step(A);
        }
        StoredDelta delta = Steps.log(other, other.id).get(0);
        NavigableMap<Subject, PnVector> entries =
                new TreeMap<>(Map.of(Subject.post("p"), PnVector.of(other.id, new CounterEntry(1, 0))));
        cluster.step(C, new Input.Received(other.id, new Message.CountLane(delta.position(), entries)));
        StepOutcome merging = cluster.step(C, Steps.deltas(other.id, List.of(delta)));

        assertThat(merging.view().pending()).isTrue();
        assertThat(merging.view().applied().seq(other.id)).isEqualTo(1);
        assertThat(merging.counts()).isEmpty();
        assertThat(cluster.get(C).laneEntries()).containsKey(Subject.post("p"));
        cluster.deliverAll();
        assertThat(cluster.get(C).view().pending()).isFalse();
        assertThat(cluster.get(C).laneEntries()).isEmpty();
        assertThat(cluster.get(C).counterEntry("p", other.id)).isEqualTo(new CounterEntry(1, 0));
    }

    private boolean isMerging() {
        return cluster.get(C)
                .reader()
                .staged()
                .map(staged -> StagingMetadata.read(staged.metadata()).isComplete())
                .orElse(false);
    }

    @Test
    void stagingAndMergingResumeAfterRestart() {
        for (int after = 1; after < 60; after++) {
            SnapshotTest again = new SnapshotTest();
            again.laggingReplica();
            again.cluster.link(A, C);
            for (int i = 0; i < after; i++) {
                again.cluster.take(A, C).ifPresent(again.cluster::deliver);
                again.cluster.take(C, A).ifPresent(again.cluster::deliver);
            }
            again.cluster.restart(C, again.cluster.get(C)::restart);
            again.eagerGc.settle();
            again.cluster.link(B, C);
            again.eagerGc.settle();
            again.cluster.assertAgreement();
            assertThat(again.cluster.get(C).reader().staged())
                    .as("after %d", after)
                    .isEmpty();
        }
    }

    @Test
    void restartedSourceServesANewSnapshot() {
        laggingReplica();
        cluster.link(A, C);
        for (int i = 0; i < 6; i++) {
            cluster.take(A, C).ifPresent(cluster::deliver);
            cluster.take(C, A).ifPresent(cluster::deliver);
        }
        assertThat(cluster.get(C).reader().staged()).isPresent();
        cluster.restart(A, cluster.get(A)::restart);
        eagerGc.settle();
        cluster.pass(20_000);
        eagerGc.settle();
        cluster.link(B, C);
        eagerGc.settle();
        cluster.assertAgreement();
        assertThat(cluster.get(C).reader().staged()).isEmpty();
    }

    @Test
    void unreachableSourceIsReplaced() {
        laggingReplica();
        cluster.link(A, C);
        for (int i = 0; i < 6; i++) {
            cluster.take(A, C).ifPresent(cluster::deliver);
            cluster.take(C, A).ifPresent(cluster::deliver);
        }
        cluster.partition(A, C);
        cluster.link(B, C);
        eagerGc.settle();
        cluster.pass(20_000);
        eagerGc.settle();
        assertThat(cluster.get(C).reader().staged()).isEmpty();
        assertThat(cluster.get(C).registers()).isEqualTo(cluster.get(B).registers());
    }

    @Test
    void receiverNeitherPurgesNorServesSnapshots() {
        laggingReplica();
        eagerGc.unlike(C, "q", "x");
        cluster.link(A, C);
        cluster.take(A, C).ifPresent(cluster::deliver);
        cluster.take(A, C).ifPresent(cluster::deliver);
        TestReplica c = cluster.get(C);
        for (int i = 0; i < 20 && c.reader().staged().isEmpty(); i++) {
            cluster.take(A, C).ifPresent(cluster::deliver);
            cluster.take(C, A).ifPresent(cluster::deliver);
        }
        assertThat(c.view().pending()).isTrue();
        StepOutcome asked = cluster.step(C, new Input.Received(A, new Message.SnapshotPull(7, 1)));
        assertThat(asked.sends()).anySatisfy(send -> assertThat(send.message()).isEqualTo(new Message.SnapshotGone(7)));
    }

    private static final Input FIRST = new Input.Received(C, new Message.SnapshotPull(7, 1));

    /** A learns that it is missing deltas of C, and pulls them. */
    private StepOutcome askC() {
        return cluster.step(A, new Input.Received(C, new Message.Trimmed(C, 1_000)));
    }

    private static List<Message> messages(StepOutcome outcome) {
        return outcome.sends().stream().map(StepOutcome.Send::message).toList();
    }

    @Test
    void smallerIdYieldsInAMutualWait() {
        laggingReplica();
        cluster.link(A, C);
        askC();
        assertThat(cluster.get(A).view().pending()).isTrue();
        StepOutcome asked = cluster.step(A, FIRST);
        assertThat(messages(asked)).anyMatch(Message.SnapshotPart.class::isInstance);
        assertThat(cluster.get(A).view().pending()).isFalse();
        assertThat(cluster.get(A).reader().staged()).isEmpty();
    }

    @Test
    void openSnapshotIsServedWhileTheSourceIsPending() {
        laggingReplica();
        cluster.link(A, C);
        cluster.step(A, FIRST);
        askC();
        assertThat(cluster.get(A).view().pending()).isTrue();
        StepOutcome asked = cluster.step(A, new Input.Received(C, new Message.SnapshotPull(7, 2)));
        assertThat(messages(asked)).anyMatch(Message.SnapshotPart.class::isInstance);
    }

    @Test
    void delayedRequestOpensNoSecondReadSnapshot() {
        laggingReplica();
        cluster.step(A, FIRST);
        cluster.step(A, new Input.Received(C, new Message.SnapshotPull(9, 1)));
        assertThat(messages(cluster.step(A, FIRST))).contains(new Message.SnapshotGone(7));
    }

    @Test
    void firstChunkIsAskedForUnderANewIdEachTime() {
        laggingReplica();
        cluster.link(A, C);
        long first = idOf(askC());
        cluster.pass(SMALL.retryMillis());
        assertThat(cluster.get(A).reader().staged().orElseThrow().id()).isGreaterThan(first);
    }

    @Test
    void idsIncreaseAcrossACorrectedClockAndARestart() {
        laggingReplica();
        cluster.link(A, C);
        cluster.offsetClock(A, 86_400_000_000L);
        long first = idOf(askC());
        cluster.offsetClock(A, 0);
        cluster.step(A, new Input.Received(C, new Message.SnapshotGone(first)));
        long second = idOf(askC());
        cluster.step(A, new Input.Received(C, new Message.SnapshotGone(second)));
        long third = idOf(askC());
        cluster.step(A, new Input.Received(C, new Message.SnapshotGone(third)));
        cluster.restart(A, cluster.get(A)::restart);

        assertThat(List.of(first, second, third, idOf(askC()))).isSorted().doesNotHaveDuplicates();
    }

    private static long idOf(StepOutcome outcome) {
        return messages(outcome).stream()
                .filter(Message.SnapshotPull.class::isInstance)
                .map(message -> ((Message.SnapshotPull) message).id())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void joiningReplicaAcceptsOnlyASnapshotAndIsExact() {
        laggingReplica();
        ReplicaId d = TestReplica.id("d");
        TestReplica newcomer = eagerGc.addNewcomer(d);
        assertThat(newcomer.view().pending()).isTrue();
        cluster.link(A, d);
        eagerGc.settle();
        assertThat(newcomer.view().pending()).isFalse();
        assertThat(newcomer.registers()).isEqualTo(cluster.get(A).registers());
        eagerGc.like(d, "p", "new");
        cluster.link(A, C);
        cluster.link(B, C);
        cluster.link(B, d);
        cluster.link(C, d);
        eagerGc.settle();
        cluster.assertAgreement();
    }

    @Test
    void joiningReplicaWaitsIfAllPeersAreJoining() {
        ReplicaId d = TestReplica.id("d");
        eagerGc.addNewcomer(d);
        eagerGc.addNewcomer(A);
        cluster.link(A, d);
        eagerGc.settle();
        assertThat(cluster.get(A).view().pending()).isTrue();
        assertThat(cluster.get(d).view().pending()).isTrue();
        eagerGc.add(B);
        eagerGc.like(B, "p", "x");
        cluster.link(B, d);
        eagerGc.settle();
        assertThat(cluster.get(A).view().pending()).isFalse();
        assertThat(cluster.get(A).register(RegisterKey.like("p", "x")).present())
                .isTrue();
    }

    @Test
    void nonMemberIsNotServed() {
        laggingReplica();
        ReplicaId nonMember = TestReplica.id("stranger");
        StepOutcome asked = cluster.step(A, new Input.Received(nonMember, new Message.SnapshotPull(7, 1)));
        assertThat(asked.sends()).containsExactly(new StepOutcome.Send(nonMember, new Message.SnapshotGone(7)));
    }

    @Test
    void chunkThatCannotBeReadEndsTheSnapshotAndIsReported() {
        laggingReplica();
        cluster.link(A, C);
        TestReplica c = cluster.get(C);
        for (int i = 0;
                i < 40 && c.reader().staged().map(staged -> staged.last()).orElse(0) == 0;
                i++) {
            cluster.take(A, C).ifPresent(cluster::deliver);
            cluster.take(C, A).ifPresent(cluster::deliver);
        }
        long id = c.reader().staged().orElseThrow().id();
        int next = c.reader().staged().orElseThrow().last() + 1;
        cluster.step(C, new Input.Received(A, new Message.SnapshotPart(id, next, false, new byte[] {9, 9})));
        assertThat(eagerGc.faults)
                .extracting(StepOutcome.ReplicaFault::kind)
                .contains(StepOutcome.ReplicaFault.Kind.SNAPSHOT_UNREADABLE);
        assertThat(c.reader().staged()).isEmpty();
        eagerGc.settle();
        cluster.link(B, C);
        eagerGc.settle();
        cluster.assertAgreement();
    }
}
