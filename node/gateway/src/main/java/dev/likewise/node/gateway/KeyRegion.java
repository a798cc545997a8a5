package dev.likewise.node.gateway;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.ServiceException;
import java.util.List;

/**
 * The only region of a cell to which a gateway sends a request that depends on its idempotency key, because no other
 * region has the record of an earlier attempt. It is the gateway's own region or, if the cell has no member there, the
 * cell's first region by name. It follows the membership and not the links, so an outage does not move it. A member
 * counts only once it has completed its initial sync, which can take days.
 */
public final class KeyRegion {
    private KeyRegion() {}

    /**
     * Returns whether a node is in the key region of its cell.
     *
     * @param members the node's own member table
     */
    public static boolean includes(ReplicaId node, MemberTable members, String gatewayRegion) {
        // Until the cutover, a node of a new cell may not have heard of the others. The old cell's members stand in for
        // them, because a split requires a new node in each of their regions.
        List<String> cells = List.of(members.get(node).cell(), members.cell().name());
        return node.region().equals(gatewayRegion)
                || members.active().stream()
                        .filter(member -> cells.contains(members.get(member).cell()))
                        .filter(member -> members.get(member).synced())
                        .map(ReplicaId::region)
                        .noneMatch(region -> region.equals(gatewayRegion) || region.compareTo(node.region()) < 0);
    }

    /** Returns the error for a request that only another region of its cell could execute. */
    static ServiceException unavailable(String cell) {
        return CellResponses.unavailable(
                true,
                "the region of cell " + cell + " that has the idempotency records is unavailable: retry later, or let"
                        + " the request fail over by giving a tap its time (Likewise-Tap-Time or tapped_at) or its age"
                        + " (Likewise-Tap-Age or age_ms) and a new comment an id from its first attempt");
    }
}
