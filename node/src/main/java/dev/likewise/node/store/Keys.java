package dev.likewise.node.store;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.ShardReader.Tombstone;
import dev.likewise.replication.store.UnreadableRowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys of all families. Integers are big-endian. An id in the middle of a key ends with a zero byte, which no id
 * contains. So keys sort like {@link Subject} and {@link RegisterKey}; a length prefix would sort short ids first.
 */
final class Keys {
    /** The initial size of a key's buffer, in bytes. */
    static final int CAPACITY = 320;

    static final byte[] FORMAT = meta("format");
    static final byte[] IDENTITY = meta("identity");
    static final byte[] MEMBER_TABLE = meta("members");
    static final byte[] REPLICAS = meta("replica/");
    static final byte[] NOTES = meta("note/");

    /** Sorts after all keys of {@code members}, because UTF-8 never has this byte. */
    static final byte[] BEYOND_MEMBERS = {-1};

    private static final byte[] SHARDS = meta("shard/");

    private Keys() {}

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

    /** {@code edges}: shard, relation, subject, member. */
    static ByteWriter register(ByteWriter out, int shard, RegisterKey key) {
        return subject(out, shard, key.subject()).id(key.member());
    }

    /** The prefix of all keys of one subject in {@code edges} and {@code columns}. */
    static ByteWriter subject(ByteWriter out, int shard, Subject subject) {
        return subject(shard(out, shard), subject);
    }

    /** The prefix of all keys of one shard in every family but {@code members} and {@code meta}. */
    static ByteWriter shard(ByteWriter out, int shard) {
        return out.u16(shard);
    }

    /** The prefix of all keys of one relation in {@code edges} and {@code columns}, in one shard. */
    static ByteWriter relation(ByteWriter out, int shard, int relation) {
        return shard(out, shard).u8(relation);
    }

    private static ByteWriter subject(ByteWriter out, Subject subject) {
        return out.u8(subject.relation()).id(subject.id()).u8(0);
    }

    /** {@code members}: member, relation, time inverted, subject. */
    static ByteWriter member(ByteWriter out, RegisterKey key, HybridTimestamp time) {
        Subject subject = key.subject();
        return memberList(out, key.member(), subject.relation())
                .u64(~time.packed())
                .id(subject.id());
    }

    /** The prefix of all keys of one member's list. */
    static ByteWriter memberList(ByteWriter out, String member, int relation) {
        return out.id(member).u8(0).u8(relation);
    }

    /** Reads a key of {@code members}. */
    static MemberRow member(byte[] key) {
        ByteReader in = new ByteReader(key);
        String member = in.terminatedId();
        int relation = in.u8();
        HybridTimestamp time = new HybridTimestamp(~in.u64());
        return new MemberRow(member, time, new Subject(relation, in.lastId()));
    }

    /** {@code columns}: shard, relation, subject, replica number. */
    static ByteWriter column(ByteWriter out, int shard, Subject subject, int replica) {
        return subject(out, shard, subject).u32(replica);
    }

    /** {@code log}: shard, replica number, seq. */
    static ByteWriter log(ByteWriter out, int shard, int replica, long seq) {
        return origin(out, shard, replica).u64(seq);
    }

    /** The prefix of all keys of one origin in {@code log} and {@code tombstones}. */
    static ByteWriter origin(ByteWriter out, int shard, int replica) {
        return shard(out, shard).u32(replica);
    }

    /** {@code tombstones}: shard, replica number, seq, relation, subject, member. */
    static ByteWriter tombstone(ByteWriter out, int shard, int replica, long seq, RegisterKey key) {
        return subject(log(out, shard, replica, seq), key.subject()).id(key.member());
    }

    /** {@code stage}: shard, snapshot, chunk. */
    static ByteWriter stage(ByteWriter out, int shard, long id, int chunk) {
        return shard(out, shard).u64(id).u32(chunk);
    }

    /** Reads the snapshot of a key of {@code stage}. */
    static long stageId(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Integer.BYTES - Long.BYTES);
    }

    /** {@code receipts}: day, user, hash of the key. */
    static ByteWriter receipt(ByteWriter out, int day, String user, ReceiptKey key) {
        return receiptDay(out, day).id(user).u8(0).u64(key.high()).u64(key.low());
    }

    /** The prefix of all keys of one day in {@code receipts}. */
    static ByteWriter receiptDay(ByteWriter out, int day) {
        return out.u32(day);
    }

    /** {@code meta}: a replica's number. The row's value is the replica's id. */
    static ByteWriter replica(ByteWriter out, int number) {
        return out.raw(REPLICAS).u32(number);
    }

    /** {@code meta}: a note of {@link MemberLists}. */
    static ByteWriter note(ByteWriter out, long number) {
        return out.raw(NOTES).u64(number);
    }

    /** {@code meta}: a shard's state. */
    static ByteWriter shardState(ByteWriter out, int shard) {
        return shard(out.raw(SHARDS), shard);
    }

    /** Reads a key of {@code edges}. */
    static RegisterKey register(byte[] key) {
        ByteReader in = new ByteReader(key);
        in.u16();
        return new RegisterKey(subject(in), in.lastId());
    }

    /** Reads a key of {@code tombstones}. */
    static Tombstone tombstone(byte[] key) {
        ByteReader in = new ByteReader(key);
        in.u16();
        in.u32();
        long seq = in.u64();
        return new Tombstone(seq, new RegisterKey(subject(in), in.lastId()));
    }

    /** Reads the subject of a key of {@code columns}. */
    static Subject columnSubject(byte[] key) {
        ByteReader in = new ByteReader(key);
        in.u16();
        return subject(in);
    }

    /** Reads the replica number of a key of {@code columns} or {@code meta}: its last four bytes. */
    static int lastNumber(byte[] key) {
        return ByteBuffer.wrap(key).getInt(key.length - Integer.BYTES);
    }

    /** Reads the seq of a key of {@code log}, or the number of a note: the last eight bytes. */
    static long lastLong(byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    private static Subject subject(ByteReader in) {
        return new Subject(in.u8(), in.terminatedId());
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

    /** The column families. Their names are part of the format; their order here is not. */
    enum Family {
        /** The registers. They cannot be rebuilt from other families. */
        EDGES,
        /** The subjects of each member, newest first; derived from {@link #EDGES}. */
        MEMBERS,
        /** Each replica's column of each subject. */
        COLUMNS,
        /** The log records of all replicas, in their wire format. */
        LOG,
        /** The origin and record of each tombstone; derived from {@link #EDGES}. */
        TOMBSTONES,
        /** Chunks of incoming snapshots. */
        STAGE,
        /** Answers to taps with an idempotency key. */
        RECEIPTS,
        /** Format, identity, members, numbers of replicas, states of shards. */
        META;

        private static final Logger LOGGER = LoggerFactory.getLogger(Keys.class);

        /** The name on disk, in messages and in metrics. */
        String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        byte[] diskName() {
            return label().getBytes(StandardCharsets.US_ASCII);
        }

        /** Whether rows are read one by one and are often missing. A memtable filter speeds up such reads. */
        boolean isReadByKey() {
            return this == EDGES || this == RECEIPTS;
        }

        /**
         * Decodes one row. The exception leaves out the key, because it is logged and a key may hold a post and a user.
         * The log shows the key at DEBUG only.
         *
         * @throws UnreadableRowException if the bytes are damaged
         */
        <T> T decode(byte[] key, Supplier<T> decoding) {
            try {
                return decoding.get();
            } catch (IllegalArgumentException | ArithmeticException e) {
                LOGGER.debug(
                        "A row of {} cannot be read: {}", this, HexFormat.of().formatHex(key));
                throw new UnreadableRowException(
                        "a row of " + label() + " cannot be read (" + e.getMessage()
                                + "): the disk is damaged; set the data directory aside and let the node start over",
                        e);
            }
        }
    }
}
