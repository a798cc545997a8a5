package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.consumer.FeedLine;
import dev.likewise.cli.shell.CommandJson;
import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Ids;
import dev.likewise.replication.wire.Chain;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The archive format: data files, and numbered commits that list them. A file is part of the archive only once a commit
 * lists it, and the commit with the highest number holds the cursor. Only one of two concurrent writers can create the
 * next commit, so neither a crash nor a second archiver can leave a cursor without its files.
 *
 * <p>A writer lists its files in a manifest before uploading them. Retention deletes only files that a manifest lists,
 * so it finds the files of a crashed writer and never touches those of other programs.
 *
 * <pre>
 * manifests/000000000042-HASH.json.gz
 * commits/000000000042.json.gz
 * exports/2026-01-31/shard-0003/000000000041-HASH.ndjson.gz
 * changes/2026-01-31/shard-0003/000000000042-HASH.ndjson.gz
 * </pre>
 */
record Archive(ArchiveStorage target) {
    /** The maximum uncompressed size of a file. A reader holds one file in memory. */
    static final int UNCOMPRESSED_BYTES_MAX = 64 << 20;

    private static final String MARKER_FILE = "likewise-archive";
    private static final byte[] FORMAT = Ids.utf8("format 2\n");
    private static final String COMMITS = "commits";
    private static final String MANIFESTS = "manifests";
    private static final String EXPORTS = "exports";
    private static final String CHANGES = "changes";
    private static final Pattern COMMIT = Pattern.compile("commits/([0-9]{12})\\.json\\.gz");
    private static final Pattern PART =
            Pattern.compile("(exports|changes)/[0-9-]{10}/shard-[0-9]{4}/[0-9]{12}-[0-9a-f]{16}\\.ndjson\\.gz");
    private static final Pattern MANIFEST = Pattern.compile("manifests/([0-9]{12})-[0-9a-f]{16}\\.json\\.gz");
    private static final Logger LOG = LoggerFactory.getLogger(Archive.class);

    /**
     * One commit of the archive.
     *
     * @param number starts at 1, without gaps
     * @param expires until then, no archiver deletes what a rebuild to this commit needs
     * @param cursor where the change feed resumes, and in which cluster; empty until the first export is complete
     * @param exportFirst the first commit of the latest complete export; 0 if there is none
     * @param exportLast the last commit of that export
     * @param exportedAt when that export began
     */
    record Commit(
            long number,
            Instant at,
            Instant expires,
            String cursor,
            long exportFirst,
            long exportLast,
            Instant exportedAt,
            List<Part> files) {
        /** The state of an archive without commits. */
        static final Commit NONE = new Commit(0, Instant.EPOCH, Instant.EPOCH, "", 0, 0, Instant.EPOCH, List.of());
    }

    /** One file with registers of one shard. */
    record Part(String name, String sha256) {
        boolean isExport() {
            return name.startsWith(EXPORTS);
        }
    }

    /** The files that one writer is about to upload for a commit. */
    record Manifest(long commit, List<Part> files) {}

    /** A file of the archive is missing or damaged. */
    static final class DamagedArchiveException extends Failure {
        private static final long serialVersionUID = 1L;

        DamagedArchiveException(String message, Throwable cause) {
            super(ExitCode.NO, message, cause);
        }
    }

    /**
     * Marks an empty target as an archive, and verifies that it supports conditional writes.
     *
     * @throws Failure if the target has files but is not an archive, in which case it is left unchanged
     */
    void prepare() throws IOException {
        // The order matters, because another archiver may be starting too, and it writes the marker first.
        Optional<String> first = target.topLevel().stream().min(Comparator.naturalOrder());
        if (first.isPresent() && target.read(MARKER_FILE).isEmpty()) {
            throw Failure.usage(target + " is not empty and is not an archive (it contains '" + first.get()
                    + "'): specify an empty directory, or a prefix that nothing else uses");
        }
        target.create(MARKER_FILE, FORMAT);
        checkFormat();
        if (target.create(MARKER_FILE, FORMAT)) {
            throw Failure.usage(target + " has replaced a file in spite of If-None-Match, so two archivers could damage"
                    + " the archive: use a server that has conditional writes");
        }
    }

    /**
     * @throws Failure unless the target holds an archive in a format that this version supports
     */
    void checkFormat() throws IOException {
        byte[] format = target.read(MARKER_FILE)
                .orElseThrow(() -> Failure.usage(target + " has no file " + MARKER_FILE
                        + ": specify the location that was passed to 'likewise archive --to'"));
        if (!Arrays.equals(format, FORMAT)) {
            throw Failure.usage(target + " has an unknown format: use the version of likewise that wrote it");
        }
    }

    /** Names a compressed file for an upcoming commit. The name includes the hash, so writers cannot collide. */
    static Part partOf(long commit, Instant at, boolean export, int shard, byte[] compressed) {
        String hash = sha256(compressed);
        String name = String.format(
                Locale.ROOT,
                "%s/%s/shard-%04d/%012d-%.16s.ndjson.gz",
                export ? EXPORTS : CHANGES,
                LocalDate.ofInstant(at, ZoneOffset.UTC),
                shard,
                commit,
                hash);
        return new Part(name, hash);
    }

    /**
     * Writes a manifest, which must precede its files. Returns false if it exists, for example after a lost response.
     */
    boolean writeManifest(Manifest manifest) throws IOException {
        byte[] compressed = compress(List.of(Ids.utf8(CommandJson.text(manifest) + "\n")));
        return target.create(nameOf(manifest.commit(), compressed), compressed);
    }

    /**
     * @throws DamagedArchiveException if the file does not match its commit
     */
    List<FeedLine> read(Part part) throws IOException {
        byte[] compressed = require(part.name());
        if (!sha256(compressed).equals(part.sha256())) {
            throw damaged(part.name(), null);
        }
        try {
            return new String(decompress(compressed), StandardCharsets.UTF_8)
                    .lines()
                    .map(FeedLine::parse)
                    .toList();
        } catch (IOException | IllegalArgumentException e) {
            throw damaged(part.name(), e);
        }
    }

    /** Appends a commit, or returns false if another writer has taken its number. May be retried after an exception. */
    boolean append(Commit commit) throws IOException {
        String name = nameOf(commit.number());
        byte[] compressed = compress(List.of(Ids.utf8(CommandJson.text(commit) + "\n")));
        // An earlier attempt may have succeeded even though its response was lost.
        return target.create(name, compressed)
                || Arrays.equals(compressed, target.read(name).orElse(null));
    }

    /** Whether there is a commit with this number. */
    boolean has(long number) throws IOException {
        return target.read(nameOf(number)).isPresent();
    }

    /** @throws DamagedArchiveException if the commit is missing, or fails the checksum of gzip */
    Commit commit(long number) throws IOException {
        String name = nameOf(number);
        byte[] compressed = require(name);
        try {
            Commit commit = CommandJson.read(decompress(compressed), Commit.class);
            if (commit.number() == number && areParts(commit.files())) {
                return commit;
            }
            throw damaged(name, null);
        } catch (IOException e) {
            throw damaged(name, e);
        }
    }

    /** The commit with the highest number. */
    Commit newest() throws IOException {
        List<Long> numbers = numbers();
        return numbers.isEmpty() ? Commit.NONE : commit(numbers.get(numbers.size() - 1));
    }

    /** Returns the latest readable commit at or before a time. */
    Commit newestUntil(Instant time) throws IOException {
        List<Long> numbers = new ArrayList<>(numbers());
        Commit found = Commit.NONE;
        while (!numbers.isEmpty()) {
            int middle = numbers.size() / 2;
            try {
                Commit commit = commit(numbers.get(middle));
                boolean fits = !commit.at().isAfter(time);
                found = fits ? commit : found;
                numbers = fits ? numbers.subList(middle + 1, numbers.size()) : numbers.subList(0, middle);
            } catch (DamagedArchiveException skipped) {
                // If a rebuild needs this commit, it reports the damage.
                numbers.remove(middle);
            }
        }
        return found;
    }

    private List<Long> numbers() throws IOException {
        return target.list(COMMITS).stream()
                .map(COMMIT::matcher)
                .filter(Matcher::matches)
                .map(name -> Long.valueOf(name.group(1)))
                .sorted()
                .toList();
    }

    /**
     * Deletes those of the archive's own files that are needed neither to rebuild to a time within {@code keep}, nor by
     * a commit that has not expired.
     */
    void dropExpired(Instant now, Duration keep) throws IOException {
        long first = newestUntil(now.minus(keep)).exportFirst();
        List<Commit> expired = new ArrayList<>();
        for (long number : numbers()) {
            if (number >= first) {
                break;
            }
            try {
                Commit commit = commit(number);
                if (commit.expires().isAfter(now)) {
                    // A rebuild to a time just before this commit starts from the export of the previous one.
                    first = expired.isEmpty()
                            ? 0
                            : expired.get(expired.size() - 1).exportFirst();
                } else {
                    expired.add(commit);
                }
            } catch (DamagedArchiveException e) {
                LOG.warn("Retention skipped a commit: {}", e.getMessage());
            }
        }
        List<String> parts = new ArrayList<>();
        List<String> records = new ArrayList<>();
        for (String name : target.list(MANIFESTS)) {
            Matcher numbered = MANIFEST.matcher(name);
            if (numbered.matches() && Long.parseLong(numbered.group(1)) < first) {
                manifest(name).ifPresent(manifest -> {
                    manifest.files().forEach(part -> parts.add(part.name()));
                    records.add(name);
                });
            }
        }
        for (Commit commit : expired) {
            if (commit.number() < first) {
                // This also covers the files of a manifest that is damaged.
                commit.files().forEach(part -> parts.add(part.name()));
                records.add(nameOf(commit.number()));
            }
        }
        if (!records.isEmpty()) {
            target.delete(parts.stream().distinct().toList());
            // Delete these last, because the next call needs them to find what is left.
            target.delete(records);
        }
    }

    /** Empty if the file is gone, or is not a manifest that an archiver wrote. */
    private Optional<Manifest> manifest(String name) throws IOException {
        Optional<byte[]> compressed = target.read(name);
        if (compressed.isEmpty()) {
            return Optional.empty();
        }
        try {
            Manifest manifest = CommandJson.read(decompress(compressed.get()), Manifest.class);
            if (nameOf(manifest.commit(), compressed.get()).equals(name) && areParts(manifest.files())) {
                return Optional.of(manifest);
            }
        } catch (IOException e) {
            // Reported below.
        }
        LOG.warn("Retention skipped {}, which is damaged in {}", name, target);
        return Optional.empty();
    }

    private static boolean areParts(List<Part> files) {
        return files.stream().allMatch(part -> PART.matcher(part.name()).matches());
    }

    private static String nameOf(long commit, byte[] manifest) {
        return String.format(Locale.ROOT, "%s/%012d-%.16s.json.gz", MANIFESTS, commit, sha256(manifest));
    }

    private static String nameOf(long number) {
        return String.format(Locale.ROOT, "%s/%012d.json.gz", COMMITS, number);
    }

    private byte[] require(String name) throws IOException {
        return target.read(name)
                .orElseThrow(() -> new DamagedArchiveException(name + " is missing from " + target, null));
    }

    private DamagedArchiveException damaged(String name, Exception cause) {
        return new DamagedArchiveException(name + " is damaged in " + target, cause);
    }

    static byte[] compress(List<byte[]> pieces) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            for (byte[] piece : pieces) {
                out.write(piece);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("an in-memory stream cannot fail", e);
        }
        return compressed.toByteArray();
    }

    private static byte[] decompress(byte[] compressed) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            byte[] plain = in.readNBytes(UNCOMPRESSED_BYTES_MAX);
            // The checksum is verified only when the end of the stream is read.
            if (in.read() >= 0) {
                throw new IOException("more than " + UNCOMPRESSED_BYTES_MAX + " bytes");
            }
            return plain;
        }
    }

    private static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(Chain.sha256().digest(bytes));
    }
}
