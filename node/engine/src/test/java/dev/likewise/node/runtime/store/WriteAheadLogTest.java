package dev.likewise.node.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.likewise.crdt.ByteWriter;
import dev.likewise.testkit.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Each test starts with the records 1 to 8, in segments that begin at 1, 4 and 7. The last two are not synced. */
class WriteAheadLogTest {
    private static final int CHANGES_BYTES = 5;
    private static final int RECORD_BYTES = WriteAheadLog.HEADER_BYTES + CHANGES_BYTES;
    private static final int SEGMENT_BYTES = 3 * RECORD_BYTES;

    @TempDir
    private Path temp;

    private Path dir;
    private WriteAheadLog log;

    @BeforeEach
    void appendEightRecords() throws IOException {
        dir = Files.createDirectory(temp.resolve("db"));
        log = new WriteAheadLog(dir, 0, SEGMENT_BYTES);
        log.deleteAll();
        for (long record = 1; record <= 8; record++) {
            assertThat(log.append(changes(record))).isEqualTo(record);
        }
    }

    @AfterEach
    void close() throws IOException {
        log.close();
    }

    @Test
    void replayBeginsAfterTheCheckpoint() throws IOException {
        for (long checkpoint = 0; checkpoint <= 10; checkpoint++) {
            assertThat(replay(checkpoint)).isEqualTo(records(checkpoint + 1, 8));
        }
    }

    @Test
    void segmentIsNotListedOnceItsFileIsDeleted() throws Exception {
        long last = 150;
        for (long record = 9; record <= last; record++) {
            log.append(changes(record));
        }
        FutureTask<Void> deletion = new FutureTask<>(() -> {
            log.deleteUpTo(last);
            return null;
        });
        Set<String> names = log.files().keySet();
        new Thread(deletion).start();

        for (String name : names) {
            while (Files.exists(dir.resolve(name)) && !deletion.isDone()) {
                Thread.onSpinWait();
            }
            assertThat(log.files().containsKey(name)).as(name).isEqualTo(Files.exists(dir.resolve(name)));
        }
        deletion.get();
    }

    @Test
    void tailThatIsTornAtAnyByteLeavesTheCompleteRecords() throws IOException {
        byte[] intact = Files.readAllBytes(segment(7));
        for (int length = 0; length <= 2 * RECORD_BYTES; length++) {
            List<Long> complete = records(1, 6 + length / RECORD_BYTES);
            byte[] truncated = Arrays.copyOf(intact, length);

            Files.write(segment(7), truncated);
            assertThat(replay(0)).as("truncated to %s bytes", length).isEqualTo(complete);
            Files.write(segment(7), Arrays.copyOf(truncated, 4 * RECORD_BYTES));
            assertThat(replay(0)).as("zeros after %s bytes", length).isEqualTo(complete);
        }
    }

    @Test
    void anyFlippedBitInAClosedSegmentIsDamage() throws IOException {
        loseMark();
        byte[] intact = Arrays.copyOf(Files.readAllBytes(segment(4)), 2 * SEGMENT_BYTES);
        for (int bit = 0; bit < SEGMENT_BYTES * Byte.SIZE; bit++) {
            byte[] damaged = intact.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            Files.write(segment(4), damaged);

            assertDamaged(0, 4 + bit / Byte.SIZE / RECORD_BYTES);
        }
    }

    @Test
    void damagedChangesBeforeTheCheckpointDoNotEndTheReplay() throws IOException {
        byte[] damaged = Files.readAllBytes(segment(1));
        damaged[WriteAheadLog.HEADER_BYTES] ^= 1;
        Files.write(segment(1), damaged);

        assertThat(replay(1)).isEqualTo(records(2, 8));
    }

    @Test
    void missingSegmentIsDamageUnlessTheCheckpointCoversIt() throws IOException {
        Files.delete(segment(4));
        assertDamaged(0, 4);
        assertDamaged(5, 6);
        assertThat(replay(6)).isEqualTo(records(7, 8));

        Files.delete(segment(1));
        assertDamaged(0, 1);
    }

    /** A file system may expose the blocks of a deleted segment after a crash. */
    @Test
    void staleRecordsUnderOtherNumbersAreNotReplayed() throws IOException {
        Files.copy(segment(1), segment(7), StandardCopyOption.REPLACE_EXISTING);

        assertThat(replay(0)).isEqualTo(records(1, 6));
    }

    @Test
    void discardedRecordsDoNotReturnAfterTheNextCrash() throws IOException {
        StoreFiles.flip(segment(7), 0);
        reopenAt(6);

        assertThat(log.append(changes(7))).isEqualTo(7);

        assertThat(replay(6)).containsExactly(7L);
    }

    @Test
    void lossOfTheLastSyncedRecordIsDamage() throws IOException {
        log.sync();
        byte[] intact = Files.readAllBytes(segment(7));

        for (int length = 0; length < 2 * RECORD_BYTES; length++) {
            Files.write(segment(7), Arrays.copyOf(intact, length));
            assertDamaged(0, 7 + length / RECORD_BYTES);
        }
        Files.delete(segment(7));
        assertDamaged(0, 7);
    }

    @Test
    void laterRecordProvesASyncThatTheMarkHasLost() throws IOException {
        log.sync();
        log.append(changes(9));
        loseMark();

        StoreFiles.flip(segment(7), RECORD_BYTES + 20);

        assertDamaged(0, 8);
    }

    /** A disk persists unsynced blocks in any order, and may destroy the one that it is writing. */
    @Test
    void noSubsetOfTheUnsyncedWritesIsDamage() throws IOException {
        log.append(changes(9));
        byte[] intact = Arrays.copyOf(Files.readAllBytes(segment(7)), SEGMENT_BYTES);
        int block = RECORD_BYTES / 3;
        StoreFiles.flip(dir.resolve(SyncMark.FILE), 0);

        for (int lost = 1; lost < 1 << 9; lost++) {
            byte[] torn = intact.clone();
            for (int at = 0; at < torn.length; at++) {
                if ((lost & (1 << (at / block))) != 0) {
                    torn[at] = 0;
                }
            }
            Files.write(segment(7), torn);

            assertThat(replay(6)).isEqualTo(records(7, 6 + Integer.numberOfTrailingZeros(lost) / 3));
        }
    }

    @Test
    void numberingContinuesAfterACheckpointThatIsAheadOfTheLog() throws IOException {
        reopenAt(20);

        assertThat(log.append(changes(21))).isEqualTo(21);
        assertThat(replay(20)).containsExactly(21L);
    }

    @Test
    void deletionKeepsExactlyTheSegmentsThatAreOpenOrNeeded() throws IOException {
        for (long checkpoint = 0; checkpoint <= 8; checkpoint++) {
            log.deleteUpTo(checkpoint);

            assertThat(replay(checkpoint)).isEqualTo(records(checkpoint + 1, 8));
            assertThat(DiskImage.segments(temp)).hasSize(3 - (int) checkpoint / 3);
            assertThat(log.files().keySet()).isEqualTo(DiskImage.content(temp).keySet());
        }
    }

    @Test
    void endedSegmentIsDeletedOnceTheCheckpointCoversIt() throws IOException {
        log.endSegment();
        log.deleteUpTo(7);
        assertThat(DiskImage.segments(temp)).containsExactly(segment(7));
        assertThat(log.bytes()).isEqualTo(Files.size(segment(7)));

        log.deleteUpTo(8);
        assertThat(DiskImage.segments(temp)).isEmpty();
        assertThat(log.bytes()).isZero();
        assertThat(log.append(changes(9))).isEqualTo(9);
        assertThat(replay(8)).containsExactly(9L);
    }

    @Test
    void recordMayBeLargerThanASegment() throws IOException {
        byte[] large = new byte[1 << 20];
        Arrays.fill(large, (byte) 1);
        log.append(new ByteWriter(0).raw(large));
        log.append(changes(10));

        List<byte[]> replayed = new ArrayList<>();
        try (WriteAheadLog reader = new WriteAheadLog(dir, 0, SEGMENT_BYTES)) {
            reader.replay(8, (record, changes) -> replayed.add(changes));
        }
        assertThat(replayed).containsExactly(large, changes(10).toBytes());
    }

    @Test
    void interruptDoesNotCloseTheLog() throws IOException {
        Thread.currentThread().interrupt();
        try {
            log.append(changes(9));
            log.append(changes(10));
            log.sync();
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(replay(0)).isEqualTo(records(1, 10));
    }

    @Test
    void closedLogCreatesNoSegment() throws IOException {
        log.close();

        assertThatThrownBy(() -> log.append(changes(9))).isInstanceOf(IllegalStateException.class);
        assertThat(segment(9)).doesNotExist();
    }

    /** The kernel reports a failed write only once, so a second attempt would report lost records as durable. */
    @Test
    void noSyncSucceedsAfterASegmentCouldNotBeSynced() throws IOException {
        Path moved = Files.move(dir, temp.resolve("moved"));
        assertThatThrownBy(log::endSegment).isInstanceOf(IOException.class);
        Files.move(moved, dir);

        assertThatThrownBy(log::sync).isInstanceOf(IOException.class);
    }

    /** The next segment would have the same name, and a deletion that is still under way could remove it. */
    @Test
    @Slow
    @EnabledOnOs(OS.LINUX)
    void segmentThatAFullDiskHasLeftEmptyIsNeitherEndedNorDeleted() throws IOException {
        log.endSegment();
        Files.createSymbolicLink(segment(9), Path.of("/dev/full"));
        assertThatThrownBy(() -> log.append(changes(9))).isInstanceOf(DiskFullException.class);

        log.endSegment();
        log.deleteUpTo(8);

        assertThat(DiskImage.segments(temp)).containsExactly(segment(9));
    }

    /** As a power failure may. */
    private void loseMark() throws IOException {
        new SyncMark(dir, 0).close();
    }

    private void assertDamaged(long checkpoint, long record) {
        assertThatThrownBy(() -> replay(checkpoint))
                .isInstanceOf(StoreDamagedException.class)
                .hasMessageStartingWith("record " + record + " of the write-ahead log");
    }

    private static ByteWriter changes(long record) {
        byte[] changes = new byte[CHANGES_BYTES];
        Arrays.fill(changes, (byte) record);
        return new ByteWriter(0).raw(changes);
    }

    private static List<Long> records(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private Path segment(long firstRecord) {
        return dir.resolve(String.format(Locale.ROOT, "%015d%s", firstRecord, WriteAheadLog.SUFFIX));
    }

    private void reopenAt(long checkpoint) throws IOException {
        log.close();
        log = new WriteAheadLog(dir, 0, SEGMENT_BYTES);
        log.replay(checkpoint, (record, changes) -> {});
        log.deleteAll();
    }

    /** Returns the numbers of the records that a restart would find, and checks their content. */
    private List<Long> replay(long checkpoint) throws IOException {
        List<Long> records = new ArrayList<>();
        try (WriteAheadLog reader = new WriteAheadLog(dir, 0, SEGMENT_BYTES)) {
            reader.replay(checkpoint, (record, changes) -> {
                assertThat(changes).isEqualTo(changes(record).toBytes());
                records.add(record);
            });
        }
        return records;
    }
}
