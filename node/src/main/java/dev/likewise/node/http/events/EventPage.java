package dev.likewise.node.http.events;

import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.replication.feed.FeedEvent.Topic;
import java.util.List;
import java.util.Set;

/** Consecutive events of {@code /v1/events}: those of one node, or at a gateway those of all nodes. Immutable. */
public interface EventPage {
    List<Line> lines();

    /** The cursor for the next page. */
    String cursor();

    /** Whether more follows now; possible even if this page is empty. */
    boolean more();

    /** The names of the nodes whose events a consumer misses if it reads only these pages. */
    List<String> missed();

    /** Whether the next page may have events now. Never blocks. */
    boolean mayGoOn();

    /**
     * Reads the next page. Blocks.
     *
     * @throws ProblemException 410 if its first events are no longer kept
     */
    EventPage next(int limit);

    /** Reads the first page of a request. */
    @FunctionalInterface
    interface Source {
        /**
         * Blocks.
         *
         * @param after the client's cursor; {@code null} or empty for the oldest event that is kept
         * @param limit the most events, at least 1
         * @throws ProblemException 400 if the cursor is not of this feed; 410 as {@link #next}
         */
        EventPage first(Set<Topic> topics, String after, int limit);
    }

    /**
     * One event as consumers get it.
     *
     * @param cursor the position after this event
     */
    record Line(String cursor, String type, JsonBytes json) {
        private static final byte[] ID = JsonBytes.ascii("id: ");
        private static final byte[] EVENT = JsonBytes.ascii("\nevent: ");
        private static final byte[] DATA = JsonBytes.ascii("\ndata: ");
        private static final byte[] END = JsonBytes.ascii("\n\n");

        /** As a server-sent event (WHATWG HTML, section 9.2). */
        byte[] serverSent() {
            JsonBytes event = new JsonBytes(json.length() + cursor.length() + type.length() + 32);
            event.raw(ID).plain(cursor);
            event.raw(EVENT).plain(type);
            return event.raw(DATA).raw(json.toBytes()).raw(END).toBytes();
        }
    }
}
