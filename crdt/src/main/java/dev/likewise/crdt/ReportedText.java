package dev.likewise.crdt;

import java.util.Optional;

/**
 * A copy of a comment's text, made when it was reported, so that no edit or deletion can hide it from the moderators.
 * The copy keeps the comment in the moderation queue, and only a moderator's verdict or an erasure removes it.
 *
 * @param author the comment's author, whose erasure covers the copy
 * @param text at most {@link Comment#TEXT_BYTES_MAX} bytes of UTF-8
 */
public record ReportedText(String author, String text) {
    /** Decodes the copy from a register body. Returns empty if there is none, as in an absent register. */
    public static Optional<ReportedText> in(Body body) {
        try {
            Canonical.Input in = new Canonical.Input(body.bytes());
            return Optional.of(new ReportedText(in.text(), in.text()));
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    /** Returns the key of this copy, which all reports of the same version share in every region. */
    public RegisterKey key(String post, String comment) {
        return new RegisterKey(Subject.reportedTexts(post, comment), Comment.versionOf(text));
    }

    /** Encodes this copy; the inverse of {@link #in}. */
    public Body body() {
        Canonical.Output out = new Canonical.Output();
        out.text(author);
        out.text(text);
        return Body.of(Body.UNRANKED, out.toBytes());
    }

    /** Omits the author and the text, because this string may be logged. */
    @Override
    public String toString() {
        return "a reported text";
    }
}
