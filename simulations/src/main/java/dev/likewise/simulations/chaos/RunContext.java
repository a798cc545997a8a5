package dev.likewise.simulations.chaos;

import dev.likewise.simulations.chaos.Cluster.Site;
import dev.likewise.simulations.chaos.check.HistoryEvent;
import dev.likewise.simulations.chaos.check.IndexedHistory.Pair;
import dev.likewise.simulations.chaos.check.Recorder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The state that all clients of a run share.
 *
 * @param tapped the pairs of all taps that were sent; the run reads their registers after convergence
 * @param balancer present in a run in which no request may fail
 */
record RunContext(
        Recorder recorder,
        List<? extends Site> sites,
        Http http,
        StopSignal stop,
        Set<Pair> tapped,
        Optional<Balancer> balancer) {

    Site any(SplittableRandom random) {
        return route(Site.any(sites, random));
    }

    /** Returns the node that receives a request which is meant for this one. */
    Site route(Site site) {
        return balancer.map(one -> one.route(site, sites)).orElse(site);
    }

    /** Sends a client's request. Returns the response, or empty if there was none. */
    Optional<HttpResponse<String>> send(HttpRequest request) throws InterruptedException {
        Optional<HttpResponse<String>> response = http.send(request);
        ended(
                request.method() + " " + request.uri(),
                response.map(HttpResponse::statusCode).orElse(0));
        return response;
    }

    /** Records the end of a request, if none may fail. */
    void ended(String request, int status) {
        if (balancer.isPresent()) {
            recorder.add(new HistoryEvent.RequestEnded(request, status, recorder.now()));
        }
    }

    /** Returns a random node of a region, as a load balancer would. */
    Site anyIn(String region, SplittableRandom random) {
        return route(Site.any(
                sites.stream().filter(site -> site.region().equals(region)).toList(), random));
    }

    /** Returns the node to which a client fails over: the next sibling, or the first node of the next region. */
    Site next(Site site) {
        return route(sites.get((sites.indexOf(site) + 1) % sites.size()));
    }

    /** A signal that ends a phase of the run for all its threads. */
    static final class StopSignal {
        private final CountDownLatch requested = new CountDownLatch(1);

        void request() {
            requested.countDown();
        }

        boolean isRequested() {
            return requested.getCount() == 0;
        }

        /** Waits for the given time or for the signal, and returns whether to stop. */
        boolean pause(long millis) throws InterruptedException {
            return requested.await(millis, TimeUnit.MILLISECONDS);
        }
    }
}
