package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.node.work.TimeShare;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.Stepper;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests that long-running work advances by one chunk of one shard per step, so that other work continues. */
class LongWorkTest {
    private static final int PIECES = 50;
    private static final ReplicaId PEER = ReplicaId.parse("us/us-1/b");

    private final List<Chunk> pieces = Collections.synchronizedList(new ArrayList<>());

    private boolean upkeep;

    /** When each chunk of upkeep began and ended. */
    private final List<Long> nanos = new CopyOnWriteArrayList<>();

    /** One chunk of work. Its step is identified by its time, which all shards in that step share. */
    private record Chunk(int shard, Now turn) {}

    /** A replica with a given number of chunks of work. */
    private final class BusyStepper implements Stepper {
        private final Stepper inner;
        private final int shard;
        private int done;

        private BusyStepper(Stepper inner, int shard) {
            this.inner = inner;
            this.shard = shard;
        }

        @Override
        public ShardView view() {
            return inner.view();
        }

        @Override
        public boolean hasOnlyUpkeep() {
            return upkeep;
        }

        @Override
        public StepOutcome step(Now now, List<Input> inputs) {
            for (Input input : inputs) {
                if (input instanceof Input.Proceed) {
                    done++;
                    if (upkeep) {
                        nanos.add(System.nanoTime());
                        LockSupport.parkNanos(200_000);
                        nanos.add(System.nanoTime());
                    }
                    pieces.add(new Chunk(shard, now));
                }
            }
            StepOutcome outcome = inner.step(now, inputs);
            return new StepOutcome(
                    outcome.commit(),
                    outcome.idempotencyRecords(),
                    outcome.replies(),
                    outcome.sends(),
                    outcome.counts(),
                    outcome.recount(),
                    outcome.laneEntries(),
                    outcome.view(),
                    outcome.faults(),
                    outcome.tally(),
                    done < PIECES);
        }
    }

    @Test
    void oneShardProceedsPerStepUntilAllAreDone() throws Exception {
        Stepper.Factory proper = EngineFixture.replicas();
        Stepper.Factory working = (shard, members, store) -> new BusyStepper(proper.make(shard, members, store), shard);
        try (EngineFixture node = new EngineFixture(EngineFixture.SMALL, new ShardPlacement(4, 1), working)) {
            // Set up before the first step, so that all shards have work from the start.
            for (int shard = 0; shard < 4; shard++) {
                node.engine.deliver(shard, new Input.PeerReport(PEER, PeerView.NOTHING));
            }
            node.start();
            for (int i = 0; i < 20; i++) {
                EngineFixture.responded(List.of(node.like("p" + i, "u")));
            }
            await().until(() -> pieces.size() == 4 * PIECES);
            assertThat(node.engine.waitingInputs()).isZero();
        }

        assertThat(pieces.stream().collect(Collectors.groupingBy(Chunk::shard, Collectors.counting())))
                .hasSize(4)
                .allSatisfy((shard, count) -> assertThat(count).isEqualTo(PIECES));
        for (int i = 1; i < pieces.size(); i++) {
            assertThat(pieces.get(i).turn())
                    .as("piece %d", i)
                    .isNotSameAs(pieces.get(i - 1).turn());
        }
        assertThat(pieces.subList(0, 20)).extracting(Chunk::shard).contains(0, 1, 2, 3);
    }

    @Test
    void upkeepOfAllShardsTakesAtMostItsShareOfTheWriter() throws Exception {
        upkeep = true;
        Stepper.Factory proper = EngineFixture.replicas();
        Stepper.Factory working = (shard, members, store) -> new BusyStepper(proper.make(shard, members, store), shard);
        try (EngineFixture node = new EngineFixture(EngineFixture.SMALL, new ShardPlacement(4, 1), working)) {
            node.start();
            for (int i = 0; i < 20; i++) {
                EngineFixture.responded(List.of(node.like("p" + i, "u")));
            }
            await().until(() -> pieces.size() >= PIECES);
        }

        for (int i = 2; i < nanos.size(); i += 2) {
            long worked = nanos.get(i - 1) - nanos.get(i - 2);
            assertThat(nanos.get(i) - nanos.get(i - 1)).isGreaterThanOrEqualTo(TimeShare.UPKEEP.pauseAfter(worked));
        }
    }
}
