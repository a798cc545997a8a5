package dev.likewise.node.http.server;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.ShedReason;
import dev.likewise.node.budget.Client;
import dev.likewise.node.config.Limits;
import dev.likewise.node.http.server.Problems.ProtocolError;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.replication.proto.ForwardedRead;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Dispatches a request to its route in three steps, cheapest first. {@link #open} finds the route and consults the
 * {@link Gate}, and {@link #identify} authenticates the caller. Both need only the headers, so the body of a rejected
 * request is never buffered. {@link #run} decodes the body and calls the route. Thread-safe; never blocks.
 */
public final class Dispatcher {
    /** Routes with this path prefix are reachable only by forwarded requests. */
    public static final String FOR_GATEWAYS = "/gateway/";

    /** Decides from the headers whether to admit a request. */
    @FunctionalInterface
    public interface Gate {
        /** Admits every request. */
        Gate OPEN = request -> {};

        /**
         * Called for each request, before routing.
         *
         * @param client the other end of the connection
         * @throws ServiceException to reject the request
         */
        default void beforeRouting(InetAddress client, HttpRequest head) {}

        /** @throws ServiceException to reject a request that has a route */
        void check(Request request);

        /** Called when a request that has a route gets the status 401 or 403, whoever has refused it. */
        default void refused(Request request, int status) {}

        /** Returns a gate that checks this gate first and then the other. */
        default Gate and(Gate other) {
            Gate first = this;
            return new Gate() {
                @Override
                public void beforeRouting(InetAddress client, HttpRequest head) {
                    first.beforeRouting(client, head);
                    other.beforeRouting(client, head);
                }

                @Override
                public void check(Request request) {
                    first.check(request);
                    other.check(request);
                }

                @Override
                public void refused(Request request, int status) {
                    first.refused(request, status);
                    other.refused(request, status);
                }
            };
        }
    }

    /** Authenticates the caller of a request. */
    @FunctionalInterface
    public interface Authenticator {
        /** Grants all scopes, without a user. For a port whose {@link Gate} admits only operators. */
        Authenticator OPERATOR = (request, requester, next) -> {
            request.setCaller(new Caller(null, Set.of(), true));
            next.run();
        };

        /**
         * Sets {@link Request#caller} and runs {@code next}, either immediately or later on {@link Requester#executor}.
         * If the credentials are invalid, throws or rejects the request instead.
         */
        void identify(Request request, Requester requester, Runnable next);

        /** Called if the caller's token was revoked after {@link #identify}. Returns the problem to respond with. */
        default ServiceException revoked(Request request, ServiceException problem) {
            return problem;
        }
    }

    /**
     * Delegates some paths to another server in this process, whose gate, limits, authentication and headers then
     * apply. Only the connection stays with this server.
     */
    @FunctionalInterface
    public interface Mount {
        /** Delegates nothing. */
        Mount NONE = (path, client) -> null;

        /** Another server, and the path there, which starts with a slash. */
        record MountPoint(HttpServer server, String path) {}

        /**
         * @param path as it was sent, without the query
         * @return {@code null} if this server serves the path itself
         * @throws ServiceException if the other server is not available to this client
         */
        MountPoint find(String path, InetAddress client);
    }

    /** Observes every response. Called on the event loops. */
    public interface RequestObserver {
        /** The route label of a request that matched no route or was rejected before routing. */
        String NO_ROUTE = "none";

        /** Ignores all responses. */
        RequestObserver NONE = (route, method, status, nanos) -> {};

        /**
         * Called when a response was sent or a streamed response began.
         *
         * @param route the path template, or {@link #NO_ROUTE}
         * @param method {@code null} without a route
         * @param nanos the time since the request was fully received; 0 without a route
         */
        void responded(String route, HttpMethod method, HttpResponseStatus status, long nanos);

        /** The request was rejected because of load. */
        default void shed(ShedReason reason) {}
    }

    private final Router router;
    private final Gate gate;
    private final Authenticator authenticator;
    private final Cors cors;
    private final Limits limits;
    private final Mount mount;
    private final RequestObserver observer;
    private final ReadPool pool;

    /** @param pool decompresses bodies */
    public Dispatcher(
            Router router,
            Gate gate,
            Authenticator authenticator,
            Cors cors,
            Limits limits,
            ReadPool pool,
            Mount mount,
            RequestObserver observer) {
        this.router = router;
        this.gate = gate;
        this.authenticator = authenticator;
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

    /** @throws ServiceException if the request has no route or is rejected */
    Request open(HttpRequest head, Connection connection, RequestContext context) {
        gate.beforeRouting(connection.client(), head);
        Request.Target target = Request.Target.parse(head.uri());
        Mount.MountPoint mountPoint = mount.find(target.path(), connection.client());
        if (mountPoint == null) {
            return route(head, target, connection, connection.server(), context);
        }
        Dispatcher other = mountPoint.server().dispatcher();
        other.gate.beforeRouting(connection.client(), head);
        return other.route(head, target.at(mountPoint.path()), connection, mountPoint.server(), context);
    }

    private Request route(
            HttpRequest head, Request.Target target, Connection connection, HttpServer server, RequestContext context) {
        Router.Match match = router.find(target.path());
        if (match == null || match.resource().template().startsWith(FOR_GATEWAYS)) {
            throw new ServiceException(ErrorCode.NOT_FOUND, "no such path");
        }
        RouteSpec spec = head.method().equals(HttpMethod.OPTIONS)
                ? new RouteSpec(head.method(), "/", Media.NONE, RouteSpec.BodyMode.IGNORED, this::options).allowAnyone()
                : match.resource().spec(head.method());
        Request request = new Request(head, target, spec, match, connection.client(), connection.readAfter(), server);
        request.setContext(context);
        gate.check(request);
        requireAccepted(request, spec);
        spec.route().admit(request);
        return request;
    }

    /** Returns the path template for a request that may have been rejected before or during routing. */
    Optional<String> templateOf(HttpRequest head) {
        try {
            return Optional.ofNullable(
                            router.find(Request.Target.parse(head.uri()).path()))
                    .map(match -> match.resource().template());
        } catch (ServiceException malformed) {
            return Optional.empty();
        }
    }

    private static void requireAccepted(Request request, RouteSpec spec) {
        if (request.accepts(spec.media())
                || spec.route().alternatives().stream().anyMatch(request::accepts)) {
            return;
        }
        String expected = Stream.concat(Stream.of(spec.media()), spec.route().alternatives().stream())
                .map(Media::type)
                .collect(Collectors.joining(" or "));
        throw new HttpException(
                ProtocolError.NOT_ACCEPTABLE,
                "Accept: no media type that this path offers (expected: " + expected + ")");
    }

    /** Authenticates the caller and then runs {@code next} on the requester's executor, or rejects the request. */
    void identify(Request request, Requester requester, Runnable next) {
        requester.guard(() -> authenticator.identify(
                request,
                requester,
                () -> requester.guard(() -> {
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
                throw authenticator.revoked(
                        request,
                        new HttpException(
                                        ErrorCode.UNAUTHORIZED,
                                        "Authorization: the token was revoked while the request waited")
                                .withHeader("WWW-Authenticate", "Bearer error=\"invalid_token\""));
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
     */
    void runForwarded(Caller caller, ForwardedRead read, HttpServer server, Responder responder) {
        HttpRequest head = new DefaultHttpRequest(
                HttpVersion.HTTP_1_1,
                HttpMethod.valueOf(read.getMethod()),
                read.getTarget(),
                Request.UNCHECKED_HEADERS);
        head.headers().set(HeaderNames.SESSION, read.getSession());
        for (int i = 0; i + 1 < read.getHeadersCount(); i += 2) {
            head.headers().add(read.getHeaders(i), read.getHeaders(i + 1));
        }
        Request.Target target = Request.Target.parse(head.uri());
        Router.Match match = router.find(target.path());
        if (match == null) {
            throw new ServiceException(ErrorCode.NOT_READABLE, "this version does not have the path");
        }
        Request request = new Request(
                head,
                target,
                match.resource().spec(head.method()),
                match,
                Request.clientOf(read).orElse(null),
                System.nanoTime(),
                server);
        request.setCaller(caller);
        request.setForwarded(read);
        request.setContext(responder.context());
        request.spec().route().admit(request);
        request.spec().route().handle(request, responder);
    }

    /** @param request {@code null} if the request reached no route */
    void responded(Request request, Response response) {
        if (request == null) {
            observer.responded(RequestObserver.NO_ROUTE, null, response.status(), 0);
        } else {
            long nanos = System.nanoTime() - request.begun();
            observer.responded(request.resource().template(), request.method(), response.status(), nanos);
            int status = response.status().code();
            if (status == 401 || status == 403) {
                gate.refused(request, status);
            }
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
