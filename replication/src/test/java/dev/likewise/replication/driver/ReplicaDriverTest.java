package dev.likewise.replication.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.replication.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaDriverTest {
    private static final ReplicaId SELF = ReplicaId.parse("eu/eu-1/a");
    private static final ReplicaId PEER = ReplicaId.parse("us/us-1/a");
    private static final ReplicaId GONE = ReplicaId.parse("ap/ap-1/a");
    private static final Now NOW = new Now(1_700_000_000_000_000L, 1_000);

    private final MemoryNodeStore store = MemoryNodeStore.create(2);
    private final List<Input> seen = new ArrayList<>();

    /** Records the inputs of a replica for a test. */
    private record Watched(Stepper replica, List<Input> seen) implements Stepper {
        @Override
        public ShardView view() {
            return replica.view();
        }

        @Override
        public StepOutcome step(Now now, List<Input> inputs) {
            seen.addAll(inputs);
            return replica.step(now, inputs);
        }
    }

    private final ReplicaDriver driver = driver();

    private ReplicaDriver driver() {
        Stepper.Factory replicas =
                Stepper.Factory.replicas(ReplicaSettings.STANDARD, SELF, () -> StartMode.INITIALIZED);
        ReplicaDriver made = new ReplicaDriver(
                List.of(0, 1), (shard, members, reader) -> new Watched(replicas.make(shard, members, reader), seen));
        made.load(store, MemberTable.EMPTY, view -> {});
        return made;
    }

    private CommittedStep step() {
        return driver.step(NOW, (commits, outcomes) -> {
            store.commit(commits);
            return !commits.isEmpty();
        });
    }

    private static Input.LocalWrite like(String user) {
        return new Input.LocalWrite(RegisterKey.like("post", user), true, HybridTimestamp.ZERO, 0);
    }

    @Test
    void reloadedReplicaReceivesOpenLinksWithTheirLastReport() {
        PeerView latest = new PeerView(VersionVector.EMPTY, VersionVector.EMPTY, HybridTimestamp.ofMicros(9));
        driver.enqueue(0, new Input.PeerUp(PEER, PeerView.NOTHING));
        driver.enqueue(0, new Input.PeerUp(GONE, PeerView.NOTHING));
        driver.enqueue(0, new Input.PeerReport(PEER, latest));
        driver.enqueue(0, new Input.PeerDown(GONE));
        driver.enqueue(0, new Input.PeerReport(GONE, latest));
        driver.enqueue(0, new Input.AllPeersContacted());
        driver.abandon();
        driver.load(store, MemberTable.EMPTY, view -> {});
        step();

        assertThat(seen).containsExactly(new Input.PeerUp(PEER, latest), new Input.AllPeersContacted());
    }

    @Test
    void failedStepReturnsItsWritesOnce() {
        driver.enqueue(0, like("a"));
        driver.enqueue(1, new Input.Tick());
        driver.enqueue(1, like("b"));
        assertThatExceptionOfType(StoreException.class)
                .isThrownBy(() -> driver.step(NOW, (commits, outcomes) -> {
                    throw new StoreException("full", null);
                }));

        assertThat(driver.abandon()).extracting(tap -> tap.key().element()).containsExactly("a", "b");
        assertThat(driver.abandon()).isEmpty();
        assertThat(driver.isIdle()).isTrue();
    }

    @Test
    void effectsRunInOrderAndOnlyWrittenStepsAreSynced() {
        driver.enqueue(0, like("a"));
        CommittedStep first = step();
        driver.enqueue(1, like("b"));
        CommittedStep second = step();
        CommittedStep nothing = new CommittedStep(List.of(), false);
        List<String> order = new ArrayList<>();

        assertThat(CommittedStep.sync(List.of(nothing), store)).isFalse();
        assertThat(store.unsynced()).isEqualTo(2);
        assertThat(CommittedStep.sync(List.of(first, nothing, second), store)).isTrue();
        assertThat(store.unsynced()).isZero();
        CommittedStep.release(List.of(first, second), new Effects() {
            @Override
            public void publish(StepOutcome outcome) {
                order.add("publish " + outcome.view().shard());
            }

            @Override
            public void respond(List<StepOutcome.WriteReply> replies) {
                replies.forEach(
                        reply -> order.add("respond " + reply.write().key().element()));
            }

            @Override
            public void send(List<ShardSend> sends) {
                order.add("send");
            }
        });
        assertThat(order).containsExactly("publish 0", "publish 1", "respond a", "respond b");
    }
}
