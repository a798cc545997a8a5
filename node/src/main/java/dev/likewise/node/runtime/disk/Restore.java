package dev.likewise.node.runtime.disk;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.disk.StoreBackups.BackupManifest;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreIdentity;
import dev.likewise.node.runtime.store.StoreRefusedException;
import dev.likewise.node.security.PrivateFiles;
import dev.likewise.replication.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Restores a backup or a quarantined store into a data directory. The node that starts there re-bootstraps: it becomes
 * a new replica, joins its cluster and recovers the writes that exist only in the backup. Blocks on disk I/O and throws
 * {@link DiskException}. Not thread-safe.
 *
 * <p>The file {@code restoring} exists from the first step to the last. It prevents nodes from starting in the
 * directory, and allows the whole restore to be rerun after a crash.
 */
public final class Restore {
    private static final String DB = "db";
    private static final String UNFINISHED = "db.new";
    private static final String LOST_AND_FOUND = "lost+found";
    /** Left by an unfinished restore, or created by the file system. */
    private static final Set<String> RESTORE_LEFTOVERS = Set.of(
            "restoring",
            DB,
            UNFINISHED,
            "rebootstrapping",
            "rebootstrapping.new",
            DataFiles.VISITOR_KEY,
            DataFiles.VISITOR_KEY + ".new",
            LOST_AND_FOUND);

    /**
     * The source of a restore.
     *
     * @param cluster the cluster's name; empty for a quarantined store, which records it only internally
     * @param replica the replica that owned the store
     * @param at when the backup was made or the store was quarantined
     * @param bytes the size of the store
     */
    public record Restorable(Optional<String> cluster, ReplicaId replica, Instant at, long bytes) {}

    /**
     * A completed restore.
     *
     * @param cluster the cluster's name
     * @param replica the replica whose backup it is; the node continues as another replica
     * @param at when the backup was made, by the clock of its node
     * @param bytes the size of the copy
     * @param retired the members that were retired, if the node is to be the only one
     */
    public record Restored(String cluster, ReplicaId replica, Instant at, long bytes, Set<ReplicaId> retired) {
        public Restored {
            retired = Collections.unmodifiableSet(new TreeSet<>(retired));
        }
    }

    /** The metadata next to a store. A quarantined store records its cluster only internally. */
    private record Source(ReplicaId replica, Optional<String> cluster, Instant at, String reason) {}

    /** The cluster according to the store itself, and the members that were retired in it. */
    record Adjusted(String cluster, Set<ReplicaId> retired) {}

    private final Path backup;
    private final DataFiles data;
    private final boolean onlyMember;
    private final Source source;

    /**
     * Validates both directories without changing anything.
     *
     * @param backup a directory created by {@code likewise backup}, or a quarantined store
     * @param data the data directory, which must be empty or missing
     * @param onlyMember whether the rest of the cluster is lost, in which case all other members are retired and the
     *     node keeps the data
     * @throws DiskException if {@code backup} is not a backup or {@code data} is in use
     */
    public Restore(Path backup, Path data, boolean onlyMember) {
        this.backup = backup;
        this.data = new DataFiles(data);
        this.onlyMember = onlyMember;
        this.source = source(backup);
        requireUnused();
    }

    /** Returns what {@link #run} would restore. */
    public Restorable preview() {
        try {
            return new Restorable(source.cluster(), source.replica(), source.at(), Trees.bytes(backup.resolve(DB)));
        } catch (IOException e) {
            throw DiskException.failed("'" + backup + "' cannot be read (" + Trees.reason(e) + "): check the disk", e);
        }
    }

    private static Source source(Path backup) {
        Optional<BackupManifest> manifest;
        try {
            manifest = BackupManifest.read(backup);
        } catch (IllegalArgumentException e) {
            throw DiskException.refused(
                    "'" + backup + "' is not a backup that this version can read: " + e.getMessage());
        } catch (UncheckedIOException e) {
            throw DiskException.refused("'" + backup + "' is not a backup (" + Trees.reason(e.getCause())
                    + "): specify a directory created by 'likewise backup'");
        }
        Optional<Source> source = manifest.map(made -> new Source(
                        made.replica(),
                        Optional.of(made.cluster()),
                        made.at(),
                        "restored from a backup of " + made.at()))
                .or(() -> quarantinedSource(backup));
        if (source.isEmpty()) {
            String reason = Files.isDirectory(backup) ? "it has no file 'backup'" : "there is no such directory";
            throw DiskException.refused("'" + backup + "' is not a backup (" + reason
                    + "): specify a directory created by 'likewise backup'");
        }
        if (!RocksNodeStore.exists(backup)) {
            throw DiskException.refused(
                    "'" + backup + "' is an incomplete backup, its store is missing: use another one");
        }
        return source.get();
    }

    private static Optional<Source> quarantinedSource(Path dir) {
        return Rebootstrap.reason(dir).map(lines -> {
            Instant at = new DataFiles(dir).writtenAt(Rebootstrap.WHY);
            return new Source(
                    ReplicaId.parse(lines.get(0)), Optional.empty(), at, "restored after being quarantined at " + at);
        });
    }

    private void requireUnused() {
        Path dir = data.dir();
        if (!Files.exists(dir)) {
            return;
        }
        try {
            List<String> others =
                    Trees.unknownEntries(dir, data.isRestoring() ? RESTORE_LEFTOVERS : Set.of(LOST_AND_FOUND));
            if (!others.isEmpty()) {
                throw DiskException.refused(
                        RocksNodeStore.exists(dir)
                                ? "'" + dir + "' holds a node's store: stop that node if it runs and move the directory"
                                        + " away, or specify an empty one"
                                : "'" + dir + "' is not empty, it holds '" + others.get(0)
                                        + "': specify an empty directory");
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private DiskException failed(IOException e) {
        return DiskException.failed(
                "'" + data.dir() + "' cannot be written (" + Trees.reason(e) + "): check the disk, then restore again",
                e);
    }

    /**
     * Performs the restore. Durable on return; it can be rerun after a crash or failure.
     *
     * @throws DiskException if the disk fails, or another restore is running in the directory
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
                data.delete(data.restoring().getFileName().toString());
                return restored;
            }
        } catch (IOException e) {
            throw failed(e);
        } catch (UncheckedIOException e) {
            throw failed(e.getCause());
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
            throw DiskException.refused("'" + data.dir() + "' is in use by another restore: wait for it to finish");
        }
        return lock;
    }

    private Restored restore(FileLock lock) throws IOException {
        clear();
        copy();
        long bytes = Trees.bytes(data.dir().resolve(UNFINISHED));
        Adjusted adjusted = adjust();
        finish();
        if (!lock.isValid()) {
            throw new IOException("the lock on " + data.restoring() + " was lost");
        }
        return new Restored(adjusted.cluster(), source.replica(), source.at(), bytes, adjusted.retired());
    }

    /** Step 1: removes what an earlier attempt left. */
    void clear() throws IOException {
        Trees.remove(data.dir().resolve(DB));
        Trees.remove(data.dir().resolve(UNFINISHED));
        data.removeVisitorKey();
    }

    /** Step 2: copies the files. */
    void copy() throws IOException {
        Path copy = data.dir().resolve(UNFINISHED);
        Trees.copy(backup.resolve(DB), copy, () -> {});
        Trees.sync(copy, () -> {});
        new DataFiles(backup).copyVisitorKeyTo(data);
    }

    /** Step 3: checks that the store matches its metadata, and retires the other members if requested. */
    Adjusted adjust() {
        try (RocksNodeStore store = RocksNodeStore.openUnfinished(data.dir(), StoreSettings.DEFAULT)) {
            StoreIdentity identity = store.identity();
            if (!identity.replica().equals(source.replica())
                    || !identity.cluster().equals(source.cluster().orElse(identity.cluster()))) {
                throw DiskException.refused(
                        "'" + backup + "' is an inconsistent backup, it holds a store of " + identity.replica()
                                + " but is labelled as a backup of " + source.replica() + ": use another one");
            }
            return new Adjusted(identity.cluster(), onlyMember ? retireOthers(store) : Set.of());
        } catch (StoreRefusedException e) {
            throw DiskException.refused("the backup cannot be read: " + e.getMessage());
        } catch (StoreException e) {
            throw DiskException.failed("the backup cannot be read: " + e.getMessage(), e);
        }
    }

    private Set<ReplicaId> retireOthers(RocksNodeStore store) {
        MemberTable members = store.members();
        Set<ReplicaId> others = new TreeSet<>(members.active());
        others.remove(source.replica());
        for (ReplicaId other : others) {
            members = members.with(other, members.get(other).asRetired());
        }
        store.saveMembers(members);
        return others;
    }

    /** Step 4: marks the node for re-bootstrap and moves the store into place. */
    void finish() throws IOException {
        Rebootstrap.begin(data, source.replica(), source.reason());
        Path dir = data.dir();
        Files.move(dir.resolve(UNFINISHED), dir.resolve(DB), StandardCopyOption.ATOMIC_MOVE);
        data.sync();
    }
}
