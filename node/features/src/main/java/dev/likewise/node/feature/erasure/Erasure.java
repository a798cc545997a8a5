package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.DerivedEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.Reads;
import dev.likewise.replication.store.StoredRegister;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A user or post that the cluster must erase (ADR 0028). It is replicated to all regions as two registers. The
 * <i>request</i> contains the id and exists until all likes are removed. The <i>proof</i> contains only a hash and is
 * permanent.
 *
 * @param id the user or post; see {@link Ids}
 */
public record Erasure(Kind kind, String id) {
    /** The subject whose elements are the proofs. A proof's timestamp is the time at which its request completed. */
    public static final Subject PROOFS = Subject.erasureProofs();

    /** The syntax of a proof. */
    public static final Pattern PROOF = Pattern.compile("(user|post)-[0-9a-f]{32}");

    /** What is erased. */
    public enum Kind {
        USER,
        POST;

        /** Returns the subject whose elements are the open requests. */
        public Subject requests() {
            return new Subject(Relation.ERASURE, label());
        }

        /** Returns the name used in proofs and in the API. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the key of the request. */
    public RegisterKey requestKey() {
        return new RegisterKey(kind.requests(), id);
    }

    /**
     * Returns whether a cell may accept an erasure. A caller that states a range calls every cell, and misses none if
     * all its ranges are current. Any other caller takes the response for the whole erasure, so the cell must have all
     * the users, because the likers of a post and the followers of a user are in every cell.
     *
     * @param own the users that the cell owns
     * @param stated the users that the caller expects it to own
     */
    public static boolean isForCell(UserRange own, Optional<UserRange> stated) {
        return own.equals(stated.orElse(UserRange.ALL));
    }

    /** Returns the kind, a hyphen, and the first 128 bits of the id's SHA-256. A proof can confirm a guessed id. */
    public String proof() {
        return Ids.pseudonym(kind.label(), id);
    }

    /** Returns the key of a proof. */
    public static RegisterKey proofKey(String proof) {
        return new RegisterKey(PROOFS, proof);
    }

    /** Returns the user or post that a subject names, if any. */
    public static List<Erasure> namedBy(Subject subject) {
        return named(subject.relation().subject(), subject.ownerId());
    }

    private static List<Erasure> named(Relation.IdType type, String id) {
        return switch (type) {
            case POST, POST_AND_COMMENT -> List.of(new Erasure(Kind.POST, id));
            case USER -> List.of(new Erasure(Kind.USER, id));
            case COMMENT_ID, SINGLETON, OPAQUE -> List.of();
        };
    }

    /** Returns the users and posts that a key names. */
    public static List<Erasure> namedBy(RegisterKey key) {
        Subject subject = key.subject();
        List<Erasure> named = new ArrayList<>(namedBy(subject));
        named.addAll(named(subject.relation().element(), key.element()));
        if (subject.equals(Kind.USER.requests())) {
            named.add(new Erasure(Kind.USER, key.element()));
        } else if (subject.equals(Kind.POST.requests())) {
            named.add(new Erasure(Kind.POST, key.element()));
        }
        return named;
    }

    /** Like {@link #namedBy(RegisterKey)}, but includes the author of a comment or reported text. */
    public static List<Erasure> namedBy(RegisterKey key, LwwRegister register) {
        List<Erasure> named = namedBy(key);
        DerivedEntry.authorOf(key, register.kind(), register.body())
                .ifPresent(author -> named.add(new Erasure(Kind.USER, author)));
        return named;
    }

    /**
     * Returns whether a register holds a comment or a reported text whose author is erased. A text counts from the
     * creation of its comment, however late it was changed or copied. May read from disk.
     *
     * @param time the time of the write, which applies if it is earlier
     */
    public static boolean coversText(Reads reads, RegisterKey key, int kind, Body body, HybridTimestamp time) {
        return DerivedEntry.authorOf(key, kind, body)
                .filter(author -> new Erasure(Kind.USER, author)
                        .covers(reads, HybridTimestamp.min(time, Comment.timeIn(DerivedEntry.commentOf(key)))))
                .isPresent();
    }

    /**
     * Returns a predicate that tests whether a backdated write, given by key and time, would restore erased data. The
     * predicate may read from disk. Create a new one for each batch of writes.
     */
    public static BiPredicate<RegisterKey, HybridTimestamp> erasedPredicate(Reads reads) {
        if (!anyRequested(reads)) {
            return (key, time) -> false;
        }
        return (key, time) -> namedBy(key).stream().anyMatch(erasure -> erasure.covers(reads, time));
    }

    /** Returns whether the cluster has ever had an erasure request. May read from disk. */
    public static boolean anyRequested(Reads reads) {
        return Stream.of(PROOFS, Kind.USER.requests(), Kind.POST.requests())
                .anyMatch(subject -> !reads.counterEntries(subject).isEmpty());
    }

    /** Returns whether data that was written for this id at the given time is erased. May read from disk. */
    public boolean covers(Reads reads, HybridTimestamp time) {
        // Read the request first, because the proof is written before the request is removed.
        List<StoredRegister> found = reads.registers(List.of(requestKey(), proofKey(proof())));
        LwwRegister proof = found.get(1).register();
        return found.get(0).register().present()
                || (proof.present() && time.compareTo(proof.stamp().time()) <= 0);
    }
}
