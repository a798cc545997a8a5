package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.CellAssignment;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.cells.CellNode;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.stability.Stability;
import java.util.Optional;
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
    /** A cell refuses a member that has settled in another cell, but does not notice that it can never return. */
    SETTLED_MEMBER_NOT_RETIRED(Detector.scenario("new-node-with-peers-in-both-halves")) {
        @Override
        public CellState cellOfPeer(CellState correct, MemberTable own) {
            UserRange initial = correct.initial();
            return own.cell().isElsewhere(correct.name())
                    ? new CellState(correct.map(), correct.name(), initial, initial, initial)
                    : correct;
        }
    },
    /** A gateway merges maps by version alone, so a later abort overrides a commit. */
    ABORT_OVERRIDES_COMMIT(Detector.scenario("cell-restored-from-during-its-split")) {
        @Override
        public CellMap mapAtGateway(CellMap known, CellNode node) {
            return CellMap.of(node.mergeInto(known).entries().stream()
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
        public MemberTable membersForMap(MemberTable correct, CellMap map) {
            MemberTable broken = correct;
            for (CellAssignment entry : map.entries()) {
                for (String anchor : entry.anchors()) {
                    broken = broken.with(ReplicaId.parse(anchor), ClusterMember.UNKNOWN);
                }
            }
            return broken;
        }
    },
    /** A gateway trusts every node with the history of its cell, which the other half of a split has too. */
    CELL_TRUSTED_BY_HISTORY(Detector.scenario("gateway-knows-a-node-in-the-wrong-cell")) {
        @Override
        public boolean hasDataOfCell(CellNode node, CellMap known) {
            return known.isAnchoredIn(node.members());
        }
    },
    /** A node replaces a lost cell although its cluster has other members. */
    RECOVERY_IGNORES_MEMBERS(Detector.scenario("recovery-with-a-second-member")) {
        @Override
        public MemberTable membersForRecovery(MemberTable correct, ReplicaId node) {
            return correct.cell().isNone() ? MemberTable.EMPTY.with(node, correct.get(node)) : correct;
        }
    },
    /** A recovered cell takes the state of its old backup, which never had other users, for the end of its recovery. */
    BACKUP_ENDS_RECOVERY(Detector.scenario("backup-joins-a-cell-recovered-by-import")) {
        @Override
        public CellState cellOfPeer(CellState correct, MemberTable own) {
            return own.cell().isDropping()
                            && !correct.initial().equals(own.cell().initial())
                    ? own.cell().withSplitEnded()
                    : correct;
        }
    },
    /** A node accepts writes from gateways before it has the map. */
    WRITES_BEFORE_THE_MAP(Detector.scenario("first-like-before-the-map")) {
        @Override
        public boolean servesGateway(boolean hasMap) {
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
                                    .collect(Collectors.toSet()));
                }
            }
            return broken;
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
    };

    private final Detector detector;

    CellMutation(Detector detector) {
        this.detector = detector;
    }

    @Override
    public Detector detector() {
        return detector;
    }
}
