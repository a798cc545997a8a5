package dev.likewise.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The frozen fixtures of the releases. See {@code simulations/compatibility/README.md}. */
public final class Releases {
    /** The data directory and the export of a candidate whose store no release reads. */
    public static final Path RC_1 = Repository.ROOT.resolve("simulations/compatibility/1.0.0-rc.1");

    private Releases() {}

    /** Returns the directory of each release. */
    public static List<Path> all() {
        try (Stream<Path> files = Files.list(Repository.ROOT.resolve("simulations/compatibility"))) {
            return files.filter(file -> file.getFileName().toString().matches("[0-9]+\\.[0-9]+"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Unpacks a release's {@code data} or {@code backup} into a directory of that name in {@code parent}. */
    public static Path unpack(Path release, String name, Path parent) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(release.resolve(name + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(parent.resolve(entry.getName()));
                } else {
                    Files.copy(zip, parent.resolve(entry.getName()));
                }
            }
        }
        return parent.resolve(name);
    }
}
