package dev.likewise.node.ops.health;

import static dev.likewise.testkit.Repository.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.likewise.node.prometheus.Promtool;
import dev.likewise.testkit.Slow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives promtool the metrics of a whole cluster during a failure, with all its consequences, and checks every alert
 * that fires at any time. Failures begin at {@link #START}. {@code PrometheusTest} does the same with real processes.
 */
@Slow
class OnePagePerCauseTest {
    private static final int START = 10;
    private static final String TAPS =
            "likewise_http_request_duration_seconds_count{route='/v1/posts/{post}/likes',method='POST',status=";

    @TempDir
    Path dir;

    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, String> series = new TreeMap<>();
    /** A step is one scrape and one evaluation. */
    private int minutesPerStep = 1;

    private int steps = 60;
    private Predicate<Node> scraped = node -> true;
    private boolean dropsDeadTargets;

    /** A node, or a gateway if it has no cell. The predicates take a step. */
    private static final class Node {
        final String name;
        final String cell;
        IntPredicate running = step -> true;
        IntPredicate isolated = step -> false;
        IntPredicate writable = step -> true;

        Node(String name, String cell) {
            this.name = name;
            this.cell = cell;
        }

        String region() {
            return name.substring(0, 2);
        }

        String member() {
            return region() + "/" + name;
        }

        String sees(Node peer, int step) {
            if (peer == this) {
                return "self";
            }
            if (!peer.running.test(step) || isolated.test(step) != peer.isolated.test(step)) {
                return "unreachable";
            }
            return peer.writable.test(step) ? "serving" : "not_writable";
        }
    }

    private void add(String cell, String... names) {
        Stream.of(names).forEach(name -> nodes.add(new Node(name, cell)));
    }

    private Stream<Node> named(String pattern) {
        return nodes.stream().filter(node -> node.name.matches(pattern));
    }

    private void stop(String pattern) {
        named(pattern).forEach(node -> node.running = step -> step < START);
    }

    private void addTwoCellsWithGateways() {
        add("a", "us-a", "eu-a");
        add("b", "us-b", "eu-b");
        add("", "us-g1", "us-g2", "eu-g1");
    }

    /** Adds a series of a process. It is absent where the value is null, and while the process is down. */
    private void export(Node node, String metric, IntFunction<Number> value) {
        scrape(node, metric, step -> node.running.test(step) ? value.apply(step) : null);
    }

    private void scrape(Node node, String metric, IntFunction<Number> value) {
        if (scraped.test(node)) {
            String target =
                    "{job='likewise" + (node.cell.isEmpty() ? "-gateways" : "") + "',instance='" + node.name + "',";
            series.put(
                    metric.contains("{") ? metric.replaceFirst("\\{", target) : metric + target + "}",
                    IntStream.rangeClosed(0, steps)
                            .mapToObj(value)
                            .map(number -> number == null ? "stale" : number.toString())
                            .collect(Collectors.joining(" ")));
        }
    }

    /** Returns the seconds for which a condition has held without a break. */
    private IntFunction<Number> age(IntPredicate condition) {
        return step -> 60L
                * minutesPerStep
                * IntStream.iterate(step, i -> i >= 0 && condition.test(i), i -> i - 1)
                        .count();
    }

    /** Returns a counter that grows by 100 a minute while a condition holds. */
    private IntFunction<Number> counter(IntPredicate condition) {
        return step -> 100L
                * minutesPerStep
                * IntStream.rangeClosed(0, step).filter(condition).count();
    }

    private void exportNode(Node node) {
        List<Node> members =
                nodes.stream().filter(peer -> peer.cell.equals(node.cell)).toList();
        Map<String, IntPredicate> behind = new TreeMap<>();
        for (Node peer : members) {
            for (String state : List.of("self", "serving", "not_writable", "unreachable")) {
                export(
                        node,
                        "likewise_member_state{cluster='prod',cell='%s',member='%s',url='https://%s',state='%s'}"
                                .formatted(node.cell, peer.member(), peer.name, state),
                        step -> node.sees(peer, step).equals(state) ? 1 : null);
            }
            if (peer != node) {
                export(
                        node,
                        "likewise_link_up{peer='" + peer.member() + "'}",
                        step -> node.sees(peer, step).equals("unreachable") ? 0 : 1);
                behind.merge(peer.region(), step -> !node.sees(peer, step).equals("serving"), IntPredicate::or);
            }
        }
        behind.forEach((region, stale) -> export(
                node,
                "likewise_view_staleness_seconds{region='" + region + "'}",
                age(stale.or(node.writable.negate()))));
        IntPredicate anyBehind = behind.values().stream().reduce(node.writable.negate(), IntPredicate::or);
        export(node, "likewise_anti_entropy_age_seconds", age(anyBehind));
        export(node, "likewise_anti_entropy_interval_seconds", step -> 60);
        export(node, "likewise_anti_entropy_pass_seconds", step -> 60);
        export(node, "likewise_writable", step -> node.writable.test(step) ? 1 : 0);
        export(node, "likewise_acks_region", step -> 1);
        export(node, "likewise_region_nodes", step -> behind.containsKey(node.region()) ? 2 : 1);
        export(
                node,
                "likewise_taps_durable_total{durability='node'}",
                counter(behind.getOrDefault(node.region(), step -> true)));
        // A node gets no requests until it has been ready once.
        export(node, TAPS + "'503'}", counter(step -> !node.writable.test(step) && node.running.test(step - 1)));
    }

    private void exportGateway(Node gateway) {
        export(gateway, "likewise_gateway_build_info{region='" + gateway.region() + "'}", step -> 1);
        for (String cell : List.of("a", "b")) {
            export(gateway, "likewise_gateway_users_ratio{cell='" + cell + "'}", step -> 0.5);
            export(
                    gateway,
                    "likewise_gateway_links{state='up',cell='" + cell + "'}",
                    step -> linked(gateway, cell, step).count());
        }
        export(
                gateway,
                TAPS + "'503'}",
                counter(step -> Stream.of("a", "b")
                        .anyMatch(cell -> linked(gateway, cell, step).noneMatch(node -> node.writable.test(step)))));
    }

    private Stream<Node> linked(Node gateway, String cell, int step) {
        return nodes.stream()
                .filter(node ->
                        node.cell.equals(cell) && !gateway.sees(node, step).equals("unreachable"));
    }

    /** @param expected the labels of each alert that fires at any time, which identify it to Alertmanager */
    private void assertPages(String... expected) throws Exception {
        for (Node node : nodes) {
            scrape(
                    node,
                    "up",
                    step -> node.running.test(step)
                            ? Integer.valueOf(1)
                            : dropsDeadTargets ? null : Integer.valueOf(0));
            if (node.cell.isEmpty()) {
                exportGateway(node);
            } else {
                exportNode(node);
            }
        }
        String end = steps * minutesPerStep + "m";
        Map<String, Object> check = Map.of(
                "expr",
                "group without (alertstate, severity) (max_over_time(ALERTS{alertstate='firing'}[" + end + "]))",
                "eval_time",
                end,
                "exp_samples",
                Stream.of(expected)
                        .map(labels -> Map.of("labels", labels.replace('\'', '"'), "value", 1))
                        .toList());
        List<Map<String, String>> input = series.entrySet().stream()
                .map(each -> Map.of("series", each.getKey().replace('\'', '"'), "values", each.getValue()))
                .toList();
        Map<String, Object> test =
                Map.of("interval", minutesPerStep + "m", "input_series", input, "promql_expr_test", List.of(check));
        new YAMLMapper()
                .writeValue(
                        dir.resolve("test.yml").toFile(),
                        Map.of(
                                "rule_files",
                                List.of(ROOT.resolve("docker/prometheus/rules").toAbsolutePath() + "/*.yml"),
                                "group_eval_order",
                                List.of("likewise-error-budgets", "likewise", "likewise-gateways"),
                                "evaluation_interval",
                                minutesPerStep + "m",
                                "tests",
                                List.of(test)));
        series.clear();
        assertThat(new Promtool().errors(dir, "", "test", "rules", "test.yml")).isEmpty();
    }

    private static String nodeDown(String name) {
        return "{alertname='LikewiseNodeDown',cluster='prod',cell='main',region='us',member='us/" + name + "'}";
    }

    private static String regionDown(String region) {
        return "{alertname='LikewiseRegionDown',cluster='prod',region='" + region + "'}";
    }

    private static String ofAllNodes(String alert) {
        return "{alertname='" + alert + "',job='likewise'}";
    }

    private void scrapeOnly(String region) {
        scraped = node -> node.region().equals(region);
    }

    @Test
    void processThatStaysUnreadyWithAWrongSetting() throws Exception {
        addTwoCellsWithGateways();
        named("us-g1").forEach(gateway -> export(gateway, "likewise_startup_pending", step -> step < START ? 0 : 1));

        assertPages("{alertname='LikewiseNotWritable',instance='us-g1',job='likewise-gateways'}");
    }

    @Test
    void stoppedSiblingPagesOnceAndOnlyFromItsOwnRegion() throws Exception {
        add("main", "us-1", "us-2", "eu-1", "eu-2");
        named("us-2").forEach(node -> node.running = step -> step < START || step > 45);

        assertPages(nodeDown("us-2"));
        scrapeOnly("us");
        assertPages(nodeDown("us-2"));
        dropsDeadTargets = true;
        assertPages(nodeDown("us-2"));
        scrapeOnly("eu");
        assertPages();
    }

    @Test
    void nodeThatStoppedBeforePrometheusStartedPagesOnce() throws Exception {
        add("main", "us-1", "us-2", "eu-1");
        named("us-2").forEach(node -> node.running = step -> false);

        assertPages(nodeDown("us-2"));
    }

    @Test
    void secondStoppedNodePagesAgain() throws Exception {
        add("main", "us-1", "us-2", "us-3");
        stop("us-2");
        named("us-3").forEach(node -> node.running = step -> step < 30);

        assertPages(nodeDown("us-2"), nodeDown("us-3"));
    }

    @Test
    void onlyNodeOfARegionRaisesTheSameAlertInEveryPrometheus() throws Exception {
        add("main", "us-1", "eu-1", "ap-1");
        stop("us-1");

        assertPages(regionDown("us"));
        scrapeOnly("eu");
        assertPages(regionDown("us"));
        scrapeOnly("us");
        assertPages(regionDown("us"));
        dropsDeadTargets = true;
        assertPages(regionDown("us"));
    }

    @Test
    void outageOfMoreThanADayRaisesNoOtherAlert() throws Exception {
        add("main", "us-1", "eu-1");
        stop("us-1");
        minutesPerStep = 4;
        steps = 400;

        assertPages(regionDown("us"));
        scrapeOnly("us");
        assertPages(regionDown("us"));
    }

    @Test
    void lostRegionPagesOnceForAllItsCellsAndGateways() throws Exception {
        addTwoCellsWithGateways();
        stop("us-.*");

        assertPages(regionDown("us"));
    }

    @Test
    void lostCellPagesOnce() throws Exception {
        addTwoCellsWithGateways();
        stop("..-b");

        assertPages("{alertname='LikewiseAllNodesDown',cluster='prod'}");
    }

    @Test
    void stoppedGatewayPagesOnce() throws Exception {
        addTwoCellsWithGateways();
        stop("us-g1");

        assertPages("{alertname='LikewiseGatewayDown',job='likewise-gateways',instance='us-g1',region='us'}");
    }

    @Test
    void runningCellThatNoGatewayReachesPagesOnce() throws Exception {
        addTwoCellsWithGateways();
        named("..-b").forEach(node -> node.isolated = step -> step >= START);

        assertPages("{alertname='LikewiseCellUnreachable',job='likewise-gateways',cell='b'}");
    }

    @Test
    void partitionPagesOnce() throws Exception {
        add("main", "us-1", "us-2", "eu-1", "eu-2", "ap-1");
        named("us-.").forEach(node -> node.isolated = step -> step >= START && step < 45);

        assertPages(ofAllNodes("LikewiseLinkDown"));
        scrapeOnly("eu");
        assertPages(regionDown("us"));
    }

    @Test
    void flappingLinkDoesNotHideItsConsequences() throws Exception {
        add("main", "us-1", "us-2");
        named("us-2").forEach(node -> node.isolated = step -> step % 2 == 1);

        assertPages(
                "{alertname='LikewiseDurabilityDegraded',instance='us-1'}",
                "{alertname='LikewiseDurabilityDegraded',instance='us-2'}");
    }

    @Test
    void diskThatFillsUpAndIsEnlargedPagesOnce() throws Exception {
        add("main", "us-1", "us-2", "eu-1");
        Node full = nodes.get(0);
        full.writable = step -> step < 20 || step > 45;
        export(full, "likewise_disk_free_min_bytes", step -> 1e9);
        export(full, "likewise_disk_free_bytes", step -> step > 45 ? 5e9 : Math.max(0, 20 - step) * 1e8);
        export(full, "likewise_worker_failing{worker='erasure'}", step -> full.writable.test(step) ? 0 : 1);
        export(full, "likewise_views_dropped_total", counter(full.writable.negate()));

        assertPages("{alertname='LikewiseDiskNearFull',job='likewise',instance='us-1'}");
    }

    @Test
    void failingDiskPagesEvenIfItIsAlsoNearlyFull() throws Exception {
        add("main", "us-1", "eu-1");
        Node failing = nodes.get(0);
        failing.writable = step -> step < START;
        export(failing, "likewise_disk_free_min_bytes", step -> 1e9);
        export(failing, "likewise_disk_free_bytes", step -> 5e8);

        assertPages(
                "{alertname='LikewiseDiskNearFull',job='likewise',instance='us-1'}",
                "{alertname='LikewiseNotWritable',job='likewise',instance='us-1'}");
    }

    @Test
    void failedBackupPagesOnceEvenWhenTheLastGoodOneGetsOld() throws Exception {
        add("main", "us-1", "eu-1");
        for (Node node : nodes) {
            export(node, "likewise_backup_failed", step -> step < START ? 0 : 1);
            export(node, "likewise_backup_age_seconds", step -> 60 * step);
            export(node, "likewise_backup_age_limit_seconds", step -> 1_800);
        }

        assertPages(ofAllNodes("LikewiseBackupFailed"));
    }

    @Test
    void certificatesThatExpireTogetherPageOnce() throws Exception {
        add("main", "us-1", "eu-1");
        for (Node node : nodes) {
            for (String setting : List.of("{setting='gossip-tls-cert-file'}", "{setting='admin-tls-cert-file'}")) {
                // The first node is renewed halfway through.
                export(
                        node,
                        "likewise_certificate_remaining_seconds" + setting,
                        step -> node == nodes.get(0) ? (step < 30 ? 1e5 : 3e7) : 2e5);
                export(node, "likewise_certificate_lifetime_seconds" + setting, step -> 3e7);
            }
        }

        assertPages(ofAllNodes("LikewiseCertificateExpiring"));
    }

    @Test
    void rollingUpdateDoesNotPage() throws Exception {
        add("a", "us-a1", "us-a2", "eu-a");
        add("b", "us-b", "eu-b");
        add("", "us-g1", "eu-g1");
        for (Node node : nodes) {
            int restart = START + 2 * nodes.indexOf(node);
            node.running = step -> step != restart;
            node.writable = step -> step != restart + 1;
        }

        assertPages();
        scrapeOnly("eu");
        assertPages();
    }
}
