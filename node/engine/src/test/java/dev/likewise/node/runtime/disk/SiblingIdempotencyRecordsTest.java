package dev.likewise.node.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.replication.proto.IdempotencyPageFrame;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.TapOutcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies pages of idempotency records from one real store to another. */
class SiblingIdempotencyRecordsTest {
    private static final long DAY = TimeUnit.DAYS.toMillis(1);
    private static final int TODAY = 20_000;
    private static final long NOON = TODAY * DAY + DAY / 2;

    private RocksNodeStore source;
    private RocksNodeStore target;

    @BeforeEach
    void create(@TempDir Path dir) {
        source = new DataHome(NodeConfig.of("test", "eu", "a", dir.resolve("a")).with("peer", "127.0.0.1:1"))
                .open(Optional.empty());
        target = new DataHome(NodeConfig.of("test", "eu", "b", dir.resolve("b")).with("peer", "127.0.0.1:1"))
                .open(Optional.empty());
    }

    @AfterEach
    void close() {
        source.close();
        target.close();
    }

    private static IdempotencyRecord idempotencyRecord(String user, long micros) {
        Stamp version = new Stamp(HybridTimestamp.ofMicros(micros), ReplicaId.parse("eu/a/1"));
        return new IdempotencyRecord(
                user, IdempotencyKey.of("k"), 7, new TapOutcome(TapOutcome.Effect.CHANGED, true, version, 1));
    }

    private static List<IdempotencyPageFrame> pages(RocksNodeStore store) {
        List<IdempotencyPageFrame> pages = new ArrayList<>();
        ByteString from = ByteString.EMPTY;
        do {
            IdempotencyPageFrame page = store.idempotencyRecords(from, 2).build();
            pages.add(page);
            from = page.getNext();
        } while (!from.isEmpty());
        return pages;
    }

    private void copy(long nowMillis) {
        pages(source).forEach(page -> SiblingIdempotencyRecords.merge(target, page, nowMillis));
    }

    @Test
    void recordsKeepTheirDayAndExpiredOnesAreSkipped() {
        source.commit(
                List.of(),
                List.of(idempotencyRecord("a", 1), idempotencyRecord("b", 1), idempotencyRecord("c", 1)),
                NOON - DAY);
        source.commit(List.of(), List.of(idempotencyRecord("d", 1)), NOON);
        assertThat(pages(source))
                .extracting(IdempotencyPageFrame::getIdempotencyRecordsCount)
                .containsExactly(2, 1, 1);
        copy(NOON + DAY);
        assertThat(pages(target)).extracting(IdempotencyPageFrame::getDay).containsExactly(TODAY);
        copy(NOON);
        assertThat(pages(target)).isEqualTo(pages(source));
    }

    @Test
    void theLaterVersionWins() {
        source.commit(List.of(), List.of(idempotencyRecord("a", 1), idempotencyRecord("b", 3)), NOON - DAY);
        target.commit(List.of(), List.of(idempotencyRecord("a", 2), idempotencyRecord("b", 2)), NOON);
        copy(NOON);
        assertThat(target.idempotencyRecord("a", IdempotencyKey.of("k"))).contains(idempotencyRecord("a", 2));
        assertThat(target.idempotencyRecord("b", IdempotencyKey.of("k"))).contains(idempotencyRecord("b", 3));
    }

    @Test
    void aSiblingWithAWrongClockExpiresNothingHere() {
        source.commit(List.of(), List.of(idempotencyRecord("a", 1)), NOON + 100 * DAY);
        target.commit(List.of(), List.of(idempotencyRecord("b", 1)), NOON);
        copy(NOON);
        assertThat(target.idempotencyRecord("b", IdempotencyKey.of("k"))).isPresent();
    }
}
