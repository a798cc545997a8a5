package dev.likewise.node.runtime.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.runtime.disk.QuarantinedStore.RecoveryState;
import dev.likewise.replication.link.LinkDriver.Successor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists and removes quarantined stores based on their files. */
class QuarantinedStoreTest {
    @TempDir
    Path data;

    private Path createStore(String incarnation) throws IOException {
        Path store = Files.createDirectories(data.resolve("quarantined").resolve(incarnation));
        Files.createDirectories(store.resolve("db"));
        Files.write(store.resolve("db/000007.sst"), new byte[1_000]);
        return store;
    }

    private void quarantined(String incarnation, String reason) throws IOException {
        new DataFiles(createStore(incarnation)).write("why", List.of("eu/eu-1/" + incarnation, reason));
    }

    private void report(String incarnation) {
        new DataFiles(data.resolve("quarantined").resolve(incarnation))
                .write("totals", List.of("eu/eu-1/0c", "40", "8", "3", "2", "1", "0", "7"));
    }

    @Test
    void listIsEmptyWithoutARebootstrap() {
        assertThat(QuarantinedStore.all(data)).isEmpty();
        assertThatThrownBy(() -> QuarantinedStore.all(data.resolve("none")))
                .isInstanceOf(DiskException.class)
                .hasMessageContaining("is not a directory: specify a node's data directory");
    }

    @Test
    void reportsReplicaReasonAndRecoveryOutcome() throws IOException {
        quarantined("0b", "restored from a backup of 2026-11-29T10:00:00Z");
        quarantined("0a", "this replica, eu/eu-1/0a, is retired");
        report("0a");
        new DataFiles(data).markUnrecovered("0b");
        List<QuarantinedStore> all = QuarantinedStore.all(data);

        assertThat(all).extracting(QuarantinedStore::incarnation).containsExactly("0a", "0b");
        assertThat(all.get(0).replica()).contains(ReplicaId.parse("eu/eu-1/0a"));
        assertThat(all.get(0).reason()).isEqualTo("this replica, eu/eu-1/0a, is retired");
        assertThat(all.get(0).bytes()).isBetween(1_000L, 2_000L);
        assertThat(all.get(0).recovery()).isEqualTo(RecoveryState.DONE);
        assertThat(all.get(0).report())
                .contains(new QuarantinedStore.RecoveryReport(
                        data.resolve("quarantined/0a/report.jsonl"), "eu/eu-1/0c", 40, 8, 3, 2, 1, 0, 7));
        assertThat(all.get(1).recovery()).isEqualTo(RecoveryState.NOT_YET);
        assertThat(all.get(1).report()).isEmpty();
    }

    /** The store is listed in {@code unsent} slightly after it is moved. */
    @Test
    void storeBeingQuarantinedIsPendingRecovery() throws IOException {
        quarantined("0a", "restored");
        Rebootstrap.begin(
                new DataFiles(data),
                ReplicaId.parse("eu/eu-1/0a"),
                new Successor("restored", MemberTable.EMPTY, Successor.Mode.JOIN));

        assertThat(QuarantinedStore.all(data).get(0).recovery()).isEqualTo(RecoveryState.NOT_YET);
        assertThatThrownBy(() -> QuarantinedStore.remove(data, "0a")).isInstanceOf(DiskException.class);
        assertThat(data.resolve("quarantined/0a/db/000007.sst")).exists();
    }

    @Test
    void manuallyMovedStoreIsListedWithUnknownState() throws IOException {
        Path store = createStore("0a");
        Files.writeString(store.resolve("report.jsonl"), "{\"recovered\":");
        QuarantinedStore one = QuarantinedStore.all(data).get(0);

        assertThat(one.replica()).isEmpty();
        assertThat(one.reason()).isEmpty();
        assertThat(one.recovery()).isEqualTo(RecoveryState.UNKNOWN);
    }

    @Test
    void storeWithoutAReportAwaitsRecoveryEvenIfItsMarkerIsGone() throws IOException {
        quarantined("0a", "retired");
        assertThat(new DataFiles(data).unrecovered()).containsExactly("0a");
        assertThatThrownBy(() -> QuarantinedStore.remove(data, "0a")).isInstanceOf(DiskException.class);
    }

    @Test
    void onlyRecoveredStoresCanBeRemoved() throws IOException {
        quarantined("0a", "retired");
        report("0a");
        quarantined("0b", "restored");
        new DataFiles(data).markUnrecovered("0b");
        QuarantinedStore.remove(data, "0a");

        assertThat(QuarantinedStore.all(data))
                .extracting(QuarantinedStore::incarnation)
                .containsExactly("0b");
        assertThatThrownBy(() -> QuarantinedStore.remove(data, "0b"))
                .isInstanceOf(DiskException.class)
                .hasMessageContaining("'0b' has writes that have not been recovered");
        assertThatThrownBy(() -> QuarantinedStore.remove(data, "0a"))
                .isInstanceOf(DiskException.class)
                .hasMessageContaining("'0a' is not quarantined in '" + data + "': found 0b");
        assertThatThrownBy(() -> QuarantinedStore.remove(data, "../db")).isInstanceOf(DiskException.class);
        assertThat(data.resolve("quarantined/0b/db/000007.sst")).exists();
    }
}
