package dev.likewise.node.feature.sample;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.replication.store.ShardReader.PresentElement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The newest and the oldest likers of one post, the fingerprints of all, and its author. Writes keep them current, and
 * a scan of all the post's likes builds them at first and after unlikes have drained them. The store orders likes by
 * user id, so the result of a scan is used only once it is complete.
 *
 * <p>Thread-safe. The lock that writes need is never held during I/O.
 */
final class PostLikers {
    /** The capacity of each list. Unlikes can drain it to half, which must still leave room for blocked likers. */
    static final int LISTED = 16;

    /** If more users tap while one page is being read, the scan reads that page again. */
    static final int CONCURRENT_TAPS_MAX = 10_000;

    /** The approximate size of its objects and its entry in the cache, without the contents of arrays. */
    private static final int POST_BYTES = 560;

    private record Summary(Shortlist newest, Shortlist oldest, Fingerprints all) {
        /** @param isComplete whether it is going to see every liker */
        Summary(boolean isComplete, int slotsMax) {
            this(
                    new Shortlist(Liker.NEWEST_FIRST, LISTED, isComplete),
                    new Shortlist(Liker.OLDEST_FIRST, LISTED, isComplete),
                    new Fingerprints(isComplete ? slotsMax : 0));
        }

        void update(String user, LwwRegister like, Consumer<Shortlist> change) {
            change.accept(newest);
            change.accept(oldest);
            all.set(Fingerprints.of(user), like.present() ? like.kind() : Fingerprints.ABSENT);
        }

        int bytes() {
            return newest.bytes() + oldest.bytes() + all.bytes();
        }
    }

    private final class Scan {
        private final Summary found = new Summary(true, slotsMax);
        private String after = "";

        /** The registers that are newer than the page that is being read, by user; {@code null} between pages. */
        private Map<String, LwwRegister> overtaking;
    }

    private final String post;
    private final int slotsMax;

    /** Held while a page is read. Acquired before this object's own lock. */
    private final Object scanLock = new Object();

    private Summary summary = new Summary(false, 0);
    private Scan scan;

    /** Empty if the post has none, and {@code null} until it has been read. */
    private String author;

    private int authorVersion;

    /** @param slotsMax see {@link Fingerprints#Fingerprints} */
    PostLikers(String post, int slotsMax) {
        this.post = post;
        this.slotsMax = slotsMax;
    }

    String post() {
        return post;
    }

    /**
     * Returns the newest likers that are known. Until the first scan ends, they are those who have liked since it
     * began.
     */
    synchronized List<Liker> newest(int max) {
        return summary.newest.best(max);
    }

    /** Returns likers who are certainly the oldest, so that new likes do not change the result for a large post. */
    synchronized List<Liker> oldest(int max) {
        return summary.oldest.certain(max);
    }

    /** Returns the first {@code max} followed likers, or empty if only the store can tell. */
    synchronized Optional<List<Liker>> followed(Follows follows, int max) {
        return summary.all.isComplete() ? Optional.of(follows.among(summary.all, max)) : Optional.empty();
    }

    /** Applies a durable write of a like, which a scan may have seen already. Returns whether {@link #bytes} grew. */
    synchronized boolean apply(String user, LwwRegister before, LwwRegister after) {
        int bytesBefore = bytes();
        Liker liker = Liker.of(post, user, after, before.isTombstone());
        Consumer<Shortlist> change;
        if (!after.present()) {
            change = list -> list.remove(liker);
        } else if (!before.present()) {
            change = list -> list.add(liker);
        } else if (after.since().compareTo(before.since()) >= 0) {
            change = list -> list.setKind(liker);
        } else {
            // An import has moved the like into the past.
            change = list -> {
                list.remove(liker);
                list.add(liker);
            };
        }
        summary.update(user, after, change);
        if (scan != null) {
            scan.found.update(user, after, change);
            if (scan.overtaking != null && scan.overtaking.size() <= CONCURRENT_TAPS_MAX) {
                scan.overtaking.put(user, after);
            }
        }
        return bytes() > bytesBefore;
    }

    synchronized boolean needsScan() {
        return scan != null || summary.newest.isDrained() || summary.oldest.isDrained();
    }

    /**
     * Starts or continues a scan with one page, if {@link #needsScan}. Blocks.
     *
     * @param pageAfter reads the likers after a user id; only the last page is shorter than {@code pageSize}
     */
    void scanPage(int pageSize, Function<String, List<PresentElement>> pageAfter) {
        synchronized (scanLock) {
            Scan running;
            synchronized (this) {
                if (!needsScan()) {
                    return;
                }
                scan = Objects.requireNonNullElseGet(scan, Scan::new);
                running = scan;
                running.overtaking = new HashMap<>();
            }
            try {
                merge(pageAfter.apply(running.after), pageSize);
            } finally {
                synchronized (this) {
                    running.overtaking = null;
                }
            }
        }
    }

    private synchronized void merge(List<PresentElement> page, int pageSize) {
        if (scan.overtaking.size() > CONCURRENT_TAPS_MAX) {
            return;
        }
        for (PresentElement row : page) {
            LwwRegister like = scan.overtaking.getOrDefault(row.element(), row.register());
            if (like.present()) {
                Liker liker = Liker.of(post, row.element(), like, false);
                scan.found.update(row.element(), like, list -> list.add(liker));
            }
            scan.after = row.element();
        }
        if (page.size() < pageSize) {
            summary = scan.found;
            scan = null;
        }
    }

    /** Returns the post's author, or "" if it has none. Blocks if it has to call {@code read}. */
    String author(Function<String, Optional<String>> read) {
        int version;
        synchronized (this) {
            if (author != null) {
                return author;
            }
            version = authorVersion;
        }
        String found = read.apply(post).orElse("");
        synchronized (this) {
            if (version == authorVersion) {
                author = found;
            }
        }
        return found;
    }

    synchronized void invalidateAuthor() {
        author = null;
        authorVersion++;
    }

    /** Estimates its size on the heap. */
    synchronized int bytes() {
        return POST_BYTES + post.length() + summary.bytes() + (scan == null ? 0 : scan.found.bytes());
    }
}
