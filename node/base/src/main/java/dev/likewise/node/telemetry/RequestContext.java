package dev.likewise.node.telemetry;

import dev.likewise.replication.proto.RequestOrigin;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import java.util.HexFormat;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Identifies a request in the logs and traces of all processes that work on it. It is passed explicitly, because a
 * request changes threads. While {@link Tracing} is off it has no span, and the methods for spans do nothing.
 * Thread-safe.
 */
public final class RequestContext {
    /** The context of work that belongs to no single request. */
    public static final RequestContext NONE = new RequestContext("");

    /** Covers the ids of common proxies and load balancers, and is too short for a JWT. */
    private static final Pattern WELL_FORMED = Pattern.compile("[A-Za-z0-9._:+/=-]{1,64}");

    private final String id;

    /** Both are {@code null} if the request is not traced. */
    private final Tracer tracer;

    private final Span span;

    RequestContext(String id) {
        this(id, null, null);
    }

    RequestContext(String id, Tracer tracer, Span span) {
        this.id = id;
        this.tracer = tracer;
        this.span = span;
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

    /** Returns what another process needs to {@linkplain Tracing#resume resume} this request. */
    public RequestOrigin toOrigin() {
        RequestOrigin.Builder origin = RequestOrigin.newBuilder().setId(id);
        if (span != null) {
            W3CTraceContextPropagator.getInstance()
                    .inject(Context.root().with(span), origin, RequestOrigin.Builder::putTrace);
        }
        return origin.build();
    }

    /** Returns the request id, which is empty for {@link #NONE}. A caller may have chosen it, so it need not be unique. */
    public String id() {
        return id;
    }

    /** Adds the fields that identify this request to a log entry. */
    public LoggingEventBuilder addTo(LoggingEventBuilder entry) {
        LoggingEventBuilder named = id.isEmpty() ? entry : entry.addKeyValue("request_id", id);
        return isSampled() ? named.addKeyValue("trace_id", span.getSpanContext().getTraceId()) : named;
    }

    /** Returns the context for work that outlasts this request, and would otherwise add spans without end. */
    public RequestContext withoutSpan() {
        return span == null ? this : new RequestContext(id);
    }

    /** Starts the span of a call to another process, and returns its context, which the caller must {@link #end}. */
    public RequestContext forward(String name) {
        return span == null
                ? this
                : new RequestContext(
                        id, tracer, child(name).setSpanKind(SpanKind.CLIENT).startSpan());
    }

    /** Starts to time a write that enters the engine. Returns {@code null} unless this request is sampled. */
    public WriteSpans write() {
        return isSampled() ? new WriteSpans(this) : null;
    }

    /** Adds an attribute to the span. The value must contain no text that a client has chosen. */
    public RequestContext tag(String name, String value) {
        if (span != null) {
            span.setAttribute(name, value);
        }
        return this;
    }

    /** Like {@link #tag(String, String)}, for a number. */
    public RequestContext tag(String name, long value) {
        if (span != null) {
            span.setAttribute(name, value);
        }
        return this;
    }

    /**
     * Ends the span. Later calls do nothing.
     *
     * @param error the type of the failure, which is never a message; {@code null} after a success
     */
    public void end(String error) {
        if (span != null) {
            markFailed(span, error).end();
        }
    }

    static Span markFailed(Span span, String error) {
        return error == null ? span : span.setStatus(StatusCode.ERROR).setAttribute("error.type", error);
    }

    SpanBuilder child(String name) {
        return tracer.spanBuilder(name).setParent(Context.root().with(span));
    }

    private boolean isSampled() {
        return span != null && span.getSpanContext().isSampled();
    }
}
