package dev.likewise.simulations.bench;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Draws who taps which post, and keeps the counts that must follow. Posts and users are numbers. Each traffic has posts
 * of its own, so workloads can share a server. One thread at a time may use a traffic.
 */
abstract class Traffic {
    static final int POSTS_MAX = 10_000_000;
    static final int PAGE_POSTS = 20;
    static final int LIKES_PER_READER = 10;
    /** Only the counts of so many posts are checked. They are the first posts, which get the most taps. */
    static final int CHECKED_POSTS_MAX = 10_000;

    /** The posts below {@link #POSTS_MAX} belong to the feed, which needs the same posts in each run. */
    private static final AtomicInteger UNUSED_POST = new AtomicInteger(POSTS_MAX);

    /** The current tap of one connection, and what the connection remembers. */
    static final class Tap {
        int post;
        int user;
        boolean like = true;
        int sequence;
        /** Likes to repeat or take back. Only their own connection does so, so two taps of a user never race. */
        private final Deque<Like> recent = new ArrayDeque<>();
    }

    private record Like(int post, int user) {}

    final SplittableRandom random = new SplittableRandom(1);
    private final int firstPost;
    private final long[] counts;
    private int users;
    private long failed;
    private boolean comments;

    private Traffic(int posts) {
        this(UNUSED_POST.getAndAdd(posts), posts);
    }

    private Traffic(int firstPost, int posts) {
        this.firstPost = firstPost;
        this.counts = new long[Math.min(posts, CHECKED_POSTS_MAX)];
    }

    /** Replaces a connection's tap by its next one. The caller must send that tap. */
    abstract void draw(Tap tap);

    /** Each tap is a new user's like of one of the posts. */
    static Traffic likes(int posts) {
        return new Traffic(posts) {
            @Override
            void draw(Tap tap) {
                set(tap, random.nextInt(posts), newUser(), 1);
            }
        };
    }

    /** For requests that are always the same. */
    static Traffic none() {
        return new Traffic(0) {
            @Override
            void draw(Tap tap) {
                tap.sequence++;
            }
        };
    }

    /** As {@link #likes}, but each tap is a comment. */
    static Traffic comments(int posts) {
        return likes(posts).asComments();
    }

    /** The comments of the feed: one post after the other gets a comment, so that no post stays empty. */
    static Traffic feedComments(int posts) {
        Traffic traffic = new Traffic(0, posts) {
            @Override
            void draw(Tap tap) {
                int user = newUser();
                set(tap, user % posts, user, 1);
            }
        };
        return traffic.asComments();
    }

    private Traffic asComments() {
        comments = true;
        return this;
    }

    /** Whether the counts that must follow are those of comments, and not of likes. */
    final boolean isComments() {
        return comments;
    }

    /** As {@link #likes}, but 90 % of the likes go to 0.1 % of the posts. */
    static Traffic skewed(int posts) {
        int hot = posts / 1_000;
        return new Traffic(posts) {
            @Override
            void draw(Tap tap) {
                set(tap, random.nextInt(10) < 9 ? random.nextInt(hot) : random.nextInt(hot, posts), newUser(), 1);
            }
        };
    }

    /** As {@link #likes}, but 5 % of the taps take a recent like back, and 15 % repeat one. */
    static Traffic mixed(int posts) {
        return new Traffic(posts) {
            /** A connection remembers so many likes. Then it forgets the oldest. */
            private static final int RECENT_MAX = 100;

            @Override
            void draw(Tap tap) {
                int percent = random.nextInt(100);
                if (percent < 20 && !tap.recent.isEmpty()) {
                    Like earlier = tap.recent.remove();
                    set(tap, earlier.post(), earlier.user(), percent < 5 ? -1 : 0);
                    return;
                }
                Like like = new Like(random.nextInt(posts), newUser());
                if (tap.recent.size() == RECENT_MAX) {
                    tap.recent.remove();
                }
                tap.recent.add(like);
                set(tap, like.post(), like.user(), 1);
            }
        };
    }

    /** A connection is one user, who likes one post after the other. After the last post the user takes all back. */
    static Traffic scrolling(int posts) {
        return new Traffic(posts) {
            @Override
            void draw(Tap tap) {
                set(tap, tap.sequence % posts, tap.user, tap.sequence / posts % 2 == 0 ? 1 : -1);
            }
        };
    }

    /** The data of the feed: one user after the other likes {@link #LIKES_PER_READER} posts. */
    static Traffic feedLikes(int posts) {
        return new Traffic(0, posts) {
            private final int[] liked = new int[LIKES_PER_READER];
            private int drawn;

            @Override
            void draw(Tap tap) {
                set(tap, zipf(posts, liked, drawn % liked.length), drawn / liked.length, 1);
                drawn++;
            }
        };
    }

    /** The reads of the feed: each {@link #PAGE_POSTS} draws are one page. */
    static Traffic feedPages(int posts, int readers) {
        return new Traffic(0, 0) {
            private final int[] page = new int[PAGE_POSTS];

            @Override
            void draw(Tap tap) {
                set(tap, zipf(posts, page, tap.sequence % page.length), random.nextInt(readers), 0);
            }
        };
    }

    /** Draws {@code group[index]} by Zipf's law (s = 1). The post differs from the group's earlier posts. */
    final int zipf(int posts, int[] group, int index) {
        int first;
        do {
            group[index] = (int) Math.pow(posts + 1, random.nextDouble()) - 1;
            first = 0;
            while (group[first] != group[index]) {
                first++;
            }
        } while (first < index);
        return group[index];
    }

    final int newUser() {
        return users++;
    }

    final void set(Tap tap, int post, int user, int change) {
        tap.post = firstPost + post;
        tap.user = user;
        tap.like = change >= 0;
        tap.sequence++;
        if (post < counts.length) {
            counts[post] += change;
        }
    }

    /** Notes taps that the server did not acknowledge. Each may count or not. */
    final void fail(int taps) {
        failed += taps;
    }

    /** The ids of the posts that are checked. */
    final List<String> posts() {
        return IntStream.range(0, counts.length)
                .mapToObj(post -> Protocol.postId(firstPost + post))
                .toList();
    }

    /** Whether these counts of {@link #posts}, from an index on, agree with the acknowledged taps. */
    final boolean explains(int from, List<Long> found) {
        long difference = 0;
        for (int i = 0; i < found.size(); i++) {
            difference += Math.abs(found.get(i) - counts[from + i]);
        }
        return difference <= failed;
    }
}
