package dev.likewise.node.telemetry;

import dev.likewise.common.HttpProxy;
import dev.likewise.replication.proto.RequestOrigin;
import io.github.bucket4j.Bucket;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporterBuilder;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.autoconfigure.AutoConfiguredOpenTelemetrySdk;
import io.opentelemetry.sdk.common.Clock;
import io.opentelemetry.sdk.common.export.ProxyOptions;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.resources.ResourceBuilder;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The OpenTelemetry SDK of one node or gateway, which the standard {@code OTEL_*} variables configure. Unless they name
 * an endpoint or an exporter, no SDK is created. Thread-safe.
 */
public final class Tracing implements Monitored, AutoCloseable {
    /** Records nothing. */
    public static final Tracing OFF = new Tracing(null);

    /** How many sampled traces per second untrusted callers may continue. Their sampling decision is not ours. */
    static final int UNTRUSTED_PER_SECOND = 100;

    private static final Logger LOG = LoggerFactory.getLogger(Tracing.class);
    private static final String PROTOCOL = "http/protobuf";
    private static final long FLUSH_SECONDS = 3;

    /** A platform may set these variables for all of its services, but metrics and logs have their own outputs. */
    private static final Map<String, String> ONLY_TRACES = Map.of(
            "otel.traces.exporter",
            "otlp",
            "otel.exporter.otlp.traces.protocol",
            PROTOCOL,
            "otel.metrics.exporter",
            "none",
            "otel.logs.exporter",
            "none",
            "otel.propagators",
            "tracecontext");

    /** All are {@code null} while tracing is off. */
    private final OpenTelemetrySdk sdk;

    private final Tracer tracer;
    private final Bucket untrusted;

    /** Why tracing is off although the environment asks for it. */
    private final Optional<String> warning;

    Tracing(OpenTelemetrySdk sdk) {
        this(sdk, Optional.empty());
    }

    private Tracing(OpenTelemetrySdk sdk, Optional<String> warning) {
        this.warning = warning;
        this.sdk = sdk;
        tracer = sdk == null ? null : sdk.getTracer("dev.likewise");
        untrusted = sdk == null
                ? null
                : Bucket.builder()
                        .withNanosecondPrecision()
                        .addLimit(limit -> limit.capacity(UNTRUSTED_PER_SECOND)
                                .refillGreedy(UNTRUSTED_PER_SECOND, Duration.ofSeconds(1)))
                        .build();
    }

    /**
     * Starts the SDK if the environment asks for it. A platform sets these variables for all of its services, so one
     * that cannot be used only turns tracing off, with a warning.
     *
     * @param resource the attributes of this process, which the environment can override
     */
    public static Tracing start(Map<String, String> resource) {
        Tracing tracing = configure(resource);
        tracing.warning.ifPresent(LOG::warn);
        return tracing;
    }

    /** Returns the warnings that {@link #start} would log. */
    public static List<String> probe() {
        try (Tracing tracing = configure(Map.of())) {
            return tracing.warning.stream().toList();
        }
    }

    private static Tracing configure(Map<String, String> resource) {
        Optional<String> endpoint = variable("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_ENDPOINT");
        String exporters = variable("OTEL_TRACES_EXPORTER").orElse(endpoint.isPresent() ? "otlp" : "none");
        if (exporters.equals("none") || variable("OTEL_SDK_DISABLED").orElse("").equalsIgnoreCase("true")) {
            return OFF;
        }
        if (!List.of(exporters.split("\\s*,\\s*")).contains("otlp")) {
            return unusable("OTEL_TRACES_EXPORTER is '" + exporters + "' (expected: otlp or none)");
        }
        String protocol = variable("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", "OTEL_EXPORTER_OTLP_PROTOCOL")
                .orElse(PROTOCOL);
        if (!protocol.equals(PROTOCOL)) {
            return unusable("the OTLP protocol is '" + protocol + "': set OTEL_EXPORTER_OTLP_TRACES_PROTOCOL="
                    + PROTOCOL + " and OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://COLLECTOR:4318/v1/traces,"
                    + " or OTEL_TRACES_EXPORTER=none");
        }
        try {
            Optional<HttpProxy> proxy = endpoint.filter(url -> url.matches("(?i)https?://.*"))
                    .map(URI::create)
                    .filter(url -> url.getHost() != null)
                    .flatMap(url -> HttpProxy.forServer(url, System.getenv(), IllegalArgumentException::new));
            return new Tracing(AutoConfiguredOpenTelemetrySdk.builder()
                    .addPropertiesCustomizer(given -> ONLY_TRACES)
                    .addResourceCustomizer((given, properties) -> withDefaults(given, resource))
                    .addSpanExporterCustomizer((exporter, properties) -> withProxy(exporter, proxy))
                    .disableShutdownHook()
                    .build()
                    .getOpenTelemetrySdk());
        } catch (RuntimeException | LinkageError e) {
            // The SDK quotes what it rejects, and the headers hold the collector's token.
            return unusable(
                    String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("header")
                            ? "OTEL_EXPORTER_OTLP_HEADERS is not valid (expected: NAME=VALUE,NAME=VALUE)"
                            : "an OTEL_* variable cannot be used: " + e.getMessage());
        }
    }

    private static SpanExporter withProxy(SpanExporter exporter, Optional<HttpProxy> proxy) {
        if (proxy.isEmpty()) {
            return exporter;
        }
        try (exporter) {
            OtlpHttpSpanExporterBuilder builder = ((OtlpHttpSpanExporter) exporter).toBuilder();
            proxy.get().headers().forEach(builder::addHeader);
            return builder.setProxy(ProxyOptions.create(proxy.get().selector())).build();
        }
    }

    private static Tracing unusable(String reason) {
        return new Tracing(null, Optional.of("Traces are not exported, because " + reason));
    }

    /** Returns the first variable that is set. As in the SDK, a system property overrides the environment. */
    private static Optional<String> variable(String... names) {
        return Stream.of(names)
                .map(name -> System.getProperty(name.toLowerCase(Locale.ROOT).replace('_', '.'), System.getenv(name)))
                .filter(value -> value != null && !value.isBlank())
                .map(String::strip)
                .findFirst();
    }

    private static Resource withDefaults(Resource given, Map<String, String> defaults) {
        ResourceBuilder merged = given.toBuilder();
        defaults.forEach((name, value) -> {
            AttributeKey<String> key = AttributeKey.stringKey(name);
            if (Objects.equals(given.getAttribute(key), Resource.getDefault().getAttribute(key))) {
                merged.put(key, value);
            }
        });
        return merged.build();
    }

    @Override
    public void checkHealth(HealthCheck check) {
        warning.ifPresent(check::warn);
    }

    public boolean isOn() {
        return sdk != null;
    }

    /**
     * Starts the span of a client's request, and returns its context, which the caller must end. Tracing must be on.
     *
     * <p>Anyone can send a {@code traceparent} that gets a request sampled, by its flag or by its trace id. Beyond
     * {@link #UNTRUSTED_PER_SECOND}, such a request therefore starts a trace of its own, which only links to the
     * caller's. The {@code tracestate} of an untrusted caller is ignored, because it is arbitrary text.
     *
     * @param arrivedNanos the {@link System#nanoTime} at which the span begins
     * @param headers returns a header of the request, or {@code null}
     */
    public RequestContext serve(
            RequestContext request, String name, long arrivedNanos, UnaryOperator<String> headers, boolean trusted) {
        Context parent = extract(header -> trusted || header.equals("traceparent") ? headers.apply(header) : null);
        SpanContext caller = Span.fromContext(parent).getSpanContext();
        SpanBuilder builder = server(name, request.id())
                .setStartTimestamp(Clock.getDefault().now() - (System.nanoTime() - arrivedNanos), TimeUnit.NANOSECONDS);
        Span span = builder.setParent(parent).startSpan();
        if (!trusted && caller.isValid() && span.getSpanContext().isSampled() && !untrusted.tryConsume(1)) {
            // The first span is never ended, and so never exported.
            span = builder.setParent(Context.root()).addLink(caller).startSpan();
        }
        return new RequestContext(request.id(), tracer, span);
    }

    /** Returns the context of a request that a gateway or a sibling has forwarded, which the caller must end. */
    public RequestContext resume(RequestOrigin origin, String name) {
        if (origin.getId().isEmpty()) {
            return RequestContext.NONE;
        }
        if (!isOn() || origin.getTraceCount() == 0) {
            return new RequestContext(origin.getId());
        }
        Span span = server(name, origin.getId())
                .setParent(extract(origin.getTraceMap()::get))
                .startSpan();
        return new RequestContext(origin.getId(), tracer, span);
    }

    private SpanBuilder server(String name, String requestId) {
        return tracer.spanBuilder(name).setSpanKind(SpanKind.SERVER).setAttribute("likewise.request_id", requestId);
    }

    private static Context extract(UnaryOperator<String> headers) {
        return W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, UnaryOperator::apply);
    }

    /** Exports the remaining spans. Blocks for a few seconds if the collector does not respond. */
    @Override
    public void close() {
        if (isOn()) {
            sdk.shutdown().join(FLUSH_SECONDS, TimeUnit.SECONDS);
        }
    }
}
