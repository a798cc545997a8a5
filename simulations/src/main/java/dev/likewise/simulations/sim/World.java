package dev.likewise.simulations.sim;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.StepOutcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The complete state of one schedule: nodes, network, virtual time, and the invariants that observe them. */
final class World {
    /** Observes every event, and throws {@link InvariantViolation} if an invariant is violated. */
    interface Checker {
        /** Called when a shard receives a member table. */
        default void members(SimNode node, int shard, MemberTable table) {}

        /** Called before a process adopts a new member table. */
        default void membersChanged(SimNode node, MemberTable table) {}

        /** Called after a replica has run a step. */
        void stepped(SimNode node, int shard, Now now, List<Input> inputs, StepOutcome outcome);

        /** Called after the commit of a step has been written to the store. */
        void committed(SimNode node, StepOutcome outcome);

        /** Called after a sync has returned. */
        default void synced(SimNode node) {}

        /** Called before the effects of a step are released. */
        void released(SimNode node, StepOutcome outcome);

        /** Called when all replicas of a node are recreated from the store. */
        default void recreated(SimNode node) {}

        /** Called after a node's store has been reopened or has lost its unsynced data. */
        default void reloaded(SimNode node) {}

        /** Called when one end of a connection sends a frame. */
        default void written(SimNetwork.Endpoint end, Frame frame) {}

        /** Called for each event on a link. */
        default void linkEvent(SimNode node, LinkEvent event) {}
    }

    final Plan plan;
    final Mutation mutation;
    final Timeline time = new Timeline();
    final Counters counters = new Counters();
    final EventTrace trace;
    final List<SimNode> nodes = new ArrayList<>();
    final List<SimNode> foreignNodes = new ArrayList<>();

    /** The foreign nodes that have started on copies of the members' disks. */
    final List<SimNode> copies = new ArrayList<>();

    /** All requests so far. Each retry is a separate request. */
    final List<Request> requests = new ArrayList<>();

    /** The replicas of which a second disk has been in use: an older one, or a copy. */
    final Set<ReplicaId> duplicated = new HashSet<>();

    /** The clusters that the operator has started on purpose. */
    final Set<ClusterId> intended = new HashSet<>();

    /** The replicas that another node, or an operator, has told to give up. */
    final Set<ReplicaId> dismissed = new HashSet<>();

    final RegionInvariants regionInvariants = new RegionInvariants(this);
    final DurabilityInvariants durabilityInvariants = new DurabilityInvariants(this);
    final IdentityInvariants identity = new IdentityInvariants(this);
    final Invariants invariants;

    /** {@link #invariants}, or {@link DisasterInvariants} in schedules with disasters. */
    Checker checker;

    final SimNetwork network;
    final CrashInjector crashes;

    /** Destroys disks and retires replicas; null in schedules without disasters. */
    Disasters disasters;

    /** Null in schedules without disasters, whose invariants expect no writes other than the users' taps. */
    ErasureInvariants erasures;

    /** Whether any erasure was requested, from when on every process makes passes. */
    boolean erasing;

    /** Runs and mishandles the cells; null in schedules with a single cluster. */
    CellOperator cells;

    final DiscussionInvariants discussions = new DiscussionInvariants(this);

    World(Plan plan, Mutation mutation, SeededRandom random, boolean traced) {
        this.plan = plan;
        this.mutation = mutation;
        trace = new EventTrace(traced, time, plan.regions());
        invariants = new Invariants(this);
        checker = invariants;
        network = new SimNetwork(this, random.split());
        crashes = new CrashInjector(this, random.split());
        for (int index = 0; index < plan.nodes(); index++) {
            boolean joins = index >= plan.initialNodes();
            List<String> peers = joins ? donorsOf(random) : peersOf(index, random);
            nodes.add(new SimNode(
                    this,
                    index,
                    peers,
                    joins || (index > 0 && discoversPeers()) ? StartMode.JOINING : StartMode.INITIALIZED,
                    random.split()));
        }
        // Nodes that start at once stand for a cluster that was founded before the schedule.
        MemberTable founded = MemberTable.EMPTY.with(ClusterId.foundedBy(node(0).id));
        intended.add(founded.cluster());
        nodes.stream()
                .filter(node -> !node.isJoining())
                .forEach(node -> node.store().saveMembers(founded));
    }

    /** If a link stays partitioned or a node stays down, discovery could never connect all initial nodes. */
    private boolean discoversPeers() {
        return plan.links().discovery() && !plan.faults().needsAllPeers();
    }

    /** Each initial node has an earlier one as a peer, so that all are connected. Some have more peers. */
    private List<String> peersOf(int index, SeededRandom random) {
        TreeSet<String> peers = new TreeSet<>();
        if (index > 0) {
            peers.add(SimNode.addressOf(random.below(index)));
        }
        for (int other = 0; other < plan.initialNodes(); other++) {
            if (random.chance(50) || !discoversPeers()) {
                peers.add(SimNode.addressOf(other));
            }
        }
        return List.copyOf(peers);
    }

    /** A joining node needs only one initial node as a peer, provided that this node is certain to be reachable. */
    private List<String> donorsOf(SeededRandom random) {
        if (plan.faults().needsAllPeers()) {
            return IntStream.range(0, plan.initialNodes())
                    .mapToObj(SimNode::addressOf)
                    .toList();
        }
        return List.of(SimNode.addressOf(random.below(plan.initialNodes())));
    }

    SimNode node(int index) {
        return nodes.get(index);
    }

    /** Returns the machines in a node's region, including that node. */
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
