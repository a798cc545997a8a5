package dev.likewise.node.http.comments;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Ids;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.replication.wire.Chain;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The ids of comments: UUIDs of version 7, in lower case. Their text sorts by time, so the store keeps the comments of
 * a post in the order of time. Source: RFC 9562, sections 5.7 and 6.2 (method 3).
 */
public final class CommentIds {
    /** How far the time in an id may be ahead, because a client's clock is. */
    public static final long AHEAD_MAX_MILLIS = 60_000;

    /** The length of an id in binary. */
    static final int BYTES = 16;

    private static final Pattern FORM =
            Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}");
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int NANOS_A_MILLI = 1_000_000;

    private CommentIds() {}

    /**
     * The id in a request, in lower case.
     *
     * @throws ProblemException 400 if the text is no id
     */
    public static String check(String field, String text) {
        String id = text.toLowerCase(Locale.ROOT);
        if (!FORM.matcher(id).matches()) {
            throw ProblemException.field(
                    field,
                    field
                            + ": not the id of a comment (expected: a UUID of version 7, like 019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11)");
        }
        return id;
    }

    /** A new id. It has the fraction of the millisecond, so that the comments of a quick client keep their order. */
    public static String make(Instant now) {
        return of(
                now.toEpochMilli(),
                now.get(ChronoField.NANO_OF_SECOND) % NANOS_A_MILLI * 4_096L / NANOS_A_MILLI,
                RANDOM.nextLong());
    }

    /**
     * The id with this time whose other 74 bits are a hash of some texts. Nobody can find other texts for a given id.
     *
     * @param parts without zero characters
     */
    static String derive(long millis, String... parts) {
        ByteBuffer hash = ByteBuffer.wrap(Chain.sha256().digest(Ids.utf8(millis + "\0" + String.join("\0", parts))));
        return of(millis, hash.getShort() & 0xfff, hash.getLong());
    }

    /** @param fraction 12 bits */
    private static String of(long millis, long fraction, long random) {
        return new UUID(millis << 16 | 0x7000 | fraction, random >>> 2 | Long.MIN_VALUE).toString();
    }

    /** The time in an id, in milliseconds since 1970. */
    static long millis(String id) {
        return Comment.timeIn(id).millis();
    }

    static ByteBuffer write(ByteBuffer out, String id) {
        UUID uuid = UUID.fromString(id);
        return out.putLong(uuid.getMostSignificantBits()).putLong(uuid.getLeastSignificantBits());
    }

    static String read(ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong()).toString();
    }
}
