package dev.likewise.node.api;

import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.node.telemetry.WriteSpans;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.LostWrites;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A write on its way through the engine. Create it with a factory method, configure it on one thread, choose how it
 * completes, and then submit it to {@link Writes}. If it is accepted, exactly one of its two handlers runs, once, on
 * its executor.
 */
public final class PendingWrite extends Input.LocalWrite {
    private final TapRequest request;
    private final boolean portable;
    private boolean barrier;
    private boolean awaitsAllWrites;
    private Function<WriteResult, Optional<IdempotencyRecord>> idempotencyRecord;
    private RequestContext context = RequestContext.NONE;

    /** {@code null} unless the write is traced and has entered an engine. */
    private WriteSpans spans;

    private Executor executor;
    private BiConsumer<WriteResult, Durability> onDurable;
    private Consumer<ServiceException> onFailure;

    private PendingWrite(TapRequest request, Optional<RegisterMutator> change, boolean portable) {
        super(
                request.key(),
                request.like(),
                request.lastTap() == null
                        ? HybridTimestamp.ZERO
                        : request.lastTap().time(),
                request.age().micros(),
                change);
        this.request = request;
        this.portable = portable;
    }

    private PendingWrite(LostWrites.LostWrite lost) {
        super(lost);
        this.request = TapRequest.plain(lost.key(), lost.present(), TapRequest.Age.now());
        this.portable = false;
    }

    private PendingWrite(Input.BackdatedWrite write) {
        super(write);
        this.request = TapRequest.plain(write.key(), write.weight() > 0, TapRequest.Age.now());
        this.portable = write.weight() <= 1 && write.body().size() == 0;
    }

    /** Returns a write that makes a register present or absent. */
    public static PendingWrite of(TapRequest request) {
        return new PendingWrite(request, request.change(), true);
    }

    /** Returns a write whose new register is computed from the old one, on the writer's thread. */
    public static PendingWrite of(RegisterKey key, RegisterMutator change, TapRequest.Age age) {
        return new PendingWrite(TapRequest.plain(key, true, age), Optional.of(change), false);
    }

    /** Returns a write that keeps its own timestamp, such as one from an import. */
    public static PendingWrite of(Input.BackdatedWrite write) {
        return new PendingWrite(write);
    }

    /** Returns a write that is recovered from a previous incarnation of this node. */
    public static PendingWrite of(LostWrites.LostWrite lost) {
        return new PendingWrite(lost);
    }

    /** Makes this write change no register. It completes once the register that it finds is as durable as a new one would be. */
    public PendingWrite asBarrier() {
        barrier = true;
        return this;
    }

    /** See {@link #awaitsAllWrites}. */
    public PendingWrite afterAllWrites() {
        awaitsAllWrites = true;
        return this;
    }

    /**
     * Stores an idempotency record atomically with this write.
     *
     * @param record computes the record from the write's result; runs on the writer's thread
     */
    public PendingWrite withIdempotencyRecord(Function<WriteResult, Optional<IdempotencyRecord>> record) {
        idempotencyRecord = record;
        return this;
    }

    /**
     * Sets the completion handlers. The engine batches all completions for one executor into a single task.
     *
     * @param durable receives the result once it is as durable as the setting {@code acks} asks
     * @param failure receives the error for the client if the write was rejected, or if its outcome is unknown, for
     *     example because the store has failed or a required copy was not confirmed
     */
    public PendingWrite onCompletion(
            Executor on, BiConsumer<WriteResult, Durability> durable, Consumer<ServiceException> failure) {
        executor = on;
        onDurable = durable;
        onFailure = failure;
        return this;
    }

    /** Like {@link #onCompletion}, but reports failures and the handler's exceptions to the client. */
    public PendingWrite replyTo(Requester client, BiConsumer<WriteResult, Durability> durable) {
        context = client.context();
        return onCompletion(
                client.executor(),
                (result, durability) -> client.guard(() -> durable.accept(result, durability)),
                client::reject);
    }

    /** Returns the context of the client that {@link #replyTo} names. */
    public RequestContext context() {
        return context;
    }

    /** Called before the write enters a mailbox. */
    public void markSubmitted() {
        spans = context.write();
    }

    /** Called when the write is durable on this node. */
    public void markDurable() {
        if (spans != null) {
            spans.durable();
        }
    }

    /** Called when the write no longer waits for other nodes. */
    public void markReleased() {
        if (spans != null) {
            spans.released();
        }
    }

    public TapRequest request() {
        return request;
    }

    /**
     * Returns whether its request and timestamp describe this write completely, so that a gateway can send it to a
     * cell.
     */
    public boolean isPortable() {
        return portable;
    }

    /** Returns whether a node that owns this range may accept this write. The replica decides for a recovered one. */
    public boolean fits(UserRange range) {
        return range.contains(key()) || recovered().isPresent();
    }

    @Override
    public HybridTimestamp predecessor() {
        return request.age().predecessor();
    }

    @Override
    public boolean wasHeld() {
        return request.age().held();
    }

    @Override
    public long statedMicros() {
        return request.age().statedMicros();
    }

    @Override
    public Fence fence() {
        return request.fence();
    }

    @Override
    public boolean awaitsAllWrites() {
        return awaitsAllWrites;
    }

    @Override
    public boolean writes() {
        return !barrier;
    }

    @Override
    public Optional<IdempotencyRecord> idempotencyRecord(WriteResult result) {
        return hasIdempotencyRecord() ? idempotencyRecord.apply(result) : Optional.empty();
    }

    /** Returns whether {@link #withIdempotencyRecord} was called. */
    public boolean hasIdempotencyRecord() {
        return idempotencyRecord != null;
    }

    public Executor executor() {
        return executor;
    }

    /** Reports a durable result. Call it on the {@link #executor}. */
    public void complete(WriteResult result, Durability durability) {
        // A recovery reports the result of each write itself.
        Optional<ServiceException> rejection = recovered().isEmpty() ? WriteErrors.of(result) : Optional.empty();
        if (rejection.isPresent()) {
            fail(rejection.get());
        } else {
            if (spans != null) {
                spans.completed(durability);
            }
            onDurable.accept(result, durability);
        }
    }

    /** Reports that the outcome is unknown. Call it on the {@link #executor}. */
    public void fail(String reason) {
        fail(WriteErrors.outcomeUnknown(reason));
    }

    /** Reports an error. Call it on the {@link #executor}. */
    public void fail(ServiceException problem) {
        if (spans != null) {
            spans.failed(problem.code().name());
        }
        onFailure.accept(problem);
    }
}
