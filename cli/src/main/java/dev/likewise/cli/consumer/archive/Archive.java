package dev.likewise.cli.consumer.archive;

import dev.likewise.cli.shell.ExitCode;
import dev.likewise.cli.shell.Failure;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.Change;
import dev.likewise.node.json.JsonException;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import dev.likewise.replication.wire.Chain;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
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
 * The format of an archive: files of changes, and numbered commits that list these files. A file counts only when a
 * commit lists it, and the commit with the highest number has the cursor. Of two writers, only one can create the next
 * commit. So neither a kill nor a second archiver can leave a cursor without its files.
 *
 * <p>Before it uploads files, a writer lists them in a manifest. Retention deletes only files that a manifest lists,
 * so it finds the files of a killed writer, and never touches those of other programs.
 *
 * <pre>
 * manifests/000000000042-HASH.json.gz
 * commits/000000000042.json.gz
 * exports/2026-01-31/shard-0003/000000000041-HASH.ndjson.gz
 * changes/2026-01-31/shard-0003/000000000042-HASH.ndjson.gz
 * </pre>
 */
record Archive(Target target) {
    /** No file has more bytes when it is unpacked. A reader keeps one file in memory. */
    static final int PLAIN_BYTES_MAX = 64 << 20;

    private static final String MARK = "likewise-archive";
    private static final byte[] FORMAT = Ids.utf8("format 1\n");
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
     * One step of the archive.
     *
     * @param number from 1, without gaps
     * @param cursor where the changes go on; empty until the first export is complete
     * @param exportFirst the first commit of the newest complete export; 0 if there is none
     * @param exportLast the last commit of that export
     * @param exportedAt when that export began
     * @param replicas see {@link dev.likewise.cli.consumer.Follower#replicas}
     */
    record Commit(
            long number,
            Instant at,
            String cursor,
            long exportFirst,
            long exportLast,
            Instant exportedAt,
            List<String> replicas,
            List<Part> files) {
        /** The state of an archive without commits. */
        static final Commit NONE = new Commit(0, Instant.EPOCH, "", 0, 0, Instant.EPOCH, List.of(), List.of());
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
    static final class Damage extends Failure {
        private static final long serialVersionUID = 1L;

        Damage(String message, Throwable cause) {
            super(ExitCode.NO, message, cause);
        }
    }

    /**
     * Marks an empty target as an archive, and tests that it keeps two writers apart.
     *
     * @throws Failure if the target has files but is no archive; it is then unchanged
     */
    void prepare() throws IOException {
        // In this order, because another archiver may be starting too, and writes the mark first.
        Optional<String> first = target.topLevel().stream().min(Comparator.naturalOrder());
        if (first.isPresent() && target.read(MARK).isEmpty()) {
            throw Failure.usage(target + " is not empty and is not an archive (it contains '" + first.get()
                    + "'): give an empty directory, or a prefix that nothing else uses");
        }
        target.create(MARK, FORMAT);
        checkFormat();
        if (target.create(MARK, FORMAT)) {
            throw Failure.usage(target + " has replaced a file in spite of If-None-Match, so two archivers could damage"
                    + " the archive: use a server that has conditional writes");
        }
    }

    /** @throws Failure unless the target holds an archive that this version knows */
    void checkFormat() throws IOException {
        byte[] format = target.read(MARK)
                .orElseThrow(() -> Failure.usage(
                        target + " has no file " + MARK + ": give the place that 'likewise archive --to' has got"));
        if (!Arrays.equals(format, FORMAT)) {
            throw Failure.usage(target + " has an unknown format: use the version of likewise that has written it");
        }
    }

    /** Names packed registers for a commit that is still to come. The name has the hash, so writers cannot collide. */
    static Part partOf(long commit, Instant at, boolean export, int shard, byte[] packed) {
        String hash = sha256(packed);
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

    /** Writes a manifest, which must come before its files. Returns false if it exists, as after a lost response. */
    boolean announce(Manifest manifest) throws IOException {
        byte[] packed = pack(List.of(Ids.utf8(JsonText.of(manifest) + "\n")));
        return target.create(nameOf(manifest.commit(), packed), packed);
    }

    /** @throws Damage unless the file is as its commit says */
    List<Change> read(Part part) throws IOException {
        byte[] packed = require(part.name());
        if (!sha256(packed).equals(part.sha256())) {
            throw damaged(part.name(), null);
        }
        try {
            return Change.decode(unpack(packed));
        } catch (IOException | JsonException e) {
            throw damaged(part.name(), e);
        }
    }

    /** Returns false if another writer has taken the number. May be repeated after an exception. */
    boolean append(Commit commit) throws IOException {
        String name = nameOf(commit.number());
        byte[] packed = pack(List.of(Ids.utf8(JsonText.of(commit) + "\n")));
        // An earlier try may have worked although its answer was lost.
        return target.create(name, packed)
                || Arrays.equals(packed, target.read(name).orElse(null));
    }

    /** Whether there is a commit with this number. */
    boolean has(long number) throws IOException {
        return target.read(nameOf(number)).isPresent();
    }

    /** @throws Damage if the commit is missing, or fails the checksum of gzip */
    Commit commit(long number) throws IOException {
        String name = nameOf(number);
        byte[] packed = require(name);
        try {
            Commit commit = JsonObject.read(unpack(packed)).as(Commit.class);
            if (commit.number() == number && areParts(commit.files())) {
                return commit;
            }
            throw damaged(name, null);
        } catch (IOException | JsonException e) {
            throw damaged(name, e);
        }
    }

    /** The commit with the highest number. */
    Commit newest() throws IOException {
        List<Long> numbers = numbers();
        return numbers.isEmpty() ? Commit.NONE : commit(numbers.get(numbers.size() - 1));
    }

    /** The last commit that is not after a time, and can be read. */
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
            } catch (Damage skipped) {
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

    /** Deletes the archive's own files that a rebuild of this time, or of a later time, does not need. */
    void dropBefore(Instant time) throws IOException {
        long first = newestUntil(time).exportFirst();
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
        for (long number : numbers().stream().filter(one -> one < first).toList()) {
            try {
                // This also covers the files of a manifest that is damaged.
                commit(number).files().forEach(part -> parts.add(part.name()));
                records.add(nameOf(number));
            } catch (Damage e) {
                LOG.warn("Retention skips a commit: {}", e.getMessage());
            }
        }
        if (!records.isEmpty()) {
            target.delete(parts.stream().distinct().toList());
            // Last, because they tell the next call what is left.
            target.delete(records);
        }
    }

    /** Empty if the file is gone, or is not a manifest that an archiver wrote. */
    private Optional<Manifest> manifest(String name) throws IOException {
        Optional<byte[]> packed = target.read(name);
        if (packed.isEmpty()) {
            return Optional.empty();
        }
        try {
            Manifest manifest = JsonObject.read(unpack(packed.get())).as(Manifest.class);
            if (nameOf(manifest.commit(), packed.get()).equals(name) && areParts(manifest.files())) {
                return Optional.of(manifest);
            }
        } catch (IOException | JsonException e) {
            // Reported below.
        }
        LOG.warn("Retention skips {}, which is damaged in {}", name, target);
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
        return target.read(name).orElseThrow(() -> new Damage(name + " is missing in " + target, null));
    }

    private Damage damaged(String name, Exception cause) {
        return new Damage(name + " is damaged in " + target, cause);
    }

    static byte[] pack(List<byte[]> pieces) {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            for (byte[] piece : pieces) {
                out.write(piece);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("a stream in memory does not fail", e);
        }
        return packed.toByteArray();
    }

    private static byte[] unpack(byte[] packed) throws IOException {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(packed))) {
            byte[] plain = in.readNBytes(PLAIN_BYTES_MAX);
            // Only the read at the end tests the checksum.
            if (in.read() >= 0) {
                throw new IOException("more than " + PLAIN_BYTES_MAX + " bytes");
            }
            return plain;
        }
    }

    private static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(Chain.sha256().digest(bytes));
    }
}
