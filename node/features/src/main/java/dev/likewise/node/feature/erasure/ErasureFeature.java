package dev.likewise.node.feature.erasure;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The admin routes that erase users and posts. Ids are sent only in request bodies, because proxies log paths. */
public record ErasureFeature(Erasures erasures, OwnCell cell, NodeView view) implements Feature {
    private static final String USERS = "users";
    private static final String PROOFS = "proofs";

    record EraseBody(
            List<String> users, List<String> posts, boolean dryRun, Optional<Long> rangeFrom, Optional<Long> rangeTo) {
        EraseBody {
            JsonBody.requireAtMost(USERS, users, Erasures.REQUESTS_MAX);
            users.forEach(user -> Query.checkedAccountOrVisitor(USERS, user));
            JsonBody.checkedIds("posts", posts, Erasures.REQUESTS_MAX);
        }
    }

    /** Names the node, so that the caller needs no other route to notice that it was replaced between two polls. */
    private record EraseResponse(
            String cluster, String replica, @JsonUnwrapped Erasures.ErasureRequests progress) {}

    private record ProofsBody(List<String> proofs, boolean scrub) {}

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/erasures", this::erase)
                        .allow(Role.PRIVACY),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/erasures:audit", this::audit)
                        .allow(Role.ADMIN));
    }

    @Override
    public void start(HttpServer publicPort) {
        erasures.start();
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        erasures.writeMetrics(out);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        erasures.checkHealth(check);
    }

    @Override
    public void close() {
        erasures.close();
    }

    /** {@code POST /v1/admin/erasures}: responds once the requests are durable. */
    void erase(Request request, Responder responder) {
        EraseBody body = JsonBody.read(request.body(), EraseBody.class);
        List<Erasure> all = new ArrayList<>();
        body.users().forEach(user -> all.add(new Erasure(Erasure.Kind.USER, user)));
        body.posts().forEach(post -> all.add(new Erasure(Erasure.Kind.POST, post)));
        if (all.isEmpty()) {
            throw ServiceException.field(USERS, "users, posts: both are empty (expected: at least one id)");
        }
        // The log outlives the data, so it has only the proofs.
        request.audit(Map.of(PROOFS, all.stream().map(Erasure::proof).toList(), "dry_run", body.dryRun()));
        requireRightCell(cell, body.rangeFrom(), body.rangeTo(), "erase");
        CompletionStage<?> result = (body.dryRun() ? erasures.status(all) : erasures.erase(all))
                .thenApply(progress ->
                        new EraseResponse(view.cluster(), view.self().toString(), progress));
        result.whenComplete((response, failure) -> responder.guard(() -> {
            // The cell may have split while the request was waiting.
            requireRightCell(cell, body.rangeFrom(), body.rangeTo(), "erase");
            respond(responder, result, body.dryRun() ? ErrorCode.NOT_READABLE : ErrorCode.NOT_WRITABLE);
        }));
    }

    private static Optional<UserRange> statedRange(Optional<Long> from, Optional<Long> to) {
        if (from.isEmpty() && to.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new UserRange(from.orElse(0L), to.orElse(UserRange.POSITIONS)));
        } catch (IllegalArgumentException e) {
            throw ServiceException.field("range_from", e.getMessage());
        }
    }

    /**
     * Returns the cell's users, if they are those that the caller of an operation on all cells expects.
     *
     * @param command the arguments of the {@code likewise} command that calls all cells
     * @throws ServiceException 421 otherwise; see {@link Erasure#isForCell}
     */
    public static UserRange requireRightCell(OwnCell cell, Optional<Long> from, Optional<Long> to, String command) {
        cell.outsideInstallation().ifPresent(reason -> {
            throw cell.misdirected("the result would be incomplete: " + reason);
        });
        UserRange own = cell.range();
        if (!Erasure.isForCell(own, statedRange(from, to))) {
            throw cell.misdirected("this cell has only the users " + own + ", so the result would be incomplete: run"
                    + " 'likewise " + command
                    + "', or send the request to every cell with the current range_from and range_to"
                    + " of that cell (see GET /v1/admin/cells)");
        }
        return own;
    }

    /** {@code POST /v1/admin/erasures:audit}: responds once the node has scanned its whole store. */
    void audit(Request request, Responder responder) {
        ProofsBody body = JsonBody.read(request.body(), ProofsBody.class);
        List<String> proofs = JsonBody.checkedIds(PROOFS, body.proofs(), Erasures.PROOFS_MAX);
        if (proofs.isEmpty() || !proofs.stream().allMatch(Erasure.PROOF.asMatchPredicate())) {
            throw ServiceException.field(
                    PROOFS, PROOFS + ": not erasure proofs (expected: user- or post-, then 32 hexadecimal digits)");
        }
        request.audit(body);
        respond(responder, erasures.audit(proofs, body.scrub()), ErrorCode.NOT_READABLE);
    }

    private static void respond(Responder responder, CompletionStage<?> result, ErrorCode failureCode) {
        responder.respondLater(
                result.thenApply(Response::json), failure -> new ServiceException(failureCode, failure.getMessage()));
    }
}
