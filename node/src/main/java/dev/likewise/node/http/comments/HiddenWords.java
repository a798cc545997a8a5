package dev.likewise.node.http.comments;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Ids;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import java.lang.Character.UnicodeScript;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds an author's hidden words in a text, also when they are disguised. Immutable.
 *
 * <p>Words and text are folded in the same way, and cut into tokens. A phrase matches a run of whole tokens, so "ass"
 * does not hide "class". A disguise can be read in more than one way, so the text is tried in a few readings.
 *
 * <p>ICU's spoof checker knows more look-alike letters. It would add 14 MB, and knows nothing of the other disguises.
 */
public final class HiddenWords {
    private static final String WORDS = "words";
    private static final int WORDS_MAX = 200;

    /** Hides nothing. */
    static final HiddenWords NONE = new HiddenWords(List.of());

    // Each character of FOREIGN looks like the one at the same place in LATIN. Case matters: Η is H, but η is n.
    private static final String FOREIGN =
            "АВЕКМНОРСТУХЅІЈΑΒΕΖΗΙΚΜΝΟΡΤΥΧавекмнорстухѕіјԁԛԝαβεηικνορτυχıłøđᴀʙᴄᴅᴇꜰɢʜɪᴊᴋʟᴍɴᴏᴘʀꜱᴛᴜᴠᴡʏᴢ";
    private static final String LATIN =
            "abekmhopctyxsijabezhikmnoptyxabekmhopctyxsijdqwabenikvoptuxilodabcdefghijklmnoprstuvwyz";
    /** Letters that show nothing, and two ligatures that would become 18 and 8 letters. */
    private static final Pattern DROPPED = Pattern.compile("[\\u115F\\u1160\\u3164\\uFFA0\\uFDFA\\uFDFB]");

    private static final String SIGNS = "03457@$";
    private static final String LETTERS = "oeastas";

    /** These scripts put no spaces between words, so each character is a token. */
    private static final Set<UnicodeScript> UNSPACED = Set.of(
            UnicodeScript.HAN,
            UnicodeScript.HIRAGANA,
            UnicodeScript.KATAKANA,
            UnicodeScript.THAI,
            UnicodeScript.LAO,
            UnicodeScript.KHMER,
            UnicodeScript.MYANMAR);

    /** A letter is stretched if it stands this many times in a row. Twice is spelling: "good" is not "god". */
    private static final int STRETCHED = 3;

    private final Node root = new Node();

    /** A trie of tokens, by their letters. So the time for a text does not grow with the number of phrases. */
    private static final class Node {
        private final Map<String, Node> next = new HashMap<>();

        /** The last tokens of the phrases that end here. */
        private final List<Token> ends = new ArrayList<>();
    }

    HiddenWords(List<String> words) {
        for (String word : words) {
            Node node = root;
            List<Token> tokens = tokens(split(fold(word), false));
            for (Token token : tokens) {
                node = node.next.computeIfAbsent(token.letters(), first -> new Node());
            }
            if (!tokens.isEmpty()) {
                node.ends.add(tokens.get(tokens.size() - 1));
            }
        }
    }

    /** @throws ProblemException 400 unless the JSON has a list of words that can be hidden */
    public static List<String> inRequest(byte[] json) {
        JsonFields body = JsonFields.read(json);
        body.requireOnly(Set.of(WORDS));
        body.require(WORDS);
        // A word has the limits of an id: 128 bytes, and no line break.
        List<String> words = body.ids(WORDS, WORDS_MAX);
        if (!words.stream().allMatch(HiddenWords::isWord)) {
            throw ProblemException.field(
                    WORDS,
                    "words: one has only spaces or punctuation (expected: a letter, a digit or an emoji in each)");
        }
        CommentsApi.plainText(WORDS, String.join("", words), Comment.TEXT_BYTES_MAX);
        return words;
    }

    /** An author's words as the body of their register. */
    public static Body toBody(List<String> words) {
        return Body.of(Body.UNRANKED, Ids.utf8(String.join("\n", words)));
    }

    /** The reverse of {@link #toBody}. */
    public static List<String> in(Body body) {
        return new String(body.bytes(), StandardCharsets.UTF_8).lines().toList();
    }

    /** Whether a word has anything that a text could match. */
    static boolean isWord(String word) {
        return !split(fold(word), false).isEmpty();
    }

    /** Whether a text has one of the words. */
    boolean areIn(String text) {
        if (root.next.isEmpty()) {
            return false;
        }
        String folded = fold(text);
        for (String reading : Set.copyOf(List.of(folded, asLetters(folded, 'i'), asLetters(folded, 'l')))) {
            List<String> cut = split(reading, false);
            if (matches(cut) || matches(joinSingleLetters(cut)) || matches(split(reading, true))) {
                return true;
            }
        }
        return false;
    }

    private boolean matches(List<String> words) {
        List<Token> tokens = tokens(words);
        for (int first = 0; first < tokens.size(); first++) {
            Node node = root;
            for (int at = first; at < tokens.size() && node != null; at++) {
                node = node.next.get(tokens.get(at).letters());
                if (node != null && !node.ends.isEmpty() && node.ends.stream().anyMatch(tokens.get(at)::means)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Removes what does not change a word for a reader: case, accents, styles of letters, invisible characters. */
    private static String fold(String text) {
        StringBuilder folded = new StringBuilder(text.length());
        Normalizer.normalize(DROPPED.matcher(text).replaceAll(""), Normalizer.Form.NFKD)
                .codePoints()
                .forEach(c -> {
                    int type = Character.getType(c);
                    if (type != Character.NON_SPACING_MARK
                            && type != Character.ENCLOSING_MARK
                            && type != Character.FORMAT) {
                        int foreign = FOREIGN.indexOf(c);
                        folded.appendCodePoint(foreign < 0 ? c : LATIN.charAt(foreign));
                    }
                });
        return folded.toString().toLowerCase(Locale.ROOT).replace("ß", "ss").replace('ς', 'σ');
    }

    /** Reads digits and signs as letters, in the words that have a letter. So "5p4m" is a word, and "455" a number. */
    private static String asLetters(String text, char one) {
        StringBuilder read = new StringBuilder(text.length());
        for (String word : text.split("(?<=\\s)")) {
            boolean lettered = word.codePoints().anyMatch(Character::isLetter);
            for (int i = 0; i < word.length(); i++) {
                char c = word.charAt(i);
                boolean inside = i + 1 < word.length() && Character.isLetter(word.charAt(i + 1));
                int sign = SIGNS.indexOf(c);
                boolean isOne = c == '1' || (inside && (c == '!' || c == '|'));
                read.append(!lettered ? c : isOne ? one : sign < 0 ? c : LETTERS.charAt(sign));
            }
        }
        return read.toString();
    }

    /** @param overPunctuation whether only white space ends a word, as in "sp-am" */
    private static List<String> split(String text, boolean overPunctuation) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        (text + ' ').codePoints().forEach(c -> {
            boolean alone = c > Byte.MAX_VALUE
                    && (Character.getType(c) == Character.OTHER_SYMBOL || UNSPACED.contains(UnicodeScript.of(c)));
            if (!alone && (Character.isLetterOrDigit(c) || Character.getType(c) == Character.COMBINING_SPACING_MARK)) {
                word.appendCodePoint(c);
            } else if (!overPunctuation || Character.isWhitespace(c)) {
                if (!word.isEmpty()) {
                    words.add(word.toString());
                }
                word.setLength(0);
                if (alone) {
                    words.add(Character.toString(c));
                }
            }
        });
        return words;
    }

    /** Reads "s p a m" as one word. */
    private static List<String> joinSingleLetters(List<String> words) {
        List<String> joined = new ArrayList<>();
        StringBuilder letters = new StringBuilder();
        for (String word : words) {
            if (word.length() == 1) {
                letters.append(word);
            } else {
                joined.addAll(letters.isEmpty() ? List.of(word) : List.of(letters.toString(), word));
                letters.setLength(0);
            }
        }
        joined.add(letters.toString());
        return joined;
    }

    private static List<Token> tokens(List<String> words) {
        return words.stream().map(Token::of).toList();
    }

    /**
     * A word as runs of equal letters.
     *
     * @param letters one letter of each run
     * @param runs the length of each run
     */
    private record Token(String letters, List<Integer> runs) {
        static Token of(String word) {
            StringBuilder letters = new StringBuilder();
            List<Integer> runs = new ArrayList<>();
            for (int i = 0; i < word.length(); i++) {
                if (i > 0 && word.charAt(i) == word.charAt(i - 1) && !Character.isDigit(word.charAt(i))) {
                    runs.set(runs.size() - 1, runs.get(runs.size() - 1) + 1);
                } else {
                    letters.append(word.charAt(i));
                    runs.add(1);
                }
            }
            return new Token(letters.toString(), runs);
        }

        /** Whether this token of a text is a hidden one with the same letters, perhaps stretched. */
        boolean means(Token hidden) {
            for (int i = 0; i < runs.size(); i++) {
                if (runs.get(i) < STRETCHED && !runs.get(i).equals(hidden.runs.get(i))) {
                    return false;
                }
            }
            return true;
        }
    }
}
