package dev.likewise.node.runtime.cluster;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.runtime.engine.Engine;
import dev.likewise.node.runtime.engine.Lifecycle.Fault;
import dev.likewise.node.runtime.peer.PeerLinks;
import dev.likewise.node.telemetry.EnumCounters;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.replication.proto.ForwardResponseFrame;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Homes;
import dev.likewise.replication.region.IdempotencyExchange;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Region} state machine on the links' event loop and exposes it to other threads. Thread-safe. */
public final class SiblingLinks implements Siblings, Region.Host, Monitored {
    /** The tick period while anything is pending. A timeout can exceed its configured value by this much. */
    private static final long WAIT_TICK_MILLIS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(SiblingLinks.class);

    private final PeerLinks links;
    private final Engine engine;
    private final Region region;
    private final Region.Settings settings;
    private final LongAdder unconfirmed = new LongAdder();
    private final EnumCounters<Region.Forwarded> forwards = new EnumCounters<>(Region.Forwarded.class);
    private volatile Homes homes = new Homes(List.of());
    private volatile List<Region.SiblingStatus> siblings = List.of();
    private volatile boolean siblingServes;
    private volatile Consumer<Region.IncomingForward> home =
            incoming -> incoming.reply().accept(ForwardResponseFrame.newBuilder());

    private final CountDownLatch caughtUp = new CountDownLatch(1);

    // Event loop only.
    private boolean tickScheduled;

    public SiblingLinks(
            Region.Settings settings,
            int shards,
            PeerLinks links,
            IdempotencyExchange.Disk idempotencyRecords,
            Engine engine) {
        this.links = links;
        this.engine = engine;
        this.region = new Region(settings, engine.self(), shards, this, Optional.of(idempotencyRecords));
        this.settings = settings;
        region.shortage().ifPresent(shortage -> engine.lifecycle().raise(Fault.NO_SECOND_COPY, describe(shortage)));
    }

    /** The state machine, for {@code Gossip}. */
    public Region region() {
        return region;
    }

    /**
     * Runs an action once this node has caught up with its siblings. Call this once, after the links have started.
     *
     * @param blockMillis how long the caller waits for the catch-up; the action may run later
     */
    public void catchUp(Runnable action, long blockMillis) {
        links.onLoop(() -> region.startCatchUp(engine.clock().now(), engine::members, timedOut -> {
            if (!timedOut.isEmpty()) {
                LOG.warn(
                        "Serving although writes or idempotency records from {} may be missing: catch-up stalled",
                        timedOut);
            }
            action.run();
            region.shortage().ifPresent(shortage -> LOG.info("Not accepting writes yet: {}", describe(shortage)));
            caughtUp.countDown();
        }));
        try {
            if (!caughtUp.await(blockMillis, TimeUnit.MILLISECONDS) && areLinked()) {
                LOG.info("catching up with the other nodes of this region");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether every sibling that is serving or in sync has acknowledged all of this node's deltas. */
    public boolean haveAllDeltas() {
        return siblings.stream()
                .filter(sibling -> sibling.serving() || sibling.inSync())
                .map(sibling -> ReplicaId.parse(sibling.replica()))
                .allMatch(sibling -> views().stream()
                        .allMatch(view -> view.peers().containsKey(sibling)
                                && view.peers().get(sibling).ackedSeq()
                                        >= view.applied().seq(engine.self())));
    }

    /** The siblings whose link is up. */
    public List<Region.SiblingStatus> status() {
        return siblings;
    }

    /** Returns whether a sibling is known to accept writes, with or without a link. */
    public boolean isAnyServing() {
        return siblingServes;
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        out.counter("likewise_forwards_total", "Attempts to forward a request to its user's home node, by outcome.")
                .each("outcome", forwards);
        out.counter(
                        "likewise_writes_unconfirmed_total",
                        "Writes that failed because their second copy was not confirmed within acks-timeout.")
                .is(unconfirmed.sum());
    }

    /**
     * Holds back the responses of durable steps until other nodes have acknowledged them.
     *
     * @return false if there is nothing to wait for, in which case the caller must respond
     */
    public boolean hold(List<StepOutcome> durable) {
        boolean isStrict = acks().isStrict();
        boolean isHeld = (isStrict || areLinked())
                && links.onLoop(() -> {
                    Now now = engine.clock().now();
                    durable.forEach(outcome -> region.durable(now, outcome));
                    scheduleTick();
                });
        if (isStrict && !isHeld) {
            durable.forEach(outcome -> fail(outcome.replies()));
        }
        return isHeld || isStrict;
    }

    @Override
    public Durability acks() {
        return settings.acks();
    }

    @Override
    public boolean areLinked() {
        return !siblings.isEmpty();
    }

    @Override
    public boolean isHomeOf(String user) {
        return !areLinked()
                || (engine.notReady().isEmpty()
                        && homes.of(user, List.of())
                                .filter(engine.self()::equals)
                                .isPresent());
    }

    @Override
    public void forward(Region.OutgoingForward outgoing) {
        boolean taken = links.onLoop(() -> {
            region.forward(engine.clock().now(), outgoing);
            scheduleTick();
        });
        if (!taken) {
            outgoing.handleLocally(Fence.NONE);
        }
    }

    private void scheduleTick() {
        if (!tickScheduled && region.isWaiting()) {
            tickScheduled = true;
            links.onLoopAfter(WAIT_TICK_MILLIS, () -> {
                tickScheduled = false;
                region.tick(engine.clock().now());
                scheduleTick();
            });
        }
    }

    @Override
    public void serveWith(Consumer<Region.IncomingForward> receiver) {
        home = receiver;
    }

    // Calls from the region.

    @Override
    public boolean isOperational() {
        return engine.isOperational();
    }

    @Override
    public List<ShardView> views() {
        return engine.views();
    }

    @Override
    public void respond(List<StepOutcome.WriteReply> replies, Durability durability) {
        engine.respond(replies, durability);
    }

    @Override
    public void fail(List<StepOutcome.WriteReply> replies) {
        unconfirmed.add(replies.size());
        engine.fail(replies, new WriteErrors.UnconfirmedException(because("has confirmed the write in time")));
    }

    @Override
    public void shortageChanged(Optional<Region.CopyShortage> shortage) {
        if (shortage.isPresent()) {
            String reason = describe(shortage.get());
            engine.lifecycle().raise(Fault.NO_SECOND_COPY, reason);
            if (engine.isOperational()) {
                LOG.warn("Rejecting writes: {}", reason);
            }
        } else {
            engine.lifecycle().clear(Fault.NO_SECOND_COPY);
            LOG.info("A peer holds the second copy that acks {} requires", acks().label());
        }
    }

    private String describe(Region.CopyShortage shortage) {
        return because(
                switch (shortage) {
                    case NO_PEER -> "is connected";
                    case PEERS_BEHIND -> "has caught up with this node";
                });
    }

    private String because(String predicate) {
        String peer = acks() == Durability.TWO_REGIONS ? "node of another region" : "other node";
        return "acks is " + acks().label() + ", and no " + peer + " " + predicate;
    }

    @Override
    public void serve(Region.IncomingForward forward) {
        home.accept(new Region.IncomingForward(
                forward.request(),
                forward.fence(),
                forward.transitMicros(),
                response -> links.onLoop(() -> forward.reply().accept(response))));
    }

    @Override
    public void changed(Homes now, List<Region.SiblingStatus> linked) {
        homes = now;
        siblings = linked;
    }

    @Override
    public void siblingServes(boolean any) {
        siblingServes = any;
    }

    @Override
    public void count(Region.Forwarded outcome) {
        forwards.count(outcome);
    }
}
