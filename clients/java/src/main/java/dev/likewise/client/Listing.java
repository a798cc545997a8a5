package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A list in the cluster, which is read in pages. Concurrent writes do not cause other items to be skipped or repeated.
 *
 * @param <T> the type of the items
 */
public final class Listing<T> {
    private static final int STREAM_PAGE_SIZE = 50;

    private final Sender sender;
    private final Supplier<Request> request;
    private final Function<JsonNode, List<T>> items;

    Listing(Sender sender, Supplier<Request> request, Function<JsonNode, List<T>> items) {
        this.sender = sender;
        this.request = request;
        this.items = items;
    }

    /**
     * @param list the name of the array in a response
     * @param id the name of the id in each of its objects
     */
    static Listing<Entry> ofEntries(Sender sender, Supplier<Request> request, String list, String id) {
        Function<JsonNode, Entry> entry = item -> new Entry(
                item.required(id).asText(),
                Optional.ofNullable(item.path("reaction").textValue()),
                Json.read(item.required("at"), Instant.class));
        return new Listing<>(sender, request, json -> Json.map(json.required(list), entry));
    }

    static Listing<Entry> likers(Sender sender, String user, String post, Optional<String> reaction) {
        Supplier<Request> request = () -> {
            Request page = Request.read("GET", "/v1/posts/{post}/likers", post).as(user);
            reaction.ifPresent(name -> page.query("reaction", name));
            return page;
        };
        return ofEntries(sender, request, "likers", "user");
    }

    static Listing<Entry> likes(Sender sender, String user) {
        return ofEntries(sender, () -> Request.read("GET", "/v1/me/likes").as(user), "likes", "post");
    }

    /**
     * Returns one page.
     *
     * @param cursor {@link Page#next} of the previous page, from any process, or empty for the first page
     * @param size the maximum number of items: 1 to 1,000, unless the list states another limit
     */
    public Page<T> page(Optional<String> cursor, int size) {
        Request page = request.get().query("limit", Integer.toString(size));
        cursor.ifPresent(position -> page.query("cursor", position));
        return sender.join(sender.send(
                page,
                json -> new Page<>(
                        items.apply(json),
                        Optional.ofNullable(json.required("next_cursor").textValue()),
                        json.path("hidden").asBoolean(),
                        Json.map(json.path("missing_cells"), JsonNode::asText))));
    }

    /**
     * Returns all items. It blocks to read the first page now, and each further page when the stream reaches it. The
     * stream throws {@link UnavailableException} at a page that has {@link Page#missingCells}.
     */
    public Stream<T> stream() {
        return Stream.iterate(
                        page(Optional.empty(), STREAM_PAGE_SIZE),
                        Objects::nonNull,
                        previous -> previous.next().isEmpty() ? null : page(previous.next(), STREAM_PAGE_SIZE))
                .flatMap(page -> {
                    if (!page.missingCells().isEmpty()) {
                        throw new UnavailableException(
                                "the list lacks the unreachable cells " + page.missingCells(), null, null);
                    }
                    return page.items().stream();
                });
    }

    /**
     * One page, which can be short or empty even if more follow.
     *
     * @param <T> the type of the items
     * @param next the cursor of the next page, or empty if this is the last
     * @param hidden whether the list is empty because the post's author withholds it
     * @param missingCells the unreachable cells whose items a list of moderators lacks
     */
    public record Page<T>(List<T> items, Optional<String> next, boolean hidden, List<String> missingCells) {
        /** Copies the lists. */
        public Page {
            items = List.copyOf(items);
            missingCells = List.copyOf(missingCells);
        }
    }

    /**
     * A user, a post or another target in a list.
     *
     * @param reaction present only in a list of likers
     * @param at when the like or the relation began
     */
    public record Entry(String id, Optional<String> reaction, Instant at) {}
}
