package dev.likewise.node.health;

import static dev.likewise.node.health.Words.quoted;
import static dev.likewise.node.health.Words.span;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Health.Danger;
import dev.likewise.node.api.Health.Level;
import dev.likewise.node.api.Health.Step;
import dev.likewise.node.api.Health.Trouble;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.health.HealthWatch.Facts;
import dev.likewise.node.health.Note.Machine;
import dev.likewise.node.health.Readings.Reading;
import dev.likewise.node.security.TlsKeyPair.CertificateTerm;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.region.Region.SiblingStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the troubles that only the node itself can know. One thread.
 *
 * <p>The limits are those of the alerts. An alert waits some minutes before it wakes a person. These checks do not
 * wait, and judge rates over one minute: the person is awake, and wants to see whether a repair has helped.
 */
final class OwnChecks {
    private static final double STALE_SECONDS_MAX = 10;
    private static final double CLOCK_SECONDS_MAX = 0.25;
    private static final double FAILED_SHARE_MAX = 0.01;
    private static final double SHEDS_PER_SECOND_MAX = 1;
    private static final double SHARD_TIMES_MAX = 3;
    private static final double SHARD_TAPS_PER_SECOND_MIN = 10;
    private static final double LOG_SHARE_MAX = 0.9;
    private static final double LOG_LAG_SECONDS_MAX = 300;
    private static final double DISK_SHARE_MIN = 0.1;
    private static final double BACKUP_SECONDS_MAX = Duration.ofDays(2).toSeconds();
    private static final double DIVISION_IDLE_SECONDS_MAX = 600;
    private static final double UNKNOWN_KEYS_MIN = 5;
    private static final double FAILED_REQUESTS_MIN = 20;
    private static final double TAPS_FAILED_SHARE_MAX = 14.4 * 0.001;
    private static final double READS_FAILED_SHARE_MAX = 14.4 * 0.0001;
    private static final Duration MISMATCH_SHOWN = Duration.ofMinutes(15);
    private static final int FILES_SHOWN = 5;

    private final NodeConfig config;
    private final Machine machine;
    private final Readings readings;
    private final Supervisor supervisor;
    private final String node;
    private final String data;
    private final List<Trouble> found = new ArrayList<>();
    private double mismatches;
    private Instant mismatchShownUntil = Instant.MIN;

    OwnChecks(NodeConfig config, Machine machine, Readings readings, Supervisor supervisor) {
        this.supervisor = supervisor;
        this.config = config;
        this.machine = machine;
        this.readings = readings;
        this.node = machine.node();
        this.data = path(config.data());
    }

    /** All troubles of this node, the worst first. */
    List<Trouble> judge(Facts facts, Instant now) {
        found.clear();
        found.addAll(workers(machine, supervisor));
        facts.notReady().ifPresent(this::notWritable);
        disk();
        damage(now);
        store(facts);
        division();
        siblings(facts);
        otherRegions(facts);
        clocks();
        load();
        budgets();
        errorBudget("taps", TAPS_FAILED_SHARE_MAX);
        errorBudget("reads", READS_FAILED_SHARE_MAX);
        keys(facts, now);
        backups(facts);
        facts.scrubFailure()
                .ifPresent(why -> found.add(Alert.troubleWithoutAlert(
                        node, node + " keeps forgotten names in its files", why, List.of(space()), "a-scrub-fails")));
        facts.limitsHint()
                .ifPresent(hint -> found.add(Alert.troubleWithoutAlert(
                        node,
                        node + " limits many users as if they were one",
                        hint,
                        List.of(),
                        "many-users-get-429-behind-a-proxy")));
        return found.stream().sorted(ClusterChecks.WORST_FIRST).toList();
    }

    private void add(Alert alert, String detail, List<Step> steps, Object... values) {
        found.add(alert.of(List.of(node), detail, steps, values));
    }

    private static String path(Path path) {
        return quoted(path.toAbsolutePath().normalize());
    }

    /** The reasons are sentences for clients. The runbook tells them apart by the same words. */
    private void notWritable(String reason) {
        if (reason.contains("was deleted or replaced")) {
            found.add(new Trouble(
                    Alert.NOT_WRITABLE.title(),
                    Level.CRITICAL,
                    List.of(node),
                    node + " takes no taps",
                    reason,
                    Danger.AT_RISK,
                    "Likes that no other node has yet are lost when this process ends.",
                    "Do not stop the node until its peers have all its records.",
                    List.of(machine.likewise("wait until no peer is behind:", "peers")),
                    "the-data-directory-is-gone"));
            return;
        }
        List<Step> steps;
        if (reason.contains("no space left")) {
            steps = List.of(space());
        } else if (reason.contains("the store")) {
            steps = List.of(machine.shell(
                    "see whether the disk is read-only or broken:", "findmnt -T " + data + "; sudo dmesg | tail"));
        } else if (reason.contains("clock")) {
            steps = List.of(clock());
        } else {
            steps = List.of(machine.likewise("see which peers it waits for:", "peers"));
        }
        add(Alert.NOT_WRITABLE, reason, steps, node);
    }

    private Step space() {
        return machine.shell("see what takes the space:", "df -h " + data + " && du -sh " + data + "/*");
    }

    private Step clock() {
        return machine.shell("see whether the clock is synchronized:", "date -u; timedatectl");
    }

    private Step timings() {
        return machine.likewise("see how long writes take:", "status");
    }

    private void disk() {
        double size = readings.value("likewise_disk_size_bytes").orElse(0);
        double free = readings.value("likewise_disk_free_bytes").orElse(size);
        if (free < DISK_SHARE_MIN * size) {
            add(Alert.DISK_NEAR_FULL, "", List.of(space()), node, Words.binary(free));
        }
        double limit = readings.value("likewise_log_limit_bytes").orElse(Double.MAX_VALUE);
        boolean needed = readings.all("likewise_replication_lag_seconds").stream()
                .anyMatch(lag -> lag.value() > LOG_LAG_SECONDS_MAX);
        if (needed && readings.value("likewise_log_bytes").orElse(0) > LOG_SHARE_MAX * limit) {
            add(Alert.LOG_NEAR_LIMIT, "", List.of(machine.likewise("see which peer is behind:", "peers")), node);
        }
    }

    private void damage(Instant now) {
        Step audit = machine.likewise("check all data:", "audit");
        long drift = (long) readings.value("likewise_count_drift_posts").orElse(0);
        if (drift > 0) {
            add(Alert.COUNT_DRIFT, "", List.of(audit, machine.likewise("then repair:", "audit --repair")), node, drift);
        }
        double before = mismatches;
        mismatches = readings.value("likewise_digest_mismatches_total").orElse(before);
        if (mismatches > before) {
            mismatchShownUntil = now.plus(MISMATCH_SHOWN);
        }
        if (now.isBefore(mismatchShownUntil)) {
            add(Alert.DIGEST_MISMATCH, "The log names the peer, after DIGEST_DIFFERS.", List.of(audit), node);
        }
        double every = readings.value("likewise_audit_interval_seconds").orElse(0);
        double age = readings.value("likewise_audit_age_seconds").orElse(0);
        if (every > 0 && age > 2 * every) {
            add(Alert.AUDIT_OVERDUE, "", List.of(audit), node, span(age));
        }
    }

    /** One issue for each worker that is failing or has stopped. Thread-safe. */
    static List<Trouble> workers(Machine machine, Supervisor supervisor) {
        return supervisor.statuses().stream()
                .filter(status -> status.state() != Supervisor.State.HEALTHY)
                .map(status -> (status.state() == Supervisor.State.STOPPED
                                ? Alert.WORKER_STOPPED
                                : Alert.WORKER_FAILING)
                        .of(List.of(machine.node()), status.cause(), List.of(), status.worker(), machine.node()))
                .toList();
    }

    private void store(Facts facts) {
        SortedMap<String, Integer> rows = supervisor.unreadableRows().counts();
        if (!rows.isEmpty()) {
            int total = rows.values().stream().mapToInt(Integer::intValue).sum();
            String detail = "Found in: " + String.join(", ", rows.keySet()) + ".";
            add(Alert.ROWS_UNREADABLE, detail, List.of(machine.likewise("find the rows:", "audit")), node, total);
        }
        List<String> files = facts.damagedFiles();
        if (!files.isEmpty()) {
            String detail = files.stream().limit(FILES_SHOWN).collect(Collectors.joining("; "));
            Step peers = machine.likewise("wait until no peer is behind:", "peers");
            add(Alert.STORE_FILES_DAMAGED, detail, List.of(peers), node, files.size());
        }
        for (String detail : facts.incompleteRecoveries()) {
            Step list = machine.shell("list the quarantined stores:", Words.program() + " salvage " + data);
            add(Alert.RECOVERY_INCOMPLETE, detail, List.of(list), node);
        }
    }

    private void division() {
        double idle = readings.value("likewise_division_idle_seconds").orElse(0);
        if (idle > DIVISION_IDLE_SECONDS_MAX) {
            Step look = machine.likewise("see what it waits for:", "cells division");
            add(Alert.DIVISION_STUCK, "", List.of(look), node, span(idle));
        }
    }

    /** A sibling without a link is a trouble of the cluster, and {@link ClusterChecks} names it once. */
    private void siblings(Facts facts) {
        List<Step> peers = List.of(machine.likewise("see what the siblings lack:", "peers"));
        List<SiblingStatus> siblings = facts.region().siblings();
        for (SiblingStatus sibling : siblings) {
            if (!sibling.inSync()) {
                add(Alert.SIBLING_MISSING, sibling.replica() + " is not in sync.", peers, node);
            }
        }
        boolean waits =
                facts.region().acks().equals("region") && facts.members().siblingsInCell(facts.self()) > 0;
        double alone = siblings.stream().anyMatch(SiblingStatus::inSync)
                ? share("likewise_taps_durable_total", "durability", "node")
                : 1;
        if (waits && facts.notReady().isEmpty() && alone > FAILED_SHARE_MAX) {
            add(Alert.TAPS_ON_ONE_DISK, "", peers, node, Words.percent(alone));
        }
        double failed = share("likewise_forwards_total", "outcome", "timeout", "full");
        if (failed > FAILED_SHARE_MAX) {
            add(Alert.FORWARDS_FAIL, "", peers, node, Words.percent(failed));
        }
    }

    /** The share of a counter's growth. A few failures are no trend, so they count as none. */
    private double share(String counter, String label, String... values) {
        double part = readings.growth(counter, label, values);
        return part < FAILED_REQUESTS_MIN ? 0 : part / readings.growth(counter);
    }

    /** Old counts are no news while a link to that region is down, or while this node joins. */
    private void otherRegions(Facts facts) {
        List<Step> peers = List.of(machine.likewise("see its links:", "peers"));
        for (Reading stale : readings.all("likewise_view_staleness_seconds")) {
            String region = stale.label("region");
            boolean allLinked = facts.members().active().stream()
                    .filter(member -> member.region().equals(region) && !member.equals(facts.self()))
                    .map(ReplicaId::toString)
                    .allMatch(facts.linked()::contains);
            if (stale.value() > STALE_SECONDS_MAX
                    && allLinked
                    && facts.notReady().isEmpty()) {
                add(Alert.VIEW_STALE, "", peers, node, region, span(stale.value()));
            }
        }
        for (PeerStatus peer : facts.peers()) {
            boolean ofAMember = facts.members().active().stream()
                    .anyMatch(member -> facts.members().get(member).gossip().contains(peer.address()));
            if (!peer.isMet() && !ofAMember) {
                String detail = "The setting peer names this address. No node has answered there: " + peer.reason();
                add(Alert.LINK_DOWN, detail, peers, node, peer.address());
            }
        }
    }

    private void clocks() {
        readings.all("likewise_clock_offset_seconds").stream()
                .filter(offset -> Math.abs(offset.value()) - errorOf(offset) > CLOCK_SECONDS_MAX)
                .max(Comparator.comparingDouble(offset -> Math.abs(offset.value())))
                .ifPresent(worst -> add(
                        Alert.CLOCK_OFFSET,
                        "",
                        List.of(clock()),
                        node,
                        worst.label("peer"),
                        Words.decimal(Math.abs(worst.value()))));
    }

    /** A ping measures a clock only to half of its round trip. The first pings of a busy node are slow. */
    private double errorOf(Reading offset) {
        return readings.all("likewise_link_round_trip_seconds").stream()
                .filter(trip -> trip.label("peer").equals(offset.label("peer")))
                .mapToDouble(trip -> trip.value() / 2)
                .sum();
    }

    private void load() {
        for (Reading shed : readings.all("likewise_shed_total")) {
            // Rate limits are no fault of the node, and budgets have their own check.
            if (!Set.of("rate", "budget").contains(shed.label("reason"))
                    && readings.rate(shed) > SHEDS_PER_SECOND_MAX) {
                add(
                        Alert.SHEDDING,
                        "",
                        List.of(timings()),
                        node,
                        Math.round(readings.rate(shed)),
                        shed.label("reason"));
            }
        }
        if (readings.growth("likewise_views_dropped_total") > 0) {
            add(Alert.VIEWS_DROPPED, "", List.of(timings()), node);
        }
        List<Reading> shards = readings.all("likewise_shard_taps_total").stream()
                .sorted(Comparator.comparingDouble(readings::rate))
                .toList();
        if (shards.stream().mapToDouble(readings::rate).sum() > SHARD_TAPS_PER_SECOND_MIN) {
            Reading busiest = shards.get(shards.size() - 1);
            if (readings.rate(busiest) > SHARD_TIMES_MAX * readings.rate(shards.get(shards.size() / 2))) {
                Step hottest = machine.likewise("see the hottest posts:", "trending --taps");
                add(Alert.SHARD_IMBALANCE, "", List.of(hottest), busiest.label("shard"), node);
            }
        }
    }

    private void budgets() {
        for (Reading rejections : readings.all("likewise_budget_rejections_total")) {
            if (readings.rate(rejections) > 0) {
                Alert alert =
                        rejections.label("cause").equals("limit") ? Alert.BUDGET_EXHAUSTED : Alert.ADDRESS_OVER_SHARE;
                add(alert, "", List.of(), node, rejections.label("resource"));
            }
        }
    }

    private void errorBudget(String requests, double shareMax) {
        double failed = share("likewise:" + requests, "outcome", "bad");
        if (failed > shareMax) {
            add(Alert.ERROR_BUDGET_FAST, "", List.of(timings()), node, Words.percent(failed), requests);
        }
    }

    private void keys(Facts facts, Instant now) {
        for (CertificateTerm term : facts.certificates()) {
            if (term.warning(now).isPresent()) {
                String file = path(term.file().path());
                Step check = machine.shell("check the new file:", "openssl x509 -noout -enddate -in " + file);
                long left = Duration.between(now, term.until()).toSeconds();
                String detail = file + (left < 0 ? " has expired, at " : " expires at ") + term.until() + ".";
                add(
                        Alert.CERTIFICATE_ENDS,
                        detail,
                        List.of(check),
                        node,
                        term.file().setting(),
                        span((double) left));
            }
        }
        for (String why : facts.fileTroubles()) {
            add(Alert.FILES_UNUSABLE, why, listing(why.substring(0, Math.max(0, why.indexOf(':')))), node);
        }
        if (readings.growth("likewise_tokens_refused_total", "reason", "key", "signature") >= UNKNOWN_KEYS_MIN) {
            add(Alert.UNKNOWN_KEYS, "", listing("jwt-jwks-file", "jwt-secret-file"), node);
        }
    }

    /** Shows the age and the rights of the files that these settings name, and never their content. */
    private List<Step> listing(String... settings) {
        return Stream.of(settings)
                .filter(setting -> !config.effective().getOrDefault(setting, "").isEmpty())
                .map(setting -> machine.shell(
                        "see when " + setting + " was changed:",
                        "ls -lL " + path(Path.of(config.effective().get(setting)))))
                .toList();
    }

    private void backups(Facts facts) {
        Step backUp = machine.likewise("make a backup:", "backup \"$(date -u +%Y%m%dT%H%M%SZ)\" --yes");
        Optional<Step> look = config.settings()
                .node()
                .backupDir()
                .map(dir -> machine.shell("look at the directory:", "ls -ld " + path(dir) + "; df -h " + path(dir)));
        facts.backupFailure()
                .ifPresent(why -> add(
                        Alert.BACKUP_FAILED,
                        why,
                        Stream.concat(look.stream(), Stream.of(backUp)).toList(),
                        node));
        double age = readings.value("likewise_backup_age_seconds").orElse(0);
        if (age > BACKUP_SECONDS_MAX) {
            add(Alert.BACKUP_OLD, "", List.of(backUp), node, span(age));
        }
    }
}
