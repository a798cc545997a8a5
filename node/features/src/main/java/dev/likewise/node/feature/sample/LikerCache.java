package dev.likewise.node.feature.sample;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.telemetry.CacheCounters;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;

/**
 * Keeps the likers of recently read posts, and the follows of recent viewers, in memory. Only reads create entries, so
 * a like of any other post costs one hash lookup. An entry is created before the store is read, so it misses no write,
 * and each write is applied before it is acknowledged. Thread-safe.
 */
final class LikerCache implements CountWatch, AutoCloseable {
    /** A request scans this many likes of a post itself, and leaves the rest to the background. */
    static final int SCAN_IN_REQUEST = 256;

    private static final int SCAN_IN_BACKGROUND = 1_000;

    /** Several times as long as a page takes, so that scans use only a part of one core. */
    private static final Duration SCAN_PAUSE = Duration.ofMillis(5);

    /** Further posts advance by one page for each request until there is room. */
    private static final int BACKGROUND_SCANS_MAX = 1_000;

    /**
     * Enough for the fingerprints of 196,608 likers. Growing a larger table would noticeably stall the group commit.
     */
    private static final int SLOTS_MAX = 1 << 18;

    /** The cache has room for about this many posts of any size. */
    private static final int LARGE_POSTS_MIN = 64;

    /** Erasure empties the entry of a post or a viewer at once, and this removes its key. */
    private static final Duration IDLE_MAX = Duration.ofHours(6);

    private static final Duration CLEAN_UP_INTERVAL = Duration.ofMinutes(10);
    private static final int VIEWER_BYTES = 220;

    /** One viewer's follows. Compared by identity, so that a slow read cannot overwrite an invalidation. */
    private static final class Viewer {
        /** {@code null} while they are being read. */
        private final String users;

        Viewer(String users) {
            this.users = users;
        }

        int bytes() {
            return VIEWER_BYTES + (users == null ? 0 : users.length());
        }
    }

    private final RegisterReader reader;
    private final Optional<Relation> followRelation;
    private final long bytesMax;
    private final int slotsMax;
    private final Worker worker;
    private final Runnable wakeScanner;
    private final CacheCounters postCounters = new CacheCounters();
    private final CacheCounters viewerCounters = new CacheCounters();
    private final Set<String> scanning = ConcurrentHashMap.newKeySet();

    /** The remaining posts of the scanner's current round. Used only by the worker. */
    private Iterator<String> round = Collections.emptyIterator();

    private volatile Cache<String, PostLikers> posts;
    private volatile Cache<String, Viewer> viewers;

    LikerCache(RegisterReader reader, Optional<Relation> followRelation, long bytesMax, Worker worker) {
        this.reader = reader;
        this.followRelation = followRelation;
        this.bytesMax = bytesMax;
        this.slotsMax = (int) Math.min(SLOTS_MAX, bytesMax / LARGE_POSTS_MIN / Long.BYTES);
        this.worker = worker;
        changedAll();
        wakeScanner = worker.repeatOnDemand(SCAN_PAUSE, this::scanNext);
    }

    /** Starts to remove idle entries in the background. */
    void start() {
        worker.repeat(CLEAN_UP_INTERVAL, () -> {
            posts.cleanUp();
            viewers.cleanUp();
        });
    }

    /** Replaces the caches, because emptying them would stall the group commit. */
    @Override
    public void changedAll() {
        long forViewers = followRelation.isPresent() ? bytesMax / 4 : 0;
        posts = newCache(bytesMax - forViewers, PostLikers::bytes);
        viewers = newCache(forViewers, Viewer::bytes);
    }

    private static <V> Cache<String, V> newCache(long bytes, ToIntFunction<V> size) {
        return Caffeine.newBuilder()
                .maximumWeight(bytes)
                .<String, V>weigher((id, value) -> size.applyAsInt(value))
                .expireAfterAccess(IDLE_MAX)
                .executor(Runnable::run)
                .build();
    }

    /** Returns the likers of a post, for use within one request. A large post may still await its scan. Blocks. */
    PostLikers likersOf(String post) {
        PostLikers likers = posts.get(post, id -> new PostLikers(id, slotsMax));
        boolean needsScan = likers.needsScan();
        postCounters.count(!needsScan);
        if (needsScan
                && !scanning.contains(post)
                && scanPage(likers, SCAN_IN_REQUEST)
                && scanning.size() < BACKGROUND_SCANS_MAX) {
            scanning.add(post);
            wakeScanner.run();
        }
        return likers;
    }

    /** Scans one page. The posts take turns, so that a huge one does not hold up the others. */
    private boolean scanNext() {
        if (!round.hasNext()) {
            round = scanning.iterator();
        }
        if (round.hasNext()) {
            PostLikers likers = posts.policy().getIfPresentQuietly(round.next());
            try {
                if (likers == null || !scanPage(likers, SCAN_IN_BACKGROUND)) {
                    round.remove();
                }
            } catch (StoreException e) {
                // The next request for the post continues the scan, and reports the failure if it persists.
                round.remove();
            }
        }
        return !scanning.isEmpty();
    }

    /** Returns whether more pages remain. */
    private boolean scanPage(PostLikers likers, int size) {
        likers.scanPage(size, after -> reader.likersExcludingVisitors(Subject.post(likers.post()), after, size));
        reweigh(likers);
        return likers.needsScan();
    }

    private void reweigh(PostLikers likers) {
        posts.asMap().replace(likers.post(), likers, likers);
    }

    /** Returns the users whom a viewer has followed most recently, as {@link Follows} encodes them. Blocks. */
    String followsOf(String viewer) {
        if (followRelation.isEmpty()) {
            return "";
        }
        Viewer cached = viewers.get(viewer, id -> new Viewer(null));
        viewerCounters.count(cached.users != null);
        if (cached.users != null) {
            return cached.users;
        }
        String users = Follows.newestFirst(reader.rowsOf(viewer, followRelation.get(), Optional.empty(), Follows.MAX));
        viewers.asMap().replace(viewer, cached, new Viewer(users));
        return users;
    }

    @Override
    public void replaced(RegisterKey key, LwwRegister before, LwwRegister after) {
        Relation relation = key.subject().relation();
        if (relation == Relation.LIKE || relation == Relation.AUTHOR) {
            PostLikers likers = posts.policy().getIfPresentQuietly(key.subject().id());
            if (likers == null) {
                return;
            }
            if (relation == Relation.AUTHOR) {
                likers.invalidateAuthor();
            } else if (!key.isBase() && !Ids.isVisitor(key.element()) && likers.apply(key.element(), before, after)) {
                reweigh(likers);
            }
        } else if (relation == followRelation.orElse(null)) {
            viewers.invalidate(key.element());
        }
    }

    void writeMetrics(MetricWriter out) {
        out.cache("samples", postCounters.hits(), postCounters.misses());
        out.cache("follows", viewerCounters.hits(), viewerCounters.misses());
    }

    @Override
    public void close() {
        worker.close();
    }
}
