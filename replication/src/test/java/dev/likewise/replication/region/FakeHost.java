package dev.likewise.replication.region;

import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.ShardView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Writes down what a {@link Region} asks of its node. */
public final class FakeHost implements Region.Host {
    final List<String> answers = new ArrayList<>();
    final List<Region.Visit> visits = new ArrayList<>();
    final List<Region.Forwarded> counted = new ArrayList<>();
    private final Supplier<List<ShardView>> views;
    boolean serving = true;
    Homes homes = new Homes(List.of());

    public FakeHost(Supplier<List<ShardView>> views) {
        this.views = views;
    }

    @Override
    public boolean isServing() {
        return serving;
    }

    @Override
    public List<ShardView> views() {
        return views.get();
    }

    @Override
    public void answer(List<Outcome.Reply> replies, Durability durability) {
        replies.forEach(reply -> answers.add(reply.tap().key().member() + " " + durability.label()));
    }

    @Override
    public void serve(Region.Visit visit) {
        visits.add(visit);
    }

    @Override
    public void changed(Homes now, List<Region.SiblingStatus> siblings) {
        homes = now;
    }

    @Override
    public void count(Region.Forwarded outcome) {
        counted.add(outcome);
    }
}
