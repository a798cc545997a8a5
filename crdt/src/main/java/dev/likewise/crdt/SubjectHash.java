package dev.likewise.crdt;

/**
 * The hash that assigns subjects and members to shards: 64-bit FNV-1a over the UTF-8 bytes, then MurmurHash3's mixer.
 * FNV alone gives similar hashes to short ids that differ in the last character.
 *
 * <p>The hash is part of the disk format and must never change. Test vectors:
 * {@code crdt/src/test/resources/dev/likewise/crdt/subject-hash.tsv}.
 *
 * <p>Sources: Fowler, Noll, Vo, RFC 9923, section 2; Appleby, MurmurHash3, {@code fmix64}.
 */
public final class SubjectHash {
    private static final long OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    private SubjectHash() {}

    /** The hash of an id, as an unsigned number. */
    public static long of(String id) {
        long hash = OFFSET_BASIS;
        for (byte b : Ids.utf8(id)) {
            hash = (hash ^ (b & 0xff)) * PRIME;
        }
        return mix(hash);
    }

    /** The mixer alone: each bit of the argument changes about half of the bits of the result. */
    public static long mix(long hash) {
        long h = hash;
        h = (h ^ (h >>> 33)) * 0xff51afd7ed558ccdL;
        h = (h ^ (h >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return h ^ (h >>> 33);
    }
}
