package dev.likewise.node.feature.comments;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.Comment.HoldReason;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.text.Fingerprint;
import dev.likewise.node.text.UnicodeText;

/** Validates the text of comments, reports and hidden words. */
public final class CommentText {

    /** The maximum size of a report's reason, in bytes of UTF-8. */
    public static final int REASON_BYTES_MAX = 200;

    private CommentText() {}

    /**
     * Returns the text if it is safe to store. Error messages never quote it.
     *
     * @throws ServiceException 400 if it is too long, is not valid Unicode, or contains a control character other than
     *     a line break or a tab
     */
    public static String plainText(String field, String text, int bytesMax) {
        int bytes = Ids.utf8(text).length;
        if (bytes > bytesMax) {
            throw ServiceException.field(
                    field, field + ": " + bytes + " bytes of UTF-8 (expected: at most " + bytesMax + ")");
        }
        if (!UnicodeText.isPlain(text)) {
            throw ServiceException.field(
                    field, field + ": contains a control character or is not valid Unicode (expected: plain text)");
        }
        return text;
    }

    /**
     * Returns the text if it is valid for a comment.
     *
     * @throws ServiceException 400 as for {@link #plainText}, or if the text has no visible character
     */
    public static String commentText(String field, String text) {
        if (UnicodeText.isBlank(plainText(field, text, Comment.TEXT_BYTES_MAX))) {
            throw ServiceException.field(field, field + ": empty (expected: at least one visible character)");
        }
        return text;
    }

    /** Returns a new comment with its {@link Comment#textKey}. Must not run on an event loop. */
    public static Comment comment(CommentStatus status, String author, String text, String replyTo) {
        return new Comment(status, author, text, replyTo, 0, false, HoldReason.NONE, Fingerprint.keyOf(text));
    }
}
