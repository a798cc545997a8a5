package dev.likewise.node.http.live;

import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Sink;
import dev.likewise.node.http.server.StreamedBody;
import java.util.List;

/** Counts as server-sent events (WHATWG HTML, section 9.2), for one client. On the event loop. */
final class EventStream implements StreamedBody, Viewing.Form {
    private static final byte[] COMMENT = JsonBytes.ascii(":\n\n");
    private static final byte[] NOTHING = {};

    private final LiveHub hub;
    private final Request request;
    private final List<LiveCount> first;
    private StreamedBody.Output out;
    private Viewing viewing;

    /** @param first the counts that are sent at once */
    EventStream(LiveHub hub, Request request, List<LiveCount> first) {
        this.hub = hub;
        this.request = request;
        this.first = first;
    }

    @Override
    public void begins(StreamedBody.Output stream) {
        out = stream;
        hub.counters().stream(1);
        viewing = new Viewing(hub, request, out, this);
        out.write(JsonBytes.ascii("retry: " + Sink.retryMillis() + "\n\n"));
        if (viewing.reserve(first.size()).isPresent()) {
            // Others have taken the room since the route checked it. The client reconnects and then learns why.
            out.end();
            return;
        }
        first.forEach(count -> viewing.watch(count.post(), false, count.with(), count));
    }

    @Override
    public void writable() {
        viewing.push();
    }

    @Override
    public byte[] shown(LiveCount count, Boolean liked) {
        return count.event();
    }

    /** A stream sends nothing for a hidden count. */
    @Override
    public byte[] hidden(String post, Boolean liked) {
        return NOTHING;
    }

    @Override
    public void beat() {
        if (request.caller().whyInvalid(hub.services().clock().millis()).isPresent()) {
            out.end();
        } else if (out.isWritable()) {
            out.write(COMMENT);
            out.flush();
        }
    }

    @Override
    public void ended() {
        hub.counters().stream(-1);
        viewing.end();
    }
}
