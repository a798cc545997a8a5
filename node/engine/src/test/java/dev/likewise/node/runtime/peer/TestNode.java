package dev.likewise.node.runtime.peer;

import dev.likewise.common.HostPort;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.runtime.peer.PeerLinks.LocalNode;
import dev.likewise.node.runtime.peer.PeerSettings.GossipTlsFiles;
import dev.likewise.node.work.Supervisor;
import dev.likewise.replication.driver.Effects;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.GossipSettings;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.region.FakeHost;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.StoredDelta;
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.Message;
import dev.likewise.testkit.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/** One node's links over real sockets, without the rest of a node. It has one shard and records all its inputs. */
final class TestNode implements AutoCloseable, ShardInbox {
    static final ShardPlacement PLACEMENT = new ShardPlacement(1, 1);
    static final ClusterId CLUSTER = new ClusterId(7);
    static final int FRAME_BYTES_MAX = 1 << 20;
    static final int WRITE_BYTES_MAX = 4 << 20;

    /** The link, connect and close timeouts. They outlast any wait, so they cannot be what ends a connection. */
    static final int TIMEOUT_MILLIS = 600_000;

    /** Short heartbeat and redial intervals keep the tests fast. */
    static final GossipSettings HASTY = new GossipSettings(
            Build.current("test"), "test", PLACEMENT, new TreeMap<>(), List.of(), 20, TIMEOUT_MILLIS, 5, 50);

    /** The redial backoff lasts for weeks. */
    static final GossipSettings NO_REDIALS = new GossipSettings(
            Build.current("test"),
            "test",
            PLACEMENT,
            new TreeMap<>(),
            List.of(),
            20,
            TIMEOUT_MILLIS,
            Integer.MAX_VALUE,
            Integer.MAX_VALUE);

    final ReplicaId self;
    final List<Input> inputs = new CopyOnWriteArrayList<>();
    final List<LinkEvent> notes = new CopyOnWriteArrayList<>();
    final Set<String> failedDials = new CopyOnWriteArraySet<>();
    final AtomicLong pendingBytes = new AtomicLong();
    /** Advances the monotonic clock of the protocol and of link faults. */
    final AtomicLong aheadMillis = new AtomicLong();

    final PeerLinks links;
    final String address;
    private volatile List<ShardView> views;

    private TestNode(ReplicaId self, GossipSettings gossip, PeerSettings settings) {
        this.self = self;
        logEndsAt(0);
        MemberTable members = MemberTable.EMPTY
                .with(CLUSTER)
                .withRuns(self, RunHistory.NONE.then(System.nanoTime(), HybridTimestamp.ZERO));
        this.links = new PeerLinks(
                settings, new LocalNode(self, () -> members, () -> views), this::now, this, new Supervisor());
        PeerLinks.GossipFactory protocol = (bound, driver) -> new Gossip(
                gossip,
                self,
                new ClusterMember(1, List.of(HostPort.numeric(bound)), List.of(), false),
                members,
                () -> views,
                new SplittableRandom(1),
                driver,
                new Region(Region.Settings.STANDARD, self, gossip.placement().shards(), new FakeHost(() -> views)));
        try {
            this.address = HostPort.numeric(links.start(protocol, () -> ""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static TestNode start(String replica, String... peers) {
        return start(replica, HASTY, settings(), peers);
    }

    static TestNode start(String replica, GossipSettings gossip, PeerSettings settings, String... peers) {
        GossipSettings dialing = new GossipSettings(
                Build.current("test"),
                gossip.cluster(),
                gossip.placement(),
                new TreeMap<>(),
                List.of(peers),
                gossip.heartbeatMillis(),
                gossip.linkTimeoutMillis(),
                gossip.redialMinMillis(),
                gossip.redialMaxMillis());
        return new TestNode(ReplicaId.parse(replica), dialing, settings);
    }

    static PeerSettings settings() {
        return settings(64, 1L << 30);
    }

    static PeerSettings settings(int acceptedMax, long inboxBytesMax) {
        return settings(InetAddress.getLoopbackAddress(), acceptedMax, inboxBytesMax, Optional.empty(), TIMEOUT_MILLIS);
    }

    static PeerSettings settings(int acceptedMax, Optional<GossipTlsFiles> tls, int connectMillis) {
        return settings(InetAddress.getLoopbackAddress(), acceptedMax, 1L << 30, tls, connectMillis);
    }

    /** For links that are accepted at an address, on any port. */
    static PeerSettings settings(InetAddress at) {
        return settings(at, 64, 1L << 30, Optional.empty(), TIMEOUT_MILLIS);
    }

    private static PeerSettings settings(
            InetAddress at, int acceptedMax, long inboxBytesMax, Optional<GossipTlsFiles> tls, int connectMillis) {
        InetSocketAddress any = new InetSocketAddress(at, 0);
        return new PeerSettings(
                any,
                tls,
                FRAME_BYTES_MAX,
                WRITE_BYTES_MAX,
                inboxBytesMax,
                acceptedMax,
                connectMillis,
                TIMEOUT_MILLIS,
                10,
                500_000,
                42);
    }

    InetSocketAddress socketAddress() {
        return HostPort.parse(address, 1).resolve();
    }

    private Now now() {
        return new Now(
                TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) + aheadMillis.get());
    }

    /** Sets the shard state that this node reports from now on. */
    void logEndsAt(long seq) {
        VersionVector applied =
                seq == 0 ? VersionVector.EMPTY : VersionVector.of(Map.of(self, new LogPosition(seq, seq)));
        views = List.of(new ShardView(
                0, applied, VersionVector.EMPTY, HybridTimestamp.ZERO, HybridTimestamp.ZERO, Map.of(), 0));
    }

    /** Sends deltas with the given sequence numbers and size in one batch. */
    void sendDeltas(TestNode to, int bytes, long... seqs) {
        sendDeltas(to.self, bytes, seqs);
    }

    void sendDeltas(ReplicaId to, int bytes, long... seqs) {
        links.send(LongStream.of(seqs)
                .mapToObj(seq -> new StoredDelta(self, seq, new byte[bytes]))
                .map(stored -> new Effects.ShardSend(0, new StepOutcome.Send(to, Message.Deltas.of(List.of(stored)))))
                .toList());
    }

    /** Returns the sequence numbers of the received deltas, in order of arrival. */
    List<Long> received() {
        return inputs.stream()
                .filter(Input.Received.class::isInstance)
                .map(input -> ((Input.Received) input).message())
                .filter(Message.Deltas.class::isInstance)
                .map(message -> ((Message.Deltas) message).firstSeq())
                .toList();
    }

    boolean isUpTo(TestNode other) {
        return links.status().stream()
                .anyMatch(peer -> peer.replica().equals(other.self.toString())
                        && peer.state().equals("up"));
    }

    PeerStatus statusOf(TestNode other) {
        return links.status().stream()
                .filter(peer -> peer.replica().equals(other.self.toString()))
                .findFirst()
                .orElseThrow();
    }

    long noted(LinkEvent.Kind kind) {
        return notes.stream().filter(note -> note.kind() == kind).count();
    }

    @Override
    public void deliver(int shard, Input input) {
        inputs.add(input);
    }

    @Override
    public void membersChanged(MemberTable members) {
        inputs.add(new Input.MembersUpdate(members));
    }

    @Override
    public void linkEvent(LinkEvent event) {
        notes.add(event);
    }

    @Override
    public void dialFailed(String address, String reason) {
        failedDials.add(address + " " + reason);
    }

    @Override
    public long pendingBytes() {
        return pendingBytes.get();
    }

    @Override
    public void close() {
        links.stop(Waits.TIMEOUT.toMillis());
    }
}
