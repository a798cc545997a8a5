package dev.likewise.cli.local;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import dev.likewise.cli.base.BaseCommand;
import dev.likewise.cli.client.Connector;
import dev.likewise.cli.local.LocalCluster.Hosts;
import dev.likewise.cli.local.LocalCluster.LocalNode;
import dev.likewise.cli.local.LocalCluster.Ports;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.cli.shell.Time;
import dev.likewise.client.Admin;
import dev.likewise.client.AdminClient;
import dev.likewise.client.NodeClient;
import dev.likewise.client.Tap;
import dev.likewise.client.TapResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code likewise demo}. */
@Command(
        name = "demo",
        description = "Runs three regions in this process for twenty seconds: a network partition, conflicting likes"
                + " on both sides, and convergence. Checks the counts against the acknowledged taps, and exits with"
                + " status 1 if any region is wrong.",
        footer = {"", "Examples:", "  likewise demo", "  likewise demo --json"})
public final class DemoCommand extends BaseCommand {
    private static final List<String> REGIONS = List.of("us", "eu", "ap");

    /** The minimum duration of each of the four acts, so that a reader can follow. */
    private static final Duration ACT = Duration.ofMillis(4_500);

    @Override
    protected int run(Output output) {
        long start = shell.time().nanos();
        try (Logs logs = Logs.inBackground(output.isVerbose(), Map.of());
                LocalCluster cluster = new LocalCluster(null, Map.of())) {
            shell.stop().onStop(logs::finish);
            shell.stop().onStop(cluster::close);
            cluster.start(REGIONS, 1, Hosts.LOOPBACK, Ports.of(0, REGIONS.size()), shell.time());
            try (DemoPlay play = new DemoPlay(cluster.nodes(), output, shell.time(), start)) {
                DemoVerdict verdict = play.play();
                if (output.isJson()) {
                    output.json(verdict);
                } else {
                    verdict.print(output);
                }
                return verdict.isCorrect() ? ExitCode.OK : ExitCode.NO;
            }
        }
    }

    /** The four acts of the demo. They use the nodes' HTTP ports, as any client does. */
    static final class DemoPlay implements AutoCloseable {
        static final String POST = "sunrise";

        private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
        private static final Duration HEAL_TIME_MAX = Duration.ofSeconds(15);
        private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

        private final List<LocalNode> nodes;
        private final List<NodeClient> clients;
        private final List<AdminClient> admins;
        private final Output output;
        private final Time time;
        private final long start;
        private int actsShown;
        private final DemoHistory history = new DemoHistory();

        /**
         * @param nodes three nodes; the demo isolates the second
         * @param start when the demo began, in {@link Time#nanos}
         */
        DemoPlay(List<LocalNode> nodes, Output output, Time time, long start) {
            this.nodes = nodes;
            this.clients = nodes.stream()
                    .map(node -> Connector.local(CALL_TIMEOUT, output::detail)
                            .node(node.http())
                            .build())
                    .toList();
            this.admins = nodes.stream()
                    .map(node -> Connector.local(CALL_TIMEOUT, output::detail)
                            .admin(node.admin())
                            .build())
                    .toList();
            this.output = output;
            this.time = time;
            this.start = start;
        }

        DemoVerdict play() {
            narrate("1. Three regions, one post: 60 users like it in their own region, and a few of them tap twice.");
            for (int i = 0; i < 60; i++) {
                tap(i % 3, person(i), true);
                if (i % 10 == 0) {
                    tap(i % 3, person(i), true);
                }
            }
            awaitConvergence();
            show();

            String isolated = nodes.get(1).region();
            narrate("2. A network partition isolates " + isolated + ".");
            setPartitioned(true);
            show();

            narrate("3. Both sides keep accepting writes. 20 users retry their like on the other side,");
            narrate("   10 unlike on both sides, and 10 like on both sides and then unlike on one.");
            for (int i = 100; i < 120; i++) {
                tap(0, person(i), true);
                tap(1, person(i), true);
            }
            for (int i = 0; i < 10; i++) {
                tap(1, person(i), false);
                tap(2, person(i), false);
            }
            for (int i = 200; i < 210; i++) {
                tap(1, person(i), true);
                tap(2, person(i), true);
                tap(2, person(i), false);
            }
            show();

            narrate("4. The partition heals.");
            setPartitioned(false);
            Duration took = awaitConvergence();
            narrate("   " + Text.seconds(took) + " later:");
            show();
            return verdict(took);
        }

        private static String person(int number) {
            return "person-" + number;
        }

        void tap(int region, String user, boolean like) {
            history.acknowledged(
                    user,
                    like,
                    clients.get(region)
                            .as(user)
                            .tap(like ? Tap.like(POST) : Tap.unlike(POST))
                            .value());
        }

        void setPartitioned(boolean partitioned) {
            for (LocalNode other : List.of(nodes.get(0), nodes.get(2))) {
                if (partitioned) {
                    admins.get(1).setLinkFault(other.region(), Admin.LinkFault.PARTITION);
                } else {
                    admins.get(1).healLink(other.region());
                }
            }
        }

        /** Waits until all regions have converged and show the expected count. The verdict reports a timeout. */
        private Duration awaitConvergence() {
            long start = time.nanos();
            long expected = history.likers().size();
            while (!(hasConverged() && counts().values().stream().allMatch(count -> count == expected))
                    && time.nanos() - start < HEAL_TIME_MAX.toNanos()) {
                time.pause(POLL_INTERVAL);
            }
            return Duration.ofNanos(time.nanos() - start);
        }

        /** Compares digests, because the counts also pass through the right value while corrections are in flight. */
        boolean hasConverged() {
            return admins.stream()
                            .map(admin -> admin.digests().value().shards())
                            .distinct()
                            .count()
                    == 1;
        }

        Map<String, Long> counts() {
            Map<String, Long> counts = new LinkedHashMap<>();
            for (int i = 0; i < nodes.size(); i++) {
                counts.put(
                        nodes.get(i).region(),
                        clients.get(i).lookup(POST).count().orElseThrow());
            }
            return counts;
        }

        private void show() {
            narrate("   "
                    + counts().entrySet().stream()
                            .map(count -> count.getKey() + " " + count.getValue())
                            .collect(Collectors.joining("   ")));
            actsShown++;
            long left = start + actsShown * ACT.toNanos() - time.nanos();
            if (left > 0) {
                time.pause(Duration.ofNanos(left));
            }
        }

        private void narrate(String line) {
            if (!output.isJson() && !output.isQuiet()) {
                output.line(line);
            }
        }

        private static boolean likes(NodeClient client, String user) {
            return client.as(user).lookup(POST).liked();
        }

        private DemoVerdict verdict(Duration healTime) {
            long wrong = 0;
            Set<String> likers = history.likers();
            for (NodeClient client : clients) {
                wrong += history.users().stream()
                        .filter(user -> likers.contains(user) != likes(client, user))
                        .count();
            }
            return new DemoVerdict(
                    hasConverged(),
                    history.taps(),
                    likers.size(),
                    counts(),
                    wrong,
                    history.plain(),
                    healTime.toMillis());
        }

        @Override
        public void close() {
            clients.forEach(NodeClient::close);
            admins.forEach(AdminClient::close);
        }
    }

    /**
     * The acknowledged taps on one post. The expected count comes from here, never from a node's count.
     *
     * <p>For comparison it also keeps a plain PN counter. That counter adds each tap that changed the like on its node,
     * and never corrects it.
     */
    static final class DemoHistory {
        /** A user's last tap. Versions are ordered lexicographically. */
        private record Last(String version, boolean liked) {}

        private final Map<String, Last> lastByUser = new TreeMap<>();
        private long taps;
        private long plain;

        void acknowledged(String user, boolean like, TapResult response) {
            taps++;
            if (response.changed()) {
                plain += like ? 1 : -1;
            }
            lastByUser.merge(
                    user,
                    new Last(response.version().orElseThrow(), like),
                    (before, now) -> before.version().compareTo(now.version()) < 0 ? now : before);
        }

        long taps() {
            return taps;
        }

        /** The count of a plain PN counter after all regions have converged. */
        long plain() {
            return plain;
        }

        Set<String> users() {
            return lastByUser.keySet();
        }

        /** The users whose last tap is a like. */
        Set<String> likers() {
            Set<String> likers = new TreeSet<>();
            lastByUser.forEach((user, last) -> {
                if (last.liked()) {
                    likers.add(user);
                }
            });
            return likers;
        }
    }

    /**
     * The result of the demo.
     *
     * @param converged whether all regions have the same state
     * @param taps the number of acknowledged taps
     * @param expected the count that follows from the history
     * @param regions the final count of each region
     * @param wrongElements the number of users whose like is wrong, summed over the regions
     * @param plainPnCounter the count of a plain PN counter
     * @param healMs from the heal until all regions agreed
     */
    @JsonPropertyOrder("correct")
    record DemoVerdict(
            boolean converged,
            long taps,
            long expected,
            Map<String, Long> regions,
            long wrongElements,
            long plainPnCounter,
            long healMs) {
        @JsonProperty
        boolean isCorrect() {
            return converged && wrongElements == 0 && regions.values().stream().allMatch(count -> count == expected);
        }

        void print(Output output) {
            Table table = new Table("SOURCE", "LIKES", "");
            table.row(taps + " acknowledged taps", expected, "distinct likers");
            regions.forEach(
                    (region, count) -> table.row("region " + region, count, count == expected ? "exact" : off(count)));
            String error = plainPnCounter == expected ? "exact" : off(plainPnCounter) + ", permanently";
            table.row("a plain PN-counter", plainPnCounter, error);
            output.line("");
            output.table(table);
            output.line("");

            output.verdict(
                    isCorrect(),
                    isCorrect()
                            ? "All regions converged to the exact count " + Text.seconds(healMs / 1e3)
                                    + " after the partition healed."
                            : "The regions have not converged to the acknowledged taps: see the counts above. The state is wrong for "
                                    + Text.count(wrongElements, "user") + ".");
        }

        private String off(long count) {
            return "off by " + (count > expected ? "+" : "\u2212") + Math.abs(count - expected);
        }
    }
}
