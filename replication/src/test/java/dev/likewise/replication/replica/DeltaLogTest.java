package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.replication.wire.Chain;
import dev.likewise.replication.wire.DeltaReader;
import dev.likewise.replication.wire.DeltaReader.DecodedDelta;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DeltaLogTest {
    private static final Subject POST = Subject.post("p");

    private static TestReplica replica(String name, int deltaBytes) {
        ReplicaSettings settings = new ReplicaSettings(500_000, 1 << 19, 1 << 18, 2_000, 3_000, deltaBytes);
        return new TestReplica(TestReplica.id(name), settings, new Rules());
    }

    private static List<DecodedDelta> decoded(TestReplica replica) {
        return Steps.log(replica, replica.id).stream().map(DeltaReader::read).toList();
    }

    @Test
    void eachDeltaOfAStepCarriesTheEntriesAsTheyWereThen() {
        TestReplica a = replica("a", 1);
        a.step(Steps.at(1), Steps.like("p", "u"), Steps.like("p", "v"), Steps.unlike("p", "u"), Steps.like("q", "u"));
        assertThat(decoded(a))
                .extracting(DecodedDelta::counterEntries)
                .containsExactly(
                        Map.of(POST, PnVector.of(a.id, new CounterEntry(1, 0))),
                        Map.of(POST, PnVector.of(a.id, new CounterEntry(2, 0))),
                        Map.of(POST, PnVector.of(a.id, new CounterEntry(2, 1))),
                        Map.of(Subject.post("q"), PnVector.of(a.id, new CounterEntry(1, 0))));
        assertThat(a.applied(a.id)).isEqualTo(4);
    }

    @Test
    void deltasOfAStepAreNumberedAndChained() {
        TestReplica a = replica("a", 1);
        a.step(Steps.at(1), Steps.like("p", "u"), Steps.like("p", "v"));
        a.restart();
        a.step(Steps.at(2), Steps.like("p", "w"), Steps.like("p", "x"));
        LogPosition end = LogPosition.START;
        for (StoredDelta stored : Steps.log(a, a.id)) {
            assertThat(stored.seq()).isEqualTo(end.seq() + 1);
            assertThat(stored.chain()).isEqualTo(Chain.next(end.chain(), stored.bytes(), Long.BYTES));
            end = stored.position();
        }
        assertThat(end).isEqualTo(a.view().applied().of(a.id));
        assertThat(end.seq()).isEqualTo(4);
    }

    @Test
    void tombstoneNamesTheDeltaThatCarriesIt() {
        TestReplica a = replica("a", 1);
        a.step(Steps.at(1), Steps.like("p", "u"), Steps.like("p", "v"), Steps.unlike("p", "u"), Steps.like("p", "x"));
        StoredRegister tombstone = a.storedRegisters().get(RegisterKey.like("p", "u"));
        assertThat(tombstone.tombstoneSeq()).isEqualTo(3);
        assertThat(decoded(a).get(2).registers().get(0).register()).isEqualTo(tombstone.register());
    }

    @Test
    void deltaIsSealedWhenFull() {
        TestReplica a = replica("a", 4_096);
        List<Input> taps = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            taps.add(Steps.like("p", "user-" + i));
        }
        a.step(Steps.at(1), taps.toArray(Input[]::new));
        assertThat(Steps.log(a, a.id))
                .hasSizeBetween(5, 20)
                .allSatisfy(stored -> assertThat(stored.bytes().length).isLessThan(4_096 + 200));
        assertThat(decoded(a).stream()
                        .mapToInt(delta -> delta.registers().size())
                        .sum())
                .isEqualTo(1_000);
        a.audit();
    }

    @Test
    void refreshChangesNoCounterEntry() {
        TestReplica a = replica("a", 1);
        a.step(Steps.at(1), Steps.like("p", "u"), Steps.like("p", "u"));
        DecodedDelta refresh = decoded(a).get(1);
        assertThat(refresh.counterEntries()).isEmpty();
        assertThat(refresh.registers()).hasSize(1);
    }

    @Test
    void correctionsAreSplitLikeTaps() {
        TestReplica a = replica("a", 1 << 18);
        TestReplica b = replica("b", 1);
        a.step(Steps.at(1), Steps.like("p", "u"), Steps.like("p", "v"));
        b.step(Steps.at(2), Steps.like("p", "u"), Steps.like("p", "v"));
        a.step(Steps.at(3), Steps.unlike("p", "u"), Steps.unlike("p", "v"));
        b.step(Steps.at(4), Steps.deltas(a.id, Steps.log(a, a.id)));
        List<DecodedDelta> log = decoded(b);
        assertThat(log.subList(2, 4)).flatExtracting(DecodedDelta::registers).isEmpty();
        assertThat(log.get(2).counterEntries()).isEqualTo(Map.of(POST, PnVector.of(b.id, new CounterEntry(2, 1))));
        assertThat(log.get(3).counterEntries()).isEqualTo(Map.of(POST, PnVector.of(b.id, new CounterEntry(2, 2))));
        b.audit();
    }

    @Test
    void settingsLeaveRoomForOneMoreRow() {
        assertThatThrownBy(() -> replica("a", StoredDelta.MAX_BYTES - 100)).hasMessageContaining("delta, bytes");
    }
}
