package dev.likewise.node.feature.comments;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.text.Phrases;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Parses and encodes an author's list of hidden words. {@link Phrases} searches a comment for them. */
public final class HiddenWords {
    private static final String WORDS = "words";
    private static final int WORDS_MAX = 200;

    private record WordsBody(@JsonProperty(required = true) List<String> words) {}

    private HiddenWords() {}

    /**
     * Parses and validates a request body. Must not run on an event loop; see {@link Phrases}.
     *
     * @throws ServiceException 400 unless the body is a valid list of words
     */
    public static List<String> parse(byte[] json) {
        List<String> words = JsonBody.read(json, WordsBody.class).words();
        // A word has the same limits as an id: 128 bytes and no line breaks.
        JsonBody.checkedIds(WORDS, words, WORDS_MAX);
        CommentText.plainText(WORDS, String.join("", words), Comment.TEXT_BYTES_MAX);
        if (!words.stream().allMatch(Phrases::isSearchable)) {
            throw ServiceException.field(
                    WORDS,
                    "words: an entry has only spaces or punctuation (expected: a letter, a digit, a symbol or an emoji in each)");
        }
        return words;
    }

    /** Encodes the words as the body of their register. */
    public static Body toBody(List<String> words) {
        return Body.of(Body.UNRANKED, Ids.utf8(String.join("\n", words)));
    }

    /** Decodes the result of {@link #toBody}. */
    public static List<String> fromBody(Body body) {
        return new String(body.bytes(), StandardCharsets.UTF_8).lines().toList();
    }
}
