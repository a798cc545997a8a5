package dev.likewise.node.http;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Ids;
import dev.likewise.crdt.Subject;
import dev.likewise.crdt.UserRange;
import dev.likewise.node.api.OwnCell;
import dev.likewise.node.api.Reads;
import dev.likewise.node.http.audience.AudienceApi;
import dev.likewise.node.http.comments.CommentsApi;
import dev.likewise.node.http.events.ClusterRoutes;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.Dispatcher;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.JsonObject;
import dev.likewise.node.json.JsonText;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ReadAnswer;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The routes by which a gateway reads one cell's part of a public answer, for many posts in one call. Both ends of these
 * calls are here. The routes show hidden values and check no scope, so no client finds them.
 */
public final class ForGateways {
    /** For each post: the members of {@code with=comments}, as the caller sees them. */
    public static final String PREVIEWS = Dispatcher.FOR_GATEWAYS + "previews";

    /** For each post: the sketch of its viewers, in base64. */
    public static final String SKETCHES = Dispatcher.FOR_GATEWAYS + "sketches";

    /** For each post that has an author: the author. */
    public static final String AUTHORS = Dispatcher.FOR_GATEWAYS + "authors";

    /** The trending posts, also those with hidden counts. */
    public static final String TRENDS = Dispatcher.FOR_GATEWAYS + "trends";

    private static final String COUNTS = Dispatcher.FOR_GATEWAYS + "counts";
    private static final String POSTS = "posts";

    private ForGateways() {}

    /** The call of one of these routes. */
    public static ForwardedRead.Builder call(String target, Collection<String> posts) {
        return ForwardedRead.newBuilder()
                .setMethod(HttpMethod.GET.name())
                .setTarget(target)
                .setBody(ByteString.copyFromUtf8(JsonText.of(Map.of(POSTS, posts))));
    }

    /**
     * The target of a call for counts. For each post that a user of the range has ever liked: the count of these users.
     *
     * @param cursor the counts have all changes before this cursor of the cell
     */
    public static String counts(UserRange range, String cursor) {
        return COUNTS + "?from=" + range.from() + "&to=" + range.to() + "&after=" + cursor;
    }

    /** The body of an answer. Its members have the names of the posts, and texts as values. */
    public static JsonObject json(ReadAnswer answer) {
        return JsonObject.read(answer.getBody().toByteArray());
    }

    static List<RouteSpec> routes(
            HttpBackend backend, Services services, CommentsApi comments, AudienceApi audience, ClusterRoutes feeds) {
        Map<String, Function<Request, Object>> answers = Map.of(
                PREVIEWS,
                request -> forEachPost(
                        request,
                        post -> Optional.of(new String(comments.preview(request, post), StandardCharsets.UTF_8))),
                SKETCHES,
                request -> forEachPost(
                        request, post -> Optional.of(Base64.getEncoder().encodeToString(audience.sketch(post)))),
                AUTHORS,
                request -> forEachPost(request, services.reader()::author),
                TRENDS,
                request -> backend.observed().hotPosts().trends(),
                COUNTS,
                request -> feeds.readNotBefore(request.query().text("after"), () -> countsOf(request, backend.cell())));
        List<RouteSpec> routes = new ArrayList<>();
        answers.forEach((path, answer) -> routes.add(RouteSpec.get(
                path,
                (request, responder) -> services.respondFromDisk(
                        responder,
                        () -> Response.json(HttpResponseStatus.OK, Ids.utf8(JsonText.of(answer.apply(request))))))));
        return routes;
    }

    /** While a cell divides, its columns count both halves. So the gateway names the range. */
    private static Map<String, String> countsOf(Request request, OwnCell cell) {
        UserRange range = new UserRange(
                Long.parseLong(request.query().text("from")),
                Long.parseLong(request.query().text("to")));
        Reads reads = cell.reads(range)
                .orElseThrow(() ->
                        new ProblemException(ProblemType.MISDIRECTED, "this node does not have the users " + range));
        return forEachPost(
                request,
                post -> Optional.of(reads.storedColumns(Subject.post(post)))
                        .filter(columns -> !columns.isEmpty())
                        .map(columns -> Long.toString(columns.raw())));
    }

    private static Map<String, String> forEachPost(Request request, Function<String, Optional<String>> answer) {
        Map<String, String> answers = new HashMap<>();
        for (String post : JsonFields.read(request.body()).strings(POSTS, Integer.MAX_VALUE)) {
            answer.apply(Query.checkedInternalId(POSTS, post)).ifPresent(text -> answers.put(post, text));
        }
        return answers;
    }
}
