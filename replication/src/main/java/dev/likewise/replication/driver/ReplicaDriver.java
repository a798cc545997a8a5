package dev.likewise.replication.driver;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.Stepper;
import dev.likewise.replication.store.Commit;
import dev.likewise.replication.store.NodeStore;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs the replicas of a set of shards: collects their inputs, steps them, and writes their changes in one commit. The
 * node and the simulator both use this class. It has no thread or clock of its own and is not thread-safe.
 */
public final class ReplicaDriver {
    /** Writes what a step has changed. */
    public interface Committer {
        /**
         * Writes all commits atomically.
         *
         * @param commits one for each shard that has changed; may be empty
         * @param outcomes one for each shard that took part in the step
         * @return whether anything was written
         * @throws dev.likewise.replication.store.StoreException if the write failed; nothing was written
         */
        boolean commit(List<Commit> commits, List<StepOutcome> outcomes);
    }

    /** One shard's replica, its queued inputs, and the link state that must be replayed to a reloaded replica. */
    private static final class Shard {
        private final int number;
        private final List<Input> inputs = new ArrayList<>();
        private final NavigableMap<ReplicaId, PeerView> linked = new TreeMap<>();
        private boolean allPeersContacted;
        private Stepper replica;

        private Shard(int number) {
            this.number = number;
        }
    }

    private final Stepper.Factory replicas;
    private final NavigableMap<Integer, Shard> shards = new TreeMap<>();

    /** The shards that have inputs, in the order of their first input. */
    private final List<Shard> touched = new ArrayList<>();

    /** The shards with unfinished work, longest waiting first. */
    private final Set<Shard> unfinished = new LinkedHashSet<>();

    /** The same for the shards whose work is {@linkplain Stepper#hasOnlyUpkeep only upkeep}. */
    private final Set<Shard> upkeep = new LinkedHashSet<>();

    /**
     * Creates a driver without replicas; {@link #load} creates them.
     *
     * @param numbers the shards of this driver, at least one; no other driver may step them
     */
    public ReplicaDriver(Collection<Integer> numbers, Stepper.Factory replicas) {
        this.replicas = replicas;
        numbers.forEach(number -> shards.put(number, new Shard(number)));
    }

    /**
     * Creates all replicas, at startup and after a store failure. Each replica receives an {@link Input.PeerUp} with
     * the last report of each connected peer. Messages are not replayed, because the protocol tolerates their loss.
     *
     * @param store an open store whose content is durable
     * @param published receives the view of each new replica
     */
    public void load(NodeStore store, MemberTable members, Consumer<ShardView> published) {
        close();
        unfinished.clear();
        upkeep.clear();
        for (Shard shard : shards.values()) {
            shard.replica = replicas.make(shard.number, members, store.shard(shard.number));
            published.accept(shard.replica.view());
            shard.linked.forEach((peer, view) -> add(shard, new Input.PeerUp(peer, view)));
            if (shard.allPeersContacted) {
                add(shard, new Input.AllPeersContacted());
            }
        }
    }

    /** Closes the replicas, which releases their read snapshots. */
    public void close() {
        for (Shard shard : shards.values()) {
            if (shard.replica != null) {
                shard.replica.close();
                shard.replica = null;
            }
        }
    }

    /** Queues an input for the next step. */
    public void enqueue(int number, Input input) {
        Shard shard = shards.get(number);
        trackLinkState(shard, input);
        add(shard, input);
    }

    /** Queues a tick for every shard. */
    public void tick() {
        shards.values().forEach(shard -> add(shard, new Input.Tick()));
    }

    /**
     * Schedules one increment of background work for the shard that has waited longest. A write is thus delayed by at
     * most one increment, even if many shards have such work.
     */
    public void scheduleBackgroundWork() {
        proceed(unfinished);
    }

    /** Like {@link #scheduleBackgroundWork}, for upkeep. The caller limits its share of the time. */
    public void scheduleUpkeep() {
        proceed(upkeep);
    }

    /** Whether any shard is waiting for {@link #scheduleUpkeep}. */
    public boolean hasUpkeep() {
        return !upkeep.isEmpty();
    }

    private void proceed(Set<Shard> waiting) {
        Iterator<Shard> longest = waiting.iterator();
        if (longest.hasNext()) {
            add(longest.next(), new Input.Proceed());
            longest.remove();
        }
    }

    private void add(Shard shard, Input input) {
        if (shard.inputs.isEmpty()) {
            touched.add(shard);
        }
        shard.inputs.add(input);
    }

    private static void trackLinkState(Shard shard, Input input) {
        if (input instanceof Input.PeerUp peer) {
            shard.linked.put(peer.peer(), peer.view());
        } else if (input instanceof Input.PeerReport report) {
            shard.linked.computeIfPresent(report.from(), (peer, before) -> report.view());
        } else if (input instanceof Input.PeerDown peer) {
            shard.linked.remove(peer.peer());
        } else if (input instanceof Input.AllPeersContacted) {
            shard.allPeersContacted = true;
        }
    }

    /** Whether the next step has no inputs. */
    public boolean isIdle() {
        return touched.isEmpty();
    }

    /** Whether any shard is waiting for {@link #scheduleBackgroundWork}. */
    public boolean hasBackgroundWork() {
        return !unfinished.isEmpty();
    }

    /**
     * Steps every shard that has inputs, and commits all changes at once.
     *
     * @param now the time of the whole step
     * @return the step, which now waits for a sync
     * @throws dev.likewise.replication.store.StoreException if a read or the commit failed. The caller must then
     *     {@link #abandon} the inputs and {@link #load} the replicas again.
     */
    public CommittedStep step(Now now, Committer committer) {
        List<StepOutcome> outcomes = new ArrayList<>(touched.size());
        List<Commit> commits = new ArrayList<>(touched.size());
        for (Shard shard : touched) {
            StepOutcome outcome = shard.replica.step(now, shard.inputs);
            outcomes.add(outcome);
            outcome.commit().ifPresent(commits::add);
            if (outcome.unfinished()) {
                (shard.replica.hasOnlyUpkeep() ? upkeep : unfinished).add(shard);
            }
        }
        boolean written = committer.commit(commits, outcomes);
        clear();
        return new CommittedStep(outcomes, written);
    }

    /** Discards the inputs of a step that failed or cannot run, and returns its writes so the caller can fail them. */
    public List<Input.LocalWrite> abandon() {
        List<Input.LocalWrite> taps = new ArrayList<>();
        for (Shard shard : touched) {
            for (Input input : shard.inputs) {
                if (input instanceof Input.LocalWrite tap) {
                    taps.add(tap);
                }
            }
        }
        clear();
        return taps;
    }

    private void clear() {
        touched.forEach(shard -> shard.inputs.clear());
        touched.clear();
    }
}
