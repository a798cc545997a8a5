package dev.likewise.replication.replica;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.wire.Message;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the peer from which to request a snapshot. Siblings are preferred because a snapshot is large, but each one
 * only once, since a sibling with a failed disk stays connected and never responds.
 */
final class SnapshotDonors {
    private final ReplicaId self;
    private final long graceMillis;
    private final Rules rules;
    private final Peers peers;

    /** The peers that were chosen since the last merge. */
    private final Set<ReplicaId> tried = new HashSet<>();

    /** The tick since which a joining replica could have requested a snapshot from another region. */
    private OptionalLong waitingSince = OptionalLong.empty();

    SnapshotDonors(ReplicaId self, long graceMillis, Rules rules, Peers peers) {
        this.self = self;
        this.graceMillis = graceMillis;
        this.rules = rules;
        this.peers = peers;
    }

    /**
     * Chooses the donor for a joining replica. If the first link leads to another region, the replica waits for the
     * links to its siblings for at most the grace period.
     *
     * @return empty while the replica waits
     */
    Optional<ReplicaId> forJoining(StepState step) {
        return candidates(step)
                .min(Comparator.comparing((PeerState peer) -> !isPreferred(peer))
                        .thenComparing(peer -> peer.sibling))
                .filter(best -> best.sibling || !waitsForSibling(step))
                .map(this::choose);
    }

    private boolean waitsForSibling(StepState step) {
        if (waitingSince.isEmpty()) {
            waitingSince = OptionalLong.of(step.now.ticks());
        }
        // A member with the same node name is a previous incarnation of this node, and will never connect.
        return step.now.ticks() - waitingSince.getAsLong() < graceMillis
                && step.members.active().stream()
                        .filter(self::isSiblingOf)
                        .filter(member -> !member.node().equals(self.node()))
                        .anyMatch(member -> peers.reported(member).isEmpty());
    }

    /**
     * Chooses the donor after a peer has trimmed missing deltas: a sibling that has applied them, or else that peer.
     */
    ReplicaId forGap(StepState step, ReplicaId from, Message.Trimmed trimmed) {
        return candidates(step)
                .filter(peer -> isPreferred(peer) && peer.acked().seq(trimmed.origin()) >= trimmed.firstSeq() - 1)
                .findFirst()
                .map(this::choose)
                .orElse(from);
    }

    /** Makes all siblings preferred again after a snapshot has been merged. */
    void merged() {
        tried.clear();
    }

    private Stream<PeerState> candidates(StepState step) {
        return peers.connected().stream()
                .filter(peer -> !peer.view().pending()
                        && step.members.isActive(peer.peer)
                        && rules.mayDonate(peer.view().applied(), step.state.purged()));
    }

    private boolean isPreferred(PeerState peer) {
        return peer.sibling && !tried.contains(peer.peer);
    }

    private ReplicaId choose(PeerState peer) {
        tried.add(peer.peer);
        return peer.peer;
    }
}
