package dev.likewise.node.http.likes;

import dev.likewise.node.api.Receipts.ReceiptKey;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.http.likes.TapService.Reply;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Responses;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The idempotency keys of taps without an answer yet. A second tap under the same key waits for the answer to the first one, and
 * then finds its receipt. The server's limit for requests bounds the number of keys. Safe for all threads.
 */
public final class InFlight {
    private static final long WAIT_MILLIS = 1_000;
    private static final int RETRY_SECONDS = 1;

    /** Without the fingerprint: a different request under the same key must wait too, before it is refused. */
    private record Claim(String user, ReceiptKey key) {
        Claim(TapRequest tap) {
            this(tap.user(), tap.receiptKey().orElseThrow());
        }
    }

    private final ConcurrentHashMap<Claim, CompletableFuture<Void>> claims = new ConcurrentHashMap<>();

    /**
     * Claims the key of a tap, after a wait if another tap has it. Answers 409 after more than a second.
     *
     * @param claimed gets a reply that also releases the key; called on this thread, or later on the reply's executor
     */
    void claim(TapRequest tap, Reply reply, Consumer<Reply> claimed) {
        claim(tap, reply, claimed, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS));
    }

    private void claim(TapRequest tap, Reply reply, Consumer<Reply> claimed, long deadline) {
        Claim claim = new Claim(tap);
        CompletableFuture<Void> mine = new CompletableFuture<>();
        CompletableFuture<Void> other = claims.putIfAbsent(claim, mine);
        if (other == null) {
            Reply releasing = new Releasing(reply, () -> release(claim, mine));
            Responses.guard(releasing, () -> claimed.accept(releasing));
            return;
        }
        other.copy()
                .orTimeout(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS)
                .whenCompleteAsync(
                        (done, late) -> {
                            if (late == null) {
                                claim(tap, reply, claimed, deadline);
                            } else {
                                reply.refuse(busy(reply.keyName()));
                            }
                        },
                        reply.executor());
    }

    private static ProblemException busy(String name) {
        return ProblemException.field(
                        ProblemType.TAP_IN_FLIGHT, name, name + ": a tap under this key is not answered yet")
                .retryAfter(RETRY_SECONDS);
    }

    /**
     * Claims the key of a tap without waiting.
     *
     * @return releases the key; empty if another tap has it
     */
    Optional<Runnable> claimNow(TapRequest tap) {
        Claim claim = new Claim(tap);
        CompletableFuture<Void> mine = new CompletableFuture<>();
        return claims.putIfAbsent(claim, mine) == null ? Optional.of(() -> release(claim, mine)) : Optional.empty();
    }

    private void release(Claim claim, CompletableFuture<Void> mine) {
        claims.remove(claim);
        mine.complete(null);
    }

    /** Releases the key before it replies, so that the client's next tap finds it free. */
    private record Releasing(Reply reply, Runnable release) implements Reply {
        @Override
        public Executor executor() {
            return reply.executor();
        }

        @Override
        public String keyName() {
            return reply.keyName();
        }

        @Override
        public void taken(TapAnswer answer) {
            release.run();
            reply.taken(answer);
        }

        @Override
        public void refuse(ProblemException problem) {
            release.run();
            reply.refuse(problem);
        }
    }
}
