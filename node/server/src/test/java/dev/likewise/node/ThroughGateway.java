package dev.likewise.node;

import dev.likewise.crdt.UserRange;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.config.NodeConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Reruns tests of the public API against a gateway over two cells. A class with this extension has one nested subclass
 * for each such test class. The tests' helpers check {@link #isOn}, and then start a gateway in place of a node.
 */
public final class ThroughGateway implements BeforeAllCallback, AfterAllCallback, ExecutionCondition {
    /** The inherited tests that cannot apply to a gateway, each as {@code "method: reason"}. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    public @interface Except {
        String[] value();
    }

    /** The settings in which a gateway or a second cell differs from the node of a test. */
    private static final Set<String> OWN = Set.of("name", "http", "admin", "link-timeout");

    /** The gateway in front of a node of cell a, and the node of cell b in the same region. */
    private record Front(Gateway gateway, Node second) {}

    private static final Map<Node, Front> FRONTS = new ConcurrentHashMap<>();
    private static final Map<TestCluster, TestCluster> SECOND_CELLS = new HashMap<>();
    private static final List<TestCells> STARTED = new ArrayList<>();
    private static final Set<AutoCloseable> RUNNING = ConcurrentHashMap.newKeySet();
    private static Path dir;
    private static volatile boolean on;

    public static boolean isOn() {
        return on;
    }

    /**
     * Returns what must be closed at the end of the test class; anything that closes earlier removes itself. JUnit also
     * creates an instance for a skipped test and runs no {@code @AfterEach} for it, so its gateway would disturb all
     * later tests.
     */
    public static Set<AutoCloseable> running() {
        return RUNNING;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        if (context.getRequiredTestClass().isMemberClass()) {
            dir = Files.createTempDirectory("likewise-cells-");
            on = true;
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        if (on) {
            on = false;
            for (AutoCloseable left : List.copyOf(RUNNING)) {
                left.close();
            }
            STARTED.forEach(TestCells::close);
            SECOND_CELLS.values().forEach(TestCluster::close);
            STARTED.clear();
            SECOND_CELLS.clear();
            FRONTS.clear();
            try (Stream<Path> files = Files.walk(dir)) {
                files.sorted(Comparator.reverseOrder())
                        .forEach(file -> file.toFile().delete());
            }
        }
    }

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        Class<?> tests = context.getRequiredTestClass();
        Except except = tests.getAnnotation(Except.class);
        for (String line : except == null ? new String[0] : except.value()) {
            String method = line.substring(0, line.indexOf(": "));
            Assertions.assertThat(Arrays.stream(tests.getSuperclass().getDeclaredMethods()))
                    .as("the tests of %s", tests.getSuperclass())
                    .anyMatch(one -> one.getName().equals(method));
            if (context.getTestMethod()
                    .filter(one -> one.getName().equals(method))
                    .isPresent()) {
                return ConditionEvaluationResult.disabled(line);
            }
        }
        return ConditionEvaluationResult.enabled("it applies to a gateway");
    }

    /**
     * Starts a real node. In gateway mode, that node belongs to cell a, and a node of cell b and a gateway start with
     * the same settings and run until the end of the test class.
     */
    public static Node start(TestCluster cluster, NodeConfig config) {
        if (!on) {
            return cluster.bootstrap(config);
        }
        Node first = cluster.bootstrap(config.with("cell", "a"));
        TestCluster secondCell = SECOND_CELLS.computeIfAbsent(cluster, unused -> new TestCluster(newDirectory()));
        NodeConfig usual = secondCell.config(config.region(), config.name());
        String peers = usual.effective().get("peer");
        Node second = secondCell.bootstrap(config.with("cell", "b")
                .with("data", usual.data().toString())
                .with("peer", peers.isEmpty() ? new String[0] : peers.split(", ?")));
        // An additional region must not create a second map.
        cluster.awaitSame(node -> node.cell().map());
        secondCell.awaitSame(node -> node.cell().map());

        TestCells cells = new TestCells(dir);
        STARTED.add(cells);
        Map<String, String> settings = new HashMap<>(cells.config(config.region())
                .with("cell-url", "a=" + TestCells.adminUrl(first), "b=" + TestCells.adminUrl(second))
                .with("count-cache", "0ms")
                .effective());
        settings.replaceAll(
                (name, own) -> OWN.contains(name) ? own : config.effective().getOrDefault(name, own));
        Map<String, List<String>> flags = new HashMap<>();
        settings.values().removeIf(String::isEmpty);
        settings.forEach((name, value) -> flags.put(name, List.of(value)));
        FRONTS.put(first, new Front(cells.start(GatewayConfig.parse(flags, Map.of())), second));
        awaitReady(FRONTS.get(first).gateway());
        return first;
    }

    /** Waits until a gateway has the map and has been served by each cell for a short time. */
    public static void awaitReady(Gateway gateway) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(2))
                .until(() -> gateway.client().isMapConverged()
                        && gateway.status().cellsNotReached().isEmpty()
                        && gateway.view().freshness().asOf().isAfter(Instant.EPOCH));
    }

    private static Path newDirectory() {
        try {
            return Files.createTempDirectory(dir, "b");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The public port of a node from {@link #start}, or of its gateway. */
    public static InetSocketAddress http(Node node) {
        return on ? FRONTS.get(node).gateway().httpAddress() : node.httpAddress();
    }

    /** As {@link #http}, for the admin port. */
    public static InetSocketAddress admin(Node node) {
        return on ? FRONTS.get(node).gateway().adminAddress() : node.adminAddress();
    }

    /** As {@link #http}, for the Redis protocol. */
    public static InetSocketAddress redis(Node node) {
        return (on ? FRONTS.get(node).gateway().redisAddress() : node.redisAddress()).orElseThrow();
    }

    /** Returns a node from {@link #start} and, in gateway mode, also the node of the other cell. */
    public static List<Node> cells(Node node) {
        return on ? List.of(node, FRONTS.get(node).second()) : List.of(node);
    }

    /** Returns the one of {@link #cells} that owns a user or a post. */
    public static Node cellOf(Node node, String user) {
        return cells(node).stream()
                .filter(one -> one.cell().range().contains(UserRange.positionOf(user)))
                .findFirst()
                .orElseThrow();
    }

    /** The count of a post in all {@link #cells}. */
    public static long count(Node node, String post) {
        return cells(node).stream()
                .mapToLong(one -> TestCluster.count(one, post))
                .sum();
    }

    /** Waits until the regions of each cell agree. */
    public static void awaitConverged(TestCluster cluster) {
        cluster.awaitConverged();
        if (on) {
            SECOND_CELLS.get(cluster).awaitConverged();
        }
    }
}
