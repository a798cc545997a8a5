package dev.likewise.replication.replica;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import dev.likewise.replication.wire.Chain;
import dev.likewise.replication.wire.ChunkBuilder;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes the anti-entropy digest of all registers of a shard at a cut, a few rows per step. Each register belongs to a
 * bucket, whose hash is SHA-256 over its keys and registers in key order, so that any difference changes the hash and
 * two differences cannot cancel out.
 */
final class DigestScan {
    /** The number of buckets. */
    static final int BUCKETS = 64;

    private static final int BUCKET_SHIFT = Long.SIZE - 6;

    private final ShardAtCut shard;
    private final Rules rules;
    private final Optional<CounterEntryCheck> check;
    private final List<MessageDigest> buckets = new ArrayList<>();
    private Optional<RegisterKey> at = Optional.empty();

    /**
     * @param check receives all registers, including those that are not compared
     */
    DigestScan(ShardAtCut shard, Rules rules, Optional<CounterEntryCheck> check) {
        this.shard = shard;
        this.rules = rules;
        this.check = check;
        for (int i = 0; i < BUCKETS; i++) {
            buckets.add(Chain.sha256());
        }
    }

    /**
     * Returns the bucket of a key, from 0. It depends on both subject and element, so that the likes of a popular post
     * are spread out. Peers of all versions must agree on this function, so it must never change.
     */
    static int bucketOf(RegisterKey key) {
        long hash = SubjectHash.of(key.element()) + SubjectHash.of(key.subject().id());
        return (int) (hash >>> BUCKET_SHIFT);
    }

    /**
     * Reads the next rows.
     *
     * @return how many it has read; fewer than requested if they were the last
     */
    int step(int rows) {
        List<KeyedRegister> found = shard.registers(at, rows);
        for (KeyedRegister row : found) {
            if (rules.isCompared(row.stored().register())) {
                MessageDigest bucket = buckets.get(bucketOf(row.key()));
                bucket.update(Canonical.REGISTER_KEY.encode(row.key()));
                bucket.update(Canonical.REGISTER.encode(row.stored().register()));
            }
            check.ifPresent(entryCheck ->
                    entryCheck.register(row.key().subject(), row.stored().register()));
            at = Optional.of(row.key());
        }
        return found.size();
    }

    /** Returns the hash of each bucket. Must be called once, after the last row. */
    List<ByteString> hashes() {
        return buckets.stream()
                .map(bucket -> ByteString.copyFrom(bucket.digest()))
                .toList();
    }

    /**
     * Verifies that each counter entry of one replica equals the sum of that replica's credits. This must hold here if
     * the cut was that replica's applied vector, and the registers match. A lost branch of its log may have left a
     * wrong entry behind, even though all registers of that branch have been replaced.
     */
    static final class CounterEntryCheck {
        private final ShardAtCut shard;
        private final ReplicaId replica;
        private Subject at;
        private final Map<ReplicaId, Long> credits = new HashMap<>();
        private Optional<Subject> lastEntries = Optional.empty();
        private boolean complete;
        private boolean consistent = true;

        CounterEntryCheck(ShardAtCut shard, ReplicaId replica) {
            this.shard = shard;
            this.replica = replica;
        }

        /** Adds the next register, in key order. */
        private void register(Subject subject, LwwRegister register) {
            if (!subject.equals(at)) {
                endSubject();
                at = subject;
            }
            register.credits().forEach((entry, amount) -> {
                if (entry.owner().equals(replica)) {
                    credits.merge(entry, (long) amount, Long::sum);
                }
            });
        }

        private void endSubject() {
            if (at != null) {
                shard.counterEntries(at)
                        .ownedBy(replica)
                        .forEach((id, entry) -> credits.merge(id, -entry.net(), Long::sum));
                consistent &= credits.values().stream().allMatch(difference -> difference == 0);
            }
            credits.clear();
        }

        /** Checks the next subjects for counter entries without any register. Runs after the last register. */
        void step(int subjects) {
            endSubject();
            at = null;
            List<SubjectCounter> found = shard.counterEntries(lastEntries, subjects);
            for (SubjectCounter row : found) {
                boolean counted =
                        !row.counterEntries().ownedBy(replica).withNonZeroNet().isEmpty();
                consistent &= !counted || shard.hasRegisters(row.subject());
                lastEntries = Optional.of(row.subject());
            }
            complete = found.size() < subjects;
        }

        boolean isComplete() {
            return complete;
        }

        /** Whether all counter entries checked so far are consistent. */
        boolean isConsistent() {
            return consistent;
        }
    }

    /** Reads all registers of one bucket, in chunks, a few rows per step. */
    static final class BucketRows {
        private final ShardAtCut shard;
        private final int bucket;
        private Optional<RegisterKey> at = Optional.empty();
        private ChunkBuilder chunk = new ChunkBuilder();
        private int inChunk;
        private boolean ended;

        BucketRows(ShardAtCut shard, int bucket) {
            this.shard = shard;
            this.bucket = bucket;
        }

        /**
         * Reads the next rows.
         *
         * @return the next chunk if it is full or the last; after the last one, empty chunks
         */
        Optional<byte[]> step(int rows) {
            List<KeyedRegister> found = ended ? List.of() : shard.registers(at, rows);
            for (KeyedRegister row : found) {
                at = Optional.of(row.key());
                if (bucketOf(row.key()) == bucket) {
                    chunk.register(row.key(), row.stored().register());
                    inChunk++;
                    if (inChunk >= rows || chunk.bytes() >= SnapshotSettings.CHUNK_BYTES) {
                        return Optional.of(finishChunk());
                    }
                }
            }
            ended |= found.size() < rows;
            return ended ? Optional.of(finishChunk()) : Optional.empty();
        }

        /** Whether the last chunk was returned. */
        boolean isEnded() {
            return ended;
        }

        private byte[] finishChunk() {
            byte[] content = chunk.build();
            chunk = new ChunkBuilder();
            inChunk = 0;
            return content;
        }
    }
}
