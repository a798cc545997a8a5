package dev.likewise.node.http.audience;

import dev.likewise.node.api.HotPosts;
import dev.likewise.node.budget.Client;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.AudienceSettings;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.audience.WaitingViews.View;
import dev.likewise.node.http.likes.Admission;
import dev.likewise.node.http.likes.Answers;
import dev.likewise.node.http.likes.LikesApi;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.HttpCounters.ViewCounters;
import dev.likewise.node.http.server.JsonBytes;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The routes for views and for trending posts, and the number of a post's viewers. Safe for all threads. */
public final class AudienceApi implements AutoCloseable {
    private static final Set<String> FIELDS = Set.of("post", "viewer");
    private static final int LINES_MAX = 10_000;
    private static final int USUAL_BYTES = 1_024;

    private final Services services;
    private final HotPosts hot;
    private final AudienceSettings settings;
    private final StoredSketches stored;
    private final WaitingViews waiting;

    public AudienceApi(HttpBackend backend, Services services, AudienceSettings settings) {
        ViewCounters counters = services.counters().views();
        this.services = services;
        this.hot = backend.observed().hotPosts();
        this.settings = settings;
        this.stored = new StoredSketches(backend.taps(), backend.reads(), backend.view(), counters);
        this.waiting = new WaitingViews(
                stored,
                settings.intervalMillis(),
                services.budgets().of(Resource.VIEW_BYTES),
                counters,
                backend.clock(),
                services.supervisor());
    }

    /** The routes of the public port. */
    public List<RouteSpec> routes() {
        return List.of(
                LikesApi.onceJoined(services.view(), views(new ViewsRoute())),
                LikesApi.onceJoined(services.view(), TrendingRoute.spec(services, settings, hot::trends)));
    }

    /** The line of {@code POST /v1/views} in a routing table. */
    public static RouteSpec views(Route route) {
        return RouteSpec.changeWithLines(HttpMethod.POST, "/v1/views", route);
    }

    /** Begins to write views at the interval. */
    public void start() {
        waiting.start();
    }

    /** About how many people have seen each post, without the views that still wait in memory. Blocks for the disk. */
    public long[] viewers(List<String> posts) {
        return posts.stream().mapToLong(post -> stored.union(post).estimate()).toArray();
    }

    /** The viewers of a post in this cell, for {@link #viewersOf}. Blocks for the disk. */
    public byte[] sketch(String post) {
        return stored.union(post).toBytes();
    }

    /** About how many people are in the sketches of all cells. A person who is in several counts once. */
    public static long viewersOf(List<byte[]> sketches) {
        return ViewerSketch.union(sketches.stream().map(ViewerSketch::fromBytes).toList())
                .estimate();
    }

    /** Takes no more views, and writes those that wait. Call it while the writers run. Blocks up to the limit. */
    public void finish(long millis) throws InterruptedException {
        waiting.finish(millis);
    }

    @Override
    public void close() {
        waiting.close();
    }

    /**
     * {@code POST /v1/views}: one view on each line. A back end may name any viewers. Other callers send only their own
     * views, so one account or visitor adds at most 1 to a post.
     */
    private final class ViewsRoute implements Route {
        @Override
        public Optional<String> bulkScope() {
            return Optional.of(Admission.VIEWS_SCOPE);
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
                services.admission()
                        .admitViews(request, posts, responder, () -> responder.respond(take(request, views)));
            });
        }

        private List<View> parse(Request request) {
            boolean backEnd = request.caller().has(Admission.VIEWS_SCOPE);
            List<View> views = new ArrayList<>();
            int number = 0;
            for (byte[] line : JsonFields.lines(request.body(), backEnd ? LINES_MAX : LikesApi.POSTS_MAX)) {
                number++;
                if (line.length > 0) {
                    views.add(view(request, number, line));
                }
            }
            return views;
        }

        private Response take(Request request, List<View> views) {
            // A back end's request that a gateway has forwarded still carries the back end's address.
            waiting.add(request.caller().has(Admission.VIEWS_SCOPE) ? Client.TRUSTED : request.chargedTo(), views);
            JsonBytes json = new JsonBytes(USUAL_BYTES).plain("{\"accepted\":");
            return Response.of(
                    HttpResponseStatus.ACCEPTED,
                    Answers.PRIVATE,
                    json.number(views.size()).raw('}'));
        }

        private View view(Request request, int number, byte[] line) {
            String post;
            String viewer;
            try {
                JsonFields json = JsonFields.read(line);
                json.requireOnly(FIELDS);
                post = Query.checkedId("post", json.text("post"));
                viewer = json.has("viewer") || request.caller().user() == null
                        ? Query.checkedAccountOrVisitor("viewer", json.text("viewer"))
                        : request.caller().user();
            } catch (ProblemException wrong) {
                throw ProblemException.field("body", "line " + number + ": " + wrong.getMessage());
            }
            if (!viewer.equals(request.caller().user())) {
                services.credentials().requireScope(request, Admission.VIEWS_SCOPE);
            }
            return new View(post, viewer);
        }
    }
}
