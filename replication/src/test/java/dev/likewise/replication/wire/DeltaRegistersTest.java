package dev.likewise.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.invariants.Corruptions;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.replication.proto.DeltasFrame;
import dev.likewise.replication.store.StoredDelta;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

class DeltaRegistersTest {
    private static DeltasFrame frame(byte[] first, byte[] second) {
        return DeltasFrame.newBuilder()
                .addDeltas(ByteString.copyFrom(first))
                .addDeltas(ByteString.copyFrom(second))
                .build();
    }

    @Test
    void registersAreTheTapsOfAllDeltas(TestInfo info) {
        Property.of(info).check(1_000, random -> {
            StoredDelta first = RandomDeltas.draw(random).stored();
            StoredDelta second = RandomDeltas.draw(random).stored();
            int taps = DeltaReader.read(first).registers().size()
                    + DeltaReader.read(second).registers().size();
            assertThat(DeltaScan.countRegisters(frame(first.bytes(), second.bytes())))
                    .isEqualTo(taps);
        });
    }

    @Test
    void malformedDeltasDoNotThrow(TestInfo info) {
        Property.of(info).check(1_000, random -> {
            byte[] valid = RandomDeltas.draw(random).stored().bytes();
            byte[] worse = Corruptions.once(valid, random);
            assertThat(DeltaScan.countRegisters(frame(worse, new byte[3]))).isBetween(0, worse.length);
        });
    }
}
