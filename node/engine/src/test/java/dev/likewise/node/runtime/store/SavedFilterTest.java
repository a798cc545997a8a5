package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import dev.likewise.node.work.UnreadableRows;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavedFilterTest {
    /** With their values, they are too many to be scanned while the store opens. */
    private static final int ROWS = 2_000;

    private static final int VALUE_BYTES = 1_000;
    private static final int FILTER_BYTES = 64 << 10;

    private static final List<RegisterKey> OLD = likes("old");
    private static final List<RegisterKey> NEW = likes("new");
    private static final List<RegisterKey> ABSENT = likes("absent");

    @TempDir
    private Path dir;

    private Database database;
    private SavedFilter filter;

    private static List<RegisterKey> likes(String user) {
        return IntStream.range(0, ROWS)
                .mapToObj(i -> RegisterKey.like("p" + i, user))
                .toList();
    }

    @BeforeEach
    void saveOldLikes() throws IOException {
        open(dir, FILTER_BYTES);
        write(OLD);
        filter.saveIfOutdated();
    }

    @AfterEach
    void close() {
        database.close();
    }

    private void open(Path at, long filterBytes) throws IOException {
        if (database != null) {
            database.close();
        }
        StoreSettings settings = new StoreSettings(4 << 20, 1 << 20, filterBytes, filterBytes, 16 << 20, 16 << 20);
        database = StoreFiles.database(at, settings);
        filter = new SavedFilter(database, settings, new RowDamage());
    }

    private void write(List<RegisterKey> keys) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        Batch batch = new Batch();
        for (RegisterKey key : keys) {
            byte[] value = new byte[VALUE_BYTES];
            random.nextBytes(value);
            filter.current().add(key);
            Keys.register(batch.key(), 0, key);
            batch.put(Family.REGISTERS, value);
        }
        database.write(batch);
        database.flush();
    }

    private Path file() {
        return database.dir().resolve(SavedFilter.FILE);
    }

    private void assertKnowsExactly(List<RegisterKey> stored) {
        assertThat(stored).allMatch(filter.current()::mayHold);
        assertThat(ABSENT).filteredOn(filter.current()::mayHold).hasSizeLessThan(ROWS / 20);
    }

    private void assertIsRebuiltInTheBackground(List<RegisterKey> stored) {
        assertThat(ABSENT).allMatch(filter.current()::mayHold);
        filter.complete();
        assertKnowsExactly(stored);
    }

    @Test
    void startReadsNoTableThatTheFileCovers() throws IOException {
        // A scan of this table would fail.
        StoreFiles.flip(database.tables().files(Family.REGISTERS).get(0).path(), 10);

        open(dir, FILTER_BYTES);

        assertKnowsExactly(OLD);
    }

    @Test
    void startAddsTheKeysThatWereWrittenAfterTheFile() throws IOException {
        write(NEW);

        open(dir, FILTER_BYTES);

        assertIsRebuiltInTheBackground(NEW);
        assertKnowsExactly(OLD);
    }

    @Test
    void startAddsKeysThatACompactionHasMixedWithCoveredOnes() throws Exception {
        write(NEW);
        database.rewriteFiles();

        open(dir, FILTER_BYTES);

        assertIsRebuiltInTheBackground(NEW);
    }

    @Test
    void scanSkipsATableThatACompactionHasRemoved() throws Exception {
        TableFile removed = database.tables().files(Family.REGISTERS).get(0);
        write(NEW);
        database.rewriteFiles();

        assertThat(database.tables().scanKeys(Family.REGISTERS, removed, key -> {}))
                .isFalse();
        assertThat(database.tables().suspect()).isFalse();
    }

    @Test
    void fileOfAnotherStoreHidesNothing(@TempDir Path other) throws IOException {
        Path foreign = file();
        open(other, FILTER_BYTES);
        write(NEW);
        Files.copy(foreign, file(), StandardCopyOption.REPLACE_EXISTING);

        open(other, FILTER_BYTES);

        assertIsRebuiltInTheBackground(NEW);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4, 7, 9, 12, 25, 33, 40, 41, 43, 5_000})
    void damagedFileIsReplaced(int offset) throws IOException {
        StoreFiles.flip(file(), offset);

        open(dir, FILTER_BYTES);

        assertIsRebuiltInTheBackground(OLD);
        filter.saveIfOutdated();
        open(dir, FILTER_BYTES);
        assertKnowsExactly(OLD);
    }

    @Test
    void truncatedFileIsIgnored() throws IOException {
        try (FileChannel file = FileChannel.open(file(), StandardOpenOption.WRITE)) {
            file.truncate(file.size() - 1);
        }

        open(dir, FILTER_BYTES);

        assertIsRebuiltInTheBackground(OLD);
    }

    @Test
    void filterFollowsAChangedMemoryBudget() throws IOException {
        open(dir, 64);
        filter.complete();
        assertThat(filter.current().bytes()).isEqualTo(64);
        filter.saveIfOutdated();

        open(dir, FILTER_BYTES);

        assertIsRebuiltInTheBackground(OLD);
    }

    @Test
    void incompleteFilterIsNeverSaved() throws IOException {
        Files.delete(file());
        open(dir, FILTER_BYTES);

        filter.saveIfOutdated();

        assertThat(file()).doesNotExist();
    }

    @Test
    void rebuildForgetsDeletedKeysAndKeepsUnflushedOnes() throws Exception {
        Batch batch = new Batch();
        for (RegisterKey key : OLD) {
            Keys.register(batch.key(), 0, key);
            batch.delete(Family.REGISTERS);
        }
        database.write(batch);
        database.rewriteFiles();
        Batch late = new Batch();
        Keys.register(late.key(), 0, NEW.get(0));
        late.put(Family.REGISTERS, new byte[1]);
        database.write(late);

        filter.rebuild();

        assertThat(file()).doesNotExist();
        assertThat(OLD).noneMatch(filter.current()::mayHold);
        assertKnowsExactly(NEW.subList(0, 1));
    }

    @Test
    void undecodableKeyDoesNotDisableTheFilter() throws IOException {
        writeUndecodableKeys(1);

        open(dir, FILTER_BYTES);

        assertKnowsExactly(OLD);
    }

    @Test
    void filterStaysDisabledAfterAFailedScan() throws IOException {
        writeUndecodableKeys(2 * UnreadableRows.ROWS_MAX);

        open(dir, FILTER_BYTES);
        filter.complete();

        assertThat(ABSENT).allMatch(filter.current()::mayHold);
    }

    private void writeUndecodableKeys(int count) throws IOException {
        Batch batch = new Batch();
        int noRelation = 0;
        for (int i = 0; i < count; i++) {
            Keys.shard(batch.key(), 1).u8(noRelation).id("post").u8(0).id("user" + i);
            batch.put(Family.REGISTERS, new byte[0]);
        }
        database.write(batch);
    }

    /** If this fails, a saved filter would hide registers from the new code. Raise the version of the file. */
    @Test
    void bitsOfAKeyNeverChange() throws IOException {
        RegisterFilter small = new RegisterFilter(64, 64);
        small.add(RegisterKey.like("pöst", "ann"));
        small.add(RegisterKey.hideCount("post"));
        small.add(new RegisterKey(new Subject(Relation.named("save", Relation.IdType.POST), "post"), "ann"));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        small.writeTo(new DataOutputStream(bytes), () -> {});
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.toByteArray());

        assertThat(checksum.getValue()).isEqualTo(473_237_006L);
    }
}
