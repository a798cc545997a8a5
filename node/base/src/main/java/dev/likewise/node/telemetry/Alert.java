package dev.likewise.node.telemetry;

import static dev.likewise.node.telemetry.Health.Danger.AT_RISK;
import static dev.likewise.node.telemetry.Health.Danger.DAMAGED;
import static dev.likewise.node.telemetry.Health.Danger.SAFE;
import static dev.likewise.node.telemetry.Health.Danger.UNKNOWN;
import static dev.likewise.node.telemetry.Health.Level.CRITICAL;
import static dev.likewise.node.telemetry.Health.Level.WARNING;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;

import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Level;
import dev.likewise.node.telemetry.Health.Step;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The health model: every condition that needs an operator's attention, with its severity, texts and {@link Threshold
 * thresholds}. On the node, each {@link Monitored} component evaluates its own conditions. {@code
 * docker/prometheus/rules/likewise.yml} has a rule for each constant, and {@code AlertRulesTest} fails if a rule
 * differs from its declaration here. A condition without a rule is a {@link Notice}.
 */
public enum Alert {
    NODE_DOWN(
            WARNING,
            ofMinutes(2),
            "{} cannot be reached",
            UNKNOWN,
            "No likes are lost while its disk is intact. Other nodes of its region take over, if there are any.",
            "If the node is running, repair its link. Otherwise start it with the same data directory."),
    REGION_DOWN(
            CRITICAL,
            ofMinutes(1),
            "no node of region {} can be reached",
            AT_RISK,
            "The latest likes of that region may exist only on its own disks, so keep those disks.",
            "First check whether the region is serving. If it is, this is a network partition:"
                    + " repair the links, and leave its nodes alone. Otherwise start its nodes. Send its clients to"
                    + " another region only if it does not accept writes."),
    /** Only Prometheus can detect this. */
    ALL_NODES_DOWN(
            CRITICAL,
            ofMinutes(1),
            "Prometheus cannot reach any node",
            UNKNOWN,
            "No likes are lost while the disks are intact.",
            "If the nodes are serving, repair the scrape. Otherwise undo the last change to all of them, and start them."),
    LINK_DOWN(
            WARNING,
            ofMinutes(2),
            "{} has no link to {}",
            SAFE,
            "Both sides keep their likes and exchange them later, or through other nodes.",
            "Start the peer, or repair the network between the two."),
    CLUSTER_CONFLICT(
            CRITICAL,
            ofMinutes(1),
            "{} cannot replicate with another cluster, a copy, or a diverged part of its own",
            UNKNOWN,
            "Each side has likes that the other lacks, so keep the disks of both.",
            "Separate the two, or let one side join the other."),
    DURABILITY_DEGRADED(
            WARNING,
            ofMinutes(5),
            "{} acknowledges {} of its taps before a sibling has them",
            AT_RISK,
            "If this disk fails now, its latest likes may be lost.",
            "Do not stop this node. Start a sibling, or repair its disk or network."),
    NOT_WRITABLE(
            CRITICAL,
            ofMinutes(1),
            "{} is not accepting writes",
            UNKNOWN,
            "New writes go to a sibling or are rejected.",
            "Follow the runbook for the cause that the node reports."),
    COUNT_DRIFT(
            CRITICAL,
            ofMinutes(5),
            "{} has counts that do not match their likes (posts: {})",
            DAMAGED,
            "These counts are wrong because of a disk fault or a bug.",
            "Run an audit, which says what prevents their repair."),
    DIGEST_MISMATCH(
            CRITICAL,
            ZERO,
            "{} and a peer have different likes although they have applied the same deltas",
            DAMAGED,
            "One of the two has lost or corrupted likes. The nodes restore lost likes from each other.",
            "Check the disk of the one whose log reports missing likes."),
    COUNT_REPAIRED(
            WARNING,
            ZERO,
            "{} has repaired counts that did not match their likes",
            UNKNOWN,
            "A disk fault or a bug had damaged them, on this node or on a peer.",
            "Save the logs, and check the disks."),
    VIEW_STALE(
            WARNING,
            ofMinutes(1),
            "{} has not been up to date with {} for {}",
            UNKNOWN,
            "Its counts are missing the latest likes from that region until they arrive.",
            "Check whether a link is down or the node is overloaded."),
    SHARD_IMBALANCE(
            WARNING,
            ofMinutes(10),
            "shard {} of {} receives more than three times as many taps as the median shard",
            SAFE,
            "No likes are affected.",
            "Look for a hot post. No action is needed while tap latency stays low."),
    ERROR_BUDGET_FAST(
            CRITICAL,
            ofMinutes(1),
            "{} responds with an error to {} of its {}",
            SAFE,
            "Every acknowledged like is on disk.",
            "Check the node's disk and CPU. In the meantime, send clients elsewhere."),
    /** Only Prometheus evaluates this, because it needs six hours of history. */
    ERROR_BUDGET_SLOW(
            WARNING,
            ofMinutes(5),
            "{} responds with an error to {} of its {}",
            SAFE,
            "Every acknowledged like is on disk.",
            "This is not urgent, but find the cause before the next peak."),
    LATENCY_HIGH(
            WARNING,
            ofMinutes(10),
            "{} responds slowly to {} of its {}",
            SAFE,
            "Requests succeed, but users wait longer.",
            "Check the node's disk and CPU. If it is overloaded, send clients elsewhere."),
    CLOCK_OFFSET(
            WARNING,
            ofMinutes(2),
            "the clocks of {} and {} differ by {} s",
            SAFE,
            "Counts stay exact, but a user's earlier tap may win over a later one.",
            "Correct the clock that differs from all the others."),
    SHEDDING(
            WARNING,
            ofMinutes(5),
            "{} is shedding {} requests per second: {}",
            SAFE,
            "Clients are told to retry.",
            "Check the node's disk and CPU. If it is overloaded, send clients elsewhere."),
    BUDGET_EXHAUSTED(
            WARNING,
            ofMinutes(5),
            "{} has exhausted its budget for {}",
            SAFE,
            "Clients at any address may be rejected and told to retry.",
            "If this is an attack from many addresses, block it upstream. Otherwise raise the limit or add nodes."),
    ADDRESS_SHARE_EXCEEDED(
            WARNING,
            ofMinutes(5),
            "{} rejects an address that exceeds its share of {}",
            SAFE,
            "Clients at other addresses are still served.",
            "The log names the address. If it is your proxy, add it to trusted-proxies. Otherwise consider blocking it."),
    VIEWS_DROPPED(
            WARNING,
            ofMinutes(10),
            "{} is dropping views",
            SAFE,
            "No likes are affected. Viewer counts are too low unless clients resend their views.",
            "If the node is accepting writes, lower views-interval, or raise memory-budget and the heap size."),
    DISK_NEAR_FULL(
            CRITICAL,
            ofMinutes(1),
            "the disk of {} has {}B left",
            SAFE,
            "Without room, a node cannot rebuild a damaged store. With a full disk it rejects writes, but keeps all its data.",
            "Free some space or enlarge the disk. Do not touch the files in db."),
    AUDIT_OVERDUE(
            WARNING,
            ofMinutes(10),
            "{} has not completed a full audit for {}",
            UNKNOWN,
            "No damage is known, but damage would go unnoticed.",
            "Start an audit. If the disk is too slow for the schedule, raise audit-interval."),
    ANTI_ENTROPY_OVERDUE(
            WARNING,
            ofMinutes(10),
            "{} has not compared all its data with a peer for {}",
            UNKNOWN,
            "No damage is known, but lost likes would not be restored.",
            "Check that a peer is connected and that neither node lags behind."),
    SPLIT_STUCK(
            WARNING,
            ofMinutes(5),
            "the cell split on {} has made no progress for {}",
            SAFE,
            "Both halves serve their users, and counts are correct.",
            "Check which member the split is waiting for. Bring it back, or retire it if its disk is lost."),
    CERTIFICATE_EXPIRING(
            WARNING,
            ofMinutes(10),
            "the certificate of {} in {} {}",
            SAFE,
            "Once it has expired, peers and clients reject this node. No likes are lost.",
            "Replace the certificate and its key. The node reloads them automatically."),
    KEY_FILES_UNUSABLE(
            WARNING,
            ofMinutes(5),
            "{} cannot load changed keys or certificates, so a restart would fail",
            SAFE,
            "The node keeps using the previous ones.",
            "Do not restart the node. Replace the file with a valid one."),
    AUDIT_LOG_INCOMPLETE(
            WARNING,
            ofMinutes(1),
            "{} has dropped entries of the audit log",
            SAFE,
            "No likes are affected. Some administrative actions have no entry.",
            "Repair what reads the standard error of the process."),
    UNKNOWN_TOKEN_KEYS(
            WARNING,
            ofMinutes(5),
            "{} is rejecting tokens that are signed with an unknown key",
            SAFE,
            "Stored likes are not affected. Users with these tokens cannot write.",
            "If a key file lacks a new key, add it. Otherwise the tokens are forged, or their key was withdrawn."),
    PROVIDER_KEYS_STALE(
            WARNING,
            ofMinutes(10),
            "{} cannot fetch the keys of the identity provider",
            SAFE,
            "Tokens of known keys still work, even if the provider has withdrawn them. Tokens of new keys get 503.",
            "Repair the provider or the connection to it."),
    NO_PROVIDER_KEYS(
            CRITICAL,
            ofMinutes(2),
            "{} has no keys of the identity provider",
            SAFE,
            "Stored likes are not affected. The provider's users cannot use this node.",
            "Check jwt-issuer, the provider and the connection to it."),
    BACKUP_FAILED(
            WARNING,
            ofMinutes(10),
            "the last backup of {} failed",
            SAFE,
            "Likes since the last successful backup exist only on the nodes' disks.",
            "Fix the cause that the node reports, then create a backup."),
    BACKUP_OLD(
            WARNING,
            ofMinutes(10),
            "{} has not been backed up for {}",
            SAFE,
            "Likes since the last backup exist only on the nodes' disks.",
            "Create a backup now, then find out why your backup job does not."),
    WORKER_FAILING(
            WARNING,
            ofMinutes(1),
            "worker {} of {} has failed",
            SAFE,
            "Stored likes are not affected, but the work of this worker is delayed.",
            "Find the cause in the log. The worker keeps running, and retries what is safe to retry."),
    WORKER_STOPPED(
            CRITICAL,
            ZERO,
            "worker {} of {} has stopped",
            SAFE,
            "Every acknowledged like is on disk.",
            "Save the log for a bug report, then restart the process."),
    ROWS_UNREADABLE(
            CRITICAL,
            ZERO,
            "{} has skipped unreadable rows (rows: {})",
            DAMAGED,
            "Exports, lists and counts of this node may lack these rows.",
            "Run an audit to find the rows, and check the disk."),
    STORE_DAMAGED(
            CRITICAL,
            ZERO,
            "{} has a damaged store",
            DAMAGED,
            "The node rejects writes, and keeps its files.",
            "It rebuilds itself once it reaches an intact member. Otherwise follow the runbook."),
    VERIFICATION_OVERDUE(
            WARNING,
            ofMinutes(15),
            "{} has not verified its files for {}",
            UNKNOWN,
            "Damage to them may go unnoticed.",
            "Check whether the disk is slow or failing."),
    STORE_QUARANTINED(
            WARNING,
            ofMinutes(5),
            "{} keeps a quarantined store",
            AT_RISK,
            "It may have writes that the cluster lacks, and erasures do not reach it.",
            "Act on the report of its recovery, then remove it.");

    /** The window in which an increase of its counter raises {@link #DIGEST_MISMATCH} or {@link #COUNT_REPAIRED}. */
    public static final Duration DIGEST_MISMATCH_WINDOW = ofMinutes(15);

    /** The window to which {@link Threshold#UNKNOWN_KEY_TOKENS} applies. */
    public static final Duration UNKNOWN_KEY_WINDOW = ofMinutes(2);

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{}");

    private final Level level;
    private final Duration pendingPeriod;
    private final String summary;
    private final Danger danger;
    private final String impact;
    private final String advice;

    Alert(Level level, Duration pendingPeriod, String summary, Danger danger, String impact, String advice) {
        this.level = level;
        this.pendingPeriod = pendingPeriod;
        this.summary = summary;
        this.danger = danger;
        this.impact = impact;
        this.advice = advice;
    }

    /** Returns the name in Prometheus, such as {@code LikewiseNodeDown}. */
    public String title() {
        return Stream.of(name().split("_"))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining("", "Likewise", ""));
    }

    public Level level() {
        return level;
    }

    /** Returns how long the condition must hold before Prometheus fires. The node itself reports it immediately. */
    public Duration pendingPeriod() {
        return pendingPeriod;
    }

    /** Returns what is wrong, with the placeholder {@code {}} for each name or number. */
    public String summary() {
        return summary;
    }

    public String advice() {
        return advice;
    }

    /** Returns the impact on the data, followed by what to do. */
    public String description() {
        return impact + " " + advice;
    }

    /**
     * Creates an issue for this alert.
     *
     * @param values one for each placeholder in the summary
     */
    public HealthIssue issue(List<String> nodes, String detail, List<Step> steps, Object... values) {
        String runbook = title().toLowerCase(Locale.ROOT);
        return new HealthIssue(
                title(), level, nodes, format(summary, values), detail, danger, impact, advice, steps, runbook);
    }

    /** Creates the issue for a cell whose users this cluster holds, although no reachable member has its name. */
    public static HealthIssue cellNotServed(List<String> nodes, String cell) {
        return new HealthIssue(
                "",
                CRITICAL,
                nodes,
                "no reachable node serves cell " + cell,
                "Gateways send its users only to nodes with --cell " + cell
                        + ", and respond with 503 if they reach none.",
                UNKNOWN,
                "The nodes keep the likes that they have.",
                "Start or reconnect a node of that cell, or correct the cell setting of these nodes.",
                List.of(),
                "a-node-is-in-a-cell-without-users");
    }

    /** Creates the variant of {@link #NOT_WRITABLE} for a deleted data directory. */
    public static HealthIssue dataDirectoryGone(String node, String detail, List<Step> steps) {
        return new HealthIssue(
                NOT_WRITABLE.title(),
                NOT_WRITABLE.level,
                List.of(node),
                format(NOT_WRITABLE.summary, node),
                detail,
                AT_RISK,
                "Likes that no other node has yet will be lost when this process exits.",
                "Do not stop the node until its peers have all its deltas or, if it reaches none, you have an export.",
                steps,
                "the-data-directory-is-gone");
    }

    /** Creates the variant of {@link #NOT_WRITABLE} for a node that cannot get the second copy that it requires. */
    public static HealthIssue noSecondCopy(String node, String detail, List<Step> steps) {
        return new HealthIssue(
                NOT_WRITABLE.title(),
                NOT_WRITABLE.level,
                List.of(node),
                format(NOT_WRITABLE.summary, node),
                detail,
                SAFE,
                "No acknowledged like is lost. New writes go to a sibling or are rejected.",
                "Start the peer that is to hold the second copy, or repair its disk or link. If it is only slow, raise acks-timeout. Writes then resume"
                        + " automatically. To accept them without that copy, restart this node with acks=region until then.",
                steps,
                "writes-do-not-get-their-second-copy");
    }

    /** Creates the critical variant of {@link Notice#CELL_MISMATCH} for an empty or outdated node. */
    public static HealthIssue cellDataMissing(String node, String advice) {
        return new HealthIssue(
                "",
                CRITICAL,
                List.of(node),
                node + " cannot serve the users of its cell",
                "Unless another node has the cell's data, these users get 503.",
                AT_RISK,
                "Some writes may exist only on this node, on the cell's other disks, in backups or in the archive,"
                        + " so keep all of those.",
                advice,
                List.of(),
                "a-node-of-a-cell-is-empty-or-outdated");
    }

    private static String format(String template, Object... values) {
        var next = List.of(values).iterator();
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(placeholder -> Matcher.quoteReplacement(next.next().toString()));
    }
}
