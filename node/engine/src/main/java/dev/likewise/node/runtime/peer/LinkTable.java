package dev.likewise.node.runtime.peer;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.runtime.peer.Connection.Traffic;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.LinkDriver;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The connections of one node, which link {@link Gossip} to the sockets. Gossip event loop only. */
final class LinkTable implements LinkDriver {
    private static final long INBOX_POLL_MILLIS = 5;

    private final PeerSettings settings;
    private final EventLoop loop;
    private final Supplier<Now> clock;
    private final Sockets sockets;
    private final LinkFaults faults;
    private final ShardInbox inbox;
    private final SplittableRandom random;
    /** The connections that the protocol knows, including dials in progress. */
    private final Map<Long, Connection> links = new HashMap<>();
    /** The connections with an open socket, including those that are closing. */
    private final Set<Connection> open = new HashSet<>();

    private final Set<Connection> paused = new HashSet<>();
    private int accepted;
    private Set<String> partitionNodes = Set.of();

    /** The traffic of closed connections by node, so that a link's counters never decrease. */
    private final Map<String, Traffic> endedTraffic = new HashMap<>();

    private long endedDroppedFrames;
    private Optional<GossipTls> tls = Optional.empty();
    private Gossip gossip;
    private Runnable connectionsChanged;
    private long closeMillis;
    private Runnable whenEmpty;

    LinkTable(PeerSettings settings, Supplier<Now> clock, Sockets sockets, LinkFaults faults, ShardInbox inbox) {

        this.settings = settings;
        this.loop = sockets.loop();
        this.clock = clock;
        this.sockets = sockets;
        this.faults = faults;
        this.inbox = inbox;
        this.closeMillis = settings.closeMillis();
        this.random = new SplittableRandom(settings.faultSeed());
    }

    /** @param onChange runs whenever a connection has opened or closed */
    void attach(Gossip protocol, Runnable onChange) {
        gossip = protocol;
        connectionsChanged = onChange;
    }

    /** Switches TLS on. Call before the first connection. */
    void enableTls(GossipTls with) {
        tls = Optional.of(with);
    }

    Instant now() {
        return Instant.EPOCH.plus(clock.get().wallMicros(), ChronoUnit.MICROS);
    }

    Optional<GossipTls> tls() {
        return tls;
    }

    /**
     * A connection that is not open yet.
     *
     * @param dialed the address that this side dials, empty if it accepts
     */
    Connection newConnection(String dialed) {
        FaultHandler handler = new FaultHandler(faults, random.split(), dialed, settings.writeBytesMax());
        return new Connection(this, settings, dialed, handler);
    }

    // Calls from the protocol.

    @Override
    public void dial(long link, String address) {
        Connection connection = newConnection(address);
        connection.link(link);
        links.put(link, connection);
        sockets.dial(connection, address, failure -> dialFailed(link, failure));
    }

    void dialFailed(long link, String failure) {
        Connection connection = links.remove(link);
        if (connection != null) {
            inbox.dialFailed(connection.address(), failure);
            gossip.closed(clock.get(), link, failure);
        }
    }

    @Override
    public void write(long link, Frame frame) {
        Connection connection = links.get(link);
        if (connection != null) {
            connection.write(frame);
        }
    }

    @Override
    public void close(long link) {
        Connection connection = links.remove(link);
        if (connection != null) {
            connection.closeGracefully(closeMillis);
        }
    }

    @Override
    public void deliver(int shard, Input input) {
        inbox.deliver(shard, input);
    }

    @Override
    public void membersChanged(MemberTable members) {
        faults.directory().members(members);
        inbox.membersChanged(members);
    }

    @Override
    public void reportEvent(LinkEvent event) {
        inbox.linkEvent(event);
    }

    @Override
    public boolean isIntactSince(long ticks) {
        return inbox.isIntactSince(ticks);
    }

    @Override
    public boolean hasRoomForRebuild() {
        return inbox.hasRoomForRebuild();
    }

    @Override
    public void replaceWith(Successor successor) {
        inbox.replaceWith(successor);
    }

    // Calls from connections.

    /** Counts an accepted connection, unless there are too many. It counts before the peer is identified. */
    boolean tryAccept(Channel channel) {
        if (accepted >= settings.acceptedMax()) {
            return false;
        }
        accepted++;
        channel.closeFuture().addListener(closed -> accepted--);
        return true;
    }

    /** Reports a failed TLS handshake. */
    void handshakeFailed(Connection connection, String reason) {
        inbox.linkEvent(new LinkEvent(LinkEvent.Kind.REJECTED, connection.address(), reason));
    }

    void opened(Connection connection) {
        if (connection.isClosing()) {
            connection.closeNow("closed");
            return;
        }
        if (!connection.isDialed()) {
            connection.link(gossip.nextLinkId());
            links.put(connection.link(), connection);
        }
        open.add(connection);
        gossip.connected(clock.get(), connection.link(), connection.address(), connection.isDialed());
        connectionsChanged.run();
    }

    void received(Connection connection, Frame frame) {
        gossip.received(clock.get(), connection.link(), frame);
    }

    void malformedFrame(Connection connection, String detail) {
        gossip.malformedFrame(clock.get(), connection.link(), detail);
    }

    void closed(Connection connection) {
        if (open.remove(connection)) {
            endedDroppedFrames += connection.droppedFrames();
            // Unknown nodes are not counted: they could make the map grow without limit.
            if (connection.node() != null && faults.directory().knows(connection.node())) {
                endedTraffic.merge(connection.node(), connection.traffic(), Traffic::plus);
            }
        }
        if (links.remove(connection.link(), connection)) {
            gossip.closed(clock.get(), connection.link(), connection.reason(), connection.isRejected());
        }
        connectionsChanged.run();
        if (open.isEmpty() && whenEmpty != null) {
            whenEmpty.run();
        }
    }

    /** Stops reading from a peer while the writers are far behind. */
    void readComplete(Connection connection) {
        if (inbox.pendingBytes() > settings.inboxBytesMax()) {
            connection.setReading(false);
            if (paused.isEmpty()) {
                pollInbox();
            }
            paused.add(connection);
        }
    }

    private void pollInbox() {
        loop.schedule(this::resume, INBOX_POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void resume() {
        if (inbox.pendingBytes() > settings.inboxBytesMax() / 2) {
            pollInbox();
            return;
        }
        List<Connection> now = List.copyOf(paused);
        paused.clear();
        now.forEach(connection -> connection.setReading(true));
    }

    // Calls from the node.

    /** After a partition heals, closes the connections that lost frames and redials. */
    void faultsChanged() {
        for (Connection connection : List.copyOf(open)) {
            if (connection.faultsChanged()) {
                connection.closeNow("a partition healed; reconnecting");
            }
        }
        Set<String> before = partitionNodes;
        partitionNodes = faults.partitionedNodes();
        if (!partitionNodes.containsAll(before)) {
            // Deferred, so that the protocol learns of the closed connections first.
            loop.execute(() -> gossip.redialNow(clock.get()));
        }
    }

    /** Notifies all peers and closes all connections gracefully. Runs {@code empty} after the last one has closed. */
    void stop(long timeoutMillis, Runnable empty) {
        closeMillis = timeoutMillis;
        whenEmpty = empty;
        gossip.stop(clock.get());
        List.copyOf(links.keySet()).forEach(this::close);
        if (open.isEmpty()) {
            empty.run();
        }
    }

    /** The traffic of a link, plus that of earlier connections to its peer's node. */
    Traffic traffic(long link, Optional<ReplicaId> peer) {
        Connection connection = links.get(link);
        Traffic now = connection == null ? Traffic.NONE : connection.traffic();
        return peer.map(ReplicaId::fullName)
                .map(endedTraffic::get)
                .map(now::plus)
                .orElse(now);
    }

    int openConnections() {
        return open.size();
    }

    /** Frames dropped since the start because peers did not read. */
    long droppedFrames() {
        return endedDroppedFrames
                + open.stream().mapToLong(Connection::droppedFrames).sum();
    }
}
