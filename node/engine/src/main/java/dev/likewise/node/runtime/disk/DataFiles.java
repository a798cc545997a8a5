package dev.likewise.node.runtime.disk;

import dev.likewise.common.CheckedText;
import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.node.config.AuthSettings.VisitorSettings;
import dev.likewise.node.runtime.store.DataDirectory;
import dev.likewise.node.runtime.store.StoreRejectedException;
import dev.likewise.replication.replica.Replica.StartMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The marker files next to the store in a data directory. Each write is atomic and durable. All methods block on disk
 * I/O and throw {@link UncheckedIOException}.
 *
 * <p>Each marker has a checksum and a spare copy, {@code NAME.copy}, so damage to one file or its loss changes nothing.
 * If neither is intact, the marker still exists but has no lines, and its reader must assume the worst.
 *
 * <ul>
 *   <li>{@code joining}: the node is empty and has not completed its initial sync
 *   <li>{@code idempotency-from}: see {@link SiblingIdempotencyRecords}
 *   <li>{@code rebootstrapping}: see {@link Rebootstrap}
 *   <li>{@code damaged}: describes the damage to the store, and moves into quarantine with it
 *   <li>{@code stand-in}: an empty store on which the node runs while its own cannot be opened
 *   <li>{@code unsent}: the quarantined stores whose writes are still to be recovered, see {@link WriteRecovery}
 *   <li>{@code quarantined/INCARNATION}: a quarantined store, with the reason, the recovery report and its markers; a
 *       second store of the same replica is {@code INCARNATION-2}
 *   <li>{@code backup.new}: a checkpoint of the store while a backup is in progress
 *   <li>{@code backed-up}: the time of the latest backup, or since which the first is expected
 *   <li>{@code scrubbed}: which erased IDs have been removed from the store's files
 *   <li>{@code backup-failed}, {@code scrub-failed}: see {@link LastFailure}
 *   <li>{@code restoring}, {@code restoring.download}, {@code restoring.new}: a restore is in progress, see {@link Restore}
 * </ul>
 */
public final class DataFiles {
    /** The marker that records which erased IDs have been removed from the store's files. */
    public static final String SCRUBBED = "scrubbed";

    static final String UNSENT = "unsent";
    static final String DAMAGED = "damaged";
    static final String VISITOR_KEY = VisitorSettings.OWN_KEY;
    private static final String JOINING = "joining";
    private static final String BACKED_UP = "backed-up";
    private static final String EXPECTED = "expected";
    private static final String RESTORING = "restoring";
    static final String DOWNLOAD = "restoring.download";
    private static final String SPARE = ".copy";

    private final Path dir;

    public DataFiles(Path dir) {
        this.dir = dir;
    }

    public Path dir() {
        return dir;
    }

    /** Rejects a directory of another version. Call this first, because its other files may differ too (ADR 0070). */
    void requireKnownFormat() {
        try {
            DataDirectory.requireKnownFormat(dir);
        } catch (StoreRejectedException e) {
            throw DiskException.rejected(e.getMessage());
        }
    }

    /** Returns the parent directory of all quarantined stores. */
    Path quarantineRoot() {
        return dir.resolve("quarantined");
    }

    /** Returns the directory of one quarantined store, which is named after its incarnation plus an optional number. */
    Path quarantineDir(String name) {
        return quarantineRoot().resolve(name);
    }

    /** Returns an unused name for a quarantined store of this incarnation. */
    String unusedQuarantineName(String incarnation) {
        String name = incarnation;
        for (int i = 2;
                Files.exists(quarantineDir(name).resolve("db"))
                        || WriteRecoveryReport.totals(quarantineDir(name)).isPresent();
                i++) {
            name = incarnation + "-" + i;
        }
        return name;
    }

    /**
     * Durably moves the store into quarantine, with its record of damage.
     *
     * @param why its replica and the reason
     */
    void quarantine(String name, List<String> why) {
        DataFiles quarantined = new DataFiles(quarantineDir(name));
        get(() -> {
            PrivateFiles.createDirectories(quarantined.dir);
            quarantined.write(Rebootstrap.WHY, why);
            read(DAMAGED).ifPresent(damage -> quarantined.write(DAMAGED, damage));
            return Files.move(dir.resolve("db"), quarantined.dir.resolve("db"), StandardCopyOption.ATOMIC_MOVE);
        });
        quarantined.sync();
        sync();
    }

    /** Deletes the markers that describe a store which has been replaced. */
    void forgetStore() {
        List.of(DAMAGED, JOINING, Rebootstrap.FILE, SCRUBBED).forEach(this::delete);
    }

    /** Returns the names of the quarantined stores that were damaged. */
    public List<String> damagedStores() {
        return Stream.ofNullable(quarantineRoot().toFile().list())
                .flatMap(Stream::of)
                .filter(name -> new DataFiles(quarantineDir(name)).exists(DAMAGED))
                .sorted()
                .toList();
    }

    Path unfinishedBackup() {
        return dir.resolve("backup.new");
    }

    /** Removes the checkpoint left by a crashed backup, whose hard links keep deleted store files on disk. */
    void removeUnfinishedBackup() {
        get(() -> {
            Trees.remove(unfinishedBackup());
            return null;
        });
    }

    /** Returns the time of the latest backup, or empty if there is none. A forgotten one is overdue. */
    Optional<Instant> backedUp() {
        return read(BACKED_UP).map(lines -> lines.isEmpty() ? Instant.EPOCH : Instant.parse(lines.get(0)));
    }

    /** Returns whether {@link #backedUp} is the time of a backup, rather than the time since which one is expected. */
    boolean hasBackup() {
        return read(BACKED_UP).filter(lines -> !lines.contains(EXPECTED)).isPresent();
    }

    void markBackedUp(Instant at, boolean exists) {
        write(BACKED_UP, exists ? List.of(at.toString()) : List.of(at.toString(), EXPECTED));
    }

    /** This file exists from the first to the last step of a restore. */
    Path restoring() {
        return dir.resolve(RESTORING);
    }

    Path download() {
        return dir.resolve(DOWNLOAD);
    }

    boolean isRestoring() {
        return Files.exists(restoring()) || Files.exists(download());
    }

    public boolean isJoining() {
        return exists(JOINING);
    }

    /** Returns how an empty shard is to be interpreted in this directory. */
    public StartMode startMode() {
        return isJoining() ? StartMode.JOINING : StartMode.INITIALIZED;
    }

    void markJoining() {
        write(JOINING, List.of("This node has not completed its initial sync."));
    }

    public void markJoined() {
        delete(JOINING);
    }

    /**
     * Returns the names of the quarantined stores whose writes are not recovered yet, oldest first. The marker reveals a
     * deleted store, and a store without a report reveals a lost marker.
     */
    List<String> unrecovered() {
        Stream<String> withoutReport = Stream.ofNullable(
                        quarantineRoot().toFile().list())
                .flatMap(Stream::of)
                .filter(name -> WriteRecoveryReport.totals(quarantineDir(name)).isEmpty()
                        && new DataFiles(quarantineDir(name)).exists(Rebootstrap.WHY)
                        && Files.exists(quarantineDir(name).resolve("db")))
                .sorted();
        return Stream.concat(read(UNSENT).orElse(List.of()).stream(), withoutReport)
                .distinct()
                .toList();
    }

    /** Returns the oldest quarantined store whose writes are not recovered yet, relative to this directory. */
    public Optional<Path> oldestUnrecovered() {
        return unrecovered().stream().findFirst().map(name -> dir.relativize(quarantineDir(name)));
    }

    void markUnrecovered(String name) {
        write(
                UNSENT,
                Stream.concat(unrecovered().stream(), Stream.of(name))
                        .distinct()
                        .toList());
    }

    void markRecovered(String name) {
        List<String> left = new ArrayList<>(unrecovered());
        left.remove(name);
        if (left.isEmpty()) {
            delete(UNSENT);
        } else {
            write(UNSENT, left);
        }
    }

    /** Returns these names together with those of their spare copies and temporary files. */
    static Set<String> withCopies(String... names) {
        return Stream.of(names)
                .flatMap(name -> Stream.of(name, name + ".new", name + SPARE, name + SPARE + ".new"))
                .collect(Collectors.toUnmodifiableSet());
    }

    boolean exists(String name) {
        return Files.isRegularFile(dir.resolve(name)) || Files.isRegularFile(dir.resolve(name + SPARE));
    }

    /** Returns the lines of a marker, which are none if both copies are damaged; empty if it does not exist. */
    public Optional<List<String>> read(String name) {
        // Checked before and after, because a marker that is just being created or deleted is not damaged.
        return !exists(name)
                ? Optional.empty()
                : get(() -> CheckedText.read(dir.resolve(name)))
                        .or(() -> get(() -> CheckedText.read(dir.resolve(name + SPARE))))
                        .or(() -> exists(name) ? Optional.of(List.of()) : Optional.empty());
    }

    public void write(String name, List<String> lines) {
        get(() -> {
            PrivateFiles.replace(dir.resolve(name), CheckedText.encode(lines));
            PrivateFiles.replace(dir.resolve(name + SPARE), CheckedText.encode(lines));
            return null;
        });
    }

    void delete(String name) {
        get(() -> Files.deleteIfExists(dir.resolve(name + SPARE)));
        get(() -> Files.deleteIfExists(dir.resolve(name)));
        sync();
    }

    /** Makes renames in this directory durable. */
    void sync() {
        get(() -> {
            Trees.force(dir);
            return null;
        });
    }

    private interface Step<T> {
        T run() throws IOException;
    }

    private static <T> T get(Step<T> step) {
        try {
            return step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
