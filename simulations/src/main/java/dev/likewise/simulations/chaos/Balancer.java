package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.RunContext.StopSignal;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The regions' load balancers, with the health checks of {@code docker/haproxy.cfg} but without its retries.
 * Thread-safe.
 */
final class Balancer {
    private static final int CHECK_MILLIS = 500;

    private final Set<Site> down = ConcurrentHashMap.newKeySet();

    /** Returns the preferred node, or a sibling while that node is out of rotation. */
    Site route(Site preferred, List<? extends Site> all) {
        return !down.contains(preferred)
                ? preferred
                : all.stream()
                        .filter(site -> site.region().equals(preferred.region()) && !down.contains(site))
                        .map(Site.class::cast)
                        .findFirst()
                        .orElse(preferred);
    }

    /** Checks a node until the signal. Two consecutive results take it out of rotation, or bring it back. */
    Void check(Site site, Http http, StopSignal stop) throws InterruptedException {
        HttpRequest probe = Http.request(site.adminUrl() + "/readyz").build();
        boolean wasReady = true;
        while (!stop.pause(CHECK_MILLIS)) {
            boolean ready = http.send(probe)
                    .filter(response -> response.statusCode() == 200)
                    .isPresent();
            if (ready && wasReady) {
                down.remove(site);
            } else if (!ready && !wasReady) {
                down.add(site);
            }
            wasReady = ready;
        }
        return null;
    }
}
