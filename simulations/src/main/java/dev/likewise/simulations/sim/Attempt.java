package dev.likewise.simulations.sim;

import dev.likewise.crdt.CountingRule.Change;
import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.region.Durability;
import dev.likewise.replication.replica.Fence;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome;
import dev.likewise.replication.replica.Outcome.TapResult;
import dev.likewise.replication.store.Receipt;
import dev.likewise.replication.store.TapOutcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A {@link Request} at one node that takes it, and its result there. A failover makes a second attempt. */
final class Attempt extends Input.Tap {
    /** What the simulator knows about the tap. */
    enum State {
        PENDING,
        /** The node has answered. The answer may be lost on its way. */
        ANSWERED,
        /** The node crashed or failed before it answered. */
        UNKNOWN,
        /** The node has refused the tap, and has written nothing. */
        NOT_TAKEN
    }

    final Request request;
    final ReplicaId taker;

    /** How long the request was under way in the region before it came to this node. */
    final long forwardedMicros;

    private final Fence fence;
    private final Consumer<Attempt> done;
    private State state = State.PENDING;
    private Receipt replayed;
    private TapResult result;
    private Durability durability = Durability.NODE;
    private long seq;

    /**
     * @param change the code that carries out the request's deed
     * @param done called once when the state is no longer pending
     */
    Attempt(
            Request request,
            Optional<Change> change,
            ReplicaId taker,
            Fence fence,
            long forwardedMicros,
            Consumer<Attempt> done) {
        super(request.tap.key(), request.tap.present(), request.tap.session(), request.tap.ageMicros(), change);
        this.request = request;
        this.taker = taker;
        this.fence = fence;
        this.forwardedMicros = forwardedMicros;
        this.done = done;
    }

    /** The users' taps among some replies. The others are recovered taps. */
    static List<Attempt> allOf(List<Outcome.Reply> replies) {
        return replies.isEmpty()
                ? List.of()
                : replies.stream()
                        .map(Outcome.Reply::tap)
                        .filter(Attempt.class::isInstance)
                        .map(Attempt.class::cast)
                        .toList();
    }

    @Override
    public Fence fence() {
        return fence;
    }

    /** The node has a receipt for the tap. The attempt then only waits for durability, and repeats that outcome. */
    void replay(Receipt found) {
        replayed = found;
    }

    @Override
    public boolean writes() {
        return replayed == null;
    }

    @Override
    public Optional<Receipt> receipt(TapResult of) {
        return request.tap
                .receiptKey()
                .filter(key -> writes())
                .map(key -> new Receipt(key().member(), key, 0, outcome(of)));
    }

    /** What the answer says; only for an attempt that is not {@linkplain #isRefused refused}. */
    TapOutcome outcome() {
        return writes() ? outcome(result) : replayed.outcome();
    }

    private static TapOutcome outcome(TapResult of) {
        return new TapOutcome(
                TapOutcome.Kind.valueOf(of.kind().name()),
                of.register().present(),
                of.register().stamp(),
                of.columns().count());
    }

    /** Whether the replica could not stamp the tap. */
    boolean isRefused() {
        return result.kind() == TapResult.Kind.CLOCK_REFUSED || result.kind() == TapResult.Kind.FENCED;
    }

    Durability durability() {
        return durability;
    }

    void answer(Durability said) {
        durability = said;
        end(State.ANSWERED);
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
    TapResult result() {
        return result;
    }

    void stepped(TapResult came) {
        result = came;
    }

    /** Whether the replica has written a register for the tap. */
    boolean isWritten() {
        return result != null && (result.kind() == TapResult.Kind.CHANGED || result.kind() == TapResult.Kind.UNCHANGED);
    }

    Deed deed() {
        return request.tap.deed();
    }

    Stamp stamp() {
        return result.register().stamp();
    }

    HybridTimestamp time() {
        return stamp().time();
    }

    /** Whether the tap came late or has waited in the node, so that a newer tap may win at once. */
    boolean isLate() {
        return ageMicros() > 0 || waitedMicros() > 0;
    }

    /** Whether a written tap may have a stamp below its node's clock: it is late, or its fence has capped the stamp. */
    boolean isBackdated() {
        return isLate() || time().equals(fence.until());
    }

    /** The number of the tap's record in the log of its node. */
    long seq() {
        return seq;
    }

    void committed(long inRecord) {
        seq = inRecord;
    }

    @Override
    public String toString() {
        return request + ", at " + Story.name(taker)
                + (fence.isFailover() ? ", above " + Story.time(fence.after()) : "")
                + (result == null
                        ? ""
                        : " -> " + (writes() ? result.kind() : "REPLAYED") + " " + Story.register(result.register()))
                + ", " + state;
    }
}
