package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.ErasureRule;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.feature.erasure.Erasure.ErasureKind;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds everything that this node stores about some users or posts, and emits the writes that remove it. The writes may
 * be applied in any order. Not thread-safe; blocks on disk reads.
 *
 * <p>Some registers are <i>paths</i> to others: a user's index leads to the user's comments, and a comment leads to its
 * replies and likes. A path is removed only when it leads to nothing, so that another node can always take over.
 */
final class DataRemover {
    private static final int THREADS_CACHED = 10_000;

    private static final List<Relation> OF_POST = erasedByKey(Relation::subject, IdType.POST);
    private static final List<Relation> OF_USER = erasedByKey(Relation::subject, IdType.USER);
    private static final List<Relation> WITH_USER = erasedByKey(Relation::element, IdType.USER);
    private static final List<Relation> OF_COMMENT = erasedByKey(Relation::subject, IdType.COMMENT_ID);
    private static final List<Relation> WITH_COMMENT = erasedByKey(Relation::element, IdType.COMMENT_ID);

    /** The result of one pass for one id. */
    enum Remainder {
        /** The pass has changed a comment or something attached to one, which other members may still be copying. */
        COPIES,
        /** Only paths remain. */
        PATHS,
        NOTHING
    }

    private final RegisterScan store;
    private final Set<Erasure> erasures;
    private final HybridTimestamp now;
    private final Consumer<PendingWrite> writes;

    /** For recently scanned threads, the erased users whom they mentioned. Bots often reply in the same threads. */
    private final Map<Subject, Set<String>> mentionsByThread = new HashMap<>();

    private long removals;

    // The state of the current call of removeData.
    private boolean removesPaths;
    private boolean foundCopies;
    private boolean keptPaths;

    /**
     * @param erasures all erasures for which {@link #removeData} will be called
     * @param now the timestamp of the writes
     */
    DataRemover(RegisterScan store, Set<Erasure> erasures, HybridTimestamp now, Consumer<PendingWrite> writes) {
        this.store = store;
        this.erasures = erasures;
        this.now = now;
        this.writes = writes;
    }

    /** Returns the relations that need no special treatment and have this type of id in a part of their key. */
    private static List<Relation> erasedByKey(Function<Relation, IdType> part, IdType type) {
        return Relation.all().stream()
                .filter(relation -> part.apply(relation) == type)
                .filter(relation ->
                        relation.erasure() == ErasureRule.BY_KEY || relation.erasure() == ErasureRule.WITH_TEXT)
                .toList();
    }

    /**
     * Makes one pass over the data of a user or post.
     *
     * @param paths whether to remove the paths that lead to nothing, which is safe once all members agree on that
     */
    Remainder removeData(Erasure erasure, boolean paths) {
        removesPaths = paths;
        foundCopies = false;
        keptPaths = false;
        if (erasure.kind() == ErasureKind.USER) {
            removeUser(erasure.id());
        } else {
            removePost(erasure.id());
        }
        return foundCopies ? Remainder.COPIES : keptPaths ? Remainder.PATHS : Remainder.NOTHING;
    }

    private void removeUser(String user) {
        boolean hasReactions = store.hasReactions(user);
        for (Relation relation : WITH_USER) {
            if (hasReactions || !relation.isReaction()) {
                store.forEachRow(user, relation, this::remove);
            }
        }
        OF_USER.forEach(relation -> store.forEachKey(new Subject(relation, user), this::remove));
        Subject index = Subject.writtenBy(user);
        store.forEachElement(index, entry -> {
            boolean found = deleteComments(entry.element(), user);
            foundCopies |= found;
            removePath(new RegisterKey(index, entry.element()), found);
        });
    }

    /** Deletes a user's comments with this id, and the mentions in their threads. Returns whether it found anything. */
    private boolean deleteComments(String id, String user) {
        List<RegisterKey> keys = store.keysOfComment(id);
        boolean found = false;
        boolean mayBeOwn = keys.isEmpty();
        for (RegisterKey key : keys) {
            // Any user can submit the id of another user's comment, so only the body identifies the author.
            Optional<String> author = store.authorOf(key);
            mayBeOwn |= author.isEmpty();
            if (author.equals(Optional.of(user))) {
                change(key, Comment.delete(user));
                found = true;
            }
        }
        if (found || mayBeOwn) {
            found |= removeDependents(id, relation -> relation.erasure() == ErasureRule.WITH_TEXT);
        }
        for (RegisterKey key : keys) {
            found |= key.subject().relation() == Relation.REPLY
                    && removeMentions(key.subject()).contains(user);
        }
        return found;
    }

    /**
     * Removes the mentions of all erased users from a thread, and returns those users. Scanning the thread is
     * sufficient, because a reply can only mention the author of another reply in it.
     */
    private Set<String> removeMentions(Subject thread) {
        if (mentionsByThread.size() >= THREADS_CACHED) {
            mentionsByThread.clear();
        }
        return mentionsByThread.computeIfAbsent(thread, absent -> {
            Set<String> mentioned = new HashSet<>();
            store.forEachElement(
                    thread,
                    reply -> Comment.undeleted(reply.register())
                            .map(Comment::mention)
                            .filter(user -> erasures.contains(new Erasure(ErasureKind.USER, user)))
                            .ifPresent(user -> {
                                mentioned.add(user);
                                change(new RegisterKey(thread, reply.element()), Comment.unmention(user));
                            }));
            return mentioned;
        });
    }

    /** Removes what names a comment in the selected relations, such as its reports. Returns whether there was any. */
    private boolean removeDependents(String id, Predicate<Relation> selected) {
        long before = removals;
        OF_COMMENT.stream()
                .filter(selected)
                .forEach(relation -> store.forEachKey(new Subject(relation, id), this::remove));
        WITH_COMMENT.stream().filter(selected).forEach(relation -> store.forEachRow(id, relation, this::remove));
        return removals > before;
    }

    private void removePost(String post) {
        OF_POST.forEach(relation -> store.forEachKey(new Subject(relation, post), this::remove));
        Subject top = Subject.comments(post);
        store.forEachElement(top, comment -> {
            Subject thread = Subject.replies(comment.element());
            long replies = store.forEachElement(thread, reply -> removeComment(thread, reply, false));
            removeComment(top, comment, replies > 0);
        });
    }

    /** Deletes a comment of an erased post, and removes its register once nothing else refers to it. */
    private void removeComment(Subject subject, PresentElement comment, boolean hasReplies) {
        RegisterKey key = new RegisterKey(subject, comment.element());
        boolean found = removeDependents(key.element(), relation -> true);
        if (Comment.undeleted(comment.register()).isPresent()) {
            change(key, Comment.delete());
            found = true;
        }
        foundCopies |= found;
        List<RegisterKey> indexEntries = indexEntriesOnlyOf(key);
        for (RegisterKey entry : indexEntries) {
            removePath(entry, found);
        }
        removePath(key, found || hasReplies || !indexEntries.isEmpty());
    }

    /** Returns the index entries of a comment, except those that lead to a comment with the same id elsewhere. */
    private List<RegisterKey> indexEntriesOnlyOf(RegisterKey comment) {
        List<RegisterKey> entries = new ArrayList<>();
        store.forEachRow(comment.element(), Relation.WROTE, entries::add);
        entries.removeIf(
                entry -> !store.register(entry).map(LwwRegister::present).orElse(true));
        if (!entries.isEmpty()) {
            store.keysOfComment(comment.element()).stream()
                    .filter(other -> !other.equals(comment))
                    .flatMap(other -> store.authorOf(other).stream())
                    .forEach(author -> entries.remove(new RegisterKey(Subject.writtenBy(author), comment.element())));
        }
        return entries;
    }

    private void removePath(RegisterKey path, boolean leadsToData) {
        if (removesPaths && !leadsToData) {
            remove(path);
        } else {
            keptPaths = true;
        }
    }

    private void change(RegisterKey key, RegisterMutator change) {
        writes.accept(PendingWrite.of(key, change, TapRequest.Age.now()));
    }

    /** A damaged element index can have rows without a register, which must not count as removals. */
    private void remove(RegisterKey key) {
        Optional<LwwRegister> current = store.register(key);
        // An unreadable register is overwritten too: its key has the ids, and it may be present on other nodes.
        if (current.map(LwwRegister::present).orElse(true)) {
            write(key, current, 0);
            removals++;
        }
    }

    /** Makes a request or a proof present. */
    void put(RegisterKey key) {
        write(key, store.register(key), 1);
    }

    /** Writes a register at the current time, or just after its timestamp if a clock was ahead. */
    private void write(RegisterKey key, Optional<LwwRegister> current, int weight) {
        HybridTimestamp latest =
                HybridTimestamp.max(CountingRule.lastTime(current.orElse(LwwRegister.NEVER)), timeInId(key));
        writes.accept(PendingWrite.of(new BackdatedWrite(key, weight, HybridTimestamp.max(now, latest.next()))));
    }

    /**
     * Returns the time in a comment's id. The tombstone must be later, because after it is purged only the purge
     * horizon prevents reuse of the id.
     */
    private static HybridTimestamp timeInId(RegisterKey key) {
        return key.subject().relation().holdsComments() ? Comment.timeIn(key.element()) : HybridTimestamp.ZERO;
    }
}
