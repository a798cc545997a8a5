package dev.likewise.node.api;

import java.time.Instant;
import java.util.List;

/** The posts with the most taps on this node, and with the most new likes in the cluster. Safe for all threads; never blocks. */
public interface HotPosts {
    /** Knows no posts. */
    HotPosts NONE = new HotPosts() {
        @Override
        public List<HotPost> top(int n) {
            return List.of();
        }

        @Override
        public Trends trends() {
            return new Trends(List.of(), Instant.EPOCH, false);
        }
    };

    /** The largest {@code n} of {@link #top}. */
    int POSTS_MAX = 100;

    /** The rate is the mean over this time. */
    int WINDOW_SECONDS = 10;

    /**
     * The hottest posts, the hottest first.
     *
     * @param n how many at most, from 1 to {@link #POSTS_MAX}
     */
    List<HotPost> top(int n);

    /** The posts that got the most likes in the last minute, in all regions. Posts with hidden counts are among them. */
    Trends trends();

    /**
     * The likes of a post that were made in a minute and are not taken back.
     *
     * @param likesBefore the same for the minute before
     */
    record Trend(String post, long likes, long likesBefore) {}

    /**
     * The trending posts.
     *
     * @param posts the most likes first
     * @param until the end of the minute
     * @param complete false if this node was not running during all of both minutes
     */
    record Trends(List<Trend> posts, Instant until, boolean complete) {}

    /** A post and how many likes and unlikes this node takes for it per second. */
    record HotPost(String post, double tapsPerSecond) {}

    /** The hottest posts: the answer of {@code /v1/admin/top}. */
    record Top(List<HotPost> posts, int windowSeconds) {}
}
