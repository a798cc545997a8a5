package dev.likewise.node.telemetry;

import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Level;
import dev.likewise.node.telemetry.Health.Step;
import java.util.List;

/**
 * A condition that the operator page and {@code likewise status} show, but that pages nobody. Unlike an {@link Alert},
 * it has no Prometheus rule, because it has no metric or because an alert already reports its cause.
 */
public enum Notice {
    STARTING(Danger.UNKNOWN, "{} is starting", "Wait a few seconds.", "a-node-is-not-ready"),
    CHECKS_STUCK(
            Danger.UNKNOWN,
            "{} cannot check its own health",
            "Its disk may be hanging. Check its log for other causes.",
            "a-disk-fails"),
    NO_REPORT(
            Danger.UNKNOWN,
            "{} has not reported its health",
            "It has just connected, or it runs a newer version. If this persists, open its own admin port.",
            "a-node-has-not-reported-its-health"),
    DIALED_BY_OTHER_CLUSTER(
            Danger.SAFE, "{} is being dialed by another cluster or by a copy", "", "another-cluster-dials-this-one"),
    DISK_REPLACED(
            Danger.UNKNOWN,
            "{} has a new disk, and its previous incarnation is still a member",
            "The counts' as_of and tombstone garbage collection wait for the previous incarnation. The new node"
                    + " usually retires it within a minute.",
            "a-disk-is-lost"),
    RECOVERING_WRITES(
            Danger.AT_RISK,
            "{} is recovering the writes of its previous store",
            "Wait, and keep its disk. Until then, counts may lack those writes.",
            "likewisestorequarantined"),
    DUPLICATE_NAME(
            Danger.UNKNOWN,
            "two running nodes have the name {}",
            "Stop one once no peer is behind it, retire it, and start it with another name and an empty directory.",
            "two-nodes-have-the-same-name"),
    WRITES_UNREPLICATED(
            Danger.AT_RISK,
            "{} has writes that no other node has",
            "Its peers are connected, but do not store them. Resolve their issues, or check their disks and links.",
            "writes-are-on-only-one-node"),
    SIBLING_BEHIND(Danger.SAFE, "{} has a sibling that is out of sync", "", "a-sibling-is-out-of-sync"),
    FORWARDS_FAILING(Danger.SAFE, "{} forwards requests to a slow sibling", "", "forwarded-requests-time-out"),
    WRITES_UNCONFIRMED(
            Danger.SAFE,
            "{} has recently failed writes because their second copy was late",
            "If this persists, repair the slow link or disk, or raise acks-timeout.",
            "writes-do-not-get-their-second-copy"),
    LOG_NEAR_LIMIT(
            Danger.SAFE,
            "the delta logs of {} are near their size limit, and a peer still needs them",
            "Start the lagging peer, or repair its link. Otherwise it has to fetch a snapshot, which is slower.",
            "the-delta-logs-are-nearly-full"),
    SETTINGS_DIFFER(Danger.SAFE, "{} and another node differ in a setting", "", "a-setting-differs-between-nodes"),
    STARTUP_CHECK_FAILS(
            Danger.SAFE,
            "{} has not become ready, because it could not serve likes with its settings",
            "",
            "a-process-does-not-become-ready"),
    CELL_MISMATCH(
            Danger.UNKNOWN,
            "{} does not match the cell map of a gateway",
            "",
            "a-node-does-not-have-the-data-of-its-cell"),
    CELL_WITHOUT_USERS(Danger.SAFE, "{} is in a cell that has no users", "", "a-node-is-in-a-cell-without-users"),
    SCRUB_FAILED(Danger.SAFE, "{} still has erased ids in its files", "", "a-scrub-fails"),
    SHARED_RATE_LIMIT(
            Danger.SAFE, "{} is rate-limiting many users as one client", "", "many-users-get-429-behind-a-proxy");

    private final Danger danger;
    private final String summary;
    private final String advice;
    private final String runbook;

    Notice(Danger danger, String summary, String advice, String runbook) {
        this.danger = danger;
        this.summary = summary;
        this.advice = advice;
        this.runbook = runbook;
    }

    /** Creates a warning about a node, which is named as {@code region/node}. */
    public HealthIssue issue(String node, List<Step> steps) {
        return issue(node, advice, steps);
    }

    /** Creates a warning whose advice comes from the component that detected the condition. */
    public HealthIssue issue(String node, String specificAdvice, List<Step> steps) {
        String impact = switch (danger) {
            case SAFE -> "No stored likes are affected.";
            case AT_RISK -> "Some writes exist only on its disk, so keep that disk.";
            case UNKNOWN, DAMAGED -> "Whether any likes are affected is unknown, so keep its disks.";
        };
        return new HealthIssue(
                "",
                Level.WARNING,
                List.of(node),
                summary.replace("{}", node),
                "",
                danger,
                impact,
                specificAdvice,
                steps,
                runbook);
    }
}
