package dev.likewise.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpServer;
import dev.likewise.client.Durability;
import dev.likewise.client.Likewise;
import dev.likewise.client.RejectedException;
import dev.likewise.node.Node;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.http.auth.TestTokens;
import dev.likewise.testkit.FreePorts;
import dev.likewise.testkit.JavaProcess;
import dev.likewise.testkit.LenientSettings;
import dev.likewise.testkit.Slow;
import dev.likewise.testkit.Waits;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The traces of a gateway and two siblings, as processes that export OTLP to a receiver in this one. */
@Slow
class TracesTest {
    private static final String USER = "zq7-ann";
    private static final String WORDS = "zq7-words";
    private static final String BACK_END = TestTokens.longLived("shop", "users:act posts:write");
    private static final Tracer APPLICATION = SdkTracerProvider.builder()
            .addSpanProcessor(SimpleSpanProcessor.create(SpanExporter.composite()))
            .build()
            .get("shop");
    private static final List<byte[]> EXPORTS = new CopyOnWriteArrayList<>();
    private static final List<Received> SPANS = new CopyOnWriteArrayList<>();
    private static final Map<String, JavaProcess> PROCESSES = new HashMap<>();
    private static final Map<String, String> URLS = new HashMap<>();
    private static final AtomicInteger USERS = new AtomicInteger();

    @TempDir
    static Path dir;

    private static HttpServer receiver;

    private record Received(String service, String node, Span span) {}

    @BeforeAll
    static void start() throws IOException {
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/v1/traces", exchange -> {
            try (exchange) {
                receive(exchange.getRequestBody().readAllBytes());
                exchange.sendResponseHeaders(200, -1);
            }
        });
        receiver.start();
        Files.writeString(dir.resolve("secret"), TestTokens.SECRET);
        String gossip = address();
        String[] admins = {address(), address()};
        Node.initialize(NodeConfig.of("c", "us", "us-1", dir.resolve("us-1")));
        startNode("us-1", admins[0], "--gossip=" + gossip);
        startNode("us-2", admins[1], "--gossip=" + address(), "--peer=" + gossip);
        launch(
                "gateway",
                "100",
                LenientSettings.forGateway(
                        "gateway",
                        "--name=gateway",
                        "--admin=" + address(),
                        "--cell-url=a=http://" + admins[0],
                        "--cell-url=a=http://" + admins[1]));
        try (Likewise likes = client("gateway", BACK_END)) {
            await().until(() -> likes.as(newUser()).like("p").durability() == Durability.REGION);
        }
    }

    private static String address() {
        return "127.0.0.1:" + FreePorts.next();
    }

    private static void startNode(String name, String admin, String... more) {
        launch(
                name,
                "100",
                LenientSettings.forNode(Stream.concat(
                                Stream.of(
                                        "node",
                                        "--cluster=c",
                                        "--cell=a",
                                        "--name=" + name,
                                        "--admin=" + admin,
                                        "--data=" + dir.resolve(name)),
                                Stream.of(more))
                        .toArray(String[]::new)));
    }

    private static void launch(String name, String exportMillis, String... command) {
        String http = address();
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("--region=us", "--http=" + http, "--jwt-secret-file=" + dir.resolve("secret")));
        arguments.addAll(List.of("--access-log", "--log-level=debug", "--drain-notice=0ms"));
        Map<String, String> environment = Map.of(
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                "http://127.0.0.1:" + receiver.getAddress().getPort(),
                "OTEL_TRACES_SAMPLER",
                "parentbased_always_off",
                "OTEL_BSP_SCHEDULE_DELAY",
                exportMillis);
        JavaProcess process = new JavaProcess(
                dir.resolve(name + ".log"), environment, "dev.likewise.cli.Main", arguments.toArray(String[]::new));
        PROCESSES.put(name, process);
        URLS.put(name, "http://" + http);
        await().until(() -> {
            assertThat(process.isAlive()).as(process.log()).isTrue();
            return process.log().lines().anyMatch("ready"::equals);
        });
    }

    private static void receive(byte[] export) throws IOException {
        EXPORTS.add(export);
        for (ResourceSpans process : ExportTraceServiceRequest.parseFrom(export).getResourceSpansList()) {
            List<KeyValue> resource = process.getResource().getAttributesList();
            process.getScopeSpansList().stream()
                    .flatMap(scope -> scope.getSpansList().stream())
                    .forEach(span -> SPANS.add(new Received(
                            attribute(resource, "service.name"), attribute(resource, "likewise.node"), span)));
        }
    }

    private static String attribute(List<KeyValue> attributes, String name) {
        return attributes.stream()
                .filter(attribute -> attribute.getKey().equals(name))
                .map(attribute -> attribute.getValue().getStringValue())
                .findFirst()
                .orElse("");
    }

    @AfterAll
    static void stop() {
        PROCESSES.values().forEach(JavaProcess::close);
        receiver.stop(0);
    }

    private static String newUser() {
        return USER + USERS.incrementAndGet();
    }

    private static Likewise client(String server, String token) {
        return Likewise.builder()
                .seed(URLS.get(server))
                .discovery(false)
                .token(() -> token)
                .timeout(Waits.TIMEOUT)
                .attemptTimeout(Waits.TIMEOUT)
                .context(
                        headers -> W3CTraceContextPropagator.getInstance().inject(Context.current(), headers, Map::put))
                .build();
    }

    /** Makes calls within a span of the application, and returns that span. */
    private static SpanContext traced(String server, String token, Consumer<Likewise> calls) {
        var span = APPLICATION.spanBuilder("checkout").startSpan();
        try (Likewise likes = client(server, token);
                Scope scope = span.makeCurrent()) {
            assertThat(scope).isNotNull();
            assertThat(span.getSpanContext().isSampled()).isTrue();
            calls.accept(likes);
        }
        return span.getSpanContext();
    }

    private static String hex(ByteString id) {
        return HexFormat.of().formatHex(id.toByteArray());
    }

    private static List<Received> spansOf(SpanContext root) {
        return SPANS.stream()
                .filter(received -> hex(received.span().getTraceId()).equals(root.getTraceId()))
                .sorted(Comparator.comparingLong(received -> received.span().getStartTimeUnixNano()))
                .toList();
    }

    /** Draws the spans below the application's, as far as they have arrived. */
    private static String tree(SpanContext root) {
        return tree(spansOf(root), root.getSpanId(), "");
    }

    private static String tree(List<Received> spans, String parent, String indent) {
        StringBuilder lines = new StringBuilder();
        for (Received received : spans) {
            Span span = received.span();
            if (hex(span.getParentSpanId()).equals(parent)) {
                lines.append(indent + received.service() + ": " + span.getName() + "\n");
                lines.append(tree(spans, hex(span.getSpanId()), indent + "  "));
            }
        }
        return lines.toString();
    }

    @Test
    void oneTraceShowsALikeFromTheClientToTheSiblingsAcknowledgment() {
        SpanContext root = traced(
                "gateway", BACK_END, likes -> likes.as(newUser()).likeAsync("p").join());

        await().untilAsserted(() -> assertThat(tree(root)).isEqualTo("""
                likewise-gateway: POST /v1/posts/{post}/likes
                  likewise-gateway: forward to cell
                    likewise: serve gateway
                      likewise: commit
                      likewise: wait for acks
                """));
        List<Span> spans = spansOf(root).stream().map(Received::span).toList();
        Span commit = spans.get(3);
        Span wait = spans.get(4);
        assertThat(attribute(wait.getAttributesList(), "likewise.durability")).isEqualTo("region");
        assertThat(List.of(commit.getStartTimeUnixNano(), commit.getEndTimeUnixNano(), wait.getEndTimeUnixNano()))
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(wait.getStartTimeUnixNano()).isEqualTo(commit.getEndTimeUnixNano());
        String id = attribute(spans.get(0).getAttributesList(), "likewise.request_id");
        assertThat(attribute(spans.get(2).getAttributesList(), "likewise.request_id"))
                .isNotEmpty()
                .isEqualTo(id);
        await().until(() ->
                PROCESSES.get("gateway").log().contains("request_id=" + id + " trace_id=" + root.getTraceId()));
    }

    @Test
    void traceAndRequestIdFollowALikeAndAReadToTheHomeNode() {
        String user = await().until(TracesTest::newUser, candidate -> {
            SpanContext probe =
                    traced("us-1", BACK_END, likes -> likes.as(candidate).like("p"));
            await().until(() -> tree(probe).contains("commit"));
            return tree(probe).contains("sibling\n");
        });

        SpanContext like = traced("us-1", BACK_END, likes -> likes.as(user).like("q"));
        SpanContext read = traced("us-1", BACK_END, likes -> likes.as(user).lookup("q"));

        await().untilAsserted(() -> assertThat(tree(like)).isEqualTo("""
                likewise: POST /v1/posts/{post}/likes
                  likewise: forward to sibling
                    likewise: serve sibling
                      likewise: commit
                      likewise: wait for acks
                """));
        await().until(() -> tree(read).endsWith("  likewise: forward to sibling\n    likewise: serve sibling\n"));
        for (SpanContext root : List.of(like, read)) {
            List<Received> spans = spansOf(root);
            assertThat(spans.subList(0, 3)).map(Received::node).containsExactly("us-1", "us-1", "us-2");
            assertThat(attribute(spans.get(2).span().getAttributesList(), "likewise.request_id"))
                    .isNotEmpty()
                    .isEqualTo(attribute(spans.get(0).span().getAttributesList(), "likewise.request_id"));
        }
    }

    @Test
    void settingsThroughAGatewayShowTheirCommit() {
        SpanContext root = traced("gateway", BACK_END, likes -> likes.setAuthor("mine", newUser(), false));

        await().until(() -> tree(root).contains("    likewise: serve gateway\n      likewise: commit\n"));
    }

    @Test
    void noSpanOrLogHasATokenACommentOrAUser() {
        String token = TestTokens.longLived(USER, "");
        String expired = TestTokens.expiring(USER, 1);
        SpanContext comment = traced("gateway", token, likes -> {
            likes.self().comments("zq7-post").add(WORDS);
            assertThatThrownBy(() -> likes.self().comments("zq7-post").add(WORDS + "\u0000"))
                    .isInstanceOf(RejectedException.class);
        });
        SpanContext rejected = traced(
                "gateway",
                expired,
                likes -> assertThatThrownBy(() -> likes.self().like("zq7-post")).isInstanceOf(RejectedException.class));

        // The accepted comment takes two calls to the cell, because the gateway charges it between them.
        await().until(() -> tree(comment).contains("commit")
                && tree(comment)
                                .lines()
                                .filter(line -> line.endsWith("serve gateway"))
                                .count()
                        == 3
                && !tree(rejected).isEmpty());
        assertThat(Stream.concat(
                        EXPORTS.stream().map(export -> new String(export, StandardCharsets.ISO_8859_1)),
                        PROCESSES.values().stream().map(JavaProcess::log)))
                .allSatisfy(text -> assertThat(text)
                        .doesNotContain(WORDS, USER, "zq7-post")
                        .doesNotContain(token.split("\\."))
                        .doesNotContain(expired.split("\\."))
                        .doesNotContain(BACK_END.split("\\.")));
    }

    @Test
    void stoppingProcessExportsItsLastSpans() {
        Node.initialize(NodeConfig.of("other", "us", "late", dir.resolve("late")));
        launch(
                "late",
                "3600000",
                LenientSettings.forNode(
                        "node",
                        "--cluster=other",
                        "--name=late",
                        "--admin=" + address(),
                        "--gossip=" + address(),
                        "--data=" + dir.resolve("late")));
        SpanContext root = traced("late", BACK_END, likes -> likes.as(newUser()).like("p"));

        PROCESSES.get("late").handle().destroy();

        await().untilAsserted(() ->
                assertThat(tree(root)).isEqualTo("likewise: POST /v1/posts/{post}/likes\n  likewise: commit\n"));
    }
}
