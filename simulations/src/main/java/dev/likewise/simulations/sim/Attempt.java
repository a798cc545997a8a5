package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Stamp;
import dev.likewise.replication.replica.Input;
import dev.likewise.replication.replica.Outcome.TapResult;

/** One tap of one user, sent to one node, and its result. */
final class Attempt extends Input.Tap {
    /** What the simulator knows about the tap. */
    enum State {
        PENDING,
        /** The node has answered. The answer may be lost on its way. */
        ANSWERED,
        /** The node crashed or failed before it answered. */
        UNKNOWN,
        /** No running node has taken the tap. */
        NOT_TAKEN
    }

    /** The age when the user sent the tap; 0 for none. */
    final long age;

    final int node;
    private final Runnable done;
    private State state = State.PENDING;
    private TapResult result;
    private long seq;

    /**
     * @param done called once when the state is no longer pending
     */
    Attempt(RegisterKey key, boolean present, HybridTimestamp session, long age, int node, Runnable done) {
        super(key, present, session, age);
        this.age = age;
        this.node = node;
        this.done = done;
    }

    State state() {
        return state;
    }

    void end(State how) {
        if (state == State.PENDING) {
            state = how;
            done.run();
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

    Stamp stamp() {
        return result.register().stamp();
    }

    HybridTimestamp time() {
        return stamp().time();
    }

    /** Whether the tap came late or has waited in the node, so that a newer tap may win at once. */
    boolean isLate() {
        return age > 0 || waitedMicros() > 0;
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
        return (present() ? "like " : "unlike ") + key().subject().id() + " by " + key().member() + " at node " + node
                + (age > 0 ? ", " + age / 1_000 + " ms late" : "")
                + (session().packed() > 0 ? ", session " + Story.time(session()) : "")
                + (result == null ? "" : " -> " + result.kind() + " " + Story.register(result.register())) + ", "
                + state;
    }
}
