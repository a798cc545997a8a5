package dev.likewise.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.store.Keys.Family;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Table files are compressed, so a search of their bytes proves little. This test counts their entries. */
class RewrittenFilesTest {
    @TempDir
    Path dir;

    @Test
    void noFileKeepsADeletedRowOrItsDeletionEvenIfAPinSawTheRow() throws Exception {
        try (Database database = Database.open(dir, StoreFiles.SMALL, true)) {
            write(database, "stays", true);
            write(database, "goes", true);
            database.rewriteFiles();
            Database.Pin pin = database.pin();
            write(database, "goes", false);
            assertThat(entries()).isEqualTo(2);

            FutureTask<Void> rewritten = new FutureTask<>(() -> {
                database.rewriteFiles();
                return null;
            });
            Thread thread = new Thread(rewritten);
            thread.start();
            await().until(() -> rewritten.isDone() || thread.getState() == Thread.State.WAITING);
            pin.close();
            rewritten.get();

            assertThat(entries()).isOne();
        }
    }

    private static void write(Database database, String key, boolean there) throws RocksDBException {
        BatchWriter batch = new BatchWriter(database::familyNumber, Keys.CAPACITY);
        batch.key().id(key);
        if (there) {
            batch.put(Family.EDGES, new byte[0]);
        } else {
            batch.delete(Family.EDGES);
        }
        database.write(batch.toBytes());
    }

    /** Rows and deletions in all table files. */
    private long entries() throws IOException, RocksDBException {
        long entries = 0;
        try (Stream<Path> files = Files.list(dir);
                Options options = new Options()) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".sst")).toList()) {
                try (SstFileReader reader = new SstFileReader(options)) {
                    reader.open(file.toString());
                    entries += reader.getTableProperties().getNumEntries();
                }
            }
        }
        return entries;
    }
}
