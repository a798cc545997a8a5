package dev.likewise.replication.link;

import dev.likewise.crdt.ReplicaId;

/** Thrown if a node refuses an operator's command, which then has changed nothing. The caller words the remedy. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why a command is refused. */
    public enum Reason {
        /** This node cannot store a retirement, because its store is damaged. */
        DAMAGED,
        /** The replica to retire may have the only complete copy, because this node is still joining. */
        LAST_COPY,
        /** This node has no conflict with a node of that cluster that could provide a snapshot. */
        NO_DONOR,
        /** The disk has no room for the other side's data beside this node's. */
        NO_ROOM,
        /** The gateways use this node's cluster, and not the one to join. */
        OWNS_CELL,
        /** A node with this node's name is running on the side to join. */
        NAME_TAKEN,
        /** This node has purged tombstones that the side to join never received. */
        UNDOES_REMOVALS,
        /** Like {@link #UNDOES_REMOVALS}, and that side cannot join this one, because the gateways use it. */
        UNDOES_REMOVALS_IN_CELL
    }

    private final Reason reason;
    private final transient ReplicaId subject;

    Refusal(Reason reason, ReplicaId subject) {
        super(reason + ": " + subject);
        this.reason = reason;
        this.subject = subject;
    }

    public Reason reason() {
        return reason;
    }

    /** The replica to retire, or the peer to join. It is this replica if there is no such peer. */
    public ReplicaId subject() {
        return subject;
    }
}
