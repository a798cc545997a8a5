package dev.likewise.node.http.limit;

import dev.likewise.node.api.ServiceException;
import dev.likewise.node.budget.Client;
import dev.likewise.node.config.MemoryShares;
import dev.likewise.node.config.RateSettings;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.Dispatcher.Authenticator;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Notice;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * The per-address and per-user rate limits of the public port. A limit that this class creates for a feature accepts a
 * key and a number of tokens, and throws a {@link ServiceException} with the status 429. Thread-safe.
 */
public final class RateLimits implements Monitored {
    /** The maximum number of users or addresses that one limit tracks. */
    private static final int BUCKETS_MAX = (int) Math.min(100_000, MemoryShares.HEAP / (32 << 10));

    /** A /24 or /48 gets the rate of this many addresses. */
    private static final int ADDRESSES_PER_NETWORK = 4;

    /** Different values of these headers suggest different people behind one address. */
    private static final List<CharSequence> PROXY_HEADERS =
            List.of(HeaderNames.FORWARDED_FOR, "forwarded", "x-real-ip");

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final RateSettings settings;
    private final LongSupplier nanos;
    private final SharedAddressWarning warning;
    private final ObjIntConsumer<Client> addresses;
    private final ObjIntConsumer<String> users;

    /** @param nanos a monotonic clock */
    public RateLimits(RateSettings settings, LongSupplier nanos) {
        this.settings = settings;
        this.nanos = nanos;
        warning = new SharedAddressWarning(nanos);
        addresses = perKey("requests from this address", settings.addressPerSecond(), SECOND, settings.addressBurst());
        users = perKey("requests from this user", settings.userPerSecond(), SECOND, settings.userBurst());
    }

    /**
     * Returns a gate that applies the per-address limit before a body is read or a token is verified, and that charges a
     * proxied request to the original client.
     *
     * @param isKnownBackEnd whether the headers have a back end's token that has already been verified
     */
    public Gate gate(Predicate<HttpHeaders> isKnownBackEnd) {
        return new Gate() {
            @Override
            public void beforeRouting(InetAddress peer, HttpRequest head) {
                if (settings.addressPerSecond() > 0 && !isPreflight(head) && !isKnownBackEnd.test(head.headers())) {
                    countAddress(peer, head.headers());
                }
            }

            @Override
            public void check(Request request) {
                ClientAddress address = addressOf(request);
                if (request.chargedTo().isTrusted() && !address.isProxy()) {
                    request.chargeTo(address.client());
                }
            }
        };
    }

    /**
     * A browser reports a rejected preflight as a network error, so the page would miss {@code Retry-After} and fail
     * over. Responding to a preflight costs no more than rejecting it.
     */
    private static boolean isPreflight(HttpRequest head) {
        return head.method().equals(HttpMethod.OPTIONS)
                && head.headers().contains(HttpHeaderNames.ACCESS_CONTROL_REQUEST_METHOD);
    }

    /** Wraps an authenticator so that it also applies the per-user limit. */
    public Authenticator users(Authenticator authenticator) {
        return settings.addressPerSecond() == 0 && settings.userPerSecond() == 0
                ? authenticator
                : (request, requester, next) -> authenticator.identify(request, requester, () -> {
                    countCaller(request);
                    next.run();
                });
    }

    /**
     * Counts a socket message as one more call of the request that opened the socket.
     *
     * @throws ServiceException 429 if a limit is exceeded
     */
    public void countSocketMessage(Request opened) {
        if (!opened.caller().isBackEnd()) {
            countAddress(opened.client(), opened.headers());
        }
        countCaller(opened);
    }

    /**
     * Counts one request of a user.
     *
     * @throws ServiceException 429 if the user's limit is exceeded
     */
    public void countUser(String user) {
        users.accept(user, 1);
    }

    private void countCaller(Request request) {
        Caller caller = request.caller();
        if (caller.isEndUser()) {
            if (!caller.delegated()) {
                Client charged = request.chargedTo();
                warning.observe(charged.isTrusted() ? addressOf(request).client() : charged, caller.user());
            }
            countUser(caller.user());
        }
    }

    private void countAddress(InetAddress peer, HttpHeaders headers) {
        ClientAddress address = ClientAddress.of(peer, headers, settings.trustedProxies());
        try {
            addresses.accept(address.client(), 1);
        } catch (ServiceException e) {
            warning.rejected(
                    address,
                    "rate-address",
                    PROXY_HEADERS.stream()
                            .map(headers::get)
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElse(null));
            throw e;
        }
    }

    /** Returns the address of a request's client, looking through trusted proxies. */
    public InetAddress clientOf(Request request) {
        return addressOf(request).address();
    }

    /** Like {@link #clientOf(Request)}, for a request that may have no route. */
    public InetAddress clientOf(InetAddress peer, HttpHeaders headers) {
        return ClientAddress.of(peer, headers, settings.trustedProxies()).address();
    }

    private ClientAddress addressOf(Request request) {
        return ClientAddress.of(request.client(), request.headers(), settings.trustedProxies());
    }

    @Override
    public void checkHealth(HealthCheck check) {
        hint().ifPresent(hint -> {
            check.raise(Notice.SHARED_RATE_LIMIT.issue(check.node(), hint, List.of()));
            check.warn(hint);
        });
    }

    /** Returns a one-sentence hint on which setting to change, if many users share the limit of one address. */
    public Optional<String> hint() {
        return warning.text();
    }

    /**
     * Creates a limit with one token bucket per key.
     *
     * @param what completes "too many" in the error message
     * @param tokens per period; 0 for no limit
     * @param period a second, a minute or an hour
     */
    public <K> ObjIntConsumer<K> perKey(String what, int tokens, Duration period, int burst) {
        return tokens == 0
                ? (key, count) -> {}
                : new Buckets<K>(what, tokens, period, burst, BUCKETS_MAX, nanos)::consume;
    }

    /** Like {@link #perKey}, with a burst of one minute's tokens. */
    public <K> ObjIntConsumer<K> perMinute(String what, int tokens) {
        return perKey(what, tokens, Duration.ofMinutes(1), tokens);
    }

    /** Like {@link #perKey}, for an address and also, at a multiple of the rate, for its network. */
    public ObjIntConsumer<Client> perAddressAndNetwork(String what, int tokens, Duration period, int burst) {
        ObjIntConsumer<Client> address = perKey(what + " from this address", tokens, period, burst);
        ObjIntConsumer<Client> network = perKey(
                what + " from this network", ADDRESSES_PER_NETWORK * tokens, period, ADDRESSES_PER_NETWORK * burst);
        // The address comes first, so that its rejected requests cannot exhaust the tokens of its network.
        return (client, count) -> {
            address.accept(client, count);
            network.accept(client.network(), count);
        };
    }

    /**
     * Applies a limit to the client address of each request that is not from a back end.
     *
     * @param setting raises the limit; named in the {@link #hint}
     */
    public ObjIntConsumer<Request> byAddress(String setting, ObjIntConsumer<Client> limit) {
        return (request, count) -> {
            if (request.caller().isBackEnd()) {
                return;
            }
            ClientAddress address = addressOf(request);
            try {
                limit.accept(address.client(), count);
            } catch (ServiceException e) {
                // Features limit an anonymous request only if it asks for an identity, so each stands for a person.
                warning.rejected(
                        address,
                        setting,
                        Objects.requireNonNullElse(request.caller().user(), request));
                throw e;
            }
        };
    }
}
