package dev.likewise.node.runtime.disk;

import dev.likewise.node.runtime.store.DataDirectory;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreIdentity;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The contents of a data directory, inspected read-only and without a running node.
 *
 * @param state the kind of directory
 * @param store the identity of its store; empty if there is none or it is unreadable
 * @param unreadable why the store or the directory is unreadable
 * @param holder the ID of the process that has the store open; −1 if the store is open but the process is unknown
 * @param marks markers of unfinished work and quarantined stores
 * @param others the names of unrelated files, if there is no store
 */
public record DataInspection(
        DirectoryState state,
        Optional<Store> store,
        Optional<String> unreadable,
        OptionalLong holder,
        List<DirectoryMarker> marks,
        List<String> others) {

    /** The kind of directory. */
    public enum DirectoryState {
        MISSING,
        /** The path exists but is not a directory. */
        NO_DIRECTORY,
        /** A directory without a store. */
        EMPTY,
        STORE
    }

    /** The identity of a store. */
    public record Store(String cluster, String replica, int shards, int spread) {}

    /** Files that a node leaves beside its store; see {@code docs/internals/storage.md}. */
    public enum DirectoryMarker {
        /** The node has not completed its initial sync. */
        JOINING,
        /** The node re-bootstraps as a new replica at its next start. */
        REBOOTSTRAPPING,
        /** A restore is unfinished, so no node can start here. */
        RESTORING,
        /** Writes of a previous incarnation are still to be recovered. */
        UNSENT,
        /** There are quarantined stores of previous incarnations. */
        QUARANTINED,
        /** A crash interrupted the creation of the store; the next start repeats it. */
        STORE_UNFINISHED,
        /** A backup is in progress or was interrupted; the next start removes it. */
        BACKUP_UNFINISHED
    }

    private static final Set<String> OWN_NAMES = DataFiles.withCopies(
            "joining",
            "rebootstrapping",
            "restoring",
            "unsent",
            "quarantined",
            "db.new",
            "backup.new",
            "trial",
            "lost+found");

    public DataInspection {
        marks = List.copyOf(marks);
        others = List.copyOf(others);
    }

    private DataInspection(
            DirectoryState state,
            Optional<Store> store,
            String unreadable,
            OptionalLong holder,
            List<DirectoryMarker> marks) {
        this(state, store, Optional.ofNullable(unreadable), holder, marks, List.of());
    }

    /** Inspects a directory. Blocks on disk I/O. */
    public static DataInspection of(Path dir) {
        OptionalLong free = OptionalLong.empty();
        if (!Files.isDirectory(dir)) {
            DirectoryState state = Files.exists(dir) ? DirectoryState.NO_DIRECTORY : DirectoryState.MISSING;
            return new DataInspection(state, Optional.empty(), null, free, List.of());
        }
        try {
            return RocksNodeStore.exists(dir)
                    ? withStore(dir)
                    : new DataInspection(
                            DirectoryState.EMPTY,
                            Optional.empty(),
                            Optional.empty(),
                            free,
                            marks(dir),
                            Trees.unknownEntries(dir, OWN_NAMES));
        } catch (IOException e) {
            return new DataInspection(DirectoryState.EMPTY, Optional.empty(), Trees.reason(e), free, List.of());
        }
    }

    private static DataInspection withStore(Path dir) throws IOException {
        OptionalLong holder = holder(dir.resolve("db").resolve("LOCK"));
        try {
            List<String> damage =
                    holder.isPresent() ? List.of() : RocksNodeStore.verify(dir, table -> false, bytes -> {});
            if (!damage.isEmpty()) {
                throw new StoreException(
                        "cannot read the store in " + dir + " (" + damage.get(0) + "): check the disk", null);
            }
            StoreIdentity identity = DataDirectory.identity(dir);
            Store store = new Store(
                    identity.cluster(),
                    identity.replica().toString(),
                    identity.placement().shards(),
                    identity.placement().spread());
            return new DataInspection(DirectoryState.STORE, Optional.of(store), null, holder, marks(dir));
        } catch (StoreException e) {
            return new DataInspection(DirectoryState.STORE, Optional.empty(), e.getMessage(), holder, marks(dir));
        }
    }

    private static List<DirectoryMarker> marks(Path dir) {
        DataFiles files = new DataFiles(dir);
        List<DirectoryMarker> marks = new ArrayList<>();
        addIf(marks, files.isJoining(), DirectoryMarker.JOINING);
        addIf(marks, files.exists(Rebootstrap.FILE), DirectoryMarker.REBOOTSTRAPPING);
        addIf(marks, files.isRestoring(), DirectoryMarker.RESTORING);
        addIf(marks, files.exists(DataFiles.UNSENT), DirectoryMarker.UNSENT);
        addIf(marks, Files.exists(files.quarantineRoot()), DirectoryMarker.QUARANTINED);
        addIf(marks, Files.exists(dir.resolve("db.new")), DirectoryMarker.STORE_UNFINISHED);
        addIf(marks, Files.exists(files.unfinishedBackup()), DirectoryMarker.BACKUP_UNFINISHED);
        return marks;
    }

    private static void addIf(List<DirectoryMarker> marks, boolean there, DirectoryMarker mark) {
        if (there) {
            marks.add(mark);
        }
    }

    private static final Path LOCKS = Path.of("/proc/locks");
    /** Columns of a line like {@code 1: POSIX ADVISORY WRITE 4711 fe:00:2152125 0 EOF}. */
    private static final int PROCESS = 4;

    private static final int FILE = 5;

    /**
     * The process that holds the lock on a file; −1 if the process is unknown; empty if the file is unlocked or
     * missing.
     *
     * <p>Reads {@code /proc/locks} first. By the rules of POSIX, opening and closing the file would release all locks
     * that this process has on it.
     */
    static OptionalLong holder(Path file) throws IOException {
        if (!Files.exists(file)) {
            return OptionalLong.empty();
        }
        Optional<Long> lockOwner = Files.isReadable(LOCKS) ? lockOwner(file) : Optional.empty();
        if (lockOwner.isPresent()) {
            return OptionalLong.of(lockOwner.get() > 0 ? lockOwner.get() : -1);
        }
        return isLocked(file) ? OptionalLong.of(-1) : OptionalLong.empty();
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
    private static boolean isLocked(Path file) throws IOException {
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
