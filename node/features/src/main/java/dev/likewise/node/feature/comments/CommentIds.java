package dev.likewise.node.feature.comments;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ServiceException;
import dev.likewise.replication.wire.Chain;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Creates and parses comment ids, which are lowercase version 7 UUIDs (RFC 9562, sections 5.7 and 6.2, method 3). They
 * sort by time, so the store keeps the comments of a post in chronological order.
 */
public final class CommentIds {
    /** How far the time in an id from an application or an import may be in the future. */
    public static final long CLOCK_SKEW_MAX_MILLIS = 60_000;

    /** The size of an id in binary form. */
    static final int BYTES = 16;

    private static final Pattern PATTERN =
            Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}");
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int TIME_LENGTH = "019b5a3c-7e21".length();
    private static final int NANOS_PER_MILLI = 1_000_000;

    private CommentIds() {}

    /**
     * Validates an id from a request and returns it in lowercase.
     *
     * @throws ServiceException 400 if the string is not a comment id
     */
    public static String check(String field, String text) {
        String id = text.toLowerCase(Locale.ROOT);
        if (!PATTERN.matcher(id).matches()) {
            throw ServiceException.field(
                    field,
                    field
                            + ": not the id of a comment (expected: a UUID of version 7, like 019b5a3c-7e21-7a40-8c55-0d1f6b2e9a11)");
        }
        return id;
    }

    /**
     * Returns a new id. It includes the fraction of the millisecond, so that comments in quick succession stay in
     * order.
     */
    public static String generate(Instant now) {
        return of(
                now.toEpochMilli(),
                now.get(ChronoField.NANO_OF_SECOND) % NANOS_PER_MILLI * 4_096L / NANOS_PER_MILLI,
                RANDOM.nextLong());
    }

    /**
     * Returns an id with the given time, whose other 74 bits are a hash of {@code parts}. It is infeasible to find
     * different parts that yield a given id.
     *
     * @param parts must not contain NUL characters
     */
    static String derive(long millis, String... parts) {
        ByteBuffer hash = ByteBuffer.wrap(Chain.sha256().digest(Ids.utf8(millis + "\0" + String.join("\0", parts))));
        return of(millis, hash.getShort() & 0xfff, hash.getLong());
    }

    /** Returns an id with another time, which {@link #isSameRequest} as the given one. */
    static String withTime(String id, long millis) {
        UUID uuid = UUID.fromString(id);
        return new UUID(millis << 16 | (uuid.getMostSignificantBits() & 0xffff), uuid.getLeastSignificantBits())
                .toString();
    }

    /** Whether two {@linkplain #derive derived} ids differ at most in their time. */
    static boolean isSameRequest(String id, String other) {
        return id.regionMatches(TIME_LENGTH, other, TIME_LENGTH, id.length() - TIME_LENGTH);
    }

    /** @param fraction 12 bits */
    private static String of(long millis, long fraction, long random) {
        return new UUID(millis << 16 | 0x7000 | fraction, random >>> 2 | Long.MIN_VALUE).toString();
    }

    /** Returns the time in an id, in milliseconds since the Unix epoch. */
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
