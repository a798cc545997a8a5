package dev.likewise.simulations.sim;

import dev.likewise.crdt.HybridTimestamp;
import dev.likewise.crdt.RegisterKey;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A tap as its user sends it to one entry node. Each node that takes the request makes an {@link Attempt} of it. */
final class Request {
    /**
     * What a user sends, and sends again in a retry.
     *
     * @param ageMicros the age when the user sent the tap; 0 for none
     * @param receiptKey the idempotency key
     */
    record Tap(
            RegisterKey key,
            boolean present,
            HybridTimestamp session,
            long ageMicros,
            Optional<ReceiptKey> receiptKey,
            Deed deed) {}

    /** The place in {@link World#requests}. */
    final int number;

    final Tap tap;
    final int entry;
    final List<Attempt> attempts = new ArrayList<>();
    private final Consumer<Request> done;
    private boolean pending = true;
    private Attempt answer;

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

    /** The attempt whose answer the entry node has sent to the user; null if there is none. */
    Attempt answer() {
        return answer;
    }

    /** @param answered null if the user gets an error, or the entry node is gone */
    void end(Attempt answered) {
        if (pending) {
            pending = false;
            answer = answered;
            done.accept(this);
        }
    }

    @Override
    public String toString() {
        return "request " + number + ": " + (tap.present() ? "like " : "unlike ") + Story.key(tap.key())
                + (tap.deed().equals(Deed.PLAIN) ? "" : ", " + tap.deed())
                + (tap.ageMicros() > 0 ? ", " + tap.ageMicros() / 1_000 + " ms late" : "")
                + (tap.session().packed() > 0 ? ", session " + Story.time(tap.session()) : "")
                + tap.receiptKey().map(key -> ", key " + key.low()).orElse("");
    }
}
