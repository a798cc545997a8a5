package dev.likewise.replication.wire;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.proto.OutcomeEntry;
import dev.likewise.replication.proto.ReceiptEntry;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.TapOutcome;

/** Receipts and outcomes as protobuf. The readers throw {@link IllegalArgumentException} for a malformed entry. */
public final class ReceiptEntries {
    private ReceiptEntries() {}

    /** A complete entry, with user and version. */
    public static ReceiptEntry.Builder entry(Receipt receipt) {
        return ReceiptEntry.newBuilder()
                .setUser(receipt.user())
                .setKeyHigh(receipt.key().high())
                .setKeyLow(receipt.key().low())
                .setFingerprint(receipt.fingerprint())
                .setOutcome(entry(receipt.outcome()));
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
    public static Receipt receipt(ReceiptEntry entry) {
        return receipt(entry, Ids.check("user", entry.getUser()), version(entry.getOutcome()));
    }

    /** Reads an entry that leaves user and version to a row of its record. */
    static Receipt receipt(ReceiptEntry entry, String user, Stamp version) {
        ReceiptKey key = new ReceiptKey(entry.getKeyHigh(), entry.getKeyLow());
        return new Receipt(user, key, entry.getFingerprint(), outcome(entry.getOutcome(), version));
    }

    public static TapOutcome outcome(OutcomeEntry entry) {
        return outcome(entry, version(entry));
    }

    private static TapOutcome outcome(OutcomeEntry entry, Stamp version) {
        Columnar.require(entry.getCount() >= TapOutcome.COUNT_UNKNOWN, "a negative count in a receipt");
        return new TapOutcome(
                TapOutcome.Kind.valueOf(entry.getKind().name()), entry.getLiked(), version, entry.getCount());
    }

    private static Stamp version(OutcomeEntry entry) {
        return entry.getVersionReplica().isEmpty()
                ? Stamp.NEVER
                : new Stamp(new HybridTimestamp(entry.getVersionTime()), ReplicaId.parse(entry.getVersionReplica()));
    }
}
