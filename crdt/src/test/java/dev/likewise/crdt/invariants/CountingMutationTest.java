package dev.likewise.crdt.invariants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Breaks one rule at a time. Each mutation must be detected within a bounded number of histories, and shrink. */
class CountingMutationTest {
    private record Mutation(String name, int seedsMax, int stepsMax, Rule rule) {}

    private static final List<Mutation> MUTATIONS = List.of(
            new Mutation("a plain PN counter, without corrections", 100, 3, new Rule() {
                @Override
                public int creditChange(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
                    boolean isOwnTap = replacement.stamp().replica().equals(replica);
                    return isOwnTap ? Rule.super.creditChange(old, replacement, replica) : 0;
                }
            }),
            new Mutation("a count of present registers without credits", 100, 4, new Rule() {
                @Override
                public int creditChange(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
                    return (replacement.present() ? 1 : 0) - (old.present() ? 1 : 0);
                }
            }),
            new Mutation("the local register wins a timestamp tie", 100, 2, new Rule() {
                @Override
                public LwwRegister merge(LwwRegister local, LwwRegister remote) {
                    return remote.stamp().time().compareTo(local.stamp().time()) > 0 ? remote : local;
                }
            }),
            new Mutation("the remote register wins a timestamp tie", 100, 2, new Rule() {
                @Override
                public LwwRegister merge(LwwRegister local, LwwRegister remote) {
                    return remote.stamp().time().compareTo(local.stamp().time()) >= 0 ? remote : local;
                }
            }),
            new Mutation("a tap discards the previous credits", 100, 4, new Rule() {
                @Override
                public LwwRegister tap(LwwRegister old, boolean present, Stamp stamp) {
                    return new LwwRegister(stamp, present, Credits.of(stamp.replica(), present ? 1 : 0));
                }
            }),
            new Mutation("a remote register is merged without its credits", 100, 4, new Rule() {
                @Override
                public LwwRegister merge(LwwRegister local, LwwRegister remote) {
                    LwwRegister merged = Rule.super.merge(local, remote);
                    int credit = merged.present() ? 1 : 0;
                    return merged.equals(local)
                            ? local
                            : new LwwRegister(
                                    merged.stamp(),
                                    merged.present(),
                                    Credits.of(merged.stamp().replica(), credit));
                }
            }),
            new Mutation("a repeated like is not written", 100, 5, new Rule() {
                @Override
                public LwwRegister tap(LwwRegister old, boolean present, Stamp stamp) {
                    return old.present() == present ? old : Rule.super.tap(old, present, stamp);
                }
            }),
            new Mutation("the last counter entry to arrive wins", 100, 8, new Rule() {
                @Override
                public CounterEntry merge(CounterEntry local, CounterEntry remote) {
                    return remote;
                }
            }),
            new Mutation("a retired replica's counter entry is not derived", 100, 6, new Rule() {
                @Override
                public boolean derivesRetired() {
                    return false;
                }
            }));

    private static final List<Mutation> OF_KINDS = List.of(
            new Mutation("the counter entry of the old kind is not corrected", 100, 3, new Rule() {
                @Override
                public List<ReplicaId> counterEntries(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
                    return List.of(replica.forKind(replacement.kind()));
                }
            }),
            new Mutation("a remote register corrects only kind 0", 100, 4, new Rule() {
                @Override
                public List<ReplicaId> counterEntries(LwwRegister old, LwwRegister replacement, ReplicaId replica) {
                    boolean isOwnTap = replacement.stamp().replica().equals(replica);
                    return isOwnTap ? Rule.super.counterEntries(old, replacement, replica) : List.of(replica);
                }
            }),
            new Mutation("the later stamp wins, whatever the ranks", 100, 5, new Rule() {
                @Override
                public LwwRegister merge(LwwRegister local, LwwRegister remote) {
                    return remote.stamp().isAfter(local.stamp()) ? remote : local;
                }
            }));

    @TestFactory
    Stream<DynamicTest> everyBrokenRuleOfKindsIsDetected() {
        return OF_KINDS.stream()
                .map(mutation -> dynamicTest(mutation.name(), () -> assertDetected(mutation, Histories.WITH_KINDS)));
    }

    @TestFactory
    Stream<DynamicTest> everyBrokenRuleIsDetected() {
        return MUTATIONS.stream()
                .map(mutation -> dynamicTest(mutation.name(), () -> assertDetected(mutation, Histories.ANY)));
    }

    private static void assertDetected(Mutation mutation, Gen<List<Step>> histories) {
        OptionalLong seed = LongStream.rangeClosed(1, mutation.seedsMax())
                .filter(candidate -> isDetected(mutation, histories.draw(new Seeded(candidate))))
                .findFirst();
        assertThat(seed)
                .as("the seed among %d that detects the mutation", mutation.seedsMax())
                .isPresent();

        List<Step> failing = histories.draw(new Seeded(seed.getAsLong()));
        List<Step> smallest = Histories.SHRINKER.smallest(failing, history -> isDetected(mutation, history), 5_000);
        assertThat(smallest)
                .as("the smallest history, from seed %d", seed.getAsLong())
                .hasSizeLessThanOrEqualTo(mutation.stepsMax());
    }

    private static boolean isDetected(Mutation mutation, List<Step> history) {
        try {
            ModelCluster.run(mutation.rule(), history);
            return false;
        } catch (AssertionError detected) {
            return true;
        }
    }
}
