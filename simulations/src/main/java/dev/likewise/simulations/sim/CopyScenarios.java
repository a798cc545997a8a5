package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.RunHistory;
import dev.likewise.replication.link.MembershipStatus.Conflict;
import dev.likewise.replication.link.MembershipStatus.Obstacle;
import dev.likewise.replication.memory.MemoryNodeStore;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Scenarios in which a volume snapshot is started beside its cluster, and the legitimate cases that look like it. */
final class CopyScenarios extends Scenarios {
    private Map<SimNode, SimNode.DiskImage> snapshotsOf(int... nodes) {
        Map<SimNode, SimNode.DiskImage> images = new LinkedHashMap<>();
        for (int node : nodes) {
            images.put(cluster.world.node(node), cluster.backUp(node));
        }
        return images;
    }

    private void startAndLike(int nodes) {
        startWithDisasters(purged(nodes));
        likeEverywhere("tester", "leaver");
        cluster.run(2_000);
    }

    /** Restarts each member, which must not let the copies in, and then removes them. */
    private void requireNoEffect(List<SimNode> copies) {
        List<ReplicaId> before =
                cluster.world.nodes.stream().map(node -> node.id).toList();
        for (SimNode node : cluster.world.nodes) {
            if (node.process() != null) {
                node.stop();
            }
            cluster.run(LIMIT_MILLIS / 2);
            node.boot();
            cluster.run(LIMIT_MILLIS / 2);
            cluster.require("the member accepts writes", node.process().acceptsWrites());
        }
        copies.forEach(SimNode::destroy);
        convergeUnattended(2);
        cluster.require(
                "the members are unchanged",
                cluster.world.nodes.stream().map(node -> node.id).toList().equals(before));
    }

    private List<SimNode> startLater(
            Map<SimNode, SimNode.DiskImage> images, boolean hasSameAddress, long firewallMillis) {
        cluster.run(3_000);
        List<SimNode> copies = cluster.world.disasters.foreignNodes.copies(images, hasSameAddress, firewallMillis);
        cluster.run(firewallMillis + LIMIT_MILLIS);
        return copies;
    }

    private void requireKnowsItIsACopy(SimNode copy) {
        cluster.require(
                "the copy knows what it is", copy.process().membershipStatus().obstacle() == Obstacle.COPY);
    }

    @Script("a snapshot of one volume starts beside its node")
    void copyOfOneVolume() {
        startAndLike(2);
        List<SimNode> copies = startLater(snapshotsOf(0), false, 0);
        requireKnowsItIsACopy(copies.get(0));
        requireNoEffect(copies);
    }

    @Script("a snapshot starts while its node is down, and announces that node's address")
    void copyOfAStoppedNode() {
        startAndLike(2);
        Map<SimNode, SimNode.DiskImage> images = snapshotsOf(0);
        cluster.run(3_000);
        cluster.world.node(0).stop();
        List<SimNode> copies = startLater(images, true, 0);
        requireKnowsItIsACopy(copies.get(0));
        requireNoEffect(copies);
    }

    @Script("snapshots of all volumes run as a cluster behind a firewall, which is then opened")
    void copyOfAllVolumes() {
        startAndLike(3);
        requireNoEffect(startLater(snapshotsOf(0, 1, 2), false, LIMIT_MILLIS));
    }

    @Script("a snapshot starts beside its node, whose only peer has been down since before it was taken")
    void copyThatNoPeerCanRecognize() {
        startAndLike(2);
        cluster.world.node(1).stop();
        cluster.run(1_000);
        SimNode copy = startLater(snapshotsOf(0), false, 0).get(0);
        cluster.world.node(0).stop();
        copy.stop();
        copy.boot();
        cluster.boot(1);
        cluster.run(LIMIT_MILLIS);
        requireKnowsItIsACopy(copy);
        requireNoEffect(List.of(copy));
    }

    @Script("a snapshot starts after its node has been replaced and the other members have restarted")
    void copyOfARetiredNode() {
        startAndLike(2);
        Map<SimNode, SimNode.DiskImage> images = snapshotsOf(0);
        ReplicaId retired = cluster.world.node(0).id;
        cluster.run(3_000);
        cluster.restartEmpty(0, StartMode.JOINING);
        await(
                "the node is retired",
                () -> cluster.world.node(1).process().members().isRetired(retired));
        cluster.run(3_000);
        cluster.world.nodes.forEach(SimNode::stop);
        cluster.world.nodes.forEach(SimNode::boot);
        requireNoEffect(startLater(images, false, 0));
    }

    @Script("copies that have taken the members' addresses in a network of their own start beside a stopped node")
    void copyFromAnIsolatedDrill() {
        startAndLike(2);
        Map<SimNode, SimNode.DiskImage> images = snapshotsOf(0);
        cluster.run(3_000);
        SimNode stopped = cluster.world.node(0);
        stopped.stop();
        // What a copy stores after its peer in the drill has dialed it at the member's address.
        MemoryNodeStore store = images.get(stopped).store();
        HybridTimestamp now = HybridTimestamp.ofMicros(stopped.clock.wallMicros() + 1_000_000);
        store.saveMembers(store.members()
                .withRuns(stopped.id, store.members().get(stopped.id).runs().supersededBy(7, now)));
        requireNoEffect(startLater(images, false, 0));
    }

    @Script("a snapshot of a stopped node starts after that node has run again and stopped")
    void copyFromBetweenTwoRuns() {
        startAndLike(2);
        SimNode node = cluster.world.node(0);
        node.stop();
        Map<SimNode, SimNode.DiskImage> images = snapshotsOf(0);
        node.boot();
        cluster.run(3_000);
        node.stop();
        List<SimNode> copies = startLater(images, false, 0);
        requireKnowsItIsACopy(copies.get(0));
        cluster.require(
                "the cluster is not advised to join the copy",
                cluster.world.node(1).process().membershipStatus().conflicts().stream()
                        .noneMatch(Conflict::isSerious));
        requireNoEffect(copies);
    }

    @Script("a damaged snapshot starts beside its node")
    void damagedCopy() {
        startAndLike(2);
        List<SimNode> copies = startLater(snapshotsOf(0), false, 0);
        SimNode copy = copies.get(0);
        copy.damage.inflict(DiskDamage.Kind.FOUND);
        cluster.run(LIMIT_MILLIS);
        cluster.require(
                "the copy finds the damage", copy.process().membershipStatus().obstacle() == Obstacle.DAMAGED);
        cluster.require(
                "no member is reported as damaged",
                cluster.world.nodes.stream()
                        .allMatch(node ->
                                node.process().membershipStatus().damaged().isEmpty()));
        requireNoEffect(copies);
    }

    @Script("a current copy reaches one region while its node reaches another, and an operator ends the conflict")
    void copySplitsTheCluster() {
        startWithDisasters(Plan.faultFree(4));
        cluster.lose(3);
        cluster.retire(1, cluster.world.node(3).id);
        cluster.like(0, "before");
        cluster.run(1_000);
        partitionIntoPairs();
        cluster.world.node(3).provisionWith(cluster.copyOfDisk(0), cluster.world.node(0).id);
        cluster.boot(3);
        cluster.like(0, "at the node");
        cluster.like(3, "at the copy");
        await("each side has its own like", () -> cluster.count(1) == 2 && cluster.count(2) == 2);
        cluster.run(3_000);
        cluster.healLinks();
        cluster.run(LIMIT_MILLIS);
        cluster.require("the sides exchange nothing", cluster.count(0) == 2 && cluster.count(1) == 2);
        cluster.require(
                "a conflict is reported",
                !cluster.world.node(2).process().membershipStatus().conflicts().isEmpty());
        cluster.converge();
        cluster.requireMemberCounts(3);
    }

    @Script(
            "each volume moves to a new address, and one restarts more often than a history retains while its peer is down")
    void volumesMove() {
        startAndLike(2);
        cluster.world.nodes.forEach(node -> node.peers = List.of());
        cluster.crash(1);
        SimNode restarting = cluster.world.node(0);
        for (int restart = 0; restart < 2 * RunHistory.RUNS_MAX; restart++) {
            restarting.crash();
            restarting.boot();
            cluster.run(100);
        }
        cluster.boot(1);
        cluster.run(LIMIT_MILLIS);
        for (SimNode node : cluster.world.nodes) {
            node.crash();
            node.moves++;
            node.boot();
            cluster.run(LIMIT_MILLIS);
        }
        convergeUnattended(2);
        cluster.require("no store is given up", cluster.counter(Counter.REBOOTSTRAPS) == 0);
    }

    @Script("a node is retired while it is down, and returns to a peer whose settings do not list it")
    void retiredNodeReturnsUnlisted() {
        startAndLike(2);
        SimNode stayed = cluster.world.node(0);
        SimNode retired = cluster.world.node(1);
        retired.stop();
        cluster.retire(0, retired.id);
        cluster.run(1_000);
        stayed.stop();
        stayed.peers = List.of();
        stayed.boot();
        retired.peers = List.of(SimNode.addressOf(0));
        retired.boot();
        await("the node is rebuilt", () -> cluster.counter(Counter.REBOOTSTRAPS) == 1);
        convergeUnattended(2);
    }

    @Script("all machines are reverted in place, to snapshots from different times")
    void allMachinesReverted() {
        startAndLike(3);
        Map<SimNode, SimNode.DiskImage> images = new LinkedHashMap<>();
        for (SimNode node : cluster.world.nodes) {
            images.putAll(snapshotsOf(node.index));
            cluster.like(0, "after " + node.index);
            cluster.run(3_000);
        }
        cluster.world.nodes.forEach(node -> cluster.isolate(node.index));
        images.forEach((node, image) -> cluster.rollBack(node.index, image.store()));
        convergeUnattended(4);
    }

    @Script("a node starts once without its volume, and gets it back before its successor has retired it")
    void startWithoutTheVolume() {
        startAndLike(3);
        SimNode node = cluster.world.node(0);
        node.stop();
        SimNode.DiskImage volume = node.backUp();
        node.provision(StartMode.JOINING);
        node.boot();
        await(
                "the empty node is a member",
                () -> cluster.world.node(1).process().members().isActive(node.id));
        ReplicaId stale = node.id;
        node.stop();
        node.provisionWith(volume.store(), volume.id());
        node.boot();
        await(
                "the stale member is retired",
                () -> cluster.world.nodes.stream()
                        .map(each -> each.store().members())
                        .allMatch((MemberTable members) -> members.isRetired(stale)));
        convergeUnattended(2);
    }
}
