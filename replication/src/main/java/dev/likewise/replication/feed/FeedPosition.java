package dev.likewise.replication.feed;

import dev.likewise.replication.feed.FeedEvent.Place;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;

/**
 * How much of a replica's feed a consumer has seen: a number of records for each shard, and the first rows of at most
 * one further record. Immutable.
 *
 * <p>A position does not depend on the order in which the logs were read. So a consumer can continue from any position
 * that it has received and misses no event.
 */
public final class FeedPosition {
    /** The longest number of a record, in groups of seven bits. */
    static final int NUMBER_BYTES_MAX = 9;

    private static final int NOWHERE = -1;
    private static final int SEVEN_BITS = 0x7f;
    private static final int MORE = 0x80;

    private final long[] seqs;

    /** The shard whose next record is partly seen; {@link #NOWHERE} if there is none. */
    private final int begunShard;

    /** The number of rows seen of that record; 0 if there is none. */
    private final int begunRows;

    private FeedPosition(long[] seqs, int begunShard, int begunRows) {
        this.seqs = seqs;
        this.begunShard = begunShard;
        this.begunRows = begunRows;
    }

    /** The position before the first record of each shard. */
    public static FeedPosition start(int shards) {
        return new FeedPosition(new long[shards], NOWHERE, 0);
    }

    /** The position after the given record of each shard. */
    public static FeedPosition behind(Collection<Long> seqs) {
        return new FeedPosition(seqs.stream().mapToLong(Long::longValue).toArray(), NOWHERE, 0);
    }

    /** The number of shards. */
    public int shards() {
        return seqs.length;
    }

    /** The number of the last record of a shard that is completely seen. */
    public long seq(int shard) {
        return seqs[shard];
    }

    /** The number of rows seen of the record after {@link #seq}. */
    int rows(int shard) {
        return shard == begunShard ? begunRows : 0;
    }

    /** Whether any shard has unseen records up to {@code end}. */
    public boolean isBefore(FeedPosition end) {
        for (int shard = 0; shard < seqs.length; shard++) {
            if (seqs[shard] < end.seqs[shard]) {
                return true;
            }
        }
        return false;
    }

    /** Whether this position is after {@code end} in any shard. Such a position comes from another log. */
    public boolean isBeyond(FeedPosition end) {
        for (int shard = 0; shard < seqs.length; shard++) {
            boolean begunBehindTheEnd = shard == begunShard && seqs[shard] >= end.seqs[shard];
            if (seqs[shard] > end.seqs[shard] || begunBehindTheEnd) {
                return true;
            }
        }
        return false;
    }

    /**
     * Takes the later of the two positions for each shard. A consumer continues there when some of its events are
     * trimmed, and gets no event of the other shards twice.
     */
    public FeedPosition orLater(FeedPosition oldest) {
        long[] later = new long[seqs.length];
        for (int shard = 0; shard < seqs.length; shard++) {
            later[shard] = Math.max(seqs[shard], oldest.seqs[shard]);
        }
        boolean isBegunKept = begunShard != NOWHERE && seqs[begunShard] == later[begunShard];
        return isBegunKept ? new FeedPosition(later, begunShard, begunRows) : new FeedPosition(later, NOWHERE, 0);
    }

    /** This position, moved to the end of a record. */
    FeedPosition past(int shard, long seq) {
        long[] moved = seqs.clone();
        moved[shard] = seq;
        return new FeedPosition(moved, NOWHERE, 0);
    }

    /** This position, moved to just after a row that is not the last of its record. */
    FeedPosition within(Place place) {
        long[] moved = seqs.clone();
        moved[place.shard()] = place.seq() - 1;
        return new FeedPosition(moved, place.shard(), place.row() + 1);
    }

    /** Encodes the position for {@link #readFrom}. A shard with a million records takes about three bytes. */
    public byte[] toBytes() {
        ByteBuffer out = ByteBuffer.allocate(NUMBER_BYTES_MAX * (seqs.length + 3));
        write(out, seqs.length);
        for (long seq : seqs) {
            write(out, seq);
        }
        write(out, begunShard + 1);
        write(out, begunRows);
        return Arrays.copyOf(out.array(), out.position());
    }

    static ByteBuffer write(ByteBuffer out, long value) {
        long rest = value;
        for (; rest > SEVEN_BITS; rest >>>= 7) {
            out.put((byte) ((rest & SEVEN_BITS) | MORE));
        }
        return out.put((byte) rest);
    }

    /**
     * Reads what {@link #toBytes} wrote, and leaves the rest of the buffer unread.
     *
     * @param shards the expected number of shards
     * @throws IllegalArgumentException if the bytes are not such a position
     */
    public static FeedPosition readFrom(ByteBuffer in, int shards) {
        try {
            require(read(in) == shards);
            long[] seqs = new long[shards];
            for (int shard = 0; shard < shards; shard++) {
                seqs[shard] = read(in);
            }
            long begun = read(in);
            long rows = read(in);
            require(begun <= shards && rows <= Integer.MAX_VALUE && (begun == 0) == (rows == 0));
            return new FeedPosition(seqs, (int) begun - 1, (int) rows);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("a position that ends too soon", e);
        }
    }

    static long read(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE - 1; shift += 7) {
            byte part = in.get();
            value |= (long) (part & SEVEN_BITS) << shift;
            if (part >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a number that does not end");
    }

    private static void require(boolean holds) {
        if (!holds) {
            throw new IllegalArgumentException("not a position of this feed");
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof FeedPosition that
                && Arrays.equals(seqs, that.seqs)
                && begunShard == that.begunShard
                && begunRows == that.begunRows;
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(seqs) + begunRows;
    }

    @Override
    public String toString() {
        return Arrays.toString(seqs) + (begunShard == NOWHERE ? "" : " and " + begunRows + " rows of " + begunShard);
    }
}
