package dev.likewise.node.feature.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Sink;
import dev.likewise.node.http.server.StreamedBody;
import dev.likewise.node.json.Json;
import dev.likewise.node.telemetry.RequestContext;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams the change feed to one client as server-sent events (WHATWG HTML, section 9.2). The next page is read only
 * after the client has consumed the previous one, so a stalled client costs one page of memory and misses nothing. Runs
 * on the event loop, except that pages are read on separate threads.
 *
 * <p>A cursor can be several kilobytes long and exists only between pages. Therefore only the {@code checkpoint} event
 * after a page has an {@code id}, and a client that reconnects in the middle of a page receives that page again.
 */
final class ChangeStream implements StreamedBody {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeStream.class);

    /** A retirement or split invalidates a cursor without any progress, so even an idle stream reads once a second. */
    private static final int IDLE_POLLS_MAX = 10;

    /** About three seconds of retries, after which the client should use another node. */
    private static final int FAILED_READS_MAX = 30;

    private static final byte[] CHANGE = "event: change\ndata: ".getBytes(UTF_8);
    private static final byte[] END = "\n\n".getBytes(UTF_8);

    private final ChangeStreams streams;
    private final Services services;
    private final Request request;
    private final Function<String, ChangesPage> pages;
    private final LongSupplier progress;
    private final Lease lease;

    private StreamedBody.Output out;

    /** The last page that was read. */
    private ChangesPage page;

    /** The value of {@code progress} just before that page was read; negative if unknown. */
    private long progressAtLastRead = -1;

    private int idlePolls;
    private int failedReads;
    private boolean registered;
    private boolean reading;
    private boolean ended;

    /**
     * @param pages returns the page after a cursor; blocks
     * @param progress see {@link ChangesRoute#spec}
     * @param first the page that was read before the response began
     */
    ChangeStream(
            ChangeStreams streams,
            Services services,
            Request request,
            Function<String, ChangesPage> pages,
            LongSupplier progress,
            ChangesPage first) {
        this.streams = streams;
        this.services = services;
        this.request = request;
        this.pages = pages;
        this.progress = progress;
        this.page = first;
        this.lease = services.budgets().of(Resource.CHANGE_STREAMS).lease(request.chargedTo());
    }

    @Override
    public void started(StreamedBody.Output stream) {
        out = stream;
        out.write(("retry: " + Sink.retryMillis() + "\n\n").getBytes(UTF_8));
        Optional<Rejection> rejection = lease.grow(1);
        if (rejection.isPresent()) {
            end(ServiceException.of(rejection.get()));
            return;
        }
        registered = true;
        streams.register(this);
        // Send a checkpoint even for an empty first page, or a reconnect with after=end would skip changes.
        send();
        poll();
    }

    ScheduledExecutorService loop() {
        return out.loop();
    }

    /** Reads the next page if there may be one and the connection is writable. */
    void poll() {
        if (ended) {
            return;
        }
        Optional<String> invalid = request.caller().whyInvalid(services.clock().millis());
        if (invalid.isPresent()) {
            end(new ServiceException(ErrorCode.UNAUTHORIZED, invalid.get() + "; reconnect with a new one"));
        } else if (!reading && out.isWritable()) {
            long now = progress.getAsLong();
            if (page.more() || now != progressAtLastRead || ++idlePolls >= IDLE_POLLS_MAX) {
                String after = page.cursor();
                reading = true;
                streams.read(() -> read(after, now));
            }
        }
    }

    private void read(String after, long progressBefore) {
        try {
            ChangesPage read = pages.apply(after);
            loop().execute(() -> onPage(read, progressBefore));
        } catch (ServiceException e) {
            loop().execute(() -> end(e));
        } catch (RuntimeException e) {
            loop().execute(() -> onReadFailure(e));
        } catch (Error e) {
            loop().execute(() -> onReadFailure(e));
            throw e;
        }
    }

    private void onReadFailure(Throwable cause) {
        reading = false;
        if (++failedReads >= FAILED_READS_MAX) {
            LOG.warn("Ending a change stream after {} failed reads", failedReads, cause);
            end(new ServiceException(
                    ErrorCode.NOT_READABLE, "this node cannot read the change feed; use another node"));
        }
    }

    private void onPage(ChangesPage read, long progressBefore) {
        // If only the cursor has advanced, the next heartbeat delivers it.
        boolean changed = read.lines().length > 0
                || read.more() != page.more()
                || read.isBehind() != page.isBehind()
                || !read.missingCells().equals(page.missingCells());
        page = read;
        progressAtLastRead = progressBefore;
        idlePolls = 0;
        failedReads = 0;
        reading = false;
        if (changed) {
            send();
        }
        if (read.more()) {
            poll();
        }
    }

    /** Sends each line of the page as an event, and then the checkpoint. */
    private void send() {
        byte[] lines = page.lines();
        byte[] checkpoint = checkpoint();
        ByteArrayOutputStream events = new ByteArrayOutputStream(lines.length + lines.length / 4 + checkpoint.length);
        int start = 0;
        for (int at = 0; at < lines.length; at++) {
            if (lines[at] == '\n') {
                events.writeBytes(CHANGE);
                events.write(lines, start, at - start);
                events.writeBytes(END);
                start = at + 1;
            }
        }
        events.writeBytes(checkpoint);
        out.write(events.toByteArray());
        out.flush();
    }

    private record Checkpoint(boolean more, boolean behindCursor, List<String> missingCells) {}

    private byte[] checkpoint() {
        Checkpoint checkpoint = new Checkpoint(page.more(), page.isBehind(), page.missingCells());
        return ("id: " + page.cursor() + "\nevent: checkpoint\ndata: " + Json.text(checkpoint) + "\n\n")
                .getBytes(UTF_8);
    }

    /** Sends the current checkpoint as a heartbeat. The cursor may advance for a long time without a change. */
    void sendHeartbeat() {
        if (out.isWritable()) {
            out.write(checkpoint());
            out.flush();
        }
    }

    /** Ends the stream with the error that a request for the next page would have received. */
    private void end(ServiceException problem) {
        if (!ended) {
            String document = Json.text(Problems.document(problem, RequestContext.NONE));
            out.write(("event: problem\ndata: " + document + "\n\n").getBytes(UTF_8));
            out.end();
        }
    }

    @Override
    public void writable() {
        if (registered && page.more()) {
            poll();
        }
    }

    @Override
    public void ended() {
        ended = true;
        lease.release();
        if (registered) {
            streams.unregister(this);
        }
    }
}
