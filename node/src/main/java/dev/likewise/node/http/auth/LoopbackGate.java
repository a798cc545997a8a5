package dev.likewise.node.http.auth;

import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Set;

/**
 * Keeps web pages away from an admin port without a token. Only this machine reaches such a port, but that includes its
 * browsers. {@code Origin} reveals a foreign page, {@code Host} reveals DNS rebinding, and the content type reveals a
 * form.
 */
public final class LoopbackGate implements Gate {
    /** Load balancers ask for these paths under any host name. The answers are of no use to a page. */
    private static final Set<String> HEALTH = Set.of("/healthz", "/readyz");

    private final boolean loopback;

    /** @param loopback whether the port listens on loopback; if not, only content types are checked */
    public LoopbackGate(boolean loopback) {
        this.loopback = loopback;
    }

    @Override
    public void check(Request request) {
        if (loopback && !HEALTH.contains(request.template()) && !Cors.isLoopback(request.authority())) {
            throw new ProblemException(
                    ProblemType.FOREIGN_REQUEST, "Host: not a loopback name (expected: localhost, 127.0.0.1 or [::1])");
        }
        String origin = request.header(HttpHeaderNames.ORIGIN);
        if (loopback && origin != null && !Cors.isLoopbackOrigin(origin)) {
            throw new ProblemException(ProblemType.FOREIGN_REQUEST, "Origin: a foreign page");
        }
        // A form cannot send DELETE. A foreign script needs a CORS preflight for it, which this port refuses.
        if (!request.isSafe() && !request.method().name().equals("DELETE")) {
            (request.takesLines() ? Media.NDJSON : Media.JSON).require(request.header(HttpHeaderNames.CONTENT_TYPE));
        }
    }
}
