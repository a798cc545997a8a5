package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.TableProperties;

/** Table files are compressed, so a search of their bytes proves little. This test counts their entries. */
class RewrittenFilesTest {
    @TempDir
    Path dir;

    @Test
    void noFileKeepsADeletedRowOrItsDeletionEvenIfASnapshotSawTheRow() throws Exception {
        try (Database database = StoreFiles.database(dir, StoreFiles.SMALL)) {
            write(database, "stays", true);
            write(database, "goes", true);
            database.rewriteFiles();
            Database.Snapshot snapshot = database.snapshot();
            write(database, "goes", false);
            assertThat(entries()).isEqualTo(2);

            FutureTask<Void> rewritten = new FutureTask<>(() -> {
                database.rewriteFiles();
                return null;
            });
            Thread thread = new Thread(rewritten);
            thread.start();
            await().until(() -> rewritten.isDone() || thread.getState() == Thread.State.WAITING);
            snapshot.close();
            rewritten.get();

            assertThat(entries()).isOne();
            assertThat(dir.resolve("db")).isDirectoryNotContaining("glob:**" + WriteAheadLog.SUFFIX);
        }
    }

    /** RocksDB compacts a level of more than 200 MiB in parts, and can log the keys at which they end. */
    @Test
    @Slow
    void infoLogContainsNoKeyAfterALargeScrub() throws Exception {
        String user = "erased-user";
        SplittableRandom random = new SplittableRandom(1);
        byte[] value = new byte[100 << 10];
        try (Database database = StoreFiles.database(dir, StoreFiles.SMALL)) {
            for (int row = 0; row < 3_000; row++) {
                random.nextBytes(value);
                Batch batch = new Batch();
                batch.key().id(user).u32(row);
                batch.put(Family.IDEMPOTENCY_RECORDS, value);
                database.write(batch);
            }
            database.rewriteFiles();
        }

        String hex = HexFormat.of().withUpperCase().formatHex(user.getBytes(StandardCharsets.US_ASCII));
        assertThat(Files.readAllLines(dir.resolve("db/LOG"), StandardCharsets.ISO_8859_1))
                .filteredOn(line -> line.contains(user) || line.contains(hex))
                .isEmpty();
    }

    private static void write(Database database, String key, boolean there) throws IOException {
        Batch batch = new Batch();
        batch.key().id(key);
        if (there) {
            batch.put(Family.REGISTERS, new byte[0]);
        } else {
            batch.delete(Family.REGISTERS);
        }
        database.write(batch);
    }

    /** Rows and deletions in all table files of the registers. */
    private long entries() throws IOException, RocksDBException {
        long entries = 0;
        try (Stream<Path> files = Files.list(dir.resolve("db"));
                Options options = new Options()) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".sst")).toList()) {
                try (SstFileReader reader = new SstFileReader(options)) {
                    reader.open(file.toString());
                    TableProperties table = reader.getTableProperties();
                    if (Arrays.equals(table.getColumnFamilyName(), Family.REGISTERS.diskName())) {
                        entries += table.getNumEntries();
                    }
                }
            }
        }
        return entries;
    }
}
