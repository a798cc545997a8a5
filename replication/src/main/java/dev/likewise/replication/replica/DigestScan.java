package dev.likewise.replication.replica;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.ShardMoment;
import dev.likewise.replication.store.ShardMoment.KeyedRegister;
import dev.likewise.replication.store.ShardMoment.SubjectColumns;
import dev.likewise.replication.wire.Chain;
import dev.likewise.replication.wire.ChunkBuilder;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes the digest of all registers at one moment, some rows a step. Each register belongs to a bucket. The hash of
 * a bucket is SHA-256 over its keys and registers in the order of the keys, so that any difference changes it, and two
 * differences cannot cancel out.
 */
final class DigestScan {
    /** The number of buckets. */
    static final int BUCKETS = 64;

    private static final int BUCKET_SHIFT = Long.SIZE - 6;

    private final ShardMoment moment;
    private final Rules rules;
    private final Optional<ColumnCheck> check;
    private final List<MessageDigest> buckets = new ArrayList<>();
    private Optional<RegisterKey> at = Optional.empty();

    /** @param check gets all registers, also those that are not compared */
    DigestScan(ShardMoment moment, Rules rules, Optional<ColumnCheck> check) {
        this.moment = moment;
        this.rules = rules;
        this.check = check;
        for (int i = 0; i < BUCKETS; i++) {
            buckets.add(Chain.sha256());
        }
    }

    /**
     * The bucket of a key, from 0. Post and user both decide it, so that the users of one popular post are spread. All
     * versions of all peers must agree, so this never changes.
     */
    static int bucketOf(RegisterKey key) {
        long hash = SubjectHash.of(key.member()) + SubjectHash.of(key.subject().id());
        return (int) (hash >>> BUCKET_SHIFT);
    }

    /**
     * Reads the next rows.
     *
     * @return whether these were the last
     */
    boolean step(int rows) {
        List<KeyedRegister> found = moment.registers(at, rows);
        for (KeyedRegister row : found) {
            if (rules.isCompared(row.stored().register())) {
                MessageDigest bucket = buckets.get(bucketOf(row.key()));
                bucket.update(Canonical.EDGE_KEY.encode(row.key()));
                bucket.update(Canonical.EDGE.encode(row.stored().register()));
            }
            check.ifPresent(
                    held -> held.register(row.key().subject(), row.stored().register()));
            at = Optional.of(row.key());
        }
        return found.size() < rows;
    }

    /** The hash of each bucket. To be called once, after the last row. */
    List<ByteString> hashes() {
        return buckets.stream()
                .map(bucket -> ByteString.copyFrom(bucket.digest()))
                .toList();
    }

    /**
     * Checks that each column of one replica is the sum of that replica's credits. This must be so here when the
     * applied vector and the registers equal those of the replica itself. A lost branch of its log may have left a
     * wrong column, although all registers of that branch are replaced.
     */
    static final class ColumnCheck {
        private final ShardMoment moment;
        private final ReplicaId replica;
        private Subject at;
        private final Map<ReplicaId, Long> credits = new HashMap<>();
        private Optional<Subject> lastColumns = Optional.empty();
        private boolean over;
        private boolean right = true;

        ColumnCheck(ShardMoment moment, ReplicaId replica) {
            this.moment = moment;
            this.replica = replica;
        }

        /** Adds the next register, in the order of the keys. */
        private void register(Subject subject, Register register) {
            if (!subject.equals(at)) {
                endSubject();
                at = subject;
            }
            register.credits().forEach((column, amount) -> {
                if (column.owner().equals(replica)) {
                    credits.merge(column, (long) amount, Long::sum);
                }
            });
        }

        private void endSubject() {
            if (at != null) {
                moment.columns(at)
                        .ownedBy(replica)
                        .forEach((id, column) -> credits.merge(id, -column.net(), Long::sum));
                right &= credits.values().stream().allMatch(difference -> difference == 0);
            }
            credits.clear();
        }

        /** After the last register: checks the next subjects for columns without any register. */
        void step(int subjects) {
            endSubject();
            at = null;
            List<SubjectColumns> found = moment.columns(lastColumns, subjects);
            for (SubjectColumns row : found) {
                boolean counted = !row.columns().ownedBy(replica).counting().isEmpty();
                right &= !counted || !moment.registers(row.subject(), "", 1).isEmpty();
                lastColumns = Optional.of(row.subject());
            }
            over = found.size() < subjects;
        }

        boolean isOver() {
            return over;
        }

        /** Whether all columns checked so far are right. */
        boolean isRight() {
            return right;
        }
    }

    /** Reads all registers of one bucket at one moment, in chunks, some rows a step. */
    static final class BucketRows {
        private final ShardMoment moment;
        private final int bucket;
        private Optional<RegisterKey> at = Optional.empty();
        private ChunkBuilder chunk = new ChunkBuilder();
        private int inChunk;
        private boolean ended;

        BucketRows(ShardMoment moment, int bucket) {
            this.moment = moment;
            this.bucket = bucket;
        }

        /**
         * Reads the next rows.
         *
         * @return the next chunk if it is full or the last; after the last one, empty chunks
         */
        Optional<byte[]> step(int rows) {
            List<KeyedRegister> found = ended ? List.of() : moment.registers(at, rows);
            for (KeyedRegister row : found) {
                at = Optional.of(row.key());
                if (bucketOf(row.key()) == bucket) {
                    chunk.register(row.key(), row.stored().register());
                    inChunk++;
                    if (inChunk >= rows || chunk.bytes() >= SnapshotSettings.CHUNK_BYTES) {
                        return Optional.of(cut());
                    }
                }
            }
            ended |= found.size() < rows;
            return ended ? Optional.of(cut()) : Optional.empty();
        }

        /** Whether the last chunk was returned. */
        boolean isEnded() {
            return ended;
        }

        private byte[] cut() {
            byte[] content = chunk.build();
            chunk = new ChunkBuilder();
            inChunk = 0;
            return content;
        }
    }
}
