package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.Entry;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;

/** Follows one node's change feed from its beginning, page by page. */
final class Follower {
    private static final long PAUSE_MILLIS = 200;
    private static final String BEGINNING = "0";

    private final Stage stage;
    private final Site site;
    private final String name;
    private String cursor = BEGINNING;

    /** @param name the reader's name in the history */
    Follower(Stage stage, Site site, String name) {
        this.stage = stage;
        this.site = site;
        this.name = name;
    }

    /** Follows until the stage's stop. */
    Void run() throws InterruptedException {
        while (!stage.stop().pause(PAUSE_MILLIS)) {
            page();
        }
        return null;
    }

    /** Reads to the current end of the feed. */
    void drain() throws InterruptedException {
        while (page()) {
            // The next page.
        }
    }

    /** Reads one page; returns whether another one follows at once. */
    private boolean page() throws InterruptedException {
        HttpRequest request = Http.request(site.url() + "/v1/events?limit=1000&after=" + Http.encode(cursor))
                .GET()
                .build();
        Optional<HttpResponse<String>> answer = stage.http().send(request);
        int status = answer.map(HttpResponse::statusCode).orElse(0);
        if (status != 200) {
            if (status / 100 == 4) {
                // The cursor belongs to a lost disk. The new replica has a feed of its own.
                cursor = BEGINNING;
            }
            return false;
        }
        HttpResponse<String> page = answer.orElseThrow();
        page.body().lines().filter(line -> !line.isEmpty()).map(Http::json).forEach(this::record);
        cursor = page.headers().firstValue("Likewise-Cursor").orElse(cursor);
        return page.headers().firstValue("Likewise-More").orElse("").equals("true");
    }

    private void record(JsonNode event) {
        if (event.path("post").isTextual()) {
            stage.recorder()
                    .add(new Entry.Event(
                            name,
                            site.name(),
                            event.path("replica").asText(),
                            event.path("event_id").asText(),
                            event.path("post").asText(),
                            event.path("user").asText(""),
                            event.path("delta").asLong()));
        }
    }
}
