package dev.likewise.node.telemetry;

import dev.likewise.replication.proto.RequestOrigin;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.slf4j.spi.LoggingEventBuilder;

/** Identifies a request in the logs of all processes that work on it. Immutable. */
public final class RequestContext {
    /** The context of work that belongs to no single request. */
    public static final RequestContext NONE = new RequestContext("");

    /** Covers the ids of common proxies and load balancers, and is too short for a JWT. */
    private static final Pattern WELL_FORMED = Pattern.compile("[A-Za-z0-9._:+/=-]{1,64}");

    private final String id;

    private RequestContext(String id) {
        this.id = id;
    }

    /**
     * Returns the context of a new request.
     *
     * @param proposed the caller's id, which is replaced by a random one if it is {@code null} or malformed
     */
    public static RequestContext accepting(String proposed) {
        return new RequestContext(
                proposed != null && WELL_FORMED.matcher(proposed).matches()
                        ? proposed
                        : HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()));
    }

    /** Returns the context of a request that a gateway or a sibling has forwarded. */
    public static RequestContext forwarded(RequestOrigin origin) {
        return origin.getId().isEmpty() ? NONE : new RequestContext(origin.getId());
    }

    /** Returns what another process needs to continue this request. */
    public RequestOrigin toOrigin() {
        return RequestOrigin.newBuilder().setId(id).build();
    }

    /** Returns the request id, which is empty for {@link #NONE}. A caller may have chosen it, so it need not be unique. */
    public String id() {
        return id;
    }

    /** Adds the fields that identify this request to a log entry. */
    public LoggingEventBuilder addTo(LoggingEventBuilder entry) {
        return id.isEmpty() ? entry : entry.addKeyValue("request_id", id);
    }
}
