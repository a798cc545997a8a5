package dev.likewise.replication.wire;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.proto.IdempotencyEntry;
import dev.likewise.replication.proto.OutcomeEntry;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.TapOutcome;

/** Converts idempotency records to and from protobuf. A malformed entry throws {@link IllegalArgumentException}. */
public final class IdempotencyEntries {
    private IdempotencyEntries() {}

    /** Encodes a complete entry, with user and version. */
    public static IdempotencyEntry.Builder entry(IdempotencyRecord idempotencyRecord) {
        return IdempotencyEntry.newBuilder()
                .setUser(idempotencyRecord.user())
                .setKeyHigh(idempotencyRecord.key().high())
                .setKeyLow(idempotencyRecord.key().low())
                .setFingerprint(idempotencyRecord.fingerprint())
                .setOutcome(entry(idempotencyRecord.outcome()));
    }

    public static OutcomeEntry entry(TapOutcome outcome) {
        OutcomeEntry.Builder entry = OutcomeEntry.newBuilder()
                .setKind(OutcomeEntry.Kind.valueOf(outcome.kind().name()))
                .setLiked(outcome.liked())
                .setCount(outcome.count());
        Stamp version = outcome.version();
        if (!version.equals(Stamp.NEVER)) {
            entry.setVersionTime(version.time().packed())
                    .setVersionReplica(version.replica().toString());
        }
        return entry.build();
    }

    /** Reads a complete entry. */
    public static IdempotencyRecord idempotencyRecord(IdempotencyEntry entry) {
        return idempotencyRecord(entry, Ids.check("user", entry.getUser()), version(entry.getOutcome()));
    }

    /** Reads an entry whose user and version come from a row of its delta. */
    static IdempotencyRecord idempotencyRecord(IdempotencyEntry entry, String user, Stamp version) {
        IdempotencyKey key = new IdempotencyKey(entry.getKeyHigh(), entry.getKeyLow());
        return new IdempotencyRecord(user, key, entry.getFingerprint(), outcome(entry.getOutcome(), version));
    }

    public static TapOutcome outcome(OutcomeEntry entry) {
        return outcome(entry, version(entry));
    }

    private static TapOutcome outcome(OutcomeEntry entry, Stamp version) {
        Columnar.require(entry.getCount() >= TapOutcome.COUNT_UNKNOWN, "a negative count in an idempotency record");
        return new TapOutcome(
                TapOutcome.Effect.valueOf(entry.getKind().name()), entry.getLiked(), version, entry.getCount());
    }

    private static Stamp version(OutcomeEntry entry) {
        return entry.getVersionReplica().isEmpty()
                ? Stamp.NEVER
                : new Stamp(new HybridTimestamp(entry.getVersionTime()), ReplicaId.parse(entry.getVersionReplica()));
    }
}
