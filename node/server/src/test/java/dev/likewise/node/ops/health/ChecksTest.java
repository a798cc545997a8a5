package dev.likewise.node.ops.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.RegionStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.ops.health.ClusterChecks.MemberState;
import dev.likewise.node.runtime.cluster.SiblingMonitor;
import dev.likewise.node.runtime.cluster.TestIssues;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Health;
import dev.likewise.node.telemetry.Health.Danger;
import dev.likewise.node.telemetry.Health.HealthIssue;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Machine;
import dev.likewise.node.telemetry.MetricSamples;
import dev.likewise.node.telemetry.MetricSamples.MetricSample;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region.SiblingStatus;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    private final SiblingMonitor siblingMonitor = new SiblingMonitor(view());
    private MemberTable table = MemberTable.EMPTY;
    private List<SiblingStatus> siblings = List.of();

    private static Machine machine(ReplicaId replica) {
        return new Machine(replica.fullName(), "url", new Step("where", "start " + replica.node()));
    }

    private static MemberTable members(ReplicaId... replicas) {
        MemberTable table = MemberTable.EMPTY;
        for (ReplicaId replica : replicas) {
            table = table.with(replica, ClusterMember.UNKNOWN);
        }
        return table;
    }

    private NodeView view() {
        return (NodeView) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {NodeView.class},
                (proxy, method, args) -> switch (method.getName()) {
                    case "self" -> US;
                    case "members" -> table;
                    case "region" -> new RegionStatus(Durability.REGION, siblings);
                    case "notReady" -> Optional.empty();
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private List<HealthIssue> own(ReplicaId... members) {
        table = members(members);
        HealthCheck check = new HealthCheck(machine(US), CONFIG.data(), samples, Instant.EPOCH);
        supervisor.checkHealth(check);
        siblingMonitor.checkHealth(check);
        return check.issues();
    }

    private List<HealthIssue> notWritable(String cause) {
        return List.of(
                TestIssues.notWritable(new HealthCheck(machine(US), CONFIG.data(), samples, Instant.EPOCH), cause));
    }

    private static List<MetricSample> tapsOnOneDisk(int taps) {
        return List.of(new MetricSample("likewise_taps_durable_total", Map.of("durability", "node"), taps));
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
        samples.add(0, List.of());
        assertThat(own(US)).isEmpty();
        samples.add(3_000, tapsOnOneDisk(500));
        assertThat(own(US, US_2)).extracting(HealthIssue::danger).containsExactly(Danger.AT_RISK);

        siblings = List.of(new SiblingStatus(US_2.toString(), true, true));
        assertThat(own(US, US_2)).isEmpty();
        samples.add(62_000, tapsOnOneDisk(600));
        assertThat(own(US, US_2)).isEmpty();

        samples.add(65_000, tapsOnOneDisk(700));
        assertThat(own(US, US_2)).extracting(HealthIssue::danger).containsExactly(Danger.AT_RISK);
    }

    @Test
    void suggestedCommandDependsOnTheCauseAndIsQuoted() {
        samples.add(0, List.of());

        assertThat(notWritable("DISK_FULL").get(0).steps())
                .extracting(Step::command)
                .containsExactly("df -h '/srv/my likes' && du -h -d 1 '/srv/my likes'");
        assertThat(notWritable("DISK_GONE").get(0).danger()).isEqualTo(Danger.AT_RISK);
    }

    private static HealthReport report(ReplicaId of, List<HealthIssue> issues, ReplicaId... linked) {
        return new HealthReport(
                machine(of), Stream.of(linked).map(ReplicaId::toString).toList(), issues, true, Map.of());
    }

    private static Health evaluate(MemberTable members, Map<ReplicaId, HealthReport> reports) {
        Map<ReplicaId, Machine> machines = new HashMap<>();
        members.active().forEach(member -> machines.put(member, machine(member)));
        return new ClusterChecks(US, members, List.of(), MembershipStatus.GOOD, reports, machines).evaluate();
    }

    @Test
    void deadSiblingIsReportedOnceAndBeforeItsConsequences() {
        samples.add(0, List.of());
        Health health = evaluate(
                members(US, US_2, EU), Map.of(US, report(US, own(US, US_2), EU), EU, report(EU, List.of(), US)));

        assertThat(health.issues())
                .extracting(HealthIssue::alert)
                .containsExactly("LikewiseNodeDown", "LikewiseDurabilityDegraded");
        assertThat(health.headline()).isEqualTo("Node us/us-2 cannot be reached, and 1 more issue");
        assertThat(health.danger()).isEqualTo(Danger.AT_RISK);
        assertThat(health.issues().get(0).steps())
                .extracting(Step::command)
                .containsExactly("likewise status --admin url", "start us-2");
        assertThat(health.issues().get(0).detail()).contains("as_of cannot advance until us/us-2 is reachable.");
    }

    @ParameterizedTest
    @CsvSource({"BACKUP_FAILED, SAFE", "BACKUP_OLD, SAFE", "CLUSTER_CONFLICT, UNKNOWN"})
    void issuePutsDataAtRiskOnlyWithoutASecondCopy(Alert alert, Danger withTwoCopies) {
        List<HealthIssue> issue = List.of(alert.issue(List.of("us/us-1"), "", List.of(), "us/us-1", "3 days"));

        Health two = evaluate(members(US, EU), Map.of(US, report(US, issue, EU), EU, report(EU, List.of(), US)));
        Health one = evaluate(members(US), Map.of(US, report(US, issue)));

        assertThat(two.danger()).isEqualTo(withTwoCopies);
        assertThat(one.danger()).isEqualTo(Danger.AT_RISK);
    }

    @Test
    void lastRunningNodeIsAtRiskEvenIfItDoesNotWaitForSiblings() {
        Health alone = evaluate(members(US, US_2), Map.of(US, report(US, List.of())));
        Health withPeer =
                evaluate(members(US, US_2, EU), Map.of(US, report(US, List.of(), EU), EU, report(EU, List.of(), US)));

        assertThat(alone.danger()).isEqualTo(Danger.AT_RISK);
        assertThat(withPeer.danger()).isEqualTo(Danger.UNKNOWN);
    }

    @Test
    void healthyOnlyNodeSaysThatItsDataDependsOnOneDisk() {
        assertThat(evaluate(members(US), Map.of(US, report(US, List.of()))).data())
                .isEqualTo("No data is at risk while the only node's disk is intact.");
    }

    @Test
    void memberStatesDistinguishAnOutageFromABrokenLinkAndIgnoreReplacedDisks() {
        samples.add(0, List.of());
        ReplicaId replaced = ReplicaId.parse("us/us-2/01");
        ReplicaId dead = ReplicaId.parse("ap/ap-1/0e");
        Map<ReplicaId, HealthReport> reports =
                Map.of(US, report(US, List.of(), US_2), US_2, report(US_2, notWritable("DISK_FULL"), US, EU));

        assertThat(new ClusterChecks(
                                US,
                                members(US, US_2, replaced, EU, dead),
                                List.of(),
                                MembershipStatus.GOOD,
                                reports,
                                Map.of())
                        .memberStates())
                .isEqualTo(Map.of(
                        US, MemberState.SELF,
                        US_2, MemberState.NOT_WRITABLE,
                        EU, MemberState.UNLINKED,
                        dead, MemberState.UNREACHABLE));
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
        MembershipStatus membership =
                new MembershipStatus(MembershipStatus.Obstacle.NONE, List.of(), List.of(), List.of(), List.of(EU));
        Health health = new ClusterChecks(
                        US, members(US, EU), List.of(), membership, Map.of(US, report(US, List.of())), Map.of())
                .evaluate();

        assertThat(health.headline()).isEqualTo("Node eu/eu-1 has a damaged store");
        assertThat(health.danger()).isEqualTo(Danger.DAMAGED);
    }

    @Test
    void damagedNodeWithADonorIsNotAdvisedToAcceptALoss() {
        MembershipStatus membership = new MembershipStatus(
                MembershipStatus.Obstacle.DAMAGED, List.of(US_2), List.of(), List.of(EU), List.of());
        HealthIssue issue = TestIssues.obstacle(machine(US), CONFIG.data(), members(US, US_2, EU), membership);

        assertThat(issue.advice()).contains("rebuilds itself from eu/eu-1");
        assertThat(issue.steps()).isEmpty();
    }

    @Test
    void peerWithoutAReportIsNotConsideredHealthy() {
        assertThat(evaluate(members(US, EU), Map.of(US, report(US, List.of(), EU)))
                        .headline())
                .isEqualTo("Node eu/eu-1 has not reported its health");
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

    private static HealthReport withAcks(String acks, ReplicaId of, ReplicaId... linked) {
        return new HealthReport(
                machine(of), report(of, List.of(), linked).linked(), List.of(), true, Map.of("acks", acks));
    }

    @Test
    void unreachableRegionHasNoOnlyCopyIfTwoRegionsAreRequired() {
        ReplicaId ap = ReplicaId.parse("ap/ap-1/0e");
        Health health = evaluate(
                members(US, EU, ap), Map.of(US, withAcks("two-regions", US, EU), EU, withAcks("two-regions", EU, US)));

        assertThat(health.danger()).isEqualTo(Danger.UNKNOWN);
        assertThat(health.issues().get(0).data()).contains("is also in another region");
        assertThat(health.issues().get(0).advice()).contains("send its clients to a region that does");
        assertThat(evaluate(
                                members(US, US_2, EU),
                                Map.of(US, withAcks("two-regions", US, US_2), US_2, withAcks("two-regions", US_2, US)))
                        .danger())
                .isEqualTo(Danger.AT_RISK);
    }

    @Test
    void nodeWithWeakerAcksThanTheOthersPutsDataAtRisk() {
        Health health =
                evaluate(members(US, EU), Map.of(US, withAcks("region", US, EU), EU, withAcks("two-regions", EU, US)));

        assertThat(health.danger()).isEqualTo(Danger.AT_RISK);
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
        List<HealthIssue> joining = notWritable("JOINING");
        HealthReport us = new HealthReport(machine(US), List.of(EU.toString()), joining, false, Map.of());
        HealthReport eu = new HealthReport(machine(EU), List.of(US.toString()), joining, false, Map.of());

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
    void promisesOfANodeThatRejectsWritesDependOnTheCause(String cause, Danger danger, boolean resumes) {
        samples.add(0, List.of());
        Health health = evaluate(members(US), Map.of(US, report(US, notWritable(cause))));

        assertThat(health.danger()).isEqualTo(danger);
        assertThat(health.issues().get(0).advice().contains("automatically")).isEqualTo(resumes);
    }

    @Test
    void startCommandMatchesHowTheNodeWasStarted() {
        NodeConfig node = CONFIG.with("peer", "a:1", "b:2");
        Map<String, String> pod = Map.of("KUBERNETES_SERVICE_HOST", "10.0.0.1", "HOSTNAME", "likewise-1");

        assertThat(HealthMonitor.startStep(node, Map.of(), Optional.empty()).command())
                .contains("&& likewise node --cluster=test ", " '--data=/srv/my likes'", " --peer=a:1 --peer=b:2");
        assertThat(HealthMonitor.startStep(node, pod, Optional.empty()).command())
                .startsWith("kubectl describe pod likewise-1;");
        assertThat(HealthMonitor.startStep(node, Map.of(), HealthMonitor.unit("0::/system.slice/likewise.service\n"))
                        .command())
                .startsWith("sudo systemctl start likewise.service;");
    }
}
