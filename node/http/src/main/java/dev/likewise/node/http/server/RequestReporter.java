package dev.likewise.node.http.server;

import dev.likewise.node.http.server.Dispatcher.RequestObserver;
import dev.likewise.node.telemetry.RequestContext;
import dev.likewise.node.telemetry.Tracing;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetAddress;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the requests of one port to the access log, which is the logger {@code access}, and as spans. Apart from ids,
 * it reports no text that a client has chosen: paths, queries and headers may contain user ids and tokens.
 *
 * @param port the name of the port's setting
 * @param clients finds the client's address from the peer's and the headers, looking through trusted proxies
 */
public record RequestReporter(String port, BiFunction<InetAddress, HttpHeaders, InetAddress> clients, Tracing tracing) {
    static final RequestReporter DIRECT = new RequestReporter("http", (peer, headers) -> peer, Tracing.OFF);

    /** The status of a request whose client left before it was processed, as in nginx. */
    static final int ABANDONED = 499;

    private static final Logger ACCESS = LoggerFactory.getLogger("access");
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");

    /** Probes and scrapes would outnumber the traces of a quiet node. */
    private static final Set<String> UNTRACED = Set.of("/healthz", "/readyz", "/metrics");

    private static final double MICROS_PER_MILLI = 1_000;

    /** Returns the report of a request whose head has just arrived, or {@code null} if nothing is reported. */
    Report open(HttpRequest head, Connection connection) {
        return tracing.isOn() || ACCESS.isInfoEnabled() ? new Report(head, connection) : null;
    }

    /** One request, until its response. Confined to the event loop. */
    final class Report {
        private final long arrivedNanos = System.nanoTime();
        private final HttpRequest head;
        private final Connection connection;
        private boolean started;

        private Report(HttpRequest head, Connection connection) {
            this.head = head;
            this.connection = connection;
        }

        /**
         * Starts the span, unless it has been. It is backdated, because only now is it known whether the caller is trusted.
         *
         * @param request {@code null} if the request reached no route
         * @return the context with that span
         */
        RequestContext start(RequestContext context, Request request) {
            if (started || !tracing.isOn()) {
                return context;
            }
            started = true;
            String route = route(request);
            if (UNTRACED.contains(route)) {
                return context;
            }
            boolean trusted = request != null && request.isFromBackEnd();
            return tracing.serve(context, method() + " " + route, arrivedNanos, head.headers()::get, trusted)
                    .tag("http.request.method", method())
                    .tag("http.route", route);
        }

        void finish(RequestContext given, Request request, int status, int bodyBytes) {
            RequestContext context = start(given, request);
            context.tag("http.response.status_code", status).end(status >= 500 ? Integer.toString(status) : null);
            if (!ACCESS.isInfoEnabled()) {
                return;
            }
            long micros = TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - arrivedNanos);
            context.addTo(ACCESS.atInfo())
                    .addKeyValue("port", port)
                    .addKeyValue(
                            "client",
                            clients.apply(connection.client(), head.headers()).getHostAddress())
                    .addKeyValue("method", method())
                    .addKeyValue("route", route(request))
                    .addKeyValue("status", status)
                    .addKeyValue("bytes", bodyBytes)
                    .addKeyValue("duration_ms", micros / MICROS_PER_MILLI)
                    .log("request");
        }

        private String method() {
            return METHODS.contains(head.method().name()) ? head.method().name() : "_OTHER";
        }

        private String route(Request request) {
            return request != null
                    ? request.resource().template()
                    : connection.server().dispatcher().templateOf(head).orElse(RequestObserver.NO_ROUTE);
        }
    }
}
