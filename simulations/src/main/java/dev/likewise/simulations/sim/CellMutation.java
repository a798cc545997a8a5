package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.CellAssignment;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.cells.CellIdentity.OtherCells;
import dev.likewise.replication.cells.CellNode;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.stability.Stability;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Mutations of the rules for cells outside the replica: their identity, and the steps of a split. */
enum CellMutation implements Mutation {
    /** The handshake does not compare the ranges of two nodes. */
    SAME_CELL_ASSUMED(Detector.scenario("peer-corrected-after-joining-another-cell")) {
        @Override
        public CellState cellOfPeer(CellState correct, MemberTable own) {
            return own.cell().isNone() ? correct : own.cell();
        }
    },
    /** A new node does not notice that the cell which it joins is splitting. */
    GUEST_JOINS_DURING_A_SPLIT(Detector.scenario("third-cell-joins-during-a-split")) {
        @Override
        public CellState cellOfPeer(CellState correct, MemberTable own) {
            return own.cell().isNone() && correct.receiver().isPresent()
                    ? new CellState(
                            correct.map().committed(),
                            correct.name(),
                            correct.initial(),
                            correct.counted(),
                            correct.held())
                    : correct;
        }
    },
    /** A gateway merges maps by version alone, so a later abort overrides a commit. */
    ABORT_OVERRIDES_COMMIT(Detector.scenario("cell-rolled-back-to-during-its-split")) {
        @Override
        public CellMap mapAtGateway(CellMap correct, CellNode node) {
            return CellMap.of(correct.entries().stream()
                    .map(merged -> node.map()
                            .entry(merged.name())
                            .filter(reported -> reported.version() > merged.version())
                            .orElse(merged))
                    .toList());
        }
    },
    /** Gateways and nodes go by the name of a cell, and do not ask whether a node has its data. */
    CELL_TRUSTED_BY_NAME(Detector.scenario("cell-restarts-empty")) {
        @Override
        public MemberTable membersForMap(MemberTable correct, String cell, CellMap map) {
            return inCluster(correct, map.clusterOf(cell));
        }
    },
    /** A restored copy of a cell passes for the cluster that it descends from. */
    COPY_TRUSTED(Detector.scenario("restore-test-beside-the-live-cell")) {
        @Override
        public MemberTable membersForMap(MemberTable correct, String cell, CellMap map) {
            return inCluster(correct, correct.cell().owner());
        }
    },
    /** A copy may replace a cell that is still serving. */
    LIVE_CELL_REPLACED(Detector.scenario("restore-test-beside-the-live-cell")) {
        @Override
        public boolean isCellServed(boolean correct) {
            return false;
        }
    },
    /** A cell that is recovered without a running cell in reach stays in the installation of its backup. */
    REHEARSAL_KEEPS_INSTALLATION(Detector.scenario("rehearsal-reaches-production")) {
        @Override
        public OtherCells otherCells(OtherCells correct) {
            return OtherCells.RUNNING;
        }
    },
    /** A gateway follows a recovery into a new installation although it reaches a running cell. */
    GATEWAY_LEAVES_RUNNING_CELL(Detector.scenario("rehearsal-reaches-production")) {
        @Override
        public CellMap mapAtGateway(CellMap correct, CellNode node) {
            return node.map().descendsFrom(correct) ? CellMap.merge(correct, node.map()) : correct;
        }
    },
    /** A node that has lost its disk founds a cluster by itself, which a gateway takes for a new installation. */
    EMPTY_NODE_FOUNDS_INSTALLATION(Detector.scenario("gateway-lists-only-empty-nodes")) {
        @Override
        public StartMode startModeOfEmptyCellNode(StartMode correct) {
            return correct == StartMode.JOINING ? StartMode.INITIALIZED : correct;
        }
    },
    /** A gateway that has restarted uses a map although its settings list a cell that the map lacks. */
    OUTDATED_MAP_BELIEVED(Detector.scenario("gateway-restarts-beside-an-outdated-cell")) {
        @Override
        public SortedMap<String, List<String>> cellUrls(SortedMap<String, List<String>> correct) {
            return correct.headMap("b");
        }
    },
    /** The map has one entry for each name, so of two cells that have split into the same name it loses one. */
    ONE_ENTRY_PER_NAME(Detector.scenario("two-cells-split-into-one-name")) {
        @Override
        public CellMap mapAtGateway(CellMap correct, CellNode node) {
            return CellMap.of(correct.entries().stream()
                    .flatMap(entry -> correct.entry(entry.name()).stream())
                    .toList());
        }
    },
    /** A gateway trusts every node with the cluster id of its cell, which the other half of a split has too. */
    CELL_TRUSTED_BY_CLUSTER_ID(Detector.scenario("gateway-knows-a-node-in-the-wrong-cell")) {
        @Override
        public boolean hasDataOfCell(CellNode node, CellMap known) {
            return node.isInClusterOfCell(known);
        }
    },
    /** A recovery deletes the writes that an outdated cell has accepted for other cells' users. */
    RECOVERY_SAVES_NOTHING(Detector.scenario("outdated-cell-accepts-likes")) {
        @Override
        public boolean savesDroppedWrite(boolean correct) {
            return false;
        }
    },
    /** A node accepts writes from gateways before it has the map. */
    WRITES_BEFORE_THE_MAP(Detector.scenario("first-like-before-the-map")) {
        @Override
        public boolean servesGateway(boolean correct) {
            return true;
        }
    },
    /** A node drops the other half on hearing of the cutover, even if the others did not wait for its writes. */
    CUTOVER_WITHOUT_VOTE(Detector.scenario("live-node-retired-during-a-split")) {
        @Override
        public CellMap mapFromGateway(CellMap correct, ReplicaId node) {
            CellMap broken = correct;
            for (CellAssignment entry : correct.entries()) {
                if (!entry.voters().isEmpty() && !entry.voters().contains(node.toString())) {
                    broken = broken.commit(
                            entry.name(),
                            Stream.concat(entry.voters().stream().map(ReplicaId::parse), Stream.of(node))
                                    .collect(Collectors.toSet()),
                            entry.cutoverMicros());
                }
            }
            return broken;
        }
    },
    /** A node drops the other half on a gateway's word, although no node of the new cell has joined. */
    CUTOVER_TO_NOBODY(Detector.scenario("gateway-forges-a-split")) {
        @Override
        public MemberTable membersForMap(MemberTable correct, String cell, CellMap map) {
            return correct.with(
                    ReplicaId.parse("nowhere/nobody/a"), new ClusterMember(1, List.of(), List.of(), false, "b"));
        }
    },
    /** A node confirms each step of a split at once, for example before it has dropped the other half. */
    STEP_CONFIRMED_EARLY(Detector.scenario("member-drops-late")) {
        @Override
        public Frame sent(Frame frame, Gossip gossip) {
            return frame.hasReport()
                    ? frame.toBuilder()
                            .setReport(frame.getReport().toBuilder().setCellConfirmed(true))
                            .build()
                    : frame;
        }
    },
    /** The cutover does not wait until the last writes have reached all members. */
    CUTOVER_WITHOUT_LAST_WRITES(Detector.scenario("shard-stalled-during-a-split")) {
        @Override
        public Stability stability(Stability correct) {
            return StabilityMutation.withApplied(correct, (own, peer) -> own);
        }
    },
    /** A request that depends on its idempotency key fails over to a region that has no record of it. */
    KEYED_REQUEST_FAILS_OVER(Detector.scenario("keyed-retry-while-its-region-is-down")) {
        @Override
        public boolean isInKeyRegion(boolean correct) {
            return true;
        }
    },
    /** The key region moves to a region whose first node is still joining. */
    KEY_REGION_COUNTS_JOINING_MEMBERS(Detector.scenario("keyed-tap-while-a-region-is-added")) {
        @Override
        public boolean announcesSynced(boolean correct) {
            return true;
        }
    },
    /** Each half of a split leaves the other half's erasures to its first member by name, as if they had no writer. */
    ERASURE_WORKER_IN_ANY_REGION(Detector.scenario("erasure-during-a-partitioned-split")) {
        @Override
        public Stability stabilityForErasures(Stability correct) {
            MemberTable members = correct.members();
            for (ReplicaId member : correct.members().active()) {
                if (!members.get(member)
                        .cell()
                        .equals(members.get(correct.self()).cell())) {
                    members = members.with(member, members.get(member).asRetired());
                }
            }
            return new Stability(correct.self(), members, correct.views(), correct.unmetPeers(), correct.reports());
        }
    },
    /** A node accepts an erasure that states the range which its cell had before a split. */
    ERASURE_RANGE_IGNORED(Detector.scenario("erasure-with-ranges-from-before-a-split")) {
        @Override
        public Optional<UserRange> statedRange(Optional<UserRange> correct, UserRange own) {
            return correct.map(stated -> own);
        }
    },
    /** A node accepts an erasure without a range, although another cell has some of the data. */
    PARTIAL_ERASURE_ACCEPTED(Detector.scenario("erasure-sent-to-the-former-cell")) {
        @Override
        public Optional<UserRange> statedRange(Optional<UserRange> correct, UserRange own) {
            return Optional.of(correct.orElse(own));
        }
    },
    /** A reply is placed by the id of its comment, so a split separates it from its post. */
    REPLY_PLACED_BY_COMMENT(Detector.scenario("discussions-during-a-split")) {
        @Override
        public RegisterKey keyOfComment(RegisterKey correct) {
            String thread = correct.subject().localId();
            return correct.subject().isOfComment()
                    ? new RegisterKey(Subject.replies(thread, thread), correct.element())
                    : correct;
        }
    },
    /** A gateway treats a block as absent if the blocker's cell is unreachable. */
    UNKNOWN_BLOCK_ABSENT(Detector.scenario("blocker-in-an-unreachable-cell")) {
        @Override
        public Optional<LwwRegister> unreachableRegister(RegisterKey key) {
            return key.subject().relation() == Relation.BLOCKS ? Optional.of(LwwRegister.NEVER) : Optional.empty();
        }
    };

    private final Detector detector;

    CellMutation(Detector detector) {
        this.detector = detector;
    }

    private static MemberTable inCluster(MemberTable table, ClusterId cluster) {
        MemberTable moved = MemberTable.EMPTY
                .with(cluster.isNone() ? table.cluster() : cluster)
                .with(table.cell());
        for (ReplicaId id : table.asMap().keySet()) {
            moved = moved.with(id, table.get(id));
        }
        return moved;
    }

    @Override
    public Detector detector() {
        return detector;
    }
}
