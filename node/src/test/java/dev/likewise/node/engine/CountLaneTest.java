package dev.likewise.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.crdt.Credits;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.store.StoredRecord;
import dev.likewise.replication.wire.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Columns that come ahead of their records, as they are read. */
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
                new Message.CountLane(end, new TreeMap<>(Map.of(POST, PnVector.of(PEER, new PnCounter(likes, 0))))));
    }

    /** The peer's first record: one like. */
    private static StoredRecord record() {
        HybridTimestamp time = HybridTimestamp.ofMicros(1_700_000_000_000_000L);
        RecordBuilder builder = new RecordBuilder(PEER);
        builder.tap(RegisterKey.like("p1", "theirs"), new Register(new Stamp(time, PEER), true, Credits.of(PEER, 1)));
        return builder.seal(1, 0, time, Map.of(POST, PnVector.of(PEER, new PnCounter(1, 0))));
    }

    private static Input records(StoredRecord record) {
        return new Input.Received(PEER, new Message.Records(PEER, record.seq(), List.of(record.bytes())));
    }

    private static long count(EngineFixture node) {
        return node.engine.reads().columns(POST).count();
    }

    @Test
    void countsShowWhatCameAheadWhetherTheyAreInMemoryOrRead() {
        try (EngineFixture node = oneShard()) {
            assertThat(count(node)).isZero();
            node.engine.deliver(0, lane(record().position(), 1));
            await().until(() -> count(node) == 1);

            assertThat(node.engine.reads().publishedColumns(POST).count()).isEqualTo(1);
            assertThat(node.engine.reads().columns(POST).column(PEER)).isEqualTo(new PnCounter(1, 0));
        }
    }

    @Test
    void anAnswerToATapShowsItToo() throws Exception {
        try (EngineFixture node = oneShard()) {
            node.engine.deliver(0, lane(record().position(), 1));
            await().until(() -> count(node) == 1);
            TestTap tap = node.like("p1", "mine");
            EngineFixture.answered(List.of(tap));

            assertThat(tap.answer.join().columns().count()).isEqualTo(2);
            assertThat(count(node)).isEqualTo(2);
        }
    }

    @Test
    void theCountStaysWhenTheRecordComesAndNothingIsLeftBehind() {
        try (EngineFixture node = oneShard()) {
            StoredRecord record = record();
            node.engine.deliver(0, lane(record.position(), 1));
            await().until(() -> count(node) == 1);
            node.engine.deliver(0, records(record));
            await().until(() -> node.engine.views().get(0).applied().seq(PEER) == 1);
            assertThat(count(node)).isEqualTo(1);

            node.engine.deliver(0, lane(record.position(), 7));
            node.engine.deliver(0, lane(new StoredRecord(PEER, 2, record.bytes()).position(), 2));
            await().until(() -> count(node) == 2);
        }
    }

    @Test
    void whatCameAheadIsGoneAfterTheStoreHasFailed() throws Exception {
        try (EngineFixture node = oneShard()) {
            EngineFixture.answered(node.likes("p1", 3));
            node.engine.deliver(0, lane(record().position(), 1));
            await().until(() -> count(node) == 4);
            node.disk.syncsFail = true;
            node.like("p1", "lost");
            await().until(() -> node.engine.refusal().isPresent());
            node.disk.syncsFail = false;
            await().until(() -> node.engine.refusal().isEmpty());

            assertThat(count(node)).as("the new replica has heard nothing").isEqualTo(3);
            node.engine.deliver(0, lane(new LogPosition(5, 1), 2));
            await().until(() -> count(node) == 5);
        }
    }
}
