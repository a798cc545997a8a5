package dev.likewise.node.text;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.lang.UProperty;
import com.ibm.icu.text.BreakIterator;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.SpoofChecker;
import com.ibm.icu.text.UnicodeSet;
import com.ibm.icu.text.UnicodeSetSpanner;
import com.ibm.icu.util.ULocale;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds words and phrases in a string, regardless of case, width and style (UAX #44, NFKC_Casefold). A phrase must
 * begin and end at word boundaries (UAX #29), so "ass" is not found in "class". Immutable.
 *
 * <p>Look-alike letters are compared by their skeletons (UTS #39), but only where a word mixes scripts, because many
 * ordinary words share a skeleton, such as "modem" and "modern".
 *
 * <p>The first calls load ICU's rules and dictionaries, and a long input takes milliseconds, so no method may be called
 * on an event loop.
 */
public final class Phrases {
    private static final Normalizer2 FOLD = Normalizer2.getNFKCCasefoldInstance();
    private static final SpoofChecker SINGLE_SCRIPT = new SpoofChecker.Builder()
            .setRestrictionLevel(SpoofChecker.RestrictionLevel.SINGLE_SCRIPT_RESTRICTIVE)
            .setChecks(SpoofChecker.RESTRICTION_LEVEL)
            .build();

    /** Excludes the joiners, selectors and tags that hold an emoji together. */
    private static final UnicodeSetSpanner INVISIBLE =
            spanner("[[:Default_Ignorable_Code_Point:]-[:Emoji_Component:]]");

    /** What survives folding without changing a word: uncomposed marks, vowel points, skin tones and the tatweel. */
    private static final UnicodeSetSpanner DECORATION =
            spanner("[[:Inherited:][[:Hebrew:]&[:Mark:]][:Emoji_Modifier:]\\u0640]");

    private static final UnicodeSet SEARCHABLE = new UnicodeSet("[[:L:][:N:][:S:][:Unassigned:]]").freeze();
    private static final Pattern SPACES = Pattern.compile("(?U)\\s+");

    /** UAX #29 alone would treat "eggs.spam", "_spam_" and "l'idiot" as one word each. */
    private static final Pattern AROUND_PUNCTUATION = Pattern.compile("(?=\\p{P})|(?<=\\p{P})");

    /** A longer word is truncated, because normalization is quadratic in the length of a run of combining marks. */
    private static final int WORD_CHARS_MAX = 256;

    private static final int STRING_OVERHEAD_BYTES = 64;

    private final List<String> folded;
    private final List<String> skeletons;

    /** @param phrases those that are not {@linkplain #isSearchable searchable} are ignored */
    public Phrases(List<String> phrases) {
        folded = phrases.stream()
                .map(Phrases::foldPhrase)
                .filter(SEARCHABLE::containsSome)
                .toList();
        skeletons = folded.stream().map(SINGLE_SCRIPT::getSkeleton).toList();
    }

    /** Whether a phrase has a visible letter, digit or symbol. */
    public static boolean isSearchable(String phrase) {
        return !UnicodeText.isBlank(phrase) && SEARCHABLE.containsSome(foldPhrase(phrase));
    }

    /** An upper estimate of the heap that this object retains, in bytes. */
    public int heapBytes() {
        return Stream.concat(folded.stream(), skeletons.stream())
                .mapToInt(phrase -> STRING_OVERHEAD_BYTES + Character.BYTES * phrase.length())
                .sum();
    }

    /** Returns whether a string contains any of the phrases. */
    public boolean occurIn(String text) {
        List<String> words = foldedWords(text);
        return search(folded, words, UnaryOperator.identity(), word -> true)
                || (words.stream().anyMatch(SINGLE_SCRIPT::failsChecks)
                        && search(skeletons, words, SINGLE_SCRIPT::getSkeleton, SINGLE_SCRIPT::failsChecks));
    }

    /**
     * Compares characters instead of words, because ICU's dictionaries may divide a phrase differently in a sentence.
     *
     * @param form converts a word to the form that the phrases have
     * @param required must hold for at least one word of a match
     */
    private static boolean search(
            List<String> phrases, List<String> words, UnaryOperator<String> form, Predicate<String> required) {
        StringBuilder joined = new StringBuilder();
        BitSet boundaries = new BitSet();
        BitSet requiredWords = new BitSet();
        for (String word : words) {
            boundaries.set(joined.length());
            requiredWords.set(joined.length(), required.test(word));
            joined.append(form.apply(word));
        }
        boundaries.set(joined.length());
        String text = joined.toString();
        for (String phrase : phrases) {
            for (int start = text.indexOf(phrase);
                    start >= 0;
                    start = text.indexOf(phrase, boundaries.nextSetBit(start + 1))) {
                int end = start + phrase.length();
                if (boundaries.get(start)
                        && boundaries.get(end)
                        && !requiredWords.get(start, end).isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static String foldPhrase(String phrase) {
        return String.join("", foldedWords(phrase)).strip();
    }

    /** Includes spaces and punctuation. Splits first, because the Thai dictionary does not know folded words. */
    private static List<String> foldedWords(String original) {
        String text = SPACES.matcher(INVISIBLE.deleteFrom(original)).replaceAll(" ");
        BreakIterator breaks = BreakIterator.getWordInstance(ULocale.ROOT);
        breaks.setText(text);
        List<String> words = new ArrayList<>();
        for (int start = 0; start < text.length(); start = breaks.current()) {
            for (String word : AROUND_PUNCTUATION.split(text.substring(start, breaks.next()))) {
                words.add(foldWord(word.substring(0, Math.min(word.length(), WORD_CHARS_MAX))));
            }
        }
        return words;
    }

    private static String foldWord(String word) {
        // Only invisible tags distinguish the flags of England, Scotland and Wales.
        if (UCharacter.hasBinaryProperty(word, UProperty.RGI_EMOJI_TAG_SEQUENCE)) {
            return word;
        }
        // Keyboards differ in which apostrophe they type.
        return DECORATION.deleteFrom(FOLD.normalize(word)).replace('\u2019', '\'');
    }

    private static UnicodeSetSpanner spanner(String pattern) {
        return new UnicodeSetSpanner(new UnicodeSet(pattern).freeze());
    }
}
