package dev.likewise.node.runtime.peer;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.link.Refusal;

/** Tells an operator why a node has refused to retire a member or to join a cluster, and what to do instead. */
final class Refusals {
    private Refusals() {}

    static String explain(Refusal refusal, ReplicaId self, ClusterId cluster, MembershipStatus membership) {
        String node = self.fullName() + " of cluster " + cluster;
        String peer = refusal.subject().fullName();
        String joinThis = "Run 'likewise cluster join " + cluster + "' on " + peer;
        return switch (refusal.reason()) {
            case DAMAGED ->
                self.fullName() + " cannot retire " + refusal.subject() + ", because its own store is damaged."
                        + " Run the command on an intact member, or see 'likewise status'";
            case LAST_COPY ->
                self.fullName() + " is still joining, so " + refusal.subject()
                        + " may have the only complete copy of cluster " + cluster
                        + ". Repeat the command once this node is ready; if it does not become ready, see 'likewise status'";
            case NO_DONOR ->
                node + " is not rejecting any node of that cluster that has a complete copy of its cell's data."
                        + " Check the id with 'likewise status', and give this node a running --peer in that cluster";
            case NO_ROOM -> node + " has no room on its disk for a second store. Free some space first";
            case OWNS_CELL -> node + " serves its cell, and gateways do not use that cluster. " + joinThis + " instead";
            case NAME_TAKEN ->
                node + " cannot join while a node with its name is running there. To take its place, give this"
                        + " node another member of that cluster as a --peer (add one if there is none), stop the node with"
                        + " the same name, and repeat the command";
            case UNDOES_REMOVALS ->
                undoesRemovals(
                        node,
                        peer,
                        switch (membership.obstacle()) {
                            case DAMAGED, NO_DONOR -> "Restore its store as 'likewise status' describes";
                            default -> joinThis;
                        });
            case UNDOES_REMOVALS_IN_CELL ->
                undoesRemovals(node, peer, "Stop the other side and run 'likewise cells recover' on this one");
        };
    }

    private static String undoesRemovals(String node, String peer, String remedy) {
        return node + " may have purged unlikes that " + peer + " never received, so joining can undo them. " + remedy
                + " instead, or add --force to keep only those that are still in the change feed";
    }
}
