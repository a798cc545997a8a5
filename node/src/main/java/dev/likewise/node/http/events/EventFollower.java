package dev.likewise.node.http.events;

import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Sink;
import dev.likewise.node.http.server.StreamedBody;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client that follows the events. It gets the next page only after it has taken the last one. So a client that
 * stops reading costs one page of memory, and misses nothing. Runs on the event loop; read threads read the pages.
 */
final class EventFollower implements StreamedBody {
    private static final Logger LOG = LoggerFactory.getLogger(EventFollower.class);
    private static final int PAGE_EVENTS = 100;
    private static final byte[] ID = JsonBytes.ascii("id: ");
    private static final byte[] BEAT = JsonBytes.ascii("\n:\n\n");

    private final EventHub hub;
    private final ReadPool pool;
    private final BooleanSupplier expired;
    /** The last page that was read. */
    private EventPage page;

    private StreamedBody.Output out;
    private boolean reading;
    private boolean ended;

    /**
     * @param expired whether the caller's token has expired
     * @param first the page that was read before the response began
     */
    EventFollower(EventHub hub, ReadPool pool, BooleanSupplier expired, EventPage first) {
        this.hub = hub;
        this.pool = pool;
        this.expired = expired;
        this.page = first;
    }

    @Override
    public void begins(StreamedBody.Output stream) {
        out = stream;
        out.write(JsonBytes.ascii("retry: " + Sink.retryMillis() + "\n\n"));
        hub.enter(this);
        arrived(page);
    }

    private void arrived(EventPage read) {
        reading = false;
        page = read;
        read.lines().forEach(line -> out.write(line.serverSent()));
        out.flush();
        poll();
    }

    ScheduledExecutorService loop() {
        return out.loop();
    }

    /** Reads the next page if there is one and the client can take it. */
    void poll() {
        if (!reading && !ended && out.isWritable() && page.mayGoOn()) {
            EventPage after = page;
            // If the pool is full, the next poll tries again.
            reading = pool.offer(() -> read(after));
        }
    }

    private void read(EventPage after) {
        try {
            EventPage read = after.next(PAGE_EVENTS);
            loop().execute(() -> arrived(read));
        } catch (ProblemException e) {
            // The client gets the problem when it reconnects with its cursor.
            loop().execute(() -> out.end());
        } catch (RuntimeException e) {
            LOG.debug("Events could not be read; the next poll tries again", e);
            loop().execute(() -> reading = false);
        }
    }

    @Override
    public void writable() {
        poll();
    }

    /** Sends a heartbeat with the current cursor. The cursor may advance for a long time without an event. */
    void beat() {
        if (expired.getAsBoolean()) {
            out.end();
        } else if (out.isWritable()) {
            out.write(ID);
            out.write(JsonBytes.ascii(page.cursor()));
            out.write(BEAT);
            out.flush();
        }
    }

    @Override
    public void ended() {
        ended = true;
        hub.leave(this);
    }
}
