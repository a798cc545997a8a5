package dev.likewise.node.runtime.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a power failure could leave of a data directory: everything except the unsynced tail of the WAL. */
final class DiskImage {
    private DiskImage() {}

    /** Returns where the records of each WAL segment end. A sync that starts now makes at least that much durable. */
    static Map<String, Long> walBytes(Path dir) {
        Map<String, Long> sizes = new TreeMap<>();
        for (Path file : segments(dir)) {
            try {
                sizes.put(file.getFileName().toString(), (long) recordsEnd(Files.readAllBytes(file)));
            } catch (NoSuchFileException checkpointed) {
                // Its records are in the table files.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return sizes;
    }

    /** Returns the offset of the zeros that follow a segment's records. */
    static int recordsEnd(byte[] segment) {
        int end = 0;
        while (end + WriteAheadLog.HEADER_BYTES <= segment.length) {
            int length = changesLength(segment, end);
            if (length <= 0 || length > segment.length - end - WriteAheadLog.HEADER_BYTES) {
                break;
            }
            end += WriteAheadLog.HEADER_BYTES + length;
        }
        return end;
    }

    static int changesLength(byte[] segment, int record) {
        return ByteBuffer.wrap(segment).getInt(record + 2 * Integer.BYTES);
    }

    /** Returns the content of each file of a store. */
    static Map<String, ByteBuffer> content(Path dir) throws IOException {
        Map<String, ByteBuffer> content = new TreeMap<>();
        for (Path file : files(dir.resolve("db"))) {
            content.put(file.getFileName().toString(), ByteBuffer.wrap(Files.readAllBytes(file)));
        }
        return content;
    }

    /** Returns the WAL segments in a data directory, oldest first. */
    static List<Path> segments(Path dir) {
        return files(dir.resolve("db")).stream()
                .filter(file -> file.toString().endsWith(WriteAheadLog.SUFFIX))
                .toList();
    }

    static List<Path> files(Path dir) {
        try (Stream<Path> files = Files.list(dir)) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies a directory that is in use, as the end of the process would leave it. */
    static void copy(Path from, Path to) {
        try {
            Path source = from.resolve("db");
            Path target = Files.createDirectories(to.resolve("db"));
            while (!copied(source, target)) {
                for (Path file : files(target)) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Copies a directory that is in use, and tears the newest WAL segment at any byte after its durable part. Older
     * segments were synced when they ended.
     *
     * @param durable from {@link #walBytes}
     */
    static void copy(Path from, Path to, Map<String, Long> durable, SplittableRandom random) {
        copy(from, to);
        List<Path> segments = segments(to);
        if (!segments.isEmpty()) {
            Path newest = segments.get(segments.size() - 1);
            tear(
                    newest,
                    Math.toIntExact(durable.getOrDefault(newest.getFileName().toString(), 0L)),
                    random);
        }
    }

    /** Copies all files. Returns false if a concurrent flush or compaction made the copy inconsistent. */
    private static boolean copied(Path source, Path target) throws IOException {
        List<Path> before = files(source);
        try {
            for (Path file : before) {
                if (!file.endsWith("LOCK")) {
                    Files.copy(file, target.resolve(file.getFileName()));
                }
            }
        } catch (NoSuchFileException e) {
            return false;
        }
        return files(source).equals(before);
    }

    /** The file may end early, lack the last writes, or lack only some of them, because a disk reorders writes. */
    private static void tear(Path segment, int durable, SplittableRandom random) {
        try {
            byte[] bytes = Files.readAllBytes(segment);
            int end = recordsEnd(bytes);
            int torn = random.nextInt(durable, end + 1);
            switch (random.nextInt(3)) {
                case 0 -> bytes = Arrays.copyOf(bytes, torn);
                case 1 -> Arrays.fill(bytes, torn, end, (byte) 0);
                default -> Arrays.fill(bytes, torn, random.nextInt(torn, end + 1), (byte) 0);
            }
            Files.write(segment, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
