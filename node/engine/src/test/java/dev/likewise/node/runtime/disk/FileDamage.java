package dev.likewise.node.runtime.disk;

import static org.awaitility.Awaitility.await;

import dev.likewise.common.Trees;
import dev.likewise.replication.wire.Chain;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What a bad disk does to a file. Files are changed in place, so a process that has one open sees the damage. */
public enum FileDamage {
    FLIPPED_BIT,
    ZEROED_BLOCK,
    TRUNCATION,
    REMOVAL;

    private static final int BLOCK_BYTES = 4096;

    /** Damages a file at a random byte other than zero, which is usually padding, and returns its offset. */
    public int apply(Path file, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int[] live =
                IntStream.range(0, bytes.length).filter(at -> bytes[at] != 0).toArray();
        int offset = live.length == 0 ? 0 : live[(int) (random.nextDouble() * live.length)];
        int bit = 1 << random.nextInt(Byte.SIZE);
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            switch (this) {
                case FLIPPED_BIT -> {
                    out.seek(offset);
                    out.write(live.length == 0 ? bit : bytes[offset] ^ bit);
                }
                case ZEROED_BLOCK -> {
                    int start = offset - offset % BLOCK_BYTES;
                    out.seek(start);
                    out.write(new byte[Math.min(BLOCK_BYTES, bytes.length - start)]);
                }
                case TRUNCATION -> out.setLength(offset);
                case REMOVAL -> Files.delete(file);
            }
        }
        return offset;
    }

    /** Returns the relative paths of all files below a directory, sorted. */
    static List<String> files(Path dir) throws IOException {
        try (Stream<Path> all = Files.walk(dir)) {
            return all.filter(Files::isRegularFile)
                    .map(file -> dir.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    static Map<String, String> digests(Path dir) throws IOException {
        Map<String, String> digests = new TreeMap<>();
        for (String name : files(dir)) {
            digests.put(name, HexFormat.of().formatHex(Chain.sha256().digest(Files.readAllBytes(dir.resolve(name)))));
        }
        return digests;
    }

    /** Copies the files as {@code kill -9} would leave them, at a moment when they do not change. */
    public static void saveCrashImage(Path from, Path to) {
        await().ignoreExceptions().until(() -> digests(copy(from, to)).equals(digests(from)));
    }

    /** Replaces a directory with a copy of another. */
    public static Path copy(Path from, Path to) throws IOException {
        Trees.remove(to);
        for (String name : files(from)) {
            Files.createDirectories(to.resolve(name).getParent());
            Files.copy(from.resolve(name), to.resolve(name));
        }
        return to;
    }
}
