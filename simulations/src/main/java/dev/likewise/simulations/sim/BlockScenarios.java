package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.service.Followers;
import dev.likewise.replication.replica.ShardView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Blocks race with follows. The production {@link Followers#removal} decides what each node removes (ADR 0053). */
final class BlockScenarios extends Scenarios {
    private static final Subject BLOCKS = new Subject(Relation.BLOCKS, "star");
    private static final Subject FOLLOWS = new Subject(FeatureWorkload.FOLLOWS, "star");
    private static final List<String> USERS =
            IntStream.range(0, 40).mapToObj(i -> "f" + i).toList();
    private static final int ACTIONS = 200;
    private static final long STEP_MILLIS = 50;

    @Script("users are blocked, are unblocked and follow in any region, while one region after another is isolated")
    void blocksAndFollowsAcrossPartitions() {
        startWithDisasters(Plan.faultFree(3).with(new ShardPlacement(4, 1)));
        FeatureWorkload users = new FeatureWorkload(cluster.world);
        SeededRandom random = new SeededRandom(1);
        // Whether each user is blocked, and whether they have followed since their last block or unblock.
        Map<String, Boolean> blocked = new HashMap<>();
        Map<String, Boolean> followed = new HashMap<>();
        for (int i = 0; i < ACTIONS; i++) {
            if (i % 40 == 0) {
                cluster.healLinks();
            } else if (i % 40 == 20) {
                cluster.isolate(random.below(3));
            }
            String user = random.pick(USERS);
            boolean follows = random.coin();
            boolean present = follows || blocked.merge(user, true, (old, first) -> !old);
            followed.put(user, follows);
            users.relate(random.pick(cluster.world.nodes), follows ? FOLLOWS : BLOCKS, user, present);
            step();
        }
        cluster.healLinks();
        IntStream.range(0, ACTIONS).forEach(i -> step());
        cluster.converge();
        followed.forEach((user, follows) -> {
            boolean present = cluster.world
                    .node(0)
                    .register(new RegisterKey(FOLLOWS, user))
                    .present();
            boolean isBlocked = blocked.getOrDefault(user, false);
            cluster.require("no blocked user is a follower", !isBlocked || !present);
            cluster.require("a follow after the end of a block is kept", isBlocked || !follows || present);
        });
    }

    /** Lets every node check every follower, and advances the time. */
    private void step() {
        for (SimNode node : cluster.world.nodes) {
            HybridTimestamp now = HybridTimestamp.ofMicros(node.clock.wallMicros());
            HybridTimestamp asOf = now;
            for (ShardView view : node.process().views()) {
                for (SimNode peer : cluster.world.nodes) {
                    HybridTimestamp until = peer == node
                            ? view.includedUntil()
                            : view.receivedUntil().getOrDefault(peer.id, HybridTimestamp.ZERO);
                    asOf = HybridTimestamp.min(asOf, until);
                }
            }
            HybridTimestamp known = cluster.world.mutation.blocksKnownUntil(asOf, now);
            List<PendingWrite> removals = USERS.stream()
                    .flatMap(user ->
                            Followers.removal(node.process().reader(), new RegisterKey(FOLLOWS, user), known).stream())
                    .map(PendingWrite::of)
                    .toList();
            node.process().write(removals, succeeded -> {});
        }
        cluster.run(STEP_MILLIS);
    }
}
