package dev.likewise.node.runtime.disk;

import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.config.Settings.StoreSettings;
import dev.likewise.node.runtime.disk.StoreBackups.BackupManifest;
import dev.likewise.node.runtime.store.DataDirectory;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.Salvage;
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
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Restores a backup, a quarantined store or the store of a stopped node into a data directory. The data becomes a new
 * cluster with an identity of its own, so an older or incomplete copy is never taken for the cluster that it came from
 * (ADR 0074). A damaged store is {@linkplain StoreRepair repaired}, unless it is a backup. Blocks on disk I/O and throws
 * {@link DiskException}. Not thread-safe.
 *
 * <p>The data directory must be empty, or contain the source. In such a restore <i>in place</i>, the directory's store
 * moves into quarantine.
 *
 * <p>The file {@code restoring} exists from the first step to the last. It prevents nodes from starting in the
 * directory, and allows the whole restore to be rerun after a crash.
 */
public final class Restore {
    private static final String DB = BackupFiles.DB;
    private static final String LOST_AND_FOUND = "lost+found";
    /** The directory in which the new store is built. */
    private static final String WORK = "restoring.new";
    /** Left by an unfinished restore, or created by the file system. */
    private static final Set<String> RESTORE_LEFTOVERS =
            DataFiles.withCopies("restoring", WORK, DataFiles.DOWNLOAD, DB, DataFiles.VISITOR_KEY, LOST_AND_FOUND);

    /**
     * The source of a restore.
     *
     * @param cluster the cluster's name; empty unless the source is a backup
     * @param clusterId the cluster's identity; likewise
     * @param replica the replica that owned the store
     * @param at when the backup was made, or the store was last in use
     * @param bytes the size of the store
     */
    public record Restorable(
            Optional<String> cluster, Optional<ClusterId> clusterId, ReplicaId replica, Instant at, long bytes) {}

    /**
     * A completed restore.
     *
     * @param cluster the cluster's name
     * @param replica the replica whose store it was; the node continues as another replica
     * @param at see {@link Restorable#at}
     * @param bytes the size of the new store
     * @param clusterId the cluster to which the node now belongs
     */
    public record Restored(String cluster, ReplicaId replica, Instant at, long bytes, ClusterId clusterId, Loss loss) {}

    private final Path from;
    private final DataFiles data;
    private final Path work;
    private final boolean isInPlace;
    private final Restorable source;

    /**
     * Validates both directories without changing anything.
     *
     * @param from a directory created by {@code likewise backup}, a quarantined store, or a data directory
     * @param data the data directory, which must be empty or missing unless it contains {@code from}
     * @throws DiskException if {@code from} is none of these, or either is in use
     */
    public Restore(Path from, Path data) {
        this.data = new DataFiles(data);
        this.work = data.resolve(WORK);
        try {
            this.from = resume(from);
            this.source = describe(this.from);
            this.isInPlace = !BackupFiles.isBackup(from)
                    && Files.exists(data)
                    && homeOf(this.from).toRealPath().equals(data.toRealPath());
            DataHome.requireUnused(isInPlace ? data : from);
        } catch (IOException e) {
            throw notABackup(from, Trees.reason(e));
        } catch (UncheckedIOException e) {
            throw notABackup(from, Trees.reason(e.getCause()));
        }
        if (!isInPlace) {
            requireEmpty(this.data);
        }
    }

    /** A restore in place may have been interrupted just after it had moved its source into quarantine. */
    private static Path resume(Path from) throws IOException {
        DataFiles files = new DataFiles(from);
        return files.isRestoring() && !RocksNodeStore.exists(from) && Files.isDirectory(files.quarantineRoot())
                ? Trees.unknownEntries(files.quarantineRoot(), Set.of()).stream()
                        .max(Comparator.naturalOrder())
                        .map(files::quarantineDir)
                        .orElse(from)
                : from;
    }

    /** Returns the directory with the visitor key, which a quarantined store leaves behind. */
    private static Path homeOf(Path store) {
        return new DataFiles(store).exists(Rebootstrap.WHY) ? store.resolve("../..") : store;
    }

    /**
     * Returns where to download a backup for this data directory, which is usually the only disk with enough space. No
     * node starts there while the download exists.
     *
     * @throws DiskException if the data directory is in use
     */
    public static Path downloadDirectory(Path data) {
        DataFiles files = new DataFiles(data);
        requireEmpty(files);
        return files.download();
    }

    /** Returns where to download the backup that fills a loss. */
    public Path downloadDirectory() {
        return data.download();
    }

    /** Returns what {@link #run} would restore. */
    public Restorable preview() {
        return source;
    }

    /** Whether a directory is a backup or a quarantined store, on which no node may run. */
    static boolean isSource(Path dir) {
        return BackupFiles.isBackup(dir) || new DataFiles(dir).exists(Rebootstrap.WHY);
    }

    static void requireSource(Path dir) {
        if (!isSource(dir)) {
            if (Files.isDirectory(dir) && !Files.isExecutable(dir)) {
                throw DiskException.rejected(
                        "no permission to read '" + dir + "': run the command as its owner, or with sudo");
            }
            throw notABackup(dir, Files.isDirectory(dir) ? "it has no file 'backup'" : "there is no such directory");
        }
        new DataFiles(dir).requireKnownFormat();
    }

    private static DiskException notABackup(Path dir, String reason) {
        return DiskException.rejected(
                "'" + dir + "' is not a backup (" + reason + "): specify a node's data directory, or"
                        + " a backup from 'likewise backup list " + (Files.isDirectory(dir) ? dir : "LOCATION") + "'");
    }

    private static Restorable describe(Path dir) throws IOException {
        if (isSource(dir) || !RocksNodeStore.exists(dir)) {
            requireSource(dir);
        }
        if (BackupFiles.isBackup(dir)) {
            BackupManifest made = BackupManifest.read(dir)
                    .filter(any -> RocksNodeStore.exists(dir))
                    .orElseThrow(() -> damaged(dir, BackupFiles.verify(dir)));
            return new Restorable(
                    Optional.of(made.cluster()),
                    Optional.of(made.clusterId()),
                    made.replica(),
                    made.at(),
                    Trees.bytes(dir.resolve(DB)));
        }
        DataFiles files = new DataFiles(dir);
        if (files.isJoining()) {
            throw DiskException.rejected("'" + dir + "' is incomplete, because its node was still joining: restore "
                    + files.oldestUnrecovered()
                            .map(store -> "'" + dir.resolve(store) + "'")
                            .orElse("a backup") + " instead");
        }
        try {
            return new Restorable(
                    Optional.empty(),
                    Optional.empty(),
                    DataDirectory.identity(dir).replica(),
                    Trees.lastModified(dir.resolve(DB)).truncatedTo(ChronoUnit.MILLIS),
                    Trees.bytes(dir.resolve(DB)));
        } catch (StoreException e) {
            throw DiskException.rejected("'" + dir + "' cannot be restored: " + e.getMessage());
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
        return DiskException.rejected("'" + backup + "' is damaged (" + String.join("; ", damage)
                + "): restore another backup. If no other copy of the"
                + " data is left, copy its 'db' into a new directory, and restore that directory");
    }

    private static void requireEmpty(DataFiles data) {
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

    /** Like {@link #run(Optional, Predicate)} without a backup, and throws if anything would be lost. */
    public Restored run() {
        return run(Optional.empty(), Loss::isNone)
                .orElseThrow(() -> DiskException.rejected("'" + from + "' cannot be restored without a loss"));
    }

    /**
     * Performs the restore. Durable on return; it can be rerun after a crash or failure.
     *
     * @param backup fills what a damaged source has lost
     * @param proceed is asked once, as soon as the loss is known and before any data changes; it may also throw
     * @return empty if {@code proceed} has declined
     * @throws DiskException if a backup is damaged, the disk fails, or another restore is running in the directory
     */
    public Optional<Restored> run(Optional<Path> backup, Predicate<Loss> proceed) {
        try {
            List<String> damage = BackupFiles.isBackup(from) ? List.of() : RocksNodeStore.verify(from);
            if (damage.isEmpty() && !proceed.test(Loss.NONE)) {
                return Optional.empty();
            }
            // The quarantine keeps the restore of another source from taking the store for a leftover.
            PrivateFiles.createDirectories(isInPlace ? data.quarantineRoot() : data.dir());
            PrivateFiles.restrict(data.dir());
            try (FileChannel channel = PrivateFiles.open(data.restoring());
                    FileLock lock = lock(channel)) {
                channel.force(true);
                data.sync();
                return restore(lock, damage, backup, proceed);
            }
        } catch (IOException e) {
            throw failed(data, e);
        } catch (UncheckedIOException e) {
            throw failed(data, e.getCause());
        } catch (StoreRejectedException e) {
            throw DiskException.rejected("'" + from + "' cannot be restored: " + e.getMessage());
        } catch (StoreException e) {
            throw e.isDiskFull()
                    ? failed(data, new IOException("no space left on device", e))
                    : DiskException.failed("'" + from + "' cannot be restored: " + e.getMessage(), e);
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

    private Optional<Restored> restore(
            FileLock lock, List<String> damage, Optional<Path> backup, Predicate<Loss> proceed) throws IOException {
        // A node may start here again while the directory has its old store, or is empty by choice.
        boolean isUsable = isInPlace && RocksNodeStore.exists(data.dir());
        try {
            clear();
            Loss loss = Loss.NONE;
            if (damage.isEmpty()) {
                copy();
            } else {
                loss = repair(backup);
                isUsable |= !isInPlace;
                if (!proceed.test(loss)) {
                    return Optional.empty();
                }
            }
            Restored restored = found(loss);
            if (!lock.isValid()) {
                throw new IOException("the lock on " + data.restoring() + " was lost");
            }
            isUsable = false;
            install(damage, restored);
            isUsable = true;
            return Optional.of(restored);
        } finally {
            Trees.remove(work);
            if (isUsable) {
                Trees.remove(data.download());
                data.delete(data.restoring().getFileName().toString());
            }
        }
    }

    /** Step 1: removes what an earlier attempt left. */
    private void clear() throws IOException {
        Trees.remove(work);
        if (isInPlace) {
            DataHome.requireUnused(data.dir());
        } else {
            Trees.remove(data.dir().resolve(DB));
            data.delete(DataFiles.VISITOR_KEY);
        }
    }

    /** Step 2 for an intact source: copies its files. */
    void copy() throws IOException {
        copy(from, work);
    }

    private static void copy(Path from, Path to) throws IOException {
        try {
            BackupFiles copy = new BackupFiles(to, () -> {});
            boolean listed = copy.expect(from).isEmpty();
            copy.copyStore(from);
            copy.copyVisitorKey(homeOf(from));
            if (!listed || !copy.damage().isEmpty()) {
                throw new IOException("the copy differs from the original, which is intact");
            }
        } catch (IOException | StoreException e) {
            if (isSource(from)) {
                // Find out which disk is at fault.
                requireIntact(from);
            }
            throw e instanceof IOException io ? io : new IOException(e.getMessage(), e);
        }
    }

    /** Step 2 for a damaged source: builds a store from what is readable, and from the backup. */
    private Loss repair(Optional<Path> backup) throws IOException {
        Path salvagedDir = work.resolve("salvaged");
        Path backupDir = work.resolve("backup-copy");
        PrivateFiles.createDirectories(work);
        if (backup.isPresent()) {
            requireSource(backup.get());
            copy(backup.get(), backupDir);
        }
        new BackupFiles(work, () -> {}).copyVisitorKey(homeOf(from));
        StoreSettings settings = StoreSettings.DEFAULT;
        Salvage.Result readable = Salvage.copy(from, salvagedDir, settings, () -> false);
        try (RocksNodeStore salvaged = RocksNodeStore.open(salvagedDir, settings);
                RocksNodeStore base = backup.isPresent() ? RocksNodeStore.open(backupDir, settings) : null) {
            MemberTable members = base == null ? salvaged.members() : withMembersOf(base, salvaged);
            try (RocksNodeStore repaired = RocksNodeStore.create(work, salvaged.identity(), members, settings)) {
                return new StoreRepair(salvaged, readable, Optional.ofNullable(base), repaired).run();
            }
        }
    }

    /** Rejects the backup of another history, such as that of a staging cluster, a backup test or another cell. */
    private MemberTable withMembersOf(RocksNodeStore backup, RocksNodeStore salvaged) {
        MemberTable members = salvaged.members();
        MemberTable theirs = backup.members();
        if (members.founderOf(theirs.cluster()).isEmpty()
                || !theirs.cell().held().encloses(members.cell().held())) {
            throw DiskException.rejected("the backup of " + backup.identity().replica() + " in cluster "
                    + theirs.cluster() + " does not hold the data of '" + from + "': specify one of cluster "
                    + members.cluster()
                    + (members.cell().isNone() ? "" : ", cell " + members.cell().name()));
        }
        for (ReplicaId member : theirs.asMap().keySet()) {
            members = members.with(member, theirs.get(member));
        }
        return members;
    }

    /** Step 3: checks that the store matches its metadata, and founds the cluster. */
    Restored found(Loss loss) throws IOException {
        try (RocksNodeStore store = RocksNodeStore.open(work, StoreSettings.DEFAULT)) {
            StoreIdentity identity = store.identity();
            if (!identity.replica().equals(source.replica())
                    || source.clusterId()
                            .filter(store.members().cluster()::conflictsWith)
                            .isPresent()
                    || !identity.cluster().equals(source.cluster().orElse(identity.cluster()))) {
                throw DiskException.rejected(
                        "'" + from + "' is an inconsistent backup, it holds a store of " + identity.replica()
                                + " but is labeled as a backup of " + source.replica() + ": use another one");
            }
            long bytes = Trees.bytes(work.resolve(DB));
            ReplicaId founder = Rebootstrap.successor(source.replica());
            MemberTable members = store.members().foundedBy(founder);
            store.reassignTo(founder, members);
            return new Restored(identity.cluster(), source.replica(), source.at(), bytes, members.cluster(), loss);
        }
    }

    /** Step 4: moves the new store into its place. */
    void install(List<String> damage, Restored restored) throws IOException {
        if (isInPlace) {
            quarantine(damage, restored);
        } else {
            new BackupFiles(data.dir(), () -> {}).copyVisitorKey(work);
        }
        Files.move(work.resolve(DB), data.dir().resolve(DB), StandardCopyOption.ATOMIC_MOVE);
        data.sync();
    }

    private void quarantine(List<String> damage, Restored restored) throws IOException {
        Path kept = from;
        if (RocksNodeStore.exists(data.dir())) {
            ReplicaId old = DataDirectory.identity(data.dir()).replica();
            String name = data.unusedQuarantineName(old.incarnation());
            kept = isSource(from) ? from : data.quarantineDir(name);
            data.quarantine(name, List.of(old.toString(), "replaced by a restore"));
        }
        if (!damage.isEmpty()) {
            // With a report, the node does not recover from it the removed writes that the repair has left out.
            DataFiles files = new DataFiles(kept);
            files.delete(QuarantinedStore.OWN_REMOVALS);
            files.write(DataFiles.DAMAGED, List.of(String.join("; ", damage)));
            files.write(
                    Rebootstrap.WHY,
                    List.of(source.replica().toString(), "damaged, and restored; lost " + restored.loss()));
            try (WriteRecoveryReport report =
                    WriteRecoveryReport.open(kept, source.replica().toString(), source.replica())) {
                restored.loss().counted().values().forEach(report::lost);
                restored.loss().uncounted().forEach(report::damaged);
                report.finish();
            }
            data.markRecovered(kept.toRealPath().getFileName().toString());
        }
        data.forgetStore();
    }
}
