package dev.likewise.replication.link;

import static dev.likewise.replication.link.DecisionTable.Fact.ADDRESSED;
import static dev.likewise.replication.link.DecisionTable.Fact.CAN_DONATE;
import static dev.likewise.replication.link.DecisionTable.Fact.CHOSEN;
import static dev.likewise.replication.link.DecisionTable.Fact.DIALED;
import static dev.likewise.replication.link.DecisionTable.Fact.JOIN_ORDERED;
import static dev.likewise.replication.link.DecisionTable.Fact.NAME_IN_USE;
import static dev.likewise.replication.link.DecisionTable.Fact.NAME_IS_TAKEN;
import static dev.likewise.replication.link.DecisionTable.Fact.OWN_BEHIND;
import static dev.likewise.replication.link.DecisionTable.Fact.OWN_OLDER;
import static dev.likewise.replication.link.DecisionTable.Fact.PEER_BEHIND;
import static dev.likewise.replication.link.DecisionTable.Fact.PEER_OLDER;
import static dev.likewise.replication.link.DecisionTable.Fact.SPLITTING;
import static dev.likewise.replication.link.DecisionTable.Fact.UNVERIFIED;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Decides what a node does about the sender of a Hello (ADR 0074). The first row that matches applies. If the table
 * cannot tell which of two nodes has the right data, both keep their stores and report a conflict.
 */
final class DecisionTable {
    private DecisionTable() {}

    /** How the data of two nodes is related. */
    enum Lineage {
        /** Both are of one cluster and cell, or one is empty. */
        SAME,
        /** Both descend from one cluster, but hold different users or are configured to. */
        OTHER_CELL,
        /** Both are of one cluster, but know different branches of a member's {@code RunHistory}. */
        COPY,
        OTHER_CLUSTER
    }

    /** What a node says about itself. */
    enum State {
        /** It belongs to no cluster yet. */
        EMPTY,
        /** Its initial sync is incomplete. */
        JOINING,
        ACTIVE,
        /** It has accepted its own retirement, and is looking for a donor. */
        RETIRED,
        /** Like {@link #RETIRED}, but it can never continue with its store. */
        DAMAGED
    }

    /** What else can be true of a handshake. */
    enum Fact {
        /** This node has dialed the peer. */
        DIALED,
        /** The peer takes this node for a copy, but has reached it at the address of the member. */
        ADDRESSED,
        /** The Hello is from a process that has ended, or from one that a joining node cannot tell from a copy. */
        UNVERIFIED,
        /** The peer has purged tombstones that this node never received. */
        OWN_OLDER,
        /** This node has purged tombstones that the peer never received. */
        PEER_OLDER,
        /** This node is older, or the peer has retired it, has forgotten it, or has split without it. */
        OWN_BEHIND,
        /** The converse of {@link #OWN_BEHIND}. */
        PEER_BEHIND,
        /** The peer has all users that this node is to hold. */
        CAN_DONATE,
        /** An operator has told this node to join the other side of a conflict. */
        JOIN_ORDERED,
        /** The peer is on that side. */
        CHOSEN,
        /** This node has a link to another process with the peer's name. */
        NAME_IN_USE,
        /** That process is another replica, and is certainly running. */
        NAME_IS_TAKEN,
        /** One of the two is for a new cell, and the other is splitting into a different one. */
        SPLITTING
    }

    /** What this node does. */
    enum Decision {
        /** Merges the member tables, and replicates. */
        LINK,
        /** Takes the peer's cluster and members, and dials again. */
        ADOPT,
        /** Declares itself the member that the peer is looking for, and dials again. */
        CLAIM,
        /** Closes the connection without a complaint, because a later attempt may succeed. */
        WAIT,
        /** Retires itself, in order to be rebuilt. */
        RETIRE,
        /** Gives up its store as soon as the peer offers a snapshot. */
        REBUILD,
        /** Rejects the peer, and records that it has retired itself. */
        RETIRE_PEER,
        /** Rejects the peer, because one of the two has to be rebuilt or has to wait. */
        REJECT,
        /** Rejects the peer, which stops trying. */
        NAME_TAKEN,
        /** Rejects the peer. Only an operator can merge the two. */
        CONFLICT
    }

    /** A row matches if it has the lineage and both states, and all its facts are true. */
    record Row(Set<Lineage> lineage, Set<State> own, Set<State> peer, Set<Fact> facts, Decision decision) {
        boolean matches(Lineage related, State ownState, State peerState, Set<Fact> known) {
            return lineage.contains(related)
                    && own.contains(ownState)
                    && peer.contains(peerState)
                    && known.containsAll(facts);
        }
    }

    private static final Set<Lineage> SAME = EnumSet.of(Lineage.SAME);
    private static final Set<Lineage> OTHER_CELL = EnumSet.of(Lineage.OTHER_CELL);
    private static final Set<Lineage> COPY = EnumSet.of(Lineage.COPY);
    private static final Set<Lineage> FOREIGN = EnumSet.of(Lineage.COPY, Lineage.OTHER_CLUSTER);
    private static final Set<Lineage> EVERY = EnumSet.allOf(Lineage.class);

    private static final Set<State> EMPTY = EnumSet.of(State.EMPTY);
    private static final Set<State> ACTIVE = EnumSet.of(State.ACTIVE);
    private static final Set<State> RETIRED = EnumSet.of(State.RETIRED);
    private static final Set<State> DAMAGED = EnumSet.of(State.DAMAGED);
    private static final Set<State> MEMBER = EnumSet.of(State.JOINING, State.ACTIVE);
    private static final Set<State> LEAVING = EnumSet.of(State.RETIRED, State.DAMAGED);
    private static final Set<State> ANY = EnumSet.allOf(State.class);

    // spotless:off
    static final List<Row> ROWS = List.of(
        //  lineage     own      peer     decision              facts
        row(OTHER_CELL, ANY,     ANY,     Decision.REJECT),
        row(EVERY,      ANY,     ANY,     Decision.WAIT,        UNVERIFIED),

        // An empty node joins only through its own peer setting.
        row(SAME,       EMPTY,   MEMBER,  Decision.REJECT,      SPLITTING),
        row(SAME,       EMPTY,   MEMBER,  Decision.ADOPT,       DIALED),
        row(SAME,       EMPTY,   ANY,     Decision.WAIT),
        row(SAME,       ANY,     EMPTY,   Decision.WAIT),

        // An older store at the member's address is the member. An active peer then finds out what it has lost.
        row(COPY,       ANY,     ACTIVE,  Decision.CLAIM,       ADDRESSED),
        row(COPY,       DAMAGED, ANY,     Decision.CLAIM,       ADDRESSED),

        // Only an operator merges a copy or another cluster.
        row(EVERY,      LEAVING, ACTIVE,  Decision.REBUILD,     CHOSEN, CAN_DONATE),
        row(EVERY,      MEMBER,  LEAVING, Decision.NAME_TAKEN,  NAME_IS_TAKEN),
        row(FOREIGN,    ANY,     ANY,     Decision.CONFLICT),

        // A node gives up its store only for one that undoes no removal.
        row(SAME,       DAMAGED, ACTIVE,  Decision.CONFLICT,    PEER_OLDER),
        row(SAME,       ACTIVE,  DAMAGED, Decision.CONFLICT,    OWN_OLDER),
        row(SAME,       LEAVING, ANY,     Decision.REJECT,      PEER_OLDER),
        row(SAME,       LEAVING, ANY,     Decision.REJECT,      JOIN_ORDERED),
        row(SAME,       LEAVING, ACTIVE,  Decision.REBUILD,     CAN_DONATE),
        row(SAME,       LEAVING, ANY,     Decision.REJECT),

        // A damaged node stays a member until it is rebuilt, because its files may be the best that are left.
        row(SAME,       MEMBER,  DAMAGED, Decision.REJECT),
        row(SAME,       MEMBER,  RETIRED, Decision.RETIRE_PEER),

        // Of two members, one that is behind is rebuilt, unless both are.
        row(SAME,       ACTIVE,  ACTIVE,  Decision.CONFLICT,    OWN_BEHIND, PEER_BEHIND),
        row(SAME,       MEMBER,  MEMBER,  Decision.NAME_TAKEN,  NAME_IS_TAKEN),
        row(SAME,       MEMBER,  MEMBER,  Decision.WAIT,        NAME_IN_USE),
        row(SAME,       MEMBER,  MEMBER,  Decision.WAIT,        PEER_OLDER),
        row(SAME,       MEMBER,  ACTIVE,  Decision.RETIRE,      OWN_BEHIND, CAN_DONATE),
        row(SAME,       MEMBER,  MEMBER,  Decision.REJECT,      OWN_BEHIND),
        row(SAME,       MEMBER,  MEMBER,  Decision.REJECT,      PEER_BEHIND),
        row(SAME,       MEMBER,  MEMBER,  Decision.REJECT,      SPLITTING),
        row(SAME,       MEMBER,  MEMBER,  Decision.LINK));
    // spotless:on

    private static Row row(Set<Lineage> lineage, Set<State> own, Set<State> peer, Decision decision, Fact... facts) {
        return new Row(lineage, own, peer, Set.of(facts), decision);
    }

    static Decision decide(Lineage lineage, State own, State peer, Set<Fact> facts) {
        return rowFor(lineage, own, peer, facts).decision();
    }

    static Row rowFor(Lineage lineage, State own, State peer, Set<Fact> facts) {
        return ROWS.stream()
                .filter(row -> row.matches(lineage, own, peer, facts))
                .findFirst()
                .orElseThrow();
    }
}
