package dev.likewise.node.runtime.disk;

import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.disk.StoreBackups.BackupManifest;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreIdentity;
import dev.likewise.node.runtime.store.StoreRejectedException;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Restores a backup or a quarantined store into a data directory. The data becomes a new cluster with an identity of
 * its own, so an older copy never speaks for the cluster that it came from (ADR 0047). Blocks on disk I/O and throws
 * {@link DiskException}. Not thread-safe.
 *
 * <p>The file {@code restoring} exists from the first step to the last. It prevents nodes from starting in the
 * directory, and allows the whole restore to be rerun after a crash.
 */
public final class Restore {
    private static final String DB = BackupFiles.DB;
    private static final String LOST_AND_FOUND = "lost+found";
    /** Left by an unfinished restore, or created by the file system. */
    private static final Set<String> RESTORE_LEFTOVERS =
            DataFiles.withCopies("restoring", DataFiles.DOWNLOAD, DB, DataFiles.VISITOR_KEY, LOST_AND_FOUND);

    /**
     * The source of a restore.
     *
     * @param cluster the cluster's name; empty for a quarantined store, which records it only internally
     * @param clusterId the cluster's identity; likewise empty for a quarantined store
     * @param replica the replica that owned the store
     * @param at when the backup was made or the store was quarantined
     * @param bytes the size of the store
     */
    public record Restorable(
            Optional<String> cluster, Optional<ClusterId> clusterId, ReplicaId replica, Instant at, long bytes) {}

    /**
     * A completed restore.
     *
     * @param cluster the cluster's name
     * @param replica the replica whose backup it is; the node continues as another replica
     * @param at when the backup was made, by the clock of its node
     * @param bytes the size of the copy
     * @param clusterId the cluster to which the node now belongs
     */
    public record Restored(String cluster, ReplicaId replica, Instant at, long bytes, ClusterId clusterId) {}

    /** The metadata next to a store. A quarantined store records its cluster only internally. */
    private record Source(ReplicaId replica, Optional<String> cluster, Optional<ClusterId> clusterId, Instant at) {}

    /** The cluster according to the store itself, and the node's first member table. */
    record Adjusted(String cluster, MemberTable members) {}

    private final Path backup;
    private final DataFiles data;
    private final Source source;

    /**
     * Validates both directories without changing anything.
     *
     * @param backup a directory created by {@code likewise backup}, or a quarantined store
     * @param data the data directory, which must be empty or missing
     * @throws DiskException if {@code backup} is not a backup or {@code data} is in use
     */
    public Restore(Path backup, Path data) {
        this.backup = backup;
        this.data = new DataFiles(data);
        this.source = source(backup);
        requireUnused(this.data);
    }

    /**
     * Returns where to download a backup for this data directory, which is usually the only disk with enough space. No
     * node starts there while the download exists.
     *
     * @throws DiskException if the data directory is in use
     */
    public static Path downloadDirectory(Path data) {
        DataFiles files = new DataFiles(data);
        requireUnused(files);
        return files.download();
    }

    /** Returns what {@link #run} would restore. */
    public Restorable preview() {
        try {
            return new Restorable(
                    source.cluster(),
                    source.clusterId(),
                    source.replica(),
                    source.at(),
                    Trees.bytes(backup.resolve(DB)));
        } catch (IOException e) {
            throw DiskException.failed("'" + backup + "' cannot be read (" + Trees.reason(e) + "): check the disk", e);
        }
    }

    /** Whether a directory is a backup or a quarantined store, on which no node may run. */
    static boolean isSource(Path dir) {
        return BackupFiles.isBackup(dir) || new DataFiles(dir).exists(Rebootstrap.WHY);
    }

    static void requireSource(Path dir) {
        if (!isSource(dir)) {
            String reason = !Files.isDirectory(dir)
                    ? "there is no such directory"
                    : Files.isExecutable(dir) ? "it has no file 'backup'" : "no permission";
            throw notABackup(dir, reason);
        }
        new DataFiles(dir).requireKnownFormat();
    }

    private static DiskException notABackup(Path dir, String reason) {
        List<String> below = backupsBelow(dir);
        return DiskException.rejected("'" + dir + "' is not a backup (" + reason + "): specify "
                + (below.isEmpty() ? "a directory created by 'likewise backup'" : "one of " + String.join(" ", below)));
    }

    /** Scheduled backups are two levels below the directory that the operator has chosen. */
    private static List<String> backupsBelow(Path dir) {
        try (Stream<Path> all = Files.walk(dir, 2)) {
            return all.filter(one -> !one.equals(dir) && Files.isRegularFile(one.resolve(BackupManifest.FILE)))
                    .map(Path::toString)
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of();
        }
    }

    private static Source source(Path backup) {
        requireSource(backup);
        try {
            return BackupManifest.read(backup)
                    .map(made -> new Source(
                            made.replica(), Optional.of(made.cluster()), Optional.of(made.clusterId()), made.at()))
                    .or(() -> quarantinedSource(backup))
                    .filter(any -> RocksNodeStore.exists(backup))
                    .orElseThrow(() -> {
                        requireIntact(backup);
                        return damaged(backup, List.of("its file '" + Rebootstrap.WHY + "' is unreadable"));
                    });
        } catch (UncheckedIOException e) {
            throw notABackup(backup, Trees.reason(e.getCause()));
        }
    }

    /** Reads a whole backup, and throws {@link DiskException} if it is damaged. */
    public static void requireIntact(Path backup) {
        List<String> damage = BackupFiles.verify(backup);
        if (!damage.isEmpty()) {
            throw damaged(backup, damage);
        }
    }

    private static DiskException damaged(Path backup, List<String> damage) {
        return DiskException.rejected(
                "'" + backup + "' is damaged (" + String.join("; ", damage)
                        + "): restore another backup. If no other copy of the"
                        + " data is left, copy its 'db' into a new data directory, start the node there, and follow 'likewise status'");
    }

    private static Optional<Source> quarantinedSource(Path dir) {
        return Rebootstrap.reason(dir).map(lines -> {
            Instant at = new DataFiles(dir).writtenAt(Rebootstrap.WHY);
            return new Source(ReplicaId.parse(lines.get(0)), Optional.empty(), Optional.empty(), at);
        });
    }

    private static void requireUnused(DataFiles data) {
        Path dir = data.dir();
        if (!Files.exists(dir)) {
            return;
        }
        try {
            List<String> others =
                    Trees.unknownEntries(dir, data.isRestoring() ? RESTORE_LEFTOVERS : Set.of(LOST_AND_FOUND));
            if (!others.isEmpty()) {
                throw DiskException.rejected(
                        RocksNodeStore.exists(dir)
                                ? "'" + dir + "' holds a node's store: stop that node if it runs and move the directory"
                                        + " away, or specify an empty one"
                                : "'" + dir + "' is not empty, it holds '" + others.get(0)
                                        + "': specify an empty directory");
            }
        } catch (IOException e) {
            throw failed(data, e);
        }
    }

    private static DiskException failed(DataFiles data, IOException e) {
        return DiskException.failed(
                "'" + data.dir() + "' cannot be written (" + Trees.reason(e) + "): check the disk, then restore again",
                e);
    }

    /**
     * Performs the restore. Durable on return; it can be rerun after a crash or failure.
     *
     * @throws DiskException if the backup is damaged, the disk fails, or another restore is running in the directory
     */
    public Restored run() {
        try {
            PrivateFiles.createDirectories(data.dir());
            PrivateFiles.restrict(data.dir());
            try (FileChannel channel = PrivateFiles.open(data.restoring());
                    FileLock lock = lock(channel)) {
                channel.force(true);
                data.sync();
                Restored restored = restore(lock);
                Trees.remove(data.download());
                data.delete(data.restoring().getFileName().toString());
                return restored;
            }
        } catch (IOException e) {
            throw failed(data, e);
        } catch (UncheckedIOException e) {
            throw failed(data, e.getCause());
        }
    }

    private FileLock lock(FileChannel channel) throws IOException {
        FileLock lock = null;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            // This process holds it: reported below.
        }
        if (lock == null) {
            throw DiskException.rejected("'" + data.dir() + "' is in use by another restore: wait for it to finish");
        }
        return lock;
    }

    private Restored restore(FileLock lock) throws IOException {
        clear();
        copy();
        long bytes = Trees.bytes(data.dir().resolve(DB));
        Adjusted adjusted = adjust();
        if (!lock.isValid()) {
            throw new IOException("the lock on " + data.restoring() + " was lost");
        }
        return new Restored(
                adjusted.cluster(),
                source.replica(),
                source.at(),
                bytes,
                adjusted.members().cluster());
    }

    /** Step 1: removes what an earlier attempt left. */
    void clear() throws IOException {
        Trees.remove(data.dir().resolve(DB));
        data.delete(DataFiles.VISITOR_KEY);
    }

    /** Step 2: copies the files, and verifies the copy. */
    void copy() throws IOException {
        try {
            BackupFiles copy = new BackupFiles(data.dir(), () -> {});
            boolean listed = copy.expect(backup).isEmpty();
            copy.copyStore(backup);
            // A quarantined store leaves its node's key in the data directory above it.
            copy.copyVisitorKey(source.cluster().isPresent() ? backup : backup.resolve("../.."));
            if (!listed || !copy.damage().isEmpty()) {
                throw new IOException("the copy differs from the backup, which is intact");
            }
        } catch (IOException | StoreException e) {
            clear();
            // Find out which disk is at fault.
            requireIntact(backup);
            throw e instanceof IOException io ? io : new IOException(e.getMessage(), e);
        }
    }

    /** Step 3: checks that the store matches its metadata, and founds the cluster. */
    Adjusted adjust() {
        try (RocksNodeStore store = RocksNodeStore.open(data.dir(), StoreSettings.DEFAULT)) {
            StoreIdentity identity = store.identity();
            if (!identity.replica().equals(source.replica())
                    || source.clusterId()
                            .filter(store.members().cluster()::conflictsWith)
                            .isPresent()
                    || !identity.cluster().equals(source.cluster().orElse(identity.cluster()))) {
                throw DiskException.rejected(
                        "'" + backup + "' is an inconsistent backup, it holds a store of " + identity.replica()
                                + " but is labeled as a backup of " + source.replica() + ": use another one");
            }
            return new Adjusted(identity.cluster(), found(store));
        } catch (StoreRejectedException e) {
            throw DiskException.rejected("the backup cannot be read: " + e.getMessage());
        } catch (StoreException e) {
            if (e.isDiskFull()) {
                throw failed(data, new IOException("no space left on device", e));
            }
            throw DiskException.failed("the backup cannot be read: " + e.getMessage(), e);
        }
    }

    private MemberTable found(RocksNodeStore store) {
        ReplicaId founder = Rebootstrap.successor(source.replica());
        MemberTable members = store.members().foundedBy(founder);
        store.reassignTo(founder, members);
        return members;
    }
}
