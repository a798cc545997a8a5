package dev.likewise.cli.command;

import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.Answer;
import dev.likewise.cli.client.Metrics;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.NodeStatus;
import dev.likewise.node.api.NodeStatus.MemberStatus;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.json.JsonText;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code likewise status}. */
@Command(
        name = "status",
        description = "Shows a node on one screen: readiness, age of counts, links and audit results. With"
                + " several --admin it shows one line per node. Exit code 0 if all are ready, else 1; 3 if"
                + " none is reached.",
        footer = {
            "",
            "Commit and sync times, disk space and live sockets appear if the node serves /metrics.",
            "",
            "Examples:",
            "  likewise status",
            "  likewise status --json --admin http://127.0.0.1:7081",
            "  likewise status --admin http://127.0.0.1:7080 --admin http://127.0.0.1:7081"
        })
public final class StatusCommand extends ClientCommand {
    private static final double MILLIS = 1000;
    private static final String COMMIT = "likewise_commit_duration_seconds";
    private static final String SYNC = "likewise_sync_duration_seconds";
    private static final String LOG = "likewise_log_bytes";
    private static final String DISK_FREE = "likewise_disk_free_bytes";
    private static final String SOCKETS = "likewise_live_sockets";

    /**
     * The answers of one node.
     *
     * @param away members that the node waits for without a link to them
     * @param metrics empty if the node has none, or the output does not show them
     */
    private record Seen(
            Answer<NodeStatus> answer,
            Answer<List<PeerStatus>> links,
            List<MemberStatus> away,
            Optional<Metrics> metrics) {
        static Seen of(AdminClient node, boolean withMetrics) {
            Answer<NodeStatus> status = node.status();
            Answer<List<PeerStatus>> links = node.peers();
            List<MemberStatus> away = node.members().stream()
                    .filter(member ->
                            MembersCommand.isAway(member, status.value().replica(), links.value()))
                    .toList();
            return new Seen(status, links, away, withMetrics ? node.metrics() : Optional.empty());
        }

        NodeStatus status() {
            return answer.value();
        }

        List<PeerStatus> peers() {
            return links.value();
        }

        /**
         * The members that hold back the counts. News of other members arrives through a third node. A region with a
         * living node is not behind, but its dead node holds back the time of the counts.
         */
        List<String> waitedFor() {
            return away.stream()
                    .filter(member -> status().behind().contains(member.region())
                            || status().replica().startsWith(member.region() + "/")
                            || peers().stream()
                                    .anyMatch(
                                            peer -> peer.isUp() && peer.region().equals(member.region())))
                    .map(MemberStatus::replica)
                    .toList();
        }

        Map<String, Object> json() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("url", answer.url());
            json.put("status", answer.body());
            json.put("peers", links.body().list("peers"));
            json.put("metrics", metrics.map(StatusCommand::json).orElse(null));
            return json;
        }
    }

    public StatusCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        List<AdminClient> nodes = adminClients();
        return nodes.size() == 1 ? one(nodes.get(0), output) : all(nodes, output);
    }

    /** A line for each node, also for nodes that are not reached: an operator looks for these. */
    private int all(List<AdminClient> nodes, Output output) {
        Table table = new Table("NODE", "STATE", "COUNTS AS OF", "LINKS", "DRIFT");
        List<Map<String, Object>> json = new ArrayList<>();
        List<Unreachable> unreachable = new ArrayList<>();
        Map<String, URI> waitedFor = new LinkedHashMap<>();
        Set<String> reached = new HashSet<>();
        boolean ready = true;
        for (AdminClient node : nodes) {
            try {
                Seen seen = Seen.of(node, output.isJson());
                NodeStatus status = seen.status();
                ready &= status.ready();
                table.row(
                        status.replica(),
                        status.ready() ? "ready" : "not ready: " + String.join("; ", status.reasons()),
                        JsonText.time(status.asOf()),
                        seen.peers().stream().filter(PeerStatus::isUp).count() + " of "
                                + seen.peers().size() + " up",
                        status.audit().driftPosts() == 0
                                ? "none"
                                : Text.count(status.audit().driftPosts(), "post"));
                json.add(seen.json());
                reached.add(status.replica());
                seen.waitedFor().forEach(member -> waitedFor.putIfAbsent(member, node.url()));
            } catch (Unreachable e) {
                unreachable.add(e);
                table.row(node.url(), "not reached: " + e.reason(), "?", "?", "?");
                json.add(Map.of("url", node.url().toString(), "error", e.reason()));
            }
        }
        if (unreachable.size() == nodes.size()) {
            throw Unreachable.all(unreachable);
        }
        if (output.isJson()) {
            output.json(Map.of("nodes", json));
        } else {
            output.table(table);
        }
        // A node that answers here is not lost; only its link to another node is.
        waitedFor.keySet().removeAll(reached);
        waitedFor.forEach((member, admin) -> warn(member, admin, output));
        return ready && unreachable.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }

    private int one(AdminClient node, Output output) {
        Seen seen = Seen.of(node, true);
        NodeStatus status = seen.status();
        if (output.isJson()) {
            output.json(seen.json());
        } else {
            output.line(Text.printable(status.replica() + " of cluster " + status.cluster() + ", " + status.version()));
            output.verdict(
                    status.ready(), status.ready() ? "ready" : "not ready: " + String.join("; ", status.reasons()));
            output.table(screen(seen));
        }
        seen.waitedFor().forEach(member -> warn(member, node.url(), output));
        return status.ready() ? ExitCode.OK : ExitCode.NO;
    }

    private void warn(String member, URI admin, Output output) {
        output.warning(
                "counts wait for " + member + ", which is away, so likes may be missing: if it is only down or cut"
                        + " off, bring it back; "
                        + retireHint(member, Optional.of(admin)));
    }

    /** One node: a line for each subject. */
    private static Table screen(Seen seen) {
        NodeStatus status = seen.status();
        Table table = new Table("", "");
        status.warnings().forEach(warning -> table.row("warning", warning));
        table.row("up", Text.span(status.uptimeMillis()) + ", since " + JsonText.time(status.startedAt()));
        table.row("counts", counts(status, seen.peers()));
        // A member without a link is still a member: others keep what it lacks and do not purge.
        int away = seen.away().size();
        table.row(
                "members",
                Math.max(1, status.members().active() - away) + " active, " + (away == 0 ? "" : away + " away, ")
                        + status.members().retired() + " retired");
        seen.peers().forEach(peer -> table.row("link", link(peer)));
        table.row(
                "records",
                Text.grouped(status.unsentRecords()) + " unsent"
                        + (status.pendingShards() == 0
                                ? ""
                                : ", " + Text.count(status.pendingShards(), "shard") + " with pending work"));
        table.row(
                "tombstones",
                Text.grouped(status.tombstones().live()) + " live, "
                        + Text.grouped(status.tombstones().credited()) + " of them credited, "
                        + Text.grouped(status.tombstones().purged()) + " purged");
        table.row("audit", audit(status.audit()));
        seen.metrics().ifPresent(metrics -> addMetrics(table, metrics));
        return table;
    }

    private static String counts(NodeStatus status, List<PeerStatus> peers) {
        String lag = status.lagMillis().entrySet().stream()
                .map(region -> region.getKey() + " " + Text.grouped(region.getValue()) + " ms")
                .collect(Collectors.joining(", "));
        String behind = status.behind().isEmpty() ? "" : "; nothing heard of " + String.join(", ", status.behind());
        long strangers = peers.stream().filter(peer -> !peer.isMet()).count();
        String unmet =
                strangers == 0 ? "" : "; " + Text.count(strangers, "peer") + " never met, whose likes are not in them";
        return "as of " + JsonText.time(status.asOf()) + (lag.isEmpty() ? "" : " (" + lag + ")") + behind + unmet;
    }

    private static String link(PeerStatus peer) {
        String lag = peer.lagRecords() == 0
                ? "has all"
                : "lacks " + Text.count(peer.lagRecords(), "record") + ", " + Text.seconds(peer.lagSeconds());
        return peer.replica() + " " + PeersCommand.state(peer) + ", " + (peer.isMet() ? lag : "never met");
    }

    private static String audit(Audits.Summary audit) {
        Optional<Instant> checkedAt = audit.checkedAt();
        String drift = audit.driftPosts() == 0
                ? "no drift"
                : "drift in " + Text.count(audit.driftPosts(), "post") + ": see likewise audit";
        return (checkedAt.isEmpty() ? "none has ended yet" : drift + ", checked " + JsonText.time(checkedAt.get()))
                + (audit.running() ? "; one is running" : "");
    }

    private static void addMetrics(Table table, Metrics metrics) {
        List<String> writes = new ArrayList<>();
        metrics.mean(COMMIT).ifPresent(seconds -> writes.add("commit " + millis(seconds)));
        metrics.mean(SYNC).ifPresent(seconds -> writes.add("sync " + millis(seconds)));
        if (!writes.isEmpty()) {
            table.row("writes", String.join(", ", writes) + " on average");
        }
        List<String> disk = new ArrayList<>();
        metrics.sum(LOG).ifPresent(bytes -> disk.add("log " + Text.bytes((long) bytes)));
        metrics.sum(DISK_FREE).ifPresent(bytes -> disk.add(Text.bytes((long) bytes) + " free"));
        if (!disk.isEmpty()) {
            table.row("disk", String.join(", ", disk));
        }
        metrics.sum(SOCKETS).ifPresent(sockets -> table.row("live", Text.count((long) sockets, "socket")));
    }

    private static String millis(double seconds) {
        return String.format(Locale.ROOT, "%.1f ms", seconds * MILLIS);
    }

    /** Values that the node does not measure are null. */
    private static Map<String, Object> json(Metrics metrics) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("commit_seconds", orNull(metrics.mean(COMMIT)));
        json.put("sync_seconds", orNull(metrics.mean(SYNC)));
        json.put("log_bytes", orNull(metrics.sum(LOG)));
        json.put("disk_free_bytes", orNull(metrics.sum(DISK_FREE)));
        json.put("live_sockets", orNull(metrics.sum(SOCKETS)));
        return json;
    }

    /** JSON has no infinity. */
    private static Double orNull(OptionalDouble value) {
        return value.isPresent() && Double.isFinite(value.getAsDouble()) ? value.getAsDouble() : null;
    }
}
