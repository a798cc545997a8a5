package dev.likewise.simulations.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.likewise.crdt.Member;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.link.Gossip;
import dev.likewise.replication.link.GossipSettings;
import dev.likewise.replication.link.LinkDriver;
import dev.likewise.replication.link.LinkDriver.LinkEvent;
import dev.likewise.replication.proto.Frame;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.StoreException;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * One run of one node: production links, drivers and replicas on virtual time. It keeps the driver's contract of {@link
 * dev.likewise.replication.store}.
 */
final class SimProcess implements LinkDriver {
    private static final int RECOVERY_MAX_MICROS = 500_000;

    final SimNode node;
    final Seeded random;
    final SimRegion front;
    private final World world;
    private final Gossip gossip;
    private final List<ShardView> views = new ArrayList<>();
    private final NavigableMap<Long, SimNetwork.End> ends = new TreeMap<>();
    private final StepScheduler steps;
    private final TapRecovery recovery;
    private MemberTable members;
    private boolean alive = true;
    private boolean storeWorks = true;
    private boolean draining;
    private long pausedUntil;
    private long delayedUntil;
    private long sendsAt;

    SimProcess(World world, SimNode node, Seeded random) {
        this.world = world;
        this.node = node;
        this.random = random;
        this.steps = new StepScheduler(world, this);
        this.members = node.store().members();
        steps.load(members, views::add);
        Plan.Links links = world.plan.links();
        GossipSettings settings = new GossipSettings(
                "sim",
                world.plan.placement(),
                node.peers,
                links.heartbeatMillis(),
                links.timeoutMillis(),
                links.redialMinMillis(),
                links.redialMaxMillis());
        Member addresses = new Member(0, List.of(node.address()), List.of(), false);
        recovery = new TapRecovery(world, this);
        front = new SimRegion(world, this);
        gossip = new Gossip(settings, node.id, addresses, members, this::views, random.generator(), this, front.region);
    }

    void start() {
        if (node.seeksFormerLives) {
            gossip.retireFormerLives(() -> node.seeksFormerLives = false);
        }
        tickLinks();
        tickShards();
    }

    private void tickLinks() {
        gossip.tick(node.clock.now());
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

    boolean storeWorks() {
        return storeWorks;
    }

    MemberTable members() {
        return members;
    }

    List<ShardView> views() {
        return List.copyOf(views);
    }

    /** The view of a shard that was published last. */
    ShardView view(int shard) {
        return views.get(shard);
    }

    /** Whether the node joins and still lacks data. */
    boolean isJoining() {
        return node.isJoining() && views.stream().anyMatch(ShardView::pending);
    }

    /** Plans an action of this process. A dead process does nothing; a paused process does it later. */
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

    /** Until when a pause may delay an action. A short pause that follows a long one wakes no delayed action. */
    long delayedUntil() {
        return delayedUntil;
    }

    void pause(long micros) {
        world.story.tell(node.index, () -> "does nothing for " + micros / 1_000 + " ms");
        pausedUntil = world.time.now() + micros;
        delayedUntil = Math.max(delayedUntil, pausedUntil);
    }

    // ---- called by the network ----

    long nextLinkId() {
        return gossip.nextLinkId();
    }

    void connected(SimNetwork.End end, String remote, boolean dialled) {
        run(() -> {
            ends.put(end.link, end);
            gossip.connected(node.clock.now(), end.link, remote, dialled);
        });
    }

    void received(long link, byte[] bytes) {
        run(() -> {
            world.counters.increment(Counter.FRAMES);
            world.story.digest(Arrays.hashCode(bytes));
            Frame frame = parse(bytes);
            world.counters.add(Counter.RECORDS_RECEIVED, frame.getRecords().getRecordsCount());
            gossip.received(node.clock.now(), link, frame);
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
        SimNetwork.End end = ends.get(link);
        if (end != null && end.isOpen()) {
            world.judge.written(end, frame);
            end.write(frame.toByteArray());
        }
    }

    @Override
    public void close(long link) {
        SimNetwork.End end = ends.remove(link);
        if (end != null && end.isOpen()) {
            end.close();
        }
    }

    @Override
    public void deliver(int shard, Input input) {
        world.mutation.delivered(this, shard, input);
        steps.writerOf(shard).put(shard, input);
    }

    @Override
    public void membersChanged(MemberTable table) {
        members = table;
        if (storeWorks) {
            saveMembers();
        }
    }

    /** Saves the member table, and then tells the shards. While the store fails, both wait. */
    private void saveMembers() {
        node.store().saveMembers(members);
        if (members.isRetired(node.id)) {
            doubt("it is retired");
        }
        for (int shard = 0; shard < views.size(); shard++) {
            deliver(shard, new Input.Members(members));
        }
    }

    @Override
    public void note(LinkEvent event) {
        world.story.tell(node.index, () -> "link " + event.kind() + " " + event.peer() + " " + event.detail());
        world.judge.noted(node, event);
    }

    @Override
    public void copied(String why) {
        doubt(why);
    }

    // ---- taps ----

    boolean takesTaps() {
        return !draining && !isJoining() && !members.isRetired(node.id);
    }

    void deliver(Input.Tap tap) {
        run(() -> deliver(world.shardOf(tap.key()), tap));
    }

    /** Asks the shards of a subject to delete its columns, as a node does for a forgotten post. */
    void purgeColumns(Subject subject) {
        for (int shard : world.plan.placement().shardsOf(subject)) {
            run(() -> deliver(shard, new Input.PurgeColumns(subject)));
        }
    }

    void answer(Outcome durable) {
        for (Outcome.Reply reply : durable.replies()) {
            if (reply.tap() instanceof TapRecovery.Recovered recovered) {
                recovery.answered(recovered, reply.result());
            }
        }
        front.durable(durable);
    }

    void fail(Input.Tap tap, Attempt.State how) {
        if (tap instanceof Attempt attempt) {
            attempt.end(how);
        } else {
            recovery.failed();
        }
    }

    // ---- other effects of durable steps ----

    void publish(ShardView view) {
        views.set(view.shard(), view);
        if (world.disasters != null && !isJoining()) {
            node.joined();
        }
        recovery.goOn();
    }

    /** A step found a fault of a peer, or of this replica. */
    void blamed(Outcome.Fault fault) {
        if (fault.kind() == Outcome.Fault.Kind.FORKED && !members.isRetired(fault.origin())) {
            world.counters.increment(Counter.FORKS);
            retire(fault.origin());
        }
        if (fault.kind().isDoubt()) {
            doubt(fault.toString());
        }
    }

    /** This replica must not go on, because its disk is in doubt. */
    private void doubt(String why) {
        if (world.disasters != null) {
            world.disasters.doubted(this, why);
        }
    }

    /** Retires a replica, as an operator does. */
    void retire(ReplicaId replica) {
        run(() -> gossip.retire(node.clock.now(), replica));
    }

    /** Sends a message a little later, as another thread would. Messages keep their order. */
    void send(int shard, Outcome.Send send) {
        sendsAt = Math.max(sendsAt, world.time.now() + random.below(200));
        after(sendsAt - world.time.now(), () -> gossip.send(node.clock.now(), send.to(), shard, send.message()));
    }

    // ---- failures and the end ----

    /** The store has failed. No effect happens until it works again; then all replicas are made again. */
    void storeFailed(boolean inSync, StoreException why) {
        world.counters.increment(Counter.STORE_FAULTS);
        world.story.tell(node.index, () -> "store fails: " + why.getMessage());
        storeWorks = false;
        steps.abandon();
        after(random.between(1, RECOVERY_MAX_MICROS), () -> recover(inSync));
    }

    private void recover(boolean inSync) {
        if (inSync) {
            node.reopenStore();
        }
        node.store().sync();
        world.judge.synced(node);
        world.judge.remade(node);
        world.story.tell(node.index, () -> "store works again");
        storeWorks = true;
        saveMembers();
        steps.load(members, this::publish);
        steps.resume();
    }

    /** Handles all inputs, syncs, releases the effects and leaves the peers; false if the process crashed meanwhile. */
    boolean drainAndStop() {
        pausedUntil = 0;
        draining = true;
        while (alive && storeWorks && !steps.isIdle()) {
            steps.finishNow();
        }
        if (alive) {
            gossip.stop(node.clock.now());
        }
        return alive;
    }

    /** Ends the process at once. The outcome of unanswered taps is unknown. */
    void die() {
        alive = false;
        front.die();
    }
}
