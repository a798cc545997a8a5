package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.budget.DelayLimit;
import dev.likewise.node.config.Settings.EngineSettings;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaBuilder;
import dev.likewise.replication.wire.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An engine with one shard, whose reads are slow, fail, or end out of order. */
class SlowReadsTest {
    private static final ReplicaId PEER = ReplicaId.parse("us/us-1/b");

    private final EngineFixture node = new EngineFixture(
            new EngineSettings(1, 4_096, 50, 100, 2, 10), new ShardPlacement(1, 1), EngineFixture.replicas());
    private final ColdPosts cold = node.disk.cold;

    @BeforeEach
    void start() {
        node.start();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private long count(String post) {
        return node.engine.reads().counterEntries(Subject.post(post)).count();
    }

    private TestTap tap(String post, String user, boolean like) {
        TestTap tap = new TestTap();
        assertThat(node.engine.writes().submit(tap.tap(post, user, like))).isEqualTo(SubmitResult.ACCEPTED);
        return tap;
    }

    @Test
    void stalledReadDelaysNeitherOtherUsersNorCachedCounts() throws Exception {
        CompletableFuture<Void> stall = cold.stall("cold");
        TestTap waiting = node.like("cold", "ann");

        node.like("hot", "bob").response.get();
        assertThat(count("hot")).isOne();
        assertThat(waiting.response).isNotDone();

        stall.complete(null);
        assertThat(waiting.response.get().counterEntries().count()).isOne();
        assertThat(cold.threads).isNotEmpty().noneMatch(thread -> thread.contains("writer"));
    }

    @Test
    void tapWaitsForTheEarlierTapsOfItsUser() throws Exception {
        CompletableFuture<Void> stall = cold.stall("post");
        TestTap like = tap("post", "ann", true);
        await().until(() -> cold.readsInProgress.get() == 2);
        cold.evict("post", () -> {});
        TestTap unlike = tap("post", "ann", false);
        TestTap other = tap("hot", "ann", true);

        node.like("post", "bob").response.get();
        assertThat(List.of(like, unlike, other)).noneMatch(tap -> tap.response.isDone());

        stall.complete(null);
        EngineFixture.responded(List.of(like, unlike, other));
        assertThat(count("post")).isOne();
    }

    @Test
    void groupWaitsAsAWholeAndKeepsItsPlaceAmongTheTapsOfItsUsers() throws Exception {
        CompletableFuture<Void> stall = cold.stall("cold");
        List<TestTap> taps = List.of(new TestTap(), new TestTap());
        node.engine
                .writes()
                .submit(List.of(taps.get(0).like("cold", "ann"), taps.get(1).like("hot", "bob")));
        TestTap unlike = tap("hot", "bob", false);

        node.like("hot", "carl").response.get();
        assertThat(taps.get(1).response).isNotDone();

        stall.complete(null);
        unlike.response.get();
        assertThat(count("hot")).isOne();
    }

    /** The writer reads whatever has failed to load or was evicted again, and that read succeeds. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomDelaysAndErrorsChangeNeitherOrderNorDurability(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        Map<RegisterKey, Boolean> expected = new HashMap<>();
        Map<RegisterKey, List<TestTap>> byKey = new HashMap<>();
        for (int i = 0; i < 1_000; i++) {
            RegisterKey key = RegisterKey.like("p" + random.nextInt(20), "u" + random.nextInt(10));
            long delayNanos = random.nextLong(500_000);
            boolean fails = random.nextInt(4) == 0;
            cold.evict("p" + random.nextInt(20), () -> {
                LockSupport.parkNanos(delayNanos);
                if (fails && Thread.currentThread().getName().contains("disk-read")) {
                    throw new StoreException("injected", null);
                }
            });
            expected.put(key, random.nextBoolean());
            byKey.computeIfAbsent(key, first -> new ArrayList<>())
                    .add(tap(key.subject().id(), key.element(), expected.get(key)));
        }

        for (List<TestTap> taps : byKey.values()) {
            for (int i = 1; i < taps.size(); i++) {
                assertThat(taps.get(i).response.get().before())
                        .isEqualTo(taps.get(i - 1).response.get().register());
            }
            EngineFixture.responded(taps);
        }
        EngineStore afterPowerLoss = node.disk.reopen();
        expected.forEach((key, liked) -> assertThat(
                        afterPowerLoss.shard(0).register(key).register().present())
                .as("%s", key)
                .isEqualTo(liked));
    }

    @Test
    void writeFailsIfItsRowsCannotBeReadAndTheNodeRecovers() throws Exception {
        cold.evict("post", () -> {
            throw new StoreException("injected", null);
        });

        assertThatThrownBy(node.like("post", "ann").response::get).hasMessageContaining("injected");

        cold.evict("post", () -> {});
        await().until(() -> node.engine.writes().rejection().isEmpty());
        assertThat(node.like("post", "bob").response.get().counterEntries().count())
                .isOne();
    }

    @Test
    void stalledDiskBoundsThreadsAndShedsOnlyTheTapsThatNeedIt() throws Exception {
        CompletableFuture<Void> stall = cold.stall("cold");
        List<TestTap> accepted = node.likes("cold", DelayLimit.SHORT_QUEUE + 1);
        await().until(() -> cold.readsInProgress.get() == DiskReads.THREADS);
        node.nanos.addAndGet(Duration.ofSeconds(1).toNanos());

        assertThat(node.engine.writes().submit(new TestTap().like("cold", "late")))
                .isEqualTo(SubmitResult.OVERLOADED);
        node.like("hot", "late").response.get();

        stall.complete(null);
        EngineFixture.responded(accepted);
        assertThat(cold.threads).hasSize(DiskReads.THREADS);
        assertThat(count("cold")).isEqualTo(accepted.size());
    }

    @Test
    void deltasWaitForTheirRowsInOrderWhileTapsContinue() throws Exception {
        CompletableFuture<Void> stall = cold.stall("first");
        AtomicInteger readsOfSecond = new AtomicInteger();
        cold.evict("second", readsOfSecond::incrementAndGet);
        StoredDelta first = deliver("first", 1, 0);
        deliver("second", 2, first.chain());

        await().until(() -> readsOfSecond.get() > 0);
        node.like("hot", "ann").response.get();
        assertThat(node.engine.views().get(0).applied().seq(PEER)).isZero();

        stall.complete(null);
        await().until(() -> node.engine.views().get(0).applied().seq(PEER) == 2);
        assertThat(cold.threads).noneMatch(thread -> thread.contains("writer"));
        assertThat(List.of(count("first"), count("second"))).containsOnly(1L);
    }

    private StoredDelta deliver(String post, long seq, long previousChain) {
        HybridTimestamp time = HybridTimestamp.ofMicros(1_700_000_000_000_000L + seq);
        DeltaBuilder builder = new DeltaBuilder(PEER);
        builder.register(
                RegisterKey.like(post, "theirs"), new LwwRegister(new Stamp(time, PEER), true, Credits.of(PEER, 1)));
        StoredDelta delta = builder.seal(
                seq, previousChain, time, Map.of(Subject.post(post), PnVector.of(PEER, new CounterEntry(1, 0))));
        node.engine.deliver(0, new Input.Received(PEER, new Message.Deltas(PEER, seq, List.of(delta.bytes()))));
        return delta;
    }

    @Test
    void pageReadsItsCountsConcurrently() {
        List<String> posts = evictPageThatMustBeReadAtOnce();

        node.engine.reads().prefetch(posts, Relation.LIKE);

        assertThat(posts).allMatch(post -> node.engine.reads().publishedEntries(Subject.post(post)) != null);
    }

    @Test
    void pageReadsItsRegistersConcurrently() throws Exception {
        node.like("p7", "ann").response.get();
        List<RegisterKey> keys = evictPageThatMustBeReadAtOnce().stream()
                .map(post -> RegisterKey.like(post, "ann"))
                .toList();

        assertThat(node.engine.reads().registers(keys))
                .map(stored -> stored.register().present())
                .isEqualTo(IntStream.range(0, keys.size()).mapToObj(i -> i == 7).toList());
    }

    @Test
    void pageFailsIfARegisterCannotBeRead() {
        cold.evict("bad", () -> {
            throw new StoreException("injected", null);
        });
        List<RegisterKey> keys = List.of(RegisterKey.like("good", "ann"), RegisterKey.like("bad", "ann"));

        assertThatThrownBy(() -> node.engine.reads().registers(keys)).hasMessage("injected");
    }

    /** No read ends before all have begun. */
    private List<String> evictPageThatMustBeReadAtOnce() {
        List<String> posts = IntStream.range(0, 20).mapToObj(i -> "p" + i).toList();
        Phaser all = new Phaser(posts.size());
        posts.forEach(post -> cold.evict(post, all::arriveAndAwaitAdvance));
        return posts;
    }
}
