package dev.likewise.node.http.likes;

import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Route;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * {@code POST /v1/likes:batch}: taps of many users, one on each line, for back ends. A busy node refuses a batch before it reads the
 * body, so that single taps keep their room.
 */
final class BatchRoute implements Route {
    private static final String SCOPE = "likes:batch";
    private static final int RETRY_SECONDS = 1;

    private final Services services;
    private final TapFields fields;
    private final int batchesMax;
    private final AtomicInteger underWay = new AtomicInteger();

    /** @param batchesMax the most batches that run at once */
    BatchRoute(Services services, int batchesMax) {
        this.services = services;
        this.fields = new TapFields(services);
        this.batchesMax = batchesMax;
    }

    @Override
    public void admit(Request request) {
        services.users().requireClaim(request);
        if (services.taps().refusal().isPresent()) {
            throw TapService.notWritable(services.taps());
        }
        if (services.taps().isBusy()) {
            throw TapService.overloaded();
        }
        if (underWay.get() >= batchesMax) {
            throw tooMany();
        }
    }

    @Override
    public void handle(Request request, Responder responder) {
        services.users().requireScope(request, SCOPE);
        if (underWay.incrementAndGet() > batchesMax) {
            underWay.decrementAndGet();
            throw tooMany();
        }
        Batch batch = new Batch(services, responder, underWay::decrementAndGet);
        try {
            services.pool().run(responder, () -> batch.start(request.body(), fields, request.readAfter()));
        } catch (ProblemException shed) {
            underWay.decrementAndGet();
            throw shed;
        }
    }

    private static ProblemException tooMany() {
        return new ProblemException(ProblemType.OVERLOADED, "too many batches are under way")
                .retryAfter(RETRY_SECONDS)
                .shed(ShedReason.BATCHES);
    }
}
