package dev.likewise.replication.driver;

import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.store.NodeStore;
import java.util.ArrayList;
import java.util.List;

/**
 * A step that is committed but may not be durable yet. Its effects wait for a sync.
 *
 * @param outcomes one for each shard that took part
 * @param written whether the step wrote anything
 */
public record CommittedStep(List<Outcome> outcomes, boolean written) {
    /**
     * Makes steps durable with at most one sync. A step that wrote nothing needs no sync: it read only data of earlier
     * steps, and those are released first.
     *
     * @return whether the store was synced
     * @throws dev.likewise.replication.store.StoreException if the sync failed; the caller must not release the steps
     */
    public static boolean sync(List<CommittedStep> steps, NodeStore store) {
        boolean needed = steps.stream().anyMatch(CommittedStep::written);
        if (needed) {
            store.sync();
        }
        return needed;
    }

    /**
     * Runs the effects of durable steps: publishes counts, then answers taps, then sends messages. So a client that has
     * its answer reads a count that includes its tap.
     *
     * @param durable the steps, oldest first
     */
    public static void release(List<CommittedStep> durable, Effects effects) {
        List<Outcome.Reply> replies = new ArrayList<>();
        List<Effects.ShardSend> sends = new ArrayList<>();
        for (CommittedStep step : durable) {
            for (Outcome outcome : step.outcomes) {
                effects.publish(outcome);
                replies.addAll(outcome.replies());
                int shard = outcome.view().shard();
                outcome.sends().forEach(send -> sends.add(new Effects.ShardSend(shard, send)));
            }
        }
        effects.answer(replies);
        if (!sends.isEmpty()) {
            effects.send(sends);
        }
    }

    /** The taps that wait for an answer. */
    public List<Input.Tap> taps() {
        return outcomes.stream()
                .flatMap(outcome -> outcome.replies().stream())
                .map(Outcome.Reply::tap)
                .toList();
    }
}
