package dev.likewise.replication.link;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.link.Handshake.Refused;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.RefusalFrame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.wire.Frames;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether two nodes hold the data of the same cell, and may therefore merge their member tables and replicate
 * (ADR 0050). Each node decides for itself before it merges anything, and the rules are symmetric.
 *
 * @param own this node, as it is once it knows the peer's map
 * @param peer the peer, as it is once it knows this node's map
 */
record CellHandshake(Side own, Side peer) {
    /**
     * One of the two nodes.
     *
     * @param members its table, which includes its own entry
     * @param joining whether its initial sync is incomplete, so that it has no data to lose and no cluster other than
     *     that of its cell state
     */
    record Side(ReplicaId id, MemberTable members, boolean joining) {
        static Side ofHello(HelloFrame hello) {
            ReportFrame report = hello.getReport();
            return new Side(
                    ReplicaId.parse(hello.getReplica()),
                    Frames.merge(MemberTable.EMPTY, report.getMembersList()).with(Frames.cell(report)),
                    report.getShardsList().stream()
                            .anyMatch(shard -> shard.getPending() && shard.getAppliedCount() == 0));
        }

        /** @param known this node's entry for the peer, with which it has an established link */
        static Side ofReport(ReplicaId id, ClusterMember known, ReportFrame report) {
            return new Side(id, MemberTable.EMPTY.with(id, known).with(Frames.cell(report)), false);
        }

        String cell() {
            return members.get(id).cell();
        }

        CellState state() {
            return members.cell();
        }

        /** Nodes with a common history exchange maps even if they part, which is how one half learns of a cutover. */
        private Side withMapOf(Side other) {
            return state().isNone() || !members.isRelatedTo(other.members)
                    ? this
                    : new Side(id, members.withMap(other.state().map(), id), joining);
        }

        /** A node that is not in a cell yet needs an anchor, because a joining node can relate it to any cluster. */
        private boolean mayShareHistoryWith(Side other) {
            return state().isNone()
                    ? joining || other.state().map().isAnchoredIn(members)
                    : other.state().isNone() || members.isRelatedTo(other.members);
        }

        /** Whether a state can be this node's own, now or after later splits. A guest stays with its host. */
        private boolean mayBecome(CellState later) {
            CellState now = state();
            boolean isOwnCell = later.name().equals(now.name())
                    || (later.name().equals(cell()) && !later.held().equals(now.held()));
            return now.isNone()
                    || (isOwnCell
                            && later.initial().encloses(now.held())
                            && now.held().encloses(later.held()));
        }

        /** Whether merging the other node's state would drop registers without the consent of a cutover. */
        private boolean isBehind(Side other) {
            CellState theirs = other.state();
            return !joining
                    && !theirs.held().equals(theirs.initial())
                    && !theirs.held().encloses(state().held());
        }

        @Override
        public String toString() {
            return id.fullName() + " (--cell " + cell() + ", data of " + state() + ")";
        }
    }

    static CellHandshake between(Side own, Side peer) {
        return new CellHandshake(own.withMapOf(peer), peer.withMapOf(own));
    }

    /** Returns the refusal of a link on which a Hello has arrived, or empty if both nodes are of the same cell. */
    Optional<Refused> checkHello() {
        if (own.state().isNone() && peer.state().isNone()) {
            return Optional.empty();
        }
        return checkCells()
                .or(() -> checkHistory(own.mayShareHistoryWith(peer) && peer.mayShareHistoryWith(own)))
                .or(() -> checkEpoch(own, peer))
                .or(() -> checkEpoch(peer, own))
                .or(() -> checkGuest(own, peer))
                .or(() -> checkGuest(peer, own));
    }

    /** Returns the refusal of an established link on which the peer has reported a new cell state. */
    Optional<Refused> checkReport() {
        return checkCells().or(() -> checkHistory(own.mayShareHistoryWith(peer)));
    }

    private Optional<Refused> checkCells() {
        if (own.members().hasLeft(peer.id())) {
            return Optional.of(Handshake.retired(peer.id(), own.members()));
        }
        boolean differ = own.state().isElsewhere(peer.cell())
                || peer.state().isElsewhere(own.cell())
                || !(own.mayBecome(peer.state()) || peer.mayBecome(own.state()));
        return differ ? Optional.of(differentCells("are in different cells")) : Optional.empty();
    }

    private Optional<Refused> checkHistory(boolean isShared) {
        return isShared ? Optional.empty() : Optional.of(differentCells("were bootstrapped separately"));
    }

    private Refused differentCells(String how) {
        return new Refused(
                RefusalFrame.Code.CELL,
                "correct --peer or --cell, or use an empty directory to change a node's cell: " + own + " and " + peer
                        + " " + how);
    }

    private static Optional<Refused> checkEpoch(Side node, Side other) {
        return node.isBehind(other)
                ? Optional.of(new Refused(
                        RefusalFrame.Code.CELL,
                        node + " has data from before a split, and must re-bootstrap to join " + other.state()
                                + "; if it does not, restore it without --only-member"))
                : Optional.empty();
    }

    /** A node of a third cell that joined during the hand-over would end up as a member of both halves. */
    private static Optional<Refused> checkGuest(Side node, Side host) {
        return host.state()
                .receiver()
                .filter(receiver ->
                        !List.of(receiver.name(), host.state().name()).contains(node.cell()))
                .filter(receiver -> !host.members().asMap().containsKey(node.id()))
                .map(receiver -> new Refused(
                        RefusalFrame.Code.CELL,
                        node + " can join only after " + host.state() + " has split into " + receiver.name()));
    }

    /** Returns this node's table with the peer or the node itself retired, if a Hello shows that it cannot stay. */
    MemberTable withRetirements(MemberTable table) {
        ClusterMember entry = peer.members().get(peer.id());
        MemberTable next = hasPeerSettledElsewhere() ? table.with(peer.id(), entry.asRetired()) : table;
        return mustRebootstrap()
                ? next.with(peer.id(), entry).with(own.id(), next.get(own.id()).asRetired())
                : next;
    }

    /**
     * Whether the peer is listed as a member but holds other users, so that it can never return. That happens to a new
     * node with peers in two cells, both of which admit it while it accepts only the first.
     */
    private boolean hasPeerSettledElsewhere() {
        UserRange ours = own.state().held();
        UserRange theirs = peer.state().held();
        return own.members().isActive(peer.id()) && !ours.contains(theirs.from()) && !theirs.contains(ours.from());
    }

    /**
     * Whether this node should join the peer, because it has missed a cutover of their cell or has {@linkplain
     * Handshake#startedAlone started alone}. Its store is then quarantined, so its writes are recovered or reported.
     */
    private boolean mustRebootstrap() {
        if (peer.state().isNone()
                || peer.joining()
                || own.members().isRetired(peer.id())
                || checkCells().isPresent()) {
            return false;
        }
        return own.mayShareHistoryWith(peer)
                ? own.isBehind(peer)
                : Handshake.startedAlone(own.id(), own.members(), peer.id(), peer.members());
    }
}
