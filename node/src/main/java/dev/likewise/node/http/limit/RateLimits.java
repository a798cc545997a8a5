package dev.likewise.node.http.limit;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.ShedReason;
import dev.likewise.node.budget.Client;
import dev.likewise.node.config.RateSettings;
import dev.likewise.node.http.server.Dispatcher.Authenticator;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.Request;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;

/** The per-address and per-user rate limits of the public port. Thread-safe. */
public final class RateLimits {
    private final Optional<AddressGate> addresses;
    private final Optional<Buckets<String>> users;
    private final ClientAddress clients;
    private final RateSettings settings;
    private final LongSupplier nanos;
    private volatile Optional<String> featureHint = Optional.empty();

    /** @param nanos a monotonic clock */
    public RateLimits(RateSettings settings, LongSupplier nanos) {
        this.settings = settings;
        this.nanos = nanos;
        clients = new ClientAddress(settings.trustedProxies());
        addresses = settings.address().isOn() ? Optional.of(new AddressGate(settings, nanos)) : Optional.empty();
        users = settings.user().isOn()
                ? Optional.of(new Buckets<>("user", settings.user(), settings.bucketsMax(), nanos))
                : Optional.empty();
    }

    /** Returns the address of a request's client, looking through trusted proxies. */
    public InetAddress clientOf(Request request) {
        return clients.of(request.client(), request.headers());
    }

    /** Returns a gate that applies the per-address limit, and charges a proxied request to the original client. */
    public Gate gate() {
        return new Gate() {
            @Override
            public void beforeRouting(InetAddress client, HttpHeaders headers) {
                addresses.ifPresent(limit -> limit.consume(client, headers));
            }

            @Override
            public void check(Request request) {
                InetAddress client = clientOf(request);
                if (request.chargedTo().isTrusted() && !clients.isTrusted(client)) {
                    request.chargeTo(Client.of(client));
                }
            }
        };
    }

    /** Wraps an authenticator so that it also applies the per-user limit. */
    public Authenticator users(Authenticator authenticator) {
        return addresses.isEmpty() && users.isEmpty()
                ? authenticator
                : (request, requester, next) -> authenticator.identify(request, requester, () -> {
                    countRequest(request);
                    next.run();
                });
    }

    private void countRequest(Request request) {
        String user = request.caller().user();
        if (user != null) {
            addresses.ifPresent(gate -> gate.recordUser(request, user));
            countUser(user);
        }
    }

    /**
     * Counts one request of a user.
     *
     * @throws ServiceException 429 if the user's limit is exceeded
     */
    public void countUser(String user) {
        users.ifPresent(buckets -> buckets.consume(user));
    }

    /** Returns a one-sentence hint on which limit the operator should change; empty if there is none. */
    public Optional<String> hint() {
        return addresses.flatMap(AddressGate::hint).or(() -> featureHint);
    }

    /** Sets the {@link #hint} for a limit that a feature applies. */
    public void setHint(String hint) {
        featureHint = Optional.of(hint);
    }

    /** Creates token buckets for a feature's own limit. Each holds {@code burst} tokens and refills continuously. */
    public <K> Buckets<K> buckets(String keyDescription, int tokens, Duration period, int burst) {
        return new Buckets<>(keyDescription, tokens, period, burst, settings.bucketsMax(), nanos);
    }

    /**
     * Creates a per-key limit, which accepts a key and a number of calls and throws if the limit is exceeded.
     *
     * @param what completes "too many" in the error message
     * @param calls per minute; 0 for no limit
     */
    public <K> ObjIntConsumer<K> perMinute(String what, int calls) {
        if (calls == 0) {
            return (key, count) -> {};
        }
        Buckets<K> buckets = buckets(what, calls, Duration.ofMinutes(1), calls);
        return (key, count) -> {
            int seconds = buckets.tryConsume(key, count);
            if (seconds > 0) {
                throw new ServiceException(
                                ErrorCode.TOO_MANY_REQUESTS, "too many " + what + "; the next one in " + seconds + " s")
                        .retryAfter(seconds)
                        .shed(ShedReason.RATE);
            }
        };
    }

    /**
     * Counts a socket message as one more call of the request that opened the socket.
     *
     * @throws ServiceException 429 if a limit is exceeded
     */
    public void countSocketMessage(Request opened) {
        addresses.ifPresent(limit -> limit.consume(opened.client(), opened.headers()));
        countRequest(opened);
    }

    /**
     * Applies the per-address limit before the body is read or a token is checked. If many users share a throttled
     * address, it is probably a proxy, which {@link #hint} reports.
     */
    private static final class AddressGate {
        private static final int TRACKED_ADDRESSES_MAX = 100;
        private static final Duration TRACKING_TTL = Duration.ofMinutes(1);
        /** An address with this many users is probably not a household. */
        private static final int PROXY_CALLERS_MIN = 10;

        private final ClientAddress addresses;
        private final Buckets<Client> buckets;
        /** For each recently throttled address, the hashes of its users and of its {@code X-Forwarded-For} values. */
        private final Cache<Client, Set<Integer>> callersByAddress;

        private volatile String hint = "";

        AddressGate(RateSettings settings, LongSupplier nanos) {
            addresses = new ClientAddress(settings.trustedProxies());
            buckets = new Buckets<>("address", settings.address(), settings.bucketsMax(), nanos);
            callersByAddress = Caffeine.newBuilder()
                    .maximumSize(TRACKED_ADDRESSES_MAX)
                    .expireAfterWrite(TRACKING_TTL)
                    .ticker(nanos::getAsLong)
                    .executor(Runnable::run)
                    .build();
        }

        void consume(InetAddress client, HttpHeaders headers) {
            InetAddress address = addresses.of(client, headers);
            Client network = Client.of(address);
            try {
                buckets.consume(network);
            } catch (ServiceException e) {
                if (hint.isEmpty()) {
                    recordCaller(
                            address,
                            callersByAddress.get(network, first -> ConcurrentHashMap.newKeySet()),
                            address.equals(client) ? headers.get(HeaderNames.FORWARDED_FOR) : null);
                }
                throw e;
            }
        }

        /** Records the user of an admitted request. */
        void recordUser(Request request, String user) {
            if (hint.isEmpty() && callersByAddress.estimatedSize() > 0) {
                InetAddress address = addresses.of(request.client(), request.headers());
                recordCaller(address, callersByAddress.getIfPresent(Client.of(address)), user);
            }
        }

        /**
         * @param callers the callers from this address; {@code null} if the address was not throttled
         */
        private void recordCaller(InetAddress address, Set<Integer> callers, String who) {
            if (callers != null && who != null && callers.add(who.hashCode()) && callers.size() >= PROXY_CALLERS_MIN) {
                hint = "many users connect from " + address.getHostAddress()
                        + ", and some get 429 from the per-address rate limit: if that is your proxy, set trusted-proxies"
                        + " to its address, and have it send X-Forwarded-For; if they share a network, raise rate-address";
                callersByAddress.invalidateAll();
            }
        }

        /** Returns a hint for the operator if a throttled address is probably a proxy. */
        Optional<String> hint() {
            return Optional.of(hint).filter(text -> !text.isEmpty());
        }
    }
}
