package dev.likewise.node.http.live;

import dev.likewise.crdt.RegisterKey;
import dev.likewise.node.api.Session;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.TapRequest.Age;
import dev.likewise.node.budget.Client;
import dev.likewise.node.http.auth.Credentials;
import dev.likewise.node.http.likes.KeyedLock;
import dev.likewise.node.http.likes.Reactions;
import dev.likewise.node.http.likes.Services;
import dev.likewise.node.http.likes.SessionToken;
import dev.likewise.node.http.likes.TapService;
import dev.likewise.node.http.limit.RateLimits;
import dev.likewise.node.http.server.Awaiting;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpCounters.TapCounters.Via;
import dev.likewise.node.http.server.JsonFields;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Sink;
import dev.likewise.node.http.server.WebSocket;
import dev.likewise.replication.store.Receipt.ReceiptKey;
import dev.likewise.replication.store.StoreException;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.util.ArrayList;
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
 * One client's WebSocket: its watched posts and its taps. Each message counts as a request for the rate limits. Taps on
 * one post go to {@link TapService} in the order of their arrival. Runs on the event loop.
 */
final class LiveSocket implements WebSocket.Handler, Viewing.Form, Awaiting {
    /** The members that each type of message may have; see {@code docs/live.schema.json}. */
    private static final Map<String, Set<String>> MEMBERS = Map.of(
            "auth", Set.of("type", "token"),
            "subscribe", Set.of("type", "posts", "on", "with"),
            "unsubscribe", Set.of("type", "posts"),
            "like", Set.of("type", "post", "id", Reactions.FIELD, TapService.AGE_FIELD, TapService.TIME_FIELD),
            "unlike", Set.of("type", "post", "id", TapService.AGE_FIELD, TapService.TIME_FIELD),
            "session", Set.of("type", "session"));

    private static final Logger LOG = LoggerFactory.getLogger(LiveSocket.class);
    private static final String GATEWAY_SCOPE = "live:gateway";
    private static final long AUTH_SECONDS = 5;

    private final LiveHub hub;
    private final Services services;
    private final RateLimits rates;
    private final Credentials credentials;
    /** The request that opened the socket. It holds the current caller. */
    private final Request request;

    /** Whether the client has said that it has no token, and only watches. */
    private final boolean anonymous;

    /** For a subscription that names no extras. */
    private final Set<String> usualExtras;

    private final KeyedLock<String> posts = new KeyedLock<>();
    private WebSocket socket;
    private Viewing viewing;
    private Session session = Session.EMPTY;
    private boolean tokenMissing;
    /** A token is being checked. The socket reads no messages meanwhile. */
    private boolean checking;

    private int tapsUnderWay;
    private boolean flushQueued;
    private boolean over;

    LiveSocket(LiveHub hub, RateLimits rates, Request request, boolean anonymous, Set<String> usualExtras) {
        this.usualExtras = usualExtras;
        this.hub = hub;
        this.services = hub.services();
        this.rates = rates;
        this.credentials = services.credentials();
        this.request = request;
        this.anonymous = anonymous && request.caller().user() == null;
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
        hub.counters().socket(1);
        viewing = new Viewing(hub, request, socket, this);
        tokenMissing = !anonymous && credentials.areMissing(request);
        if (tokenMissing) {
            CompletableFuture.delayedExecutor(AUTH_SECONDS, TimeUnit.SECONDS, socket.loop())
                    .execute(this::requireToken);
        } else {
            hello();
        }
    }

    private void requireToken() {
        if (tokenMissing && !over) {
            socket.close(WebSocket.UNAUTHORIZED, "no token came (expected: within " + AUTH_SECONDS + " s)");
        }
    }

    private void hello() {
        if (request.caller().has(GATEWAY_SCOPE)) {
            request.chargeTo(Client.TRUSTED);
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

    /** Flushes after the waiting tasks of the event loop. So the acks of one sync share one system call. */
    private void sendSoon(byte[] message) {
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
            rates.callAgain(request);
            take(JsonFields.read("message", text));
        } catch (ProblemException problem) {
            refuse(problem, idOf(text));
        }
    }

    /** The id of a refused message; {@code null} if it has no valid id. */
    private static String idOf(byte[] text) {
        try {
            JsonFields message = JsonFields.read("message", text);
            return message.has("id") ? Query.checkedInternalId("id", message.text("id")) : null;
        } catch (ProblemException e) {
            return null;
        }
    }

    private void take(JsonFields message) {
        message.require("type");
        String type = message.oneOf("type", "", "auth", "subscribe", "unsubscribe", "like", "unlike", "session");
        message.requireOnly(MEMBERS.get(type));
        if (tokenMissing && !type.equals("auth")) {
            socket.close(WebSocket.UNAUTHORIZED, "no token has come (expected: auth as the first message)");
            return;
        }
        if (!type.equals("auth") && closeIfTokenInvalid()) {
            return;
        }
        switch (type) {
            case "auth" -> authenticate(message.text("token"));
            case "subscribe" ->
                subscribe(
                        postsOf(message),
                        message.oneOf("on", "count", "count", "display").equals("display"),
                        extrasOf(message));
            case "unsubscribe" -> postsOf(message).forEach(viewing::unwatch);
            case "session" ->
                session = SessionToken.decode("session", message.text("session"), credentials.requireUser(request));
            default -> tap(message, type.equals("like"));
        }
    }

    private List<String> postsOf(JsonFields message) {
        message.require("posts");
        return message.ids("posts", postsMax());
    }

    private Set<String> extrasOf(JsonFields message) {
        if (!message.has("with")) {
            return usualExtras;
        }
        List<String> with = message.ids("with", Integer.MAX_VALUE);
        if (!LiveCount.EXTRAS.containsAll(with)) {
            throw ProblemException.field(
                    "with", "with: another value (expected: " + String.join(", ", LiveCount.EXTRAS) + ")");
        }
        return Set.copyOf(with);
    }

    private void authenticate(String token) {
        checking = true;
        updateReading();
        try {
            credentials.identify(token, this, this::identified);
        } catch (ProblemException problem) {
            refuse(problem);
        }
    }

    private void identified(Caller caller) {
        checking = false;
        if (over) {
            return;
        }
        if (anonymous || (user() != null && !user().equals(caller.user()))) {
            socket.close(WebSocket.FORBIDDEN, "another user's token (expected: the same user, or another socket)");
            return;
        }
        tokenMissing = false;
        request.setCaller(caller);
        hello();
        // Resume last, so that waiting messages are answered after the hello.
        updateReading();
    }

    /** The token was refused. */
    @Override
    public void refuse(ProblemException problem) {
        checking = false;
        if (problem.type() == ProblemType.UNAUTHORIZED) {
            socket.close(WebSocket.UNAUTHORIZED, problem.getMessage());
        } else if (problem.shed() != null) {
            services.counters().sheds().count(problem.shed());
            socket.close(WebSocketCloseStatus.TRY_AGAIN_LATER, problem.getMessage());
        } else {
            updateReading();
            refuse(problem, null);
        }
    }

    private void subscribe(List<String> posts, boolean byDisplay, Set<String> with) {
        long more =
                posts.stream().distinct().filter(post -> !viewing.watches(post)).count();
        if (viewing.size() + more > postsMax()) {
            throw ProblemException.field(
                    "posts", "posts: too many on this socket (expected: at most " + postsMax() + " together)");
        }
        ProblemException.throwIfPresent(viewing.reserve((int) more));
        List<String> unread = new ArrayList<>();
        for (String post : posts) {
            LiveCount known = LiveCount.inMemory(services, post, with);
            viewing.watch(post, byDisplay, with, known);
            if (known == null) {
                unread.add(post);
            }
        }
        socket.flush();
        if (!unread.isEmpty()) {
            // If the pool is full or the store fails, the next tick shows these counts.
            services.pool().offer(chargedTo(), () -> read(unread, with));
        }
    }

    private void read(List<String> unread, Set<String> with) {
        try {
            for (String post : unread) {
                LiveCount found = LiveCount.read(services, services.reader(), post, with);
                socket.loop().execute(() -> {
                    viewing.found(found);
                    socket.flush();
                });
            }
        } catch (StoreException e) {
            LOG.debug("The first counts of a subscription could not be read", e);
        }
    }

    private void tap(JsonFields message, boolean like) {
        String user = credentials.requireUser(request);
        String post = Query.checkedId("post", message.text("post"));
        String id = message.text("id");
        Age age = services.taps().age(message, socket.readAfter());
        int reaction = services.reactions().kindIn(message, like);
        tapsUnderWay++;
        updateReading();
        posts.acquire(post, done -> {
            SocketReply reply = new SocketReply(id, like, done);
            reply.guard(() -> {
                Optional<ReceiptKey> key = Optional.of(TapService.receiptKey(reply.keyName(), id));
                TapRequest tap = new TapRequest(
                                RegisterKey.like(post, user), like, false, session.tapOn(post), age, key)
                        .reacting(reaction);
                services.taps().take(request, tap, reply);
            });
        });
    }

    private void refuse(ProblemException problem, String id) {
        services.counters().sheds().count(problem.shed());
        send(SocketMessages.error(problem, id));
    }

    private void updateReading() {
        socket.read(!checking && tapsUnderWay < hub.settings().tapsMax());
    }

    @Override
    public void writable() {
        viewing.push();
    }

    /** The user liked or unliked a post, on any connection or node. Any thread; see {@link Viewing#own}. */
    void changed(LiveHub.LiveTopic topic, boolean liked, boolean counted) {
        executor().execute(() -> viewing.own(topic, liked, counted));
    }

    @Override
    public byte[] shown(LiveCount count, Boolean liked) {
        return liked == null ? count.message() : count.message(liked);
    }

    @Override
    public byte[] hidden(String post, Boolean liked) {
        return SocketMessages.hidden(post, liked);
    }

    @Override
    public void beat() {
        if (!closeIfTokenInvalid()) {
            socket.ping();
        }
    }

    /** Closes the socket if its token has expired or has been revoked, and returns whether it did. */
    private boolean closeIfTokenInvalid() {
        Optional<String> why = request.caller().whyInvalid(services.clock().millis());
        why.ifPresent(reason -> socket.close(WebSocket.UNAUTHORIZED, reason));
        return why.isPresent();
    }

    @Override
    public void draining() {
        send(SocketMessages.bye(Sink.retryMillis()));
        socket.close(WebSocketCloseStatus.ENDPOINT_UNAVAILABLE, "the node stops");
    }

    @Override
    public void ended() {
        over = true;
        hub.counters().socket(-1);
        if (user() != null) {
            hub.leave(user(), this);
        }
        viewing.end();
    }

    /** Answers one tap with an ack or an error, on the event loop. */
    private final class SocketReply implements TapService.Reply {

        private final String id;
        private final boolean like;
        private final Runnable done;

        /** @param done releases the post for the socket's next tap */
        SocketReply(String id, boolean like, Runnable done) {

            this.id = id;
            this.like = like;
            this.done = done;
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
        public String keyName() {
            return "id";
        }

        @Override
        public void taken(TapService.Answer answer) {
            executor().execute(() -> {
                services.counters().taps().count(Via.SOCKET, like, answer.counted());
                session = answer.addTo(session);
                sendSoon(SocketMessages.ack(id, answer, services.reactions(), SessionToken.encode(user(), session)));
                finish();
            });
        }

        @Override
        public void refuse(ProblemException problem) {
            executor().execute(() -> {
                services.counters().taps().count(Via.SOCKET, like, TapService.counted(problem));
                LiveSocket.this.refuse(problem, id);
                finish();
            });
        }

        private void finish() {
            tapsUnderWay--;
            updateReading();
            done.run();
        }
    }
}
