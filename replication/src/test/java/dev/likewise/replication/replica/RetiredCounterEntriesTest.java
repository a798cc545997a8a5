package dev.likewise.replication.replica;

import static dev.likewise.replication.replica.EagerGcCluster.A;
import static dev.likewise.replication.replica.EagerGcCluster.B;
import static dev.likewise.replication.replica.EagerGcCluster.C;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.ReplicaSettings.RetentionSettings;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.testkit.Slow;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A retired replica's counter entry is derived from the registers, whichever of its values were received. */
class RetiredCounterEntriesTest {
    private static final long DAY_MICROS = 86_400_000_000L;

    private final EagerGcCluster cluster;

    RetiredCounterEntriesTest() {
        this.cluster = cluster(1);
    }

    private static EagerGcCluster cluster(int pieceRows) {
        EagerGcCluster made = new EagerGcCluster(
                RetentionSettings.STANDARD, new SnapshotSettings(pieceRows, 8, 2_000, 30_000, 4), DAY_MICROS);
        List.of(A, B, C).forEach(made::add);
        made.cluster.link(A, B);
        made.cluster.link(A, C);
        made.cluster.link(B, C);
        return made;
    }

    /** What the registers credit to a replica, by subject. */
    private static NavigableMap<Subject, Long> credits(TestReplica at, ReplicaId replica) {
        NavigableMap<Subject, Long> credits = new TreeMap<>();
        at.storedRegisters()
                .forEach((key, stored) -> credits.merge(
                        key.subject(), (long) stored.register().credits().of(replica), Long::sum));
        credits.values().removeIf(sum -> sum == 0);
        return credits;
    }

    private static void assertDerived(TestReplica at, ReplicaId gone) {
        NavigableMap<Subject, CounterEntry> entries = new TreeMap<>();
        at.reader().forEachCounter((subject, vector) -> entries.put(subject, vector.counterEntry(gone)));
        entries.values().removeIf(CounterEntry.ZERO::equals);
        NavigableMap<Subject, CounterEntry> expected = new TreeMap<>();
        credits(at, gone).forEach((subject, sum) -> expected.put(subject, CounterEntry.ofNet(sum)));
        assertThat(entries).as("counter entries of %s at %s", gone, at.id).isEqualTo(expected);
        at.assertCredited(gone);
        assertThat(at.reader().state().derived()).contains(gone);
    }

    /** A receives C's deltas by relay after C is retired, and only B has received their counter entries. */
    @Test
    void registersThatComeAfterTheRetirementAreCounted() {
        cluster.like(C, "p", "u");
        cluster.settle();
        cluster.cluster.partition(A, C);
        cluster.cluster.partition(A, B);
        cluster.like(C, "p", "v");
        cluster.like(C, "q", "v");
        cluster.settle();
        cluster.cluster.remove(C);
        cluster.cluster.retire(A, C);
        cluster.settle();
        assertThat(cluster.cluster.get(A).counterEntry("p", C)).isEqualTo(new CounterEntry(1, 0));

        cluster.cluster.link(A, B);
        cluster.settle();
        assertThat(cluster.cluster.get(A).counterEntry("p", C)).isEqualTo(new CounterEntry(2, 0));
        assertThat(cluster.cluster.get(A).counterEntry("q", C)).isEqualTo(new CounterEntry(1, 0));
        cluster.cluster.all().forEach(at -> assertDerived(at, C));
        cluster.cluster.assertAgreement();
    }

    /** The entry arrived on the count lane, but the tap behind it is lost and no longer counts. */
    @Test
    void entriesWithoutRegistersBecomeZero() {
        cluster.cluster
                .get(A)
                .draft()
                .counterEntry(Subject.post("lost"), C, new CounterEntry(3, 1))
                .counterEntry(Subject.post("lost"), C.forKind(2), new CounterEntry(1, 0))
                .commit();
        cluster.cluster.restart(A, () -> cluster.cluster.get(A).restart());
        cluster.cluster.remove(C);
        cluster.cluster.retire(A, C);
        cluster.settle();

        assertThat(cluster.cluster.get(A).counterEntries("lost").isEmpty()).isTrue();
    }

    @Test
    void nothingIsPurgedBeforeTheEntryIsDerived() {
        for (int i = 0; i < 5; i++) {
            cluster.like(A, "p" + i, "u");
        }
        cluster.settle();
        cluster.cluster.remove(C);
        cluster.cluster.retire(A, C);
        TestReplica a = cluster.cluster.get(A);
        assertThat(a.reader().state().derived()).isEmpty();
        StepOutcome last = cluster.cluster.step(A);
        assertThat(last.unfinished()).as("one batch per step").isTrue();
        cluster.settle();
        assertDerived(a, C);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 1_000})
    @Slow
    void entriesAreCorrectUnderConcurrentWrites(int pieceRows) {
        for (long seed = 0; seed < 150; seed++) {
            play(new SplittableRandom(seed), cluster(pieceRows));
        }
    }

    private static void play(SplittableRandom random, EagerGcCluster gcCluster) {
        TestCluster cluster = gcCluster.cluster;
        int goneAt = random.nextInt(20, 60);
        int announcedAt = goneAt + random.nextInt(0, 20);
        for (int i = 0; i < 100; i++) {
            if (i == goneAt) {
                cluster.remove(C);
                cluster.retire(A, C);
            } else if (i == announcedAt) {
                cluster.retire(B, C);
            }
            List<ReplicaId> there =
                    cluster.all().stream().map(replica -> replica.id).toList();
            ReplicaId at = there.get(random.nextInt(there.size()));
            switch (random.nextInt(8)) {
                case 0 -> gcCluster.like(at, "p" + random.nextInt(4), "u" + random.nextInt(3));
                case 1, 2 ->
                    cluster.step(at, Steps.react("p" + random.nextInt(4), "u" + random.nextInt(3), random.nextInt(3)));
                case 3, 4 -> gcCluster.unlike(at, "p" + random.nextInt(4), "u" + random.nextInt(3));
                case 5 -> cluster.deliverSome(random.nextInt(6));
                case 6 -> cluster.restart(at, () -> cluster.get(at).restart());
                default -> cluster.step(at);
            }
        }
        gcCluster.settle();
        cluster.all().forEach(at -> assertDerived(at, C));
        cluster.assertAgreement();
    }
}
