package dev.likewise.node.engine;

import dev.likewise.crdt.Ids;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.store.ShardMoment.SubjectColumns;
import dev.likewise.replication.store.StoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The columns of one shard's subjects, packed into bytes. As objects in a map, a post takes 300 bytes in ten places of
 * the heap, and a read waits for each place. Here a post takes about 20 bytes in one place (ADR 0025).
 *
 * <p>The hash of a subject chooses a bucket. A bucket is one byte of state and then entries, the newest first. A full
 * bucket drops its oldest entries. All numbers of an entry are varints:
 *
 * <pre>
 * length of the rest | generation, relation, length of the id, id | columns | for each: replica, positive, negative
 * </pre>
 *
 * <p>A bucket is <em>whole</em> until it drops an entry. The owner must {@link #put} each change, or replace the
 * cache. So if a whole bucket lacks a subject, the subject has not changed since this cache was made. After
 * {@link #readAhead} has seen all subjects, such a subject has no columns.
 *
 * <p>Safe for all threads. A write replaces the bucket with a new array, so only loads take locks.
 */
final class ColumnsCache {
    /** The limit of a bucket's entries. Only a single entry can be larger. */
    private static final int BUCKET_BYTES = 512;
    /** An array's header, and the reference to the array. */
    private static final int BUCKET_OVERHEAD_BYTES = 24;

    private static final int VARINT_BYTES_MAX = 10;

    private static final byte WHOLE = 0;
    private static final byte HAS_DROPPED = 1;
    private static final byte[] NO_ENTRIES = {WHOLE};

    /** More than there are read threads, so that loads of different subjects seldom wait for each other. */
    private static final int LOAD_LOCKS = 128;

    private static final Logger LOG = LoggerFactory.getLogger(ColumnsCache.class);

    /** The shard's columns in the store. */
    interface Pages {
        /** Some of the next subjects, in order; none at the end. Blocks. */
        List<SubjectColumns> after(Optional<Subject> last);
    }

    private final AtomicReferenceArray<byte[]> buckets;
    /** An entry names a replica by its index in this list, which only grows. */
    private final CopyOnWriteArrayList<ReplicaId> replicas = new CopyOnWriteArrayList<>();

    private final Object[] loadLocks =
            Stream.generate(Object::new).limit(LOAD_LOCKS).toArray();
    private final ReentrantLock scanLock = new ReentrantLock();
    private volatile Scan scan = new Scan(0);

    /** @param bytesMax the approximate limit; there is at least one bucket */
    ColumnsCache(long bytesMax) {
        long count = Math.max(1, bytesMax / (BUCKET_BYTES + BUCKET_OVERHEAD_BYTES));
        byte[][] empty = new byte[Math.toIntExact(count)][];
        Arrays.fill(empty, NO_ENTRIES);
        buckets = new AtomicReferenceArray<>(empty);
    }

    /** The columns of a subject, or null if only the store knows them. Never blocks. */
    PnVector get(int generation, Subject subject) {
        // Read this first: a bucket from before the end of the scan may lack a stored subject.
        boolean sawAll = scan.sawAllOf(generation);
        byte[] bucket = buckets.get(index(subject));
        PnVector columns = find(bucket, generation, subject);
        return columns == null && sawAll && isWhole(bucket) ? PnVector.EMPTY : columns;
    }

    /** The columns of a subject, from {@code load} if they are not here. */
    PnVector get(int generation, Subject subject, Supplier<PnVector> load) {
        synchronized (loadLock(subject)) {
            byte[] before = buckets.get(index(subject));
            PnVector columns = find(before, generation, subject);
            if (columns == null) {
                columns = load.get();
                offer(before, generation, subject, columns);
            }
            return columns;
        }
    }

    /** Loads of one subject take turns. Otherwise the cache could keep older columns than another load has shown. */
    private Object loadLock(Subject subject) {
        return loadLocks[index(subject) % LOAD_LOCKS];
    }

    /**
     * Keeps loaded columns, unless newer columns are here or may have been dropped.
     *
     * @param before the bucket at some time before the load
     * @return whether the bucket is still whole
     */
    private boolean offer(byte[] before, int generation, Subject subject, PnVector columns) {
        return isWhole(buckets.updateAndGet(index(subject), bucket -> {
            boolean unchanged = (bucket == before || isWhole(bucket)) && find(bucket, generation, subject) == null;
            return unchanged ? with(bucket, generation, subject, columns) : bucket;
        }));
    }

    private static boolean isWhole(byte[] bucket) {
        return bucket[0] == WHOLE;
    }

    /**
     * Loads the next page of subjects, unless another thread does so now. Call this after each miss: a subject in a
     * page costs far less than a miss of its own. Does nothing after the last page, or when the cache is nearly full.
     */
    void readAhead(int generation, Pages pages) {
        if (scanLock.tryLock()) {
            try {
                if (scan.generation != generation) {
                    scan = new Scan(generation);
                }
                scan.advance(pages);
            } finally {
                scanLock.unlock();
            }
        }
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
        out.put(bucket[0]);
        putVarint(out, entry.remaining());
        out.put(entry);
        for (Entries old = new Entries(bucket); old.next(); ) {
            if (old.readKeyIs(generation, subject.relation(), id)) {
                continue;
            }
            int length = old.end - old.start;
            if (out.position() + length <= BUCKET_BYTES) {
                out.put(bucket, old.start, length);
            } else {
                out.put(0, HAS_DROPPED);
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

    /** One pass over the store of one generation. It advances under {@link #scanLock}. */
    private final class Scan {
        private final int generation;
        private Optional<Subject> last = Optional.empty();
        private long withoutRoom;
        private boolean ended;
        private volatile boolean sawAll;

        Scan(int generation) {
            this.generation = generation;
        }

        boolean sawAllOf(int wanted) {
            return sawAll && generation == wanted;
        }

        void advance(Pages pages) {
            if (ended) {
                return;
            }
            try {
                List<SubjectColumns> page = pages.after(last);
                page.forEach(this::keep);
                sawAll = page.isEmpty();
                ended = sawAll || withoutRoom > buckets.length();
            } catch (StoreException e) {
                // The caller has its own columns already, and must not fail for those of another subject.
                LOG.warn("Counts are not read ahead, so pages are slower: {}", e.getMessage());
                ended = true;
            }
        }

        private void keep(SubjectColumns row) {
            synchronized (loadLock(row.subject())) {
                withoutRoom += offer(NO_ENTRIES, generation, row.subject(), row.columns()) ? 0 : 1;
            }
            last = Optional.of(row.subject());
        }
    }

    /** Walks over the entries of a bucket. */
    private static final class Entries {
        private final byte[] bucket;
        private int start;
        private int end = NO_ENTRIES.length;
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
