package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.process.LoopDisk;
import dev.likewise.simulations.process.NodeProcess;
import dev.likewise.simulations.process.SlowDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** A node or gateway that runs as a local process. A node has a disk and a clock that are subject to faults. */
final class ProcessSite implements Site, AutoCloseable {
    private static final int DISK_MIB = 256;
    /** The dynamic linker expands {@code $LIB} to the directory of this architecture. */
    private static final String FAKETIME = "/usr/$LIB/faketime/libfaketimeMT.so.1";

    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    /** Facilities for certain faults, which must be set up when the cluster starts. */
    enum Tool {
        /** Packets between nodes can be dropped. */
        FIREWALL,
        /** Each node has a file system of its own. */
        DISKS,
        /** Wall clocks can be offset. */
        CLOCKS,
        /** All nodes run on one {@link SlowDisk}. */
        SLOW_DISK
    }

    /** How the process is started. */
    enum Role {
        NODE,
        GATEWAY
    }

    private final Role role;
    private final String region;
    private final String name;
    private final Path clock;
    private final Optional<LoopDisk> disk;
    private final NodeProcess process;
    private List<NodeProcess> peers = List.of();

    /** @param alone whether the region has no other node */
    ProcessSite(
            Path home,
            Role role,
            String region,
            String node,
            boolean alone,
            String host,
            Set<Tool> tools,
            Optional<SlowDisk> slowDisk)
            throws IOException {
        this.role = role;
        this.region = region;
        this.name = alone ? region : region + "/" + node;
        this.clock = home.resolve(node + ".clock");
        this.disk = tools.contains(Tool.DISKS)
                ? Optional.of(LoopDisk.create(home.resolve(node + ".img"), home.resolve(node + ".disk"), DISK_MIB))
                : Optional.empty();
        Path data = disk.map(LoopDisk::mountPoint).orElse(home).resolve("data-" + node);
        this.process = new NodeProcess(home, data, region, node, host);
        if (role != Role.GATEWAY) {
            process.with("--chaos=true", "--memory-budget=8MiB");
        }
        List<String> wrapper = new ArrayList<>();
        if (tools.contains(Tool.CLOCKS)) {
            setClock(0);
            // The monotonic clock is not affected. The library reads the file every second.
            Collections.addAll(
                    wrapper,
                    "env",
                    "LD_PRELOAD=" + FAKETIME,
                    "FAKETIME_DONT_FAKE_MONOTONIC=1",
                    "FAKETIME_FORCE_MONOTONIC_FIX=0",
                    "FAKETIME_TIMESTAMP_FILE=" + clock,
                    "FAKETIME_CACHE_DURATION=1");
        }
        slowDisk.ifPresent(
                slow -> wrapper.addAll(tools.contains(Tool.CLOCKS) ? slow.wrapper(FAKETIME) : slow.wrapper()));
        process.wrappedIn(wrapper.toArray(String[]::new));
    }

    NodeProcess process() {
        return process;
    }

    void setPeers(List<NodeProcess> nodes) {
        peers = nodes;
    }

    String host() {
        return process.host();
    }

    @Override
    public String region() {
        return region;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String url() {
        return process.url();
    }

    @Override
    public String adminUrl() {
        return process.adminUrl();
    }

    @Override
    public void start() {
        launch();
        process.awaitReady();
    }

    /** Starts the process without waiting for it. */
    void launch() {
        switch (role) {
            case NODE -> process.start(peers);
            case GATEWAY -> process.startGateway();
        }
    }

    @Override
    public void requireAlive() {
        process.requireAlive();
    }

    @Override
    public void stop() throws InterruptedException {
        // Otherwise the subsequent start would hide a crash.
        requireAlive();
        process.stop();
    }

    @Override
    public void kill() throws InterruptedException, IOException {
        requireAlive();
        process.kill();
        // libfaketime removes these two files only on a clean exit.
        Files.deleteIfExists(SHARED_MEMORY.resolve("faketime_shm_" + process.pid()));
        Files.deleteIfExists(SHARED_MEMORY.resolve("sem.faketime_sem_" + process.pid()));
    }

    @Override
    public void pause() throws IOException {
        requireAlive();
        process.freeze();
    }

    @Override
    public void resume() throws IOException {
        process.thaw();
    }

    /** Returns the node's own file system, which requires {@link Tool#DISKS}. */
    LoopDisk disk() {
        return disk.orElseThrow();
    }

    /** Sets the offset of the wall clock. The node sees it within a second. */
    void setClock(long offsetMillis) throws IOException {
        Path next = clock.resolveSibling(process.name() + ".clock.next");
        Files.writeString(next, String.format(Locale.ROOT, "%+.3f%n", offsetMillis / 1000.0));
        Files.move(next, clock, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void close() throws IOException {
        process.close();
        if (disk.isPresent()) {
            disk.get().close();
        }
    }
}
