package dev.likewise.cli.backup;

import dev.likewise.cli.backup.StoredBackup.State;
import dev.likewise.cli.consumer.archive.ArchiveStorage;
import dev.likewise.cli.shell.Failure;
import dev.likewise.client.Admin.Backup;
import dev.likewise.client.Admin.BackupFile;
import dev.likewise.common.CheckedText;
import dev.likewise.common.PrivateFiles;
import dev.likewise.replication.wire.Chain;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The backups in a directory or a bucket, which have the same layout. Several commands may use it at once. Blocks.
 *
 * <p>A backup is complete exactly if it has its manifest, which is therefore written last and deleted first. Its file
 * {@code expiry} is written just before the manifest and deleted last, and alone decides when it may be deleted. That
 * file names the backup's path, so a backup that an operator has renamed or moved never expires.
 */
public record BackupLocation(ArchiveStorage storage) {
    public static final String MANIFEST = "backup";
    public static final String SUMS = "SHA256SUMS";

    private static final String EXPIRY = "expiry";
    private static final String NEVER = "never";

    /** No other file is ever written or deleted. */
    private static final Pattern FILE = Pattern.compile("backup|expiry|SHA256SUMS|visitor\\.key|db/\\w[\\w.-]*");

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern DATED = Pattern.compile("(?:.*/)?([0-9]{8}T[0-9]{6}\\.[0-9]{3}Z)-([^/]+)");
    /** Splits a file's name into the path of the backup that it would belong to, and the rest. */
    private static final Pattern IN_BACKUP = Pattern.compile("(?:(.*?)/)??((?:db/)?[^/]+)");
    /** Until then, an incomplete backup of another node may still be in progress. */
    private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

    /** Returns the path of a backup that retention applies to. */
    static String datedPath(String series, Instant at, String node) {
        return series + "/" + TIME.format(at) + "-" + node;
    }

    /**
     * Copies a backup and reads it back. After a failure, removes what it has written if it can.
     *
     * @param expires empty if it is never to be deleted
     * @throws Failure if the path is taken
     */
    void write(String path, Backup backup, Optional<Instant> expires, Function<BackupFile, InputStream> source)
            throws IOException {
        List<BackupFile> files = backup.files();
        if (!files.stream().map(BackupFile::name).allMatch(FILE.asMatchPredicate())) {
            throw Failure.rejected("the node offers files that this version does not know: use the node's version");
        }
        // Of two commands with the same path, only one can create the first file.
        BackupFile first = files.get(0);
        if (!storage.list(path).isEmpty()
                || !storage.create(
                        path + "/" + first.name(), () -> source.apply(first), first.bytes(), first.sha256())) {
            throw Failure.rejected("'" + path + "' in " + storage + " is not empty: choose another name");
        }
        try {
            for (BackupFile file : files) {
                String name = path + "/" + file.name();
                if (file.name().equals(MANIFEST)) {
                    storage.create(path + "/" + EXPIRY, expiry(path, expires));
                }
                if (!file.equals(first)) {
                    storage.create(name, () -> source.apply(file), file.bytes(), file.sha256());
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

    static byte[] expiry(String path, Optional<Instant> expires) {
        return CheckedText.encode(List.of(
                "likewise expiry 1",
                "path " + path,
                "expires " + expires.map(Instant::toString).orElse(NEVER)));
    }

    /**
     * Deletes what killed commands have left in a series, given a node that has just begun a new backup. That node no
     * longer offers the manifests of its earlier ones, so those that have no expiry yet can never become complete.
     */
    void deleteAbandoned(String series, String node, Instant now) throws IOException {
        for (Map.Entry<String, Map<String, Long>> backup : folders(series).entrySet()) {
            String path = backup.getKey();
            Matcher dated = DATED.matcher(path);
            if (isScheduled(series, path)
                    && dated.matches()
                    && Stream.of(MANIFEST, EXPIRY).noneMatch(backup.getValue()::containsKey)) {
                Instant before = dated.group(2).equals(node) ? now : now.minus(ABANDONED_AFTER);
                if (dated.group(1).compareTo(TIME.format(before)) < 0) {
                    delete(path);
                }
            }
        }
    }

    /** Returns the backups that retention applies to in a series, oldest first. */
    List<StoredBackup> scheduled(String series) throws IOException {
        return list(series).stream()
                .filter(backup -> isScheduled(series, backup.path()))
                .toList();
    }

    /** Someone may use a folder inside the series as another location. */
    private boolean isScheduled(String series, String path) {
        return path.lastIndexOf('/') == series.length() && !storage.isLink(path);
    }

    /** Returns the backups at any depth below a folder, in the order of their paths. */
    List<StoredBackup> list(String folder) throws IOException {
        return folders(folder).entrySet().stream()
                .map(backup -> describe(backup.getKey(), backup.getValue()))
                .toList();
    }

    /** Returns the sizes of the files in each folder that looks like a backup. */
    private SortedMap<String, Map<String, Long>> folders(String below) throws IOException {
        SortedMap<String, Map<String, Long>> folders = new TreeMap<>();
        storage.sizes(below).forEach((name, bytes) -> {
            Matcher file = IN_BACKUP.matcher(name);
            if (file.matches() && FILE.matcher(file.group(2)).matches()) {
                folders.computeIfAbsent(file.group(1) == null ? "" : file.group(1), none -> new HashMap<>())
                        .put(file.group(2), bytes);
            }
        });
        folders.entrySet().removeIf(folder -> {
            Set<String> files = folder.getValue().keySet();
            boolean hasStore = files.stream().anyMatch(name -> name.startsWith("db/"));
            return !DATED.matcher(folder.getKey()).matches()
                    && !(hasStore && (files.contains(SUMS) || files.contains(MANIFEST)));
        });
        return folders;
    }

    private StoredBackup describe(String path, Map<String, Long> files) {
        Map<String, String> manifest = fields(path, MANIFEST, "likewise backup 1");
        Map<String, String> expiry = fields(path, EXPIRY, "likewise expiry 1");
        Optional<Instant> expires = time(expiry.get("expires"));
        boolean readable = (!files.containsKey(MANIFEST) || !manifest.isEmpty())
                && (!files.containsKey(EXPIRY) || expires.isPresent() || NEVER.equals(expiry.get("expires")));
        boolean isInPlace = address(path).endsWith("/" + expiry.get("path")) && !storage.isLink(path);
        return new StoredBackup(
                path,
                time(manifest.get("at")),
                Optional.ofNullable(manifest.get("cluster")),
                Optional.ofNullable(manifest.get("replica")).map(replica -> replica.replaceFirst("/[^/]*$", "")),
                files.entrySet().stream()
                        .filter(file -> !file.getKey().equals(EXPIRY))
                        .mapToLong(Map.Entry::getValue)
                        .sum(),
                expires.filter(any -> readable && isInPlace),
                !readable ? State.UNREADABLE : manifest.isEmpty() ? State.INCOMPLETE : State.COMPLETE);
    }

    /** Reads a file with a title, and a name and a value on each line. Returns nothing if that fails for any reason. */
    private Map<String, String> fields(String path, String file, String title) {
        Map<String, String> fields = new HashMap<>();
        try {
            storage
                    .read(path.isEmpty() ? file : path + "/" + file)
                    .flatMap(CheckedText::decode)
                    .filter(lines -> lines.get(0).equals(title))
                    .orElse(List.of())
                    .stream()
                    .map(line -> line.split(" ", 2))
                    .filter(words -> words.length == 2)
                    .forEach(words -> fields.put(words[0], words[1]));
        } catch (IOException e) {
            // The backup is reported as unreadable, and must not hide the others.
        }
        return fields;
    }

    private static Optional<Instant> time(String text) {
        try {
            return Optional.ofNullable(text).map(Instant::parse);
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** Returns the directory or URL of a backup, as other commands accept it. */
    String address(String path) {
        return storage.toString().replaceFirst("/*$", "") + (path.isEmpty() ? "" : "/" + path);
    }

    /** Deletes a backup. If that is interrupted, what remains is incomplete and still has its expiry. */
    void delete(String path) throws IOException {
        List<String> data = new ArrayList<>(ownFiles(path));
        data.remove(path + "/" + EXPIRY);
        if (data.remove(path + "/" + MANIFEST)) {
            storage.delete(List.of(path + "/" + MANIFEST));
        }
        // Naming a file in db also removes that folder if it is already empty.
        storage.delete(Stream.concat(data.stream(), Stream.of(path + "/db/CURRENT"))
                .distinct()
                .toList());
        // Besides the expiry, a command that seemed dead may have written more meanwhile.
        storage.delete(ownFiles(path));
    }

    private List<String> ownFiles(String path) throws IOException {
        return storage.list(path).stream()
                // A directory deletes the temporary file of an interrupted write by its final name.
                .map(name -> name.replaceFirst("\\.[0-9]+\\.partial$", ""))
                .filter(name -> FILE.matcher(name.substring(path.length() + 1)).matches())
                .distinct()
                .toList();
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
     * @throws Failure if there is no complete one
     */
    public List<String> files() throws IOException {
        List<String> all = storage.list("");
        if (!all.contains(MANIFEST)) {
            throw Failure.usage(storage + " is not a complete backup: choose one from 'likewise backup list "
                    + address("").replaceFirst("^(s3://[^/]+).*", "$1") + "', with the same --s3 options");
        }
        return all.stream().filter(FILE.asMatchPredicate()).toList();
    }

    /** Copies one of the {@link #files} into a directory, without verifying it. */
    public void download(String name, Path dir) throws IOException {
        PrivateFiles.createDirectories(dir.resolve(name).getParent());
        copy(name, PrivateFiles.newOutputStream(dir.resolve(name)));
    }
}
