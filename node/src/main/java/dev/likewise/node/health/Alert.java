package dev.likewise.node.health;

import static dev.likewise.node.api.Health.Danger.AT_RISK;
import static dev.likewise.node.api.Health.Danger.DAMAGED;
import static dev.likewise.node.api.Health.Danger.SAFE;
import static dev.likewise.node.api.Health.Level.CRITICAL;
import static dev.likewise.node.api.Health.Level.WARNING;

import dev.likewise.node.api.Health.Danger;
import dev.likewise.node.api.Health.Level;
import dev.likewise.node.api.Health.Step;
import dev.likewise.node.api.Health.Trouble;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kinds of trouble, and the words for them. {@code docker/prometheus/rules/likewise.yml} has an alert for each
 * kind, and {@code AlertsTest} checks that it has the same words.
 */
public enum Alert {
    NODE_DOWN(
            WARNING,
            "{} cannot be reached",
            SAFE,
            "Its likes are on its disk, and the other nodes of its region have all that they confirmed.",
            "Start the node again with the same data directory, or repair its network."),
    REGION_DOWN(
            CRITICAL,
            "no node of region {} can be reached",
            AT_RISK,
            "The newest likes of that region may be only on its own disks. Keep these disks.",
            "Send its clients to another region. Then start its nodes again, or repair its network."),
    /** Only Prometheus can say this. */
    ALL_NODES_DOWN(
            CRITICAL,
            "Prometheus sees no node at all",
            SAFE,
            "Every like that was answered is on a disk.",
            "Undo the last change that all nodes share. Then start the nodes, in any order."),
    LINK_DOWN(
            WARNING,
            "{} has no link to {}",
            SAFE,
            "Both sides keep their likes, and exchange them later or through other nodes.",
            "Start the peer, or repair the network between the two."),
    SIBLING_MISSING(
            WARNING,
            "{} has a sibling that is away or not in sync",
            SAFE,
            "New likes have fewer copies than you planned.",
            "Start the sibling. If it runs, check its disk and its processors."),
    TAPS_ON_ONE_DISK(
            WARNING,
            "{} answers {} of its taps before a sibling has them",
            AT_RISK,
            "If this disk is lost now, its newest likes may be lost.",
            "Do not stop this node. Bring a sibling back."),
    FORWARDS_FAIL(
            WARNING,
            "{} gets no answer to {} of its forwards",
            SAFE,
            "Another node takes these requests, so users only wait longer.",
            "Find the slow sibling of this node, and repair it or stop it."),
    NOT_WRITABLE(
            CRITICAL,
            "{} takes no taps",
            SAFE,
            "Every like that was answered is kept. New taps go to a sibling, or are refused.",
            "Remove the reason that the node gives. It then continues by itself."),
    COUNT_DRIFT(
            CRITICAL,
            "{} has counts that do not match their likes (posts: {})",
            DAMAGED,
            "These counts are wrong, because a disk or the code is faulty.",
            "Keep the output of an audit. Then repair the counts."),
    DIGEST_MISMATCH(
            CRITICAL,
            "{} and a peer have different likes although they have applied the same records",
            DAMAGED,
            "One of the two has lost or changed likes. The nodes restore lost likes from each other.",
            "Audit both nodes, and check the disk of the one with findings."),
    VIEW_STALE(
            WARNING,
            "{} has not been up to date with {} for {}",
            SAFE,
            "Its counts lack the newest likes of that region until they arrive.",
            "Look whether a link is down, or the node is overloaded."),
    SHARD_IMBALANCE(
            WARNING,
            "shard {} of {} takes more than three times as many taps as the others",
            SAFE,
            "No like is affected.",
            "Look for a hot post. Do nothing as long as taps are answered quickly."),
    ERROR_BUDGET_FAST(
            CRITICAL,
            "{} fails or is late with {} of its {}",
            SAFE,
            "Every like that was answered is kept.",
            "Check the disk and the processors of the node. Send clients elsewhere meanwhile."),
    /** Looks back for six hours, so only Prometheus can say this. */
    ERROR_BUDGET_SLOW(
            WARNING,
            "{} fails or is late with {} of its {}",
            SAFE,
            "Every like that was answered is kept.",
            "This is not urgent. Find the reason before the next peak."),
    CLOCK_OFFSET(
            WARNING,
            "the clocks of {} and {} differ by {} s",
            SAFE,
            "Counts stay exact, but an earlier tap of a user may win over a later one.",
            "Correct the clock that differs from all others."),
    SHEDDING(
            WARNING,
            "{} sheds {} a second: {}",
            SAFE,
            "Clients are told to try again.",
            "Check the disk and the processors of the node. Send clients elsewhere if it is the load."),
    BUDGET_EXHAUSTED(
            WARNING,
            "{} has exhausted its budget for {}",
            SAFE,
            "Clients at any address may be rejected and told to retry.",
            "If this is an attack from many addresses, block it upstream. Otherwise raise the limit or add nodes."),
    ADDRESS_OVER_SHARE(
            WARNING,
            "{} rejects an address that exceeds its share of {}",
            SAFE,
            "Clients at other addresses are still served.",
            "The log names the address. If it is your proxy, add it to trusted-proxies. Otherwise consider blocking it."),
    VIEWS_DROPPED(
            WARNING,
            "{} drops views",
            SAFE,
            "No like is affected. The numbers of viewers are too low unless clients send their views again.",
            "If the node takes taps, raise views-memory-bytes or lower views-interval."),
    LOG_NEAR_LIMIT(
            WARNING,
            "the logs of {} are near their size limit, and a peer still needs them",
            SAFE,
            "The peer will fetch a snapshot, which is slower and as exact.",
            "Start the peer that lacks records, or repair its link."),
    DISK_NEAR_FULL(
            CRITICAL,
            "the disk of {} has {}B left",
            SAFE,
            "A node with a full disk refuses taps, and keeps all that it has.",
            "Free some space, or make the disk larger. Do not touch the files in db."),
    AUDIT_OVERDUE(
            WARNING,
            "{} has not audited all its data for {}",
            SAFE,
            "No damage is known, but damage would stay unnoticed.",
            "Start an audit. If audits take too long, raise audit-rows-per-second."),
    DIVISION_STUCK(
            WARNING,
            "the division of the cell of {} has not come further for {}",
            SAFE,
            "Both halves serve their users, and counts are right.",
            "See what the division waits for. Bring that member back, or retire it if its disk is lost."),
    CERTIFICATE_ENDS(
            WARNING,
            "the certificate of {} in {} expires in {}",
            SAFE,
            "When it has expired, others refuse this node. No like is lost.",
            "Replace the certificate and its key. The node reads them by itself."),
    FILES_UNUSABLE(
            WARNING,
            "{} cannot read keys or certificates that were changed; a restart would fail",
            SAFE,
            "The node continues with the old ones.",
            "Do not restart the node. Put a correct file there."),
    UNKNOWN_KEYS(
            WARNING,
            "{} refuses tokens that are signed with a key that it does not know",
            SAFE,
            "Stored likes are not affected. Users with these tokens cannot tap.",
            "If your identity provider has a new key, give it to the node. Otherwise the tokens are forged."),
    BACKUP_FAILED(
            WARNING,
            "the last backup of {} failed",
            AT_RISK,
            "Likes since the last good backup are only on the disks of the nodes.",
            "Remove the reason that the node gives. Then make a backup."),
    BACKUP_OLD(
            WARNING,
            "the newest backup of {} is {} old",
            AT_RISK,
            "Likes since that backup are only on the disks of the nodes.",
            "Make a backup now. Then find out why your job does not make them."),
    WORKER_FAILING(
            WARNING,
            "worker {} of {} has failed",
            SAFE,
            "Stored likes are not affected, but the work of this worker is delayed.",
            "Find the cause in the log. The worker keeps running, and retries what is safe to retry."),
    WORKER_STOPPED(
            CRITICAL,
            "worker {} of {} has stopped",
            SAFE,
            "Every acknowledged like is on disk.",
            "Save the log for a bug report, then restart the process."),
    ROWS_UNREADABLE(
            CRITICAL,
            "{} has skipped unreadable rows (rows: {})",
            DAMAGED,
            "Exports, lists and counts of this node may lack these rows.",
            "Run an audit to find the rows, and check the disk."),
    STORE_FILES_DAMAGED(
            CRITICAL,
            "{} has missing or truncated store files (files: {})",
            DAMAGED,
            "The node may still serve requests, but its next start will fail or lose data.",
            "Do not restart the node until its peers have all its writes or you have an export. Then rebuild it."),
    RECOVERY_INCOMPLETE(
            WARNING,
            "{} has not recovered all writes from a quarantined store",
            AT_RISK,
            "Some acknowledged likes may exist only in the quarantined store.",
            "Keep that store. Remove the cause of the failure, or read the recovery report.");

    private static final Pattern GAP = Pattern.compile("\\{}");

    private final Level level;
    private final String summary;
    private final Danger danger;
    private final String data;
    private final String advice;

    Alert(Level level, String summary, Danger danger, String data, String advice) {
        this.level = level;
        this.summary = summary;
        this.danger = danger;
        this.data = data;
        this.advice = advice;
    }

    /** The name in Prometheus: {@code LikewiseNodeDown}. */
    public String title() {
        return Stream.of(name().split("_"))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining("", "Likewise", ""));
    }

    public Level level() {
        return level;
    }

    /** What is wrong, with {@code {}} for each name or number. */
    public String summary() {
        return summary;
    }

    /** What it means for the likes, and what to do. */
    public String description() {
        return data + " " + advice;
    }

    /**
     * A trouble of this kind.
     *
     * @param values one for each gap in the summary
     */
    Trouble of(List<String> nodes, String detail, List<Step> steps, Object... values) {
        var next = List.of(values).iterator();
        String filled = GAP.matcher(summary)
                .replaceAll(gap -> Matcher.quoteReplacement(next.next().toString()));
        String runbook = title().toLowerCase(Locale.ROOT);
        return new Trouble(title(), level, nodes, filled, detail, danger, data, advice, steps, runbook);
    }

    /** A trouble that has no metric, and so has no alert. It does not endanger data. */
    static Trouble troubleWithoutAlert(String node, String summary, String advice, List<Step> steps, String runbook) {
        return new Trouble(
                "", WARNING, List.of(node), summary, "", SAFE, "No like is affected.", advice, steps, runbook);
    }
}
