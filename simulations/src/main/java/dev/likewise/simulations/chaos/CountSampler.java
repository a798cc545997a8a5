package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.RunContext.StopSignal;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;

/**
 * Reads the counts of all nodes at regular intervals, for the report's chart. The clients' own reads are too sparse to
 * be compared, and they end before the cluster converges. The samples are anonymous reads, so each node serves its own
 * count and nothing is written.
 */
final class CountSampler {
    private static final long INTERVAL_MILLIS_MIN = 200;

    /** Limits the size of a long run's report. */
    private static final long SAMPLES_MAX = 3_000;

    /** Short, because a frozen node delays the next sample of all nodes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(10);

    private final RunContext context;
    private final String path;
    private final long intervalMillis;

    /**
     * @param posts 1 to 200 posts
     * @param seconds the planned duration of the run
     */
    CountSampler(RunContext context, List<String> posts, long seconds) {
        this.context = context;
        this.path = "/v1/likes?posts=" + posts.stream().map(Http::encode).collect(Collectors.joining(","));
        this.intervalMillis = Math.max(INTERVAL_MILLIS_MIN, seconds * 1_000 / SAMPLES_MAX);
    }

    /** Samples until the signal, and once more afterward, so that the last sample shows the final state. */
    Void run(StopSignal stop) throws InterruptedException, ExecutionException {
        do {
            sample(TIMEOUT);
        } while (!stop.pause(intervalMillis));
        sampleAll();
        return null;
    }

    /** Takes a sample while no fault is active, and therefore also waits for a slow node. */
    void sampleAll() throws InterruptedException, ExecutionException {
        sample(LONG_TIMEOUT);
    }

    private void sample(Duration timeout) throws InterruptedException, ExecutionException {
        long at = context.recorder().now();
        Map<String, CompletableFuture<Optional<JsonNode>>> responses = new LinkedHashMap<>();
        for (Site site : context.sites()) {
            responses.put(site.name(), context.http().getAsync(site.url() + path, timeout));
        }
        Map<String, Map<String, Long>> counts = new TreeMap<>();
        for (var response : responses.entrySet()) {
            response.getValue()
                    .get()
                    .filter(page -> page.findValue("unavailable") == null)
                    .ifPresent(page -> counts.put(response.getKey(), countsOf(page)));
        }
        context.recorder().add(new HistoryEvent.CountsSampled(at, counts));
    }

    private static Map<String, Long> countsOf(JsonNode page) {
        Map<String, Long> counts = new TreeMap<>();
        page.path("posts")
                .properties()
                .forEach(post ->
                        counts.put(post.getKey(), post.getValue().path("count").asLong()));
        return counts;
    }
}
