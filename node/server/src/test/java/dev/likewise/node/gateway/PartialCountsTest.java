package dev.likewise.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.TestCells;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.GatewayConfig;
import dev.likewise.node.work.Supervisor;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PartialCountsTest {
    private static final Subject POST = Subject.post("p");
    private static final CellMap MAP = TestCells.firstMap(ReplicaId.parse("us/a/1"), "a");

    private static Part part(CellLink link, long number, long count, long atNanos) {
        PnVector entries = PnVector.of(ReplicaId.parse("us/a/1"), CounterEntry.ofNet(count));
        return new Part(entries, LwwRegister.NEVER, link, number, atNanos, 0, () -> false, false);
    }

    private static long keep(PartialCounts parts, CellLink link, long number, long count) {
        return parts.put(UserRange.ALL, POST, part(link, number, count, System.nanoTime()))
                .counterEntries()
                .count();
    }

    private static Total notAdmitted(PartialCounts parts, long nowNanos) {
        Total total = new Total(POST);
        parts.fill(total, MAP, nowNanos, subject -> false);
        return total;
    }

    @Test
    void subjectThatIsNotAdmittedUsesAFreshPartButRemovesAStaleOne() throws Exception {
        try (Cells cells =
                new Cells(GatewayConfig.of("us"), ApiSettings.DEFAULT, 1, (link, push) -> {}, new Supervisor())) {
            PartialCounts parts = new PartialCounts(cells, 1_000);
            CellLink link = new CellLink("http://127.0.0.1:1", 1_000, cells);
            long later = TimeUnit.SECONDS.toNanos(2);

            parts.arrived(UserRange.ALL, notAdmitted(parts, 0), part(link, 1, 5, 0));
            assertThat(notAdmitted(parts, 0).isComplete()).isFalse();

            parts.put(UserRange.ALL, POST, part(link, 2, 6, 0));
            assertThat(notAdmitted(parts, 0).counterEntries().count()).isEqualTo(6);

            parts.arrived(UserRange.ALL, notAdmitted(parts, later), part(link, 3, 7, later));
            assertThat(notAdmitted(parts, later).caching).isEqualTo(Total.Caching.BYPASS);
        }
    }

    @Test
    void readDoesNotRequestAPartThatHasArrivedSinceItMissedTheCache() throws Exception {
        try (Cells cells =
                new Cells(GatewayConfig.of("us"), ApiSettings.DEFAULT, 1, (link, push) -> {}, new Supervisor())) {
            PartialCounts parts = new PartialCounts(cells, TimeUnit.HOURS.toMillis(1));
            Total total = new Total(POST);
            parts.fill(total, MAP, System.nanoTime(), subject -> true);
            keep(parts, new CellLink("http://127.0.0.1:1", 1_000, cells), 1, 5);

            CellRead read = new CellRead(parts, MAP.cells().get(0), 0);
            read.addMissing(total);
            read.send(cells, null, Map.of(), new ArrayList<>());

            assertThat(parts.misses.sum()).as("requested parts").isZero();
            assertThat(total.counterEntries().count()).isEqualTo(5);
        }
    }

    @Test
    void staleReplyDoesNotOverwriteNewerPart() throws Exception {
        try (Cells cells =
                new Cells(GatewayConfig.of("us"), ApiSettings.DEFAULT, 1, (link, push) -> {}, new Supervisor())) {
            PartialCounts parts = new PartialCounts(cells, 1_000);
            CellLink link = new CellLink("http://127.0.0.1:1", 1_000, cells);
            CellLink other = new CellLink("http://127.0.0.1:2", 1_000, cells);

            assertThat(keep(parts, link, 8, 5)).isEqualTo(5);
            assertThat(keep(parts, link, 7, 6)).isEqualTo(5);
            assertThat(keep(parts, link, 9, 4)).as("a count can decrease").isEqualTo(4);
            assertThat(keep(parts, other, 1, 3))
                    .as("each link has its own sequence numbers")
                    .isEqualTo(3);
        }
    }
}
