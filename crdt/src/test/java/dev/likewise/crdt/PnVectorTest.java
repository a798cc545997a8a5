package dev.likewise.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.invariants.Property;
import dev.likewise.crdt.invariants.Values;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

class PnVectorTest {
    private static final ReplicaId EU = ReplicaId.parse("eu/n1/a");
    private static final ReplicaId US = ReplicaId.parse("us/n1/a");

    @Test
    void theCountIsTheSumOfAllEntries() {
        PnVector vector = PnVector.EMPTY.with(US, new CounterEntry(5, 1)).with(EU, new CounterEntry(1, 2));

        assertThat(vector.raw()).isEqualTo(3);
        assertThat(vector.count()).isEqualTo(3);
    }

    @Test
    void aVectorOfArraysNeedsAscendingReplicasAndNoZero() {
        CounterEntry one = new CounterEntry(1, 0);
        CounterEntry[] ones = {one, one};

        assertThat(PnVector.of(new ReplicaId[] {EU, US}, ones))
                .isEqualTo(PnVector.EMPTY.with(US, one).with(EU, one));
        assertThatIllegalArgumentException().isThrownBy(() -> PnVector.of(new ReplicaId[] {US, EU}, ones));
        assertThatIllegalArgumentException().isThrownBy(() -> PnVector.of(new ReplicaId[] {EU}, ones));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PnVector.of(new ReplicaId[] {EU}, new CounterEntry[] {CounterEntry.ZERO}));
    }

    @Test
    void theCountThatIsServedIsNeverBelowZero() {
        PnVector vector = PnVector.EMPTY.with(US, new CounterEntry(0, 1));

        assertThat(vector.raw()).isEqualTo(-1);
        assertThat(vector.count()).isZero();
    }

    @Test
    void noVectorServesANegativeCount(TestInfo info) {
        Property.of(info)
                .forAll(
                        5_000,
                        Values.VECTOR,
                        vector -> assertThat(vector.count()).isNotNegative());
    }

    @Test
    void theEntriesOfPartsAddUp() {
        PnVector one = PnVector.EMPTY.with(EU, new CounterEntry(5, 1));
        PnVector other = PnVector.EMPTY.with(EU, new CounterEntry(2, 2)).with(US, new CounterEntry(1, 0));

        assertThat(PnVector.sum(one, other))
                .isEqualTo(PnVector.EMPTY.with(EU, new CounterEntry(7, 3)).with(US, new CounterEntry(1, 0)));
        assertThat(PnVector.sum(one, PnVector.EMPTY)).isEqualTo(one);
        assertThat(PnVector.sum(PnVector.EMPTY, one)).isEqualTo(one);
    }

    @Test
    void theCountOfASumIsTheSumOfTheCounts(TestInfo info) {
        Property.of(info).forAll(2_000, Values.VECTOR.map(PnVectorTest::halved).list(2, 2), pair -> {
            PnVector sum = PnVector.sum(pair.get(0), pair.get(1));

            assertThat(sum.raw()).isEqualTo(pair.get(0).raw() + pair.get(1).raw());
            assertThat(sum).isEqualTo(PnVector.sum(pair.get(1), pair.get(0)));
        });
    }

    @Test
    void aSumThatOverflowsIsRejected() {
        PnVector largest = PnVector.EMPTY.with(EU, new CounterEntry(Long.MAX_VALUE, 0));

        assertThatThrownBy(() -> PnVector.sum(largest, largest)).isInstanceOf(ArithmeticException.class);
    }

    /** Small enough to be added to another. */
    private static PnVector halved(PnVector vector) {
        PnVector halved = PnVector.EMPTY;
        for (Map.Entry<ReplicaId, CounterEntry> entry : vector.asMap().entrySet()) {
            CounterEntry whole = entry.getValue();
            halved = halved.with(entry.getKey(), new CounterEntry(whole.positive() / 2, whole.negative() / 2));
        }
        return halved;
    }

    @Test
    void zeroEntryIsOmitted() {
        PnVector one = PnVector.EMPTY.with(EU, new CounterEntry(1, 0));

        assertThat(PnVector.EMPTY.with(US, CounterEntry.ZERO)).isSameAs(PnVector.EMPTY);
        assertThat(one.with(US, CounterEntry.ofNet(0))).isEqualTo(one);
        assertThat(one.with(EU, CounterEntry.ZERO)).isEqualTo(PnVector.EMPTY);
        assertThat(one.with(US, new CounterEntry(2, 0)).with(US, CounterEntry.ZERO))
                .isEqualTo(one);
    }

    @Test
    void decodingRejectsZeroEntries() {
        byte[] bytes = HexFormat.of().parseHex("0101" + "05612f612f61" + "0000");

        assertThatIllegalArgumentException().isThrownBy(() -> Canonical.PN_VECTOR.decode(bytes));
    }

    @Test
    void agreesWithASortedMap(TestInfo info) {
        Property.of(info).check(2_000, random -> {
            SortedMap<ReplicaId, CounterEntry> model = new TreeMap<>();
            PnVector vector = PnVector.EMPTY;
            for (int i = 0; i < 20; i++) {
                ReplicaId replica = Values.REPLICA.draw(random);
                CounterEntry entry = new CounterEntry(random.below(2), random.below(2));
                vector = vector.with(replica, entry);
                model.put(replica, entry);
            }
            model.values().removeIf(CounterEntry.ZERO::equals);

            assertThat(vector.asMap()).isEqualTo(model);
            assertThat(vector.isEmpty()).isEqualTo(model.isEmpty());
            assertThat(vector.raw())
                    .isEqualTo(
                            model.values().stream().mapToLong(CounterEntry::net).sum());
        });
    }
}
