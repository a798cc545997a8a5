package dev.likewise.replication.link;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when an empty bootstrap node gives its cluster an identity (ADR 0047).
 *
 * <p>All members must have met all their configured peers without finding a cluster, and must have reported the same
 * first member, from which the identity is derived. Nodes that decide concurrently therefore agree: a node that later
 * learns of another first member would need reports that say so, and those would carry the identity.
 */
final class Founding {
    private final ReplicaId self;
    private final Links links;
    private final long graceMillis;
    private OptionalLong agreedSince = OptionalLong.empty();

    /**
     * @param graceMillis how long to wait for other regions if all members are siblings, because a region can lose all
     *     its disks at once
     */
    Founding(ReplicaId self, Links links, long graceMillis) {
        this.self = self;
        this.links = links;
        this.graceMillis = graceMillis;
    }

    /** Returns the identity once it is decided. This node must have none, and must have met all its peers. */
    Optional<ClusterId> tick(long ticks, MemberTable members) {
        List<ReplicaId> others =
                members.active().stream().filter(member -> !member.equals(self)).toList();
        if (!others.stream().allMatch(member -> agrees(member, members))) {
            agreedSince = OptionalLong.empty();
            return Optional.empty();
        }
        agreedSince = OptionalLong.of(agreedSince.orElse(ticks));
        boolean onlySiblings = !others.isEmpty() && others.stream().allMatch(self::isSiblingOf);
        return onlySiblings && ticks - agreedSince.getAsLong() < graceMillis
                ? Optional.empty()
                : first(members).map(ClusterId::foundedBy);
    }

    private boolean agrees(ReplicaId member, MemberTable members) {
        return links.to(member)
                .map(link -> link.peerReports)
                .filter(reports -> reports.view(0).allPeersContacted()
                        && first(reports.members()).equals(first(members)))
                .isPresent();
    }

    private static Optional<ReplicaId> first(MemberTable members) {
        return members.active().stream().findFirst();
    }
}
