package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellState;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.TapRequest;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.replica.ReplicaSettings;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.simulations.sim.Counters.Counter;
import dev.likewise.simulations.sim.SimNode.DiskImage;
import dev.likewise.simulations.sim.Simulation.Mode;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Scenarios in which an operator splits, mishandles and recovers cells. Each cell has a node in two regions. */
final class CellScenarios {
    private static final long WAIT_MILLIS = 30_000;
    private static final int SLOW_DROP_LIKES = 4_000;
    private static final ReplicaSettings USUAL = Plan.faultFree(1).replicas();
    private static final ReplicaSettings ONE_ROW_AT_A_TIME = new ReplicaSettings(
            USUAL.maxClockDriftMicros(),
            USUAL.windowBytes(),
            USUAL.pullBytes(),
            USUAL.relayGraceMillis(),
            USUAL.resendMillis(),
            USUAL.deltaBytes(),
            USUAL.retention(),
            USUAL.purge(),
            new ReplicaSettings.SnapshotSettings(1, 8, 300, 5_000, 4),
            USUAL.lane(),
            300);
    private static final Plan PLAN = Plan.faultFree(2 * CellSimulation.MACHINES_PER_REGION)
            .with(Plan.Regions.of(2))
            .with(new ShardPlacement(2, 2))
            .with(ONE_ROW_AT_A_TIME);

    static final List<Scenario> ALL = List.of(
            scenario(
                    "peer-corrected-after-joining-another-cell",
                    "A node of cell c joins cell b, and is then restarted on that data with the right peer.",
                    CellScenarios::peerCorrected),
            scenario(
                    "receiver-restarts-empty-in-another-cell",
                    "The nodes that are receiving users lose their disks, and restart with peers in a third cell.",
                    CellScenarios::receiverRestartsElsewhere),
            scenario(
                    "first-like-before-the-map",
                    "A like reaches the second cell of a new installation before the cell map does.",
                    CellScenarios::firstLike),
            scenario(
                    "cell-restarts-empty",
                    "A cell loses all disks and bootstraps again. Gateways refuse it until it is restored.",
                    CellScenarios::restartsEmpty),
            scenario(
                    "last-data-of-a-cell-is-quarantined",
                    "One node of a cell restarts empty while the other one is re-bootstrapping, so neither has data.",
                    CellScenarios::allJoining),
            scenario(
                    "peerless-node-meets-a-joining-member",
                    "A node restarts empty without peers, and the first member to dial it has no data either.",
                    CellScenarios::peerlessMeetsJoiner),
            scenario(
                    "cell-restored-from-before-its-split",
                    "The new cell of a split is lost, and is recovered from an earlier backup of the old cell.",
                    CellScenarios::restoredFromBeforeSplit),
            scenario(
                    "cell-restored-from-during-its-split",
                    "The old cell is restored from a backup taken during its split, which the copy may not abort.",
                    CellScenarios::restoredFromDuringSplit),
            scenario(
                    "cell-rolled-back-to-during-its-split",
                    "The old cell's last disk is rolled back to during its split, and the operator aborts that split.",
                    CellScenarios::rolledBackToDuringSplit),
            scenario(
                    "backup-joins-another-cell",
                    "A backup of one cell is restored into another, which must not take over its users.",
                    CellScenarios::backupJoinsAnotherCell),
            scenario(
                    "restore-test-beside-the-live-cell",
                    "A backup is restored on a spare, which a gateway lists and the operator tries to recover.",
                    CellScenarios::restoreTest),
            scenario(
                    "gateway-restarts-beside-an-outdated-cell",
                    "Gateways restart while the new cell of a split is down, and the old one is from before the split.",
                    CellScenarios::restartBesideOutdatedCell),
            scenario(
                    "outdated-cell-accepts-likes",
                    "Gateways that know only a cell from before its split send it a like, which its recovery must save.",
                    CellScenarios::outdatedCellAcceptsLikes),
            new Scenario(
                    "two-cells-split-into-one-name",
                    "Two cells split into the same name, and learn of each other only afterward.",
                    PLAN,
                    Mode.CELLS,
                    0,
                    cluster -> new CellScenarios(cluster).splitIntoOneName()),
            scenario(
                    "backup-joins-a-cell-recovered-by-import",
                    "A lost cell is recovered from the archive, and a backup with a later like joins it meanwhile.",
                    CellScenarios::backupAfterImport),
            scenario(
                    "recovery-with-a-second-member",
                    "Both nodes of a lost cell bootstrap again, and the operator recovers one of them.",
                    CellScenarios::recoveryWithSecondMember),
            scenario(
                    "gateway-knows-a-node-in-the-wrong-cell",
                    "A node of cell c has joined cell b, and a gateway has its URL when cell c gets users.",
                    CellScenarios::strayAtGateway),
            scenario(
                    "new-nodes-copy-a-damaged-member",
                    "Both nodes of a new cell copy a member that has lost a register of one of their users.",
                    PLAN.with(USUAL),
                    CellScenarios::damagedDonor),
            scenario(
                    "new-node-with-peers-in-both-halves",
                    "A new cell's first node has peers in both halves of an earlier split, and its name stays usable.",
                    CellScenarios::peersInBothHalves),
            scenario(
                    "peer-in-a-separately-bootstrapped-cell",
                    "Two cells have the same cluster name, and a node of one gets a peer in the other.",
                    CellScenarios::peerInSeparateCell),
            scenario(
                    "write-in-flight-at-cutover",
                    "A gateway's write for the new cell's user reaches the old cell after the cutover.",
                    CellScenarios::writeInFlight),
            scenario(
                    "shard-stalled-during-a-split",
                    "One shard of the old cell cannot deliver its last writes, while the links stay up.",
                    CellScenarios::shardStalled),
            scenario(
                    "moved-likes-relayed-after-the-drop",
                    "A member receives the other half's last likes from its own half, after it has dropped that half.",
                    CellScenarios::relayedAfterDrop),
            scenario(
                    "member-drops-late",
                    "One member is down while the others drop, and then needs a long time for its own registers.",
                    CellScenarios::memberDropsLate),
            scenario(
                    "third-cell-joins-during-a-split",
                    "The nodes for the next split start too early, and wait without holding up the current one.",
                    CellScenarios::guestDuringSplit),
            scenario(
                    "live-node-retired-during-a-split",
                    "A partitioned node with the only copy of a like is retired to hurry a split.",
                    CellScenarios::liveNodeRetired),
            scenario(
                    "keyed-retry-while-its-region-is-down",
                    "A like is retried after an unlike, while only a region without its idempotency record is up.",
                    CellScenarios::keyedRetry),
            scenario(
                    "keyed-retry-at-an-uninformed-new-node",
                    "A like is retried during a split, and one new node has not heard of the one in the key region.",
                    CellScenarios::keyedRetryDuringSplit),
            scenario(
                    "keyed-tap-while-a-region-is-added",
                    "The first node of a gateway's region is joining and then crashes, while keyed likes arrive.",
                    CellScenarios::keyedTapWhileJoining),
            scenario(
                    "erasure-during-a-partitioned-split",
                    "A post is erased during a split, while the first member of each half is unreachable.",
                    CellScenarios::erasureDuringSplit),
            scenario(
                    "erasure-with-ranges-from-before-a-split",
                    "A cell splits while the command that erases a post waits at its prompt.",
                    CellScenarios::erasureWithOldRanges),
            scenario(
                    "erasure-sent-to-the-former-cell",
                    "A back end still sends all erasures to the cell from which some users have moved.",
                    CellScenarios::erasureAtFormerCell));

    private final Cluster cluster;
    private final CellSimulation simulation;
    private final CellOperator cells;
    private final SimGateway gateway;

    private CellScenarios(Cluster cluster) {
        this.cluster = cluster;
        simulation = (CellSimulation) cluster.simulation;
        cells = simulation.cells;
        gateway = cells.gateways.get(0);
    }

    private static Scenario scenario(String name, String description, Consumer<CellScenarios> play) {
        return scenario(name, description, PLAN, play);
    }

    private static Scenario scenario(String name, String description, Plan plan, Consumer<CellScenarios> play) {
        return new Scenario(name, description, plan, Mode.CELLS, 0, cluster -> {
            play.accept(new CellScenarios(cluster));
            cluster.converge();
        });
    }

    // ---- wrong peers ----

    private void peerCorrected() {
        simulation.install(List.of("a"));
        split("a", "b");
        // Cell b would refuse the node at once if it knew of cell c.
        hideFromGateways(cells.machinesOf("b"));
        split("a", "c");
        SimNode stray = cells.spare(0).orElseThrow();
        cells.startEmpty(stray, "c", cells.machinesOf("b"), StartMode.JOINING);
        cluster.await(
                "the node joins cell b", WAIT_MILLIS, () -> stray.process().cell.isReady());

        cells.restart(stray, "c", cells.machinesOf("c"));
        showToGateways();
        cluster.run(3_000);

        cluster.require("cell c refuses the node", !first("c").store().members().isActive(stray.id));
    }

    private void receiverRestartsElsewhere() {
        simulation.install(List.of("a"));
        split("a", "b");
        Set<RegisterKey> likes = CellInvariants.likesIn(first("a").store());
        beginStalledSplit("a", "c");

        cells.machinesOf("c").forEach(node -> cells.startEmpty(node, "c", cells.machinesOf("b"), StartMode.JOINING));
        cluster.healLinks();
        cluster.run(5_000);

        cluster.require("cell a does not cut over", state("a").receiver().isPresent());
        cluster.require(
                "cell a drops nothing",
                CellInvariants.likesIn(first("a").store()).equals(likes));
    }

    private void peersInBothHalves() {
        simulation.install(List.of("a"));
        split("a", "b");
        SimNode stray = cells.spare(0).orElseThrow();
        stall(first("a"), stray);
        stall(cells.machinesOf("a").get(1), stray);
        cells.startEmpty(stray, "c", List.of(first("a")), StartMode.JOINING);
        DiskImage empty = stray.backUp();
        cluster.await(
                "cell a admits the node",
                WAIT_MILLIS,
                () -> first("a").store().members().isActive(stray.id));

        // The node forgets cell a, as if the Hello of cell b had arrived first.
        stray.crash();
        stray.replaceStore(empty.store());
        cluster.partition(first("a").index, stray.index);
        cluster.partition(cells.machinesOf("a").get(1).index, stray.index);
        cells.restart(stray, "c", List.of(first("a"), first("b")));
        cluster.await(
                "the node joins cell b", WAIT_MILLIS, () -> stray.process().cell.isReady());
        cluster.healLinks();

        cluster.await(
                "cell a retires the node",
                WAIT_MILLIS,
                () -> first("a").store().members().isRetired(stray.id));
        cells.lose(stray);
        cells.retireLost();
        split("a", "c");
    }

    private void strayAtGateway() {
        simulation.install(List.of("a"));
        split("a", "b");
        SimNode stray = cells.spare(0).orElseThrow();
        cells.startEmpty(stray, "c", cells.machinesOf("b"), StartMode.JOINING);
        cluster.await(
                "the node joins cell b", WAIT_MILLIS, () -> stray.process().cell.isReady());
        split("a", "c");
        gateway.configured.put("c", List.of(SimGateway.urlOf(stray)));
        cluster.run(500);

        List<RegisterKey> likes = likesOf(state("c").held()).limit(20).toList();
        likes.forEach(like -> gateway.tap(like, true));

        cluster.await(
                "all taps reach the real cell",
                WAIT_MILLIS,
                () -> likes.stream().allMatch(cells.invariants::isPromised));
    }

    private void peerInSeparateCell() {
        simulation.install(List.of("a", "b"));

        cells.restart(first("b"), "b", cells.machinesOf("a"));
        cluster.run(3_000);

        cluster.require(
                "the cells stay apart", !first("a").store().members().asMap().containsKey(first("b").id));
    }

    // ---- new and lost cells ----

    private void firstLike() {
        cells.gateways.forEach(each -> each.propagationMillis = 500);
        cells.install(List.of("a", "b"));
        cluster.await("a gateway has the map", WAIT_MILLIS, () -> gateway.map().isComplete());
        cells.installed();
        cluster.require("cell b has no map yet", state("b").isNone());

        gateway.tap(likeOf(gateway.map().rangeOf("b")), true);

        cluster.await("the gateway serves all cells", WAIT_MILLIS, gateway::isHealthy);
    }

    private void restartsEmpty() {
        simulation.install(List.of("a", "b"));

        cells.machinesOf("b").forEach(node -> cells.startEmpty(node, "b", cells.machinesOf("b"), StartMode.BOOTSTRAP));
        cluster.await(
                "the empty cell is ready",
                WAIT_MILLIS,
                () -> first("b").process().cell.isReady());
        cluster.run(2_000);

        cluster.require(
                "the gateway refuses the empty cell",
                !gateway.isHealthy() && gateway.count(CellInvariants.QUIET).isEmpty());
        restore(
                "b",
                cells.backups(backup -> backup.store().members().cell().name().equals("b"))
                        .get(0));
        recover("b");
        awaitQuietCount();
    }

    private void allJoining() {
        simulation.install(List.of("a"));
        List<SimNode> nodes = cells.machinesOf("a");
        ReplicaId lost = first("a").id;
        stall(nodes.get(1), first("a"));
        cells.startEmpty(first("a"), "a", nodes, StartMode.BOOTSTRAP);
        cells.retire(nodes.get(1), lost);
        cluster.run(1_000);

        cells.restore(nodes.get(1), cells.backUp(nodes.get(1)), "a", false);
        cluster.healLinks();
        cluster.run(5_000);

        cluster.require(
                "the cell does not start empty",
                nodes.stream().noneMatch(node -> node.process().cell.isReady()));
    }

    private void peerlessMeetsJoiner() {
        simulation.install(List.of("a"));
        SimNode peerless = cells.machinesOf("a").get(1);
        SimNode guest = cells.spare(0).orElseThrow();
        cluster.partition(first("a").index, peerless.index);
        stall(first("a"), guest);
        cells.startEmpty(peerless, "a", List.of(), StartMode.INITIALIZED);

        cells.startEmpty(guest, "a", List.of(first("a")), StartMode.JOINING);
        cluster.run(3_000);

        cluster.require(
                "the empty node does not become the cell",
                CellOperator.stateOf(peerless).isNone());
    }

    private void restoredFromBeforeSplit() {
        simulation.install(List.of("a"));
        DiskImage backup = cells.backUp(first("a"));
        split("a", "b");

        restore("b", backup);
        cluster.await(
                "the node learns of the split", WAIT_MILLIS, () -> state("b").hasMissedCutover());
        cluster.await("the gateway reports the outage", WAIT_MILLIS, () -> !gateway.isHealthy());
        cluster.require("the node accepts the recovery", cells.recover(first("b")));
        awaitQuietCount();
    }

    private void backupJoinsAnotherCell() {
        simulation.install(List.of("a", "b"));
        cells.restore(first("a"), cells.backUp(first("b")), "a", false);
    }

    private void restoreTest() {
        simulation.install(List.of("a"));
        SimNode spare = cells.spare(0).orElseThrow();
        cells.restore(spare, cells.backUp(first("a")), "a", true);
        CellMap before = gateway.map();
        SimGateway tester = cells.gateways.get(1);
        cells.gateways.forEach(each -> each.configured.put("a", List.of(SimGateway.urlOf(spare))));
        tester.restart();
        cluster.run(3_000);
        cells.recover(spare);
        cluster.run(1_000);
        likesOf(UserRange.ALL).limit(20).forEach(like -> gateway.tap(like, true));
        cluster.run(2_000);
        cells.invariants.checkConverged(before.cellOf(0), cells.machinesOf("a"));
        cluster.require("the map is unchanged", gateway.map().equals(before));
        cluster.require(
                "the copy does not lead a gateway to the live cell",
                !tester.map().isComplete());
    }

    private void restartBesideOutdatedCell() {
        simulation.install(List.of("a"));
        DiskImage copy = cells.backUp(first("a"));
        split("a", "b");
        cells.configureGateways("b");
        hideFromGateways(cells.machinesOf("b"));
        gateway.restart();
        cluster.run(1_000);
        tapAndAwait(likeOf(state("a").held()));

        rollBack("a", copy);
        cells.gateways.forEach(SimGateway::restart);
        cluster.run(3_000);
        cluster.require(
                "the gateway does not use the outdated map", !gateway.map().isComplete());
        showToGateways();
        recover("a");
        awaitQuietCount();
    }

    private void outdatedCellAcceptsLikes() {
        simulation.install(List.of("a"));
        DiskImage copy = cells.backUp(first("a"));
        split("a", "b");
        rollBack("a", copy);
        cells.gateways.forEach(SimGateway::restart);
        cluster.await("the gateway uses the outdated map", WAIT_MILLIS, gateway::isHealthy);
        tapAndAwait(likeOf(state("b").held()));
        cells.configureGateways("b");
        recover("a");
        awaitQuietCount();
    }

    /** The operator's repairs go by the names of cells, so this scenario checks the convergence itself. */
    private void splitIntoOneName() {
        simulation.install(List.of("a", "b"));
        hideFromGateways(cluster.world.nodes);
        split("b", "c");
        List<SimNode> upper = cells.machinesOf("c");
        beginStalledSplit("a", "c");
        showToGateways();
        cluster.run(1_000);
        cluster.healLinks();
        awaitSplit("a", "c");
        awaitQuietCount();
        likesOf(UserRange.ALL).limit(20).forEach(this::tapAndAwait);
        cluster.run(2_000);
        List<List<SimNode>> nodes = List.of(cells.machinesOf("a"), cells.machinesOf("c"), cells.machinesOf("b"), upper);
        for (int i = 0; i < nodes.size(); i++) {
            cells.invariants.checkConverged(gateway.map().cells().get(i), nodes.get(i));
        }
    }

    private void restoredFromDuringSplit() {
        restore("a", backUpDuringSplit());
        cluster.run(3_000);
        cluster.require("the copy refuses the abort", !cells.abort(first("a")));
        showToGateways();
        recover("a");
        awaitQuietCount();
    }

    private DiskImage backUpDuringSplit() {
        simulation.install(List.of("a"));
        beginStalledSplit("a", "b");
        DiskImage backup = cells.backUp(first("a"));
        cluster.healLinks();
        awaitSplit("a", "b");

        hideFromGateways(cells.machinesOf("a"));
        return backup;
    }

    private void rolledBackToDuringSplit() {
        rollBack("a", backUpDuringSplit());
        cluster.await("the node accepts the abort", WAIT_MILLIS, () -> cells.abort(first("a")));
        cluster.await("the node has aborted", WAIT_MILLIS, () -> !state("a").isSplitting());
        showToGateways();
        cluster.await(
                "the node learns of the cutover", WAIT_MILLIS, () -> state("a").hasMissedCutover());

        cluster.require("cell b keeps its users", !gateway.map().rangeOf("b").isEmpty());
        cluster.require("the node accepts the recovery", cells.recover(first("a")));
        awaitQuietCount();
    }

    private void backupAfterImport() {
        simulation.install(List.of("a", "b"));
        Set<RegisterKey> archive = CellInvariants.likesIn(first("b").store());
        // The other cell's likes keep the recovered node dropping until the backup has joined.
        likesOf(state("a").held()).limit(SLOW_DROP_LIKES).forEach(archive::add);
        SimNode second = cells.machinesOf("b").get(1);
        RegisterKey later = likeOf(state("b").held());
        writeAt(second, later);
        DiskImage backup = cells.backUp(second);
        cells.lose(second);
        cells.startEmpty(first("b"), "b", List.of(), StartMode.BOOTSTRAP);
        cluster.run(2_000);
        cells.importLikes(first("b"), archive);
        cluster.await(
                "the import ends",
                WAIT_MILLIS,
                () -> first("b").process().cell.count(later.subject()) == SLOW_DROP_LIKES);
        cluster.require("the node accepts the recovery", cells.recover(first("b")));

        cells.restore(second, backup, "b", false);

        cluster.await("the backup contributes its like", WAIT_MILLIS, () -> {
            cluster.require(
                    "the other cell's users are never counted",
                    gateway.count(later.subject()).orElse(0) <= 1);
            return cells.invariants.has(first("b").store(), later)
                    && !state("b").isSplitting();
        });
        awaitQuietCount();
    }

    private void recoveryWithSecondMember() {
        simulation.install(List.of("a", "b"));
        List<SimNode> nodes = cells.machinesOf("b");
        nodes.forEach(node -> cells.startEmpty(node, "b", nodes, StartMode.BOOTSTRAP));
        cluster.run(3_000);

        recover("b");
        awaitSplitAt("the recovery ends on both nodes", nodes);
    }

    // ---- the last writes before a cutover ----

    private void damagedDonor() {
        simulation.install(List.of("a"));
        RegisterKey like = likeOf(UserRange.ALL.halfWith(UserRange.ALL.middle()));
        SimNode intact = cells.machinesOf("a").get(1);
        writeAt(intact, like);
        cluster.run(1_000);
        cells.invariants.disturbed();
        int number = cluster.world.shardOf(like);
        ShardReader shard = first("a").store().shard(number);
        Commit.RegisterWrite loss = new Commit.RegisterWrite(like, shard.register(like), StoredRegister.NONE);
        first("a").store().commit(List.of(new Commit(number, List.of(loss), Map.of(), List.of(), shard.state())));
        cluster.isolate(intact.index);
        join("a", "b");
        begin("a", "b");

        cluster.healLinks();
        awaitSplit("a", "b");

        cluster.require(
                "the new cell has the like",
                cells.machinesOf("b").stream().allMatch(node -> cells.invariants.has(node.store(), like)));
    }

    private void writeInFlight() {
        simulation.install(List.of("a"));
        RegisterKey like = likeOf(UserRange.ALL.halfWith(UserRange.ALL.middle()));
        split("a", "b");

        cells.invariants.write(first("a").process(), like, true);
        cluster.run(1_000);
    }

    private void shardStalled() {
        simulation.install(List.of("a"));
        RegisterKey like = likeOf(UserRange.ALL.halfWith(UserRange.ALL.middle()));
        join("a", "b");
        for (SimNode to : cluster.world.nodes) {
            cluster.world.network.partitions.stall(first("a").index, to.index, cluster.world.shardOf(like));
        }
        writeAt(first("a"), like);

        begin("a", "b");
        cluster.run(5_000);

        cluster.require("the split waits", state("a").receiver().isPresent());
    }

    private void liveNodeRetired() {
        simulation.install(List.of("a"));
        RegisterKey like = likeOf(UserRange.ALL.halfWith(UserRange.ALL.middle()));
        join("a", "b");
        SimNode retired = cells.machinesOf("a").get(1);
        cluster.isolate(retired.index);
        writeAt(retired, like);

        begin("a", "b");
        cluster.await(
                "a gateway tells the node of the split",
                WAIT_MILLIS,
                () -> CellOperator.stateOf(retired).isSplitting());
        cells.retire(first("a"), retired.id);
        cluster.await(
                "the node learns of the cutover",
                WAIT_MILLIS,
                () -> CellOperator.stateOf(retired).receiver().isEmpty());
        cluster.run(1_000);

        cluster.require(
                "the node keeps the like",
                CellInvariants.likesIn(retired.store()).contains(like));
    }

    private void relayedAfterDrop() {
        simulation.install(List.of("a"));
        join("a", "b");
        Iterator<RegisterKey> likes =
                likesOf(UserRange.ALL.halfWith(UserRange.ALL.middle())).iterator();
        stall(first("b"), first("a"));
        begin("a", "b");
        cluster.await("the node cuts over", WAIT_MILLIS, () -> {
            cells.invariants.write(first("b").process(), likes.next(), true);
            return state("a").isDropping();
        });

        stall(cells.machinesOf("a").get(1), first("a"));
        cluster.run(2_000);
        cluster.healLinks();

        awaitSplit("a", "b");
    }

    private void memberDropsLate() {
        simulation.install(List.of("a"));
        join("a", "b");
        IntStream.range(0, SLOW_DROP_LIKES)
                .forEach(
                        user -> cells.invariants.write(first("b").process(), RegisterKey.like("p0", "u" + user), true));
        SimNode late = cells.machinesOf("a").get(1);
        begin("a", "b");
        cluster.await(
                "the node cuts over",
                WAIT_MILLIS,
                () -> CellOperator.stateOf(late).isDropping());

        late.crash();
        cluster.run(10_000);
        late.boot();

        awaitSplit("a", "b");
    }

    private void guestDuringSplit() {
        simulation.install(List.of("a"));
        beginStalledSplit("a", "b");

        cells.join("c", "b");
        cluster.run(2_000);
        cluster.require("the guest waits", state("c").isNone());
        cluster.healLinks();

        awaitSplit("a", "b");
    }

    // ---- idempotency keys ----

    private void keyedRetry() {
        simulation.install(List.of("a"));
        SimNode local = cells.machinesOf("a").get(1);
        TapRequest like = likeAndUnlikeAt(local, likeOf(UserRange.ALL));

        local.crash();
        retry(like);
        local.boot();
        retry(like);

        cluster.require("the region replays the like when it returns", cluster.counter(Counter.REPLAYS) == 1);
        cluster.require("the unlike stands", gateway.count(like.key().subject()).equals(OptionalLong.of(0)));
    }

    private void keyedRetryDuringSplit() {
        simulation.install(List.of("a"));
        TapRequest like = likeAndUnlikeAt(first("a"), likeOf(UserRange.ALL.halfWith(UserRange.ALL.middle())));
        cells.join("b", "a");
        SimNode local = first("b");
        SimNode remote = cells.machinesOf("b").get(1);
        local.crash();
        cluster.run(2_000);
        cluster.isolate(remote.index);
        local.boot();
        cluster.run(2_000);

        hideFromGateways(List.of(local));
        begin("a", "b");
        cluster.await(
                "a gateway tells the node of the split",
                WAIT_MILLIS,
                () -> CellOperator.stateOf(remote).isSplitting());
        cluster.require(
                "the node knows no other member of its cell",
                !remote.store().members().isActive(local.id));
        retry(like);

        cluster.require("the unlike stands", gateway.count(like.key().subject()).equals(OptionalLong.of(0)));
    }

    private void keyedTapWhileJoining() {
        simulation.install(List.of("a"));
        SimNode old = first("a");
        SimNode added = cells.machinesOf("a").get(1);
        cells.lose(added);
        cells.retireLost();
        TapRequest like = likeAndUnlikeAt(old, likeOf(UserRange.ALL));
        gateway.region = added.id.region();
        stall(old, added);
        cells.startEmpty(added, "a", List.of(old), StartMode.JOINING);
        cluster.await(
                "the node becomes a member",
                WAIT_MILLIS,
                () -> old.store().members().isActive(added.id));
        cluster.run(2_000);

        retry(like);
        added.crash();
        retry(like);

        cluster.require("the old region replays the like both times", cluster.counter(Counter.REPLAYS) == 2);
    }

    /** Puts the gateway in a node's region, and returns a keyed like that the node has executed before an unlike. */
    private TapRequest likeAndUnlikeAt(SimNode node, RegisterKey key) {
        gateway.region = node.id.region();
        TapRequest like = SimGateway.keyedLike(key, "k");
        cells.invariants.write(node.process(), like);
        cluster.await("the like is acknowledged", WAIT_MILLIS, () -> cells.invariants.isPromised(key));
        cells.invariants.write(node.process(), key, false);
        cluster.run(500);
        return like;
    }

    /** Sends a tap once the gateway has seen which nodes are up. */
    private void retry(TapRequest tap) {
        cluster.run(500);
        gateway.tap(tap);
        cluster.run(500);
    }

    // ---- erasures ----

    private void erasureDuringSplit() {
        installWithLikesToErase();
        join("a", "b");
        List<SimNode> unreachable = List.of(first("a"), first("b"));
        unreachable.forEach(node -> cluster.isolate(node.index));
        hideFromGateways(unreachable);
        cluster.require("the split begins", cells.begin(cells.machinesOf("a").get(1), "b"));
        cluster.run(2_000);

        // Both halves write the request, but only the later write survives, so one half needs a worker for the other's.
        simulation.erasures.requestEverywhere(
                CellErasures.OF_POST,
                gateway.map(),
                cell -> cells.machinesOf(cell).get(1));

        awaitErasedPost();
        cluster.require(
                "the split is still running",
                gateway.map().cells().size() == 2 && cluster.counter(Counter.CUTOVERS) == 0);
    }

    private void erasureWithOldRanges() {
        installWithLikesToErase();
        CellMap before = gateway.map();
        split("a", "b");

        simulation.erasures.requestEverywhere(CellErasures.OF_POST, before, this::first);
        cluster.converge();
        cluster.require("the erasure is rejected", cluster.counter(Counter.ERASURES) == 0);

        simulation.erasures.requestEverywhere(CellErasures.OF_POST, gateway.map(), this::first);
        awaitErasedPost();
    }

    private void erasureAtFormerCell() {
        installWithLikesToErase();
        split("a", "b");

        CellErasures.LIKES.forEach(like -> simulation.erasures.requestAt(first("a"), CellErasures.ofUser(like)));
        simulation.erasures.requestAt(first("a"), CellErasures.OF_POST);
        cluster.converge();

        cluster.require(
                "the cell accepts no erasure, because even its own users have followers in the other one",
                cluster.counter(Counter.ERASURES) == 0);
    }

    private void installWithLikesToErase() {
        simulation.install(List.of("a"));
        CellErasures.LIKES.forEach(like -> writeAt(first("a"), like));
    }

    private void awaitErasedPost() {
        cluster.await(
                "both halves remove the likes",
                WAIT_MILLIS,
                () -> gateway.count(CellErasures.POST).equals(OptionalLong.of(0)));
    }

    // ---- steps ----

    private SimNode first(String cell) {
        return cells.machinesOf(cell).get(0);
    }

    private CellState state(String cell) {
        return CellOperator.stateOf(first(cell));
    }

    private static RegisterKey likeOf(UserRange users) {
        return likesOf(users).findFirst().orElseThrow();
    }

    private static Stream<RegisterKey> likesOf(UserRange users) {
        return IntStream.iterate(0, user -> user + 1)
                .mapToObj(user -> RegisterKey.like("p0", "u" + user))
                .filter(users::contains);
    }

    private void writeAt(SimNode node, RegisterKey like) {
        cells.invariants.write(node.process(), like, true);
        cluster.await("the like is acknowledged", WAIT_MILLIS, () -> cells.invariants.isPromised(like));
    }

    private void join(String host, String cell) {
        cells.join(cell, host);
        cluster.run(2_000);
    }

    private void begin(String from, String into) {
        cluster.await("the split begins", WAIT_MILLIS, () -> cells.begin(first(from), into));
    }

    /** Begins a split that cannot cut over until the links are healed. */
    private void beginStalledSplit(String from, String into) {
        join(from, into);
        cluster.isolate(cells.machinesOf(from).get(1).index);
        begin(from, into);
        cluster.await("the new cell has users", WAIT_MILLIS, () -> state(into).isSplitting());
    }

    private void split(String from, String into) {
        join(from, into);
        begin(from, into);
        awaitSplit(from, into);
    }

    private void awaitSplit(String from, String into) {
        awaitSplitAt(
                "the split ends",
                Stream.of(from, into)
                        .flatMap(cell -> cells.machinesOf(cell).stream())
                        .toList());
    }

    private void awaitSplitAt(String expectation, List<SimNode> nodes) {
        cluster.await(
                expectation,
                WAIT_MILLIS,
                () -> nodes.stream()
                        .allMatch(node -> CellOperator.stateOf(node).name().equals(node.cell)
                                && !CellOperator.stateOf(node).isSplitting()));
    }

    /** Loses all nodes of a cell, and restores a backup on the first. */
    private void restore(String cell, DiskImage backup) {
        cells.machinesOf(cell).forEach(cells::lose);
        cells.restore(first(cell), backup, cell, true);
    }

    /** Loses all nodes of a cell, and continues with an older copy of the first one's disk as the only member. */
    private void rollBack(String cell, DiskImage copy) {
        SimNode node = first(cell);
        cells.machinesOf(cell).forEach(cells::lose);
        cluster.isolate(node.index);
        cells.rollBack(node, copy);
        cells.restart(node, cell, List.of());
        node.process().members().active().stream()
                .filter(member -> !member.equals(node.id))
                .forEach(member -> cells.retire(node, member));
    }

    private void recover(String cell) {
        cluster.await(
                "the node accepts the recovery",
                WAIT_MILLIS,
                () -> first(cell).process() != null && cells.recover(first(cell)));
    }

    private void tapAndAwait(RegisterKey like) {
        gateway.tap(like, true);
        cluster.await("the like is acknowledged", WAIT_MILLIS, () -> cells.invariants.isPromised(like));
    }

    /** Stops the messages of all shards in one direction, while the link stays up. */
    private void stall(SimNode from, SimNode to) {
        for (int shard = 0; shard < cluster.world.shards(); shard++) {
            cluster.world.network.partitions.stall(from.index, to.index, shard);
        }
    }

    private void hideFromGateways(List<SimNode> nodes) {
        cells.gateways.forEach(each -> nodes.forEach(node -> each.unreachable.add(node.index)));
    }

    private void showToGateways() {
        cells.gateways.forEach(each -> each.unreachable.clear());
    }

    private void awaitQuietCount() {
        cluster.await(
                "the gateway counts every like again",
                WAIT_MILLIS,
                () -> gateway.count(CellInvariants.QUIET).equals(OptionalLong.of(CellSimulation.QUIET_LIKES)));
    }
}
