package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A tap that a user sends to one entry node. Each node that executes the request creates an {@link Attempt}. */
final class Request {
    /**
     * The content of a request, which a retry repeats.
     *
     * @param ageMicros the age when the user sent the tap; 0 for none
     * @param statedMicros when the user tapped, if the tap says so, and otherwise 0
     * @param predecessor the time of the previous tap in the same batch; zero for none
     * @param idempotencyKey the idempotency key
     */
    record Tap(
            RegisterKey key,
            boolean present,
            HybridTimestamp session,
            long ageMicros,
            long statedMicros,
            HybridTimestamp predecessor,
            Optional<IdempotencyKey> idempotencyKey,
            Operation operation) {}

    /** The index in {@link World#requests}. */
    final int number;

    final Tap tap;
    final int entry;
    final List<Attempt> attempts = new ArrayList<>();
    private final Consumer<Request> done;
    private boolean pending = true;
    private Attempt response;

    /** @param done called once, when the request ends */
    Request(int number, Tap tap, int entry, Consumer<Request> done) {
        this.number = number;
        this.tap = tap;
        this.entry = entry;
        this.done = done;
    }

    boolean isPending() {
        return pending;
    }

    /** Returns the attempt whose response the entry node has sent to the user, or null if there is none. */
    Attempt response() {
        return response;
    }

    /**
     * @param responded null if the user receives an error or the entry node has crashed
     */
    void end(Attempt responded) {
        if (pending) {
            pending = false;
            response = responded;
            done.accept(this);
        }
    }

    @Override
    public String toString() {
        String verb = tap.operation().isCommentWrite() ? "comment" : tap.present() ? "like" : "unlike";
        return "request " + number + ": " + verb + " " + EventTrace.key(tap.key())
                + (tap.operation().equals(Operation.PLAIN) ? "" : ", " + tap.operation())
                + (tap.ageMicros() > 0 ? ", " + tap.ageMicros() / 1_000 + " ms late" : "")
                + (tap.statedMicros() > 0
                        ? ", at " + EventTrace.time(HybridTimestamp.ofMicros(tap.statedMicros()))
                        : "")
                + (tap.predecessor().packed() > 0 ? ", after " + EventTrace.time(tap.predecessor()) : "")
                + (tap.session().packed() > 0 ? ", session " + EventTrace.time(tap.session()) : "")
                + tap.idempotencyKey().map(key -> ", key " + key.low()).orElse("");
    }
}
