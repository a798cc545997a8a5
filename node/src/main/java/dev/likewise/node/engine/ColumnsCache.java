package dev.likewise.node.engine;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

/**
 * The columns of one shard's subjects, packed into bytes. As objects in a map, a post takes 300 bytes in ten places of
 * the heap, and a read waits for each place. Here a post takes about 20 bytes in one place (ADR 0025).
 *
 * <p>The hash of a subject chooses a bucket. A bucket is an array of entries, the newest first. A full bucket drops its
 * oldest entries. All numbers of an entry are varints:
 *
 * <pre>
 * length of the rest | generation, relation, length of the id, id | columns | for each: replica, positive, negative
 * </pre>
 *
 * <p>Safe for all threads, without locks: a write replaces the bucket with a new array.
 */
final class ColumnsCache {
    /** The limit of a bucket's entries. Only a single entry can be larger. */
    private static final int BUCKET_BYTES = 512;
    /** An array's header, and the reference to the array. */
    private static final int BUCKET_OVERHEAD_BYTES = 24;

    private static final int VARINT_BYTES_MAX = 10;
    private static final byte[] NO_ENTRIES = {};

    private final AtomicReferenceArray<byte[]> buckets;
    /** An entry names a replica by its index in this list, which only grows. */
    private final CopyOnWriteArrayList<ReplicaId> replicas = new CopyOnWriteArrayList<>();

    /** @param bytesMax the approximate limit; there is at least one bucket */
    ColumnsCache(long bytesMax) {
        long count = Math.max(1, bytesMax / (BUCKET_BYTES + BUCKET_OVERHEAD_BYTES));
        byte[][] empty = new byte[Math.toIntExact(count)][];
        Arrays.fill(empty, NO_ENTRIES);
        buckets = new AtomicReferenceArray<>(empty);
    }

    /** The columns of a subject, or null if they are not here. */
    PnVector get(int generation, Subject subject) {
        return find(buckets.get(index(subject)), generation, subject);
    }

    /**
     * The columns of a subject, from {@code load} if they are not here. The result is kept only if the bucket did not
     * change meanwhile. So a slow load never replaces newer columns, not even those that were dropped again.
     */
    PnVector get(int generation, Subject subject, Supplier<PnVector> load) {
        int index = index(subject);
        byte[] bucket = buckets.get(index);
        PnVector columns = find(bucket, generation, subject);
        if (columns == null) {
            columns = load.get();
            buckets.compareAndSet(index, bucket, with(bucket, generation, subject, columns));
        }
        return columns;
    }

    /** Sets the columns of a subject. */
    void put(int generation, Subject subject, PnVector columns) {
        buckets.updateAndGet(index(subject), bucket -> with(bucket, generation, subject, columns));
    }

    private int index(Subject subject) {
        return Math.floorMod((int) SubjectHash.mix(subject.id().hashCode()), buckets.length());
    }

    private PnVector find(byte[] bucket, int generation, Subject subject) {
        byte[] id = Ids.utf8(subject.id());
        for (Entries entries = new Entries(bucket); entries.next(); ) {
            if (entries.readKeyIs(generation, subject.relation(), id)) {
                return readColumns(entries);
            }
        }
        return null;
    }

    private PnVector readColumns(Entries entry) {
        ReplicaId[] ids = new ReplicaId[(int) entry.varint()];
        PnCounter[] columns = new PnCounter[ids.length];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = replicas.get((int) entry.varint());
            columns[i] = new PnCounter(entry.varint(), entry.varint());
        }
        return PnVector.of(ids, columns);
    }

    /** A new bucket: the subject's entry, then as many of the other entries as fit. */
    private byte[] with(byte[] bucket, int generation, Subject subject, PnVector columns) {
        byte[] id = Ids.utf8(subject.id());
        ByteBuffer entry = entry(generation, subject.relation(), id, columns);
        ByteBuffer out = ByteBuffer.allocate(VARINT_BYTES_MAX + entry.remaining() + bucket.length);
        putVarint(out, entry.remaining());
        out.put(entry);
        for (Entries old = new Entries(bucket); old.next(); ) {
            int length = old.end - old.start;
            if (out.position() + length <= BUCKET_BYTES && !old.readKeyIs(generation, subject.relation(), id)) {
                out.put(bucket, old.start, length);
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    private ByteBuffer entry(int generation, int relation, byte[] id, PnVector columns) {
        int varints = 4 + 3 * columns.size();
        ByteBuffer out = ByteBuffer.allocate(id.length + varints * VARINT_BYTES_MAX);
        putVarint(out, generation);
        putVarint(out, relation);
        putVarint(out, id.length);
        out.put(id);
        putVarint(out, columns.size());
        columns.forEach((replica, column) -> {
            replicas.addIfAbsent(replica);
            putVarint(out, replicas.indexOf(replica));
            putVarint(out, column.positive());
            putVarint(out, column.negative());
        });
        return out.flip();
    }

    private static void putVarint(ByteBuffer out, long value) {
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            out.put((byte) (rest | 0x80));
        }
        out.put((byte) rest);
    }

    /** Walks over the entries of a bucket. */
    private static final class Entries {
        private final byte[] bucket;
        private int start;
        private int end;
        private int at;

        Entries(byte[] bucket) {
            this.bucket = bucket;
        }

        /** Moves to the key of the next entry, if there is one. */
        boolean next() {
            if (end == bucket.length) {
                return false;
            }
            start = end;
            at = end;
            int length = (int) varint();
            end = at + length;
            return true;
        }

        /** Whether the entry has this key. If so, its columns are read next. */
        boolean readKeyIs(int generation, int relation, byte[] id) {
            if (varint() != generation || varint() != relation || varint() != id.length) {
                return false;
            }
            at += id.length;
            return Arrays.equals(bucket, at - id.length, at, id, 0, id.length);
        }

        long varint() {
            long value = 0;
            int shift = 0;
            for (; bucket[at] < 0; shift += 7) {
                value |= (bucket[at++] & 0x7fL) << shift;
            }
            return value | ((long) bucket[at++] << shift);
        }
    }
}
