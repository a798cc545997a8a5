package dev.likewise.simulations.sim;

import dev.likewise.crdt.PnCounter;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** What a node publishes as counts: never a half merged count, never less than 0, and at rest what its store holds. */
final class CountLaws {
    private record Place(int shard, Subject subject) {}

    private final World world;

    /** By node, the columns that were published last. */
    private final List<Map<Place, PnVector>> published = new ArrayList<>();

    /** By node, the columns that peers sent ahead of their records, and whose records are still missing. */
    private final List<Map<Place, PnVector>> ahead = new ArrayList<>();

    CountLaws(World world) {
        this.world = world;
        for (int node = 0; node < world.plan.nodes(); node++) {
            published.add(new LinkedHashMap<>());
            ahead.add(new LinkedHashMap<>());
        }
    }

    void committed(SimNode node, Outcome outcome, boolean merging) {
        if (!merging) {
            return;
        }
        Set<Subject> tapped = outcome.replies().stream()
                .map(reply -> reply.tap().key().subject())
                .collect(Collectors.toSet());
        if (!tapped.containsAll(outcome.counts().keySet())) {
            throw new LawBroken(
                    "while a snapshot is being merged no count is published but those that a tap here has moved",
                    node,
                    outcome.view().shard(),
                    outcome.counts().toString());
        }
    }

    void released(SimNode node, Outcome outcome) {
        int shard = outcome.view().shard();
        Map<Place, PnVector> counts = published.get(node.index);
        if (outcome.recount()) {
            counts.keySet().removeIf(place -> place.shard() == shard);
        }
        outcome.counts().forEach((subject, columns) -> {
            requireNotNegative(node, shard, subject, columns);
            counts.put(new Place(shard, subject), columns);
        });
        outcome.ahead().forEach((subject, columns) -> {
            columns.forEach((origin, column) -> requireOnDisk(node, shard, subject, origin, column));
            if (columns.isEmpty()) {
                ahead.get(node.index).remove(new Place(shard, subject));
            } else {
                ahead.get(node.index).put(new Place(shard, subject), columns);
            }
        });
    }

    static void requireNotNegative(SimNode node, int shard, Subject subject, PnVector columns) {
        if (columns.count() < 0) {
            throw new LawBroken("no negative count is served", node, shard, subject + ": " + columns);
        }
    }

    private void requireOnDisk(SimNode node, int shard, Subject subject, ReplicaId origin, PnCounter shown) {
        PnCounter held = world.nodes.stream()
                .filter(other -> other.id.equals(origin.owner()))
                .map(other -> other.store().shard(shard).columns(subject).column(origin))
                .findFirst()
                .orElse(PnCounter.ZERO);
        if (!held.covers(shown) || origin.owner().equals(node.id)) {
            throw new LawBroken(
                    "what is shown ahead is on its origin's disk",
                    node,
                    shard,
                    subject + " of " + origin + ": " + shown + ", its own is " + held);
        }
    }

    /** The published counts are gone with the process, or with the replicas. */
    void reloaded(SimNode node) {
        published.get(node.index).clear();
        ahead.get(node.index).clear();
    }

    void atRest(SimNode node) {
        published.get(node.index).forEach((place, columns) -> {
            if (!columns.equals(node.store().shard(place.shard()).columns(place.subject()))) {
                throw new LawBroken(
                        "at rest the count that was published last is what the store has",
                        node,
                        place.shard(),
                        place.subject() + ": " + columns);
            }
        });
        ahead.get(node.index).forEach((place, columns) -> {
            throw new LawBroken(
                    "at rest nothing is shown ahead of the columns",
                    node,
                    place.shard(),
                    place.subject() + ": " + columns);
        });
    }
}
