package dev.likewise.cli.consumer.archive;

import dev.likewise.node.security.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A target in a file system that has hard links. Only their owner can read the files. */
record Directory(Path root) implements Target {
    Directory {
        root = root.toAbsolutePath().normalize();
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        Path file = root.resolve(name);
        make(file.getParent());
        // The name begins like the file's. So the retention removes what a kill leaves.
        Path partial = Files.createTempFile(file.getParent(), file.getFileName() + ".", ".partial");
        try {
            Files.write(partial, bytes);
            sync(partial);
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
    public List<String> list(String folder) throws IOException {
        List<String> names = new ArrayList<>();
        // Not Files.walk: it fails when another archiver removes a file meanwhile.
        try (Stream<Path> entries = Files.list(root.resolve(folder))) {
            for (Path entry : entries.toList()) {
                String name = folder + "/" + entry.getFileName();
                names.addAll(Files.isDirectory(entry) ? list(name) : List.of(name));
            }
            return names;
        } catch (NoSuchFileException missing) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public void delete(List<String> names) throws IOException {
        for (String name : names) {
            try {
                for (Path path = root.resolve(name); !path.equals(root); path = path.getParent()) {
                    Files.deleteIfExists(path);
                }
            } catch (DirectoryNotEmptyException stays) {
                // A folder goes with its last file.
            }
        }
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return root.toString();
    }
}
