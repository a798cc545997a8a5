package dev.likewise.cli.command;

import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.common.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A temporary directory that only its owner can read. It is created when it is first needed, and removed when it is closed
 * or the process is stopped.
 */
final class Scratch implements AutoCloseable {
    private final Path parent;
    private final Output output;
    private Path directory;

    /** @param parent the value of {@code --scratch}; {@code null} for Java's temporary directory */
    Scratch(Path parent, Shell shell, Output output) {
        this.parent = parent == null ? Path.of(System.getProperty("java.io.tmpdir")) : parent;
        this.output = output;
        shell.stop().onStop(this::close);
    }

    /** @throws Failure if the directory cannot be created */
    synchronized Path resolve(String name) {
        try {
            if (directory == null) {
                if (!Files.isDirectory(parent)) {
                    Files.createDirectories(parent);
                }
                directory = Files.createTempDirectory(parent, "likewise-scratch-");
            }
            return directory.resolve(name);
        } catch (IOException e) {
            throw Failure.usage(
                    "cannot use " + parent + " (" + Failure.fileReason(e) + "): specify another --scratch", e);
        }
    }

    @Override
    public synchronized void close() {
        try {
            if (directory != null) {
                Trees.remove(directory);
            }
        } catch (IOException e) {
            output.warning("cannot remove " + directory + " (" + Failure.fileReason(e) + "): remove it manually");
        }
    }
}
