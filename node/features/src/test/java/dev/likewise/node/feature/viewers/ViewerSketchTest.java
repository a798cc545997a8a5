package dev.likewise.node.feature.viewers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.likewise.crdt.Body;
import dev.likewise.testkit.Slow;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Slow
class ViewerSketchTest {
    /** Returns a sketch of the viewers with these numbers. */
    private static ViewerSketch sketch(String post, int from, int to) {
        ViewerSketch sketch = new ViewerSketch();
        IntStream.range(from, to).forEach(viewer -> sketch.add(post, "viewer-" + viewer));
        return sketch;
    }

    private static ViewerSketch stored(ViewerSketch sketch) {
        return ViewerSketch.of(sketch.body().orElseThrow(), false).orElseThrow();
    }

    /** The library changes its representation at 8 and at 1,537 viewers. */
    @ParameterizedTest
    @ValueSource(ints = {1, 7, 8, 9, 1_000, 1_536, 1_537, 1_538, 3_000, 10_500, 40_000, 400_000})
    void estimateDependsOnlyOnSetOfViewers(int viewers) {
        ViewerSketch whole = sketch("p", 0, viewers);
        ViewerSketch first = stored(sketch("p", 0, viewers / 10));
        ViewerSketch second = stored(sketch("p", viewers / 20, viewers / 2));
        ViewerSketch third = stored(sketch("p", viewers / 3, viewers));

        assertThat(List.of(
                        stored(whole),
                        ViewerSketch.union(List.of(first, second, third)),
                        ViewerSketch.union(List.of(third, third, second, first)),
                        stored(ViewerSketch.union(List.of(second, stored(ViewerSketch.union(List.of(first, third))))))))
                .allSatisfy(same -> {
                    assertThat(same.estimate()).isEqualTo(whole.estimate());
                    assertThat(same.covers(whole) && whole.covers(same)).isTrue();
                });
        assertThat(whole.estimate()).isCloseTo(viewers, withinPercentage(2));
        assertThat(whole.body().orElseThrow().size())
                .isLessThan(Math.min(8_500, 16 + 4 * viewers + (viewers > 1_536 ? 8_500 : 0)));
    }

    @Test
    void estimateNeverFallsWhenAViewerIsAdded() {
        for (int post = 0; post < 10; post++) {
            ViewerSketch sketch = new ViewerSketch();
            long before = 0;
            for (int viewer = 0; viewer < 12_000; viewer++) {
                sketch.add("p" + post, "viewer-" + viewer);
                long after = sketch.estimate();
                assertThat(after).as("post %d, viewer %d", post, viewer).isGreaterThanOrEqualTo(before);
                before = after;
            }
        }
    }

    /** The library's own estimate falls in both ranges. */
    @ParameterizedTest
    @ValueSource(ints = {1_400, 10_400})
    void estimateNeverFallsInAUnionOfReplicasOrCells(int from) {
        for (int i = 0; i < 10; i++) {
            String post = "p" + i;
            ViewerSketch before = sketch(post, 0, from);
            for (int viewers = from; viewers < from + 200; viewers += 4) {
                ViewerSketch more = sketch(post, viewers, viewers + 4);
                ViewerSketch after = stored(ViewerSketch.union(List.of(before, more)));
                assertThat(ViewersFeature.estimateUnion(List.of(more.toBytes(), before.toBytes())))
                        .isEqualTo(after.estimate())
                        .isGreaterThanOrEqualTo(before.estimate());
                before = after;
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_540, 3_000, 10_500, 40_000, 100_000})
    void theStandardErrorIsBelowOnePercent(int viewers) {
        double meanSquare = IntStream.range(0, 40)
                .mapToDouble(post ->
                        Math.pow((double) sketch("p" + post, 0, viewers).estimate() / viewers - 1, 2))
                .average()
                .orElseThrow();

        assertThat(Math.sqrt(meanSquare)).isLessThan(0.01);
    }

    @Test
    void sketchCoversOnlyItsOwnViewers() {
        assertThat(sketch("p", 0, 5).covers(sketch("p", 4, 6))).isFalse();
        assertThat(sketch("p", 0, 5_000).covers(sketch("p", 4_990, 5_010))).isFalse();
        assertThat(sketch("p", 0, 5_000).covers(sketch("p", 10, 20))).isTrue();
        assertThat(ViewerSketch.union(List.of()).covers(sketch("p", 0, 1))).isFalse();
    }

    @Test
    void bytesRevealNoViewerAndDoNotLinkPosts() {
        Body body = sketch("p1", 0, 1).body().orElseThrow();

        assertThat(new String(body.bytes(), StandardCharsets.ISO_8859_1)).doesNotContain("viewer");
        assertThat(body).isNotEqualTo(sketch("p2", 0, 1).body().orElseThrow());
    }

    /** An import can contain arbitrary bytes, which must not make the reads and writes of a post fail. */
    @Test
    void corruptBytesAreRejectedOrHarmless() {
        SplittableRandom random = new SplittableRandom(1);
        for (int viewers : List.of(1, 7, 8, 100, 1_536, 3_000, 400_000)) {
            ViewerSketch valid = sketch("p", 0, viewers);
            ViewerSketch united = ViewerSketch.union(List.of(valid, sketch("p", 0, 1)));
            for (ViewerSketch exported : List.of(valid, united)) {
                assertThat(ViewerSketch.of(exported.body().orElseThrow(), true).map(ViewerSketch::estimate))
                        .as("%d viewers", viewers)
                        .contains(valid.estimate());
            }
            for (int i = 0; i < Integer.getInteger("damages", 300); i++) {
                byte[] bytes = valid.body().orElseThrow().bytes();
                for (int left = random.nextInt(3); left >= 0; left--) {
                    int within = random.nextBoolean() ? Math.min(bytes.length, 48) : bytes.length;
                    bytes[random.nextInt(within)] = (byte) random.nextInt(random.nextBoolean() ? 32 : 256);
                }
                ViewerSketch.of(Body.of(0, bytes), true).ifPresent(damaged -> {
                    ViewerSketch union = ViewerSketch.union(List.of(damaged, valid));
                    assertThat(damaged.estimate()).isNotNegative();
                    assertThat(damaged.covers(damaged)).isTrue();
                    assertThat(union.covers(valid)).isTrue();
                    assertThat(union.body()).isPresent();
                });
            }
        }
        assertThat(ViewerSketch.of(Body.NONE, true)).isEmpty();
    }

    /** A table with 32 entries whose header declares 10, which made the library write beyond its array. */
    @Test
    void nonCompactSketchIsRejected() {
        ByteBuffer bytes = ByteBuffer.allocate(12 + 32 * Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.put(new byte[] {3, 1, 7, 14, 5, 0, 0, 1}).putInt(10);
        for (int slot = 0; slot < 32; slot++) {
            bytes.putInt(1 << 26 | (64 + slot));
        }

        assertThat(ViewerSketch.of(Body.of(0, bytes.array()), true)).isEmpty();
        assertThat(ViewerSketch.of(Body.of(0, bytes.putInt(8, 32).array()), true))
                .isEmpty();
    }
}
