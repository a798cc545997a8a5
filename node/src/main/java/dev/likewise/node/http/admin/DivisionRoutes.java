package dev.likewise.node.http.admin;

import dev.likewise.crdt.CellMap;
import dev.likewise.node.api.DatedTaps.NotWrittenException;
import dev.likewise.node.api.Divisions;
import dev.likewise.node.api.Divisions.Progress;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Dividing a cell. An order is answered when it is durable, and the division goes on by itself. */
record DivisionRoutes(Divisions divisions) {
    private static final String INTO = "into";
    private static final String URLS = "urls";
    private static final int RETRY_SECONDS = 1;

    /** {@code GET /v1/admin/division}. */
    void show(Request request, Responder responder) {
        responder.respond(AdminApi.json(HttpResponseStatus.OK, divisions.progress()));
    }

    /** {@code POST /v1/admin/cells:divide}. */
    void divide(Request request, Responder responder) {
        JsonFields fields = JsonFields.read(request.body());
        fields.requireOnly(Set.of(INTO, URLS));
        String into = fields.text(INTO);
        List<String> urls = fields.ids(URLS, CellMap.URLS_MAX);
        if (urls.isEmpty()) {
            throw ProblemException.field(URLS, URLS + ": none (expected: the admin port of each new node)");
        }
        respond(responder, divisions.divide(into, urls));
    }

    /** {@code POST /v1/admin/cells:give-up}. */
    void giveUp(Request request, Responder responder) {
        JsonFields.read(request.body()).requireOnly(Set.of());
        respond(responder, divisions.giveUp());
    }

    private static void respond(Responder responder, CompletionStage<Progress> order) {
        order.whenComplete((progress, failure) -> responder.respond(
                failure == null
                        ? AdminApi.json(HttpResponseStatus.OK, progress)
                        : problem(failure).response()));
    }

    private static ProblemException problem(Throwable failure) {
        if (failure instanceof CompletionException) {
            return problem(failure.getCause());
        }
        if (failure instanceof NotWrittenException) {
            return new ProblemException(ProblemType.NOT_WRITABLE, failure.getMessage()).retryAfter(RETRY_SECONDS);
        }
        return new ProblemException(
                failure instanceof IllegalArgumentException ? ProblemType.BAD_REQUEST : ProblemType.DIVISION_REFUSED,
                failure.getMessage());
    }
}
