package dev.likewise.node.http.events;

import dev.likewise.node.budget.Budget.Lease;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Sink;
import dev.likewise.node.http.server.StreamedBody;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The changes as server-sent events (WHATWG HTML, section 9.2), for one client. The next page is read only after the
 * client has taken the last one, so a client that stops reading costs one page of memory and misses nothing. Runs on the
 * event loop; read threads read the pages.
 *
 * <p>A cursor can be several kilobytes long and exists only between pages. Therefore only the {@code checkpoint} event
 * after a page has an {@code id}, and a client that reconnects in the middle of a page receives that page again.
 */
final class ChangeStream implements StreamedBody {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeStream.class);

    /** A retirement or a division invalidates a cursor without any progress, so an idle stream reads once a second. */
    private static final int IDLE_POLLS_MAX = 10;

    /** About three seconds of retries, after which the client should use another node. */
    private static final int FAILED_READS_MAX = 30;

    private static final byte[] CHANGE = JsonBytes.ascii("event: change\ndata: ");
    private static final byte[] END = JsonBytes.ascii("\n\n");
    private static final int USUAL_BYTES = 256;

    private final ChangeStreams streams;
    private final Services services;
    private final Request request;
    private final Function<String, ChangesPage> pages;
    private final LongSupplier progress;
    private final Lease lease;

    private StreamedBody.Output out;

    /** The last page that was read. */
    private ChangesPage page;

    /** The progress just before that page was read; negative if it is unknown. */
    private long progressRead = -1;

    private int idlePolls;
    private int failedReads;
    private boolean entered;
    private boolean reading;
    private boolean ended;

    /**
     * @param pages reads the page after a cursor; blocks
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
    public void begins(StreamedBody.Output stream) {
        out = stream;
        out.write(JsonBytes.ascii("retry: " + Sink.retryMillis() + "\n\n"));
        Optional<Rejection> rejection = lease.grow(1);
        if (rejection.isPresent()) {
            end(ProblemException.of(rejection.get()));
            return;
        }
        entered = true;
        streams.enter(this);
        // Also an empty first page gets its checkpoint. Otherwise a reconnect to after=end would skip changes.
        send();
        poll();
    }

    ScheduledExecutorService loop() {
        return out.loop();
    }

    /** Reads the next page if there may be one and the client can take it. */
    void poll() {
        if (ended) {
            return;
        }
        Optional<String> invalid = request.caller().whyInvalid(services.clock().millis());
        if (invalid.isPresent()) {
            end(new ProblemException(ProblemType.UNAUTHORIZED, invalid.get() + "; reconnect with a new one"));
        } else if (!reading && out.isWritable()) {
            long now = progress.getAsLong();
            if (page.more() || now != progressRead || ++idlePolls >= IDLE_POLLS_MAX) {
                String after = page.cursor();
                reading = true;
                streams.read(() -> read(after, now));
            }
        }
    }

    private void read(String after, long progressBefore) {
        try {
            ChangesPage read = pages.apply(after);
            loop().execute(() -> arrived(read, progressBefore));
        } catch (ProblemException e) {
            loop().execute(() -> end(e));
        } catch (RuntimeException e) {
            loop().execute(() -> failed(e));
        } catch (Error e) {
            loop().execute(() -> failed(e));
            throw e;
        }
    }

    private void failed(Throwable cause) {
        reading = false;
        if (++failedReads >= FAILED_READS_MAX) {
            LOG.warn("ending a stream of changes after {} failed reads", failedReads, cause);
            end(new ProblemException(ProblemType.NOT_READABLE, "the changes cannot be read here; use another node"));
        }
    }

    private void arrived(ChangesPage read, long progressBefore) {
        // If only the cursor has moved, it waits for the next heartbeat.
        boolean hasNews = read.lines().length > 0
                || read.more() != page.more()
                || read.isBehind() != page.isBehind()
                || !read.missingCells().equals(page.missingCells());
        page = read;
        progressRead = progressBefore;
        idlePolls = 0;
        failedReads = 0;
        reading = false;
        if (hasNews) {
            send();
        }
        if (read.more()) {
            poll();
        }
    }

    /** Sends each line of the page as an event, and then the checkpoint. */
    private void send() {
        byte[] lines = page.lines();
        JsonBytes events =
                new JsonBytes(lines.length + lines.length / 4 + page.cursor().length() + USUAL_BYTES);
        int start = 0;
        for (int at = 0; at < lines.length; at++) {
            if (lines[at] == '\n') {
                events.raw(CHANGE).raw(Arrays.copyOfRange(lines, start, at)).raw(END);
                start = at + 1;
            }
        }
        out.write(checkpoint(events).toBytes());
        out.flush();
    }

    private JsonBytes checkpoint(JsonBytes events) {
        events.plain("id: ").plain(page.cursor());
        events.plain("\nevent: checkpoint\ndata: {\"more\":").bool(page.more());
        events.plain(",\"behind_cursor\":").bool(page.isBehind());
        events.plain(",\"missing_cells\":[");
        for (int i = 0; i < page.missingCells().size(); i++) {
            events.plain(i == 0 ? "" : ",").string(page.missingCells().get(i));
        }
        return events.plain("]}").raw(END);
    }

    /** Sends the current checkpoint as a heartbeat. The cursor may advance for a long time without a change. */
    void beat() {
        if (out.isWritable()) {
            out.write(checkpoint(new JsonBytes(page.cursor().length() + USUAL_BYTES))
                    .toBytes());
            out.flush();
        }
    }

    /** Ends the stream with the problem that a request for the next page would get. */
    private void end(ProblemException problem) {
        if (!ended) {
            out.write(problem.json(new JsonBytes(USUAL_BYTES).plain("event: problem\ndata: "))
                    .raw(END)
                    .toBytes());
            out.end();
        }
    }

    @Override
    public void writable() {
        if (entered && page.more()) {
            poll();
        }
    }

    @Override
    public void ended() {
        ended = true;
        lease.release();
        if (entered) {
            streams.leave(this);
        }
    }
}
