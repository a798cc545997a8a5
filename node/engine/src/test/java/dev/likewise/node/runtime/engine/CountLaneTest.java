package dev.likewise.node.runtime.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.DeltaBuilder;
import dev.likewise.replication.wire.Message;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests how reads see counter entries that arrive ahead of their deltas. */
class CountLaneTest {
    private static final ReplicaId PEER = ReplicaId.parse("us/us-1/b");
    private static final Subject POST = Subject.post("p1");

    private static EngineFixture oneShard() {
        EngineFixture node = new EngineFixture(EngineFixture.SMALL, new ShardPlacement(1, 1), EngineFixture.replicas());
        node.start();
        return node;
    }

    private static Input lane(LogPosition end, long likes) {
        return new Input.Received(
                PEER,
                new Message.CountLane(end, new TreeMap<>(Map.of(POST, PnVector.of(PEER, new CounterEntry(likes, 0))))));
    }

    /** The peer's first delta, which contains one like. */
    private static StoredDelta delta() {
        HybridTimestamp time = HybridTimestamp.ofMicros(1_700_000_000_000_000L);
        DeltaBuilder builder = new DeltaBuilder(PEER);
        builder.register(
                RegisterKey.like("p1", "theirs"), new LwwRegister(new Stamp(time, PEER), true, Credits.of(PEER, 1)));
        return builder.seal(1, 0, time, Map.of(POST, PnVector.of(PEER, new CounterEntry(1, 0))));
    }

    private static Input deltas(StoredDelta delta) {
        return new Input.Received(PEER, new Message.Deltas(PEER, delta.seq(), List.of(delta.bytes())));
    }

    private static long count(EngineFixture node) {
        return node.engine.reads().counterEntries(POST).count();
    }

    @Test
    void cachedAndLoadedCountsIncludeEarlyEntries() {
        try (EngineFixture node = oneShard()) {
            assertThat(count(node)).isZero();
            node.engine.deliver(0, lane(delta().position(), 1));
            await().until(() -> count(node) == 1);

            assertThat(node.engine.reads().publishedEntries(POST).count()).isEqualTo(1);
            assertThat(node.engine.reads().counterEntries(POST).counterEntry(PEER))
                    .isEqualTo(new CounterEntry(1, 0));
        }
    }

    @Test
    void tapResponseIncludesEarlyEntries() throws Exception {
        try (EngineFixture node = oneShard()) {
            node.engine.deliver(0, lane(delta().position(), 1));
            await().until(() -> count(node) == 1);
            TestTap tap = node.like("p1", "mine");
            EngineFixture.responded(List.of(tap));

            assertThat(tap.response.join().counterEntries().count()).isEqualTo(2);
            assertThat(count(node)).isEqualTo(2);
        }
    }

    @Test
    void deltaReplacesEarlyEntryWithoutChangingTheCount() {
        try (EngineFixture node = oneShard()) {
            StoredDelta delta = delta();
            node.engine.deliver(0, lane(delta.position(), 1));
            await().until(() -> count(node) == 1);
            node.engine.deliver(0, deltas(delta));
            await().until(() -> node.engine.views().get(0).applied().seq(PEER) == 1);
            assertThat(count(node)).isEqualTo(1);

            node.engine.deliver(0, lane(delta.position(), 7));
            node.engine.deliver(0, lane(new StoredDelta(PEER, 2, delta.bytes()).position(), 2));
            await().until(() -> count(node) == 2);
        }
    }

    @Test
    void storeFailureDiscardsEarlyEntries() throws Exception {
        try (EngineFixture node = oneShard()) {
            EngineFixture.responded(node.likes("p1", 3));
            node.engine.deliver(0, lane(delta().position(), 1));
            await().until(() -> count(node) == 4);
            node.disk.syncsFail = true;
            node.like("p1", "lost");
            await().until(() -> node.engine.writes().rejection().isPresent());
            node.disk.syncsFail = false;
            await().until(() -> node.engine.writes().rejection().isEmpty());

            assertThat(count(node))
                    .as("the new replica has received nothing yet")
                    .isEqualTo(3);
            node.engine.deliver(0, lane(new LogPosition(5, 1), 2));
            await().until(() -> count(node) == 5);
        }
    }
}
