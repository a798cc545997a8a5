package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.TapRequest;
import dev.likewise.replication.cells.CellIdentity.Offer;
import dev.likewise.replication.cells.CellIdentity.OtherCells;
import dev.likewise.replication.replica.Replica.StartMode;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.ShardReader;
import dev.likewise.replication.store.StoredRegister;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/** Scenarios in which writes, retries and erasures race with a split or another change of members. */
final class CellSplitScenarios extends CellSteps {
    private static final int SLOW_DROP_LIKES = 4_000;

    // ---- the last writes before a cutover ----

    @Script("Both nodes of a new cell copy a member that has lost a register of one of their users.")
    void newNodesCopyADamagedMember() {
        startCells(PLAN.with(USUAL));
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
        cluster.converge();
    }

    @Script("A gateway's write for the new cell's user reaches the old cell after the cutover.")
    void writeInFlightAtCutover() {
        install("a");
        RegisterKey like = likeOf(UserRange.ALL.halfWith(UserRange.ALL.middle()));
        split("a", "b");

        cells.invariants.write(first("a").process(), like, true);
        cluster.run(1_000);
        cluster.converge();
    }

    @Script("One shard of the old cell cannot deliver its last writes, while the links stay up.")
    void shardStalledDuringASplit() {
        install("a");
        RegisterKey like = likeOf(UserRange.ALL.halfWith(UserRange.ALL.middle()));
        join("a", "b");
        for (SimNode to : cluster.world.nodes) {
            cluster.world.network.partitions.stall(first("a").index, to.index, cluster.world.shardOf(like));
        }
        writeAt(first("a"), like);

        begin("a", "b");
        cluster.run(5_000);

        cluster.require("the split waits", state("a").receiver().isPresent());
        cluster.converge();
    }

    @Script("A partitioned node with the only copy of a like is retired to hurry a split.")
    void liveNodeRetiredDuringASplit() {
        install("a");
        RegisterKey like = likeOf(UserRange.ALL.halfWith(UserRange.ALL.middle()));
        join("a", "b");
        SimNode retired = cells.machinesOf("a").get(1);
        cluster.isolate(retired.index);
        writeAt(retired, like);

        begin("a", "b");
        await(
                "a gateway tells the node of the split",
                () -> CellOperator.stateOf(retired).isSplitting());
        cells.retire(first("a"), retired.id);
        await(
                "the node learns of the cutover",
                () -> CellOperator.stateOf(retired).receiver().isEmpty());
        cluster.run(1_000);

        cluster.require(
                "the node keeps the like",
                CellInvariants.likesIn(retired.store()).contains(like));
        cluster.converge();
    }

    @Script("A thief with a gateway's credential invents a split, and then its cutover.")
    void gatewayForgesASplit() {
        install("a");
        RegisterKey like = likeOf(UserRange.ALL.halfWith(UserRange.ALL.middle()));
        writeAt(first("a"), like);
        CellMap proposed = state("a").map().propose("b", UserRange.ALL.middle(), List.of());
        CellMap committed = proposed.commit("b", first("a").process().members().active(), 1);

        for (CellMap forged : List.of(proposed, committed)) {
            cells.machinesOf("a")
                    .forEach(node -> node.process().cell.mergeMap(new Offer(forged, true, OtherCells.RUNNING)));
            cluster.run(5_000);
        }

        cluster.require(
                "the cell keeps the like",
                cells.machinesOf("a").stream().allMatch(node -> cells.invariants.has(node.store(), like)));
    }

    @Script("A member receives the other half's last likes from its own half, after it has dropped that half.")
    void movedLikesRelayedAfterTheDrop() {
        install("a");
        join("a", "b");
        Iterator<RegisterKey> likes =
                likesOf(UserRange.ALL.halfWith(UserRange.ALL.middle())).iterator();
        stall(first("b"), first("a"));
        begin("a", "b");
        await("the node cuts over", () -> {
            cells.invariants.write(first("b").process(), likes.next(), true);
            return state("a").isDropping();
        });

        stall(cells.machinesOf("a").get(1), first("a"));
        cluster.run(2_000);
        cluster.healLinks();

        awaitSplit("a", "b");
        cluster.converge();
    }

    @Script("One member is down while the others drop, and then needs a long time for its own registers.")
    void memberDropsLate() {
        install("a");
        join("a", "b");
        IntStream.range(0, SLOW_DROP_LIKES)
                .forEach(
                        user -> cells.invariants.write(first("b").process(), RegisterKey.like("p0", "u" + user), true));
        SimNode late = cells.machinesOf("a").get(1);
        begin("a", "b");
        await("the node cuts over", () -> CellOperator.stateOf(late).isDropping());

        late.crash();
        cluster.run(10_000);
        late.boot();

        awaitSplit("a", "b");
        // A comparison yields to the drop, so one that began during it would end only now.
        cluster.run(10_000);
        cluster.converge();
    }

    @Script("The nodes for the next split start too early, and wait without holding up the current one.")
    void thirdCellJoinsDuringASplit() {
        install("a");
        beginStalledSplit("a", "b");

        cells.join("c", "b");
        cluster.run(2_000);
        cluster.require("the guest waits", state("c").isNone());
        cluster.healLinks();

        awaitSplit("a", "b");
        cluster.converge();
    }

    // ---- idempotency keys ----

    @Script("A like is retried after an unlike, while only a region without its idempotency record is up.")
    void keyedRetryWhileItsRegionIsDown() {
        install("a");
        SimNode local = cells.machinesOf("a").get(1);
        TapRequest like = likeAndUnlikeAt(local, likeOf(UserRange.ALL));

        local.crash();
        retry(like);
        local.boot();
        retry(like);

        cluster.require("the region replays the like when it returns", cluster.counter(Counter.REPLAYS) == 1);
        cluster.require("the unlike stands", gateway.count(like.key().subject()).equals(OptionalLong.of(0)));
        cluster.converge();
    }

    @Script("A like is retried during a split, and one new node has not heard of the one in the key region.")
    void keyedRetryAtAnUninformedNewNode() {
        install("a");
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
        await(
                "a gateway tells the node of the split",
                () -> CellOperator.stateOf(remote).isSplitting());
        cluster.require(
                "the node knows no other member of its cell",
                !remote.store().members().isActive(local.id));
        retry(like);

        cluster.require("the unlike stands", gateway.count(like.key().subject()).equals(OptionalLong.of(0)));
        cluster.converge();
    }

    @Script("The first node of a gateway's region is joining and then crashes, while keyed likes arrive.")
    void keyedTapWhileARegionIsAdded() {
        install("a");
        SimNode old = first("a");
        SimNode added = cells.machinesOf("a").get(1);
        cells.lose(added);
        cells.retireLost();
        TapRequest like = likeAndUnlikeAt(old, likeOf(UserRange.ALL));
        gateway.region = added.id.region();
        stall(old, added);
        cells.startEmpty(added, "a", List.of(old), StartMode.JOINING);
        await("the node becomes a member", () -> old.store().members().isActive(added.id));
        cluster.run(2_000);

        retry(like);
        added.crash();
        retry(like);

        cluster.require("the old region replays the like both times", cluster.counter(Counter.REPLAYS) == 2);
        cluster.converge();
    }

    /** Puts the gateway in a node's region, and returns a keyed like that the node has executed before an unlike. */
    private TapRequest likeAndUnlikeAt(SimNode node, RegisterKey key) {
        gateway.region = node.id.region();
        TapRequest like = SimGateway.keyedLike(key, "k");
        cells.invariants.write(node.process(), like);
        await("the like is acknowledged", () -> cells.invariants.isPromised(key));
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

    @Script("A post is erased during a split, while the first member of each half is unreachable.")
    void erasureDuringAPartitionedSplit() {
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
        cluster.converge();
    }

    @Script("A cell splits while the command that erases a post waits at its prompt.")
    void erasureWithRangesFromBeforeASplit() {
        installWithLikesToErase();
        CellMap before = gateway.map();
        split("a", "b");

        simulation.erasures.requestEverywhere(CellErasures.OF_POST, before, this::first);
        cluster.converge();
        cluster.require("the erasure is rejected", cluster.counter(Counter.ERASURES) == 0);

        simulation.erasures.requestEverywhere(CellErasures.OF_POST, gateway.map(), this::first);
        awaitErasedPost();
        cluster.converge();
    }

    @Script("A back end still sends all erasures to the cell from which some users have moved.")
    void erasureSentToTheFormerCell() {
        installWithLikesToErase();
        split("a", "b");

        CellErasures.LIKES.forEach(like -> simulation.erasures.requestAt(first("a"), CellErasures.ofUser(like)));
        simulation.erasures.requestAt(first("a"), CellErasures.OF_POST);
        cluster.converge();

        cluster.require(
                "the cell accepts no erasure, because even its own users have followers in the other one",
                cluster.counter(Counter.ERASURES) == 0);
        cluster.converge();
    }

    private void installWithLikesToErase() {
        install("a");
        CellErasures.LIKES.forEach(like -> writeAt(first("a"), like));
    }

    private void awaitErasedPost() {
        await(
                "both halves remove the likes",
                () -> gateway.count(CellErasures.POST).equals(OptionalLong.of(0)));
    }
}
