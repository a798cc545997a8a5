package dev.likewise.node.feature.sample;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.likewise.crdt.LwwRegister;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * The reactions of all likers of a post, by a 58-bit hash of the user id, in 12 to 24 bytes each. It is a hash table
 * with linear probing behind a Bloom filter, which answers most lookups from a ninth of the memory. Our libraries have
 * no primitive hash set, and cache misses dominate the cost of a page (ADR 0052). Not thread-safe.
 */
final class Fingerprints {
    static final int ABSENT = -1;

    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * A universal hash with a secret key, so that nobody can choose an id that collides with another. A seeded hash
     * without this guarantee, such as MurmurHash3, has collisions that do not depend on the seed.
     */
    private static final Hasher64 HASH = Hashing.polymurHash2_0(0, RANDOM.nextLong(), RANDOM.nextLong());

    // A slot is FREE, REMOVED, or a fingerprint, which is negative, with the kind in its lowest bits.
    private static final long FREE = 0;
    private static final long REMOVED = 1;
    private static final long KIND = LwwRegister.KINDS - 1;

    private static final int SLOTS_PER_WORD = 8;

    private final int slotsMax;

    /** {@code null} unless {@link #isComplete}. */
    private long[] slots;

    private long[] filter;
    private int used;

    /** @param slotsMax three quarters of them can be used */
    Fingerprints(int slotsMax) {
        this.slotsMax = slotsMax;
        allocate(SLOTS_PER_WORD);
    }

    /** Returns the fingerprint of a user id. It differs between processes. */
    static long of(String user) {
        return (HASH.hashCharsToLong(user) | Long.MIN_VALUE) & ~KIND;
    }

    /** Returns false once the post has had too many likers. The table then ignores writes, and cannot be read. */
    boolean isComplete() {
        return slots != null;
    }

    /** Returns a user's reaction, or {@link #ABSENT}. */
    int kindOf(long fingerprint) {
        long bits = bits(fingerprint);
        if ((filter[home(fingerprint) / SLOTS_PER_WORD] & bits) != bits) {
            return ABSENT;
        }
        long slot = slots[find(fingerprint)];
        return slot == FREE ? ABSENT : (int) (slot & KIND);
    }

    /** Records a user's reaction, or removes the user if it is {@link #ABSENT}. */
    void set(long fingerprint, int kind) {
        if (!isComplete()) {
            return;
        }
        int at = find(fingerprint);
        if (slots[at] != FREE) {
            slots[at] = kind == ABSENT ? REMOVED : fingerprint | kind;
        } else if (kind != ABSENT) {
            slots[at] = fingerprint | kind;
            filter[home(fingerprint) / SLOTS_PER_WORD] |= bits(fingerprint);
            if (++used > slots.length / 4 * 3) {
                rebuild();
            }
        }
    }

    /** Drops the removed slots, and grows unless that frees enough of them. */
    private void rebuild() {
        long[] old = slots;
        long likers = Arrays.stream(old).filter(slot -> slot < 0).count();
        allocate(likers > old.length / 2 ? 2 * old.length : old.length);
        for (long slot : old) {
            if (slot < 0) {
                set(slot & ~KIND, (int) (slot & KIND));
            }
        }
    }

    private void allocate(int size) {
        slots = size > slotsMax ? null : new long[size];
        filter = size > slotsMax ? null : new long[size / SLOTS_PER_WORD];
        used = 0;
    }

    /** Returns the slot that has a fingerprint, or the free slot in which it belongs. */
    private int find(long fingerprint) {
        int at = home(fingerprint);
        while (slots[at] != FREE && (slots[at] & ~KIND) != fingerprint) {
            at = (at + 1) & (slots.length - 1);
        }
        return at;
    }

    private int home(long fingerprint) {
        return (int) (fingerprint >>> Integer.SIZE) & (filter.length * SLOTS_PER_WORD - 1);
    }

    /** A shift uses only the lowest six bits of its distance. */
    private static long bits(long fingerprint) {
        int hash = (int) fingerprint;
        return (1L << (hash >>> 8)) | (1L << (hash >>> 14)) | (1L << (hash >>> 20)) | (1L << (hash >>> 26));
    }

    int bytes() {
        return isComplete() ? Long.BYTES * (slots.length + filter.length) : 0;
    }
}
