package dev.likewise.common;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates state that only its owner can access, whatever the umask is. RocksDB creates its own files by the umask, so
 * their directory protects them. On a file system without POSIX permissions, the defaults apply. All methods block.
 */
public final class PrivateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(PrivateFiles.class);
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");

    private PrivateFiles() {}

    /** Creates a directory and its missing parents with mode 0700. Existing directories are left as they are. */
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, mode(directory, "rwx------"));
    }

    /** Opens a file for writing, and creates it with mode 0600 if it is missing. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        Set<OpenOption> all = new HashSet<>(List.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE));
        all.addAll(List.of(options));
        return FileChannel.open(file, all, mode(file, "rw-------"));
    }

    /** Creates a file that holds no secret. The umask decides whether others can read it, but they cannot write. */
    public static void createReadOnlyForOthers(Path file) throws IOException {
        Files.createFile(file, mode(file, "rw-rw-r--"));
    }

    /** As {@link Files#newOutputStream}, with mode 0600 for a new file. */
    public static OutputStream newOutputStream(Path file) throws IOException {
        return Channels.newOutputStream(open(file, StandardOpenOption.TRUNCATE_EXISTING));
    }

    /** Creates or replaces a file atomically, through {@code NAME.new}. Durable on return. */
    public static void replace(Path file, byte[] content) throws IOException {
        Path directory = createDirectories(file.toAbsolutePath().getParent());
        Path unfinished = directory.resolve(file.getFileName() + ".new");
        try (FileChannel out = open(unfinished, StandardOpenOption.TRUNCATE_EXISTING)) {
            Channels.newOutputStream(out).write(content);
            out.force(true);
        }
        Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel names = FileChannel.open(directory)) {
            names.force(true);
        }
    }

    /**
     * Removes the permissions of the group and of others from a directory that somebody else may have created. Only
     * its owner can do that, and a volume in Kubernetes belongs to root, so a failure is only logged.
     */
    public static void restrict(Path directory) {
        if (!isPosix(directory)) {
            return;
        }
        try {
            Set<PosixFilePermission> permissions = new HashSet<>(Files.getPosixFilePermissions(directory));
            if (permissions.retainAll(OWNER)) {
                Files.setPosixFilePermissions(directory, permissions);
            }
        } catch (IOException e) {
            LOG.info(
                    "Cannot restrict {} to its owner; what is created in it is still private: {}",
                    directory,
                    e.toString());
        }
    }

    private static FileAttribute<?>[] mode(Path path, String mode) {
        return isPosix(path)
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
