package dev.likewise.node.feature.comments;

import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.text.Fingerprint;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/**
 * Recognizes a text that this node has recently seen, with small variations, under many posts (ADR 0068). It keeps only
 * hashes, in a ring of fixed size. Thread-safe; must not run on an event loop.
 *
 * <p>Many people independently write the same greeting, so similarity alone proves nothing. The longer a text is, the
 * less likely that is, and a shorter one suffices if it advertises something or one user repeats it.
 */
final class Duplicates {
    static final Duration WINDOW = Duration.ofMinutes(10);

    /** About 2.5 MB. Each new text is compared with all of them. */
    static final int REMEMBERED_MAX = 16_384;

    private static final int SHORT_LETTERS = 24;
    private static final int LONG_LETTERS = 50;

    private record Seen(Fingerprint text, long postHash, long userHash, long nanos) {
        boolean repeats(Seen other) {
            boolean isSuspect = userHash == other.userHash || (text.isCommercial() && other.text.isCommercial());
            int letters = Math.min(text.letters(), other.text.letters());
            return (letters >= (isSuspect ? SHORT_LETTERS : LONG_LETTERS) || text.sharesLinkWith(other.text))
                    && text.isNear(other.text);
        }
    }

    private final int postsMax;
    private final LongSupplier nanos;
    private final AtomicReferenceArray<Seen> ring = new AtomicReferenceArray<>(REMEMBERED_MAX);
    private final AtomicLong added = new AtomicLong();

    /** @param postsMax under how many posts a text may appear within the {@link #WINDOW}; 0 for any number */
    Duplicates(int postsMax, LongSupplier nanos) {
        this.postsMax = postsMax;
        this.nanos = nanos;
    }

    /** Remembers a text, and returns whether it has already appeared under the maximum number of other posts. */
    boolean add(String post, String user, String text) {
        return postsMax > 0
                && Fingerprint.of(text)
                        .filter(print -> print.letters() >= SHORT_LETTERS || print.isCommercial())
                        .map(print -> new Seen(print, SubjectHash.of(post), SubjectHash.of(user), nanos.getAsLong()))
                        .filter(this::add)
                        .isPresent();
    }

    /** Searches from the newest text to the oldest. Concurrent copies can miss each other, which lets a few more pass. */
    private boolean add(Seen fresh) {
        long number = added.getAndIncrement();
        ring.set((int) (number % REMEMBERED_MAX), fresh);
        Set<Long> posts = new HashSet<>();
        for (long older = number - 1; older >= 0 && older > number - REMEMBERED_MAX; older--) {
            Seen seen = ring.get((int) (older % REMEMBERED_MAX));
            if (seen == null || seen.postHash == fresh.postHash) {
                continue;
            }
            if (fresh.nanos - seen.nanos > WINDOW.toNanos()) {
                break;
            }
            if (fresh.repeats(seen) && posts.add(seen.postHash) && posts.size() == postsMax) {
                return true;
            }
        }
        return false;
    }
}
