package dev.likewise.node.gateway;

import com.google.protobuf.ByteString;
import dev.likewise.crdt.Ids;
import dev.likewise.node.api.Session;
import dev.likewise.node.budget.Client;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.http.ForGateways;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.comments.CommentsApi;
import dev.likewise.node.http.likes.LikesApi;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.likes.SessionToken;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.JsonObject;
import dev.likewise.replication.proto.ForwardedRead;
import dev.likewise.replication.proto.ReadAnswer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Comments and moderation at a gateway. All of it lives in the first cell, so a node of that cell runs the route, and the
 * gateway passes its answer on. That node also runs admission. Safe for all threads.
 */
final class Comments implements Route, LikesApi.Previews {
    private final Cells cells;
    private final Services services;
    private final RateLimits rates;

    Comments(Cells cells, Services services, RateLimits rates) {
        this.cells = cells;
        this.services = services;
        this.rates = rates;
    }

    /** A node's routes for comments, each of which leads here. */
    List<RouteSpec> routes(HttpBackend.Core backend) {
        try (CommentsApi ofNode = new CommentsApi(backend, services, CommentSettings.DEFAULT)) {
            return ofNode.routes().stream()
                    .map(spec -> new RouteSpec(spec.method(), spec.template(), spec.media(), spec.body(), this))
                    .toList();
        }
    }

    /** If the answer to a write is lost, the client gets a 503: {@link Cells#ask} does not send it again. */
    @Override
    public void handle(Request request, Responder responder) {
        String user = request.caller().user();
        // The node may identify users in another way, and would ask for the wrong thing.
        boolean needsUser = !request.isSafe() || !request.hasPath("post");
        if (needsUser && services.credentials().areMissing(request)) {
            throw services.credentials().missing();
        }
        services.reader().run(responder, reader -> {
            ForwardedRead.Builder call = request.toCell(rates.clientOf(request));
            Answers.passOn(askFirstCell(user, call.setHidesCounts(reader.hidesAllCounts(user))), responder);
        });
    }

    @Override
    public List<byte[]> of(List<String> posts, String user, Session session, Client client) {
        ForwardedRead.Builder call =
                ForGateways.call(ForGateways.PREVIEWS, posts).setClient(ByteString.copyFrom(client.address()));
        if (user != null) {
            call.setSession(SessionToken.encode(user, session))
                    .setHidesCounts(services.reader().hidesAllCounts(user));
        }
        JsonObject previews = ForGateways.json(Answers.await(askFirstCell(user, call)));
        return posts.stream().map(post -> Ids.utf8(previews.text(post))).toList();
    }

    private CompletableFuture<ReadAnswer> askFirstCell(String user, ForwardedRead.Builder call) {
        ForwardedRead http = call.build();
        return cells.byMap(map -> cells.request(map.cellOf(0), user, http));
    }
}
