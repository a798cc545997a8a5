package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.AdminClient;
import dev.likewise.cli.client.AdminClient.IsGateway;
import dev.likewise.cli.client.DataCopy;
import dev.likewise.cli.client.NodeResponse;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Audits;
import dev.likewise.node.api.GatewayStatus;
import dev.likewise.node.api.NodeStats;
import dev.likewise.node.api.NodeStatus;
import dev.likewise.node.api.NodeStatus.MemberStatus;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.json.JsonText;
import dev.likewise.node.telemetry.Health;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.NodeHealth;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.replication.region.Region.SiblingStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code likewise status}. */
@Command(
        name = "status",
        description = "Reports the cluster's health issues, whether data is at risk, and what to run. Then shows"
                + " the node and its region: readiness, which nodes serve and are in sync, whether"
                + " taps are on two disks, age of counts, links and audit results. With several --admin it shows one"
                + " line per node and one per region. Exits with status 1 if a given node is not ready or"
                + " reports a critical issue anywhere in its cluster, or if nodes of one cell have different"
                + " cluster ids, and with status 3 if none is reachable.",
        footer = {
            "",
            "A gateway shows its map of the cells and its links. It counts as ready if it can write to all cells.",
            "",
            "Examples:",
            "  likewise status",
            "  likewise status --json --admin http://127.0.0.1:7081",
            "  likewise status --admin http://127.0.0.1:7080 --admin http://127.0.0.1:7081"
        })
public final class StatusCommand extends ClientCommand {
    private static final double MILLIS = 1000;

    /** Selects the node that represents its region: the least durable of those that accept writes. */
    private static final Comparator<NodeSnapshot> LEAST_SAFE = Comparator.comparing(
                    (NodeSnapshot seen) -> !seen.status().ready())
            .thenComparing(NodeSnapshot::hasTwoDisks)
            .thenComparing(NodeSnapshot::siblingsInSync);

    /**
     * The responses of one node.
     *
     * @param unreachable members that the node waits for but has no link to
     * @param metrics empty if the node has none, or the output does not show them
     */
    private record NodeSnapshot(
            NodeResponse<NodeStatus> response,
            NodeResponse<Health> health,
            NodeResponse<List<PeerStatus>> links,
            List<MemberStatus> unreachable,
            Optional<NodeStats> metrics) {
        static NodeSnapshot of(AdminClient node, boolean withMetrics) {
            NodeResponse<NodeStatus> status = node.status();
            NodeResponse<List<PeerStatus>> links = node.peers();
            List<MemberStatus> unreachable = node.members().stream()
                    .filter(member ->
                            MembersCommand.isAway(member, status.value().replica(), links.value()))
                    .toList();
            return new NodeSnapshot(
                    status, node.health(), links, unreachable, withMetrics ? node.stats() : Optional.empty());
        }

        NodeStatus status() {
            return response.value();
        }

        /** Whether the command may exit with status 0. A warning does not prevent that. */
        boolean isOk() {
            return status().ready() && health.value().level() != Health.Level.CRITICAL;
        }

        List<PeerStatus> peers() {
            return links.value();
        }

        List<MemberStatus> siblingsAway() {
            return unreachable.stream()
                    .filter(member -> member.region().equals(status().region()))
                    .toList();
        }

        /** Counts names, because a node that lost its disk is two members until the former one is retired. */
        long nodesInRegion() {
            Set<String> nodes = new HashSet<>(Set.of(status().node()));
            siblingsAway().forEach(member -> nodes.add(member.node()));
            status().siblings()
                    .forEach(sibling ->
                            nodes.add(ReplicaId.parse(sibling.replica()).node()));
            return nodes.size();
        }

        long siblingsInSync() {
            return status().siblings().stream().filter(SiblingStatus::inSync).count();
        }

        boolean hasTwoDisks() {
            return status().durability().equals("region");
        }

        Map<String, Object> json() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("url", response.url());
            json.put("status", response.body());
            json.put("health", health.body());
            json.put("peers", links.body().list("peers"));
            json.put("metrics", metrics.orElse(null));
            return json;
        }
    }

    @Mixin
    AdminOptions admins;

    public StatusCommand(Shell shell) {
        super(shell);
    }

    @Override
    protected int run(Output output) {
        List<AdminClient> nodes = admins.clients();
        try {
            return nodes.size() == 1 ? one(nodes.get(0), output) : all(nodes, output);
        } catch (IsGateway e) {
            return gateway(nodes.get(0), e.status(), output);
        }
    }

    /** Prints a gateway's status, with a line for each link. */
    private static int gateway(AdminClient client, GatewayStatus status, Output output) {
        if (output.isJson()) {
            output.json(Map.of("url", client.url(), "status", status));
        } else {
            output.line(Text.printable("gateway " + status.region() + "/" + status.gateway() + ", "
                    + (status.mapVersion() == 0 ? "no map yet" : "map version " + status.mapVersion())));
            output.verdict(status.isHealthy(), Text.printable(state(status)));
            Table table = new Table("CELL", "USERS", "NODE", "ADMIN", "LINK", "CLUSTER");
            for (GatewayStatus.CellLinks cell : status.cells()) {
                cell.links()
                        .forEach(link -> table.row(
                                cell.name(),
                                Math.round(100 * cell.share()) + " %",
                                link.node().isEmpty() ? "?" : link.region() + "/" + link.node(),
                                link.url(),
                                link.up() ? "up" : "down",
                                cell.clusterId()));
            }
            output.table(table);
            status.cells().stream()
                    .flatMap(cell -> cell.links().stream())
                    .filter(link -> !link.issue().isEmpty())
                    .forEach(link -> output.line(Text.printable(link.url() + ": " + link.issue())));
        }
        return status.isHealthy() ? ExitCode.OK : ExitCode.NO;
    }

    private static String state(GatewayStatus status) {
        if (!status.ready()) {
            return "not ready: " + String.join("; ", status.reasons());
        }
        List<String> lost = status.cellsNotReached();
        List<String> issues = new ArrayList<>(status.workerFailures());
        issues.addAll(status.settingMismatches());
        issues.addAll(status.budgetWarnings());
        status.readOnlyCells().forEach(cell -> issues.add("no node of cell " + cell + " accepts writes"));
        if (!lost.isEmpty()) {
            issues.add(0, "unreachable cells: " + String.join(", ", lost));
        }
        return issues.isEmpty() ? "ready" : "ready, but " + String.join("; ", issues);
    }

    /** Prints a line for each node, including unreachable ones, which are what an operator is looking for. */
    private int all(List<AdminClient> nodes, Output output) {
        Table table = new Table("NODE", "STATE", "COUNTS AS OF", "LINKS", "DRIFT");
        List<Map<String, Object>> json = new ArrayList<>();
        List<Unreachable> unreachable = new ArrayList<>();
        List<Health> healths = new ArrayList<>();
        Set<String> reached = new HashSet<>();
        Map<String, NodeSnapshot> regions = new LinkedHashMap<>();
        Map<String, List<NodeResponse<NodeStatus>>> cells = new LinkedHashMap<>();
        boolean ok = true;
        for (AdminClient node : nodes) {
            try {
                NodeSnapshot seen = NodeSnapshot.of(node, output.isJson());
                NodeStatus status = seen.status();
                ok &= seen.isOk();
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
                regions.merge(status.region(), seen, BinaryOperator.minBy(LEAST_SAFE));
                reached.add(status.replica());
                cells.computeIfAbsent(status.cluster() + "/" + status.cell(), cell -> new ArrayList<>())
                        .add(seen.response());
                healths.add(seen.health().value());
            } catch (IsGateway e) {
                ok &= e.status().isHealthy();
                List<GatewayStatus.Link> links = e.status().cells().stream()
                        .flatMap(cell -> cell.links().stream())
                        .toList();
                table.row(
                        "gateway " + e.status().region() + "/" + e.status().gateway(),
                        state(e.status()),
                        "",
                        links.stream().filter(GatewayStatus.Link::up).count() + " of " + links.size() + " up",
                        "");
                json.add(Map.of("url", node.url(), "status", e.status()));
            } catch (Unreachable e) {
                unreachable.add(e);
                table.row(node.url(), "unreachable: " + e.reason(), "?", "?", "?");
                json.add(Map.of("url", node.url().toString(), "error", e.reason()));
            }
        }
        if (unreachable.size() == nodes.size()) {
            throw Unreachable.all(unreachable);
        }
        // Different cells may have different identities, but the nodes of one cell must not.
        List<String> objections = cells.values().stream()
                .flatMap(cell -> DataCopy.objections(
                        cell.stream().map(node -> node.value().replica()).toList(),
                        cell.stream().map(node -> DataCopy.of(node.body())).toList())
                        .stream())
                .toList();
        if (output.isJson()) {
            output.json(objections.isEmpty() ? Map.of("nodes", json) : Map.of("nodes", json, "reasons", objections));
        } else {
            objections.forEach(objection -> output.verdict(false, Text.printable(objection)));
            printEachSide(healths, reached, output);
            output.table(table);
            regions.values()
                    .forEach(seen -> output.line(Text.printable("region " + region(seen) + " (reported by "
                            + seen.status().node() + ")")));
        }
        return ok && unreachable.isEmpty() && objections.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }

    private int one(AdminClient node, Output output) {
        NodeSnapshot seen = NodeSnapshot.of(node, true);
        NodeStatus status = seen.status();
        if (output.isJson()) {
            output.json(seen.json());
        } else {
            print(seen.health().value(), Set.of(), output);
            output.line(Text.printable(status.replica() + (status.cell().isEmpty() ? "" : " in cell " + status.cell())
                    + " of cluster " + status.cluster()
                    + (status.clusterId().isEmpty() ? "" : " (id " + status.clusterId() + ")") + ", "
                    + status.version()));
            output.verdict(
                    status.ready(), status.ready() ? "ready" : "not ready: " + String.join("; ", status.reasons()));
            output.table(screen(seen));
        }
        return seen.isOk() ? ExitCode.OK : ExitCode.NO;
    }

    /**
     * Prints a health report. Each suggested command has its own line, so that it can be copied.
     *
     * @param reached the replicas that responded to this command; steps that would retire them are omitted
     */
    private static void print(Health health, Set<String> reached, Output output) {
        output.verdict(health.level() == Health.Level.HEALTHY, Text.printable(health.headline()));
        output.line(Text.printable(health.data() + " ("
                + Text.count(health.nodes().size(), "node") + ", seen from " + health.seenBy() + ")"));
        for (HealthIssue issue : health.issues()) {
            output.line("");
            output.verdict(false, Text.printable(issue.level() + "  " + issue.summary()));
            List<String> lines = new ArrayList<>(List.of(issue.detail(), issue.data(), issue.advice()));
            for (Step step : issue.steps()) {
                if (reached.stream().noneMatch(step.command()::contains)) {
                    lines.addAll(List.of(step.what(), "    " + step.command()));
                }
            }
            health.nodes().stream()
                    .filter(node -> node.reporting() && node.node().equals(health.seenBy()))
                    .findFirst()
                    .ifPresent(node -> lines.add("Runbook: " + node.admin() + "/console/runbooks#" + issue.runbook()));
            lines.stream().filter(line -> !line.isEmpty()).forEach(line -> output.line(Text.printable("  " + line)));
        }
        output.line("");
    }

    /**
     * Prints one report for each side of a network partition, since a report covers all nodes that its author reaches.
     */
    private static void printEachSide(List<Health> healths, Set<String> reached, Output output) {
        Set<String> covered = new HashSet<>();
        for (Health health : healths) {
            List<String> reporting = health.nodes().stream()
                    .filter(NodeHealth::reporting)
                    .map(NodeHealth::replica)
                    .toList();
            if (covered.addAll(reporting) || reporting.isEmpty()) {
                print(health, reached, output);
            }
        }
    }

    /** Builds the detailed view of one node. */
    private static Table screen(NodeSnapshot seen) {
        NodeStatus status = seen.status();
        Table table = new Table("", "");
        table.row("up", Text.span(status.uptimeMillis()) + ", since " + JsonText.time(status.startedAt()));
        addRegion(table, seen);
        table.row("counts", counts(status, seen.peers()));
        // A member without a link is still a member: the others retain what it lacks and do not purge.
        int unreachable = seen.unreachable().size();
        table.row(
                "members",
                Math.max(1, status.members().active() - unreachable) + " active, "
                        + (unreachable == 0 ? "" : unreachable + " unreachable, ")
                        + status.members().retired() + " retired");
        seen.peers().forEach(peer -> table.row("link", link(peer)));
        table.row(
                "deltas",
                Text.grouped(status.unsentDeltas()) + " unsent"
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

    private static void addRegion(Table table, NodeSnapshot seen) {
        table.row("region", region(seen));
        for (SiblingStatus sibling : seen.status().siblings()) {
            table.row(
                    "sibling",
                    sibling.replica()
                            + (sibling.serving() ? " serving" : " not serving")
                            + (sibling.inSync() ? ", in sync" : ", not in sync"));
        }
        seen.siblingsAway().forEach(member -> table.row("sibling", member.replica() + " unreachable"));
    }

    /** {@code us: 2 of 2 nodes serving, 1 sibling in sync; taps are on two disks}. */
    private static String region(NodeSnapshot seen) {
        NodeStatus status = seen.status();
        long nodes = seen.nodesInRegion();
        long serving = status.siblings().stream().filter(SiblingStatus::serving).count() + (status.ready() ? 1 : 0);
        String line = status.region() + ": " + serving + " of " + Text.count(nodes, "node") + " serving"
                + (nodes == 1 ? "" : ", " + Text.count(seen.siblingsInSync(), "sibling") + " in sync");
        if (!status.ready()) {
            // Only a node that accepts writes knows their durability.
            return line;
        }
        return line + "; taps are on " + (seen.hasTwoDisks() ? "two disks" : "one disk")
                + (status.acks().equals("node") ? ", because acks is set to node" : "");
    }

    /** A region is behind even if only the taps of one of its nodes are missing. */
    private static String silent(String region, List<PeerStatus> peers) {
        return isLinked(region, peers) ? "a node of " + region : region;
    }

    private static boolean isLinked(String region, List<PeerStatus> peers) {
        return peers.stream().anyMatch(peer -> peer.isUp() && peer.region().equals(region));
    }

    private static String counts(NodeStatus status, List<PeerStatus> peers) {
        String lag = status.lagMillis().entrySet().stream()
                .map(region -> region.getKey() + " " + Text.grouped(region.getValue()) + " ms")
                .collect(Collectors.joining(", "));
        List<String> silent =
                status.behind().stream().map(region -> silent(region, peers)).toList();
        String behind = silent.isEmpty() ? "" : "; nothing received from " + String.join(", ", silent);
        long unidentified = peers.stream().filter(peer -> !peer.isIdentified()).count();
        String unmet = unidentified == 0
                ? ""
                : "; " + Text.count(unidentified, "peer") + " never contacted, whose likes are not included";
        return "as of " + JsonText.time(status.asOf()) + (lag.isEmpty() ? "" : " (" + lag + ")") + behind + unmet;
    }

    private static String link(PeerStatus peer) {
        String lag = peer.lagDeltas() == 0
                ? "caught up"
                : "behind by " + Text.count(peer.lagDeltas(), "delta") + ", " + Text.seconds(peer.lagSeconds());
        return peer.replica() + " " + PeersCommand.state(peer) + ", " + (peer.isIdentified() ? lag : "never contacted");
    }

    private static String audit(Audits.Summary audit) {
        Optional<Instant> checkedAt = audit.checkedAt();
        String drift = audit.driftPosts() == 0
                ? "no drift"
                : "drift in " + Text.count(audit.driftPosts(), "post") + ": see likewise cluster audit";
        return (checkedAt.isEmpty() ? "none completed yet" : drift + ", checked " + JsonText.time(checkedAt.get()))
                + (audit.running() ? "; an audit is running" : "");
    }

    private static void addMetrics(Table table, NodeStats metrics) {
        List<String> writes = new ArrayList<>();
        metrics.commitSeconds().ifPresent(seconds -> writes.add("commit " + millis(seconds)));
        metrics.syncSeconds().ifPresent(seconds -> writes.add("sync " + millis(seconds)));
        if (!writes.isEmpty()) {
            table.row("writes", String.join(", ", writes) + " on average");
        }
        List<String> disk = new ArrayList<>();
        metrics.logBytes().ifPresent(bytes -> disk.add("log " + Text.bytes(bytes)));
        metrics.diskFreeBytes().ifPresent(bytes -> disk.add(Text.bytes(bytes) + " free"));
        if (!disk.isEmpty()) {
            table.row("disk", String.join(", ", disk));
        }
        metrics.liveSockets().ifPresent(sockets -> table.row("live", Text.count(sockets, "socket")));
    }

    private static String millis(double seconds) {
        return String.format(Locale.ROOT, "%.1f ms", seconds * MILLIS);
    }
}
