package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.DerivedEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.ErasureRule;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds everything that this node stores about some users or posts, and emits the writes that remove it. The writes may
 * be applied in any order. Not thread-safe; blocks on disk reads.
 */
final class DataRemover {
    private static final List<Relation> OF_POST = erasedByKey(Relation::subject, IdType.POST).stream()
            .filter(relation -> relation != Relation.HIDES_COUNT)
            .toList();
    private static final List<Relation> OF_USER = erasedByKey(Relation::subject, IdType.USER);
    private static final List<Relation> WITH_USER = erasedByKey(Relation::element, IdType.USER).stream()
            .filter(relation -> relation != Relation.BLOCKS)
            .toList();

    private static final List<Relation> OF_COMMENT = erasedByKey(Relation::subject, IdType.POST_AND_COMMENT);

    /** The result of one pass for one id. */
    enum PassResult {
        /**
         * Another round is needed, for example because the pass has changed a comment or something attached to one,
         * which other members may still be copying.
         */
        UNFINISHED,
        /** The pass has found nothing that needs another round. */
        CLEAN
    }

    private final RegisterScan store;
    private final HybridTimestamp now;
    private final Consumer<PendingWrite> writes;

    /** Read on first use, because most passes have nothing to erase. */
    private List<Relation> named;

    /** Whether the current call of {@link #removeData} has found a comment or something attached to one. */
    private boolean foundComments;

    private final Set<RegisterKey> keptCopies = new LinkedHashSet<>();

    /** @param now the timestamp of the writes */
    DataRemover(RegisterScan store, HybridTimestamp now, Consumer<PendingWrite> writes) {
        this.store = store;
        this.now = now;
        this.writes = writes;
    }

    /** Returns the stored relations that have this type of id in a part of their key. */
    private static List<Relation> erasedByKey(Function<Relation, IdType> part, IdType type) {
        return Relation.all().stream()
                .filter(relation -> part.apply(relation) == type)
                .filter(relation ->
                        relation.erasure() == ErasureRule.BY_KEY || relation.erasure() == ErasureRule.WITH_TEXT)
                .toList();
    }

    /** Makes one pass over the data of a user or post, except for {@link #hidingRegisters} and {@link #keptCopies}. */
    PassResult removeData(Erasure erasure) {
        foundComments = false;
        keptCopies.clear();
        removeNamed(erasure);
        if (erasure.kind() == Erasure.Kind.USER) {
            removeUser(erasure.id());
        } else {
            removePost(erasure.id());
        }
        return foundComments ? PassResult.UNFINISHED : PassResult.CLEAN;
    }

    /**
     * Returns the reported texts that the last call of {@link #removeData} has found. Once a comment is deleted, only
     * they lead from its author to its reports, which are separate writes and may not have arrived yet.
     */
    List<RegisterKey> keptCopies() {
        return List.copyOf(keptCopies);
    }

    /** Returns the registers that hide the other data: the flag of a post's count, or the blocks against a user. */
    List<RegisterKey> hidingRegisters(Erasure erasure) {
        List<RegisterKey> keys = new ArrayList<>();
        if (erasure.kind() == Erasure.Kind.POST) {
            store.forEachKey(new Subject(Relation.HIDES_COUNT, erasure.id()), keys::add);
        } else {
            store.forEachRow(erasure.id(), Relation.BLOCKS, keys::add);
        }
        return keys.stream()
                .filter(key -> store.register(key).map(LwwRegister::present).orElse(true))
                .toList();
    }

    private void removeNamed(Erasure erasure) {
        if (named == null) {
            named = store.namedRelations();
        }
        for (Relation relation : named) {
            Subject subject = new Subject(relation, erasure.id());
            if (Erasure.namedBy(subject).contains(erasure)) {
                store.forEachKey(subject, this::remove);
            }
            if (erasure.kind() == Erasure.Kind.USER) {
                store.forEachRow(erasure.id(), relation, this::remove);
            }
        }
    }

    private void removeUser(String user) {
        WITH_USER.forEach(relation -> store.forEachRow(user, relation, this::remove));
        OF_USER.forEach(relation -> store.forEachKey(new Subject(relation, user), this::remove));
        store.forEachRow(user, Relation.WROTE, key -> removeText(key, user));
    }

    /** Deletes a user's comment, and removes its reports and its pin. A reported copy may have outlived the comment. */
    private void removeText(RegisterKey key, String user) {
        if (store.mayHaveTextOf(key, user)) {
            removeWithText(key.subject().ownerId(), DerivedEntry.commentOf(key));
            foundComments |= !keptCopies.contains(key);
            if (key.subject().relation().holdsComments()) {
                delete(key);
            }
        }
    }

    private void removeWithText(String post, String comment) {
        for (Relation relation : Relation.all()) {
            if (relation.erasure() != ErasureRule.WITH_TEXT) {
                continue;
            }
            if (relation.subject() == IdType.POST_AND_COMMENT) {
                store.forEachKey(Subject.ofComment(relation, post, comment), this::removeUnlessCopy);
            } else {
                remove(new RegisterKey(new Subject(relation, post), comment));
            }
        }
    }

    private void removeUnlessCopy(RegisterKey key) {
        if (store.register(key)
                .flatMap(held -> DerivedEntry.authorOf(key, held.kind(), held.body()))
                .isPresent()) {
            keptCopies.add(key);
        } else {
            remove(key);
        }
    }

    private void removePost(String post) {
        Consumer<RegisterKey> removal = key -> {
            foundComments |= key.subject().relation().isAboutComments();
            remove(key);
        };
        OF_POST.forEach(relation -> store.forEachKey(new Subject(relation, post), removal));
        OF_COMMENT.forEach(relation -> store.forEachKeyUnder(post, relation, removal));
    }

    /** An unreadable comment is overwritten too, because it may be intact on other nodes. */
    private void delete(RegisterKey key) {
        writes.accept(
                store.register(key).isPresent()
                        ? PendingWrite.of(key, Comment.delete(), TapRequest.Age.now())
                        : PendingWrite.of(new BackdatedWrite(key, 1, now, CommentStatus.DELETED.kind(), Body.ERASED)));
    }

    /** Makes a register absent. It may be so already, because a damaged element index can have stray rows. */
    void remove(RegisterKey key) {
        Optional<LwwRegister> current = store.register(key);
        // An unreadable register is overwritten too: its key has the ids, and it may be present on other nodes.
        if (current.map(LwwRegister::present).orElse(true)) {
            write(key, current, 0);
        }
    }

    /** Makes a request or a proof present. */
    void put(RegisterKey key) {
        write(key, store.register(key), 1);
    }

    /**
     * Writes a register at the current time, or just after its timestamp if a clock was ahead. The removal of a reported
     * text is dated as early as possible, so that a copy from a concurrent report wins and leads to that report.
     */
    private void write(RegisterKey key, Optional<LwwRegister> current, int weight) {
        HybridTimestamp earliest = HybridTimestamp.max(
                        CountingRule.lastTime(current.orElse(LwwRegister.NEVER)), timeInId(key))
                .next();
        boolean early = key.subject().relation() == Relation.REPORTED_TEXT && current.isPresent();
        // Only the highest rank wins over a concurrent verdict.
        Body body = key.subject().relation().holdsComments() ? Body.ERASED : Body.NONE;
        writes.accept(PendingWrite.of(
                new BackdatedWrite(key, weight, early ? earliest : HybridTimestamp.max(now, earliest), 0, body)));
    }

    /**
     * Returns the time in a comment's id. The tombstone must be later, because after it is purged only the purge
     * horizon prevents reuse of the id.
     */
    private static HybridTimestamp timeInId(RegisterKey key) {
        return key.subject().relation().holdsComments() ? Comment.timeIn(key.element()) : HybridTimestamp.ZERO;
    }
}
