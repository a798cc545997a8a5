package dev.likewise.cli.consumer.archive;

import dev.likewise.common.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Storage in a file system that supports hard links. The files are readable only by their owner. */
record Directory(Path root) implements ArchiveStorage {
    /** The name of a file while it is written: its final name, a random number, and a suffix. */
    private static final Pattern PARTIAL = Pattern.compile("(.+)\\.[0-9]+\\.partial");

    /** At the top of a file system, and readable only by root. */
    private static final String LOST_AND_FOUND = "lost+found";

    private static final int PART_BYTES = 2 << 20;

    Directory {
        root = root.toAbsolutePath().normalize();
    }

    @Override
    public boolean create(String name, Supplier<InputStream> content, long bytes, String sha256) throws IOException {
        Path file = root.resolve(name);
        make(file.getParent());
        Path partial = Files.createTempFile(file.getParent(), file.getFileName() + ".", ".partial");
        try (InputStream in = content.get();
                FileChannel out = FileChannel.open(partial, StandardOpenOption.WRITE)) {
            // Each part is synced, because a node on the same disk may have to wait for all unwritten data.
            for (byte[] part = in.readNBytes(PART_BYTES); part.length > 0; part = in.readNBytes(PART_BYTES)) {
                Channels.newOutputStream(out).write(part);
                out.force(true);
            }
            // A rename would replace the file of another archiver. A link cannot.
            Files.createLink(file, partial);
            return true;
        } catch (FileAlreadyExistsException taken) {
            return false;
        } finally {
            Files.deleteIfExists(partial);
            sync(file.getParent());
        }
    }

    private static void make(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            make(directory.getParent());
            PrivateFiles.createDirectories(directory);
            sync(directory.getParent());
        }
    }

    private static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        try {
            return Optional.of(Files.readAllBytes(root.resolve(name)));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    @Override
    public Optional<InputStream> open(String name) throws IOException {
        try {
            return Optional.of(Files.newInputStream(root.resolve(name)));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    @Override
    public Map<String, Long> sizes(String folder) throws IOException {
        Map<String, Long> sizes = new HashMap<>();
        for (Path entry : entries(root.resolve(folder))) {
            String name = root.relativize(entry).toString();
            if (!Files.isDirectory(entry)) {
                sizes.put(name, entry.toFile().length());
            } else if (!name.equals(LOST_AND_FOUND)) {
                sizes.putAll(sizes(name));
            }
        }
        return sizes;
    }

    @Override
    public Instant now() throws IOException {
        make(root);
        Path probe = Files.createTempFile(root, "clock.", ".partial");
        try {
            return Files.getLastModifiedTime(probe).toInstant();
        } finally {
            Files.deleteIfExists(probe);
        }
    }

    /** Omits entries that do not indicate foreign content: {@code lost+found}, and files that are being written. */
    @Override
    public List<String> topLevel() throws IOException {
        return entries(root).stream()
                .map(entry -> entry.getFileName().toString())
                .filter(name ->
                        !name.equals(LOST_AND_FOUND) && !PARTIAL.matcher(name).matches())
                .toList();
    }

    // Not Files.walk: it fails when another archiver removes a file meanwhile.
    private static List<Path> entries(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.toList();
        } catch (NoSuchFileException missing) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public void delete(List<String> names) throws IOException {
        Set<Path> files = names.stream().map(root::resolve).collect(Collectors.toSet());
        for (Path folder : files.stream().map(Path::getParent).distinct().toList()) {
            for (Path entry : entries(folder)) {
                Matcher partial = PARTIAL.matcher(entry.getFileName().toString());
                if (files.contains(partial.matches() ? folder.resolve(partial.group(1)) : entry)) {
                    Files.deleteIfExists(entry);
                }
            }
            prune(folder);
        }
    }

    @Override
    public boolean isLink(String folder) {
        return Files.isSymbolicLink(root.resolve(folder));
    }

    /** Removes folders that have become empty. A symbolic link to a folder belongs to the operator and is kept. */
    private void prune(Path folder) throws IOException {
        try {
            for (Path path = folder;
                    !path.equals(root) && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
                    path = path.getParent()) {
                Files.deleteIfExists(path);
            }
        } catch (DirectoryNotEmptyException stays) {
            // It has other files.
        }
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }
}
