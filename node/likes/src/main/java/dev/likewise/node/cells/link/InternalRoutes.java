package dev.likewise.node.cells.link;

import com.google.protobuf.ByteString;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Dispatcher;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.Json;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ForwardedReadResponse;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Builds both ends of the internal routes through which a gateway reads one cell's part of a response, for many posts
 * in one call. These routes reveal hidden values and check no scope, so only gateway links can reach them.
 */
public final class InternalRoutes {

    private record PostIds(List<String> posts) {}

    /** A response with a string for each post that has one. */
    public record ByPost(Map<String, String> posts) {}

    private InternalRoutes() {}

    /** Builds the request for one of these routes. */
    public static ForwardedRead.Builder call(String target, Collection<String> posts) {
        return call(target, new PostIds(List.copyOf(posts)));
    }

    /** Builds the request for a route that takes something other than posts. */
    public static ForwardedRead.Builder call(String target, Record body) {
        return ForwardedRead.newBuilder()
                .setMethod(HttpMethod.GET.name())
                .setTarget(target)
                .setBody(ByteString.copyFromUtf8(Json.text(body)));
    }

    /** Parses the body of a response. */
    public static <T extends Record> T read(ForwardedReadResponse response, Class<T> type) {
        return Json.read(response.getBody().toByteArray(), type);
    }

    /** Returns the path of the route with this name. */
    public static String path(String name) {
        return Dispatcher.FOR_GATEWAYS + name;
    }

    /** Returns a route that computes its response on a read thread, and sends it as JSON. */
    public static RouteSpec route(String path, Services services, Function<Request, Record> response) {
        return RouteSpec.get(
                path,
                (request, responder) ->
                        services.respondFromDisk(responder, () -> Response.json(response.apply(request))));
    }

    /** Computes a string for each post of a call, and omits the posts for which there is none. */
    public static ByPost forEachPost(Request request, Function<String, Optional<String>> response) {
        Map<String, String> responses = new HashMap<>();
        for (String post : JsonBody.read(request.body(), PostIds.class).posts()) {
            response.apply(Query.checkedInternalId("posts", post)).ifPresent(text -> responses.put(post, text));
        }
        return new ByPost(responses);
    }
}
