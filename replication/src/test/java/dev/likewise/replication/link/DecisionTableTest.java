package dev.likewise.replication.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.replication.link.DecisionTable.Decision;
import dev.likewise.replication.link.DecisionTable.Fact;
import dev.likewise.replication.link.DecisionTable.Lineage;
import dev.likewise.replication.link.DecisionTable.Row;
import dev.likewise.replication.link.DecisionTable.State;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Enumerates every combination of lineage, states and facts, including those that cannot occur. */
class DecisionTableTest {
    private record Case(Lineage lineage, State own, State peer, Set<Fact> facts, Row row) {
        boolean has(Fact... all) {
            return facts.containsAll(List.of(all));
        }

        boolean leadsTo(Decision... any) {
            return List.of(any).contains(row.decision());
        }
    }

    private static final List<Case> CASES = enumerate();

    /** Throws if no row matches a case. */
    private static List<Case> enumerate() {
        List<Case> all = new ArrayList<>();
        for (int bits = 0; bits < 1 << Fact.values().length; bits++) {
            Set<Fact> facts = EnumSet.noneOf(Fact.class);
            int rest = bits;
            for (Fact fact : Fact.values()) {
                NodeSummary.addIf(facts, fact, (rest & 1) != 0);
                rest >>= 1;
            }
            for (Lineage lineage : Lineage.values()) {
                for (State own : State.values()) {
                    for (State peer : State.values()) {
                        all.add(new Case(lineage, own, peer, facts, DecisionTable.rowFor(lineage, own, peer, facts)));
                    }
                }
            }
        }
        return all;
    }

    private void require(Predicate<Case> when, Predicate<Case> then) {
        assertThat(CASES.stream().filter(when).findAny()).isPresent();
        assertThat(CASES.stream().filter(when).filter(then.negate()).findFirst())
                .isEmpty();
    }

    @Test
    void everyCaseHasARowAndEveryRowHasACase() {
        assertThat(CASES.stream().map(Case::row).distinct()).containsExactlyInAnyOrderElementsOf(DecisionTable.ROWS);
    }

    @Test
    void dataFlowsOnlyBetweenMembersOfOneLineageOfWhichNeitherIsBehind() {
        Set<State> members = EnumSet.of(State.JOINING, State.ACTIVE);
        Set<Fact> obstacles = EnumSet.of(Fact.UNVERIFIED, Fact.OWN_BEHIND, Fact.PEER_BEHIND, Fact.NAME_IN_USE);
        require(
                one -> one.leadsTo(Decision.LINK),
                one -> one.lineage == Lineage.SAME
                        && members.containsAll(List.of(one.own, one.peer))
                        && obstacles.stream().noneMatch(one::has));
    }

    @Test
    void copyOrOtherClusterChangesNoMembership() {
        require(
                one -> one.leadsTo(Decision.ADOPT, Decision.RETIRE, Decision.RETIRE_PEER),
                one -> one.lineage == Lineage.SAME && !one.has(Fact.UNVERIFIED));
    }

    @Test
    void storeIsGivenUpOnlyByARetiredNodeAndForAnActiveDonor() {
        require(
                one -> one.leadsTo(Decision.REBUILD),
                one -> (one.own == State.RETIRED || one.own == State.DAMAGED)
                        && one.peer == State.ACTIVE
                        && one.has(Fact.CAN_DONATE));
    }

    @Test
    void onlyAnOperatorChoosesADonorThatIsForeignOrOlder() {
        require(
                one -> one.leadsTo(Decision.REBUILD) && (one.lineage != Lineage.SAME || one.has(Fact.PEER_OLDER)),
                one -> one.has(Fact.CHOSEN));
    }

    @Test
    void nodeRetiresItselfOnlyForADonorThatIsAhead() {
        require(
                one -> one.leadsTo(Decision.RETIRE),
                one -> one.peer == State.ACTIVE
                        && one.has(Fact.OWN_BEHIND, Fact.CAN_DONATE)
                        && !one.has(Fact.PEER_OLDER));
    }

    @Test
    void emptyNodeJoinsOnlyAPeerThatItHasDialed() {
        require(one -> one.leadsTo(Decision.ADOPT), one -> one.own == State.EMPTY && one.has(Fact.DIALED));
    }

    @Test
    void olderStoreBecomesTheMemberOnlyAtTheMembersAddress() {
        require(one -> one.leadsTo(Decision.CLAIM), one -> one.lineage == Lineage.COPY && one.has(Fact.ADDRESSED));
    }
}
