package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.store.Keys.Family;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A crash at each stage of a checkpoint leaves the state after some batch, which is not before the last synced one.
 * Each test starts with an earlier checkpoint and a log of several segments, and recovers from copies of the directory.
 */
class CheckpointCrashTest {
    /** The buffers are so large that nothing is written back or flushed unless a test asks for it. */
    private static final StoreSettings SETTINGS = new StoreSettings(4 << 20, 0, 1 << 10, 1 << 10, 64 << 20, 8 << 20);

    private static final int PADDING_BYTES = 100 << 10;
    private static final int BATCHES_PER_SEGMENT = 6;
    private static final int OLD_CHECKPOINT = 5;
    /** The third segment is half full. */
    private static final int WRITTEN = OLD_CHECKPOINT + 2 * BATCHES_PER_SEGMENT + 3;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Queue<Runnable> writeBacks = new ArrayDeque<>();
    private final RowModel rows = new RowModel();
    /** The rows after each number of batches. */
    private final List<List<String>> states = new ArrayList<>(List.of(rows.all()));

    @TempDir
    private Path temp;

    private Path dir;
    private Database database;
    private int synced;
    private Map<String, Long> durable;
    private int images;

    @BeforeEach
    void writeSeveralSegments() throws IOException {
        dir = temp.resolve("running");
        database = StoreFiles.database(dir, SETTINGS);
        database.writeBackOn(writeBacks::add);
        write(OLD_CHECKPOINT);
        database.flush();
        write(WRITTEN - OLD_CHECKPOINT);
        sync();
        assertThat(DiskImage.segments(dir)).hasSize(3);
    }

    @AfterEach
    void close() {
        database.close(false);
    }

    @Test
    void crashBeforeTheOverlayIsSealed() throws IOException {
        assertRecoversWithLaterWrites();
    }

    @Test
    void crashAfterTheOverlayIsSealed() throws IOException {
        seal();

        assertThat(writeBacks).hasSize(1);
        assertRecoversWithLaterWrites();
    }

    @Test
    void crashAfterTheWriteBackToTheMemtables() throws IOException {
        writeBack();

        assertRecoversWithLaterWrites();
        assertThat(checkpoint(database.tables().get(Family.META, Keys.CHECKPOINT)))
                .isEqualTo(WRITTEN);
        assertThat(flushedCheckpoint()).isEqualTo(OLD_CHECKPOINT);
    }

    @Test
    void crashDuringTheFlush() throws IOException {
        writeBack();
        Path before = image(dir);
        database.tables().flush(true);

        assertRecoversFromPartialFlush(before, image(dir));
    }

    @Test
    void crashAfterTheFlushBeforeTheLogIsDeleted() throws IOException {
        writeBack();
        database.tables().flush(true);

        assertThat(flushedCheckpoint()).isEqualTo(WRITTEN);
        assertThat(DiskImage.segments(dir)).hasSize(3);
        assertRecoversWithLaterWrites();
    }

    /** Deletions are not synced, so any of them may be undone. */
    @Test
    void crashWhileTheLogIsBeingDeleted() throws IOException {
        writeBack();
        database.tables().flush(true);
        write(2);
        sync();

        for (int deleted = 0; deleted < 2; deleted++) {
            Path image = image(dir);
            Files.delete(DiskImage.segments(image).get(deleted));
            assertRecovers(image);
        }
    }

    @Test
    void crashAfterTheLogIsDeletedUpToTheCheckpoint() throws IOException {
        writeBack();
        database.tables().flush(true);
        write(1);
        writeBack();

        assertThat(DiskImage.segments(dir)).hasSize(1);
        assertRecoversWithLaterWrites();
    }

    /** The replay that follows the first crash has nothing to read, but must continue the numbering. */
    @Test
    void crashWithACheckpointBeyondTheSyncedLog() throws IOException {
        write(2);
        writeBack();
        database.tables().flush(true);
        Path image = image(dir);
        keepRecordsUpTo(image, WRITTEN);

        continueOn(image);

        assertThat(RowModel.allOf(database)).isEqualTo(rows.all());
        assertRecoversWithLaterWrites();
    }

    /** RocksDB flushes during a long replay, which moves the checkpoint into the log while all of it still exists. */
    @Test
    void crashInTheMiddleOfTheReplay() throws IOException {
        int segmentEnd = OLD_CHECKPOINT + BATCHES_PER_SEGMENT;
        for (int replayed : new int[] {segmentEnd - 1, segmentEnd, segmentEnd + 1}) {
            Path image = image(dir);
            keepRecordsUpTo(image, replayed);
            assertThat(recover(image)).isEqualTo(replayed);
            copy(DiskImage.segments(dir), image);

            assertRecovers(image);
        }
    }

    @Test
    void crashDuringTheFlushThatEndsTheReplay() throws IOException {
        Path recovered = image(dir);
        assertRecovers(recovered);

        assertRecoversFromPartialFlush(image(dir), recovered);
    }

    @Test
    void crashWhileTheReplayedLogIsBeingDeleted() throws IOException {
        Path image = image(dir);
        assertRecovers(image);
        List<Path> segments = DiskImage.segments(dir);

        for (int kept = 0; kept < segments.size(); kept++) {
            copy(segments.subList(kept, kept + 1), image);
            assertRecovers(image);
        }
    }

    @Test
    void crashImmediatelyAfterTheReplay() throws IOException {
        continueOn(image(dir));

        assertThat(DiskImage.segments(dir)).isEmpty();
        assertRecovers(image(dir));
    }

    @Test
    void recordsBehindAGapDoNotReturnWhenTheirNumbersAreReachedAgain() throws IOException {
        write(2);
        Path image = image(dir);
        Path open = DiskImage.segments(image).get(2);
        StoreFiles.flip(open, durable.get(open.getFileName().toString()));
        continueOn(image);
        assertThat(RowModel.allOf(database)).isEqualTo(states.get(WRITTEN));

        database.write(new Batch().putMeta(Keys.FORMAT, new byte[1]));

        assertThat(recover(image(dir))).isEqualTo(WRITTEN);
    }

    @Test
    void checkpointsKeepTheLogShort() throws IOException {
        for (long bytes = 0; bytes < 2 * SETTINGS.walBytesMax(); bytes += BATCHES_PER_SEGMENT * PADDING_BYTES) {
            write(BATCHES_PER_SEGMENT);
            while (!writeBacks.isEmpty()) {
                writeBacks.remove().run();
            }
            await().pollInterval(Duration.ofMillis(1))
                    .until(() -> database.tables().property(Family.META, "rocksdb.num-immutable-mem-table") == 0);
            assertThat(DiskImage.walBytes(dir).values().stream()
                            .mapToLong(Long::longValue)
                            .sum())
                    .isLessThan(SETTINGS.walBytesMax());
        }
        sync();

        assertRecoversWithLaterWrites();
    }

    private void write(int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            Batch batch = rows.change(random);
            // A row that no other batch changes, so that no batch can be skipped unnoticed.
            batch.key().u32(states.size());
            batch.put(Family.ELEMENTS, new byte[PADDING_BYTES]);
            database.write(batch);
            states.add(rows.all());
        }
    }

    private void sync() throws IOException {
        database.sync();
        synced = states.size() - 1;
        durable = DiskImage.walBytes(dir);
    }

    private void seal() {
        database.snapshot().close();
    }

    private void writeBack() {
        seal();
        writeBacks.remove().run();
    }

    private long flushedCheckpoint() {
        return checkpoint(database.tables().getFlushed(Family.META, Keys.CHECKPOINT));
    }

    private static long checkpoint(byte[] value) {
        return ByteBuffer.wrap(value).getLong();
    }

    private Path image(Path of) {
        Path image = temp.resolve("image-" + images++);
        DiskImage.copy(of, image);
        return image;
    }

    private void continueOn(Path image) throws IOException {
        database.close(false);
        dir = image;
        database = StoreFiles.database(dir, SETTINGS);
    }

    private static void copy(List<Path> files, Path image) throws IOException {
        for (Path file : files) {
            Files.copy(file, image.resolve("db").resolve(file.getFileName()));
        }
    }

    private static void keepRecordsUpTo(Path image, int last) throws IOException {
        int record = OLD_CHECKPOINT;
        for (Path segment : DiskImage.segments(image)) {
            byte[] bytes = Files.readAllBytes(segment);
            int kept = 0;
            for (int end = DiskImage.recordsEnd(bytes); kept < end && record < last; record++) {
                kept += WriteAheadLog.HEADER_BYTES + DiskImage.changesLength(bytes, kept);
            }
            if (kept == 0) {
                Files.delete(segment);
            } else {
                Files.write(segment, Arrays.copyOf(bytes, kept));
            }
        }
        new SyncMark(image.resolve("db"), last).close();
    }

    /** A flush writes its table files, then a new manifest, and only then points {@code CURRENT} to that. */
    private void assertRecoversFromPartialFlush(Path before, Path after) throws IOException {
        List<Path> created = DiskImage.files(after.resolve("db")).stream()
                .filter(file -> file.getFileName().toString().matches(".*\\.sst|MANIFEST.*"))
                .filter(file -> !Files.exists(before.resolve("db").resolve(file.getFileName())))
                .toList();
        assertThat(created).hasSizeGreaterThan(RowModel.FAMILIES.size());

        for (int complete : new int[] {0, 2, created.size() - 1, created.size()}) {
            Path image = image(before);
            copy(created.subList(0, complete), image);
            if (complete < created.size()) {
                byte[] partial = Files.readAllBytes(created.get(complete));
                Files.write(
                        image.resolve("db").resolve(created.get(complete).getFileName()),
                        Arrays.copyOf(partial, partial.length / 2));
            }
            assertRecovers(image);
        }
    }

    /** Continues writing, and then both kills the process and cuts the power. */
    private void assertRecoversWithLaterWrites() throws IOException {
        write(1);
        sync();
        write(2);
        assertThat(recover(image(dir))).isEqualTo(states.size() - 1);

        Path image = temp.resolve("power-failure");
        DiskImage.copy(dir, image, durable, random);
        assertRecovers(image);
    }

    private void assertRecovers(Path image) throws IOException {
        assertThat(recover(image)).as("recovered batches").isGreaterThanOrEqualTo(synced);
    }

    /** Checks that an image has the state after some number of batches, and returns that number. */
    private int recover(Path image) throws IOException {
        try (Database recovered = StoreFiles.database(image, SETTINGS)) {
            List<Integer> batches = new ArrayList<>();
            recovered.scan(
                    Family.ELEMENTS,
                    new byte[0],
                    StoreFiles.BEYOND,
                    true,
                    (key, value) -> batches.add(ByteBuffer.wrap(key).getInt()));
            assertThat(batches)
                    .isEqualTo(IntStream.rangeClosed(1, batches.size()).boxed().toList());
            assertThat(RowModel.allOf(recovered)).isEqualTo(states.get(batches.size()));
            return batches.size();
        }
    }
}
