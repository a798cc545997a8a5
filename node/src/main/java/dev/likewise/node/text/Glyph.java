package dev.likewise.node.text;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.lang.UCharacterCategory;
import com.ibm.icu.lang.UProperty;
import com.ibm.icu.lang.UScript;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.SpoofChecker;
import com.ibm.icu.text.Transliterator;
import com.ibm.icu.util.ULocale;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * One character as a reader perceives it, without the differences that never change a word: case, width, style and
 * decorative marks. Marks that distinguish words stay, such as Thai tones, Japanese voicing and Indic vowel signs.
 *
 * @param key the character after NFKC and case folding (UAX #44, NFKC_Casefold)
 * @param unaccented the plain vowel if the key is a vowel with an accent; otherwise the key
 * @param script a code of {@link UScript}
 * @param lookAlikes the letters a to z with which this glyph can be confused, one bit each
 * @param capitalI whether this was the letter I, which in Turkish is the capital of the dotless i
 */
record Glyph(String key, String unaccented, Kind kind, int script, int lookAlikes, boolean capitalI) {
    enum Kind {
        LETTER,
        DIGIT,
        /** Includes emoji. */
        SYMBOL,
        PUNCTUATION,
        SPACE
    }

    private static final Normalizer2 FOLD = Normalizer2.getNFKCCasefoldInstance();
    private static final Normalizer2 NFD = Normalizer2.getNFDInstance();
    private static final String DOTLESS_I = "\u0131";

    /** The digits and signs that people type for letters, as in "5p4m". Unicode has no data about this. */
    private static final Map<String, String> LEET = Map.of(
            "0", "o", "1", "il", "3", "e", "4", "a", "5", "s", "7", "t", "@", "a", "$", "s", "!", "il", "|", "il");

    /** Loaded with the first letter outside ASCII. */
    private static final class Confusables {
        static final SpoofChecker CHECKER = new SpoofChecker.Builder().build();
    }

    /** Loaded with the first Latin letter outside ASCII. */
    private static final class Latin {
        static final Transliterator TO_ASCII = Transliterator.getInstance("Latin-ASCII");
    }

    /**
     * Folds an extended grapheme cluster (UAX #29). A ligature or a sequence of emoji yields several glyphs, and an
     * invisible cluster none.
     */
    static List<Glyph> of(String cluster) {
        String folded = FOLD.normalize(cluster);
        if (folded.isEmpty()) {
            return List.of();
        }
        if (UCharacter.hasBinaryProperty(cluster, UProperty.RGI_EMOJI_TAG_SEQUENCE)) {
            // Only invisible tags distinguish the flags of England, Scotland and Wales.
            return List.of(withKey(cluster, false));
        }
        List<Glyph> glyphs = new ArrayList<>();
        int start = 0;
        while (start < folded.length()) {
            int base = folded.codePointAt(start);
            int end = folded.offsetByCodePoints(start, 1);
            while (end < folded.length() && isMark(folded.codePointAt(end))) {
                end = folded.offsetByCodePoints(end, 1);
            }
            // A skin tone does not change the meaning of an emoji.
            if (start == 0 || !UCharacter.hasBinaryProperty(base, UProperty.EMOJI_MODIFIER)) {
                glyphs.add(withKey(withoutDecoration(folded.substring(start, end)), cluster.equals("I")));
            }
            start = end;
        }
        return glyphs;
    }

    /** @param letter a base character, followed by the marks that did not compose with it */
    private static String withoutDecoration(String letter) {
        int base = letter.codePointAt(0);
        int script = UScript.getScript(base);
        return switch (script) {
            // These scripts are commonly written both with and without their accents or vowel marks.
            case UScript.GREEK, UScript.ARABIC, UScript.HEBREW -> first(NFD.normalize(letter));
            case UScript.LATIN -> {
                // UTS #39 recommends the letters of modern alphabets. Small capitals and stacked marks are disguises.
                boolean ordinary = letter.length() == 1 && (base < 0x80 || SpoofChecker.RECOMMENDED.contains(base));
                yield ordinary ? letter : toAscii(first(letter));
            }
            default -> filter(letter, c -> c == base || UScript.getScript(c) == script);
        };
    }

    private static Glyph withKey(String key, boolean capitalI) {
        int base = key.codePointAt(0);
        int script = UScript.getScript(base);
        Kind kind = kindOf(base);
        String unaccented = key;
        String resembled = LEET.getOrDefault(key, "");
        if (kind == Kind.LETTER && base < 0x80) {
            resembled = key;
        } else if (kind == Kind.LETTER && script == UScript.LATIN) {
            String plain = toAscii(key);
            unaccented = isVowel(plain) ? plain : key;
        } else if (kind == Kind.LETTER && UScript.isCased(script)) {
            String plain = first(NFD.normalize(key));
            unaccented = isVowel(confusableWith(plain)) ? plain : key;
            // Case matters to the eye: the Greek capital eta looks like H, and the small one like n.
            resembled = confusableWith(key) + confusableWith(UCharacter.toUpperCase(ULocale.ROOT, key));
        }
        int lookAlikes = resembled.chars().map(c -> 1 << (c - 'a')).reduce(0, (a, b) -> a | b);
        return new Glyph(key, unaccented, kind, script, lookAlikes, capitalI);
    }

    private static Kind kindOf(int c) {
        if (UCharacter.isUWhiteSpace(c)) {
            return Kind.SPACE;
        }
        if (UCharacter.isLetter(c)) {
            return Kind.LETTER;
        }
        return switch (UCharacter.getType(c)) {
            case UCharacterCategory.DECIMAL_DIGIT_NUMBER -> Kind.DIGIT;
            case UCharacterCategory.OTHER_SYMBOL,
                    UCharacterCategory.CURRENCY_SYMBOL,
                    UCharacterCategory.MATH_SYMBOL,
                    UCharacterCategory.UNASSIGNED -> Kind.SYMBOL;
            default -> Kind.PUNCTUATION;
        };
    }

    /** The ASCII letter that UTS #39 lists as confusable with a letter, in lower case; empty if there is none. */
    private static String confusableWith(String letter) {
        String skeleton = UCharacter.foldCase(Confusables.CHECKER.getSkeleton(letter), true);
        return isAsciiLetter(skeleton) ? skeleton : "";
    }

    /** The Latin letter without its accent, stroke or style; unchanged if that is not one ASCII letter. */
    private static String toAscii(String letter) {
        if (isAsciiLetter(letter)) {
            return letter;
        }
        String plain = UCharacter.foldCase(Latin.TO_ASCII.transliterate(letter), true);
        if (!isAsciiLetter(plain)) {
            plain = confusableWith(letter);
        }
        return plain.isEmpty() ? letter : plain;
    }

    private static boolean isAsciiLetter(String text) {
        return text.length() == 1 && text.charAt(0) >= 'a' && text.charAt(0) <= 'z';
    }

    private static boolean isVowel(String letter) {
        return isAsciiLetter(letter) && "aeiouy".contains(letter);
    }

    private static boolean isMark(int c) {
        int type = UCharacter.getType(c);
        return type == UCharacterCategory.NON_SPACING_MARK
                || type == UCharacterCategory.COMBINING_SPACING_MARK
                || type == UCharacterCategory.ENCLOSING_MARK;
    }

    private static String first(String text) {
        return Character.toString(text.codePointAt(0));
    }

    private static String filter(String text, IntPredicate keep) {
        StringBuilder kept = new StringBuilder(text.length());
        text.codePoints().filter(keep).forEach(kept::appendCodePoint);
        return kept.toString();
    }

    /** Whether this is a letter or a digit. */
    boolean isInWord() {
        return kind == Kind.LETTER || kind == Kind.DIGIT;
    }

    boolean isApostrophe() {
        return key.equals("'") || key.equals("\u2019");
    }

    /** This glyph as nothing but itself. */
    Glyph withoutLookAlikes() {
        return new Glyph(key, unaccented, kind, script, 0, capitalI);
    }

    /**
     * Whether this glyph of a text can be read as a glyph of a phrase. Two letters of one script are never look-alikes,
     * because readers of that script tell them apart.
     *
     * @param accentsOptional whether a vowel with an accent equals the plain vowel; two different accents never match
     */
    boolean readsAs(Glyph wanted, boolean accentsOptional) {
        return key.equals(wanted.key)
                || (wanted.kind == Kind.LETTER && script != wanted.script && (lookAlikes & wanted.lookAlikes) != 0)
                || (accentsOptional && (unaccented.equals(wanted.key) || key.equals(wanted.unaccented)))
                || (capitalI && wanted.key.equals(DOTLESS_I));
    }
}
