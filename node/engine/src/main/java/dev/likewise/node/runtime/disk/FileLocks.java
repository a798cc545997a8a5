package dev.likewise.node.runtime.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Detects whether a process, including this one, has a store open. */
final class FileLocks {
    private static final Path LOCKS = Path.of("/proc/locks");
    /** Columns of a line like {@code 1: POSIX ADVISORY WRITE 4711 fe:00:2152125 0 EOF}. */
    private static final int PROCESS = 4;

    private static final int FILE = 5;

    private FileLocks() {}

    /**
     * Returns whether a file exists and is locked.
     *
     * <p>Reads {@code /proc/locks} first. By the rules of POSIX, opening and closing the file would release all locks
     * that this process has on it.
     */
    static boolean isLocked(Path file) throws IOException {
        return Files.exists(file)
                && ((Files.isReadable(LOCKS) && lockOwner(file).isPresent()) || probe(file));
    }

    private static Optional<Long> lockOwner(Path file) throws IOException {
        try (Stream<String> locks = Files.lines(LOCKS)) {
            return lockOwner(
                    locks, (long) Files.getAttribute(file, "unix:dev"), (long) Files.getAttribute(file, "unix:ino"));
        }
    }

    /**
     * Finds a file in the lines of {@code /proc/locks}. Inode numbers repeat across devices. Btrfs lists another device than {@code stat} does, so this process's own locks, which cannot be probed, match by inode alone.
     *
     * @param device as encoded by {@code makedev(3)}
     */
    static Optional<Long> lockOwner(Stream<String> locks, long device, long inode) {
        String file = String.format(
                Locale.ROOT,
                "%02x:%02x:%d",
                (device >> 8) & 0xfff,
                (device & 0xff) | ((device >> 12) & 0xfff00),
                inode);
        String self = Long.toString(ProcessHandle.current().pid());
        return locks.map(line -> line.trim().split(" +"))
                .filter(parts -> parts.length > FILE && parts[1].equals("POSIX"))
                .filter(parts ->
                        parts[PROCESS].equals(self) ? parts[FILE].endsWith(":" + inode) : parts[FILE].equals(file))
                .map(parts -> Long.parseLong(parts[PROCESS]))
                .findFirst();
    }

    /** Briefly tries to acquire the lock. Returns false without write permission. */
    private static boolean probe(Path file) throws IOException {
        if (!Files.isWritable(file)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            return lock == null;
        } catch (OverlappingFileLockException e) {
            return true;
        }
    }
}
