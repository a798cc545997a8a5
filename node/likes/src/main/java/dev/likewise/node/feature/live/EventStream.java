package dev.likewise.node.feature.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.crdt.Subject;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Sink;
import dev.likewise.node.http.server.StreamedBody;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Streams counts to one client as server-sent events (WHATWG HTML, section 9.2). Confined to the event loop. */
final class EventStream implements StreamedBody, LiveClient.Protocol {
    private static final byte[] COMMENT = ":\n\n".getBytes(UTF_8);
    private static final byte[] NOTHING = {};

    private final LiveHub hub;
    private final Request request;
    private final List<Subject> subjects;
    private final Set<String> with;
    private final Map<Subject, LiveCount> initialCounts = new HashMap<>();
    private StreamedBody.Output out;
    private LiveClient client;

    /**
     * @param first the counts to send immediately; the others follow as soon as they are available
     */
    EventStream(LiveHub hub, Request request, List<Subject> subjects, Set<String> with, List<LiveCount> first) {
        this.hub = hub;
        this.request = request;
        this.subjects = subjects;
        this.with = with;
        first.forEach(count -> initialCounts.put(count.subject(), count));
    }

    @Override
    public void started(StreamedBody.Output stream) {
        out = stream;
        hub.counters().streams().increment();
        client = LiveClient.open(hub, request, out, this);
        out.write(("retry: " + Sink.retryMillis() + "\n\n").getBytes(UTF_8));
        if (client.reserve(subjects.size()).isPresent()) {
            // The budget was exhausted after the route checked it. The client reconnects and then receives the error.
            out.end();
            return;
        }
        subjects.forEach(subject -> client.watch(subject, false, with, initialCounts.get(subject)));
    }

    @Override
    public void writable() {
        client.push();
    }

    @Override
    public byte[] encodeCount(LiveCount count, Boolean liked) {
        return count.event();
    }

    /** A stream sends nothing for a hidden count. */
    @Override
    public byte[] encodeHidden(Subject subject, Boolean liked) {
        return NOTHING;
    }

    @Override
    public void heartbeat() {
        if (request.caller().whyInvalid(hub.services().clock().millis()).isPresent()) {
            out.end();
        } else if (out.isWritable()) {
            out.write(COMMENT);
            out.flush();
        }
    }

    @Override
    public void evicted() {
        out.end();
    }

    @Override
    public void ended() {
        hub.counters().streams().decrement();
        client.end();
    }
}
