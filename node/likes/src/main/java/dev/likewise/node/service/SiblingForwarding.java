package dev.likewise.node.service;

import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.Requester;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.api.Siblings;
import dev.likewise.node.api.TapRequest;
import dev.likewise.node.api.WriteErrors;
import dev.likewise.node.budget.Client;
import dev.likewise.node.cells.link.ForwardedTaps;
import dev.likewise.node.host.Feature;
import dev.likewise.node.host.Services;
import dev.likewise.node.http.server.Caller;
import dev.likewise.node.http.server.HttpServer;
import dev.likewise.node.http.server.Problems;
import dev.likewise.node.http.server.Query;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Responder;
import dev.likewise.node.http.server.Response;
import dev.likewise.node.http.server.Route;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.replication.proto.ForwardFrame;
import dev.likewise.replication.proto.ForwardResponseFrame;
import dev.likewise.replication.region.Region;
import dev.likewise.replication.replica.Fence;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Forwards a user's requests to that user's home node within the region, and serves the requests that siblings forward
 * here. {@link Region} chooses the home node, and fails over to the next one if it does not respond.
 *
 * <p>A tap is forwarded as data, because HTTP and WebSockets share it. A read is forwarded as its HTTP request, so that
 * each route is written only once. Thread-safe; never blocks.
 */
public final class SiblingForwarding implements Feature {
    /**
     * A read with a larger body is served locally, so that one client cannot congest the link with a compressed body
     * that expands greatly.
     */
    private static final int BODY_BYTES_MAX = 64 << 10;

    /** The entry node serves a read with a larger response itself, so that one client cannot congest the link. */
    private static final int RESPONSE_BYTES_MAX = 256 << 10;

    private static final String SPAN = "forward to sibling";

    /** Marks the span of a request that no sibling has served. */
    private static final String FALLBACK = "likewise.fallback";

    private final Services services;
    private final Siblings siblings;
    private final LocalTapExecutor taps;

    SiblingForwarding(Services services, Siblings siblings, LocalTapExecutor taps) {
        this.services = services;
        this.siblings = siblings;
        this.taps = taps;
    }

    /** Serves siblings with the routes and event loops of the public port. */
    @Override
    public void start(HttpServer publicPort) {
        siblings.serveWith(incoming -> serve(incoming, publicPort));
    }

    /** Wraps a read-only route so that it runs on its user's home node. Anonymous requests are served locally. */
    static Route onHomeNode(Siblings siblings, Route read) {

        return (request, responder) -> {
            String user = request.caller().user();
            if (user == null
                    || request.isForwarded()
                    || request.body().length > BODY_BYTES_MAX
                    || siblings.isHomeOf(user)) {
                read.handle(request, responder);
            } else {
                siblings.forward(new OutgoingRead(
                        read, request, responder, request.context().forward(SPAN)));
            }
        };
    }

    /** Continues on the requester's executor, because all users share the thread of the peer links. */
    private static void resume(Requester requester, Runnable work) {
        requester.executor().execute(() -> requester.guard(work));
    }

    private static String errorOf(ForwardResponseFrame response) {
        return response.hasProblem() ? response.getProblem().getType() : null;
    }

    private record OutgoingRead(Route read, Request request, Responder responder, RequestContext span)
            implements Region.OutgoingForward {
        @Override
        public String user() {
            return request.caller().user();
        }

        @Override
        public void describe(ForwardFrame.Builder forward) {
            forward.setRead(request.toForward().toBuilder().setOrigin(span.toOrigin()));
        }

        @Override
        public void responded(ForwardResponseFrame response) {
            span.end(errorOf(response));
            resume(responder, () -> {
                if (response.hasProblem()) {
                    responder.reject(Problems.decode(response.getProblem()));
                } else {
                    responder.respond(Response.of(response.getRead()));
                }
            });
        }

        @Override
        public void handleLocally(Fence fence) {
            span.tag(FALLBACK, "local").end(null);
            resume(responder, () -> read.handle(request, responder));
        }
    }

    record OutgoingTap(LocalTapExecutor taps, TapRequest tap, TapCallback callback, RequestContext span)
            implements Region.OutgoingForward {
        OutgoingTap(LocalTapExecutor taps, TapRequest tap, TapCallback callback) {
            this(taps, tap, callback, callback.context().forward(SPAN));
        }

        @Override
        public String user() {
            return tap.user();
        }

        @Override
        public void describe(ForwardFrame.Builder forward) {
            forward.setTap(ForwardedTaps.encode(tap, callback.keyName(), span));
        }

        @Override
        public void responded(ForwardResponseFrame response) {
            span.end(errorOf(response));
            resume(callback, () -> callback.complete(TapResponse.of(tap.key(), response, Optional.empty())));
        }

        @Override
        public void handleLocally(Fence fence) {
            span.tag(FALLBACK, "local").end(null);
            FallbackCallback fallback = new FallbackCallback(callback, fence);
            resume(fallback, () -> taps.executeLocally(tap.withFence(fence), fallback));
        }
    }

    /** The callback for a forwarded tap that falls back to its entry node. */
    private record FallbackCallback(TapCallback delegate, Fence fence) implements TapCallback, Requester.Delegating {
        @Override
        public String keyName() {
            return delegate.keyName();
        }

        @Override
        public void complete(TapResponse response) {
            delegate.complete(response);
        }

        @Override
        public void reject(ServiceException problem) {
            delegate.reject(tapError(problem, fence));
        }
    }

    /**
     * Returns the error to report for a tap. Retryable errors and {@code NOT_LIKED} guarantee that nothing was written,
     * which is not known after a failover, because the unresponsive home node may have applied the tap.
     */
    private static ServiceException tapError(ServiceException problem, Fence fence) {
        return fence.isFailover() && (problem.retrySeconds() > 0 || problem.code() == ErrorCode.NOT_LIKED)
                ? WriteErrors.outcomeUnknown(
                        "the user's home node did not respond, and the next node reported: " + problem.getMessage())
                : problem;
    }

    /**
     * Serves a request forwarded by a sibling. The home node sees all requests of a user, so it applies the user's rate
     * limit.
     */
    private void serve(Region.IncomingForward incoming, HttpServer server) {
        ForwardFrame request = incoming.request();
        IncomingCallback callback = new IncomingCallback(
                incoming,
                server.nextLoop(),
                services.tracing().resume(ForwardedTaps.originOf(request), "serve sibling"));
        callback.guard(() -> {
            String user = Query.checkedInternalId("user", request.getUser());
            services.writes().requireInThisCell(user);
            if (!request.hasRead() || Caller.of(user, request.getRead(), null).isEndUser()) {
                services.rates().countUser(user);
            }
            if (request.hasTap()) {
                taps.executeLocally(
                        ForwardedTaps.decode(user, request.getTap(), incoming.transitMicros(), incoming.fence()),
                        callback);
            } else if (request.hasRead()) {
                resume(
                        callback,
                        () -> server.runForwarded(
                                Caller.of(user, request.getRead(), null), request.getRead(), callback));
            } else {
                // A request type from a newer version.
                callback.decline();
            }
        });
    }

    /** Sends the home node's response back to the entry node. */
    private record IncomingCallback(Region.IncomingForward incoming, Executor executor, RequestContext context)
            implements TapCallback, Responder {
        @Override
        public Client chargedTo() {
            return ForwardedTaps.clientOf(incoming.request());
        }

        @Override
        public String keyName() {
            return incoming.request().getTap().getKeyName();
        }

        @Override
        public void complete(TapResponse response) {
            context.end(null);
            incoming.reply().accept(response.toForward());
        }

        @Override
        public void respond(Response response) {
            context.end(null);
            if (response.bodyBytes() > RESPONSE_BYTES_MAX) {
                decline();
            } else {
                incoming.reply().accept(ForwardResponseFrame.newBuilder().setRead(response.toForward()));
            }
        }

        @Override
        public void fenced() {
            decline();
        }

        void decline() {
            context.end(null);
            incoming.reply().accept(ForwardResponseFrame.newBuilder());
        }

        @Override
        public void reject(ServiceException problem) {
            context.end(ForwardedTaps.errorOf(problem));
            boolean isTap = incoming.request().hasTap();
            switch (problem.code()) {
                case NOT_WRITABLE, CLOCK_REJECTED, MISDIRECTED -> decline();
                case NOT_READABLE, OUTCOME_UNKNOWN -> {
                    // A tap may already be on disk. Sending no response makes the next node apply it above the fence.
                    // Without a second copy, however, the user would only wait for another timeout there.
                    if (!isTap) {
                        decline();
                    } else if (problem instanceof WriteErrors.UnconfirmedException) {
                        reply(problem);
                    }
                }
                default -> reply(isTap ? tapError(problem, incoming.fence()) : problem);
            }
        }

        private void reply(ServiceException problem) {
            incoming.reply().accept(ForwardResponseFrame.newBuilder().setProblem(Problems.encode(problem)));
        }
    }
}
