package dev.likewise.replication.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.replication.feed.ClusterPosition.OriginPosition;
import dev.likewise.replication.feed.HighWaterMarks.Mark;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ClusterPositionTest {
    private static final List<OriginPosition> LOGS = List.of(
            new OriginPosition(127, 'a'),
            new OriginPosition(128, 'b'),
            new OriginPosition(Long.MAX_VALUE, Character.MAX_VALUE));
    private static final Mark MARK = new Mark(
            HybridTimestamp.ofMicros(1_000),
            List.of(new LogPosition(130, -1), LogPosition.START, new LogPosition(Long.MAX_VALUE, 0)));
    private static final ClusterPosition POSITION = new ClusterPosition(
            new TreeMap<>(Map.of(-1L, LOGS)),
            new TreeSet<>(Set.of(7L)),
            42,
            HybridTimestamp.ofMicros(900),
            new HighWaterMarks(new TreeMap<>(Map.of(-1L, MARK)), true));

    @Test
    void positionSurvivesEncoding() {
        assertThat(ClusterPosition.readFrom(ByteBuffer.wrap(POSITION.toBytes()), LOGS.size()))
                .isEqualTo(POSITION);
    }

    @Test
    void truncatedBytesAndEndlessNumbersAreRejected() {
        byte[] bytes = POSITION.toBytes();
        for (int length = 0; length < bytes.length; length++) {
            ByteBuffer truncated = ByteBuffer.wrap(bytes, 0, length);
            assertThatIllegalArgumentException().isThrownBy(() -> ClusterPosition.readFrom(truncated, LOGS.size()));
        }
        Arrays.fill(bytes, (byte) -1);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClusterPosition.readFrom(ByteBuffer.wrap(bytes), LOGS.size()));
    }

    @Test
    void negativeSequenceNumberIsRejected() {
        byte[] bytes = new ClusterPosition(
                        new TreeMap<>(Map.of(1L, List.of(new OriginPosition(-1, 'a')))), new TreeSet<>(), 0)
                .toBytes();

        assertThatIllegalArgumentException().isThrownBy(() -> ClusterPosition.readFrom(ByteBuffer.wrap(bytes), 1));
    }
}
