package dev.likewise.replication.link;

import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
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
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.Frames;
import dev.likewise.replication.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The state machine for all links of one node. Not thread-safe: the {@link LinkDriver} calls every method from one
 * thread.
 *
 * <p>It validates incoming frames and routes them to the shards, and sends the shards' messages. It also decides when
 * to dial ({@link PeerDialer}), which peers to reject ({@link Handshake}, {@link MemberHandshake}),
 * which of two duplicate connections to keep ({@link Links}), when to start a cluster ({@link Founding}), and when to
 * give up the store ({@link Succession}).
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
    private final Succession succession;

    /** A random id for this run of the node, which distinguishes it from a node running on a copy of its disk. */
    private final long run;

    /** The configured peer addresses with which no handshake has succeeded yet. */
    private final Set<String> unmet;
    /** The addresses of cells that have left in a split. The {@code peer} setting may still list them. */
    private final Set<String> separatedAddresses = new TreeSet<>();

    private Optional<PreviousIncarnations> previousIncarnations = Optional.empty();
    private Optional<Founding> founding = Optional.empty();
    private String health = "";
    private CellState confirmed = CellState.NONE;
    private boolean allPeersContacted;
    private long lastLinkId;
    private boolean stopped;

    /**
     * @param settings limits and the cluster's identity
     * @param self this replica
     * @param addresses the addresses to announce to peers; this class chooses their version
     * @param members the durable member table
     * @param views returns the durable views of all shards, by number; must not block
     * @param jitter randomness for the dial backoff and for the id of this run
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
        this.run = jitter.nextLong();
        this.handshake = new Handshake(settings, self, run);
        this.dialer = new PeerDialer(settings, jitter);
        this.links = new Links(self);
        this.members = new Membership(self, addresses, members);
        this.succession = new Succession(self, settings);
        this.unmet = new TreeSet<>(settings.peers());
        // Members that this node knew before its restart count as met.
        members.asMap().values().forEach(member -> unmet.removeAll(member.gossip()));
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
        // membership, because this node may start a cluster and purge before it learns of the other side.
        ReportedState state = new ReportedState(members.table(), views.get(), false, "", false);
        boolean replaces =
                previousIncarnations.filter(PreviousIncarnations::isPending).isPresent() && !own().isComplete();
        driver.write(link, added.hello(now, settings, own(), run, replaces, region.isServing(), state));
    }

    private boolean isInactive() {
        return stopped
                || previousIncarnations.filter(PreviousIncarnations::hasGivenUp).isPresent();
    }

    private Party own() {
        return Party.local(self, members.table(), views.get(), succession.isDamaged());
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
        if (!link.peerReports.cluster().equals(members.table().cluster())) {
            // The peer was empty at its last report, and may have joined another cluster since.
            return;
        }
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
        Party peer = link.party(ReplicaId.parse(hello.getReplica()));
        if (peer.cluster().equals(members.table().cluster())
                && peer.members().get(peer.id()).cell().equals(members.cell())) {
            region.greeted(now, peer.id(), hello.getServing());
        }
        MemberHandshake.Judgment judgment =
                new MemberHandshake(links, succession).check(own(), peer, hello, link, now.ticks());
        updateMembers(now, judgment.members());
        Optional<Rejected> rejected = judgment.rejection();
        if (own().isStrangerTo(peer)) {
            // It cannot reveal an unknown member of this cluster.
            dialer.address(link.id).ifPresent(unmet::remove);
        }
        if (links.get(link.id).isEmpty()) {
            // This node has just retired itself, which closes all connections.
            return;
        }
        if (rejected.isEmpty()) {
            accept(now, link, peer, hello);
        } else if (isRetired() && succession.isDonor(own(), peer) && !isUninvited(link, peer, hello)) {
            link.donor = Optional.of(peer);
        } else {
            boolean offersSnapshot = peer.isRetired()
                    && own().canDonateTo(peer)
                    && region.isServing()
                    && succession
                            .askingSince(peer, link, now.ticks())
                            .filter(driver::isIntactSince)
                            .isPresent();
            reject(now, link, rejected.get(), offersSnapshot);
        }
    }

    /** Also learns the peer's cell map. */
    private CellHandshake compareCells(Now now, Party peer) {
        CellHandshake cells = CellHandshake.between(own(), peer);
        updateMembers(now, cells.own().members());
        return cells;
    }

    private void accept(Now now, Link link, Party peer, HelloFrame hello) {
        if (isUninvited(link, peer, hello)) {
            drop(now, link, "this node is empty, and asks its own peers first");
            return;
        }
        if (own().hasPurgedBeyond(peer)) {
            // The peer may have caught up over another connection since. If not, it sees that in this node's Hello.
            drop(now, link, "the Hello of " + peer.id() + " is older than the tombstones that this node has purged");
            return;
        }
        dialer.identified(link.id, peer.id()).ifPresent(unmet::remove);
        link.identified(peer.id());
        if (links.wins(link)) {
            establish(now, link, peer.id());
        } else {
            reject(now, link, RejectionFrame.Code.DUPLICATE, "another connection to " + peer.id() + " already exists");
        }
    }

    /** An empty node must not fall to a cluster that dials it by mistake, before its own peers have responded. */
    private boolean isUninvited(Link link, Party peer, HelloFrame hello) {
        return !link.dialed
                && members.table().cluster().isNone()
                && !peer.cluster().isNone()
                && !unmet.isEmpty()
                && peer.namesakesAt(hello.getDialedAddress(), own()).noneMatch(peer.members()::isActive);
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
        succession.linked(peer);
        announceCluster(now, link);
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
        region.reported(now, link.peer(), link.peerReports.views(), link.pings.offsetMicros());
        for (int shard : shards) {
            driver.deliver(shard, new Input.PeerReport(link.peer(), link.peerReports.view(shard)));
        }
    }

    /** Closes the link instead if the peer has joined another cluster, or is now in the other half of a split. */
    private void mergeTableOf(Now now, Link link) {
        Party peer = link.party(link.peer());
        Optional<Rejected> rejected = own().isStrangerTo(peer)
                ? Optional.of(Handshake.stranger(own(), peer))
                : compareCells(now, peer).checkCells();
        if (links.isUp(link)) {
            rejected.ifPresentOrElse(why -> reject(now, link, why), () -> merge(now, peer.members()));
        }
    }

    /** Does not wait for the next heartbeat, because the peer ignores this node's shards until it knows their cluster. */
    private void announceCluster(Now now, Link link) {
        if (!link.announcedCluster().equals(members.table().cluster())) {
            driver.write(link.id, link.heartbeat(now, localState()));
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
                Rejected why = succession.isDamaged() ? Handshake.damaged(self) : Handshake.retired(self, table);
                List.copyOf(links.open()).forEach(link -> reject(now, link, why));
                dialer.resetBackoff();
            }
            links.up().forEach(link -> announceCluster(now, link));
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
        if (code == RejectionFrame.Code.COPY) {
            retireSelf(now, reason);
        }
    }

    private void rejected(Now now, Link link, RejectionFrame rejection) {
        String reason = oneLine(rejection.getReason());
        if (rejection.getOffersSnapshot()
                && link.donor.filter(donor -> succession.isDonor(own(), donor)).isPresent()) {
            replaceWith(now, succession.joining(own(), link.donor.get()));
            return;
        }
        if (rejection.getCode() == RejectionFrame.Code.NAME_TAKEN) {
            previousIncarnations.ifPresent(incarnations -> incarnations.nameTaken(now.ticks()));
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
        succession.tick(now.ticks());
        if (members.table().cluster().isNone() && unmet.isEmpty()) {
            founding.flatMap(waiting -> waiting.tick(now.ticks(), members.table()))
                    .ifPresent(cluster -> updateMembers(now, members.table().with(cluster)));
        }
        previousIncarnations.ifPresent(incarnations ->
                incarnations.tick(now.ticks(), members.table()).forEach(incarnation -> retire(now, incarnation)));
        announceIfAllPeersContacted();
        for (Link link : List.copyOf(links.open())) {
            if (now.ticks() - link.lastReceivedTicks() >= settings.linkTimeoutMillis()) {
                drop(now, link, "nothing received for " + settings.linkTimeoutMillis() + " ms");
            } else if (links.isUp(link) && link.isReportDue(now, settings.heartbeatMillis())) {
                driver.write(link.id, link.heartbeat(now, localState()));
            }
        }
        region.tick(now);
        Optional<Successor> lastCopy = isRetired() ? succession.lastCopy(own()) : Optional.empty();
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
            succession.addresses(own()).forEach(addresses::add);
        }
        dialer.setMemberAddresses(addresses);
        for (PeerDialer.Target target : dialer.due(now.ticks(), links.peers())) {
            if (!isConnected(target.address)) {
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
     * @throws IllegalStateException if it may have the only complete copy; the message includes the remedy
     */
    public void requestRetirement(Now now, ReplicaId replica) {
        succession.checkRetirement(own(), links, replica);
        retire(now, replica);
    }

    /**
     * Retires this replica because its disk can no longer be trusted. {@link LinkDriver#replaceWith} follows once it is
     * known whether another member has the data.
     */
    public void retireSelf(Now now, String reason) {
        if (!isRetired()) {
            succession.begin(reason, Optional.empty());
            retire(now, self);
        }
    }

    /**
     * Makes this node act as a retired one that never continues with its store. The driver need not persist tables
     * from now on. Idempotent.
     */
    public void storeDamaged(Now now, String reason) {
        succession.damaged(reason);
        retire(now, self);
    }

    /** Throws what {@link #acceptLoss} would throw, and changes nothing. */
    public void checkLoss(boolean force) {
        succession.founding(own(), force);
    }

    /**
     * Founds a new cluster on what is readable in a damaged store, at an operator's request.
     *
     * @param force whether to do so although another node may have a better copy
     * @throws IllegalStateException if the loss may be avoidable; the message includes the remedy
     */
    public void acceptLoss(Now now, boolean force) {
        if (!stopped) {
            replaceWith(now, succession.founding(own(), force));
        }
    }

    /**
     * Returns the node from which {@link #join} would take a snapshot, and changes nothing.
     *
     * @param force whether to accept one that {@linkplain Standing.Conflict#undoesRemovals undoes removals}
     * @throws IllegalStateException if there is none; the message includes the remedy
     */
    public ReplicaId donorIn(ClusterId cluster, boolean force) {
        return succession.chooseDonor(own(), standing().conflicts(), cluster, force);
    }

    /**
     * Ends a {@linkplain Standing.Conflict conflict} at an operator's request, by retiring this replica in order to join
     * the other side. If the donor disappears before it has offered a snapshot, the node stays on its own side.
     *
     * @param donor see {@link #donorIn}
     */
    public void join(Now now, ReplicaId donor) {
        succession.begin("an operator has told this node to join " + donor.fullName(), Optional.of(donor));
        retire(now, self);
    }

    /** Lets this node start a cluster if its peers are empty too. See {@link Founding} for the grace period. */
    public void allowFounding(long graceMillis) {
        founding = Optional.of(new Founding(self, links, graceMillis));
    }

    /** Returns the problems with this node's membership that may need an operator. */
    public Standing standing() {
        return succession.standing(
                own(),
                links,
                previousIncarnations.filter(PreviousIncarnations::isRejected).isPresent(),
                founding.isPresent());
    }

    /**
     * Retires the {@link PreviousIncarnations} of a node that started with an empty disk. The driver calls this at
     * every startup until {@code whenDone} has run once.
     *
     * @param whenDone runs when a peer has stored the retirements, or when there is nothing to retire
     */
    public void retirePreviousIncarnations(Runnable whenDone) {
        previousIncarnations =
                Optional.of(new PreviousIncarnations(self, links, settings.linkTimeoutMillis(), whenDone));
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
