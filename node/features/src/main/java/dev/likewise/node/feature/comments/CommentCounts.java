package dev.likewise.node.feature.comments;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.service.RegisterReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Counts the comments and replies that everybody sees under a post, as the counter {@link Relation#DISCUSSION}.
 * Thread-safe.
 *
 * <p>No replicated counter can hold this number, because hiding a comment also hides replies that other regions may be
 * writing at that moment. It is the sum of the counters of the visible threads instead, so it converges when they do.
 * The first read of a post scans these counters, which are adjacent in the store. Later reads recount only the threads
 * that have changed.
 */
final class CommentCounts implements Reads.DerivedCounter, Reads.CountWatch {
    /** The maximum number of threads in memory, about 15 MB. The least used posts are evicted first. */
    private static final int THREADS_MAX = 100_000;

    /** The memory of a post without replies, in threads. */
    private static final int POST_WEIGHT = 4;

    /** If more threads of a post change between two reads, the next read scans them all. */
    private static final int CHANGED_MAX = 1_000;

    private static final Duration IDLE_MAX = Duration.ofHours(1);

    private final RegisterReader reader;
    private final ReplicaId self;
    private final Cache<String, Post> posts = Caffeine.newBuilder()
            .maximumWeight(THREADS_MAX)
            // Even the largest post must stay, or each of its reads would be a scan.
            .<String, Post>weigher((id, post) -> Math.min(POST_WEIGHT + post.size, THREADS_MAX / 4))
            .expireAfterAccess(IDLE_MAX)
            .executor(Runnable::run)
            .build();

    /**
     * The replies of one thread, or of all threads of a post.
     *
     * @param visible the visible replies to visible comments
     * @param underMarkers the visible replies to deleted comments, which the post's settings may hide
     * @param blocked the replies that only their authors see and count
     */
    record Replies(long visible, long underMarkers, long blocked) {
        private static final Replies NONE = new Replies(0, 0, 0);

        private Replies plus(Replies other, int factor) {
            return new Replies(
                    visible + factor * other.visible,
                    underMarkers + factor * other.underMarkers,
                    blocked + factor * other.blocked);
        }
    }

    CommentCounts(RegisterReader reader, ReplicaId self) {
        this.reader = reader;
        this.self = self;
    }

    /** Returns the replies under a post. Blocks. */
    Replies repliesUnder(String post) {
        // A post enters the cache before its scan, so that it misses no change.
        return reader.counterEntries(Subject.comments(post)).isEmpty()
                ? Replies.NONE
                : posts.get(post, Post::new).recount();
    }

    @Override
    public Relation relation() {
        return Relation.DISCUSSION;
    }

    @Override
    public PnVector entries(Subject subject, boolean mayBlock) {
        return mayBlock
                ? entries(reader, subject.id(), repliesUnder(subject.id()))
                : reader.inMemory(memory -> {
                    Replies known = memory.counterEntries(Subject.comments(subject.id()))
                                    .isEmpty()
                            ? Replies.NONE
                            : Optional.ofNullable(posts.getIfPresent(subject.id()))
                                    .map(Post::ifCurrent)
                                    .orElse(null);
                    return known == null ? null : entries(memory, subject.id(), known);
                });
    }

    private PnVector entries(RegisterReader from, String post, Replies replies) {
        boolean showsMarkers =
                replies.underMarkers > 0 && PostPolicy.of(from, post).leavesMarkers();
        long count = from.counterEntries(Subject.comments(post)).count(CommentStatus.VISIBLE.kind())
                + replies.visible
                + (showsMarkers ? replies.underMarkers : 0);
        return count == 0 ? PnVector.EMPTY : PnVector.of(self, CounterEntry.ofNet(count));
    }

    @Override
    public boolean dependsOn(Relation relation) {
        return relation.holdsComments() || relation == Relation.COMMENT_SETTINGS;
    }

    @Override
    public void changed(RegisterKey key, boolean present) {
        if (key.subject().relation() == Relation.COMMENT) {
            markChanged(Subject.replies(key.subject().id(), key.element()));
        }
        changed(key.subject());
    }

    @Override
    public void changed(Subject subject) {
        if (subject.relation() == Relation.REPLY) {
            markChanged(subject);
        }
    }

    private void markChanged(Subject thread) {
        Post post = posts.policy().getIfPresentQuietly(thread.ownerId());
        if (post != null && post.changed.add(thread.localId()) && post.changed.size() > CHANGED_MAX) {
            posts.invalidate(thread.ownerId());
        }
    }

    @Override
    public void changedAll() {
        posts.invalidateAll();
    }

    /** The threads of one post that have replies, by the id of their top-level comment. */
    private final class Post {
        private final String id;
        private final Set<String> changed = ConcurrentHashMap.newKeySet();
        private final ReentrantLock lock = new ReentrantLock();
        private final Map<String, Replies> threads = new HashMap<>();
        private volatile int size;

        /** {@code null} until the threads have been scanned. */
        private Replies sum;

        Post(String id) {
            this.id = id;
        }

        /** Returns {@code null} if the sum needs the disk, or another thread is computing it. Never blocks. */
        Replies ifCurrent() {
            if (!lock.tryLock()) {
                return null;
            }
            try {
                return changed.isEmpty() ? sum : null;
            } finally {
                lock.unlock();
            }
        }

        Replies recount() {
            lock.lock();
            try {
                // If a read fails, the sum stays unknown, and the next call scans again.
                Replies total = sum == null ? scan() : sum;
                sum = null;
                for (String thread : List.copyOf(changed)) {
                    changed.remove(thread);
                    total = update(total, thread, reader.counterEntries(Subject.replies(id, thread)));
                }
                sum = total;
                if (size != threads.size()) {
                    size = threads.size();
                    // The cache recomputes an entry's weight only when it is written.
                    posts.asMap().replace(id, this, this);
                }
                return total;
            } finally {
                lock.unlock();
            }
        }

        private Replies scan() {
            threads.clear();
            Replies total = Replies.NONE;
            for (Map.Entry<Subject, PnVector> thread :
                    reader.reads().storedEntriesUnder(Relation.REPLY, id).entrySet()) {
                total = update(total, thread.getKey().localId(), thread.getValue());
            }
            return total;
        }

        private Replies update(Replies total, String thread, PnVector entries) {
            long visible = entries.count(CommentStatus.VISIBLE.kind());
            CommentStatus status = visible == 0
                    ? null
                    : CommentRow.at(reader, new RegisterKey(Subject.comments(id), thread))
                            .map(CommentRow::status)
                            .orElse(null);
            Replies replies = new Replies(
                    status == CommentStatus.VISIBLE ? visible : 0,
                    status == CommentStatus.DELETED ? visible : 0,
                    entries.count(CommentStatus.BLOCKED.kind()));
            Replies before = replies.equals(Replies.NONE) ? threads.remove(thread) : threads.put(thread, replies);
            return total.plus(replies, 1).plus(before == null ? Replies.NONE : before, -1);
        }
    }
}
