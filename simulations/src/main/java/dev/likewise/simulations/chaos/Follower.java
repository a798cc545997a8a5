package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.Entry;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Follows {@code /v1/changes} from the first change as {@code docs/events.md} describes, and moves to the next node after
 * each request. When all nodes have refused its cursor, it starts again with an export.
 */
final class Follower {
    private static final long PAUSE_MILLIS = 200;
    private static final int STREAM_PAUSES = 10;
    private static final Duration DRAIN_RETRY_TIMEOUT = Duration.ofSeconds(30);

    private final Stage stage;
    private final String name;
    private final boolean streams;
    private Site site;

    /** The nodes that have responded with 410 since the last page. */
    private final Set<Site> refusing = new HashSet<>();

    /** The cursor of the changes. During an export it is the last one from before the export. */
    private String cursor = "0";

    /** The query for the next page of the export; empty unless the follower exports. */
    private Optional<String> export = Optional.empty();

    private enum Result {
        MORE,
        END,
        FAILED
    }

    /**
     * @param site the node that is asked first
     * @param streams whether it reads server-sent events, and pages only between two streams
     */
    Follower(Stage stage, Site site, boolean streams) {
        this.stage = stage;
        this.site = site;
        this.streams = streams;
        this.name = (streams ? "stream-" : "pages-") + site.name();
    }

    /** Follows until the stage's stop. */
    Void run() throws InterruptedException {
        stage.recorder().add(new Entry.Follow(name, false));
        while (!stage.stop().pause(PAUSE_MILLIS)) {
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
                // Each page has moved the cursor.
            }
        } catch (ConditionTimeoutException e) {
            stage.recorder()
                    .add(new Entry.Trouble(
                            name + " cannot read the feed to its end",
                            stage.recorder().now()));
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
        Site asked = nextSite();
        String target = export.map(query -> "/v1/export" + query).orElse("/v1/changes?after=" + cursor);
        Optional<HttpResponse<String>> response =
                stage.http().send(Http.request(asked.url() + target).GET().build());
        int status = response.map(HttpResponse::statusCode).orElse(0);
        if (status == 410 && refusing.add(asked) && refusing.containsAll(stage.sites())) {
            refusing.clear();
            export = Optional.of(cursor.equals("0") ? "" : "?not_before=" + cursor);
            stage.recorder().add(new Entry.Follow(name, true));
        }
        if (status != 200) {
            return Result.FAILED;
        }
        refusing.clear();
        HttpResponse<String> page = response.orElseThrow();
        page.body().lines().forEach(line -> record(asked, line));
        String next = page.headers().firstValue("Likewise-Cursor").orElseThrow();
        boolean more = page.headers().firstValue("Likewise-More").orElseThrow().equals("true");
        boolean exported = export.isPresent();
        export = exported && more ? Optional.of("?after=" + next) : Optional.empty();
        if (export.isEmpty()) {
            cursor = next;
        }
        return more || exported ? Result.MORE : Result.END;
    }

    /** Reads a stream for a while. The next page finds out why a stream was refused or has ended. */
    private void stream() throws InterruptedException {
        Connection stream = new Connection(nextSite(), cursor);
        CompletableFuture<Void> end =
                stage.http().follow(stream.asked.url() + "/v1/changes", stream, Map.of("Last-Event-ID", cursor));
        for (int pauses = 0; pauses < STREAM_PAUSES && !end.isDone(); pauses++) {
            // Other threads deliver the lines.
            stage.stop().pause(PAUSE_MILLIS);
        }
        cursor = stream.close();
    }

    private Site nextSite() {
        Site asked = site;
        site = stage.next(site);
        return asked;
    }

    private void record(Site asked, String line) {
        JsonNode change = Http.json(line);
        stage.recorder()
                .add(new Entry.Change(
                        name,
                        asked.name(),
                        change.path("event_id").asText(""),
                        change.path("post").asText(),
                        change.path("user").asText(""),
                        change.path("liked").asBoolean(),
                        change.path("version").asText()));
    }

    /** One event stream. It records the changes of a page only with the page's checkpoint, as a transaction would. */
    private final class Connection implements Flow.Subscriber<String> {
        private final Site asked;
        private final List<String> pending = new ArrayList<>();
        private String checkpoint;
        private String id = "";
        private String event = "";
        private Flow.Subscription subscription;
        private boolean closed;

        Connection(Site asked, String checkpoint) {
            this.asked = asked;
            this.checkpoint = checkpoint;
        }

        @Override
        public synchronized void onSubscribe(Flow.Subscription given) {
            subscription = given;
            if (closed) {
                given.cancel();
            } else {
                given.request(Long.MAX_VALUE);
            }
        }

        @Override
        public synchronized void onNext(String line) {
            String value = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith("id: ")) {
                id = value;
            } else if (line.startsWith("event: ")) {
                event = value;
            } else if (line.startsWith("data: ") && event.equals("change")) {
                pending.add(value);
            } else if (line.isEmpty() && event.equals("checkpoint") && !closed) {
                pending.forEach(change -> record(asked, change));
                pending.clear();
                checkpoint = id;
            }
        }

        @Override
        public void onError(Throwable broken) {
            // The follower resumes from the last checkpoint.
        }

        @Override
        public void onComplete() {
            // The follower resumes from the last checkpoint.
        }

        /** Returns the cursor of the last checkpoint. */
        synchronized String close() {
            closed = true;
            if (subscription != null) {
                subscription.cancel();
            }
            return checkpoint;
        }
    }
}
