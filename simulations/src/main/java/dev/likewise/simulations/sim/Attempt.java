package dev.likewise.simulations.sim;

import dev.likewise.crdt.CountingRule.RegisterMutator;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.StepOutcome;
import dev.likewise.replication.replica.StepOutcome.WriteResult;
import dev.likewise.replication.store.IdempotencyRecord;
import dev.likewise.replication.store.TapOutcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The execution of a {@link Request} at one node, and its result there. A failover creates a second attempt. */
final class Attempt extends Input.LocalWrite {
    /** The state of the tap, as far as the simulator can observe it. */
    enum State {
        PENDING,
        /** The node has responded, although the response may still be lost in transit. */
        RESPONDED,
        /** The node crashed or failed before it responded. */
        UNKNOWN,
        /** The node has rejected the tap without writing anything. */
        REJECTED
    }

    final Request request;
    final ReplicaId executor;

    /** The time that the request spent in the region before it reached this node. */
    final long forwardedMicros;

    /** Set before the attempt is submitted. */
    boolean awaitsAllWrites;

    private final Fence fence;
    private final HybridTimestamp predecessor;
    private final Consumer<Attempt> done;
    private State state = State.PENDING;
    private IdempotencyRecord replayed;
    private WriteResult result;
    private Durability durability = Durability.NODE;
    private HybridTimestamp acceptedAt;
    private boolean afterSetback;
    private boolean unconfirmed;
    private long seq;

    /**
     * @param change the code that applies the request's operation
     * @param done called once, when the attempt is no longer pending
     */
    Attempt(
            Request request,
            Optional<RegisterMutator> change,
            ReplicaId executor,
            Fence fence,
            HybridTimestamp predecessor,
            long forwardedMicros,
            Consumer<Attempt> done) {
        super(request.tap.key(), request.tap.present(), request.tap.session(), request.tap.ageMicros(), change);
        this.request = request;
        this.executor = executor;
        this.fence = fence;
        this.predecessor = predecessor;
        this.forwardedMicros = forwardedMicros;
        this.done = done;
    }

    /** Returns the users' taps among the replies, omitting recovered taps. */
    static List<Attempt> allOf(List<StepOutcome.WriteReply> replies) {
        return replies.isEmpty()
                ? List.of()
                : replies.stream()
                        .map(StepOutcome.WriteReply::write)
                        .filter(Attempt.class::isInstance)
                        .map(Attempt.class::cast)
                        .toList();
    }

    @Override
    public Fence fence() {
        return fence;
    }

    @Override
    public HybridTimestamp predecessor() {
        return predecessor;
    }

    @Override
    public long statedMicros() {
        return request.tap.statedMicros();
    }

    /** Replays the outcome of an idempotency record. The attempt then writes nothing and only waits for durability. */
    void replay(IdempotencyRecord found) {
        replayed = found;
    }

    @Override
    public boolean awaitsAllWrites() {
        return awaitsAllWrites;
    }

    @Override
    public boolean writes() {
        return replayed == null;
    }

    @Override
    public Optional<IdempotencyRecord> idempotencyRecord(WriteResult of) {
        return request.tap
                .idempotencyKey()
                .filter(key -> writes())
                .map(key -> new IdempotencyRecord(key().element(), key, 0, outcome(of)));
    }

    /** Returns the outcome in the response. The attempt must not have been {@linkplain #isRejected rejected}. */
    TapOutcome outcome() {
        return writes() ? outcome(result) : replayed.outcome();
    }

    private static TapOutcome outcome(WriteResult of) {
        return new TapOutcome(
                TapOutcome.Effect.valueOf(of.kind().name()),
                of.register().present(),
                of.register().stamp(),
                of.counterEntries().count());
    }

    /** Returns whether the replica rejected the tap because it could not assign a stamp. */
    boolean isRejected() {
        return result.kind().isRejection() && result.kind() != WriteResult.Kind.MISDIRECTED;
    }

    Durability durability() {
        return durability;
    }

    void respond(Durability reported) {
        durability = reported;
        end(State.RESPONDED);
    }

    /** Ends an attempt that is durable on its node, but lacks the second copy that it requires. */
    void failUnconfirmed() {
        unconfirmed = true;
        end(State.UNKNOWN);
    }

    boolean isUnconfirmed() {
        return unconfirmed;
    }

    State state() {
        return state;
    }

    void end(State how) {
        if (state == State.PENDING) {
            state = how;
            done.accept(this);
        }
    }

    /** The replica's result, durable or not; null if no replica has seen the tap. */
    WriteResult result() {
        return result;
    }

    /**
     * @param clock the shard's clock after the step
     * @param setBackFrom the highest time from which the node's wall clock has been set back
     */
    void stepped(WriteResult stepResult, HybridTimestamp clock, HybridTimestamp setBackFrom) {
        result = stepResult;
        acceptedAt = HybridTimestamp.max(clock, setBackFrom.next());
        afterSetback = time().compareTo(setBackFrom) <= 0;
    }

    /** Whether the replica has written a register for the tap. */
    boolean isWritten() {
        return result != null
                && (result.kind() == WriteResult.Kind.CHANGED || result.kind() == WriteResult.Kind.UNCHANGED);
    }

    Operation operation() {
        return request.tap.operation();
    }

    Stamp stamp() {
        return result.register().stamp();
    }

    HybridTimestamp time() {
        return stamp().time();
    }

    /** Returns whether the tap arrived late or was queued in the node, so that a newer tap may supersede it. */
    boolean isLate() {
        return ageMicros() > 0 || statedMicros() > 0 || waitedMicros() > 0;
    }

    /**
     * Returns whether the stamp may be below a time that the node has announced, because the tap is late, its fence
     * capped the stamp, or the wall clock was set back.
     */
    boolean isBackdated() {
        return isLate() || afterSetback || time().equals(fence.until());
    }

    /** Returns the lowest watermark that must cover the tap: its stamp or, if that is backdated, its acceptance. */
    HybridTimestamp dueAt() {
        return isBackdated() ? acceptedAt : time();
    }

    /** Returns the sequence number of the tap's delta in its node's log. */
    long seq() {
        return seq;
    }

    void committed(long inDelta) {
        seq = inDelta;
    }

    /** Describes the request and its result, for the trace. */
    String execution() {
        return request
                + (fence.isFailover() ? ", above " + EventTrace.time(fence.after()) : "")
                + (result == null
                        ? ""
                        : " -> " + (writes() ? EventTrace.words(result.kind()) : "replayed") + ": "
                                + EventTrace.register(result.register()));
    }

    @Override
    public String toString() {
        return execution() + ", at " + EventTrace.name(executor) + ", " + EventTrace.words(state);
    }
}
