package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.TapRequest;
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

    static final List<Scenario> ALL = List.of(
            scenario(
                    "new-nodes-copy-a-damaged-member",
                    "Both nodes of a new cell copy a member that has lost a register of one of their users.",
                    PLAN.with(USUAL),
                    cluster -> new CellSplitScenarios(cluster).damagedDonor()),
            scenario(
                    "write-in-flight-at-cutover",
                    "A gateway's write for the new cell's user reaches the old cell after the cutover.",
                    cluster -> new CellSplitScenarios(cluster).writeInFlight()),
            scenario(
                    "shard-stalled-during-a-split",
                    "One shard of the old cell cannot deliver its last writes, while the links stay up.",
                    cluster -> new CellSplitScenarios(cluster).shardStalled()),
            scenario(
                    "moved-likes-relayed-after-the-drop",
                    "A member receives the other half's last likes from its own half, after it has dropped that half.",
                    cluster -> new CellSplitScenarios(cluster).relayedAfterDrop()),
            scenario(
                    "member-drops-late",
                    "One member is down while the others drop, and then needs a long time for its own registers.",
                    cluster -> new CellSplitScenarios(cluster).memberDropsLate()),
            scenario(
                    "third-cell-joins-during-a-split",
                    "The nodes for the next split start too early, and wait without holding up the current one.",
                    cluster -> new CellSplitScenarios(cluster).guestDuringSplit()),
            scenario(
                    "live-node-retired-during-a-split",
                    "A partitioned node with the only copy of a like is retired to hurry a split.",
                    cluster -> new CellSplitScenarios(cluster).liveNodeRetired()),
            scenario(
                    "keyed-retry-while-its-region-is-down",
                    "A like is retried after an unlike, while only a region without its idempotency record is up.",
                    cluster -> new CellSplitScenarios(cluster).keyedRetry()),
            scenario(
                    "keyed-retry-at-an-uninformed-new-node",
                    "A like is retried during a split, and one new node has not heard of the one in the key region.",
                    cluster -> new CellSplitScenarios(cluster).keyedRetryDuringSplit()),
            scenario(
                    "keyed-tap-while-a-region-is-added",
                    "The first node of a gateway's region is joining and then crashes, while keyed likes arrive.",
                    cluster -> new CellSplitScenarios(cluster).keyedTapWhileJoining()),
            scenario(
                    "erasure-during-a-partitioned-split",
                    "A post is erased during a split, while the first member of each half is unreachable.",
                    cluster -> new CellSplitScenarios(cluster).erasureDuringSplit()),
            scenario(
                    "erasure-with-ranges-from-before-a-split",
                    "A cell splits while the command that erases a post waits at its prompt.",
                    cluster -> new CellSplitScenarios(cluster).erasureWithOldRanges()),
            scenario(
                    "erasure-sent-to-the-former-cell",
                    "A back end still sends all erasures to the cell from which some users have moved.",
                    cluster -> new CellSplitScenarios(cluster).erasureAtFormerCell()));

    private CellSplitScenarios(Cluster cluster) {
        super(cluster);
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
        // A comparison yields to the drop, so one that began during it would end only now.
        cluster.run(10_000);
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
}
