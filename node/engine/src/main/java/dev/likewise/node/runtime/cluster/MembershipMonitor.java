package dev.likewise.node.runtime.cluster;

import dev.likewise.crdt.MemberTable;
import dev.likewise.node.runtime.disk.ActiveStore;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.Lifecycle;
import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.replication.link.MembershipStatus.Conflict;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reports a node's membership in its cluster, and why the node is not accepting writes. */
public record MembershipMonitor(Engine engine, ActiveStore store, Replicator replicator) implements Monitored {
    @Override
    public void writeMetrics(MetricWriter out) {
        MemberTable members = engine.members();
        out.gauge("likewise_members", "Cluster members known to this node, by state.")
                .is(members.active().size(), "state", "active")
                .is(members.retired().size(), "state", "retired");
        out.gauge(
                        "likewise_cluster_conflicts",
                        "Peers in another cluster, on a copied store, or in a diverged part of this cluster.")
                .is(replicator.links().membershipStatus().conflicts().stream()
                        .filter(Conflict::isSerious)
                        .count());
    }

    @Override
    public void checkHealth(HealthCheck check) {
        Path data = store.home().files().dir().toAbsolutePath().normalize();
        MembershipChecks membership = new MembershipChecks(
                check.machine(),
                data,
                engine.members(),
                replicator.links().membershipStatus(),
                store.bytesMissingForRebuild());
        membership.conflicts().forEach(check::raise);
        Lifecycle.Status status = engine.lifecycle().status();
        store.damage()
                .map(found -> Replicator.DAMAGED + found)
                .or(status::reason)
                .or(engine::notReady)
                .map(reason -> membership.obstacle(reason).orElseGet(() -> notWritable(check, status, reason)))
                .map(issue -> status.fault().equals(Optional.of(Fault.DISK_GONE)) && hasTwoCurrentPeers()
                        ? issue.withImpact(Danger.SAFE, "The other nodes have all its writes.")
                        : issue)
                .ifPresent(check::raise);
    }

    /** Returns whether at least two other nodes have all writes of this one. */
    private boolean hasTwoCurrentPeers() {
        return replicator.links().status().stream()
                        .filter(peer -> peer.isUp() && peer.lagDeltas() == 0)
                        .count()
                >= 2;
    }

    /** Only some causes leave the store intact, and only some end by themselves. */
    static HealthIssue notWritable(HealthCheck check, Lifecycle.Status status, String reason) {
        if (status.fault().isPresent()) {
            return ofFault(check, status.fault().get(), reason);
        }
        HealthIssue waiting = issue(check, reason, peersStep(check));
        return switch (status.phase()) {
            case STARTING, CATCHING_UP -> harmless(waiting);
            case JOINING ->
                harmless(waiting)
                        .withAdvice("Waiting helps only while it has a link to a node that is ready."
                                + " Otherwise follow the runbook.");
            // A worker has stopped.
            case SERVING -> ofFault(check, Fault.BROKEN, reason);
            case LEAVING, DRAINING, STOPPED -> waiting.withAdvice("Start it again once it has stopped.");
        };
    }

    private static HealthIssue ofFault(HealthCheck check, Fault fault, String reason) {
        String node = check.node();
        Machine machine = check.machine();
        String resumes = "Fix the cause that the node reports. It then resumes automatically.";
        return switch (fault) {
            case DAMAGED -> Alert.STORE_DAMAGED.issue(List.of(node), reason, List.of(check.diskErrorStep()), node);
            case REBOOTSTRAPPING, CONFLICT -> issue(check, reason, peersStep(check));
            case BROKEN -> issue(check, reason, peersStep(check)).withAdvice(Alert.WORKER_STOPPED.advice());
            case DISK_GONE ->
                Alert.dataDirectoryGone(
                        node, reason, List.of(machine.likewise("wait until no peer is behind:", "cluster peers")));
            case DISK_FULL ->
                harmless(issue(check, reason, check.diskSpaceStep())).withAdvice(resumes);
            case STORE_FAILED, DISK_STALLED ->
                issue(check, reason, check.diskErrorStep()).withAdvice(resumes);
            case CLOCK_WRONG ->
                harmless(issue(check, reason, check.clockStep())).withAdvice(resumes);
            case MISSED_CUTOVER ->
                issue(check, reason, machine.likewise("check which cells have its users:", "cells list"));
            case NO_SECOND_COPY -> Alert.noSecondCopy(node, reason, List.of(peersStep(check)));
        };
    }

    private static HealthIssue issue(HealthCheck check, String reason, Step step) {
        return Alert.NOT_WRITABLE.issue(List.of(check.node()), reason, List.of(step), check.node());
    }

    private static HealthIssue harmless(HealthIssue issue) {
        return issue.withImpact(Danger.SAFE, issue.data());
    }

    private static Step peersStep(HealthCheck check) {
        return check.machine().likewise("check which peers it is waiting for:", "cluster peers");
    }
}
