package dev.likewise.node.text;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import com.dynatrace.hash4j.similarity.ElementHashProvider;
import com.dynatrace.hash4j.similarity.SimilarityHashPolicy;
import com.dynatrace.hash4j.similarity.SimilarityHashing;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.SpoofChecker;
import com.ibm.icu.text.UnicodeSet;
import com.ibm.icu.text.UnicodeSetSpanner;
import dev.likewise.crdt.Ids;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The SimHash of a text (Charikar, "Similarity Estimation Techniques from Rounding Algorithms", STOC 2002), which tells
 * whether two texts are nearly the same without keeping either. Immutable.
 *
 * <p>Its features are overlapping runs of letters, because many scripts do not separate words. Case, style, accents,
 * look-alike letters, digits, punctuation, emoji and the paths of links make no difference, since these are what a
 * spammer varies. The first call loads ICU's data, which takes about 0.1 s; see {@link #warmUp}.
 */
public final class Fingerprint {
    private static final int BITS = 512;
    private static final int WORDS = BITS / Long.SIZE;

    /** A third of the bits differ if two texts share half of their features, and half of the bits if they share none. */
    private static final int DISTANCE_MAX = BITS / 3;

    private static final int FEATURE_LETTERS = 4;

    /** An ideograph says about as much as three letters, and a Hangul syllable decomposes into as many. */
    private static final int LETTERS_PER_IDEOGRAPH = 3;

    /** Only the beginning counts, without repetitions, because long texts in one language share most features. */
    private static final int LETTERS_MAX = 500;

    /** A text is normalized in pieces, because normalization is quadratic in the length of a run of combining marks. */
    private static final int PIECE_CHARS = 256;

    private static final SimilarityHashPolicy SIM_HASH = SimilarityHashing.fastSimHash(BITS);
    private static final Hasher64 HASH = Hashing.komihash5_0();
    private static final Normalizer2 FOLD = Normalizer2.getNFKCCasefoldInstance();
    private static final SpoofChecker LOOK_ALIKES = new SpoofChecker.Builder().build();
    private static final UnicodeSetSpanner OTHERS =
            new UnicodeSetSpanner(new UnicodeSet("[^[[:L:][:M:]-[:Inherited:]]]").freeze());

    /**
     * A host name in group 1, and what follows it. After a scheme, it may also be an address or be in any script.
     * Starting only at the beginning of a word keeps the search fast.
     */
    private static final Pattern LINK = Pattern.compile("(?<![a-z0-9-])(?:https?://)?(?:www\\.)?"
            + "((?:[a-z0-9-]++\\.){1,4}[a-z]{2,24}|(?<=://)(?:[\\p{L}\\p{N}-]{1,63}+\\.){1,4}[\\p{L}\\p{N}-]{1,63}+)"
            + "(?:[/?#][!-~]{1,2000})?");

    /** A phone number, or a messenger's id such as {@code vx8801}, but not a hashtag that ends with a year. */
    private static final Pattern CONTACT =
            Pattern.compile("\\p{Nd}{6}|\\p{Nd}(?:[ -]?\\p{Nd}){8}|[a-z_](?!20\\d\\d(?!\\d))\\d{3}");

    // Few texts contain these, and they are much faster to look for than the two patterns above.
    private static final Pattern DOTTED_NAME = Pattern.compile("\\.[a-z]{2}|://");
    private static final UnicodeSet DIGITS = new UnicodeSet("[:Nd:]").freeze();

    private static final UnicodeSet CURRENCIES = new UnicodeSet("[:Sc:]").freeze();

    /** A text with fewer letters besides its links is little more than these, whose digits then matter. */
    private static final int ADVERTISEMENT_LETTERS = 8;

    private final long[] bits = new long[WORDS];
    private final int letters;
    private final boolean isCommercial;
    private final long linkHash;
    private final Destinations destinations;
    private final String key;

    private Fingerprint(
            byte[] simHash, int letters, boolean isCommercial, long linkHash, Destinations destinations, String key) {
        ByteBuffer.wrap(simHash).asLongBuffer().get(bits);
        this.letters = letters;
        this.isCommercial = isCommercial;
        this.linkHash = linkHash;
        this.destinations = destinations;
        this.key = key;
    }

    /** Loads ICU's data and the hash functions, so that the first comment does not wait for them. */
    public static void warmUp() {
        keyOf("See https://example.com/page, or call 555 0100 123");
    }

    /**
     * Returns 32 hexadecimal digits that are equal for copies of a text. A moderator acts on all of them, so this is far
     * stricter than {@link #isNear}. Copies differ only in case and style. Those of an advertisement may also differ in
     * whatever is not a letter, provided that they have the same {@link Destinations}.
     */
    public static String keyOf(String text) {
        return of(text).map(print -> print.key).orElseGet(() -> Ids.hash(text));
    }

    /** Returns the fingerprint of a text, or empty if it has hardly any letters. */
    public static Optional<Fingerprint> of(String text) {
        String folded = inPieces(text, FOLD::normalize);
        List<MatchResult> links = DOTTED_NAME.matcher(folded).find()
                ? LINK.matcher(folded).results().toList()
                : List.of();
        String withoutPaths = links.isEmpty() ? folded : LINK.matcher(folded).replaceAll("$1");
        int[] letters = lettersOf(withoutPaths).codePoints().toArray();

        Set<Long> features = new HashSet<>();
        int length = 0;
        for (int start = 0; start < letters.length && length < LETTERS_MAX; start++) {
            int end = start;
            int covered = 0;
            while (covered < FEATURE_LETTERS && end < letters.length) {
                covered += weight(letters[end++]);
            }
            if (covered < FEATURE_LETTERS
                    || features.add(HASH.hashCharsToLong(new String(letters, start, end - start)))) {
                length += weight(letters[start]);
            }
        }
        if (features.isEmpty()) {
            return Optional.empty();
        }
        byte[] simHash = SIM_HASH.createHasher().compute(ElementHashProvider.ofCollection(features, Long::longValue));
        // A host name alone may be two words without a space, as in "thank.you".
        long linkHash = links.stream()
                .filter(link -> link.group().length() > link.group(1).length())
                .mapToLong(link -> HASH.hashCharsToLong(link.group()))
                .findFirst()
                .orElse(0);
        Destinations destinations = Destinations.of(folded, links);
        boolean hasPrice = CURRENCIES.containsSome(folded);
        boolean isCommercial = !links.isEmpty()
                || hasPrice
                || (DIGITS.containsSome(folded) && CONTACT.matcher(folded).find());
        boolean isAdvertisement = (!destinations.isEmpty() || hasPrice)
                && OTHERS.deleteFrom(LINK.matcher(folded).replaceAll(""))
                                .codePoints()
                                .map(Fingerprint::weight)
                                .sum()
                        >= ADVERTISEMENT_LETTERS;
        String key = isAdvertisement ? Ids.hash(lettersOf(folded) + "\0" + destinations) : Ids.hash(folded);
        return Optional.of(new Fingerprint(simHash, length, isCommercial, linkHash, destinations, key));
    }

    /** Only capitals resemble each other consistently: the Cyrillic Ve looks like B, but not like b in lowercase. */
    private static String lettersOf(String folded) {
        return inPieces(folded.toUpperCase(Locale.ROOT), Fingerprint::skeleton);
    }

    private static String inPieces(String text, UnaryOperator<String> normalizer) {
        StringBuilder result = new StringBuilder();
        for (int from = 0; from < text.length(); from += PIECE_CHARS) {
            result.append(normalizer.apply(text.substring(from, Math.min(text.length(), from + PIECE_CHARS))));
        }
        return result.toString();
    }

    /** Keeps only letters, and removes others first because the skeleton would turn digits into letters. */
    private static String skeleton(String text) {
        return OTHERS.deleteFrom(LOOK_ALIKES.getSkeleton(OTHERS.deleteFrom(text)));
    }

    private static int weight(int letter) {
        return letter > Byte.MAX_VALUE && Character.isIdeographic(letter) ? LETTERS_PER_IDEOGRAPH : 1;
    }

    /** Returns the length of the text in letters, of which an ideograph counts as three and a repetition as none. */
    public int letters() {
        return letters;
    }

    /** Returns whether the text has a link, a price, a phone number or a messenger's id. */
    public boolean isCommercial() {
        return isCommercial;
    }

    /** Returns whether both texts have a link with a scheme or a path, and the first of these are the same. */
    public boolean sharesLinkWith(Fingerprint other) {
        return linkHash != 0 && linkHash == other.linkHash;
    }

    /** Returns whether both texts send the reader to the same site, phone number or messenger's id. */
    public boolean sharesDestinationWith(Fingerprint other) {
        return destinations.overlap(other.destinations);
    }

    /** Returns whether both texts have the same {@link #keyOf key}. */
    public boolean isCopyOf(Fingerprint other) {
        return key.equals(other.key);
    }

    /** Returns whether two texts share about half of their features, or more. */
    public boolean isNear(Fingerprint other) {
        int distance = 0;
        for (int i = 0; i < WORDS; i++) {
            distance += Long.bitCount(bits[i] ^ other.bits[i]);
        }
        return distance <= DISTANCE_MAX;
    }

    /**
     * The first 192 bits of fingerprints in consecutive memory, which is many times as fast to search as objects are.
     * Callers confirm a match with the fingerprint itself. A slot that is being written may give either answer.
     */
    public static final class Table {
        /** Admits about 1 % of unrelated texts, and misses 0.1 % of those that are only just near. */
        private static final int PREFIX_DISTANCE_MAX = 80;

        private static final int PREFIX_WORDS = 3;

        private final long[] prefixes;
        private final long[] linkHashes;

        /** Creates a table with the given number of slots, of 32 bytes each. */
        public Table(int slots) {
            prefixes = new long[slots * PREFIX_WORDS];
            linkHashes = new long[slots];
        }

        /** Replaces the fingerprint in a slot. */
        public void set(int slot, Fingerprint print) {
            System.arraycopy(print.bits, 0, prefixes, slot * PREFIX_WORDS, PREFIX_WORDS);
            linkHashes[slot] = print.linkHash;
        }

        /** Returns the first slot, from the given one on, that may be near a fingerprint or shares its link, or -1. */
        public int find(Fingerprint print, int from) {
            long first = print.bits[0];
            long second = print.bits[1];
            long third = print.bits[2];
            long linkHash = print.linkHash;
            for (int slot = from; slot < linkHashes.length; slot++) {
                int distance = Long.bitCount(first ^ prefixes[slot * PREFIX_WORDS])
                        + Long.bitCount(second ^ prefixes[slot * PREFIX_WORDS + 1])
                        + Long.bitCount(third ^ prefixes[slot * PREFIX_WORDS + 2]);
                if (distance <= PREFIX_DISTANCE_MAX || (linkHash != 0 && linkHash == linkHashes[slot])) {
                    return slot;
                }
            }
            return -1;
        }
    }
}
