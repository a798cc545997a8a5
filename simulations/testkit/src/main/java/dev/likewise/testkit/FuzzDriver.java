package dev.likewise.testkit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The Jazzer entry point of {@code .ci/fuzz}. It runs several targets in one JVM, because starting Jazzer takes longer
 * than a short run of one target. The first byte of an input selects the target. The system property
 * {@code fuzz.corpora} names their corpus files, one on each line.
 */
public final class FuzzDriver {
    private static final List<FuzzCorpus> TARGETS = new ArrayList<>();

    private FuzzDriver() {}

    public static void fuzzerInitialize() throws ReflectiveOperationException {
        for (String file : System.getProperty("fuzz.corpora").split("\n")) {
            TARGETS.add(new FuzzCorpus(Path.of(file)));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) throws IllegalAccessException {
        if (input.length > 0) {
            TARGETS.get(Math.floorMod(input[0], TARGETS.size())).test(withoutSelector(input));
        }
    }

    public static void fuzzerTearDown() throws ReflectiveOperationException {
        for (FuzzCorpus target : TARGETS) {
            target.tearDown();
        }
    }

    private static byte[] withoutSelector(byte[] input) {
        return Arrays.copyOfRange(input, 1, input.length);
    }

    /**
     * Converts between corpora and libFuzzer's files. {@code unpack DIRECTORY} writes each saved input to a file, and
     * {@code pack FILE...} prints each file as a line of a corpus.
     */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        if (args[0].equals("pack")) {
            for (int i = 1; i < args.length; i++) {
                System.out.println(FuzzCorpus.encode(withoutSelector(Files.readAllBytes(Path.of(args[i])))));
            }
            return;
        }
        fuzzerInitialize();
        int files = 0;
        for (int target = 0; target < TARGETS.size(); target++) {
            for (byte[] input : TARGETS.get(target).inputs()) {
                ByteBuffer selected =
                        ByteBuffer.allocate(1 + input.length).put((byte) target).put(input);
                Files.write(Path.of(args[1], "saved-%04d".formatted(files++)), selected.array());
            }
        }
    }
}
