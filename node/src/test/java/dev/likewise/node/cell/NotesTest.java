package dev.likewise.node.cell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.cell.Notes.Step;
import dev.likewise.replication.replica.ShardView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NotesTest {
    private static final ReplicaId A = ReplicaId.of("eu", "a", "1");
    private static final ReplicaId B = ReplicaId.of("eu", "b", "1");
    private static final ReplicaId LOST = ReplicaId.of("us", "a", "1");
    private static final MemberTable MEMBERS =
            MemberTable.EMPTY.with(A, Member.UNKNOWN).with(B, Member.UNKNOWN).with(LOST, Member.UNKNOWN.asRetired());

    private final Map<RegisterKey, Body> stored = new HashMap<>();

    /** The logs differ in the second shard only. */
    private static List<ShardView> views(long ofA, long ofLost) {
        VersionVector second =
                VersionVector.EMPTY.with(A, new LogPosition(ofA, 1)).with(LOST, new LogPosition(ofLost, 1));
        return List.of(view(0, VersionVector.EMPTY), view(1, second));
    }

    private static ShardView view(int shard, VersionVector applied) {
        return new ShardView(
                shard, applied, VersionVector.EMPTY, HybridTimestamp.ZERO, HybridTimestamp.ZERO, Map.of(), 0);
    }

    private Notes seen(String division, MemberTable members, List<ShardView> views) {
        return new Notes(division, members, views, key -> stored.getOrDefault(key, Body.NONE));
    }

    private void notes(ReplicaId member, Step step) {
        stored.put(
                Notes.keyOf(member),
                seen("b 1", MEMBERS, views(5, 3))
                        .next(member, step, 0, views(5, 3))
                        .body());
    }

    @Test
    void aNoteCountsOnlyWithAllThatItsWriterHadWritten() {
        notes(A, Step.READY);
        notes(B, Step.FENCED);

        assertThat(seen("b 1", MEMBERS, views(5, 3)).missing(Step.FENCED)).isEmpty();
        assertThat(seen("b 1", MEMBERS, views(5, 3)).missing(Step.READY))
                .containsExactly(B + " still waits for another member");
        assertThat(seen("b 1", MEMBERS, views(4, 3)).missing(Step.FENCED))
                .containsExactly(A + " has written records that this node lacks");
    }

    @Test
    void aNoteIsVoidForOtherMembersOtherRecordsOfRetiredOnesAndAnotherDivision() {
        notes(A, Step.READY);
        MemberTable more = MEMBERS.with(ReplicaId.of("eu", "c", "1"), Member.UNKNOWN);

        assertThat(seen("b 1", MEMBERS, views(6, 3)).stepOf(A)).contains(Step.READY);
        assertThat(seen("b 1", more, views(5, 3)).stepOf(A)).isEmpty();
        assertThat(seen("b 1", MEMBERS, views(5, 2)).stepOf(A)).isEmpty();
        assertThat(seen("b 3", MEMBERS, views(5, 3)).stepOf(A)).isEmpty();
    }

    @Test
    void aMemberThatHasStoppedIsNeverReadyAndStaysStoppedWhenTheMembersChange() {
        notes(A, Step.STOPPED);
        notes(B, Step.READY);
        Notes notes = seen("b 1", MEMBERS, views(5, 3));

        assertThat(notes.hasReached(A, Step.READY)).isFalse();
        assertThat(notes.missing(Step.STOPPED)).containsExactly(B + " has not agreed to give up yet");
        assertThat(seen("b 1", MEMBERS, views(5, 4)).anyStopped()).isTrue();
        assertThat(seen("b 3", MEMBERS, views(5, 3)).anyStopped()).isFalse();
    }
}
