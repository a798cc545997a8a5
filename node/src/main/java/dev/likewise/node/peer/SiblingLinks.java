package dev.likewise.node.peer;

import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.peer.PeerLinks.LocalNode;
import dev.likewise.replication.proto.ForwardAnswer;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Homes;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Now;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.ShardView;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Region} on the links' event loop, and lets other threads use it. Safe for all threads. */
public final class SiblingLinks implements Siblings, Region.Host {
    /** The period of ticks while something waits. A timeout can be longer than its setting by this much. */
    private static final long WAIT_TICK_MILLIS = 10;

    /**
     * What the region needs of the engine.
     *
     * @param serving whether the node takes taps
     * @param answers completes taps; must not block
     */
    public record Taking(BooleanSupplier serving, BiConsumer<List<Outcome.Reply>, Durability> answers) {}

    private static final Logger LOG = LoggerFactory.getLogger(SiblingLinks.class);

    private final PeerLinks links;
    private final LocalNode node;
    private final Supplier<Now> clock;
    private final Taking taking;
    private final Region region;
    private final AtomicLongArray forwards = new AtomicLongArray(Region.Forwarded.values().length);
    private volatile Homes homes = new Homes(List.of());
    private volatile List<Region.SiblingStatus> siblings = List.of();
    private volatile Consumer<Region.Visit> home = visit -> visit.reply().accept(ForwardAnswer.newBuilder());

    private final CountDownLatch arrived = new CountDownLatch(1);

    // Event loop only.
    private boolean tickPlanned;

    public SiblingLinks(
            Region.Settings settings, int shards, PeerLinks links, LocalNode node, Supplier<Now> clock, Taking taking) {
        this.links = links;
        this.node = node;
        this.clock = clock;
        this.taking = taking;
        this.region = new Region(settings, node.self(), shards, this);
    }

    /** The state machine, for {@code Gossip}. */
    public Region region() {
        return region;
    }

    /**
     * Runs an action once this node has what its siblings have. Call this once, after the links have started.
     *
     * @param blockMillis how long the caller waits for that; the action may run later
     */
    public void arrive(Runnable action, long blockMillis) {
        links.onLoop(() -> region.arrive(clock.get(), node.members(), inVain -> {
            if (!inVain.isEmpty()) {
                LOG.warn("This node serves though it may lack taps or receipts of {}: nothing more came", inVain);
            }
            action.run();
            arrived.countDown();
        }));
        try {
            if (!arrived.await(blockMillis, TimeUnit.MILLISECONDS) && areLinked()) {
                LOG.info("catching up: this node fetches what the other nodes of its region have");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether each sibling that serves or is in sync has acknowledged all records of this node. */
    public boolean haveAllRecords() {
        return siblings.stream()
                .filter(sibling -> sibling.serving() || sibling.inSync())
                .map(sibling -> ReplicaId.parse(sibling.replica()))
                .allMatch(sibling -> views().stream()
                        .allMatch(view -> view.peers().containsKey(sibling)
                                && view.peers().get(sibling).ackedSeq()
                                        >= view.applied().seq(node.self())));
    }

    /** The siblings whose link is up. */
    public List<Region.SiblingStatus> status() {
        return siblings;
    }

    /** How many tries to forward a request have ended in this way. */
    @SuppressWarnings("EnumOrdinal") // an index in memory only
    public long forwards(Region.Forwarded outcome) {
        return forwards.get(outcome.ordinal());
    }

    /**
     * Takes durable steps, to answer their taps when the siblings have them.
     *
     * @return false if there is no sibling to wait for; the caller answers the taps then
     */
    public boolean hold(List<Outcome> durable) {
        return areLinked()
                && links.onLoop(() -> {
                    Now now = clock.get();
                    durable.forEach(outcome -> region.durable(now, outcome));
                    planTick();
                });
    }

    @Override
    public boolean areLinked() {
        return !siblings.isEmpty();
    }

    @Override
    public boolean isHomeOf(String user) {
        return !areLinked()
                || (isServing()
                        && homes.of(user, List.of()).filter(node.self()::equals).isPresent());
    }

    @Override
    public void forward(Region.Errand errand) {
        boolean taken = links.onLoop(() -> {
            region.forward(clock.get(), errand);
            planTick();
        });
        if (!taken) {
            errand.takeHere(Fence.NONE);
        }
    }

    private void planTick() {
        if (!tickPlanned && region.isWaiting()) {
            tickPlanned = true;
            links.onLoopAfter(WAIT_TICK_MILLIS, () -> {
                tickPlanned = false;
                region.tick(clock.get());
                planTick();
            });
        }
    }

    @Override
    public void serveWith(Consumer<Region.Visit> receiver) {
        home = receiver;
    }

    // Calls from the region.

    @Override
    public boolean isServing() {
        return taking.serving().getAsBoolean();
    }

    @Override
    public List<ShardView> views() {
        return node.views().get();
    }

    @Override
    public void answer(List<Outcome.Reply> replies, Durability durability) {
        taking.answers().accept(replies, durability);
    }

    @Override
    public void serve(Region.Visit visit) {
        home.accept(new Region.Visit(
                visit.request(),
                visit.fence(),
                visit.transitMicros(),
                answer -> links.onLoop(() -> visit.reply().accept(answer))));
    }

    @Override
    public void changed(Homes now, List<Region.SiblingStatus> linked) {
        homes = now;
        siblings = linked;
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // an index in memory only
    public void count(Region.Forwarded outcome) {
        forwards.incrementAndGet(outcome.ordinal());
    }
}
