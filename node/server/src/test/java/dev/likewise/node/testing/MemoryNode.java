package dev.likewise.node.testing;

import dev.likewise.crdt.Body;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LogPosition;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.crdt.VersionVector;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.NodeView.PeerStatus;
import dev.likewise.node.api.NodeView.ShardDigest;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.Writes.SubmitResult;
import dev.likewise.node.telemetry.Health;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Input.BackdatedWrite;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.ShardView.TombstoneGauges;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.ForkTips;
import dev.likewise.replication.wire.Message;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A node for the tests of routes. Real replicas apply its writes to a store in memory, on the caller's thread. Their
 * clock is not that of the servers: it starts in 2023, and advances by one microsecond per step. The test sets the
 * public fields to inject faults and to choose what the node reports about itself and its cluster, and completes writes
 * through a {@link Delivery}.
 *
 * <p>Thread-safe. Whoever holds this object's lock excludes all writes and all reads of the delta logs.
 */
public final class MemoryNode implements Siblings, NodeView {
    public static final ReplicaId SELF = ReplicaId.of("us", "us-1", "0aa");
    public static final ReplicaId OTHER = ReplicaId.of("eu", "eu-1", "0bb");

    public static final int SHARDS = 4;

    private static final long MICROS_PER_MILLI = 1_000;

    /** A position that the other region's log never reaches, so that no delta replaces the count lane's values. */
    private static final LogPosition FAR_AHEAD = new LogPosition(Integer.MAX_VALUE, 0);

    /** Determines how a result is delivered to the pending write. */
    public interface Delivery {
        void deliver(PendingWrite pending, Runnable completion);
    }

    /** An action that blocks a read. */
    public interface Blocking {
        void await() throws InterruptedException;

        default void run() {
            try {
                await();
            } catch (InterruptedException e) {
                throw new IllegalStateException("stopped while reading", e);
            }
        }
    }

    private final ShardPlacement placement;
    private final List<MemoryReplica> replicas;
    private long wallMicros = 1_700_000_000_000_000L;

    // Writes.
    private volatile Delivery delivery =
            (pending, completion) -> pending.executor().execute(completion);
    public volatile SubmitResult accepted = SubmitResult.ACCEPTED;
    public final AtomicInteger rejectedTaps = new AtomicInteger();
    /** Whether the wall clock shows 1970. */
    public volatile boolean clockWrong;

    public volatile boolean registersFull;
    public volatile boolean busy;
    public volatile boolean failing;

    // Reads.
    public volatile boolean published = true;
    public volatile boolean likesInMemory;
    /** Runs once, right after the next read of a count in memory. */
    public final AtomicReference<Runnable> afterMemoryRead = new AtomicReference<>(() -> {});

    public volatile RuntimeException readFault;
    public volatile RegisterKey unreadable;
    public volatile Blocking beforeReads = () -> {};
    public volatile Blocking afterRegisters = () -> {};
    public final AtomicInteger failedReads = new AtomicInteger();
    public final AtomicInteger memberScans = new AtomicInteger();
    /** The number of reads of the delta logs that have started. */
    public final AtomicInteger logReads = new AtomicInteger();

    private volatile CompletableFuture<Void> logStall = CompletableFuture.completedFuture(null);

    // What the node reports.
    public volatile Optional<String> notReady = Optional.empty();
    public volatile List<String> warnings = List.of();
    public volatile Optional<String> notReadable = Optional.empty();
    public volatile boolean joining;
    public volatile Freshness freshness =
            new Freshness(Instant.parse("2026-01-31T09:30:00.120Z"), new TreeSet<>(List.of()), Map.of("eu", 40L));
    public volatile RegionStatus region =
            new RegionStatus(Durability.REGION, List.of(new Region.SiblingStatus("us/us-2/0cc", true, true)));
    public volatile MemberTable members = MemberTable.EMPTY
            .with(ClusterId.foundedBy(SELF))
            .with(SELF, new ClusterMember(1, List.of("127.0.0.1:9080"), List.of("http://127.0.0.1:8080"), false))
            .with(OTHER, new ClusterMember(1, List.of("127.0.0.1:9081"), List.of("http://127.0.0.1:8081"), false));

    public MemoryNode() {
        this(1, List.of(UserRange.ALL));
    }

    /**
     * @param spread the number of shards over which the likes of one post are distributed
     * @param ranges the users of each cell
     */
    MemoryNode(int spread, List<UserRange> ranges) {
        placement = new ShardPlacement(SHARDS, spread);
        replicas = ranges.stream().map(range -> new MemoryReplica(this, range)).toList();
    }

    /** Returns the replica of each cell, in the order of their ranges. Without a gateway, there is only one. */
    public List<MemoryReplica> replicas() {
        return replicas;
    }

    private MemoryReplica replicaOf(RegisterKey key) {
        return replicas.stream()
                .filter(replica -> replica.range().contains(key))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the time of the last step. */
    public synchronized HybridTimestamp now() {
        return HybridTimestamp.ofMicros(wallMicros);
    }

    /** Sets the clock from which the replicas take their timestamps. */
    public synchronized void setTime(Instant time) {
        wallMicros = ChronoUnit.MICROS.between(Instant.EPOCH, time);
    }

    /** Advances the clock, and returns the time of a step. */
    synchronized Now nextStep() {
        wallMicros++;
        return new Now(clockWrong ? 0 : wallMicros, wallMicros / MICROS_PER_MILLI);
    }

    public void deliverBy(Delivery how) {
        delivery = how;
    }

    void deliver(PendingWrite write, Runnable completion) {
        delivery.deliver(write, completion);
    }

    /** Stores a register as an import does. */
    public void put(BackdatedWrite write) {
        replicaOf(write.key()).apply(PendingWrite.of(write));
    }

    /** Stores a register with a time after that of the last step. */
    public synchronized void put(RegisterKey key, int weight, int kind, Body body) {
        wallMicros++;
        put(new BackdatedWrite(key, weight, now(), kind, body));
    }

    /** Merges a like or an unlike from the other region, which has seen none of this node's writes. */
    public void mergeRemote(String post, String user, boolean present, HybridTimestamp time) {
        RegisterKey key = RegisterKey.like(post, user);
        replicaOf(key).applyRemotely(PendingWrite.of(new BackdatedWrite(key, present ? 1 : 0, time)));
    }

    /** Receives the other region's counter entry of a post over the count lane, which is ahead of the registers. */
    public void setEntry(String post, CounterEntry entry) {
        Subject subject = Subject.post(post);
        Message lane = new Message.CountLane(FAR_AHEAD, new TreeMap<>(Map.of(subject, PnVector.of(OTHER, entry))));
        replicas.get(0).receive(placement.shardsOf(subject)[0], lane);
    }

    /** Trims all deltas from the logs. */
    public synchronized void trimLogs() {
        // A shard trims at most once per millisecond.
        wallMicros += MICROS_PER_MILLI;
        replicas.forEach(MemoryReplica::trimLogs);
    }

    public LwwRegister register(String post, String user) {
        RegisterKey key = RegisterKey.like(post, user);
        return replicaOf(key).register(key);
    }

    /** Makes every read of the delta logs block its thread until {@link #resumeLogReads}, as a slow disk would. */
    public void stallLogReads() {
        logStall = new CompletableFuture<>();
    }

    public void resumeLogReads() {
        logStall.complete(null);
    }

    void beforeLogRead() {
        logReads.incrementAndGet();
        logStall.join();
        failIfInjected();
    }

    void failIfInjected() {
        beforeReads.run();
        RuntimeException fault = readFault;
        if (fault != null) {
            failedReads.incrementAndGet();
            throw fault;
        }
    }

    @Override
    public String cluster() {
        return "test";
    }

    @Override
    public ReplicaId self() {
        return SELF;
    }

    @Override
    public ShardPlacement placement() {
        return placement;
    }

    @Override
    public Health health() {
        Health.HealthIssue issue = new Health.HealthIssue(
                "LikewiseBackupOld",
                Health.Level.WARNING,
                List.of("us/us-1"),
                "a summary",
                "",
                Health.Danger.AT_RISK,
                "what it means",
                "what to do",
                List.of(new Health.Step("where", "a command")),
                "likewisebackupold");
        Health.NodeHealth node =
                new Health.NodeHealth("us/us-1", self().toString(), issue.level(), "accepts writes", true, "");
        return new Health(
                node.node(),
                issue.level(),
                "a headline",
                issue.danger(),
                "data",
                List.of(issue),
                List.of(node),
                issue.steps().get(0));
    }

    @Override
    public List<String> warnings() {
        return warnings;
    }

    @Override
    public Optional<String> notReady() {
        return notReady;
    }

    @Override
    public Optional<String> notReadable() {
        return notReadable;
    }

    @Override
    public boolean isJoining() {
        return joining;
    }

    @Override
    public long tapAgeLimitMillis() {
        return 86_400_000;
    }

    @Override
    public Freshness freshness() {
        return freshness;
    }

    @Override
    public MemberTable members() {
        return members;
    }

    @Override
    public List<PeerStatus> peers() {
        return List.of(new PeerStatus(
                OTHER.toString(),
                "eu",
                "127.0.0.1:9081",
                "up",
                "",
                "1.0.0",
                1,
                true,
                3,
                0.25,
                410,
                -20,
                1_000,
                2_000,
                30,
                40));
    }

    @Override
    public MembershipStatus membershipStatus() {
        return MembershipStatus.GOOD;
    }

    @Override
    public boolean isRecoveringWrites() {
        return false;
    }

    @Override
    public Stability stability() {
        return new Stability(SELF, members, shards(), Set.of(), Map.of());
    }

    @Override
    public List<ShardView> shards() {
        List<ShardView> views = new ArrayList<>();
        for (int shard = 0; shard < SHARDS; shard++) {
            views.add(new ShardView(
                    shard,
                    VersionVector.EMPTY.with(SELF, new LogPosition(shard + 1, 7)),
                    VersionVector.EMPTY,
                    HybridTimestamp.ZERO,
                    HybridTimestamp.ZERO,
                    Map.of(),
                    shard,
                    shard == 2,
                    new TombstoneGauges(2L * shard, shard, 3L * shard),
                    VersionVector.EMPTY,
                    ForkTips.NONE,
                    0,
                    ShardView.CellProgress.NONE,
                    Map.of()));
        }
        return views;
    }

    @Override
    public List<ShardDigest> digests() {
        failIfInjected();
        return shards().stream()
                .map(view -> new ShardDigest(view.shard(), view.applied(), "e" + view.shard(), "c" + view.shard(), 5))
                .toList();
    }

    @Override
    public RegionStatus region() {
        return region;
    }

    @Override
    public Durability acks() {
        return region.acks();
    }

    @Override
    public boolean areLinked() {
        return false;
    }

    @Override
    public boolean isHomeOf(String user) {
        return true;
    }

    @Override
    public void forward(Region.OutgoingForward outgoing) {
        throw new AssertionError("this node has no siblings");
    }

    @Override
    public void serveWith(Consumer<Region.IncomingForward> home) {}
}
