package dev.likewise.crdt.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Canonical;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInfo;

/** Checks every type that has a canonical encoding. */
class CodecInvariantsTest {
    private static final int RUNS = 1_000;

    private static final List<CodecInvariants<?>> CANONICAL = List.of(
            new CodecInvariants<>("REGISTER_KEY", Canonical.REGISTER_KEY, Values.REGISTER_KEY),
            new CodecInvariants<>("REGISTER", Canonical.REGISTER, Values.REGISTER),
            new CodecInvariants<>("CREDITS", Canonical.CREDITS, Values.CREDITS),
            new CodecInvariants<>("STAMP", Canonical.STAMP, Values.STAMP),
            new CodecInvariants<>("PN_COUNTER", Canonical.PN_COUNTER, Values.COUNTER_ENTRY),
            new CodecInvariants<>("PN_VECTOR", Canonical.PN_VECTOR, Values.VECTOR),
            new CodecInvariants<>("CELL_MAP", Canonical.CELL_MAP, Values.CELL_MAP),
            new CodecInvariants<>("CELL_STATE", Canonical.CELL_STATE, Values.CELL_STATE),
            new CodecInvariants<>("MEMBER_TABLE", Canonical.MEMBER_TABLE, Values.MEMBER_TABLE));

    @TestFactory
    Stream<DynamicTest> everyFormIsCanonical(TestInfo info) {
        return CANONICAL.stream().flatMap(invariants -> invariants.tests(Property.of(info), RUNS));
    }

    @Test
    void everyCodecIsCovered() {
        assertThat(CANONICAL.stream().map(CodecInvariants::name))
                .containsExactlyInAnyOrderElementsOf(CodecInvariants.forms());
    }
}
