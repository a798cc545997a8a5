package dev.likewise.node.feature.comments;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.node.feature.comments.Discussion.CommentRow;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.ShardReader.PresentElement;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.UnreadableRowException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the best comments of recently read posts in memory. Thread-safe.
 *
 * <p>A score is the logarithm of a comment's points plus its creation time. The order of two comments therefore changes
 * only when their points change, never because time passes, and a ranking can be maintained incrementally. One thread
 * rescores the changed comments once per second, and scans the older comments of each new ranking in batches.
 *
 * <p>A ranking holds no text. Readers fetch each comment again, so a deleted text is never shown.
 */
final class Rankings implements Reads.CountWatch, AutoCloseable {
    /** The maximum number of comments in a ranking. */
    static final int RANKING_SIZE = 200;

    private static final Logger LOG = LoggerFactory.getLogger(Rankings.class);

    /** A comment that is older by this much needs twice the points for the same score. */
    private static final double DOUBLING_MILLIS = TimeUnit.HOURS.toMillis(12);

    private static final int POINTS_PER_REPLY = 2;
    private static final int POINTS_FOR_AUTHOR_REPLY = 10;

    /** The number of earliest replies that are searched for one by the post's author. */
    private static final int REPLIES_SEARCHED = 50;

    /**
     * A comment has fewer than 2³⁰ points, so a scan can stop at comments 30 doublings below the lowest ranked score.
     */
    private static final int POINTS_BITS = 30;

    /** The maximum number of entries in all rankings, about 40 MB. The least used rankings are evicted first. */
    private static final int ENTRIES_MAX = 200_000;

    /** The maximum number of changed comments tracked between two refreshes. The next scan picks up any others. */
    private static final int CHANGED_MAX = 10_000;

    /**
     * A ranking is rescanned after this interval, because an unlike can make room for a comment that has not changed.
     */
    private static final Duration RESCAN_INTERVAL = Duration.ofMinutes(10);

    private static final int ROWS_PER_BATCH = 500;
    private static final long REFRESH_MILLIS = 1_000;

    /** Limits scans to a quarter of one core. */
    private static final long SCAN_NANOS_PER_REFRESH = TimeUnit.MILLISECONDS.toNanos(REFRESH_MILLIS / 4);

    /**
     * A ranked comment. Higher scores rank first.
     *
     * @param authorReplied whether the post's author has replied
     */
    record Entry(String id, String author, boolean authorReplied, double score) {
        static final Comparator<Entry> BEST_FIRST = Comparator.comparingDouble(Entry::score)
                .thenComparing(Entry::id)
                .reversed();
    }

    private final RegisterReader reader;
    private final Reads reads;
    private final Cache<String, Ranking> posts = Caffeine.newBuilder()
            .maximumWeight(ENTRIES_MAX)
            .<String, Ranking>weigher((post, ranking) -> 1 + ranking.best.size())
            .expireAfterAccess(RESCAN_INTERVAL)
            .executor(Runnable::run)
            .build();

    /** The keys of the comments whose status, likes or replies have changed. */
    private final Set<RegisterKey> changed = ConcurrentHashMap.newKeySet();

    /** The rankings with an unfinished scan. */
    private final Set<Ranking> scanning = ConcurrentHashMap.newKeySet();

    private final Worker worker;

    Rankings(RegisterReader reader, Reads reads, Supervisor supervisor) {
        this.worker = supervisor.worker("rankings");
        this.reader = reader;
        this.reads = reads;
    }

    /** Starts the periodic refresh. */
    void start() {
        worker.repeat(Duration.ofMillis(REFRESH_MILLIS), this::tryToRefresh);
    }

    /**
     * Returns the best comments of a post, best first. The first call for a post blocks to rank its newest comments.
     */
    List<Entry> best(String post) {
        return ranking(post).best;
    }

    /** Returns the author of a post as cached with its ranking, which saves a scan. Blocks as {@link #best} does. */
    Optional<String> authorOf(String post) {
        return ranking(post).postAuthor;
    }

    private Ranking ranking(String post) {
        // The ranking enters the cache before its first scan, so that it misses no change.
        Ranking ranking = posts.get(post, Ranking::new);
        ranking.ensureScanned();
        return ranking;
    }

    /**
     * Returns the current score of a top-level comment. It does not scan the replies, because it runs for every first
     * page. Blocks.
     *
     * @param authorReplied whether the post's author has replied, according to the cached ranking
     */
    Entry score(CommentRow row, boolean authorReplied) {
        return score(
                row,
                authorReplied,
                reads.counterEntries(row.subjectIn(Relation.REPLY)),
                reads.counterEntries(row.subjectIn(Relation.COMMENT_LIKE)));
    }

    private static Entry score(CommentRow row, boolean repliedByAuthor, PnVector replies, PnVector likes) {
        long visible = replies.count(CommentStatus.VISIBLE.kind());
        double points =
                1.0 + likes.count() + POINTS_PER_REPLY * visible + (repliedByAuthor ? POINTS_FOR_AUTHOR_REPLY : 0);
        return new Entry(
                row.id(),
                row.comment().author(),
                repliedByAuthor,
                Math.log(points) / Math.log(2) + doublings(row.id()));
    }

    private static double doublings(String id) {
        return CommentIds.millis(id) / DOUBLING_MILLIS;
    }

    private boolean hasReplied(String user, Subject replies) {
        return reads.elementsAfter(replies, "", REPLIES_SEARCHED).stream()
                .flatMap(stored -> CommentRow.of(reader, replies, stored).stream())
                .map(CommentRow::comment)
                .anyMatch(reply -> reply.status() == CommentStatus.VISIBLE
                        && reply.author().equals(user));
    }

    @Override
    public void changed(RegisterKey key, boolean present) {
        if (key.subject().relation() == Relation.COMMENT) {
            markChanged(key);
        } else if (key.subject().relation() == Relation.AUTHOR) {
            posts.invalidate(key.subject().id());
        }
    }

    @Override
    public void changed(Subject subject) {
        if (subject.relation() == Relation.REPLY || subject.relation() == Relation.COMMENT_LIKE) {
            markChanged(new RegisterKey(Subject.comments(subject.ownerId()), subject.localId()));
        }
    }

    private void markChanged(RegisterKey comment) {
        if (changed.size() < CHANGED_MAX
                && posts.policy().getIfPresentQuietly(comment.subject().id()) != null) {
            changed.add(comment);
        }
    }

    @Override
    public void changedAll() {
        posts.invalidateAll();
    }

    private void tryToRefresh() {
        try {
            refresh();
        } catch (StoreException | IllegalStateException e) {
            LOG.debug("Discarding the comment rankings until the store recovers: {}", e.getMessage());
            posts.invalidateAll();
        } catch (RuntimeException | Error bug) {
            // The rankings have missed the changes that this refresh consumed.
            posts.invalidateAll();
            throw bug;
        }
    }

    /** Rescores the changed comments and continues the scans. Blocks. */
    void refresh() {
        Map<String, List<CommentRow>> rows = new HashMap<>();
        for (RegisterKey key : List.copyOf(changed)) {
            changed.remove(key);
            CommentRow.at(reader, key)
                    .ifPresent(row -> rows.computeIfAbsent(row.key().subject().id(), post -> new ArrayList<>())
                            .add(row));
        }
        rows.forEach((post, changedRows) -> Optional.ofNullable(posts.policy().getIfPresentQuietly(post))
                .ifPresent(list -> list.update(changedRows)));
        long began = System.nanoTime();
        while (!scanning.isEmpty() && System.nanoTime() - began < SCAN_NANOS_PER_REFRESH) {
            // Scan round-robin, so that one large post cannot starve the others.
            Ranking next = scanning.stream()
                    .min(Comparator.comparingLong(list -> list.scannedAt))
                    .orElseThrow();
            if (posts.policy().getIfPresentQuietly(next.post) == next) {
                next.scan(ROWS_PER_BATCH);
            } else {
                scanning.remove(next);
            }
        }
    }

    @Override
    public void close() {
        worker.close();
    }

    /** The ranking of one post. */
    private final class Ranking {
        private final String post;
        private volatile List<Entry> best = List.of();
        private volatile Optional<String> postAuthor = Optional.empty();
        private volatile boolean initialized;

        /** The {@link System#nanoTime} at which the last batch was scanned. */
        private volatile long scannedAt;

        /** The scan has covered this comment and all newer ones; "" if no scan is in progress. */
        private String scannedTo = "";

        /** Whether a comment has been dropped because the ranking was full. */
        private boolean overflowed;

        Ranking(String post) {
            this.post = post;
        }

        void ensureScanned() {
            if (!initialized) {
                synchronized (this) {
                    if (!initialized) {
                        scan(RANKING_SIZE);
                        initialized = true;
                    }
                }
            } else if (System.nanoTime() - scannedAt > RESCAN_INTERVAL.toNanos()) {
                scanning.add(this);
            }
        }

        synchronized void scan(int limit) {
            Subject subject = Subject.comments(post);
            List<PresentElement> read = reads.elementsBefore(subject, scannedTo, limit);
            update(read.stream()
                    .flatMap(stored -> CommentRow.of(reader, subject, stored).stream())
                    .toList());
            scannedTo = read.size() < limit ? "" : read.get(limit - 1).element();
            scannedAt = System.nanoTime();
            if (scannedTo.isEmpty()
                    || (best.size() == RANKING_SIZE
                            && doublings(scannedTo) + POINTS_BITS
                                    < best.get(RANKING_SIZE - 1).score())) {
                scannedTo = "";
                scanning.remove(this);
            } else {
                scanning.add(this);
            }
        }

        /** Inserts, moves or removes the given comments according to their current state. */
        synchronized void update(List<CommentRow> rows) {
            postAuthor = reader.author(post);
            Set<String> ids = rows.stream().map(CommentRow::id).collect(Collectors.toSet());
            List<Entry> all = Stream.concat(
                            best.stream().filter(entry -> !ids.contains(entry.id())),
                            rows.stream().flatMap(row -> readableEntry(row, postAuthor).stream()))
                    .sorted(Entry.BEST_FIRST)
                    .toList();
            overflowed |= all.size() > RANKING_SIZE;
            best = List.copyOf(all.subList(0, Math.min(RANKING_SIZE, all.size())));
            if (overflowed && best.size() < RANKING_SIZE / 2) {
                // Moderation has removed many entries, so rescan for the comments that were dropped.
                overflowed = false;
                scanning.add(this);
            }
            // The cache recomputes an entry's weight only when it is written.
            posts.asMap().replace(post, this, this);
        }

        /**
         * Like {@link #entry}, but leaves a comment with an unreadable count unranked. The store has already reported
         * it.
         */
        private Optional<Entry> readableEntry(CommentRow row, Optional<String> author) {
            try {
                return entry(row, author);
            } catch (UnreadableRowException reported) {
                return Optional.empty();
            }
        }

        /**
         * Scores a comment. Reads the counter entries from the store, because a scan would evict all other counts from
         * memory.
         */
        private Optional<Entry> entry(CommentRow row, Optional<String> author) {
            if (row.status() != CommentStatus.VISIBLE && row.status() != CommentStatus.DELETED) {
                return Optional.empty();
            }
            PnVector replies = reads.storedEntries(row.subjectIn(Relation.REPLY));
            boolean replied = replies.count(CommentStatus.VISIBLE.kind()) > 0;
            boolean repliedByAuthor =
                    replied && author.isPresent() && hasReplied(author.get(), row.subjectIn(Relation.REPLY));
            if (row.status() == CommentStatus.VISIBLE) {
                return Optional.of(score(
                        row, repliedByAuthor, replies, reads.storedEntries(row.subjectIn(Relation.COMMENT_LIKE))));
            }
            return replied ? Optional.of(score(row, repliedByAuthor, replies, PnVector.EMPTY)) : Optional.empty();
        }
    }
}
