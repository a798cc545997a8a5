package dev.likewise.simulations.sim;

import com.google.errorprone.annotations.Immutable;
import dev.likewise.crdt.Body;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardSlice;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.replication.cells.CellIdentity.OtherCells;
import dev.likewise.replication.cells.CellNode;
import dev.likewise.replication.feed.ClusterPosition;
import dev.likewise.replication.feed.ClusterReader;
import dev.likewise.replication.feed.ClusterReader.ChangeBatch;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Replica;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.ShardState;
import dev.likewise.simulations.sim.Simulation.Mode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A deliberately broken rule, which proves that an invariant can fail. The simulator calls each hook where it runs the
 * rule in question. By default a hook behaves correctly, and a mutation overrides one of them.
 */
interface Mutation {
    /** Breaks no rule. */
    Mutation NONE = new Mutation() {
        @Override
        public String name() {
            return "NONE";
        }

        @Override
        public Detector detector() {
            return Detector.seeds(0);
        }
    };

    /** A timeout in milliseconds that no schedule reaches. */
    long NEVER = 1L << 40;

    /**
     * The schedules that must detect a mutation: either a scenario, or the seeds from 1 to {@code lastSeed}.
     *
     * @param scenario the name of the scenario, or an empty string
     */
    @Immutable
    record Detector(Mode mode, long lastSeed, String scenario) {
        private static final long USUAL_SEEDS = 40;

        static Detector seeds() {
            return seeds(USUAL_SEEDS);
        }

        static Detector seeds(long lastSeed) {
            return new Detector(Mode.RELIABLE_DISKS, lastSeed, "");
        }

        static Detector disasters() {
            return disasters(USUAL_SEEDS);
        }

        static Detector disasters(long lastSeed) {
            return new Detector(Mode.DISASTERS, lastSeed, "");
        }

        /** For a mutation that random schedules expose too rarely. */
        static Detector scenario(String name) {
            return new Detector(Mode.RELIABLE_DISKS, 0, name);
        }
    }

    /** Returns all mutations except {@link #NONE}. */
    static List<Mutation> all() {
        return Stream.<Mutation[]>of(
                        ReplicaMutation.values(),
                        DriverMutation.values(),
                        RegionMutation.values(),
                        BootstrapMutation.values(),
                        StabilityMutation.values(),
                        FeedMutation.values(),
                        CommentMutation.values(),
                        CellMutation.values())
                .flatMap(Stream::of)
                .toList();
    }

    String name();

    Detector detector();

    /** Returns the name on the command line, such as {@code no-correction}. */
    default String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Creates the replica of one shard. */
    default Replica replica(
            ReplicaSettings correct,
            ReplicaId self,
            int shard,
            MemberTable members,
            ShardReader store,
            StartMode mode) {
        return new Replica(settings(correct), self, shard, members, store, mode);
    }

    /** Returns the taps that exist only in a quarantined store. */
    default LostWrites lostWrites(ShardReader old, ShardReader fresh, CellState cell) {
        return new LostWrites(old, fresh, key -> !cell.held().contains(key));
    }

    default ReplicaSettings settings(ReplicaSettings correct) {
        return correct;
    }

    /** The view of a shard up to which consumers of the change feed read. */
    default ShardView viewForConsumers(ShardView published, ShardState written) {
        return published;
    }

    /** Returns what a node believes that the members have. */
    default Stability stability(Stability correct) {
        return correct;
    }

    /** Returns the writes that a node submits for a pass of an erasure. */
    default List<PendingWrite> erasureWrites(List<PendingWrite> correct) {
        return correct;
    }

    /** Returns whether a node shows a comment as pinned. */
    default boolean isPinned(boolean correct, boolean hasPin) {
        return correct;
    }

    /** Returns whether authors close the reports of the comments that they delete. */
    default boolean deletionClosesReports() {
        return false;
    }

    /** Returns the body that a node writes for a ban. */
    default Body ban(Body correct) {
        return correct;
    }

    /** Returns the user whom a node shows as the mention of a reply. */
    default Optional<String> mention(Optional<String> correct, Optional<String> whenWritten) {
        return correct;
    }

    /** Returns the time up to which a node believes that it has all blocks, when it removes a blocked follower. */
    default HybridTimestamp blocksKnownUntil(HybridTimestamp asOf, HybridTimestamp now) {
        return asOf;
    }

    /** Returns whether a node removes a blocked follower only when {@code as_of} has passed the follow. */
    default boolean awaitsAllRegions() {
        return false;
    }

    /** A page of the change feed. */
    default ChangeBatch changes(ClusterReader reader, ClusterPosition after, int limit) {
        return reader.page(after, limit);
    }

    /** Returns whether a consumer must read on after a page from a node whose logs end at {@code end}. */
    default boolean hasMore(ChangeBatch page, ClusterPosition end) {
        return page.more();
    }

    /** Returns the cursor that a node gives to a consumer that resumes at {@code next}. */
    default ClusterPosition checkpoint(ClusterReader reader, ClusterPosition next, ShardSlice slice) {
        return reader.checkpoint(next, slice);
    }

    /** Returns the member table that consumers of the change feed see. */
    default MemberTable membersForConsumers(MemberTable correct) {
        return correct;
    }

    /** Returns a page for a consumer of some shards. */
    default ClusterReader.ChangeBatch changesOfSlice(
            ClusterReader reader, ClusterPosition after, int limit, ShardSlice slice) {
        return reader.page(after, limit, slice);
    }

    /**
     * Returns the cursor at which a consumer of counts resumes after a page from a node whose logs end at {@code end}.
     */
    default ClusterPosition afterCounts(ClusterPosition next, ClusterPosition end) {
        return next.notAfter(end);
    }

    /** Returns the first inputs of a recreated replica. */
    default List<Input> firstInputs(List<Input> inputs) {
        return List.copyOf(inputs);
    }

    /** Returns the outcome of a step, as modified by a broken driver. */
    default StepOutcome outcome(StepOutcome outcome, ReplicaId self) {
        return outcome;
    }

    /** Releases the effects that a broken driver releases before the sync, and returns the remaining ones. */
    default StepOutcome releasedEarly(StepOutcome outcome, Consumer<StepOutcome> release) {
        return outcome;
    }

    default Region.Settings regionSettings(Region.Settings correct) {
        return correct;
    }

    /** Returns whether an entry node forwards requests to the user's home node. */
    default boolean forwards() {
        return true;
    }

    /** May modify a request that is forwarded to a home node. */
    default void forward(ForwardFrame.Builder forward) {}

    /** Returns the code that applies an operation. */
    default Optional<RegisterMutator> change(Operation operation) {
        return operation.change();
    }

    /** Returns the fence under which a node executes a tap. */
    default Fence fence(Fence correct) {
        return correct;
    }

    /** Returns the time of the previous tap in the same batch, as the executing node knows it. */
    default HybridTimestamp predecessor(HybridTimestamp correct) {
        return correct;
    }

    /** Whether a write that vouches for all that its node has also waits for that. */
    default boolean awaitsAllWrites() {
        return true;
    }

    default boolean readsIdempotencyRecords() {
        return true;
    }

    /** Passes a durable step to the region, which holds its responses until other nodes acknowledge it. */
    default void hold(SimRegion simRegion, Now now, StepOutcome durable) {
        simRegion.region.durable(now, durable);
    }

    /** Returns the writes to fail, of those whose second copy has not been confirmed. */
    default List<StepOutcome.WriteReply> unconfirmed(SimRegion simRegion, List<StepOutcome.WriteReply> correct) {
        return correct;
    }

    /** Returns the frame that a node sends, given what its links know at that time. */
    default Frame sent(Frame frame, Gossip gossip) {
        return frame;
    }

    /** Returns a received frame, as the links of a node see it. */
    default Frame received(Frame frame, SimProcess at) {
        return frame;
    }

    /** Returns the member table of a restored backup. */
    default MemberTable restoredMembers(MemberTable backup, ReplicaId self) {
        return backup.foundedBy(self);
    }

    /** Returns the tick since which a donor must have verified its files. */
    default long verifiedSince(long correct) {
        return correct;
    }

    /** Returns what a node knows of a shard whose store it cannot open. */
    default ShardState standIn(ShardState damaged) {
        return damaged.withoutData();
    }

    /** Returns whether a node believes that it has dialed a connection. */
    default boolean hasDialed(boolean correct, SimProcess at) {
        return correct;
    }

    /** Returns whether a node believes that a rebuild fits on its disk. */
    default boolean hasRoom(boolean correct) {
        return correct;
    }

    default void storeDamaged(Gossip gossip, Now now) {
        gossip.storeDamaged(now, "its store is damaged");
    }

    default Successor successor(Successor correct) {
        return correct;
    }

    /** Returns what a node's health says about its membership. */
    default MembershipStatus membershipStatus(MembershipStatus correct) {
        return correct;
    }

    /** Returns the cell state in a peer's report, as a node with the given table sees it. */
    default CellState cellOfPeer(CellState correct, MemberTable own) {
        return correct;
    }

    /** Returns the member table by which a gateway, or the node itself, judges whether a node belongs to a map. */
    default MemberTable membersForMap(MemberTable correct, String cell, CellMap map) {
        return correct;
    }

    /** Returns the {@code cell-url} setting against which a gateway checks the first map that it finds. */
    default SortedMap<String, List<String>> cellUrls(SortedMap<String, List<String>> correct) {
        return correct;
    }

    /** Returns whether a gateway tells a node that another cluster serves its cell. */
    default boolean isCellServed(boolean correct) {
        return correct;
    }

    /** Returns what a gateway tells a node about the other cells. */
    default OtherCells otherCells(OtherCells correct) {
        return correct;
    }

    /** Returns how a node of a cell starts on an empty disk. */
    default StartMode startModeOfEmptyCellNode(StartMode correct) {
        return correct;
    }

    /** Returns whether the recovery of a cell saves a write before deleting it. */
    default boolean savesDroppedWrite(boolean correct) {
        return correct;
    }

    /** Returns whether a gateway sends a node the requests for its cell. */
    default boolean hasDataOfCell(CellNode node, CellMap known) {
        return node.hasDataOfCell(known);
    }

    /** Returns a gateway's map as a node receives it. */
    default CellMap mapFromGateway(CellMap correct, ReplicaId node) {
        return correct;
    }

    /** Returns a gateway's map after it has read the status of a node. */
    default CellMap mapAtGateway(CellMap correct, CellNode node) {
        return correct;
    }

    /** Returns whether a node executes a gateway's request. */
    default boolean servesGateway(boolean correct) {
        return correct;
    }

    /** Returns whether a node tells the other members that its initial sync is complete. */
    default boolean announcesSynced(boolean correct) {
        return correct;
    }

    /** Returns whether a gateway may send a node a request that depends on its idempotency key. */
    default boolean isInKeyRegion(boolean correct) {
        return correct;
    }

    /** Returns the range that a node takes an erasure request to state. */
    default Optional<UserRange> statedRange(Optional<UserRange> correct, UserRange own) {
        return correct;
    }

    /** Returns what a node knows of the members when it decides which erasures to process. */
    default Stability stabilityForErasures(Stability correct) {
        return correct;
    }

    /** Returns the key under which a node stores a new comment or reply. */
    default RegisterKey keyOfComment(RegisterKey correct) {
        return correct;
    }

    /** Returns the value that a gateway uses for a register whose cell is unreachable. */
    default Optional<LwwRegister> unreachableRegister(RegisterKey key) {
        return Optional.empty();
    }

    /** Observes an input before it reaches a shard. */
    default void delivered(SimProcess process, int shard, Input input) {}
}
