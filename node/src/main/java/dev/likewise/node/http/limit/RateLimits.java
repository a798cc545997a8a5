package dev.likewise.node.http.limit;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.node.http.limit.ClientAddress.Network;
import dev.likewise.node.http.server.Gate;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.Identification;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.Request;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The limits of a public port, as its dispatcher takes them. Safe for all threads. */
public final class RateLimits {
    private final Optional<AddressGate> addresses;
    private final Optional<Buckets<String>> users;

    /** @param nanos time that never goes back */
    public RateLimits(RateSettings settings, LongSupplier nanos) {
        addresses = settings.address().isOn() ? Optional.of(new AddressGate(settings, nanos)) : Optional.empty();
        users = settings.user().isOn()
                ? Optional.of(new Buckets<>("user", settings.user(), settings.bucketsMax(), nanos))
                : Optional.empty();
    }

    /** How often an address may call. */
    public Gate gate() {
        return addresses.<Gate>map(gate -> gate).orElse(Gate.OPEN);
    }

    /** How often a user may, once known. */
    public Identification users(Identification identification) {
        return addresses.isEmpty() && users.isEmpty()
                ? identification
                : (request, responder, next) -> identification.identify(request, responder, () -> {
                    take(request);
                    next.run();
                });
    }

    private void take(Request request) {
        String user = request.caller().user();
        if (user != null) {
            addresses.ifPresent(gate -> gate.identified(request, user));
            users.ifPresent(buckets -> buckets.take(user));
        }
    }

    /** What an operator should change about limits, in a sentence; empty if nothing. */
    public Optional<String> hint() {
        return addresses.flatMap(AddressGate::hint);
    }

    /**
     * Counts one more call that came on a connection which a request has opened.
     *
     * @throws ProblemException 429 if that is too many
     */
    public void callAgain(Request opened) {
        gate().arrive(opened.client(), opened.headers());
        take(opened);
    }

    /**
     * Turns away who calls too often from one address, before the body is read and a token checked. Where many users turn out to share
     * an address that was turned away, it is most likely a proxy's, and the limit hits everybody: {@link #hint} says so.
     */
    private static final class AddressGate implements Gate {
        private static final int CROWDS_MAX = 100;
        private static final Duration CROWD_AGE_MAX = Duration.ofMinutes(1);
        /** No household has as many. */
        private static final int CROWD = 10;

        private final ClientAddress addresses;
        private final Buckets<Network> buckets;
        /** Who came lately from addresses that were turned away: hashes of users, and of whom proxies say that they call for. */
        private final Cache<Network, Set<Integer>> crowds;

        private volatile String hint = "";

        AddressGate(RateSettings settings, LongSupplier nanos) {
            addresses = new ClientAddress(settings.trustedProxies());
            buckets = new Buckets<>("address", settings.address(), settings.bucketsMax(), nanos);
            crowds = Caffeine.newBuilder()
                    .maximumSize(CROWDS_MAX)
                    .expireAfterWrite(CROWD_AGE_MAX)
                    .ticker(nanos::getAsLong)
                    .executor(Runnable::run)
                    .build();
        }

        @Override
        public void arrive(InetAddress client, HttpHeaders headers) {
            InetAddress address = addresses.of(client, headers);
            Network network = Network.of(address);
            try {
                buckets.take(network);
            } catch (ProblemException e) {
                if (hint.isEmpty()) {
                    join(
                            address,
                            crowds.get(network, first -> ConcurrentHashMap.newKeySet()),
                            address.equals(client) ? headers.get(HeaderNames.FORWARDED_FOR) : null);
                }
                throw e;
            }
        }

        /** Somebody has turned out to be behind a request that was let in. */
        void identified(Request request, String user) {
            if (hint.isEmpty() && crowds.estimatedSize() > 0) {
                InetAddress address = addresses.of(request.client(), request.headers());
                join(address, crowds.getIfPresent(Network.of(address)), user);
            }
        }

        /** @param crowd who has come from there; {@code null} if nobody was turned away */
        private void join(InetAddress address, Set<Integer> crowd, String who) {
            if (crowd != null && who != null && crowd.add(who.hashCode()) && crowd.size() >= CROWD) {
                hint = "many users call from " + address.getHostAddress()
                        + ", and some get 429, as one address may call only so often: if that is a proxy of yours, set trusted-proxies"
                        + " to its address, and have it send X-Forwarded-For; if they share a network, raise rate-address";
                crowds.invalidateAll();
            }
        }

        /** That an address which is limited is most likely a proxy's, with what to do; empty as long as none is. */
        Optional<String> hint() {
            return Optional.of(hint).filter(text -> !text.isEmpty());
        }

        /** All was said when it arrived. */
        @Override
        public void check(Request request) {}
    }
}
