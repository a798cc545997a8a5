package dev.likewise.node.gateway.feature;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.CellMap;
import dev.likewise.crdt.CellMap.Cell;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.cells.link.InternalRoutes.ByPost;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.feature.comments.CommentLimits;
import dev.likewise.node.feature.comments.CommentRoute;
import dev.likewise.node.feature.comments.CommentsFeature;
import dev.likewise.node.feature.comments.ModerationList;
import dev.likewise.node.feature.comments.WriteRoutes;
import dev.likewise.node.feature.comments.WriteRoutes.Claim;
import dev.likewise.node.gateway.CellResponses;
import dev.likewise.node.gateway.Cells;
import dev.likewise.node.gateway.FetchedValues;
import dev.likewise.node.gateway.RemoteRegisters;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Cursor;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.KeyedLock;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.TapRoute;
import dev.likewise.replication.proto.CommentCharge;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ForwardedReadResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Comments and moderation on a gateway. A node of the cell that has the post or the user runs the route, in one or more
 * {@link Attempts}. The gateway applies the {@link CommentLimits}, and merges the moderators' lists. Thread-safe.
 */
public final class GatewayComments implements Feature, PostExtra {
    /** The approximate memory of the previews of one post. */
    private static final int PREVIEW_BYTES = 4 << 10;

    private final Cells cells;
    private final SharedServices shared;
    private final Services services;
    private final RateLimits rates;
    private final CommentLimits limits;
    private final Cursor cursors;

    private final KeyedLock<Claim> claims = new KeyedLock<>();

    public GatewayComments(Cells cells, SharedServices shared) {
        this.shared = shared;
        this.services = shared.services();
        this.cells = cells;
        this.rates = services.rates();
        this.limits = new CommentLimits(services);
        this.cursors = new Cursor(services.view().cursorScope());
    }

    @Override
    public List<RouteSpec> routes() {
        return CommentRoute.table(this::route);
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

    private Route route(CommentRoute route) {
        return (request, responder) -> {
            // Check credentials here, because the node may identify users differently and would request the wrong ones.
            boolean needsUser = !request.isSafe() || !request.hasPath("post");
            if (needsUser
                    && !request.caller().trusted()
                    && services.credentials().areMissing(request)) {
                throw services.credentials().missing();
            }
            route.requireScope(request, services.credentials());
            Optional<Claim> claim = route == CommentRoute.ADD ? claimOf(request) : Optional.empty();
            if (claim.isPresent()) {
                claims.acquire(claim.get(), responder, releasing -> respond(route, request, releasing));
            } else {
                respond(route, request, responder);
            }
        };
    }

    private void respond(CommentRoute route, Request request, Responder responder) {
        CellResponses.relay(
                CellResponses.traced(request.context(), span -> {
                    ForwardedRead.Builder call =
                            request.toCell(rates.clientOf(request)).setOrigin(span.toOrigin());
                    return route.isModerationList()
                            ? list(ModerationList.of(route, request, cursors), call.getClient())
                            : relay(route, request, responder, call);
                }),
                responder);
    }

    /** Returns the post or the user whose cell runs a request. */
    private static String ownerOf(Request request) {
        if (request.hasPath("post")) {
            return request.pathText("post");
        }
        if (request.hasPath("account")) {
            return request.pathId("account");
        }
        return request.hasPath("id")
                ? CommentRoute.postOf(request)
                : Objects.requireNonNullElse(request.caller().user(), "");
    }

    /**
     * Relays a request to the cell of a post or a user. If the response to a write is lost, the client receives 503,
     * because {@link Cells#execute} does not resend it.
     */
    private CompletableFuture<Response> relay(
            CommentRoute route, Request request, Responder responder, ForwardedRead.Builder call) {
        String owner = ownerOf(request);
        String user = request.caller().user();
        boolean dependsOnKey = dependsOnKey(route, request);
        AtomicReference<ReplicaId> node = new AtomicReference<>();
        return new Attempts(
                        attempt -> {
                            ForwardedRead sent = call.setAttempt(attempt).build();
                            return cells.withMap(map -> cells.execute(
                                            map.cellOf(UserRange.positionOf(owner)), user, sent, dependsOnKey))
                                    .thenApply(executed -> {
                                        node.set(executed.node());
                                        return executed.response();
                                    });
                        },
                        keys -> RemoteRegisters.read(cells, user, keys),
                        write -> charge(request, responder, write))
                .run()
                .thenApply(response -> request.isSafe()
                        ? Response.of(response)
                        : Response.of(response).executedBy(node.get()));
    }

    private CompletableFuture<Boolean> charge(Request request, Responder responder, CommentCharge write) {
        CompletableFuture<Boolean> isDuplicate = new CompletableFuture<>();
        services.pool()
                .run(
                        responder.onRejection(isDuplicate::completeExceptionally),
                        () -> isDuplicate.complete(limits.charge(request, write)));
        return isDuplicate;
    }

    /**
     * Runs a read in one cell, and returns empty if that cell is unreachable or has disabled comments. Call it within
     * {@link Cells#withMap}.
     */
    private CompletableFuture<Optional<ForwardedReadResponse>> read(Cell cell, String user, ForwardedRead call) {
        CompletableFuture<ForwardedReadResponse> read = new Attempts(
                        attempt -> cells.request(
                                cell, user, call.toBuilder().setAttempt(attempt).build()),
                        keys -> RemoteRegisters.read(cells, user, keys),
                        write -> CompletableFuture.failedFuture(new IllegalStateException("a read is never charged")))
                .run();
        // Without another cell to serve, the error that names the setting is more useful.
        return cells.map().cells().size() == 1 ? CellResponses.ifAvailable(read) : CellResponses.ifServed(read);
    }

    private CompletableFuture<Response> list(ModerationList query, ByteString client) {
        ForwardedRead call = InternalRoutes.call(CommentsFeature.LIST_PART, query)
                .setClient(client)
                .build();
        return cells.withMap(map -> CellResponses.all(
                        map.cells().stream().map(cell -> read(cell, null, call)).toList())
                .thenApply(responses -> {
                    List<ModerationList.Part> parts = responses.stream()
                            .flatMap(Optional::stream)
                            .map(response -> InternalRoutes.read(response, ModerationList.Part.class))
                            .toList();
                    if (parts.isEmpty()) {
                        throw new ServiceException(
                                ErrorCode.NOT_READABLE, "no cell is available and has enabled comments");
                    }
                    List<String> missing = IntStream.range(0, responses.size())
                            .filter(i -> responses.get(i).isEmpty())
                            .mapToObj(i -> map.cells().get(i).name())
                            .toList();
                    return query.respond(parts, missing, cursors);
                }));
    }

    private static Optional<Claim> claimOf(Request request) {
        String user = request.caller().user();
        return sentId(request)
                .map(id -> new Claim(user, id))
                .or(() -> TapRoute.idempotencyKey(request).map(key -> Claim.of(user, key)));
    }

    private static Optional<String> sentId(Request request) {
        return JsonBody.read(request.body(), WriteRoutes.CommentBody.class).id();
    }

    /** Returns whether only its idempotency record makes a retry of a write safe. Most routes ignore the key. */
    private boolean dependsOnKey(CommentRoute route, Request request) {
        return switch (route) {
            case ADD ->
                TapRoute.idempotencyKey(request).isPresent() && sentId(request).isEmpty();
            case LIKE, UNLIKE -> new TapRoute(shared, true).dependsOnKey(request);
            default -> false;
        };
    }

    @Override
    public Appender read(RegisterReader reader, List<String> posts, String user, Session session, Client client) {
        long bytes = (long) posts.size() * PREVIEW_BYTES;
        FetchedValues values = FetchedValues.of(reader.reads());
        Map<String, String> previews = values.await(
                this, bytes, result -> bytes, () -> cells.withMap(map -> previews(map, posts, user, session, client)));
        if (!previews.keySet().containsAll(posts)) {
            values.markPartial();
        }
        return new Appender() {
            @Override
            public boolean isAvailable(int index) {
                return previews.containsKey(posts.get(index));
            }

            @Override
            public void append(JsonBytes json, int index, boolean hidden) {
                json.raw(Ids.utf8(previews.get(posts.get(index))));
            }
        };
    }

    /** Returns the members for each post whose preview needs no unreachable cell. */
    private CompletableFuture<Map<String, String>> previews(
            CellMap map, List<String> posts, String user, Session session, Client client) {
        Map<String, String> previews = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        posts.stream()
                .collect(Collectors.groupingBy(post -> map.cellOf(UserRange.positionOf(post))))
                .forEach((cell, own) -> {
                    ForwardedRead call = InternalRoutes.call(CommentsFeature.PREVIEWS, own)
                            .setClient(ByteString.copyFrom(client.address()))
                            .setSession(user == null ? "" : SessionToken.encode(user, session))
                            .build();
                    calls.add(read(cell, user, call)
                            .thenAccept(response -> response.ifPresent(found -> previews.putAll(
                                    InternalRoutes.read(found, ByPost.class).posts()))));
                });
        return CellResponses.all(calls).thenApply(done -> previews);
    }
}
