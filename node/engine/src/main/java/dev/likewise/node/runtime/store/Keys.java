package dev.likewise.node.runtime.store;

import dev.likewise.crdt.ByteReader;
import dev.likewise.crdt.ByteWriter;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardReader.Tombstone;
import dev.likewise.replication.store.UnreadableRowException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key encodings of all column families. Integers are big-endian. An ID in the middle of a key is terminated by a
 * zero byte, which no ID contains, so that keys sort like {@link Subject} and {@link RegisterKey}; a length prefix
 * would sort short IDs first.
 */
final class Keys {
    /** The initial size of a key's buffer, in bytes. */
    static final int CAPACITY = 64;

    static final byte[] FORMAT = meta("format");
    static final byte[] IDENTITY = meta("identity");
    static final byte[] MEMBER_TABLE = meta("members");
    static final byte[] REACTIONS = meta("reactions");
    static final byte[] REPLICAS = meta("replica/");
    static final byte[] CHECKPOINT = meta("checkpoint");
    static final byte[] SALT = meta("salt");

    /** Sorts after every key of {@code elements}, because this byte never occurs in UTF-8. */
    static final byte[] BEYOND_ELEMENTS = {-1};

    private static final byte[] SHARDS = meta("shard/");
    private static final byte[] TRIMMED = meta("trimmed/");

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    /** Random, so that clients cannot choose IDs that collide. */
    private static final long HASH_SEED = new SecureRandom().nextLong();

    private Keys() {}

    /** Hashes the key in {@code bytes[from, to)}. The result differs between processes. */
    static int hash(byte[] bytes, int from, int to) {
        long hash = HASH_SEED + (to - from);
        int at = from;
        for (; at + Long.BYTES <= to; at += Long.BYTES) {
            hash = SubjectHash.mix(hash ^ (long) LONGS.get(bytes, at));
        }
        long rest = 0;
        for (; at < to; at++) {
            rest = (rest << Byte.SIZE) | (bytes[at] & 0xff);
        }
        return (int) SubjectHash.mix(hash ^ rest);
    }

    /** An empty buffer for one key. */
    static ByteWriter buffer() {
        return new ByteWriter(CAPACITY);
    }

    /** The smallest key after a key: the same key and a zero byte. */
    static byte[] next(ByteWriter key) {
        return key.u8(0).toBytes();
    }

    private static byte[] meta(String name) {
        return name.getBytes(StandardCharsets.US_ASCII);
    }

    /** {@code registers}: shard, relation, subject, element. */
    static ByteWriter register(ByteWriter out, int shard, RegisterKey key) {
        return subject(out, shard, key.subject()).id(key.element());
    }

    /** {@code counters}: shard, relation, subject. Also the prefix of the subject's keys in {@code registers}. */
    static ByteWriter subject(ByteWriter out, int shard, Subject subject) {
        return subject(shard(out, shard), subject);
    }

    /** The prefix of all keys of one shard in the sharded column families. */
    static ByteWriter shard(ByteWriter out, int shard) {
        return out.u16(shard);
    }

    /** A relation is its id, followed by its zero-terminated name if several relations share that id. */
    private static ByteWriter relation(ByteWriter out, Relation relation) {
        out.u8(relation.id());
        return Relation.hasNames(relation.id())
                ? out.raw(Ids.utf8(relation.name())).u8(0)
                : out;
    }

    private static Relation relation(ByteReader in) {
        int id = in.u8();
        return Relation.of(id, Relation.hasNames(id) ? in.terminatedId() : "");
    }

    private static ByteWriter subject(ByteWriter out, Subject subject) {
        return relation(out, subject.relation()).subjectId(subject).u8(0);
    }

    /** {@code elements}: element, relation, inverted time, subject. */
    static ByteWriter elementRow(ByteWriter out, RegisterKey key, HybridTimestamp time) {
        Subject subject = key.subject();
        return elementList(out, key.element(), subject.relation())
                .u64(~time.packed())
                .subjectId(subject);
    }

    /** {@code elements}, for any row. That of a derived entry continues with its register's relation, subject, element. */
    static ByteWriter elementRow(ByteWriter out, ElementRow row) {
        elementRow(out, new RegisterKey(row.subject(), row.element()), row.time());
        return row.isDerived()
                ? subject(out.u8(0), row.key().subject()).id(row.key().element())
                : out;
    }

    /** The prefix of all keys of one member's list. */
    static ByteWriter elementList(ByteWriter out, String element, Relation relation) {
        return relation(out.id(element).u8(0), relation);
    }

    /** Decodes a key of {@code elements}. */
    static ElementRow elementRow(byte[] key) {
        ByteReader in = new ByteReader(key);
        return elementRow(in.terminatedId(), relation(in), in);
    }

    /** Decodes the part of an element row's key that follows its {@link #elementList} prefix. */
    static ElementRow elementRow(String element, Relation relation, ByteReader in) {
        HybridTimestamp time = new HybridTimestamp(~in.u64());
        if (!in.hasTerminatedId()) {
            return new ElementRow(element, time, new Subject(relation, in.lastId()));
        }
        Subject subject = new Subject(relation, in.terminatedId());
        Subject source = new Subject(relation(in), in.terminatedId());
        return new ElementRow(element, time, subject, new RegisterKey(source, in.lastId()));
    }

    /** {@code log}: shard, replica number, seq. */
    static ByteWriter log(ByteWriter out, int shard, int replica, long seq) {
        return origin(out, shard, replica).u64(seq);
    }

    /** The prefix of all keys of one origin in {@code log} and {@code tombstones}. */
    static ByteWriter origin(ByteWriter out, int shard, int replica) {
        return shard(out, shard).u32(replica);
    }

    /** {@code tombstones}: shard, replica number, seq, relation, subject, element. */
    static ByteWriter tombstone(ByteWriter out, int shard, int replica, long seq, RegisterKey key) {
        return subject(log(out, shard, replica, seq), key.subject()).id(key.element());
    }

    /** {@code stage}: shard, snapshot, chunk. */
    static ByteWriter stage(ByteWriter out, int shard, long id, int chunk) {
        return shard(out, shard).u64(id).u32(chunk);
    }

    /** Reads the snapshot of a key of {@code stage}. */
    static long stageId(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Integer.BYTES - Long.BYTES);
    }

    /** {@code idempotency_records}: day, user, hash of the idempotency key. */
    static ByteWriter idempotencyRecord(ByteWriter out, int day, String user, IdempotencyKey key) {
        return idempotencyDay(out, day).id(user).u8(0).u64(key.high()).u64(key.low());
    }

    /** The prefix of all keys of one day in {@code idempotency_records}. */
    static ByteWriter idempotencyDay(ByteWriter out, int day) {
        return out.u32(day);
    }

    /** {@code meta}: a replica's number. The row's value is the replica's id. */
    static ByteWriter replica(ByteWriter out, int number) {
        return out.raw(REPLICAS).u32(number);
    }

    /** {@code meta}: a shard's state. */
    static ByteWriter shardState(ByteWriter out, int shard) {
        return shard(out.raw(SHARDS), shard);
    }

    /** {@code meta}: a sequence number, in eight bytes, up to which an origin's log has no deltas. */
    static ByteWriter trimmed(ByteWriter out, int shard, int replica) {
        return origin(out.raw(TRIMMED), shard, replica);
    }

    /** Decodes a key of {@code registers}. */
    static RegisterKey register(byte[] key) {
        ByteReader in = new ByteReader(key);
        in.u16();
        return new RegisterKey(subject(in), in.lastId());
    }

    /** Decodes a key of {@code tombstones}. */
    static Tombstone tombstone(byte[] key) {
        ByteReader in = new ByteReader(key);
        in.u16();
        in.u32();
        long seq = in.u64();
        return new Tombstone(seq, new RegisterKey(subject(in), in.lastId()));
    }

    /** Decodes the subject from a key of {@code counters}. */
    static Subject counterSubject(byte[] key) {
        ByteReader in = new ByteReader(key);
        in.u16();
        return subject(in);
    }

    /** Decodes the last four bytes: a replica number in {@code meta}, or a chunk number in {@code stage}. */
    static int lastNumber(byte[] key) {
        return ByteBuffer.wrap(key).getInt(key.length - Integer.BYTES);
    }

    /** Decodes the last eight bytes: the seq of a {@code log} key. */
    static long lastLong(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    private static Subject subject(ByteReader in) {
        return new Subject(relation(in), in.terminatedId());
    }

    /**
     * The first key after all keys with this prefix.
     *
     * @throws IllegalArgumentException if all bits of the prefix are ones
     */
    static byte[] after(byte[] prefix) {
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (prefix[last] != -1) {
                byte[] next = Arrays.copyOf(prefix, last + 1);
                next[last]++;
                return next;
            }
        }
        throw new IllegalArgumentException("no key after a prefix of ones only");
    }

    /** The column families. Their names and their order are part of the format. */
    enum Family {
        /** The registers. They cannot be rebuilt from other families. */
        REGISTERS,
        /** The subjects of each element, newest first; derived from {@link #REGISTERS}. */
        ELEMENTS,
        /** The PN-counter of each subject. */
        COUNTERS,
        /** The deltas of all replicas, in wire format. */
        LOG,
        /** The origin and delta of each tombstone; derived from {@link #REGISTERS}. */
        TOMBSTONES,
        /** Chunks of incoming snapshots. */
        STAGE,
        /** The outcomes of taps that had an idempotency key. */
        IDEMPOTENCY_RECORDS,
        /** Format version, identity, cluster members, replica numbers, shard states and the checkpoint. */
        META;

        private static final Logger LOGGER = LoggerFactory.getLogger(Keys.class);

        private static final Family[] BY_CODE = values();

        /** Returns the number that identifies this family in a {@link Change}. */
        @SuppressWarnings("EnumOrdinal") // pinned by the golden file
        int code() {
            return ordinal();
        }

        static Family of(int code) {
            return BY_CODE[code];
        }

        /** The name on disk, in messages and in metrics. */
        String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        byte[] diskName() {
            return label().getBytes(StandardCharsets.US_ASCII);
        }

        /** Whether rows are read one by one and are often missing. A memtable filter speeds up such reads. */
        boolean isReadByKey() {
            return this == REGISTERS || this == COUNTERS || this == IDEMPOTENCY_RECORDS;
        }

        /**
         * Decodes one row. The exception omits the key, which may contain a post and a user, because exceptions are
         * logged. The key is logged only at DEBUG.
         *
         * @throws UnreadableRowException if the row is corrupt
         */
        <T> T decode(byte[] key, Supplier<T> decoding) {
            try {
                return decoding.get();
            } catch (IllegalArgumentException | ArithmeticException e) {
                LOGGER.debug(
                        "A row of {} cannot be read: {}", this, HexFormat.of().formatHex(key));
                throw new UnreadableRowException(
                        "a row of " + label() + " cannot be read (" + e.getMessage()
                                + "): the data is corrupt; move the data directory away and let the node re-bootstrap",
                        e);
            }
        }
    }
}
