package dev.likewise.crdt.invariants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.likewise.crdt.Canonical;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/**
 * The invariants of a canonical encoding: each value has one encoding, each byte sequence decodes to one value or is
 * rejected, and rejection always throws {@link IllegalArgumentException}.
 *
 * @param name the name of the type in test reports
 * @param codec its canonical encoding
 * @param values generates values
 * @param <T> the type
 */
public record CodecInvariants<T>(String name, Canonical<T> codec, Gen<T> values) {
    /** One test per invariant. */
    public Stream<DynamicTest> tests(Property property, int runs) {
        return Stream.of(
                test(property, runs, "encoding round-trips", this::roundTrip),
                test(property, runs, "encodings are equal if and only if values are equal", this::encodingIsUnique),
                test(property, runs / 10, "every truncation is rejected", this::truncationIsRejected),
                test(property, runs * 10, "corrupted bytes decode to another value or are rejected", this::garbled),
                test(
                        property,
                        runs,
                        "noise is rejected or a value",
                        random -> decodeOrReject(Corruptions.noise(random))));
    }

    /** Returns the names of all codecs in {@link Canonical}, so that a test can verify that its list is complete. */
    public static List<String> forms() {
        return Arrays.stream(Canonical.class.getFields())
                .filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == Canonical.class)
                .map(Field::getName)
                .toList();
    }

    private DynamicTest test(Property property, int runs, String invariant, Consumer<Seeded> check) {
        return dynamicTest(name + ": " + invariant, () -> property.check(runs, check));
    }

    private void roundTrip(Seeded random) {
        T value = values.draw(random);
        T read = codec.decode(codec.encode(value));

        assertThat(read).isEqualTo(value).hasSameHashCodeAs(value).hasToString(value.toString());
    }

    private void encodingIsUnique(Seeded random) {
        T a = values.draw(random);
        T b = values.draw(random);

        assertThat(Arrays.equals(codec.encode(a), codec.encode(b))).isEqualTo(a.equals(b));
        assertThat(codec.encode(codec.decode(codec.encode(a)))).isEqualTo(codec.encode(a));
    }

    private void truncationIsRejected(Seeded random) {
        byte[] bytes = codec.encode(values.draw(random));

        for (int length = 0; length < bytes.length; length++) {
            assertRejected(Arrays.copyOf(bytes, length));
        }
        assertRejected(Arrays.copyOf(bytes, bytes.length + 1));
    }

    private void garbled(Seeded random) {
        byte[] bytes = codec.encode(values.draw(random));
        for (int faults = random.between(1, 3); faults > 0; faults--) {
            bytes = Corruptions.once(bytes, random);
        }
        decodeOrReject(bytes);
    }

    private void decodeOrReject(byte[] bytes) {
        // Any accepted input must be the canonical encoding of its value.
        read(bytes).ifPresent(value -> assertThat(codec.encode(value)).isEqualTo(bytes));
    }

    private void assertRejected(byte[] bytes) {
        read(bytes).ifPresent(value -> {
            throw new AssertionError("read " + value + " from " + HexFormat.of().formatHex(bytes));
        });
    }

    /** Returns empty if the bytes are rejected. Any other exception is a bug, and propagates. */
    private Optional<T> read(byte[] bytes) {
        try {
            return Optional.of(codec.decode(bytes));
        } catch (IllegalArgumentException rejected) {
            return Optional.empty();
        }
    }
}
