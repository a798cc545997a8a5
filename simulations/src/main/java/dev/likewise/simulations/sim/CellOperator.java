package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.TapRequest;
import dev.likewise.replication.cells.CellIdentity;
import dev.likewise.replication.cells.Split;
import dev.likewise.replication.link.LinkDriver.Successor;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.SimNode.DiskImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The machines and gateways of an installation with cells, and everything that its operator can do to them. Scenarios
 * and {@link ClumsyOperator} decide what happens when.
 */
final class CellOperator {
    final CellInvariants invariants;
    final List<SimGateway> gateways;

    /** The cell from which each new cell is to split. */
    final SortedMap<String, String> hosts = new TreeMap<>();

    private final World world;
    private final SeededRandom random;

    /** The machines that the operator has meant for each cell. */
    private final SortedMap<String, List<SimNode>> intended = new TreeMap<>();

    private final List<DiskImage> backups = new ArrayList<>();

    /** The clusters that the operator has founded or recovered on purpose, outside a rehearsal. */
    private final Set<ClusterId> founded = new HashSet<>();

    /** The restored copies on which the operator has rehearsed a recovery. */
    private final Set<ClusterId> rehearsed = new HashSet<>();

    private final List<SimGateway> rehearsalGateways = new ArrayList<>();

    /** The first map of this installation, which tells it from one that a gateway may create on empty nodes. */
    private CellMap firstMap = CellMap.EMPTY;

    CellOperator(World world, SeededRandom random) {
        this.world = world;
        this.random = random;
        invariants = new CellInvariants(world);
        gateways = List.of(new SimGateway(world, random.split()), new SimGateway(world, random.split()));
    }

    // ---- what the operator knows ----

    SortedSet<String> cells() {
        return new TreeSet<>(intended.keySet());
    }

    List<SimNode> machinesOf(String cell) {
        return intended.getOrDefault(cell, List.of());
    }

    /** Returns a machine of a region that no cell uses, if there is one. */
    Optional<SimNode> spare(int region) {
        return world.regionOf(world.node(region)).stream().filter(this::isSpare).findFirst();
    }

    private boolean isSpare(SimNode node) {
        return node.isAbsent() && !isInProduction(node);
    }

    boolean isInProduction(SimNode node) {
        return intended.values().stream().anyMatch(nodes -> nodes.contains(node));
    }

    List<SimNode> running() {
        return world.nodes.stream().filter(node -> node.process() != null).toList();
    }

    static CellState stateOf(SimNode node) {
        return node.store().members().cell();
    }

    boolean isOfInstallation(CellMap map) {
        return map.isComplete() && map.installation().equals(firstMap.installation());
    }

    /** Whether a map is of this installation, or of one that the operator has recovered it from. */
    boolean isOfThisOrFormerInstallation(CellMap map) {
        return isOfInstallation(map) || (map.isComplete() && firstMap.descendsFrom(map));
    }

    boolean hasFounded(ClusterId cluster) {
        return founded.contains(cluster);
    }

    boolean hasRehearsed(ClusterId cluster) {
        return rehearsed.contains(cluster);
    }

    /** Returns the merge of this installation's maps on all disks and gateways. */
    CellMap latestMap() {
        return Stream.concat(
                        gateways.stream().map(SimGateway::map),
                        world.nodes.stream()
                                .filter(node -> !node.isAbsent())
                                .map(node -> stateOf(node).map()))
                .filter(this::isOfInstallation)
                .reduce(firstMap, CellMap::merge);
    }

    private static List<String> urls(List<SimNode> nodes) {
        return nodes.stream().map(SimGateway::urlOf).toList();
    }

    private static List<String> addresses(List<SimNode> nodes) {
        return nodes.stream().map(node -> SimNode.addressOf(node.index)).toList();
    }

    // ---- installing and splitting ----

    /** Founds cells with one node in each region, and starts the gateways. */
    void install(List<String> names) {
        for (String cell : names) {
            allocate(cell);
            found(cell);
            configureGateways(cell);
        }
        gateways.forEach(SimGateway::tick);
    }

    /** Notes the first map, once a gateway has it. */
    void installed() {
        firstMap = gateways.stream().map(SimGateway::map).reduce(CellMap.EMPTY, CellMap::merge);
    }

    private List<SimNode> allocate(String cell) {
        List<SimNode> machines = IntStream.range(0, world.plan.regions().count())
                .mapToObj(region -> spare(region).orElseThrow())
                .toList();
        intended.put(cell, machines);
        return machines;
    }

    void configureGateways(String cell) {
        gateways.forEach(gateway -> gateway.configured.put(cell, urls(machinesOf(cell))));
    }

    /** Starts the nodes of a new cell as guests of the cell that is to split. */
    void join(String cell, String host) {
        hosts.put(cell, host);
        allocate(cell).forEach(node -> startEmpty(node, cell, machinesOf(host), StartMode.JOINING));
    }

    /** Runs the first half of {@code likewise cells split}, and returns whether the node has accepted it. */
    boolean announce(SimNode at, String into) {
        return at.process()
                .cell
                .request("announce " + into, (split, now) -> split.announce(now, into, urls(machinesOf(into))));
    }

    boolean begin(SimNode at, String into) {
        return at.process()
                .cell
                .request("split into " + into, (split, now) -> split.begin(now, into, urls(machinesOf(into))));
    }

    boolean abort(SimNode at) {
        return at.process().cell.request("abort", Split::abort);
    }

    /** Runs {@code likewise cells recover}, and returns whether the node has accepted it. */
    boolean recover(SimNode at) {
        CellIdentity before = new CellIdentity(at.id, at.process().members());
        if (!at.process().cell.recover()) {
            return false;
        }
        world.counters.increment(Counter.CELLS_RECOVERED);
        invariants.replacedCell();
        founded.add(at.cluster());
        CellMap recovered = at.process().members().cell().map();
        if (recovered.descendsFrom(firstMap)) {
            firstMap = recovered;
        }
        invariants.savedByRecovery(at, before);
        return true;
    }

    /**
     * Restores backups on spare machines behind a firewall, and recovers their cells for as long as it is closed.
     *
     * @param listsProduction whether the gateway of the rehearsal also has the URLs of the production gateways
     * @return that gateway; clearing its {@link SimGateway#unreachable} opens the firewall
     */
    SimGateway rehearse(List<DiskImage> images, boolean listsProduction) {
        SimGateway gateway = new SimGateway(world, random.split());
        rehearsalGateways.add(gateway);
        world.nodes.forEach(node -> gateway.unreachable.add(node.index));
        if (listsProduction) {
            gateway.configured.putAll(gateways.get(0).configured);
        }
        for (DiskImage image : images) {
            String cell = image.store().members().cell().name();
            world.nodes.stream().filter(this::isSpare).findFirst().ifPresent(node -> {
                restore(node, image, cell, true);
                rehearsed.add(node.cluster());
                gateway.unreachable.remove(node.index);
                gateway.configured.merge(
                        cell,
                        urls(List.of(node)),
                        (old, own) -> Stream.concat(old.stream(), own.stream()).toList());
                rehearseRecovery(node, node.id, gateway);
            });
        }
        // No machine may be spare, and a gateway does not start without a cell-url.
        if (!gateway.configured.isEmpty()) {
            gateway.tick();
        }
        return gateway;
    }

    private void rehearseRecovery(SimNode node, ReplicaId copy, SimGateway gateway) {
        world.time.afterMillis(random.between(100, 400), () -> {
            if (!gateway.stopped && !gateway.unreachable.isEmpty() && node.process() != null && node.id.equals(copy)) {
                node.process().cell.recover();
                rehearseRecovery(node, copy, gateway);
            }
        });
    }

    void endRehearsals() {
        rehearsalGateways.forEach(gateway -> gateway.stopped = true);
    }

    /** Writes likes directly to a node, which need not have a map. */
    void importLikes(SimNode at, Set<RegisterKey> likes) {
        world.trace.log(at.index, () -> "OPERATOR: imports " + likes.size() + " likes");
        likes.forEach(like -> at.process()
                .deliver(PendingWrite.of(TapRequest.plain(like, true, TapRequest.Age.now()))
                        .onCompletion(Runnable::run, (result, durability) -> {}, reason -> {})));
    }

    // ---- nodes and disks ----

    /** Starts a machine with an empty disk, after destroying any data that it has. */
    void startEmpty(SimNode node, String cell, List<SimNode> peers, StartMode mode) {
        lose(node);
        node.provision(world.mutation.startModeOfEmptyCellNode(mode));
        if (mode != StartMode.JOINING) {
            founded.add(ClusterId.foundedBy(node.id));
        }
        world.trace.log(node.index, () -> "OPERATOR: empty disk, " + EventTrace.words(mode) + ", as " + node.id);
        restart(node, cell, peers);
    }

    /** Starts all machines of a cell with empty disks, the first one with {@code --init}. */
    void found(String cell) {
        List<SimNode> machines = machinesOf(cell);
        machines.forEach(this::lose);
        for (SimNode node : machines) {
            node.provision(node == machines.get(0) ? StartMode.INITIALIZED : StartMode.JOINING);
            node.addPeers();
            restart(node, cell, machines);
        }
        founded.add(ClusterId.foundedBy(machines.get(0).id));
    }

    /** Restarts a node with other settings. It stays down if it rejects them. */
    void restart(SimNode node, String cell, List<SimNode> peers) {
        if (node.process() != null) {
            node.stop();
        }
        node.cell = cell;
        node.peers = addresses(peers);
        world.trace.log(node.index, () -> "OPERATOR: --cell " + cell + " --peer " + node.peers);
        node.boot();
    }

    boolean hasPeers(SimNode node, List<SimNode> peers) {
        return node.peers.equals(addresses(peers));
    }

    void lose(SimNode node) {
        if (!node.isAbsent()) {
            world.counters.increment(Counter.LOST);
            world.trace.log(node.index, () -> "FAULT: the disk is lost");
            invariants.destroy(node, node::destroy);
        }
    }

    DiskImage backUp(SimNode node) {
        backups.add(node.backUp());
        return backups.get(backups.size() - 1);
    }

    /** Returns the backups that a machine can restore or roll back to, oldest first. */
    List<DiskImage> backups(Predicate<DiskImage> condition) {
        return backups.stream().filter(condition).toList();
    }

    /**
     * Restores a backup on a machine. In production the machine would take the name of the backup's node, whereas here
     * it keeps its own.
     */
    void restore(SimNode node, DiskImage backup, String cell, boolean onlyMember) {
        lose(node);
        world.counters.increment(Counter.RESTORED);
        world.trace.log(
                node.index, () -> "OPERATOR: restores " + backup.id() + (onlyMember ? " as the only member" : ""));
        if (onlyMember) {
            node.restore(backup);
        } else {
            node.restoreToJoin(
                    backup,
                    machinesOf(cell).stream()
                            .filter(other ->
                                    !other.isAbsent() && !stateOf(other).isNone() && !other.isJoining())
                            .map(SimNode::cluster)
                            .findFirst()
                            .orElse(backup.cluster()));
        }
        // Every restore founds a cluster. Without a cell map, that is the same as one that --init has founded.
        if (stateOf(node).isNone()) {
            founded.add(node.cluster());
        }
        restart(node, cell, onlyMember ? List.of() : machinesOf(cell));
    }

    /** Puts an older copy of its disk under a node, as a snapshot of its machine would. */
    void rollBack(SimNode node, DiskImage copy) {
        lose(node);
        world.counters.increment(Counter.ROLLED_BACK);
        world.trace.log(node.index, () -> "FAULT: the disk is rolled back to a copy of " + copy.id());
        invariants.replacedCell();
        node.provisionWith(copy.store().copy(), copy.id());
        node.boot();
    }

    void retire(SimNode at, ReplicaId replica) {
        world.counters.increment(Counter.RETIRED);
        world.trace.log(at.index, () -> "OPERATOR: retires " + replica);
        invariants.disturbed();
        at.process().retire(replica);
    }

    /** Retires the replicas that no longer exist, at every node that lists them as active. */
    void retireLost() {
        for (SimNode node : running()) {
            node.process().members().active().stream()
                    .filter(member ->
                            world.nodes.stream().noneMatch(other -> !other.isAbsent() && other.id.equals(member)))
                    .forEach(member -> retire(node, member));
        }
    }

    /** Re-bootstraps a node, as it does by itself in production. */
    void replace(SimProcess process, Successor successor) {
        SimNode node = process.node;
        world.time.afterMillis(random.between(0, 20), () -> {
            if (node.process() == process) {
                world.counters.increment(Counter.REBOOTSTRAPS);
                world.trace.log(node.index, () -> "is replaced: " + successor.reason());
                invariants.quarantined(node, successor.reason());
                node.crash();
                node.rebootstrap(successor);
                world.time.afterMillis(random.between(1, 500), node::boot);
            }
        });
    }
}
