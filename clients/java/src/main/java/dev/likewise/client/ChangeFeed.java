package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the changes of the whole cluster, or of one part. A consumer reads an {@link #export}, which replaces its
 * state, and then the {@link #changes} after the export's last cursor. Cursors are valid at every node, so the calls
 * fail over like all others. If a cursor {@linkplain #hasExpired has expired}, the consumer exports again.
 *
 * <p>Immutable and thread-safe.
 */
public final class ChangeFeed {
    static final String GONE = "events-gone";
    static final String WRONG_CLUSTER = "wrong-cluster";
    static final String UNREADABLE_ROWS = "Likewise-Unreadable-Rows";

    private static final int PAGE_LINES = 5_000;

    /** Which changes to read. */
    public enum Content {
        /** Likes and base counts. Requires the scope {@code events:read}. */
        LIKES,
        /** The counts of posts, which cannot be read in parts. Requires the scope {@code events:read}. */
        COUNTS,
        /** All records, including comments and private data. Requires the scope {@code events:everything}. */
        EVERYTHING
    }

    /**
     * Up to about 5,000 changes.
     *
     * @param lines one JSON object for each change, as the node wrote it
     * @param changes the same lines, parsed
     * @param cursor where the next page begins; store it atomically with the effects of the changes
     * @param more whether the next page is available now. If not, an export is complete.
     * @param behind whether the node still lacks changes that precede the given cursor
     * @param missingCells the cells whose changes are delayed because they are unreachable
     * @param unreadableRows how many damaged rows an export lacks, because no working node had a complete page
     */
    public record FeedPage(
            List<String> lines,
            List<Change> changes,
            String cursor,
            boolean more,
            boolean behind,
            List<String> missingCells,
            long unreadableRows) {
        /** Copies the lists. */
        public FeedPage {
            lines = List.copyOf(lines);
            changes = List.copyOf(changes);
            missingCells = List.copyOf(missingCells);
        }
    }

    private final Sender sender;
    private final Map<String, String> parameters;

    ChangeFeed(Sender sender, Content content) {
        this(sender, Map.of("of", content.name().toLowerCase(Locale.ROOT)));
    }

    private ChangeFeed(Sender sender, Map<String, String> parameters) {
        this.sender = sender;
        this.parameters = parameters;
    }

    /** Returns whether a call has failed because no working node can continue from its cursor. */
    public static boolean hasExpired(Throwable failure) {
        return Http.cause(failure) instanceof RejectedException rejected
                && rejected.problem().type().equals(GONE);
    }

    /**
     * Returns whether a call has failed because all working nodes belong to another cluster than its cursor. Keep the
     * cursor and retry later, because an export without it would replace the consumer's state with that cluster's.
     */
    public static boolean isWrongCluster(Throwable failure) {
        return Http.cause(failure) instanceof RejectedException rejected
                && rejected.problem().type().equals(WRONG_CLUSTER);
    }

    /** Returns the user range of each cell, for {@link #users}. A cluster without cells has one. */
    public List<String> ranges() {
        return sender.join(sender.send(
                Request.read("GET", "/v1/changes/ranges").query("of", parameters.get("of")),
                json -> Json.map(json.required("ranges"), JsonNode::asText)));
    }

    /** Returns the feed of one of the {@link #ranges}, which remains valid at gateways after its cell has split. */
    public ChangeFeed users(String range) {
        return with("users", range);
    }

    /**
     * Returns one of several disjoint parts of the feed, each of which has its own cursors.
     *
     * @param index from 0 to below {@code count}
     * @param count up to 1,024, but slices beyond the cluster's number of shards are empty
     */
    public ChangeFeed slice(int index, int count) {
        return with("slice", index + "/" + count);
    }

    /**
     * Returns the first page of an export.
     *
     * @param notBefore the consumer's last cursor for {@link #changes}, so that the export comes from the same cluster
     *     and is not older than its state
     */
    public FeedPage export(Optional<String> notBefore) {
        return sender.join(exportAsync(notBefore));
    }

    /** The asynchronous form of {@link #export}. */
    public CompletableFuture<FeedPage> exportAsync(Optional<String> notBefore) {
        return read(
                "/v1/export",
                notBefore.map(cursor -> Map.of("not_before", cursor)).orElse(Map.of()));
    }

    /** Returns the next page of an export whose last page had {@link FeedPage#more}. */
    public FeedPage continueExport(String cursor) {
        return sender.join(continueExportAsync(cursor));
    }

    /** The asynchronous form of {@link #continueExport}. */
    public CompletableFuture<FeedPage> continueExportAsync(String cursor) {
        return read("/v1/export", Map.of("after", cursor));
    }

    /**
     * Returns the next changes without waiting for any, so pause after a page without {@link FeedPage#more}.
     *
     * @param cursor that of the previous page or of an export's last page; {@code 0} for the very first change, or
     *     {@code end} for future changes only
     */
    public FeedPage changes(String cursor) {
        return sender.join(changesAsync(cursor));
    }

    /** The asynchronous form of {@link #changes}. */
    public CompletableFuture<FeedPage> changesAsync(String cursor) {
        return read("/v1/changes", Map.of("after", cursor));
    }

    ChangeFeed with(String name, String value) {
        Map<String, String> extended = new TreeMap<>(parameters);
        extended.put(name, value);
        return new ChangeFeed(sender, extended);
    }

    private CompletableFuture<FeedPage> read(String path, Map<String, String> cursor) {
        Request request = Request.read("POST", path).json(cursor).expectingLines(PAGE_LINES);
        parameters.forEach(request::query);
        return sender.sendForResponse(request, ChangeFeed::page);
    }

    /** Parses the lines within the call, so that a damaged page is retried like any other unreadable response. */
    private static FeedPage page(HttpResponse<byte[]> response) {
        HttpHeaders headers = response.headers();
        List<String> lines =
                new String(response.body(), StandardCharsets.UTF_8).lines().toList();
        return new FeedPage(
                lines,
                lines.stream().map(Change::parse).toList(),
                headers.firstValue("Likewise-Cursor")
                        .orElseThrow(() -> new IllegalArgumentException("the page has no Likewise-Cursor header")),
                headers.firstValue("Likewise-More").orElseThrow().equals("true"),
                headers.firstValue("Likewise-Behind-Cursor").isPresent(),
                headers.firstValue("Likewise-Missing-Cells")
                        .map(cells -> List.of(cells.split(", ")))
                        .orElse(List.of()),
                headers.firstValueAsLong(UNREADABLE_ROWS).orElse(0));
    }
}
