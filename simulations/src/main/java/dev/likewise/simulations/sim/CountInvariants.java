package dev.likewise.simulations.sim;

import dev.likewise.crdt.CounterEntry;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.replica.StepOutcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Checks published counts: they are never partially merged or negative, and match the store after convergence. */
final class CountInvariants {
    private record ShardSubject(int shard, Subject subject) {}

    private final World world;

    /** For each node, the most recently published counter entries. */
    private final List<Map<ShardSubject, PnVector>> published = new ArrayList<>();

    /** For each node, the counter entries from the count lane whose deltas have not arrived yet. */
    private final List<Map<ShardSubject, PnVector>> ahead = new ArrayList<>();

    CountInvariants(World world) {
        this.world = world;
        for (int node = 0; node < world.plan.nodes(); node++) {
            published.add(new LinkedHashMap<>());
            ahead.add(new LinkedHashMap<>());
        }
    }

    void committed(SimNode node, StepOutcome outcome, boolean merging) {
        if (!merging) {
            return;
        }
        Set<Subject> tapped = outcome.replies().stream()
                .map(reply -> reply.write().key().subject())
                .collect(Collectors.toSet());
        if (!tapped.containsAll(outcome.counts().keySet())) {
            throw new InvariantViolation(
                    "during a snapshot merge only counts that a local tap has changed are published",
                    node,
                    outcome.view().shard(),
                    outcome.counts().toString());
        }
    }

    void released(SimNode node, StepOutcome outcome) {
        int shard = outcome.view().shard();
        Map<ShardSubject, PnVector> counts = published.get(node.index);
        if (outcome.recount()) {
            counts.keySet().removeIf(counter -> counter.shard() == shard);
        }
        outcome.counts().forEach((subject, entries) -> {
            requireNotNegative(node, shard, subject, entries);
            counts.put(new ShardSubject(shard, subject), entries);
        });
        outcome.laneEntries().forEach((subject, entries) -> {
            entries.forEach((origin, entry) -> requireOnDisk(node, shard, subject, origin, entry));
            if (entries.isEmpty()) {
                ahead.get(node.index).remove(new ShardSubject(shard, subject));
            } else {
                ahead.get(node.index).put(new ShardSubject(shard, subject), entries);
            }
        });
    }

    static void requireNotNegative(SimNode node, int shard, Subject subject, PnVector entries) {
        if (entries.count() < 0) {
            throw new InvariantViolation("no negative count is served", node, shard, subject + ": " + entries);
        }
    }

    private void requireOnDisk(SimNode node, int shard, Subject subject, ReplicaId origin, CounterEntry shown) {
        CounterEntry held = world.nodes.stream()
                .filter(other -> other.id.equals(origin.owner()))
                .map(other -> other.store().shard(shard).counterEntries(subject).counterEntry(origin))
                .findFirst()
                .orElse(CounterEntry.ZERO);
        if (!held.covers(shown) || origin.owner().equals(node.id)) {
            throw new InvariantViolation(
                    "a value from the count lane is on its origin's disk",
                    node,
                    shard,
                    subject + " of " + origin + ": " + shown + ", its own is " + held);
        }
    }

    /** Discards the published counts, which do not outlive the process or its replicas. */
    void reloaded(SimNode node) {
        published.get(node.index).clear();
        ahead.get(node.index).clear();
    }

    void checkConverged(SimNode node) {
        published.get(node.index).forEach((counter, entries) -> {
            if (!entries.equals(node.store().shard(counter.shard()).counterEntries(counter.subject()))) {
                throw new InvariantViolation(
                        "after convergence the published count equals the stored count",
                        node,
                        counter.shard(),
                        counter.subject() + ": " + entries);
            }
        });
        ahead.get(node.index).forEach((counter, entries) -> {
            throw new InvariantViolation(
                    "after convergence no value from the count lane remains",
                    node,
                    counter.shard(),
                    counter.subject() + ": " + entries);
        });
    }
}
