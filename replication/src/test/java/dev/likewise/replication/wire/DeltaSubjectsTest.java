package dev.likewise.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.invariants.Corruptions;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.crdt.invariants.Seeded;
import dev.likewise.replication.store.StoredDelta;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

class DeltaSubjectsTest {
    @Test
    void subjectsAreThoseWithChangedCounterEntries(TestInfo info) {
        Property.of(info).check(3_000, random -> {
            StoredDelta stored = RandomDeltas.draw(random).stored();
            assertThat(DeltaScan.changedSubjects(stored))
                    .containsExactlyInAnyOrderElementsOf(
                            DeltaReader.read(stored).counterEntries().keySet());
        });
    }

    @Test
    void garbledDeltasAreReadOrRejected(TestInfo info) {
        Property.of(info).check(1_000, random -> {
            StoredDelta valid = RandomDeltas.draw(random).stored();
            for (int i = 0; i < 20; i++) {
                readsOrRejects(garbled(valid, random));
            }
        });
    }

    private static void readsOrRejects(StoredDelta delta) {
        try {
            DeltaScan.changedSubjects(delta);
        } catch (IllegalArgumentException rejected) {
            assertThat(rejected).hasMessageNotContaining("null");
        }
    }

    private static StoredDelta garbled(StoredDelta valid, Seeded random) {
        byte[] body = Arrays.copyOfRange(valid.bytes(), Long.BYTES, valid.bytes().length);
        byte[] worse = Corruptions.once(body, random);
        byte[] bytes = ByteBuffer.allocate(Long.BYTES + worse.length)
                .putLong(0)
                .put(worse)
                .array();
        return new StoredDelta(valid.origin(), valid.seq(), bytes);
    }
}
