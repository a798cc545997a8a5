package dev.likewise.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TracingTest {
    /** A ratio sampler accepts this id at any ratio. */
    private static final String TRACE = "4bf92f3577b34da60000000000000001";

    private static final String ENDPOINT = "otel.exporter.otlp.endpoint";
    private static final String COLLECTOR = "http://127.0.0.1:1";
    private static final int FLOOD = 2_000;

    private static Tracing sampling(Sampler sampler) {
        return new Tracing(OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite()))
                        .setSampler(sampler)
                        .build())
                .build());
    }

    /** Returns the trace context that a request passes on. */
    private static Map<String, String> serve(Tracing tracing, String flags, boolean trusted) {
        Map<String, String> headers =
                Map.of("traceparent", "00-" + TRACE + "-00f067aa0ba902b7-" + flags, "tracestate", "any=text");
        return tracing.serve(RequestContext.accepting(null), "GET /", System.nanoTime(), headers::get, trusted)
                .toOrigin()
                .getTraceMap();
    }

    private static boolean isSampled(Map<String, String> trace) {
        return (Integer.parseInt(trace.get("traceparent").substring(53), 16) & 1) == 1;
    }

    @Test
    void untrustedCallersCannotForceSamplingByFlagOrByTraceId() {
        Map<String, Sampler> attacks =
                Map.of("01", Sampler.parentBased(Sampler.alwaysOff()), "00", Sampler.traceIdRatioBased(1e-9));
        attacks.forEach((flags, sampler) -> {
            long start = System.nanoTime();
            try (Tracing tracing = sampling(sampler)) {
                long sampled = Stream.generate(() -> serve(tracing, flags, false))
                        .limit(FLOOD)
                        .filter(TracingTest::isSampled)
                        .count();

                long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
                assertThat(sampled)
                        .isBetween((long) Tracing.UNTRUSTED_PER_SECOND, Tracing.UNTRUSTED_PER_SECOND * (2 + seconds));
                assertThat(Stream.generate(() -> serve(tracing, flags, true)).limit(FLOOD))
                        .as("a back end, during the flood")
                        .allMatch(trace ->
                                isSampled(trace) && trace.get("traceparent").contains(TRACE));
            }
        });
    }

    @Test
    void browserContinuesItsTraceButNotItsTraceState() {
        try (Tracing tracing = sampling(Sampler.parentBased(Sampler.alwaysOff()))) {
            assertThat(serve(tracing, "01", false))
                    .matches(TracingTest::isSampled)
                    .containsOnlyKeys("traceparent")
                    .extractingByKey("traceparent")
                    .asString()
                    .contains(TRACE);
            assertThat(serve(tracing, "01", true)).containsEntry("tracestate", "any=text");
        }
    }

    private static <T> T with(Map<String, String> properties, Supplier<T> action) {
        properties.forEach(System::setProperty);
        try {
            return action.get();
        } finally {
            properties.keySet().forEach(System::clearProperty);
        }
    }

    private static Tracing start(Map<String, String> properties) {
        return with(properties, () -> Tracing.start(Map.of()));
    }

    /** Returns the warning with which tracing stays off. */
    private static String warning(Map<String, String> properties) {
        assertThat(start(properties).isOn()).isFalse();
        List<String> warnings = with(properties, Tracing::probe);
        assertThat(warnings).singleElement().asString().startsWith("Traces are not exported, because ");
        return warnings.get(0);
    }

    @Test
    void staysOffUnlessAnEndpointOrAnExporterIsNamed() {
        for (Map<String, String> properties : List.of(
                Map.of("otel.service.name", "shop"),
                Map.of(ENDPOINT, ""),
                Map.of(ENDPOINT, COLLECTOR, "otel.traces.exporter", "none"),
                Map.of(ENDPOINT, COLLECTOR, "otel.sdk.disabled", "TRUE"))) {
            assertThat(start(properties)).isSameAs(Tracing.OFF);
        }
    }

    @Test
    void adviceForGrpcWorksAlongsideAPlatformsOtherVariables() {
        String protocol = "otel.exporter.otlp.protocol";
        assertThat(warning(Map.of(ENDPOINT, COLLECTOR, protocol, "grpc")))
                .contains("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=http/protobuf");

        try (Tracing tracing = start(Map.of(
                ENDPOINT,
                COLLECTOR,
                protocol,
                "grpc",
                "otel.exporter.otlp.traces.protocol",
                "http/protobuf",
                "otel.traces.exporter",
                "console, otlp",
                "otel.metrics.exporter",
                "prometheus",
                "otel.propagators",
                "b3"))) {
            assertThat(tracing.isOn()).isTrue();
        }
    }

    @Test
    void unusableVariableOnlyWarnsAndDoesNotRevealTheCollectorsToken() {
        for (String headers : List.of("Bearer zq7", "=zq7", "Authorization=zq7%zz")) {
            assertThat(warning(Map.of(ENDPOINT, COLLECTOR, "otel.exporter.otlp.headers", headers)))
                    .contains("OTEL_EXPORTER_OTLP_HEADERS")
                    .doesNotContain("zq7");
        }
        assertThat(warning(Map.of(ENDPOINT, "collector:4318"))).contains("endpoint");
        assertThat(warning(Map.of("otel.traces.exporter", "zipkin"))).contains("OTEL_TRACES_EXPORTER");
        assertThat(warning(Map.of(ENDPOINT, COLLECTOR, "otel.traces.sampler", "xray")))
                .contains("xray");
    }
}
