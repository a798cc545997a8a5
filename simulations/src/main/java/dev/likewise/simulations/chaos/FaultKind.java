package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Fault.Target;
import dev.likewise.simulations.chaos.ProcessCluster.Tool;
import dev.likewise.simulations.chaos.check.Entry.Clocks;
import dev.likewise.simulations.process.Command;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The faults of {@code likewise chaos}, and what each needs from the machine. */
enum FaultKind {
    CUT(Target.LINKS, "two regions are cut off from each other", "nft"),
    ONE_WAY(Target.LINKS, "what one region sends to another is dropped", "nft"),
    RING(Target.LINKS, "each region's packets to the next one are dropped", "nft"),
    ISOLATE(Target.LINKS, "one region is cut off from all others", "nft"),
    SPLIT(Target.LINKS, "one node is cut off from its siblings, or from all nodes (with --nodes 2 or more)", "nft"),
    LOSS(Target.LINKS, "5 to 40 % of the packets between nodes are lost", "nft"),
    DELAY(Target.LINKS, "frames on all links wait for 20 to 400 ms"),
    KILL(Target.NODES, "SIGKILL, and a new start"),
    PAUSE(Target.NODES, "SIGSTOP, and SIGCONT"),
    RESTART(Target.NODES, "SIGTERM and a new start, one node after the other"),
    SKEW(Target.NODES, "a clock is up to 200 ms off", "faketime"),
    JUMP(Target.NODES, "a clock jumps by 1 to 30 s, and back", "faketime"),
    DISK_FULL(Target.NODES, "a disk has no room left", "mkfs.ext4"),
    FSYNC(Target.NODES, "some or all syncs of a node fail", "strace"),
    POWER_LOSS(Target.NODES, "a disk loses what was not synced", "mkfs.ext4", "xfs_io"),
    LOST_DISK(Target.NODES, "a disk is destroyed, its replica retired, and a new node joins");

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
            "strace");

    /** Commands that need root. Many systems let only root trace a process that is not its own child. */
    private static final Set<String> FOR_ROOT = Set.of("nft", "mkfs.ext4", "xfs_io", "strace");

    private final Target target;
    private final String about;

    @SuppressWarnings("ImmutableEnumChecker") // an unmodifiable list
    private final List<String> commands;

    FaultKind(Target target, String about, String... commands) {
        this.target = target;
        this.about = about;
        this.commands = List.of(commands);
    }

    /** As on the command line: {@code power-loss}. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String about() {
        return about;
    }

    Target target() {
        return target;
    }

    /** What the cluster must be started with. */
    Set<Tool> tools() {
        return switch (this) {
            case CUT, ONE_WAY, RING, ISOLATE, SPLIT, LOSS -> Set.of(Tool.FIREWALL);
            case DISK_FULL, POWER_LOSS -> Set.of(Tool.DISKS);
            case SKEW, JUMP -> Set.of(Tool.CLOCKS);
            case DELAY, KILL, PAUSE, RESTART, FSYNC, LOST_DISK -> Set.of();
        };
    }

    /** The fault's effect on clocks. */
    Clocks clocks() {
        return switch (this) {
            case SKEW -> Clocks.SKEWED;
            case JUMP -> Clocks.WRONG;
            default -> Clocks.SOUND;
        };
    }

    /** What this machine lacks for the fault, and how to get it; empty if it lacks nothing. */
    Optional<String> missing() {
        for (String command : commands) {
            if (Command.find(command).isEmpty()) {
                return Optional.of(command + " (Debian: apt-get install " + PACKAGES.get(command) + ")");
            }
        }
        if (commands.stream().anyMatch(FOR_ROOT::contains) && !"root".equals(System.getProperty("user.name"))) {
            return Optional.of("root");
        }
        return Optional.empty();
    }
}
