package dev.likewise.node.http.likes;

import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Receipts.ReceiptKey;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import java.time.Clock;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reads the age and the idempotency key of a tap, from headers of a request or from a JSON object. */
public final class TapFields {
    /** The age of a tap in a JSON object, in milliseconds. */
    public static final String AGE_FIELD = "age_ms";
    /** The time of a tap in a JSON object, in milliseconds since 1970. */
    public static final String TIME_FIELD = "tapped_at";

    static final String KEY_HEADER = "Idempotency-Key";
    private static final String AGE_HEADER = "Likewise-Tap-Age";
    private static final String TIME_HEADER = "Likewise-Tap-Time";
    private static final int DIGITS_MAX = 15;
    private static final int KEY_CHARACTERS_MAX = 128;
    /** Clients know the nodes' clock to the second. A smaller difference says nothing about the way of the tap. */
    private static final long CLOCK_TOLERANCE_MILLIS = 2_000;

    private final NodeView view;
    private final Clock clock;

    TapFields(Services services) {
        this.view = services.view();
        this.clock = services.clock();
    }

    /** @throws ProblemException 400 if a header is no age or no time */
    Age age(Request request) {
        long millis = number(request.onlyHeader(HeaderNames.TAP_AGE, AGE_HEADER));
        String time = request.onlyHeader(HeaderNames.TAP_TIME, TIME_HEADER);
        requireAge(AGE_HEADER, millis);
        return time == null
                ? new Age(TimeUnit.MILLISECONDS.toMicros(millis), request.readAfter(), System.nanoTime())
                : since(TIME_HEADER, number(time), millis, request.readAfter());
    }

    /**
     * As {@link #age(Request)}.
     *
     * @param arrivedAfter see {@link Age}
     */
    Age age(JsonFields fields, long arrivedAfter) {
        long millis = fields.integer(AGE_FIELD, 0);
        requireAge(AGE_FIELD, millis);
        return fields.has(TIME_FIELD)
                ? since(TIME_FIELD, fields.integer(TIME_FIELD, 0), millis, arrivedAfter)
                : new Age(TimeUnit.MILLISECONDS.toMicros(millis), arrivedAfter, System.nanoTime());
    }

    /** The age by the time of the tap. It includes the way to this node, so the tap has not waited unread. */
    private Age since(String name, long tappedAt, long ageMillis, long arrivedAfter) {
        long readAt = System.nanoTime();
        long limit = view.tapAgeLimitMillis();
        long past = clock.millis() - tappedAt;
        if (tappedAt < 0 || past > limit) {
            String why = tappedAt < 0 ? "not a time" : "too long ago";
            throw ProblemException.field(
                    name, name + ": " + why + " (expected: milliseconds since 1970, within the last " + limit + ")");
        }
        return past > ageMillis + CLOCK_TOLERANCE_MILLIS
                ? new Age(TimeUnit.MILLISECONDS.toMicros(past), readAt, readAt)
                : new Age(TimeUnit.MILLISECONDS.toMicros(ageMillis), arrivedAfter, readAt);
    }

    private void requireAge(String name, long millis) {
        long limit = view.tapAgeLimitMillis();
        if (millis < 0 || millis > limit) {
            throw ProblemException.field(name, name + ": not an age (expected: 0 to " + limit + " ms)");
        }
    }

    /** The number in a header; 0 without the header, -1 if it is no number. */
    private static long number(String text) {
        if (text == null) {
            return 0;
        }
        boolean digits = !text.isEmpty() && text.length() <= DIGITS_MAX;
        for (int i = 0; digits && i < text.length(); i++) {
            digits = text.charAt(i) >= '0' && text.charAt(i) <= '9';
        }
        return digits ? Long.parseLong(text) : -1;
    }

    /** @throws ProblemException 400 if the header is no key */
    static Optional<ReceiptKey> key(Request request) {
        String text = request.onlyHeader(HeaderNames.IDEMPOTENCY_KEY, KEY_HEADER);
        return text == null ? Optional.empty() : Optional.of(key(KEY_HEADER, unquoted(text.trim())));
    }

    /**
     * Checks and hashes an idempotency key.
     *
     * @param name of the field or header, for the problem
     * @throws ProblemException 400 if the text is no key
     */
    static ReceiptKey key(String name, String text) {
        boolean printable = !text.isEmpty() && text.length() <= KEY_CHARACTERS_MAX;
        for (int i = 0; printable && i < text.length(); i++) {
            printable = text.charAt(i) >= ' ' && text.charAt(i) <= '~';
        }
        if (!printable) {
            throw ProblemException.field(
                    name, name + ": not a key (expected: 1 to " + KEY_CHARACTERS_MAX + " printable ASCII characters)");
        }
        return ReceiptKey.of(text);
    }

    /** The key may be a string by RFC 8941, section 3.3.3: in quotes, with a backslash before quotes and backslashes. */
    private static String unquoted(String text) {
        if (!text.startsWith("\"")) {
            return text;
        }
        StringBuilder inside = new StringBuilder();
        for (int i = 1; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' && i == text.length() - 1) {
                return inside.toString();
            } else if (c == '"') {
                break;
            }
            inside.append(c == '\\' && i + 1 < text.length() ? text.charAt(++i) : c);
        }
        throw ProblemException.field(KEY_HEADER, KEY_HEADER + ": a quote that does not end where the value does");
    }
}
