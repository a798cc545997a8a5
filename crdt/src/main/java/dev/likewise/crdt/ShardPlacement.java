package dev.likewise.crdt;

/**
 * Assigns keys to shards. The placement is fixed when a cluster is created.
 *
 * @param shards the number of shards, from 1 to {@link #MAX_SHARDS}
 * @param spread how many shards hold the elements of one subject, from 1 to {@code shards}; the subject's count is the
 *     sum over these shards
 */
public record ShardPlacement(int shards, int spread) {
    /** The maximum number of shards in a cluster. */
    public static final int MAX_SHARDS = 1024;

    public ShardPlacement {
        if (shards < 1 || shards > MAX_SHARDS) {
            throw new IllegalArgumentException("shards: " + shards + " (expected: 1 to " + MAX_SHARDS + ")");
        }
        if (spread < 1 || spread > shards) {
            throw new IllegalArgumentException("spread: " + spread + " (expected: 1 to shards, " + shards + ")");
        }
    }

    /** Returns (hash(owner) + (hash(element) mod spread)) mod shards, computed unsigned and without overflow. */
    public int shardOf(RegisterKey key) {
        long offset = spread == 1 ? 0 : Long.remainderUnsigned(SubjectHash.of(key.element()), spread);
        return shard(SubjectHash.of(key.subject().ownerId()), offset, shards);
    }

    /** Returns the {@link #spread} shards that hold a subject's counter entries and registers. */
    public int[] shardsOf(Subject subject) {
        long hash = SubjectHash.of(subject.ownerId());
        int[] found = new int[spread];
        for (int i = 0; i < spread; i++) {
            found[i] = shard(hash, i, shards);
        }
        return found;
    }

    /** Reduces the hash first, because two offsets could yield the same shard if hash + offset overflowed. */
    static int shard(long subjectHash, long offset, int shards) {
        if (Integer.bitCount(shards) == 1) {
            // The usual case needs no division, and an overflow does not affect the low bits.
            return (int) (subjectHash + offset) & (shards - 1);
        }
        return (int) ((Long.remainderUnsigned(subjectHash, shards) + offset) % shards);
    }
}
