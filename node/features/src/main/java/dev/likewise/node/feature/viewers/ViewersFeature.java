package dev.likewise.node.feature.viewers;

import dev.likewise.node.api.NodeView;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.config.ViewerSettings;
import dev.likewise.node.feature.viewers.ViewBuffer.View;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.Json;
import dev.likewise.node.service.PostExtra;
import dev.likewise.node.service.RegisterReader;
import dev.likewise.node.service.Responses;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;

/** Unique viewers on a node: accepts views and estimates how many people have seen a post. Thread-safe. */
public final class ViewersFeature implements Feature, PostExtra {
    /** The scope that allows submitting views for any viewer, without admission. */
    public static final String VIEWS_SCOPE = "views:write";

    public static final String EXTRA = "viewers";

    /** The internal route that returns each post's sketch in Base64. */
    public static final String SKETCHES = InternalRoutes.path("sketches");

    private static final int LINES_MAX = 10_000;

    private final SharedServices shared;
    private final Services services;
    private final ViewCounters counters = new ViewCounters();
    private final ObjIntConsumer<String> userLimit;
    private final StoredSketches stored;
    private final ViewBuffer buffer;

    public ViewersFeature(SharedServices shared, NodeView view) {
        this.shared = shared;
        this.services = shared.services();
        ViewerSettings settings = services.settings().viewers();

        this.userLimit = services.rates().perMinute("views of this user", settings.userPerMinute());
        this.stored = new StoredSketches(services.writes().delegate(), services.reads(), view, counters);
        this.buffer = new ViewBuffer(
                stored,
                settings.intervalMillis(),
                services.budgets().of(Resource.VIEW_BYTES),
                counters,
                services.clock(),
                services.supervisor());
    }

    @Override
    public List<RouteSpec> routes() {
        return List.of(services.requiringClusterData(views(new ViewsRoute())));
    }

    @Override
    public List<RouteSpec> gatewayRoutes() {
        return List.of(InternalRoutes.route(
                SKETCHES,
                services,
                request -> InternalRoutes.forEachPost(
                        request,
                        post -> Optional.of(Base64.getEncoder()
                                .encodeToString(stored.union(post).toBytes())))));
    }

    @Override
    public FeatureName feature() {
        return FeatureName.VIEWERS;
    }

    @Override
    public String name() {
        return EXTRA;
    }

    /** Views that are still buffered in memory are not included. */
    @Override
    public Appender read(RegisterReader reader, List<String> posts, String user, Session session, Client client) {
        return appender(
                posts.stream().mapToLong(post -> stored.union(post).estimate()).toArray());
    }

    public static Appender appender(long[] viewers) {
        return (json, index, hidden) -> {
            if (!hidden) {
                json.plain(",\"viewers_approx\":").number(viewers[index]);
            }
        };
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        counters.writeMetrics(out);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        if (check.metrics().increase("likewise_views_dropped_total") > 0) {
            check.raise(Alert.VIEWS_DROPPED, "", List.of(check.latencyStep()), check.node());
        }
    }

    @Override
    public void start(HttpServer publicPort) {
        buffer.start();
    }

    @Override
    public void drain(long timeoutMillis) throws InterruptedException {
        buffer.finish(timeoutMillis);
    }

    /** Returns the routing table entry for {@code POST /v1/views}. */
    public static RouteSpec views(Route route) {
        return RouteSpec.changeWithLines(HttpMethod.POST, "/v1/views", route);
    }

    /** Returns the estimated size of the union of all cells' sketches. */
    public static long estimateUnion(List<byte[]> sketches) {
        return ViewerSketch.union(sketches.stream().map(ViewerSketch::fromBytes).toList())
                .estimate();
    }

    @Override
    public void close() {
        buffer.close();
    }

    /**
     * {@code POST /v1/views}, with one view per line. A back end may submit views for any viewer. Other callers submit
     * only their own, so an account or visitor adds at most 1 to a post.
     */
    private final class ViewsRoute implements Route {
        @Override
        public Optional<String> bulkScope() {
            return Optional.of(VIEWS_SCOPE);
        }

        @Override
        public void admit(Request request) {
            if (!request.isForwarded() && services.credentials().areMissing(request)) {
                throw services.credentials().missing();
            }
        }

        @Override
        public void handle(Request request, Responder responder) {
            services.pool().run(responder, () -> {
                List<View> views = parse(request);
                List<String> posts = views.stream().map(View::post).toList();
                admitViews(request, posts, responder, () -> responder.respond(accept(request, views)));
            });
        }

        /**
         * @param posts one entry per view
         */
        private void admitViews(Request request, List<String> posts, Requester requester, Runnable admitted) {
            if (posts.isEmpty() || request.caller().has(VIEWS_SCOPE)) {
                admitted.run();
                return;
            }
            String user = request.caller().user();
            userLimit.accept(user, posts.size());
            List<String> distinct = posts.stream().distinct().toList();
            record FilterRequest(String type, List<String> posts, String user) {}
            FilterRequest payload = new FilterRequest("views", distinct, user);
            shared.admission().admitPosts(request, distinct, payload, requester, admitted);
        }

        private List<View> parse(Request request) {
            boolean backEnd = request.caller().has(VIEWS_SCOPE);
            List<View> views = new ArrayList<>();
            int number = 0;
            for (byte[] line : JsonBody.lines(request.body(), backEnd ? LINES_MAX : RegisterReader.POSTS_MAX)) {
                number++;
                if (line.length > 0) {
                    views.add(view(request, number, line));
                }
            }
            return views;
        }

        private Response accept(Request request, List<View> sent) {
            List<View> views = sent.stream()
                    .filter(view -> shared.bans().of(view.viewer()).isEmpty())
                    .toList();
            // A back end's request that a gateway has forwarded still carries the back end's address.
            buffer.add(request.caller().has(VIEWS_SCOPE) ? Client.TRUSTED : request.chargedTo(), views);
            return Response.of(
                    HttpResponseStatus.ACCEPTED, Responses.PRIVATE, Json.bytes(new ViewsResponse(views.size())));
        }

        private View view(Request request, int number, byte[] line) {
            String post;
            String viewer;
            try {
                ViewLine view = JsonBody.read(line, ViewLine.class);
                post = Query.checkedId("post", view.post());
                viewer = view.viewer().isPresent() || request.caller().user() == null
                        ? Query.checkedAccountOrVisitor("viewer", JsonBody.require("viewer", view.viewer()))
                        : request.caller().user();
            } catch (ServiceException invalid) {
                throw ServiceException.field("body", "line " + number + ": " + invalid.getMessage());
            }
            if (!viewer.equals(request.caller().user())) {
                services.credentials().requireScope(request, VIEWS_SCOPE);
            }
            return new View(post, viewer);
        }
    }

    private record ViewLine(String post, Optional<String> viewer) {}

    private record ViewsResponse(int accepted) {}
}
