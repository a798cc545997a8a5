package dev.likewise.node.ops.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Health;
import dev.likewise.node.api.Health.Danger;
import dev.likewise.node.api.Health.HealthIssue;
import dev.likewise.node.api.Health.Step;
import dev.likewise.node.api.NodeView.RegionStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.ops.health.HealthMonitor.NodeState;
import dev.likewise.node.ops.health.HealthReport.Machine;
import dev.likewise.node.ops.health.MetricSamples.MetricSample;
import dev.likewise.node.runtime.engine.Availability.Cause;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.link.Standing;
import dev.likewise.replication.region.Region.SiblingStatus;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the health checks without starting nodes. */
class ChecksTest {
    private static final ReplicaId US = ReplicaId.parse("us/us-1/0a");
    private static final ReplicaId US_2 = ReplicaId.parse("us/us-2/0b");
    private static final ReplicaId EU = ReplicaId.parse("eu/eu-1/0c");
    private static final NodeConfig CONFIG = NodeConfig.of("test", "us", "us-1", Path.of("/srv/my likes"));

    private final MetricSamples samples = new MetricSamples();
    private final Supervisor supervisor = new Supervisor();
    private final LocalChecks checks = new LocalChecks(CONFIG, machine(US), samples, supervisor);
    private List<SiblingStatus> siblings = List.of();

    private static Machine machine(ReplicaId replica) {
        return new Machine(replica.fullName(), "url", "--admin url", new Step("where", "start " + replica.node()));
    }

    private static MemberTable members(ReplicaId... replicas) {
        MemberTable table = MemberTable.EMPTY;
        for (ReplicaId replica : replicas) {
            table = table.with(replica, ClusterMember.UNKNOWN);
        }
        return table;
    }

    private List<HealthIssue> own(ReplicaId... members) {
        return own(Optional.empty(), Cause.BROKEN, members);
    }

    private List<HealthIssue> own(Optional<String> notReady, Cause cause, ReplicaId... members) {
        RegionStatus region = new RegionStatus("region", siblings);
        Optional<String> none = Optional.empty();
        return checks.evaluate(
                        new NodeState(
                                US,
                                members(members),
                                List.of(),
                                region,
                                notReady,
                                cause,
                                List.of(),
                                List.of(),
                                List.of(),
                                none,
                                none,
                                none,
                                none,
                                false,
                                List.of(),
                                List.of(),
                                Standing.GOOD),
                        Instant.EPOCH)
                .issues();
    }

    /** Parses {@code name label=value number; …}, replacing {@code ?} with the given number. */
    private static List<MetricSample> metrics(String lines, String number) {
        return Stream.of(lines.replace("?", number).split("; "))
                .map(line -> line.split("[ =]"))
                .map(words -> new MetricSample(
                        "likewise" + words[0],
                        IntStream.range(0, words.length / 2 - 1)
                                .boxed()
                                .collect(Collectors.toMap(i -> words[2 * i + 1], i -> words[2 * i + 2])),
                        Double.parseDouble(words[words.length - 1])))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            _disk_free_min_bytes 2048; _disk_free_bytes ? | 2048 | 1536 | the disk of us/us-1 has 1.5 KiB left
            _backup_age_seconds ? | 172800 | 260000 | the newest backup of us/us-1 is 3 days old
            _count_drift_posts ? | 0 | 2 | (posts: 2)
            _count_repairs_total ? | 0 | 1 | has repaired counts
            _digest_mismatches_total ? | 0 | 1 | have different likes
            _audit_interval_seconds 40; _audit_pass_seconds 60; _audit_age_seconds ? | 200 | 300 | not completed a full audit for 5 min
            _anti_entropy_interval_seconds 100; _anti_entropy_pass_seconds 200; _anti_entropy_age_seconds ? | 900 | 960 | with a peer for 16 min
            _anti_entropy_interval_seconds 1; _anti_entropy_pass_seconds 0; _anti_entropy_age_seconds ? | 600 | 660 | with a peer for 11 min
            _split_idle_seconds ? | 600 | 660 | has made no progress for 11 min
            _clock_offset_seconds peer=eu/eu-1 ? | 0.25 | -0.3 | and eu/eu-1 differ by 0.3 s
            _clock_offset_seconds peer=eu/eu-1 0.4; _link_round_trip_seconds peer=eu/eu-1 ? | 0.8 | 0.1 | differ by 0.4 s
            _view_staleness_seconds region=eu ? | 10 | 11 | up to date with eu for 11 s
            _log_limit_bytes 10; _log_bytes 10; _replication_lag_seconds ? | 300 | 301 | near their size limit
            _shed_total reason=rate 999; _shed_total reason=writes ? | 60 | 180 | shedding 3 requests per second: writes
            _budget_rejections_total resource=connections cause=limit ? | 0 | 1 | exhausted its budget for connections
            _budget_rejections_total resource=body_bytes cause=share ? | 0 | 1 | exceeds its share of body_bytes
            _tokens_refused_total reason=expired 99; _tokens_refused_total reason=key ? | 4 | 5 | an unknown key
            _forwards_total outcome=responded 75; _forwards_total outcome=full ? | 19 | 25 | no response to 25%
            :taps outcome=good 0; :taps outcome=failed ? | 19 | 20 | an error to 100% of its taps
            :reads outcome=good ?; :reads outcome=failed 20 | 99980 | 9980 | an error to 0.2% of its reads
            :taps outcome=good 0; :taps outcome=slow ? | 19 | 20 | slowly to 100% of its taps
            :reads outcome=good ?; :reads outcome=slow 20 | 99980 | 9980 | slowly to 0.2% of its reads
            _shard_writes_total shard=0 ?; _shard_writes_total shard=1 300; _shard_writes_total shard=2 9000 | 0 | 1 | shard 2
            _shard_writes_total shard=0 300; _shard_writes_total shard=1 300; _shard_writes_total shard=2 ? | 900 | 901 | shard 2
            """)
    void metricRaisesAnIssueOnlyBeyondItsThreshold(String lines, String within, String beyond, String words) {
        samples.add(0, List.of());
        samples.add(1, metrics(lines, within));
        assertThat(own(US)).isEmpty();

        samples.add(2, metrics(lines, beyond));
        assertThat(own(US)).singleElement().satisfies(issue -> {
            assertThat(issue.summary()).contains(words);
        });
    }

    @Test
    void errorsAreCriticalAndLatencyIsASeparateWarning() {
        samples.add(0, List.of());
        samples.add(1, metrics(":taps outcome=good 20; :taps outcome=slow 50; :taps outcome=failed ?", "30"));

        assertThat(own(US))
                .extracting(HealthIssue::level, HealthIssue::summary)
                .containsExactly(
                        tuple(Health.Level.CRITICAL, "us/us-1 responds with an error to 30% of its taps"),
                        tuple(Health.Level.WARNING, "us/us-1 responds slowly to 50% of its taps"));
    }

    @Test
    void failedAndStoppedWorkersAreReportedWithNameAndCause() {
        samples.add(0, List.of());
        supervisor.runGuarded("erasure", () -> {
            throw new OutOfMemoryError("Java heap space");
        });
        supervisor.stopped("sync", new StackOverflowError("deep"));

        assertThat(own(US))
                .extracting(HealthIssue::summary, HealthIssue::detail)
                .containsExactly(
                        tuple("worker sync of us/us-1 has stopped", "StackOverflowError: deep"),
                        tuple("worker erasure of us/us-1 has failed", "OutOfMemoryError: Java heap space"));
    }

    @Test
    void tapsFromBeforeTheFirstSiblingCaughtUpAreNotAtRisk() {
        String taps = "_taps_durable_total durability=node ?";
        samples.add(0, List.of());
        assertThat(own(US)).isEmpty();
        samples.add(3_000, metrics(taps, "500"));
        assertThat(own(US, US_2)).extracting(HealthIssue::danger).containsExactly(Danger.AT_RISK);

        siblings = List.of(new SiblingStatus(US_2.toString(), true, true));
        assertThat(own(US, US_2)).isEmpty();
        samples.add(62_000, metrics(taps, "600"));
        assertThat(own(US, US_2)).isEmpty();

        samples.add(65_000, metrics(taps, "700"));
        assertThat(own(US, US_2)).extracting(HealthIssue::danger).containsExactly(Danger.AT_RISK);
    }

    @Test
    void ratesCoverOnlyTheLastMinute() {
        List<MetricSample> refused = metrics("_tokens_refused_total reason=key ?", "500");
        samples.add(0, List.of());
        samples.add(2_000, refused);
        samples.add(61_000, refused);

        assertThat(own(US)).isEmpty();
    }

    @Test
    void suggestedCommandDependsOnTheCauseAndIsQuoted() {
        samples.add(0, List.of());

        assertThat(own(Optional.of("any message"), Cause.DISK_FULL, US).get(0).steps())
                .extracting(Step::command)
                .containsExactly("df -h '/srv/my likes' && du -sh '/srv/my likes'/*");
        assertThat(own(Optional.of("any message"), Cause.DISK_GONE, US).get(0).danger())
                .isEqualTo(Danger.AT_RISK);
    }

    private static HealthReport report(ReplicaId of, List<HealthIssue> issues, ReplicaId... linked) {
        return new HealthReport(
                machine(of), Stream.of(linked).map(ReplicaId::toString).toList(), issues, true);
    }

    private static Health evaluate(MemberTable members, Map<ReplicaId, HealthReport> reports) {
        Map<ReplicaId, Machine> machines = new HashMap<>();
        members.active().forEach(member -> machines.put(member, machine(member)));
        return new ClusterChecks(US, members, List.of(), Standing.GOOD, reports, machines).evaluate();
    }

    @Test
    void deadSiblingIsReportedOnceAndBeforeItsConsequences() {
        samples.add(0, List.of());
        Health health = evaluate(
                members(US, US_2, EU), Map.of(US, report(US, own(US, US_2), EU), EU, report(EU, List.of(), US)));

        assertThat(health.issues())
                .extracting(HealthIssue::alert)
                .containsExactly("LikewiseNodeDown", "LikewiseDurabilityDegraded");
        assertThat(health.headline()).isEqualTo("us/us-2 cannot be reached, and 1 more issue");
        assertThat(health.danger()).isEqualTo(Danger.AT_RISK);
        assertThat(health.issues().get(0).steps())
                .extracting(Step::command)
                .containsExactly("likewise status --admin url", "start us-2");
        assertThat(health.issues().get(0).detail()).contains("as_of cannot advance until us/us-2 is reachable.");
    }

    @Test
    void isolatedNodeSuspectsAPartitionAndSuggestsNoRetirement() {
        Health health = evaluate(members(US, US_2, EU), Map.of(US, report(US, List.of())));

        assertThat(health.issues()).allMatch(issue -> issue.detail().contains("may be partitioned itself"));
        assertThat(health.issues())
                .allMatch(issue -> issue.detail().endsWith(issue.nodes().get(0) + " is reachable."));
        assertThat(health.issues().stream().flatMap(issue -> issue.steps().stream()))
                .extracting(Step::command)
                .containsExactly(
                        "likewise status --admin url", "start eu-1", "likewise status --admin url", "start us-2");
    }

    @Test
    void damagedPeerIsNotReportedAsUnreachable() {
        Standing standing = new Standing(Standing.Obstacle.NONE, List.of(), List.of(), List.of(), List.of(EU));
        Health health = new ClusterChecks(
                        US, members(US, EU), List.of(), standing, Map.of(US, report(US, List.of())), Map.of())
                .evaluate();

        assertThat(health.headline()).isEqualTo("eu/eu-1 has a damaged store");
        assertThat(health.danger()).isEqualTo(Danger.DAMAGED);
    }

    @Test
    void damagedNodeWithADonorIsNotAdvisedToAcceptALoss() {
        Standing standing = new Standing(Standing.Obstacle.DAMAGED, List.of(US_2), List.of(), List.of(EU), List.of());
        HealthIssue issue = new StandingChecks(machine(US), CONFIG.data(), members(US, US_2, EU), standing)
                .obstacle("000012.sst")
                .orElseThrow();

        assertThat(issue.advice()).contains("rebuilds itself from eu/eu-1");
        assertThat(issue.steps()).isEmpty();
    }

    @Test
    void peerWithoutAReportIsNotConsideredHealthy() {
        assertThat(evaluate(members(US, EU), Map.of(US, report(US, List.of(), EU)))
                        .headline())
                .isEqualTo("eu/eu-1 has not reported its health");
    }

    @Test
    void onlyThePreviousIncarnationOfANodeWithANewDiskShouldBeRetired() {
        ReplicaId next = ReplicaId.parse("eu/eu-1/0d");
        Health health = evaluate(
                members(US, EU, next), Map.of(US, report(US, List.of(), next), next, report(next, List.of(), US)));

        assertThat(health.issues().stream().flatMap(issue -> issue.steps().stream()))
                .extracting(Step::command)
                .containsExactly("likewise cluster retire eu/eu-1/0c --admin url");
    }

    @Test
    void longReportIsTruncatedAndMalformedReportIsIgnored() {
        HealthIssue wordy = Alert.BACKUP_FAILED.issue(List.of("us/us-1"), "x".repeat(10_000), List.of(), "us/us-1");

        assertThat(HealthReport.read(report(US, Collections.nCopies(5, wordy)).json()))
                .contains(report(US, Collections.nCopies(3, wordy)));
        assertThat(Stream.of("", "[", "{}", "{\"machine\":7}").map(HealthReport::read))
                .allMatch(Optional::isEmpty);
    }

    @Test
    void unreachableRegionIsCheckedBeforeAnythingIsChanged() {
        HealthIssue issue = evaluate(members(US, EU), Map.of(US, report(US, List.of())))
                .issues()
                .get(0);

        assertThat(issue.advice()).startsWith("First check whether the region is serving.");
        assertThat(issue.steps())
                .extracting(Step::command)
                .containsExactly("likewise status --admin url", "start eu-1");
    }

    @Test
    void dataIsNotCalledSafeWhileOnlyOthersReachAMember() {
        Health health = evaluate(
                members(US, US_2, EU), Map.of(US, report(US, List.of(), US_2), US_2, report(US_2, List.of(), US, EU)));

        assertThat(health.danger()).isEqualTo(Danger.UNKNOWN);
        assertThat(health.data()).endsWith("unknown: there is no report from eu/eu-1.");
    }

    @Test
    void dataIsCalledSafeOnlyIfAMemberServesACompleteCopy() {
        samples.add(0, List.of());
        List<HealthIssue> joining = own(Optional.of("joining"), Cause.JOINING, US, EU);
        HealthReport us = new HealthReport(machine(US), List.of(EU.toString()), joining, false);
        HealthReport eu = new HealthReport(machine(EU), List.of(US.toString()), joining, false);

        assertThat(evaluate(members(US, EU), Map.of(US, us, EU, eu)).data())
                .endsWith("no member is known to serve a complete copy.");
        assertThat(evaluate(members(US, EU), Map.of(US, us, EU, report(EU, List.of(), US)))
                        .data())
                .isEqualTo("No data is at risk.");
    }

    @ParameterizedTest
    @CsvSource({
        "DISK_FULL, SAFE, true",
        "STORE_FAILED, UNKNOWN, true",
        "BROKEN, UNKNOWN, false",
        "JOINING, SAFE, false",
        "REBOOTSTRAPPING, UNKNOWN, false"
    })
    void promisesOfANodeThatRejectsWritesDependOnTheCause(Cause cause, Danger danger, boolean resumes) {
        samples.add(0, List.of());
        Health health = evaluate(members(US), Map.of(US, report(US, own(Optional.of("reason"), cause, US))));

        assertThat(health.danger()).isEqualTo(danger);
        assertThat(health.issues().get(0).advice().contains("automatically")).isEqualTo(resumes);
    }

    @Test
    void startCommandMatchesHowTheNodeWasStarted() {
        NodeConfig bootstrapNode = CONFIG.with("bootstrap", "true").with("peer", "a:1", "b:2");
        Map<String, String> pod = Map.of("KUBERNETES_SERVICE_HOST", "10.0.0.1", "HOSTNAME", "likewise-1");

        assertThat(HealthMonitor.startStep(bootstrapNode, Map.of(), Optional.empty())
                        .command())
                .contains("&& likewise node --cluster=test ", " '--data=/srv/my likes'", " --peer=a:1 --peer=b:2")
                .doesNotContain("bootstrap");
        assertThat(HealthMonitor.startStep(bootstrapNode, pod, Optional.empty()).command())
                .startsWith("kubectl describe pod likewise-1;");
        assertThat(HealthMonitor.startStep(
                                bootstrapNode, Map.of(), HealthMonitor.unit("0::/system.slice/likewise.service\n"))
                        .command())
                .startsWith("sudo systemctl start likewise.service;");
    }
}
