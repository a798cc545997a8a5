package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.node.runtime.store.WritePath.StoreHealth;
import dev.likewise.node.runtime.store.WritePath.Wal;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** The behavior after a failed write or sync, with a WAL that fails on demand. */
class WritePathTest {
    private static final Batch BATCH = new Batch();

    private boolean hasSpace = true;
    private final FailingWal wal = new FailingWal();
    private final WritePath writes = new WritePath(Path.of("data", "db"), wal, () -> hasSpace);

    private static final class FailingWal implements Wal {
        private IOException writeFault;
        private IOException syncFault;
        private int writes;
        private int syncs;

        @Override
        public void write(Batch batch) throws IOException {
            writes++;
            if (writeFault != null) {
                throw writeFault;
            }
        }

        @Override
        public void sync() throws IOException {
            syncs++;
            if (syncFault != null) {
                throw syncFault;
            }
        }
    }

    private static IOException fault(Status.SubCode detail) {
        return Tables.failure(new RocksDBException("fault", new Status(Status.Code.IOError, detail, "fault")));
    }

    private void fillDisk() {
        wal.writeFault = fault(Status.SubCode.NoSpace);
        assertThatThrownBy(() -> writes.write(BATCH)).isInstanceOf(StoreException.class);
    }

    @Test
    void fullDiskErrorNamesTheRemedy() {
        wal.writeFault = fault(Status.SubCode.NoSpace);
        assertThatThrownBy(() -> writes.write(BATCH))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("no space left in data")
                .hasMessageContaining("free some")
                .hasCause(wal.writeFault);
        assertThat(writes.health()).isEqualTo(StoreHealth.OUT_OF_SPACE);
    }

    @Test
    void earlierWritesCanBeSyncedOnAFullDisk() {
        fillDisk();
        writes.sync();
        assertThat(wal.syncs).isOne();
        assertThat(writes.health()).isEqualTo(StoreHealth.OUT_OF_SPACE);
    }

    @Test
    void afterAnyOtherFailedWriteTheLogIsNotSynced() {
        wal.writeFault = fault(Status.SubCode.None);
        assertThatThrownBy(() -> writes.write(BATCH)).isInstanceOf(StoreException.class);
        assertThatThrownBy(writes::sync).isInstanceOf(StoreException.class).hasMessageContaining("cannot write");
        assertThat(wal.syncs).isZero();
    }

    @Test
    void writesAreNotAttemptedUntilEnoughSpaceIsFree() {
        fillDisk();
        wal.writeFault = null;
        hasSpace = false;
        assertThatThrownBy(() -> writes.write(BATCH)).hasMessageContaining("no space");
        assertThat(wal.writes).isOne();
    }

    @Test
    void successfulWriteClearsOutOfSpace() {
        fillDisk();
        wal.writeFault = null;
        writes.write(BATCH);
        assertThat(writes.health()).isEqualTo(StoreHealth.WRITABLE);
        writes.sync();
        assertThat(wal.syncs).isEqualTo(1);
    }

    @Test
    void earlierWriteDoesNotClearOutOfSpace() {
        WritePath[] path = new WritePath[1];
        path[0] = new WritePath(
                Path.of("db"),
                new Wal() {
                    private boolean inner;

                    @Override
                    public void write(Batch batch) throws IOException {
                        if (inner) {
                            throw fault(Status.SubCode.NoSpace);
                        }
                        inner = true;
                        assertThatThrownBy(() -> path[0].write(batch)).isInstanceOf(StoreException.class);
                    }

                    @Override
                    public void sync() {
                        throw new AssertionError("unexpected sync");
                    }
                },
                () -> true);
        path[0].write(BATCH);
        assertThat(path[0].health()).isEqualTo(StoreHealth.OUT_OF_SPACE);
    }

    @Test
    void failedSyncBlocksAllWrites() {
        wal.syncFault = fault(Status.SubCode.None);
        assertThatThrownBy(writes::sync)
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("cannot sync")
                .hasMessageContaining("until it works again");
        wal.syncFault = null;
        assertThatThrownBy(writes::sync).isInstanceOf(StoreException.class);
        assertThatThrownBy(() -> writes.write(BATCH)).isInstanceOf(StoreException.class);
        assertThat(wal.syncs).isEqualTo(1);
        assertThat(wal.writes).isZero();
        assertThat(writes.health()).isEqualTo(StoreHealth.NEEDS_REOPEN);
    }

    @Test
    void failedSyncOnAFullDiskIsPermanentToo() {
        wal.syncFault = fault(Status.SubCode.NoSpace);
        assertThatThrownBy(writes::sync).isInstanceOf(StoreException.class);
        assertThat(writes.health()).isEqualTo(StoreHealth.NEEDS_REOPEN);
    }

    @Test
    void anyOtherFailedWriteIsPermanent() {
        for (IOException fault : List.of(
                fault(Status.SubCode.None),
                Tables.failure(
                        new RocksDBException("corrupt", new Status(Status.Code.Corruption, Status.SubCode.None, ""))),
                Tables.failure(new RocksDBException("without status")))) {
            WritePath path = new WritePath(Path.of("db"), wal, () -> true);
            wal.writeFault = fault;
            assertThatThrownBy(() -> path.write(BATCH)).isInstanceOf(StoreException.class);
            assertThat(path.health()).isEqualTo(StoreHealth.NEEDS_REOPEN);
        }
    }

    @Test
    void writesAndSyncsPassThroughWithoutFailures() {
        assertThatCode(() -> {
                    writes.write(BATCH);
                    writes.sync();
                })
                .doesNotThrowAnyException();
        assertThat(writes.health()).isEqualTo(StoreHealth.WRITABLE);
    }
}
