package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The filter alone. {@link RocksNodeStoreTest} reads through the filter after commits, restarts and crashes. */
class RegisterFilterTest {
    private static final int ROWS = 25_000;
    private static final List<RegisterKey> STORED = likes("stored");
    private static final List<RegisterKey> ABSENT = likes("absent");

    private RegisterFilter filter = new RegisterFilter(4L * ROWS, 4L * ROWS);

    /** One heavy user has half of the likes, and one hot post has the other half. */
    private static List<RegisterKey> likes(String prefix) {
        return IntStream.range(0, ROWS)
                .mapToObj(i ->
                        i % 2 == 0 ? RegisterKey.like(prefix + i, "heavy") : RegisterKey.like("hot", prefix + "é" + i))
                .toList();
    }

    @Test
    void possibleElementsRulesOutNothingBeforeTheFilterIsComplete() {
        assertThat(filter.possibleElements(Subject.post("hot"), List.of("a", "b")))
                .containsExactly("a", "b");
    }

    @Test
    void hasFewFalsePositivesAndNoFalseNegatives() {
        fill();

        assertThat(needlessLookups()).isLessThan(ROWS / 500);
        assertThat(STORED).allMatch(filter::mayHold);
    }

    @Test
    void copyKeepsAllLayersAndContinuesToGrow() throws IOException {
        growFromOneKibibyte(1 << 20);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        filter.writeTo(new DataOutputStream(bytes), () -> {});
        long needless = needlessLookups();

        filter = RegisterFilter.readFrom(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())), 1 << 20);
        filter.markComplete();

        assertThat(STORED).allMatch(filter::mayHold);
        assertThat(needlessLookups()).isEqualTo(needless);
        likes("later").forEach(filter::add);
        likes("last").forEach(filter::add);
        filter.growIfFull();
        assertThat(filter.bytes()).isEqualTo(243 << 10);
    }

    @Test
    void sizeFollowsTheStoreWithinTheLimit() {
        assertThat(RegisterFilter.bytesFor(0, 32L << 20)).isEqualTo(32L << 20);
        assertThat(RegisterFilter.bytesFor(100_000_000, 32L << 20)).isEqualTo(200_000_000);
        assertThat(new RegisterFilter(200_000_000, 1_024).bytes()).isEqualTo(1_024);
    }

    @Test
    void growsWithTheStoreAndKeepsEarlierKeys() {
        growFromOneKibibyte(1 << 20);

        assertThat(filter.bytes()).isEqualTo(81 << 10);
        assertThat(STORED).allMatch(filter::mayHold);
        assertThat(needlessLookups()).isLessThan(ROWS / 15);
    }

    @Test
    void stopsGrowingAtTheLimit() {
        growFromOneKibibyte(10_001);

        assertThat(filter.bytes()).isEqualTo(10_000);
        assertThat(STORED).allMatch(filter::mayHold);
    }

    @Test
    void rewrittenRegistersDoNotFillTheFilter() {
        filter = new RegisterFilter(1_024, 1 << 20);
        for (int i = 0; i < ROWS; i++) {
            filter.add(STORED.get(i % 100));
        }
        filter.growIfFull();

        assertThat(filter.bytes()).isEqualTo(1_024);
    }

    private void growFromOneKibibyte(long bytesMax) {
        filter = new RegisterFilter(1_024, bytesMax);
        fill();
    }

    private void fill() {
        for (RegisterKey key : STORED) {
            filter.add(key);
            filter.growIfFull();
        }
        filter.markComplete();
    }

    @Test
    void aSmallFilterCostsMoreLookups() {
        filter = new RegisterFilter(ROWS, ROWS);

        fill();

        assertThat(needlessLookups()).isBetween(ROWS / 40L, ROWS / 25L);
    }

    private long needlessLookups() {
        return ABSENT.stream().filter(filter::mayHold).count();
    }
}
