package dev.likewise.node.ops.health;

import static dev.likewise.node.ops.health.Formats.quoted;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Health;
import dev.likewise.node.api.Health.HealthIssue;
import dev.likewise.node.api.Health.Step;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.NodeView.RegionStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.ops.health.Alert.Notice;
import dev.likewise.node.ops.health.HealthReport.Machine;
import dev.likewise.node.ops.health.MetricSamples.MetricSample;
import dev.likewise.node.runtime.disk.WriteRecovery.IncompleteRecovery;
import dev.likewise.node.runtime.engine.Availability.Cause;
import dev.likewise.node.security.TlsKeyPair.CertificateValidity;
import dev.likewise.node.security.WatchedFiles.FileIssue;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.link.Standing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Evaluates this node's health once a second. The health and status responses, the report to peers and the warnings in
 * the log all derive from that evaluation. It runs on its own thread because sampling the metrics accesses the disk.
 * Thread-safe; no public method except {@link #start} blocks.
 */
public final class HealthMonitor implements AutoCloseable {
    private static final String WORKER = "health";
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** Metrics are sampled less often because they are more expensive than the other inputs and change slowly. */
    private static final int EVALUATIONS_PER_SAMPLE = 3;

    /** Warnings are logged less often, so that a brief condition rarely reaches the log. */
    private static final int EVALUATIONS_PER_LOG = 10;
    /** An older evaluation is itself an issue, because the thread is stuck, most likely on the disk. */
    private static final long STUCK_MILLIS = 30_000;

    private static final Pattern UNIT = Pattern.compile("/system\\.slice/(?:[^/\\s]+/)*?([^/\\s]+\\.service)");

    /**
     * The state of a node that the checks need in addition to its metrics.
     *
     * @param notReady why the node is not accepting writes
     * @param notReadyCause the kind of that reason; meaningful only if there is one
     * @param otherIncarnations the other members with this node's name, unless this node may still retire them
     * @param fileIssues the changed key or certificate files that cannot be loaded
     * @param rateLimitHint present if many users share the rate limit of one address
     * @param backupFailure why the last backup failed
     * @param scrubFailure why the last scrub failed
     * @param damagedStores the names of the quarantined stores that were damaged
     * @param cellMismatch why a gateway cannot use the node
     * @param lacksCellData whether it stands in for a cell whose current data it does not have
     * @param incompleteRecoveries the recoveries from quarantined stores that are failing or have skipped writes
     */
    public record NodeState(
            ReplicaId self,
            MemberTable members,
            List<PeerStatus> peers,
            RegionStatus region,
            Optional<String> notReady,
            Cause notReadyCause,
            List<ReplicaId> otherIncarnations,
            List<CertificateValidity> certificates,
            List<FileIssue> fileIssues,
            Optional<String> rateLimitHint,
            Optional<String> backupFailure,
            Optional<String> scrubFailure,
            Optional<String> cellMismatch,
            boolean lacksCellData,
            List<String> damagedStores,
            List<IncompleteRecovery> incompleteRecoveries,
            Standing standing) {
        List<String> linked() {
            return HealthMonitor.linked(peers);
        }
    }

    /**
     * The parts of a node that the monitor reads.
     *
     * @param peerReports the latest report of each connected peer; must not block
     * @param ticks a monotonic clock in milliseconds
     */
    public record HealthSources(
            NodeView view,
            Supplier<NodeState> facts,
            Supplier<List<MetricSample>> metrics,
            Supplier<Map<ReplicaId, String>> peerReports,
            LongSupplier ticks,
            Clock clock) {}

    private record Evaluation(long ticks, HealthReport report, String json) {}

    private final NodeConfig config;
    private final HealthSources sources;
    private final MetricSamples samples = new MetricSamples();
    /** Entries outlive links, because a peer's start command is needed precisely when the peer is down. */
    private final Map<ReplicaId, Machine> machines = new ConcurrentHashMap<>();

    private final Supervisor supervisor;
    private final Worker worker;
    private final WarningLog warningLog = new WarningLog();
    private volatile List<String> warnings = List.of();
    private volatile Evaluation latest;
    private long evaluations;
    private Map<ReplicaId, String> lastReceived = Map.of();

    public HealthMonitor(NodeConfig config, HealthSources sources, Supervisor supervisor) {
        this.supervisor = supervisor;
        this.worker = supervisor.worker(WORKER);
        this.config = config;
        this.sources = sources;
        Machine unknown = machine("");
        HealthIssue starting = Notice.STARTING.issue(unknown.node(), List.of());
        publish(new HealthReport(unknown, List.of(), List.of(starting), false));
    }

    /**
     * Evaluates the node's health, and then repeats that in the background. Call once.
     *
     * @param admin {@code host:port} of the admin port
     */
    public void start(String admin) {
        Machine machine = machine((config.api().tls().admin().isPresent() ? "https://" : "http://") + admin);
        LocalChecks checks = new LocalChecks(config, machine, samples, supervisor);
        // Evaluate synchronously first, so that the status of a started node includes its warnings.
        supervisor.runGuarded(WORKER, () -> evaluate(machine, checks));
        worker.repeat(INTERVAL, INTERVAL, () -> evaluate(machine, checks));
    }

    private Machine machine(String admin) {
        String node = config.region() + "/" + config.name();
        String options = "--admin " + quoted(admin)
                + config.api()
                        .auth()
                        .adminTokenFile()
                        .map(file -> " --admin-token-file " + quoted(file.toAbsolutePath()))
                        .orElse("");
        return new Machine(node, admin, options, startStep(config, System.getenv(), ownUnit()));
    }

    /**
     * Returns the step that restarts this node. A node that systemd or Kubernetes manages must not be started by hand.
     *
     * @param unit the systemd unit of which this is the main process
     */
    static Step startStep(NodeConfig config, Map<String, String> environment, Optional<String> unit) {
        String node = config.region() + "/" + config.name();
        if (unit.isPresent()) {
            String name = quoted(unit.get());
            return new Step(
                    "On " + node + ", if it is not running, start it and read its log:",
                    "sudo systemctl start " + name + "; sudo journalctl -n 20 -u " + name);
        }
        if (environment.containsKey("KUBERNETES_SERVICE_HOST") && environment.containsKey("HOSTNAME")) {
            String pod = quoted(environment.get("HOSTNAME"));
            return new Step(
                    "In the Kubernetes namespace of " + node + ", if the pod is not running, check why:",
                    "kubectl describe pod " + pod + "; kubectl logs --previous --tail 20 " + pod);
        }
        // A cluster is bootstrapped only once, so the command omits --bootstrap.
        return new Step(
                "On " + node + ", if it is not running, start its container or service. If you started it by hand:",
                "cd " + quoted(Path.of("").toAbsolutePath()) + " && " + Formats.program() + " node "
                        + config.with("bootstrap").flags().stream()
                                .map(Formats::quoted)
                                .collect(Collectors.joining(" ")));
    }

    private static Optional<String> ownUnit() {
        if (!Long.toString(ProcessHandle.current().pid()).equals(System.getenv("SYSTEMD_EXEC_PID"))) {
            return Optional.empty();
        }
        try {
            return unit(Files.readString(Path.of("/proc/self/cgroup")));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Extracts the systemd service from the contents of {@code /proc/self/cgroup}. */
    static Optional<String> unit(String cgroups) {
        Matcher unit = UNIT.matcher(cgroups);
        return unit.find() ? Optional.of(unit.group(1)) : Optional.empty();
    }

    private void evaluate(Machine machine, LocalChecks checks) {
        if (evaluations % EVALUATIONS_PER_SAMPLE == 0) {
            samples.add(sources.ticks().getAsLong(), sources.metrics().get());
        }
        boolean logs = evaluations % EVALUATIONS_PER_LOG == 0;
        evaluations++;
        NodeState facts = sources.facts().get();
        Instant now = sources.clock().instant();
        LocalChecks.Findings findings = checks.evaluate(facts, now);
        publish(new HealthReport(
                machine,
                facts.linked(),
                findings.issues(),
                sources.view().notReadable().isEmpty()));
        warnings = findings.warnings();
        if (logs) {
            warningLog.log(findings.warnings(), now);
        }
        Map<ReplicaId, String> received = sources.peerReports().get();
        if (!received.equals(lastReceived) || !machines.keySet().containsAll(received.keySet())) {
            lastReceived = received;
            peerReports().forEach((peer, report) -> machines.put(peer, report.machine()));
        }
        machines.keySet().retainAll(facts.members().active());
    }

    private void publish(HealthReport report) {
        Evaluation last = latest;
        String json = last != null && last.report().equals(report) ? last.json() : report.json();
        latest = new Evaluation(sources.ticks().getAsLong(), report, json);
    }

    private Evaluation current() {
        Evaluation last = latest;
        if (sources.ticks().getAsLong() - last.ticks() < STUCK_MILLIS) {
            return last;
        }
        Machine machine = last.report().machine();
        HealthIssue stuck = Notice.CHECKS_STUCK.issue(
                machine.node(), List.of(machine.shell("check for disk errors:", "sudo dmesg | tail")));
        // A failure of the health worker itself may be the cause.
        List<HealthIssue> issues = Stream.concat(LocalChecks.workers(machine, supervisor).stream(), Stream.of(stuck))
                .toList();
        HealthReport report = new HealthReport(machine, linked(sources.view().peers()), issues, false);
        return new Evaluation(last.ticks(), report, report.json());
    }

    private static List<String> linked(List<PeerStatus> peers) {
        return peers.stream().filter(PeerStatus::isUp).map(PeerStatus::replica).toList();
    }

    private Map<ReplicaId, HealthReport> peerReports() {
        Map<ReplicaId, HealthReport> reports = new HashMap<>();
        sources.peerReports()
                .get()
                .forEach((peer, json) -> HealthReport.read(json).ifPresent(report -> reports.put(peer, report)));
        return reports;
    }

    /** Returns the problems that an operator must fix although the node is ready, as of the last evaluation. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns the report that this node sends to its peers. */
    public String report() {
        return current().json();
    }

    /** Returns the health of the whole cluster. The reports of other nodes can be a few seconds old. */
    public Health health() {
        NodeView view = sources.view();
        List<PeerStatus> peers = view.peers();
        HealthReport own = current().report();
        Map<ReplicaId, HealthReport> reports = peerReports();
        reports.put(view.self(), new HealthReport(own.machine(), linked(peers), own.issues(), own.serving()));
        Map<ReplicaId, Machine> known = new HashMap<>(machines);
        reports.forEach((replica, report) -> known.put(replica, report.machine()));
        return new ClusterChecks(view.self(), view.members(), peers, view.standing(), reports, known).evaluate();
    }

    @Override
    public void close() {
        worker.cancel();
    }
}
