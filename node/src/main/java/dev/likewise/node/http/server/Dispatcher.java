package dev.likewise.node.http.server;

import dev.likewise.node.budget.Client;
import dev.likewise.replication.proto.ForwardedRead;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Takes a request to its route in three steps, the cheapest first. {@link #open} finds the route and asks the {@link
 * Gate}, and {@link #identify} authenticates the caller. Both need only the head, so a rejected request costs no body.
 * {@link #run} decodes the body and calls the route. Thread-safe; never blocks.
 */
public final class Dispatcher {
    /** Only forwarded requests find the routes whose paths begin like this. */
    public static final String FOR_GATEWAYS = "/gateway/";

    /** Decides from the head whether a request may come in. */
    @FunctionalInterface
    public interface Gate {
        /** Admits every request. */
        Gate OPEN = request -> {};

        /**
         * Called for each request, before routing.
         *
         * @param client the other end of the connection
         * @throws ProblemException to refuse the request
         */
        default void arrive(InetAddress client, HttpHeaders headers) {}

        /** @throws ProblemException to refuse a request that has a route */
        void check(Request request);

        /** A gate that asks this gate first, and then the other. */
        default Gate and(Gate other) {
            Gate first = this;
            return new Gate() {
                @Override
                public void arrive(InetAddress client, HttpHeaders headers) {
                    first.arrive(client, headers);
                    other.arrive(client, headers);
                }

                @Override
                public void check(Request request) {
                    first.check(request);
                    other.check(request);
                }
            };
        }
    }

    /** Finds the caller of a request. */
    @FunctionalInterface
    public interface Identification {
        /** Grants all scopes, without a user. For a port whose {@link Gate} admits only operators. */
        Identification OPERATOR = (request, asker, next) -> {
            request.setCaller(new Caller(null, Set.of(), true));
            next.run();
        };

        /**
         * Sets {@link Request#caller} and runs {@code next}, at once or later on {@link Awaiting#executor}. If the
         * credentials are wrong, throws or refuses instead.
         */
        void identify(Request request, Awaiting asker, Runnable next);
    }

    /**
     * Passes some paths to another server of this process. That server's gate, limits, identification and headers
     * apply. Only the connection stays with this server.
     */
    @FunctionalInterface
    public interface Mount {
        /** Passes nothing on. */
        Mount NONE = (path, client) -> null;

        /** Another server, and the path there, which starts with a slash. */
        record Place(HttpServer server, String path) {}

        /**
         * @param path as it was sent, without the query
         * @return {@code null} if this server serves the path itself
         * @throws ProblemException if the other server is not available to this client
         */
        Place find(String path, InetAddress client);
    }

    /** Learns of every answer, on the event loops. */
    public interface RequestObserver {
        /** The route of a request that had no route, or was refused before it got there. */
        String NO_ROUTE = "none";

        /** Ignores all answers. */
        RequestObserver NONE = (route, method, status, nanos) -> {};

        /**
         * A request was answered, or its streamed answer began.
         *
         * @param route the path template, or {@link #NO_ROUTE}
         * @param method {@code null} without a route
         * @param nanos since the request was complete; 0 without a route
         */
        void answered(String route, HttpMethod method, HttpResponseStatus status, long nanos);

        /** The request was refused because of load. */
        default void shed(HttpCounters.ShedReason reason) {}
    }

    private final Router router;
    private final Gate gate;
    private final Identification identification;
    private final Cors cors;
    private final Limits limits;
    private final Mount mount;
    private final RequestObserver observer;
    private final ReadPool pool;

    /** @param pool decompresses bodies */
    public Dispatcher(
            Router router,
            Gate gate,
            Identification identification,
            Cors cors,
            Limits limits,
            ReadPool pool,
            Mount mount,
            RequestObserver observer) {
        this.router = router;
        this.gate = gate;
        this.identification = identification;
        this.cors = cors;
        this.limits = limits;
        this.mount = mount;
        this.observer = observer;
        this.pool = pool;
    }

    Cors cors() {
        return cors;
    }

    Limits limits() {
        return limits;
    }

    /** @throws ProblemException if the request has no route or is refused */
    Request open(HttpRequest head, Connection connection) {
        gate.arrive(connection.client(), head.headers());
        Request.Target target = Request.Target.parse(head.uri());
        Mount.Place place = mount.find(target.path(), connection.client());
        if (place == null) {
            return route(head, target, connection, connection.server());
        }
        Dispatcher other = place.server().dispatcher();
        other.gate.arrive(connection.client(), head.headers());
        return other.route(head, target.at(place.path()), connection, place.server());
    }

    private Request route(HttpRequest head, Request.Target target, Connection connection, HttpServer server) {
        Router.Match match = router.find(target.path());
        if (match == null || match.resource().template().startsWith(FOR_GATEWAYS)) {
            throw new ProblemException(ProblemType.NOT_FOUND, "no such path");
        }
        RouteSpec spec = head.method().equals(HttpMethod.OPTIONS)
                ? new RouteSpec(head.method(), "/", Media.NONE, RouteSpec.Body.IGNORED, this::options)
                : match.resource().spec(head.method());
        Request request = new Request(head, target, spec, match, connection.client(), connection.readAfter(), server);
        gate.check(request);
        requireAccepted(request, spec);
        spec.route().admit(request);
        return request;
    }

    private static void requireAccepted(Request request, RouteSpec spec) {
        if (request.accepts(spec.media())
                || spec.route().alternatives().stream().anyMatch(request::accepts)) {
            return;
        }
        String expected = Stream.concat(Stream.of(spec.media()), spec.route().alternatives().stream())
                .map(Media::type)
                .collect(Collectors.joining(" or "));
        throw new ProblemException(
                ProblemType.NOT_ACCEPTABLE, "Accept: no type that this path has (expected: " + expected + ")");
    }

    /** Authenticates the caller and then runs {@code next} on the asker's executor, or refuses the asker. */
    void identify(Request request, Awaiting asker, Runnable next) {
        asker.guard(() -> identification.identify(
                request,
                asker,
                () -> asker.guard(() -> {
                    if (request.isFromBackEnd()) {
                        request.chargeTo(Client.TRUSTED);
                    }
                    next.run();
                })));
    }

    /**
     * Runs a complete request of an identified caller. The responder gets a response, whatever is thrown.
     *
     * @param meteredLoop runs the route after decompression, and charges the time to the client
     */
    void run(Request request, Body body, Responder responder, Executor meteredLoop) {
        request.begin();
        responder.guard(() -> {
            if (request.caller().revoked().getAsBoolean()) {
                throw new ProblemException(
                                ProblemType.UNAUTHORIZED,
                                "Authorization: the token was revoked while the request waited")
                        .with("WWW-Authenticate", "Bearer error=\"invalid_token\"");
            }
            if (body.isEmpty() || request.isSafe()) {
                request.spec().route().handle(request, responder);
            } else if (body.isCompressed()) {
                pool.run(responder, () -> {
                    byte[] plain = body.decode();
                    meteredLoop.execute(() -> responder.guard(() -> handle(request, plain, responder)));
                });
            } else {
                handle(request, body.decode(), responder);
            }
        });
    }

    private static void handle(Request request, byte[] body, Responder responder) {
        request.setBody(body);
        request.spec().route().handle(request, responder);
    }

    /**
     * Runs a request whose caller a sibling or a gateway has identified.
     *
     * @param user {@code null} for an anonymous caller
     */
    void runForwarded(String user, ForwardedRead read, HttpServer server, Responder responder) {
        HttpRequest head = new DefaultHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(read.getMethod()), read.getTarget(), HeaderBlock.UNCHECKED);
        head.headers().set(HeaderNames.SESSION, read.getSession());
        for (int i = 0; i + 1 < read.getHeadersCount(); i += 2) {
            head.headers().add(read.getHeaders(i), read.getHeaders(i + 1));
        }
        Request.Target target = Request.Target.parse(head.uri());
        Router.Match match = router.find(target.path());
        if (match == null) {
            throw new ProblemException(ProblemType.NOT_READABLE, "this version does not have the path");
        }
        Request request = new Request(
                head,
                target,
                match.resource().spec(head.method()),
                match,
                Request.clientOf(read).orElse(null),
                System.nanoTime(),
                server);
        request.setCaller(new Caller(user, Set.copyOf(read.getScopesList()), read.getTrusted()));
        request.setForwarded(read);
        request.spec().route().admit(request);
        request.spec().route().handle(request, responder);
    }

    /** @param request {@code null} if the request reached no route */
    void answered(Request request, Response response) {
        if (request == null) {
            observer.answered(RequestObserver.NO_ROUTE, null, response.status(), 0);
        } else {
            long nanos = System.nanoTime() - request.begun();
            observer.answered(request.resource().template(), request.method(), response.status(), nanos);
        }
        if (response.shed() != null) {
            observer.shed(response.shed());
        }
    }

    private void options(Request request, Responder responder) {
        responder.respond(Response.empty(HttpResponseStatus.NO_CONTENT, cors.preflight(request))
                .with("Allow", request.resource().allow()));
    }
}
