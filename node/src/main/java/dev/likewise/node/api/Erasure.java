package dev.likewise.node.api;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReportedText;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Chain;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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

    /** The relations whose subjects are posts. */
    public static final Set<Integer> OF_POST = andReactions(
            Relation.LIKE,
            Relation.AUTHOR,
            Relation.HIDES_COUNT,
            Relation.COMMENT,
            Relation.PINNED,
            Relation.COMMENT_SETTINGS,
            Relation.SHARE,
            Relation.SAVE,
            Relation.VIEWERS);

    /** The relations whose subjects are users. */
    public static final Set<Integer> OF_USER = Set.of(
            Relation.HIDES_COUNTS,
            Relation.ADOPTED_BY,
            Relation.WROTE,
            Relation.HIDDEN_WORDS,
            Relation.BLOCKS,
            Relation.RESTRICTS);

    /** The relations whose members are users. */
    public static final Set<Integer> WITH_USERS = andReactions(
            Relation.LIKE,
            Relation.AUTHOR,
            Relation.BLOCKS,
            Relation.RESTRICTS,
            Relation.REPORT,
            Relation.SHARE,
            Relation.SAVE);

    private static final int HASH_BYTES = 16;

    private static Set<Integer> andReactions(int... relations) {
        return IntStream.concat(
                        IntStream.of(relations), IntStream.range(Relation.REACTION, Relation.REACTION + Register.KINDS))
                .boxed()
                .collect(Collectors.toUnmodifiableSet());
    }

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
        if (OF_POST.contains(subject.relation())) {
            return List.of(new Erasure(Kind.POST, subject.id()));
        }
        return OF_USER.contains(subject.relation()) ? List.of(new Erasure(Kind.USER, subject.id())) : List.of();
    }

    /** The users and posts that a key names. */
    public static List<Erasure> namedBy(RegisterKey key) {
        Subject subject = key.subject();
        List<Erasure> named = new ArrayList<>(namedBy(subject));
        if (WITH_USERS.contains(subject.relation()) || subject.equals(Kind.USER.orders())) {
            named.add(new Erasure(Kind.USER, key.member()));
        } else if (subject.equals(Kind.POST.orders())) {
            named.add(new Erasure(Kind.POST, key.member()));
        }
        return named;
    }

    /** As {@link #namedBy(RegisterKey)}, with the author of a comment or of its copy, and the user whom it mentions. */
    public static List<Erasure> namedBy(RegisterKey key, Register register) {
        List<Erasure> named = namedBy(key);
        named.addAll(authorOfCopy(key, register.body()));
        if (Relation.holdsComments(key.subject().relation())) {
            Comment.living(register).stream()
                    .flatMap(comment -> Stream.of(comment.author(), comment.mention()))
                    .filter(user -> !user.isEmpty())
                    .distinct()
                    .forEach(user -> named.add(new Erasure(Kind.USER, user)));
        }
        return named;
    }

    /** The author, if a register holds a {@link ReportedText}; otherwise empty. */
    public static List<Erasure> authorOfCopy(RegisterKey key, Body body) {
        return key.subject().relation() == Relation.REPORTED_TEXT
                ? ReportedText.in(body).stream()
                        .map(copy -> new Erasure(Kind.USER, copy.author()))
                        .toList()
                : List.of();
    }

    /**
     * Tells whether a tap from the past would bring back something forgotten. Imports and recovered taps ask this. The
     * test takes the tap's key and time, and may read the disk. Make a new one for each batch of taps.
     */
    public static BiPredicate<RegisterKey, HybridTimestamp> forgotten(Reads reads) {
        if (!isAnyIn(reads)) {
            return (key, time) -> false;
        }
        return (key, time) -> namedBy(key).stream().anyMatch(erasure -> erasure.covers(reads, time));
    }

    /** Whether the cluster has ever had an order to forget. May read the disk. */
    public static boolean isAnyIn(Reads reads) {
        return Stream.of(RECEIPTS, Kind.USER.orders(), Kind.POST.orders())
                .anyMatch(subject -> !reads.columns(subject).isEmpty());
    }

    /** Whether what this name has got at some time is forgotten. May read the disk. */
    public boolean covers(Reads reads, HybridTimestamp time) {
        // In this order, because the receipt is written before the order ends.
        List<StoredRegister> found = reads.registers(List.of(order(), receiptKey(receipt())));
        Register receipt = found.get(1).register();
        return found.get(0).register().present()
                || (receipt.present() && time.compareTo(receipt.stamp().time()) <= 0);
    }
}
