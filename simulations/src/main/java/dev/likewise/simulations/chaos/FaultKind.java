package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Fault.Target;
import dev.likewise.simulations.chaos.ProcessSite.Tool;
import dev.likewise.simulations.chaos.check.HistoryEvent.Clocks;
import dev.likewise.simulations.process.Command;
import dev.likewise.simulations.process.SlowDisk;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The faults of {@code likewise chaos}, and the tools that each requires. */
enum FaultKind {
    PARTITION(Target.LINKS, "two regions are partitioned from each other", "nft"),
    ONE_WAY(Target.LINKS, "packets from one region to another are dropped", "nft"),
    RING(Target.LINKS, "each region's packets to the next one are dropped", "nft"),
    ISOLATE(Target.LINKS, "one region is partitioned from all others", "nft"),
    ISOLATE_NODE(
            Target.LINKS,
            "one node is partitioned from its siblings, or from all nodes (with --nodes 2 or more)",
            "nft"),
    LOSS(Target.LINKS, "5 to 40 % of the packets between nodes are lost", "nft"),
    DELAY(Target.LINKS, "frames on all links are delayed by 20 to 400 ms"),
    KILL(Target.NODES, "SIGKILL, then a restart"),
    PAUSE(Target.NODES, "SIGSTOP, then SIGCONT"),
    RESTART(Target.NODES, "SIGTERM and a restart, one node after the other"),
    UPGRADE(Target.NODES, "a node restarts into the other build, or back (with --upgrade-to)"),
    ROLLOUT(Target.NODES, "a rolling upgrade of all nodes, and then a rollback (with --upgrade-to)"),
    SKEW(Target.NODES, "a clock is up to 200 ms off", "faketime"),
    JUMP(Target.NODES, "a clock jumps by 1 to 30 s, and back", "faketime"),
    DISK_FULL(Target.NODES, "a disk runs out of space", "mkfs.ext4"),
    FSYNC(Target.NODES, "some or all syncs of a node fail", "strace"),
    SLOW_DISK(
            Target.NODES,
            "all disks are slow throughout; reads take up to 40 ms while a killed node returns with empty caches",
            SlowDisk.COMPILER),
    POWER_LOSS(Target.NODES, "a disk loses what was not synced", "mkfs.ext4", "xfs_io"),
    CORRUPT(Target.NODES, "a node restarts with a flipped bit in a table file, and rebuilds itself from a peer"),
    LOST_DISK(Target.NODES, "a disk is destroyed, its replica retired, and a new node joins"),
    LOST_REGION(Target.NODES, "a region is isolated, all its disks are destroyed, and new nodes join");

    private static final Map<String, String> PACKAGES = Map.of(
            "nft",
            "nftables",
            "faketime",
            "faketime",
            "mkfs.ext4",
            "e2fsprogs",
            "xfs_io",
            "xfsprogs",
            "strace",
            "strace",
            SlowDisk.COMPILER,
            "gcc libc6-dev");

    /** Commands that need root. Many systems allow only root to trace a process that is not its own child. */
    private static final Set<String> NEED_ROOT = Set.of("nft", "mkfs.ext4", "xfs_io", "strace");

    private final Target target;
    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
    private final List<String> commands;

    FaultKind(Target target, String description, String... commands) {
        this.target = target;
        this.description = description;
        this.commands = List.of(commands);
    }

    /** Returns the name on the command line, such as {@code power-loss}. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String description() {
        return description;
    }

    Target target() {
        return target;
    }

    /** Returns the facilities that the cluster must be started with. */
    Set<Tool> tools() {
        return switch (this) {
            case PARTITION, ONE_WAY, RING, ISOLATE, ISOLATE_NODE, LOSS -> Set.of(Tool.FIREWALL);
            case DISK_FULL, POWER_LOSS -> Set.of(Tool.DISKS);
            case SKEW, JUMP -> Set.of(Tool.CLOCKS);
            case SLOW_DISK -> Set.of(Tool.SLOW_DISK);
            case DELAY, KILL, PAUSE, RESTART, UPGRADE, ROLLOUT, FSYNC, CORRUPT, LOST_DISK, LOST_REGION -> Set.of();
        };
    }

    boolean needsOtherBuild() {
        return this == UPGRADE || this == ROLLOUT;
    }

    /** Returns the fault's effect on clocks. */
    Clocks clocks() {
        return switch (this) {
            case SKEW -> Clocks.SKEWED;
            case JUMP -> Clocks.WRONG;
            default -> Clocks.ACCURATE;
        };
    }

    /** Returns why a run with cells cannot have this fault, or empty if it can. */
    Optional<String> conflictWithCells() {
        return switch (this) {
            case ISOLATE_NODE -> Optional.of("a cell has one node per region");
            case SKEW, JUMP -> Optional.of("the lower bound of a gateway's count depends on accurate clocks");
            case CORRUPT, LOST_DISK, LOST_REGION ->
                Optional.of("the checker cannot tell which taps a lost disk of a splitting cell had");
            default -> Optional.empty();
        };
    }

    /** Returns the prerequisite that this machine lacks and how to install it, or empty if the fault is supported. */
    Optional<String> missing() {
        for (String command : commands) {
            if (Command.find(command).isEmpty()) {
                return Optional.of(command + " (Debian: apt-get install " + PACKAGES.get(command) + ")");
            }
        }
        if (commands.stream().anyMatch(NEED_ROOT::contains) && !"root".equals(System.getProperty("user.name"))) {
            return Optional.of("root");
        }
        return Optional.empty();
    }
}
