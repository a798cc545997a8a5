package dev.likewise.replication.link;

import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.link.Links.Link;
import dev.likewise.replication.link.Reports.Knowledge;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.proto.Hello;
import dev.likewise.replication.proto.Refusal;
import dev.likewise.replication.proto.Report;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Message;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.wire.Frames;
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
 * All links of one node. Not thread-safe: the {@link LinkDriver} calls every method from one thread.
 *
 * <p>This class checks incoming frames and gives them to the shards, and it sends the shards' messages. It also decides
 * when to dial ({@link Dialler}), which peers to refuse ({@link Handshake}), and which of two connections to keep
 * ({@link Links}).
 */
public final class Gossip {
    private static final int REASON_CHARS_MAX = 300;
    private final GossipSettings settings;
    private final ReplicaId self;
    private final Supplier<List<ShardView>> views;
    private final LinkDriver driver;
    private final Region region;
    private final Handshake handshake;
    private final Dialler dialler;
    private final Links links;
    private final Membership members;

    /** A random number for this run of the node. It tells this node from one that runs on a copy of its disk. */
    private final long run;

    /** The configured addresses whose node has not been met yet. */
    private final Set<String> unmet;
    /** The addresses at which a cell that has left has answered. The setting {@code peer} may still name them. */
    private final Set<String> apart = new TreeSet<>();

    private Optional<FormerLives> formerLives = Optional.empty();
    private String health = "";
    private boolean allMet;
    private long lastLinkId;
    private boolean stopped;

    /**
     * @param settings limits and the cluster's identity
     * @param self this replica
     * @param addresses the addresses to announce to peers; this class chooses their version
     * @param members the durable member table
     * @param views returns the durable views of all shards, by number; must not block
     * @param jitter randomness for the pauses between dials and for the number of this run
     * @param driver owns the sockets
     * @param region gets the links to the other nodes of this region
     */
    public Gossip(
            GossipSettings settings,
            ReplicaId self,
            Member addresses,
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
        this.dialler = new Dialler(settings, jitter);
        this.links = new Links(self);
        this.members = new Membership(self, addresses, members);
        this.unmet = new TreeSet<>(settings.peers());
        // Members that this node knew before its restart count as met.
        members.active().forEach(member -> unmet.removeAll(members.get(member).gossip()));
    }

    /** An id for a connection that the driver accepted. */
    public long nextLinkId() {
        return ++lastLinkId;
    }

    /** A dialled or accepted connection is open: sends the Hello. */
    public void connected(Now now, long link, String remoteAddress, boolean dialled) {
        if (stopped) {
            driver.close(link);
            return;
        }
        Link added = links.get(link)
                .orElseGet(() -> new Link(
                        link, remoteAddress, dialled, settings.placement().shards(), now.ticks()));
        added.heardSomething(now.ticks());
        links.add(added);
        // The other side is still unknown, so the Hello says nothing of this node's health.
        driver.write(link, added.hello(now, settings, self, run, knowledge("")));
    }

    /** Handles a frame. Ignores it if this side has closed the link. */
    public void received(Now now, long link, Frame frame) {
        Optional<Link> open = links.get(link);
        if (open.isEmpty()) {
            return;
        }
        try {
            route(now, open.get(), frame);
        } catch (IllegalArgumentException malformed) {
            refuse(now, open.get(), Refusal.Code.GARBLED, String.valueOf(malformed.getMessage()));
        }
        // Only after the handshake: a peer without a valid Hello must not keep the link open with other frames.
        if (links.isUp(open.get())) {
            open.get().heardSomething(now.ticks());
        }
    }

    private void route(Now now, Link link, Frame frame) {
        if (frame.hasHello()) {
            hello(now, link, frame.getHello());
        } else if (frame.hasRefusal()) {
            refused(now, link, frame.getRefusal());
        } else if (links.isUp(link)) {
            routeEstablished(now, link, frame);
        }
        // Other frames are dropped before the Hello and on a replaced link. The peer sends their content again.
    }

    private void routeEstablished(Now now, Link link, Frame frame) {
        if (frame.hasReport()) {
            report(now, link, frame.getReport());
        } else {
            // The region ignores an unknown kind of frame, which comes from a newer version.
            Frames.forShard(frame, link.peer())
                    .ifPresentOrElse(
                            brought -> deliver(now, link, brought.shard(), brought.message()),
                            () -> region.received(now, link.peer(), frame));
        }
    }

    private void deliver(Now now, Link link, int shard, Message message) {
        link.heard.checkShard(shard);
        if (message instanceof Message.Ack ack) {
            // Answers do not wait for the shard to read this, because the shard may be waiting for a sync.
            region.acknowledged(now, link.peer(), shard, ack.applied());
        } else if (message instanceof Message.Records records
                && records.origin().equals(link.peer())) {
            region.wrote(link.peer());
        }
        driver.deliver(shard, new Input.Received(link.peer(), message));
    }

    private void hello(Now now, Link link, Hello hello) {
        if (link.peer() != null) {
            helloAgain(link, hello);
            return;
        }
        Optional<Handshake.Refused> refused = handshake.check(hello, members.table());
        if (refused.isPresent()) {
            refuse(now, link, refused.get());
            return;
        }
        ReplicaId peer = ReplicaId.parse(hello.getReplica());
        dialler.identified(link.id, peer).ifPresent(unmet::remove);
        link.identified(peer);
        if (links.wins(link)) {
            establish(now, link, peer, hello.getReport());
        } else {
            refuse(now, link, Refusal.Code.DUPLICATE, "another connection to " + peer + " stands");
        }
    }

    /** A link belongs to one peer. A repeated Hello is ignored, and a Hello of another replica is an error. */
    private static void helloAgain(Link link, Hello hello) {
        if (!hello.getReplica().equals(link.peer().toString())) {
            throw new IllegalArgumentException("a second Hello, of another replica than " + link.peer());
        }
    }

    private void establish(Now now, Link link, ReplicaId peer, Report report) {
        // These two calls throw if the report is malformed, so they come before any other change.
        MemberTable merged = Frames.merge(members.table(), report.getMembersList());
        link.take(now, report);
        if (partsFrom(now, link, merged)) {
            return;
        }
        takeMembers(now, merged.with(peer, Member.UNKNOWN));
        if (members.table().isRetired(peer)) {
            refuse(now, link, Handshake.retired(peer, members.table()));
            return;
        }
        members.table().get(peer).gossip().forEach(unmet::remove);
        links.to(peer).ifPresent(older -> drop(now, older, "replaced by a newer one"));
        links.markUp(link);
        dialler.succeeded(link.id);
        boolean ofOwnCell = members.table().get(peer).cell().equals(members.cell());
        region.up(now, peer, ofOwnCell, frame -> driver.write(link.id, frame), link.heard.views());
        for (int shard = 0; shard < settings.placement().shards(); shard++) {
            driver.deliver(shard, new Input.PeerUp(peer, link.heard.view(shard)));
        }
        driver.note(LinkEvent.of(LinkEvent.Kind.UP, peer, link.address));
    }

    private void report(Now now, Link link, Report report) {
        MemberTable merged = Frames.merge(members.table(), report.getMembersList());
        List<Integer> shards = link.take(now, report);
        if (partsFrom(now, link, merged)) {
            return;
        }
        takeMembers(now, merged);
        if (!links.isUp(link)) {
            return;
        }
        region.reported(now, link.peer(), link.heard.views(), link.pings.offsetMicros());
        for (int shard : shards) {
            driver.deliver(shard, new Input.Report(link.peer(), link.heard.view(shard)));
        }
    }

    /**
     * Ends a link to the other half of a division. That half's table calls this node retired, so it is never merged. If
     * this node has not known of the cut, it learns it here.
     *
     * @param merged the own table and the peer's
     * @return whether the link has ended
     */
    private boolean partsFrom(Now now, Link link, MemberTable merged) {
        Member peer = merged.get(link.peer());
        if (!merged.hasLeft(members.cell()) && !merged.hasLeft(peer.cell())) {
            return false;
        }
        refuse(now, link, Handshake.apart(link.peer()));
        members.take(members.table().with(link.peer(), peer));
        part(now, peer.cell());
        return true;
    }

    /** Cuts the links to another cell for ever, and retires its members here. The peers learn it as a retirement. */
    public void part(Now now, String cell) {
        if (!cell.equals(members.cell())) {
            takeMembers(now, members.table().without(cell));
        }
    }

    private void takeMembers(Now now, MemberTable merged) {
        members.take(merged);
        members.news().ifPresent(table -> {
            driver.membersChanged(table);
            for (ReplicaId retired : table.retired()) {
                links.to(retired).ifPresent(link -> refuse(now, link, Handshake.retired(retired, table)));
            }
        });
    }

    private void refuse(Now now, Link link, Handshake.Refused why) {
        refuse(now, link, why.code(), why.reason());
    }

    private void refuse(Now now, Link link, Refusal.Code code, String detail) {
        String reason = oneLine(detail);
        if (code == Refusal.Code.SELF) {
            dialler.markSelf(link.id).ifPresent(unmet::remove);
        } else if (code == Refusal.Code.APART) {
            dialler.address(link.id).ifPresent(apart::add);
        } else if (code != Refusal.Code.DUPLICATE) {
            driver.note(new LinkEvent(LinkEvent.Kind.REFUSED, name(link), reason));
        }
        driver.write(link.id, Frames.refusal(code, reason));
        drop(now, link, "refused: " + reason);
        doubtIfCopied(code);
    }

    private void refused(Now now, Link link, Refusal refusal) {
        String reason = oneLine(refusal.getReason());
        if (refusal.getCode() == Refusal.Code.RETIRED) {
            // Peers send no member table to a retired replica. It learns of its retirement from this refusal.
            retire(now, self);
        }
        if (refusal.getCode() == Refusal.Code.SELF) {
            dialler.markSelf(link.id).ifPresent(unmet::remove);
        } else if (refusal.getCode() != Refusal.Code.DUPLICATE && refusal.getCode() != Refusal.Code.APART) {
            driver.note(new LinkEvent(LinkEvent.Kind.REFUSED_BY_PEER, name(link), reason));
        }
        drop(now, link, "refused by the peer: " + reason);
        doubtIfCopied(refusal.getCode());
        if (refusal.getCode() == Refusal.Code.APART && link.peer() != null) {
            part(now, members.table().get(link.peer()).cell());
        }
    }

    private void doubtIfCopied(Refusal.Code code) {
        if (code == Refusal.Code.COPY) {
            driver.copied(Handshake.copy(self));
        }
    }

    private static String name(Link link) {
        return link.peer() == null ? link.address : link.peer().toString();
    }

    /** Refuses and closes a link whose bytes are not a frame. */
    public void garbled(Now now, long link, String detail) {
        links.get(link).ifPresent(open -> refuse(now, open, Refusal.Code.GARBLED, detail));
    }

    /** A connection broke, or could not be opened. */
    public void closed(Now now, long link, String reason) {
        links.get(link)
                .ifPresentOrElse(open -> forget(now, open, reason), () -> dialler.ended(link, reason, now.ticks()));
    }

    private void drop(Now now, Link link, String reason) {
        driver.close(link.id);
        forget(now, link, reason);
    }

    private void forget(Now now, Link link, String reason) {
        dialler.ended(link.id, reason, now.ticks());
        if (links.remove(link)) {
            region.down(now, link.peer());
            toAllShards(new Input.PeerDown(link.peer()));
            driver.note(LinkEvent.of(LinkEvent.Kind.DOWN, link.peer(), reason));
        }
    }

    /** Sends heartbeats, closes silent links, and dials. The driver calls this at least every 100 ms. */
    public void tick(Now now) {
        if (stopped) {
            return;
        }
        takeMembers(now, members.table());
        formerLives.ifPresent(lives -> lives.tick(now.ticks(), members.table()).forEach(life -> retire(now, life)));
        sayIfAllMet();
        for (Link link : List.copyOf(links.open())) {
            if (now.ticks() - link.lastHeardTicks() >= settings.linkTimeoutMillis()) {
                drop(now, link, "nothing heard for " + settings.linkTimeoutMillis() + " ms");
            } else if (links.isUp(link) && link.isReportDue(now, settings.heartbeatMillis())) {
                driver.write(link.id, link.heartbeat(now, knowledge(health)));
            }
        }
        region.tick(now);
        dial(now);
    }

    private Knowledge knowledge(String ofHealth) {
        return new Knowledge(members.table(), views.get(), unmet.isEmpty(), ofHealth);
    }

    /** Sets what this node says of its health. The peers get it with the next heartbeat. */
    public void tellHealth(String note) {
        health = note;
    }

    /** What each linked peer said last of its health; the text is empty if it said nothing. */
    public Map<ReplicaId, String> healthOfPeers() {
        Map<ReplicaId, String> notes = new TreeMap<>();
        links.peers().forEach(peer -> links.to(peer).ifPresent(link -> notes.put(peer, link.heard.health())));
        return notes;
    }

    /** Allows the shards to purge. Until all configured peers are met, an unknown member may need a tombstone. */
    private void sayIfAllMet() {
        if (!allMet && unmet.isEmpty()) {
            allMet = true;
            toAllShards(new Input.AllMet());
        }
    }

    private void toAllShards(Input input) {
        for (int shard = 0; shard < settings.placement().shards(); shard++) {
            driver.deliver(shard, input);
        }
    }

    private void dial(Now now) {
        if (members.table().isRetired(self)) {
            // All peers would refuse this replica.
            return;
        }
        members.ofThoseWhoLeft().forEach(apart::add);
        for (Dialler.Target target : dialler.targets()) {
            if (target.peer() != null && members.table().get(target.peer()).left()) {
                apart.add(target.address);
            }
        }
        unmet.removeAll(apart);
        dialler.skip(apart);
        dialler.setMemberAddresses(members.dialable());
        for (Dialler.Target target : dialler.due(now.ticks(), links.peers())) {
            if (!isConnected(target.address)) {
                long link = nextLinkId();
                dialler.dialling(target, link);
                driver.dial(link, target.address);
            }
        }
    }

    /** Whether a link is up to a member that announces this address. */
    private boolean isConnected(String address) {
        return links.peers().stream()
                .anyMatch(peer -> members.table().get(peer).gossip().contains(address));
    }

    /** Sends a shard's message. Drops it if no link to the peer is up. */
    public void send(Now now, ReplicaId to, int shard, Message message) {
        links.to(to).ifPresent(link -> driver.write(link.id, Frames.of(shard, message)));
    }

    /** Dials all unconnected addresses at once, for example after a cut has healed. */
    public void redialNow(Now now) {
        dialler.resetPauses();
        tick(now);
    }

    /** Retires a replica for ever. The peers learn it with the next heartbeat. */
    public void retire(Now now, ReplicaId replica) {
        takeMembers(
                now, members.table().with(replica, members.table().get(replica).asRetired()));
    }

    /**
     * This node began with an empty disk, so it retires its {@link FormerLives}. The driver calls this at each start
     * until {@code whenDone} has run once.
     *
     * @param whenDone runs when a peer has stored the retirements, or when there is nothing to retire
     */
    public void retireFormerLives(Runnable whenDone) {
        formerLives = Optional.of(new FormerLives(self, links, settings.linkTimeoutMillis(), whenDone));
    }

    /** The connected peers that have reported, and so have stored, that a replica is retired. */
    public Set<ReplicaId> whoKnowsRetired(ReplicaId replica) {
        Set<ReplicaId> know = new TreeSet<>();
        for (ReplicaId peer : links.peers()) {
            links.to(peer)
                    .filter(link -> link.heard.view(0).retired().contains(replica))
                    .ifPresent(link -> know.add(peer));
        }
        return know;
    }

    /** Tells all peers that this node stops, and closes. */
    public void stop(Now now) {
        for (Link link : List.copyOf(links.open())) {
            driver.write(link.id, Frames.refusal(Refusal.Code.STOPPING, self + " stops"));
            drop(now, link, "this node stops");
        }
        region.stop(now);
        stopped = true;
    }

    /** The status of all peers and of all addresses that this node dials. */
    public List<LinkStatus> status() {
        List<LinkStatus> all = new ArrayList<>();
        for (ReplicaId peer : links.peers()) {
            links.to(peer).ifPresent(link -> all.add(up(peer, link)));
        }
        for (Dialler.Target target : dialler.targets()) {
            boolean connected = target.isOneOf(links.peers()) || isConnected(target.address);
            if (!connected && !target.isSelf() && !isOwn(target.address)) {
                all.add(down(target));
            }
        }
        return all;
    }

    /** Whether this node announces the address itself. It is no missing link, even if a dial cannot confirm that. */
    private boolean isOwn(String address) {
        return members.table().get(self).gossip().contains(address);
    }

    private static LinkStatus up(ReplicaId peer, Link link) {
        return new LinkStatus(
                peer.toString(),
                link.address,
                true,
                "",
                link.dialled,
                link.id,
                link.pings.roundTripMicros(),
                link.pings.offsetMicros(),
                link.lastHeardTicks(),
                link.heard.views());
    }

    /** The id of the one active member with this address, or else the address. Names a peer that only dials in. */
    private String nameOf(String address) {
        MemberTable table = members.table();
        List<ReplicaId> there = table.active().stream()
                .filter(member -> table.get(member).gossip().contains(address))
                .toList();
        return there.size() == 1 ? there.get(0).toString() : address;
    }

    private LinkStatus down(Dialler.Target target) {
        String name =
                target.peer() == null ? nameOf(target.address) : target.peer().toString();
        return new LinkStatus(name, target.address, false, target.reason(), true, -1, -1, 0, -1, List.of());
    }

    /**
     * One peer or address, for operators. Immutable.
     *
     * @param peer the replica id, or the address while the id is unknown
     * @param address the dialled address, or the remote address of an accepted connection
     * @param up whether the link is up
     * @param reason why the link is down; empty if it is up
     * @param dialled whether this side dialled
     * @param link the driver's id of the link; −1 if there is none
     * @param roundTripMicros the shortest recent round trip; −1 if there is none
     * @param clockOffsetMicros the peer's wall clock minus the own, measured in that round trip
     * @param lastHeardTicks when the last frame arrived, see {@link Now#ticks}
     * @param views the peer's report of each shard, by number; empty if the link is down
     */
    public record LinkStatus(
            String peer,
            String address,
            boolean up,
            String reason,
            boolean dialled,
            long link,
            long roundTripMicros,
            long clockOffsetMicros,
            long lastHeardTicks,
            List<PeerView> views) {
        /** The reason until the first attempt has ended. */
        public static final String NOT_DIALLED = "not dialled yet";

        public LinkStatus {
            views = List.copyOf(views);
        }
    }

    /** Cuts a reason to one short line before it is logged, shown or sent, because it may quote a peer. */
    static String oneLine(String reason) {
        String cut = reason.length() <= REASON_CHARS_MAX ? reason : reason.substring(0, REASON_CHARS_MAX) + "…";
        StringBuilder line = new StringBuilder(cut.length());
        cut.codePoints().forEach(c -> line.appendCodePoint(isPlain(c) ? c : ' '));
        return line.toString();
    }

    private static boolean isPlain(int c) {
        // UTF-8 cannot encode half of a surrogate pair.
        return !Character.isISOControl(c) && Character.getType(c) != Character.SURROGATE;
    }
}
