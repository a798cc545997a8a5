package dev.likewise.simulations.sim;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.replication.link.MembershipStatus.Obstacle;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.wire.Build;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/** Scenarios in which a cluster meets a foreign node or an older copy of itself, or could give up its last copy. */
final class IdentityScenarios extends Scenarios {
    @Script("two nodes have no protocol version in common; a third relays their likes until the older is upgraded")
    void upgradeSkipsARelease() {
        start(Plan.faultFree(3));
        int first = Build.current("").minProtocol();
        install(0, new Build("1.0", first, first));
        install(1, new Build("1.1", first, first + 1));
        install(2, new Build("1.2", first + 1, first + 2));
        cluster.like(0, "ann");
        cluster.like(2, "bob");
        await("the likes are relayed", () -> cluster.counts().equals(List.of(2L, 2L, 2L)));
        await(
                "the oldest node names the remedy",
                () -> cluster.world.node(0).process().gossip.status().stream()
                        .anyMatch(link -> link.rejected() && link.reason().contains("upgrade 1.0")));
        install(0, new Build("1.1", first, first + 1));
        convergeTo(2);
    }

    private void install(int node, Build build) {
        cluster.world.node(node).installed = Optional.of(build);
        cluster.crash(node);
        cluster.boot(node);
        cluster.run(1_000);
    }

    @Script("a second cluster with the same names, which has purged too, is given production's peers")
    void stagingNodeDialsProduction() {
        startWithDisasters(purged(2));
        beside((foreignNodes, backup) -> foreignNodes.staging(cluster.world.node(0)));
    }

    @Script("a backup is restored with production's settings")
    void restoredCopyBesideProduction() {
        startWithDisasters(purged(2));
        beside((foreignNodes, backup) -> foreignNodes.restoredCopy(cluster.world.node(0), backup));
    }

    @Script("an empty node is started with the name of one that is running")
    void replacementOfARunningNode() {
        startWithDisasters(purged(2));
        beside((foreignNodes, backup) -> foreignNodes.withSameName(cluster.world.node(0)));
    }

    private void beside(BiFunction<ForeignNodes, SimNode.DiskImage, SimNode> start) {
        likeEverywhere("stays", "x");
        SimNode.DiskImage backup = cluster.backUp(0);
        unlikeAndPurge(0, "x");
        MemberTable before = withoutRuns(cluster.world.node(1).process().members());
        SimNode foreign = start.apply(cluster.world.disasters.foreignNodes, backup);
        cluster.run(LIMIT_MILLIS);
        cluster.require(
                "the foreign node has met the cluster",
                foreign.process().membershipStatus().conflicts().size() == 2
                        || foreign.process().membershipStatus().obstacle() == Obstacle.NAME_TAKEN);
        cluster.crash(0);
        cluster.run(LIMIT_MILLIS);
        cluster.converge();
        cluster.require(
                "the members are unchanged",
                cluster.world.nodes.stream()
                        .allMatch(node -> withoutRuns(node.process().members()).equals(before)));
        cluster.requireCounts(1);
    }

    private static MemberTable withoutRuns(MemberTable members) {
        MemberTable table = members;
        for (ReplicaId member : members.asMap().keySet()) {
            table = table.withRuns(member, RunHistory.NONE);
        }
        return table;
    }

    @Script("a restored copy reaches a node that has lost its disk before its own cluster does")
    void foreignNodeDialsAnEmptyNode() {
        startWithDisasters(purged(2));
        likeEverywhere("x");
        cluster.world.disasters.foreignNodes.restoredCopy(cluster.world.node(0), cluster.backUp(0));
        cluster.crash(0);
        cluster.restartEmpty(1, StartMode.JOINING);
        cluster.run(LIMIT_MILLIS);
        convergeUnattended(1);
    }

    @Script("a node restarts empty, without peers, and at an address that no member knows")
    void peerlessNodeRestartsElsewhere() {
        startWithDisasters(purged(2));
        cluster.world.node(1).peers = List.of();
        for (SimNode node : cluster.world.nodes) {
            node.stop();
            node.moves++;
            node.boot();
        }
        likeEverywhere("x");
        cluster.world.node(0).moves++;
        cluster.restartEmpty(0, StartMode.INITIALIZED);
        cluster.like(0, "alone");
        cluster.converge();
        cluster.require(
                "the operator adds a peer, and lets the node join", cluster.counter(Counter.INTERVENTIONS) == 2);
        cluster.requireCounts(2);
    }

    @Script("two siblings that list only each other found a new cluster, and purge")
    void regionReinstalledDuringAPartition() {
        startWithDisasters(purged(3).with(Plan.Regions.of(2)));
        likeEverywhere("a", "b");
        ReplicaId survivor = cluster.world.node(1).id;
        cluster.isolate(1);
        List.of(0, 2).forEach(cluster::lose);
        for (int sibling : List.of(0, 2)) {
            cluster.world.node(sibling).peers = List.of(SimNode.addressOf(0), SimNode.addressOf(2));
        }
        cluster.restartEmpty(0, StartMode.INITIALIZED);
        cluster.restartEmpty(2, StartMode.JOINING);
        cluster.run(LIMIT_MILLIS);
        cluster.like(0, "new");
        unlikeAndPurge(0, "x");
        cluster.converge();
        cluster.require("the survivor keeps its store", cluster.world.node(1).id.equals(survivor));
        cluster.requireCounts(3);
    }

    @Script("both sides of a partition retire the other, and purge an unlike of their own")
    void regionsRetireEachOther() {
        startWithDisasters(purged(2));
        likeEverywhere("stays", "x0", "x1");
        new FeatureWorkload(cluster.world).like(cluster.world.node(1), "other", ErasureScenarios.USER.id());
        cluster.isolate(0);
        for (int node : List.of(0, 1)) {
            cluster.retire(node, cluster.world.node(1 - node).id);
            unlikeAndPurge(node, "x" + node);
        }
        // Node 0 has never had the like that it erases, and is the one that joins.
        cluster.world.node(0).process().eraser.request(ErasureScenarios.USER);
        await("the erasure completes", () -> cluster.world.erasures.isCompleted(ErasureScenarios.USER));
        List.of(0, 1).forEach(node -> cluster.like(node, "new" + node));
        convergeTo(3);
    }

    @Script("one side of a conflict erases a user, who then likes a post on the other side")
    void otherSideOutlivesAnErasure() {
        startWithDisasters(purged(2));
        Erasure erasure = ErasureScenarios.USER;
        likeEverywhere("stays", "x");
        cluster.isolate(0);
        List.of(0, 1).forEach(node -> cluster.retire(node, cluster.world.node(1 - node).id));
        cluster.world.node(0).process().eraser.request(erasure);
        await("the erasure completes", () -> cluster.world.erasures.isCompleted(erasure));
        new FeatureWorkload(cluster.world).like(cluster.world.node(1), "other", erasure.id());
        cluster.run(200);
        // This moves the horizon, and with it the recovered proof, past the like.
        unlikeAndPurge(1, "x");
        convergeTo(1);
    }

    @Script("a node is rolled back to before an unlike and an erasure, and retires its peer")
    void olderCopyRetiresTheOthers() {
        startWithDisasters(trimmedAndPurged(2, 100));
        Erasure erasure = ErasureScenarios.USER;
        new FeatureWorkload(cluster.world).like(cluster.world.node(1), "other", erasure.id());
        // Node 0 writes nothing, so its own log does not reveal the rollback.
        List.of("stays", "x").forEach(user -> cluster.like(1, user));
        cluster.run(2_000);
        SimNode.DiskImage disk = cluster.backUp(0);
        cluster.world.node(1).process().eraser.request(erasure);
        await("the erasure completes", () -> cluster.world.erasures.isCompleted(erasure));
        unlikeAndPurge(1, "x");
        cluster.run(2_000);
        cluster.isolate(0);
        cluster.rollBack(0, disk.store());
        cluster.retire(0, cluster.world.node(1).id);
        convergeTo(1);
    }

    @Script("every member retires itself at the same moment")
    void allNodesDistrustTheirDisks() {
        startWithDisasters(purged(3));
        likeEverywhere("x");
        for (SimNode node : cluster.world.nodes) {
            cluster.isolate(node.index);
            cluster.like(node.index, "only at " + node.index);
            cluster.run(200);
            cluster.world.dismissed.add(node.id);
            node.process().gossip.retireSelf(node.clock.now(), "its disk is suspect");
        }
        convergeUnattended(4);
    }

    @Script("an operator retires the only complete member through a node that is still joining")
    void joiningNodeRetiresItsDonor() {
        startWithDisasters(purged(2));
        likeEverywhere("x");
        ReplicaId donor = cluster.world.node(0).id;
        cluster.world.network.partitions.stall(0, 1, 0);
        cluster.restartEmpty(1, StartMode.JOINING);
        await(
                "the new node knows its donor",
                () -> cluster.world.node(1).process().members().isActive(donor));
        cluster.retire(1, donor);
        convergeUnattended(1);
        cluster.require("the donor is still a member", cluster.world.node(0).id.equals(donor));
    }
}
