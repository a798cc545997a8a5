package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.testkit.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WritePathTest {
    private static final ReplicaId PEER = ReplicaId.parse("us/us-1/b");

    @Test
    void tapIsCountedByTheTimeItIsAcknowledged() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            EngineFixture.responded(node.likes("p1", 40));

            assertThat(node.engine.reads().publishedEntries(Subject.post("p1")).count())
                    .isEqualTo(40);
        }
    }

    @Test
    void tapsSubmittedTogetherShareOneCommitUpToCapacity() throws Exception {
        EngineSettings oneTapAStep = new EngineSettings(1, 50, 1, 100, 2, 10);
        try (EngineFixture node = EngineFixture.running(oneTapAStep)) {
            List<TestTap> taps = Stream.generate(TestTap::new).limit(60).toList();
            int taken = node.engine
                    .writes()
                    .submit(IntStream.range(0, 60)
                            .mapToObj(i -> taps.get(i).like("p1", "u" + i))
                            .toList());

            assertThat(taken).isEqualTo(50);
            EngineFixture.responded(taps.subList(0, taken));
            assertThat(ownSeq(node)).isOne();
            assertThat(node.drain()).isTrue();
            assertThat(node.engine.writes().submit(List.of(taps.get(taken).like("p1", "late"))))
                    .isZero();
        }
    }

    @Test
    void manyTapsShareFewSyncs() throws Exception {
        EngineSettings roomy = new EngineSettings(1, 10_000, 10_000, 100, 2, 10);
        try (EngineFixture node = EngineFixture.running(roomy)) {
            node.disk.holdSyncs();
            List<TestTap> taps = node.likes("p1", 2_000);
            node.disk.releaseSyncs();
            EngineFixture.responded(taps);

            // One sync that was blocked, one for the steps queued behind it, and one or two for the remaining writes.
            assertThat(node.engine.counters().syncs.sum()).isLessThanOrEqualTo(6);
        }
    }

    @Test
    void noEffectIsVisibleBeforeTheSync() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            EngineFixture.responded(node.likes("p1", 1));
            node.engine.deliver(0, new Input.PeerUp(PEER, PeerView.NOTHING));
            int shard = node.placement.shardOf(RegisterKey.like("p1", "late"));
            node.engine.deliver(shard, new Input.PeerUp(PEER, PeerView.NOTHING));
            await().until(() -> node.sentCount() >= 1);
            long seqBefore = ownSeq(node);

            node.disk.holdSyncs();
            TestTap late = node.like("p1", "late");
            await().until(node.disk::aSyncWaits);
            int sentBefore = node.sentCount();

            assertThat(late.response).isNotDone();
            assertThat(node.engine.reads().publishedEntries(Subject.post("p1")).count())
                    .isEqualTo(1);
            assertThat(node.sentCount()).isEqualTo(sentBefore);
            assertThat(ownSeq(node)).isEqualTo(seqBefore);

            node.disk.releaseSyncs();
            late.response.get();
            await().until(() -> node.sentCount() > sentBefore);
            assertThat(node.engine.reads().publishedEntries(Subject.post("p1")).count())
                    .isEqualTo(2);
            assertThat(ownSeq(node)).isEqualTo(seqBefore + 1);
        }
    }

    private static long ownSeq(EngineFixture node) {
        return node.engine.views().stream()
                .mapToLong(view -> view.applied().seq(EngineFixture.SELF))
                .sum();
    }

    @Test
    void fullMailboxShedsTapsButAcceptsPeerMessages() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            node.disk.holdSyncs();
            List<TestTap> taken = new ArrayList<>();
            SubmitResult last = SubmitResult.ACCEPTED;
            for (int i = 0; last == SubmitResult.ACCEPTED; i++) {
                assertThat(i).as("taps accepted").isLessThan(1_000);
                TestTap tap = new TestTap();
                last = node.engine.writes().submit(tap.like("p1", "u" + i));
                if (last == SubmitResult.ACCEPTED) {
                    taken.add(tap);
                }
            }
            assertThat(last).isEqualTo(SubmitResult.OVERLOADED);
            for (int i = 0; i < 10_000; i++) {
                node.engine.deliver(1, new Input.PeerUp(PEER, PeerView.NOTHING));
            }
            assertThat(node.engine.waitingInputs())
                    .as("far above the limit for writes")
                    .isGreaterThan(9_000);

            node.disk.releaseSyncs();
            EngineFixture.responded(taken);
            await().until(() -> node.engine.waitingInputs() == 0);
            assertThat(node.engine.counters().writesShed.sum()).isEqualTo(1);
        }
    }

    @Test
    void responsesFollowSubmissionOrder() throws Exception {
        try (EngineFixture node = EngineFixture.running()) {
            List<TestTap> taps = node.likes("p1", 90);
            EngineFixture.responded(taps);

            assertThat(taps.stream()
                            .map(tap -> tap.response.join().counterEntries().count()))
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void responsesForOneExecutorAreBatched() throws Exception {
        ExecutorService loop = Executors.newSingleThreadExecutor();
        AtomicInteger handOvers = new AtomicInteger();
        try (EngineFixture node = EngineFixture.running()) {
            node.disk.holdSyncs();
            List<TestTap> taps = new ArrayList<>();
            Executor counting = group -> {
                handOvers.incrementAndGet();
                loop.execute(group);
            };
            for (int i = 0; i < 80; i++) {
                TestTap tap = new TestTap(counting);
                assertThat(node.engine.writes().submit(tap.like("p1", "u" + i))).isEqualTo(SubmitResult.ACCEPTED);
                taps.add(tap);
            }
            node.disk.releaseSyncs();
            EngineFixture.responded(taps);

            assertThat(handOvers.get())
                    .isBetween(1, (int) node.engine.counters().syncs.sum());
        } finally {
            loop.shutdownNow();
        }
    }

    @Test
    void ticksOfIdleShardsShareOneCommitPerWriter() throws Exception {
        EngineSettings two = new EngineSettings(2, 100, 50, 100, 2, 10);
        try (EngineFixture node = new EngineFixture(two, new ShardPlacement(64, 1), EngineFixture.replicas())) {
            node.start();
            node.nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(Writer.TICK_MILLIS));
            await().until(() -> node.engine.views().stream()
                    .allMatch(view -> view.includedUntil().micros() > 0));

            assertThat(node.engine.counters().commits.sum()).isLessThan(20);
        }
    }

    @Test
    void countOfSpreadPostIsTheSumOverItsShards() throws Exception {
        ShardPlacement spread = new ShardPlacement(8, 4);
        EngineSettings two = new EngineSettings(2, 1_000, 50, 100, 2, 10);
        try (EngineFixture node = new EngineFixture(two, spread, EngineFixture.replicas())) {
            node.start();
            EngineFixture.responded(node.likes("p1", 100));

            PnVector entries = node.engine.reads().counterEntries(Subject.post("p1"));
            assertThat(entries.count()).isEqualTo(100);
            assertThat(node.engine.reads().publishedEntries(Subject.post("p1"))).isEqualTo(entries);
            List<RegisterKey> keys = List.of(
                    RegisterKey.like("p1", "u7"),
                    RegisterKey.like("p1", "nobody"),
                    RegisterKey.like("p1", "u8"),
                    RegisterKey.like("p1", "u9"));
            assertThat(node.engine.reads().registers(keys))
                    .extracting(stored -> stored.register().present())
                    .containsExactly(true, false, true, true);
        }
    }

    @Test
    void shutdownCompletesAllAcceptedWrites() throws Exception {
        EngineFixture node = EngineFixture.running();
        List<TestTap> taps = node.likes("p1", 60);
        assertThat(node.drain()).isTrue();
        assertThat(node.engine.writes().submit(new TestTap().like("p1", "late")))
                .isEqualTo(SubmitResult.NOT_WRITABLE);
        node.close();

        assertThat(taps).allMatch(tap -> tap.response.isDone() && !tap.response.isCompletedExceptionally());
    }

    @Test
    void violatedInvariantStopsWritesButNotReads() throws Exception {
        Stepper.Factory replicas = EngineFixture.replicas();
        Stepper.Factory breaking = (shard, members, store) -> new BreakingStepper(replicas.make(shard, members, store));
        try (EngineFixture node = new EngineFixture(EngineFixture.SMALL, new ShardPlacement(4, 1), breaking)) {
            node.start();
            EngineFixture.responded(node.likes("p1", 3));
            TestTap last = node.like("p1", BreakingStepper.POISON);

            assertThat(last.response)
                    .failsWithin(Waits.TIMEOUT)
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("invariant broken: poison");
            assertThat(node.engine.writes().rejection())
                    .hasValueSatisfying(why -> assertThat(why).contains("invariant broken: poison"));
            assertThat(node.supervisor.stopReason()).isPresent();
            assertThat(node.engine.writes().submit(new TestTap().like("p2", "u1")))
                    .isEqualTo(SubmitResult.NOT_WRITABLE);
            assertThat(node.engine.reads().counterEntries(Subject.post("p1")).count())
                    .isEqualTo(3);
        }
    }
}
