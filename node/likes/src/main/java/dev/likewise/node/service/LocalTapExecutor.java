package dev.likewise.node.service;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.node.api.PendingWrite;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.api.Writes;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Route;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.TapOutcome;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Executes taps on a node. A tap whose user has another home node is forwarded there. Otherwise this class replays
 * the response for a known idempotency key, rejects a strict unlike without a like and the like of a banned user, or
 * submits the tap to the engine.
 */
final class LocalTapExecutor implements TapExecutor {
    private final WriteSubmitter writes;
    private final ReadPool pool;
    private final Siblings siblings;
    private final BooleanSupplier partialCounts;
    private final IdempotencyKeys keys;
    private final RegisterReader reader;
    private final Reactions reactions;
    private final Bans bans;

    /** @param partialCounts whether the counter in a tap's result may differ from the total, which must then be read */
    LocalTapExecutor(
            Services services,
            Siblings siblings,
            BooleanSupplier partialCounts,
            IdempotencyKeys keys,
            RegisterReader reader,
            Reactions reactions,
            Bans bans) {
        this.bans = bans;
        this.writes = services.writes();
        this.pool = services.pool();
        this.siblings = siblings;
        this.partialCounts = partialCounts;
        this.keys = keys;
        this.reader = reader;
        this.reactions = reactions;
    }

    @Override
    public void execute(TapRequest tap, TapCallback callback) {
        // After a process pause, a tap may have waited for any length of time. The home node would timestamp it as new,
        // so it goes to the local writer, which rejects it.
        if (siblings.isHomeOf(tap.user()) || !writes.delegate().isAgeKnown(tap.age())) {
            executeLocally(tap, callback);
        } else {
            siblings.forward(new SiblingForwarding.OutgoingTap(this, tap, callback));
        }
    }

    /** Like {@link #execute}, but never forwards the tap. */
    void executeLocally(TapRequest tap, TapCallback callback) {
        // The engine checks this too, but by then a replay or a strict unlike would have used another cell's data.
        writes.requireInThisCell(tap.key());
        if (tap.idempotencyKey().isPresent()) {
            keys.claim(tap, callback, claimed -> executeClaimed(tap, claimed));
        } else if (tap.strict()) {
            pool.run(callback, () -> checkAndSubmit(tap, callback));
        } else {
            submit(tap, callback);
        }
    }

    /** Executes a tap whose key is claimed. An in-memory check rules out most duplicates without a read thread. */
    private void executeClaimed(TapRequest tap, TapCallback callback) {
        if (!tap.strict() && keys.isDefinitelyNew(tap)) {
            submit(tap, callback);
        } else {
            pool.run(
                    callback,
                    () -> keys.find(tap)
                            .ifPresentOrElse(
                                    record -> replay(tap, record, callback), () -> checkAndSubmit(tap, callback)));
        }
    }

    /** Submits a tap, unless it is a strict unlike without a like. Blocks. */
    private void checkAndSubmit(TapRequest tap, TapCallback callback) {
        if (!tap.strict()
                || SessionOverlay.of(reader.register(tap.key()), tap.lastTap()).liked()) {
            submit(tap, callback);
            return;
        }
        Optional<IdempotencyRecord> rejection = tap.idempotencyRecord(TapOutcome.NOT_LIKED);
        if (rejection.isEmpty()) {
            confirm(tap, callback, durability -> callback.reject(TapRoute.notLiked(false)));
            return;
        }
        writes.submit(PendingWrite.of(tap)
                .asBarrier()
                .withIdempotencyRecord(result -> rejection)
                .replyTo(callback, (result, durability) -> callback.reject(TapRoute.notLiked(false))));
    }

    private void submit(TapRequest tap, TapCallback callback) {
        bans.requireAllowed(tap);
        writes.submit(PendingWrite.of(tap)
                .withIdempotencyRecord(result -> idempotencyRecord(tap, result))
                .replyTo(callback, (result, durability) -> {
                    if (result.kind() == WriteResult.Kind.FENCED) {
                        callback.fenced();
                    } else {
                        reader.run(callback, from -> callback.complete(response(tap, result, durability, from)));
                    }
                }));
    }

    private TapResponse response(TapRequest tap, WriteResult result, Durability durability, RegisterReader from) {
        PnVector entries =
                partialCounts.getAsBoolean() ? from.counterEntries(tap.key().subject()) : result.counterEntries();
        boolean hidden = Visibility.isHidden(from, tap.key().subject(), tap.user());
        TapOutcome outcome = tap.outcome(result, entries);
        if (outcome.kind() == TapOutcome.Effect.NOT_LIKED) {
            // Another unlike by the same user arrived after checkAndSubmit had read the register.
            throw TapRoute.notLiked(false);
        }
        Session.Tap sessionTap = result.kind() == WriteResult.Kind.SUPERSEDED ? tap.lastTap() : null;
        return new TapResponse(
                tap.key(),
                outcome,
                durability,
                hidden,
                false,
                Optional.empty(),
                tally(tap, entries, result.register(), sessionTap),
                Optional.empty());
    }

    /** Replays the original response for an idempotency key, with the current durability. Blocks. */
    private void replay(TapRequest tap, IdempotencyRecord record, TapCallback callback) {
        if (record.fingerprint() != tap.fingerprint()) {
            throw IdempotencyKeys.keyReused(callback.keyName());
        }
        TapOutcome original = record.outcome();
        if (original.kind() == TapOutcome.Effect.NOT_LIKED) {
            confirm(tap, callback, durability -> callback.reject(TapRoute.notLiked(true)));
            return;
        }
        LwwRegister register = reader.register(tap.key());
        SessionOverlay currentLike = SessionOverlay.of(register, tap.lastTap());
        boolean changedSince = currentLike.bySession() || !register.stamp().equals(original.version());
        PnVector entries = reader.counterEntries(tap.key().subject());
        TapOutcome outcome =
                original.count() != TapOutcome.COUNT_UNKNOWN ? original : original.withCount(entries.count());
        boolean hidden = Visibility.isHidden(reader, tap.key().subject(), tap.user());
        Optional<Boolean> current = changedSince ? Optional.of(currentLike.liked()) : Optional.empty();
        Optional<Reactions.Tally> tally = tally(tap, entries, register, tap.lastTap());
        confirm(
                tap,
                callback,
                durability -> callback.complete(new TapResponse(
                        tap.key(), outcome, durability, hidden, true, current, tally, Optional.empty())));
    }

    /**
     * Responds to a tap that writes nothing, once the register that the response reports is as durable as a write would
     * be. Unless a second copy is required, a node that rejects writes responds nevertheless.
     */
    private void confirm(TapRequest tap, TapCallback callback, Consumer<Durability> respond) {
        PendingWrite barrier =
                PendingWrite.of(tap).asBarrier().replyTo(callback, (result, durability) -> respond.accept(durability));
        if (siblings.acks().isStrict()) {
            writes.submit(barrier);
        } else if (!confirmsReplays() || writes.delegate().submit(barrier) != Writes.SubmitResult.ACCEPTED) {
            respond.accept(Durability.NODE);
        }
    }

    @Override
    public Route withReadYourWrites(Route read) {
        return SiblingForwarding.onHomeNode(siblings, read);
    }

    @Override
    public Optional<IdempotencyRecord> idempotencyRecord(TapRequest tap, WriteResult result) {
        if (tap.idempotencyKey().isEmpty()) {
            return Optional.empty();
        }
        TapOutcome outcome = tap.outcome(result, result.counterEntries());
        boolean partial = partialCounts.getAsBoolean() && outcome.kind() != TapOutcome.Effect.NOT_LIKED;
        return tap.idempotencyRecord(partial ? outcome.withCount(TapOutcome.COUNT_UNKNOWN) : outcome);
    }

    @Override
    public boolean confirmsReplays() {
        return siblings.areLinked() || siblings.acks().isStrict();
    }

    /**
     * Returns the post's reactions, or empty if neither the tap nor the post has any.
     *
     * @param sessionTap a tap from the session that may be newer than the register, or {@code null}
     */
    private Optional<Reactions.Tally> tally(
            TapRequest tap, PnVector entries, LwwRegister register, Session.Tap sessionTap) {
        return tap.reaction() == TapRequest.NO_REACTION && !entries.hasKinds()
                ? Optional.empty()
                : Optional.of(reactions.tally(
                        entries, SessionOverlay.of(register, null), SessionOverlay.of(register, sessionTap)));
    }
}
