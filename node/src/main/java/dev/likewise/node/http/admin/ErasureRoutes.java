package dev.likewise.node.http.admin;

import dev.likewise.node.api.Erasure;
import dev.likewise.node.api.Erasures;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Forgetting users and posts. Names travel in bodies only, because proxies log paths. */
record ErasureRoutes(Erasures erasures) {
    private static final String USERS = "users";
    private static final String POSTS = "posts";
    private static final String DRY_RUN = "dry_run";
    private static final String RECEIPTS = "receipts";
    private static final String REPAIR = "repair";
    private static final int RETRY_SECONDS = 1;

    /** {@code POST /v1/admin/erasures}: answers when the orders are durable. */
    void order(Request request, Responder responder) {
        JsonFields fields = JsonFields.read(request.body());
        fields.requireOnly(Set.of(USERS, POSTS, DRY_RUN));
        List<Erasure> all = new ArrayList<>();
        fields.strings(USERS, Erasures.ORDERS_MAX)
                .forEach(user -> all.add(new Erasure(Erasure.Kind.USER, Query.checkedAccountOrVisitor(USERS, user))));
        fields.ids(POSTS, Erasures.ORDERS_MAX).forEach(post -> all.add(new Erasure(Erasure.Kind.POST, post)));
        if (all.isEmpty()) {
            throw ProblemException.field(USERS, "users, posts: both are empty (expected: at least one id)");
        }
        if (fields.flag(DRY_RUN, false)) {
            respond(responder, erasures.look(all), ProblemType.NOT_READABLE);
        } else {
            respond(responder, erasures.order(all), ProblemType.NOT_WRITABLE);
        }
    }

    /** {@code POST /v1/admin/erasures:audit}: answers when the node has read its whole store. */
    void audit(Request request, Responder responder) {
        JsonFields fields = JsonFields.read(request.body());
        fields.requireOnly(Set.of(RECEIPTS, REPAIR));
        List<String> receipts = fields.ids(RECEIPTS, Erasures.RECEIPTS_MAX);
        if (receipts.isEmpty() || !receipts.stream().allMatch(Erasure.RECEIPT.asMatchPredicate())) {
            throw ProblemException.field(
                    RECEIPTS, RECEIPTS + ": not receipts (expected: user- or post-, then 32 hexadecimal digits)");
        }
        respond(responder, erasures.audit(receipts, fields.flag(REPAIR, false)), ProblemType.NOT_READABLE);
    }

    private static void respond(Responder responder, CompletionStage<?> result, ProblemType otherwise) {
        result.whenComplete((answer, failure) -> responder.respond(
                failure == null
                        ? AdminApi.json(HttpResponseStatus.OK, answer)
                        : new ProblemException(otherwise, failure.getMessage())
                                .retryAfter(RETRY_SECONDS)
                                .response()));
    }
}
