package dev.likewise.replication.feed;

import java.util.List;

/**
 * Some consecutive events.
 *
 * @param entries in log order; may be empty although {@code more} is true, if many records had no event
 * @param next where the next page begins; at or after the position of the last entry
 * @param more whether a part of the log is still unread
 */
public record FeedPage(List<Entry> entries, FeedPosition next, boolean more) {
    /**
     * An event and its cursor.
     *
     * @param after where a consumer continues after this event
     */
    public record Entry(FeedEvent event, FeedPosition after) {}

    public FeedPage {
        entries = List.copyOf(entries);
    }
}
