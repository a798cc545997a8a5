package dev.likewise.replication.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.invariants.Corruptions;
import dev.likewise.crdt.invariants.Property;
import dev.likewise.crdt.invariants.Seeded;
import dev.likewise.replication.proto.Delta;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import dev.likewise.testkit.Slow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInfo;

/** Bytes that no builder produced must be rejected with an explanatory IllegalArgumentException and no other. */
class HostileDeltasTest {
    private static final ReplicaId A = ReplicaId.of("a", "n", "1");

    private record Case(String name, Delta.Builder delta) {}

    @Test
    @Slow
    void garbledDeltasAreReadOrRejected(TestInfo info) {
        List<Integer> outcomes = new ArrayList<>();
        Property.of(info).check(1_000, random -> {
            byte[] valid = RandomDeltas.draw(random).stored().bytes();
            for (int i = 0; i < 60; i++) {
                outcomes.add(readsOrRejects(i % 10 == 0 ? noise(random) : garbled(valid, random)));
            }
        });
        assertThat(outcomes)
                .as("some inputs are rejected and some still decode")
                .contains(0, 1);
    }

    @Test
    void truncatedDeltaIsDecodedOrRejected() {
        byte[] valid = RandomDeltas.draw(new Seeded(4)).stored().bytes();
        for (int length = Long.BYTES; length < valid.length; length++) {
            readsOrRejects(Arrays.copyOf(valid, length));
        }
    }

    private static int readsOrRejects(byte[] bytes) {
        try {
            DeltaReader.read(new StoredDelta(A, 1, bytes));
            return 1;
        } catch (IllegalArgumentException rejected) {
            assertThat(rejected).hasMessageNotContaining("null");
            return 0;
        }
    }

    private static byte[] garbled(byte[] valid, Seeded random) {
        byte[] body = Arrays.copyOfRange(valid, Long.BYTES, valid.length);
        for (int n = random.between(1, 4); n > 0; n--) {
            body = Corruptions.once(body, random);
        }
        return withChain(random.chance(20) ? Arrays.copyOf(body, random.below(body.length + 1)) : body);
    }

    private static byte[] noise(Seeded random) {
        return withChain(random.bytes(random.below(60)));
    }

    private static byte[] withChain(byte[] body) {
        return ByteBuffer.allocate(Long.BYTES + body.length)
                .putLong(Chain.next(0, body, 0))
                .put(body)
                .array();
    }

    @TestFactory
    Stream<DynamicTest> rejects() {
        return cases().stream()
                .map(each -> dynamicTest(
                        each.name(),
                        () -> assertThatThrownBy(() -> read(each.delta()))
                                .isInstanceOf(IllegalArgumentException.class)));
    }

    private static DecodedDelta read(Delta.Builder delta) {
        return DeltaReader.read(new StoredDelta(A, 1, withChain(delta.build().toByteArray())));
    }

    private static List<Case> cases() {
        return List.of(
                new Case("a later version", like().setVersion(DeltaBuilder.VERSION + 1)),
                new Case("no version", like().setVersion(0)),
                new Case("a negative time", like().setCommittedAt(-1)),
                new Case("an empty member", like().setRegisterElements(0, "")),
                new Case("a member that is too long", like().setRegisterElements(0, "x".repeat(129))),
                new Case("a control character", like().setSubjectIds(0, "\u0007")),
                new Case("a subject that is not there", like().addRegisterSubjects(1)),
                new Case("a negative subject", like().addRegisterSubjects(-1)),
                new Case("a relation beyond the largest", like().addSubjectRelations(255)),
                new Case("the largest number as a relation", like().addSubjectRelations(Integer.MAX_VALUE)),
                new Case("no time", like().clearRegisterMicros()),
                new Case("a negative microsecond", like().setRegisterMicros(0, -1)),
                new Case("a microsecond beyond the largest", like().setRegisterMicros(0, 1L << 52)),
                new Case("microseconds that pass the largest number", overflowing()),
                new Case("a counter beyond the largest", like().addRegisterCounters(2048)),
                new Case("a negative counter", like().addRegisterCounters(-1)),
                new Case("a flag that is not known", like().addRegisterFlags(Columnar.FLAGS + 1)),
                new Case("negative flags", like().addRegisterFlags(-1)),
                new Case("more flags than registers", like().addRegisterFlags(0).addRegisterFlags(0)),
                new Case("credits that are missing", like().addRegisterFlags(Columnar.EXPLICIT_CREDITS)),
                new Case("credits of a present register that add up to two", credited(1, 0, 2)),
                new Case("credits of a missing register", credited(0, 1, 1)),
                new Case("credits of a register that carries none", credited(0, 0, 1)),
                new Case("credits of a negative register index", credited(1, -1, 1)),
                new Case(
                        "a credit of zero",
                        credited(1, 0, 1)
                                .addCreditRegisters(0)
                                .addCreditReplicas(1)
                                .addCreditAmounts(0)),
                new Case(
                        "a credit given twice",
                        credited(1, 0, 2)
                                .addCreditRegisters(0)
                                .addCreditReplicas(0)
                                .addCreditAmounts(-1)),
                new Case("a credit beyond the largest", credited(1, 0, Integer.MAX_VALUE)),
                new Case("the smallest number as a credit", credited(1, 0, Integer.MIN_VALUE)),
                new Case(
                        "a credit of a replica that is not there",
                        credited(1, 0, 1).setCreditReplicas(0, 2)),
                new Case("an invalid replica id", like().addReplicas("nobody")),
                new Case("more credits than a register may carry", crowded(DeltaBuilder.CREDITS_MAX + 1)),
                new Case("a counter entry without its negative", like().addEntryPositives(1)),
                new Case("a negative counter entry", counterEntry(-1, 0)),
                new Case(
                        "a counter entry of an unknown subject",
                        counterEntry(1, 0).addEntrySubjects(3)),
                new Case(
                        "two counter entries of one subject",
                        counterEntry(1, 0).addEntryPositives(2).addEntryNegatives(0)),
                new Case("a subject twice, with a counter entry each", twiceTheSubject()),
                new Case("a body that is missing", like().addRegisterFlags(Columnar.BODY)),
                new Case("a body of no register", withBody(1, 1).clearRegisterFlags()),
                new Case("a body without a rank", withBody(1, 1).clearBodyRanks()),
                new Case("a body that is too large", withBody(1, Body.BYTES_MAX + 1)),
                new Case("a negative rank", withBody(-1, 1)),
                new Case(
                        "a tombstone with bytes",
                        withBody(Body.FINAL, 1).setRegisterFlags(0, Columnar.ABSENT | Columnar.BODY)),
                new Case(
                        "credits that count two kinds",
                        credited(1, 0, 2)
                                .addReplicas("b/n/1#1")
                                .addCreditRegisters(0)
                                .addCreditReplicas(2)
                                .addCreditAmounts(-1)),
                new Case("a credit of a kind beyond the largest", like().addReplicas("b/n/1#32")),
                new Case(
                        "a counter entry of a kind beyond the largest",
                        counterEntry(1, 0).addEntryKinds(32)),
                new Case(
                        "a counter entry of a negative kind", counterEntry(1, 0).addEntryKinds(-1)));
    }

    private static Delta.Builder like() {
        return Delta.newBuilder()
                .setVersion(DeltaBuilder.VERSION)
                .addSubjectIds("p")
                .addRegisterElements("u")
                .addRegisterMicros(1);
    }

    private static Delta.Builder withBody(long rank, int bytes) {
        return like().addRegisterFlags(Columnar.BODY)
                .addBodyRanks(rank)
                .addBodyBytes(ByteString.copyFrom(new byte[bytes]));
    }

    private static Delta.Builder overflowing() {
        return like().setRegisterMicros(0, Long.MAX_VALUE)
                .addRegisterElements("v")
                .addRegisterMicros(1);
    }

    private static Delta.Builder credited(int explicit, int register, int amount) {
        return like().addReplicas("b/n/1")
                .addRegisterFlags(explicit * Columnar.EXPLICIT_CREDITS)
                .addCreditRegisters(register)
                .addCreditReplicas(0)
                .addCreditAmounts(amount);
    }

    /** A tombstone with an even number of credits that cancel each other, and one more that does so too. */
    private static Delta.Builder crowded(int credits) {
        Delta.Builder delta = like().addRegisterFlags(Columnar.ABSENT | Columnar.EXPLICIT_CREDITS);
        for (int i = 0; i < credits; i++) {
            boolean last = i == credits - 1;
            delta.addReplicas("b/n/" + i)
                    .addCreditRegisters(0)
                    .addCreditReplicas(i + 1)
                    .addCreditAmounts(last ? 1 - credits : 1);
        }
        return delta;
    }

    private static Delta.Builder counterEntry(long positive, long negative) {
        return like().addEntryPositives(positive).addEntryNegatives(negative);
    }

    private static Delta.Builder twiceTheSubject() {
        return counterEntry(1, 0)
                .addSubjectIds("p")
                .addEntrySubjects(0)
                .addEntrySubjects(1)
                .addEntryPositives(5)
                .addEntryNegatives(0);
    }

    @Test
    void validBaselineDeltasAreDecoded() {
        assertThatCode(() -> {
                    read(like());
                    read(credited(1, 0, 1));
                    read(crowded(DeltaBuilder.CREDITS_MAX));
                    read(counterEntry(Long.MAX_VALUE, Long.MAX_VALUE));
                    read(withBody(Body.FINAL, Body.BYTES_MAX));
                    read(counterEntry(1, 0).addEntryKinds(31));
                })
                .doesNotThrowAnyException();
    }

    @Test
    void bytesAfterAnEndGroupTagAreRejected() {
        byte[] like = like().build().toByteArray();
        byte[] ended = Arrays.copyOf(like, like.length + 1);
        ended[like.length] = (byte) ((3 << 3) | 4); // the end of a group that never began

        assertThatThrownBy(() -> DeltaReader.read(new StoredDelta(A, 1, withChain(ended))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void invalidUtf8IsRejected() {
        byte[] like = like().setRegisterElements(0, "zzz").build().toByteArray();
        int at = IntStream.range(0, like.length - 2)
                .filter(i -> like[i] == 'z')
                .findFirst()
                .orElseThrow();
        like[at] = (byte) 0xc0;

        assertThatThrownBy(() -> DeltaReader.read(new StoredDelta(A, 1, withChain(like))))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
