package dev.likewise.node.ops.health;

import static dev.likewise.node.ops.health.Formats.duration;
import static dev.likewise.node.ops.health.Formats.quoted;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Health.HealthIssue;
import dev.likewise.node.api.Health.Step;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.ops.health.Alert.Notice;
import dev.likewise.node.ops.health.Alert.Threshold;
import dev.likewise.node.ops.health.HealthMonitor.NodeState;
import dev.likewise.node.ops.health.HealthReport.Machine;
import dev.likewise.node.ops.health.MetricSamples.MetricSample;
import dev.likewise.node.runtime.disk.WriteRecovery.IncompleteRecovery;
import dev.likewise.node.runtime.engine.Availability.Cause;
import dev.likewise.node.security.TlsKeyPair.CertificateValidity;
import dev.likewise.node.security.WatchedFiles.FileIssue;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.region.Region.SiblingStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * Evaluates the conditions that only the node itself can observe. Not thread-safe.
 *
 * <p>The thresholds are those of {@link Alert}. Unlike a Prometheus rule, a check has no pending period and computes
 * rates over one minute, because an operator who is already watching wants to see quickly whether a repair has helped.
 */
final class LocalChecks {

    /**
     * The result of one evaluation.
     *
     * @param issues most severe first
     * @param warnings problems that an operator must fix although the node is ready, each with its remedy
     */
    record Findings(List<HealthIssue> issues, List<String> warnings) {}

    private final NodeConfig config;
    private final Machine machine;
    private final MetricSamples samples;
    private final Supervisor supervisor;
    private final String node;
    private final String data;
    private final List<HealthIssue> issues = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, Double> damageTotals = new HashMap<>();
    private final Map<String, Instant> damageShownUntil = new HashMap<>();
    /** Whether this node had no sibling to wait for, and none has caught up since. */
    private boolean isAlone;

    private long aloneUntilTicks = Long.MIN_VALUE;

    LocalChecks(NodeConfig config, Machine machine, MetricSamples samples, Supervisor supervisor) {
        this.supervisor = supervisor;
        this.config = config;
        this.machine = machine;
        this.samples = samples;
        this.node = machine.node();
        this.data = path(config.data());
    }

    /** Returns this node's current issues and warnings. */
    Findings evaluate(NodeState facts, Instant now) {
        issues.clear();
        warnings.clear();
        issues.addAll(workers(machine, supervisor));
        StandingChecks standing = new StandingChecks(
                machine, config.data().toAbsolutePath().normalize(), facts.members(), facts.standing());
        issues.addAll(standing.conflicts());
        facts.notReady()
                .ifPresent(reason -> standing.obstacle(reason)
                        .ifPresentOrElse(issues::add, () -> reportNotWritable(facts.notReadyCause(), reason)));
        checkDisk();
        checkIntegrity(now);
        checkAntiEntropy();
        checkStore(facts);
        checkSplit();
        checkSiblings(facts);
        checkOtherRegions(facts);
        checkClocks();
        checkLoad();
        checkBudgets();
        Stream.of(ErrorBudget.values()).forEach(this::checkErrorBudget);
        checkKeys(facts, now);
        checkBackups(facts);
        facts.scrubFailure()
                .ifPresent(why -> issues.add(Notice.SCRUB_FAILED.issue(node, why, List.of(diskSpaceStep()))));
        facts.cellMismatch()
                .map(why -> facts.lacksCellData()
                        ? Alert.cellDataMissing(node, why)
                        : Notice.CELL_MISMATCH.issue(node, why, List.of()))
                .ifPresent(issues::add);
        facts.rateLimitHint().ifPresent(hint -> {
            issues.add(Notice.SHARED_RATE_LIMIT.issue(node, hint, List.of()));
            warnings.add(hint);
        });
        facts.otherIncarnations().forEach(this::warnOfDuplicateName);
        return new Findings(
                issues.stream().sorted(ClusterChecks.MOST_SEVERE_FIRST).toList(), List.copyOf(warnings));
    }

    private void add(Alert alert, String detail, List<Step> steps, Object... values) {
        issues.add(alert.issue(List.of(node), detail, steps, values));
    }

    private static String path(Path path) {
        return quoted(path.toAbsolutePath().normalize());
    }

    private void reportNotWritable(Cause cause, String reason) {
        if (cause == Cause.DAMAGED) {
            add(Alert.STORE_DAMAGED, reason, List.of(diskErrorStep()), node);
            return;
        }
        if (cause == Cause.DISK_GONE) {
            Step await = machine.likewise("wait until no peer is behind:", "cluster peers");
            issues.add(Alert.dataDirectoryGone(node, reason, List.of(await)));
            return;
        }
        Step step = switch (cause) {
            case DISK_FULL -> diskSpaceStep();
            case STORE_FAILED -> diskErrorStep();
            case RESTORING -> machine.shell("check the recovery:", Formats.program() + " salvage --data " + data);
            case CLOCK_WRONG -> clockStep();
            case MISSED_CUTOVER -> machine.likewise("check which cells have its users:", "cells list");
            default -> machine.likewise("check which peers it is waiting for:", "cluster peers");
        };
        issues.add(Alert.notWritable(node, cause, reason, List.of(step)));
    }

    /** Adds no issue, because {@link ClusterChecks} knows whether the other member is running and reports it. */
    private void warnOfDuplicateName(ReplicaId other) {
        warnings.add("the member " + other + " has the same region and name as this node. If its disk is lost, run"
                + " 'likewise cluster retire " + other + "'. If both nodes are running, stop one once no peer is"
                + " behind it, retire it, and start it with another name and an empty directory");
    }

    private Step diskSpaceStep() {
        return machine.shell("check what is using the space:", "df -h " + data + " && du -sh " + data + "/*");
    }

    private Step diskErrorStep() {
        return machine.shell(
                "check whether the disk is read-only or broken:", "findmnt -T " + data + "; sudo dmesg | tail");
    }

    private Step clockStep() {
        return machine.shell("check whether the clock is synchronized:", "date -u; timedatectl");
    }

    private Step latencyStep() {
        return machine.likewise("check the write latency:", "status");
    }

    private void checkDisk() {
        double required = samples.value("likewise_disk_free_min_bytes").orElse(0);
        double free = samples.value("likewise_disk_free_bytes").orElse(required);
        if (free < required) {
            add(Alert.DISK_NEAR_FULL, "", List.of(diskSpaceStep()), node, Formats.binaryPrefixed(free));
        }
        double limit = samples.value("likewise_log_limit_bytes").orElse(Double.MAX_VALUE);
        boolean needed = samples.all("likewise_replication_lag_seconds").stream()
                .anyMatch(lag -> lag.value() > Threshold.LOG_LAG_SECONDS.value());
        if (needed && samples.value("likewise_log_bytes").orElse(0) > Threshold.LOG_USED_SHARE.value() * limit) {
            add(
                    Alert.LOG_NEAR_LIMIT,
                    "",
                    List.of(machine.likewise("check which peer is behind:", "cluster peers")),
                    node);
        }
    }

    private void checkIntegrity(Instant now) {
        Step audit = machine.likewise("check all data:", "cluster audit");
        long drift = (long) samples.value("likewise_count_drift_posts").orElse(0);
        if (drift > 0) {
            add(Alert.COUNT_DRIFT, "", List.of(audit), node, drift);
        }
        if (hasIncreasedLately("likewise_count_repairs_total", now)) {
            add(Alert.COUNT_REPAIRED, "Search the log for COUNT_REPAIRED.", List.of(audit), node);
        }
        if (hasIncreasedLately("likewise_digest_mismatches_total", now)) {
            add(Alert.DIGEST_MISMATCH, "Search the log for DIGEST_DIFFERS to find the peer.", List.of(audit), node);
        }
        double interval = samples.value("likewise_audit_interval_seconds").orElse(0);
        double age = samples.value("likewise_audit_age_seconds").orElse(0);
        double pass = samples.value("likewise_audit_pass_seconds").orElse(Double.NaN);
        if (interval > 0 && age > Threshold.AUDIT_AGE_INTERVALS.value() * (interval + pass)) {
            add(Alert.AUDIT_OVERDUE, "", List.of(audit), node, duration(age));
        }
    }

    private boolean hasIncreasedLately(String counter, Instant now) {
        double before = damageTotals.getOrDefault(counter, 0.0);
        damageTotals.put(counter, samples.value(counter).orElse(before));
        if (damageTotals.get(counter) > before) {
            damageShownUntil.put(counter, now.plus(Alert.DIGEST_MISMATCH_WINDOW));
        }
        return now.isBefore(damageShownUntil.getOrDefault(counter, Instant.MIN));
    }

    private void checkAntiEntropy() {
        double interval =
                samples.value("likewise_anti_entropy_interval_seconds").orElse(0);
        double age = samples.value("likewise_anti_entropy_age_seconds").orElse(0);
        double pass = samples.value("likewise_anti_entropy_pass_seconds").orElse(Double.NaN);
        if (age > Threshold.ANTI_ENTROPY_AGE_INTERVALS.value() * (interval + pass)
                && age > Threshold.ANTI_ENTROPY_AGE_SECONDS.value()) {
            Step peers = machine.likewise("check its links:", "cluster peers");
            add(Alert.ANTI_ENTROPY_OVERDUE, "", List.of(peers), node, duration(age));
        }
    }

    /** Returns one issue for each worker that is failing or has stopped. Thread-safe. */
    static List<HealthIssue> workers(Machine machine, Supervisor supervisor) {
        return supervisor.statuses().stream()
                .filter(status -> status.state() != Supervisor.WorkerState.HEALTHY)
                .map(status -> (status.state() == Supervisor.WorkerState.STOPPED
                                ? Alert.WORKER_STOPPED
                                : Alert.WORKER_FAILING)
                        .issue(List.of(machine.node()), status.cause(), List.of(), status.worker(), machine.node()))
                .toList();
    }

    private void checkStore(NodeState facts) {
        SortedMap<String, Integer> rows = supervisor.unreadableRows().counts();
        if (!rows.isEmpty()) {
            int total = rows.values().stream().mapToInt(Integer::intValue).sum();
            String detail = "Found in: " + String.join(", ", rows.keySet()) + ".";
            add(
                    Alert.ROWS_UNREADABLE,
                    detail,
                    List.of(machine.likewise("find the rows:", "cluster audit")),
                    node,
                    total);
        }
        for (String name : facts.damagedStores()) {
            Step remove = machine.shell(
                    "once its writes are recovered, remove it:",
                    Formats.program() + " salvage --data " + data + " --remove " + name);
            add(Alert.STORE_REBUILT, "The quarantined store is " + name + ".", List.of(diskErrorStep(), remove), node);
        }
        double interval =
                samples.value("likewise_verification_interval_seconds").orElse(0);
        double age = samples.value("likewise_verification_age_seconds").orElse(0);
        if (interval > 0 && age > Threshold.VERIFICATION_AGE_INTERVALS.value() * interval) {
            add(Alert.VERIFICATION_OVERDUE, "", List.of(diskErrorStep()), node, duration(age));
        }
        facts.incompleteRecoveries().forEach(this::reportRecovery);
    }

    private void reportRecovery(IncompleteRecovery recovery) {
        String salvage = Formats.program() + " salvage --data " + data;
        List<Step> steps = new ArrayList<>(List.of(machine.shell("list the quarantined stores:", salvage)));
        recovery.importFile().ifPresent(file -> {
            steps.add(machine.likewise(
                    "accept these writes, although users may have removed some elsewhere:",
                    "import " + path(file) + (recovery.needsForce() ? " --force" : "")));
            steps.add(machine.shell(
                    "then remove the store, if its report lists nothing else:",
                    salvage + " --remove " + quoted(file.getParent().getFileName())));
        });
        add(Alert.RECOVERY_INCOMPLETE, recovery.detail(), steps, node);
    }

    private void checkSplit() {
        double idle = samples.value("likewise_split_idle_seconds").orElse(0);
        if (idle > Threshold.SPLIT_IDLE_SECONDS.value()) {
            Step status = machine.likewise("check what the split is waiting for:", "cells status");
            add(Alert.SPLIT_STUCK, "", List.of(status), node, duration(idle));
        }
    }

    /** Checks the connected siblings. {@link ClusterChecks} reports a sibling without a link, once for the cluster. */
    private void checkSiblings(NodeState facts) {
        List<Step> peers = List.of(machine.likewise("check how far the siblings lag:", "cluster peers"));
        List<SiblingStatus> siblings = facts.region().siblings();
        for (SiblingStatus sibling : siblings) {
            if (!sibling.inSync()) {
                add(Alert.SIBLING_MISSING, sibling.replica() + " is not in sync.", peers, node);
            }
        }
        boolean waits =
                facts.region().acks().equals("region") && facts.members().siblingsInCell(facts.self()) > 0;
        double singleDiskShare = singleDiskShare(waits, siblings.stream().anyMatch(SiblingStatus::inSync));
        if (waits && facts.notReady().isEmpty() && singleDiskShare > Threshold.SINGLE_DISK_SHARE.value()) {
            add(Alert.DURABILITY_DEGRADED, "", peers, node, Formats.percent(singleDiskShare));
        }
        double failed = share("likewise_forwards_total", "outcome", "timeout", "full");
        if (failed > Threshold.FAILED_FORWARD_SHARE.value()) {
            add(Alert.FORWARDS_FAILING, "", peers, node, Formats.percent(failed));
        }
    }

    /** Ignores the counters while they include taps from before the first sibling caught up, since it has them now. */
    private double singleDiskShare(boolean waits, boolean anyInSync) {
        if (!waits || isAlone) {
            aloneUntilTicks = samples.latestTicks();
            isAlone = !anyInSync;
        }
        if (!anyInSync) {
            return 1;
        }
        return samples.oldestTicks() > aloneUntilTicks ? share("likewise_taps_durable_total", "durability", "node") : 0;
    }

    /**
     * Returns the share of a counter's increase that has the given label values, or 0 if there are too few to matter.
     */
    private double share(String counter, String label, String... values) {
        double part = samples.increase(counter, label, values);
        return part < Threshold.FAILED_REQUESTS.value() ? 0 : part / samples.increase(counter);
    }

    /** Stale counts are expected, and not reported, while a link to that region is down or this node is not ready. */
    private void checkOtherRegions(NodeState facts) {
        List<Step> peers = List.of(machine.likewise("check its links:", "cluster peers"));
        for (MetricSample stale : samples.all("likewise_view_staleness_seconds")) {
            String region = stale.label("region");
            boolean allLinked = facts.members().active().stream()
                    .filter(member -> member.region().equals(region) && !member.equals(facts.self()))
                    .map(ReplicaId::toString)
                    .allMatch(facts.linked()::contains);
            if (stale.value() > Threshold.STALENESS_SECONDS.value()
                    && allLinked
                    && facts.notReady().isEmpty()) {
                add(Alert.VIEW_STALE, "", peers, node, region, duration(stale.value()));
            }
        }
        for (PeerStatus peer : facts.peers()) {
            boolean belongsToMember = facts.members().active().stream()
                    .anyMatch(member -> facts.members().get(member).gossip().contains(peer.address()));
            boolean isConflict = facts.standing().conflicts().stream()
                    .anyMatch(conflict -> conflict.address().equals(peer.address()));
            if (peer.isIdentified() || belongsToMember || isConflict) {
                continue;
            }
            if (peer.isRefused()) {
                issues.add(Alert.linkRefused(node, peer.address(), peer.reason(), peers));
            } else {
                String detail =
                        "This address is configured as a peer, but no node has responded there: " + peer.reason();
                add(Alert.LINK_DOWN, detail, peers, node, peer.address());
            }
        }
    }

    private void checkClocks() {
        samples.all("likewise_clock_offset_seconds").stream()
                .filter(offset ->
                        Math.abs(offset.value()) - measurementError(offset) > Threshold.CLOCK_OFFSET_SECONDS.value())
                .max(Comparator.comparingDouble(offset -> Math.abs(offset.value())))
                .ifPresent(worst -> add(
                        Alert.CLOCK_OFFSET,
                        "",
                        List.of(clockStep()),
                        node,
                        worst.label("peer"),
                        Formats.decimal(Math.abs(worst.value()))));
    }

    /**
     * A ping measures a clock offset only to within half its round trip, and the first pings of a busy node are slow.
     */
    private double measurementError(MetricSample offset) {
        return samples.all("likewise_link_round_trip_seconds").stream()
                .filter(trip -> trip.label("peer").equals(offset.label("peer")))
                .mapToDouble(trip -> trip.value() / 2)
                .sum();
    }

    private void checkLoad() {
        for (MetricSample shed : samples.all("likewise_shed_total")) {
            // Rate limiting is not a fault of the node, and budgets have their own check.
            if (!Set.of("rate", "budget").contains(shed.label("reason"))
                    && samples.rate(shed) > Threshold.SHEDS_PER_SECOND.value()) {
                add(
                        Alert.SHEDDING,
                        "",
                        List.of(latencyStep()),
                        node,
                        Math.round(samples.rate(shed)),
                        shed.label("reason"));
            }
        }
        if (samples.increase("likewise_views_dropped_total") > 0) {
            add(Alert.VIEWS_DROPPED, "", List.of(latencyStep()), node);
        }
        List<MetricSample> writes = samples.all("likewise_shard_writes_total");
        if (writes.stream().mapToDouble(samples::rate).sum() > Threshold.SHARD_IMBALANCE_TAPS_PER_SECOND.value()) {
            List<MetricSample> shards = writes.stream()
                    .sorted(Comparator.comparingDouble(samples::rate))
                    .toList();
            MetricSample busiest = shards.get(shards.size() - 1);
            // An idle shard means that too few posts are active to spread evenly.
            if (samples.rate(shards.get(0)) > 0
                    && samples.rate(busiest)
                            > Threshold.SHARD_IMBALANCE_FACTOR.value() * samples.rate(shards.get(shards.size() / 2))) {
                Step hottest = machine.likewise("list the hottest posts:", "trending --taps");
                add(Alert.SHARD_IMBALANCE, "", List.of(hottest), busiest.label("shard"), node);
            }
        }
    }

    private void checkBudgets() {
        for (MetricSample rejections : samples.all("likewise_budget_rejections_total")) {
            if (samples.rate(rejections) > 0) {
                Alert alert = rejections.label("cause").equals("limit")
                        ? Alert.BUDGET_EXHAUSTED
                        : Alert.ADDRESS_SHARE_EXCEEDED;
                add(alert, "", List.of(), node, rejections.label("resource"));
            }
        }
    }

    private void checkErrorBudget(ErrorBudget budget) {
        checkBurnRate(budget, "failed", Alert.ERROR_BUDGET_FAST, "");
        String objective = "The objective is " + budget.latencyLimit().toMillis() + " ms.";
        checkBurnRate(budget, "slow", Alert.LATENCY_HIGH, objective);
    }

    private void checkBurnRate(ErrorBudget budget, String outcome, Alert alert, String detail) {
        double share = share(budget.sampleName(), "outcome", outcome);
        if (share > Threshold.FAST_BURN_RATE.value() * budget.allowedShare()) {
            add(alert, detail, List.of(latencyStep()), node, Formats.percent(share), budget.label());
        }
    }

    private void checkKeys(NodeState facts, Instant now) {
        for (CertificateValidity certificate : facts.certificates()) {
            if (isExpiring(certificate, now)) {
                String file = path(certificate.file().path());
                Step check = machine.shell("check the new file:", "openssl x509 -noout -enddate -in " + file);
                long left = Duration.between(now, certificate.until()).toSeconds();
                String detail = file + (left < 0 ? " expired at " : " expires at ") + certificate.until() + ".";
                String setting = certificate.file().setting();
                add(Alert.CERTIFICATE_EXPIRING, detail, List.of(check), node, setting, duration((double) left));
                warnings.add(expiryWarning(certificate, now));
            }
        }
        for (FileIssue issue : facts.fileIssues()) {
            add(Alert.KEY_FILES_UNUSABLE, issue.reason(), listFiles(issue.files().stream()), node);
            warnings.add(issue.reason() + "; the previous version remains in use until this node restarts");
        }
        double rejected = samples.increase("likewise_tokens_refused_total", "reason", "key", "signature");
        if (MetricSamples.extrapolate(rejected, Alert.UNKNOWN_KEY_WINDOW) >= Threshold.UNKNOWN_KEY_TOKENS.value()) {
            Stream<Path> keyFiles = Stream.of("jwt-jwks-file", "jwt-secret-file")
                    .map(setting -> config.effective().getOrDefault(setting, ""))
                    .filter(file -> !file.isEmpty())
                    .map(Path::of);
            add(Alert.UNKNOWN_TOKEN_KEYS, "", listFiles(keyFiles), node);
        }
    }

    static boolean isExpiring(CertificateValidity certificate, Instant now) {
        long remaining = Duration.between(now, certificate.until()).toSeconds();
        long lifetime =
                Duration.between(certificate.from(), certificate.until()).toSeconds();
        return remaining < Threshold.CERTIFICATE_REMAINING_SECONDS.value()
                && (double) remaining / lifetime < Threshold.CERTIFICATE_REMAINING_SHARE.value();
    }

    /** The text changes at most once a day, so that {@link WarningLog} can suppress repetitions. */
    static String expiryWarning(CertificateValidity certificate, Instant now) {
        Duration left = Duration.between(now, certificate.until());
        String days = left.toDays() == 1 ? "1 day" : left.toDays() + " days";
        String when = left.isNegative()
                ? "expired at " + certificate.until() + ", and is rejected by others"
                : "expires in " + days + ", at " + certificate.until();
        return certificate.file().setting() + ": the certificate in "
                + certificate.file().path() + " " + when + ": replace it; the node reloads it automatically";
    }

    /** Returns steps that show the modification time and permissions of key files, but never their content. */
    private List<Step> listFiles(Stream<Path> files) {
        return files.map(file -> machine.shell("check when the file was changed:", "ls -lL " + path(file)))
                .toList();
    }

    private void checkBackups(NodeState facts) {
        Step backUp = machine.likewise("create a backup:", "backup \"$(date -u +%Y%m%dT%H%M%SZ)\" --yes");
        Optional<Step> inspect = config.settings()
                .node()
                .backupDir()
                .map(dir -> machine.shell("check the directory:", "ls -ld " + path(dir) + "; df -h " + path(dir)));
        facts.backupFailure()
                .ifPresent(why -> add(
                        Alert.BACKUP_FAILED,
                        why,
                        Stream.concat(inspect.stream(), Stream.of(backUp)).toList(),
                        node));
        double age = samples.value("likewise_backup_age_seconds").orElse(0);
        if (age > Threshold.BACKUP_AGE_SECONDS.value()) {
            add(Alert.BACKUP_OLD, "", List.of(backUp), node, duration(age));
        }
    }
}
