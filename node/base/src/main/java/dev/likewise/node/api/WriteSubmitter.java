package dev.likewise.node.api;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.UserRange;
import java.util.function.Supplier;

/**
 * Submits clients' writes, and turns each rejection into the error that the client receives. Never blocks.
 *
 * @param delegate the underlying port, for callers that handle rejections themselves
 * @param misdirected creates the error for a user of another cell
 */
public record WriteSubmitter(Writes delegate, Supplier<ServiceException> misdirected) {
    /** Returns the submitter of a node, which refers the users of other cells to a gateway. */
    public static WriteSubmitter inCell(Writes writes, OwnCell cell) {
        return new WriteSubmitter(
                writes,
                () -> cell.misdirected(
                        "this does not belong to cell " + cell.name() + " (expected: a request to a gateway)"));
    }

    /** @throws ServiceException if the write is rejected, in which case none of its handlers runs */
    public void submit(PendingWrite write) {
        requireAccepted(delegate.submit(write));
    }

    /** Like {@link #submit}, but see {@link Writes#submitBulk}. */
    public void submitBulk(PendingWrite write) {
        requireAccepted(delegate.submitBulk(write));
    }

    private void requireAccepted(Writes.SubmitResult result) {
        if (result != Writes.SubmitResult.ACCEPTED) {
            throw errorFor(result);
        }
    }

    /** Returns the error for a write that was rejected. */
    public ServiceException errorFor(Writes.SubmitResult rejection) {
        return switch (rejection) {
            case OVERLOADED -> WriteErrors.overloaded();
            case NOT_WRITABLE ->
                WriteErrors.notWritable(delegate.rejection().orElse("the node is temporarily not accepting writes"));
            case MISDIRECTED -> misdirected.get();
            case ACCEPTED -> throw new IllegalArgumentException("the write was accepted");
        };
    }

    /** @throws ServiceException if the register belongs to another cell */
    public void requireInThisCell(RegisterKey key) {
        if (!delegate.range().contains(key)) {
            throw errorFor(Writes.SubmitResult.MISDIRECTED);
        }
    }

    /** @throws ServiceException if the user belongs to another cell */
    public void requireInThisCell(String user) {
        UserRange range = delegate.range();
        if (!range.isAll() && !range.contains(UserRange.positionOf(user))) {
            throw errorFor(Writes.SubmitResult.MISDIRECTED);
        }
    }

    /** @throws ServiceException if writes are rejected, or if the writers are too busy for a bulk request */
    public void requireRoomForBulk() {
        if (delegate.rejection().isPresent()) {
            throw errorFor(Writes.SubmitResult.NOT_WRITABLE);
        }
        if (delegate.isBusy()) {
            throw WriteErrors.overloaded();
        }
    }
}
