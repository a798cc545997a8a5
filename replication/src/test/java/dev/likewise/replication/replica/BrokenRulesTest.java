package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.expect.ExpectedText;
import dev.likewise.replication.expect.Transcript;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Breaking any one rule must fail the scenario that covers it, which shows that the scenario is effective. */
class BrokenRulesTest {
    static Stream<Arguments> brokenRules() {
        return Stream.of(
                broken("a replica never corrects its counter entry", "double-tap-across-a-partition", new Rules() {
                    @Override
                    int creditChange(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
                        return Math.max(0, super.creditChange(old, replacement, replica));
                    }
                }),
                broken("presence is used instead of credits", "unlike-before-its-like", new Rules() {
                    @Override
                    int creditChange(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
                        return (replacement.present() ? 1 : 0) - (old.present() ? 1 : 0);
                    }
                }),
                broken("the last register to arrive wins", "double-tap-across-a-partition", new Rules() {
                    @Override
                    boolean replaces(LwwRegister remote, LwwRegister local) {
                        return true;
                    }
                }),
                broken("the first register to arrive wins", "unlike-elsewhere", new Rules() {
                    @Override
                    boolean replaces(LwwRegister remote, LwwRegister local) {
                        return local.isNever();
                    }
                }),
                broken("the remote register wins a timestamp tie", "same-microsecond", new Rules() {
                    @Override
                    boolean replaces(LwwRegister remote, LwwRegister local) {
                        return remote.stamp().time().compareTo(local.stamp().time()) >= 0;
                    }
                }),
                broken("the local register wins a timestamp tie", "same-microsecond", new Rules() {
                    @Override
                    boolean replaces(LwwRegister remote, LwwRegister local) {
                        return remote.stamp().time().compareTo(local.stamp().time()) > 0;
                    }
                }),
                broken("a gap is skipped", "lost-frame", new Rules() {
                    @Override
                    boolean isNext(LogPosition applied, long seq) {
                        return seq > applied.seq();
                    }
                }),
                broken("the hash chain is not checked", "wrong-chain", new Rules() {
                    @Override
                    boolean extendsChain(long expected, long found) {
                        return true;
                    }
                }),
                broken("data from a retired replica is accepted", "retired-peer", new Rules() {
                    @Override
                    boolean acceptsFrom(boolean retired) {
                        return true;
                    }
                }),
                broken("count lane entries are stored", "count-lane-after-rollback", new Rules() {
                    @Override
                    void acceptLaneValues(
                            StepState step,
                            CountLaneValues beside,
                            ReplicaId origin,
                            LogPosition end,
                            Map<Subject, PnVector> entries,
                            long appliedSeq) {
                        entries.forEach((subject, entry) -> step.setEntry(
                                subject,
                                origin,
                                CounterEntry.merge(step.counterEntry(subject, origin), entry.counterEntry(origin))));
                    }
                }),
                broken("count lane entries are kept after their delta arrives", "count-lane", new Rules() {
                    @Override
                    boolean isAhead(long laneSeq, long appliedSeq) {
                        return true;
                    }
                }),
                broken("bare tombstones are compared", "digest", new Rules() {
                    @Override
                    boolean isCompared(LwwRegister register) {
                        return !register.isNever();
                    }
                }),
                broken("purged registers are treated as missing", "digest", new Rules() {
                    @Override
                    boolean isMissed(LwwRegister theirs, LwwRegister local) {
                        return true;
                    }
                }),
                broken(
                        "digests are compared at different version vectors",
                        "digest-at-different-versions",
                        new Rules() {
                            @Override
                            boolean isComparable(VersionVector here, VersionVector there) {
                                return true;
                            }
                        }),
                broken("a retired replica's counter entry is merged", "retired-peer", new Rules() {
                    @Override
                    boolean acceptsEntry(ReplicaId entry, ReplicaId self, boolean retired) {
                        return true;
                    }
                }));
    }

    private static Arguments broken(String what, String transcript, Rules rules) {
        return Arguments.of(Named.of(what, rules), transcript);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("brokenRules")
    void eachBrokenRuleIsDetectedByItsScenario(Rules rules, String transcript) {
        ExpectedText file = ExpectedText.of("transcripts/" + transcript + ".txt");

        assertThat(outputOf(file, rules)).isNotEqualTo(file.text());
    }

    /** Runs the scenario, which ends early if an invariant fails or the store rejects a commit. */
    private static String outputOf(ExpectedText file, Rules rules) {
        try {
            return Transcript.rerun(file.text(), new TranscriptRunner(() -> rules)::execute);
        } catch (AssertionError | IllegalStateException detected) {
            return "detected: " + detected.getMessage();
        }
    }
}
