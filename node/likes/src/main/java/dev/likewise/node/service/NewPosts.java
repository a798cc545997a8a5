package dev.likewise.node.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.re2j.Pattern;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.NewPostSettings;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.telemetry.EnumCounters;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The step of {@link Admission} that stops end users from filling the disk with invented posts. Likewise has no list of
 * posts, so a post is <i>known</i> if it has had a like, a viewer, a comment or an author. A write to any other post
 * must match {@code new-post-pattern} and stay within the limits on new posts.
 *
 * <p>A post whose count is in memory costs no disk read. Any other post costs one lookup, whose result is cached.
 * Thread-safe; never blocks.
 */
final class NewPosts {
    /** The relations that prove that a post exists. Likes are checked first, because most posts have some. */
    private static final Relation[] EVIDENCE = {Relation.LIKE, Relation.VIEWERS, Relation.COMMENT, Relation.AUTHOR};

    /** A slow disk or an unresponsive cell must not delay writes that do not depend on it. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofMillis(500);

    /** At most about 7 MB of heap. */
    private static final int CACHED_POSTS_MAX = 20_000;

    /** Bounds how long an erased post remains known. */
    private static final Duration CACHE_TTL = Duration.ofMinutes(10);

    private final boolean enabled;
    private final Optional<Pattern> pattern;
    private final NewPostLimit limit;
    private final RegisterReader reader;
    private final EnumCounters<NewPostOutcome> counters;
    private final LongSupplier nanos;

    /**
     * Includes newly admitted posts, whose first write may not be visible yet. Views, for example, are buffered in
     * memory.
     */
    private final Cache<String, Boolean> knownPosts = Caffeine.newBuilder()
            .maximumSize(CACHED_POSTS_MAX)
            .expireAfterWrite(CACHE_TTL)
            .executor(Runnable::run)
            .build();

    NewPosts(
            NewPostSettings settings,
            RateLimits rates,
            RegisterReader reader,
            EnumCounters<NewPostOutcome> counters,
            LongSupplier nanos) {
        this.enabled = settings.isOn();
        this.pattern = settings.compiledPattern();
        this.limit = new NewPostLimit(settings, rates);
        this.reader = reader;
        this.counters = counters;
        this.nanos = nanos;
    }

    /**
     * Admits a write to all of these posts, or to none.
     *
     * @param posts without duplicates
     * @param admitted runs on the calling thread, or later on the requester's executor
     * @throws ServiceException 400 if an id does not match the pattern, or 429 if a limit is exceeded. After a lookup,
     *     the error is passed to the requester instead.
     */
    void admit(Request request, List<String> posts, Requester requester, Runnable admitted) {
        List<String> unknown = enabled ? reader.inMemory(memory -> unknownAmong(posts, memory)) : List.of();
        if (unknown == null) {
            lookUp(
                    requester,
                    from -> {
                        from.prefetch(posts, EVIDENCE);
                        return unknownAmong(posts, from);
                    },
                    (found, failure) -> {
                        admitNew(request, failure == null ? found : assumeUnknown(posts, failure));
                        posts.forEach(post -> knownPosts.put(post, true));
                        admitted.run();
                    });
        } else {
            admitNew(request, unknown);
            admitted.run();
        }
    }

    /** Runs a read with a timeout, and passes its result or its failure to {@code next} on the requester's executor. */
    private <T> void lookUp(Requester requester, Function<RegisterReader, T> read, BiConsumer<T, Throwable> next) {
        CompletableFuture<T> lookup = reader.offer(requester.chargedTo(), requester.executor(), read)
                // If too many reads are waiting, the lookup is dropped, and then times out.
                .orElseGet(CompletableFuture::new);
        Deadline.after(LOOKUP_TIMEOUT, nanos)
                .limit(lookup)
                .whenCompleteAsync(
                        (result, failure) -> requester.guard(() -> next.accept(result, failure)), requester.executor());
    }

    private List<String> unknownAmong(List<String> posts, RegisterReader from) {
        if (posts.size() == 1) {
            return isKnown(posts.get(0), from) ? List.of() : posts;
        }
        return posts.stream().filter(post -> !isKnown(post, from)).toList();
    }

    private boolean isKnown(String post, RegisterReader from) {
        if (isCached(post)) {
            return true;
        }
        for (Relation relation : EVIDENCE) {
            if (!from.counterEntries(new Subject(relation, post)).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private boolean isCached(String post) {
        return knownPosts.getIfPresent(post) != null;
    }

    /**
     * Treats the posts as unknown after a failed lookup, so that they count against the limits. An id that does not
     * match the pattern gets a retryable error, because the post may exist.
     */
    private List<String> assumeUnknown(List<String> posts, Throwable failure) {
        if (failure instanceof ServiceException problem && problem.code() == ErrorCode.INTERNAL_ERROR) {
            throw problem;
        }
        List<String> unknown = posts.stream().filter(post -> !isCached(post)).toList();
        if (!unknown.stream().allMatch(this::matchesPattern)) {
            throw new ServiceException(ErrorCode.NOT_READABLE, "could not check whether the post exists; try again");
        }
        return unknown;
    }

    private void admitNew(Request request, List<String> posts) {
        if (posts.isEmpty()) {
            return;
        }
        List<String> disallowed =
                posts.stream().filter(post -> !matchesPattern(post)).toList();
        if (!disallowed.isEmpty()) {
            count(disallowed, NewPostOutcome.NOT_ALLOWED);
            throw ServiceException.field(
                    "post",
                    "post: unknown (expected: an existing post, or an id that matches the setting new-post-pattern)");
        }
        charge(request, posts);
        posts.forEach(post -> knownPosts.put(post, true));
    }

    private void charge(Request request, List<String> posts) {
        try {
            limit.acquire(request, posts.size());
        } catch (ServiceException limited) {
            count(posts, NewPostOutcome.RATE_LIMITED);
            throw limited;
        }
        count(posts, NewPostOutcome.ADMITTED);
    }

    private boolean matchesPattern(String post) {
        return pattern.isEmpty() || pattern.get().matches(post);
    }

    private void count(List<String> posts, NewPostOutcome outcome) {
        posts.forEach(post -> counters.count(outcome));
    }

    /**
     * Admits a write to a subject that is not a post and need not exist, such as a user's followers. Even a removal
     * leaves a tombstone, so the write counts as a new post unless the subject is known to have been counted before.
     *
     * @param isPublic whether its count is public; otherwise every write is charged, so that the limit reveals nothing
     */
    void admitSubject(Request request, Subject subject, boolean isPublic, Requester requester, Runnable admitted) {
        if (!enabled) {
            admitted.run();
            return;
        }
        lookUp(requester, from -> !isPublic || from.counterEntries(subject).isEmpty(), (isNew, failure) -> {
            if (failure != null || isNew) {
                charge(request, List.of(subject.id()));
            }
            admitted.run();
        });
    }
}
