package dev.likewise.node.api;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** The posts with the most new likes in the cluster, or the most taps on this node. Safe for all threads; never blocks. */
@FunctionalInterface
public interface HotPosts {
    /** Knows no posts. */
    HotPosts NONE = () -> new Trends(List.of(), Instant.EPOCH, false);

    /** The most posts in a response. */
    int POSTS_MAX = 100;

    /** The tap rate is the mean over this time. */
    int WINDOW_SECONDS = 10;

    /** At most a second old. Includes posts with hidden counts. */
    Trends trends();

    /**
     * The recent activity of one post.
     *
     * @param likes the likes that were made in a minute, in all regions, and are not taken back
     * @param likesBefore the same for the minute before
     * @param tapsPerSecond the likes and unlikes that this node accepted, including those that changed nothing
     */
    record Trend(String post, long likes, long likesBefore, double tapsPerSecond) {
        /** The most likes first. */
        public static final Comparator<Trend> BY_LIKES =
                Comparator.comparingLong(Trend::likes).reversed().thenComparing(Trend::post);

        /** The most taps first. */
        public static final Comparator<Trend> BY_TAPS =
                Comparator.comparingDouble(Trend::tapsPerSecond).reversed().thenComparing(BY_LIKES);

        /** The sum of two cells' figures for the same post. */
        public Trend plus(Trend other) {
            return new Trend(
                    post, likes + other.likes, likesBefore + other.likesBefore, tapsPerSecond + other.tapsPerSecond);
        }
    }

    /**
     * The trending posts.
     *
     * @param posts in no particular order; each has likes, taps or both
     * @param until the end of the minute
     * @param complete false if this node was not running during all of both minutes
     */
    record Trends(List<Trend> posts, Instant until, boolean complete) {
        /** The posts that have likes, the most likes first. */
        public List<Trend> byLikes() {
            return posts.stream()
                    .filter(trend -> trend.likes() > 0)
                    .sorted(Trend.BY_LIKES)
                    .toList();
        }

        /** The posts with the most taps first, at most {@code limit}. */
        public List<Trend> byTaps(int limit) {
            return posts.stream().sorted(Trend.BY_TAPS).limit(limit).toList();
        }
    }
}
