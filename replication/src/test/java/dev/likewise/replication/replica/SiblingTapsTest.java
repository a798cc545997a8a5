package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.TapOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The fence of forwarded taps, and idempotency records in deltas. Times are in milliseconds. */
class SiblingTapsTest {
    private static final RegisterKey KEY = RegisterKey.like("p", "u");

    private final TestReplica home = replica("eu/a/1");
    private final TestReplica next = replica("eu/b/1");

    private static TestReplica replica(String id) {
        return new TestReplica(ReplicaId.parse(id), ReplicaSettings.STANDARD, new Rules());
    }

    private static HybridTimestamp time(long millis) {
        return HybridTimestamp.ofMicros(Steps.at(millis).wallMicros());
    }

    private static Input.LocalWrite keyedLike(Fence fence, boolean writes) {
        return new Input.LocalWrite(KEY, true, HybridTimestamp.ZERO, 0) {
            @Override
            public Fence fence() {
                return fence;
            }

            @Override
            public boolean writes() {
                return writes;
            }

            @Override
            public Optional<IdempotencyRecord> idempotencyRecord(WriteResult result) {
                TapOutcome outcome = new TapOutcome(
                        TapOutcome.Effect.CHANGED, true, result.register().stamp(), 1_000_000);
                return Optional.of(new IdempotencyRecord(
                        "u", IdempotencyKey.of("k"), -7, writes ? outcome : TapOutcome.NOT_LIKED));
            }
        };
    }

    private static Input.LocalWrite firstCopy() {
        return keyedLike(new Fence(HybridTimestamp.ZERO, time(150)), true);
    }

    private static Input.LocalWrite secondCopy() {
        return keyedLike(Fence.above(time(150)), true);
    }

    private static StepOutcome receive(TestReplica to, TestReplica from) {
        return to.step(Steps.at(100), Steps.deltas(from.id, Steps.log(from, from.id)));
    }

    private static WriteResult.Kind kind(StepOutcome outcome) {
        return outcome.replies().get(0).result().kind();
    }

    @Test
    void theFirstCopyLosesToALaterUnlikeThoughTheNextNodesClockIsBehind() {
        home.step(Steps.at(149), firstCopy());
        next.step(Steps.at(50), secondCopy());
        next.step(Steps.at(51), Steps.unlike("p", "u"));
        receive(next, home);
        assertThat(next.register(KEY).present()).isFalse();
    }

    @Test
    void firstCopyIsNotAppliedAfterTheUnlikeHasArrived() {
        next.step(Steps.at(50), secondCopy(), Steps.unlike("p", "u"));
        receive(home, next);
        StepOutcome late = home.step(Steps.at(101), firstCopy());
        assertThat(kind(late)).isEqualTo(WriteResult.Kind.FENCED);
        assertThat(late.idempotencyRecords()).isEmpty();
        assertThat(home.register(KEY).present()).isFalse();
    }

    @Test
    void firstCopyIsNotAppliedAfterItsDeadline() {
        assertThat(kind(home.step(Steps.at(151), firstCopy()))).isEqualTo(WriteResult.Kind.FENCED);
    }

    @Test
    void theSecondCopyIsNotSupersededByTheFirst() {
        home.step(Steps.at(90), firstCopy());
        receive(next, home);
        Input.LocalWrite second = secondCopy();
        second.setWaited(150_000);
        assertThat(kind(next.step(Steps.at(150), second))).isEqualTo(WriteResult.Kind.UNCHANGED);
    }

    @Test
    void aPeerWhoseClockIsAheadDoesNotStopForwarding() {
        next.step(Steps.at(400), Steps.like("p", "other"));
        receive(home, next);
        assertThat(kind(home.step(Steps.at(101), firstCopy()))).isEqualTo(WriteResult.Kind.CHANGED);
    }

    @Test
    void siblingsGetIdempotencyRecordsWithOrWithoutATapAndOtherRegionsDropThem() {
        meet();
        List<IdempotencyRecord> written = new ArrayList<>(
                home.step(Steps.at(1), keyedLike(Fence.NONE, false)).idempotencyRecords());
        written.addAll(
                home.step(Steps.at(2), Steps.like("p", "other"), firstCopy()).idempotencyRecords());
        assertThat(receive(next, home).idempotencyRecords()).hasSize(2).isEqualTo(written);
        assertThat(receive(replica("us/a/1"), home).idempotencyRecords()).isEmpty();
    }

    @Test
    void idempotencyRecordAdds40BytesOnlyWithSiblings() {
        meet();
        home.step(Steps.at(1), firstCopy());
        next.step(Steps.at(1), firstCopy());
        assertThat(Steps.log(home, home.id).get(0).bytes().length
                        - Steps.log(next, next.id).get(0).bytes().length)
                .isEqualTo(40);
    }

    private void meet() {
        home.step(Steps.at(0), new Input.MembersUpdate(MemberTable.EMPTY.with(next.id, ClusterMember.UNKNOWN)));
    }
}
