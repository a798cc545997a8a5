package dev.likewise.simulations.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Imitates a cloud disk behind a page cache that holds nothing. A preloaded library delays each sync, and each read of
 * a RocksDB table or a PostgreSQL relation, in the processes that are started with {@link #wrapper}. Needs Linux and a
 * C compiler. Thread-safe.
 */
public final class SlowDisk {
    public static final String COMPILER = "cc";

    /** The typical latencies of a network block device. */
    public static final Duration READ = Duration.ofNanos(500_000);

    public static final Duration SYNC = Duration.ofMillis(1);

    // The fields of the file that is shared with the library.
    private static final int SYNC_MICROS = 0;
    private static final int READ_MICROS = 1;
    private static final int READS = 2;
    private static final int FIELDS = 3;

    private final Path library;
    private final Path control;
    private final LongBuffer shared;

    /**
     * Compiles the library. Nothing is delayed until {@link #delay} is called.
     *
     * @param directory an existing directory for the library, which the slowed processes must be allowed to read
     */
    public SlowDisk(Path directory) throws IOException {
        Path source = directory.resolve("slow-disk.c");
        library = directory.resolve("slow-disk.so").toAbsolutePath();
        control = directory.resolve("slow-disk.control").toAbsolutePath();
        try (InputStream code = SlowDisk.class.getResourceAsStream("slow-disk.c")) {
            Files.copy(code, source);
        }
        Command.run(COMPILER, "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl");
        try (FileChannel file = FileChannel.open(
                control, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            shared = file.map(FileChannel.MapMode.READ_WRITE, 0, (long) FIELDS * Long.BYTES)
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
        }
        // PostgreSQL runs as another user.
        Files.setPosixFilePermissions(control, PosixFilePermissions.fromString("rw-rw-rw-"));
    }

    /**
     * Returns a command prefix that runs the rest of the command on this disk, with these other preloaded libraries.
     */
    public List<String> wrapper(String... others) {
        return List.of(
                "env", "SLOW_DISK=" + control, ("LD_PRELOAD=" + library + " " + String.join(" ", others)).strip());
    }

    /** Sets the time that is added to each read and each sync. A shorter delay also ends the calls that are waiting. */
    public synchronized void delay(Duration read, Duration sync) {
        shared.put(READ_MICROS, TimeUnit.MICROSECONDS.convert(read));
        shared.put(SYNC_MICROS, TimeUnit.MICROSECONDS.convert(sync));
    }

    /** Returns the number of reads so far, in all processes and whether delayed or not. */
    public synchronized long reads() {
        return shared.get(READS);
    }
}
