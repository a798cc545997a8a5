package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.PeerView;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which node at the address of a lost member may give up its store for the survivor's. */
class PartyTest {
    private static final String ADDRESS = "us:7";
    private static final ReplicaId LOST = ReplicaId.parse("us/n/1");
    private static final ReplicaId NEW = ReplicaId.parse("us/n/3");
    private static final ReplicaId EU = ReplicaId.parse("eu/n/1");
    private static final VersionVector SHARED = VersionVector.EMPTY.with(LOST, new LogPosition(1, 1));
    private static final VersionVector OWN = VersionVector.EMPTY.with(NEW, new LogPosition(1, 1));
    private static final MemberTable MEMBERS =
            MemberTable.EMPTY.foundedBy(EU).with(LOST, new ClusterMember(1, List.of(ADDRESS), List.of(), false));
    private static final Party SURVIVOR = complete(EU, MEMBERS, SHARED, VersionVector.EMPTY);

    private static Party complete(ReplicaId id, MemberTable members, VersionVector applied, VersionVector purged) {
        return new Party(id, members, List.of(new PeerView(applied, purged, HybridTimestamp.ZERO)), false);
    }

    private static Party joining(MemberTable members) {
        return new Party(
                NEW,
                members.with(NEW, ClusterMember.UNKNOWN),
                List.of(new PeerView(
                        VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO, true, Set.of(), false)),
                false);
    }

    @Test
    void nodeThatBootstrappedAloneRejoinsOnlyIfItWasDialedAsAMember() {
        Party alone = complete(NEW, MemberTable.EMPTY.foundedBy(NEW), OWN, OWN);

        assertThat(alone.hasLostItsDiskIn(SURVIVOR, ADDRESS)).isTrue();
        assertThat(alone.hasLostItsDiskIn(SURVIVOR, "mistyped:7")).isFalse();
    }

    @Test
    void emptyNodeRejoinsTheClusterThatRetiredItButNotARestoredCopy() {
        Party empty = complete(NEW, MemberTable.EMPTY.foundedBy(NEW), VersionVector.EMPTY, VersionVector.EMPTY);
        MemberTable production = MemberTable.EMPTY
                .foundedBy(LOST)
                .with(LOST, MEMBERS.get(LOST).asRetired())
                .with(EU, ClusterMember.UNKNOWN);

        assertThat(empty.hasLostItsDiskIn(complete(EU, production, SHARED, VersionVector.EMPTY), ADDRESS))
                .isTrue();
        for (ReplicaId restored : List.of(ReplicaId.parse("eu/n/2"), ReplicaId.parse("us/n/2"))) {
            MemberTable copy = production.withRetired(EU).foundedBy(restored);
            assertThat(empty.hasLostItsDiskIn(complete(restored, copy, SHARED, VersionVector.EMPTY), ADDRESS))
                    .isFalse();
        }
    }

    @Test
    void restoredNodeNeverChangesItsClusterByItself() {
        MemberTable backup = MemberTable.EMPTY.foundedBy(ReplicaId.parse("us/n/2"));

        assertThat(complete(NEW, backup.foundedBy(NEW), OWN, OWN).hasLostItsDiskIn(SURVIVOR, ADDRESS))
                .isFalse();
        assertThat(joining(MemberTable.EMPTY.with(new ClusterId(7))).hasLostItsDiskIn(SURVIVOR, ADDRESS))
                .isFalse();
    }

    @Test
    void joiningARetiredMemberMayUndoTheRemovalsOfAQuarantinedStore() {
        assertThat(joining(MEMBERS.withRetired(EU)).mayUndoRemovalsByJoining(SURVIVOR))
                .isTrue();
        assertThat(joining(MEMBERS).mayUndoRemovalsByJoining(SURVIVOR)).isFalse();
    }

    @Test
    void restoredCopyIsAdvisedToJoinUnlessOnlyItWouldLoseRemovals() {
        VersionVector both = VersionVector.merge(SHARED, OWN);
        Party purged = complete(NEW, MEMBERS.foundedBy(NEW), both, OWN);

        assertThat(complete(NEW, MEMBERS.foundedBy(NEW), both, VersionVector.EMPTY)
                        .shouldJoin(SURVIVOR))
                .isTrue();
        assertThat(purged.shouldJoin(SURVIVOR)).isFalse();
        assertThat(SURVIVOR.shouldJoin(purged)).isFalse();
    }
}
