package dev.likewise.client;

import static dev.likewise.client.Transport.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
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
     * @param cursor where the next page begins; store it atomically with the effects of the changes
     * @param more whether the next page is available now. If not, an export is complete.
     * @param missingCells the cells whose changes are delayed because they are unreachable
     * @param unreadableRows how many damaged rows an export lacks, because no working node had a complete page
     */
    public record FeedPage(
            List<Change> changes, String cursor, boolean more, List<String> missingCells, long unreadableRows) {
        /** Copies the lists. */
        public FeedPage {
            changes = List.copyOf(changes);
            missingCells = List.copyOf(missingCells);
        }
    }

    private final Transport transport;
    private final Map<String, String> parameters;

    ChangeFeed(Transport transport, Map<String, String> parameters) {
        this.transport = transport;
        this.parameters = parameters;
    }

    /** Returns whether a call has failed because no working node can continue from its cursor. */
    public static boolean hasExpired(Throwable failure) {
        return Http.cause(failure) instanceof RefusedException refused
                && refused.problem().type().equals(GONE);
    }

    /**
     * Returns whether a call has failed because all working nodes belong to another cluster than its cursor. Keep the
     * cursor and retry later, because an export without it would replace the consumer's state with that cluster's.
     */
    public static boolean isWrongCluster(Throwable failure) {
        return Http.cause(failure) instanceof RefusedException refused
                && refused.problem().type().equals(WRONG_CLUSTER);
    }

    /** Returns the user range of each cell, for {@link #users}. A cluster without cells has one. */
    public List<String> ranges() {
        return await(rangesAsync());
    }

    /** The asynchronous form of {@link #ranges}. */
    public CompletableFuture<List<String>> rangesAsync() {
        return transport.send(
                Request.read("GET", "/v1/changes/ranges").query("of", parameters.get("of")),
                json -> Json.map(json.required("ranges"), JsonNode::asText));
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
        return await(exportAsync(notBefore));
    }

    /** The asynchronous form of {@link #export}. */
    public CompletableFuture<FeedPage> exportAsync(Optional<String> notBefore) {
        return read(
                "/v1/export",
                notBefore.map(cursor -> Map.of("not_before", cursor)).orElse(Map.of()));
    }

    /** Returns the next page of an export whose last page had {@link FeedPage#more}. */
    public FeedPage continueExport(String cursor) {
        return await(continueExportAsync(cursor));
    }

    /** The asynchronous form of {@link #continueExport}. */
    public CompletableFuture<FeedPage> continueExportAsync(String cursor) {
        return read("/v1/export", Map.of("after", cursor));
    }

    /**
     * Returns the next changes without waiting for any, so pause after a page without {@link FeedPage#more}.
     *
     * @param cursor that of the previous page or of an export's last page, or {@code end} for future changes only
     */
    public FeedPage changes(String cursor) {
        return await(changesAsync(cursor));
    }

    /** The asynchronous form of {@link #changes}. */
    public CompletableFuture<FeedPage> changesAsync(String cursor) {
        return read("/v1/changes", Map.of("after", cursor));
    }

    private ChangeFeed with(String name, String value) {
        Map<String, String> extended = new TreeMap<>(parameters);
        extended.put(name, value);
        return new ChangeFeed(transport, extended);
    }

    private CompletableFuture<FeedPage> read(String path, Map<String, String> cursor) {
        Request request = Request.read("POST", path).json(cursor).expectingLines(PAGE_LINES);
        parameters.forEach(request::query);
        return transport.sendForResponse(request, ChangeFeed::page);
    }

    private static FeedPage page(HttpResponse<byte[]> response) {
        HttpHeaders headers = response.headers();
        return new FeedPage(
                Json.lines(response.body(), ChangeFeed::change),
                headers.firstValue("Likewise-Cursor").orElseThrow(),
                headers.firstValue("Likewise-More").orElseThrow().equals("true"),
                headers.firstValue("Likewise-Missing-Cells")
                        .map(cells -> List.of(cells.split(", ")))
                        .orElse(List.of()),
                headers.firstValueAsLong(UNREADABLE_ROWS).orElse(0));
    }

    private static Change change(JsonNode line) {
        if (line.has("count")) {
            return new Change.Count(text(line, "post"), line.get("count").asLong());
        }
        Change.Metadata metadata = new Change.Metadata(
                Optional.ofNullable(line.path("event_id").textValue()),
                text(line, "version"),
                Instant.EPOCH.plus(line.required("date_us").asLong(), ChronoUnit.MICROS),
                text(line, "region"),
                line.required("shard").asInt());
        if (line.has("base_count")) {
            return new Change.BaseCount(
                    text(line, "post"), line.get("base_count").asInt(), metadata);
        }
        if (line.has("liked")) {
            return new Change.Like(
                    text(line, "post"),
                    text(line, "user"),
                    line.get("liked").asBoolean(),
                    line.path("reaction_kind").asInt(),
                    Optional.ofNullable(line.path("post_author").textValue()),
                    metadata);
        }
        if (line.has("relation")) {
            return new Change.Relation(
                    text(line, "relation"),
                    text(line, "target_type"),
                    text(line, "target"),
                    text(line, "user"),
                    line.required("active").asBoolean(),
                    metadata);
        }
        return new Change.Other(
                line.required("relation_id").asInt(),
                line.path("record_type").asText(),
                text(line, "subject"),
                text(line, "element"),
                line.required("present").asBoolean(),
                line.path("kind").asInt(),
                line.path("rank").asLong(),
                line.path("body").asText(),
                metadata);
    }

    private static String text(JsonNode line, String field) {
        return line.required(field).asText();
    }
}
