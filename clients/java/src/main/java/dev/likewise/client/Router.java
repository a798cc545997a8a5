package dev.likewise.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Discovers the cluster's nodes, measures their latency, and chooses one of the nearest working region for each
 * attempt. A node that has failed is avoided until it responds to a ping, so that no call has to probe it. Thread-safe.
 */
final class Router {
    private static final System.Logger LOG = System.getLogger(Likewise.class.getName());

    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);
    private static final Duration PROBE_DELAY_MIN = Duration.ofSeconds(1);
    private static final Duration PROBE_DELAY_MAX = Duration.ofSeconds(10);

    private static final int FAILED_CALLS_MAX = 3;

    /** Another region must be faster by this fraction and this time, so that jitter does not move the traffic. */
    private static final double SWITCH_FRACTION = 0.2;

    private static final Duration SWITCH_MARGIN = Duration.ofMillis(2);

    private final Http http;
    private final List<URI> seeds;
    private final boolean discovery;
    private final Duration timeout;

    /** The seeds come first, in their given order. */
    private final Map<URI, Endpoint> endpoints = new LinkedHashMap<>();

    private final Set<Endpoint> checking = ConcurrentHashMap.newKeySet();
    private final Set<URI> untrusted = ConcurrentHashMap.newKeySet();

    /** The working endpoints of the chosen region. Empty if all endpoints are failing. */
    private List<Endpoint> preferred = List.of();

    Router(Http http, List<URI> seeds, boolean discovery, Duration timeout) {
        this.http = http;
        this.seeds = List.copyOf(seeds);
        this.discovery = discovery;
        this.timeout = timeout;
        seeds.forEach(seed -> endpoints.put(seed, new Endpoint(seed)));
        select();
    }

    /**
     * An endpoint for an attempt.
     *
     * @param delay how long the endpoint has asked clients to wait
     */
    record Choice(Endpoint endpoint, Duration delay) {}

    /**
     * Prefers endpoints that the call has not tried: those of the nearest region, over which users are spread, then
     * other working ones, and then failing ones. After that, the endpoints take turns.
     *
     * @param tried when each endpoint that has failed the call may be tried again, by {@link System#nanoTime}
     */
    synchronized Choice choose(Optional<String> user, Map<Endpoint, Long> tried) {
        List<Endpoint> near = preferred.stream()
                .filter(endpoint -> !tried.containsKey(endpoint))
                .toList();
        if (!near.isEmpty()) {
            int hash = user.filter(id -> !id.equals(Request.SELF))
                    .map(String::hashCode)
                    .orElseGet(ThreadLocalRandom.current()::nextInt);
            return new Choice(near.get(Math.floorMod(hash, near.size())), Duration.ZERO);
        }
        long now = System.nanoTime();
        Endpoint next = endpoints.values().stream()
                .min(Comparator.<Endpoint>comparingLong(
                                endpoint -> tried.containsKey(endpoint) ? tried.get(endpoint) - now : Long.MIN_VALUE)
                        .thenComparing(endpoint -> endpoint.isFailing)
                        .thenComparingLong(endpoint -> endpoint.latencyNanos))
                .orElseThrow();
        return new Choice(next, Duration.ofNanos(Math.max(0, tried.getOrDefault(next, now) - now)));
    }

    synchronized Optional<String> region() {
        return preferred.stream()
                .map(endpoint -> endpoint.region)
                .filter(name -> !name.isEmpty())
                .findFirst();
    }

    synchronized boolean works(Endpoint endpoint) {
        return !endpoint.isFailing;
    }

    synchronized List<Endpoint> without(Set<Endpoint> excluded) {
        return endpoints.values().stream()
                .filter(endpoint -> !excluded.contains(endpoint))
                .toList();
    }

    /** Whether calls go to other endpoints than this one. */
    synchronized boolean avoids(Endpoint endpoint) {
        return !preferred.isEmpty() && !preferred.contains(endpoint);
    }

    /** Records that an endpoint has served a call, which ends its failure only if no other endpoint works. */
    synchronized void succeeded(Endpoint endpoint) {
        if (!endpoint.isFailing || preferred.isEmpty()) {
            endpoint.failedCalls = 0;
            endpoint.probes = 0;
            recovered(endpoint);
        }
    }

    /** Records a call's first 5xx from an endpoint. A single one may concern only that call, such as a large batch. */
    synchronized void failedCall(Endpoint endpoint) {
        if (++endpoint.failedCalls >= FAILED_CALLS_MAX) {
            unreachable(endpoint);
        }
    }

    /** Avoids an endpoint until it responds to a ping. */
    synchronized void unreachable(Endpoint endpoint) {
        if (!endpoint.isFailing) {
            endpoint.isFailing = true;
            select();
            probeLater(endpoint);
        }
    }

    private void recovered(Endpoint endpoint) {
        if (endpoint.isFailing) {
            endpoint.isFailing = false;
            select();
        }
    }

    /** A node that responds to pings but not to calls, for example with a full disk, is tried less and less often. */
    private void probeLater(Endpoint endpoint) {
        Duration backoff = Http.backoff(PROBE_DELAY_MIN, endpoint.probes++, PROBE_DELAY_MAX);
        http.later(PROBE_DELAY_MIN.plus(backoff), () -> probe(endpoint));
    }

    private void probe(Endpoint endpoint) {
        synchronized (this) {
            if (!endpoint.isFailing || endpoints.get(endpoint.url()) != endpoint) {
                return;
            }
        }
        measure(endpoint).thenAccept(works -> {
            synchronized (this) {
                if (works) {
                    recovered(endpoint);
                } else {
                    probeLater(endpoint);
                }
            }
        });
    }

    /** Measures the working endpoints and asks for the cluster's nodes, now and then periodically. Does not block. */
    void refresh() {
        without(Set.of()).forEach(this::check);
        http.later(REFRESH_INTERVAL, this::refresh);
    }

    /** Measures a working endpoint, unless that is in progress, and avoids it if it does not respond. */
    void check(Endpoint endpoint) {
        if (works(endpoint) && checking.add(endpoint)) {
            measure(endpoint).thenAccept(works -> {
                if (!works) {
                    unreachable(endpoint);
                }
                checking.remove(endpoint);
            });
        }
    }

    /** Takes the faster of two pings, because the first includes the connection setup. */
    private CompletableFuture<Boolean> measure(Endpoint endpoint) {
        return ping(endpoint)
                .thenCompose(first -> ping(endpoint).thenAccept(second -> measured(endpoint, first, second)))
                .handle((nothing, failure) -> {
                    // Failover would otherwise hide this until the last region fails.
                    if (Http.invalidCertificate(failure).isPresent() && untrusted.add(endpoint.url())) {
                        LOG.log(Level.WARNING, "{0} failed with {1}", endpoint.url(), Http.describe(failure));
                    }
                    return failure == null;
                });
    }

    private record Ping(String region, long nanos) {}

    private CompletableFuture<Ping> ping(Endpoint endpoint) {
        long sent = System.nanoTime();
        return get(endpoint, "/v1/ping").thenApply(response -> {
            long nanos = System.nanoTime() - sent;
            Optional<String> region = response.headers().firstValue("Likewise-Region");
            // A node that enforces a rate limit is working.
            if (region.isEmpty() || (response.statusCode() != 204 && response.statusCode() != 429)) {
                throw new IllegalStateException("the response to a ping is not that of a working node");
            }
            return new Ping(region.get(), nanos);
        });
    }

    private CompletableFuture<HttpResponse<byte[]>> get(Endpoint endpoint, String path) {
        return http.send(HttpRequest.newBuilder(URI.create(endpoint.url() + path)), timeout);
    }

    private synchronized void measured(Endpoint endpoint, Ping first, Ping second) {
        endpoint.region = second.region;
        endpoint.latencyNanos = Math.min(first.nanos, second.nanos);
        select();
        if (discovery && (preferred.isEmpty() || preferred.get(0) == endpoint)) {
            get(endpoint, "/v1/regions").thenAccept(response -> discovered(Json.parse(response.body())));
        }
    }

    /** Adds the advertised endpoints, and drops those that are no longer advertised and have stopped working. */
    private synchronized void discovered(JsonNode response) {
        Set<URI> known = new HashSet<>(seeds);
        for (JsonNode region : response.required("regions")) {
            for (JsonNode url : region.path("http")) {
                Endpoint.parse(url.asText())
                        .filter(found -> isAcceptable(found, seeds))
                        .ifPresent(known::add);
            }
        }
        endpoints.values().removeIf(endpoint -> endpoint.isFailing && !known.contains(endpoint.url()));
        known.removeAll(endpoints.keySet());
        for (URI url : known) {
            // An advertised address may be wrong, so it gets no call and no token until it has responded as a node.
            Endpoint candidate = new Endpoint(url);
            measure(candidate).thenAccept(works -> {
                if (works) {
                    admit(candidate);
                }
            });
        }
    }

    private synchronized void admit(Endpoint endpoint) {
        endpoints.putIfAbsent(endpoint.url(), endpoint);
        select();
    }

    /**
     * Whether an advertised URL may receive the token. A remote node that listens behind a proxy may advertise a
     * loopback address, at which this machine could be running another cluster.
     */
    static boolean isAcceptable(URI url, List<URI> seeds) {
        return (usesTls(url) || !seeds.stream().allMatch(Router::usesTls))
                && (!isLocal(url) || seeds.stream().anyMatch(Router::isLocal));
    }

    private static boolean usesTls(URI url) {
        return url.getScheme().equals("https");
    }

    private static boolean isLocal(URI url) {
        return url.getHost() != null && url.getHost().matches("(?i)localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|\\[[0:]+1?]");
    }

    private void select() {
        List<Endpoint> working = endpoints.values().stream()
                .filter(endpoint -> !endpoint.isFailing)
                .toList();
        Optional<String> before = region();
        Comparator<Endpoint> byLatency = Comparator.comparingLong(endpoint -> endpoint.latencyNanos);
        Optional<Endpoint> nearest = working.stream().min(byLatency);
        Optional<Endpoint> chosen = working.stream()
                .filter(endpoint -> before.equals(Optional.of(endpoint.region)))
                .min(byLatency)
                .filter(current -> !isClearlyNearer(nearest.orElseThrow(), current))
                .or(() -> nearest);
        preferred = chosen.map(one -> one.region.isEmpty()
                        ? List.of(one)
                        : working.stream()
                                .filter(other -> other.region.equals(one.region))
                                .toList())
                .orElse(List.of());
        if (before.isPresent() && !before.equals(region())) {
            LOG.log(Level.INFO, "Switching from the region {0} to {1}", before.get(), region().orElse("any other"));
        }
    }

    private static boolean isClearlyNearer(Endpoint other, Endpoint current) {
        long gain = current.latencyNanos - other.latencyNanos;
        return gain > SWITCH_MARGIN.toNanos() && gain > SWITCH_FRACTION * current.latencyNanos;
    }
}
