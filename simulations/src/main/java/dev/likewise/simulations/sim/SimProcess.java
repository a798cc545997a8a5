package dev.likewise.simulations.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Reads;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.work.UnreadableRows;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.GossipSettings;
import dev.likewise.replication.link.LinkDriver;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.link.MembershipStatus;
import dev.likewise.replication.link.MembershipStatus.Obstacle;
import dev.likewise.replication.link.Refusal;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.stability.Stability;
import dev.likewise.replication.store.StoreException;
import dev.likewise.replication.wire.Build;
import dev.likewise.replication.wire.Message;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * One process of a node, which runs the production links, drivers and replicas on virtual time. It follows the driver
 * contract in {@link dev.likewise.replication.store}.
 */
final class SimProcess implements LinkDriver {
    private static final int RECOVERY_MAX_MICROS = 500_000;

    final SimNode node;
    final SeededRandom random;
    final SimRegion simRegion;
    final SimEraser eraser;
    final SimCell cell;
    final Build build;
    private final World world;
    final Gossip gossip;
    private final List<ShardView> views = new ArrayList<>();
    private final NavigableMap<Long, SimNetwork.Endpoint> ends = new TreeMap<>();
    final StepScheduler steps;
    private final TapRecovery recovery;
    private MemberTable members;
    private boolean alive = true;
    private boolean storeHealthy = true;
    private boolean draining;
    private boolean damaged;
    private boolean isInConflict;

    /** The process whose frame is being handled; null at other times. */
    SimProcess sender;

    private long pausedUntil;
    private long delayedUntil;
    private long sendsAt;

    SimProcess(World world, SimNode node, SeededRandom random) {
        this.world = world;
        this.node = node;
        this.random = random;
        this.build = node.nextBuild();
        this.steps = new StepScheduler(world, this);
        this.members = node.resumesRun
                ? node.store().members()
                : Gossip.withNewRun(node.store(), node.id, random.generator().nextLong());
        node.resumesRun = false;
        if (!node.damage.isFoundAtStart()) {
            node.store().saveMembers(members);
        }
        steps.load(members, views::add);
        Plan.Links links = world.plan.links();
        GossipSettings settings = new GossipSettings(
                build,
                "sim",
                world.plan.placement(),
                new TreeMap<>(),
                node.configuredPeers(),
                links.heartbeatMillis(),
                links.timeoutMillis(),
                links.redialMinMillis(),
                links.redialMaxMillis());
        ClusterMember addresses = new ClusterMember(0, List.of(node.address()), List.of(), false, node.cell);
        recovery = new TapRecovery(world, this);
        eraser = new SimEraser(world, this);
        simRegion = new SimRegion(world, this);
        gossip = new Gossip(
                settings, node.id, addresses, members, this::reportedViews, random.generator(), this, simRegion.region);
        cell = new SimCell(world, this, gossip);
    }

    void start() {
        node.damage.processStarted();
        tickLinks();
        tickShards();
        if (world.erasing && !node.isForeign()) {
            eraser.start();
        }
    }

    private void tickLinks() {
        gossip.tick(node.clock.now());
        cell.poll();
        MembershipStatus membership = gossip.membershipStatus();
        isInConflict = EnumSet.of(Obstacle.COPY, Obstacle.OTHER_CLUSTER, Obstacle.NAME_TAKEN)
                .contains(membership.obstacle());
        node.toJoin
                .filter(cluster -> !members.isRetired(node.id)
                        && membership.conflicts().stream()
                                .anyMatch(met -> met.cluster().equals(cluster) && !met.undoesRemovals()))
                .ifPresent(cluster -> join(cluster, false));
        after(1_000 * world.plan.links().tickMillis(), this::tickLinks);
    }

    private void tickShards() {
        for (int shard = 0; shard < views.size(); shard++) {
            deliver(shard, new Input.Tick());
        }
        after(1_000L * world.plan.driver().tickMillis(), this::tickShards);
    }

    /** The number of inputs that wait for a shard's writer. */
    int waiting(int shard) {
        return steps.writerOf(shard).waiting();
    }

    boolean isAlive() {
        return alive;
    }

    /** Whether this process has found damage in its store. */
    boolean isDamaged() {
        return damaged;
    }

    boolean storeHealthy() {
        return storeHealthy;
    }

    MemberTable members() {
        return members;
    }

    List<ShardView> views() {
        return List.copyOf(views);
    }

    private List<ShardView> reportedViews() {
        if (!node.damage.isOnStandIn()) {
            return views();
        }
        MemoryNodeStore empty = MemoryNodeStore.create(views.size());
        empty.initialize(
                node.shardStates().stream().map(world.mutation::standIn).toList());
        return IntStream.range(0, views.size())
                .mapToObj(shard -> Mutation.NONE
                        .replica(
                                world.plan.replicas(),
                                node.id,
                                shard,
                                MemberTable.EMPTY,
                                empty.shard(shard),
                                StartMode.JOINING)
                        .view())
                .toList();
    }

    Stability stability() {
        return world.mutation.stability(gossip.stability());
    }

    /** The view of a shard that was published last. */
    ShardView view(int shard) {
        return views.get(shard);
    }

    /** Returns whether the node is joining and has not completed its initial sync. */
    boolean isJoining() {
        return node.isJoining() && views.stream().anyMatch(ShardView::pending);
    }

    /** Schedules an action. It is dropped if the process has died, and deferred while the process is paused. */
    void after(long micros, Runnable action) {
        world.time.after(micros, () -> run(action));
    }

    /** Runs an action now, or when a pause is over. */
    void run(Runnable action) {
        if (alive && world.time.now() < pausedUntil) {
            world.time.after(pausedUntil - world.time.now(), () -> run(action));
        } else if (alive) {
            action.run();
        }
    }

    /**
     * Returns the time until which a pause may delay an action. A short pause does not shorten an earlier, longer one.
     */
    long delayedUntil() {
        return delayedUntil;
    }

    void pause(long micros) {
        world.trace.log(node.index, () -> "pauses for " + micros / 1_000 + " ms");
        pausedUntil = world.time.now() + micros;
        delayedUntil = Math.max(delayedUntil, pausedUntil);
    }

    // ---- called by the network ----

    long nextLinkId() {
        return gossip.nextLinkId();
    }

    void connected(SimNetwork.Endpoint end, String remote, boolean dialed) {
        run(() -> {
            ends.put(end.link, end);
            gossip.connected(node.clock.now(), end.link, remote, world.mutation.hasDialed(dialed, this));
        });
    }

    void received(long link, byte[] bytes) {
        run(() -> {
            world.trace.digest(Arrays.hashCode(bytes));
            Frame frame = cell.received(world.mutation.received(parse(bytes), this));
            world.counters.add(Counter.DELTAS_RECEIVED, frame.getDeltas().getDeltasCount());
            sender = ends.containsKey(link) ? ends.get(link).remote() : null;
            gossip.received(node.clock.now(), link, frame);
            sender = null;
            if (frame.hasHello() && ends.containsKey(link)) {
                MessageInvariants.checkProtocol(ends.get(link));
            }
        });
    }

    private static Frame parse(byte[] bytes) {
        try {
            return Frame.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a frame that was written cannot be read", e);
        }
    }

    void closed(long link, String reason) {
        run(() -> {
            ends.remove(link);
            gossip.closed(node.clock.now(), link, reason);
        });
    }

    // ---- called by the links ----

    @Override
    public void dial(long link, String address) {
        world.network.dial(this, link, address);
    }

    @Override
    public void write(long link, Frame frame) {
        SimNetwork.Endpoint end = ends.get(link);
        if (end != null && end.isOpen()) {
            world.checker.written(end, frame);
            end.write(world.mutation.sent(frame, gossip).toByteArray());
        }
    }

    @Override
    public void close(long link) {
        SimNetwork.Endpoint end = ends.remove(link);
        if (end != null && end.isOpen()) {
            end.close();
        }
    }

    @Override
    public void deliver(int shard, Input input) {
        world.identity.delivered(this, shard, input);
        world.mutation.delivered(this, shard, input);
        steps.writerOf(shard).put(shard, input);
    }

    @Override
    public void membersChanged(MemberTable table) {
        world.checker.membersChanged(node, table);
        world.identity.membersChanged(this, table);
        members = table;
        if (storeHealthy) {
            saveMembers();
        }
    }

    /** Saves the member table and then notifies the shards. Both are deferred while the store is failing. */
    private void saveMembers() {
        node.store().saveMembers(members);
        if (world.cells != null) {
            world.cells.invariants.stored(node, members);
        }

        for (int shard = 0; shard < views.size(); shard++) {
            deliver(shard, new Input.MembersUpdate(members));
        }
    }

    @Override
    public void reportEvent(LinkEvent event) {
        world.trace.log(
                node.index,
                () -> "link to " + event.peer() + ": " + EventTrace.words(event.kind())
                        + (event.detail().isEmpty() ? "" : " (" + event.detail() + ")"));
        world.checker.linkEvent(node, event);
    }

    @Override
    public boolean isIntactSince(long ticks) {
        return node.damage.isIntactSince(world.mutation.verifiedSince(ticks));
    }

    @Override
    public boolean hasRoomForRebuild() {
        return world.mutation.hasRoom(!node.lacksRoom);
    }

    @Override
    public void replaceWith(Successor successor) {
        world.identity.decided(this, successor);
        if (world.disasters != null) {
            world.disasters.replace(this, world.mutation.successor(successor));
        } else if (world.cells != null) {
            world.cells.replace(this, successor);
        }
    }

    // ---- taps ----

    boolean acceptsWrites() {
        return !draining && !isJoining() && !isInConflict && !members.isRetired(node.id);
    }

    void deliver(Input.LocalWrite tap) {
        run(() -> deliver(world.shardOf(tap.key()), tap));
    }

    /** Whether features may read and write. A real node whose clock is decades off rejects all writes. */
    boolean servesFeatures() {
        return acceptsWrites()
                && storeHealthy
                && world.time.now() >= pausedUntil
                && node.clock.skewMicros() != FaultInjector.WRONG_CENTURY_MICROS;
    }

    Reads reads() {
        return new StoreReads(node.store(), world.plan.placement());
    }

    /** Returns a reader for blocking reads, which need no runner. */
    RegisterReader reader() {
        return new RegisterReader(reads(), null, new UnreadableRows());
    }

    /**
     * Submits the writes of a feature.
     *
     * @param done told whether all have succeeded, unless the process ends first
     */
    void write(List<PendingWrite> writes, Consumer<Boolean> done) {
        List<Boolean> results = new ArrayList<>();
        Consumer<Boolean> ended = succeeded -> {
            results.add(succeeded);
            if (results.size() == writes.size()) {
                after(0, () -> done.accept(!results.contains(false)));
            }
        };
        for (PendingWrite write : writes) {
            deliver(write.onCompletion(
                    Runnable::run, (result, durability) -> ended.accept(true), reason -> ended.accept(false)));
        }
        if (writes.isEmpty()) {
            done.accept(true);
        }
    }

    /** Requests that a subject's shards purge its counter entries, as a node does when it erases a post. */
    void purgeEntries(Subject subject) {
        for (int shard : world.plan.placement().shardsOf(subject)) {
            run(() -> deliver(shard, new Input.PurgeCounterEntries(subject)));
        }
    }

    void respond(StepOutcome durable) {
        for (StepOutcome.WriteReply reply : durable.replies()) {
            reply.write().recovered().ifPresent(lost -> recovery.responded(lost, reply.result()));
            if (reply.write() instanceof PendingWrite write) {
                write.complete(reply.result(), Durability.NODE);
            }
        }
        simRegion.durable(durable);
    }

    void fail(Input.LocalWrite tap, Attempt.State how) {
        if (tap instanceof Attempt attempt) {
            attempt.end(how);
        } else if (tap instanceof PendingWrite write) {
            write.fail(how.name());
        } else {
            recovery.failed();
        }
    }

    // ---- other effects of durable steps ----

    void publish(ShardView view) {
        views.set(view.shard(), view);
        if (!isJoining()) {
            node.joined();
        }
        recovery.proceed();
    }

    /** Handles a fault that a step has detected in a peer or in this replica. */
    void handleFault(StepOutcome.ReplicaFault fault) {
        if (fault.kind() == StepOutcome.ReplicaFault.Kind.FORKED && !members.isRetired(fault.origin())) {
            run(() -> gossip.retire(node.clock.now(), fault.origin()));
        }
        if (fault.kind().requiresQuarantine()) {
            run(() -> gossip.retireSelf(node.clock.now(), fault.toString()));
        }
    }

    /** Runs {@code likewise cluster retire}, which the node may reject. */
    void retire(ReplicaId replica) {
        world.dismissed.add(replica);
        command(() -> gossip.requestRetirement(node.clock.now(), replica));
    }

    /** Runs {@code likewise cluster join}, which the node may reject. */
    void join(ClusterId cluster, boolean force) {
        world.trace.log(node.index, () -> "OPERATOR: joins cluster " + cluster + (force ? " by force" : ""));
        world.dismissed.add(node.id);
        command(() -> gossip.join(node.clock.now(), cluster, force, false));
    }

    private void command(Runnable command) {
        run(() -> {
            try {
                command.run();
            } catch (Refusal e) {
                world.trace.log(node.index, () -> "rejects: " + e.getMessage());
            }
        });
    }

    /** What the node's health reports about its membership. */
    MembershipStatus membershipStatus() {
        return world.mutation.membershipStatus(gossip.membershipStatus());
    }

    /** Sends a message after a short delay, as another thread would, preserving the order of messages. */
    void send(int shard, StepOutcome.Send send) {
        if (world.nodes.stream()
                .anyMatch(to ->
                        to.id.equals(send.to()) && world.network.partitions.isStalled(node.index, to.index, shard))) {
            world.counters.increment(Counter.FRAMES_LOST);
            return;
        }
        if (send.message() instanceof Message.SnapshotPart && !node.damage.isIntact()) {
            after(0, node.damage::find);
            return;
        }
        sendsAt = Math.max(sendsAt, world.time.now() + random.below(200));
        after(sendsAt - world.time.now(), () -> gossip.send(node.clock.now(), send.to(), shard, send.message()));
    }

    // ---- failures and shutdown ----

    /** Handles a store failure. No effects are released until the store recovers, when all replicas are recreated. */
    void storeFailed(boolean inSync, StoreException reason) {
        world.counters.increment(Counter.STORE_FAULTS);
        world.trace.log(node.index, () -> "store fails: " + reason.getMessage());
        storeHealthy = false;
        steps.abandon();
        after(random.between(1, RECOVERY_MAX_MICROS), () -> recover(inSync));
    }

    /** Freezes the store for as long as this process runs. */
    void storeDamaged() {
        world.trace.log(node.index, () -> "reports a damaged store");
        damaged = true;
        storeHealthy = false;
        steps.abandon();
        world.mutation.storeDamaged(gossip, node.clock.now());
    }

    private void recover(boolean inSync) {
        if (damaged) {
            return;
        }
        if (inSync) {
            node.reopenStore();
        }
        node.store().sync();
        world.checker.synced(node);
        world.checker.recreated(node);
        world.trace.log(node.index, () -> "store has recovered");
        storeHealthy = true;
        saveMembers();
        steps.load(members, this::publish);
        steps.resume();
    }

    /**
     * Processes all inputs, syncs, releases the effects and disconnects. Returns false if the process crashed
     * meanwhile.
     */
    boolean drainAndStop() {
        pausedUntil = 0;
        draining = true;
        while (alive && storeHealthy && !steps.isIdle()) {
            steps.finishNow();
        }
        if (alive) {
            gossip.stop(node.clock.now());
        }
        return alive;
    }

    /** Terminates the process immediately. The outcome of unacknowledged taps is unknown. */
    void die() {
        alive = false;
        simRegion.die();
    }
}
