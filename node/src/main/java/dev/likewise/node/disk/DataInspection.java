package dev.likewise.node.disk;

import dev.likewise.node.store.DataDirectory;
import dev.likewise.node.store.RocksNodeStore;
import dev.likewise.node.store.StoreIdentity;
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
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The content of a data directory, read without changes and without a node.
 *
 * @param state what the directory is
 * @param store the identity of its store; empty if there is none or it is unreadable
 * @param unreadable why the store or the directory is unreadable
 * @param holder the process that has the store open; −1 if the store is open but the process is unknown
 * @param marks unfinished work and kept stores
 * @param others names of foreign files, if there is no store
 */
public record DataInspection(
        State state,
        Optional<Store> store,
        Optional<String> unreadable,
        OptionalLong holder,
        List<Mark> marks,
        List<String> others) {

    /** What a directory is. */
    public enum State {
        MISSING,
        /** It exists, but is no directory. */
        NO_DIRECTORY,
        /** A directory without a store. */
        EMPTY,
        STORE
    }

    /** The identity of a store. */
    public record Store(String cluster, String replica, int shards, int spread) {}

    /** Files that a node leaves beside its store; see {@code docs/storage.md}. */
    public enum Mark {
        /** The node has not yet fetched its cluster's data. */
        JOINING,
        /** The next start continues as another replica. */
        STARTING_OVER,
        /** A restore is unfinished: no node starts here. */
        RESTORING,
        /** Taps of an earlier replica are still to be recovered. */
        UNSENT,
        /** Stores of earlier replicas are kept. */
        SET_ASIDE,
        /** A crash interrupted the creation of the store; the next start repeats it. */
        STORE_UNFINISHED,
        /** A backup is under way or was interrupted; the next start removes it. */
        BACKUP_UNFINISHED
    }

    private static final Set<String> OWN_NAMES = Set.of(
            "joining",
            "joining.new",
            "starting-over",
            "starting-over.new",
            "restoring",
            "unsent",
            "unsent.new",
            "set-aside",
            "db.new",
            "backup.new",
            "trial",
            "lost+found");

    public DataInspection {
        marks = List.copyOf(marks);
        others = List.copyOf(others);
    }

    private DataInspection(
            State state, Optional<Store> store, String unreadable, OptionalLong holder, List<Mark> marks) {
        this(state, store, Optional.ofNullable(unreadable), holder, marks, List.of());
    }

    /** Reads a directory; blocks for the disk. */
    public static DataInspection of(Path dir) {
        OptionalLong free = OptionalLong.empty();
        if (!Files.isDirectory(dir)) {
            State state = Files.exists(dir) ? State.NO_DIRECTORY : State.MISSING;
            return new DataInspection(state, Optional.empty(), null, free, List.of());
        }
        try {
            return RocksNodeStore.exists(dir)
                    ? withStore(dir)
                    : new DataInspection(
                            State.EMPTY,
                            Optional.empty(),
                            Optional.empty(),
                            free,
                            marks(dir),
                            Trees.others(dir, OWN_NAMES));
        } catch (IOException e) {
            return new DataInspection(State.EMPTY, Optional.empty(), Trees.reason(e), free, List.of());
        }
    }

    private static DataInspection withStore(Path dir) throws IOException {
        OptionalLong holder = holder(dir.resolve("db").resolve("LOCK"));
        try {
            StoreIdentity identity = DataDirectory.identity(dir);
            Store store = new Store(
                    identity.cluster(),
                    identity.replica().toString(),
                    identity.placement().shards(),
                    identity.placement().spread());
            return new DataInspection(State.STORE, Optional.of(store), null, holder, marks(dir));
        } catch (StoreException e) {
            return new DataInspection(State.STORE, Optional.empty(), e.getMessage(), holder, marks(dir));
        }
    }

    private static List<Mark> marks(Path dir) {
        DataFiles files = new DataFiles(dir);
        List<Mark> marks = new ArrayList<>();
        addIf(marks, files.isJoining(), Mark.JOINING);
        addIf(marks, Files.exists(dir.resolve(StartOver.FILE)), Mark.STARTING_OVER);
        addIf(marks, files.isRestoring(), Mark.RESTORING);
        addIf(marks, Files.exists(dir.resolve(DataFiles.UNSENT)), Mark.UNSENT);
        addIf(marks, Files.exists(files.asides()), Mark.SET_ASIDE);
        addIf(marks, Files.exists(dir.resolve("db.new")), Mark.STORE_UNFINISHED);
        addIf(marks, Files.exists(files.unfinishedBackup()), Mark.BACKUP_UNFINISHED);
        return marks;
    }

    private static void addIf(List<Mark> marks, boolean there, Mark mark) {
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
        Optional<Long> named = Files.isReadable(LOCKS) ? named(file) : Optional.empty();
        if (named.isPresent()) {
            return OptionalLong.of(named.get() > 0 ? named.get() : -1);
        }
        return isLocked(file) ? OptionalLong.of(-1) : OptionalLong.empty();
    }

    private static Optional<Long> named(Path file) throws IOException {
        String inode = ":" + Files.getAttribute(file, "unix:ino");
        try (Stream<String> lines = Files.lines(LOCKS)) {
            return lines.map(line -> line.trim().split(" +"))
                    .filter(parts -> parts.length > FILE && parts[1].equals("POSIX") && parts[FILE].endsWith(inode))
                    .map(parts -> Long.parseLong(parts[PROCESS]))
                    .findFirst();
        }
    }

    /** Tries the lock for a moment. Without write permission the answer is no. */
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
