package dev.likewise.simulations.sim;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.replication.replica.Replica.StartMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Starts nodes beside the cluster, with the name and the settings of one of its members. They are not among
 * {@link World#nodes}, because users never reach them, and they must not affect the cluster at all.
 */
record ForeignNodes(World world, SeededRandom random) {
    /** Starts a second installation, which is then given the cluster's peers by mistake. */
    SimNode staging(SimNode member) {
        return start(member, node -> {
            node.provision(StartMode.INITIALIZED);
            node.addPeers();
        });
    }

    /** Tests a backup with {@code likewise restore}. */
    SimNode restoredCopy(SimNode member, SimNode.DiskImage backup) {
        return start(member, node -> node.restore(backup));
    }

    /** Starts an empty node with the name of a member that is running. */
    SimNode withSameName(SimNode member) {
        return start(member, node -> node.provision(StartMode.JOINING));
    }

    /**
     * Starts volume snapshots of some members, which have each other as peers besides those of their originals.
     *
     * @param hasSameAddress whether they announce the addresses of their originals
     * @param firewallMillis how long they can reach only each other
     */
    List<SimNode> copies(Map<SimNode, SimNode.DiskImage> images, boolean hasSameAddress, long firewallMillis) {
        List<String> ofCopies = images.keySet().stream()
                .map(member -> SimNode.foreignAddressOf(member.index))
                .toList();
        List<SimNode> copies = new ArrayList<>();
        images.forEach((member, image) -> copies.add(start(member, node -> {
            node.provisionWith(image.store().copy(), image.id());
            node.peers = random.coin()
                    ? ofCopies
                    : Stream.concat(ofCopies.stream(), member.peers.stream()).toList();
            node.isCopy = true;
            node.hasAddressOfOriginal = hasSameAddress;
            node.isFirewalled = firewallMillis > 0;
        })));
        world.time.afterMillis(firewallMillis, () -> copies.forEach(copy -> copy.isFirewalled = false));
        return copies;
    }

    private SimNode start(SimNode member, Consumer<SimNode> install) {
        world.counters.increment(Counters.Counter.FOREIGN_NODES);
        SimNode node = new SimNode(world, member.index, member.peers, StartMode.JOINING, random.split());
        node.foreignNumber = world.counters.of(Counters.Counter.FOREIGN_NODES);
        install.accept(node);
        (node.isCopy ? world.copies : world.foreignNodes).add(node);
        node.boot();
        if (!node.isJoining()) {
            // The unlike is purged without the cluster, which would force its members to re-bootstrap.
            node.process().write(List.of(tap("tester", true), tap("leaver", false)), succeeded -> {});
        }
        return node;
    }

    private static PendingWrite tap(String user, boolean present) {
        return PendingWrite.of(TapRequest.plain(RegisterKey.like(Cluster.POST, user), present, TapRequest.Age.now()));
    }
}
