package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Users who tap, wait for answers, give up, and try again at another node. */
final class Workload {
    private static final int RETRIES_MAX = 3;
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
    private final List<Attempt> attempts = new ArrayList<>();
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
        tap(key, random.chance(plan.likePercent()), node, age, random.chance(plan.sessionPercent()));
    }

    /** One tap of a user, with retries. */
    void tap(RegisterKey key, boolean present, int node, long ageMicros, boolean withSession) {
        world.counters.increment(Counter.TAPS);
        Client client = clients.computeIfAbsent(key, first -> new Client());
        client.clean &= client.open == 0 && ageMicros == 0 && (withSession || !client.any);
        client.last = present;
        client.any = true;
        submit(key, present, node, ageMicros, withSession ? client.session : HybridTimestamp.ZERO, RETRIES_MAX);
    }

    private void submit(RegisterKey key, boolean present, int node, long age, HybridTimestamp session, int retries) {
        Client client = clients.get(key);
        client.open++;
        boolean lost = random.chance(plan.lostAnswerPercent());
        Attempt[] mine = new Attempt[1];
        boolean[] over = {false};
        Runnable retry = () -> {
            if (!over[0]) {
                over[0] = true;
                retry(mine[0], retries);
            }
        };
        Runnable done = () -> world.time.after(random.below(1_000), () -> {
            if (lost && mine[0].state() == Attempt.State.ANSWERED) {
                client.clean = false;
            } else if (!over[0] && mine[0].state() == Attempt.State.ANSWERED) {
                over[0] = true;
                answered(client, mine[0]);
            } else {
                retry.run();
            }
        });
        mine[0] = new Attempt(key, present, session, age, node, done);
        attempts.add(mine[0]);
        world.time.after(random.below(2_000), () -> arrive(mine[0]));
        world.time.afterMillis(random.between(200, PATIENCE_MAX_MILLIS), retry);
    }

    private void arrive(Attempt attempt) {
        SimProcess process = world.node(attempt.node).process();
        if (process == null) {
            attempt.end(Attempt.State.NOT_TAKEN);
        } else {
            process.tap(attempt);
        }
    }

    private void answered(Client client, Attempt attempt) {
        client.open--;
        world.counters.increment(Counter.ANSWERED);
        if (attempt.isWritten()) {
            client.session = HybridTimestamp.max(client.session, attempt.time());
        } else {
            client.clean = false;
        }
    }

    private void retry(Attempt attempt, int retries) {
        Client client = clients.get(attempt.key());
        client.open--;
        client.clean = false;
        world.counters.increment(Counter.UNKNOWN);
        if (retries > 0 && !over && random.chance(plan.retryPercent())) {
            world.counters.increment(Counter.RETRIES);
            int node = random.below(world.plan.nodes());
            submit(attempt.key(), attempt.present(), node, attempt.age, attempt.session(), retries - 1);
        }
    }

    void stopRetrying() {
        over = true;
    }

    /** All taps so far, each retry as one of its own. */
    List<Attempt> attempts() {
        return attempts;
    }

    /** Whether no tap is under way or planned. */
    boolean isIdle() {
        return planned == 0 && attempts.stream().noneMatch(attempt -> attempt.state() == Attempt.State.PENDING);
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
