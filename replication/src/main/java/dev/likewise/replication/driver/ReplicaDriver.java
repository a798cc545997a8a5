package dev.likewise.replication.driver;

import dev.likewise.crdt.MemberTable;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.PeerView;
import dev.likewise.replication.replica.ShardView;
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
 * Runs the replicas of some shards: collects their inputs, steps them, and writes what they changed in one commit. Has no
 * thread and no clock. Not safe for threads: one thread owns it.
 */
public final class ReplicaDriver {
    /** Writes what a step has changed. */
    public interface Committer {
        /**
         * Writes all of it, or nothing.
         *
         * @param commits of the shards that have changed, may be empty
         * @param outcomes of all shards that were stepped
         * @return whether anything was written
         * @throws dev.likewise.replication.store.StoreException if nothing was written
         */
        boolean commit(List<Commit> commits, List<Outcome> outcomes);
    }

    /** One shard: its replica, what it gets next, and the links that stand. */
    private static final class Shard {
        private final int number;
        private final List<Input> inputs = new ArrayList<>();
        private final NavigableMap<ReplicaId, PeerView> linked = new TreeMap<>();
        private boolean allMet;
        private Stepper replica;

        private Shard(int number) {
            this.number = number;
        }
    }

    private final Stepper.Factory replicas;
    private final NavigableMap<Integer, Shard> shards = new TreeMap<>();

    /** Shards that have inputs, in the order in which the first one came. */
    private final List<Shard> touched = new ArrayList<>();

    /** Shards that have more to do than fitted in a step, the longest waiting first. */
    private final Set<Shard> unfinished = new LinkedHashSet<>();

    /**
     * A driver without replicas; {@link #load} makes them.
     *
     * @param numbers of the shards that no other driver steps, at least one
     */
    public ReplicaDriver(Collection<Integer> numbers, Stepper.Factory replicas) {
        this.replicas = replicas;
        numbers.forEach(number -> shards.put(number, new Shard(number)));
    }

    /**
     * Makes all replicas, or makes them again after the store has failed. Links that stand come up for each of them as its
     * next inputs, with what the peer said last. Records, acknowledgements and pulls may be lost at any time and are not
     * repeated.
     *
     * @param store open, and everything in it is durable
     * @param published gets the view of each new replica
     */
    public void load(NodeStore store, MemberTable members, Consumer<ShardView> published) {
        close();
        unfinished.clear();
        for (Shard shard : shards.values()) {
            shard.replica = replicas.make(shard.number, members, store.shard(shard.number));
            published.accept(shard.replica.view());
            shard.linked.forEach((peer, view) -> add(shard, new Input.PeerUp(peer, view)));
            if (shard.allMet) {
                add(shard, new Input.AllMet());
            }
        }
    }

    /** Gives back what the replicas hold of their store. */
    public void close() {
        for (Shard shard : shards.values()) {
            if (shard.replica != null) {
                shard.replica.close();
                shard.replica = null;
            }
        }
    }

    /** Takes an input for the next step. */
    public void take(int number, Input input) {
        Shard shard = shards.get(number);
        remember(shard, input);
        add(shard, input);
    }

    /** Tells all shards, in the next step, that time passes. */
    public void tick() {
        shards.values().forEach(shard -> add(shard, new Input.Tick()));
    }

    /**
     * Lets one shard go on, in the next step, with work that takes long: the one that has waited longest. A tap so waits for
     * one piece of such work at most, however many shards have some.
     */
    public void proceed() {
        Iterator<Shard> longest = unfinished.iterator();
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

    private static void remember(Shard shard, Input input) {
        if (input instanceof Input.PeerUp peer) {
            shard.linked.put(peer.peer(), peer.view());
        } else if (input instanceof Input.Report report) {
            shard.linked.computeIfPresent(report.from(), (peer, before) -> report.view());
        } else if (input instanceof Input.PeerDown peer) {
            shard.linked.remove(peer.peer());
        } else if (input instanceof Input.AllMet) {
            shard.allMet = true;
        }
    }

    /** Whether the next step has no inputs. */
    public boolean isIdle() {
        return touched.isEmpty();
    }

    /** Whether some shard waits for {@link #proceed}. */
    public boolean isUnfinished() {
        return !unfinished.isEmpty();
    }

    /**
     * Steps every shard that has inputs, and writes what all of them changed at once.
     *
     * @param now the time of the whole step
     * @return what waits for a sync
     * @throws dev.likewise.replication.store.StoreException if nothing was written, or the store cannot be read. The inputs
     *     are still there for {@link #abandon}, and the replicas must be made again.
     */
    public CommittedStep step(Now now, Committer committer) {
        List<Outcome> outcomes = new ArrayList<>(touched.size());
        List<Commit> commits = new ArrayList<>(touched.size());
        for (Shard shard : touched) {
            Outcome outcome = shard.replica.step(now, shard.inputs);
            outcomes.add(outcome);
            outcome.commit().ifPresent(commits::add);
            if (outcome.unfinished()) {
                unfinished.add(shard);
            }
        }
        boolean written = committer.commit(commits, outcomes);
        clear();
        return new CommittedStep(outcomes, written);
    }

    /** Forgets the inputs of a step that failed or cannot be made; gives back the taps among them, to be told so. */
    public List<Input.Tap> abandon() {
        List<Input.Tap> taps = new ArrayList<>();
        for (Shard shard : touched) {
            for (Input input : shard.inputs) {
                if (input instanceof Input.Tap tap) {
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
