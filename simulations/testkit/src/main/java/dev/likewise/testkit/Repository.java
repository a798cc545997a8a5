package dev.likewise.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The source files of this repository. */
public final class Repository {
    /** The absolute path of the checkout, which contains the working directory. */
    public static final Path ROOT = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
            .filter(directory -> Files.isDirectory(directory.resolve(".mvn")))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("run the tests in a directory of the checkout"));

    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

    private Repository() {}

    /** Returns the directories of all Maven modules that have sources. */
    public static List<Path> modules() {
        return modulesIn(ROOT)
                .filter(module -> Files.isDirectory(module.resolve("src")))
                .toList();
    }

    private static Stream<Path> modulesIn(Path parent) {
        try {
            return MODULE.matcher(Files.readString(parent.resolve("pom.xml")))
                    .results()
                    .map(name -> parent.resolve(name.group(1)))
                    .flatMap(module -> Stream.concat(Stream.of(module), modulesIn(module)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the absolute paths of all files with one of these endings, excluding build output. */
    public static List<Path> files(String... endings) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                // Other processes create and delete files there during the walk.
                boolean generated = Stream.of("target", ".git", "node_modules").anyMatch(directory::endsWith);
                return generated ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile() && Stream.of(endings).anyMatch(file.toString()::endsWith)) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }
}
