package dev.likewise.simulations.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.RunContext.StopSignal;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.Recorder;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Watches posts at one node by server-sent events, and reconnects when the stream breaks. */
record Watcher(RunContext context, Site site, List<String> posts) {
    private static final long RECONNECT_MILLIS = 300;
    private static final String DATA = "data:";
    private static final AtomicInteger STREAMS = new AtomicInteger();

    /** Watches until the signal, which follows the last tap because streams must end with the converged count. */
    Void run(StopSignal stop) throws InterruptedException {
        Recorder recorder = context.recorder();
        String path =
                "/v1/likes/stream?posts=" + posts.stream().map(Http::encode).collect(Collectors.joining(","));
        while (!stop.isRequested()) {
            String name = site.name() + "-" + STREAMS.incrementAndGet();
            long begin = recorder.now();
            Http.EventStream stream = context.http().follow(site.url() + path, Map.of(), line -> record(name, line));
            while (!stop.pause(RECONNECT_MILLIS) && !stream.hasEnded()) {
                // Other threads deliver the lines.
            }
            boolean open = stop.isRequested() && !stream.hasEnded();
            stream.close();
            long end = recorder.now();
            posts.forEach(post -> recorder.add(new HistoryEvent.Watch(name, site.name(), post, begin, end, open)));
        }
        return null;
    }

    private void record(String stream, String line) {
        long at = context.recorder().now();
        if (line.startsWith(DATA) && line.contains("\"count\"")) {
            JsonNode json = Http.json(line.substring(DATA.length()));
            String post = json.path("post").asText();
            long count = json.path("count").asLong();
            context.recorder().add(new HistoryEvent.CountPushed(stream, site.name(), post, at, count));
        }
    }
}
