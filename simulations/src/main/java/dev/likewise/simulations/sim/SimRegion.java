package dev.likewise.simulations.sim;

import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardResponseFrame;
import dev.likewise.replication.proto.ForwardedTap;
import dev.likewise.replication.proto.ForwardedTapResponse;
import dev.likewise.replication.proto.Problem;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Homes;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.wire.IdempotencyEntries;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The path of a tap through one process, around the production {@link Region}. It replaces the node's
 * {@code SiblingLinks}, {@code Forwarding} and {@code TapService}. A forwarded frame carries the real fence and the
 * real response, but identifies its tap only by the request number.
 */
final class SimRegion implements Region.Host {
    /** The tick interval while a request is waiting, as in production. */
    static final long WAIT_TICK_MILLIS = 10;

    /** One in this many requests stands for one that has omitted writes, such as a repeated import. */
    private static final int AWAITS_ALL_ONE_IN = 7;

    final Region region;
    private final World world;
    private final SimProcess process;
    private final SimNode node;
    private final Set<Request> entered = new LinkedHashSet<>();

    /** For each idempotency key, the attempts that await a response. Only the first one is executing. */
    private final Map<IdempotencyKey, Deque<Attempt>> claims = new HashMap<>();

    private final Set<Attempt> unacknowledged = new LinkedHashSet<>();
    private Homes homes = new Homes(List.of());
    private List<Region.SiblingStatus> siblings = List.of();
    private boolean siblingServes;
    private boolean isShortOfCopies;
    private boolean tickScheduled;

    SimRegion(World world, SimProcess process) {
        this.world = world;
        this.process = process;
        this.node = process.node;
        Plan.Regions plan = world.plan.regions();
        Region.Settings settings = new Region.Settings(
                plan.acks(),
                plan.acksTimeoutMillis(),
                plan.forwardTimeoutMillis(),
                world.plan.links().heartbeatMillis());
        region = new Region(world.mutation.regionSettings(settings), node.id, world.shards(), this);
        isShortOfCopies = region.shortage().isPresent();
    }

    Homes homes() {
        return homes;
    }

    @Override
    public void changed(Homes now, List<Region.SiblingStatus> linked) {
        homes = now;
        siblings = linked;
        if (world.plan.hasSiblings()) {
            world.trace.log(node.index, () -> "home nodes are " + now.nodes() + describe(linked));
        }
    }

    @Override
    public void siblingServes(boolean any) {
        siblingServes = any;
    }

    @Override
    public void shortageChanged(Optional<Region.CopyShortage> shortage) {
        isShortOfCopies = shortage.isPresent();
        world.trace.log(
                node.index,
                () -> "shortage of second copies: "
                        + shortage.map(EventTrace::words).orElse("none"));
    }

    /** Whether the node rejects writes and leaves its load balancer for that reason. */
    boolean yieldsToSibling() {
        return !region.isServing() && siblingServes;
    }

    private static String describe(List<Region.SiblingStatus> linked) {
        return linked.stream()
                .map(sibling -> "; " + sibling.replica() + (sibling.serving() ? " is serving" : " is not serving")
                        + (sibling.inSync() ? ", in sync" : ", behind"))
                .collect(Collectors.joining());
    }

    @Override
    public boolean isOperational() {
        return process.acceptsWrites() && process.storeHealthy();
    }

    @Override
    public List<ShardView> views() {
        return process.views();
    }

    private void scheduleTick() {
        if (!tickScheduled && region.isWaiting()) {
            tickScheduled = true;
            process.after(1_000 * WAIT_TICK_MILLIS, () -> {
                tickScheduled = false;
                region.tick(node.clock.now());
                scheduleTick();
            });
        }
    }

    // ---- as the entry node ----

    void enter(Request request) {
        entered.add(request);
        if (siblings.isEmpty() || !world.mutation.forwards()) {
            new Outgoing(request).handleLocally(Fence.NONE);
            return;
        }
        process.run(() -> {
            Outgoing outgoing = new Outgoing(request);
            region.forward(node.clock.now(), outgoing);
            world.regionInvariants.forwarded(process, request, () -> outgoing.returned);
            scheduleTick();
        });
    }

    private final class Outgoing implements Region.OutgoingForward {
        private final Request request;
        private final long enteredAt = world.time.now();

        /** Whether the region has returned the request to the entry node. */
        private boolean returned;

        private Outgoing(Request request) {
            this.request = request;
        }

        @Override
        public String user() {
            return request.tap.key().element();
        }

        @Override
        public void describe(ForwardFrame.Builder forward) {
            world.trace.log(node.index, () -> "forwards " + request);
            forward.setTap(
                    ForwardedTap.newBuilder().setKeyLow(request.number).setWaitedMicros(world.time.now() - enteredAt));
            world.mutation.forward(forward);
        }

        @Override
        public void responded(ForwardResponseFrame response) {
            returned = true;
            if (response.hasProblem()) {
                end(null);
                return;
            }
            end(request.attempts.stream()
                    .filter(attempt -> attempt.state() == Attempt.State.RESPONDED && !attempt.isRejected())
                    .filter(attempt -> responseOf(attempt).equals(response.getTap()))
                    .reduce((first, second) -> second)
                    .orElseThrow(
                            () -> new InvariantViolation("a response belongs to its request", request.toString())));
        }

        @Override
        public void handleLocally(Fence fence) {
            returned = true;
            execute(
                    request,
                    fence,
                    world.time.now() - enteredAt,
                    attempt -> end(attempt.state() == Attempt.State.RESPONDED ? attempt : null));
        }

        private void end(Attempt response) {
            entered.remove(request);
            request.end(response);
            if (response != null) {
                world.regionInvariants.respondedToUser(request);
            }
        }
    }

    @Override
    public void count(Region.Forwarded outcome) {
        world.counters.increment(
                switch (outcome) {
                    case RESPONDED -> Counter.FORWARDED;
                    case DECLINED, FULL -> Counter.DECLINED;
                    case TIMEOUT -> Counter.FAILOVERS;
                });
    }

    // ---- as the home ----

    @Override
    public void serve(Region.IncomingForward incoming) {
        ForwardedTap tap = incoming.request().getTap();
        execute(
                world.requests.get((int) tap.getKeyLow()),
                incoming.fence(),
                tap.getWaitedMicros() + incoming.transitMicros(),
                attempt -> reply(incoming, attempt));
    }

    /** Sends no response for a tap that may be on disk, so that the next node executes it above the fence. */
    private static void reply(Region.IncomingForward incoming, Attempt attempt) {
        if (attempt.state() == Attempt.State.RESPONDED && !attempt.isRejected()) {
            incoming.reply().accept(ForwardResponseFrame.newBuilder().setTap(responseOf(attempt)));
        } else if (attempt.isUnconfirmed()) {
            incoming.reply().accept(ForwardResponseFrame.newBuilder().setProblem(Problem.getDefaultInstance()));
        } else if (attempt.state() != Attempt.State.UNKNOWN) {
            incoming.reply().accept(ForwardResponseFrame.newBuilder());
        }
    }

    private static ForwardedTapResponse responseOf(Attempt attempt) {
        return ForwardedTapResponse.newBuilder()
                .setOutcome(IdempotencyEntries.entry(attempt.outcome()))
                .setDurability(attempt.durability().toWire())
                .setReplayed(!attempt.writes())
                .build();
    }

    private void execute(Request request, Fence fence, long forwardedMicros, Consumer<Attempt> onAttempt) {
        Optional<RegisterMutator> change = world.mutation.change(request.tap.operation());
        HybridTimestamp predecessor = world.mutation.predecessor(request.tap.predecessor());
        Fence bounds = world.mutation.fence(fence);
        Attempt attempt = new Attempt(request, change, node.id, bounds, predecessor, forwardedMicros, ended -> {
            unacknowledged.remove(ended);
            onAttempt.accept(ended);
            request.tap.idempotencyKey().ifPresent(this::release);
        });
        request.attempts.add(attempt);
        unacknowledged.add(attempt);
        if (request.tap.idempotencyKey().map(key -> claim(key, attempt)).orElse(true)) {
            submit(attempt);
        }
    }

    /** Returns false if the attempt must wait for an earlier one with its key. */
    private boolean claim(IdempotencyKey key, Attempt attempt) {
        Deque<Attempt> queue = claims.computeIfAbsent(key, first -> new ArrayDeque<>());
        queue.addLast(attempt);
        return queue.size() == 1;
    }

    private void release(IdempotencyKey key) {
        Deque<Attempt> queue = claims.get(key);
        queue.removeFirst();
        Attempt next = queue.peekFirst();
        if (next != null) {
            process.after(0, () -> submit(next));
        }
    }

    private void submit(Attempt attempt) {
        Optional<IdempotencyKey> key = attempt.request.tap.idempotencyKey();
        if (!process.acceptsWrites() || isShortOfCopies || (key.isPresent() && !process.storeHealthy())) {
            attempt.end(Attempt.State.REJECTED);
            return;
        }
        key.filter(any -> world.mutation.readsIdempotencyRecords())
                .flatMap(wanted -> node.idempotencyRecords.find(wanted, views()))
                .ifPresent(attempt::replay);
        world.regionInvariants.submitted(process, attempt);
        if (attempt.request.number % AWAITS_ALL_ONE_IN == AWAITS_ALL_ONE_IN - 1) {
            world.durabilityInvariants.vouchesForAll(process, attempt);
            attempt.awaitsAllWrites = world.mutation.awaitsAllWrites();
        }
        process.deliver(attempt);
    }

    /** Accepts a durable step, whose taps are acknowledged when other nodes have them. */
    void durable(StepOutcome outcome) {
        if (siblings.isEmpty() && !world.plan.regions().acks().isStrict()) {
            respond(outcome.replies(), Durability.NODE);
        } else {
            world.mutation.hold(this, node.clock.now(), outcome);
            world.regionInvariants.held(process, outcome);
            scheduleTick();
        }
    }

    @Override
    public void respond(List<StepOutcome.WriteReply> replies, Durability durability) {
        for (Attempt attempt : Attempt.allOf(replies)) {
            world.regionInvariants.responded(node, attempt, durability);
            world.durabilityInvariants.responded(node, attempt);
            attempt.respond(durability);
            if (durability != Durability.NODE && world.disasters != null) {
                world.disasters.mayLose(node, "a response");
            }
        }
    }

    @Override
    public void fail(List<StepOutcome.WriteReply> replies) {
        for (Attempt attempt : Attempt.allOf(world.mutation.unconfirmed(this, replies))) {
            world.trace.log(node.index, world.shardOf(attempt.key()), () -> "has no second copy of " + attempt.request);
            world.counters.increment(Counter.UNCONFIRMED);
            attempt.failUnconfirmed();
        }
    }

    /** Handles the end of the process. The outcome of unacknowledged taps is unknown. */
    void die() {
        List.copyOf(unacknowledged).forEach(attempt -> attempt.end(Attempt.State.UNKNOWN));
        entered.forEach(request -> request.end(null));
    }
}
