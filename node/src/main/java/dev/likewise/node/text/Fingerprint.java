package dev.likewise.node.text;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import com.dynatrace.hash4j.similarity.ElementHashProvider;
import com.dynatrace.hash4j.similarity.SimilarityHashPolicy;
import com.dynatrace.hash4j.similarity.SimilarityHashing;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.SpoofChecker;
import com.ibm.icu.text.UnicodeSet;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The SimHash of a text (Charikar, "Similarity Estimation Techniques from Rounding Algorithms", STOC 2002), which tells
 * whether two texts are nearly the same without keeping either. Immutable.
 *
 * <p>Its features are overlapping runs of letters, because many scripts do not separate words. Case, style, accents,
 * look-alike letters, digits, punctuation, emoji and the paths of links make no difference, since these are what a
 * spammer varies. The first call loads ICU's data, so {@link #of} must not run on an event loop.
 */
public final class Fingerprint {
    private static final int BITS = 512;

    /** A third of the bits differ if two texts share half of their features, and half of the bits if they share none. */
    private static final int DISTANCE_MAX = BITS / 3;

    private static final int FEATURE_LETTERS = 4;

    /** An ideograph says about as much as three letters, and a Hangul syllable decomposes into as many. */
    private static final int LETTERS_PER_IDEOGRAPH = 3;

    /** Only the beginning counts, because long texts in one language share most of their features. */
    private static final int LETTERS_MAX = 500;

    /** A text is folded in pieces, because normalization is quadratic in the length of a run of combining marks. */
    private static final int FOLDED_CHARS = 256;

    private static final SimilarityHashPolicy SIM_HASH = SimilarityHashing.fastSimHash(BITS);
    private static final Hasher64 HASH = Hashing.komihash5_0();
    private static final Normalizer2 FOLD = Normalizer2.getNFKCCasefoldInstance();
    private static final SpoofChecker LOOK_ALIKES = new SpoofChecker.Builder().build();
    private static final UnicodeSet LETTERS = new UnicodeSet("[[:L:][:M:]-[:Inherited:]]").freeze();

    /** A host name in group 1, and what follows it. Starting only at the beginning of a word keeps the search fast. */
    private static final Pattern LINK =
            Pattern.compile("(?<![a-z0-9-])(?:https?://)?(?:www\\.)?((?:[a-z0-9-]++\\.){1,4}[a-z]{2,24})(?:/[!-~]*)?");

    /** A price, a phone number, or a messenger's id such as {@code vx8801}. */
    private static final Pattern PRICE_OR_CONTACT = Pattern.compile("\\p{Sc}|\\p{Nd}(?:[ -]?\\p{Nd}){5}|[a-z_]\\d{3}");

    private final long[] bits = new long[BITS / Long.SIZE];
    private final int letters;
    private final boolean isCommercial;
    private final long linkHash;

    private Fingerprint(byte[] simHash, int letters, boolean isCommercial, long linkHash) {
        ByteBuffer.wrap(simHash).asLongBuffer().get(bits);
        this.letters = letters;
        this.isCommercial = isCommercial;
        this.linkHash = linkHash;
    }

    /** Returns the fingerprint of a text, or empty if it has hardly any letters. */
    public static Optional<Fingerprint> of(String text) {
        StringBuilder folded = new StringBuilder();
        for (int from = 0; from < text.length(); from += FOLDED_CHARS) {
            folded.append(FOLD.normalize(text.substring(from, Math.min(text.length(), from + FOLDED_CHARS))));
        }
        Matcher links = LINK.matcher(folded);
        String link = links.find() ? links.group() : "";
        int[] written = lettersIn(links.replaceAll("$1"));
        int[] letters = lettersIn(LOOK_ALIKES.getSkeleton(new String(written, 0, written.length)));

        Set<Long> features = new HashSet<>();
        int length = 0;
        for (int start = 0; start < letters.length; start++) {
            int end = start;
            for (int covered = 0; covered < FEATURE_LETTERS && end < letters.length; end++) {
                covered += weight(letters[end]);
            }
            if (features.add(HASH.hashCharsToLong(new String(letters, start, end - start)))) {
                length += weight(letters[start]);
            }
        }
        if (length < FEATURE_LETTERS) {
            return Optional.empty();
        }
        byte[] simHash = SIM_HASH.createHasher().compute(ElementHashProvider.ofCollection(features, Long::longValue));
        boolean isCommercial =
                !link.isEmpty() || PRICE_OR_CONTACT.matcher(folded).find();
        return Optional.of(
                new Fingerprint(simHash, length, isCommercial, link.isEmpty() ? 0 : HASH.hashCharsToLong(link)));
    }

    private static int[] lettersIn(String text) {
        return text.codePoints().filter(LETTERS::contains).limit(LETTERS_MAX).toArray();
    }

    private static int weight(int letter) {
        return Character.isIdeographic(letter) ? LETTERS_PER_IDEOGRAPH : 1;
    }

    /** Returns the length of the text in letters, of which an ideograph counts as three and a repetition as none. */
    public int letters() {
        return letters;
    }

    /** Returns whether the text has a link, a price, a phone number or a messenger's id. */
    public boolean isCommercial() {
        return isCommercial;
    }

    /** Returns whether both texts have a link, and their first links are the same. */
    public boolean sharesLinkWith(Fingerprint other) {
        return linkHash != 0 && linkHash == other.linkHash;
    }

    /** Returns whether two texts share about half of their features, or more. */
    public boolean isNear(Fingerprint other) {
        int distance = 0;
        for (int i = 0; i < bits.length; i++) {
            distance += Long.bitCount(bits[i] ^ other.bits[i]);
        }
        return distance <= DISTANCE_MAX;
    }
}
