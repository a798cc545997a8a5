package dev.likewise.node.http.comments;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads;
import dev.likewise.node.http.comments.Discussion.Row;
import dev.likewise.node.http.likes.LikeReader;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.ShardReader.PresentMember;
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
 * The best comments of the posts that are read, in memory. Safe for all threads.
 *
 * <p>A score is the logarithm of a comment's points, plus its time. So the order of two comments changes only when one
 * of them gets points, and never because time passes. A list therefore needs only the comments that have changed. One
 * thread scores those once a second. It also goes through all older comments of a new list, piece by piece.
 *
 * <p>A list holds only ids and scores. Readers fetch each comment anew, so a list never shows a deleted text.
 */
final class Rankings implements Reads.CountWatch, AutoCloseable {
    /** The length of a list. */
    static final int BEST = 200;

    private static final Logger LOG = LoggerFactory.getLogger(Rankings.class);

    /** After this time a comment needs twice the points. */
    private static final double DOUBLING_MILLIS = TimeUnit.HOURS.toMillis(12);

    private static final int POINTS_A_REPLY = 2;
    private static final int POINTS_FOR_THE_AUTHOR = 10;

    /** The post's author is looked for among this many of the first replies. */
    private static final int REPLIES_SEARCHED = 50;

    /** A comment has fewer than 2³⁰ points. So a scan can end at comments that are 30 doublings below the list. */
    private static final int POINTS_BITS = 30;

    /** All lists together hold this many entries at most, about 40 MB. The least used lists go first. */
    private static final int ENTRIES_MAX = 200_000;

    /** The most changed comments between two refreshes. The next scan finds further ones. */
    private static final int CHANGED_MAX = 10_000;

    /** A list is scanned again after this time, because an unlike can make room for a comment that has not changed. */
    private static final Duration SCAN_AGAIN = Duration.ofMinutes(10);

    private static final int ROWS_A_PIECE = 500;
    private static final long REFRESH_MILLIS = 1_000;

    /** Scans take a quarter of one core at most. */
    private static final long SCAN_NANOS_A_REFRESH = TimeUnit.MILLISECONDS.toNanos(REFRESH_MILLIS / 4);

    /**
     * A comment's place. The higher score is better.
     *
     * @param answered whether the post's author has replied
     */
    record Entry(String id, String author, boolean answered, double score) {
        static final Comparator<Entry> BEST_FIRST = Comparator.comparingDouble(Entry::score)
                .thenComparing(Entry::id)
                .reversed();
    }

    private final LikeReader reader;
    private final Reads reads;
    private final Cache<String, Ranking> posts = Caffeine.newBuilder()
            .maximumWeight(ENTRIES_MAX)
            .<String, Ranking>weigher((post, ranking) -> 1 + ranking.best.size())
            .expireAfterAccess(SCAN_AGAIN)
            .executor(Runnable::run)
            .build();

    /** The ids of the comments whose status, likes or replies have changed. */
    private final Set<String> changed = ConcurrentHashMap.newKeySet();

    /** The lists whose scan has not ended. */
    private final Set<Ranking> scanning = ConcurrentHashMap.newKeySet();

    private final Worker worker;

    Rankings(LikeReader reader, Reads reads, Supervisor supervisor) {
        this.worker = supervisor.worker("rankings");
        this.reader = reader;
        this.reads = reads;
    }

    /** Begins to refresh the lists. */
    void start() {
        worker.repeat(Duration.ofMillis(REFRESH_MILLIS), this::tryToRefresh);
    }

    /** The best comments of a post, best first. The first call for a post ranks its newest comments, and blocks. */
    List<Entry> best(String post) {
        // The list is in the cache before its first scan, so that it misses no change.
        Ranking ranking = posts.get(post, Ranking::new);
        ranking.begin();
        return ranking.best;
    }

    /**
     * The place of a top comment now. It reads no replies, because each first page calls this. Blocks.
     *
     * @param answered as the prepared list knows it
     */
    Entry score(Row row, boolean answered) {
        return score(
                row,
                answered,
                reads.columns(Subject.replies(row.id())),
                reads.columns(Subject.likesOfComment(row.id())));
    }

    private static Entry score(Row row, boolean answered, PnVector replies, PnVector likes) {
        long visible = replies.count(Status.VISIBLE.kind());
        double points = 1.0 + likes.count() + POINTS_A_REPLY * visible + (answered ? POINTS_FOR_THE_AUTHOR : 0);
        return new Entry(
                row.id(), row.comment().author(), answered, Math.log(points) / Math.log(2) + doublings(row.id()));
    }

    private static double doublings(String id) {
        return CommentIds.millis(id) / DOUBLING_MILLIS;
    }

    private boolean hasReplied(String user, String id) {
        Subject replies = Subject.replies(id);
        return reads.members(replies, "", REPLIES_SEARCHED).stream()
                .flatMap(stored -> Row.of(reader, replies, stored).stream())
                .map(Row::comment)
                .anyMatch(reply ->
                        reply.status() == Status.VISIBLE && reply.author().equals(user));
    }

    @Override
    public void changed(RegisterKey key, boolean present) {
        if (key.subject().relation() == Relation.COMMENT
                && posts.policy().getIfPresentQuietly(key.subject().id()) != null) {
            note(key.member());
        }
    }

    @Override
    public void changed(Subject subject) {
        if (subject.relation() == Relation.REPLY) {
            note(subject.id());
        } else if (subject.isLikesOfComment()) {
            note(subject.id().substring(Relation.COMMENT_PREFIX.length()));
        }
    }

    private void note(String id) {
        if (!id.isEmpty() && changed.size() < CHANGED_MAX && posts.estimatedSize() > 0) {
            changed.add(id);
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
            LOG.debug("The rankings are made again when the store works: {}", e.getMessage());
            posts.invalidateAll();
        } catch (RuntimeException | Error bug) {
            // The lists have missed the changes of this refresh.
            posts.invalidateAll();
            throw bug;
        }
    }

    /** Scores the changed comments, and continues the scans. Blocks. */
    void refresh() {
        Map<String, List<Row>> rows = new HashMap<>();
        for (String id : List.copyOf(changed)) {
            changed.remove(id);
            reader.keyOfTopComment(id)
                    .flatMap(key -> Row.at(reader, key))
                    .ifPresent(row -> rows.computeIfAbsent(row.key().subject().id(), post -> new ArrayList<>())
                            .add(row));
        }
        rows.forEach((post, some) ->
                Optional.ofNullable(posts.policy().getIfPresentQuietly(post)).ifPresent(list -> list.take(some)));
        long began = System.nanoTime();
        while (!scanning.isEmpty() && System.nanoTime() - began < SCAN_NANOS_A_REFRESH) {
            // A list that has scanned its piece goes to the end, so one large post cannot hold up the others.
            Ranking next = scanning.stream()
                    .min(Comparator.comparingLong(list -> list.scannedAt))
                    .orElseThrow();
            if (posts.policy().getIfPresentQuietly(next.post) == next) {
                next.scan(ROWS_A_PIECE);
            } else {
                scanning.remove(next);
            }
        }
    }

    @Override
    public void close() {
        worker.close();
    }

    /** The list of one post. */
    private final class Ranking {
        private final String post;
        private volatile List<Entry> best = List.of();
        private volatile boolean begun;

        /** When the last piece was scanned, as {@link System#nanoTime}. */
        private volatile long scannedAt;

        /** The scan has seen this comment and all newer ones; "" if no scan is under way. */
        private String scannedTo = "";

        /** Whether the list has dropped a comment for lack of room. */
        private boolean overflowed;

        Ranking(String post) {
            this.post = post;
        }

        void begin() {
            if (!begun) {
                synchronized (this) {
                    if (!begun) {
                        scan(BEST);
                        begun = true;
                    }
                }
            } else if (System.nanoTime() - scannedAt > SCAN_AGAIN.toNanos()) {
                scanning.add(this);
            }
        }

        synchronized void scan(int limit) {
            Subject subject = Subject.comments(post);
            List<PresentMember> read = reads.membersBefore(subject, scannedTo, limit);
            take(read.stream()
                    .flatMap(stored -> Row.of(reader, subject, stored).stream())
                    .toList());
            scannedTo = read.size() < limit ? "" : read.get(limit - 1).member();
            scannedAt = System.nanoTime();
            if (scannedTo.isEmpty()
                    || (best.size() == BEST
                            && doublings(scannedTo) + POINTS_BITS
                                    < best.get(BEST - 1).score())) {
                scannedTo = "";
                scanning.remove(this);
            } else {
                scanning.add(this);
            }
        }

        /** Puts some comments into their places, or takes them out. */
        synchronized void take(List<Row> rows) {
            Optional<String> author = reader.author(post);
            Set<String> ids = rows.stream().map(Row::id).collect(Collectors.toSet());
            List<Entry> all = Stream.concat(
                            best.stream().filter(entry -> !ids.contains(entry.id())),
                            rows.stream().flatMap(row -> readableEntry(row, author).stream()))
                    .sorted(Entry.BEST_FIRST)
                    .toList();
            overflowed |= all.size() > BEST;
            best = List.copyOf(all.subList(0, Math.min(BEST, all.size())));
            if (overflowed && best.size() < BEST / 2) {
                // Moderators have taken many out, so the dropped ones get their turn.
                overflowed = false;
                scanning.add(this);
            }
            // The cache weighs a list only when it is put.
            posts.asMap().replace(post, this, this);
        }

        /** A comment with an unreadable count stays unranked. The store has reported it. */
        private Optional<Entry> readableEntry(Row row, Optional<String> author) {
            try {
                return entry(row, author);
            } catch (UnreadableRowException reported) {
                return Optional.empty();
            }
        }

        /** Reads the columns from the store, because a scan would push all other counts out of memory. */
        private Optional<Entry> entry(Row row, Optional<String> author) {
            if (row.status() != Status.VISIBLE && row.status() != Status.DELETED) {
                return Optional.empty();
            }
            PnVector replies = reads.storedColumns(Subject.replies(row.id()));
            boolean replied = replies.count(Status.VISIBLE.kind()) > 0;
            boolean answered = replied && author.isPresent() && hasReplied(author.get(), row.id());
            if (row.status() == Status.VISIBLE) {
                return Optional.of(
                        score(row, answered, replies, reads.storedColumns(Subject.likesOfComment(row.id()))));
            }
            return replied ? Optional.of(score(row, answered, replies, PnVector.EMPTY)) : Optional.empty();
        }
    }
}
