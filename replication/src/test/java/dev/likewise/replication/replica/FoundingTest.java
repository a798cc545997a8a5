package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A node that was told to be one of the first may be one that has lost its disk beside a cluster that lives. */
class FoundingTest {
    private static final ReplicaId A = TestReplica.id("a");
    private static final ReplicaId B = TestReplica.id("b");
    private static final ReplicaId C = TestReplica.id("c");
    private static final ReplicaId SIBLING = ReplicaId.of(A.region(), "other", "1");
    private static final long GRACE = ReplicaSettings.STANDARD.relayGraceMillis();

    private final TestReplica founder = TestReplica.founder(A, ReplicaSettings.STANDARD);

    private static PeerView empty() {
        return new PeerView(VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO, true, Set.of(), false);
    }

    private static Input.Members members(ReplicaId... active) {
        MemberTable table = MemberTable.EMPTY.with(A, Member.UNKNOWN);
        for (ReplicaId member : active) {
            table = table.with(member, Member.UNKNOWN);
        }
        return new Input.Members(table);
    }

    @Test
    void whoHasMetNobodyWaitsHoweverLong() {
        founder.step(Steps.at(1), new Input.Tick());
        founder.step(Steps.at(1_000_000), new Input.Tick());

        assertThat(founder.view().pending()).isTrue();
    }

    @Test
    void whoHasMetAllAndTheyHaveNothingBegins() {
        founder.step(Steps.at(1), members(B), new Input.PeerUp(B, empty()), new Input.AllMet(), new Input.Tick());

        assertThat(founder.view().pending()).isFalse();
    }

    @Test
    void whoseOnlyPeerIsItselfBegins() {
        founder.step(Steps.at(1), members(), new Input.AllMet(), new Input.Tick());

        assertThat(founder.view().pending()).isFalse();
    }

    @Test
    void whoHasNotMetAllGivesTheOthersAMoment() {
        founder.step(Steps.at(1), members(B), new Input.PeerUp(B, empty()), new Input.Tick());
        founder.step(Steps.at(GRACE), new Input.Tick());
        assertThat(founder.view().pending()).isTrue();

        founder.step(Steps.at(GRACE + 1), new Input.Tick());
        assertThat(founder.view().pending()).isFalse();
    }

    @Test
    void aMemberThatOnlyOthersHaveMetMayHaveSomething() {
        founder.step(Steps.at(1), members(B, C), new Input.PeerUp(B, empty()), new Input.AllMet(), new Input.Tick());
        founder.step(Steps.at(1_000_000), new Input.Tick());

        assertThat(founder.view().pending()).isTrue();
    }

    @Test
    void whoMeetsOneThatIsNotNewJoinsIt() {
        PeerView settled = new PeerView(VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ZERO);
        Outcome met = founder.step(
                Steps.at(1),
                members(B, C),
                new Input.PeerUp(B, empty()),
                new Input.PeerUp(C, settled),
                new Input.AllMet());

        assertThat(met.sends()).anyMatch(send -> send.to().equals(C) && send.message() instanceof Message.SnapshotPull);
        assertThat(founder.view().pending()).isTrue();
    }

    @Test
    void anEmptySiblingDoesNotEndTheWaitForOtherPeers() {
        founder.step(
                Steps.at(1),
                members(SIBLING),
                new Input.PeerUp(SIBLING, empty().withMembership(Set.of(), true)),
                new Input.Tick());
        founder.step(Steps.at(1_000_000), new Input.Tick());
        assertThat(founder.view().pending()).isTrue();
    }

    @Test
    void aFounderWaitsForThePeersOfItsSiblingToo() {
        founder.step(
                Steps.at(1),
                members(SIBLING),
                new Input.PeerUp(SIBLING, empty()),
                new Input.AllMet(),
                new Input.Tick());
        founder.step(Steps.at(1_000_000), new Input.Tick());
        assertThat(founder.view().pending()).isTrue();
    }

    @Test
    void siblingsWithoutOtherPeersGiveOtherRegionsAMomentToDial() {
        founder.step(
                Steps.at(1),
                members(SIBLING),
                new Input.PeerUp(SIBLING, empty().withMembership(Set.of(), true)),
                new Input.AllMet(),
                new Input.Tick());
        founder.step(Steps.at(GRACE), new Input.Tick());
        assertThat(founder.view().pending()).isTrue();
        founder.step(Steps.at(GRACE + 1), new Input.Tick());
        assertThat(founder.view().pending()).isFalse();
    }
}
