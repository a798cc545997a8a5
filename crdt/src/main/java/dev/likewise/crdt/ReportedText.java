package dev.likewise.crdt;

import java.util.Optional;

/**
 * A copy of a comment's text, made when it was reported, so that a later edit cannot hide it from the moderators. The
 * copy is removed when the comment is judged, deleted or erased.
 *
 * @param author the comment's author, whose erasure covers the copy
 * @param text at most {@link Comment#TEXT_BYTES_MAX} bytes of UTF-8
 */
public record ReportedText(String author, String text) {
    /** The copy in the body of a register; empty if the body holds none, as in an absent register. */
    public static Optional<ReportedText> in(Body body) {
        try {
            Canonical.Input in = new Canonical.Input(body.bytes());
            return Optional.of(new ReportedText(in.text(), in.text()));
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    /** The key of this copy. All reports of one version share it, in every region. */
    public RegisterKey key(String comment) {
        return new RegisterKey(Subject.reportedTexts(comment), Comment.versionOf(text));
    }

    /** The reverse of {@link #in}. */
    public Body body() {
        Canonical.Output out = new Canonical.Output();
        out.text(author);
        out.text(text);
        return Body.of(Body.UNRANKED, out.toBytes());
    }

    /** Leaves out the author and the text, because this may reach a log. */
    @Override
    public String toString() {
        return "a reported text";
    }
}
