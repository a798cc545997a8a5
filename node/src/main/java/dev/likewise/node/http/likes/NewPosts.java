package dev.likewise.node.http.likes;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.re2j.Pattern;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.config.NewPostSettings;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.HttpCounters.NewPostOutcome;
import dev.likewise.node.http.server.HttpCounters.ReasonCounters;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.replication.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The step of {@link Admission} that stops end users from filling the disk with invented posts. Likewise has no list of
 * posts, so a post is <i>known</i> if it has had a like, a viewer, a comment or an author. A write to any other post must
 * match {@code new-post-pattern} and fit the limits on new posts. Safe for all threads; never blocks.
 *
 * <p>A post whose count is in memory costs no disk read. Any other post costs one lookup, and is then remembered.
 */
final class NewPosts {
    /** Likes come first, because most posts have some. */
    private static final int[] EVIDENCE = {Relation.LIKE, Relation.VIEWERS, Relation.COMMENT, Relation.AUTHOR};

    /** A slow disk or an unresponsive cell must not hold up writes that do not need it. */
    private static final long LOOKUP_TIMEOUT_MILLIS = 500;

    /** At most about 7 MB of heap. */
    private static final int REMEMBERED_MAX = 20_000;

    /** Bounds how long an erased post remains known. */
    private static final Duration REMEMBERED_FOR = Duration.ofMinutes(10);

    private final boolean enabled;
    private final Optional<Pattern> pattern;
    private final RateLimits rates;
    private final LikeReader reader;
    private final ReadPool pool;
    private final ReasonCounters<NewPostOutcome> counters;

    /** Also has admitted posts, because their first write may not be visible yet: views wait in memory, for example. */
    private final Cache<String, Boolean> remembered = Caffeine.newBuilder()
            .maximumSize(REMEMBERED_MAX)
            .expireAfterWrite(REMEMBERED_FOR)
            .executor(Runnable::run)
            .build();

    NewPosts(
            NewPostSettings settings,
            RateLimits rates,
            LikeReader reader,
            ReadPool pool,
            ReasonCounters<NewPostOutcome> counters) {
        this.enabled = settings.isOn();
        this.pattern = settings.compiledPattern();
        this.rates = rates;
        this.reader = reader;
        this.pool = pool;
        this.counters = counters;
    }

    /**
     * Admits a write to all of these posts, or to none.
     *
     * @param posts without duplicates
     * @param admitted runs on this thread, or later on the asker's executor
     * @throws ProblemException 400 for the pattern, 429 for a limit; after a lookup the asker gets the problem instead
     */
    void admit(Request request, List<String> posts, Awaiting asker, Runnable admitted) {
        List<String> unknown = enabled ? reader.inMemory(memory -> unknownAmong(posts, memory)) : List.of();
        if (unknown == null) {
            lookUp(request, posts, asker, admitted);
        } else {
            create(request, unknown);
            admitted.run();
        }
    }

    private void lookUp(Request request, List<String> posts, Awaiting asker, Runnable admitted) {
        // If the pool is full, it drops the lookup, which then times out.
        new CompletableFuture<List<String>>()
                .completeAsync(
                        () -> {
                            reader.expect(posts, EVIDENCE);
                            return unknownAmong(posts, reader);
                        },
                        lookup -> pool.offer(asker.chargedTo(), lookup))
                .orTimeout(LOOKUP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .whenCompleteAsync(
                        (unknown, failure) -> asker.guard(() -> {
                            create(request, failure == null ? unknown : assumeUnknown(posts, failure));
                            posts.forEach(post -> remembered.put(post, true));
                            admitted.run();
                        }),
                        asker.executor());
    }

    private List<String> unknownAmong(List<String> posts, LikeReader from) {
        if (posts.size() == 1) {
            return isKnown(posts.get(0), from) ? List.of() : posts;
        }
        return posts.stream().filter(post -> !isKnown(post, from)).toList();
    }

    private boolean isKnown(String post, LikeReader from) {
        if (isRemembered(post)) {
            return true;
        }
        for (int relation : EVIDENCE) {
            if (!from.columns(new Subject(relation, post)).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private boolean isRemembered(String post) {
        return remembered.getIfPresent(post) != null;
    }

    /** After a failed lookup, posts count against the limits. The pattern must not refuse them permanently, though. */
    private List<String> assumeUnknown(List<String> posts, Throwable failure) {
        if (!(failure instanceof TimeoutException || failure.getCause() instanceof StoreException)) {
            throw new IllegalStateException("the lookup of a post failed", failure);
        }
        List<String> unknown =
                posts.stream().filter(post -> !isRemembered(post)).toList();
        if (!unknown.stream().allMatch(this::isAllowed)) {
            throw new ProblemException(ProblemType.NOT_READABLE, "could not check whether the post exists; try again")
                    .retryAfter(1);
        }
        return unknown;
    }

    private void create(Request request, List<String> posts) {
        if (posts.isEmpty()) {
            return;
        }
        List<String> disallowed =
                posts.stream().filter(post -> !isAllowed(post)).toList();
        if (!disallowed.isEmpty()) {
            count(disallowed, NewPostOutcome.NOT_ALLOWED);
            throw ProblemException.field(
                    "post",
                    "post: unknown (expected: an existing post, or an id that matches the setting new-post-pattern)");
        }
        try {
            rates.countNewPosts(request, posts.size());
        } catch (ProblemException limited) {
            count(posts, NewPostOutcome.RATE_LIMITED);
            throw limited;
        }
        count(posts, NewPostOutcome.ADMITTED);
        posts.forEach(post -> remembered.put(post, true));
    }

    private boolean isAllowed(String post) {
        return pattern.isEmpty()
                || Subject.post(post).isLikesOfComment()
                || pattern.get().matches(post);
    }

    private void count(List<String> posts, NewPostOutcome outcome) {
        posts.forEach(post -> counters.count(outcome));
    }
}
