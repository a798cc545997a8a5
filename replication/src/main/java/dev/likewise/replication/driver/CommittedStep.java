package dev.likewise.replication.driver;

import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.store.NodeStore;
import java.util.ArrayList;
import java.util.List;

/**
 * What one step of a driver wrote, and the effects that wait until that is durable.
 *
 * @param outcomes of the shards that were stepped, one each
 * @param written whether the step wrote anything
 */
public record CommittedStep(List<Outcome> outcomes, boolean written) {
    /**
     * Makes steps durable, with one sync at the most. A step that wrote nothing needs none: what it saw was written by steps
     * before it, and those were released before it.
     *
     * @return whether the store was synced
     * @throws dev.likewise.replication.store.StoreException if the steps may not be durable; then none may be released
     */
    public static boolean sync(List<CommittedStep> steps, NodeStore store) {
        boolean needed = steps.stream().anyMatch(CommittedStep::written);
        if (needed) {
            store.sync();
        }
        return needed;
    }

    /**
     * Lets the effects of durable steps happen: first everything is published, then taps are answered, then messages leave.
     * So a client that has its answer reads a count that has its tap in it.
     *
     * @param durable in the order in which they were made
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
