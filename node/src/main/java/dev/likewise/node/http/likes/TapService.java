package dev.likewise.node.http.likes;

import dev.likewise.crdt.PnVector;
import dev.likewise.crdt.Register;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.Receipts.Receipt;
import dev.likewise.node.api.Receipts.ReceiptKey;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.api.TapOutcome;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.api.Taps;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Responses;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Takes taps, whichever way they came: as a request, as a message of a socket, or as a line of a batch. A tap under an idempotency
 * key that was answered before gets the same answer again. Safe for all threads.
 */
public final class TapService {
    static final String APPLIED = "Preference-Applied";
    static final String STRICT = "handling=strict";
    static final String REPLAYED = "Idempotent-Replayed";
    private static final int RETRY_SECONDS = 1;

    /** Gets the answer to one tap: either {@link #taken} or {@link #refuse} is called, once. */
    public interface Reply extends Awaiting {
        /** Name of the idempotency key's field or header, for problems. */
        String keyName();

        /** The tap is durable. */
        void taken(TapAnswer answer);
    }

    private final Services services;
    private final TapFields fields;

    public TapService(Services services) {
        this.services = services;
        this.fields = new TapFields(services);
    }

    /**
     * The age of a tap that came by a socket.
     *
     * @param arrivedAfter see {@link Age}
     * @throws ProblemException if it is no age
     */
    public Age age(JsonFields tap, long arrivedAfter) {
        return fields.age(tap, arrivedAfter);
    }

    /**
     * Takes a tap that came by a socket.
     *
     * @param id the idempotency key
     * @throws ProblemException if the tap is refused; {@code reply} is not called then
     */
    public void take(String post, String user, boolean like, Session session, Age age, String id, Reply reply) {
        ReceiptKey key = TapFields.key(reply.keyName(), id);
        take(
                new TapRequest(
                        RegisterKey.like(post, user), like, false, session.tapOn(post), age, Optional.of(key)),
                reply);
    }

    /** See {@link #take(String, String, boolean, Session, Age, String, Reply)}. */
    void take(TapRequest tap, Reply reply) {
        if (tap.receiptKey().isPresent()) {
            services.inFlight()
                    .claim(tap, reply, claimed -> services.pool().run(claimed, () -> takeOnce(tap, claimed)));
        } else if (tap.strict()) {
            services.pool().run(reply, () -> submit(tap, reply));
        } else {
            submit(services.taps(), new Pending(tap, reply));
        }
    }

    /** Answers with the receipt, if there is one, or else submits the tap. Blocks for the disk. */
    private void takeOnce(TapRequest tap, Reply reply) {
        Optional<Receipt> found =
                services.receipts().find(tap.user(), tap.receiptKey().orElseThrow());
        if (found.isEmpty()) {
            submit(tap, reply);
            return;
        }
        Receipt receipt = found.get();
        if (receipt.fingerprint() != tap.fingerprint()) {
            throw ProblemException.field(
                    ProblemType.IDEMPOTENCY_KEY_REUSED,
                    reply.keyName(),
                    reply.keyName() + ": given before, with another request");
        }
        if (receipt.outcome().kind() == TapOutcome.Kind.NOT_LIKED) {
            throw notLiked().with(REPLAYED, "true");
        }
        reply.taken(replay(tap, receipt.outcome()));
    }

    private TapAnswer replay(TapRequest tap, TapOutcome first) {
        Register register =
                services.reads().registers(List.of(tap.key())).get(0).register();
        SessionOverlay now = SessionOverlay.of(register, tap.lastTap());
        boolean moved = now.bySession() || !register.stamp().equals(first.version());
        TapOutcome outcome = first.count() != TapOutcome.COUNT_UNKNOWN
                ? first
                : new TapOutcome(
                        first.kind(),
                        first.liked(),
                        first.version(),
                        services.reads().columns(tap.key().subject()).count());
        boolean hidden = services.hidden().isHidden(tap.post(), tap.user());
        return new TapAnswer(tap.key(), outcome, hidden, true, moved ? Optional.of(now.liked()) : Optional.empty());
    }

    /** Submits a tap, unless it is a strict unlike without a like. Blocks for the disk. */
    private void submit(TapRequest tap, Reply reply) {
        if (tap.strict()) {
            Register register =
                    services.reads().registers(List.of(tap.key())).get(0).register();
            if (!SessionOverlay.of(register, tap.lastTap()).liked()) {
                Receipt.of(tap, TapOutcome.NOT_LIKED).ifPresent(services.receipts()::save);
                throw notLiked();
            }
        }
        submit(services.taps(), new Pending(tap, reply));
    }

    /** A tap that a writer has. */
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
        public void complete(TapResult result) {
            Responses.guard(reply, () -> {
                if (result.kind() == TapResult.Kind.CLOCK_REFUSED) {
                    throw clockRefused();
                }
                answer(result);
            });
        }

        private void answer(TapResult result) {
            Subject post = key().subject();
            PnVector columns = services.isSpread() ? services.reads().publishedColumns(post) : result.columns();
            HiddenCounts.Known hidden = services.hidden().inMemory(post.id(), key().member());
            if (columns == null || hidden == HiddenCounts.Known.UNKNOWN) {
                services.pool()
                        .run(
                                reply,
                                () -> answer(
                                        result,
                                        columns == null ? services.reads().columns(post) : columns,
                                        services.hidden()
                                                .isHidden(post.id(), key().member())));
            } else {
                answer(result, columns, hidden == HiddenCounts.Known.YES);
            }
        }

        private void answer(TapResult result, PnVector columns, boolean hidden) {
            TapOutcome outcome = TapOutcome.of(request(), result, columns);
            if (outcome.kind() == TapOutcome.Kind.NOT_LIKED) {
                // Another unlike of the same user came after the check in submit.
                throw notLiked();
            }
            reply.taken(new TapAnswer(key(), outcome, hidden, false, Optional.empty()));
        }

        @Override
        public void fail(String reason) {
            reply.refuse(unknown(reason));
        }
    }

    /**
     * Gives a tap to the node.
     *
     * @throws ProblemException 503 if the node did not take it; then no answer comes
     */
    static void submit(Taps taps, PendingTap tap) {
        switch (taps.submit(tap)) {
            case TAKEN -> {}
            case OVERLOADED -> throw overloaded();
            case NOT_WRITABLE -> throw notWritable(taps);
        }
    }

    private static ProblemException notLiked() {
        return new ProblemException(ProblemType.NOT_LIKED, "there is no like to take back").with(APPLIED, STRICT);
    }

    static ProblemException overloaded() {
        return new ProblemException(ProblemType.OVERLOADED, "too many taps are waiting")
                .retryAfter(RETRY_SECONDS)
                .shed(ShedReason.TAPS);
    }

    static ProblemException notWritable(Taps taps) {
        return new ProblemException(ProblemType.NOT_WRITABLE, taps.refusal().orElse("for a moment"))
                .retryAfter(RETRY_SECONDS);
    }

    static ProblemException clockRefused() {
        return new ProblemException(ProblemType.CLOCK_REFUSED, "no tap can be stamped until it is right")
                .retryAfter(RETRY_SECONDS);
    }

    /** The tap may or may not be durable. */
    static ProblemException unknown(String reason) {
        return new ProblemException(ProblemType.OUTCOME_UNKNOWN, reason).retryAfter(RETRY_SECONDS);
    }
}
