package dev.likewise.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.invariants.ModelReplica;
import dev.likewise.crdt.invariants.Permutations;
import dev.likewise.crdt.invariants.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Basic counting scenarios in three regions. */
class CountingScenariosTest {
    private static final RegisterKey KEY = RegisterKey.like("p", "u");
    private static final Subject POST = KEY.subject();

    private final ModelReplica ap = region("ap");
    private final ModelReplica eu = region("eu");
    private final ModelReplica us = region("us");
    private long clock;

    @Test
    void concurrentLikesDuringPartitionCountOnceAfterHealing() {
        us.tap(KEY, true, ++clock);
        eu.tap(KEY, true, ++clock);
        assertThat(us.register(KEY).credits()).hasToString("{us/n1/a:+1}");
        assertThat(eu.register(KEY).credits()).hasToString("{eu/n1/a:+1}");

        us.merge(POST, eu.counterEntries(POST));
        assertThat(us.counterEntries(POST).count()).as("temporary overcount").isEqualTo(2);

        exchangeAllState();

        assertThat(us.counterEntries(POST).counterEntry(us.id()))
                .as("the losing replica corrected its entry")
                .isEqualTo(new CounterEntry(1, 1));
        assertThat(eu.counterEntries(POST).counterEntry(eu.id())).isEqualTo(new CounterEntry(1, 0));
        assertThatAllCount(1);
    }

    @Test
    void repeatedLikeLeavesTheCountAlone() {
        us.tap(KEY, true, ++clock);
        Stamp first = us.register(KEY).stamp();
        us.tap(KEY, true, ++clock);

        assertThat(us.counterEntries(POST).count()).isEqualTo(1);
        assertThat(us.register(KEY).stamp().isAfter(first))
                .as("the last tap must win")
                .isTrue();
    }

    @Test
    void anUnlikeOfNothingLeavesATombstoneWithoutCredits() {
        us.tap(KEY, false, ++clock);

        assertThat(us.register(KEY).isTombstone()).isTrue();
        assertThat(us.register(KEY).credits()).isEqualTo(Credits.NONE);
        assertThat(us.counterEntries(POST)).isEqualTo(PnVector.EMPTY);
    }

    @Test
    void unlikeInAnotherRegionLowersItsCountImmediately() {
        us.tap(KEY, true, ++clock);
        eu.mergeAll(us, clock);
        eu.tap(KEY, false, ++clock);

        assertThat(eu.counterEntries(POST).count()).isZero();
        assertThat(eu.register(KEY).credits()).hasToString("{eu/n1/a:-1, us/n1/a:+1}");
        exchangeAllState();
        assertThatAllCount(0);
    }

    @Test
    void unlikeArrivingBeforeItsLikeShowsZero() {
        us.tap(KEY, true, ++clock);
        eu.mergeAll(us, clock);
        eu.tap(KEY, false, ++clock);

        ap.merge(KEY, eu.register(KEY), clock);
        ap.merge(POST, PnVector.EMPTY.with(eu.id(), eu.counterEntries(POST).counterEntry(eu.id())));

        assertThat(ap.counterEntries(POST).raw()).isEqualTo(-1);
        assertThat(ap.counterEntries(POST).count()).isZero();
        exchangeAllState();
        assertThat(ap.counterEntries(POST).raw()).isZero();
    }

    @Test
    void likeUnlikeLikeCountsOnceInAnyDeliveryOrder() {
        List<Consumer<ModelReplica>> deltas = new ArrayList<>();
        for (boolean present : new boolean[] {true, false, true}) {
            us.tap(KEY, present, ++clock);
            deltas.addAll(deltasOf(us));
        }

        assertThatEveryOrderEndsLike(us, deltas);
        assertThat(us.counterEntries(POST).count()).isEqualTo(1);
    }

    @Test
    void likeUnlikeLikeAcrossRegionsCountsOnceInAnyDeliveryOrder() {
        List<Consumer<ModelReplica>> deltas = new ArrayList<>();
        boolean present = true;
        for (ModelReplica tapped : List.of(us, eu, ap)) {
            tapped.tap(KEY, present, ++clock);
            deltas.addAll(deltasOf(tapped));
            present = !present;
            eu.mergeAll(tapped, clock);
            ap.mergeAll(tapped, clock);
        }

        assertThat(ap.counterEntries(POST).count()).isEqualTo(1);
        assertThatEveryOrderEndsLike(ap, deltas);
    }

    @Test
    void deltasAndWholeStatesGiveTheSameAfterARemove() {
        us.tap(KEY, true, ++clock);
        List<Consumer<ModelReplica>> deltas = new ArrayList<>(deltasOf(us));
        List<Consumer<ModelReplica>> states = new ArrayList<>(stateOf(us));
        eu.mergeAll(us, clock);
        eu.tap(KEY, false, ++clock);
        deltas.addAll(deltasOf(eu));
        states.addAll(stateOf(eu));

        assertThatEveryOrderEndsLike(eu, deltas);
        assertThatEveryOrderEndsLike(eu, states);
        List<Consumer<ModelReplica>> both = new ArrayList<>(deltas);
        both.addAll(states);
        assertThatEveryOrderEndsLike(eu, both);
    }

    @Test
    void concurrentWinnerReversesAllCredits() {
        for (int turn = 0; turn < 5; turn++) {
            us.tap(KEY, true, ++clock);
            eu.mergeAll(us, clock);
            eu.tap(KEY, false, ++clock);
            us.mergeAll(eu, clock);
        }
        us.tap(KEY, true, ++clock);
        LwwRegister toggled = us.register(KEY);
        ap.tap(KEY, true, ++clock);

        assertThat(toggled.credits()).hasToString("{eu/n1/a:-5, us/n1/a:+6}");
        assertThat(CountingRule.creditChange(toggled, ap.register(KEY), us.id()))
                .isEqualTo(-6);
        assertThat(CountingRule.creditChange(toggled, ap.register(KEY), eu.id()))
                .isEqualTo(5);
        exchangeAllState();
        assertThatAllCount(1);
    }

    @Test
    void retiredEntryIsDerivedFromTheRegisters() {
        RegisterKey other = RegisterKey.like("p", "v");
        us.tap(KEY, true, ++clock);
        eu.mergeAll(us, clock);
        us.tap(other, true, ++clock);
        ap.merge(POST, us.counterEntries(POST));
        assertThat(ap.counterEntries(POST).count())
                .as("a counter entry that arrived before its registers")
                .isEqualTo(2);

        eu.retire(us.id());
        ap.retire(us.id());
        ap.mergeAll(eu, clock);

        assertThat(eu.counterEntries(POST).count()).isEqualTo(1);
        assertThat(ap.counterEntries(POST)).isEqualTo(eu.counterEntries(POST));
        ap.tap(KEY, false, ++clock);
        eu.mergeAll(ap, clock);
        assertThat(eu.counterEntries(POST).count()).isZero();
        assertThat(eu.counterEntries(POST).counterEntry(us.id())).isEqualTo(CounterEntry.ZERO.plus(1));
    }

    private static ModelReplica region(String region) {
        return new ModelReplica(ReplicaId.of(region, "n1", "a"), Rule.REAL);
    }

    private static List<Consumer<ModelReplica>> deltasOf(ModelReplica from) {
        LwwRegister register = from.register(KEY);
        PnVector own = PnVector.EMPTY.with(from.id(), from.counterEntries(POST).counterEntry(from.id()));
        return List.of(receiver -> receiver.merge(KEY, register, 0), receiver -> receiver.merge(POST, own));
    }

    private static List<Consumer<ModelReplica>> stateOf(ModelReplica from) {
        ModelReplica state = from.copy();
        return List.of(receiver -> receiver.mergeAll(state, 0));
    }

    private static void assertThatEveryOrderEndsLike(ModelReplica expected, List<Consumer<ModelReplica>> messages) {
        Permutations.of(messages).forEach(order -> {
            ModelReplica receiver = region("zz");
            order.forEach(message -> message.accept(receiver));
            order.get(0).accept(receiver);

            assertThat(receiver.registers()).isEqualTo(expected.registers());
            assertThat(receiver.counterEntries(POST)).isEqualTo(expected.counterEntries(POST));
        });
    }

    private void exchangeAllState() {
        List<ModelReplica> all = List.of(ap, eu, us);
        for (int round = 0; round < 2; round++) {
            all.forEach(from -> all.forEach(to -> to.mergeAll(from, clock)));
        }
    }

    private void assertThatAllCount(long count) {
        assertThat(List.of(ap, eu, us)).allSatisfy(replica -> {
            assertThat(replica.counterEntries(POST).raw()).isEqualTo(count);
            assertThat(replica.live(POST)).isEqualTo(count);
        });
    }
}
