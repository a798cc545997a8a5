package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.TapOutcome;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Users who tap, wait for answers, give up, and try again at another node. */
final class Workload {
    private static final int RETRIES_MAX = 3;
    private static final int RETRY_IN_REGION_PERCENT = 75;
    private static final int PATIENCE_MAX_MILLIS = 2_000;

    /** What a user knows about one key. */
    private static final class Client {
        private HybridTimestamp session = HybridTimestamp.ZERO;
        private int open;
        private boolean clean = true;
        private boolean last;
        private boolean any;
    }

    private final World world;
    private final Plan.Work plan;
    private final Seeded random;
    private final NavigableMap<RegisterKey, Client> clients = new TreeMap<>();
    private boolean over;
    private int planned;
    private int tapped;

    Workload(World world, Seeded random) {
        this.world = world;
        this.plan = world.plan.work();
        this.random = random;
    }

    /** Plans all taps. */
    void start() {
        int left = plan.taps();
        while (left > 0) {
            long at = random.between(0, 1_000 * world.plan.safetyMillis());
            int together = Math.min(left, random.between(1, plan.burst()));
            for (int i = 0; i < together; i++) {
                planned++;
                world.time.after(at + random.below(2_000), this::tap);
            }
            left -= together;
        }
    }

    private void tap() {
        planned--;
        // With a window two pairs are tapped at a time, and after some taps the next two.
        int pair = plan.window() > 0 ? tapped++ / plan.window() + random.below(2) : 0;
        int user = plan.window() > 0 ? pair : random.below(plan.users());
        int post = plan.window() > 0 ? pair % plan.posts() : random.below(plan.posts());
        RegisterKey key = RegisterKey.like("p" + post, "u" + user);
        int node = random.chance(plan.homePercent()) ? user % world.plan.nodes() : random.below(world.plan.nodes());
        long age = random.chance(plan.latePercent()) ? random.between(1, 2_000_000) : 0;
        tap(key, random.chance(plan.likePercent()), balanced(node), age, random.chance(plan.sessionPercent()));
    }

    /** One tap of a user, with retries. Returns the first request. */
    Request tap(RegisterKey key, boolean present, int node, long ageMicros, boolean withSession) {
        world.counters.increment(Counter.TAPS);
        Client client = clients.computeIfAbsent(key, first -> new Client());
        client.clean &= client.open == 0 && ageMicros == 0 && (withSession || !client.any);
        client.last = present;
        client.any = true;
        Optional<ReceiptKey> receiptKey = random.chance(world.plan.regions().keyedPercent())
                ? Optional.of(new ReceiptKey(0, world.requests.size()))
                : Optional.empty();
        HybridTimestamp session = withSession ? client.session : HybridTimestamp.ZERO;
        return submit(new Request.Tap(key, present, session, ageMicros, receiptKey), node, RETRIES_MAX);
    }

    /** Sends a tap once more, as a client does that has missed the answer. */
    Request repeat(Request request, int node) {
        clients.get(request.tap.key()).clean = false;
        return submit(request.tap, node, 0);
    }

    private Request submit(Request.Tap tap, int node, int retries) {
        Client client = clients.get(tap.key());
        client.open++;
        boolean lost = random.chance(plan.lostAnswerPercent());
        boolean[] over = {false};
        Runnable retry = () -> {
            if (!over[0]) {
                over[0] = true;
                retry(tap, node, retries);
            }
        };
        Consumer<Request> done = ended -> world.time.after(random.below(1_000), () -> {
            if (lost && ended.answer() != null) {
                client.clean = false;
            } else if (!over[0] && ended.answer() != null) {
                over[0] = true;
                answered(client, ended.answer());
            } else {
                retry.run();
            }
        });
        Request request = new Request(world.requests.size(), tap, node, done);
        world.requests.add(request);
        world.time.after(random.below(2_000), () -> arrive(request));
        world.time.afterMillis(random.between(200, PATIENCE_MAX_MILLIS), retry);
        return request;
    }

    private void arrive(Request request) {
        SimProcess process = world.node(request.entry).process();
        if (process == null) {
            request.end(null);
        } else {
            process.front.enter(request);
        }
    }

    private void answered(Client client, Attempt attempt) {
        client.open--;
        world.counters.increment(Counter.ANSWERED);
        client.clean &= attempt.isWritten() && !world.regionLaws.isFenceTooFarAhead(attempt);
        if (!attempt.isRefused() && attempt.outcome().kind() != TapOutcome.Kind.SUPERSEDED) {
            client.session = HybridTimestamp.max(
                    client.session, attempt.outcome().version().time());
        }
    }

    private void retry(Request.Tap tap, int failedAt, int retries) {
        Client client = clients.get(tap.key());
        client.open--;
        client.clean = false;
        world.counters.increment(Counter.UNKNOWN);
        if (retries > 0 && !over && random.chance(plan.retryPercent())) {
            world.counters.increment(Counter.RETRIES);
            boolean stays = world.plan.hasSiblings() && random.chance(RETRY_IN_REGION_PERCENT);
            submit(tap, stays ? balanced(failedAt) : random.below(world.plan.nodes()), retries - 1);
        }
    }

    /** Any node in the region of this one, as a load balancer chooses it. */
    private int balanced(int node) {
        return world.plan.hasSiblings() ? random.pick(world.regionOf(world.node(node))).index : node;
    }

    void stopRetrying() {
        over = true;
    }

    /** The attempts of all requests so far. */
    List<Attempt> attempts() {
        return world.requests.stream()
                .flatMap(request -> request.attempts.stream())
                .toList();
    }

    /** Whether no tap is under way or planned. */
    boolean isIdle() {
        return planned == 0
                && world.requests.stream().noneMatch(Request::isPending)
                && attempts().stream().noneMatch(attempt -> attempt.state() == Attempt.State.PENDING);
    }

    /** Of each key, the written tap with the highest stamp. */
    static Map<RegisterKey, Attempt> winners(Stream<Attempt> attempts) {
        Map<RegisterKey, Attempt> winners = new TreeMap<>();
        attempts.filter(Attempt::isWritten)
                .forEach(attempt -> winners.merge(
                        attempt.key(), attempt, (a, b) -> b.stamp().isAfter(a.stamp()) ? b : a));
        return winners;
    }

    /**
     * The last tap of each key whose user waited for every answer and carried the session along. For such a user the
     * last tap must win, whichever node took it.
     */
    Map<RegisterKey, Boolean> lastWishes() {
        Map<RegisterKey, Boolean> wishes = new TreeMap<>();
        clients.forEach((key, client) -> {
            if (client.clean && client.any && client.open == 0) {
                wishes.put(key, client.last);
            }
        });
        return wishes;
    }
}
