package dev.likewise.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MemberTableTest {
    private static final ReplicaId EU = ReplicaId.parse("eu/n1/a");
    private static final ReplicaId US = ReplicaId.parse("us/n1/a");
    private static final ClusterMember MOVED =
            new ClusterMember(2, List.of("eu:7002"), List.of("http://eu:8080"), false);
    private static final ClusterMember BEFORE = new ClusterMember(1, List.of("eu:7001"), List.of(), false);

    @Test
    void newerAddressesWin() {
        assertThat(ClusterMember.merge(MOVED, BEFORE)).isEqualTo(MOVED);
        assertThat(ClusterMember.merge(BEFORE, MOVED)).isEqualTo(MOVED);
    }

    @Test
    void previousIncarnationIsNoSiblingInTheCell() {
        MemberTable table = MemberTable.EMPTY.with(EU, MOVED).with(ReplicaId.of(EU.region(), EU.node(), "old"), BEFORE);

        assertThat(table.siblingsInCell(EU)).isZero();
        assertThat(table.with(ReplicaId.of(EU.region(), "other", "1"), BEFORE).siblingsInCell(EU))
                .isOne();
    }

    @Test
    void retirementIsFinalWhateverTheAddresses() {
        MemberTable table = MemberTable.EMPTY.with(EU, BEFORE.asRetired()).with(EU, MOVED);

        assertThat(table.get(EU)).isEqualTo(MOVED.asRetired());
        assertThat(table.isRetired(EU)).isTrue();
    }

    @Test
    void noMapMakesAMemberDropUsersUnlessANodeOfTheNewCellHasJoined() {
        CellMap first = CellMap.even(Map.of("main", List.of()), cell -> ClusterId.foundedBy(EU));
        MemberTable table = MemberTable.EMPTY
                .with(EU, new ClusterMember(1, MOVED.gossip(), MOVED.http(), false, "main"))
                .with(US, new ClusterMember(1, MOVED.gossip(), MOVED.http(), true, "former"))
                .with(new CellState(first, "main", UserRange.ALL, UserRange.ALL, UserRange.ALL));

        for (String into : List.of("invented", "former", "main")) {
            CellMap proposed = first.propose(into, UserRange.ALL.middle(), List.of());
            CellMap committed =
                    proposed.commit(proposed.cellOf(UserRange.ALL.middle()).name(), Set.of(EU), 1);

            assertThat(table.withMap(proposed, EU).withMap(committed, EU).cell().held())
                    .as(into)
                    .isEqualTo(UserRange.ALL);
        }
    }

    @Test
    void onlyAVoterThatKnowsTheSplitCutsOver() {
        ClusterMember ofB = new ClusterMember(2, MOVED.gossip(), MOVED.http(), false, "b");
        CellMap first = CellMap.even(Map.of("main", List.of()), cell -> ClusterId.foundedBy(EU));
        CellMap proposed = first.propose("b", UserRange.ALL.middle(), List.of());
        CellMap committed = proposed.commit("b", Set.of(EU, US), 1);
        MemberTable before = MemberTable.EMPTY
                .with(EU, BEFORE)
                .with(US, ofB)
                .with(new CellState(first, "main", UserRange.ALL, UserRange.ALL, UserRange.ALL));
        MemberTable during = before.withMap(proposed, EU);

        MemberTable after = during.withMap(committed, EU);

        assertThat(after.cell().held()).isEqualTo(committed.rangeOf("main"));
        assertThat(during.withMap(committed, US).cell().held()).isEqualTo(committed.rangeOf("b"));
        assertThat(after.hasLeft(US)).isTrue();
        assertThat(during.hasLeft(US)).isFalse();
        assertThat(MemberTable.merge(during, after))
                .isEqualTo(MemberTable.merge(after, during))
                .isEqualTo(after);
        assertThat(Canonical.MEMBER_TABLE.decode(Canonical.MEMBER_TABLE.encode(after)))
                .isEqualTo(after);
        for (MemberTable stale :
                List.of(before.withMap(committed, EU), during.withMap(proposed.commit("b", Set.of(US), 1), EU))) {
            assertThat(stale.cell().held()).isEqualTo(UserRange.ALL);
            assertThat(stale.cell().rangeOf("main")).isEqualTo(UserRange.NONE);
        }
    }

    @Test
    void addressListsAreComparedElementByElement() {
        ClusterMember one = new ClusterMember(1, List.of("a\nb"), List.of(), false);
        ClusterMember other = new ClusterMember(1, List.of("a", "b"), List.of(), false);

        assertThat(ClusterMember.merge(one, other)).isEqualTo(ClusterMember.merge(other, one));
        assertThat(ClusterMember.merge(
                        new ClusterMember(1, List.of(), List.of(), false),
                        new ClusterMember(1, List.of(""), List.of(), false)))
                .isEqualTo(new ClusterMember(1, List.of(""), List.of(), false));
    }

    @Test
    void anAddressVersionBelowZeroIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> new ClusterMember(-1, List.of(), List.of(), false));
    }

    @Test
    void missingMemberIsUnknown() {
        MemberTable table = MemberTable.EMPTY.with(EU, MOVED);

        assertThat(table.get(US)).isEqualTo(ClusterMember.UNKNOWN);
        assertThat(table.isRetired(US)).isFalse();
    }

    @Test
    void everyMemberIsActiveOrRetired() {
        MemberTable table = MemberTable.EMPTY.with(US, BEFORE.asRetired()).with(EU, MOVED);

        assertThat(table.active()).containsExactly(EU);
        assertThat(table.retired()).containsExactly(US);
    }
}
