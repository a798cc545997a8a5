package dev.likewise.node.feature.comments;

import dev.likewise.crdt.SubjectHash;
import dev.likewise.node.text.Fingerprint;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/**
 * Recognizes a text that this process has recently seen, with small variations, in many places (ADR 0068). It keeps
 * only hashes, in a ring of fixed size. Thread-safe; must not run on an event loop.
 *
 * <p>Many people independently write the same greeting, so similarity alone proves nothing. The longer a text is, the
 * less likely that is, and a shorter one suffices if it advertises something or one user repeats it. Under
 * one post, the same words are normal, so there the copies of different users count only if they advertise the same thing.
 */
final class Duplicates {
    static final Duration WINDOW = Duration.ofMinutes(10);

    /** A power of two; about 3.5 MB. Each new text is compared with all of them. */
    static final int REMEMBERED_MAX = 16_384;

    // The fewest letters for which a repetition is suspect, by whether it is the user's own and whether it advertises.
    private static final int LETTERS = 60;
    private static final int OWN_LETTERS = 32;
    private static final int COMMERCIAL_LETTERS = 24;
    private static final int OWN_COMMERCIAL_LETTERS = 12;

    private record Seen(Fingerprint text, long postHash, long userHash, long commentHash, long nanos) {
        boolean repeats(Seen other) {
            boolean isCommercial = text.isCommercial() && other.text.isCommercial();
            boolean sharesLink = text.sharesLinkWith(other.text);
            int letters = Math.min(text.letters(), other.text.letters());
            if (userHash == other.userHash) {
                return sharesLink
                        || (letters >= (isCommercial ? OWN_COMMERCIAL_LETTERS : OWN_LETTERS)
                                && text.isNear(other.text));
            }
            boolean isSameAdvertisement = text.isCopyOf(other.text) && text.sharesDestinationWith(other.text);
            return (sharesLink || isSameAdvertisement || letters >= (isCommercial ? COMMERCIAL_LETTERS : LETTERS))
                    && text.isNear(other.text);
        }
    }

    private final int placesMax;
    private final LongSupplier nanos;
    private final AtomicReferenceArray<Seen> ring = new AtomicReferenceArray<>(REMEMBERED_MAX);
    private final Fingerprint.Table texts = new Fingerprint.Table(REMEMBERED_MAX);
    private final AtomicInteger added = new AtomicInteger();

    /** @param placesMax in how many places a text may appear within the {@link #WINDOW}; 0 for any number */
    Duplicates(int placesMax, LongSupplier nanos) {
        this.placesMax = placesMax;
        this.nanos = nanos;
    }

    /**
     * Remembers a text, and returns whether it has already appeared in the maximum number of places. Each other post is
     * one place, and so is each copy under the same post.
     *
     * @param comment the comment's id, so that a retry or an edit is not a copy
     */
    boolean add(String post, String user, String comment, String text) {
        return placesMax > 0
                && Fingerprint.of(text)
                        .filter(print -> print.letters() >= OWN_LETTERS || print.isCommercial())
                        .map(print -> new Seen(
                                print,
                                SubjectHash.of(post),
                                SubjectHash.of(user),
                                SubjectHash.of(post + comment),
                                nanos.getAsLong()))
                        .filter(this::add)
                        .isPresent();
    }

    /** Concurrent copies can miss each other, which lets a few more pass. */
    private boolean add(Seen fresh) {
        int oldest = added.getAndIncrement() & (REMEMBERED_MAX - 1);
        ring.set(oldest, fresh);
        texts.set(oldest, fresh.text);
        Set<Long> places = new HashSet<>();
        for (int slot = texts.find(fresh.text, 0); slot >= 0; slot = texts.find(fresh.text, slot + 1)) {
            Seen seen = ring.get(slot);
            if (seen == null || seen.commentHash == fresh.commentHash || fresh.nanos - seen.nanos > WINDOW.toNanos()) {
                continue;
            }
            boolean isElsewhere = seen.postHash != fresh.postHash;
            if ((isElsewhere || seen.userHash == fresh.userHash || fresh.text.sharesDestinationWith(seen.text))
                    && fresh.repeats(seen)
                    && places.add(isElsewhere ? seen.postHash : seen.commentHash)
                    && places.size() == placesMax) {
                return true;
            }
        }
        return false;
    }
}
