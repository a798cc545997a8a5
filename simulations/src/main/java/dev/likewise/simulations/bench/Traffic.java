package dev.likewise.simulations.bench;

import dev.likewise.simulations.bench.IdentityProvider.Tokens;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Generates taps, and tracks the expected counts. Posts and users are numbers. Each instance has its own posts, so
 * workloads can share a server. Only one thread at a time may use an instance.
 */
abstract class Traffic {
    static final int POSTS_MAX = 10_000_000;
    static final int PAGE_POSTS = 20;
    static final int LIKES_PER_READER = 10;
    /** The number of posts whose counts are checked. These are the first posts, which get the most taps. */
    static final int CHECKED_POSTS_MAX = 10_000;

    static final int LIKES_PER_SESSION = 10;

    private static final int SCATTERED_USERS = 1_000_000;

    /**
     * The posts below {@link #POSTS_MAX} belong to a {@link PreloadedStore}, which needs the same posts in each run.
     */
    private static final AtomicInteger UNUSED_POST = new AtomicInteger(POSTS_MAX);

    /** The current tap of one connection, and the connection's state. */
    static final class Tap {
        int post;
        int user;
        boolean like = true;
        int sequence;
        /** The headers that identify the user, if the traffic is {@link #signedIn}. */
        byte[] credentials;
        /** Likes to repeat or undo. Only their own connection does so, so that two taps of a user never race. */
        private final Deque<Like> recent = new ArrayDeque<>();
    }

    private record Like(int post, int user) {}

    final SplittableRandom random = new SplittableRandom(1);
    private final long[] counts;
    private int firstPost;
    private int firstUser;
    private int users;
    private long failed;
    private long total;
    private Tokens tokens;
    private IdFormat ids;

    Traffic(int posts) {
        this(UNUSED_POST.getAndAdd(posts), posts, IdFormat.SHORT);
    }

    private Traffic(int firstPost, int posts, IdFormat ids) {
        this.ids = ids;
        this.firstPost = firstPost;
        this.counts = new long[Math.min(posts, CHECKED_POSTS_MAX)];
    }

    /** Replaces a connection's tap with its next one, which the caller must send. */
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

    /**
     * Each tap is a like of a random post by one of a million random users, as with {@code redis-benchmark -r}. A Feistel
     * network maps the number of the tap to the pair, so that no pair repeats and the expected counts are exact.
     */
    static Traffic scattered(int posts) {
        return new Traffic(posts) {
            private long drawn;

            @Override
            void draw(Tap tap) {
                int post = (int) (drawn % posts);
                int user = shift((int) (drawn / posts), post, SCATTERED_USERS);
                post = shift(post, user, posts);
                set(tap, post, shift(user, ~post, SCATTERED_USERS), 1);
                drawn++;
            }
        };
    }

    /** Adds a hash of the key to a value, modulo the bound. */
    private static int shift(int value, int key, int bound) {
        long hash = key * 0x9E3779B97F4A7C15L;
        hash = (hash ^ (hash >>> 32)) * 0x9E3779B97F4A7C15L;
        return (value + (int) (hash >>> 34)) % bound;
    }

    /** Each connection serves one new user after the other, who likes {@link #LIKES_PER_SESSION} random posts. */
    static Traffic sessions(int posts) {
        return new Traffic(posts) {
            @Override
            void draw(Tap tap) {
                int index = tap.sequence % LIKES_PER_SESSION;
                set(tap, fromSlice(posts, LIKES_PER_SESSION, index), index == 0 ? newUser() : tap.user, 1);
            }
        };
    }

    /** One post after the other gets this many likes. */
    static Traffic successive(int likesPerPost) {
        return new Traffic(POSTS_MAX) {
            @Override
            void draw(Tap tap) {
                set(tap, (int) (total() / likesPerPost), newUser(), 1);
            }
        };
    }

    /** Draws a post from one of several disjoint slices, so that the posts of a session all differ. */
    final int fromSlice(int posts, int slices, int slice) {
        return random.nextInt(posts / slices) * slices + slice;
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

    /** As {@link #likes}, but 5 % of the taps undo a recent like, and 15 % repeat one. */
    static Traffic mixed(int posts) {
        return new Traffic(posts) {
            /** The number of recent likes that a connection retains. */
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

    /**
     * The data of a {@link PreloadedStore} with short ids: one user after the other likes {@link #LIKES_PER_READER}
     * posts.
     */
    static Traffic feedLikes(int posts) {
        return new Traffic(0, posts, IdFormat.SHORT) {
            private final int[] liked = new int[LIKES_PER_READER];
            private int drawn;
            private int user;

            @Override
            void draw(Tap tap) {
                int index = drawn++ % liked.length;
                if (index == 0) {
                    user = newUser();
                }
                set(tap, storedPost(posts, liked, index), user, 1);
            }
        };
    }

    /**
     * The data of a {@link PreloadedStore} with realistic ids: all posts get the same share of so many likes, and each
     * user has {@link #LIKES_PER_READER}. One post follows the other, so that the fill does not read counters from
     * disk.
     */
    static Traffic evenLikes(int posts, int likes) {
        int readers = likes / LIKES_PER_READER;
        return new Traffic(0, posts, IdFormat.REALISTIC) {
            @Override
            void draw(Tap tap) {
                set(tap, (int) (total() * posts / likes), total() < readers ? newUser() : (int) (total() % readers), 1);
            }
        };
    }

    /** The reads of the feed: each {@link #PAGE_POSTS} draws are one page. */
    static Traffic feedPages(int posts, int readers, IdFormat ids) {
        return new Traffic(0, 0, ids) {
            private final int[] page = new int[PAGE_POSTS];

            @Override
            void draw(Tap tap) {
                set(tap, storedPost(posts, page, tap.sequence % page.length), random.nextInt(readers), 0);
            }
        };
    }

    /**
     * Draws {@code group[index]}, which differs from the group's earlier posts. Posts with short ids follow a Zipf
     * distribution (s = 1). Those with realistic ids are meant to miss the caches, and are uniform.
     */
    final int storedPost(int posts, int[] group, int index) {
        if (ids == IdFormat.REALISTIC) {
            return fromSlice(posts, group.length, index);
        }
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

    /** Draws taps without sending them, because the server already has them. Returns this traffic. */
    final Traffic skip(int taps) {
        Tap tap = new Tap();
        for (int i = 0; i < taps; i++) {
            draw(tap);
        }
        return this;
    }

    /**
     * Makes this new traffic continue one that has ended, with other users on the same posts. Both must have the same
     * number of posts. Returns this traffic, whose expected counts then include the earlier ones.
     */
    final Traffic after(Traffic earlier) {
        ids = earlier.ids;
        firstPost = earlier.firstPost;
        firstUser = earlier.firstUser + earlier.users;
        System.arraycopy(earlier.counts, 0, counts, 0, counts.length);
        return this;
    }

    /** Makes each new user of a connection take the next of these tokens. Returns this traffic. */
    final Traffic signedIn(Tokens stock) {
        tokens = stock;
        return this;
    }

    /** Signs the tokens for this many taps, if any are needed. Returns how many taps may be drawn. */
    final long prepare(long taps) {
        return tokens == null ? Long.MAX_VALUE : tokens.prepare(taps);
    }

    /** Returns the number of taps drawn so far. */
    final long total() {
        return total;
    }

    final int newUser() {
        return users++;
    }

    final void set(Tap tap, int post, int user, int change) {
        if (tokens != null && (tap.credentials == null || tap.user != firstUser + user)) {
            tap.credentials = tokens.next();
        }
        tap.post = firstPost + post;
        tap.user = firstUser + user;
        tap.like = change >= 0;
        tap.sequence++;
        total++;
        if (post < counts.length) {
            counts[post] += change;
        }
    }

    /** Records taps that the server did not acknowledge, each of which may or may not be counted. */
    final void fail(int taps) {
        failed += taps;
    }

    /** Returns the ids of the posts that are checked. */
    final List<String> posts() {
        return IntStream.range(0, counts.length)
                .mapToObj(post -> ids.postId(firstPost + post))
                .toList();
    }

    /** Returns whether these counts of {@link #posts} match the acknowledged taps. */
    final boolean matches(List<Long> actual) {
        long difference = 0;
        for (int i = 0; i < actual.size(); i++) {
            difference += Math.abs(actual.get(i) - counts[i]);
        }
        return actual.size() == counts.length && difference <= failed;
    }
}
