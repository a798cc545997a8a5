package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridClock;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.Register;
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
    private final OwnLog log = new OwnLog(A, 1 << 18, new HybridClock(0, HybridTimestamp.ZERO), LogPosition.START);
    private final Counting counting = new Counting(
            A,
            new Rules(),
            new RetiredColumns(A, new Rules(), TestReplica.of("a").reader(), Set.of(GONE)),
            new ColumnPurging(A, new Rules(), TestReplica.of("a").reader(), log),
            log);
    private long micros;

    CountingTest() {
        step.load(List.of(KEY));
    }

    private int replace(boolean present, Credits credits) {
        Register register = new Register(new Stamp(HybridTimestamp.ofMicros(++micros), B), present, credits);
        return counting.replace(step, KEY, StoredRegister.of(register, 1));
    }

    @Test
    void ownColumnMovesByWhatTheOwnCreditsMove() {
        assertThat(replace(true, Credits.of(A, 1))).isEqualTo(1);
        assertThat(replace(true, Credits.of(B, 1))).isEqualTo(-1);
        assertThat(replace(false, Credits.of(A, 3).plus(B, -3))).isEqualTo(3);
        assertThat(replace(false, Credits.NONE)).isEqualTo(-3);
        assertThat(step.column(POST, A)).isEqualTo(new PnCounter(4, 4));
        assertThat(step.column(POST, B)).as("others' columns are theirs").isEqualTo(PnCounter.ZERO);
    }

    @Test
    void largestSwingOfCreditsIsCounted() {
        replace(false, Credits.of(A, Credits.MAX_AMOUNT).plus(B, -Credits.MAX_AMOUNT));
        assertThat(replace(false, Credits.of(A, -Credits.MAX_AMOUNT).plus(B, Credits.MAX_AMOUNT)))
                .isEqualTo(-2 * Credits.MAX_AMOUNT);
        assertThat(step.column(POST, A).net()).isEqualTo(-Credits.MAX_AMOUNT);
    }

    @Test
    void columnOfARetiredReplicaIsKeptAsTheNetOfItsCredits() {
        replace(true, Credits.of(GONE, 1));
        assertThat(step.column(POST, GONE)).isEqualTo(new PnCounter(1, 0));
        replace(false, Credits.of(GONE, -2).plus(B, 2));
        assertThat(step.column(POST, GONE)).isEqualTo(new PnCounter(0, 2));
        replace(false, Credits.NONE);
        assertThat(step.column(POST, GONE)).as("it may shrink").isEqualTo(PnCounter.ZERO);
        assertThat(step.columns(POST).isEmpty()).isTrue();
    }

    @Test
    void derivedColumnMovesAreNotTheOwnOnes() {
        assertThat(replace(true, Credits.of(GONE, 1))).isZero();
        assertThat(step.column(POST, A)).isEqualTo(PnCounter.ZERO);
    }
}
