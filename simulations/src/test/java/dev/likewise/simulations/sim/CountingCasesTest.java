package dev.likewise.simulations.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.ShardPlacement;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.testkit.Slow;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counting bugs reported against similar systems, each tested on a small cluster with all invariants enabled. */
class CountingCasesTest {
    @Test
    void acknowledgedTapsAreCountedWithoutAnyFault() {
        Plan.Work taps = new Plan.Work(400, 5, 3, 55, 10, 100, 50, 0, 0, 5, 0, Plan.WriteMix.NONE);
        Plan plan = Plan.faultFree(5).with(new ShardPlacement(3, 2)).with(taps, 4_000);
        Simulation simulation = new Simulation(plan, Mutation.NONE, new SeededRandom(1), false);
        simulation.run();
        assertThat(simulation.world.counters.of(Counters.Counter.RESPONDED)).isEqualTo(400);
    }

    @Test
    void countsConvergeAfterTwentyPartitionsAndNeverDecrease() {
        Cluster cluster = Cluster.connected(Plan.faultFree(3));
        CountObserver seen = new CountObserver(cluster);
        for (int round = 0; round < 20; round++) {
            cluster.isolate(round % 3);
            for (int node = 0; node < 3; node++) {
                cluster.like(node, "u" + round + "of" + node);
            }
            cluster.run(300);
            cluster.healLinks();
            cluster.run(200);
        }
        cluster.converge();
        assertThat(cluster.counts()).containsOnly(60L);
        assertThat(seen.decreases()).as("count decreases").isZero();
    }

    @Test
    void regionKilledInABurstHasTheSameTotalAfterward() {
        Cluster cluster = Cluster.connected(Plan.faultFree(3));
        for (int i = 0; i < 30; i++) {
            cluster.like(i % 3, "u" + i);
            if (i % 10 == 5) {
                cluster.run(3);
                cluster.crash(1);
                cluster.run(20);
                cluster.boot(1);
            }
        }
        cluster.converge();
        assertThat(cluster.counts()).containsOnly(cluster.count(0));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    @Slow
    void lostResponsesAndRetriesElsewhereCountEachUserOnce(long seed) {
        Plan.Work nothingArrives = new Plan.Work(0, 1, 1, 100, 0, 100, 0, 70, 100, 1, 0, Plan.WriteMix.NONE);
        Cluster cluster = new Cluster(Plan.faultFree(3).with(nothingArrives, 0), seed);
        for (int user = 0; user < 20; user++) {
            cluster.like(user % 3, "u" + user);
        }
        cluster.run(8_000);
        cluster.converge();
        assertThat(cluster.world.counters.of(Counters.Counter.RETRIES)).isPositive();
        assertThat(cluster.counts()).containsOnly(20L);
    }

    @ParameterizedTest
    @EnumSource(CrashInjector.Point.class)
    @Slow
    void crashAtEveryPointOfACommitLosesAndDuplicatesNothing(CrashInjector.Point point) {
        for (int passage = 0; passage < 40; passage++) {
            Cluster cluster = Cluster.connected(Plan.faultFree(3));
            int[] left = {passage};
            cluster.world.crashes.decideBy((node, at, doing) -> at == point && node.index == 1 && left[0]-- == 0);
            cluster.isolate(2);
            for (int user = 0; user < 4; user++) {
                cluster.like(user % 3, "u" + user);
                cluster.unlike(1, "u" + user);
                cluster.run(20);
            }
            cluster.healLinks();
            cluster.run(500);
            cluster.converge();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 47, 48, 49, 50, 51, 52, 95, 96, 97, 98, 99, 100, 150, 200, 1_000})
    @Slow
    void twoPopulatedRegionsConvergeAtEverySizeLimit(int limit) {
        for (int other : new int[] {1, 100, 1_000}) {
            meet(new ReplicaSettings(500_000, limit, other, 300, 300, other));
            meet(new ReplicaSettings(500_000, other, limit, 300, 300, other));
            meet(new ReplicaSettings(500_000, other, other, 300, 300, limit));
        }
    }

    private static void meet(ReplicaSettings settings) {
        Cluster cluster = new Cluster(Plan.faultFree(2).with(settings));
        cluster.partition(0, 1);
        for (int user = 0; user < 12; user++) {
            cluster.like(0, "a" + user);
            cluster.like(1, "b" + user);
            cluster.run(2);
        }
        cluster.run(100);
        cluster.converge();
        assertThat(cluster.counts()).containsOnly(24L);
    }

    /** Counts how often a node's published count decreases. */
    private static final class CountObserver {
        private final Map<String, Long> last = new HashMap<>();
        private int decreases;

        CountObserver(Cluster cluster) {
            cluster.world.invariants.observe((node, outcome) -> outcome.counts().forEach((subject, entries) -> {
                Long before = last.put(node.index + "/" + outcome.view().shard() + "/" + subject, entries.count());
                if (before != null && before > entries.count()) {
                    decreases++;
                }
            }));
        }

        int decreases() {
            return decreases;
        }
    }
}
