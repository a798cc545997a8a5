package dev.likewise.simulations.process;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** An ext4 file system on a loop device, which can simulate power loss, a full disk and I/O errors. Needs root. */
public final class LoopDisk implements AutoCloseable {
    private static final String FILLER = "filler";
    private static final int FILLER_BLOCK = 64 << 10;

    private final Path image;
    private final Path mountPoint;

    private LoopDisk(Path image, Path mountPoint) {
        this.image = image;
        this.mountPoint = mountPoint;
    }

    /** Creates the file system and mounts it. */
    public static LoopDisk create(Path image, Path mountPoint, int mebibytes) throws IOException {
        Files.createDirectories(mountPoint);
        Command.run("truncate", "-s", mebibytes + "M", image.toString());
        Command.run("mkfs.ext4", "-q", "-F", "-m", "0", "-e", "remount-ro", image.toString());
        LoopDisk disk = new LoopDisk(image, mountPoint);
        disk.mount();
        return disk;
    }

    public Path mountPoint() {
        return mountPoint;
    }

    private void mount() throws IOException {
        Command.run("mount", "-o", "loop", image.toString(), mountPoint.toString());
    }

    /** Consumes all free space. May be called repeatedly. */
    public void fill() {
        try (OutputStream filler = Files.newOutputStream(
                mountPoint.resolve(FILLER), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            byte[] block = new byte[FILLER_BLOCK];
            while (true) {
                filler.write(block);
            }
        } catch (IOException full) {
            // The disk is full, as intended.
        }
    }

    /** Consumes or releases space, so that about this much is free. */
    public void leave(long bytes) throws IOException {
        fill();
        try (FileChannel filler = FileChannel.open(mountPoint.resolve(FILLER), StandardOpenOption.WRITE)) {
            filler.truncate(filler.size() - bytes).force(true);
        }
    }

    /** Releases the space that {@link #fill} consumed. */
    public void freeSpace() throws IOException {
        Files.delete(mountPoint.resolve(FILLER));
    }

    /** Triggers an error, so that the file system goes read-only while in use, as on a failing disk. */
    public void failToReadOnly() throws IOException {
        Path device = Path.of(Files.getFileStore(mountPoint).name());
        Files.writeString(Path.of("/sys/fs/ext4", device.getFileName().toString(), "trigger_fs_error"), "1");
    }

    /** Unmounts, checks and mounts the file system, as an operator would. It must not be in use. */
    public void repair() throws IOException {
        Command.run("umount", mountPoint.toString());
        Command.run("sh", "-c", "e2fsck -p -f \"$0\" || test $? -eq 1", image.toString());
        mount();
    }

    /** Simulates a power loss: no further write reaches the disk, including those that are cached in memory. */
    public void losePower() throws IOException {
        Command.run("xfs_io", "-x", "-c", "shutdown", mountPoint.toString());
    }

    /** Mounts the state of the disk at the power loss. The file system must not be in use. */
    public void restorePower() throws IOException {
        Command.run("umount", mountPoint.toString());
        mount();
    }

    @Override
    public void close() throws IOException {
        Command.run("umount", "-l", mountPoint.toString());
    }
}
