package dev.likewise.simulations.sim;

import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.feature.erasure.Erasure;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Requests erasures from cells with a map that may be outdated, and checks that an erasure which all called nodes have
 * accepted removes every like that was acknowledged before it.
 */
final class CellErasures {
    static final Subject POST = Subject.post("erased");
    static final Erasure OF_POST = new Erasure(Erasure.Kind.POST, POST.id());

    /** The only likes and follows that erasures concern. Each is sent once, so none may return after its erasure. */
    static final List<RegisterKey> LIKES = IntStream.range(0, 12)
            .boxed()
            .flatMap(user -> Stream.of(
                    RegisterKey.like(POST.id(), "e" + user),
                    new RegisterKey(new Subject(FeatureWorkload.FOLLOWS, "e" + (user + 1)), "e" + user)))
            .toList();

    private final World world;
    private final CellDiscussionInvariants discussions;
    private final Set<RegisterKey> acknowledged = new HashSet<>();
    private final Set<RegisterKey> erased = new HashSet<>();

    CellErasures(World world, CellDiscussionInvariants discussions) {
        this.world = world;
        this.discussions = discussions;
    }

    static Erasure ofUser(RegisterKey like) {
        return new Erasure(Erasure.Kind.USER, like.element());
    }

    /** Calls one node of every cell of a map and states that cell's range, as {@code likewise erase} does. */
    void requestEverywhere(Erasure erasure, CellMap map, Function<String, SimNode> nodeOfCell) {
        Runnable accepted = begin(erasure);
        Set<CellMap.Cell> awaited = new HashSet<>(map.cells());
        for (CellMap.Cell cell : map.cells()) {
            call(nodeOfCell.apply(cell.name()), erasure, Optional.of(cell.range()), () -> {
                awaited.remove(cell);
                if (awaited.isEmpty()) {
                    accepted.run();
                }
            });
        }
    }

    /** Calls one node without a range, as a back end does that knows nothing of cells. */
    void requestAt(SimNode node, Erasure erasure) {
        call(node, erasure, Optional.empty(), begin(erasure));
    }

    /** Returns the action that records the erasure as accepted. */
    private Runnable begin(Erasure erasure) {
        List<RegisterKey> likes = LIKES.stream()
                .filter(like -> Erasure.namedBy(like).contains(erasure))
                .toList();
        likes.stream().filter(world.cells.invariants::isPromised).forEach(acknowledged::add);
        likes.forEach(world.cells.invariants::mayBeRemoved);
        List<RegisterKey> covered =
                likes.stream().filter(acknowledged::contains).toList();
        Runnable inDiscussions = discussions.erasing(erasure);
        return () -> {
            world.counters.increment(Counter.ERASURES);
            world.trace.log(InvariantViolation.ANY, () -> "the erasure of " + erasure.id() + " is accepted");
            erased.addAll(covered);
            inDiscussions.run();
        };
    }

    private static void call(SimNode node, Erasure erasure, Optional<UserRange> stated, Runnable accepted) {
        if (node.process() != null && node.process().servesFeatures()) {
            node.process().eraser.request(erasure, stated, accepted);
        }
    }

    static boolean isOpenAt(SimNode node) {
        List<RegisterKey> requests = Stream.concat(
                        Stream.of(OF_POST), LIKES.stream().map(CellErasures::ofUser))
                .map(Erasure::requestKey)
                .toList();
        return node.process().reads().registers(requests).stream()
                .anyMatch(stored -> stored.register().present());
    }

    /** Checks a node without open requests, unless the operator may have lost a request or restored erased data. */
    void checkConverged(SimNode node) {
        for (RegisterKey like : CellInvariants.likesIn(node.store())) {
            if (erased.contains(like) && !world.cells.invariants.isDisturbed()) {
                throw new InvariantViolation(
                        "an accepted erasure removes the earlier likes of its id from every cell",
                        node,
                        world.shardOf(like),
                        "it has " + EventTrace.key(like));
            }
        }
    }
}
