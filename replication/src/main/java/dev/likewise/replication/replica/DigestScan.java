package dev.likewise.replication.replica;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Canonical;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.ShardReadSnapshot.KeyedRegister;
import dev.likewise.replication.store.ShardReadSnapshot.SubjectCounter;
import dev.likewise.replication.wire.Chain;
import dev.likewise.replication.wire.ChunkBuilder;
import dev.likewise.replication.wire.Message.DigestScope;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Computes the anti-entropy digest of a range of subjects at a cut, a few rows per step. Each register and counter
 * entry belongs to a bucket, whose hash is SHA-256 over its rows in key order, so that any difference changes the hash
 * and two differences cannot cancel out.
 */
final class DigestScan {
    static final int REGISTER_BUCKETS = 64;

    /** The bucket for the counter entries of other members, which follows one bucket for each side of the session. */
    static final int OTHER_ENTRIES = REGISTER_BUCKETS + 2;

    static final int BUCKETS = OTHER_ENTRIES + 1;

    private static final int BUCKET_SHIFT = Long.SIZE - 6;

    private final ShardAtCut shard;
    private final ShardAtCut.Cursor cursor;
    private final Rules rules;
    private final List<ReplicaId> sides;
    private final CountRepair repair;
    private final List<MessageDigest> buckets = new ArrayList<>();
    private DigestScope scope;
    private long compared;

    /** The subject of the last compared register; {@code null} before the first. */
    private Subject current;

    private boolean registersEnded;

    /** Counters that were read ahead of the registers, and may turn out to be beyond the end. */
    private final Deque<SubjectCounter> counters = new ArrayDeque<>();

    private boolean countersEnded;

    /**
     * @param sides the two replicas of the session, in order
     * @param repair receives all stored rows
     */
    DigestScan(ShardAtCut shard, DigestScope scope, Rules rules, List<ReplicaId> sides, CountRepair repair) {
        this.shard = shard;
        this.cursor = shard.new Cursor(scope.first());
        this.scope = scope;
        this.rules = rules;
        this.sides = sides;
        this.repair = repair;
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

    /** Returns the bucket of a replica's counter entries. */
    int bucketOf(ReplicaId owner) {
        return sides.contains(owner) ? REGISTER_BUCKETS + sides.indexOf(owner) : OTHER_ENTRIES;
    }

    /** Reads the next page of registers or of counters, and returns whether the scan is complete. */
    boolean step(StepState step, int rows) {
        if (needsCounters()) {
            counters.addAll(cursor.counters(rows, repair::add));
            countersEnded = counters.size() < rows;
        } else {
            repair.trim();
            List<KeyedRegister> found = cursor.registers(rows, repair::add);
            found.stream()
                    .filter(row -> rules.isCompared(row.stored().register()))
                    .forEach(this::hash);
            registersEnded |= found.size() < rows;
            step.hashed += found.size();
        }
        while (!counters.isEmpty() && isPassed(counters.peek().subject())) {
            hash(counters.remove(), step.members);
        }
        return registersEnded && !needsCounters();
    }

    private boolean needsCounters() {
        return counters.isEmpty() && !countersEnded;
    }

    private boolean isPassed(Subject subject) {
        return registersEnded ? scope.reaches(subject) : current != null && subject.compareTo(current) <= 0;
    }

    private void hash(KeyedRegister row) {
        Subject subject = row.key().subject();
        if (scope.rows() > 0 && compared >= scope.rows() && !subject.equals(current)) {
            scope = scope.endingAt(Optional.of(subject));
        }
        registersEnded = !scope.reaches(subject);
        if (!registersEnded) {
            MessageDigest bucket = buckets.get(bucketOf(row.key()));
            bucket.update(Canonical.REGISTER_KEY.encode(row.key()));
            bucket.update(Canonical.REGISTER.encode(row.stored().register()));
            current = subject;
            compared++;
        }
    }

    /** At a cut, an entry has the last value in its owner's log everywhere, unless it is derived or may be purged. */
    private void hash(SubjectCounter row, MemberTable members) {
        row.counterEntries().forEach((id, entry) -> {
            if (rules.isCompared(entry) && (sides.contains(id.owner()) || !members.isRetired(id.owner()))) {
                MessageDigest bucket = buckets.get(bucketOf(id.owner()));
                bucket.update(Canonical.REGISTER_KEY.encode(new RegisterKey(row.subject(), id.toString())));
                bucket.update(Canonical.PN_COUNTER.encode(entry));
            }
        });
    }

    /** Returns the range of a complete scan. */
    DigestScope scanned() {
        return scope.endingAt(scope.end());
    }

    /** Returns the hash of each bucket. Must be called once, after the last row. */
    List<ByteString> hashes() {
        return buckets.stream()
                .map(bucket -> ByteString.copyFrom(bucket.digest()))
                .toList();
    }

    /** Reads all rows of one bucket after the scan, in chunks, a few rows per step. */
    final class BucketRows {
        private final int bucket;
        private final ShardAtCut.Cursor source = shard.new Cursor(scope.first());

        /** Each element adds one row to a chunk. */
        private final Deque<Consumer<ChunkBuilder>> unsent = new ArrayDeque<>();

        private boolean read;

        BucketRows(int bucket) {
            this.bucket = bucket;
        }

        /**
         * Reads the next rows.
         *
         * @return the next chunk if it is full or the last; after the last one, empty chunks
         */
        Optional<byte[]> step(int rows) {
            if (!read && unsent.size() < rows) {
                read = (bucket < REGISTER_BUCKETS ? readRegisters(rows) : readEntries(rows)) < rows;
            }
            if (!read && unsent.size() < rows) {
                return Optional.empty();
            }
            ChunkBuilder chunk = new ChunkBuilder();
            for (int i = 0; i < rows && !unsent.isEmpty() && chunk.bytes() < SnapshotSettings.CHUNK_BYTES; i++) {
                unsent.remove().accept(chunk);
            }
            return Optional.of(chunk.build());
        }

        private int readRegisters(int rows) {
            List<KeyedRegister> found = source.registers(rows, stored -> {});
            found.removeIf(row -> !scope.reaches(row.key().subject()));
            found.stream()
                    .filter(row -> bucketOf(row.key()) == bucket)
                    .forEach(row -> unsent.add(
                            chunk -> chunk.register(row.key(), row.stored().register())));
            return found.size();
        }

        private int readEntries(int rows) {
            ReplicaId owner = sides.get(bucket - REGISTER_BUCKETS);
            List<SubjectCounter> found = source.counters(rows, stored -> {});
            found.removeIf(row -> !scope.reaches(row.subject()));
            found.stream()
                    .filter(row -> !repair.isWrong(row.subject(), owner))
                    .forEach(row -> unsent.add(chunk -> chunk.counterEntries(
                            row.subject(), row.counterEntries().ownedBy(owner))));
            return found.size();
        }

        /** Whether the last chunk was returned. */
        boolean isEnded() {
            return read && unsent.isEmpty();
        }
    }
}
