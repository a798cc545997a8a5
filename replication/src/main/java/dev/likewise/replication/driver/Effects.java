package dev.likewise.replication.driver;

import dev.likewise.replication.replica.Outcome;
import java.util.List;

/** Carries out the effects of durable steps. {@link CommittedStep#release} calls the methods in this order. */
public interface Effects {
    /** Publishes the counts and the view of one shard, and reports its faults. */
    void publish(Outcome outcome);

    /** Answers taps. Their counts are already published. */
    void answer(List<Outcome.Reply> replies);

    /**
     * Gives messages to the links. A link may lose whole messages.
     *
     * @param sends at least one
     */
    void send(List<ShardSend> sends);

    /** A message from one shard to the same shard of a peer. */
    record ShardSend(int shard, Outcome.Send send) {}
}
