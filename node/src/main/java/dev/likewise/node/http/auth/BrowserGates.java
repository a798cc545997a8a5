package dev.likewise.node.http.auth;

import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.net.InetSocketAddress;
import java.util.Set;

/**
 * Keeps foreign web pages away from ports without authentication. Only this machine reaches such a port, but that
 * includes its browsers. {@code Origin} reveals a foreign page, and {@code Host} reveals DNS rebinding.
 */
public final class BrowserGates {
    /** Load balancers request these paths under any host name. The responses are of no use to a page. */
    private static final Set<String> HEALTH = Set.of("/healthz", "/readyz");

    private BrowserGates() {}

    /**
     * The gate of an admin port without a token. It also requires a content type that a form cannot send, which is its
     * only check if the port does not listen on loopback.
     */
    public static Gate ofAdminPort(InetSocketAddress address) {
        boolean loopback = address.getAddress().isLoopbackAddress();
        return request -> {
            if (loopback && !HEALTH.contains(request.template()) && !isLocal(request.authority(), address)) {
                throw foreignHost("admin-token-file");
            }
            String origin = request.header(HttpHeaderNames.ORIGIN);
            if (loopback && origin != null && !Cors.isLoopbackOrigin(origin)) {
                throw new ProblemException(ProblemType.FOREIGN_REQUEST, "Origin: a foreign page");
            }
            // A form cannot send DELETE. A foreign script needs a CORS preflight for it, which this port refuses.
            if (!request.isSafe() && !request.method().name().equals("DELETE")) {
                (request.takesLines() ? Media.NDJSON : Media.JSON)
                        .require(request.header(HttpHeaderNames.CONTENT_TYPE));
            }
        };
    }

    /**
     * The gate of a public port under {@code auth none}.
     *
     * @param anyHost whether to check only the origin, because clients come through a proxy or a container network
     */
    public static Gate ofPublicPort(InetSocketAddress address, Cors cors, boolean anyHost) {
        return request -> {
            // Only HTTP/1.0 clients omit the host, and browsers never do.
            if (!anyHost && !request.authority().isEmpty() && !isLocal(request.authority(), address)) {
                throw foreignHost("auth jwt, auth visitor or --insecure");
            }
            cors.requireAllowedOrigin(request);
        };
    }

    /** The operator may have configured the port with another name for loopback, such as the machine's own. */
    private static boolean isLocal(String authority, InetSocketAddress address) {
        return Cors.isLoopback(authority)
                || authority.replaceFirst(":[0-9]+$", "").equalsIgnoreCase(address.getHostString());
    }

    private static ProblemException foreignHost(String remedy) {
        return new ProblemException(
                ProblemType.FOREIGN_REQUEST,
                "Host: not a loopback name (expected: localhost, 127.0.0.1 or [::1]; other names need " + remedy + ")");
    }
}
