package dev.likewise.node.service;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.http.server.Problems;
import dev.likewise.replication.proto.ForwardResponseFrame;
import dev.likewise.replication.proto.ForwardedTapResponse;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.store.TapOutcome;
import dev.likewise.replication.wire.IdempotencyEntries;
import java.util.Optional;

/**
 * The outcome of a tap as its user sees it, independent of the protocol.
 *
 * @param key the register of the like
 * @param hidden whether the count is hidden from the user
 * @param replayed whether this repeats the response to an earlier tap with the same idempotency key
 * @param current in a replayed response, whether the user likes the post now; empty unless the like has changed since
 * @param reactions the post's current reactions; empty if neither the tap nor the post has any
 * @param node on a gateway, the node that has executed the tap; empty on a node
 */
public record TapResponse(
        RegisterKey key,
        TapOutcome outcome,
        Durability durability,
        boolean hidden,
        boolean replayed,
        Optional<Boolean> current,
        Optional<Reactions.Tally> reactions,
        Optional<ReplicaId> node) {

    /**
     * Returns the user's session after this tap. Only a tap that was just written is certain to be the user's latest,
     * so a superseded or replayed one is added only if the session has nothing newer.
     */
    public Session addTo(Session session) {
        long postHash = Session.hashOf(key.subject());
        HybridTimestamp time = outcome.version().time();
        Session.Tap known = session.tapOn(postHash);
        boolean written = !replayed && outcome.kind() != TapOutcome.Effect.SUPERSEDED;
        boolean isLatest = written || time.compareTo(known == null ? HybridTimestamp.ZERO : known.time()) > 0;
        return isLatest
                ? session.after(new Session.Tap(postHash, time, outcome.liked(), outcome.liked() ? reaction() : 0))
                : session;
    }

    TapResponse withoutCounts() {
        return new TapResponse(key, outcome, durability, true, replayed, current, reactions, node);
    }

    /** For a gateway that lacks another cell's part of the count. */
    public TapResponse withUnknownCount() {
        return withCounts(TapOutcome.COUNT_UNKNOWN, hidden, reactions);
    }

    boolean showsCounts() {
        return !hidden && outcome.count() != TapOutcome.COUNT_UNKNOWN;
    }

    public TapResponse withCounts(long count, boolean isHidden, Optional<Reactions.Tally> tally) {
        return new TapResponse(key, outcome.withCount(count), durability, isHidden, replayed, current, tally, node);
    }

    /** Returns the outcome label of this response in metrics. */
    public TapCounters.TapStatus status() {
        return replayed ? TapCounters.TapStatus.REPLAYED : TapCounters.TapStatus.of(outcome.kind());
    }

    /** Returns the kind of the user's reaction, which is 0 for a plain like. */
    public int reaction() {
        return reactions.flatMap(tally -> tally.mine().stream().findFirst()).orElse(0);
    }

    /** Encodes this response for the sibling or gateway that forwarded the tap. */
    ForwardResponseFrame.Builder toForward() {
        ForwardedTapResponse.Builder tap = ForwardedTapResponse.newBuilder()
                .setOutcome(IdempotencyEntries.entry(outcome))
                .setDurability(durability.toWire())
                .setHidden(hidden)
                .setReplayed(replayed);
        current.ifPresent(tap::setCurrent);
        reactions.ifPresent(tally -> tap.addAllReactionCounts(tally.counts()).addAllOwnReactions(tally.mine()));
        return ForwardResponseFrame.newBuilder().setTap(tap);
    }

    /**
     * Decodes the result of {@link #toForward}.
     *
     * @throws ServiceException if the tap was rejected
     */
    public static TapResponse of(RegisterKey key, ForwardResponseFrame response, Optional<ReplicaId> node) {
        if (response.hasProblem()) {
            throw Problems.decode(response.getProblem());
        }
        ForwardedTapResponse forwarded = response.getTap();
        return new TapResponse(
                key,
                IdempotencyEntries.outcome(forwarded.getOutcome()),
                Durability.of(forwarded.getDurability()),
                forwarded.getHidden(),
                forwarded.getReplayed(),
                forwarded.hasCurrent() ? Optional.of(forwarded.getCurrent()) : Optional.empty(),
                forwarded.getReactionCountsCount() == 0
                        ? Optional.empty()
                        : Optional.of(new Reactions.Tally(
                                forwarded.getReactionCountsList(), forwarded.getOwnReactionsList())),
                node);
    }
}
