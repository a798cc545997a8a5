package dev.likewise.node.host;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import java.util.List;

/**
 * Takes the place of a feature that the settings do not enable. The feature is never started and sees no changes, and
 * each of its routes responds with the setting that would enable it.
 */
record DisabledFeature(FeatureName name, Feature feature) implements Feature {
    @Override
    public List<RouteSpec> routes() {
        return rejecting(feature.routes());
    }

    @Override
    public List<RouteSpec> adminRoutes() {
        return rejecting(feature.adminRoutes());
    }

    @Override
    public List<RouteSpec> gatewayRoutes() {
        return rejecting(feature.gatewayRoutes());
    }

    private List<RouteSpec> rejecting(List<RouteSpec> routes) {
        return routes.stream().map(spec -> spec.with(new Rejecting())).toList();
    }

    @Override
    public void close() {
        feature.close();
    }

    private final class Rejecting implements Route {
        /** Rejects a request before its body is read, so that its size does not cause another error first. */
        @Override
        public void admit(Request request) {
            throw ServiceException.featureDisabled(name);
        }

        @Override
        public void handle(Request request, Responder responder) {
            admit(request);
        }
    }
}
