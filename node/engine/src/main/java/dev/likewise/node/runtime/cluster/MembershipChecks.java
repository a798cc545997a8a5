package dev.likewise.node.runtime.cluster;

import static dev.likewise.common.ShellWords.quoted;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.runtime.disk.DataFiles;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Formats;
import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Level;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.node.telemetry.Notice;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.link.MembershipStatus.Conflict;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Explains a node's {@link MembershipStatus} to operators.
 *
 * @param data the absolute path of the data directory
 * @param members the node's own table
 * @param bytesMissing the free disk space that a rebuild would still need
 */
record MembershipChecks(
        Machine machine, Path data, MemberTable members, MembershipStatus membership, long bytesMissing) {
    /** Returns one issue for each cluster with which the node has a conflict. */
    List<HealthIssue> conflicts() {
        return membership.conflicts().stream()
                .filter(conflict -> !isExplainedByObstacle(conflict))
                .collect(Collectors.groupingBy(
                        conflict -> conflict.cluster() + " " + conflict.kind(), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(this::conflict)
                .toList();
    }

    /** A copy is advised to join in the issue that says what it is, so that nobody reads that advice first. */
    private boolean isExplainedByObstacle(Conflict conflict) {
        return membership.obstacle() == MembershipStatus.Obstacle.COPY
                && conflict.kind() == Conflict.Kind.OWN_IS_COPY
                && conflict.shouldJoin();
    }

    private HealthIssue conflict(List<Conflict> all) {
        ClusterId other = all.get(0).cluster();
        String node = machine.node();
        String peers = all.stream()
                .map(conflict -> conflict.peer().fullName() + " at " + conflict.address())
                .distinct()
                .collect(Collectors.joining(", "));
        String cause = switch (all.get(0).kind()) {
            case OTHER_CLUSTER ->
                "This node is in cluster " + cluster() + ", and has met " + peers + " of cluster " + other
                        + ". If they are meant to be separate, as a backup test or staging is, remove the --peer that"
                        + " connects them and restart that node.";
            case PEER_IS_COPY ->
                "This node has met " + peers + ", whose data comes from another copy of a member's store,"
                        + " such as a volume snapshot. If that was started as a test, stop it.";
            case OWN_IS_COPY ->
                "This node has met " + peers
                        + ", but it runs on an older copy of a member's store, such as a volume snapshot, or has accepted a node"
                        + " that does. If that copy was started as a test, stop it, and restart each node that has accepted it"
                        + " with an empty directory. Joining would keep the test's writes.";
            case DIVERGED ->
                "Cluster " + cluster() + " has diverged: this node and " + peers
                        + " each have changes that the other can no longer receive.";
        };
        // A node cannot tell which side is the right one, so it never asks the other side to join it.
        String detail = all.stream().noneMatch(Conflict::mergeable)
                ? cause
                : cause + " Only if both sides serve the same users, choose the side to keep, and run"
                        + " 'likewise cluster join' with its id on each node of the other side.";
        List<Step> steps = joinStep(all.stream()).stream().toList();
        return all.stream().anyMatch(Conflict::isSerious)
                ? Alert.CLUSTER_CONFLICT.issue(List.of(node), detail, steps, node)
                : Notice.DIALED_BY_OTHER_CLUSTER.issue(node, detail, steps);
    }

    /** A joining node can restore its quarantined store instead of risking its removals. */
    private boolean advisesJoining(Conflict conflict) {
        return conflict.shouldJoin()
                && !(conflict.undoesRemovals()
                        && membership.obstacle() == MembershipStatus.Obstacle.NO_DONOR
                        && new DataFiles(data).oldestUnrecovered().isPresent());
    }

    private Optional<Step> joinStep(Stream<Conflict> conflicts) {
        return conflicts
                .filter(this::advisesJoining)
                .min(Comparator.comparing(Conflict::undoesRemovals))
                .map(this::joinStep);
    }

    private Step joinStep(Conflict conflict) {
        String caveat = conflict.undoesRemovals() ? " (unlikes that have left its change feed are lost)" : "";
        return machine.likewise(
                "only if its data belongs on the side of " + conflict.peer().fullName() + " at " + conflict.address()
                        + ", move it there" + caveat + ":",
                "cluster join " + conflict.cluster() + (conflict.undoesRemovals() ? " --force" : ""));
    }

    /** Returns why the node rejects writes, if waiting may not end that. Reads the disk. */
    Optional<HealthIssue> obstacle(String reason) {
        String awaited = names(membership.awaited());
        if (bytesMissing > 0 && !membership.donors().isEmpty()) {
            return Optional.of(noRoom(reason));
        }
        return switch (membership.obstacle()) {
            case NONE -> Optional.empty();
            case COPY -> Optional.of(copy());
            case OTHER_CLUSTER ->
                Optional.of(notWritable(
                        "has founded cluster " + cluster() + ", but its peers are in another",
                        "",
                        Danger.SAFE,
                        "It rejects reads and writes, because its data may be outdated.",
                        "Let it join that cluster. To keep it separate, as in a backup test, restart it without --peer.",
                        List.of(),
                        "likewiseclusterconflict"));
            case DAMAGED -> Optional.of(damaged(reason, awaited));
            case NO_DONOR -> Optional.of(noDonor(awaited));
            case RETIRED ->
                Optional.of(notWritable(
                        "is retired, and is waiting for a member to copy from",
                        reason,
                        Danger.AT_RISK,
                        "Its store may be the last complete copy, so the node keeps it.",
                        awaited.isEmpty()
                                ? "It continues as soon as another member accepts writes and has verified its files."
                                : adviceOnAwaited(),
                        membership.awaited().stream()
                                .map(member -> machine.likewise(
                                        "only if the disk of " + member.fullName()
                                                + " is permanently lost (this cannot be undone):",
                                        "cluster retire " + member))
                                .toList(),
                        "a-retired-node-is-waiting"));
            case NAME_TAKEN ->
                Optional.of(notWritable(
                        "cannot join, because a node with its name is running in cluster " + cluster(),
                        "",
                        Danger.SAFE,
                        "That cluster is not affected.",
                        "To replace that node, stop it and restart this one with another member as its --peer (add one"
                                + " first if there is none)."
                                + " To add a node, use another name and an empty directory.",
                        List.of(),
                        "two-nodes-have-the-same-name"));
        };
    }

    private HealthIssue copy() {
        Optional<Step> join = joinStep(membership.conflicts().stream().filter(this::isExplainedByObstacle));
        return notWritable(
                "runs on a copy of a member's store, such as a volume snapshot",
                "",
                Danger.SAFE,
                "The cluster rejects it, and is not affected.",
                "Stop it, unless it is to replace a lost member. Joining would add its writes to the cluster. To test its"
                        + " data, make it a separate cluster, and start it without --peer.",
                Stream.concat(Stream.of(restoreStep("to test it", data)), join.stream())
                        .toList(),
                "a-node-runs-on-a-copy");
    }

    /** Says how to reach the awaited members. A node may be running in the place of one, for example after a restore. */
    private String adviceOnAwaited() {
        List<ReplicaId> replaced = membership.awaited().stream()
                .filter(member -> membership.conflicts().stream()
                        .anyMatch(conflict ->
                                conflict.dialed() && conflict.peer().fullName().equals(member.fullName())))
                .toList();
        return replaced.isEmpty()
                ? "Start " + names(membership.awaited()) + ", or repair the network."
                : "A node with other data is running as " + names(replaced) + ". Start " + names(membership.awaited())
                        + " on the original disk, if that still exists.";
    }

    private HealthIssue noRoom(String reason) {
        return notWritable(
                "has no room to rebuild its store",
                reason,
                Danger.AT_RISK,
                "It keeps its store, and serves the reads that it can verify.",
                "Free " + ((bytesMissing >> 20) + 1) + " MiB more on the disk of " + data
                        + ", or enlarge that disk. It then rebuilds itself from " + names(membership.donors()) + ".",
                List.of(),
                "likewisestoredamaged");
    }

    private ClusterId cluster() {
        return members.cluster();
    }

    private static String names(List<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::fullName).distinct().collect(Collectors.joining(", "));
    }

    private boolean canJoin() {
        return membership.conflicts().stream().anyMatch(this::advisesJoining);
    }

    private HealthIssue damaged(String reason, String awaited) {
        String advice;
        List<Step> steps = List.of();
        if (!membership.donors().isEmpty()) {
            advice = "Wait. It rebuilds itself from " + names(membership.donors())
                    + " once that node accepts writes and has verified its own files, which can take minutes.";
        } else if (cluster().isNone()) {
            advice = "It has never had any data, so restart it with an empty directory.";
        } else if (canJoin()) {
            advice =
                    "If the node that it has met continues with its data, join that node, which adds the writes that are"
                            + " readable here. Otherwise restore its data directory, as the runbook shows.";
        } else if (!awaited.isEmpty()) {
            advice = adviceOnAwaited() + " It then rebuilds itself from an intact member.";
            steps = restoreSteps("only if the disk of " + awaited + " is permanently lost");
        } else if (!membership.damaged().isEmpty()) {
            advice = "No member has an intact copy. Restore one node only, and then join it from the others. With"
                    + " --dry-run, the restore shows which would lose least.";
            steps = restoreSteps("unless another node has been restored");
        } else {
            advice =
                    "No other member has a current copy. Restore its data directory, which keeps the damaged files. If anything"
                            + " is lost, the restore counts it, stops, and shows how to fill it from a backup.";
            steps = restoreSteps("unless you can repair the file");
        }
        return Alert.STORE_DAMAGED
                .issue(List.of(machine.node()), reason, steps, machine.node())
                .withAdvice(advice);
    }

    /** Restores the node's last complete store in place, if it has one. */
    private List<Step> restoreSteps(String condition) {
        DataFiles files = new DataFiles(data);
        Optional<Path> store = files.isJoining() ? files.oldestUnrecovered().map(data::resolve) : Optional.of(data);
        if (store.isEmpty()) {
            return List.of();
        }
        Step restore = restoreStep(condition, store.get());
        return members.cell().isNone()
                ? List.of(restore, machine.start())
                : List.of(restore, machine.start(), machine.likewise("let the gateways use it:", "cells recover"));
    }

    private Step restoreStep(String condition, Path store) {
        return machine.shell(
                condition + ", stop it and run this as its user:",
                Formats.asOwnUser(Formats.program() + " restore " + quoted(store) + " --data " + quoted(data)));
    }

    private HealthIssue noDonor(String awaited) {
        String advice;
        if (cluster().isNone()) {
            advice = "Give it a running --peer that has the data. To start a new cluster instead, stop one node"
                    + " and run 'likewise node --init' with its settings.";
        } else if (canJoin()) {
            advice = "If the cluster that it has met replaces its own, join that one.";
        } else if (awaited.isEmpty() && !membership.damaged().isEmpty()) {
            advice = "The store of " + names(membership.damaged())
                    + " is damaged. Follow 'likewise status' there, and then join the cluster that results.";
        } else {
            advice = (awaited.isEmpty() ? "Give it a running --peer that has the data." : adviceOnAwaited())
                    + " If no active member has the data, waiting does not help: restore the newest quarantined store or backup"
                    + " on one node only.";
        }
        List<Step> steps = new DataFiles(data)
                .oldestUnrecovered()
                .filter(store -> !canJoin() && (membership.damaged().isEmpty() || !isDamaged(store)))
                .map(store -> restoreSteps("only if no active member has the data"))
                .orElse(List.of());
        return notWritable(
                "is joining, but no node that it reaches has the data",
                "",
                // A node that has never been in a cluster cannot know whether there is any data.
                cluster().isNone() && steps.isEmpty() ? Danger.UNKNOWN : Danger.AT_RISK,
                "The data may exist only in quarantined stores, in backups or on unreachable nodes, so keep those.",
                advice,
                steps,
                "every-node-is-joining");
    }

    private boolean isDamaged(Path store) {
        return new DataFiles(data).damagedStores().contains(store.getFileName().toString());
    }

    private HealthIssue notWritable(
            String state,
            String detail,
            Danger danger,
            String impact,
            String advice,
            List<Step> steps,
            String runbook) {
        return new HealthIssue(
                Alert.NOT_WRITABLE.title(),
                Level.CRITICAL,
                List.of(machine.node()),
                machine.node() + " " + state,
                detail,
                danger,
                impact,
                advice,
                steps,
                runbook);
    }
}
