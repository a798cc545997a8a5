package dev.likewise.simulations.sim;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.CommentStatus;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.TapOutcome;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Simulated users, who tap, wait for responses, time out, and retry at another node. */
final class Workload {
    private static final int RETRIES_MAX = 3;
    private static final int RETRY_IN_REGION_PERCENT = 75;
    private static final int TIMEOUT_MAX_MILLIS = 2_000;
    private static final int LAG_MAX_MILLIS = 3_000;
    private static final int REDELIVERY_PERCENT = 30;

    private static final int NEW_COMMENT_PERCENT = 20;
    private static final int REPLY_PERCENT = 30;
    private static final int LONG_TEXT_PERCENT = 3;

    /** Users change only the newest comments, so that their changes conflict. */
    private static final int COMMENTS_IN_USE = 3;

    private static final List<Operation.Verb> CHANGES = List.of(
            Operation.Verb.ADD,
            Operation.Verb.ADD,
            Operation.Verb.EDIT,
            Operation.Verb.EDIT,
            Operation.Verb.EDIT,
            Operation.Verb.MODERATE,
            Operation.Verb.MODERATE,
            Operation.Verb.APPROVE,
            Operation.Verb.DELETE);

    /** A comment or a reply, and the time in its id. */
    private record KnownComment(RegisterKey key, HybridTimestamp createdAt) {}

    /** A user's state for one key. */
    private static final class Client {
        private HybridTimestamp session = HybridTimestamp.ZERO;
        private int open;
        private boolean sequential = true;
        private Request.Tap last;
    }

    private final World world;
    private final Plan.Work plan;
    private final SeededRandom random;
    private final NavigableMap<RegisterKey, Client> clients = new TreeMap<>();
    private final List<KnownComment> comments = new ArrayList<>();

    /** For each request that has a successor in its batch, when the user made both taps. */
    private final Map<Request, Long> batches = new HashMap<>();

    /** The taps that the back end has yet to deliver. */
    private final List<Request.Tap> queued = new ArrayList<>();

    private long lastStatedMicros;
    private int keys;
    private boolean sendsBatches;
    private boolean over;
    private int planned;
    private int tapped;

    Workload(World world, SeededRandom random) {
        this.world = world;
        this.plan = world.plan.work();
        this.random = random;
    }

    /** Schedules all taps. */
    void start() {
        int left = plan.taps();
        while (left > 0) {
            long at = random.between(0, 1_000 * world.plan.faultPhaseMillis());
            int together = Math.min(left, random.between(1, plan.burst()));
            for (int i = 0; i < together; i++) {
                planned++;
                world.time.after(at + random.below(2_000), this::tap);
            }
            left -= together;
        }
    }

    /** Like {@link #start}, but each late tap is followed by its opposite in the same batch. */
    void startWithBatches() {
        sendsBatches = true;
        start();
    }

    private void tap() {
        planned--;
        // With a window, two keys are active at a time, and the window advances after a number of taps.
        int pair = plan.window() > 0 ? tapped++ / plan.window() + random.below(2) : 0;
        int user = plan.window() > 0 ? pair : random.below(plan.users());
        int post = plan.window() > 0 ? pair % plan.posts() : random.below(plan.posts());
        RegisterKey key = RegisterKey.like("p" + post, "u" + user);
        int node = random.chance(plan.homePercent()) ? user % world.plan.nodes() : random.below(world.plan.nodes());
        long age = random.chance(plan.latePercent()) ? random.between(1, 2_000_000) : 0;
        if (happens(plan.mix().statedPercent())) {
            enqueue(RegisterKey.like("p" + post, "b" + user), random.chance(plan.likePercent()));
            return;
        }
        if (happens(plan.mix().commentPercent())) {
            comment(key.subject().id(), balanced(node), age);
            return;
        }
        boolean present = random.chance(plan.likePercent());
        Operation operation = present && happens(plan.mix().reactionPercent())
                ? Operation.reaction(random.pick(0, 1, 2, LwwRegister.KINDS - 1))
                : Operation.PLAIN;
        Request request = tap(key, present, operation, balanced(node), age, random.chance(plan.sessionPercent()));
        if (age > 0 && sendsBatches) {
            batches.put(request, world.time.now() - age);
        }
    }

    /** Adds a tap with its time to the back end's queue, which delivers it after a lag. */
    private void enqueue(RegisterKey key, boolean present) {
        world.counters.increment(Counter.TAPS);
        clients.computeIfAbsent(key, first -> new Client()).sequential = false;
        lastStatedMicros = Math.max(lastStatedMicros + 1, Timeline.Clock.START_MICROS + world.time.now());
        queued.add(new Request.Tap(
                key,
                present,
                HybridTimestamp.ZERO,
                0,
                lastStatedMicros,
                HybridTimestamp.ZERO,
                newKey(),
                Operation.PLAIN));
        planned++;
        world.time.afterMillis(random.below(LAG_MAX_MILLIS), this::deliverBatch);
    }

    /** Sends some queued taps to one node. They stay queued at times, so that a later batch delivers them again. */
    private void deliverBatch() {
        planned--;
        int node = random.below(world.plan.nodes());
        List<Request.Tap> batch = queued.stream().filter(tap -> random.coin()).toList();
        batch.forEach(tap -> submit(tap, node, RETRIES_MAX));
        if (!random.chance(REDELIVERY_PERCENT)) {
            queued.removeAll(batch);
        }
    }

    /** Returns a new idempotency key for some taps. */
    private Optional<IdempotencyKey> newKey() {
        return random.chance(world.plan.regions().keyedPercent())
                ? Optional.of(new IdempotencyKey(0, keys++))
                : Optional.empty();
    }

    /** Submits the next tap of a batch, if there is one. A gateway may send it to another node of the region. */
    private void continueBatch(Attempt previous) {
        Long tappedAt = batches.remove(previous.request);
        if (tappedAt != null && !over) {
            world.counters.increment(Counter.TAPS);
            Request.Tap next = new Request.Tap(
                    previous.key(),
                    !previous.present(),
                    HybridTimestamp.ZERO,
                    world.time.now() - tappedAt,
                    0,
                    previous.outcome().version().time(),
                    Optional.empty(),
                    Operation.PLAIN);
            submit(next, balanced(previous.request.entry), 0);
        }
    }

    /** Draws nothing for 0, so that reactions and comments do not affect schedules that have none. */
    private boolean happens(int percent) {
        return percent > 0 && random.chance(percent);
    }

    /** Adds or changes a comment or a reply. Adding an existing one again is a retry, often in another region. */
    private void comment(String post, int node, long ageMicros) {
        Operation.Verb verb = random.chance(plan.mix().removePercent()) ? Operation.Verb.REMOVE : random.pick(CHANGES);
        KnownComment comment = comments.isEmpty()
                ? null
                : comments.get(Math.max(0, comments.size() - random.between(1, COMMENTS_IN_USE)));
        if (comment == null || random.chance(NEW_COMMENT_PERCENT)) {
            Subject under = comment != null && random.chance(REPLY_PERCENT)
                    ? Subject.replies(
                            comment.key().subject().ownerId(), comment.key().element())
                    : Subject.comments(post);
            HybridTimestamp createdAt =
                    HybridTimestamp.ofMicros(world.node(node).clock.wallMicros());
            comment = new KnownComment(new RegisterKey(under, "c" + comments.size()), createdAt);
            comments.add(comment);
            verb = Operation.Verb.ADD;
        }
        int status = random.coin()
                ? CommentStatus.VISIBLE.kind()
                : random.between(CommentStatus.VISIBLE.kind(), CommentStatus.RESTRICTED.kind());
        String text = "text " + world.requests.size() + (random.chance(LONG_TEXT_PERCENT) ? "!".repeat(1_000) : "");
        if (verb == Operation.Verb.MODERATE || verb == Operation.Verb.APPROVE) {
            text = textAt(node, comment.key());
        }
        tap(
                comment.key(),
                verb != Operation.Verb.REMOVE,
                new Operation(verb, status, text, comment.createdAt()),
                node,
                ageMicros,
                random.chance(plan.sessionPercent()));
    }

    /**
     * Returns the text that a node currently shows. It may change before the request arrives, or differ at another
     * node.
     */
    private String textAt(int node, RegisterKey key) {
        LwwRegister held = world.node(node).register(key);
        return Comment.undeleted(held).map(Comment::text).orElse("");
    }

    /** Submits one tap of a user, with retries, and returns the first request. */
    Request tap(RegisterKey key, boolean present, int node, long ageMicros, boolean withSession) {
        return tap(key, present, Operation.PLAIN, node, ageMicros, withSession);
    }

    Request tap(RegisterKey key, boolean present, Operation operation, int node, long ageMicros, boolean withSession) {
        world.counters.increment(Counter.TAPS);
        Client client = clients.computeIfAbsent(key, first -> new Client());
        client.sequential &= client.open == 0 && ageMicros == 0 && (withSession || client.last == null);
        HybridTimestamp session = withSession ? client.session : HybridTimestamp.ZERO;
        client.last = new Request.Tap(key, present, session, ageMicros, 0, HybridTimestamp.ZERO, newKey(), operation);
        return submit(client.last, node, RETRIES_MAX);
    }

    /** Sends a tap again, as a client does after a lost response. */
    Request repeat(Request request, int node) {
        clients.get(request.tap.key()).sequential = false;
        return submit(request.tap, node, 0);
    }

    private Request submit(Request.Tap tap, int node, int retries) {
        Client client = clients.get(tap.key());
        client.open++;
        boolean lost = random.chance(plan.lostResponsePercent());
        boolean[] over = {false};
        Runnable retry = () -> {
            if (!over[0]) {
                over[0] = true;
                retry(tap, node, retries);
            }
        };
        Consumer<Request> done = ended -> world.time.after(random.below(1_000), () -> {
            if (lost && ended.response() != null) {
                client.sequential = false;
            } else if (!over[0] && ended.response() != null) {
                over[0] = true;
                responded(client, ended.response());
            } else {
                retry.run();
            }
        });
        Request request = new Request(world.requests.size(), tap, node, done);
        world.requests.add(request);
        world.time.after(random.below(2_000), () -> arrive(request));
        world.time.afterMillis(random.between(200, TIMEOUT_MAX_MILLIS), retry);
        return request;
    }

    private void arrive(Request request) {
        SimProcess process = world.node(request.entry).process();
        if (process == null) {
            request.end(null);
        } else {
            process.simRegion.enter(request);
        }
    }

    private void responded(Client client, Attempt attempt) {
        client.open--;
        world.counters.increment(Counter.RESPONDED);
        client.sequential &= attempt.isWritten() && !world.regionInvariants.isFenceTooFarAhead(attempt);
        if (!attempt.isRejected() && attempt.outcome().kind() != TapOutcome.Effect.SUPERSEDED) {
            client.session = HybridTimestamp.max(
                    client.session, attempt.outcome().version().time());
            continueBatch(attempt);
        }
    }

    private void retry(Request.Tap tap, int failedAt, int retries) {
        Client client = clients.get(tap.key());
        client.open--;
        client.sequential = false;
        if (retries > 0 && !over && random.chance(plan.retryPercent())) {
            world.counters.increment(Counter.RETRIES);
            boolean stays = world.plan.hasSiblings() && random.chance(RETRY_IN_REGION_PERCENT);
            submit(tap, stays ? balanced(failedAt) : random.below(world.plan.nodes()), retries - 1);
        }
    }

    /** Picks a random node in the same region, as a load balancer would. */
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

    /** Returns whether no tap is in flight or scheduled. */
    boolean isIdle() {
        return planned == 0
                && world.requests.stream().noneMatch(Request::isPending)
                && attempts().stream().noneMatch(attempt -> attempt.state() == Attempt.State.PENDING);
    }

    /** Returns, for each key, the written tap with the highest rank and then the highest stamp. */
    static Map<RegisterKey, Attempt> winners(Stream<Attempt> attempts) {
        Map<RegisterKey, Attempt> winners = new TreeMap<>();
        attempts.filter(Attempt::isWritten)
                .forEach(attempt -> winners.merge(
                        attempt.key(),
                        attempt,
                        (a, b) -> ExpectedShard.beats(
                                        b.result().register(), a.result().register())
                                ? b
                                : a));
        return winners;
    }

    /**
     * Returns the last tap of each key whose user waited for every response and always sent the session. That tap must
     * win, whichever node accepted it. Comments are excluded, because their ranks take precedence.
     */
    Map<RegisterKey, Request.Tap> lastSessionTaps() {
        Map<RegisterKey, Request.Tap> taps = new TreeMap<>();
        clients.forEach((key, client) -> {
            if (client.sequential
                    && client.open == 0
                    && !client.last.operation().isCommentWrite()) {
                taps.put(key, client.last);
            }
        });
        return taps;
    }
}
