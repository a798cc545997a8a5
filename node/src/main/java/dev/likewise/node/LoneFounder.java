package dev.likewise.node;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.VersionVector;
import dev.likewise.replication.replica.ShardView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Guards a node that began a cluster alone, with {@code found} and without peers. Such a node waits for nobody. But it
 * may have lost its disk while the flag was left on, and then the living cluster dials it. From that moment the node
 * must serve no count until it has what that peer had. Only the links' thread calls the methods.
 */
final class LoneFounder {
    private final ReplicaId self;
    private final Supplier<List<ShardView>> views;
    /** What the first peer had applied, for each shard that does not have it yet. */
    private final Map<Integer, VersionVector> owed = new HashMap<>();

    private MemberTable members;
    private boolean alone;

    /** @param settled whether the node has started without waiting for a snapshot */
    LoneFounder(ReplicaId self, MemberTable members, boolean settled, Supplier<List<ShardView>> views) {
        this.self = self;
        this.members = members;
        this.views = views;
        this.alone = settled && members.asMap().keySet().stream().allMatch(self::equals);
    }

    void membersChanged(MemberTable changed) {
        members = changed;
    }

    /**
     * A peer has connected, and has these records of a shard.
     *
     * @return whether the node has just learnt that it is behind
     */
    boolean met(int shard, VersionVector applied) {
        if (!alone || has(shard, applied) || !belongsElsewhere()) {
            return false;
        }
        boolean first = owed.isEmpty();
        owed.putIfAbsent(shard, applied);
        return first;
    }

    /** A node with likes of its own and no former life is a cluster of its own right, and goes on serving. */
    private boolean belongsElsewhere() {
        boolean livedBefore = members.asMap().keySet().stream()
                .anyMatch(other -> !other.equals(self)
                        && other.region().equals(self.region())
                        && other.node().equals(self.node()));
        return livedBefore
                || !owed.isEmpty()
                || views.get().stream().allMatch(view -> view.applied().asMap().isEmpty());
    }

    private boolean has(int shard, VersionVector wanted) {
        ShardView view = views.get().get(shard);
        return wanted.asMap().keySet().stream()
                .allMatch(origin -> view.applied().seq(origin) >= wanted.seq(origin));
    }

    /** Whether the node has all that it owed. Call it after {@link #met} has said true, until it says true too. */
    boolean hasCaughtUp() {
        owed.entrySet()
                .removeIf(entry -> has(entry.getKey(), entry.getValue())
                        && !views.get().get(entry.getKey()).pending());
        alone = !owed.isEmpty();
        return !alone;
    }
}
