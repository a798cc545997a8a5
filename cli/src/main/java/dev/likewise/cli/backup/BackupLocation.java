package dev.likewise.cli.backup;

import dev.likewise.cli.consumer.archive.ArchiveStorage;
import dev.likewise.cli.shell.Failure;
import dev.likewise.client.Admin.Backup;
import dev.likewise.client.Admin.BackupFile;
import dev.likewise.common.PrivateFiles;
import dev.likewise.replication.wire.Chain;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The backups in a directory or a bucket, which have the same layout. Several commands may use it at once. Blocks.
 *
 * <p>A backup is complete exactly if it has its manifest, which is therefore written last and deleted first.
 */
public record BackupLocation(ArchiveStorage storage) {
    public static final String MANIFEST = "backup";
    public static final String SUMS = "SHA256SUMS";

    /** No other file is ever written or deleted. */
    private static final Pattern FILE = Pattern.compile("backup|SHA256SUMS|visitor\\.key|db/\\w[\\w.-]*");

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern DATED_FILE = Pattern.compile("([^/]+/([0-9]{8}T[0-9]{6}\\.[0-9]{3}Z)-([^/]+))/(.+)");
    /** Until then, an incomplete backup of another node may still be in progress. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    /** A backup that is named after its time and its node. Times compare as text. */
    private record Dated(String path, String time, String node) {}

    /** Returns the path of a backup that retention applies to. */
    static String datedPath(String series, Instant at, String node) {
        return series + "/" + TIME.format(at) + "-" + node;
    }

    /**
     * Copies a backup and reads it back. After a failure, removes what it has written if it can.
     *
     * @throws Failure if the path is taken
     */
    void write(String path, Backup backup, Function<BackupFile, InputStream> source) throws IOException {
        List<BackupFile> files = backup.files();
        if (!files.stream().map(BackupFile::name).allMatch(FILE.asMatchPredicate())) {
            throw Failure.rejected("the node offers files that this version does not know: use the node's version");
        }
        // Of two commands with the same path, only one can create the first file.
        BackupFile first = files.get(0);
        if (!storage.list(path).isEmpty()
                || !storage.create(path + "/" + first.name(), () -> source.apply(first), first.bytes())) {
            throw Failure.rejected("'" + path + "' in " + storage + " is not empty: choose another name");
        }
        try {
            for (BackupFile file : files) {
                String name = path + "/" + file.name();
                if (!file.equals(first)) {
                    storage.create(name, () -> source.apply(file), file.bytes());
                }
                if (!sha256(name).equals(Optional.of(file.sha256()))) {
                    throw new IOException("the copy of " + file.name() + " does not match its checksum");
                }
            }
            if (!storage.list(path)
                    .containsAll(
                            files.stream().map(file -> path + "/" + file.name()).toList())) {
                throw new IOException("another command has deleted the backup while it was being written");
            }
        } catch (IOException | RuntimeException e) {
            try {
                delete(path);
            } catch (IOException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            throw e;
        }
    }

    /** Deletes what killed commands have left in a series, given a node that has just begun a new backup. */
    void deleteAbandoned(String series, String node, Instant now) throws IOException {
        for (Dated backup : list(series, false)) {
            Instant before = backup.node.equals(node) ? now : now.minus(ABANDONED_AFTER);
            if (backup.time.compareTo(TIME.format(before)) < 0) {
                delete(backup.path);
            }
        }
    }

    /** Returns the paths of the complete backups in a series that are older than a time, oldest first. */
    List<String> olderThan(String series, Instant time) throws IOException {
        List<String> older = new ArrayList<>();
        for (Dated backup : list(series, true)) {
            if (backup.time.compareTo(TIME.format(time)) < 0 && !isRenamed(backup)) {
                older.add(backup.path);
            }
        }
        return older;
    }

    /** An operator who adds a word to a backup's name wants to keep it. */
    private boolean isRenamed(Dated backup) throws IOException {
        byte[] manifest = storage.read(backup.path + "/" + MANIFEST).orElse(new byte[0]);
        return new String(manifest, StandardCharsets.UTF_8)
                .lines()
                .anyMatch(line -> line.startsWith("replica ") && !line.contains("/" + backup.node + "/"));
    }

    private List<Dated> list(String series, boolean complete) throws IOException {
        return storage.list(series).stream()
                .map(DATED_FILE::matcher)
                .filter(Matcher::matches)
                .collect(Collectors.toMap(
                        file -> new Dated(file.group(1), file.group(2), file.group(3)),
                        file -> file.group(4).equals(MANIFEST),
                        Boolean::logicalOr))
                .entrySet()
                .stream()
                .filter(backup -> backup.getValue() == complete && !storage.isLink(backup.getKey().path))
                .map(Map.Entry::getKey)
                .sorted(Comparator.comparing(Dated::path))
                .toList();
    }

    void delete(String path) throws IOException {
        storage.delete(List.of(path + "/" + MANIFEST));
        storage.delete(storage.list(path).stream()
                // A directory deletes the temporary file of an interrupted write by its final name.
                .map(name -> name.replaceFirst("\\.[0-9]+\\.partial$", ""))
                .filter(name -> FILE.matcher(name.substring(path.length() + 1)).matches())
                .toList());
        // A command that seemed dead may have written the manifest meanwhile. The other name removes an empty folder.
        storage.delete(List.of(path + "/" + MANIFEST, path + "/db/CURRENT"));
    }

    /** Reads a file and returns its SHA-256, or empty if it is missing. */
    public Optional<String> sha256(String name) throws IOException {
        MessageDigest digest = Chain.sha256();
        return copy(name, new DigestOutputStream(OutputStream.nullOutputStream(), digest))
                ? Optional.of(HexFormat.of().formatHex(digest.digest()))
                : Optional.empty();
    }

    private boolean copy(String name, OutputStream out) throws IOException {
        try (out;
                InputStream in = storage.open(name).orElse(null)) {
            if (in != null) {
                in.transferTo(out);
            }
            return in != null;
        }
    }

    /**
     * Returns the files of the backup that is at the top level of this location.
     *
     * @throws Failure if there is no complete one, with a list of those further down
     */
    public List<String> files() throws IOException {
        List<String> all = storage.list("");
        if (!all.contains(MANIFEST)) {
            String below = all.stream()
                    .filter(name -> name.endsWith("/" + MANIFEST))
                    .sorted()
                    .map(name -> " " + storage + name.substring(0, name.lastIndexOf('/')))
                    .collect(Collectors.joining());
            throw Failure.usage(storage + " is not a complete backup: specify "
                    + (below.isEmpty() ? "s3://BUCKET to list the backups in a bucket" : "one of" + below));
        }
        return all.stream().filter(FILE.asMatchPredicate()).toList();
    }

    /** Copies one of the {@link #files} into a directory, without verifying it. */
    public void download(String name, Path dir) throws IOException {
        PrivateFiles.createDirectories(dir.resolve(name).getParent());
        copy(name, PrivateFiles.newOutputStream(dir.resolve(name)));
    }
}
