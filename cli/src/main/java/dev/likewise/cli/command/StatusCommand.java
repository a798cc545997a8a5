package dev.likewise.cli.command;

import dev.likewise.cli.base.AdminOptions;
import dev.likewise.cli.base.ClientCommand;
import dev.likewise.cli.client.DataCopy;
import dev.likewise.cli.client.Rejected;
import dev.likewise.cli.client.Unreachable;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Table;
import dev.likewise.cli.shell.Text;
import dev.likewise.client.Admin.AuditSummary;
import dev.likewise.client.Admin.CellLink;
import dev.likewise.client.Admin.CellLinks;
import dev.likewise.client.Admin.GatewayStatus;
import dev.likewise.client.Admin.Health;
import dev.likewise.client.Admin.Issue;
import dev.likewise.client.Admin.Level;
import dev.likewise.client.Admin.Member;
import dev.likewise.client.Admin.NodeHealth;
import dev.likewise.client.Admin.NodeStatus;
import dev.likewise.client.Admin.Peer;
import dev.likewise.client.Admin.ServerStatus;
import dev.likewise.client.Admin.Sibling;
import dev.likewise.client.Admin.Stats;
import dev.likewise.client.Admin.Step;
import dev.likewise.client.AdminClient;
import dev.likewise.client.Durability;
import dev.likewise.client.NodeResponse;
import dev.likewise.crdt.ReplicaId;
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
    private static final int NOT_FOUND = 404;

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
            NodeResponse<List<Peer>> links,
            List<Member> unreachable,
            Optional<Stats> metrics) {
        static NodeSnapshot of(AdminClient node, NodeResponse<ServerStatus> response, boolean withMetrics) {
            NodeResponse<NodeStatus> status = response.map(NodeStatus.class::cast);
            NodeResponse<List<Peer>> links = node.peers();
            List<Member> unreachable = node.members().value().stream()
                    .filter(member ->
                            MembersCommand.isAway(member, status.value().replica(), links.value()))
                    .toList();
            return new NodeSnapshot(
                    status, node.health(), links, unreachable, withMetrics ? stats(node) : Optional.empty());
        }

        private static Optional<Stats> stats(AdminClient node) {
            try {
                return Optional.of(node.stats().value());
            } catch (Rejected e) {
                if (e.status() == NOT_FOUND) {
                    return Optional.empty();
                }
                throw e;
            }
        }

        NodeStatus status() {
            return response.value();
        }

        /** Whether the command may exit with status 0. A warning does not prevent that. */
        boolean isOk() {
            return status().ready() && health.value().level() != Level.CRITICAL;
        }

        List<Peer> peers() {
            return links.value();
        }

        List<Member> siblingsAway() {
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
            return status().siblings().stream().filter(Sibling::inSync).count();
        }

        boolean hasTwoDisks() {
            return status().durability() != Durability.NODE;
        }

        Map<String, Object> json() {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("url", response.url());
            json.put("status", response.body());
            json.put("health", health.body());
            json.put("peers", links.body().get("peers"));
            json.put("metrics", metrics.orElse(null));
            return json;
        }
    }

    @Mixin
    AdminOptions admins;

    @Override
    protected int run(Output output) {
        List<AdminClient> nodes = admins.clients();
        if (nodes.size() > 1) {
            return all(nodes, output);
        }
        NodeResponse<ServerStatus> response = nodes.get(0).serverStatus();
        return response.value() instanceof GatewayStatus
                ? gateway(response.map(GatewayStatus.class::cast), output)
                : one(NodeSnapshot.of(nodes.get(0), response, true), output);
    }

    /** Prints a gateway's status, with a line for each link. */
    private static int gateway(NodeResponse<GatewayStatus> response, Output output) {
        GatewayStatus status = response.value();
        if (output.isJson()) {
            output.json(Map.of("url", response.url(), "status", response.body()));
        } else {
            output.line(Text.printable("gateway " + status.region() + "/" + status.gateway() + ", "
                    + (status.mapVersion() == 0 ? "no map yet" : "map version " + status.mapVersion())));
            output.verdict(status.healthy(), Text.printable(state(status)));
            Table table = new Table("CELL", "USERS", "NODE", "ADMIN", "LINK", "CLUSTER");
            for (CellLinks cell : status.cells()) {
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
        return status.healthy() ? ExitCode.OK : ExitCode.NO;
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
        List<Failure> failures = new ArrayList<>();
        List<Health> healths = new ArrayList<>();
        Set<String> reached = new HashSet<>();
        Map<String, NodeSnapshot> regions = new LinkedHashMap<>();
        Map<String, List<NodeResponse<NodeStatus>>> cells = new LinkedHashMap<>();
        boolean ok = true;
        for (AdminClient node : nodes) {
            try {
                NodeResponse<ServerStatus> response = node.serverStatus();
                if (response.value() instanceof GatewayStatus gateway) {
                    ok &= gateway.healthy();
                    addGateway(table, gateway);
                    json.add(Map.of("url", node.url(), "status", response.body()));
                    continue;
                }
                NodeSnapshot seen = NodeSnapshot.of(node, response, output.isJson());
                NodeStatus status = seen.status();
                ok &= seen.isOk();
                table.row(
                        status.replica(),
                        status.ready() ? "ready" : "not ready: " + String.join("; ", status.reasons()),
                        status.asOf().map(Text::time).orElse("unknown"),
                        seen.peers().stream().filter(Peer::isUp).count() + " of "
                                + seen.peers().size() + " up",
                        status.audit().driftPosts() == 0
                                ? "none"
                                : Text.count(status.audit().driftPosts(), "post"));
                json.add(seen.json());
                regions.merge(status.region(), seen, BinaryOperator.minBy(LEAST_SAFE));
                reached.add(status.replica());
                cells.computeIfAbsent(status.cluster() + "/" + status.cell().orElse(""), cell -> new ArrayList<>())
                        .add(seen.response());
                healths.add(seen.health().value());
            } catch (Unreachable e) {
                failures.add(e);
                table.row(node.url(), "unreachable: " + e.reason(), "?", "?", "?");
                json.add(Map.of("url", node.url().toString(), "error", e.reason()));
            } catch (Rejected e) {
                failures.add(e);
                table.row(node.url(), "error: status " + e.status(), "?", "?", "?");
                json.add(Map.of("url", node.url().toString(), "error", e.getMessage()));
            }
        }
        if (failures.size() == nodes.size()) {
            throw Unreachable.all(failures);
        }
        failures.stream().filter(Rejected.class::isInstance).forEach(failure -> output.warning(failure.getMessage()));
        // Different cells may have different identities, but the nodes of one cell must not.
        List<String> objections = cells.values().stream()
                .flatMap(cell -> DataCopy.objections(
                        cell.stream().map(node -> node.value().replica()).toList(),
                        cell.stream()
                                .map(node -> new DataCopy(node.value().clusterId(), false))
                                .toList())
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
        return ok && failures.isEmpty() && objections.isEmpty() ? ExitCode.OK : ExitCode.NO;
    }

    private static void addGateway(Table table, GatewayStatus status) {
        List<CellLink> links =
                status.cells().stream().flatMap(cell -> cell.links().stream()).toList();
        table.row(
                "gateway " + status.region() + "/" + status.gateway(),
                state(status),
                "",
                links.stream().filter(CellLink::up).count() + " of " + links.size() + " up",
                "");
    }

    private int one(NodeSnapshot seen, Output output) {
        NodeStatus status = seen.status();
        if (output.isJson()) {
            output.json(seen.json());
        } else {
            print(seen.health().value(), Set.of(), output);
            output.line(Text.printable(status.replica()
                    + status.cell().map(cell -> " in cell " + cell).orElse("")
                    + " of cluster " + status.cluster()
                    + status.clusterId().map(id -> " (id " + id + ")").orElse("") + ", "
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
    private void print(Health health, Set<String> reached, Output output) {
        output.verdict(health.level() == Level.HEALTHY, Text.printable(health.headline()));
        output.line(Text.printable(health.data() + " ("
                + Text.count(health.nodes().size(), "node") + ", seen from " + health.seenBy() + ")"));
        for (Issue issue : health.issues()) {
            output.line("");
            output.verdict(false, Text.printable(issue.level() + "  " + issue.summary()));
            List<String> lines = new ArrayList<>(List.of(issue.detail(), issue.data(), issue.advice()));
            for (Step step : issue.steps()) {
                if (reached.stream().noneMatch(step.command()::contains)) {
                    String options = step.command().contains(" --admin ") ? admins.accessOptions() : "";
                    lines.addAll(List.of(step.what(), "    " + step.command() + options));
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
    private void printEachSide(List<Health> healths, Set<String> reached, Output output) {
        Set<String> covered = new HashSet<>();
        for (Health health : healths) {
            List<String> reporting = health.nodes().stream()
                    .filter(NodeHealth::reporting)
                    .map(NodeHealth::replica)
                    .toList();
            if (covered.addAll(reporting) || reporting.isEmpty()) {
                String running = health.nodes().stream()
                        .filter(node -> !node.reporting() && reached.contains(node.replica()))
                        .map(NodeHealth::node)
                        .collect(Collectors.joining(", "));
                if (!running.isEmpty()) {
                    String finding = "Running, but without contact to " + health.seenBy() + ": " + running + ".";
                    output.verdict(false, Text.printable(finding));
                    output.line(
                            "'likewise cluster peers' shows whether a network partition or a rejection is the cause.");
                }
                print(health, reached, output);
            }
        }
    }

    /** Builds the detailed view of one node. */
    private static Table screen(NodeSnapshot seen) {
        NodeStatus status = seen.status();
        Table table = new Table("", "");
        table.row("up", Text.span(status.uptimeMs()) + ", since " + Text.time(status.startedAt()));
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
        for (Sibling sibling : seen.status().siblings()) {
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
        long serving = status.siblings().stream().filter(Sibling::serving).count() + (status.ready() ? 1 : 0);
        String line = status.region() + ": " + serving + " of " + Text.count(nodes, "node") + " serving"
                + (nodes == 1 ? "" : ", " + Text.count(seen.siblingsInSync(), "sibling") + " in sync");
        if (!status.ready()) {
            // Only a node that accepts writes knows their durability.
            return line;
        }
        return line + "; taps are on " + TapCommand.disks(status.durability())
                + (status.acks() == Durability.NODE ? ", because acks is set to node" : "");
    }

    /** A region is behind even if only the taps of one of its nodes are missing. */
    private static String silent(String region, List<Peer> peers) {
        return isLinked(region, peers) ? "a node of " + region : region;
    }

    private static boolean isLinked(String region, List<Peer> peers) {
        return peers.stream().anyMatch(peer -> peer.isUp() && peer.region().equals(region));
    }

    private static String counts(NodeStatus status, List<Peer> peers) {
        String ages = status.stalenessMs().entrySet().stream()
                .map(region -> region.getKey() + " " + Text.grouped(region.getValue()) + " ms")
                .collect(Collectors.joining(", "));
        List<String> silent =
                status.behind().stream().map(region -> silent(region, peers)).toList();
        String behind = silent.isEmpty() ? "" : "; nothing received from " + String.join(", ", silent);
        long unidentified = peers.stream().filter(peer -> !peer.isIdentified()).count();
        String unmet = unidentified == 0
                ? ""
                : "; " + Text.count(unidentified, "peer") + " never contacted, whose likes are not included";
        return "as of " + status.asOf().map(Text::time).orElse("an unknown time")
                + (ages.isEmpty() ? "" : " (staleness: " + ages + ")") + behind + unmet;
    }

    private static String link(Peer peer) {
        String lag = peer.lagDeltas() == 0
                ? (peer.isUp() ? "caught up" : "nothing to send")
                : "behind by " + Text.count(peer.lagDeltas(), "delta") + ", " + Text.seconds(peer.lagSeconds());
        return peer.replica() + " " + PeersCommand.state(peer) + ", " + (peer.isIdentified() ? lag : "never contacted");
    }

    private static String audit(AuditSummary audit) {
        Optional<Instant> checkedAt = audit.checkedAt();
        String drift = audit.driftPosts() == 0
                ? "no drift"
                : "drift in " + Text.count(audit.driftPosts(), "post") + ": see likewise cluster audit";
        return (checkedAt.isEmpty() ? "none completed yet" : drift + ", checked " + Text.time(checkedAt.get()))
                + (audit.running() ? "; an audit is running" : "");
    }

    private static void addMetrics(Table table, Stats metrics) {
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
