package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.ByteWriter;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeysTest {
    private static final String[] PIECES = {" ", "a", "b", "~", "é", "\u0800", "\ue000", "\uffff", "😀"};

    @Test
    void encodingPreservesKeyOrder() {
        SplittableRandom random = new SplittableRandom(1);
        List<RegisterKey> keys = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            Subject subject = new Subject(Relation.of(random.nextInt(2) == 0 ? 1 : random.nextInt(1, 256)), id(random));
            keys.add(new RegisterKey(subject, id(random)));
        }
        List<RegisterKey> byRow = new ArrayList<>(keys);
        byRow.sort((a, b) -> Arrays.compareUnsigned(row(a), row(b)));
        assertThat(byRow).isSorted();
        assertThat(keys).allSatisfy(key -> assertThat(Keys.register(row(key))).isEqualTo(key));
    }

    private static byte[] row(RegisterKey key) {
        return Keys.register(new ByteWriter(1), 7, key).toBytes();
    }

    private static String id(SplittableRandom random) {
        StringBuilder id = new StringBuilder();
        for (int n = random.nextInt(1, 5); n > 0; n--) {
            id.append(PIECES[random.nextInt(PIECES.length)]);
        }
        return id.toString();
    }

    @Test
    void rowsOfOneElementAreNewestFirst() {
        RegisterKey key = RegisterKey.like("post", "user");
        byte[] older = Keys.elementRow(new ByteWriter(1), key, new HybridTimestamp(255))
                .toBytes();
        byte[] newer = Keys.elementRow(new ByteWriter(1), key, new HybridTimestamp(256))
                .toBytes();
        byte[] newest = Keys.elementRow(new ByteWriter(1), key, new HybridTimestamp(Long.MAX_VALUE))
                .toBytes();
        assertThat(Arrays.compareUnsigned(newer, older)).isNegative();
        assertThat(Arrays.compareUnsigned(newest, newer)).isNegative();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a\0b", "\u0085", "\ud800", "a\udc00", "\n"})
    void idThatWouldBreakTheOrderIsRejected(String id) {
        assertThatThrownBy(() -> row(RegisterKey.like(id, "user"))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> row(RegisterKey.like("post", id))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void idThatIsTooLongIsRejected() {
        assertThatThrownBy(() -> row(RegisterKey.like("x".repeat(129), "user")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> row(RegisterKey.like("post", "é".repeat(65))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void prefixSuccessorSortsAfterAllKeysWithThePrefix() {
        assertThat(Keys.after(new byte[] {1, 2})).containsExactly(1, 3);
        assertThat(Keys.after(new byte[] {1, -1, -1})).containsExactly(2);
        assertThat(Keys.after(new byte[] {127})).containsExactly(128);
        assertThatThrownBy(() -> Keys.after(new byte[] {-1})).isInstanceOf(IllegalArgumentException.class);
    }
}
