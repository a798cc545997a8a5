package dev.likewise.node.runtime.store;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * A Bloom filter over the keys of all registers. Most lookups are for absent registers, because a new like has none yet
 * and a user likes few of the posts on a page. The filter resolves these with one memory access, without calling
 * RocksDB.
 *
 * <p>There are no false negatives. Each commit adds its keys before it is written, {@link SavedFilter} adds the keys that
 * existed before, and every lookup is positive until it has done so. Bits are never cleared.
 *
 * <p>The filter grows with the store. When its newest layer is full, new keys go into a further one, until the memory
 * limit is reached. Each full layer adds a memory access and about 1 in 100 false positives, which fall through to
 * RocksDB. A rebuild makes it a single layer again.
 *
 * <p>Thread-safe. Sources: Putze, Sanders, Singler, "Cache-, Hash- and Space-Efficient Bloom Filters", 2007, for the
 * one-word blocks; Almeida, Baquero, Preguiça, Hutchison, "Scalable Bloom Filters", 2007, for the layers.
 */
final class RegisterFilter {
    private static final int BITS_PER_KEY = 5;
    /** The bits of a hash that choose one bit of a word. */
    private static final int POSITION_BITS = 6;

    /** A layer is full when it has only this many bits for each key. */
    private static final int FULL_BITS_PER_KEY = 12;

    /** Leaves room for the store to grow by a third before it needs a second layer. */
    private static final int BYTES_PER_REGISTER = 2;

    /** The unit in which a filter is written and read: 4 MiB. */
    private static final int CHUNK_WORDS = 1 << 19;

    /** Runs between the chunks of {@link #writeTo}. */
    interface Pace {
        void chunkWritten() throws IOException;
    }

    private final long bytesMax;
    private final LongAdder keysInNewest = new LongAdder();

    /** Oldest first. The array is replaced, and never modified. */
    private volatile AtomicLongArray[] layers = {};

    private long bytes;
    private volatile boolean complete;

    /**
     * @param initialBytes the size of the first layer, at least 8
     * @param bytesMax the limit for all layers together, at least 8
     */
    RegisterFilter(long initialBytes, long bytesMax) {
        this(bytesMax);
        addLayer(initialBytes);
    }

    private RegisterFilter(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Reads the result of {@link #writeTo}. The filter is not complete.
     *
     * @throws IOException also if the filter does not suit this limit, which may have changed
     */
    static RegisterFilter readFrom(DataInput in, long bytesMax) throws IOException {
        RegisterFilter filter = new RegisterFilter(bytesMax);
        filter.keysInNewest.add(in.readLong());
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_WORDS * Long.BYTES);
        for (int words = in.readInt(); words != 0 || filter.bytes == 0; words = in.readInt()) {
            if (words <= 0 || filter.bytes + (long) words * Long.BYTES > bytesMax) {
                throw new IOException("it does not fit into memory-budget");
            }
            AtomicLongArray layer = filter.append(words);
            for (int at = 0; at < words; ) {
                int length = Math.min(CHUNK_WORDS, words - at);
                in.readFully(chunk.array(), 0, length * Long.BYTES);
                for (int i = 0; i < length; i++) {
                    layer.setPlain(at++, chunk.getLong(i * Long.BYTES));
                }
            }
        }
        // Growing would not take the surplus of keys out of the newest layer.
        if (filter.bytes < bytesMax / 2 && filter.fill() > 2) {
            throw new IOException("it is overfull, and memory-budget allows a larger one");
        }
        return filter;
    }

    /** Writes at least the keys that were added before the call: their number in the newest layer, the layers, and a 0. */
    void writeTo(DataOutput out, Pace pace) throws IOException {
        AtomicLongArray[] all;
        long keys;
        synchronized (this) {
            all = layers;
            keys = keysInNewest.sum();
        }
        out.writeLong(keys);
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_WORDS * Long.BYTES);
        for (AtomicLongArray layer : all) {
            out.writeInt(layer.length());
            for (int at = 0; at < layer.length(); ) {
                for (chunk.clear(); chunk.hasRemaining() && at < layer.length(); at++) {
                    chunk.putLong(layer.get(at));
                }
                out.write(chunk.array(), 0, chunk.position());
                pace.chunkWritten();
            }
        }
        out.writeInt(0);
    }

    /** Returns the initial size of the filter for a store with about this many registers. */
    static long bytesFor(long registers, long bytesMin) {
        return Math.max(bytesMin, BYTES_PER_REGISTER * registers);
    }

    /** Triples the size if the newest layer is full. The allocation is slow, so writers should not call this. */
    synchronized void growIfFull() {
        if (bytesMax - bytes >= Long.BYTES && fill() >= 1) {
            addLayer(2 * bytes);
            keysInNewest.reset();
        }
    }

    /** Returns the number of keys in the newest layer, as a multiple of its capacity. */
    private double fill() {
        return keysInNewest.sum()
                * (double) FULL_BITS_PER_KEY
                / ((long) layers[layers.length - 1].length() * Long.SIZE);
    }

    private synchronized void addLayer(long wantedBytes) {
        // The last layer receives all further keys, so it must not be a small remainder.
        long remaining = bytesMax - bytes;
        long layerBytes = remaining < 2 * wantedBytes ? remaining : wantedBytes;
        append(Math.toIntExact(layerBytes / Long.BYTES));
    }

    private synchronized AtomicLongArray append(int words) {
        AtomicLongArray[] more = Arrays.copyOf(layers, layers.length + 1);
        more[more.length - 1] = new AtomicLongArray(words);
        layers = more;
        bytes += (long) words * Long.BYTES;
        return more[more.length - 1];
    }

    /** Returns the size of all layers. */
    synchronized long bytes() {
        return bytes;
    }

    /** Puts the filter to use. Call this once it has the keys of all stored registers. */
    void markComplete() {
        complete = true;
    }

    boolean isComplete() {
        return complete;
    }

    /** Adds a key. Call this before its register is written, so that a thread that sees the commit sees the key. */
    void add(RegisterKey key) {
        long hash = hash(key);
        if (!contains(hash)) {
            AtomicLongArray[] all = layers;
            AtomicLongArray newest = all[all.length - 1];
            newest.accumulateAndGet(word(newest, hash), bits(hash), (word, bits) -> word | bits);
            keysInNewest.increment();
        }
    }

    /** Whether the store may have a register with this key. */
    boolean mayHold(RegisterKey key) {
        return !complete || contains(hash(key));
    }

    /** Returns the elements of a subject for which {@link #mayHold} is true, in the same order. */
    List<String> possibleElements(Subject subject, List<String> elements) {
        if (!complete) {
            return elements;
        }
        long subjectHash = hash(subject);
        List<String> possible = new ArrayList<>();
        for (String element : elements) {
            if (contains(hash(subjectHash, element))) {
                possible.add(element);
            }
        }
        return possible;
    }

    private boolean contains(long hash) {
        long bits = bits(hash);
        for (AtomicLongArray layer : layers) {
            if ((layer.get(word(layer, hash)) & bits) == bits) {
                return true;
            }
        }
        return false;
    }

    /** Strings cache their hash code, so a page hashes its user only once. A collision costs only a lookup. */
    private static long hash(RegisterKey key) {
        return hash(hash(key.subject()), key.element());
    }

    private static long hash(Subject subject) {
        return SubjectHash.mix(((long) subject.id().hashCode() << Byte.SIZE)
                ^ subject.relation().hashCode());
    }

    private static long hash(long subjectHash, String element) {
        return SubjectHash.mix(subjectHash + element.hashCode());
    }

    /** The upper half of a hash chooses the word. */
    private static int word(AtomicLongArray layer, long hash) {
        return (int) (((hash >>> Integer.SIZE) * layer.length()) >>> Integer.SIZE);
    }

    /** The lower half of a hash chooses the bits. */
    private static long bits(long hash) {
        long bits = 0;
        for (int i = 0; i < BITS_PER_KEY; i++) {
            bits |= 1L << ((hash >>> (i * POSITION_BITS)) % Long.SIZE);
        }
        return bits;
    }
}
