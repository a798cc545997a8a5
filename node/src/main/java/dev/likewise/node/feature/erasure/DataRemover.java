package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Relation.ErasureRule;
import dev.likewise.crdt.Relation.IdType;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.BackdatedWrites;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.store.ElementRow;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.UnreadableRow;
import dev.likewise.replication.store.UnreadableRowException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Finds and removes everything that this node stores about some users or posts. Not thread-safe; all methods block.
 *
 * <p>Some registers are the only path to others: a user's index leads to the user's comments, and a comment leads to
 * its replies and likes. Because a partitioned region may still add to these, such a register is kept until the
 * <i>final</i> pass of a request, and is removed only after everything it leads to is durably removed.
 */
final class DataRemover {
    private static final int PAGE = 1_000;

    private static final List<Relation> OF_POST = erasedByKey(Relation::subject, IdType.POST);
    private static final List<Relation> OF_USER = erasedByKey(Relation::subject, IdType.USER);
    private static final List<Relation> WITH_USER = erasedByKey(Relation::element, IdType.USER);
    private static final List<Relation> OF_COMMENT = erasedByKey(Relation::subject, IdType.COMMENT_ID);
    private static final List<Relation> WITH_COMMENT = erasedByKey(Relation::element, IdType.COMMENT_ID);

    private final Engine engine;
    private final OwnCell cell;
    private final ShardPlacement placement;
    private final Supplier<HybridTimestamp> now;

    // Removals are batched, because each write waits for an fsync.
    private final List<RegisterKey> removals = new ArrayList<>();
    private final Map<RegisterKey, RegisterMutator> changes = new LinkedHashMap<>();

    /**
     * @param now supplies the timestamps of the writes
     */
    DataRemover(Engine engine, OwnCell cell, ShardPlacement placement, Supplier<HybridTimestamp> now) {
        this.engine = engine;
        this.cell = cell;
        this.placement = placement;
        this.now = now;
    }

    /** Receives each item of a scan. */
    private interface Visitor<T> {
        void visit(T found) throws InterruptedException;
    }

    /**
     * Removes the data of users.
     *
     * @param finalPass whether this node has received everything that was written before the requests
     */
    void users(Set<String> users, boolean finalPass) throws InterruptedException {
        List<RegisterKey> index = new ArrayList<>();
        for (String user : users) {
            removeRowsOf(user);
            for (Relation relation : OF_USER) {
                removeAll(new Subject(relation, user));
            }
            Subject wrote = Subject.writtenBy(user);
            forEachElement(wrote, comment -> {
                index.add(new RegisterKey(wrote, comment.element()));
                if (index.size() >= PAGE) {
                    deleteComments(index, users, finalPass);
                }
            });
        }
        deleteComments(index, users, finalPass);
        flush();
    }

    private void removeRowsOf(String user) throws InterruptedException {
        // A single seek checks all 32 reaction relations, which sort last. Most users have no rows in them.
        ElementRow beforeReactions = new ElementRow(
                user,
                HybridTimestamp.ZERO,
                new Subject(Relation.of(Relation.reaction(0).id() - 1), user));
        boolean hasReactions = engine.store().elementRows(Optional.of(beforeReactions), 1).stream()
                .anyMatch(row -> row.element().equals(user));
        for (Relation relation : WITH_USER) {
            if (hasReactions || !relation.isReaction()) {
                forEachRow(user, relation, this::remove);
            }
        }
    }

    /** Deletes the comments that the index entries refer to, and clears the list. */
    private void deleteComments(List<RegisterKey> index, Set<String> users, boolean last) throws InterruptedException {
        Set<Subject> threads = new HashSet<>();
        for (RegisterKey row : index) {
            String user = row.subject().id();
            for (RegisterKey key : keysOfComment(row.element())) {
                if (key.subject().relation() == Relation.REPLY) {
                    threads.add(key.subject());
                }
                Optional<Comment> undeleted = register(key).flatMap(Comment::undeleted);
                // Any user can submit the id of another user's comment, so only the body identifies the author.
                if (undeleted.isEmpty() || undeleted.get().author().equals(user)) {
                    removeDependents(key, relation -> relation.erasure() == ErasureRule.WITH_TEXT);
                    if (undeleted.isPresent()) {
                        change(key, Comment.delete(user));
                    }
                }
            }
        }
        // Flush first, because a key can have only one pending change and a deleted reply needs no second one.
        flush();
        for (Subject thread : threads) {
            removeMentions(thread, users);
        }
        if (last && !index.isEmpty()) {
            flush();
            write(index, 0);
        }
        index.clear();
    }

    /** Scanning the thread is sufficient, because a reply can only mention the author of another reply in it. */
    private void removeMentions(Subject thread, Set<String> users) throws InterruptedException {
        forEachElement(thread, reply -> {
            String mention =
                    Comment.undeleted(reply.register()).map(Comment::mention).orElse("");
            if (users.contains(mention)) {
                change(new RegisterKey(thread, reply.element()), Comment.unmention(mention));
            }
        });
    }

    /** Removes the registers that name a comment, such as its pin and its reports, in the selected relations. */
    private void removeDependents(RegisterKey comment, Predicate<Relation> selected) throws InterruptedException {
        String id = comment.element();
        for (Relation relation : OF_COMMENT) {
            if (selected.test(relation)) {
                removeAll(new Subject(relation, id));
            }
        }
        for (Relation relation : WITH_COMMENT) {
            if (selected.test(relation)) {
                forEachRow(id, relation, this::remove);
            }
        }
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
     * Removes the data of posts.
     *
     * @param last see {@link #users}
     */
    void posts(Set<String> posts, boolean last) throws InterruptedException {
        List<RegisterKey> comments = new ArrayList<>();
        List<RegisterKey> replies = new ArrayList<>();
        for (String post : posts) {
            for (Relation relation : OF_POST) {
                removeAll(new Subject(relation, post));
            }
            Subject top = Subject.comments(post);
            forEachElement(top, comment -> {
                Subject thread = Subject.replies(comment.element());
                forEachElement(thread, reply -> {
                    replies.add(detach(thread, reply, last));
                    if (replies.size() >= PAGE) {
                        removeDetached(replies, last);
                    }
                });
                comments.add(detach(top, comment, last));
                if (comments.size() >= PAGE) {
                    removeDetached(replies, last);
                    removeDetached(comments, last);
                }
            });
        }
        removeDetached(replies, last);
        removeDetached(comments, last);
    }

    /** Removes everything attached to a comment of an erased post, except its replies. Returns the comment's key. */
    private RegisterKey detach(Subject subject, PresentElement comment, boolean last) throws InterruptedException {
        RegisterKey key = new RegisterKey(subject, comment.element());
        removeDependents(key, relation -> true);
        Optional<String> author = Comment.undeleted(comment.register()).map(Comment::author);
        forEachRow(key.element(), Relation.WROTE, row -> {
            if (author.isEmpty() || author.get().equals(row.subject().id())) {
                remove(row);
            }
        });
        if (!last && author.isPresent()) {
            change(key, Comment.delete());
        }
        return key;
    }

    /** Flushes pending writes and, in the final pass, then removes these comments. Clears the list. */
    private void removeDetached(List<RegisterKey> comments, boolean last) throws InterruptedException {
        flush();
        if (last) {
            write(comments, 0);
        }
        comments.clear();
    }

    /** Returns the number of counted likes of a user or post. */
    long likes(Erasure erasure) throws InterruptedException {
        if (erasure.kind() == Erasure.ErasureKind.POST) {
            return ownReads().counterEntries(Subject.post(erasure.id())).count();
        }
        long[] likes = {0};
        forEachRow(erasure.id(), Relation.LIKE, key -> likes[0]++);
        forEachRow(erasure.id(), Relation.COMMENT_LIKE, key -> likes[0]++);
        return likes[0];
    }

    /** Returns the number of undeleted comments and replies of a user, or of undeleted top-level comments of a post. */
    long comments(Erasure erasure) throws InterruptedException {
        String id = erasure.id();
        if (erasure.kind() == Erasure.ErasureKind.POST) {
            PnVector entries = ownReads().storedEntries(Subject.comments(id));
            return Math.max(0, entries.raw() - entries.raw(CommentStatus.DELETED.kind()));
        }
        long[] comments = {0};
        forEachElement(
                Subject.writtenBy(id),
                row -> comments[0] += keysOfComment(row.element()).stream()
                        .flatMap(key -> register(key).flatMap(Comment::undeleted).stream())
                        .filter(comment -> comment.author().equals(id))
                        .count());
        return comments[0];
    }

    /**
     * Returns the keys of the comments with this id. There are several only if regions accepted it in different
     * locations.
     */
    private List<RegisterKey> keysOfComment(String id) throws InterruptedException {
        List<RegisterKey> keys = new ArrayList<>();
        forEachRow(id, Relation.COMMENT, keys::add);
        forEachRow(id, Relation.REPLY, keys::add);
        return keys;
    }

    private Reads ownReads() {
        return cell.reads(cell.range()).orElseThrow(() -> new IllegalStateException("the cell's range is changing"));
    }

    /** Returns empty if the register is unreadable, which the store has then already reported. */
    private Optional<LwwRegister> register(RegisterKey key) {
        try {
            return Optional.of(engine.reads().registers(List.of(key)).get(0).register());
        } catch (UnreadableRowException e) {
            return Optional.empty();
        }
    }

    private void removeAll(Subject subject) throws InterruptedException {
        List<RegisterKey> unreadable = new ArrayList<>();
        forEachElement(
                subject,
                row -> row.key().filter(cell.range()::contains).ifPresent(unreadable::add),
                present -> remove(new RegisterKey(subject, present.element())));
        for (RegisterKey key : unreadable) {
            remove(key);
        }
    }

    private void remove(RegisterKey key) throws InterruptedException {
        removals.add(key);
        flushIfFull();
    }

    private void change(RegisterKey key, RegisterMutator change) throws InterruptedException {
        changes.put(key, change);
        flushIfFull();
    }

    private void flushIfFull() throws InterruptedException {
        if (removals.size() + changes.size() >= PAGE) {
            flush();
        }
    }

    private void flush() throws InterruptedException {
        write(removals, 0);
        removals.clear();
        BackdatedWrites.change(engine.writes(), changes);
        changes.clear();
    }

    /** Writes registers at the current time, or just after their timestamps if a clock was ahead. */
    void write(List<RegisterKey> keys, int weight) throws InterruptedException {
        HybridTimestamp time = now.get();
        List<BackdatedWrite> writes = new ArrayList<>();
        for (RegisterKey key : keys) {
            Optional<LwwRegister> current = register(key);
            LwwRegister register = current.orElse(LwwRegister.NEVER);
            // An unreadable register is overwritten too: its key has the ids, and it may be present on other nodes.
            if (weight > 0 || current.isEmpty() || register.present()) {
                HybridTimestamp latest = HybridTimestamp.max(CountingRule.lastTime(register), timeInId(key));
                writes.add(new BackdatedWrite(key, weight, HybridTimestamp.max(time, latest.next())));
            }
        }
        BackdatedWrites.write(engine.writes(), writes);
    }

    /**
     * Returns the time in a comment's id. The tombstone must be later, because after it is purged only the purge
     * horizon prevents reuse of the id.
     */
    private static HybridTimestamp timeInId(RegisterKey key) {
        return key.subject().relation().holdsComments() ? Comment.timeIn(key.element()) : HybridTimestamp.ZERO;
    }

    private void forEachRow(String element, Relation relation, Visitor<RegisterKey> visitor)
            throws InterruptedException {
        Optional<ElementRow> after = Optional.empty();
        do {
            List<ElementRow> rows = engine.store().elementRows(element, relation, after, PAGE);
            for (ElementRow row : rows) {
                if (cell.range().contains(row.key())) {
                    visitor.visit(row.key());
                }
            }
            after = rows.size() < PAGE ? Optional.empty() : Optional.of(rows.get(PAGE - 1));
        } while (after.isPresent());
    }

    private void forEachElement(Subject subject, Visitor<PresentElement> visitor) throws InterruptedException {
        forEachElement(subject, row -> {}, visitor);
    }

    private void forEachElement(Subject subject, Consumer<UnreadableRow> skipped, Visitor<PresentElement> visitor)
            throws InterruptedException {
        for (int number : placement.shardsOf(subject)) {
            ShardReader shard = engine.store().shard(number).skipping(skipped);
            String after = "";
            do {
                List<PresentElement> elements = shard.presentElements(subject, after, PAGE);
                for (PresentElement member : elements) {
                    if (cell.range().contains(new RegisterKey(subject, member.element()))) {
                        visitor.visit(member);
                    }
                }
                after = elements.size() < PAGE ? "" : elements.get(PAGE - 1).element();
            } while (!after.isEmpty());
        }
    }
}
