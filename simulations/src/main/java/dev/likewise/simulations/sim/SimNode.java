package dev.likewise.simulations.sim;

import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.ClusterMember;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.cells.CellIdentity;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.memory.MemoryNodeStore.MemoryFaults;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.ShardState;
import dev.likewise.replication.wire.Build;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * The state of one node that outlives its process. Its disk retains synced data unless {@link Disasters} destroys it. A
 * node that re-bootstraps is a new incarnation, with a new replica id and an empty store.
 */
final class SimNode {

    final int index;
    final Timeline.Clock clock;
    final DiskFaults faults;
    final DiskDamage damage;
    final IdempotencyRecords idempotencyRecords = new IdempotencyRecords();
    ReplicaId id;
    List<String> peers;
    /** The node's {@code cell} setting. */
    String cell = ClusterMember.MAIN_CELL;
    /** The cluster that an operator tells a restored node to join, as soon as the node has met it. */
    Optional<ClusterId> toJoin = Optional.empty();

    /** Whether this foreign node runs on a copy of a member's disk, or descends from one. */
    boolean isCopy;

    /** Whether this foreign node announces the address of its original, which leads to the original. */
    boolean hasAddressOfOriginal;

    /** Whether the next process is a clone of a running one, as after a snapshot that includes a machine's memory. */
    boolean resumesRun;

    /** Whether this foreign node can reach only other foreign nodes. */
    boolean isFirewalled;

    /** Whether the disk is too full for a second store. */
    boolean lacksRoom;

    /** Counts the {@link ForeignNodes} from 1; 0 for any other node. */
    long foreignNumber;

    /** The software that a scenario has installed. Without it, each restart is an upgrade or a rollback. */
    Optional<Build> installed = Optional.empty();

    private int starts;
    private StartMode startMode;

    private final World world;
    private final SeededRandom random;
    private MemoryNodeStore store;
    private SimProcess process;
    private boolean poweredOff;
    private boolean booted;

    /** How often the announced address has changed. */
    int moves;

    private boolean absent;
    private boolean peerless;
    private boolean peersAdded;

    private final Deque<DiskImage> quarantinedStores = new ArrayDeque<>();
    private int incarnation = 1;

    /** A backup, or the quarantined store of a previous incarnation. */
    record DiskImage(ReplicaId id, MemoryNodeStore store) {
        ClusterId cluster() {
            return store.members().cluster();
        }
    }

    SimNode(World world, int index, List<String> peers, StartMode startMode, SeededRandom random) {
        this.world = world;
        this.index = index;
        this.peers = peers;
        this.startMode = startMode;
        this.random = random;
        this.id = world.plan.regions().idOf(index);
        long skewMax = world.plan.faults().skewMicros();
        this.clock = new Timeline.Clock(world.time, random.between(-skewMax, skewMax), random.below(1_000_000));
        this.faults = new DiskFaults(random.split());
        this.damage = new DiskDamage(world, this);
        this.store = MemoryNodeStore.create(world.shards(), faults);
    }

    /** The configured address of a machine. */
    static String addressOf(int index) {
        return "m" + index + ":7000";
    }

    /** The address of a foreign node that runs beside a machine. */
    static String foreignAddressOf(int index) {
        return "stranger" + index + ":7000";
    }

    /** The address that the node announces. */
    String address() {
        if (isForeign() && !hasAddressOfOriginal) {
            return foreignAddressOf(index);
        }
        return moves == 0 ? addressOf(index) : "m" + index + ":" + (7_000 + moves);
    }

    /** Returns whether an address is the node's announced or configured address. */
    boolean isAt(String address) {
        return address.equals(address()) || address.equals(addressOf(index));
    }

    MemoryNodeStore store() {
        return store;
    }

    /** Returns a register as the store has it, whether or not it is durable. */
    LwwRegister register(RegisterKey key) {
        return store.shard(world.shardOf(key)).register(key).register();
    }

    /** The running process; null if none runs. */
    SimProcess process() {
        return process;
    }

    /** Returns whether the machine is off, so that it does not even refuse connections. */
    boolean isPoweredOff() {
        return poweredOff;
    }

    boolean hasBooted() {
        return booted;
    }

    /** Returns whether the node starts empty and gets its data from a peer, if any peer has data. */
    boolean isJoining() {
        return startMode != StartMode.INITIALIZED;
    }

    /** Returns how this node interprets an empty shard. */
    StartMode beginning() {
        return startMode;
    }

    /** Marks the initial sync as complete, so that an empty shard is now simply a shard without data. */
    void joined() {
        world.counters.add(Counter.JOINS, isJoining() ? store.shards() : 0);
        startMode = StartMode.INITIALIZED;
    }

    /** Starts a process, unless one is running or the machine is absent. */
    void boot() {
        if (process == null && !absent) {

            if (!fitsCellSetting()) {
                return;
            }
            poweredOff = false;
            booted = true;
            moves += random.chance(world.plan.faults().movePercent()) ? 1 : 0;
            world.trace.log(index, () -> "boots");
            process = new SimProcess(world, this, random.split());
            process.start();
        }
    }

    /** Returns the software of a new process. Versions above the current one have no features of their own. */
    Build nextBuild() {
        int oldest = Build.current("").minProtocol();
        int newer = (index + starts++) % 3;
        return installed.orElse(new Build("1." + newer, oldest, oldest + newer));
    }

    private boolean fitsCellSetting() {
        try {
            new CellIdentity(id, store.members()).checkSetting(cell);
            return true;
        } catch (IllegalStateException e) {
            world.trace.log(index, () -> "does not start: " + e.getMessage());
            return false;
        }
    }

    /** Kills the process. A random prefix of the unsynced commits survives. */
    void crash() {
        int unsynced = store.unsynced();
        int keep = random.pick(0, unsynced, random.between(0, unsynced));
        crash(keep, random.coin());
    }

    /**
     * Kills the process.
     *
     * @param keep the number of unsynced commits that survive
     * @param machineToo whether the machine stays off until the node boots
     */
    void crash(int keep, boolean machineToo) {
        int unsynced = store.unsynced();
        world.counters.increment(Counter.CRASHES);
        world.trace.log(
                index,
                () -> "crashes, losing " + (unsynced - keep) + " of " + unsynced + " commits that were not synced");
        poweredOff = machineToo;
        end(store.crash(keep));
    }

    /** Shuts the process down gracefully: it syncs and responds to the accepted taps, and notifies its peers. */
    void stop() {
        world.trace.log(index, () -> "stops");
        if (process.drainAndStop()) {
            end(store.reopen());
        }
    }

    private void end(MemoryNodeStore left) {
        SimProcess gone = process;
        process = null;
        store = left;
        world.checker.reloaded(this);
        gone.die();
        world.network.processGone(gone);
    }

    /** Reopens the store after a failed sync, with whatever has reached the disk. */
    void reopenStore() {
        int unsynced = store.unsynced();
        store = random.coin() ? store.reopen() : store.crash(random.between(0, unsynced));
        world.checker.reloaded(this);
    }

    // ---- lost, copied and restored disks ----

    /** Replaces the disk. No process may be running. */
    void replaceStore(MemoryNodeStore other) {
        world.duplicated.add(id);
        store = other;
        damage.clear();
    }

    /** Whether there is no machine. */
    boolean isAbsent() {
        return absent;
    }

    /** Destroys the machine and its disk. */
    void destroy() {
        if (process != null) {
            crash(store.unsynced(), true);
        }
        absent = true;
        damage.clear();
        quarantinedStores.clear();
    }

    /**
     * Provisions a machine with an empty disk.
     *
     * @param mode {@code INITIALIZED} for a node that is started with {@code --init} and without peers
     */
    void provision(StartMode mode) {
        absent = false;
        begin(MemoryNodeStore.create(store.shards(), faults), id, mode);
        toJoin = Optional.empty();
        peerless = mode == StartMode.INITIALIZED;
        peersAdded = false;

        if (peerless) {
            store.saveMembers(MemberTable.EMPTY.foundedBy(id));
        }
    }

    /** Whether the node has restarted empty without peers, and has not rejoined its cluster. */
    boolean isAlone() {
        return peerless && !isJoining() && store.members().asMap().size() <= 1;
    }

    /** Returns the addresses in the node's {@code peer} setting. */
    List<String> configuredPeers() {
        return peerless && !peersAdded ? List.of() : peers;
    }

    /** Gives a node that was provisioned without peers the usual ones, from its next start on. */
    void addPeers() {
        peersAdded = true;
    }

    /** Returns whether this node's settings or active members contain an address of another node. */
    boolean knowsAddressOf(SimNode other) {
        MemberTable members = store.members();
        return configuredPeers().stream().anyMatch(other::isAt)
                || members.active().stream()
                        .flatMap(member -> members.get(member).gossip().stream())
                        .anyMatch(other::isAt);
    }

    /** Provisions a machine with the given disk. */
    void provisionWith(MemoryNodeStore disk, ReplicaId owner) {
        absent = false;
        if (!isForeign()) {
            world.duplicated.add(owner);
        }
        store = disk;
        damage.clear();
        id = owner;
        toJoin = Optional.empty();
        startMode = StartMode.INITIALIZED;
        peerless = false;
    }

    /** Returns a copy of the disk. */
    DiskImage backUp() {
        return new DiskImage(id, store.copy());
    }

    /** Runs {@code likewise restore}, for a cluster that is to continue. No process may be running. */
    void restore(DiskImage backup) {
        restoreToJoin(backup, ClusterId.NONE);
        world.intended.add(cluster());
    }

    /** Stops the node, restores what is readable of its own disk, and starts it again. */
    void restoreInPlace() {
        boolean isIntended = !isInAccidentalCluster();
        crash(0, false);
        damage.clear();
        ReplicaId old = id;
        foundClusterOnStore();
        world.identity.lastCopies.add(id);
        world.disasters.invariants.rebuilds(this, old);
        if (isIntended) {
            world.intended.add(cluster());
        }
        boot();
    }

    /** Runs {@code likewise restore}, and later {@code likewise cluster join}. No process may be running. */
    void restoreToJoin(DiskImage backup, ClusterId cluster) {
        provisionWith(backup.store().copy(), backup.id());
        foundClusterOnStore();
        toJoin = Optional.of(cluster).filter(target -> !target.isNone());
    }

    private void foundClusterOnStore() {
        begin(store, id, StartMode.INITIALIZED);
        store.saveMembers(world.mutation.restoredMembers(store.members(), id));
    }

    boolean isForeign() {
        return foreignNumber > 0;
    }

    /** Whether the node is in a cluster that was founded after the first one, without any of its data. */
    boolean isInAccidentalCluster() {
        return !cluster().isNone() && !world.intended.contains(cluster());
    }

    ClusterId cluster() {
        return store.members().cluster();
    }

    /** Returns the quarantined stores whose taps have not been recovered yet, oldest first. */
    Deque<DiskImage> quarantinedStores() {
        return quarantinedStores;
    }

    /** Begins a new incarnation. No process may be running. */
    void rebootstrap(Successor successor) {
        if (successor.mode() == Successor.Mode.KEEP) {
            boolean duplicated = world.duplicated.contains(id);
            begin(store.reopen(), id, startMode);
            if (duplicated) {
                // An old disk stays old under a new id.
                world.duplicated.add(id);
            }
        } else {
            List<ShardState> states = shardStates();
            quarantinedStores.addLast(new DiskImage(id, store));
            begin(MemoryNodeStore.create(store.shards(), faults), id, StartMode.JOINING);
            damage.clear();
            toJoin = Optional.empty();
            if (successor.mode() == Successor.Mode.REBUILD) {
                Successor.inheritPurges(store, states);
            }
        }
        store.saveMembers(successor.members());
        world.trace.log(index, () -> "re-bootstraps as " + id);
    }

    List<ShardState> shardStates() {
        return IntStream.range(0, store.shards())
                .mapToObj(shard -> store.shard(shard).state())
                .toList();
    }

    private void begin(MemoryNodeStore with, ReplicaId old, StartMode mode) {
        incarnation++;
        ReplicaId named = world.cells == null ? old : world.plan.regions().idOf(index);
        id = ReplicaId.of(
                named.region(), named.node(), index + "x" + incarnation + (isForeign() ? "s" + foreignNumber : ""));
        store = with;
        startMode = mode;
    }

    /**
     * The idempotency records on the node's disk. The in-memory store has no table for them, so each one is kept with
     * the applied vector of its commit, and counts as stored if the store covers that vector.
     */
    static final class IdempotencyRecords {
        private record Row(IdempotencyRecord idempotencyRecord, int shard, VersionVector applied) {}

        private final List<Row> rows = new ArrayList<>();

        void commit(StepOutcome outcome) {
            outcome.idempotencyRecords()
                    .forEach(idempotencyRecord -> rows.add(new Row(
                            idempotencyRecord,
                            outcome.view().shard(),
                            outcome.view().applied())));
        }

        /** Drops the idempotency records of commits that a store has lost, or never had. */
        void reload(MemoryNodeStore store) {
            rows.removeIf(row -> !store.shard(row.shard()).state().applied().covers(row.applied()));
        }

        /** Returns the winning durable idempotency record for a key. */
        Optional<IdempotencyRecord> find(IdempotencyKey key, List<ShardView> durable) {
            return rows.stream()
                    .filter(row -> row.idempotencyRecord().key().equals(key))
                    .filter(row -> durable.get(row.shard()).applied().covers(row.applied()))
                    .map(Row::idempotencyRecord)
                    .reduce((held, next) -> next.replaces(held) ? next : held);
        }
    }

    /** Makes the next commit or the next sync of the node's store fail, once. */
    static final class DiskFaults implements MemoryFaults {
        private final SeededRandom random;
        private boolean failWrite;
        private boolean failSync;
        private boolean armed;

        private DiskFaults(SeededRandom random) {
            this.random = random;
        }

        void failNextWrite() {
            failWrite = true;
        }

        void failNextSync() {
            failSync = true;
        }

        void heal() {
            failWrite = false;
            failSync = false;
        }

        /** Restricts faults to the shards' commits and syncs, so that saving the member table never fails. */
        void arm(boolean on) {
            armed = on;
        }

        @Override
        public boolean writeFails() {
            boolean fails = armed && failWrite;
            failWrite &= !fails;
            return fails;
        }

        @Override
        public OptionalInt syncFails(int unsynced) {
            boolean fails = armed && failSync;
            failSync &= !fails;
            return fails ? OptionalInt.of(random.between(0, unsynced)) : OptionalInt.empty();
        }
    }
}
