package dev.likewise.node.http.auth;

import dev.likewise.common.HostPort;
import dev.likewise.node.api.ErrorCode;
import dev.likewise.node.api.ServiceException;
import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.Media;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Protects unauthenticated ports from cross-origin web pages. Such a port is reachable only from this machine, but that
 * includes its browsers. The {@code Origin} header reveals a cross-origin page, and {@code Host} reveals DNS rebinding.
 */
public final class BrowserGates {
    /** Load balancers request these paths under any host name. The responses are of no use to a page. */
    private static final Set<String> HEALTH = Set.of("/healthz", "/readyz");

    private BrowserGates() {}

    /**
     * Returns the gate for an admin port without credentials. It also requires a content type that an HTML form cannot
     * send, which is its only check if the port does not listen on loopback.
     */
    public static Gate ofAdminPort(InetSocketAddress address) {
        boolean loopback = address.getAddress().isLoopbackAddress();
        return request -> {
            if (loopback && !HEALTH.contains(request.template()) && !isLocal(request.authority(), address)) {
                throw foreignHost("admin-credentials-file");
            }
            String origin = request.header(HttpHeaderNames.ORIGIN);
            if (loopback
                    && origin != null
                    && !isLocal(origin.replaceFirst("^[A-Za-z][A-Za-z0-9+.-]*://", ""), address)) {
                throw new ServiceException(ErrorCode.FOREIGN_REQUEST, "Origin: cross-origin requests are not allowed");
            }
            // A form cannot send DELETE, and a cross-origin script needs a CORS preflight, which this port rejects.
            if (!request.isSafe() && !request.method().name().equals("DELETE")) {
                (request.acceptsLines() ? Media.NDJSON : Media.JSON)
                        .require(request.header(HttpHeaderNames.CONTENT_TYPE));
            }
        };
    }

    /**
     * Returns the gate for a public port under {@code auth none}.
     *
     * @param anyHost whether to check only the origin, because clients connect through a proxy or a container network
     */
    public static Gate ofPublicPort(InetSocketAddress address, Cors cors, boolean anyHost) {
        // Clients almost always use the same name, so remembering it saves a regular expression per request.
        AtomicReference<String> lastLocal = new AtomicReference<>("");
        return request -> {
            String authority = request.authority();
            // Only HTTP/1.0 clients omit the host, and browsers never do.
            if (!anyHost && !authority.isEmpty() && !authority.equals(lastLocal.get())) {
                if (!isLocal(authority, address)) {
                    throw foreignHost("auth jwt, auth visitor or --insecure");
                }
                lastLocal.set(authority);
            }
            cors.requireAllowedOrigin(request);
        };
    }

    /** The operator may have configured the port with another name for loopback, such as the machine's own. */
    private static boolean isLocal(String authority, InetSocketAddress address) {
        return HostPort.isLoopback(authority)
                || authority.replaceFirst("\\.?(:[0-9]+)?$", "").equalsIgnoreCase(address.getHostString());
    }

    private static ServiceException foreignHost(String remedy) {
        return new ServiceException(
                ErrorCode.FOREIGN_REQUEST,
                "Host: not a loopback name (expected: localhost, a name under it, 127.0.0.1 or [::1]; other names need "
                        + remedy + ")");
    }
}
