package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.ReplicaSettings.PurgeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Everything in one schedule: nodes, network, virtual time, and the laws that watch them. */
final class World {
    /** Hears everything that happens, and throws {@link LawBroken} if a law does not hold. */
    interface Judge {
        /** A shard hears who the members are. */
        default void members(SimNode node, int shard, MemberTable table) {}

        /** A replica has made a step. */
        void stepped(SimNode node, int shard, Now now, List<Input> inputs, Outcome outcome);

        /** The commit of a step is in the store. */
        void committed(SimNode node, Outcome outcome);

        /** A sync has returned. */
        default void synced(SimNode node) {}

        /** The effects of a step are about to happen. */
        void released(SimNode node, Outcome outcome);

        /** All replicas of a node are made again, and know only what the store holds. */
        default void remade(SimNode node) {}

        /** A node's store was opened again, or has lost what was not synced. */
        default void reloaded(SimNode node) {}

        /** One end of a connection sends a frame. */
        void written(SimNetwork.End end, Frame frame);

        /** Something happens to a link. */
        default void noted(SimNode node, LinkEvent event) {}
    }

    final Plan plan;
    final Mutation mutation;
    final Timeline time = new Timeline();
    final Counters counters = new Counters();
    final Story story;
    final List<SimNode> nodes = new ArrayList<>();

    /** All requests so far, each retry as one of its own. */
    final List<Request> requests = new ArrayList<>();

    final RegionLaws regionLaws = new RegionLaws(this);
    final Laws laws;

    /** {@link #laws}, or {@link DisasterLaws} where disks are lost. */
    Judge judge;

    final SimNetwork network;
    final Crashes crashes;

    /** Destroys disks and retires replicas; null where disks are sound. */
    Disasters disasters;

    World(Plan plan, Mutation mutation, Seeded random, boolean told) {
        this.plan = plan;
        this.mutation = mutation;
        story = new Story(told, time, plan.regions());
        laws = new Laws(this);
        judge = laws;
        network = new SimNetwork(this, random.split());
        crashes = new Crashes(this, random.split());
        for (int index = 0; index < plan.nodes(); index++) {
            boolean joins = index >= plan.founders();
            List<String> peers = joins ? sponsorsOf(random) : peersOf(index, random);
            nodes.add(new SimNode(this, index, peers, joins, random.split()));
        }
    }

    /**
     * All founders know all founders in two cases. Where a link stays cut or a node stays down, a node could otherwise lose
     * its only peer. Where tombstones are purged, a node could otherwise purge before it has heard of another founder, and
     * would have to make that founder start over.
     */
    boolean foundersKnowEachOther() {
        return plan.faults().needsAllPeers()
                || plan.replicas().purge().ageMicros() < PurgeSettings.STANDARD.ageMicros();
    }

    /** Each founder knows an earlier one, so that all are connected; some know more. */
    private List<String> peersOf(int index, Seeded random) {
        TreeSet<String> peers = new TreeSet<>();
        if (index > 0) {
            peers.add(SimNode.addressOf(random.below(index)));
        }
        for (int other = 0; other < plan.founders(); other++) {
            if (random.chance(50) || foundersKnowEachOther()) {
                peers.add(SimNode.addressOf(other));
            }
        }
        return List.copyOf(peers);
    }

    /** A node that joins needs one founder, if that founder surely runs. */
    private List<String> sponsorsOf(Seeded random) {
        if (plan.faults().needsAllPeers()) {
            return IntStream.range(0, plan.founders())
                    .mapToObj(SimNode::addressOf)
                    .toList();
        }
        return List.of(SimNode.addressOf(random.below(plan.founders())));
    }

    SimNode node(int index) {
        return nodes.get(index);
    }

    /** The machines in the region of a node, with that node. */
    List<SimNode> regionOf(SimNode node) {
        return nodes.stream()
                .filter(other -> plan.regions().together(node.index, other.index))
                .toList();
    }

    int shards() {
        return plan.placement().shards();
    }

    int shardOf(RegisterKey key) {
        return plan.placement().shardOf(key);
    }
}
