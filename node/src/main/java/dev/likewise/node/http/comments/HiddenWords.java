package dev.likewise.node.http.comments;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Ids;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.text.Phrases;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/** An author's list of hidden words, in requests and in its register. {@link Phrases} finds the words in a text. */
public final class HiddenWords {
    private static final String WORDS = "words";
    private static final int WORDS_MAX = 200;

    private HiddenWords() {}

    /**
     * Reads and checks a list. Must not run on an event loop, see {@link Phrases}.
     *
     * @throws ProblemException 400 unless the JSON has a list of words that can be hidden
     */
    public static List<String> inRequest(byte[] json) {
        JsonFields body = JsonFields.read(json);
        body.requireOnly(Set.of(WORDS));
        body.require(WORDS);
        // A word has the limits of an id: 128 bytes, and no line break.
        List<String> words = body.ids(WORDS, WORDS_MAX);
        CommentsApi.plainText(WORDS, String.join("", words), Comment.TEXT_BYTES_MAX);
        if (!words.stream().allMatch(Phrases::isSearchable)) {
            throw ProblemException.field(
                    WORDS,
                    "words: one has only spaces or punctuation (expected: a letter, a digit, a symbol or an emoji in each)");
        }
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
}
