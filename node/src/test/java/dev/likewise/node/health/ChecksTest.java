package dev.likewise.node.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Health;
import dev.likewise.node.api.Health.Danger;
import dev.likewise.node.api.Health.Step;
import dev.likewise.node.api.Health.Trouble;
import dev.likewise.node.api.NodeView.RegionStatus;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.health.HealthWatch.Facts;
import dev.likewise.node.health.Note.Machine;
import dev.likewise.node.health.Readings.Reading;
import dev.likewise.node.work.Supervisor;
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

/** The judgement, without nodes. */
class ChecksTest {
    private static final ReplicaId US = ReplicaId.parse("us/us-1/0a");
    private static final ReplicaId US_2 = ReplicaId.parse("us/us-2/0b");
    private static final ReplicaId EU = ReplicaId.parse("eu/eu-1/0c");
    private static final NodeConfig CONFIG = NodeConfig.of("test", "us", "us-1", Path.of("/srv/my likes"));

    private final Readings readings = new Readings();
    private final Supervisor supervisor = new Supervisor();
    private final OwnChecks checks = new OwnChecks(CONFIG, machine(US), readings, supervisor);

    private static Machine machine(ReplicaId replica) {
        return new Machine(replica.fullName(), "url", "--admin url", new Step("where", "start " + replica.node()));
    }

    private static MemberTable members(ReplicaId... replicas) {
        MemberTable table = MemberTable.EMPTY;
        for (ReplicaId replica : replicas) {
            table = table.with(replica, Member.UNKNOWN);
        }
        return table;
    }

    private List<Trouble> own(Optional<String> notReady, ReplicaId... members) {
        RegionStatus region = new RegionStatus("region", List.of());
        Optional<String> none = Optional.empty();
        return checks.judge(
                new Facts(
                        US,
                        members(members),
                        List.of(),
                        region,
                        notReady,
                        List.of(),
                        List.of(),
                        none,
                        none,
                        none,
                        List.of(),
                        List.of()),
                Instant.EPOCH);
    }

    /** Reads {@code name label=value number; …}. A {@code ?} stands for the given number. */
    private static List<Reading> metrics(String lines, String number) {
        return Stream.of(lines.replace("?", number).split("; "))
                .map(line -> line.split("[ =]"))
                .map(words -> new Reading(
                        "likewise" + words[0],
                        IntStream.range(0, words.length / 2 - 1)
                                .boxed()
                                .collect(Collectors.toMap(i -> words[2 * i + 1], i -> words[2 * i + 2])),
                        Double.parseDouble(words[words.length - 1])))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            _disk_size_bytes 20480; _disk_free_bytes ? | 2048 | 1536 | the disk of us/us-1 has 1.5 KiB left
            _backup_age_seconds ? | 172800 | 260000 | the newest backup of us/us-1 is 3 days old
            _count_drift_posts ? | 0 | 2 | (posts: 2)
            _digest_mismatches_total ? | 0 | 1 | have different likes
            _audit_interval_seconds 100; _audit_age_seconds ? | 200 | 300 | not audited all its data for 5 min
            _division_idle_seconds ? | 600 | 660 | has not come further for 11 min
            _clock_offset_seconds peer=eu/eu-1 ? | 0.25 | -0.3 | and eu/eu-1 differ by 0.3 s
            _clock_offset_seconds peer=eu/eu-1 0.4; _link_round_trip_seconds peer=eu/eu-1 ? | 0.8 | 0.1 | differ by 0.4 s
            _view_staleness_seconds region=eu ? | 10 | 11 | up to date with eu for 11 s
            _log_limit_bytes 10; _log_bytes 10; _replication_lag_seconds ? | 300 | 301 | near their size limit
            _shed_total reason=rate 999; _shed_total reason=taps ? | 60 | 180 | sheds 3 a second: taps
            _budget_rejections_total resource=connections cause=limit ? | 0 | 1 | exhausted its budget for connections
            _budget_rejections_total resource=body_bytes cause=share ? | 0 | 1 | exceeds its share of body_bytes
            _tokens_refused_total reason=expired 99; _tokens_refused_total reason=key ? | 4 | 5 | does not know
            _forwards_total outcome=answered 75; _forwards_total outcome=full ? | 19 | 25 | no answer to 25%
            :taps outcome=good 0; :taps outcome=bad ? | 19 | 20 | with 100% of its taps
            :reads outcome=good ?; :reads outcome=bad 20 | 99980 | 9980 | with 0.2% of its reads
            _shard_taps_total shard=0 300; _shard_taps_total shard=1 300; _shard_taps_total shard=2 ? | 900 | 901 | shard 2
            """)
    void aMetricIsATroubleOnlyBeyondItsLimit(String lines, String within, String beyond, String words) {
        readings.add(0, List.of());
        readings.add(1, metrics(lines, within));
        assertThat(own(Optional.empty(), US)).isEmpty();

        readings.add(2, metrics(lines, beyond));
        assertThat(own(Optional.empty(), US)).singleElement().satisfies(trouble -> {
            assertThat(trouble.summary()).contains(words);
        });
    }

    @Test
    void failedAndStoppedWorkersAreReportedWithNameAndCause() {
        readings.add(0, List.of());
        supervisor.runGuarded("erasure", () -> {
            throw new OutOfMemoryError("Java heap space");
        });
        supervisor.stopped("sync", new StackOverflowError("deep"));

        assertThat(own(Optional.empty(), US))
                .extracting(Trouble::summary, Trouble::detail)
                .containsExactly(
                        tuple("worker sync of us/us-1 has stopped", "StackOverflowError: deep"),
                        tuple("worker erasure of us/us-1 has failed", "OutOfMemoryError: Java heap space"));
    }

    @Test
    void aRateIsForgottenAfterAMinute() {
        List<Reading> refused = metrics("_tokens_refused_total reason=key ?", "500");
        readings.add(0, List.of());
        readings.add(2_000, refused);
        readings.add(61_000, refused);

        assertThat(own(Optional.empty(), US)).isEmpty();
    }

    @Test
    void theCommandFitsTheReasonAndIsQuoted() {
        readings.add(0, List.of());

        assertThat(own(Optional.of("the store cannot write: no space left"), US)
                        .get(0)
                        .steps())
                .extracting(Step::command)
                .containsExactly("df -h '/srv/my likes' && du -sh '/srv/my likes'/*");
        assertThat(own(Optional.of("/srv was deleted or replaced"), US).get(0).danger())
                .isEqualTo(Danger.AT_RISK);
    }

    private static Note note(ReplicaId of, List<Trouble> troubles, ReplicaId... linked) {
        return new Note(machine(of), Stream.of(linked).map(ReplicaId::toString).toList(), troubles);
    }

    private static Health judge(MemberTable members, Map<ReplicaId, Note> notes) {
        Map<ReplicaId, Machine> machines = new HashMap<>();
        members.active().forEach(member -> machines.put(member, machine(member)));
        return new ClusterChecks(US, members, List.of(), notes, machines).judge();
    }

    @Test
    void aDeadSiblingIsNamedOnceAndBeforeWhatFollowsFromIt() {
        readings.add(0, List.of());
        Health health = judge(
                members(US, US_2, EU),
                Map.of(US, note(US, own(Optional.empty(), US, US_2), EU), EU, note(EU, List.of(), US)));

        assertThat(health.troubles())
                .extracting(Trouble::alert)
                .containsExactly("LikewiseNodeDown", "LikewiseTapsOnOneDisk");
        assertThat(health.headline()).isEqualTo("us/us-2 cannot be reached, and 1 more trouble");
        assertThat(health.danger()).isEqualTo(Danger.AT_RISK);
        assertThat(health.troubles().get(0).steps())
                .extracting(Step::command)
                .containsExactly("start us-2", "likewise retire us/us-2/0b --admin url");
    }

    @Test
    void aNodeThatReachesNobodyDoubtsItselfAndRetiresNobody() {
        Health health = judge(members(US, US_2, EU), Map.of(US, note(US, List.of())));

        assertThat(health.troubles()).allMatch(trouble -> trouble.detail().contains("may be the one that is cut off"));
        assertThat(health.troubles().stream().flatMap(trouble -> trouble.steps().stream()))
                .extracting(Step::command)
                .containsExactly("start eu-1", "start us-2");
    }

    @Test
    void aPeerThatSaysNothingIsNotTakenForHealthy() {
        assertThat(judge(members(US, EU), Map.of(US, note(US, List.of(), EU))).headline())
                .isEqualTo("eu/eu-1 has not said how it is");
    }

    @Test
    void ofANodeWithANewDiskOnlyTheFormerReplicaIsToBeRetired() {
        ReplicaId next = ReplicaId.parse("eu/eu-1/0d");
        Health health =
                judge(members(US, EU, next), Map.of(US, note(US, List.of(), next), next, note(next, List.of(), US)));

        assertThat(health.troubles().stream().flatMap(trouble -> trouble.steps().stream()))
                .extracting(Step::command)
                .containsExactly("likewise retire eu/eu-1/0c --admin url");
    }

    @Test
    void aNoteIsCutToItsLimitAndGarbageIsNoNote() {
        Trouble wordy = Alert.BACKUP_FAILED.of(List.of("us/us-1"), "x".repeat(10_000), List.of(), "us/us-1");

        assertThat(Note.read(note(US, Collections.nCopies(5, wordy)).json()))
                .contains(note(US, Collections.nCopies(3, wordy)));
        assertThat(Stream.of("", "[", "{}", "{\"machine\":7}").map(Note::read)).allMatch(Optional::isEmpty);
    }

    @Test
    void aNodeIsStartedAgainInTheWayThatItWasStarted() {
        NodeConfig founder = CONFIG.with("found", "true").with("peer", "a:1", "b:2");
        Map<String, String> pod = Map.of("KUBERNETES_SERVICE_HOST", "10.0.0.1", "HOSTNAME", "likewise-1");

        assertThat(HealthWatch.starter(founder, Map.of(), Optional.empty()).command())
                .contains("&& likewise node --cluster=test ", " '--data=/srv/my likes'", " --peer=a:1 --peer=b:2")
                .doesNotContain("found");
        assertThat(HealthWatch.starter(founder, pod, Optional.empty()).command())
                .startsWith("kubectl describe pod likewise-1;");
        assertThat(HealthWatch.starter(founder, Map.of(), HealthWatch.unit("0::/system.slice/likewise.service\n"))
                        .command())
                .startsWith("sudo systemctl start likewise.service;");
    }
}
