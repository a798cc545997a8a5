package dev.likewise.node.runtime.store;

import static dev.likewise.node.runtime.store.FullDiskTest.run;
import static dev.likewise.node.runtime.store.StoreFiles.A;
import static org.assertj.core.api.Assertions.assertThat;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.crdt.Subject;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.store.CommitBuilder;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.TapOutcome;
import dev.likewise.testkit.Jvm;
import dev.likewise.testkit.Slow;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process that is killed in the middle of its work loses nothing that it had synced, and keeps a prefix of the rest.
 * Its buffers are so small that write-backs, flushes and deletions of the log are always under way.
 */
@Slow
class KilledProcessTest {
    private static final int ENOUGH = 200;
    private static final HybridTimestamp TIME = HybridTimestamp.ofMicros(1_800_000_000_000_000L);
    /** A new day starts every few commits, so that days expire during the test. */
    private static final long IDEMPOTENCY_RECORDS_EVERY_MILLIS = 10_000_000;
    /** The minimum number of idempotency records that are kept. */
    private static final int KEPT = 8;

    @TempDir
    private Path temp;

    /** The child process, which commits forever and prints how many commits are durable. */
    static final class Worker {
        private Worker() {}

        public static void main(String[] args) {
            try (RocksNodeStore store =
                    RocksNodeStore.open(Path.of(args[0]), StoreFiles.TINY).supervisedBy(new Supervisor())) {
                for (long n = store.shard(0).state().applied().seq(A) + 1; ; n++) {
                    commit(store, n);
                    if (n % 3 == 0) {
                        store.sync();
                        System.out.println(n);
                    }
                }
            }
        }

        private static void commit(RocksNodeStore store, long n) {
            CommitBuilder first = CommitBuilder.of(store, 0)
                    .put(RegisterKey.like("post", "user-" + n), CommitBuilder.liked(A, n))
                    .counterEntry(Subject.post("post"), A, new CounterEntry(n, 0))
                    .delta(A, 100);
            CommitBuilder second = CommitBuilder.of(store, 1).delta(A, 2_000);
            IdempotencyRecord idempotencyRecord = new IdempotencyRecord(
                    "user-" + n,
                    IdempotencyKey.of("key"),
                    n,
                    new TapOutcome(TapOutcome.Effect.CHANGED, true, new Stamp(TIME, A), n));
            store.commit(
                    List.of(first.build(), second.build()),
                    List.of(idempotencyRecord),
                    n * IDEMPOTENCY_RECORDS_EVERY_MILLIS);
        }
    }

    @Test
    void syncedCommitsSurviveAKill() throws IOException, InterruptedException {
        Path dir = temp.resolve("data");
        StoreFiles.create(dir).close();
        long before = 0;
        for (int round = 0; round < 3; round++) {
            long firstRecord = before + 1;
            long synced = killAfter(dir, before + ENOUGH, List.of());
            assertThat(synced).isGreaterThanOrEqualTo(before + ENOUGH);
            assertThat(DiskImage.segments(dir))
                    .as("checkpoints have deleted the beginning of the log")
                    .noneMatch(segment -> segment.toString().endsWith("0" + firstRecord + WriteAheadLog.SUFFIX));
            try (RocksNodeStore store = StoreFiles.open(dir)) {
                long held = store.shard(0).state().applied().seq(A);
                assertThat(held).isGreaterThanOrEqualTo(synced);
                assertComplete(store, held);
                before = held;
            }
        }
    }

    /** Shutting a file system down discards everything that was not synced. */
    @Test
    @Tag("privileged")
    void powerFailureLosesNoSyncedCommitAndIsNeverTakenForDamage() throws IOException, InterruptedException {
        String image = temp.resolve("image").toString();
        Path disk = Files.createDirectory(temp.resolve("disk"));
        Path dir = disk.resolve("data");
        run("mkfs.ext4", "-q", image, "128M");
        run("mount", "-o", "loop", image, disk.toString());
        try {
            StoreFiles.create(dir).close();
            long held = 0;
            for (int round = 0; round < 40; round++) {
                long synced = killAfter(
                        dir, held + 5L * round + 1, List.of("xfs_io", "-x", "-c", "shutdown", disk.toString()));
                run("umount", disk.toString());
                run("mount", "-o", "loop", image, disk.toString());

                assertThat(RocksNodeStore.verify(dir)).isEmpty();
                try (RocksNodeStore store = StoreFiles.open(dir)) {
                    held = store.shard(0).state().applied().seq(A);
                    assertThat(held).isGreaterThanOrEqualTo(synced);
                    assertComplete(store, held);
                }
            }
        } finally {
            run("umount", disk.toString());
        }
    }

    private static void assertComplete(RocksNodeStore store, long held) {
        assertThat(store.shard(1).state().applied().seq(A)).isEqualTo(held);
        assertThat(store.shard(0).counterEntries(Subject.post("post")).count()).isEqualTo(held);
        assertThat(store.shard(0).deltas(A, 0, Integer.MAX_VALUE)).hasSize((int) held);
        assertThat(store.shard(1).deltas(A, 0, Integer.MAX_VALUE)).hasSize((int) held);
        int[] registers = {0};
        store.shard(0).forEachRegister((key, stored) -> registers[0]++);
        assertThat(registers[0]).isEqualTo((int) held);
        assertThat(store.elementRows(Optional.empty(), Integer.MAX_VALUE)).hasSize((int) held);
        for (long n = Math.max(1, held - KEPT); n <= held + 1; n++) {
            assertThat(store.idempotencyRecord("user-" + n, IdempotencyKey.of("key"))
                            .isPresent())
                    .as("the idempotency record of commit %s of %s", n, held)
                    .isEqualTo(n <= held);
        }
    }

    /** Runs the process until it reports this many durable commits, runs any command, kills the process,
     *  and returns its last report. */
    private long killAfter(Path dir, long commits, List<String> beforeKill) throws IOException, InterruptedException {
        Path errors = Files.createTempFile(temp, "errors", ".txt");
        // A killed process leaves its unpacked library behind.
        List<String> command = Jvm.command(Worker.class.getName(), "-Xmx128m", "-Djava.io.tmpdir=" + temp);
        command.add(dir.toString());
        Process process =
                new ProcessBuilder(command).redirectError(errors.toFile()).start();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            long last = 0;
            while (last < commits) {
                String line = Optional.ofNullable(output.readLine())
                        .orElseThrow(() -> new AssertionError("the process exited: " + read(errors)));
                last = Long.parseLong(line);
            }
            if (!beforeKill.isEmpty()) {
                run(beforeKill.toArray(String[]::new));
            }
            // Not process.destroyForcibly(), which would also close the stream.
            process.toHandle().destroyForcibly();
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                last = Long.parseLong(line);
            }
            return last;
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
