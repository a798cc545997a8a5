package dev.likewise.node.ops.health;

import static dev.likewise.common.ShellWords.quoted;

import dev.likewise.common.ShellWords;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.config.SharedSettings;
import dev.likewise.node.ops.health.ClusterChecks.MemberState;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.Lifecycle.Phase;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.Health;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.LogThrottle;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.node.telemetry.MetricSamples;
import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Notice;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates this node's health once a second. The health and status responses, the report to peers and the warnings in
 * the log all derive from that evaluation. It runs on its own thread because sampling the metrics accesses the disk.
 * Thread-safe; no public method except {@link #start} blocks.
 */
public final class HealthMonitor implements Monitored, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
    private static final String WORKER = "health";
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** Metrics are sampled less often because they are more expensive than the other inputs and change slowly. */
    private static final int EVALUATIONS_PER_SAMPLE = 3;

    /** Warnings are logged less often, so that a brief condition rarely reaches the log. */
    private static final int EVALUATIONS_PER_LOG = 10;
    /** An older evaluation is itself an issue, because the thread is stuck, most likely on the disk. */
    private static final long STUCK_MILLIS = 30_000;

    private static final Pattern UNIT = Pattern.compile("/system\\.slice/(?:[^/\\s]+/)*?([^/\\s]+\\.service)");

    private record Evaluation(long ticks, HealthReport report, String json) {}

    private final NodeConfig config;
    private final Engine engine;
    private final PeerLinks links;
    private final Monitored components;
    private final Supplier<List<MetricSample>> metrics;
    private final Clock clock;
    private final MetricSamples samples = new MetricSamples();
    /** Entries outlive links, because a peer's start command is needed precisely when the peer is down. */
    private final Map<ReplicaId, Machine> machines = new ConcurrentHashMap<>();

    private final Supervisor supervisor;
    private final Worker worker;
    private final LogThrottle<String> throttle = new LogThrottle<>(Duration.ofDays(1), System::nanoTime);
    private volatile List<String> warnings = List.of();
    private volatile Evaluation latest;
    private long evaluations;
    private Map<ReplicaId, String> lastReceived = Map.of();

    /** @param metrics samples the metrics with which the components check their health */
    public HealthMonitor(
            NodeConfig config,
            Engine engine,
            PeerLinks links,
            Monitored components,
            Supplier<List<MetricSample>> metrics,
            Clock clock,
            Supervisor supervisor) {
        this.supervisor = supervisor;
        this.worker = supervisor.worker(WORKER);
        this.config = config;
        this.engine = engine;
        this.links = links;
        this.components = components;
        this.metrics = metrics;
        this.clock = clock;
        Machine unknown = machine("");
        HealthIssue starting = Notice.STARTING.issue(unknown.node(), List.of());
        publish(new HealthReport(unknown, List.of(), List.of(starting), false, Map.of()));
    }

    /**
     * Evaluates the node's health, and then repeats that in the background. Call once.
     *
     * @param admin {@code host:port} of the admin port
     */
    public void start(String admin) {
        Machine machine = machine((config.api().tls().admin().isPresent() ? "https://" : "http://") + admin);
        // Evaluate synchronously first, so that the status of a started node includes its warnings.
        supervisor.runGuarded(WORKER, () -> evaluate(machine));
        worker.repeat(INTERVAL, INTERVAL, () -> evaluate(machine));
    }

    private Machine machine(String admin) {
        String node = config.region() + "/" + config.name();
        return new Machine(node, admin, startStep(config, System.getenv(), ownUnit()));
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
        return new Step(
                "On " + node + ", if it is not running, start its container or service. If you started it by hand:",
                "cd " + quoted(Path.of("").toAbsolutePath()) + " && " + Formats.program() + " node "
                        + config.flags().stream().map(ShellWords::quoted).collect(Collectors.joining(" ")));
    }

    private static Optional<String> ownUnit() {
        if (!Formats.isSystemdService()) {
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

    private void evaluate(Machine machine) {
        if (evaluations % EVALUATIONS_PER_SAMPLE == 0) {
            samples.add(engine.clock().ticks(), metrics.get());
        }
        boolean logs = evaluations % EVALUATIONS_PER_LOG == 0;
        evaluations++;
        HealthCheck check = new HealthCheck(machine, config.data(), samples, clock.instant());
        components.checkHealth(check);
        publish(new HealthReport(
                machine,
                links.linked(),
                check.issues(),
                engine.readRejection().isEmpty(),
                SharedSettings.ofNode(config.settings()).values()));
        warnings = check.warnings();
        if (logs) {
            warnings.stream().filter(throttle::shouldLog).forEach(LOG::warn);
        }
        Map<ReplicaId, String> received = links.healthOfPeers();
        if (!received.equals(lastReceived) || !machines.keySet().containsAll(received.keySet())) {
            lastReceived = received;
            peerReports().forEach((peer, report) -> machines.put(peer, report.machine()));
        }
        machines.keySet().retainAll(engine.members().active());
    }

    private void publish(HealthReport report) {
        Evaluation last = latest;
        String json = last != null && last.report().equals(report) ? last.json() : report.json();
        latest = new Evaluation(engine.clock().ticks(), report, json);
    }

    private Evaluation current() {
        Evaluation last = latest;
        if (engine.clock().ticks() - last.ticks() < STUCK_MILLIS) {
            return last;
        }
        Machine machine = last.report().machine();
        HealthIssue stuck = Notice.CHECKS_STUCK.issue(
                machine.node(), List.of(machine.shell("check for disk errors:", "sudo dmesg | tail")));
        // A failure of the health worker itself may be the cause.
        HealthCheck check = new HealthCheck(machine, config.data(), new MetricSamples(), clock.instant());
        supervisor.checkHealth(check);
        check.raise(stuck);
        HealthReport report = new HealthReport(
                machine, links.linked(), check.issues(), false, last.report().settings());
        return new Evaluation(last.ticks(), report, report.json());
    }

    private Map<ReplicaId, HealthReport> peerReports() {
        Map<ReplicaId, HealthReport> reports = new HashMap<>();
        links.healthOfPeers()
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

    /**
     * Returns the health of the whole cluster. The reports of other nodes can be a few seconds old.
     *
     * @throws ServiceException 503 while the node is starting, when peers that it has not dialed would appear to be lost
     */
    public Health health() {
        if (engine.lifecycle().isPending(Phase.STARTING)) {
            throw new ServiceException(ErrorCode.NOT_READABLE, "the node is starting");
        }
        return clusterChecks().evaluate();
    }

    /** The alerting rules tell causes from their consequences by this metric. */
    @Override
    public void writeMetrics(MetricWriter out) {
        MetricWriter.Metric states = out.gauge(
                "likewise_member_state",
                "1 for the state of each active member, as this node sees it. url is the member's public URL.");
        MemberTable members = engine.members();
        clusterChecks().memberStates().forEach((replica, state) -> {
            ClusterMember member = members.get(replica);
            states.is(
                    1,
                    "cluster",
                    config.cluster(),
                    "cell",
                    state == MemberState.SELF ? config.settings().node().cell() : member.cell(),
                    "member",
                    replica.fullName(),
                    "url",
                    member.http().stream().findFirst().orElse(""),
                    "state",
                    MetricWriter.label(state));
        });
    }

    private ClusterChecks clusterChecks() {
        List<PeerStatus> peers = links.status();
        HealthReport own = current().report();
        Map<ReplicaId, HealthReport> reports = peerReports();
        reports.put(
                engine.self(),
                new HealthReport(own.machine(), links.linked(), own.issues(), own.serving(), own.settings()));
        Map<ReplicaId, Machine> known = new HashMap<>(machines);
        reports.forEach((replica, report) -> known.put(replica, report.machine()));
        return new ClusterChecks(engine.self(), engine.members(), peers, links.membershipStatus(), reports, known);
    }

    @Override
    public void close() {
        worker.cancel();
    }
}
