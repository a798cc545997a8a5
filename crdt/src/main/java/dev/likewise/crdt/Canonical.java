package dev.likewise.crdt;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The canonical binary form of one type. Equal values have equal bytes on all nodes, so nodes can compare digests.
 *
 * <p>A version byte comes first, then the fields. Unsigned numbers are LEB128, and signed numbers are zigzag. A text or
 * replica id is its length and its UTF-8 bytes. A map is its size and its sorted entries. The golden files in
 * {@code crdt/src/test/resources} hold bytes that must stay readable.
 *
 * @param <T> the type of the values
 */
public final class Canonical<T> {
    /** The version that is written. */
    public static final byte VERSION = 1;

    // Each form has the name of its golden file. The formats call a register an edge.
    public static final Canonical<RegisterKey> EDGE_KEY = new Canonical<>(RegisterKey::writeTo, RegisterKey::readFrom);
    public static final Canonical<Register> EDGE = new Canonical<>(Register::writeTo, Register::readFrom);
    public static final Canonical<Credits> CREDITS = new Canonical<>(Credits::writeTo, Credits::readFrom);
    public static final Canonical<Stamp> STAMP = new Canonical<>((stamp, out) -> out.stamp(stamp), Input::stamp);
    public static final Canonical<PnCounter> PN_COUNTER = new Canonical<>(PnCounter::writeTo, PnCounter::readFrom);
    public static final Canonical<PnVector> PN_VECTOR = new Canonical<>(PnVector::writeTo, PnVector::readFrom);
    public static final Canonical<VersionVector> VERSION_VECTOR =
            new Canonical<>(VersionVector::writeTo, VersionVector::readFrom);
    public static final Canonical<MemberTable> MEMBER_TABLE =
            new Canonical<>(MemberTable::writeTo, MemberTable::readFrom);

    private final BiConsumer<T, Output> writer;
    private final Function<Input, T> reader;

    private Canonical(BiConsumer<T, Output> writer, Function<Input, T> reader) {
        this.writer = writer;
        this.reader = reader;
    }

    /** Encodes a value. */
    public byte[] encode(T value) {
        Output out = new Output();
        out.unsigned(VERSION);
        writer.accept(value, out);
        return out.toBytes();
    }

    /**
     * Decodes a value.
     *
     * @throws IllegalArgumentException if the bytes are not canonical, or have another version
     */
    public T decode(byte[] bytes) {
        Input in = new Input(bytes);
        long version = in.unsigned();
        in.require(version == VERSION, "version " + version + " (expected: " + VERSION + ")");
        T value = reader.apply(in);
        in.end();
        return value;
    }

    /** Writes fields. */
    static final class Output {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        void unsigned(long value) {
            long rest = value;
            while ((rest & ~0x7fL) != 0) {
                bytes.write((int) ((rest & 0x7f) | 0x80));
                rest >>>= 7;
            }
            bytes.write((int) rest);
        }

        void signed(long value) {
            unsigned((value << 1) ^ (value >> 63));
        }

        void fixed64(long value) {
            for (int shift = 56; shift >= 0; shift -= 8) {
                bytes.write((int) (value >>> shift));
            }
        }

        void count(int n) {
            unsigned(n);
        }

        void text(String text) {
            bytes(Ids.utf8(text));
        }

        void bytes(byte[] some) {
            count(some.length);
            bytes.write(some, 0, some.length);
        }

        void replica(ReplicaId replica) {
            text(replica.toString());
        }

        void stamp(Stamp stamp) {
            fixed64(stamp.time().packed());
            replica(stamp.replica());
        }

        byte[] toBytes() {
            return bytes.toByteArray();
        }
    }

    /**
     * Reads fields. It refuses bytes that {@link Output} would not write, so each value has only one form. Each error
     * is an {@link IllegalArgumentException} that names the problem and its position.
     */
    static final class Input {
        private final ByteBuffer bytes;

        Input(byte[] bytes) {
            this.bytes = ByteBuffer.wrap(bytes);
        }

        long unsigned() {
            long value = 0;
            for (int shift = 0; shift < 64; shift += 7) {
                byte b = next();
                require(shift < 63 || (b & 0xfe) == 0, "a number above 64 bits");
                value |= (long) (b & 0x7f) << shift;
                if (b >= 0) {
                    require(b != 0 || shift == 0, "a number with leading zeros");
                    return value;
                }
            }
            throw fault("a number that does not end");
        }

        long signed() {
            long zigzag = unsigned();
            return (zigzag >>> 1) ^ -(zigzag & 1);
        }

        long fixed64() {
            require(bytes.remaining() >= Long.BYTES, "the end in the middle of a number");
            return bytes.getLong();
        }

        /** Reads a number of items. Each item takes at least one byte, so the remaining bytes bound the number. */
        int count() {
            long n = unsigned();
            require(n >= 0 && n <= bytes.remaining(), "a count beyond the end");
            return (int) n;
        }

        String text() {
            int length = count();
            ByteBuffer slice = bytes.slice(bytes.position(), length);
            bytes.position(bytes.position() + length);
            try {
                return StandardCharsets.UTF_8.newDecoder().decode(slice).toString();
            } catch (CharacterCodingException e) {
                throw new IllegalArgumentException("canonical form: not UTF-8 before byte " + bytes.position(), e);
            }
        }

        byte[] bytes() {
            byte[] some = new byte[count()];
            bytes.get(some);
            return some;
        }

        List<String> texts() {
            int n = count();
            List<String> texts = new ArrayList<>(n);
            for (int i = 0; i < n; i++) {
                texts.add(text());
            }
            return texts;
        }

        ReplicaId replica() {
            return ReplicaId.parse(text());
        }

        ReplicaId column() {
            return ReplicaId.parseColumn(text());
        }

        Stamp stamp() {
            return new Stamp(new HybridTimestamp(fixed64()), replica());
        }

        void require(boolean sound, String fault) {
            if (!sound) {
                throw fault(fault);
            }
        }

        boolean hasMore() {
            return bytes.hasRemaining();
        }

        void end() {
            require(!bytes.hasRemaining(), "bytes after the end");
        }

        private byte next() {
            require(bytes.hasRemaining(), "the end in the middle of a number");
            return bytes.get();
        }

        private IllegalArgumentException fault(String fault) {
            return new IllegalArgumentException("canonical form: " + fault + " at byte " + bytes.position());
        }
    }
}
