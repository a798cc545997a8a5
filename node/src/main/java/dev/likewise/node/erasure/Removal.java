package dev.likewise.node.erasure;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.CountingRule;
import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.DatedTaps;
import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.engine.Engine;
import dev.likewise.replication.replica.Input.Dated;
import dev.likewise.replication.store.MemberRow;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardReader.PresentMember;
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
import java.util.function.Supplier;

/**
 * Finds all that this node has of some users or posts, and takes it back. For one thread; all methods block.
 *
 * <p>Some registers are the only way to others: a user's index leads to the user's comments, and a comment leads to its
 * replies and likes. A region that is away may still add to these. So such a register stays until the <i>last</i> pass
 * of an order, and goes only after all that it leads to is durably gone.
 */
final class Removal {
    private static final int PAGE = 1_000;

    private final Engine engine;
    private final OwnCell cell;
    private final ShardPlacement placement;
    private final Supplier<HybridTimestamp> now;

    // Small removals share a write, because each write waits for a sync.
    private final List<RegisterKey> removals = new ArrayList<>();
    private final Map<RegisterKey, Change> changes = new LinkedHashMap<>();

    /** @param now the time for the stamps */
    Removal(Engine engine, OwnCell cell, ShardPlacement placement, Supplier<HybridTimestamp> now) {
        this.engine = engine;
        this.cell = cell;
        this.placement = placement;
        this.now = now;
    }

    /** Takes one of the things that a walk finds. */
    private interface Visitor<T> {
        void take(T found) throws InterruptedException;
    }

    /** @param last whether this node has all that was written before the orders */
    void users(Set<String> users, boolean last) throws InterruptedException {
        List<RegisterKey> index = new ArrayList<>();
        for (String user : users) {
            removeRowsOf(user);
            for (int relation : Erasure.OF_USER) {
                if (relation != Relation.WROTE) {
                    removeAll(new Subject(relation, user));
                }
            }
            Subject wrote = Subject.writtenBy(user);
            forMembersOf(wrote, comment -> {
                index.add(new RegisterKey(wrote, comment.member()));
                if (index.size() >= PAGE) {
                    deleteComments(index, users, last);
                }
            });
        }
        deleteComments(index, users, last);
        flush();
    }

    private void removeRowsOf(String user) throws InterruptedException {
        // One look for all 32 relations of reactions, which sort last. Most users have none.
        MemberRow beforeReactions = new MemberRow(user, HybridTimestamp.ZERO, new Subject(Relation.REACTION - 1, user));
        boolean reacts = engine.store().memberRows(Optional.of(beforeReactions), 1).stream()
                .anyMatch(row -> row.member().equals(user));
        for (int relation : Erasure.WITH_USERS) {
            if (reacts || !Relation.isReaction(relation)) {
                forRowsOf(user, relation, this::remove);
            }
        }
    }

    /** Deletes the comments that some rows of the index name, and empties the list. */
    private void deleteComments(List<RegisterKey> index, Set<String> users, boolean last) throws InterruptedException {
        Set<Subject> threads = new HashSet<>();
        for (RegisterKey row : index) {
            String user = row.subject().id();
            for (RegisterKey key : placesOf(row.member())) {
                if (key.subject().relation() == Relation.REPLY) {
                    threads.add(key.subject());
                }
                Optional<Comment> living = register(key).flatMap(Comment::living);
                // Anybody can send the id of another user's comment. So only the body says who the author is.
                if (living.isEmpty() || living.get().author().equals(user)) {
                    removeMarksOf(key);
                    if (living.isPresent()) {
                        change(key, Comment.delete(user));
                    }
                }
            }
        }
        // A key has one waiting change, and a deleted reply needs no second one.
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

    /** A reply mentions only the author of another reply in its thread. */
    private void removeMentions(Subject thread, Set<String> users) throws InterruptedException {
        forMembersOf(thread, reply -> {
            String mention =
                    Comment.living(reply.register()).map(Comment::mention).orElse("");
            if (users.contains(mention)) {
                change(new RegisterKey(thread, reply.member()), Comment.unmention(mention));
            }
        });
    }

    /** Removes a comment's pin, its place in the queue, the reported copies of its text, and the reports, which may quote it. */
    private void removeMarksOf(RegisterKey comment) throws InterruptedException {
        String id = comment.member();
        removeAll(Subject.reports(id));
        removeAll(Subject.reportedTexts(id));
        remove(RegisterKey.queued(id));
        if (comment.subject().relation() == Relation.COMMENT) {
            remove(RegisterKey.pin(comment.subject().id(), id));
        }
    }

    /** @param last as for {@link #users} */
    void posts(Set<String> posts, boolean last) throws InterruptedException {
        List<RegisterKey> comments = new ArrayList<>();
        List<RegisterKey> replies = new ArrayList<>();
        for (String post : posts) {
            for (int relation : Erasure.OF_POST) {
                if (relation != Relation.COMMENT) {
                    removeAll(new Subject(relation, post));
                }
            }
            Subject top = Subject.comments(post);
            forMembersOf(top, comment -> {
                Subject thread = Subject.replies(comment.member());
                forMembersOf(thread, reply -> {
                    replies.add(empty(thread, reply, last));
                    if (replies.size() >= PAGE) {
                        removeEmptied(replies, last);
                    }
                });
                comments.add(empty(top, comment, last));
                if (comments.size() >= PAGE) {
                    removeEmptied(replies, last);
                    removeEmptied(comments, last);
                }
            });
        }
        removeEmptied(replies, last);
        removeEmptied(comments, last);
    }

    /** Removes all that hangs on a comment of a forgotten post, except its replies. Returns the comment's key. */
    private RegisterKey empty(Subject subject, PresentMember comment, boolean last) throws InterruptedException {
        RegisterKey key = new RegisterKey(subject, comment.member());
        removeAll(Subject.likesOfComment(key.member()));
        removeMarksOf(key);
        Optional<String> author = Comment.living(comment.register()).map(Comment::author);
        forRowsOf(key.member(), Relation.WROTE, row -> {
            if (author.isEmpty() || author.get().equals(row.subject().id())) {
                remove(row);
            }
        });
        if (!last && author.isPresent()) {
            change(key, Comment.delete());
        }
        return key;
    }

    /** Writes all that waits. In the last pass, then removes these comments. Empties the list. */
    private void removeEmptied(List<RegisterKey> comments, boolean last) throws InterruptedException {
        flush();
        if (last) {
            write(comments, 0);
        }
        comments.clear();
    }

    /** The likes that count of a user or a post. */
    long likes(Erasure erasure) throws InterruptedException {
        if (erasure.kind() == Erasure.Kind.POST) {
            return ownReads().columns(Subject.post(erasure.id())).count();
        }
        long[] likes = {0};
        forRowsOf(erasure.id(), Relation.LIKE, key -> likes[0]++);
        return likes[0];
    }

    /** The comments and replies of a user, or the top comments of a post, that are not deleted. */
    long comments(Erasure erasure) throws InterruptedException {
        String id = erasure.id();
        if (erasure.kind() == Erasure.Kind.POST) {
            PnVector columns = ownReads().storedColumns(Subject.comments(id));
            return Math.max(0, columns.raw() - columns.raw(Status.DELETED.kind()));
        }
        long[] comments = {0};
        forMembersOf(
                Subject.writtenBy(id),
                row -> comments[0] += placesOf(row.member()).stream()
                        .flatMap(key -> register(key).flatMap(Comment::living).stream())
                        .filter(comment -> comment.author().equals(id))
                        .count());
        return comments[0];
    }

    /** The keys of the comments with this id. There is one, unless two regions took the id for different places. */
    private List<RegisterKey> placesOf(String id) throws InterruptedException {
        List<RegisterKey> keys = new ArrayList<>();
        forRowsOf(id, Relation.COMMENT, keys::add);
        forRowsOf(id, Relation.REPLY, keys::add);
        return keys;
    }

    private Reads ownReads() {
        return cell.reads(cell.range())
                .orElseThrow(() -> new IllegalStateException("the cell's range changes just now"));
    }

    /** Empty if the register is unreadable. The store has reported it then. */
    private Optional<Register> register(RegisterKey key) {
        try {
            return Optional.of(engine.reads().registers(List.of(key)).get(0).register());
        } catch (UnreadableRowException e) {
            return Optional.empty();
        }
    }

    private void removeAll(Subject subject) throws InterruptedException {
        List<RegisterKey> unreadable = new ArrayList<>();
        forMembersOf(
                subject,
                row -> row.key().filter(cell.range()::has).ifPresent(unreadable::add),
                present -> remove(new RegisterKey(subject, present.member())));
        for (RegisterKey key : unreadable) {
            remove(key);
        }
    }

    private void remove(RegisterKey key) throws InterruptedException {
        removals.add(key);
        flushIfFull();
    }

    private void change(RegisterKey key, Change change) throws InterruptedException {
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
        DatedTaps.change(engine, changes);
        changes.clear();
    }

    /** Writes registers with the time of day, or just above their stamps if a clock was ahead. */
    void write(List<RegisterKey> keys, int weight) throws InterruptedException {
        HybridTimestamp time = now.get();
        List<Dated> taps = new ArrayList<>();
        for (RegisterKey key : keys) {
            Optional<Register> held = register(key);
            Register register = held.orElse(Register.NEVER);
            // An unreadable register still has its ids, and its copies at other nodes may be present.
            if (weight > 0 || held.isEmpty() || register.present()) {
                HybridTimestamp last = HybridTimestamp.max(CountingRule.lastTime(register), timeInId(key));
                taps.add(new Dated(key, weight, HybridTimestamp.max(time, last.next())));
            }
        }
        DatedTaps.write(engine, taps);
    }

    /** When a comment's tombstone is purged, only the purge horizon refuses its id. So the stamp must be after it. */
    private static HybridTimestamp timeInId(RegisterKey key) {
        return Relation.holdsComments(key.subject().relation()) ? Comment.timeIn(key.member()) : HybridTimestamp.ZERO;
    }

    private void forRowsOf(String member, int relation, Visitor<RegisterKey> visitor) throws InterruptedException {
        Optional<MemberRow> after = Optional.empty();
        do {
            List<MemberRow> rows = engine.store().memberRows(member, relation, after, PAGE);
            for (MemberRow row : rows) {
                if (cell.range().has(row.key())) {
                    visitor.take(row.key());
                }
            }
            after = rows.size() < PAGE ? Optional.empty() : Optional.of(rows.get(PAGE - 1));
        } while (after.isPresent());
    }

    private void forMembersOf(Subject subject, Visitor<PresentMember> visitor) throws InterruptedException {
        forMembersOf(subject, row -> {}, visitor);
    }

    private void forMembersOf(Subject subject, Consumer<UnreadableRow> skipped, Visitor<PresentMember> visitor)
            throws InterruptedException {
        for (int number : placement.shardsOf(subject)) {
            ShardReader shard = engine.store().shard(number).skipping(skipped);
            String after = "";
            do {
                List<PresentMember> members = shard.presentMembers(subject, after, PAGE);
                for (PresentMember member : members) {
                    if (cell.range().has(new RegisterKey(subject, member.member()))) {
                        visitor.take(member);
                    }
                }
                after = members.size() < PAGE ? "" : members.get(PAGE - 1).member();
            } while (!after.isEmpty());
        }
    }
}
