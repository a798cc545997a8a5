package dev.likewise.node.feature.changes;

import dev.likewise.node.http.server.Response;
import java.util.List;

/**
 * One page of {@code /v1/changes}, on a node or a gateway.
 *
 * @param lines NDJSON in UTF-8; must not be modified
 * @param cursor where the next page begins
 * @param more whether the next page is already available
 * @param isBehind whether this server is missing changes from before the request's cursor
 * @param missingCells the cells whose changes a gateway could not read
 */
@SuppressWarnings("ArrayRecordComponent")
public record ChangesPage(byte[] lines, String cursor, boolean more, boolean isBehind, List<String> missingCells) {
    /** Returns the page as an NDJSON response. */
    Response response() {
        Response response = FeedQuery.page(lines, cursor, more);
        if (!missingCells.isEmpty()) {
            response.with(FeedQuery.MISSING, String.join(", ", missingCells));
        }
        return isBehind ? response.with(FeedQuery.BEHIND, "true") : response;
    }
}
