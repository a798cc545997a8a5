package dev.likewise.node.feature.live;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.crdt.Relation;
import dev.likewise.crdt.Subject;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.budget.Client;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.auth.Credentials;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.JsonBody;
import dev.likewise.node.http.server.KeyedLock;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Sink;
import dev.likewise.node.http.server.WebSocket;
import dev.likewise.node.service.IdempotencyKeys;
import dev.likewise.node.service.SessionToken;
import dev.likewise.node.service.SharedServices;
import dev.likewise.node.service.TapCallback;
import dev.likewise.node.service.TapCounters;
import dev.likewise.node.service.TapCounters.Via;
import dev.likewise.node.service.TapResponse;
import dev.likewise.node.service.TapService;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.replication.store.IdempotencyRecord.IdempotencyKey;
import dev.likewise.replication.store.TapOutcome;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's WebSocket, with its subscriptions and taps. Each message counts as a request for the rate limits, and
 * taps on the same post reach {@link TapService} in arrival order. Confined to the event loop.
 */
final class LiveSocket implements WebSocket.Handler, LiveClient.Protocol, Requester {

    private static final Logger LOG = LoggerFactory.getLogger(LiveSocket.class);
    private static final String GATEWAY_SCOPE = "live:gateway";
    private static final int TAPS_IN_FLIGHT_MAX = 64;
    private static final long AUTH_SECONDS = 5;

    /** Taps that are read this soon after a token's verification have waited behind it, and date from its start. */
    private static final long BACKLOG_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A post's order outlives its taps, because one may complete before the next has been read. */
    private static final int IDLE_ORDERS_MAX = 32;

    private final LiveHub hub;
    private final Services services;
    private final SharedServices shared;
    private final RateLimits rates;
    private final Credentials credentials;
    /** The request that opened the socket. It holds the current caller. */
    private final Request request;

    /** Whether the client has declared that it has no token and only watches counts. */
    private final boolean anonymous;

    /** The extras for a subscription that specifies none. */
    private final Set<String> defaultExtras;

    private final KeyedLock<String> posts = new KeyedLock<>();

    /** The order of the taps of each recent post, least recently tapped first. */
    private final Map<String, TapOrder> orders = new LinkedHashMap<>(2, 0.75f, true);

    private WebSocket socket;
    private LiveClient client;
    private Session session = Session.EMPTY;
    private boolean tokenMissing;
    /** Whether a token is being verified, during which the socket reads no messages. */
    private boolean verifyingToken;

    private long verifyingSinceNanos;
    private long verifiedAtNanos = System.nanoTime() - BACKLOG_NANOS;
    private int tapsInFlight;
    private boolean flushQueued;
    private boolean draining;
    private boolean closed;

    LiveSocket(LiveHub hub, Request request, boolean anonymous, Set<String> defaultExtras) {
        this.defaultExtras = defaultExtras;
        this.hub = hub;
        this.services = hub.services();
        this.rates = services.rates();
        this.shared = hub.shared();
        this.credentials = services.credentials();
        this.request = request;
        this.anonymous = anonymous && request.caller().user() == null;
    }

    @Override
    public RequestContext context() {
        return request.context().withoutSpan();
    }

    @Override
    public Client chargedTo() {
        return request.chargedTo();
    }

    @Override
    public Executor executor() {
        return socket.loop();
    }

    @Override
    public void opened(WebSocket opened) {
        socket = opened;
        hub.counters().sockets().increment();
        client = LiveClient.open(hub, request, socket, this);
        boolean mayOmitToken = anonymous && !services.settings().auth().privateReads();
        tokenMissing = !mayOmitToken && credentials.areMissing(request);
        if (tokenMissing && anonymous) {
            socket.close(WebSocket.UNAUTHORIZED, "reads are private (expected: a token instead of likewise.anonymous)");
        } else if (tokenMissing) {
            awaitToken();
        } else {
            hello();
        }
    }

    private void awaitToken() {
        CompletableFuture.delayedExecutor(AUTH_SECONDS, TimeUnit.SECONDS, socket.loop())
                .execute(this::requireToken);
    }

    private void requireToken() {
        if (verifyingToken && !closed) {
            // The token may be waiting for the identity provider's keys.
            awaitToken();
        } else if (tokenMissing && !closed) {
            socket.close(WebSocket.UNAUTHORIZED, "no token received (expected: within " + AUTH_SECONDS + " s)");
        }
    }

    private void hello() {
        if (request.caller().isBackEnd()) {
            socket.trust();
        }
        if (user() != null) {
            hub.enter(user(), this);
        }
        send(SocketMessages.hello(services.view(), user(), hub.settings(), postsMax()));
    }

    private String user() {
        return request.caller().user();
    }

    private int postsMax() {
        boolean gateway = request.caller().has(GATEWAY_SCOPE);
        return gateway ? hub.settings().gatewayPostsMax() : hub.settings().postsMax();
    }

    /**
     * Writes a message and flushes after the event loop's pending tasks, so that the acks of one sync share a system
     * call.
     */
    private void sendBatched(byte[] message) {
        socket.write(message);
        if (!flushQueued) {
            flushQueued = true;
            executor().execute(() -> {
                flushQueued = false;
                socket.flush();
            });
        }
    }

    private void send(byte[] message) {
        socket.write(message);
        socket.flush();
    }

    @Override
    public void message(byte[] text) {
        try {
            rates.countSocketMessage(request);
            dispatch(JsonBody.read("message", text, ClientMessage.class));
        } catch (ServiceException problem) {
            reject(problem, idOf(text));
        }
    }

    /** Returns the id of a rejected message, or {@code null} if it has no valid id. */
    private static String idOf(byte[] text) {
        try {
            record Identified(String id) {}
            return Query.checkedInternalId(
                    "id", JsonBody.readPart(text, Identified.class).id());
        } catch (ServiceException e) {
            return null;
        }
    }

    private void dispatch(ClientMessage message) {
        if (message instanceof ClientMessage.Authenticate auth) {
            authenticate(auth.token());
        } else if (tokenMissing) {
            socket.close(WebSocket.UNAUTHORIZED, "no token received (expected: auth as the first message)");
        } else if (!closeIfTokenInvalid()) {
            execute(message);
        }
    }

    private void execute(ClientMessage message) {
        if (message instanceof ClientMessage.LikePost like) {
            tap(like.post(), like.id(), true, like.reaction(), age(like.ageMillis(), like.tappedAt()));
        } else if (message instanceof ClientMessage.UnlikePost unlike) {
            tap(unlike.post(), unlike.id(), false, Optional.empty(), age(unlike.ageMillis(), unlike.tappedAt()));
        } else if (message instanceof ClientMessage.Subscribe to) {
            subscribe(
                    subjects(to.posts(), to.relation(), to.targets()),
                    to.on() == ClientMessage.PushOn.DISPLAY,
                    extrasOf(to));
        } else if (message instanceof ClientMessage.Unsubscribe from) {
            subjects(from.posts(), from.relation(), from.targets()).forEach(client::unwatch);
        } else if (message instanceof ClientMessage.ResumeSession resume) {
            session = SessionToken.decode("session", resume.session(), credentials.requireUser(request));
        }
    }

    private List<Subject> subjects(
            Optional<List<String>> postIds, Optional<String> name, Optional<List<String>> targets) {
        boolean named = name.isPresent();
        if ((named ? postIds : targets).isPresent()) {
            throw misplaced(named ? "posts" : "targets");
        }
        String field = named ? "targets" : "posts";
        List<String> ids = JsonBody.require(field, named ? targets : postIds);
        Relation relation = name.map(shared.visibility()::requireLive).orElse(Relation.LIKE);
        return JsonBody.checkedIds(field, ids, postsMax()).stream()
                .map(id -> new Subject(relation, id))
                .toList();
    }

    private static ServiceException misplaced(String field) {
        return ServiceException.field(
                field, field + ": not known here (expected: posts and with, or relation and targets)");
    }

    private Set<String> extrasOf(ClientMessage.Subscribe message) {
        if (message.with().isEmpty()) {
            return message.relation().isPresent() ? Set.of() : defaultExtras;
        }
        if (message.relation().isPresent()) {
            throw misplaced("with");
        }
        List<String> with = message.with().get();
        if (!LiveCount.EXTRAS.containsAll(with)) {
            throw ServiceException.field(
                    "with", "with: unknown value (expected: " + String.join(", ", LiveCount.EXTRAS) + ")");
        }
        return hub.requireEnabled(Set.copyOf(with));
    }

    private void authenticate(String token) {
        verifyingToken = true;
        verifyingSinceNanos = System.nanoTime();
        updateReading();
        try {
            credentials.identify(token, this, bearer -> onAuthenticated(credentials.callerOf(request, bearer)));
        } catch (ServiceException problem) {
            reject(problem);
        }
    }

    private void onAuthenticated(Caller caller) {
        verifyingToken = false;
        verifiedAtNanos = System.nanoTime();
        if (closed) {
            return;
        }
        if (anonymous || (user() != null && !user().equals(caller.user()))) {
            socket.close(WebSocket.FORBIDDEN, "token of a different user (expected: the same user, or another socket)");
            return;
        }
        tokenMissing = false;
        request.setCaller(caller);
        hello();
        // Resume reading last, so that the responses to waiting messages follow the hello.
        updateReading();
    }

    /** Called if the token is rejected. */
    @Override
    public void reject(ServiceException problem) {
        verifyingToken = false;
        if (problem.code() == ErrorCode.UNAUTHORIZED) {
            socket.close(WebSocket.UNAUTHORIZED, problem.getMessage());
        } else if (problem.shed() != null || problem.code().isUnavailable()) {
            Optional.ofNullable(problem.shed()).ifPresent(services.counters().sheds()::count);
            socket.close(WebSocketCloseStatus.TRY_AGAIN_LATER, problem.getMessage());
        } else {
            updateReading();
            reject(problem, null);
        }
    }

    private void subscribe(List<Subject> subjects, boolean byDisplay, Set<String> with) {
        long added = subjects.stream()
                .distinct()
                .filter(subject -> !client.watches(subject))
                .count();
        if (client.size() + added > postsMax()) {
            throw ServiceException.field(
                    "posts", "posts: too many on this socket (expected: at most " + postsMax() + " in total)");
        }
        ServiceException.throwIfPresent(client.reserve((int) added));
        List<Subject> unread = new ArrayList<>();
        for (Subject subject : subjects) {
            LiveCount known = LiveCount.inMemory(shared, subject, with);
            client.watch(subject, byDisplay, with, known);
            if (known == null) {
                unread.add(subject);
            }
        }
        socket.flush();
        if (!unread.isEmpty()) {
            // If too many reads are waiting or this one fails, the next tick delivers these counts.
            shared.reader()
                    .offer(chargedTo(), socket.loop(), reader -> LiveCount.readAll(shared, reader, unread, with))
                    .ifPresent(read -> read.whenCompleteAsync(this::onInitialCounts, socket.loop()));
        }
    }

    private void onInitialCounts(List<LiveCount> counts, Throwable failure) {
        if (failure == null) {
            counts.forEach(client::onInitialCount);
            socket.flush();
        } else {
            LOG.debug("Could not read the initial counts of a subscription", failure);
        }
    }

    private Age age(long ageMillis, Optional<Double> tappedAt) {
        long now = System.nanoTime();
        Age arrival = new Age(0, socket.readAfter(), now);
        boolean isBacklog = now - verifiedAtNanos < BACKLOG_NANOS;
        return shared.ages().age(ageMillis, tappedAt, isBacklog ? arrival.heldSince(verifyingSinceNanos) : arrival);
    }

    private void tap(String post, String id, boolean like, Optional<String> reactionName, Age age) {
        String user = credentials.requireUser(request);
        Query.checkedId("post", post);
        int reaction = shared.reactions().parseKind(reactionName, like);
        tapsInFlight++;
        updateReading();
        TapOrder order = orders.computeIfAbsent(post, unused -> new TapOrder());
        order.inFlight++;
        posts.acquire(post, done -> {
            SocketCallback callback = new SocketCallback(id, like, order, () -> {
                order.inFlight--;
                evictIdleOrders();
                done.run();
            });
            callback.guard(() -> {
                Optional<IdempotencyKey> key = Optional.of(IdempotencyKeys.parse(callback.keyName(), id));
                TapRequest tap = new TapRequest(
                                RegisterKey.like(post, user), like, false, session.tapOn(post), age, key)
                        .withReaction(reaction);
                shared.taps().submit(request, order.begin(tap), callback);
            });
        });
    }

    private void evictIdleOrders() {
        Iterator<TapOrder> oldest = orders.values().iterator();
        while (orders.size() > tapsInFlight + IDLE_ORDERS_MAX && oldest.hasNext()) {
            if (oldest.next().inFlight == 0) {
                oldest.remove();
            }
        }
    }

    private void reject(ServiceException problem, String id) {
        services.counters().sheds().count(problem.shed());
        send(SocketMessages.error(problem, id));
    }

    private void updateReading() {
        socket.read(!draining && !verifyingToken && tapsInFlight < TAPS_IN_FLIGHT_MAX);
    }

    @Override
    public void writable() {
        client.push();
    }

    /**
     * Called from any thread when the user likes or unlikes a post, on any connection or node; see {@link
     * LiveClient#ownLikeChanged}.
     */
    void ownLikeChanged(LiveHub.Topic topic, boolean liked, boolean countIsCurrent) {
        executor().execute(() -> client.ownLikeChanged(topic, liked, countIsCurrent));
    }

    @Override
    public byte[] encodeCount(LiveCount count, Boolean liked) {
        return liked == null ? count.message() : count.message(liked);
    }

    @Override
    public byte[] encodeHidden(Subject subject, Boolean liked) {
        return SocketMessages.hidden(subject, liked);
    }

    @Override
    public void heartbeat() {
        if (!closeIfTokenInvalid()) {
            socket.ping();
        }
    }

    @Override
    public void evicted() {
        socket.close(WebSocketCloseStatus.TRY_AGAIN_LATER, "this address exceeds its share of subscriptions");
    }

    /** Closes the socket if its token has expired or has been revoked, and returns whether it did. */
    private boolean closeIfTokenInvalid() {
        Optional<String> invalidReason =
                request.caller().whyInvalid(services.clock().millis());
        invalidReason.ifPresent(reason -> socket.close(WebSocket.UNAUTHORIZED, reason));
        return invalidReason.isPresent();
    }

    /** Stops reading messages, and closes the socket as soon as every accepted tap has its response. */
    @Override
    public void draining() {
        draining = true;
        updateReading();
        closeIfDrained();
    }

    private void closeIfDrained() {
        if (draining && tapsInFlight == 0) {
            send(SocketMessages.bye(Sink.retryMillis()));
            socket.close(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE, "the node is shutting down");
        }
    }

    @Override
    public void ended() {
        closed = true;
        hub.counters().sockets().decrement();
        if (user() != null) {
            hub.leave(user(), this);
        }
        client.end();
    }

    /** Makes each tap of a post override those before it, unless it states that it is older. */
    private static final class TapOrder {
        /** Ages and clocks are rounded to milliseconds. */
        private static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

        private int inFlight;
        private TapRequest current;
        private TapRequest newest;
        private TapOutcome outcomeOfNewest;

        TapRequest begin(TapRequest tap) {
            current = newest == null || isOlder(tap) ? tap : tap.after(newest, outcomeOfNewest);
            return current;
        }

        void completed(TapOutcome outcome) {
            if (newest == null || !isOlder(current)) {
                newest = current;
                outcomeOfNewest = outcome;
            }
        }

        private boolean isOlder(TapRequest tap) {
            return newest.age().tappedAt() - tap.age().tappedAt() > TOLERANCE_NANOS;
        }
    }

    /** Responds to one tap with an ack or an error, on the event loop. */
    private final class SocketCallback implements TapCallback, Requester.Delegating {

        private final String id;
        private final boolean like;
        private final TapOrder order;
        private final Runnable done;

        /** @param done releases the post for the socket's next tap */
        SocketCallback(String id, boolean like, TapOrder order, Runnable done) {
            this.id = id;
            this.like = like;
            this.order = order;
            this.done = done;
        }

        @Override
        public Requester delegate() {
            return LiveSocket.this;
        }

        @Override
        public String keyName() {
            return "id";
        }

        @Override
        public void complete(TapResponse response) {
            executor().execute(() -> {
                shared.counters().count(Via.SOCKET, like, response.status());
                order.completed(response.outcome());
                session = response.addTo(session);
                sendBatched(SocketMessages.ack(id, response, shared.reactions(), SessionToken.encode(user(), session)));
                finish();
            });
        }

        @Override
        public void reject(ServiceException problem) {
            executor().execute(() -> {
                shared.counters().count(Via.SOCKET, like, TapCounters.TapStatus.of(problem));
                LiveSocket.this.reject(problem, id);
                finish();
            });
        }

        private void finish() {
            tapsInFlight--;
            updateReading();
            done.run();
            closeIfDrained();
        }
    }
}
