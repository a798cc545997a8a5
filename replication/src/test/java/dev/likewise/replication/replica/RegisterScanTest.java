package dev.likewise.replication.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.replica.ReplicaSettings.SnapshotSettings;
import dev.likewise.replication.store.StoredDelta;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a cutover, deltas of the retired half may still arrive, anywhere ahead of the scan or behind it. */
class RegisterScanTest {
    private static final UserRange KEPT = UserRange.ALL.halfWith(0);
    private static final ReplicaId RELAY = TestReplica.id("relay");
    private static final int POSTS = 12;
    private static final int USERS = 6;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void oneScanDropsMovedRegistersAndDerivesExactEntries(int pageRows) {
        SplittableRandom random = new SplittableRandom(Long.getLong("seed", 1));
        SnapshotSettings pages = new SnapshotSettings(pageRows, 8, 2_000, 30_000, 4);
        for (int run = 0; run < 60; run++) {
            play(random, new EagerGcCluster(pages, 1).add(EagerGcCluster.A), TestReplica.of("b"));
        }
    }

    private static void play(SplittableRandom random, TestReplica node, TestReplica gone) {
        for (int i = 0; i < 4; i++) {
            node.draft()
                    .counterEntry(Subject.post("p" + random.nextInt(POSTS) + "-lost"), gone.id, new CounterEntry(1, 0))
                    .commit();
        }
        node.restart();
        for (int i = 0; i < 70; i++) {
            RegisterKey key = RegisterKey.like("p" + random.nextInt(POSTS), "u" + random.nextInt(USERS));
            (i % 10 == 0 ? node : gone).step(Steps.at(i), Steps.tap(key, random.nextInt(3) > 0, 0));
        }
        Set<RegisterKey> kept = new TreeSet<>(node.registers().keySet());
        kept.addAll(gone.registers().keySet());
        kept.removeIf(key -> !KEPT.contains(key));
        Deque<StoredDelta> deltas = new ArrayDeque<>(Steps.log(gone, gone.id));
        Now now = Steps.at(100);
        for (int i = 0; i < 20; i++) {
            node.step(now, Steps.deltas(RELAY, List.of(deltas.remove())));
        }

        StepOutcome last = node.step(now, new Input.MembersUpdate(afterCutover(node.id, gone.id)));
        while (last.unfinished() || !deltas.isEmpty()) {
            last = deltas.isEmpty()
                    ? node.step(now, new Input.Proceed())
                    : node.step(now, Steps.deltas(RELAY, List.of(deltas.remove())), new Input.Proceed());
            assertThat(node.reader().state().derived().contains(gone.id))
                    .as("deriving ends together with dropping")
                    .isEqualTo(node.reader().state().held().equals(KEPT));
        }

        assertThat(node.registers().keySet()).isEqualTo(kept);
        node.assertCredited(node.id);
        node.assertCredited(gone.id);
    }

    private static MemberTable afterCutover(ReplicaId node, ReplicaId gone) {
        List<String> urls = List.of("http://127.0.0.1:1");
        CellMap map = CellMap.even(Map.of("a", urls), cell -> ClusterId.foundedBy(node))
                .propose("b", KEPT.to(), urls)
                .commit("b", Set.of(node, gone), 1);
        return MemberTable.EMPTY
                .with(gone, ClusterMember.UNKNOWN.asRetired())
                .with(new CellState(map, "a", UserRange.ALL, UserRange.ALL, KEPT));
    }
}
