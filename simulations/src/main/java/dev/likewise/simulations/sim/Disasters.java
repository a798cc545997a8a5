package dev.likewise.simulations.sim;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.LostTaps;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Loses, rolls back, restores and copies disks, and retires replicas. A node that must not go on starts over as a new
 * incarnation. Only one disaster is under way at a time: the next one comes when all nodes agree on the members.
 */
final class Disasters {
    private static final int COPY_PAUSE_MILLIS = 200;
    private static final int SAVED_MAX = 4;
    private static final int LOST_THEN_PERCENT = 40;
    private static final int LOST_AFTER_ANSWER_PERCENT = 30;
    private static final int ISOLATED_MAX_MILLIS = 3_000;

    /** The kinds of events. */
    enum Kind {
        /** Retires a running replica. */
        RETIRE,
        /** Destroys a disk. An empty node takes its place and retires the replica, or an operator retires it. */
        LOSE,
        /** Replaces the disk by an older copy, and does not tell the node. */
        ROLL_BACK,
        /**
         * Rolls a disk back so that its log forks: one peer hears what the node wrote before, and the other peers hear
         * what it writes afterwards.
         */
        FORK,
        /** Restores an older copy of the disk as a backup. The node starts over. */
        RESTORE,
        /** Starts a copy of the disk on another machine. */
        COPY,
        /** Cuts off two nodes together, destroys the disk of one, and retires the other, which still runs. */
        LOSE_AND_RETIRE
    }

    private static final List<Kind> KINDS = List.of(Kind.values());

    /**
     * How often disks and replicas fail.
     *
     * @param everyMillis the mean pause between two events
     * @param weights how often each {@link Kind} comes, in the order of the enum
     * @param spares the number of machines for copied disks
     */
    record Plan(int everyMillis, List<Integer> weights, int spares) {
        static final Plan NOTHING = new Plan(1, List.of(), 0);

        Plan {
            weights = List.copyOf(weights);
        }

        static Plan draw(Seeded random) {
            return new Plan(
                    random.pick(100, 300, 1_000),
                    KINDS.stream().map(kind -> random.pick(0, 1, 3, 10)).toList(),
                    random.pick(0, 1));
        }
    }

    private final World world;
    private final Plan plan;
    private final DisasterLaws laws;
    private final Seeded random;

    /** By node, copies of its disk, the newest first. */
    private final Map<Integer, Deque<SimNode.Aside>> saved = new TreeMap<>();

    /** Replicas that must not go on, and do not know it yet. */
    private final Set<ReplicaId> doubtful = new HashSet<>();

    /** Replicas whose disks are destroyed, and that are not retired at every node yet. */
    private final List<ReplicaId> lost = new ArrayList<>();

    private boolean over;

    Disasters(World world, Plan plan, DisasterLaws laws, Seeded random) {
        this.world = world;
        this.plan = plan;
        this.laws = laws;
        this.random = random;
    }

    void start() {
        afterMillis(1, 2 * plan.everyMillis(), () -> {
            if (!over) {
                strike();
                start();
            }
        });
        world.time.afterMillis(COPY_PAUSE_MILLIS, this::save);
    }

    private void afterMillis(int least, int most, Runnable action) {
        world.time.afterMillis(random.between((long) least, most), action);
    }

    /** Copies the disk of some node. */
    private void save() {
        SimNode node = random.pick(world.nodes);
        if (!over
                && !node.isAbsent()
                && node.process() != null
                && !node.process().isJoining()) {
            Deque<SimNode.Aside> kept = saved.computeIfAbsent(node.index, first -> new ArrayDeque<>());
            kept.addFirst(copyOf(node));
            if (kept.size() > SAVED_MAX) {
                kept.removeLast();
            }
        }
    }

    private static SimNode.Aside copyOf(SimNode node) {
        return new SimNode.Aside(node.id, node.store().copy());
    }

    private void strike() {
        doubtful.removeIf(id -> world.nodes.stream().noneMatch(node -> !node.isAbsent() && node.id.equals(id)));
        if (!doubtful.isEmpty() || !isSound()) {
            return;
        }
        int kind = random.weighted(plan.weights());
        List<SimNode> members = members();
        if (kind >= 0 && members.size() > 1) {
            strike(KINDS.get(kind), random.pick(members));
        }
    }

    private List<SimNode> members() {
        return world.nodes.stream()
                .filter(node -> !node.isAbsent() && node.hasBooted())
                .toList();
    }

    private List<SimNode> othersThan(SimNode node) {
        return members().stream().filter(other -> other != node).toList();
    }

    /** Whether all members run and are whole, agree on the members, and have different replica ids. */
    boolean isSound() {
        List<SimNode> members = members();
        Set<ReplicaId> ids = members.stream().map(node -> node.id).collect(Collectors.toSet());
        return lost.isEmpty()
                && ids.size() == members.size()
                && members.stream()
                        .allMatch(node -> isWhole(node)
                                && node.process().members().active().equals(ids));
    }

    private static boolean isWhole(SimNode node) {
        return node.process() != null
                && node.process().storeWorks()
                && !node.process().isJoining()
                && !node.seeksFormerLives
                && node.asides().isEmpty();
    }

    private void strike(Kind kind, SimNode node) {
        world.story.tell(LawBroken.ANY, () -> kind + " " + node.id);
        if (random.coin()) {
            isolate(node);
        }
        switch (kind) {
            case RETIRE -> retire(node);
            case LOSE -> lose(node);
            case ROLL_BACK -> saved(node).ifPresent(disk -> rollBack(node, disk));
            case FORK -> fork(node);
            case RESTORE -> saved(node).ifPresent(disk -> restore(node, disk));
            case COPY -> spare().ifPresent(spare -> copy(node, spare));
            case LOSE_AND_RETIRE -> loseAndRetire(node);
        }
    }

    /** Cuts the node off from some or all others for a while, so that few or no peers hear of its taps. */
    private void isolate(SimNode node) {
        boolean fromAll = random.coin();
        world.nodes.stream()
                .filter(other -> fromAll || random.coin())
                .forEach(other -> world.network.cuts.cutBoth(node.index, other.index));
        afterMillis(100, ISOLATED_MAX_MILLIS, () -> heal(node, world.nodes));
    }

    private void cut(SimNode node, List<SimNode> others) {
        others.forEach(other -> world.network.cuts.cutBoth(node.index, other.index));
    }

    private void heal(SimNode node, List<SimNode> others) {
        others.forEach(other -> world.network.cuts.heal(node.index, other.index));
    }

    /** Two other members must remain, so that one can give the retired node its data. */
    private void retire(SimNode node) {
        List<SimNode> others = othersThan(node);
        if (others.size() > 1) {
            world.counters.increment(Counter.RETIRED);
            random.pick(others).process().retire(node.id);
            doubtful.add(node.id);
        }
    }

    private void lose(SimNode node) {
        world.counters.increment(Counter.LOST);
        world.counters.add(Counter.LOST_STARTING_OVER, node.asides().isEmpty() ? 0 : 1);
        boolean knownToAll = doubtful.isEmpty() && isSound();
        // If the node has started over and has not joined yet, no peer knows that its former replica is gone.
        node.asides().forEach(former -> lost.add(former.id()));
        laws.destroy(node::vanish);
        boolean comesBack = random.coin();
        // A node that comes back retires its former life itself, if its first peer knows that life.
        if (!comesBack || !knownToAll) {
            lost.add(node.id);
            afterMillis(1, 2_000, this::retireLost);
        }
        if (comesBack) {
            afterMillis(1, 3_000, () -> {
                // Meanwhile a copied disk may have taken the place.
                if (node.isAbsent()) {
                    node.arrive();
                    node.boot();
                }
            });
        }
    }

    /** A node has just said that a sibling has a tap. Sometimes its disk is lost in this very moment. */
    void answeredInRegion(SimNode node) {
        if (!plan.equals(Plan.NOTHING) && random.chance(LOST_AFTER_ANSWER_PERCENT)) {
            world.time.after(0, () -> {
                if (!over
                        && doubtful.isEmpty()
                        && isSound()
                        && !node.isAbsent()
                        && members().size() > 1) {
                    world.counters.increment(Counter.LOST_AFTER_ANSWER);
                    world.story.tell(LawBroken.ANY, () -> "LOSE, right after an answer, " + node.id);
                    lose(node);
                }
            });
        }
    }

    private void loseAndRetire(SimNode node) {
        List<SimNode> others = othersThan(node);
        if (others.size() < 2) {
            return;
        }
        SimNode second = random.pick(others);
        List<SimNode> rest = others.stream().filter(other -> other != second).toList();
        ReplicaId id = node.id;
        doubtful.add(id);
        cut(node, rest);
        cut(second, rest);
        afterMillis(200, 1_500, () -> {
            if (!over) {
                world.counters.increment(Counter.RETIRED);
                lose(second);
                lost.add(id);
                retireLost();
            }
            afterMillis(500, ISOLATED_MAX_MILLIS, () -> {
                heal(node, rest);
                heal(second, rest);
            });
        });
    }

    /** Retires the lost replicas, again and again until every member knows it. */
    private void retireLost() {
        members().stream()
                .filter(node -> isWhole(node) && !node.process().members().isRetired(node.id))
                .findFirst()
                .ifPresent(node -> lost.forEach(id -> node.process().retire(id)));
        // A member that knows it may be the next one to be lost.
        lost.removeIf(id -> members().stream()
                .allMatch(node ->
                        node.process() != null && node.process().members().isRetired(id)));
        if (!lost.isEmpty()) {
            world.time.afterMillis(200, this::retireLost);
        }
    }

    private Optional<SimNode.Aside> saved(SimNode node) {
        List<SimNode.Aside> kept = List.copyOf(saved.getOrDefault(node.index, new ArrayDeque<>()));
        return kept.isEmpty() ? Optional.empty() : Optional.of(random.pick(kept));
    }

    /** Only with a disk of the same incarnation: the cluster knows that older ones are retired. */
    private void rollBack(SimNode node, SimNode.Aside disk) {
        if (!disk.id().equals(node.id)) {
            return;
        }
        world.counters.increment(Counter.ROLLED_BACK);
        node.crash(node.store().unsynced(), true);
        laws.destroy(() -> node.replaceStore(disk.store().copy()));
        doubtful.add(node.id);
        afterMillis(1, 1_000, node::boot);
        if (random.chance(LOST_THEN_PERCENT)) {
            afterMillis(500, 4_000, () -> loseForked(node, disk.id()));
        }
    }

    private void fork(SimNode node) {
        List<SimNode> others = othersThan(node);
        if (others.size() < 2) {
            return;
        }
        SimNode first = random.pick(others);
        List<SimNode> rest = others.stream().filter(other -> other != first).toList();
        SimNode.Aside disk = copyOf(node);
        doubtful.add(node.id);
        cut(node, rest);
        afterMillis(200, 1_500, () -> {
            heal(node, rest);
            if (node.process() != null && node.id.equals(disk.id())) {
                world.network.cuts.cutBoth(node.index, first.index);
                rollBack(node, disk);
                boolean onlyOne = rest.size() == 1 && random.coin();
                afterMillis(500, ISOLATED_MAX_MILLIS, () -> {
                    if (onlyOne) {
                        loseForked(rest.get(0), rest.get(0).id);
                    }
                    world.network.cuts.heal(node.index, first.index);
                });
            }
        });
    }

    /** Destroys a disk that may be the only one with a branch of a forked log. */
    private void loseForked(SimNode node, ReplicaId id) {
        if (!over && !node.isAbsent() && node.id.equals(id) && members().size() > 2) {
            world.story.tell(LawBroken.ANY, () -> "LOSE, forked " + id);
            lose(node);
        }
    }

    private void restore(SimNode node, SimNode.Aside disk) {
        world.counters.increment(Counter.RESTORED);
        ReplicaId gone = node.id;
        node.crash(node.store().unsynced(), true);
        laws.destroy(() -> {
            node.arriveWith(disk.store().copy(), disk.id());
            node.startOver();
        });
        if (!gone.equals(disk.id())) {
            lost.add(gone);
            afterMillis(1, 1_000, this::retireLost);
        }
        afterMillis(1, 1_000, node::boot);
    }

    private Optional<SimNode> spare() {
        return world.nodes.stream()
                .skip(world.nodes.size() - plan.spares())
                .filter(SimNode::isAbsent)
                .findFirst();
    }

    private void copy(SimNode node, SimNode spare) {
        world.counters.increment(Counter.COPIED);
        spare.arriveWith(node.store().copy(), node.id);
        doubtful.add(node.id);
        afterMillis(1, 1_000, spare::boot);
    }

    /** A process has learned that its replica must not go on. The node starts over. */
    void doubted(SimProcess process, String why) {
        SimNode node = process.node;
        afterMillis(0, 20, () -> {
            if (node.process() == process) {
                world.counters.increment(Counter.STARTED_OVER);
                world.story.tell(node.index, () -> "must not go on: " + why);
                node.crash();
                node.startOver();
                afterMillis(1, 500, node::boot);
            }
        });
    }

    void recovered(SimNode node, LostTaps.Tap tap, TapResult result) {
        laws.recovered(node, tap, result);
    }

    void unjudged(Set<RegisterKey> keys) {
        laws.unjudged(keys);
    }

    /** For a failure's report. */
    String state() {
        StringBuilder state = new StringBuilder("doubtful " + doubtful + ", lost " + lost + "; ");
        for (SimNode node : members()) {
            state.append(node.id).append(isWhole(node) ? " whole" : " not whole");
            if (node.process() != null) {
                state.append(' ').append(node.process().members());
            }
            state.append("; ");
        }
        return state.toString();
    }

    /** No disk fails any more. */
    void heal() {
        over = true;
    }
}
