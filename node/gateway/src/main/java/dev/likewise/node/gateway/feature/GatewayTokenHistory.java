package dev.likewise.node.gateway.feature;

import dev.likewise.node.cells.link.InternalRoutes;
import dev.likewise.node.cells.link.TokenHistoryRoute;
import dev.likewise.node.cells.link.TokenHistoryRoute.Body;
import dev.likewise.node.gateway.CellLink;
import dev.likewise.node.gateway.CellResponses;
import dev.likewise.node.gateway.Cells;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.auth.AuthReadiness;
import dev.likewise.node.http.auth.TokenHistory;
import dev.likewise.node.http.auth.TokenHistory.Value;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.work.Worker;
import dev.likewise.replication.proto.ForwardedRead;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Exchanges this gateway's {@link TokenHistory} with the nodes, which keep it for the gateway's successors. */
public final class GatewayTokenHistory implements Feature {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayTokenHistory.class);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final long TIMEOUT_SECONDS = 2;

    private final Cells cells;
    private final AuthReadiness readiness;
    private final Worker worker;

    // Confined to the worker.
    private Optional<Exchange> completed = Optional.empty();
    private Optional<String> logged = Optional.empty();

    private record Exchange(List<CellLink> nodes, List<Value> sent) {}

    public GatewayTokenHistory(Cells cells, Services services) {
        this.cells = cells;
        this.readiness = services.authReadiness();
        this.worker = services.supervisor().worker("token-history");
        readiness.history().ifPresent(history -> readiness.expectInheritedHistory());
    }

    @Override
    public void start(HttpServer publicPort) {
        readiness.history().ifPresent(history -> {
            Runnable trigger = worker.repeatOnDemand(POLL, () -> exchange(history));
            history.onChange(trigger);
            worker.repeat(Duration.ZERO, INTERVAL, trigger::run);
        });
    }

    /**
     * A gateway that is not ready keeps asking, because another one may confirm its settings.
     *
     * @return whether the gateway is still waiting for its first link
     */
    private boolean exchange(TokenHistory history) {
        Exchange next = new Exchange(List.copyOf(cells.nodes().values()), history.values());
        if (next.nodes().isEmpty()
                || (completed.equals(Optional.of(next)) && readiness.notReady().isEmpty())) {
            return completed.isEmpty();
        }
        ForwardedRead call = InternalRoutes.call(TokenHistoryRoute.PATH, new Body(next.sent()))
                .build();
        List<Body> replies = CellResponses.await(CellResponses.all(next.nodes().stream()
                        .map(node -> cells.request(node, call)
                                .thenApply(response -> Optional.of(InternalRoutes.read(response, Body.class)))
                                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .exceptionally(failure -> Optional.empty()))
                        .toList()))
                .stream()
                .flatMap(Optional::stream)
                .toList();
        if (!replies.isEmpty()) {
            readiness.inherit(
                    replies.stream().flatMap(reply -> reply.values().stream()).toList());
            Optional<String> reason = readiness.notReady();
            if (!reason.equals(logged)) {
                reason.ifPresent(text -> LOG.warn("Not ready: {}", text));
                logged = reason;
            }
        }
        if (replies.size() == next.nodes().size()) {
            completed = Optional.of(next);
        }
        return false;
    }

    @Override
    public void close() {
        worker.cancel();
    }
}
