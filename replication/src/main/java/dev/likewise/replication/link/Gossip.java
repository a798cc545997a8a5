package dev.likewise.replication.link;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.replication.link.DecisionTable.Decision;
import dev.likewise.replication.link.DecisionTable.Fact;
import dev.likewise.replication.link.DecisionTable.Lineage;
import dev.likewise.replication.link.DecisionTable.State;
import dev.likewise.replication.link.Encounters.Encounter;
import dev.likewise.replication.link.Handshake.Rejected;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.link.Links.Link;
import dev.likewise.replication.link.Reports.ReportedState;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.HelloFrame;
import dev.likewise.replication.proto.RejectionFrame;
import dev.likewise.replication.proto.ReportFrame;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.NodeStore;
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * The state machine for all links of one node. Not thread-safe: the {@link LinkDriver} calls every method from one
 * thread.
 *
 * <p>It validates incoming frames and routes them to the shards, and sends the shards' messages. It also decides when
 * to dial ({@link PeerDialer}), which peers to accept ({@link Handshake}, {@link DecisionTable}), which of two
 * duplicate connections to keep ({@link Links}), and when to give up the store ({@link RebuildPlanner}).
 */
public final class Gossip {
    private static final int REASON_CHARS_MAX = 300;
    private final GossipSettings settings;
    private final ReplicaId self;
    private final Supplier<List<ShardView>> views;
    private final LinkDriver driver;
    private final Region region;
    private final Handshake handshake;
    private final PeerDialer dialer;
    private final Links links;
    private final Membership members;
    private final Encounters encounters;
    private final NameConflicts nameConflicts;
    private final RebuildPlanner planner;

    /** The addresses of this replica's previous run. Another process that responds there makes this one a copy. */
    private final List<String> formerAddresses;

    /** The configured peer addresses with which no handshake has succeeded yet. */
    private final Set<String> unmet;
    /** The addresses of cells that have left in a split. The {@code peer} setting may still list them. */
    private final Set<String> separatedAddresses = new TreeSet<>();

    /** The addresses to dial once. At first these are the former addresses, which come before any other. */
    private final Set<String> untried = new TreeSet<>();

    private OptionalLong firstDialTicks = OptionalLong.empty();

    /** Whether a peer has sent a report after its Hello, which shows that it has accepted this process. */
    private boolean isAccepted;

    /** Whether this node has stopped dialing, so that it does not take the name when its holder next restarts. */
    private boolean isNameTaken;

    private String health = "";
    private CellState confirmed = CellState.NONE;
    private boolean allPeersContacted;
    private long lastLinkId;
    private boolean stopped;

    /**
     * @param settings limits and the cluster's identity
     * @param self this replica
     * @param addresses the addresses to announce to peers; this class chooses their version
     * @param members the durable member table, in which {@link #withNewRun} has begun this run
     * @param views returns the durable views of all shards, by number; must not block
     * @param jitter randomness for the dial backoff
     * @param driver owns the sockets
     * @param region receives the links to the other nodes of this region
     */
    public Gossip(
            GossipSettings settings,
            ReplicaId self,
            ClusterMember addresses,
            MemberTable members,
            Supplier<List<ShardView>> views,
            RandomGenerator jitter,
            LinkDriver driver,
            Region region) {
        this.settings = settings;
        this.self = self;
        this.views = views;
        this.driver = driver;
        this.region = region;
        this.handshake = new Handshake(settings, self);
        this.dialer = new PeerDialer(settings, jitter);
        this.links = new Links(self);
        this.members = new Membership(self, addresses, members);
        this.encounters = new Encounters(settings);
        this.nameConflicts = new NameConflicts(links, encounters, settings.linkTimeoutMillis());
        this.planner = new RebuildPlanner(self, links, encounters);
        this.formerAddresses = members.get(self).gossip();
        if (!settings.peers().isEmpty() || !this.members.dialable().isEmpty()) {
            untried.addAll(formerAddresses);
        }
        this.unmet = new TreeSet<>(settings.peers());
        // Members that this node knew before its restart count as met.
        members.asMap().values().forEach(member -> unmet.removeAll(member.gossip()));
    }

    /**
     * Returns the member table of a process that is starting. The driver saves it before the shards change the store,
     * unless the store cannot be written.
     *
     * @param run a random id
     */
    public static MemberTable withNewRun(NodeStore store, ReplicaId self, long run) {
        HybridTimestamp clock = IntStream.range(0, store.shards())
                .mapToObj(shard -> store.shard(shard).state().clock())
                .reduce(HybridTimestamp.ZERO, HybridTimestamp::max);
        MemberTable stored = store.members();
        return stored.withRuns(self, stored.get(self).runs().then(run, clock));
    }

    /** Returns an id for a connection that the driver has accepted. */
    public long nextLinkId() {
        return ++lastLinkId;
    }

    /** Sends the Hello on a dialed or accepted connection that has just opened. */
    public void connected(Now now, long link, String remoteAddress, boolean dialed) {
        if (isInactive()) {
            driver.close(link);
            return;
        }
        Link added = links.get(link)
                .orElseGet(() -> new Link(
                        link, remoteAddress, dialed, settings.placement().shards(), now.ticks()));
        added.markActivity(now.ticks());
        links.add(added);
        // The other side is not identified yet, so the Hello omits this node's health. Nor does it vouch for the
        // membership, which may not include the other side.
        ReportedState state = new ReportedState(members.table(), views.get(), false, "", false);
        driver.write(link, added.hello(now, settings, own(), region.isServing(), state));
    }

    private boolean isInactive() {
        return stopped || isNameTaken;
    }

    private NodeSummary own() {
        return NodeSummary.local(self, members.table(), views.get(), planner.isDamaged());
    }

    private boolean isRetired() {
        return members.table().isRetired(self);
    }

    /** Handles a frame, or ignores it if this side has closed the link. */
    public void received(Now now, long link, Frame frame) {
        Optional<Link> open = links.get(link);
        if (open.isEmpty()) {
            return;
        }
        try {
            route(now, open.get(), frame);
        } catch (IllegalArgumentException malformed) {
            reject(now, open.get(), RejectionFrame.Code.MALFORMED, String.valueOf(malformed.getMessage()));
        }
        // Only after the handshake, so that a peer without a valid Hello cannot keep the link open.
        if (links.isUp(open.get())) {
            open.get().markActivity(now.ticks());
        }
    }

    private void route(Now now, Link link, Frame frame) {
        if (frame.hasHello()) {
            hello(now, link, frame.getHello());
        } else if (frame.hasRejection()) {
            rejected(now, link, frame.getRejection());
        } else if (links.isUp(link)) {
            routeEstablished(now, link, frame);
        }
        // Other frames are dropped before the Hello and on a replaced link. The peer retransmits their content.
    }

    private void routeEstablished(Now now, Link link, Frame frame) {
        if (frame.hasReport()) {
            report(now, link, frame.getReport());
        } else if (frame.getKindCase() == Frame.KindCase.KIND_NOT_SET) {
            // Ignoring it would hide that the peer waits for its effect.
            throw new IllegalArgumentException("a frame that is not part of protocol " + link.protocol
                    + "; this is a bug in version " + link.peerVersion + ", so roll that node back");
        } else {
            Frames.forShard(frame, link.peer())
                    .ifPresentOrElse(
                            routed -> deliver(now, link, routed.shard(), routed.message()),
                            () -> region.received(now, link.peer(), frame));
        }
    }

    private void deliver(Now now, Link link, int shard, Message message) {
        link.peerReports.checkShard(shard);
        if (message instanceof Message.Ack ack) {
            // Responses are released without waiting for the shard, which may itself be waiting for a sync.
            region.acknowledged(now, link.peer(), shard, ack.applied());
        } else if (message instanceof Message.Deltas deltas && deltas.origin().equals(link.peer())) {
            region.wrote(link.peer());
        }
        driver.deliver(shard, new Input.Received(link.peer(), message));
    }

    private void hello(Now now, Link link, HelloFrame hello) {
        if (link.peer() != null) {
            repeatedHello(link, hello);
            return;
        }
        Optional<Rejected> incompatible = handshake.check(hello);
        if (incompatible.isPresent()) {
            reject(now, link, incompatible.get());
            return;
        }
        // This throws if the report is malformed, so it comes before any other change.
        link.applyReport(now, hello.getReport());
        link.isPeerDamaged = hello.getDamaged();
        Build build = Handshake.buildOf(hello);
        link.protocol = settings.build().negotiate(build).orElseThrow();
        link.peerVersion = build.version();
        NodeSummary peer = link.summary(ReplicaId.parse(hello.getReplica()));
        if (peer.id().equals(self) && peer.run() == own().run()) {
            reject(now, link, RejectionFrame.Code.SELF, "this is the same replica, " + self);
            return;
        }
        if (peer.id().equals(self) && link.dialed && (isOwn(link.address) || formerAddresses.contains(link.address))) {
            members.detach();
        }
        Lineage lineage = learnFrom(now, peer);
        if (lineage == Lineage.SAME && !peer.id().equals(self)) {
            region.helloReceived(now, peer.id(), hello.getServing());
        }
        // The cell map may have retired this node, which closes all connections.
        if (links.get(link.id).isPresent()) {
            decide(now, link, peer, lineage, hello.getDialedAddress());
        }
    }

    /** Nodes of one cluster exchange their cell maps even if they part, which is how one half learns of a cutover. */
    private Lineage learnFrom(Now now, NodeSummary peer) {
        Lineage lineage = own().lineageOf(peer);
        boolean isRelated = lineage == Lineage.SAME || lineage == Lineage.OTHER_CELL;
        updateMembers(now, isRelated ? CellHandshake.between(own(), peer).own().members() : members.table());
        return lineage;
    }

    private void decide(Now now, Link link, NodeSummary peer, Lineage lineage, String dialedAddress) {
        NodeSummary own = own();
        Set<Fact> facts = planner.factsAbout(own, peer);
        NodeSummary.addIf(facts, Fact.DIALED, link.dialed);
        NodeSummary.addIf(facts, Fact.ADDRESSED, isAddressed(own, peer, dialedAddress));
        NodeSummary.addIf(facts, Fact.UNVERIFIED, isUnverified(own, peer, lineage, link));
        Optional<Encounter> met = Optional.empty();
        if (lineage != Lineage.OTHER_CELL && peer.state() != State.EMPTY && !facts.contains(Fact.UNVERIFIED)) {
            met = Optional.of(encounters.met(peer, link, now.ticks()));
            nameConflicts.addFacts(facts, own, met.get());
        }
        if (lineage == Lineage.OTHER_CLUSTER && !(own.isSoleFounder() && own.shouldJoin(peer))) {
            // It cannot reveal an unknown member. A node that is to join it must not purge, or it could not join.
            dialer.address(link.id).ifPresent(unmet::remove);
        }
        link.isOfOwnSide = lineage == Lineage.SAME || facts.contains(Fact.CHOSEN);
        Decision decision = DecisionTable.decide(lineage, own.state(), peer.state(), facts);
        switch (decision) {
            case LINK -> accept(now, link, peer);
            case ADOPT -> redialWith(now, link, MemberTable.merge(members.table(), peer.members()));
            case CLAIM -> {
                members.claim(peer, wallTime(now));
                redialWith(now, link, members.table());
            }
            case WAIT -> {
                drop(now, link, Handshake.waiting(own, peer, facts));
                if (facts.contains(Fact.UNVERIFIED) && own.members().isRetired(peer.id())) {
                    // Only dialing verifies it, and retired members are not dialed otherwise.
                    own.members().get(peer.id()).gossip().stream()
                            .filter(address -> !isConnected(address))
                            .forEach(untried::add);
                }
            }
            case RETIRE ->
                retireSelf(now, Handshake.explain(decision, own, peer).reason());
            case REBUILD -> link.donor = Optional.of(peer);
            case RETIRE_PEER, REJECT, NAME_TAKEN, CONFLICT -> {
                boolean offersSnapshot = !facts.contains(Fact.NAME_IN_USE)
                        && met.filter(this::mayDonateTo).isPresent();
                reject(now, link, Handshake.explain(decision, own, peer), offersSnapshot);
                if (decision == Decision.RETIRE_PEER) {
                    updateMembers(
                            now, members.table().with(peer.id(), peer.members().get(peer.id())));
                }
            }
        }
    }

    private static HybridTimestamp wallTime(Now now) {
        return HybridTimestamp.ofMicros(Math.max(0, Math.min(now.wallMicros(), HybridTimestamp.MAX_MICROS)));
    }

    /** A member that is in service listens only to peers that it knows, because any other may have joined a copy of it. */
    private boolean isAddressed(NodeSummary own, NodeSummary peer, String dialedAddress) {
        return peer.members().get(self).gossip().contains(dialedAddress)
                && !peer.id().equals(self)
                && own.forks(peer).contains(self)
                && (!isAccepted || own.members().asMap().containsKey(peer.id()));
    }

    /**
     * A new run counts only at an address that this node has dialed, unless its history proves that it is current. That
     * takes watermarks, which a joining node lacks, and the known run, which a claim in another network has replaced.
     */
    private static boolean isUnverified(NodeSummary own, NodeSummary peer, Lineage lineage, Link link) {
        RunHistory known = own.runsOf(peer.id());
        RunHistory runs = peer.runsOf(peer.id());
        if (lineage == Lineage.OTHER_CLUSTER || known.equals(RunHistory.NONE) || known.current() == peer.run()) {
            return false;
        }
        boolean isProven = runs.endOf(known.current()).isPresent() && own.state() != State.JOINING;
        return known.endOf(peer.run())
                .map(end -> peer.heardUntil(peer.id()).compareTo(end) <= 0)
                .orElse(!link.dialed && !isProven && !own.forks(peer).contains(peer.id()));
    }

    /** A node that only waits to join another cluster can donate, because an operator may prefer the other direction. */
    private boolean mayDonateTo(Encounter met) {
        return met.peer().isRetired()
                && own().canDonateTo(met.peer())
                && (region.isOperational() || membershipStatus().obstacle() == MembershipStatus.Obstacle.OTHER_CLUSTER)
                && driver.isIntactSince(met.since());
    }

    /** The peer has decided on a Hello that no longer describes this node. */
    private void redialWith(Now now, Link link, MemberTable table) {
        drop(now, link, LinkStatus.NOT_DIALED);
        updateMembers(now, table);
        dialer.resetBackoff();
    }

    private void accept(Now now, Link link, NodeSummary peer) {
        dialer.identified(link.id, peer.id()).ifPresent(unmet::remove);
        link.identified(peer.id());
        encounters.linked(peer);
        if (links.wins(link)) {
            establish(now, link, peer.id());
        } else {
            reject(now, link, RejectionFrame.Code.DUPLICATE, "another connection to " + peer.id() + " already exists");
        }
    }

    /** Ignores a repeated Hello, but rejects one from another replica, because a link belongs to one peer. */
    private static void repeatedHello(Link link, HelloFrame hello) {
        if (!hello.getReplica().equals(link.peer().toString())) {
            throw new IllegalArgumentException("a second Hello, of another replica than " + link.peer());
        }
    }

    private void establish(Now now, Link link, ReplicaId peer) {
        merge(now, link.peerReports.members().with(peer, ClusterMember.UNKNOWN));
        if (members.table().isRetired(peer)) {
            reject(now, link, Handshake.retired(peer, members.table()));
            return;
        }
        members.table().get(peer).gossip().forEach(unmet::remove);
        links.to(peer).ifPresent(older -> drop(now, older, "replaced by a newer connection"));
        links.markUp(link);
        dialer.succeeded(link.id);
        boolean ofOwnCell = members.table().get(peer).cell().equals(members.cell());
        region.up(now, peer, ofOwnCell, frame -> driver.write(link.id, frame), link.peerReports.views());
        for (int shard = 0; shard < settings.placement().shards(); shard++) {
            driver.deliver(shard, new Input.PeerUp(peer, link.peerReports.view(shard)));
        }
        driver.reportEvent(LinkEvent.of(LinkEvent.Kind.UP, peer, link.address));
    }

    private void report(Now now, Link link, ReportFrame report) {
        List<Integer> shards = link.applyReport(now, report);
        if (report.hasCell() || report.getClusterId() != 0 || report.getMembersCount() > 0) {
            mergeTableOf(now, link);
        }
        if (!links.isUp(link)) {
            return;
        }
        isAccepted = true;
        region.reported(now, link.peer(), link.peerReports.views(), link.pings.offsetMicros());
        for (int shard : shards) {
            driver.deliver(shard, new Input.PeerReport(link.peer(), link.peerReports.view(shard)));
        }
    }

    /** Closes the link instead if the peer has restarted, has accepted a copy, or is now in the other half of a split. */
    private void mergeTableOf(Now now, Link link) {
        NodeSummary peer = link.summary(link.peer());
        Lineage lineage = learnFrom(now, peer);
        if (!links.isUp(link)) {
            return;
        }
        if (isUnverified(own(), peer, lineage, link)) {
            drop(now, link, "the peer has restarted");
            return;
        }
        switch (lineage) {
            case SAME -> merge(now, peer.members());
            case OTHER_CELL -> reject(now, link, Handshake.explain(Decision.REJECT, own(), peer));
            case COPY, OTHER_CLUSTER -> reject(now, link, Handshake.conflict(own(), peer));
        }
    }

    /** Returns this node's member table, which may be ahead of the durable one while the store is failing. */
    public MemberTable members() {
        return members.table();
    }

    /** Merges a cell state and members that this node has decided on. Peers learn of them with the next heartbeat. */
    public void merge(Now now, MemberTable table) {
        updateMembers(now, MemberTable.merge(members.table(), table));
    }

    private void updateMembers(Now now, MemberTable merged) {
        boolean wasRetired = isRetired();
        members.update(merged);
        members.pollChange().ifPresent(table -> {
            driver.membersChanged(table);
            for (ReplicaId retired : table.retired()) {
                // The peer setting may still list a retired member, which this node can no longer meet.
                unmet.removeAll(table.get(retired).gossip());
                links.to(retired).ifPresent(link -> dismiss(now, link, table));
            }
            if (isRetired() && !wasRetired) {
                Rejected why = planner.isDamaged() ? Handshake.damaged(self) : Handshake.retired(self, table);
                List.copyOf(links.open()).forEach(link -> reject(now, link, why));
                dialer.resetBackoff();
            }
        });
    }

    private void dismiss(Now now, Link link, MemberTable table) {
        if (table.hasLeft(link.peer())) {
            // Tells the other half of the cutover, which it would otherwise learn only from its next handshake.
            driver.write(link.id, link.heartbeat(now, localState()));
        }
        reject(now, link, Handshake.retired(link.peer(), table));
    }

    private void reject(Now now, Link link, Rejected why) {
        reject(now, link, why, false);
    }

    private void reject(Now now, Link link, RejectionFrame.Code code, String detail) {
        reject(now, link, new Rejected(code, detail));
    }

    private void reject(Now now, Link link, Rejected why, boolean offersSnapshot) {
        RejectionFrame.Code code = why.code();
        String reason = oneLine(why.reason());
        if (code == RejectionFrame.Code.SELF) {
            dialer.markSelf(link.id).ifPresent(unmet::remove);
        } else if (code == RejectionFrame.Code.SPLIT) {
            dialer.address(link.id).ifPresent(separatedAddresses::add);
        } else if (code != RejectionFrame.Code.DUPLICATE) {
            driver.reportEvent(new LinkEvent(LinkEvent.Kind.REJECTED, name(link), reason));
        }
        if (code == RejectionFrame.Code.CELL && !members.table().cell().isNone()) {
            // A node of another cell cannot reveal an unknown member of this one.
            dialer.address(link.id).ifPresent(unmet::remove);
        }
        Frame.Builder rejection = Frames.rejection(code, reason).toBuilder();
        rejection.getRejectionBuilder().setOffersSnapshot(offersSnapshot);
        driver.write(link.id, rejection.build());
        drop(now, link, "rejected: " + reason, true);
    }

    private void rejected(Now now, Link link, RejectionFrame rejection) {
        String reason = oneLine(rejection.getReason());
        if (rejection.getOffersSnapshot()
                && link.donor
                        .filter(donor -> planner.decide(own(), donor) == Decision.REBUILD)
                        .isPresent()
                && driver.hasRoomForRebuild()) {
            replaceWith(now, planner.joining(own(), link.donor.get()));
            return;
        }
        if (rejection.getCode() == RejectionFrame.Code.SELF) {
            dialer.markSelf(link.id).ifPresent(unmet::remove);
        } else if (rejection.getCode() == RejectionFrame.Code.STOPPING) {
            driver.reportEvent(new LinkEvent(LinkEvent.Kind.PEER_STOPPING, name(link), reason));
        } else if (rejection.getCode() != RejectionFrame.Code.DUPLICATE
                && rejection.getCode() != RejectionFrame.Code.SPLIT) {
            driver.reportEvent(new LinkEvent(LinkEvent.Kind.REJECTED_BY_PEER, name(link), reason));
        }
        drop(now, link, "rejected by the peer: " + reason, true);
        if (rejection.getCode() == RejectionFrame.Code.NAME_TAKEN && link.isOfOwnSide && !isAccepted) {
            isNameTaken = true;
            List.copyOf(links.open()).forEach(other -> drop(now, other, reason));
        }
    }

    private void replaceWith(Now now, Successor successor) {
        List.copyOf(links.open()).forEach(link -> drop(now, link, "this replica is being replaced"));
        stopped = true;
        driver.replaceWith(successor);
    }

    private static String name(Link link) {
        return link.peer() == null ? link.address : link.peer().toString();
    }

    /** Rejects and closes a link that delivered a malformed frame. */
    public void malformedFrame(Now now, long link, String detail) {
        links.get(link).ifPresent(open -> reject(now, open, RejectionFrame.Code.MALFORMED, detail));
    }

    /** Handles a connection that broke or could not be opened. */
    public void closed(Now now, long link, String reason) {
        closed(now, link, reason, false);
    }

    /**
     * Handles a connection that has ended.
     *
     * @param rejected whether the transport rejected the peer or was rejected by it, as in a failed TLS handshake
     */
    public void closed(Now now, long link, String reason, boolean rejected) {
        links.get(link)
                .ifPresentOrElse(
                        open -> removeLink(now, open, reason, rejected),
                        () -> dialer.ended(link, reason, rejected, now.ticks()));
    }

    private void drop(Now now, Link link, String reason) {
        drop(now, link, reason, false);
    }

    private void drop(Now now, Link link, String reason, boolean rejected) {
        driver.close(link.id);
        removeLink(now, link, reason, rejected);
    }

    private void removeLink(Now now, Link link, String reason, boolean rejected) {
        dialer.ended(link.id, reason, rejected, now.ticks());
        if (links.remove(link)) {
            dialer.lost(link.peer(), reason, rejected);
            region.down(now, link.peer());
            toAllShards(new Input.PeerDown(link.peer()));
            driver.reportEvent(LinkEvent.of(LinkEvent.Kind.DOWN, link.peer(), reason));
        }
    }

    /**
     * Sends heartbeats, closes idle links, and dials. The driver calls this at least every 100 ms, except during
     * {@link #idleMillis}.
     */
    public void tick(Now now) {
        if (isInactive()) {
            return;
        }
        updateMembers(now, members.table());
        encounters.expire(now.ticks());
        planner.tick(this::own);
        nameConflicts.membersToRetire(self, members.table(), now.ticks()).forEach(member -> retire(now, member));
        announceIfAllPeersContacted();
        for (Link link : List.copyOf(links.open())) {
            if (now.ticks() - link.lastReceivedTicks() >= settings.linkTimeoutMillis()) {
                drop(now, link, "nothing received for " + settings.linkTimeoutMillis() + " ms");
            } else if (links.isUp(link) && link.isReportDue(now, settings.heartbeatMillis())) {
                driver.write(link.id, link.heartbeat(now, localState()));
            }
        }
        region.tick(now);
        // A configured peer may be a member that this node does not know, and may have a better store.
        Optional<Successor> lastCopy = isRetired() && dialer.targets().stream().allMatch(PeerDialer.Target::isTried)
                ? planner.lastCopy(own())
                : Optional.empty();
        lastCopy.ifPresentOrElse(successor -> replaceWith(now, successor), () -> dial(now));
    }

    /**
     * Returns for how long no heartbeat, timeout or dial can become due, unless a connection opens or closes. That is 0
     * while a peer is not linked, and with siblings.
     */
    public long idleMillis(Now now) {
        if (isRetired() || !region.isIdle() || dialer.targets().stream().anyMatch(this::isDown)) {
            return 0;
        }
        long idle = Long.MAX_VALUE;
        for (Link link : links.open()) {
            long untilReport = links.isUp(link) ? link.millisUntilReport(now, settings.heartbeatMillis()) : 0;
            long untilTimeout = settings.linkTimeoutMillis() - (now.ticks() - link.lastReceivedTicks());
            idle = Math.min(idle, Math.min(untilReport, untilTimeout));
        }
        return Math.max(0, idle);
    }

    private ReportedState localState() {
        MemberTable table = members.table();
        boolean isConfirmed = !confirmed.isNone() && confirmed.equals(table.cell());
        return new ReportedState(table, views.get(), unmet.isEmpty(), health, isConfirmed);
    }

    /** Tells the peers that this node has done everything that a cell state demands, for as long as it has that state. */
    public void confirm(CellState state) {
        confirmed = state;
    }

    /** Returns what each connected peer has last reported of its cell. */
    public Map<ReplicaId, CellReport> cellsOfPeers() {
        Map<ReplicaId, CellReport> reports = new TreeMap<>();
        links.peers().forEach(peer -> links.to(peer).ifPresent(link -> reports.put(peer, link.peerReports.cell())));
        return reports;
    }

    /** Sets this node's health summary, which peers receive with the next heartbeat. */
    public void setHealth(String summary) {
        health = summary;
    }

    /** Returns the last health summary of each connected peer, which is an empty string if it has sent none. */
    public Map<ReplicaId, String> healthOfPeers() {
        Map<ReplicaId, String> summaries = new TreeMap<>();
        links.peers().forEach(peer -> links.to(peer).ifPresent(link -> summaries.put(peer, link.peerReports.health())));
        return summaries;
    }

    /** Returns what this node and its connected peers are known to have. */
    public Stability stability() {
        Map<ReplicaId, Stability.MemberReport> reports = new TreeMap<>();
        links.peers().forEach(peer -> links.to(peer).ifPresent(link -> reports.put(peer, link.peerReports.last())));
        return new Stability(self, members.table(), views.get(), unmet, reports);
    }

    /** Lets the shards purge once all configured peers are met. Until then, an unknown member may need a tombstone. */
    private void announceIfAllPeersContacted() {
        if (!allPeersContacted && unmet.isEmpty()) {
            allPeersContacted = true;
            toAllShards(new Input.AllPeersContacted());
        }
    }

    private void toAllShards(Input input) {
        for (int shard = 0; shard < settings.placement().shards(); shard++) {
            driver.deliver(shard, input);
        }
    }

    private void dial(Now now) {
        members.separatedAddresses().forEach(separatedAddresses::add);
        for (PeerDialer.Target target : dialer.targets()) {
            if (target.peer() != null && members.table().hasLeft(target.peer())) {
                separatedAddresses.add(target.address);
            }
        }
        unmet.removeAll(separatedAddresses);
        dialer.skip(separatedAddresses);
        Set<String> addresses = members.dialable();
        if (isRetired()) {
            planner.addresses(own()).forEach(addresses::add);
        }
        dialer.targets().stream().filter(PeerDialer.Target::isTried).forEach(target -> untried.remove(target.address));
        addresses.addAll(untried);
        dialer.setMemberAddresses(addresses);
        // A peer that has been away cannot tell a recent copy from the member. The wait is short, because a former
        // address may not respond at all.
        firstDialTicks = OptionalLong.of(firstDialTicks.orElse(now.ticks()));
        boolean holdsBack = !untried.isEmpty() && now.ticks() - firstDialTicks.getAsLong() < settings.heartbeatMillis();
        for (PeerDialer.Target target : dialer.due(now.ticks(), links.peers())) {
            if (untried.contains(target.address) || !(holdsBack || isConnected(target.address))) {
                long link = nextLinkId();
                dialer.dialing(target, link);
                driver.dial(link, target.address);
            }
        }
    }

    /** Whether a link is up to a member that announces this address. */
    private boolean isConnected(String address) {
        return links.peers().stream()
                .anyMatch(peer -> members.table().get(peer).gossip().contains(address));
    }

    /** Sends a shard's message, or drops it if no link to the peer is up. */
    public void send(Now now, ReplicaId to, int shard, Message message) {
        links.to(to).ifPresent(link -> driver.write(link.id, Frames.of(shard, message)));
    }

    /** Dials all unconnected addresses immediately, for example after a network partition has healed. */
    public void redialNow(Now now) {
        dialer.resetBackoff();
        tick(now);
    }

    /** Permanently retires a replica. Peers learn of it with the next heartbeat. */
    public void retire(Now now, ReplicaId replica) {
        updateMembers(now, members.table().withRetired(replica));
    }

    /**
     * Retires a replica at an operator's request.
     *
     * @throws Refusal if it may have the only complete copy
     */
    public void requestRetirement(Now now, ReplicaId replica) {
        planner.checkRetirement(own(), replica);
        retire(now, replica);
    }

    /**
     * Retires this replica because its disk can no longer be trusted. {@link LinkDriver#replaceWith} follows once it is
     * known whether another member has the data.
     */
    public void retireSelf(Now now, String reason) {
        if (!isRetired()) {
            if (formerAddresses.stream().anyMatch(this::isOwn)
                    && !own().runsOf(self).isDetached()) {
                // The store was reverted in place. Without a claim, a member that knows a later run of this replica
                // would conclude that this node's peers have accepted a copy.
                members.claim(own(), wallTime(now));
            }
            planner.begin(reason);
            retire(now, self);
        }
    }

    /**
     * Makes this node act as a retired one that never continues with its store. The driver need not persist tables
     * from now on. Idempotent.
     */
    public void storeDamaged(Now now, String reason) {
        planner.damaged(reason);
        retire(now, self);
    }

    /**
     * Ends a {@linkplain MembershipStatus.Conflict conflict} at an operator's request, by retiring this replica in
     * order to join the other side. If the donor disappears before it has offered a snapshot, the node stays on its own
     * side.
     *
     * @param force whether to accept a donor that {@linkplain MembershipStatus.Conflict#undoesRemovals undoes removals}
     * @param dryRun whether to change nothing
     * @return the donor
     * @throws Refusal if there is none
     */
    public ReplicaId join(Now now, ClusterId cluster, boolean force, boolean dryRun) {
        if (isNameTaken) {
            throw new Refusal(Refusal.Reason.NAME_TAKEN, self);
        }
        NodeSummary donor = planner.chooseDonor(own(), cluster, force);
        if (!driver.hasRoomForRebuild()) {
            throw new Refusal(Refusal.Reason.NO_ROOM, donor.id());
        }
        if (!dryRun) {
            planner.join(donor, force);
            retire(now, self);
        }
        return donor.id();
    }

    /** Returns the problems with this node's membership that may need an operator. */
    public MembershipStatus membershipStatus() {
        return planner.membershipStatus(own(), isAccepted, isNameTaken);
    }

    /** Returns the connected peers that have reported, and therefore stored, the retirement of a replica. */
    public Set<ReplicaId> peersAwareOfRetirement(ReplicaId replica) {
        Set<ReplicaId> aware = new TreeSet<>();
        for (ReplicaId peer : links.peers()) {
            links.to(peer)
                    .filter(link -> link.peerReports.view(0).retired().contains(replica))
                    .ifPresent(link -> aware.add(peer));
        }
        return aware;
    }

    /** Notifies all peers that this node is stopping, and closes the links. */
    public void stop(Now now) {
        for (Link link : List.copyOf(links.open())) {
            driver.write(link.id, Frames.rejection(RejectionFrame.Code.STOPPING, self + " is shutting down"));
            drop(now, link, "this node is shutting down");
        }
        region.stop(now);
        stopped = true;
    }

    /** Returns the status of all peers and of all addresses that this node dials. */
    public List<LinkStatus> status() {
        List<LinkStatus> all = new ArrayList<>();
        for (ReplicaId peer : links.peers()) {
            links.to(peer).ifPresent(link -> all.add(LinkStatus.of(peer, link)));
        }
        for (PeerDialer.Target target : dialer.targets()) {
            if (isDown(target)) {
                all.add(LinkStatus.of(target, members.table()));
            }
        }
        return all;
    }

    private boolean isDown(PeerDialer.Target target) {
        boolean connected = target.isOneOf(links.peers()) || isConnected(target.address);
        return !connected && !target.isSelf() && !isOwn(target.address);
    }

    /** Whether this node announces the address itself. It is then not reported as down, even if dialing it fails. */
    private boolean isOwn(String address) {
        return members.table().get(self).gossip().contains(address);
    }

    /** Truncates a reason to one short line before it is logged, shown or sent, because it may quote a peer. */
    static String oneLine(String reason) {
        String truncated = reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX) + "…";
        StringBuilder line = new StringBuilder(truncated.length());
        truncated.codePoints().forEach(c -> line.appendCodePoint(isPlain(c) ? c : ' '));
        return line.toString();
    }

    private static boolean isPlain(int c) {
        // UTF-8 cannot encode half of a surrogate pair.
        return !Character.isISOControl(c) && Character.getType(c) != Character.SURROGATE;
    }
}
