package dev.likewise.node.gateway.feature;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.cells.link.InternalRoutes.ByPost;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.feature.comments.CommentRoute;
import dev.likewise.node.feature.comments.CommentsFeature;
import dev.likewise.node.feature.comments.WriteRoutes;
import dev.likewise.node.gateway.CellResponses;
import dev.likewise.node.gateway.Cells;
import dev.likewise.node.gateway.FetchedValues;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.TapRoute;
import dev.likewise.node.service.Visibility;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ForwardedReadResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Comments and moderation on a gateway. All their data lives in the first cell, so a node of that cell runs the route,
 * including admission, and the gateway relays its response. Thread-safe.
 */
public final class GatewayComments implements Feature, PostExtra {
    /** The approximate memory of the previews of one post. */
    private static final int PREVIEW_BYTES = 4 << 10;

    private final Cells cells;
    private final SharedServices shared;
    private final Services services;
    private final RateLimits rates;

    public GatewayComments(Cells cells, SharedServices shared) {
        this.shared = shared;
        this.services = shared.services();
        this.cells = cells;
        this.rates = services.rates();
    }

    @Override
    public List<RouteSpec> routes() {
        return CommentRoute.table(route -> (request, responder) -> relay(route, request, responder));
    }

    @Override
    public FeatureName feature() {
        return FeatureName.COMMENTS;
    }

    @Override
    public String name() {
        return CommentsFeature.EXTRA;
    }

    @Override
    public int postsMax() {
        return CommentsFeature.PREVIEWS_MAX;
    }

    /**
     * Relays a request. If the response to a write is lost, the client receives 503, because {@link Cells#requestWrite} does
     * not resend it.
     */
    private void relay(CommentRoute route, Request request, Responder responder) {
        String user = request.caller().user();
        // Check credentials here, because the node may identify users differently and would request the wrong ones.
        boolean needsUser = !request.isSafe() || !request.hasPath("post");
        if (needsUser && services.credentials().areMissing(request)) {
            throw services.credentials().missing();
        }
        boolean dependsOnKey = dependsOnKey(route, request);
        shared.reader().run(responder, reader -> {
            ForwardedRead.Builder call =
                    request.toCell(rates.clientOf(request)).setHidesCounts(mayHideCounts(reader, user));
            if (route == CommentRoute.ADD) {
                followedAuthor(request, reader)
                        .ifPresent(author -> call.addScopes(WriteRoutes.FOLLOWER_SCOPE + author));
            }
            CompletableFuture<Response> response = CellResponses.traced(request.context(), span -> {
                call.setOrigin(span.toOrigin());
                return request.isSafe()
                        ? callFirstCell(user, call).thenApply(Response::of)
                        : cells.withMap(map -> cells.requestWrite(map.cellOf(0), user, call.build(), dependsOnKey));
            });
            CellResponses.relay(response, responder);
        });
    }

    /** Comments stay available while the viewer's cell is not, but without the counts that the viewer may hide. */
    private static boolean mayHideCounts(RegisterReader reader, String user) {
        return reader.ifAvailable(() -> Visibility.hidesAllCounts(reader, user)).orElse(true);
    }

    /** Returns the post's author if the user follows them. The first cell may not have that follow. */
    private Optional<String> followedAuthor(Request request, RegisterReader reader) {
        String user = request.caller().user();
        return user != null && shared.relations().follows().isPresent()
                ? reader.author(request.pathId("post"))
                        .filter(author -> shared.relations().isFollower(reader, user, author))
                : Optional.empty();
    }

    /** Returns whether only its idempotency record makes a retry of a write safe. Most routes ignore the key. */
    private boolean dependsOnKey(CommentRoute route, Request request) {
        return switch (route) {
            case ADD ->
                TapRoute.idempotencyKey(request).isPresent()
                        && JsonBody.read(request.body(), WriteRoutes.CommentBody.class)
                                .id()
                                .isEmpty();
            case LIKE, UNLIKE -> new TapRoute(shared, true).dependsOnKey(request);
            default -> false;
        };
    }

    @Override
    public Appender read(RegisterReader reader, List<String> posts, String user, Session session, Client client) {
        ForwardedRead.Builder call =
                InternalRoutes.call(CommentsFeature.PREVIEWS, posts).setClient(ByteString.copyFrom(client.address()));
        if (user != null) {
            call.setSession(SessionToken.encode(user, session)).setHidesCounts(mayHideCounts(reader, user));
        }
        long bytes = (long) posts.size() * PREVIEW_BYTES;
        ByPost previews = FetchedValues.of(reader.reads())
                .await(
                        this,
                        bytes,
                        result -> bytes,
                        () -> callFirstCell(user, call)
                                .thenApply(response -> InternalRoutes.read(response, ByPost.class)));
        return (json, index, hidden) -> json.raw(Ids.utf8(previews.posts().get(posts.get(index))));
    }

    private CompletableFuture<ForwardedReadResponse> callFirstCell(String user, ForwardedRead.Builder call) {
        ForwardedRead http = call.build();
        return cells.withMap(map -> cells.request(map.cellOf(0), user, http));
    }
}
