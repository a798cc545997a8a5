package dev.likewise.node.health;

import static dev.likewise.node.health.Words.quoted;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Health;
import dev.likewise.node.api.Health.Step;
import dev.likewise.node.api.Health.Trouble;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.NodeView.RegionStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.health.Note.Machine;
import dev.likewise.node.health.Readings.Reading;
import dev.likewise.node.security.TlsKeyPair.CertificateTerm;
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
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges this node once a second, on its own thread, because reading metrics touches the disk. Safe for all threads;
 * no public method blocks after {@link #start}.
 */
public final class HealthWatch implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** Metrics cost more than the other facts, and change slowly. */
    private static final int LOOKS_PER_READING = 3;
    /** An older judgement is itself a trouble: the thread hangs, most likely on the disk. */
    private static final long STUCK_MILLIS = 30_000;

    private static final Pattern UNIT = Pattern.compile("/system\\.slice/(?:[^/\\s]+/)*?([^/\\s]+\\.service)");

    /**
     * What a node knows of itself at one moment, beside its metrics.
     *
     * @param notReady why it takes no taps
     * @param fileTroubles why changed key files are unusable, each beginning with the setting and a colon
     * @param limitsHint says that many users share the limit of one address
     * @param backupFailure why the last backup failed
     * @param scrubFailure why the last scrub failed
     * @param damagedFiles the store files that are missing or truncated, a sentence each
     * @param incompleteRecoveries the recoveries from quarantined stores that fail or have left writes out
     */
    public record Facts(
            ReplicaId self,
            MemberTable members,
            List<PeerStatus> peers,
            RegionStatus region,
            Optional<String> notReady,
            List<CertificateTerm> certificates,
            List<String> fileTroubles,
            Optional<String> limitsHint,
            Optional<String> backupFailure,
            Optional<String> scrubFailure,
            List<String> damagedFiles,
            List<String> incompleteRecoveries) {
        List<String> linked() {
            return HealthWatch.linked(peers);
        }
    }

    /**
     * The parts of a node that the watch reads.
     *
     * @param heard the last note of each linked peer; must not block
     * @param ticks a monotonic clock in milliseconds
     */
    public record Sources(
            NodeView view,
            Supplier<Facts> facts,
            Supplier<List<Reading>> metrics,
            Supplier<Map<ReplicaId, String>> heard,
            LongSupplier ticks,
            Clock clock) {}

    private record Judged(long ticks, Note note, String json) {}

    private final NodeConfig config;
    private final Sources sources;
    private final Readings readings = new Readings();
    /** Outlives a link, because the command that starts a peer is needed when the peer is gone. */
    private final Map<ReplicaId, Machine> machines = new ConcurrentHashMap<>();

    private final Supervisor supervisor;
    private final Worker worker;
    private volatile Judged judged;
    private long looks;

    public HealthWatch(NodeConfig config, Sources sources, Supervisor supervisor) {
        this.supervisor = supervisor;
        this.worker = supervisor.worker("health");
        this.config = config;
        this.sources = sources;
        Machine unknown = machine("");
        Trouble starting = Alert.troubleWithoutAlert(
                unknown.node(), unknown.node() + " starts", "Wait a few seconds.", List.of(), "the-page");
        keep(new Note(unknown, List.of(), List.of(starting)));
    }

    /**
     * Begins to judge. Call once.
     *
     * @param admin {@code host:port} of the admin port
     */
    public void start(String admin) {
        Machine machine = machine((config.settings().tls().admin().isPresent() ? "https://" : "http://") + admin);
        OwnChecks checks = new OwnChecks(config, machine, readings, supervisor);
        worker.repeat(Duration.ZERO, INTERVAL, () -> look(machine, checks));
    }

    private Machine machine(String admin) {
        String node = config.region() + "/" + config.name();
        String options = "--admin " + quoted(admin)
                + config.settings()
                        .access()
                        .adminTokenFile()
                        .map(file -> " --admin-token-file " + quoted(file.toAbsolutePath()))
                        .orElse("");
        return new Machine(node, admin, options, starter(config, System.getenv(), ownUnit()));
    }

    /**
     * What starts this node again. A node that a supervisor runs must not be started by hand beside it.
     *
     * @param unit the systemd unit whose main process this is
     */
    static Step starter(NodeConfig config, Map<String, String> environment, Optional<String> unit) {
        String node = config.region() + "/" + config.name();
        if (unit.isPresent()) {
            String name = quoted(unit.get());
            return new Step(
                    "On " + node + ", start it and read its log:",
                    "sudo systemctl start " + name + "; sudo journalctl -n 20 -u " + name);
        }
        if (environment.containsKey("KUBERNETES_SERVICE_HOST") && environment.containsKey("HOSTNAME")) {
            String pod = quoted(environment.get("HOSTNAME"));
            return new Step(
                    "In the Kubernetes namespace of " + node + ", see why the pod does not run:",
                    "kubectl describe pod " + pod + "; kubectl logs --previous --tail 20 " + pod);
        }
        // A cluster is founded once, so the command leaves out --found.
        return new Step(
                "On " + node + ", if it does not run, start its container or service. If you started it by hand:",
                "cd " + quoted(Path.of("").toAbsolutePath()) + " && " + Words.program() + " node "
                        + config.with("found").flags().stream()
                                .map(Words::quoted)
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

    /** The system service in the text of {@code /proc/self/cgroup}. */
    static Optional<String> unit(String cgroups) {
        Matcher unit = UNIT.matcher(cgroups);
        return unit.find() ? Optional.of(unit.group(1)) : Optional.empty();
    }

    private void look(Machine machine, OwnChecks checks) {
        if (looks % LOOKS_PER_READING == 0) {
            readings.add(sources.ticks().getAsLong(), sources.metrics().get());
        }
        looks++;
        Facts facts = sources.facts().get();
        keep(new Note(
                machine, facts.linked(), checks.judge(facts, sources.clock().instant())));
        notesOfPeers().forEach((peer, note) -> machines.put(peer, note.machine()));
        machines.keySet().retainAll(facts.members().active());
    }

    private void keep(Note note) {
        judged = new Judged(sources.ticks().getAsLong(), note, note.json());
    }

    private Judged current() {
        Judged last = judged;
        if (sources.ticks().getAsLong() - last.ticks() < STUCK_MILLIS) {
            return last;
        }
        Machine machine = last.note().machine();
        Trouble stuck = Alert.troubleWithoutAlert(
                machine.node(),
                machine.node() + " cannot check itself",
                "Its disk may hang. Its log says if there is another reason.",
                List.of(machine.shell("look for errors of the disk:", "sudo dmesg | tail")),
                "a-disk-fails");
        // The cause may be a failure of this very worker.
        List<Trouble> issues = Stream.concat(OwnChecks.workers(machine, supervisor).stream(), Stream.of(stuck))
                .toList();
        Note note = new Note(machine, linked(sources.view().peers()), issues);
        return new Judged(last.ticks(), note, note.json());
    }

    private static List<String> linked(List<PeerStatus> peers) {
        return peers.stream().filter(PeerStatus::isUp).map(PeerStatus::replica).toList();
    }

    private Map<ReplicaId, Note> notesOfPeers() {
        Map<ReplicaId, Note> notes = new HashMap<>();
        sources.heard().get().forEach((peer, json) -> Note.read(json).ifPresent(note -> notes.put(peer, note)));
        return notes;
    }

    /** What this node tells its peers. */
    public String note() {
        return current().json();
    }

    /** The health of the whole cluster. What other nodes say of themselves is a few seconds old. */
    public Health health() {
        NodeView view = sources.view();
        List<PeerStatus> peers = view.peers();
        Note own = current().note();
        Map<ReplicaId, Note> notes = notesOfPeers();
        notes.put(view.self(), new Note(own.machine(), linked(peers), own.troubles()));
        Map<ReplicaId, Machine> known = new HashMap<>(machines);
        notes.forEach((replica, note) -> known.put(replica, note.machine()));
        return new ClusterChecks(view.self(), view.members(), peers, notes, known).judge();
    }

    @Override
    public void close() {
        worker.cancel();
    }
}
