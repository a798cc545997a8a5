package dev.likewise.node.gateway;

import dev.likewise.crdt.LwwRegister;
import dev.likewise.crdt.PnVector;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.Session.SessionOverlay;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.service.IdempotencyKeys;
import dev.likewise.node.service.Reactions;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.TapCallback;
import dev.likewise.node.service.TapExecutor;
import dev.likewise.node.service.TapResponse;
import dev.likewise.node.service.Visibility;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.TapOutcome;
import java.util.Optional;

/**
 * Executes taps on a gateway by sending them to their user's cell. That cell keeps the idempotency records and applies
 * the user's rate limit, but it has only its own part of the count, so the gateway adds the other parts.
 */
final class RemoteTapExecutor implements TapExecutor {
    private final RemoteWrites cells;
    private final IdempotencyKeys keys;
    private final RegisterReader reader;
    private final Reactions reactions;

    RemoteTapExecutor(RemoteWrites cells, IdempotencyKeys keys, RegisterReader reader, Reactions reactions) {
        this.cells = cells;
        this.keys = keys;
        this.reader = reader;
        this.reactions = reactions;
    }

    @Override
    public void execute(TapRequest tap, TapCallback callback) {
        if (tap.idempotencyKey().isPresent()) {
            // Writes to one register are sent one at a time, so the cell cannot detect a concurrent retry.
            keys.claim(tap, callback, claimed -> send(tap, claimed));
        } else {
            send(tap, callback);
        }
    }

    private void send(TapRequest tap, TapCallback callback) {
        cells.sendTap(tap, callback.keyName(), callback.context())
                .thenAccept(reply ->
                        callback.executor().execute(() -> callback.guard(() -> respond(tap, reply, callback))));
    }

    /**
     * Responds with the total count. The tap is already durable, so if another cell is unreachable, the user still
     * receives a response, but without a count.
     */
    private void respond(TapRequest tap, RemoteWrites.TapReply reply, TapCallback callback) {
        TapResponse fromCell = TapResponse.of(tap.key(), reply.response(), reply.node());
        if (fromCell.hidden() || reply.partsAreLate()) {
            callback.complete(fromCell.withUnknownCount());
            return;
        }
        Requester lenient = callback.onRejection(problem -> callback.complete(fromCell.withUnknownCount()));
        lenient.guard(() -> reader.run(lenient, from -> callback.complete(withTotalCount(tap, fromCell, from))));
    }

    private TapResponse withTotalCount(TapRequest tap, TapResponse fromCell, RegisterReader from) {
        int reaction = fromCell.reaction();
        SessionOverlay shown =
                new SessionOverlay(fromCell.current().orElse(fromCell.outcome().liked()), false, 0, reaction);
        SessionOverlay counted = shown;
        if (fromCell.outcome().kind() == TapOutcome.Effect.SUPERSEDED && tap.lastTap() != null) {
            LwwRegister register = from.register(tap.key());
            counted = SessionOverlay.of(register, null);
            shown = SessionOverlay.of(register, tap.lastTap());
        }
        PnVector entries = from.counterEntries(tap.key().subject());
        return fromCell.withCounts(
                shown.count(entries),
                Visibility.isHiddenByAuthor(from, tap.key().subject(), tap.user()),
                fromCell.reactions().isEmpty() && !entries.hasKinds()
                        ? Optional.empty()
                        : Optional.of(reactions.tally(entries, counted, shown)));
    }

    /** No single node has the whole count, so reads stay on the gateway. */
    @Override
    public Route withReadYourWrites(Route read) {
        return read;
    }

    /** The node that receives the write creates the record. */
    @Override
    public Optional<IdempotencyRecord> idempotencyRecord(TapRequest tap, WriteResult result) {
        return Optional.empty();
    }

    @Override
    public boolean confirmsReplays() {
        return true;
    }
}
