package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.crdt.UserRange;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Consumes {@code /v1/changes} from the first change, as {@code docs/how-to/integrate/change-feed.md} describes, and
 * moves to the next node after each request. When all nodes have rejected its cursor, it restarts with an export.
 */
final class FeedConsumer {
    private static final long PAUSE_MILLIS = 200;
    private static final int STREAM_PAUSES = 10;
    private static final Duration DRAIN_RETRY_TIMEOUT = Duration.ofSeconds(30);

    private final RunContext context;
    private final String name;
    private final boolean streams;
    private Site site;

    /** The nodes that have responded with 410 since the last page. */
    private final Set<Site> rejecting = new HashSet<>();

    /** The cursor of the change feed. During an export, it is the last cursor from before the export. */
    private String cursor = "0";

    /** The query for the next page of the export; empty unless an export is in progress. */
    private Optional<String> export = Optional.empty();

    private enum Result {
        MORE,
        END,
        FAILED
    }

    /**
     * @param site the first node to contact
     * @param streams whether to read server-sent events, with a page request only between two streams
     */
    FeedConsumer(RunContext context, Site site, boolean streams) {
        this.context = context;
        this.site = site;
        this.streams = streams;
        this.name = (streams ? "stream-" : "pages-") + site.name();
    }

    /** Consumes the feed until the run stops. */
    Void run() throws InterruptedException {
        context.recorder().add(new HistoryEvent.Follow(name, false));
        while (!context.stop().pause(PAUSE_MILLIS)) {
            if (page() != Result.FAILED && streams && export.isEmpty()) {
                stream();
            }
        }
        return null;
    }

    /** Reads to the end of the feed of a converged cluster. */
    void drain() {
        try {
            while (pageWithRetries() != Result.END) {
                // Each page advances the cursor.
            }
        } catch (ConditionTimeoutException e) {
            context.recorder()
                    .add(new HistoryEvent.Anomaly(
                            name + " cannot read the feed to its end",
                            context.recorder().now()));
        }
    }

    private Result pageWithRetries() {
        return Awaitility.await()
                .atMost(DRAIN_RETRY_TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(PAUSE_MILLIS))
                .until(this::page, result -> result != Result.FAILED);
    }

    /** Reads one page of the changes or of the export. */
    private Result page() throws InterruptedException {
        Site server = nextSite();
        String target = export.map(query -> "/v1/export" + query).orElse("/v1/changes?after=" + cursor);
        Optional<HttpResponse<String>> response =
                context.send(Http.request(server.url() + target).GET().build());
        int status = response.map(HttpResponse::statusCode).orElse(0);
        if (status == 410 && rejecting.add(server) && rejecting.containsAll(context.sites())) {
            rejecting.clear();
            export = Optional.of(cursor.equals("0") ? "" : "?not_before=" + cursor);
            context.recorder().add(new HistoryEvent.Follow(name, true));
        }
        if (status != 200) {
            return Result.FAILED;
        }
        rejecting.clear();
        HttpResponse<String> page = response.orElseThrow();
        page.body().lines().forEach(line -> record(server, line));
        String next = page.headers().firstValue("Likewise-Cursor").orElseThrow();
        boolean more = page.headers().firstValue("Likewise-More").orElseThrow().equals("true");
        boolean exported = export.isPresent();
        export = exported && more ? Optional.of("?after=" + next) : Optional.empty();
        if (export.isEmpty()) {
            cursor = next;
        }
        return more || exported ? Result.MORE : Result.END;
    }

    /** Reads a stream for a while. The next page request reveals why a stream was rejected or has ended. */
    private void stream() throws InterruptedException {
        Site server = nextSite();
        Http.EventStream stream = context.http()
                .follow(server.url() + "/v1/changes", Map.of("Last-Event-ID", cursor), new EventReader(server));
        for (int pauses = 0; pauses < STREAM_PAUSES && !stream.hasEnded(); pauses++) {
            // Other threads deliver the lines.
            context.stop().pause(PAUSE_MILLIS);
        }
        stream.close();
    }

    private Site nextSite() {
        Site server = context.route(site);
        site = context.next(server);
        return server;
    }

    private void record(Site server, String line) {
        JsonNode change = Http.json(line);
        String user = change.path("user").asText("");
        context.recorder()
                .add(new HistoryEvent.ChangeObserved(
                        name,
                        server.name(),
                        change.path("event_id").asText(""),
                        change.path("post").asText(),
                        user,
                        (double) UserRange.positionOf(user) / UserRange.POSITIONS,
                        change.path("liked").asBoolean(),
                        change.path("version").asText()));
    }

    /** Records the changes of a page and advances the cursor only at the page's checkpoint, as a transaction would. */
    private final class EventReader implements Consumer<String> {
        private final Site server;
        private final List<String> pending = new ArrayList<>();
        private String id = "";
        private String event = "";

        EventReader(Site server) {
            this.server = server;
        }

        @Override
        public void accept(String line) {
            String value = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith("id: ")) {
                id = value;
            } else if (line.startsWith("event: ")) {
                event = value;
            } else if (line.startsWith("data: ") && event.equals("change")) {
                pending.add(value);
            } else if (line.isEmpty() && event.equals("checkpoint")) {
                pending.forEach(change -> record(server, change));
                pending.clear();
                cursor = id;
            }
        }
    }
}
