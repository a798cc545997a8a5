package dev.likewise.node.http.auth;

import dev.likewise.node.http.server.Cors;
import dev.likewise.node.http.server.Dispatcher;
import dev.likewise.node.http.server.Gate;
import dev.likewise.node.http.server.HeaderNames;
import dev.likewise.node.http.server.Media;
import dev.likewise.node.http.server.ProblemException;
import dev.likewise.node.http.server.ProblemType;
import dev.likewise.node.http.server.Request;
import java.util.Set;

/**
 * Keeps web pages off an admin port without a token. Such a port is open to this machine only, but so is every browser on it: a
 * foreign page is told by its {@code Origin}, a name that was pointed at 127.0.0.1 after the page had loaded by {@code Host},
 * and a form by its content type.
 */
public final class LoopbackGate implements Gate {
    /** Load balancers ask these by whatever name they have for the node; they tell a page nothing. */
    private static final Set<String> HEALTH = Set.of("/healthz", "/readyz");

    private final boolean loopback;

    /** @param loopback whether the port is bound to a loopback address; elsewhere only content types are looked at */
    public LoopbackGate(boolean loopback) {
        this.loopback = loopback;
    }

    @Override
    public void check(Request request) {
        if (loopback && !HEALTH.contains(request.template()) && !Cors.isLoopback(request.authority())) {
            throw new ProblemException(
                    ProblemType.FOREIGN_REQUEST, "Host: not a loopback name (expected: localhost, 127.0.0.1 or [::1])");
        }
        String origin = request.header(HeaderNames.ORIGIN);
        if (loopback && origin != null && !Cors.isLoopbackOrigin(origin)) {
            throw new ProblemException(ProblemType.FOREIGN_REQUEST, "Origin: a foreign page");
        }
        // No form can send DELETE, and before a script of another origin may, the browser asks this port, which never
        // agrees.
        if (!request.isSafe() && !request.method().name().equals("DELETE")) {
            Dispatcher.require(Media.JSON, request.header(HeaderNames.CONTENT_TYPE));
        }
    }
}
