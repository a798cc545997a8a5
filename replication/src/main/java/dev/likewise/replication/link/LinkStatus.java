package dev.likewise.replication.link;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.Links.Link;
import dev.likewise.replication.replica.PeerView;
import java.util.List;

/**
 * The status of one peer or address, for operators. Immutable.
 *
 * @param peer the replica id, or the address while the id is unknown
 * @param address the dialed address, or the remote address of an accepted connection
 * @param up whether the link is up
 * @param rejected whether the link is down because either side rejected it
 * @param reason why the link is down; empty if it is up
 * @param version the peer's release; empty if the link is down
 * @param protocol the negotiated protocol version; 0 if the link is down
 * @param dialed whether this side dialed
 * @param link the driver's id of the link; −1 if there is none
 * @param roundTripMicros the shortest recent round trip; −1 if there is none
 * @param clockOffsetMicros the peer's wall clock minus the local one, measured in that round trip
 * @param views the peer's report of each shard, by number; empty if the link is down
 */
public record LinkStatus(
        String peer,
        String address,
        boolean up,
        boolean rejected,
        String reason,
        String version,
        int protocol,
        boolean dialed,
        long link,
        long roundTripMicros,
        long clockOffsetMicros,
        List<PeerView> views) {
    /** The reason until the first attempt has ended. */
    public static final String NOT_DIALED = "not dialed yet";

    public LinkStatus {
        views = List.copyOf(views);
    }

    static LinkStatus of(ReplicaId peer, Link link) {
        return new LinkStatus(
                peer.toString(),
                link.address,
                true,
                false,
                "",
                link.peerVersion,
                link.protocol,
                link.dialed,
                link.id,
                link.pings.roundTripMicros(),
                link.pings.offsetMicros(),
                link.peerReports.views());
    }

    static LinkStatus of(PeerDialer.Target target, MemberTable table) {
        String name = target.peer() == null
                ? nameOf(target.address, table)
                : target.peer().toString();
        return new LinkStatus(
                name, target.address, false, target.isRejected(), target.reason(), "", 0, true, -1, -1, 0, List.of());
    }

    /** Returns the id of the only active member with this address, or else the address. Names inbound-only peers. */
    private static String nameOf(String address, MemberTable table) {
        List<ReplicaId> there = table.active().stream()
                .filter(member -> table.get(member).gossip().contains(address))
                .toList();
        return there.size() == 1 ? there.get(0).toString() : address;
    }
}
