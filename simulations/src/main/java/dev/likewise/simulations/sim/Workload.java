package dev.likewise.simulations.sim;

import dev.likewise.crdt.Comment;
import dev.likewise.crdt.Comment.Status;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.TapOutcome;
import dev.likewise.simulations.sim.Counters.Counter;
import java.util.ArrayList;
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

    private static final int NEW_COMMENT_PERCENT = 20;
    private static final int REPLY_PERCENT = 30;
    private static final int LONG_TEXT_PERCENT = 3;

    /** Users change only the newest comments, so that their changes collide. */
    private static final int COMMENTS_IN_USE = 3;

    private static final List<Deed.Verb> CHANGES = List.of(
            Deed.Verb.ADD,
            Deed.Verb.ADD,
            Deed.Verb.EDIT,
            Deed.Verb.EDIT,
            Deed.Verb.EDIT,
            Deed.Verb.JUDGE,
            Deed.Verb.JUDGE,
            Deed.Verb.APPROVE,
            Deed.Verb.DELETE);

    /** A comment or a reply, and the time in its id. */
    private record Remark(RegisterKey key, HybridTimestamp made) {}

    /** What a user knows about one key. */
    private static final class Client {
        private HybridTimestamp session = HybridTimestamp.ZERO;
        private int open;
        private boolean clean = true;
        private Request.Tap last;
    }

    private final World world;
    private final Plan.Work plan;
    private final Seeded random;
    private final NavigableMap<RegisterKey, Client> clients = new TreeMap<>();
    private final List<Remark> remarks = new ArrayList<>();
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
        if (happens(plan.talk().commentPercent())) {
            comment(key.subject().id(), balanced(node), age);
            return;
        }
        boolean present = random.chance(plan.likePercent());
        Deed deed = present && happens(plan.talk().reactionPercent())
                ? Deed.reaction(random.pick(0, 1, 2, Register.KINDS - 1))
                : Deed.PLAIN;
        tap(key, present, deed, balanced(node), age, random.chance(plan.sessionPercent()));
    }

    /** Draws no number for 0, so that a schedule without reactions and comments does not depend on them. */
    private boolean happens(int percent) {
        return percent > 0 && random.chance(percent);
    }

    /** Adds a comment or a reply, or changes one. To add an old one again is a retry, often in another region. */
    private void comment(String post, int node, long ageMicros) {
        Deed.Verb verb = random.chance(plan.talk().removePercent()) ? Deed.Verb.REMOVE : random.pick(CHANGES);
        Remark remark = remarks.isEmpty()
                ? null
                : remarks.get(Math.max(0, remarks.size() - random.between(1, COMMENTS_IN_USE)));
        if (remark == null || random.chance(NEW_COMMENT_PERCENT)) {
            Subject under = remark != null && random.chance(REPLY_PERCENT)
                    ? Subject.replies(remark.key().member())
                    : Subject.comments(post);
            HybridTimestamp made =
                    HybridTimestamp.ofMicros(world.node(node).clock.wallMicros());
            remark = new Remark(new RegisterKey(under, "c" + remarks.size()), made);
            remarks.add(remark);
            verb = Deed.Verb.ADD;
        }
        int status =
                random.coin() ? Status.VISIBLE.kind() : random.between(Status.VISIBLE.kind(), Status.RESTRICTED.kind());
        String text = "text " + world.requests.size() + (random.chance(LONG_TEXT_PERCENT) ? "!".repeat(1_000) : "");
        if (verb == Deed.Verb.JUDGE || verb == Deed.Verb.APPROVE) {
            text = textAt(node, remark.key());
        }
        tap(
                remark.key(),
                verb != Deed.Verb.REMOVE,
                new Deed(verb, status, text, remark.made()),
                node,
                ageMicros,
                random.chance(plan.sessionPercent()));
    }

    /** The text that a node shows. It may change before the request arrives, or a retry may go to another node. */
    private String textAt(int node, RegisterKey key) {
        Register held = world.node(node)
                .store()
                .shard(world.shardOf(key))
                .registers(List.of(key))
                .get(0)
                .register();
        return Comment.living(held).map(Comment::text).orElse("");
    }

    /** One tap of a user, with retries. Returns the first request. */
    Request tap(RegisterKey key, boolean present, int node, long ageMicros, boolean withSession) {
        return tap(key, present, Deed.PLAIN, node, ageMicros, withSession);
    }

    Request tap(RegisterKey key, boolean present, Deed deed, int node, long ageMicros, boolean withSession) {
        world.counters.increment(Counter.TAPS);
        Client client = clients.computeIfAbsent(key, first -> new Client());
        client.clean &= client.open == 0 && ageMicros == 0 && (withSession || client.last == null);
        Optional<ReceiptKey> receiptKey = random.chance(world.plan.regions().keyedPercent())
                ? Optional.of(new ReceiptKey(0, world.requests.size()))
                : Optional.empty();
        HybridTimestamp session = withSession ? client.session : HybridTimestamp.ZERO;
        client.last = new Request.Tap(key, present, session, ageMicros, receiptKey, deed);
        return submit(client.last, node, RETRIES_MAX);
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

    /** Of each key, the written tap with the highest rank, and then the highest stamp. */
    static Map<RegisterKey, Attempt> winners(Stream<Attempt> attempts) {
        Map<RegisterKey, Attempt> winners = new TreeMap<>();
        attempts.filter(Attempt::isWritten)
                .forEach(attempt -> winners.merge(
                        attempt.key(),
                        attempt,
                        (a, b) ->
                                Expected.beats(b.result().register(), a.result().register()) ? b : a));
        return winners;
    }

    /**
     * The last tap of each key whose user waited for every answer and carried the session along. For such a user the
     * last tap must win, whichever node took it. Comments are left out, because their ranks decide.
     */
    Map<RegisterKey, Request.Tap> lastWishes() {
        Map<RegisterKey, Request.Tap> wishes = new TreeMap<>();
        clients.forEach((key, client) -> {
            if (client.clean && client.open == 0 && !client.last.deed().isOfComment()) {
                wishes.put(key, client.last);
            }
        });
        return wishes;
    }
}
