package dev.likewise.node.feature.changes;

import dev.likewise.node.http.server.Cursor;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A gateway's cursor, which combines one cursor per cell, each keyed by a number. It is valid on every gateway.
 * Immutable.
 *
 * <p>The string form is a {@link Cursor} over the numbers, followed by the parts, each preceded by a dot. The parts are
 * not encoded again, because a second round of Base64 would make them a third longer.
 */
public record FeedCursor(NavigableMap<Long, String> parts) {
    /** Marks a cell that is fully exported in an export cursor. The cell's change feed cursor follows the marker. */
    public static final String COMPLETE = "~";

    private static final Cursor CODEC = new Cursor("gateway");

    /**
     * Parts are validated because a client can forge the checksum, and they end up in the query strings sent to cells.
     */
    private static final Pattern PART = Pattern.compile("~?[A-Za-z0-9_-]+");

    public FeedCursor {
        parts = Collections.unmodifiableNavigableMap(new TreeMap<>(parts));
    }

    /** Returns whether a string has the syntax of a node's cursor. */
    public static boolean isPart(String text) {
        return PART.matcher(text).matches();
    }

    /** Parses a gateway's cursor of the change feed, or takes a node's cursor as the part for all users. */
    public static Optional<FeedCursor> ofChanges(String text) {
        return isPart(text)
                ? Optional.of(new FeedCursor(new TreeMap<>(Map.of(0L, text))))
                : parse(FeedQuery.CHANGES, text);
    }

    /**
     * Returns the part that covers a user position, unless nothing has been read there. A new cell inherits the logs
     * and the identity of the cell that it was split from, so that cell's part applies.
     */
    public Optional<String> partAt(long position) {
        return Optional.ofNullable(parts.floorEntry(position))
                .map(Map.Entry::getValue)
                .filter(part -> !part.equals(FeedQuery.START));
    }

    /** Returns a copy without {@link #COMPLETE}. */
    public FeedCursor unmarked() {
        NavigableMap<Long, String> plain = new TreeMap<>(parts);
        plain.replaceAll((from, part) -> part.replace(COMPLETE, ""));
        return new FeedCursor(plain);
    }

    /** Returns a copy with one part replaced. */
    public FeedCursor with(long number, String part) {
        NavigableMap<Long, String> changed = new TreeMap<>(parts);
        changed.put(number, part);
        return new FeedCursor(changed);
    }

    /**
     * Returns the string form.
     *
     * @param feed the only feed for which the cursor is valid
     */
    public String text(String feed) {
        ByteBuffer numbers = ByteBuffer.allocate(Long.BYTES * parts.size());
        parts.keySet().forEach(numbers::putLong);
        String rest = "." + String.join(".", parts.values());
        return CODEC.encode(feed + rest, numbers.array()) + rest;
    }

    /** Parses the output of {@link #text}; empty if the string is not a cursor of this feed. */
    public static Optional<FeedCursor> parse(String feed, String text) {
        int dot = text.indexOf('.');
        if (dot < 0) {
            return Optional.empty();
        }
        List<String> encodedParts = List.of(text.substring(dot + 1).split("\\.", -1));
        return CODEC.open(feed + text.substring(dot), text.substring(0, dot))
                .filter(numbers -> numbers.length == Long.BYTES * encodedParts.size()
                        && encodedParts.stream().allMatch(FeedCursor::isPart))
                .map(ByteBuffer::wrap)
                .map(numbers -> {
                    NavigableMap<Long, String> parts = new TreeMap<>();
                    encodedParts.forEach(part -> parts.put(numbers.getLong(), part));
                    return new FeedCursor(parts);
                });
    }
}
