package dev.likewise.node.disk;

import dev.likewise.node.security.PrivateFiles;
import dev.likewise.replication.replica.Replica.Beginning;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The small files beside the store in a data directory. Each write is atomic and durable. All methods block for the
 * disk and throw {@link UncheckedIOException}.
 *
 * <ul>
 *   <li>{@code joining}: the node is empty and has not yet fetched its cluster's data, or it is a founder that has
 *       not met a peer yet; the content tells which
 *   <li>{@code former-lives}: the node began with an empty directory, and has not yet retired its former lives
 *   <li>{@code receipts-from}: see {@link SiblingReceipts}
 *   <li>{@code starting-over}: see {@link StartOver}
 *   <li>{@code unsent}: stores set aside whose taps are still to be recovered, see {@link TapRecovery}
 *   <li>{@code set-aside/INCARNATION}: a store that was set aside, with the reason and the recovery report; a second
 *       store of the same replica is {@code INCARNATION-2}
 *   <li>{@code backup.new}: a copy of the store while a backup is made
 *   <li>{@code backed-up}: the time of the newest backup
 *   <li>{@code scrubbed}: which forgotten names are gone from the store's files
 *   <li>{@code restoring}: a restore is under way, see {@link Restore}
 * </ul>
 */
public final class DataFiles {
    static final String UNSENT = "unsent";
    private static final String JOINING = "joining";
    private static final String AS_ONE_OF_THE_FIRST =
            "This node is one of its cluster's first, if nobody has anything yet.";
    private static final String FORMER_LIVES = "former-lives";
    private static final String BACKED_UP = "backed-up";
    private static final String RESTORING = "restoring";

    private final Path dir;

    public DataFiles(Path dir) {
        this.dir = dir;
    }

    public Path dir() {
        return dir;
    }

    /** When a file was written, to the millisecond. */
    Instant writtenAt(String name) {
        return get(
                () -> Files.getLastModifiedTime(dir.resolve(name)).toInstant().truncatedTo(ChronoUnit.MILLIS));
    }

    /** The directory of all stores that were set aside. */
    Path asides() {
        return dir.resolve("set-aside");
    }

    /** The directory of one of them: its incarnation, or its incarnation and a number. */
    Path aside(String name) {
        return asides().resolve(name);
    }

    /** A free name for a store of this incarnation. */
    String freeAside(String incarnation) {
        String name = incarnation;
        for (int i = 2; Files.exists(aside(name).resolve("db")); i++) {
            name = incarnation + "-" + i;
        }
        return name;
    }

    Path unfinishedBackup() {
        return dir.resolve("backup.new");
    }

    /** Removes the copy that a crashed backup left. Its links keep deleted store files on the disk. */
    void removeUnfinishedBackup() {
        get(() -> {
            Trees.remove(unfinishedBackup());
            return null;
        });
    }

    /** The time of the newest backup; empty if there is none or the note is unreadable. */
    Optional<Instant> backedUp() {
        try {
            return read(BACKED_UP).map(lines -> Instant.parse(String.join("", lines)));
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    void noteBackedUp(Instant at) {
        write(BACKED_UP, List.of(at.toString()));
    }

    /** This file exists from the first to the last step of a restore. */
    Path restoring() {
        return dir.resolve(RESTORING);
    }

    boolean isRestoring() {
        return Files.exists(restoring());
    }

    boolean isJoining() {
        return Files.exists(dir.resolve(JOINING));
    }

    /** What an empty shard means in this directory. */
    public Beginning beginning() {
        return read(JOINING)
                .map(lines -> lines.contains(AS_ONE_OF_THE_FIRST) ? Beginning.FOUNDING : Beginning.JOINING)
                .orElse(Beginning.SETTLED);
    }

    void noteFounding() {
        write(JOINING, List.of(AS_ONE_OF_THE_FIRST));
    }

    void noteJoining() {
        write(JOINING, List.of("This node has not yet what its cluster has."));
    }

    public void noteJoined() {
        delete(JOINING);
    }

    void noteBeganEmpty() {
        write(FORMER_LIVES, List.of("This node began empty. It has yet to retire earlier replicas with its name."));
    }

    /** Whether the node began with an empty directory, and has not yet retired its former lives. */
    public boolean mayHaveFormerLives() {
        return Files.exists(dir.resolve(FORMER_LIVES));
    }

    public void noteFormerLivesRetired() {
        delete(FORMER_LIVES);
    }

    /** Names of the stores set aside whose taps are not recovered yet, the oldest first. */
    List<String> unsent() {
        return read(UNSENT).orElse(List.of());
    }

    void noteUnsent(String name) {
        List<String> all = new ArrayList<>(unsent());
        if (!all.contains(name)) {
            all.add(name);
            write(UNSENT, all);
        }
    }

    void noteSent(String name) {
        List<String> left = new ArrayList<>(unsent());
        left.remove(name);
        if (left.isEmpty()) {
            delete(UNSENT);
        } else {
            write(UNSENT, left);
        }
    }

    /** The lines of a file; empty if the file does not exist. */
    public Optional<List<String>> read(String name) {
        return get(() -> {
            try {
                return Optional.of(Files.readAllLines(dir.resolve(name), StandardCharsets.UTF_8));
            } catch (NoSuchFileException e) {
                return Optional.empty();
            }
        });
    }

    public void write(String name, List<String> lines) {
        Path unfinished = dir.resolve(name + ".new");
        get(() -> {
            PrivateFiles.createDirectories(dir);
            try (Writer out =
                    new OutputStreamWriter(PrivateFiles.newOutputStream(unfinished), StandardCharsets.UTF_8)) {
                for (String line : lines) {
                    out.append(line).append('\n');
                }
            }
            Trees.force(unfinished);
            return Files.move(unfinished, dir.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        });
        sync();
    }

    void delete(String name) {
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
