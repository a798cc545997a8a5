package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.wire.Message;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A bootstrap node may have lost its disk while its cluster is still running. */
class BootstrapTest {
    private static final ReplicaId A = TestReplica.id("a");
    private static final ReplicaId B = TestReplica.id("b");
    private static final ReplicaId C = TestReplica.id("c");
    private static final ReplicaId SIBLING = ReplicaId.of(A.region(), "other", "1");

    private final TestReplica bootstrapNode = TestReplica.bootstrapNode(A, ReplicaSettings.STANDARD);

    private static PeerView empty() {
        return new PeerView(VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO, true, Set.of(), false);
    }

    /** An empty peer that has met all its own peers. */
    private static PeerView emptyAndConnected() {
        return empty().withMembership(Set.of(), true);
    }

    private static Input.MembersUpdate members(ReplicaId... active) {
        MemberTable table = MemberTable.EMPTY.foundedBy(A);
        for (ReplicaId member : active) {
            table = table.with(member, ClusterMember.UNKNOWN);
        }
        return new Input.MembersUpdate(table);
    }

    @Test
    void waitsIndefinitelyWithoutPeers() {
        bootstrapNode.step(Steps.at(1), new Input.Tick());
        bootstrapNode.step(Steps.at(1_000_000), new Input.Tick());

        assertThat(bootstrapNode.view().pending()).isTrue();
    }

    @Test
    void startsWhenAllPeersAreEmpty() {
        bootstrapNode.step(
                Steps.at(1),
                members(B),
                new Input.PeerUp(B, emptyAndConnected()),
                new Input.AllPeersContacted(),
                new Input.Tick());

        assertThat(bootstrapNode.view().pending()).isFalse();
    }

    @Test
    void startsWhenItsOnlyPeerIsItself() {
        bootstrapNode.step(Steps.at(1), members(), new Input.AllPeersContacted(), new Input.Tick());

        assertThat(bootstrapNode.view().pending()).isFalse();
    }

    @Test
    void waitsForAnUnmetPeerAlthoughAnotherRegionIsEmpty() {
        bootstrapNode.step(Steps.at(1), members(B), new Input.PeerUp(B, emptyAndConnected()), new Input.Tick());
        bootstrapNode.step(Steps.at(1_000_000), new Input.Tick());

        assertThat(bootstrapNode.view().pending()).isTrue();
    }

    @Test
    void waitsForThePeersOfAnotherRegionToo() {
        bootstrapNode.step(
                Steps.at(1), members(B), new Input.PeerUp(B, empty()), new Input.AllPeersContacted(), new Input.Tick());
        bootstrapNode.step(Steps.at(1_000_000), new Input.Tick());

        assertThat(bootstrapNode.view().pending()).isTrue();
    }

    @Test
    void waitsForAMemberKnownOnlyThroughPeers() {
        bootstrapNode.step(
                Steps.at(1),
                members(B, C),
                new Input.PeerUp(B, emptyAndConnected()),
                new Input.AllPeersContacted(),
                new Input.Tick());
        bootstrapNode.step(Steps.at(1_000_000), new Input.Tick());

        assertThat(bootstrapNode.view().pending()).isTrue();
    }

    @Test
    void joinsAPeerThatHasData() {
        PeerView settled = new PeerView(VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO);
        StepOutcome met = bootstrapNode.step(
                Steps.at(1),
                members(B, C),
                new Input.PeerUp(B, empty()),
                new Input.PeerUp(C, settled),
                new Input.AllPeersContacted());

        assertThat(met.sends()).anyMatch(send -> send.to().equals(C) && send.message() instanceof Message.SnapshotPull);
        assertThat(bootstrapNode.view().pending()).isTrue();
    }

    @Test
    void anEmptySiblingDoesNotEndTheWaitForOtherPeers() {
        bootstrapNode.step(
                Steps.at(1), members(SIBLING), new Input.PeerUp(SIBLING, emptyAndConnected()), new Input.Tick());
        bootstrapNode.step(Steps.at(1_000_000), new Input.Tick());
        assertThat(bootstrapNode.view().pending()).isTrue();
    }

    @Test
    void aBootstrapNodeWaitsForThePeersOfItsSiblingToo() {
        bootstrapNode.step(
                Steps.at(1),
                members(SIBLING),
                new Input.PeerUp(SIBLING, empty()),
                new Input.AllPeersContacted(),
                new Input.Tick());
        bootstrapNode.step(Steps.at(1_000_000), new Input.Tick());
        assertThat(bootstrapNode.view().pending()).isTrue();
    }

    @Test
    void clusterThatHasLostItsFounderDoesNotStartEmpty() {
        MemberTable table = MemberTable.EMPTY.foundedBy(B).withRetired(B).with(A, ClusterMember.UNKNOWN);
        bootstrapNode.step(
                Steps.at(1), new Input.MembersUpdate(table), new Input.AllPeersContacted(), new Input.Tick());
        assertThat(bootstrapNode.view().pending()).isTrue();
    }
}
