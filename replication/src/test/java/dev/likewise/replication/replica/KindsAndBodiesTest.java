package dev.likewise.replication.replica;

import static dev.likewise.replication.replica.EagerGcCluster.A;
import static dev.likewise.replication.replica.EagerGcCluster.B;
import static dev.likewise.replication.replica.EagerGcCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.wire.DeltaBuilder;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Replicates reactions and comments by every path between replicas, with the production limits. */
class KindsAndBodiesTest {
    private static final Subject POST = Subject.post("p");
    private static final RegisterKey COMMENT = new RegisterKey(new Subject(Relation.COMMENT, "p"), "c");
    private static final RegisterMutator ADD =
            new Comment(CommentStatus.VISIBLE, "ann", "first").add(HybridTimestamp.ofMicros(TestCluster.START_MICROS));

    private final EagerGcCluster eagerGc = new EagerGcCluster(RetentionSettings.STANDARD, SnapshotSettings.STANDARD, 0);
    private final TestCluster cluster = eagerGc.cluster;
    private final TestReplica a = eagerGc.add(A);
    private final TestReplica b = eagerGc.add(B);

    private static WriteResult.Kind kind(StepOutcome outcome) {
        return outcome.replies().get(0).result().kind();
    }

    /** One step with the largest bodies, of all kinds. They fill more than two windows. */
    private void flood() {
        Body largest = Body.of(1, new byte[Body.BYTES_MAX]);
        cluster.step(
                A,
                IntStream.range(0, 128)
                        .mapToObj(i -> Steps.change(
                                RegisterKey.like("p", "u" + i), CountingRule.put(i % LwwRegister.KINDS, largest)))
                        .toArray(Input[]::new));
    }

    private Stream<Frame> sent() {
        return eagerGc.sent.stream().map(TestCluster.Message::frame);
    }

    @Test
    void aChangeOfTheKindIsOneDeltaWithBothEntries() {
        cluster.step(A, Steps.react("p", "u", 1));

        assertThat(kind(cluster.step(A, Steps.react("p", "u", 2)))).isEqualTo(WriteResult.Kind.CHANGED);

        DecodedDelta delta = DeltaReader.read(Steps.log(a, A).get(1));
        RegisterKey key = RegisterKey.like("p", "u");
        assertThat(delta.registers()).extracting(DecodedDelta.Register::key).containsExactly(key);
        assertThat(delta.counterEntries().get(POST))
                .isEqualTo(
                        PnVector.of(A.forKind(1), new CounterEntry(1, 1)).with(A.forKind(2), new CounterEntry(1, 0)));
        assertThat(kind(cluster.step(A, Steps.react("p", "u", 2)))).isEqualTo(WriteResult.Kind.UNCHANGED);
    }

    @Test
    void theCountLaneShowsAllKindsBeforeAFloodOfBodiesArrives() {
        flood();
        cluster.link(A, B);

        // Each step scans one piece of the log for changed subjects.
        for (int steps = 0; steps < 20 && eagerGc.sent.isEmpty(); steps++) {
            cluster.step(A);
        }
        cluster.deliverSome(1);

        assertThat(b.registers()).isEmpty();
        assertThat(b.shown("p")).isEqualTo(a.counterEntries("p"));
        assertThat(b.shown("p").size()).isEqualTo(LwwRegister.KINDS);
        eagerGc.settle();
        cluster.assertAgreement();
        int deltaBytesMax = a.settings.deltaBytes() + DeltaBuilder.ROW_BYTES_MAX;
        assertThat(sent().filter(Frame::hasDeltas))
                .hasSizeGreaterThan(4)
                .allMatch(frame -> frame.getSerializedSize() <= deltaBytesMax);
    }

    @Test
    void aSnapshotOfTheLargestBodiesComesInChunksOfTheUsualSize() {
        flood();
        cluster.remove(B);
        TestReplica newcomer = eagerGc.addNewcomer(C);
        cluster.link(A, C);

        eagerGc.settle();

        assertThat(newcomer.registers()).hasSize(128).isEqualTo(a.registers());
        assertThat(newcomer.counterEntries("p")).isEqualTo(a.counterEntries("p"));
        assertThat(sent().filter(Frame::hasSnapshotPart))
                .hasSizeGreaterThan(6)
                .allMatch(frame -> frame.getSerializedSize() <= SnapshotSettings.CHUNK_BYTES + 2 * Body.BYTES_MAX);
        assertThat(eagerGc.faults).isEmpty();
    }

    @Test
    void aPurgedEntryOfAKindContinuesFromItsLastValue() {
        cluster.link(A, B);
        cluster.step(A, Steps.react("p", "u", 1), Steps.react("p", "u", 2), Steps.unlike("p", "u"));
        eagerGc.settle();
        cluster.step(A, new Input.PurgeCounterEntries(POST));
        eagerGc.settle();
        assertThat(a.counterEntries("p")).isEqualTo(PnVector.EMPTY);

        cluster.step(A, Steps.react("p", "v", 2));
        eagerGc.settle();

        assertThat(b.counterEntry("p", A.forKind(2))).isEqualTo(new CounterEntry(2, 1));
        cluster.assertAgreement();
    }

    @Test
    void purgedCommentCannotBeRecreated() {
        cluster.link(A, B);
        cluster.step(A, Steps.change(COMMENT, ADD));
        cluster.deliverAll();
        cluster.step(B, Steps.tap(COMMENT, false, 0));
        eagerGc.settle();
        assertThat(a.registers()).isEmpty();

        assertThat(kind(cluster.step(A, Steps.change(COMMENT, ADD)))).isEqualTo(WriteResult.Kind.SUPERSEDED);
    }

    @Test
    void onlyAQueuedDeletionWinsOverANewerEdit() {
        cluster.link(A, B);
        cluster.step(
                B,
                Steps.change(COMMENT, ADD),
                Steps.change(COMMENT, new Comment(CommentStatus.VISIBLE, "ann", "second").edit()));
        cluster.deliverAll();

        assertThat(afterWaiting(new Comment(CommentStatus.VISIBLE, "ann", "older").edit()))
                .isEqualTo(WriteResult.Kind.SUPERSEDED);
        assertThat(afterWaiting(Comment.moderate(CommentStatus.PENDING, Comment.versionOf("second"))))
                .isEqualTo(WriteResult.Kind.SUPERSEDED);
        assertThat(afterWaiting(Comment.delete())).isEqualTo(WriteResult.Kind.CHANGED);
    }

    private WriteResult.Kind afterWaiting(RegisterMutator change) {
        Input.LocalWrite tap = Steps.change(COMMENT, change);
        tap.setWaited(500_000);
        return kind(cluster.step(A, tap));
    }
}
