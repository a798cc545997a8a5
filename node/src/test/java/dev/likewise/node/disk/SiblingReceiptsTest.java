package dev.likewise.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.node.config.NodeConfig;
import dev.likewise.node.store.RocksNodeStore;
import dev.likewise.replication.proto.ReceiptsPage;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.TapOutcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pages of receipts from one real store into another. */
class SiblingReceiptsTest {
    private static final long DAY = TimeUnit.DAYS.toMillis(1);
    private static final int TODAY = 20_000;
    private static final long NOON = TODAY * DAY + DAY / 2;

    private RocksNodeStore source;
    private RocksNodeStore target;

    @BeforeEach
    void create(@TempDir Path dir) {
        source = new DataHome(NodeConfig.of("test", "eu", "a", dir.resolve("a")).with("found", "true")).open();
        target = new DataHome(NodeConfig.of("test", "eu", "b", dir.resolve("b")).with("found", "true")).open();
    }

    @AfterEach
    void close() {
        source.close();
        target.close();
    }

    private static Receipt receipt(String user, long micros) {
        Stamp version = new Stamp(HybridTimestamp.ofMicros(micros), ReplicaId.parse("eu/a/1"));
        return new Receipt(user, ReceiptKey.of("k"), 7, new TapOutcome(TapOutcome.Kind.CHANGED, true, version, 1));
    }

    private static List<ReceiptsPage> pages(RocksNodeStore store) {
        List<ReceiptsPage> pages = new ArrayList<>();
        ByteString from = ByteString.EMPTY;
        do {
            ReceiptsPage page = store.receipts(from, 2).build();
            pages.add(page);
            from = page.getNext();
        } while (!from.isEmpty());
        return pages;
    }

    private void copy(long nowMillis) {
        pages(source).forEach(page -> SiblingReceipts.merge(target, page, nowMillis, DAY));
    }

    @Test
    void receiptsKeepTheirDayAndExpiredOnesStayBehind() {
        source.commit(List.of(), List.of(receipt("a", 1), receipt("b", 1), receipt("c", 1)), NOON - DAY);
        source.commit(List.of(), List.of(receipt("d", 1)), NOON);
        assertThat(pages(source)).extracting(ReceiptsPage::getReceiptsCount).containsExactly(2, 1, 1);
        copy(NOON + DAY);
        assertThat(pages(target)).extracting(ReceiptsPage::getDay).containsExactly(TODAY);
        copy(NOON);
        assertThat(pages(target)).isEqualTo(pages(source));
    }

    @Test
    void theLaterVersionWins() {
        source.commit(List.of(), List.of(receipt("a", 1), receipt("b", 3)), NOON - DAY);
        target.commit(List.of(), List.of(receipt("a", 2), receipt("b", 2)), NOON);
        copy(NOON);
        assertThat(target.receipt("a", ReceiptKey.of("k"))).contains(receipt("a", 2));
        assertThat(target.receipt("b", ReceiptKey.of("k"))).contains(receipt("b", 3));
    }

    @Test
    void aSiblingWithAWrongClockExpiresNothingHere() {
        source.commit(List.of(), List.of(receipt("a", 1)), NOON + 100 * DAY);
        target.commit(List.of(), List.of(receipt("b", 1)), NOON);
        copy(NOON);
        assertThat(target.receipt("b", ReceiptKey.of("k"))).isPresent();
    }
}
