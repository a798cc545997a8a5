package dev.likewise.simulations.sim;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.replica.Replica.StartMode;
import java.util.List;
import java.util.Set;

/** Scenarios in which the node of one cell has a peer in another. */
final class CellPeerScenarios extends CellSteps {

    @Script("A node of cell c joins cell b, and is then restarted on that data with the right peer.")
    void peerCorrectedAfterJoiningAnotherCell() {
        install("a");
        split("a", "b");
        // Cell b would reject the node at once if it knew of cell c.
        hideFromGateways(cells.machinesOf("b"));
        split("a", "c");
        SimNode stray = cells.spare(0).orElseThrow();
        cells.startEmpty(stray, "c", cells.machinesOf("b"), StartMode.JOINING);
        await("the node joins cell b", () -> stray.process().cell.isReady());

        cells.restart(stray, "c", cells.machinesOf("c"));
        showToGateways();
        cluster.run(3_000);

        cluster.require("cell c rejects the node", !first("c").store().members().isActive(stray.id));
        cluster.converge();
    }

    @Script("The nodes that are receiving users lose their disks, and restart with peers in a third cell.")
    void receiverRestartsEmptyInAnotherCell() {
        install("a");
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
        cluster.converge();
    }

    @Script("A new cell's first node has peers in both halves of an earlier split, and only one half admits it.")
    void newNodeWithPeersInBothHalves() {
        install("a");
        split("a", "b");
        SimNode stray = cells.spare(0).orElseThrow();
        cells.startEmpty(stray, "c", List.of(first("a"), first("b")), StartMode.JOINING);
        await("the node joins one cell", () -> stray.process().cell.isReady());
        cluster.run(3_000);
        cluster.require(
                "the other cell does not know it",
                first("a").store().members().isActive(stray.id)
                        != first("b").store().members().isActive(stray.id));
        cells.lose(stray);
        cells.retireLost();
        split("a", "c");
        cluster.converge();
    }

    @Script("A node of cell c has joined cell b, and a gateway has its URL when cell c gets users.")
    void gatewayKnowsANodeInTheWrongCell() {
        install("a");
        split("a", "b");
        SimNode stray = cells.spare(0).orElseThrow();
        cells.startEmpty(stray, "c", cells.machinesOf("b"), StartMode.JOINING);
        await("the node joins cell b", () -> stray.process().cell.isReady());
        split("a", "c");
        gateway.configured.put("c", List.of(SimGateway.urlOf(stray)));
        cluster.run(500);

        List<RegisterKey> likes = likesOf(state("c").held()).limit(20).toList();
        likes.forEach(like -> gateway.tap(like, true));

        await("all taps reach the real cell", () -> likes.stream().allMatch(cells.invariants::isPromised));
        cluster.converge();
    }

    @Script("Two cells have the same cluster name, and a node of one gets a peer in the other.")
    void peerInASeparatelyFoundedCell() {
        install("a", "b");

        cells.restart(first("b"), "b", cells.machinesOf("a"));
        cluster.run(3_000);

        cluster.require(
                "the cells stay apart", !first("a").store().members().asMap().containsKey(first("b").id));
        cluster.converge();
    }
}
