package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.ClusterId;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.UserRange;
import dev.likewise.replication.link.MembershipStatus.Conflict;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.simulations.sim.SimNode.DiskImage;
import java.util.List;
import java.util.Set;

/** Scenarios in which a cell is new, lost, rolled back or restored. */
final class CellRecoveryScenarios extends CellSteps {
    private static final int SLOW_DROP_LIKES = 4_000;

    @Script("A like reaches the second cell of a new installation before the cell map does.")
    void firstLikeBeforeTheMap() {
        startCells(PLAN);
        cells.gateways.forEach(each -> each.propagationMillis = 500);
        cells.install(List.of("a", "b"));
        await("a gateway has the map", () -> gateway.map().isComplete());
        cells.installed();
        cluster.require("cell b has no map yet", state("b").isNone());

        gateway.tap(likeOf(gateway.map().rangeOf("b")), true);

        await("the gateway serves all cells", gateway::isHealthy);
        cluster.converge();
    }

    @Script("A cell loses all disks and is founded again. Gateways reject it until it is restored.")
    void cellRestartsEmpty() {
        install("a", "b");

        cells.found("b");
        await("the empty cell is ready", () -> first("b").process().cell.isReady());
        cluster.run(2_000);

        cluster.require(
                "the gateway rejects the empty cell",
                !gateway.isHealthy() && gateway.count(CellInvariants.QUIET).isEmpty());
        restore(
                "b",
                cells.backups(backup -> backup.store().members().cell().name().equals("b"))
                        .get(0));
        recover("b");
        awaitQuietCount();
        cluster.converge();
    }

    @Script("A node restarts empty without peers, and the first member to dial it has no data either.")
    void peerlessNodeMeetsAJoiningMember() {
        install("a");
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
        cluster.converge();
    }

    @Script("The new cell of a split is lost, and is recovered from an earlier backup of the old cell.")
    void cellRestoredFromBeforeItsSplit() {
        install("a");
        DiskImage backup = cells.backUp(first("a"));
        split("a", "b");

        restore("b", backup);
        await("the node learns of the split", () -> state("b").hasMissedCutover());
        await("the gateway reports the outage", () -> !gateway.isHealthy());
        cluster.require("the node accepts the recovery", cells.recover(first("b")));
        awaitQuietCount();
        cluster.converge();
    }

    @Script("A backup of one cell is restored into another, which must not take over its users.")
    void backupJoinsAnotherCell() {
        install("a", "b");
        cells.restore(first("a"), cells.backUp(first("b")), "a", false);
        cluster.converge();
    }

    @Script("A backup is restored on a spare, which a gateway lists and the operator tries to recover.")
    void restoreTestBesideTheLiveCell() {
        install("a");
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
        cluster.converge();
    }

    @Script("The only cell is restored and recovered behind a firewall, which then opens in both directions.")
    void rehearsalReachesProduction() {
        install("a");
        rehearseAndOpenFirewall();
    }

    @Script("Both cells of a split are restored and recovered behind a firewall, which then opens.")
    void rehearsalOfTwoCellsReachesProduction() {
        install("a");
        split("a", "b");
        cells.configureGateways("b");
        rehearseAndOpenFirewall();
    }

    private void rehearseAndOpenFirewall() {
        await("the gateway serves all cells", gateway::isHealthy);
        CellMap before = gateway.map();
        SimGateway tester = cells.rehearse(
                cells.cells().stream().map(cell -> cells.backUp(first(cell))).toList(), false);
        await("the rehearsal serves all cells", tester::isHealthy);

        tester.unreachable.clear();
        cluster.run(2_000);
        gateway.configured.putAll(tester.configured);
        cluster.run(2_000);

        cluster.require(
                "production is unchanged", gateway.isHealthy() && gateway.map().equals(before));
        cells.endRehearsals();
        cluster.converge();
    }

    @Script("All cells are lost and restored. One gateway keeps running, and the other restarts.")
    void allCellsAreRestored() {
        install("a", "b");
        List.of("a", "b").forEach(cell -> restore(cell, cells.backUp(first(cell))));
        cells.gateways.get(1).restart();
        cluster.run(2_000);
        cluster.require("the first cell must be recovered first", !cells.recover(first("b")));

        recover("a");
        recover("b");

        await("both gateways serve all cells", () -> cells.gateways.stream().allMatch(SimGateway::isHealthy));
        awaitQuietCount();
        cluster.converge();
    }

    @Script("All nodes lose their disks and restart with their usual settings, and so do the gateways.")
    void gatewayListsOnlyEmptyNodes() {
        install("a");
        List<SimNode> nodes = cells.machinesOf("a");
        DiskImage backup = cells.backUp(first("a"));
        nodes.forEach(cells::lose);
        cells.startEmpty(first("a"), "a", nodes, StartMode.JOINING);
        cells.gateways.forEach(each -> {
            each.configured.put("a", List.of(SimGateway.urlOf(first("a"))));
            each.restart();
        });
        cluster.run(5_000);
        cluster.require("the gateway is not ready", !gateway.map().isComplete());

        restore("a", backup);
        recover("a");
        awaitQuietCount();
        cluster.converge();
    }

    @Script("A node of a lost cell returns after its recovery, and the operator follows each node's advice.")
    void survivorMeetsTheRecoveredCell() {
        install("a", "b");
        SimNode recovered = first("a");
        SimNode survivor = cells.machinesOf("a").get(1);
        DiskImage backup = cells.backUp(recovered);
        survivor.stop();
        cells.lose(recovered);
        cells.restore(recovered, backup, "a", true);
        recover("a");
        ClusterId owner = recovered.cluster();
        survivor.boot();
        cluster.run(3_000);
        for (SimNode node : List.of(recovered, survivor)) {
            node.process().membershipStatus().conflicts().stream()
                    .filter(Conflict::shouldJoin)
                    .forEach(conflict -> node.process().join(conflict.cluster(), false));
        }
        await(
                "both nodes are in the cluster that the map names",
                () -> recovered.cluster().equals(owner) && survivor.cluster().equals(owner));
        cluster.converge();
    }

    @Script("Gateways restart while the new cell of a split is down, and the old one is from before the split.")
    void gatewayRestartsBesideAnOutdatedCell() {
        install("a");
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
        cluster.converge();
    }

    @Script("Gateways that know only a cell from before its split send it a like, which its recovery must save.")
    void outdatedCellAcceptsLikes() {
        install("a");
        DiskImage copy = cells.backUp(first("a"));
        split("a", "b");
        rollBack("a", copy);
        cells.gateways.forEach(SimGateway::restart);
        await("the gateway uses the outdated map", gateway::isHealthy);
        tapAndAwait(likeOf(state("b").held()));
        cells.configureGateways("b");
        recover("a");
        awaitQuietCount();
        cluster.converge();
    }

    /** The operator's repairs go by the names of cells, so this scenario checks the convergence itself. */
    @Script("Two cells split into the same name, and learn of each other only afterward.")
    void twoCellsSplitIntoOneName() {
        install("a", "b");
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

    @Script("The old cell is restored from a backup taken during its split, which the copy may not abort.")
    void cellRestoredFromDuringItsSplit() {
        restore("a", backUpDuringSplit());
        cluster.run(3_000);
        cluster.require("the copy rejects the abort", !cells.abort(first("a")));
        showToGateways();
        recover("a");
        awaitQuietCount();
        cluster.converge();
    }

    private DiskImage backUpDuringSplit() {
        install("a");
        beginStalledSplit("a", "b");
        DiskImage backup = cells.backUp(first("a"));
        cluster.healLinks();
        awaitSplit("a", "b");

        hideFromGateways(cells.machinesOf("a"));
        return backup;
    }

    @Script("The old cell's last disk is rolled back to during its split, and the operator aborts that split.")
    void cellRolledBackToDuringItsSplit() {
        rollBack("a", backUpDuringSplit());
        await("the node accepts the abort", () -> cells.abort(first("a")));
        await("the node has aborted", () -> !state("a").isSplitting());
        showToGateways();
        await("the node learns of the cutover", () -> state("a").hasMissedCutover());

        cluster.require("cell b keeps its users", !gateway.map().rangeOf("b").isEmpty());
        cluster.require("the node accepts the recovery", cells.recover(first("a")));
        awaitQuietCount();
        cluster.converge();
    }

    @Script("A lost cell is recovered from the archive, and a backup with a later like joins it meanwhile.")
    void backupJoinsACellRecoveredByImport() {
        install("a", "b");
        Set<RegisterKey> archive = CellInvariants.likesIn(first("b").store());
        // The other cell's likes keep the recovered node dropping until the backup has joined.
        likesOf(state("a").held()).limit(SLOW_DROP_LIKES).forEach(archive::add);
        SimNode second = cells.machinesOf("b").get(1);
        RegisterKey later = likeOf(state("b").held());
        writeAt(second, later);
        DiskImage backup = cells.backUp(second);
        cells.lose(second);
        cells.startEmpty(first("b"), "b", List.of(), StartMode.INITIALIZED);
        cluster.run(2_000);
        cells.importLikes(first("b"), archive);
        await("the import ends", () -> first("b").process().cell.count(later.subject()) == SLOW_DROP_LIKES);
        cluster.require("the node accepts the recovery", cells.recover(first("b")));

        cells.restore(second, backup, "b", false);

        await("the backup contributes its like", () -> {
            cluster.require(
                    "the other cell's users are never counted",
                    gateway.count(later.subject()).orElse(0) <= 1);
            return cells.invariants.has(first("b").store(), later)
                    && !state("b").isSplitting();
        });
        awaitQuietCount();
        cluster.converge();
    }

    @Script("A lost cell is founded again with two nodes, and the operator recovers one of them.")
    void recoveryWithASecondMember() {
        install("a", "b");
        List<SimNode> nodes = cells.machinesOf("b");
        cells.found("b");
        cluster.run(3_000);

        recover("b");
        awaitSplitAt("the recovery ends on both nodes", nodes);
        cluster.converge();
    }
}
