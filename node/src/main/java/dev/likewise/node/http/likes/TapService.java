package dev.likewise.node.http.likes;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.SubjectHash;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Receipts;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.api.Taps;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.http.server.HttpCounters.TapCounters;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.TapOutcome;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Takes taps from requests, sockets and batches. It checks their age, keeps idempotency keys, refuses a strict unlike
 * without a like, and gives the tap to the node. A tap whose key was answered before gets the same answer again, from
 * its {@link Receipt}. A tap whose user has another home goes there, see {@link Forwarding}. Safe for all threads.
 */
public final class TapService {
    /** The age of a tap in a JSON object, in milliseconds. */
    public static final String AGE_FIELD = "age_ms";
    /** The time of a tap in a JSON object, in milliseconds since 1970. */
    public static final String TIME_FIELD = "tapped_at";

    static final String APPLIED = "Preference-Applied";
    static final String STRICT = "handling=strict";
    static final String REPLAYED = "Idempotent-Replayed";
    private static final int RETRY_SECONDS = 1;

    private static final int KEY_CHARACTERS_MAX = 128;
    /** Clients know the node's clock only to the second. A smaller difference is no evidence of a delay. */
    private static final long CLOCK_TOLERANCE_MILLIS = 2_000;

    /** How long a tap waits for an earlier tap with the same idempotency key. */
    private static final long KEY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Taps taps;
    private final Receipts receipts;
    private final Siblings siblings;
    private final NodeView view;
    private final Optional<OwnCell> cell;
    private final Clock clock;
    private final LikeReader reader;
    private final ReadPool pool;
    private final Reactions reactions;
    private final Admission admission;

    /** The likes that wait for the filter. A later unlike of the same user must not overtake one. */
    private final KeyedLock<RegisterKey> judged = new KeyedLock<>();

    /** The idempotency keys of taps that have no answer yet. The server's limit for requests bounds their number. */
    private final Map<Claim, CompletableFuture<Void>> claims = new ConcurrentHashMap<>();

    /** Gets the answer to one tap: either {@link #taken} or {@link #refuse} is called, once. */
    public interface Reply extends Awaiting {
        /** Name of the idempotency key's field or header, for problems. */
        String keyName();

        /** The tap is durable. */
        void taken(Answer answer);

        /** The tap could not be stamped within its fence. Only a tap that a sibling has forwarded can end so. */
        default void fenced() {
            throw new IllegalStateException("invariant broken: a tap without an upper fence was fenced");
        }
    }

    /**
     * An outcome as one user is shown it.
     *
     * @param key the register of the like
     * @param hidden whether the user must not see the count
     * @param replayed whether this is the answer to an earlier tap with the same idempotency key
     * @param current for a replayed answer: whether the user likes the post now, if the like has changed since
     * @param reactions the post's reactions now; empty if neither the tap nor the post has any
     */
    public record Answer(
            RegisterKey key,
            TapOutcome outcome,
            Durability durability,
            boolean hidden,
            boolean replayed,
            Optional<Boolean> current,
            Optional<Reactions.Tally> reactions) {

        /**
         * The user's session after the tap. Only a tap that was written just now is surely the user's last one; the
         * session may know a newer one than a superseded or replayed answer.
         */
        public Session addTo(Session session) {
            long postHash = SubjectHash.of(key.subject().id());
            HybridTimestamp time = outcome.version().time();
            Session.Tap known = session.tapOn(postHash);
            boolean written = !replayed && outcome.kind() != TapOutcome.Kind.SUPERSEDED;
            boolean last = written || time.compareTo(known == null ? HybridTimestamp.ZERO : known.time()) > 0;
            int reaction = reactions
                    .flatMap(tally -> tally.mine().stream().findFirst())
                    .orElse(0);
            return last
                    ? session.after(new Session.Tap(postHash, time, outcome.liked(), outcome.liked() ? reaction : 0))
                    : session;
        }

        Answer withoutCounts() {
            return new Answer(key, outcome, durability, true, replayed, current, reactions);
        }

        private Answer showing(long count, boolean isHidden, Optional<Reactions.Tally> tally) {
            return new Answer(key, outcome.withCount(count), durability, isHidden, replayed, current, tally);
        }

        /** The label of this answer in metrics. */
        public TapCounters.Outcome counted() {
            return replayed ? TapCounters.Outcome.REPLAYED : TapService.counted(outcome.kind());
        }
    }

    TapService(HttpBackend.Core backend, LikeReader reader, ReadPool pool, Reactions reactions, Admission admission) {
        this.reactions = reactions;
        this.admission = admission;
        this.taps = backend.taps();
        this.receipts = backend.receipts();
        this.siblings = backend.siblings();
        this.view = backend.view();
        this.cell = backend.cell();
        this.clock = backend.clock();
        this.reader = reader;
        this.pool = pool;
    }

    /**
     * Takes an end user's tap through {@link Admission} to the home of its user. Never blocks.
     *
     * @param request carries the tap, or has opened its socket
     * @throws ProblemException if the tap is refused at once; {@code reply} is not called then
     */
    public void take(Request request, TapRequest tap, Reply reply) {
        requireOwn(tap.key());
        if (admission.delaysLikes()) {
            judged.acquire(tap.key(), release -> {
                // On the loop: a long queue of refusals must not release itself by recursion.
                Reply releasing = new Releasing(reply, () -> reply.executor().execute(release));
                releasing.guard(() -> admission.admitTap(request, tap, releasing, () -> takeAtHome(tap, releasing)));
            });
        } else {
            admission.admitTap(request, tap, reply, () -> takeAtHome(tap, reply));
        }
    }

    /** As {@link #take}, for a tap that has been admitted. */
    void takeAtHome(TapRequest tap, Reply reply) {
        if (siblings.areCells() && tap.receiptKey().isPresent()) {
            // A gateway sends the taps of one like in turn. So the home cannot see that a retry waits for its key.
            claimAndTake(tap, reply, System.nanoTime() + KEY_WAIT_NANOS);
        } else {
            sendHome(tap, reply);
        }
    }

    private void sendHome(TapRequest tap, Reply reply) {
        if (siblings.isHomeOf(tap.user())) {
            takeHere(tap, reply);
        } else if (taps.knowsAge(tap.age())) {
            siblings.forward(new Forwarding.TapErrand(this, tap, reply));
        } else if (siblings.areCells()) {
            throw unknown("the gateway stood still, so the age of the tap is not known");
        } else {
            // A tap of unknown age stays here, where it is refused. The home would take it for a new one.
            takeHere(tap, reply);
        }
    }

    /**
     * Passes on the answer of a user's home. At a gateway, the home has counted only its own cell, and does not know
     * whether the post's author hides the count. The tap is durable, so the user gets an answer in any case: without a
     * count, if a cell cannot be asked.
     */
    void passOn(TapRequest tap, Answer home, Reply reply) {
        if (!siblings.areCells() || home.hidden()) {
            reply.taken(home);
            return;
        }
        Awaiting atLeastWithoutCount = new Awaiting() {
            @Override
            public Client chargedTo() {
                return reply.chargedTo();
            }

            @Override
            public Executor executor() {
                return reply.executor();
            }

            @Override
            public void refuse(ProblemException problem) {
                reply.taken(home.withoutCounts());
            }
        };
        atLeastWithoutCount.guard(
                () -> reader.run(atLeastWithoutCount, from -> reply.taken(recounted(tap, home, from))));
    }

    private Answer recounted(TapRequest tap, Answer home, LikeReader from) {
        int reaction = home.reactions()
                .flatMap(tally -> tally.mine().stream().findFirst())
                .orElse(0);
        SessionOverlay shown =
                new SessionOverlay(home.current().orElse(home.outcome().liked()), false, 0, reaction);
        SessionOverlay counted = shown;
        if (home.outcome().kind() == TapOutcome.Kind.SUPERSEDED && tap.lastTap() != null) {
            Register register = from.register(tap.key());
            counted = SessionOverlay.of(register, null);
            shown = SessionOverlay.of(register, tap.lastTap());
        }
        PnVector columns = from.columns(tap.key().subject());
        return home.showing(
                shown.count(columns),
                from.isHiddenByAuthor(tap.post(), tap.user()),
                home.reactions().isEmpty() && !columns.hasKinds()
                        ? Optional.empty()
                        : Optional.of(reactions.tally(columns, counted, shown)));
    }

    /** As {@link #takeAtHome}, on this node. */
    void takeHere(TapRequest tap, Reply reply) {
        // Not only in the engine: a receipt or a strict unlike would be judged by registers that the cell drops.
        requireOwn(tap.key());
        if (tap.receiptKey().isPresent()) {
            claimAndTake(tap, reply, System.nanoTime() + KEY_WAIT_NANOS);
        } else if (tap.strict()) {
            pool.run(reply, () -> checkAndSubmit(tap, reply));
        } else {
            submit(new Pending(tap, reply));
        }
    }

    /**
     * Gives a tap to the node.
     *
     * @throws ProblemException 503 if the node did not take it; then no answer comes
     */
    void submit(PendingTap tap) {
        switch (offer(tap)) {
            case TAKEN -> {}
            case OVERLOADED -> throw overloaded();
            case NOT_WRITABLE -> throw notWritable();
            case MISDIRECTED -> throw misdirected();
        }
    }

    /** @throws ProblemException 421 if the register belongs to another cell */
    void requireOwn(RegisterKey key) {
        if (!taps.range().has(key)) {
            throw misdirected();
        }
    }

    /** @throws ProblemException 421 if the user belongs to another cell */
    void requireOwn(String user) {
        UserRange range = taps.range();
        if (!range.isAll() && !range.has(UserRange.positionOf(user))) {
            throw misdirected();
        }
    }

    /** Whether the columns in a tap's result are not the whole count: they are one shard's, or two cells'. */
    private boolean tapsMiscount() {
        return view.placement().spread() > 1 || (cell.isPresent() && cell.get().isDividing());
    }

    /** Submits a tap, unless it is a strict unlike without a like. Blocks for the disk. */
    private void checkAndSubmit(TapRequest tap, Reply reply) {
        if (tap.strict()) {
            Register register = reader.register(tap.key());
            if (!SessionOverlay.of(register, tap.lastTap()).liked()) {
                Optional<Receipt> receipt = tap.receipt(TapOutcome.NOT_LIKED);
                if (receipt.isEmpty()) {
                    throw notLiked();
                }
                submit(new Barrier(tap, reply, receipt, durability -> reply.refuse(notLiked())));
                return;
            }
        }
        submit(new Pending(tap, reply));
    }

    /** A tap that waits for its commit. */
    private final class Pending extends PendingTap {
        private final Reply reply;

        Pending(TapRequest tap, Reply reply) {
            super(tap);
            this.reply = reply;
        }

        @Override
        public Executor executor() {
            return reply.executor();
        }

        @Override
        public Optional<Receipt> receipt(TapResult result) {
            return receiptFor(request(), result);
        }

        @Override
        public void complete(TapResult result, Durability durability) {
            reply.guard(() -> {
                if (result.kind() == TapResult.Kind.CLOCK_REFUSED) {
                    throw clockRefused();
                }
                if (result.kind() == TapResult.Kind.FENCED) {
                    reply.fenced();
                } else {
                    reader.run(reply, from -> answer(result, durability, from));
                }
            });
        }

        private void answer(TapResult result, Durability durability, LikeReader from) {
            PnVector columns = tapsMiscount() ? from.columns(key().subject()) : result.columns();
            boolean hidden = from.isHidden(request().post(), request().user());
            TapOutcome outcome = request().outcome(result, columns);
            if (outcome.kind() == TapOutcome.Kind.NOT_LIKED) {
                // Another unlike of the same user came after checkAndSubmit read the register.
                throw notLiked();
            }
            Session.Tap newer =
                    result.kind() == TapResult.Kind.SUPERSEDED ? request().lastTap() : null;
            reply.taken(new Answer(
                    key(),
                    outcome,
                    durability,
                    hidden,
                    false,
                    Optional.empty(),
                    tally(request(), columns, result.register(), newer)));
        }

        @Override
        public void fail(String reason) {
            reply.refuse(unknown(reason));
        }
    }

    /** @param newer a tap in the session that may be newer than the register; {@code null} without one */
    private Optional<Reactions.Tally> tally(TapRequest tap, PnVector columns, Register register, Session.Tap newer) {
        return tap.reaction() == TapRequest.NO_REACTION && !columns.hasKinds()
                ? Optional.empty()
                : Optional.of(reactions.tally(
                        columns, SessionOverlay.of(register, null), SessionOverlay.of(register, newer)));
    }

    /** Goes the way of a tap, but changes no like. It ends when its receipt and earlier taps are durable. */
    private static final class Barrier extends PendingTap {
        private final Awaiting asker;
        private final Optional<Receipt> receipt;
        private final Consumer<Durability> then;

        Barrier(TapRequest tap, Awaiting asker, Optional<Receipt> receipt, Consumer<Durability> then) {
            super(tap);
            this.asker = asker;
            this.receipt = receipt;
            this.then = then;
        }

        @Override
        public boolean writes() {
            return false;
        }

        @Override
        public Optional<Receipt> receipt(TapResult result) {
            return receipt;
        }

        @Override
        public Executor executor() {
            return asker.executor();
        }

        @Override
        public void complete(TapResult result, Durability durability) {
            asker.guard(() -> then.accept(durability));
        }

        @Override
        public void fail(String reason) {
            asker.refuse(unknown(reason));
        }
    }

    /**
     * The receipt of a tap that a replica took; empty if the tap has no idempotency key. Runs on the writer's thread.
     */
    Optional<Receipt> receiptFor(TapRequest tap, TapResult result) {
        if (tap.receiptKey().isEmpty()) {
            return Optional.empty();
        }
        TapOutcome outcome = tap.outcome(result, result.columns());
        boolean partial = tapsMiscount() && outcome.kind() != TapOutcome.Kind.NOT_LIKED;
        return tap.receipt(partial ? outcome.withCount(TapOutcome.COUNT_UNKNOWN) : outcome);
    }

    /** Whether a replayed answer must ask the siblings for its durability. The first answer may have said "node". */
    boolean confirmsReplays() {
        return siblings.areLinked();
    }

    /** As {@link #submit}, for a caller that handles a refusal itself. */
    Taps.Accepted offer(PendingTap tap) {
        return taps.submit(tap);
    }

    /** @throws ProblemException 503 if the node takes no taps, or is too busy for many at once */
    void requireRoomForBatch() {
        if (taps.refusal().isPresent()) {
            throw notWritable();
        }
        if (taps.isBusy()) {
            throw overloaded();
        }
    }

    /**
     * Checks and hashes an idempotency key.
     *
     * @param name of the field or header, for the problem
     * @throws ProblemException 400 if the text is no key
     */
    public static ReceiptKey receiptKey(String name, String text) {
        boolean printable = !text.isEmpty() && text.length() <= KEY_CHARACTERS_MAX;
        for (int i = 0; printable && i < text.length(); i++) {
            printable = text.charAt(i) >= ' ' && text.charAt(i) <= '~';
        }
        if (!printable) {
            throw ProblemException.field(
                    name, name + ": not a key (expected: 1 to " + KEY_CHARACTERS_MAX + " printable ASCII characters)");
        }
        return ReceiptKey.of(text);
    }

    /** A user's key. It has no fingerprint: another request under the same key must also wait before it is refused. */
    private record Claim(String user, ReceiptKey key) {
        Claim(TapRequest tap) {
            this(tap.user(), tap.receiptKey().orElseThrow());
        }
    }

    /** Takes a tap as soon as no other tap has its key. Answers 409 if the deadline comes first. */
    private void claimAndTake(TapRequest tap, Reply reply, long deadline) {
        Claim claim = new Claim(tap);
        CompletableFuture<Void> mine = new CompletableFuture<>();
        CompletableFuture<Void> other = claims.putIfAbsent(claim, mine);
        if (other == null) {
            Reply releasing = new Releasing(reply, () -> release(claim, mine));
            releasing.guard(() -> takeClaimed(tap, releasing));
            return;
        }
        other.copy()
                .orTimeout(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS)
                .whenCompleteAsync(
                        (done, late) -> {
                            if (late == null) {
                                claimAndTake(tap, reply, deadline);
                            } else {
                                reply.refuse(keyInFlight(reply.keyName()));
                            }
                        },
                        reply.executor());
    }

    /** Nearly all keys are new, and memory can tell that. Such a tap needs no read thread. */
    private void takeClaimed(TapRequest tap, Reply reply) {
        if (siblings.areCells()) {
            sendHome(tap, reply);
        } else if (!tap.strict()
                && receipts.isSurelyAbsent(tap.user(), tap.receiptKey().orElseThrow())) {
            submit(new Pending(tap, reply));
        } else {
            pool.run(reply, () -> takeOnce(tap, reply));
        }
    }

    /**
     * Claims the key of a tap without waiting.
     *
     * @return releases the key; empty if another tap has it
     */
    Optional<Runnable> claimNow(TapRequest tap) {
        Claim claim = new Claim(tap);
        CompletableFuture<Void> mine = new CompletableFuture<>();
        return claims.putIfAbsent(claim, mine) == null ? Optional.of(() -> release(claim, mine)) : Optional.empty();
    }

    private void release(Claim claim, CompletableFuture<Void> mine) {
        claims.remove(claim);
        mine.complete(null);
    }

    /** Releases the key before it replies, so that the client's next tap finds it free. */
    private record Releasing(Reply reply, Runnable release) implements Reply {
        @Override
        public Client chargedTo() {
            return reply.chargedTo();
        }

        @Override
        public Executor executor() {
            return reply.executor();
        }

        @Override
        public String keyName() {
            return reply.keyName();
        }

        @Override
        public void taken(Answer answer) {
            release.run();
            reply.taken(answer);
        }

        @Override
        public void fenced() {
            release.run();
            reply.fenced();
        }

        @Override
        public void refuse(ProblemException problem) {
            release.run();
            reply.refuse(problem);
        }
    }

    /** The receipt under a tap's idempotency key. Blocks for the disk. */
    Optional<Receipt> receipt(TapRequest tap) {
        return receipts.find(tap.user(), tap.receiptKey().orElseThrow());
    }

    /** Answers with the receipt, if there is one, or else submits the tap. Blocks for the disk. */
    private void takeOnce(TapRequest tap, Reply reply) {
        Optional<Receipt> found = receipt(tap);
        if (found.isEmpty()) {
            checkAndSubmit(tap, reply);
            return;
        }
        Receipt receipt = found.get();
        if (receipt.fingerprint() != tap.fingerprint()) {
            throw keyReused(reply.keyName());
        }
        if (receipt.outcome().kind() == TapOutcome.Kind.NOT_LIKED) {
            throw notLiked().with(REPLAYED, "true");
        }
        replay(tap, receipt.outcome(), reply);
    }

    private void replay(TapRequest tap, TapOutcome first, Reply reply) {
        Register register = reader.register(tap.key());
        SessionOverlay now = SessionOverlay.of(register, tap.lastTap());
        boolean moved = now.bySession() || !register.stamp().equals(first.version());
        TapOutcome outcome = first.count() != TapOutcome.COUNT_UNKNOWN
                ? first
                : first.withCount(reader.columns(tap.key().subject()).count());
        boolean hidden = reader.isHidden(tap.post(), tap.user());
        Optional<Boolean> current = moved ? Optional.of(now.liked()) : Optional.empty();
        Optional<Reactions.Tally> tally = tally(tap, reader.columns(tap.key().subject()), register, tap.lastTap());
        Consumer<Durability> answer =
                durability -> reply.taken(new Answer(tap.key(), outcome, durability, hidden, true, current, tally));
        if (!confirmsReplays() || offer(new Barrier(tap, reply, Optional.empty(), answer)) != Taps.Accepted.TAKEN) {
            answer.accept(Durability.NODE);
        }
    }

    /**
     * The age of a tap that came as a JSON object.
     *
     * @param arrivedAfter see {@link Age}
     * @throws ProblemException 400 if a field is no age or no time
     */
    public Age age(JsonFields fields, long arrivedAfter) {
        long millis = fields.integer(AGE_FIELD, 0);
        requireAge(AGE_FIELD, millis);
        return fields.has(TIME_FIELD)
                ? ageByTime(TIME_FIELD, fields.integer(TIME_FIELD, 0), millis, arrivedAfter)
                : new Age(TimeUnit.MILLISECONDS.toMicros(millis), arrivedAfter, System.nanoTime());
    }

    /** The age of a tap that states its time. Such an age already includes the network and any wait in a socket. */
    Age ageByTime(String name, long tappedAt, long ageMillis, long arrivedAfter) {
        long readAt = System.nanoTime();
        long limit = view.tapAgeLimitMillis();
        long past = clock.millis() - tappedAt;
        if (tappedAt < 0 || past > limit) {
            String why = tappedAt < 0 ? "not a time" : "too long ago";
            throw ProblemException.field(
                    name, name + ": " + why + " (expected: milliseconds since 1970, within the last " + limit + ")");
        }
        return past > ageMillis + CLOCK_TOLERANCE_MILLIS
                ? new Age(TimeUnit.MILLISECONDS.toMicros(past), readAt, readAt)
                : new Age(TimeUnit.MILLISECONDS.toMicros(ageMillis), arrivedAfter, readAt);
    }

    void requireAge(String name, long millis) {
        long limit = view.tapAgeLimitMillis();
        if (millis < 0 || millis > limit) {
            throw ProblemException.field(name, name + ": not an age (expected: 0 to " + limit + " ms)");
        }
    }

    static TapCounters.Outcome counted(TapOutcome.Kind kind) {
        return switch (kind) {
            case CHANGED, REACTED -> TapCounters.Outcome.CHANGED;
            case UNCHANGED -> TapCounters.Outcome.UNCHANGED;
            case SUPERSEDED -> TapCounters.Outcome.SUPERSEDED;
            case NOT_LIKED -> TapCounters.Outcome.REFUSED;
        };
    }

    /** The label of a refused tap in metrics. */
    public static TapCounters.Outcome counted(ProblemException problem) {
        return problem.shed() == null ? TapCounters.Outcome.REFUSED : TapCounters.Outcome.SHED;
    }

    /** @param name of the field or header with the idempotency key */
    public static ProblemException keyReused(String name) {
        return ProblemException.field(
                ProblemType.IDEMPOTENCY_KEY_REUSED, name, name + ": already used for another request");
    }

    private static ProblemException keyInFlight(String name) {
        return ProblemException.field(
                        ProblemType.TAP_IN_FLIGHT, name, name + ": a tap under this key is not answered yet")
                .retryAfter(RETRY_SECONDS);
    }

    private static ProblemException notLiked() {
        return new ProblemException(ProblemType.NOT_LIKED, "there is no like to take back").with(APPLIED, STRICT);
    }

    static ProblemException overloaded() {
        return new ProblemException(ProblemType.OVERLOADED, "too many taps are waiting")
                .retryAfter(RETRY_SECONDS)
                .shed(ShedReason.TAPS);
    }

    ProblemException notWritable() {
        return new ProblemException(ProblemType.NOT_WRITABLE, taps.refusal().orElse("for a moment"))
                .retryAfter(RETRY_SECONDS);
    }

    ProblemException misdirected() {
        return misdirected(
                cell(), "this belongs to another cell than " + cell().name() + " (expected: a request to a gateway)");
    }

    /** A 421, with the version of the cell's map. */
    public static ProblemException misdirected(OwnCell cell, String detail) {
        return new ProblemException(ProblemType.MISDIRECTED, detail).saying("map_version", (int)
                Math.min(Integer.MAX_VALUE, cell.map().version()));
    }

    /** The cell whose taps this service takes. Only a node has one. */
    public OwnCell cell() {
        return cell.orElseThrow();
    }

    static ProblemException clockRefused() {
        return new ProblemException(ProblemType.CLOCK_REFUSED, "no tap can be stamped until it is right")
                .retryAfter(RETRY_SECONDS);
    }

    /** The tap may or may not be durable. */
    public static ProblemException unknown(String reason) {
        return new ProblemException(ProblemType.OUTCOME_UNKNOWN, reason).retryAfter(RETRY_SECONDS);
    }
}
