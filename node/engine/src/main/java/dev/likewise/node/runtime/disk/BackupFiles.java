package dev.likewise.node.runtime.disk;

import dev.likewise.common.CheckedText;
import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.node.api.Backups.BackupFile;
import dev.likewise.node.runtime.disk.StoreBackups.BackupManifest;
import dev.likewise.node.runtime.store.RocksNodeStore;
import dev.likewise.node.runtime.store.StoreRejectedException;
import dev.likewise.node.security.VisitorKeyFile;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.wire.Chain;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Copies and verifies the files of a backup. Blocks on disk I/O. Not thread-safe.
 *
 * <p>{@code SHA256SUMS} lists the store's files and the visitor key in the format of {@code sha256sum}. It shows that a
 * copy equals its source, and the store's own checksums show that the source was intact. The list and the
 * {@link BackupManifest} are {@link CheckedText}.
 */
public final class BackupFiles {
    static final String SUMS = "SHA256SUMS";
    static final String DB = "db";
    private static final String SEPARATOR = "  ";
    /** Each chunk is synced, because a sync of the node's log may have to wait for all unwritten data of its disk. */
    private static final int CHUNK_BYTES = 2 << 20;

    private final Path dir;
    private final Runnable pace;
    private final byte[] chunk = new byte[CHUNK_BYTES];
    /** The expected SHA-256 of each file, by its path in {@link #dir}. */
    private final SortedMap<String, String> sums = new TreeMap<>();

    /** @param pace runs after each chunk; it may sleep, or throw to cancel */
    BackupFiles(Path dir, Runnable pace) {
        this.dir = dir;
        this.pace = pace;
    }

    /**
     * Reads a whole backup or quarantined store, and changes nothing.
     *
     * @return a description of each damaged or missing file; empty if all are intact
     * @throws DiskException if the directory is neither, is of another version, or may not be read
     */
    public static List<String> verify(Path dir) {
        Restore.requireSource(dir);
        try {
            BackupFiles files = new BackupFiles(dir, () -> {});
            List<String> damage = new ArrayList<>(files.expect(dir));
            damage.addAll(files.damage());
            return damage;
        } catch (StoreRejectedException e) {
            throw DiskException.rejected(e.getMessage());
        } catch (IOException | StoreException e) {
            throw DiskException.rejected(
                    "'" + dir + "' cannot be read (" + (e instanceof IOException io ? Trees.reason(io) : e.getMessage())
                            + "): run this command as the owner of its files");
        }
    }

    /** Whether a directory is a backup, even a damaged or unfinished one. */
    static boolean isBackup(Path dir) {
        return Files.isRegularFile(dir.resolve(BackupManifest.FILE)) || Files.isRegularFile(dir.resolve(SUMS));
    }

    /** Durably copies the expected files of another store. If none are expected, it copies and expects all. */
    void copyStore(Path from) throws IOException {
        PrivateFiles.createDirectories(dir.resolve(DB));
        boolean all = sums.isEmpty();
        for (String entry : Trees.unknownEntries(from.resolve(DB), Set.of())) {
            String name = DB + "/" + entry;
            if ((all || sums.containsKey(name)) && Files.isRegularFile(from.resolve(name))) {
                try (FileChannel out = PrivateFiles.open(dir.resolve(name), StandardOpenOption.CREATE_NEW)) {
                    sums.putIfAbsent(name, digest(from.resolve(name), Optional.of(out)));
                }
            }
        }
        Trees.force(dir.resolve(DB));
        Trees.force(dir);
    }

    /** Like {@link #copyStore}, for the generated visitor key if there is one. */
    void copyVisitorKey(Path from) throws IOException {
        Optional<byte[]> key = new VisitorKeyFile(from.resolve(DataFiles.VISITOR_KEY)).read();
        if (key.isPresent()) {
            PrivateFiles.replace(dir.resolve(DataFiles.VISITOR_KEY), key.get());
            sums.putIfAbsent(
                    DataFiles.VISITOR_KEY,
                    HexFormat.of().formatHex(Chain.sha256().digest(key.get())));
        }
    }

    /**
     * Makes a backup of the checkpoint in this directory, by adding the list and the manifest.
     *
     * @return its files, the list first and the manifest last
     * @throws IOException also if the checkpoint is damaged
     */
    List<BackupFile> seal(BackupManifest manifest) throws IOException {
        for (String entry : Trees.unknownEntries(dir.resolve(DB), Set.of())) {
            sums.put(DB + "/" + entry, digest(dir.resolve(DB).resolve(entry), Optional.empty()));
        }
        // Verified after the sums, so that they cannot be those of damaged files.
        List<String> damage = damage();
        if (!damage.isEmpty()) {
            throw new IOException("the store is damaged: " + String.join("; ", damage)
                    + ". The node now verifies its files: see 'likewise status', and back up another node");
        }
        List<BackupFile> files = new ArrayList<>();
        files.add(write(
                SUMS,
                sums.entrySet().stream()
                        .map(sum -> sum.getValue() + SEPARATOR + sum.getKey())
                        .toList()));
        for (Map.Entry<String, String> sum : sums.entrySet()) {
            files.add(new BackupFile(sum.getKey(), Files.size(dir.resolve(sum.getKey())), sum.getValue()));
        }
        files.add(write(BackupManifest.FILE, manifest.lines()));
        return files;
    }

    private BackupFile write(String name, List<String> lines) throws IOException {
        byte[] content = CheckedText.encode(lines);
        PrivateFiles.replace(dir.resolve(name), content);
        return new BackupFile(
                name, content.length, HexFormat.of().formatHex(Chain.sha256().digest(content)));
    }

    /** Expects the files that a backup lists, and describes the damage to its list and its manifest. */
    List<String> expect(Path backup) throws IOException {
        List<String> damage = new ArrayList<>();
        if (isBackup(backup)) {
            readChecked(backup.resolve(BackupManifest.FILE), damage);
            // Rejects another version's backup before its list is interpreted.
            BackupManifest.read(backup);
            for (String line : readChecked(backup.resolve(SUMS), damage)) {
                String[] sumAndName = line.split(SEPARATOR, 2);
                sums.put(sumAndName[1], sumAndName[0]);
            }
        }
        return damage;
    }

    private static List<String> readChecked(Path file, List<String> damage) throws IOException {
        Optional<List<String>> lines = CheckedText.read(file);
        if (lines.isEmpty()) {
            damage.add(describe(file));
        }
        return lines.orElse(List.of());
    }

    private static String describe(Path damaged) {
        return damaged + (Files.exists(damaged) ? " does not match its checksum" : " is missing");
    }

    /** Describes each expected file that is damaged or missing. */
    List<String> damage() throws IOException {
        Predicate<String> isTable = name -> name.endsWith(".sst");
        List<String> changed = changed(isTable.negate());
        List<String> inStore = changed.isEmpty() ? storeDamage() : List.of();
        // Intact tables are read only once. Otherwise the list names them all, even if the store does not open.
        if (!changed.isEmpty() || !inStore.isEmpty()) {
            changed.addAll(changed(isTable));
        }
        return changed.isEmpty() ? inStore : changed;
    }

    private List<String> storeDamage() {
        return RocksNodeStore.exists(dir)
                ? RocksNodeStore.verify(dir, table -> true, bytes -> pace.run())
                : List.of(dir.resolve(DB) + " is missing");
    }

    private List<String> changed(Predicate<String> names) throws AccessDeniedException {
        List<String> damage = new ArrayList<>();
        for (Map.Entry<String, String> sum : sums.entrySet()) {
            Path file = dir.resolve(sum.getKey());
            try {
                if (names.test(sum.getKey())
                        && (Files.notExists(file)
                                || !digest(file, Optional.empty()).equals(sum.getValue()))) {
                    damage.add(describe(file));
                }
            } catch (AccessDeniedException e) {
                throw e;
            } catch (IOException e) {
                damage.add(file + " cannot be read (" + Trees.reason(e) + ")");
            }
        }
        return damage;
    }

    private String digest(Path file, Optional<FileChannel> copy) throws IOException {
        MessageDigest digest = Chain.sha256();
        try (InputStream in = Files.newInputStream(file)) {
            for (int read = in.read(chunk); read > 0; read = in.read(chunk)) {
                digest.update(chunk, 0, read);
                if (copy.isPresent()) {
                    Channels.newOutputStream(copy.get()).write(chunk, 0, read);
                    copy.get().force(false);
                }
                pace.run();
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
