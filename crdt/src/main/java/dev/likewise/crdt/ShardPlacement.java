package dev.likewise.crdt;

/**
 * Assigns keys to shards. The placement is fixed when a cluster is created.
 *
 * @param shards the number of shards, from 1 to {@link #MAX_SHARDS}
 * @param spread how many shards hold the members of one subject, from 1 to {@code shards}; the subject's count is the
 *     sum over these shards
 */
public record ShardPlacement(int shards, int spread) {
    /** The most shards a cluster can have. */
    public static final int MAX_SHARDS = 1024;

    public ShardPlacement {
        if (shards < 1 || shards > MAX_SHARDS) {
            throw new IllegalArgumentException("shards: " + shards + " (expected: 1 to " + MAX_SHARDS + ")");
        }
        if (spread < 1 || spread > shards) {
            throw new IllegalArgumentException("spread: " + spread + " (expected: 1 to shards, " + shards + ")");
        }
    }

    /** The shard of a key: (hash(subject) + (hash(member) mod spread)) mod shards, unsigned and without overflow. */
    public int shardOf(RegisterKey key) {
        long member = spread == 1 ? 0 : Long.remainderUnsigned(SubjectHash.of(key.member()), spread);
        return shard(SubjectHash.of(key.subject().id()), member, shards);
    }

    /** The shards that hold a subject's columns and registers, {@link #spread} of them. */
    public int[] shardsOf(Subject subject) {
        long hash = SubjectHash.of(subject.id());
        int[] found = new int[spread];
        for (int i = 0; i < spread; i++) {
            found[i] = shard(hash, i, shards);
        }
        return found;
    }

    /** Reduces the hash first. If hash + offset overflowed, two offsets could give the same shard. */
    static int shard(long subjectHash, long offset, int shards) {
        return (int) ((Long.remainderUnsigned(subjectHash, shards) + offset) % shards);
    }
}
