package dev.likewise.common;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Recursive operations on directories. They do not follow symbolic links, and they block on disk I/O. */
public final class Trees {

    private Trees() {}

    /** Makes a file's content, or the names in a directory, durable. */
    public static void force(Path path) throws IOException {
        StandardOpenOption how = Files.isDirectory(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
        try (FileChannel channel = FileChannel.open(path, how)) {
            channel.force(true);
        }
    }

    /**
     * Checks that a directory is writable, or else the one in which it would be created. Unlike the other methods, this
     * follows links, and rejects one that leads nowhere.
     */
    public static void requireWritable(Path directory) throws IOException {
        Path dir = directory.toAbsolutePath();
        while (!Files.exists(dir, LinkOption.NOFOLLOW_LINKS)) {
            dir = dir.getParent();
        }
        if (!Files.isDirectory(dir)) {
            throw new NotDirectoryException(dir.toString());
        }
        dir.getFileSystem().provider().checkAccess(dir, AccessMode.WRITE);
    }

    /** Removes a directory and its content, if it exists. Entries may disappear meanwhile. */
    public static void remove(Path tree) throws IOException {
        Files.walkFileTree(tree, new ExistingFiles() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.deleteIfExists(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path dir, IOException e) throws IOException {
                Files.deleteIfExists(dir);
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** The size of all files, in bytes. Files that disappear meanwhile do not count. */
    public static long bytes(Path tree) throws IOException {
        long[] sum = {0};
        Files.walkFileTree(tree, new ExistingFiles() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                sum[0] += attributes.size();
                return FileVisitResult.CONTINUE;
            }
        });
        return sum[0];
    }

    /** The time of the latest change to the directory or to any file in it. */
    public static Instant lastModified(Path tree) throws IOException {
        Instant[] latest = {Files.getLastModifiedTime(tree).toInstant()};
        Files.walkFileTree(tree, new ExistingFiles() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                Instant modified = attributes.lastModifiedTime().toInstant();
                if (modified.isAfter(latest[0])) {
                    latest[0] = modified;
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return latest[0];
    }

    /** Skips entries that do not exist, including the root. */
    private static class ExistingFiles extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            if (e instanceof NoSuchFileException) {
                return FileVisitResult.CONTINUE;
            }
            throw e;
        }
    }

    /** The names in a directory that are not among the known ones, sorted. */
    public static List<String> unknownEntries(Path dir, Set<String> known) throws IOException {
        try (Stream<Path> entries = Files.list(dir)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !known.contains(name))
                    .sorted()
                    .toList();
        }
    }

    /** Returns a short reason for a failure, because the message of many {@link IOException}s is only a file name. */
    public static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (e instanceof AccessDeniedException) {
            return "no permission";
        }
        String reason = e instanceof FileSystemException issue ? issue.getReason() : e.getMessage();
        return reason == null || reason.isEmpty()
                ? e.getClass().getSimpleName()
                : reason.substring(0, 1).toLowerCase(Locale.ROOT) + reason.substring(1);
    }
}
