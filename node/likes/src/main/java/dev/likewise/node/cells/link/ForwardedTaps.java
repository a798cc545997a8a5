package dev.likewise.node.cells.link;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardedTap;
import dev.likewise.replication.proto.RequestOrigin;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.wire.CellFrames;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Converts taps to and from the messages in which gateways and siblings forward them. */
public final class ForwardedTaps {
    private ForwardedTaps() {}

    /**
     * @param keyName the name of the idempotency key, for error messages; not empty
     */
    public static ForwardedTap.Builder encode(TapRequest tap, String keyName, RequestContext context) {
        ForwardedTap.Builder sent = ForwardedTap.newBuilder()
                .setSubject(tap.key().subject().qualifiedId())
                .setRelation(tap.key().subject().relation().id() - 1)
                .setLike(tap.like())
                .setStrict(tap.strict())
                .setAgeMicros(tap.age().micros())
                .setStatedMicros(tap.age().statedMicros())
                .setHeld(tap.age().held())
                .setReactionImplied(tap.reactionImplied())
                .setPredecessor(tap.age().predecessor().packed())
                .setWaitedMicros(TimeUnit.NANOSECONDS.toMicros(
                        System.nanoTime() - tap.age().readAt()));
        if (!context.id().isEmpty()) {
            sent.setOrigin(context.toOrigin());
        }
        if (tap.lastTap() != null) {
            sent.setSessionTime(tap.lastTap().time().packed())
                    .setSessionLiked(tap.lastTap().liked())
                    .setSessionReaction(tap.lastTap().reaction());
        }
        if (tap.reaction() != TapRequest.NO_REACTION) {
            sent.setReaction(tap.reaction());
        }
        tap.idempotencyKey()
                .ifPresent(
                        key -> sent.setKeyHigh(key.high()).setKeyLow(key.low()).setKeyName(keyName));
        return sent;
    }

    public static TapRequest decode(String user, ForwardedTap received, long transitMicros, Fence fence) {
        return decode(new RegisterKey(CellFrames.subject(received), user), received, transitMicros, fence);
    }

    public static TapRequest decode(RegisterKey written, ForwardedTap received, long transitMicros, Fence fence) {
        Session.Tap last = received.getSessionTime() == 0
                ? null
                : new Session.Tap(
                        Session.hashOf(written.subject()),
                        new HybridTimestamp(received.getSessionTime()),
                        received.getSessionLiked(),
                        received.getSessionReaction());
        long now = System.nanoTime();
        long readAt = now - TimeUnit.MICROSECONDS.toNanos(received.getWaitedMicros() + transitMicros);
        Optional<IdempotencyKey> key = received.getKeyName().isEmpty()
                ? Optional.empty()
                : Optional.of(new IdempotencyKey(received.getKeyHigh(), received.getKeyLow()));
        return new TapRequest(
                written,
                received.getLike(),
                received.getStrict(),
                last,
                new TapRequest.Age(
                        received.getAgeMicros(),
                        now,
                        readAt,
                        new HybridTimestamp(received.getPredecessor()),
                        received.getStatedMicros(),
                        received.getHeld()),
                key,
                fence,
                received.hasReaction() ? received.getReaction() : TapRequest.NO_REACTION,
                received.getReactionImplied());
    }

    /** Returns what identifies a forwarded request in logs and traces. */
    public static RequestOrigin originOf(ForwardFrame request) {
        return request.hasTap()
                ? request.getTap().getOrigin()
                : request.getRead().getOrigin();
    }

    /** Returns the error for a span, or {@code null} if the problem is the client's fault. */
    public static String errorOf(ServiceException problem) {
        return Problems.typeOf(problem).status() >= 500 ? problem.code().name() : null;
    }

    /** Returns the client to which the receiver of a forwarded request charges its work. */
    public static Client clientOf(ForwardFrame request) {
        return Request.clientOf(request.getRead()).map(Client::of).orElse(Client.TRUSTED);
    }
}
