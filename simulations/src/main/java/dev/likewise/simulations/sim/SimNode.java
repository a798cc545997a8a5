package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.memory.MemoryNodeStore.MemoryFaults;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.Replica.Beginning;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * One node: everything that outlives its process. Its disk keeps what was synced, unless {@link Disasters} destroys it.
 * A node that starts over is a new incarnation: it has another replica id and an empty store.
 */
final class SimNode {

    final int index;
    final Timeline.Clock clock;
    final DiskFaults faults;
    final Receipts receipts = new Receipts();
    ReplicaId id;
    List<String> peers;
    /** Whether the node began with an empty disk, and has not yet retired its former lives. */
    boolean seeksFormerLives;

    private boolean joins;

    /** Whether the node is started like the first nodes of a cluster, so that all peers may be empty, too. */
    private boolean founds;

    private final World world;
    private final Seeded random;
    private MemoryNodeStore store;
    private SimProcess process;
    private boolean dark;
    private boolean booted;
    private int moves;
    private boolean absent;
    private final Deque<Aside> asides = new ArrayDeque<>();
    private int incarnation = 1;

    /** The store of an earlier incarnation, set aside. */
    record Aside(ReplicaId id, MemoryNodeStore store) {}

    SimNode(World world, int index, List<String> peers, boolean joins, Seeded random) {
        this.world = world;
        this.index = index;
        this.peers = peers;
        this.joins = joins;
        this.random = random;
        this.id = world.plan.regions().idOf(index);
        long skewMax = world.plan.faults().skewMicros();
        this.clock = new Timeline.Clock(world.time, random.between(-skewMax, skewMax), random.below(1_000_000));
        this.faults = new DiskFaults(random.split());
        this.store = MemoryNodeStore.create(world.shards(), faults);
    }

    /** The configured address of a machine. */
    static String addressOf(int index) {
        return "m" + index + ":7000";
    }

    /** The address that the node announces. */
    String address() {
        return moves == 0 ? addressOf(index) : "m" + index + ":" + (7_000 + moves);
    }

    /** Whether an address leads to this node: the announced one does, and the configured one. */
    boolean isAt(String address) {
        return address.equals(address()) || address.equals(addressOf(index));
    }

    MemoryNodeStore store() {
        return store;
    }

    /** The running process; null if none runs. */
    SimProcess process() {
        return process;
    }

    /** Whether the machine is off, so that it does not even refuse connections. */
    boolean isDark() {
        return dark;
    }

    boolean hasBooted() {
        return booted;
    }

    /** Whether the node starts empty and takes everything from a peer. */
    boolean isJoining() {
        return joins;
    }

    /** What an empty shard means to this node. */
    Beginning beginning() {
        return !joins ? Beginning.SETTLED : founds ? Beginning.FOUNDING : Beginning.JOINING;
    }

    /** The node has everything that its cluster has. From now on an empty shard is a shard without data. */
    void joined() {
        world.counters.add(Counter.JOINS, joins ? store.shards() : 0);
        joins = false;
    }

    /** Starts a process, unless one runs or there is no machine. */
    void boot() {
        if (process == null && !absent) {
            if (world.disasters != null && store.members().isRetired(id)) {
                startOver();
            }
            dark = false;
            booted = true;
            moves += random.chance(world.plan.faults().movePercent()) ? 1 : 0;
            world.story.tell(index, () -> "boots");
            process = new SimProcess(world, this, random.split());
            process.start();
        }
    }

    /** Kills the process. Of the commits that were not synced, the oldest survive; chance decides how many. */
    void crash() {
        int unsynced = store.unsynced();
        int keep = random.pick(0, unsynced, random.between(0, unsynced));
        crash(keep, random.coin());
    }

    /**
     * Kills the process.
     *
     * @param keep how many commits survive that were not synced
     * @param machineToo whether the machine is off until the node boots
     */
    void crash(int keep, boolean machineToo) {
        int unsynced = store.unsynced();
        world.counters.increment(Counter.CRASHES);
        world.counters.add(Counter.COMMITS_LOST, unsynced - keep);
        world.story.tell(
                index,
                () -> "crashes, losing " + (unsynced - keep) + " of " + unsynced + " commits that were not synced");
        dark = machineToo;
        end(store.crash(keep));
    }

    /** Stops the process in order: it syncs and answers what it has taken, and tells its peers. */
    void stop() {
        world.counters.increment(Counter.STOPS);
        world.story.tell(index, () -> "stops");
        if (process.drainAndStop()) {
            end(store.reopen());
        }
    }

    private void end(MemoryNodeStore left) {
        SimProcess gone = process;
        process = null;
        store = left;
        world.judge.reloaded(this);
        gone.die();
        world.network.processGone(gone);
    }

    /** Opens the store again after a failed sync, with what the disk holds then. */
    void reopenStore() {
        int unsynced = store.unsynced();
        store = random.coin() ? store.reopen() : store.crash(random.between(0, unsynced));
        world.judge.reloaded(this);
    }

    // ---- lost, copied and restored disks ----

    /** Puts another disk in; only while no process runs. */
    void replaceStore(MemoryNodeStore other) {
        store = other;
    }

    /** Whether there is no machine. */
    boolean isAbsent() {
        return absent;
    }

    /** The machine is gone with its disk. */
    void vanish() {
        if (process != null) {
            crash(store.unsynced(), true);
        }
        absent = true;
        asides.clear();
    }

    /** A new machine with an empty disk, which joins. Chance decides with which command it is started. */
    void arrive() {
        absent = false;
        begin(MemoryNodeStore.create(store.shards(), faults), id, true);
        founds = random.coin();
        seeksFormerLives = true;
    }

    /** A new machine with this disk. */
    void arriveWith(MemoryNodeStore disk, ReplicaId whose) {
        absent = false;
        store = disk;
        id = whose;
        seeksFormerLives = false;
        joins = false;
    }

    /** The stores that were set aside and whose taps are not recovered yet, the oldest first. */
    Deque<Aside> asides() {
        return asides;
    }

    /** Begins another incarnation, because the disk is in doubt; only while no process runs. */
    void startOver() {
        MemberTable members = store.members().with(id, store.members().get(id).asRetired());
        if (members.active().isEmpty()) {
            begin(store.reopen(), id, false);
        } else {
            asides.addLast(new Aside(id, store));
            begin(MemoryNodeStore.create(store.shards(), faults), id, true);
        }
        store.saveMembers(members);
        world.story.tell(index, () -> "starts over as " + id);
    }

    private void begin(MemoryNodeStore with, ReplicaId old, boolean joining) {
        incarnation++;
        id = ReplicaId.of(old.region(), old.node(), index + "x" + incarnation);
        store = with;
        joins = joining;
        founds = false;
    }

    /**
     * The receipts on the node's disk. The store in memory has no table for them. So each receipt remembers the applied
     * vector of its commit, and is on a disk if that vector is.
     */
    static final class Receipts {
        private record Row(Receipt receipt, int shard, VersionVector applied) {}

        private final List<Row> rows = new ArrayList<>();

        void commit(Outcome outcome) {
            outcome.receipts()
                    .forEach(receipt -> rows.add(new Row(
                            receipt, outcome.view().shard(), outcome.view().applied())));
        }

        /** Drops the receipts of commits that a store has lost, or never had. */
        void reload(MemoryNodeStore store) {
            rows.removeIf(row -> !store.shard(row.shard()).state().applied().covers(row.applied()));
        }

        /** The receipt that wins among the durable ones for a key. */
        Optional<Receipt> find(ReceiptKey key, List<ShardView> durable) {
            return rows.stream()
                    .filter(row -> row.receipt().key().equals(key))
                    .filter(row -> durable.get(row.shard()).applied().covers(row.applied()))
                    .map(Row::receipt)
                    .reduce((held, next) -> next.replaces(held) ? next : held);
        }
    }

    /** Makes the next commit or the next sync of the node's store fail, once. */
    static final class DiskFaults implements MemoryFaults {
        private final Seeded random;
        private boolean failWrite;
        private boolean failSync;
        private boolean armed;

        private DiskFaults(Seeded random) {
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

        /** Only commits and syncs of the shards fail. The member table is saved without faults. */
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
