package dev.likewise.replication.replica;

import static dev.likewise.replication.replica.ForgetfulCluster.A;
import static dev.likewise.replication.replica.ForgetfulCluster.B;
import static dev.likewise.replication.replica.ForgetfulCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.wire.RecordBuilder;
import dev.likewise.replication.wire.RecordReader;
import dev.likewise.replication.wire.RecordReader.DecodedRecord;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reactions and comments on each way between replicas, with the limits of production. */
class KindsAndBodiesTest {
    private static final Subject POST = Subject.post("p");
    private static final RegisterKey COMMENT = new RegisterKey(new Subject(Relation.COMMENT, "p"), "c");
    private static final Change ADD =
            new Comment(Status.VISIBLE, "ann", "first").add(HybridTimestamp.ofMicros(TestCluster.START_MICROS));

    private final ForgetfulCluster played =
            new ForgetfulCluster(RetentionSettings.STANDARD, SnapshotSettings.STANDARD, 0);
    private final TestCluster cluster = played.cluster;
    private final TestReplica a = played.add(A);
    private final TestReplica b = played.add(B);

    private static TapResult.Kind kind(Outcome outcome) {
        return outcome.replies().get(0).result().kind();
    }

    /** One step with the largest bodies, of all kinds. They fill more than two windows. */
    private void flood() {
        Body largest = Body.of(1, new byte[Body.BYTES_MAX]);
        cluster.step(
                A,
                IntStream.range(0, 128)
                        .mapToObj(i -> Steps.change(
                                RegisterKey.like("p", "u" + i), CountingRule.put(i % Register.KINDS, largest)))
                        .toArray(Input[]::new));
    }

    private Stream<Frame> sent() {
        return played.sent.stream().map(TestCluster.Message::frame);
    }

    @Test
    void aChangeOfTheKindIsOneRecordWithBothColumns() {
        cluster.step(A, Steps.react("p", "u", 1));

        assertThat(kind(cluster.step(A, Steps.react("p", "u", 2)))).isEqualTo(TapResult.Kind.CHANGED);

        DecodedRecord record = RecordReader.read(Steps.log(a, A).get(1));
        RegisterKey key = RegisterKey.like("p", "u");
        assertThat(record.taps()).extracting(DecodedRecord.Tap::key).containsExactly(key);
        assertThat(record.columns().get(POST))
                .isEqualTo(PnVector.of(A.forKind(1), new PnCounter(1, 1)).with(A.forKind(2), new PnCounter(1, 0)));
        assertThat(kind(cluster.step(A, Steps.react("p", "u", 2)))).isEqualTo(TapResult.Kind.UNCHANGED);
    }

    @Test
    void theCountLaneShowsAllKindsBeforeAFloodOfBodiesArrives() {
        flood();
        cluster.link(A, B);

        // Each step scans one piece of the log for changed subjects.
        for (int steps = 0; steps < 20 && played.sent.isEmpty(); steps++) {
            cluster.step(A);
        }
        cluster.deliverSome(1);

        assertThat(b.registers()).isEmpty();
        assertThat(b.shown("p")).isEqualTo(a.columns("p"));
        assertThat(b.shown("p").size()).isEqualTo(Register.KINDS);
        played.settle();
        cluster.assertAgreement();
        int recordBytesMax = a.settings.recordBytes() + RecordBuilder.ROW_BYTES_MAX;
        assertThat(sent().filter(Frame::hasRecords))
                .hasSizeGreaterThan(4)
                .allMatch(frame -> frame.getSerializedSize() <= recordBytesMax);
    }

    @Test
    void aSnapshotOfTheLargestBodiesComesInChunksOfTheUsualSize() {
        flood();
        cluster.remove(B);
        TestReplica newcomer = played.addNewcomer(C);
        cluster.link(A, C);

        played.settle();

        assertThat(newcomer.registers()).hasSize(128).isEqualTo(a.registers());
        assertThat(newcomer.columns("p")).isEqualTo(a.columns("p"));
        assertThat(sent().filter(Frame::hasSnapshotPart))
                .hasSizeGreaterThan(6)
                .allMatch(frame -> frame.getSerializedSize() <= SnapshotSettings.CHUNK_BYTES + 2 * Body.BYTES_MAX);
        assertThat(played.faults).isEmpty();
    }

    @Test
    void aPurgedColumnOfAKindContinuesFromItsLastValue() {
        cluster.link(A, B);
        cluster.step(A, Steps.react("p", "u", 1), Steps.react("p", "u", 2), Steps.unlike("p", "u"));
        played.settle();
        cluster.step(A, new Input.PurgeColumns(POST));
        played.settle();
        assertThat(a.columns("p")).isEqualTo(PnVector.EMPTY);

        cluster.step(A, Steps.react("p", "v", 2));
        played.settle();

        assertThat(b.column("p", A.forKind(2))).isEqualTo(new PnCounter(2, 1));
        cluster.assertAgreement();
    }

    @Test
    void aPurgedCommentDoesNotBeginAgain() {
        cluster.link(A, B);
        cluster.step(A, Steps.change(COMMENT, ADD));
        cluster.deliverAll();
        cluster.step(B, Steps.tap(COMMENT, false, 0));
        played.settle();
        assertThat(a.registers()).isEmpty();

        assertThat(kind(cluster.step(A, Steps.change(COMMENT, ADD)))).isEqualTo(TapResult.Kind.SUPERSEDED);
    }

    @Test
    void ofChangesThatHaveWaitedOnlyADeletionWinsOverANewerEdit() {
        cluster.link(A, B);
        cluster.step(
                B, Steps.change(COMMENT, ADD), Steps.change(COMMENT, Comment.edit("ann", "second", Status.VISIBLE)));
        cluster.deliverAll();

        assertThat(afterWaiting(Comment.edit("ann", "older", Status.VISIBLE))).isEqualTo(TapResult.Kind.SUPERSEDED);
        assertThat(afterWaiting(Comment.judge(Status.PENDING, Comment.versionOf("second"))))
                .isEqualTo(TapResult.Kind.SUPERSEDED);
        assertThat(afterWaiting(Comment.delete("ann"))).isEqualTo(TapResult.Kind.CHANGED);
    }

    private TapResult.Kind afterWaiting(Change change) {
        Input.Tap tap = Steps.change(COMMENT, change);
        tap.setWaited(500_000);
        return kind(cluster.step(A, tap));
    }
}
