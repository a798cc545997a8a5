package dev.likewise.simulations.sim;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.replication.replica.Replica.StartMode;
import java.util.List;
import java.util.function.Consumer;

/**
 * Starts nodes beside the cluster, with the name and the settings of one of its members. They are not among
 * {@link World#nodes}, because users never reach them, and they must not affect the cluster at all.
 */
record Strangers(World world, SeededRandom random) {
    /** Starts a second installation, which is then given the cluster's peers by mistake. */
    SimNode staging(SimNode member) {
        return start(member, node -> {
            node.provision(StartMode.INITIALIZED);
            node.addPeers();
        });
    }

    /** Tests a backup with {@code restore --only-member}. */
    SimNode restoredCopy(SimNode member, SimNode.DiskImage backup) {
        return start(member, node -> node.restoreAsOnlyMember(backup));
    }

    /** Runs {@code restore --join}, although the member is running. */
    SimNode replacement(SimNode member, SimNode.DiskImage backup) {
        return start(member, node -> node.restore(backup, backup.cluster()));
    }

    private SimNode start(SimNode member, Consumer<SimNode> install) {
        world.counters.increment(Counters.Counter.STRANGERS);
        SimNode node = new SimNode(world, member.index, member.peers, StartMode.JOINING, random.split());
        node.strangerNumber = world.counters.of(Counters.Counter.STRANGERS);
        world.strangers.add(node);
        install.accept(node);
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
