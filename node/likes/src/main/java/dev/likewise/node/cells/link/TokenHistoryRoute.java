package dev.likewise.node.cells.link;

import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.auth.TokenHistory;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.json.Json;
import java.util.List;

/**
 * Keeps the {@link TokenHistory} of all gateways, which have no disk, for those that start later. It is only in memory,
 * because the running gateways send theirs again when they reconnect. Thread-safe.
 */
public final class TokenHistoryRoute implements Feature {
    public static final String PATH = InternalRoutes.path("token-history");

    private final Services services;
    private final TokenHistory ofGateways = new TokenHistory();

    /** In a request, the history of one gateway. In the response, that of all. */
    public record Body(List<TokenHistory.Value> values) {}

    public TokenHistoryRoute(Services services) {
        this.services = services;
    }

    @Override
    public List<RouteSpec> gatewayRoutes() {
        return List.of(InternalRoutes.route(PATH, services, request -> {
            ofGateways.add(Json.read(request.body(), Body.class).values());
            return new Body(ofGateways.values());
        }));
    }
}
