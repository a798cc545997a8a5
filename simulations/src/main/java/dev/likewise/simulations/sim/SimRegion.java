package dev.likewise.simulations.sim;

import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.replication.proto.Forward;
import dev.likewise.replication.proto.ForwardAnswer;
import dev.likewise.replication.proto.ForwardedTap;
import dev.likewise.replication.proto.TapAnswer;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.region.Homes;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.ShardView;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.wire.ReceiptEntries;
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

/**
 * The way of a tap through one process, around the production {@link Region}. It stands in for the node's {@code
 * SiblingLinks}, {@code Forwarding} and {@code TapService}. A forwarded frame carries the real fence and the real
 * answer, but names its tap only by the number of the request.
 */
final class SimRegion implements Region.Host {
    /** The pause between two ticks while something waits, as in production. */
    static final long WAIT_TICK_MILLIS = 10;

    final Region region;
    private final World world;
    private final SimProcess process;
    private final SimNode node;
    private final Set<Request> entered = new LinkedHashSet<>();

    /** By idempotency key, the attempts without an answer. Only the first one is under way. */
    private final Map<ReceiptKey, Deque<Attempt>> claims = new HashMap<>();

    private final Set<Attempt> unanswered = new LinkedHashSet<>();
    private Homes homes = new Homes(List.of());
    private List<Region.SiblingStatus> siblings = List.of();
    private boolean tickPlanned;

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
    }

    Homes homes() {
        return homes;
    }

    @Override
    public void changed(Homes now, List<Region.SiblingStatus> linked) {
        homes = now;
        siblings = linked;
        if (world.plan.hasSiblings()) {
            world.story.tell(node.index, () -> "homes " + now.nodes() + ", " + linked);
        }
    }

    @Override
    public boolean isServing() {
        return process.takesTaps() && process.storeWorks();
    }

    @Override
    public List<ShardView> views() {
        return process.views();
    }

    private void planTick() {
        if (!tickPlanned && region.isWaiting()) {
            tickPlanned = true;
            process.after(1_000 * WAIT_TICK_MILLIS, () -> {
                tickPlanned = false;
                region.tick(node.clock.now());
                planTick();
            });
        }
    }

    // ---- as the entry node ----

    void enter(Request request) {
        entered.add(request);
        if (siblings.isEmpty() || !world.mutation.forwards()) {
            new Errand(request).takeHere(Fence.NONE);
            return;
        }
        process.run(() -> {
            Errand errand = new Errand(request);
            region.forward(node.clock.now(), errand);
            world.regionLaws.forwarded(process, request, () -> errand.back);
            planTick();
        });
    }

    private final class Errand implements Region.Errand {
        private final Request request;
        private final long enteredAt = world.time.now();

        /** Whether the region has given the request back. */
        private boolean back;

        private Errand(Request request) {
            this.request = request;
        }

        @Override
        public String user() {
            return request.tap.key().member();
        }

        @Override
        public void describe(Forward.Builder forward) {
            world.story.tell(node.index, () -> "forwards " + request);
            forward.setTap(
                    ForwardedTap.newBuilder().setKeyLow(request.number).setWaitedMicros(world.time.now() - enteredAt));
            world.mutation.forward(forward);
        }

        @Override
        public void answered(ForwardAnswer answer) {
            back = true;
            end(request.attempts.stream()
                    .filter(attempt -> attempt.state() == Attempt.State.ANSWERED && !attempt.isRefused())
                    .filter(attempt -> answerOf(attempt).equals(answer.getTap()))
                    .reduce((first, second) -> second)
                    .orElseThrow(() -> new LawBroken("an answer belongs to its request", request.toString())));
        }

        @Override
        public void takeHere(Fence fence) {
            back = true;
            take(
                    request,
                    fence,
                    world.time.now() - enteredAt,
                    attempt -> end(attempt.state() == Attempt.State.ANSWERED ? attempt : null));
        }

        private void end(Attempt answer) {
            entered.remove(request);
            request.end(answer);
            if (answer != null) {
                world.regionLaws.told(request);
            }
        }
    }

    @Override
    public void count(Region.Forwarded outcome) {
        world.counters.increment(
                switch (outcome) {
                    case ANSWERED -> Counter.FORWARDED;
                    case DECLINED, FULL -> Counter.DECLINED;
                    case TIMEOUT -> Counter.FAILOVERS;
                });
    }

    // ---- as the home ----

    @Override
    public void serve(Region.Visit visit) {
        ForwardedTap tap = visit.request().getTap();
        take(
                world.requests.get((int) tap.getKeyLow()),
                visit.fence(),
                tap.getWaitedMicros() + visit.transitMicros(),
                attempt -> reply(visit, attempt));
    }

    /** A tap that may be on the disk gets no answer, so that the next node takes it above the fence. */
    private static void reply(Region.Visit visit, Attempt attempt) {
        if (attempt.state() == Attempt.State.ANSWERED && !attempt.isRefused()) {
            visit.reply().accept(ForwardAnswer.newBuilder().setTap(answerOf(attempt)));
        } else if (attempt.state() != Attempt.State.UNKNOWN) {
            visit.reply().accept(ForwardAnswer.newBuilder());
        }
    }

    private static TapAnswer answerOf(Attempt attempt) {
        return TapAnswer.newBuilder()
                .setOutcome(ReceiptEntries.entry(attempt.outcome()))
                .setInRegion(attempt.durability() == Durability.REGION)
                .setReplayed(!attempt.writes())
                .build();
    }

    private void take(Request request, Fence fence, long forwardedMicros, Consumer<Attempt> then) {
        Optional<Change> change = world.mutation.change(request.tap.deed());
        Attempt attempt = new Attempt(request, change, node.id, world.mutation.fence(fence), forwardedMicros, ended -> {
            unanswered.remove(ended);
            then.accept(ended);
            request.tap.receiptKey().ifPresent(this::release);
        });
        request.attempts.add(attempt);
        unanswered.add(attempt);
        if (request.tap.receiptKey().map(key -> claim(key, attempt)).orElse(true)) {
            submit(attempt);
        }
    }

    /** Returns false if the attempt must wait for an earlier one with its key. */
    private boolean claim(ReceiptKey key, Attempt attempt) {
        Deque<Attempt> line = claims.computeIfAbsent(key, first -> new ArrayDeque<>());
        line.addLast(attempt);
        return line.size() == 1;
    }

    private void release(ReceiptKey key) {
        Deque<Attempt> line = claims.get(key);
        line.removeFirst();
        Attempt next = line.peekFirst();
        if (next != null) {
            process.after(0, () -> submit(next));
        }
    }

    private void submit(Attempt attempt) {
        Optional<ReceiptKey> key = attempt.request.tap.receiptKey();
        if (!process.takesTaps() || (key.isPresent() && !process.storeWorks())) {
            attempt.end(Attempt.State.NOT_TAKEN);
            return;
        }
        key.filter(any -> world.mutation.readsReceipts())
                .flatMap(wanted -> node.receipts.find(wanted, views()))
                .ifPresent(attempt::replay);
        world.regionLaws.submitted(process, attempt);
        process.deliver(attempt);
    }

    /** Takes a durable step. Its taps are answered when the siblings have them. */
    void durable(Outcome outcome) {
        if (siblings.isEmpty()) {
            answer(outcome.replies(), Durability.NODE);
        } else {
            world.mutation.hold(this, node.clock.now(), outcome);
            world.regionLaws.held(process, outcome);
            planTick();
        }
    }

    @Override
    public void answer(List<Outcome.Reply> replies, Durability durability) {
        for (Attempt attempt : Attempt.allOf(replies)) {
            world.regionLaws.answered(node, attempt, durability);
            attempt.answer(durability);
            if (durability == Durability.REGION && world.disasters != null) {
                world.disasters.answeredInRegion(node);
            }
        }
    }

    /** The process has ended. The outcome of unanswered taps is unknown. */
    void die() {
        List.copyOf(unanswered).forEach(attempt -> attempt.end(Attempt.State.UNKNOWN));
        entered.forEach(request -> request.end(null));
    }
}
