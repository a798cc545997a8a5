package dev.likewise.node.disk;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.disk.StoreBackups.BackupNote;
import dev.likewise.node.security.PrivateFiles;
import dev.likewise.node.store.RocksNodeStore;
import dev.likewise.node.store.StoreIdentity;
import dev.likewise.node.store.StoreRefusedException;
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
 * Puts a backup, or a store that was set aside, into a data directory. The node that starts there starts over: it
 * becomes a new replica, joins its cluster and recovers the taps that only the backup has. Blocks for the disk, on one
 * thread; throws {@link DiskException}.
 *
 * <p>The file {@code restoring} exists from the first to the last step. It keeps nodes from starting there, and after a
 * crash the whole restore can run again.
 */
public final class Restore {
    private static final String DB = "db";
    private static final String UNFINISHED = "db.new";
    private static final String LOST_AND_FOUND = "lost+found";
    /** Left by an unfinished restore, or created by the file system. */
    private static final Set<String> OF_UNFINISHED_RESTORES =
            Set.of("restoring", DB, UNFINISHED, "starting-over", "starting-over.new", LOST_AND_FOUND);

    /**
     * The source of a restore.
     *
     * @param cluster the cluster's name; empty for a store that was set aside, which has it only inside
     * @param replica the replica whose store it is
     * @param at when the backup was made, or the store was set aside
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

    /** What the notes beside a store say; a store set aside names its cluster only inside. */
    private record Source(ReplicaId replica, Optional<String> cluster, Instant at, String why) {}

    /** What the store itself says, and the members that were retired in it. */
    record Adjusted(String cluster, Set<ReplicaId> retired) {}

    private final Path backup;
    private final DataFiles data;
    private final boolean onlyMember;
    private final Source source;

    /**
     * Checks both directories and changes nothing.
     *
     * @param backup a directory that {@code likewise backup} made, or a store set aside
     * @param data the data directory: empty or missing
     * @param onlyMember whether the rest of the cluster is lost: all other members are retired, and the node keeps the
     *     data
     * @throws DiskException if {@code backup} is no backup or {@code data} is in use
     */
    public Restore(Path backup, Path data, boolean onlyMember) {
        this.backup = backup;
        this.data = new DataFiles(data);
        this.onlyMember = onlyMember;
        this.source = source(backup);
        requireUnused();
    }

    /** What {@link #run} would restore. */
    public Restorable outlook() {
        try {
            return new Restorable(source.cluster(), source.replica(), source.at(), Trees.bytes(backup.resolve(DB)));
        } catch (IOException e) {
            throw DiskException.failed("'" + backup + "' cannot be read (" + Trees.reason(e) + "): see to its disk", e);
        }
    }

    private static Source source(Path backup) {
        Optional<BackupNote> note;
        try {
            note = BackupNote.read(backup);
        } catch (IllegalArgumentException e) {
            throw DiskException.refused("'" + backup + "' is no backup that this version reads: " + e.getMessage());
        } catch (UncheckedIOException e) {
            throw DiskException.refused("'" + backup + "' is no backup (" + Trees.reason(e.getCause())
                    + "): name a directory that 'likewise backup' made");
        }
        Optional<Source> source = note.map(made -> new Source(
                        made.replica(),
                        Optional.of(made.cluster()),
                        made.at(),
                        "restored from a backup of " + made.at()))
                .or(() -> aside(backup));
        if (source.isEmpty()) {
            String why = Files.isDirectory(backup) ? "it has no file 'backup'" : "there is no such directory";
            throw DiskException.refused(
                    "'" + backup + "' is no backup (" + why + "): name a directory that 'likewise backup' made");
        }
        if (!RocksNodeStore.exists(backup)) {
            throw DiskException.refused("'" + backup + "' is no whole backup, its store is missing: use another one");
        }
        return source.get();
    }

    private static Optional<Source> aside(Path dir) {
        return StartOver.why(dir).map(lines -> {
            Instant at = new DataFiles(dir).writtenAt(StartOver.WHY);
            return new Source(
                    ReplicaId.parse(lines.get(0)), Optional.empty(), at, "put back after it was set aside at " + at);
        });
    }

    private void requireUnused() {
        Path dir = data.dir();
        if (!Files.exists(dir)) {
            return;
        }
        try {
            List<String> others =
                    Trees.others(dir, data.isRestoring() ? OF_UNFINISHED_RESTORES : Set.of(LOST_AND_FOUND));
            if (!others.isEmpty()) {
                throw DiskException.refused(
                        RocksNodeStore.exists(dir)
                                ? "'" + dir + "' holds a node's store: stop that node if it runs and move the directory"
                                        + " away, or name an empty one"
                                : "'" + dir + "' is not empty, it holds '" + others.get(0)
                                        + "': name an empty directory");
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private DiskException failed(IOException e) {
        return DiskException.failed(
                "'" + data.dir() + "' cannot be written (" + Trees.reason(e) + "): see to the disk, then restore again",
                e);
    }

    /**
     * Restores. Durable on return; after a crash or failure it can run again.
     *
     * @throws DiskException if the disk fails, or another restore runs there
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
            throw DiskException.refused("'" + data.dir() + "' is in use by another restore: wait for its end");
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
    }

    /** Step 2: copies the files. */
    void copy() throws IOException {
        Path copy = data.dir().resolve(UNFINISHED);
        Trees.copy(backup.resolve(DB), copy, () -> {});
        Trees.sync(copy, () -> {});
    }

    /** Step 3: checks that the store is the one that the notes describe, and retires the other members if requested. */
    Adjusted adjust() {
        try (RocksNodeStore store = RocksNodeStore.openUnfinished(data.dir(), StoreSettings.DEFAULT)) {
            StoreIdentity identity = store.identity();
            if (!identity.replica().equals(source.replica())
                    || !identity.cluster().equals(source.cluster().orElse(identity.cluster()))) {
                throw DiskException.refused("'" + backup + "' is no whole backup, it holds a store of "
                        + identity.replica() + " and says that it is of " + source.replica() + ": use another one");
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

    /** Step 4: notes that the node starts over, and moves the store into place. */
    void finish() throws IOException {
        StartOver.begin(data, source.replica(), source.why());
        Path dir = data.dir();
        Files.move(dir.resolve(UNFINISHED), dir.resolve(DB), StandardCopyOption.ATOMIC_MOVE);
        data.sync();
    }
}
