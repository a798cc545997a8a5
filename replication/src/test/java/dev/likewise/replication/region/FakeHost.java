package dev.likewise.replication.region;

import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Records the calls that a {@link Region} makes to its host. */
public final class FakeHost implements Region.Host {
    final List<String> responses = new ArrayList<>();
    final List<Region.IncomingForward> incomingForwards = new ArrayList<>();
    final List<Region.Forwarded> counted = new ArrayList<>();
    private final Supplier<List<ShardView>> views;
    boolean serving = true;
    Homes homes = new Homes(List.of());

    public FakeHost(Supplier<List<ShardView>> views) {
        this.views = views;
    }

    @Override
    public boolean isOperational() {
        return serving;
    }

    @Override
    public List<ShardView> views() {
        return views.get();
    }

    @Override
    public void respond(List<StepOutcome.WriteReply> replies, Durability durability) {
        replies.forEach(reply -> responses.add(reply.write().key().element() + " " + durability.label()));
    }

    @Override
    public void fail(List<StepOutcome.WriteReply> replies) {
        replies.forEach(reply -> responses.add(reply.write().key().element() + " unconfirmed"));
    }

    @Override
    public void shortageChanged(Optional<Region.CopyShortage> shortage) {
        responses.add("shortage " + shortage.map(Enum::name).orElse("over"));
    }

    @Override
    public void serve(Region.IncomingForward incoming) {
        incomingForwards.add(incoming);
    }

    @Override
    public void changed(Homes now, List<Region.SiblingStatus> siblings) {
        homes = now;
    }

    @Override
    public void siblingServes(boolean any) {}

    @Override
    public void count(Region.Forwarded outcome) {
        counted.add(outcome);
    }
}
