package dev.likewise.crdt;

import java.util.Optional;

/**
 * One user's report of a comment. The text that was reported is stored once for all users, as a {@link ReportedText}.
 *
 * @param reason plain text; empty if the user gave none
 * @param editedMillis the comment's {@link Comment#editedMillis} when it was reported
 */
public record Report(String reason, long editedMillis) {
    /** The report in the body of a register; empty if the body holds none, as in an absent register. */
    public static Optional<Report> in(Body body) {
        try {
            Canonical.Input in = new Canonical.Input(body.bytes());
            return Optional.of(new Report(in.text(), in.unsigned()));
        } catch (IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    /** The reverse of {@link #in}. */
    public Body body() {
        Canonical.Output out = new Canonical.Output();
        out.text(reason);
        out.unsigned(editedMillis);
        return Body.of(Body.UNRANKED, out.toBytes());
    }

    /** Leaves out the reason, because this may reach a log. */
    @Override
    public String toString() {
        return "a report";
    }
}
