package dev.likewise.node.service;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.http.server.JsonBytes;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a read has learned about one count. The count is shown only if all its parts are known, and it is known not to
 * be hidden.
 *
 * @param count {@link #UNKNOWN} if it needs a cell that is unreachable
 * @param hidden {@code null} in the same case
 */
public record CountReading(long count, Boolean hidden) {
    public static final long UNKNOWN = -1;

    /** @param own the viewer's entry, which may so far exist only in the session; {@code null} for none */
    public static long count(RegisterReader reader, Subject subject, SessionOverlay own) {
        // This runs for each post of a page, so it avoids the allocations of RegisterReader.ifAvailable.
        try {
            PnVector entries = reader.counterEntries(subject);
            return own == null ? entries.count() : own.count(entries);
        } catch (ServiceException e) {
            RegisterReader.throwUnlessUnavailable(e);
            return UNKNOWN;
        }
    }

    /** Reads whether a count is hidden from a viewer, which must follow the read of the count. */
    public static CountReading of(long count, RegisterReader reader, Subject subject, String viewer) {
        return new CountReading(
                count,
                reader.ifAvailable(() -> Visibility.isHidden(reader, subject, viewer))
                        .orElse(null));
    }

    private static boolean isAvailable(long count, Boolean hidden) {
        return hidden != null && (hidden || count != UNKNOWN);
    }

    /** Rejects a request that asks for nothing else, so that an HTTP cache can serve its older copy instead. */
    public void requireAvailable() {
        if (!isAvailable(count, hidden)) {
            throw new ServiceException(ErrorCode.NOT_READABLE, "the count is unavailable while a cell is unreachable");
        }
    }

    /**
     * Appends the count or {@code "hidden":true}, and {@code "unavailable":[…]} if anything is. It takes the components
     * of a reading, because a page keeps them in arrays.
     *
     * @param others what else the same JSON object lacks
     */
    public static JsonBytes append(JsonBytes json, long count, Boolean hidden, List<String> others) {
        if (!isAvailable(count, hidden)) {
            return Responses.unavailable(
                    json, Stream.concat(Stream.of("count"), others.stream()).toList());
        }
        Responses.count(json, count, hidden);
        return others.isEmpty() ? json : Responses.unavailable(json.raw(','), others);
    }
}
