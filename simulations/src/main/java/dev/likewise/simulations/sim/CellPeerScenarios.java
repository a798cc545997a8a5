package dev.likewise.simulations.sim;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.simulations.sim.SimNode.DiskImage;
import java.util.List;
import java.util.Set;

/** Scenarios in which the node of one cell has a peer in another. */
final class CellPeerScenarios extends CellSteps {
    static final List<Scenario> ALL = List.of(
            scenario(
                    "peer-corrected-after-joining-another-cell",
                    "A node of cell c joins cell b, and is then restarted on that data with the right peer.",
                    cluster -> new CellPeerScenarios(cluster).peerCorrected()),
            scenario(
                    "receiver-restarts-empty-in-another-cell",
                    "The nodes that are receiving users lose their disks, and restart with peers in a third cell.",
                    cluster -> new CellPeerScenarios(cluster).receiverRestartsElsewhere()),
            scenario(
                    "gateway-knows-a-node-in-the-wrong-cell",
                    "A node of cell c has joined cell b, and a gateway has its URL when cell c gets users.",
                    cluster -> new CellPeerScenarios(cluster).strayAtGateway()),
            scenario(
                    "new-node-with-peers-in-both-halves",
                    "A new cell's first node has peers in both halves of an earlier split, and its name stays usable.",
                    cluster -> new CellPeerScenarios(cluster).peersInBothHalves()),
            scenario(
                    "peer-in-a-separately-bootstrapped-cell",
                    "Two cells have the same cluster name, and a node of one gets a peer in the other.",
                    cluster -> new CellPeerScenarios(cluster).peerInSeparateCell()));

    private CellPeerScenarios(Cluster cluster) {
        super(cluster);
    }

    private void peerCorrected() {
        simulation.install(List.of("a"));
        split("a", "b");
        // Cell b would reject the node at once if it knew of cell c.
        hideFromGateways(cells.machinesOf("b"));
        split("a", "c");
        SimNode stray = cells.spare(0).orElseThrow();
        cells.startEmpty(stray, "c", cells.machinesOf("b"), StartMode.JOINING);
        cluster.await(
                "the node joins cell b", WAIT_MILLIS, () -> stray.process().cell.isReady());

        cells.restart(stray, "c", cells.machinesOf("c"));
        showToGateways();
        cluster.run(3_000);

        cluster.require("cell c rejects the node", !first("c").store().members().isActive(stray.id));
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
}
