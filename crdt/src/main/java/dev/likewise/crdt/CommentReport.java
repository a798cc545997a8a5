package dev.likewise.crdt;

import java.util.Optional;

/**
 * One user's report of a comment. The reported text is stored once for all reporters, as a {@link ReportedText}.
 *
 * @param reason plain text; empty if the user gave none
 * @param editedMillis the comment's {@link Comment#editedMillis} when it was reported
 */
public record CommentReport(String reason, long editedMillis) {
    /** Decodes a report from a register body. Returns empty if there is none, as in an absent register. */
    public static Optional<CommentReport> in(Body body) {
        try {
            Canonical.Input in = new Canonical.Input(body.bytes());
            return Optional.of(new CommentReport(in.text(), in.varint()));
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    /** Encodes this report; the inverse of {@link #in}. */
    public Body body() {
        Canonical.Output out = new Canonical.Output();
        out.text(reason);
        out.varint(editedMillis);
        return Body.of(Body.UNRANKED, out.toBytes());
    }

    /** Omits the reason, because this string may be logged. */
    @Override
    public String toString() {
        return "a report";
    }
}
