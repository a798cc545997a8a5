package dev.likewise.common;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The rule for files that grant access or hold a secret: it must not be possible for every user of the machine to
 * modify or replace them. The owner and the group are the operator's choice, because secret mounts and Kubernetes'
 * {@code fsGroup} set both. A file system without Unix modes passes. All methods block.
 */
public final class ProtectedFiles {
    private static final int OTHERS_SEARCH = 01;
    private static final int OTHERS_WRITE = 02;
    private static final int OTHERS_READ = 04;
    private static final int STICKY = 01000;
    private static final Path PROCESS = Path.of("/proc/self");

    private ProtectedFiles() {}

    /**
     * Returns how the file breaks the rule and what to do, as the rest of a sentence about the file. For a missing
     * file, only the directories count.
     */
    public static Optional<String> violation(Path file) {
        try {
            return writableByAll(file.toAbsolutePath())
                    .map(path -> (Files.isDirectory(path) ? "can be replaced" : "can be modified")
                            + " by every user: make sure that nobody has done so, and run: chmod o-w "
                            + ShellWords.quoted(path));
        } catch (IOException e) {
            // The path has changed meanwhile, as during an update of a Kubernetes secret.
            return Optional.empty();
        }
    }

    /** Returns a warning if every user can read a secret. Secret mounts have such modes, but are read-only. */
    public static Optional<String> disclosure(Path secret) {
        try {
            Path real = secret.toRealPath();
            boolean readable = Files.isRegularFile(real) && (mode(real) & OTHERS_READ) != 0;
            for (Path directory = real.getParent(); directory != null; directory = directory.getParent()) {
                readable &= (mode(directory) & OTHERS_SEARCH) != 0;
            }
            return readable && !Files.getFileStore(real).isReadOnly()
                    ? Optional.of("can be read by every user: give this process access as its owner or group, and run:"
                            + " chmod o-r " + ShellWords.quoted(real))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Whether a file belongs neither to this process's user nor to the owner of its directory. In a directory like /tmp,
     * anyone can create it before this process does.
     */
    public static boolean isForeign(Path file) throws IOException {
        return Files.exists(PROCESS)
                && Files.exists(file)
                && !Files.getOwner(file).equals(Files.getOwner(PROCESS))
                && !Files.getOwner(file)
                        .equals(Files.getOwner(file.toAbsolutePath().getParent()));
    }

    /** Searches the path, its directories and the targets of the symbolic links among them. */
    private static Optional<Path> writableByAll(Path absolute) throws IOException {
        for (Path path = absolute; path != null; path = path.getParent()) {
            if (!Files.exists(path)) {
                // This also skips a loop of links.
                continue;
            }
            if (Files.isSymbolicLink(path)) {
                Optional<Path> found = writableByAll(path.resolveSibling(Files.readSymbolicLink(path)));
                if (found.isPresent()) {
                    return found;
                }
            } else if ((mode(path) & OTHERS_WRITE) != 0
                    && (Files.isRegularFile(path) || (Files.isDirectory(path) && allowsReplacing(path)))) {
                return Optional.of(path.toRealPath());
            }
        }
        return Optional.empty();
    }

    /** Kubernetes gives the root of a volume the mode 0777, although only the containers of one pod can reach it. */
    private static boolean allowsReplacing(Path directory) throws IOException {
        return (mode(directory) & STICKY) == 0 && !isMountPoint(directory);
    }

    private static boolean isMountPoint(Path directory) throws IOException {
        Path mounts = PROCESS.resolve("mounts");
        String field = " " + directory.toRealPath().toString().replace(" ", "\\040") + " ";
        return Files.exists(mounts) && new String(Files.readAllBytes(mounts), StandardCharsets.UTF_8).contains(field);
    }

    private static int mode(Path path) throws IOException {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? (int) Files.getAttribute(path, "unix:mode")
                : 0;
    }
}
