package dev.likewise.replication.link;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.Handshake.Rejected;
import dev.likewise.replication.proto.RejectionFrame;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether two nodes with the same cluster id hold the data of the same cell, which the halves of a split do not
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
        static Side of(NodeSummary node) {
            return new Side(node.id(), node.members(), !node.isComplete());
        }

        String cell() {
            return members.get(id).cell();
        }

        CellState state() {
            return members.cell();
        }

        /** Nodes exchange maps even if they part, which is how one half learns of a cutover. */
        private Side withMapOf(Side other) {
            return state().isNone()
                    ? this
                    : new Side(id, members.withMap(other.state().map(), id), joining);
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

    static CellHandshake between(NodeSummary local, NodeSummary remote) {
        Side own = Side.of(local);
        Side peer = Side.of(remote);
        return new CellHandshake(own.withMapOf(peer), peer.withMapOf(own));
    }

    /** Returns the rejection of a link on which a Hello has arrived, or empty if both nodes are of the same cell. */
    Optional<Rejected> checkHello() {
        if (own.state().isNone() && peer.state().isNone()) {
            return Optional.empty();
        }
        return checkCells()
                .or(() -> checkEpoch(own, peer))
                .or(() -> checkEpoch(peer, own))
                .or(() -> checkGuest(own, peer))
                .or(() -> checkGuest(peer, own));
    }

    /** Returns a rejection if the two hold different users, which a split can also cause on an established link. */
    Optional<Rejected> checkCells() {
        if (own.members().hasLeft(peer.id())) {
            return Optional.of(Handshake.retired(peer.id(), own.members()));
        }
        boolean differ = own.state().isElsewhere(peer.cell())
                || peer.state().isElsewhere(own.cell())
                || !(own.mayBecome(peer.state()) || peer.mayBecome(own.state()));
        return differ ? Optional.of(differentCells()) : Optional.empty();
    }

    private Rejected differentCells() {
        return new Rejected(
                RejectionFrame.Code.CELL,
                "correct --peer or --cell, or use an empty directory to change a node's cell: " + own + " and " + peer
                        + " are in different cells");
    }

    private static Optional<Rejected> checkEpoch(Side node, Side other) {
        return node.isBehind(other)
                ? Optional.of(new Rejected(
                        RejectionFrame.Code.CELL,
                        node + " has data from before a split, and must re-bootstrap to join " + other.state()
                                + "; if it does not, start it with an empty data directory"))
                : Optional.empty();
    }

    /** A node of a third cell that joined during the hand-over would end up as a member of both halves. */
    private static Optional<Rejected> checkGuest(Side node, Side host) {
        return host.state()
                .receiver()
                .filter(receiver ->
                        !List.of(receiver.name(), host.state().name()).contains(node.cell()))
                .filter(receiver -> !host.members().asMap().containsKey(node.id()))
                .map(receiver -> new Rejected(
                        RejectionFrame.Code.CELL,
                        node + " can join only after " + host.state() + " has split into " + receiver.name()));
    }

    /** Whether this node has missed a cutover in which the peer took part. */
    boolean hasMissedCutover() {
        return own.isBehind(peer);
    }
}
