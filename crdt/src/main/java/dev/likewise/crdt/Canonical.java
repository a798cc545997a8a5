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
 * The canonical binary encoding of one type. Equal values encode to equal bytes on all nodes, which is what allows
 * anti-entropy to compare digests.
 *
 * <p>An encoding starts with a version byte, followed by the fields. Unsigned numbers use LEB128, and signed numbers
 * use zigzag. A string or replica id is encoded as its length and its UTF-8 bytes, and a map as its size and its sorted
 * entries. The golden files in {@code crdt/src/test/resources} contain encodings that must remain readable.
 *
 * @param <T> the type of the values
 */
public final class Canonical<T> {
    /** The version that is written. */
    public static final byte VERSION = 1;

    public static final Canonical<RegisterKey> REGISTER_KEY =
            new Canonical<>(RegisterKey::writeTo, RegisterKey::readFrom);
    public static final Canonical<LwwRegister> REGISTER = new Canonical<>(LwwRegister::writeTo, LwwRegister::readFrom);
    public static final Canonical<Credits> CREDITS = new Canonical<>(Credits::writeTo, Credits::readFrom);
    public static final Canonical<Stamp> STAMP = new Canonical<>((stamp, out) -> out.stamp(stamp), Input::stamp);
    public static final Canonical<CounterEntry> PN_COUNTER =
            new Canonical<>(CounterEntry::writeTo, CounterEntry::readFrom);
    public static final Canonical<PnVector> PN_VECTOR = new Canonical<>(PnVector::writeTo, PnVector::readFrom);
    public static final Canonical<MemberTable> MEMBER_TABLE =
            new Canonical<>(MemberTable::writeTo, MemberTable::readFrom);
    public static final Canonical<CellMap> CELL_MAP = new Canonical<>(CellMap::writeTo, CellMap::readFrom);
    public static final Canonical<CellState> CELL_STATE = new Canonical<>(CellState::writeTo, CellState::readFrom);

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

        void strings(List<String> texts) {
            count(texts.size());
            texts.forEach(this::text);
        }

        void range(UserRange range) {
            unsigned(range.from());
            unsigned(range.to());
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
     * Reads fields, rejecting any bytes that {@link Output} would not write, so that each value has exactly one
     * encoding. Errors are {@link IllegalArgumentException}s that name the problem and its position.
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
            throw fault("an unterminated number");
        }

        long signed() {
            long zigzag = unsigned();
            return (zigzag >>> 1) ^ -(zigzag & 1);
        }

        long fixed64() {
            require(bytes.remaining() >= Long.BYTES, "a truncated number");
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

        List<String> strings() {
            int n = count();
            List<String> strings = new ArrayList<>(n);
            for (int i = 0; i < n; i++) {
                strings.add(text());
            }
            return strings;
        }

        UserRange range() {
            return new UserRange(unsigned(), unsigned());
        }

        ReplicaId replica() {
            return ReplicaId.parse(text());
        }

        ReplicaId counterEntry() {
            return ReplicaId.parseEntry(text());
        }

        Stamp stamp() {
            return new Stamp(new HybridTimestamp(fixed64()), replica());
        }

        void require(boolean valid, String fault) {
            if (!valid) {
                throw fault(fault);
            }
        }

        boolean hasMore() {
            return bytes.hasRemaining();
        }

        void end() {
            require(!bytes.hasRemaining(), "trailing bytes");
        }

        private byte next() {
            require(bytes.hasRemaining(), "a truncated number");
            return bytes.get();
        }

        private IllegalArgumentException fault(String fault) {
            return new IllegalArgumentException("canonical form: " + fault + " at byte " + bytes.position());
        }
    }
}
