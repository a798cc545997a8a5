package dev.likewise.node.cells.local;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Splits;
import dev.likewise.node.host.Feature;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The admin routes that start, abort and show a split, and that recover a lost cell. They respond once the request is durable, and the split then
 * continues in the background.
 */
public record SplitRoutes(Splits splits) implements Feature {

    private record SplitBody(String into, List<String> urls) {}

    private record RecoverBody(boolean allowEmpty) {}

    @Override
    public List<RouteSpec> adminRoutes() {
        return List.of(
                RouteSpec.show("/v1/admin/split", splits::progress).allow(Role.OPERATOR),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/cells:split", this::split)
                        .allow(Role.ADMIN),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/cells:abort", this::abort)
                        .allow(Role.ADMIN),
                RouteSpec.changeWithBody(HttpMethod.POST, "/v1/admin/cells:recover", this::recover)
                        .allow(Role.ADMIN));
    }

    /** {@code POST /v1/admin/cells:split}. */
    void split(Request request, Responder responder) {
        SplitBody body = request.audit(JsonBody.read(request.body(), SplitBody.class));
        respond(responder, splits.split(body.into(), CellRoutes.checkedUrls(body.urls())));
    }

    /** {@code POST /v1/admin/cells:abort}. */
    void abort(Request request, Responder responder) {
        JsonBody.read(request.body(), JsonBody.NoFields.class);
        respond(responder, splits.abort());
    }

    /** {@code POST /v1/admin/cells:recover}. */
    void recover(Request request, Responder responder) {
        RecoverBody body = request.audit(JsonBody.read(request.body(), RecoverBody.class));
        respond(responder, splits.recover(body.allowEmpty()));
    }

    private static void respond(Responder responder, CompletionStage<? extends Record> result) {
        responder.respondLater(result.thenApply(Response::json), SplitRoutes::problem);
    }

    private static ServiceException problem(Throwable failure) {
        return new ServiceException(
                failure instanceof IllegalArgumentException ? ErrorCode.BAD_REQUEST : ErrorCode.SPLIT_REJECTED,
                failure.getMessage());
    }
}
