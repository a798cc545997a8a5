package dev.likewise.node.feature.trending;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** The posts with the most new likes in the cluster, or the most taps on this node. Thread-safe; never blocks. */
@FunctionalInterface
public interface HotPosts {
    /** Reports no posts. */
    HotPosts NONE = () -> new Trends(List.of(), Instant.EPOCH, false);

    /** The maximum number of posts in a response. */
    int POSTS_MAX = 100;

    /** The window over which the tap rate is averaged. */
    int WINDOW_SECONDS = 10;

    /** Returns the trends, which are at most a second old and include posts with hidden counts. */
    Trends trends();

    /** Returns the highest rates of taps per second, in descending order. */
    default List<Double> highestTapRates(int limit) {
        return trends().byTaps(limit).stream().map(Trend::tapsPerSecond).toList();
    }

    /**
     * The recent activity of one post.
     *
     * @param likes the likes made in all regions during one minute and not removed since
     * @param likesBefore the same for the preceding minute
     * @param tapsPerSecond the rate of likes and unlikes that this node accepted, including those that changed nothing
     */
    record Trend(String post, long likes, long likesBefore, double tapsPerSecond) {
        /** Orders by likes, descending. */
        public static final Comparator<Trend> BY_LIKES =
                Comparator.comparingLong(Trend::likes).reversed().thenComparing(Trend::post);

        /** Orders by tap rate, descending. */
        public static final Comparator<Trend> BY_TAPS =
                Comparator.comparingDouble(Trend::tapsPerSecond).reversed().thenComparing(BY_LIKES);

        /** Returns the sum of two cells' figures for the same post. */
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
        /** Returns the posts that have likes, in descending order of likes. */
        public List<Trend> byLikes() {
            return posts.stream()
                    .filter(trend -> trend.likes() > 0)
                    .sorted(Trend.BY_LIKES)
                    .toList();
        }

        /** Returns at most {@code limit} posts, in descending order of tap rate. */
        public List<Trend> byTaps(int limit) {
            return posts.stream().sorted(Trend.BY_TAPS).limit(limit).toList();
        }
    }
}
