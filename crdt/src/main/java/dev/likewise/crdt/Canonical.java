package dev.likewise.crdt;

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
        out.varint(VERSION);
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
        long version = in.varint();
        in.require(version == VERSION, "version " + version + " (expected: " + VERSION + ")");
        T value = reader.apply(in);
        in.end();
        return value;
    }

    /** Writes fields. */
    static final class Output extends ByteWriter {
        private static final int USUAL_BYTES = 64;

        Output() {
            super(USUAL_BYTES);
        }

        void strings(List<String> texts) {
            varint(texts.size());
            texts.forEach(this::text);
        }

        void range(UserRange range) {
            varint(range.from()).varint(range.to());
        }

        void bytes(byte[] some) {
            varint(some.length).raw(some);
        }

        void replica(ReplicaId replica) {
            text(replica.toString());
        }

        void stamp(Stamp stamp) {
            u64(stamp.time().packed());
            replica(stamp.replica());
        }
    }

    /** Reads what {@link Output} wrote. */
    static final class Input extends ByteReader {
        Input(byte[] bytes) {
            super(bytes);
        }

        byte[] bytes() {
            return raw(count());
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
            return new UserRange(varint(), varint());
        }

        ReplicaId replica() {
            return ReplicaId.parse(text());
        }

        ReplicaId counterEntry() {
            return ReplicaId.parseEntry(text());
        }

        Stamp stamp() {
            return new Stamp(new HybridTimestamp(u64()), replica());
        }
    }
}
