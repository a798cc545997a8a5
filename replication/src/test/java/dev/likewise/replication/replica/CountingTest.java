package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.StoredRegister;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CountingTest {
    private static final ReplicaId A = TestReplica.id("a");
    private static final ReplicaId B = TestReplica.id("b");
    private static final ReplicaId GONE = TestReplica.id("gone");
    private static final RegisterKey KEY = RegisterKey.like("p", "u");
    private static final Subject POST = KEY.subject();

    private final StepState step = Steps.begin(TestReplica.of("a"), Steps.at(1));
    private final DeltaLog log = new DeltaLog(A, 1 << 18, new HybridClock(0, HybridTimestamp.ZERO), LogPosition.START);
    private final Counting counting = new Counting(
            A,
            new Rules(),
            new RetiredCounterEntries(A, new Rules(), Set.of(GONE)),
            new CounterEntryPurging(A, new Rules(), TestReplica.of("a").reader(), log),
            log);
    private long micros;

    CountingTest() {
        step.load(List.of(KEY));
    }

    private int replace(boolean present, Credits credits) {
        LwwRegister register = new LwwRegister(new Stamp(HybridTimestamp.ofMicros(++micros), B), present, credits);
        return counting.replace(step, KEY, StoredRegister.of(register, 1));
    }

    @Test
    void localEntryChangesWithTheLocalCredits() {
        assertThat(replace(true, Credits.of(A, 1))).isEqualTo(1);
        assertThat(replace(true, Credits.of(B, 1))).isEqualTo(-1);
        assertThat(replace(false, Credits.of(A, 3).plus(B, -3))).isEqualTo(3);
        assertThat(replace(false, Credits.NONE)).isEqualTo(-3);
        assertThat(step.counterEntry(POST, A)).isEqualTo(new CounterEntry(4, 4));
        assertThat(step.counterEntry(POST, B))
                .as("the entries of other replicas are unchanged")
                .isEqualTo(CounterEntry.ZERO);
    }

    @Test
    void largestSwingOfCreditsIsCounted() {
        replace(false, Credits.of(A, Credits.MAX_AMOUNT).plus(B, -Credits.MAX_AMOUNT));
        assertThat(replace(false, Credits.of(A, -Credits.MAX_AMOUNT).plus(B, Credits.MAX_AMOUNT)))
                .isEqualTo(-2 * Credits.MAX_AMOUNT);
        assertThat(step.counterEntry(POST, A).net()).isEqualTo(-Credits.MAX_AMOUNT);
    }

    @Test
    void entryOfARetiredReplicaIsKeptAsTheNetOfItsCredits() {
        replace(true, Credits.of(GONE, 1));
        assertThat(step.counterEntry(POST, GONE)).isEqualTo(new CounterEntry(1, 0));
        replace(false, Credits.of(GONE, -2).plus(B, 2));
        assertThat(step.counterEntry(POST, GONE)).isEqualTo(new CounterEntry(0, 2));
        replace(false, Credits.NONE);
        assertThat(step.counterEntry(POST, GONE))
                .as("a derived entry may decrease")
                .isEqualTo(CounterEntry.ZERO);
        assertThat(step.counterEntries(POST).isEmpty()).isTrue();
    }

    @Test
    void derivedEntryChangesAreNotLocalChanges() {
        assertThat(replace(true, Credits.of(GONE, 1))).isZero();
        assertThat(step.counterEntry(POST, A)).isEqualTo(CounterEntry.ZERO);
    }
}
