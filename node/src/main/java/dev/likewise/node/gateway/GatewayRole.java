package dev.likewise.node.gateway;

import dev.likewise.node.api.Reads.CountWatch;
import dev.likewise.node.http.HttpBackend;
import dev.likewise.node.http.Role;
import dev.likewise.node.http.admin.AdminApi;
import dev.likewise.node.http.likes.LikesApi;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.RouteSpec;
import java.util.List;
import java.util.Map;

/** What a gateway serves beside likes and live counts. */
final class GatewayRole implements Role {
    private final HttpBackend.Core backend;
    private final Map<String, String> config;
    private final Services services;

    GatewayRole(HttpBackend.Core backend, Map<String, String> config, Services services) {
        this.backend = backend;
        this.config = config;
        this.services = services;
    }

    @Override
    public List<RouteSpec> routes() {
        return List.of();
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return AdminApi.common(backend, config, services.pool());
    }

    @Override
    public LikesApi.Previews previews() {
        return (json, post, user, session) -> {
            throw new ProblemException(ProblemType.NOT_FOUND, "with: a gateway has no comments");
        };
    }

    @Override
    public long viewers(String post) {
        throw new ProblemException(ProblemType.NOT_FOUND, "with: a gateway has no viewers");
    }

    @Override
    public CountWatch start(HttpServer publicPort) {
        return CountWatch.NONE;
    }

    /** A gateway keeps no writes. */
    @Override
    public void finish(long millis) {}

    @Override
    public int followers() {
        return 0;
    }

    @Override
    public void close() {}
}
