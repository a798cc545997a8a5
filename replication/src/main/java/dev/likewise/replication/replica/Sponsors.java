package dev.likewise.replication.replica;

import dev.likewise.crdt.ReplicaId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses the peer that is asked for a snapshot. A sibling comes first, because a snapshot is large. Each sibling is
 * preferred only once: a sibling with a failed disk still has a link, but it never answers.
 */
final class Sponsors {
    private final ReplicaId self;
    private final long graceMillis;
    private final Peers peers;

    /** The peers that were chosen since the last merge. */
    private final Set<ReplicaId> tried = new HashSet<>();

    /** Since when a newcomer could have asked another region, in ticks. */
    private OptionalLong waitsSince = OptionalLong.empty();

    Sponsors(ReplicaId self, long graceMillis, Peers peers) {
        this.self = self;
        this.graceMillis = graceMillis;
        this.peers = peers;
    }

    /** Whether any peer can serve a snapshot now. */
    boolean exist(StepState step) {
        return able(step).findAny().isPresent();
    }

    /**
     * The sponsor of a newcomer. The first link may lead to another region. The newcomer then waits for the links to
     * its siblings, at most for the grace time.
     *
     * @return empty while the newcomer waits
     */
    Optional<ReplicaId> forNewcomer(StepState step) {
        return able(step)
                .min(Comparator.comparing((PeerState peer) -> !isPreferred(peer))
                        .thenComparing(peer -> peer.sibling))
                .filter(best -> best.sibling || !waitsForSibling(step))
                .map(this::choose);
    }

    private boolean waitsForSibling(StepState step) {
        if (waitsSince.isEmpty()) {
            waitsSince = OptionalLong.of(step.now.ticks());
        }
        // A member with the own name is a former life of this node. It will never connect.
        return step.now.ticks() - waitsSince.getAsLong() < graceMillis
                && step.members.active().stream()
                        .filter(self::isSiblingOf)
                        .filter(member -> !member.node().equals(self.node()))
                        .anyMatch(member -> peers.reported(member).isEmpty());
    }

    /** The sponsor after a peer has trimmed missing records: a sibling that has applied them, or else that peer. */
    ReplicaId forGap(StepState step, ReplicaId from, Message.Trimmed trimmed) {
        return able(step)
                .filter(peer -> isPreferred(peer) && peer.acked().seq(trimmed.origin()) >= trimmed.firstSeq() - 1)
                .findFirst()
                .map(this::choose)
                .orElse(from);
    }

    /** A snapshot is merged. For the next one, all siblings are preferred again. */
    void merged() {
        tried.clear();
    }

    private Stream<PeerState> able(StepState step) {
        return peers.connected().stream().filter(peer -> !peer.view().pending() && step.members.isActive(peer.peer));
    }

    private boolean isPreferred(PeerState peer) {
        return peer.sibling && !tried.contains(peer.peer);
    }

    private ReplicaId choose(PeerState peer) {
        tried.add(peer.peer);
        return peer.peer;
    }
}
