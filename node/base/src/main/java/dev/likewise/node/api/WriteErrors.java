package dev.likewise.node.api;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import java.util.Optional;

/** The errors of the write path. */
public final class WriteErrors {

    private WriteErrors() {}

    public static ServiceException overloaded() {
        return new ServiceException(ErrorCode.OVERLOADED, "too many writes are waiting").shed(ShedReason.WRITES);
    }

    public static ServiceException notWritable(String reason) {
        return new ServiceException(ErrorCode.NOT_WRITABLE, reason);
    }

    /** Returns the error for a write that the replica has rejected. A fenced write is left to its sender. */
    static Optional<ServiceException> of(WriteResult result) {
        return Optional.ofNullable(
                switch (result.kind()) {
                    case CHANGED, UNCHANGED, SUPERSEDED, FENCED -> null;
                    case CLOCK_REJECTED ->
                        new ServiceException(
                                ErrorCode.CLOCK_REJECTED,
                                "writes cannot be timestamped until the node's clock is corrected");
                    case EXPIRED ->
                        ServiceException.field(
                                "tapped_at",
                                "tapped_at: older than unlikes that have been purged (use likewise import for old taps)");
                    case REGISTER_FULL ->
                        new ServiceException(
                                ErrorCode.REGISTER_FULL,
                                result.before().stamp().time().micros() == HybridTimestamp.MAX_MICROS
                                        ? "this register has the largest possible timestamp, so no write can follow it"
                                        : "this register has too many credits; remove the like, and retry once its tombstone has been purged");
                    case MISDIRECTED ->
                        new ServiceException(
                                ErrorCode.MISDIRECTED,
                                "this user now belongs to another cell (expected: a request to a gateway)");
                });
    }

    /** Returns the error for a write that may or may not be durable. */
    public static ServiceException outcomeUnknown(String reason) {
        return new ServiceException(ErrorCode.OUTCOME_UNKNOWN, reason);
    }

    /** The error for a write that is durable on this node, but may lack the second copy that {@code acks} requires. */
    public static final class UnconfirmedException extends ServiceException {
        private static final long serialVersionUID = 1L;

        public UnconfirmedException(String reason) {
            super(ErrorCode.OUTCOME_UNKNOWN, reason);
        }
    }
}
