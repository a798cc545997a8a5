package dev.likewise.node.api;

import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.Optional;

/**
 * The answer to a tap with an idempotency key. The node writes it in the same commit as the tap, and gives the same answer when
 * the tap comes again.
 *
 * @param user the owner of the key; two users may have equal keys
 * @param fingerprint {@link TapRequest#fingerprint} of the tap
 */
public record Receipt(String user, ReceiptKey key, long fingerprint, TapOutcome outcome) {
    /** The receipt of a tap; empty if the tap has no idempotency key. */
    public static Optional<Receipt> of(TapRequest tap, TapOutcome outcome) {
        return tap.receiptKey().map(key -> new Receipt(tap.user(), key, tap.fingerprint(), outcome));
    }

    /**
     * The receipt of a tap that a replica took; empty if the tap has no idempotency key, or may be tried again because the clock
     * refused it.
     *
     * @param spread whether the post is in several shards
     */
    public static Optional<Receipt> of(TapRequest tap, TapResult result, boolean spread) {
        if (tap.receiptKey().isEmpty() || result.kind() == TapResult.Kind.CLOCK_REFUSED) {
            return Optional.empty();
        }
        TapOutcome outcome = TapOutcome.of(tap, result, result.columns());
        return of(
                tap,
                spread && outcome.kind() != TapOutcome.Kind.NOT_LIKED
                        ? new TapOutcome(
                                outcome.kind(), outcome.liked(), outcome.version(), TapOutcome.COUNT_UNKNOWN)
                        : outcome);
    }
}
