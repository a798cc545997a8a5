package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.ShardPlacement;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.NodeView.Freshness;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.service.Followers;
import dev.likewise.replication.replica.ShardView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Blocks race with follows. The production {@link Followers#removal} decides what each node removes (ADR 0053). */
final class BlockScenarios extends Scenarios {
    private static final Subject BLOCKS = new Subject(Relation.BLOCKS, "star");
    private static final Subject FOLLOWS = new Subject(FeatureWorkload.FOLLOWS, "star");
    private static final List<String> USERS =
            IntStream.range(0, 40).mapToObj(i -> "f" + i).toList();
    private static final int ACTIONS = 200;
    private static final long STEP_MILLIS = 50;
    private static final long BEHIND_MICROS = 5_000_000;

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
        steps(ACTIONS);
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

    @Script("follows race with blocks and unblocks in two regions, while a third region is unreachable")
    void blocksAndFollowsDuringAnOutage() {
        startWithDisasters(Plan.faultFree(3).with(new ShardPlacement(4, 1)));
        FeatureWorkload users = new FeatureWorkload(cluster.world);
        SimNode blocking = cluster.world.node(0);
        SimNode following = cluster.world.node(1);
        String blocked = USERS.get(0);
        String forgiven = USERS.get(1);
        String forgivenElsewhere = USERS.get(2);
        users.relate(blocking, BLOCKS, forgivenElsewhere, true);
        steps(20);
        cluster.isolate(0);
        users.relate(blocking, BLOCKS, blocked, true);
        users.relate(blocking, BLOCKS, forgiven, true);
        users.relate(cluster.world.node(2), BLOCKS, forgivenElsewhere, false);
        steps(20);
        cluster.isolate(2);
        users.relate(blocking, BLOCKS, forgiven, false);
        steps(1);
        List<String> racing = List.of(blocked, forgiven, forgivenElsewhere);
        racing.forEach(user -> users.relate(following, FOLLOWS, user, true));
        steps(ACTIONS);
        cluster.heal(0, 1);
        cluster.heal(1, 0);
        steps(ACTIONS);
        for (SimNode node : List.of(blocking, following)) {
            for (String user : racing) {
                cluster.require(
                        "an unrelated outage keeps no blocked follower, and removes no other",
                        node.register(new RegisterKey(FOLLOWS, user)).present() != user.equals(blocked));
            }
        }
        cluster.converge();
    }

    private void steps(int count) {
        IntStream.range(0, count).forEach(i -> step());
    }

    /** Lets every node check every follower, and advances the time. */
    private void step() {
        Mutation mutation = cluster.world.mutation;
        for (SimNode node : cluster.world.nodes) {
            HybridTimestamp now = HybridTimestamp.ofMicros(node.clock.wallMicros());
            HybridTimestamp asOf = now;
            SortedSet<String> behind = new TreeSet<>();
            for (ShardView view : node.process().views()) {
                for (SimNode peer : cluster.world.nodes) {
                    HybridTimestamp until = peer == node
                            ? view.includedUntil()
                            : view.receivedUntil().getOrDefault(peer.id, HybridTimestamp.ZERO);
                    asOf = HybridTimestamp.min(asOf, until);
                    if (now.micros() - until.micros() > BEHIND_MICROS) {
                        behind.add(peer.id.region());
                    }
                }
            }
            long knownMicros = mutation.blocksKnownUntil(asOf, now).micros();
            Freshness freshness = new Freshness(Instant.EPOCH.plus(knownMicros, ChronoUnit.MICROS), behind, Map.of());
            long nowMicros = mutation.awaitsAllRegions() ? knownMicros : now.micros();
            List<PendingWrite> removals = USERS.stream()
                    .map(user -> new RegisterKey(FOLLOWS, user))
                    .flatMap(key ->
                            Followers.removal(node.process().reader(), key, node.id.region(), freshness, nowMicros)
                                    .stream())
                    .map(PendingWrite::of)
                    .toList();
            node.process().write(removals, succeeded -> {});
        }
        cluster.run(STEP_MILLIS);
    }
}
