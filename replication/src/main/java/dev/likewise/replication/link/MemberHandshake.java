package dev.likewise.replication.link;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.Handshake.Rejected;
import dev.likewise.replication.link.Links.Link;
import dev.likewise.replication.proto.HelloFrame;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether the sender of a Hello is a current member of this cluster, and whether this node still is one (ADR
 * 0047, ADR 0055). A peer is always believed in what it says about itself, but only a possible donor is believed in
 * what it says about this node.
 */
record MemberHandshake(Links links, Succession succession) {
    /**
     * @param members this node's table with what it has concluded, which includes nothing else of the peer's members
     * @param rejection empty if the two may merge their tables and replicate
     */
    record Judgment(MemberTable members, Optional<Rejected> rejection) {
        Judgment(MemberTable members, Rejected rejection) {
            this(members, Optional.of(rejection));
        }
    }

    Judgment check(Party own, Party peer, HelloFrame hello, Link link, long ticks) {
        if (own.isStrangerTo(peer)) {
            succession.met(peer, link, ticks);
            return new Judgment(meetStranger(own, peer, hello), Handshake.stranger(own, peer));
        }
        // The cell comes before the retirements, because each half of a split lists the other's members as retired.
        CellHandshake cells = CellHandshake.between(own, peer);
        MemberTable members = cells.own().members();
        if (cells.checkCells().isPresent()) {
            return new Judgment(cells.hasPeerSettledElsewhere() ? without(peer, members) : members, cells.checkCells());
        }
        succession.met(peer, link, ticks);
        return checkMember(new Party(own.id(), members, own.shards(), own.isDamaged()), peer, hello, cells);
    }

    private MemberTable meetStranger(Party own, Party peer, HelloFrame hello) {
        if (peer.canDonateTo(own) && own.hasLostItsDiskIn(peer, hello.getDialedAddress())) {
            succession.begin(
                    "this node has bootstrapped alone, although it belongs to cluster " + peer.cluster(),
                    Optional.of(peer.id()));
            return own.members().withRetired(own.id());
        }
        // It may have been admitted while it was empty, and have joined the other cluster instead.
        return own.members().isActive(peer.id()) ? without(peer, own.members()) : own.members();
    }

    private Judgment checkMember(Party own, Party peer, HelloFrame hello, CellHandshake cells) {
        MemberTable members = own.members();
        if (own.isDamaged() || peer.isDamaged()) {
            // It stays a member until its successor joins, because its files may be the best that are left.
            return new Judgment(members, Handshake.damaged(peer.isDamaged() ? peer.id() : own.id()));
        }
        if (own.isRetired()) {
            return new Judgment(members, Handshake.retired(own.id(), members));
        }
        if (peer.isRetired()) {
            return new Judgment(
                    peer.cluster().equals(own.cluster()) ? without(peer, members) : members,
                    Handshake.retired(peer.id(), members));
        }
        if (own.hasDivergedFrom(peer)) {
            return new Judgment(members, Handshake.diverged(own, peer));
        }
        if (hello.getReplaces() && isNameTaken(own, peer)) {
            return new Judgment(members, Handshake.nameTaken(own, peer));
        }
        Optional<Rejected> rejection =
                cells.checkHello().or(() -> checkRetirements(own, peer)).or(() -> checkPurges(own, peer));
        boolean isLeftBehind =
                cells.hasMissedCutover() || peer.members().isRetired(own.id()) || peer.hasPurgedBeyond(own);
        if (isLeftBehind && succession.isDonor(own, peer)) {
            succession.begin(rejection.orElseThrow().reason(), Optional.empty());
            return new Judgment(members.withRetired(own.id()), rejection);
        }
        return new Judgment(members, rejection);
    }

    private static Optional<Rejected> checkRetirements(Party own, Party peer) {
        return Stream.of(own.id(), peer.id())
                .filter(replica ->
                        own.members().isRetired(replica) || peer.members().isRetired(replica))
                .findFirst()
                .map(retired -> Handshake.retired(retired, own.members()));
    }

    private static Optional<Rejected> checkPurges(Party node, Party other) {
        return other.hasPurgedBeyond(node) ? Optional.of(Handshake.outdated(node, other)) : Optional.empty();
    }

    /** Names need to be unique only within a cell, so the nodes of a future cell may have those of their host. */
    private boolean isNameTaken(Party own, Party newcomer) {
        MemberTable members = own.members();
        Stream<ReplicaId> namesakes = members.otherIncarnations(newcomer.id()).stream()
                .filter(member -> members.get(member).cell().equals(newcomer.cell()));
        return !members.isActive(newcomer.id())
                && namesakes.anyMatch(member -> member.equals(own.id())
                        ? own.isComplete()
                        : links.peers().contains(member));
    }

    private static MemberTable without(Party peer, MemberTable members) {
        return members.with(peer.id(), peer.members().get(peer.id()).asRetired());
    }
}
