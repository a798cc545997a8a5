package dev.likewise.node.api;

import java.util.List;

/** The posts with the most taps on this node. Safe for all threads; never blocks. */
public interface HotPosts {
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

    /** A post and how many likes and unlikes this node takes for it per second. */
    record HotPost(String post, double tapsPerSecond) {}

    /** The hottest posts: the answer of {@code /v1/admin/top}. */
    record Top(List<HotPost> posts, int windowSeconds) {}
}
