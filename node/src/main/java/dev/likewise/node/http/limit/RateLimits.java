package dev.likewise.node.http.limit;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.likewise.node.budget.Client;
import dev.likewise.node.config.CommentSettings;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.Dispatcher.Identification;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.HttpCounters.ShedReason;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;

/** The rate limits of the public port, by address and by user. Safe for all threads. */
public final class RateLimits {
    private final Optional<AddressGate> addresses;
    private final Optional<Buckets<String>> users;
    private final Optional<NewVisitors> visitors;
    private final NewPostLimit newPosts;
    private final ClientAddress clients;
    private final RateSettings settings;
    private final LongSupplier nanos;
    private final Optional<Buckets<String>> commentsOfUsers;
    private final Optional<Buckets<Client>> commentsOfAddresses;

    /** Without limits for comments. */
    public RateLimits(RateSettings settings, LongSupplier nanos) {
        this(settings, CommentSettings.DEFAULT, nanos);
    }

    /** @param nanos a monotonic clock */
    public RateLimits(RateSettings settings, CommentSettings comments, LongSupplier nanos) {
        this.settings = settings;
        this.nanos = nanos;
        clients = new ClientAddress(settings.trustedProxies());
        newPosts = new NewPostLimit(settings.newPosts(), settings.bucketsMax(), nanos);
        commentsOfUsers = perMinute("user", comments.userPerMinute(), settings, nanos);
        commentsOfAddresses = perMinute("address", comments.addressPerMinute(), settings, nanos);
        addresses = settings.address().isOn() ? Optional.of(new AddressGate(settings, nanos)) : Optional.empty();
        users = settings.user().isOn()
                ? Optional.of(new Buckets<>("user", settings.user(), settings.bucketsMax(), nanos))
                : Optional.empty();
        visitors = settings.visitorsPerHour() > 0 ? Optional.of(new NewVisitors(settings, nanos)) : Optional.empty();
    }

    private static <K> Optional<Buckets<K>> perMinute(
            String whose, int calls, RateSettings settings, LongSupplier nanos) {
        return calls == 0
                ? Optional.empty()
                : Optional.of(new Buckets<>(whose, calls, Duration.ofMinutes(1), calls, settings.bucketsMax(), nanos));
    }

    /** The address of a request's client. It is not that of a trusted proxy. */
    public InetAddress clientOf(Request request) {
        return clients.of(request.client(), request.headers());
    }

    /** Applies the limit by address, and charges a request that a proxy has forwarded to the client behind it. */
    public Gate gate() {
        return new Gate() {
            @Override
            public void arrive(InetAddress client, HttpHeaders headers) {
                addresses.ifPresent(limit -> limit.arrive(client, headers));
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

    /** Adds the limit by user to an identification. */
    public Identification users(Identification identification) {
        return addresses.isEmpty() && users.isEmpty()
                ? identification
                : (request, asker, next) -> identification.identify(request, asker, () -> {
                    take(request);
                    next.run();
                });
    }

    private void take(Request request) {
        String user = request.caller().user();
        if (user != null) {
            addresses.ifPresent(gate -> gate.identified(request, user));
            countUser(user);
        }
    }

    /**
     * Counts one request of a user.
     *
     * @throws ProblemException 429 if the user's limit is exceeded
     */
    public void countUser(String user) {
        users.ifPresent(buckets -> buckets.take(user));
    }

    /**
     * Counts one new visitor of a request's client.
     *
     * @throws ProblemException 429 if the address or its network has too many
     */
    public void countNewVisitor(Request request) {
        visitors.ifPresent(limit -> limit.take(request));
    }

    /**
     * Counts posts that a request creates.
     *
     * @throws ProblemException 429 if the client's address, its network or all clients together have created too many
     */
    public void countNewPosts(Request request, int posts) {
        newPosts.take(Client.of(clientOf(request)), posts);
    }

    /**
     * Counts one comment, edit or report.
     *
     * @throws ProblemException 429 if the user or the address has sent too many
     */
    public void countComment(Request request, String user) {
        // The user comes first, so that one refused user cannot use up the comments of a shared address.
        commentsOfUsers.ifPresent(buckets -> requireToken(buckets.tryTake(user), "comments of this user"));
        commentsOfAddresses.ifPresent(
                buckets -> requireToken(buckets.tryTake(Client.of(clientOf(request))), "comments of this address"));
    }

    /**
     * A new limit that counts some views of a user. It throws 429 if the user has sent too many.
     *
     * @param perMinute 0 for no limit
     */
    public ObjIntConsumer<String> forViews(int perMinute) {
        Optional<Buckets<String>> limit = perMinute("user", perMinute, settings, nanos);
        return (user, views) ->
                limit.ifPresent(buckets -> requireToken(buckets.tryTake(user, views), "views of this user"));
    }

    private static void requireToken(int seconds, String what) {
        if (seconds > 0) {
            throw new ProblemException(
                            ProblemType.TOO_MANY_REQUESTS, "too many " + what + "; the next one in " + seconds + " s")
                    .retryAfter(seconds)
                    .shed(ShedReason.RATE);
        }
    }

    /** What an operator should change about limits, in a sentence; empty if nothing. */
    public Optional<String> hint() {
        return addresses.flatMap(AddressGate::hint).or(() -> visitors.map(limit -> limit.hint));
    }

    /**
     * Counts a socket message as one more call of the request that opened the socket.
     *
     * @throws ProblemException 429 if a limit is exceeded
     */
    public void callAgain(Request opened) {
        addresses.ifPresent(limit -> limit.arrive(opened.client(), opened.headers()));
        take(opened);
    }

    /** Limits new visitors by address, and by the network around it. */
    private static final class NewVisitors {
        /** A network may have as many new visitors as this many addresses. */
        private static final int ADDRESSES_A_NETWORK = 4;

        private static final Duration HOUR = Duration.ofHours(1);

        private final ClientAddress addresses;
        private final Buckets<Client> byAddress;
        private final Buckets<Client> byNetwork;

        /** {@code null} while there is no advice. */
        private volatile String hint;

        NewVisitors(RateSettings settings, LongSupplier nanos) {
            int rate = settings.visitorsPerHour();
            int burst = settings.visitorsBurst();
            addresses = new ClientAddress(settings.trustedProxies());
            byAddress = new Buckets<>("address", rate, HOUR, burst, settings.bucketsMax(), nanos);
            byNetwork = new Buckets<>(
                    "network",
                    rate * ADDRESSES_A_NETWORK,
                    HOUR,
                    burst * ADDRESSES_A_NETWORK,
                    settings.bucketsMax(),
                    nanos);
        }

        void take(Request request) {
            InetAddress address = addresses.of(request.client(), request.headers());
            Client client = Client.of(address);
            // The address comes first, so that one refused address cannot use up the visitors of its neighbours.
            int seconds = byAddress.tryTake(client);
            if (seconds > 0) {
                noteProxy(request, address);
                throw tooMany("address", seconds);
            }
            seconds = byNetwork.tryTake(client.network());
            if (seconds > 0) {
                throw tooMany("network", seconds);
            }
        }

        /** Only a private address counts as a sign of a proxy. Otherwise any stranger could raise the warning. */
        private void noteProxy(Request request, InetAddress address) {
            if (address.equals(request.client()) && (address.isLoopbackAddress() || address.isSiteLocalAddress())) {
                hint = "new visitors from " + address.getHostAddress()
                        + " get 429, as one address may have only so many: if that is a proxy of"
                        + " yours, set trusted-proxies to its address, and have it send X-Forwarded-For; if they share a"
                        + " network, raise rate-visitors";
            }
        }

        private static ProblemException tooMany(String whose, int seconds) {
            return new ProblemException(
                            ProblemType.TOO_MANY_REQUESTS,
                            "too many new visitors of this " + whose + " (expected: a browser keeps its token)")
                    .retryAfter(seconds)
                    .shed(ShedReason.RATE);
        }
    }

    /**
     * Refuses an address that calls too often, before the body is read or a token is checked. If many users share a
     * refused address, it is probably a proxy, and {@link #hint} reports that.
     */
    private static final class AddressGate {
        private static final int CROWDS_MAX = 100;
        private static final Duration CROWD_AGE_MAX = Duration.ofMinutes(1);
        /** More users than a household has. */
        private static final int CROWD = 10;

        private final ClientAddress addresses;
        private final Buckets<Client> buckets;
        /** For each recently refused address: hashes of its users and of its {@code X-Forwarded-For} values. */
        private final Cache<Client, Set<Integer>> crowds;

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

        void arrive(InetAddress client, HttpHeaders headers) {
            InetAddress address = addresses.of(client, headers);
            Client network = Client.of(address);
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

        /** Notes the user of an admitted request. */
        void identified(Request request, String user) {
            if (hint.isEmpty() && crowds.estimatedSize() > 0) {
                InetAddress address = addresses.of(request.client(), request.headers());
                join(address, crowds.getIfPresent(Client.of(address)), user);
            }
        }

        /** @param crowd the callers from this address; {@code null} if the address was not refused */
        private void join(InetAddress address, Set<Integer> crowd, String who) {
            if (crowd != null && who != null && crowd.add(who.hashCode()) && crowd.size() >= CROWD) {
                hint = "many users call from " + address.getHostAddress()
                        + ", and some get 429, as one address may call only so often: if that is a proxy of yours, set trusted-proxies"
                        + " to its address, and have it send X-Forwarded-For; if they share a network, raise rate-address";
                crowds.invalidateAll();
            }
        }

        /** Advice for the operator if a limited address is probably a proxy; else empty. */
        Optional<String> hint() {
            return Optional.of(hint).filter(text -> !text.isEmpty());
        }
    }
}
