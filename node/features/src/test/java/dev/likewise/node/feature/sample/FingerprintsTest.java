package dev.likewise.node.feature.sample;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.SubjectHash;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FingerprintsTest {
    /** MurmurHash3's finalizer maps this difference to one of few others, whatever the seed. */
    private static final long WEAK_DIFFERENCE = (1L << 63) | (1L << 30);

    /** A secret seed does not stop this differential attack on a hash that merely mixes well. */
    @Test
    void craftedIdDoesNotImpersonateALiker() {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);

        long collisions = IntStream.range(0, 1_000_000)
                .filter(attempt -> {
                    long first = random.nextLong();
                    long second = random.nextLong();
                    long guess = random.nextLong();
                    long canceling = SubjectHash.mix(guess) ^ SubjectHash.mix(guess ^ WEAK_DIFFERENCE);
                    return Fingerprints.of(id(first, second))
                            == Fingerprints.of(id(first ^ WEAK_DIFFERENCE, second ^ canceling));
                })
                .count();

        assertThat(collisions).as("seed %d", seed).isZero();
    }

    private static String id(long first, long second) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(first)
                .putLong(second)
                .flip()
                .asCharBuffer()
                .toString();
    }
}
