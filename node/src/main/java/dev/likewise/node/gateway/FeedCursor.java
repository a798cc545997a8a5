package dev.likewise.node.gateway;

import dev.likewise.node.http.likes.Cursor;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A gateway's cursor: the cursors of cells, each under a number. Every gateway accepts it. Immutable.
 *
 * <p>The text is a {@link Cursor} over the numbers, and then each part after a dot. The parts stay as they are, because
 * a second base64 would make them a third longer.
 */
record FeedCursor(NavigableMap<Long, String> parts) {
    private static final Cursor SEAL = new Cursor("gateway");

    /** A client can forge the seal, and the parts go into the queries of calls. */
    private static final Pattern PART = Pattern.compile("~?[A-Za-z0-9_-]+");

    FeedCursor {
        parts = Collections.unmodifiableNavigableMap(new TreeMap<>(parts));
    }

    /** Whether a text can be the cursor of a node. */
    static boolean isPart(String text) {
        return PART.matcher(text).matches();
    }

    /** This cursor with another value of one part. */
    FeedCursor with(long number, String part) {
        NavigableMap<Long, String> changed = new TreeMap<>(parts);
        changed.put(number, part);
        return new FeedCursor(changed);
    }

    /** @param feed the cursor is valid for no other feed */
    String text(String feed) {
        ByteBuffer numbers = ByteBuffer.allocate(Long.BYTES * parts.size());
        parts.keySet().forEach(numbers::putLong);
        String rest = "." + String.join(".", parts.values());
        return SEAL.encode(feed + rest, numbers.array()) + rest;
    }

    /** Reads what {@link #text} wrote; empty if the text is no cursor of this feed. */
    static Optional<FeedCursor> parse(String feed, String text) {
        int dot = text.indexOf('.');
        if (dot < 0) {
            return Optional.empty();
        }
        List<String> texts = List.of(text.substring(dot + 1).split("\\.", -1));
        return SEAL.open(feed + text.substring(dot), text.substring(0, dot))
                .filter(numbers -> numbers.length == Long.BYTES * texts.size()
                        && texts.stream().allMatch(FeedCursor::isPart))
                .map(ByteBuffer::wrap)
                .map(numbers -> {
                    NavigableMap<Long, String> parts = new TreeMap<>();
                    texts.forEach(part -> parts.put(numbers.getLong(), part));
                    return new FeedCursor(parts);
                });
    }
}
