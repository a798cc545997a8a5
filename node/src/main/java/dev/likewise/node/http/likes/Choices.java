package dev.likewise.node.http.likes;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.Taps.PendingTap;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Responses;
import dev.likewise.replication.replica.Outcome.TapResult;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Choices being written down: registers of other relations, by the same path as likes. They are handed over one after the other
 * and answered once all are durable; where one fails the others may stand, and asking for the same again puts it right. On the
 * responder's executor from the first answer on.
 */
final class Choices {
    /** One register, and what it shall say. */
    record Choice(RegisterKey key, boolean present) {}

    private final Services services;
    private final Responder responder;
    private final long readAfter;
    private final long readAt = System.nanoTime();
    private final List<Choice> choices;
    private final Supplier<Response> done;
    private int written;

    /** @param readAfter a moment after which it has come, as {@link System#nanoTime} has it */
    Choices(Services services, Responder responder, long readAfter, List<Choice> choices, Supplier<Response> done) {
        this.services = services;
        this.responder = responder;
        this.readAfter = readAfter;
        this.choices = choices;
        this.done = done;
    }

    /** Begins. Any thread. */
    void write() {
        next();
    }

    private void next() {
        if (written == choices.size()) {
            responder.respond(done.get());
            return;
        }
        TapService.submit(services.taps(), new Tap(choices.get(written)));
    }

    /** One choice on its way. */
    private final class Tap extends PendingTap {
        private Tap(Choice choice) {
            super(TapRequest.plain(choice.key(), choice.present(), new TapRequest.Age(0, readAfter, readAt)));
        }

        @Override
        public Executor executor() {
            return responder.executor();
        }

        @Override
        public void complete(TapResult result) {
            Responses.guard(responder, () -> {
                if (result.kind() == TapResult.Kind.CLOCK_REFUSED) {
                    throw TapService.clockRefused();
                }
                written++;
                next();
            });
        }

        @Override
        public void fail(String reason) {
            responder.respond(TapService.unknown(reason).response());
        }
    }
}
