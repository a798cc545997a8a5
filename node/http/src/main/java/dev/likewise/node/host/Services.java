package dev.likewise.node.host;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Reads;
import dev.likewise.node.api.ServerView;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.WriteSubmitter;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Rejection;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.FeatureName;
import dev.likewise.node.http.auth.AuthReadiness;
import dev.likewise.node.http.auth.Credentials;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.ReadPool;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.telemetry.Tracing;
import dev.likewise.node.work.Supervisor;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a {@link FeatureHost} provides to all of its features. All components are thread-safe.
 *
 * @param pool runs reads that may block
 * @param clock the wall clock; never used for timestamps of writes
 * @param nanos a monotonic clock
 */
public record Services(
        ApiSettings settings,
        ServerView view,
        Reads reads,
        WriteSubmitter writes,
        Credentials credentials,
        AuthReadiness authReadiness,
        StartupChecks startup,
        RateLimits rates,
        Cors cors,
        ReadPool pool,
        Budgets budgets,
        HttpCounters counters,
        Tracing tracing,
        Supervisor supervisor,
        Clock clock,
        LongSupplier nanos) {
    /** Returns a feature if the settings enable it, and otherwise a substitute that only rejects its requests. */
    public Feature ifEnabled(FeatureName name, Feature feature) {
        return isEnabled(name) ? feature : new DisabledFeature(name, feature);
    }

    /** Returns why clients should not use this process, or empty if they may. Peers and gateways ask {@link #view}. */
    public Optional<String> notReady() {
        return view.notReady().or(startup::notReady);
    }

    public boolean isEnabled(FeatureName feature) {
        return settings.features().has(feature);
    }

    /**
     * Guards a use of a feature outside its own routes.
     *
     * @throws ServiceException 403 if the feature is disabled
     */
    public void requireEnabled(FeatureName feature) {
        if (!isEnabled(feature)) {
            throw ServiceException.featureDisabled(feature);
        }
    }

    /** Returns a warning for the operator about each limit that has recently rejected clients. */
    public List<String> limitWarnings() {
        Stream<Rejection> recent = budgets.usage().stream().flatMap(usage -> usage.recent().stream());
        return Stream.concat(recent.map(Rejection::warning), rates.hint().stream())
                .toList();
    }

    /** Computes a response on a read thread, and sends it. */
    public void respondFromDisk(Responder responder, Supplier<Response> response) {
        pool.run(responder, () -> responder.respond(response.get()));
    }

    /**
     * Makes a route unavailable while the node lacks its cluster's data: during the initial sync, when counts would
     * start from 0, and while its own data is {@linkplain ServerView#isOutdated outdated}.
     */
    public RouteSpec requiringClusterData(RouteSpec spec) {
        return spec.with(new Route.Wrapper(spec.route()) {
            @Override
            public void admit(Request request) {
                if (view().isJoining()) {
                    throw new ServiceException(
                            ErrorCode.NOT_READABLE,
                            view().notReadable().orElse("joining: the initial sync is in progress")
                                    + "; try another node");
                }
                rejectIfOutdated();
                super.admit(request);
            }
        });
    }

    /** @throws ServiceException if the node's data is {@linkplain ServerView#isOutdated outdated} */
    public void rejectIfOutdated() {
        if (view().isOutdated()) {
            throw new ServiceException(
                    ErrorCode.NOT_READABLE, view().notReadable().orElse("the data is outdated") + "; try another node");
        }
    }

    /**
     * Makes a read reject users of another cell, who would see none of their data here. Forwarded requests are exempt
     * because their sender has already chosen the cell.
     */
    public Route forOwnUsers(Route read) {
        return (request, responder) -> {
            String user = request.caller().user();
            if (user != null && !request.isForwarded()) {
                writes().requireInThisCell(user);
            }
            read.handle(request, responder);
        };
    }
}
