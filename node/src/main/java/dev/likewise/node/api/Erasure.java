package dev.likewise.node.api;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Chain;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A user or a post that the cluster must forget (ADR 0028). Two registers tell all regions about it. The <i>order</i>
 * has the name, and exists until all likes are removed. The <i>receipt</i> has only a hash, and stays.
 *
 * @param id the user or the post, see {@link Ids}
 */
public record Erasure(Kind kind, String id) {
    /** The members of this subject are the receipts. The stamp of each says when its order ended. */
    public static final Subject RECEIPTS = new Subject(Relation.ERASURE, "receipts");

    /** The form of a receipt. */
    public static final Pattern RECEIPT = Pattern.compile("(user|post)-[0-9a-f]{32}");

    private static final int HASH_BYTES = 16;

    /** What is forgotten. */
    public enum Kind {
        USER,
        POST;

        /** The members of this subject are the open orders. */
        public Subject orders() {
            return new Subject(Relation.ERASURE, label());
        }

        /** The name in receipts and in the API. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The key of the order. */
    public RegisterKey order() {
        return new RegisterKey(kind.orders(), id);
    }

    /** The kind, a hyphen, and the first 128 bits of the SHA-256 of the id. It can confirm a guess of the id. */
    public String receipt() {
        return kind.label() + "-" + HexFormat.of().formatHex(Chain.sha256().digest(Ids.utf8(id)), 0, HASH_BYTES);
    }

    /** The key of a receipt. */
    public static RegisterKey receiptKey(String receipt) {
        return new RegisterKey(RECEIPTS, receipt);
    }

    /** The user or the post that a subject names, if any. */
    public static List<Erasure> namedBy(Subject subject) {
        return switch (subject.relation()) {
            case Relation.LIKE, Relation.AUTHOR, Relation.HIDES_COUNT -> List.of(new Erasure(Kind.POST, subject.id()));
            case Relation.HIDES_COUNTS, Relation.ADOPTED_BY -> List.of(new Erasure(Kind.USER, subject.id()));
            default -> List.of();
        };
    }

    /** The users and posts that a key names. */
    public static List<Erasure> namedBy(RegisterKey key) {
        Subject subject = key.subject();
        List<Erasure> named = new ArrayList<>(namedBy(subject));
        if (subject.relation() == Relation.LIKE
                || subject.relation() == Relation.AUTHOR
                || subject.equals(Kind.USER.orders())) {
            named.add(new Erasure(Kind.USER, key.member()));
        } else if (subject.equals(Kind.POST.orders())) {
            named.add(new Erasure(Kind.POST, key.member()));
        }
        return named;
    }

    /**
     * Tells whether a tap from the past would bring back something forgotten. Imports and recovered taps ask this. The
     * test takes the tap's key and time, and may read the disk. Make a new one for each batch of taps.
     */
    public static BiPredicate<RegisterKey, HybridTimestamp> forgotten(Reads reads) {
        if (Stream.of(RECEIPTS, Kind.USER.orders(), Kind.POST.orders())
                .allMatch(subject -> reads.columns(subject).isEmpty())) {
            return (key, time) -> false;
        }
        return (key, time) -> namedBy(key).stream().anyMatch(erasure -> erasure.covers(reads, time));
    }

    private boolean covers(Reads reads, HybridTimestamp time) {
        // In this order, because the receipt is written before the order ends.
        List<StoredRegister> found = reads.registers(List.of(order(), receiptKey(receipt())));
        Register receipt = found.get(1).register();
        return found.get(0).register().present()
                || (receipt.present() && time.compareTo(receipt.stamp().time()) <= 0);
    }
}
