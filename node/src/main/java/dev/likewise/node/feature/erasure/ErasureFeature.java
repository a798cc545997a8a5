package dev.likewise.node.feature.erasure;

import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The admin routes that erase users and posts. Ids are sent only in request bodies, because proxies log paths. */
public record ErasureFeature(Erasures erasures, OwnCell cell) implements Feature {
    private static final String USERS = "users";
    private static final String POSTS = "posts";
    private static final String DRY_RUN = "dry_run";
    private static final String RANGE_FROM = "range_from";
    private static final String RANGE_TO = "range_to";
    private static final String PROOFS = "proofs";
    private static final String SCRUB = "scrub";
    private static final int RETRY_SECONDS = 1;

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/erasures", this::erase),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/erasures:audit", this::audit));
    }

    @Override
    public void start(HttpServer publicPort) {
        erasures.start();
    }

    @Override
    public void close() {
        erasures.close();
    }

    /** {@code POST /v1/admin/erasures}: responds once the requests are durable. */
    void erase(Request request, Responder responder) {
        JsonFields fields = JsonFields.read(request.body());
        fields.requireOnly(Set.of(USERS, POSTS, DRY_RUN, RANGE_FROM, RANGE_TO));
        List<Erasure> all = new ArrayList<>();
        fields.strings(USERS, Erasures.REQUESTS_MAX)
                .forEach(user ->
                        all.add(new Erasure(Erasure.ErasureKind.USER, Query.checkedAccountOrVisitor(USERS, user))));
        fields.ids(POSTS, Erasures.REQUESTS_MAX).forEach(post -> all.add(new Erasure(Erasure.ErasureKind.POST, post)));
        if (all.isEmpty()) {
            throw ServiceException.field(USERS, "users, posts: both are empty (expected: at least one id)");
        }
        boolean dryRun = fields.flag(DRY_RUN, false);
        requireRightCell(fields);
        CompletionStage<?> result = dryRun ? erasures.status(all) : erasures.erase(all);
        result.whenComplete((response, failure) -> responder.guard(() -> {
            // The cell may have split while the request was waiting.
            requireRightCell(fields);
            respond(responder, result, dryRun ? ErrorCode.NOT_READABLE : ErrorCode.NOT_WRITABLE);
        }));
    }

    private static Optional<UserRange> statedRange(JsonFields fields) {
        if (!fields.has(RANGE_FROM) && !fields.has(RANGE_TO)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new UserRange(fields.integer(RANGE_FROM, 0), fields.integer(RANGE_TO, UserRange.POSITIONS)));
        } catch (IllegalArgumentException e) {
            throw ServiceException.field(RANGE_FROM, e.getMessage());
        }
    }

    private void requireRightCell(JsonFields fields) {
        cell.outsideInstallation().ifPresent(reason -> {
            throw cell.misdirected("the erasure would be incomplete: " + reason);
        });
        UserRange own = cell.range();
        Optional<UserRange> stated = statedRange(fields);
        if (!Erasure.isForCell(own, stated)) {
            throw cell.misdirected("this cell has only the users " + own + ", so the erasure would be incomplete: run"
                    + " 'likewise erase', or send the request to every cell with the current range_from and range_to"
                    + " of that cell (see GET /v1/admin/cells)");
        }
    }

    /** {@code POST /v1/admin/erasures:audit}: responds once the node has scanned its whole store. */
    void audit(Request request, Responder responder) {
        JsonFields fields = JsonFields.read(request.body());
        fields.requireOnly(Set.of(PROOFS, SCRUB));
        List<String> proofs = fields.ids(PROOFS, Erasures.PROOFS_MAX);
        if (proofs.isEmpty() || !proofs.stream().allMatch(Erasure.PROOF.asMatchPredicate())) {
            throw ServiceException.field(
                    PROOFS, PROOFS + ": not erasure proofs (expected: user- or post-, then 32 hexadecimal digits)");
        }
        respond(responder, erasures.audit(proofs, fields.flag(SCRUB, false)), ErrorCode.NOT_READABLE);
    }

    private static void respond(Responder responder, CompletionStage<?> result, ErrorCode failureCode) {
        result.whenComplete((response, failure) -> responder.respond(
                failure == null
                        ? Response.uncached(HttpResponseStatus.OK, response)
                        : Problems.response(
                                new ServiceException(failureCode, failure.getMessage()).retryAfter(RETRY_SECONDS))));
    }
}
