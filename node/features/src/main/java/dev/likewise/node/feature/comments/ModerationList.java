package dev.likewise.node.feature.comments;

import com.fasterxml.jackson.databind.util.RawValue;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.Responses;
import dev.likewise.replication.store.ElementRow;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request for one page of the queue, the recent comments or the bans. Each cell has a {@link Part} of such a list, and
 * all parts have the same order, so a page is their merge and its cursor is valid in every cell. Immutable.
 *
 * @param route one for which {@link CommentRoute#isModerationList} is true
 * @param author restricts the recent comments to one user's
 * @param textKey restricts the recent comments to the copies of one text
 * @param after the position at which the previous page ended
 */
public record ModerationList(
        CommentRoute route, Optional<String> author, Optional<String> textKey, Optional<Position> after, int limit) {
    private static final int LIMIT_DEFAULT = 20;

    /** A page ends early once it has this size, because each comment may come with several reported texts. */
    private static final int PAGE_CHARS = 256 << 10;

    /** A place in a list. Positions sort like the rows of the element index: newest first, and then by id. */
    public record Position(long packedTime, String id) implements Comparable<Position> {
        private static final Comparator<Position> ORDER = Comparator.comparing(
                        Position::time, Comparator.reverseOrder())
                .thenComparing(Position::id, Ids.UTF8_ORDER);

        static Position of(ElementRow row) {
            return new Position(row.time().packed(), row.subject().id());
        }

        HybridTimestamp time() {
            return new HybridTimestamp(packedTime);
        }

        @Override
        public int compareTo(Position other) {
            return ORDER.compare(this, other);
        }

        private byte[] toBytes() {
            byte[] bytes = Ids.utf8(id);
            return ByteBuffer.allocate(Long.BYTES + bytes.length)
                    .putLong(packedTime)
                    .put(bytes)
                    .array();
        }
    }

    /** @param json the comment or the ban, as the API shows it */
    public record Entry(Position position, String json) {}

    /** @param last how far the cell has scanned its list; empty if it has reached the end */
    public record Part(List<Entry> entries, Optional<Position> last) {}

    /** @throws ServiceException 400 if a parameter is invalid */
    public static ModerationList of(CommentRoute route, Request request, Cursor cursors) {
        Optional<String> author = filter(route, request, "author");
        Optional<String> textKey = filter(route, request, "text_key");
        if (author.isPresent() && textKey.isPresent()) {
            throw ServiceException.field("text_key", "text_key: together with author (expected: one of them)");
        }
        int limit = Cursor.limit(request, LIMIT_DEFAULT, PageRoutes.LIMIT_MAX);
        return new ModerationList(
                route,
                author,
                textKey,
                cursors.of(request, name(route, author, textKey), in -> new Position(in.getLong(), Cursor.id(in))),
                limit);
    }

    private static Optional<String> filter(CommentRoute route, Request request, String name) {
        return route == CommentRoute.LIST_RECENT && request.query().text(name) != null
                ? Optional.of(request.query().id(name))
                : Optional.empty();
    }

    private static String name(CommentRoute route, Optional<String> author, Optional<String> textKey) {
        return route + " " + author.orElse("") + textKey.map(key -> "\n" + key).orElse("");
    }

    /** Returns whether a page with this many entries and characters takes another entry. */
    boolean hasRoom(int entries, int chars) {
        return entries < limit && chars < PAGE_CHARS;
    }

    /**
     * Merges parts into the response.
     *
     * @param missingCells the cells whose parts are missing
     */
    public Response respond(List<Part> parts, List<String> missingCells, Cursor cursors) {
        // Beyond the end of the shortest scan, its cell may have entries that are not here.
        Optional<Position> next =
                parts.stream().flatMap(part -> part.last().stream()).min(Position::compareTo);
        List<Entry> entries = parts.stream()
                .flatMap(part -> part.entries().stream())
                .sorted(Comparator.comparing(Entry::position))
                .toList();
        List<RawValue> page = new ArrayList<>();
        int chars = 0;
        for (Entry entry : entries) {
            if (next.isPresent() && entry.position().compareTo(next.get()) > 0) {
                break;
            }
            page.add(new RawValue(entry.json()));
            chars += entry.json().length();
            if (!hasRoom(page.size(), chars) && page.size() < entries.size()) {
                next = Optional.of(entry.position());
            }
        }
        Map<String, Object> body = new LinkedHashMap<>();
        body.put(route == CommentRoute.LIST_BANS ? "bans" : "comments", page);
        body.put("next_cursor", next.map(last -> cursors.encode(name(route, author, textKey), last.toBytes())));
        if (!missingCells.isEmpty()) {
            body.put("missing_cells", missingCells);
        }
        return Response.of(HttpResponseStatus.OK, Responses.PRIVATE, Json.bytes(body));
    }
}
