package dev.likewise.node.text;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.lang.UCharacterCategory;
import com.ibm.icu.lang.UProperty;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.UnicodeSet;

/**
 * String checks that are cheap enough for an event loop. The first call loads ICU's character properties, which a node
 * does at startup when it prepares the reaction names. Thread-safe.
 */
public final class UnicodeText {
    private static final Normalizer2 NFC = Normalizer2.getNFCInstance();

    /**
     * What shows nothing without another character: spaces, format characters other than the visible Arabic signs,
     * marks, and the symbols that Unicode defines as empty but gives no property for that. Those are the blank Braille
     * pattern, the half fill space, the object replacement character, two blank hieroglyphs and the null notehead.
     */
    private static final UnicodeSet BLANK = new UnicodeSet(
                    "[[:White_Space:][:Default_Ignorable_Code_Point:][:Noncharacter_Code_Point:][:Mark:]"
                            + "[[:Format:]-[:Prepended_Concatenation_Mark:]]"
                            + "\\u2800\\u303F\\uFFFC\\U00013441\\U00013442\\U0001D159]")
            .freeze();

    private UnicodeText() {}

    /** Returns whether a string is valid Unicode and has no control characters other than line breaks and tabs. */
    public static boolean isPlain(String text) {
        return text.codePoints().allMatch(c -> switch (UCharacter.getType(c)) {
            case UCharacterCategory.SURROGATE -> false;
            case UCharacterCategory.CONTROL -> c == '\n' || c == '\r' || c == '\t';
            default -> true;
        });
    }

    /** Returns whether a string has no visible character. */
    public static boolean isBlank(String text) {
        return BLANK.containsAll(text);
    }

    /**
     * The form in which names are compared: NFC without variation selectors, because keyboards differ in whether they
     * compose accents and in whether they ask for the colored form of an emoji.
     *
     * @param name must be short, because normalization is quadratic in the length of a run of combining marks
     */
    public static String canonical(String name) {
        StringBuilder kept = new StringBuilder(name.length());
        name.codePoints()
                .filter(c -> !UCharacter.hasBinaryProperty(c, UProperty.VARIATION_SELECTOR))
                .forEach(kept::appendCodePoint);
        return NFC.normalize(kept);
    }
}
