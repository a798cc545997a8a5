package dev.likewise.cli.command;

import dev.likewise.cli.shell.Failure;
import dev.likewise.cli.shell.Output;
import dev.likewise.cli.shell.Shell;
import dev.likewise.node.disk.Trees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary directory that only its owner can read. It is removed when it is closed, or when the process is stopped. */
final class Scratch implements AutoCloseable {
    private final Path directory;
    private final Output output;

    /**
     * @param parent the value of {@code --scratch}; {@code null} for Java's temporary directory
     * @throws Failure if the directory cannot be created
     */
    Scratch(Path parent, Shell shell, Output output) {
        Path in = parent == null ? Path.of(System.getProperty("java.io.tmpdir")) : parent;
        try {
            if (!Files.isDirectory(in)) {
                Files.createDirectories(in);
            }
            directory = Files.createTempDirectory(in, "likewise-scratch-");
        } catch (IOException e) {
            throw Failure.usage("cannot use " + in + " (" + Failure.fileReason(e) + "): give another --scratch", e);
        }
        this.output = output;
        shell.stop().onStop(this::close);
    }

    Path resolve(String name) {
        return directory.resolve(name);
    }

    @Override
    public void close() {
        try {
            Trees.remove(directory);
        } catch (IOException e) {
            output.warning("cannot remove " + directory + " (" + Failure.fileReason(e) + "): remove it yourself");
        }
    }
}
