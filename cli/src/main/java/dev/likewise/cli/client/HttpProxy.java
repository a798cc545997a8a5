package dev.likewise.cli.client;

import dev.likewise.cli.shell.Failure;
import dev.likewise.common.ConnectionFailure;
import dev.likewise.common.HostPort;
import dev.likewise.common.HttpUrl;
import java.net.Authenticator;
import java.net.PasswordAuthentication;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The forward proxy that the environment selects for a server other than a node. It follows the common convention:
 * {@code https_proxy} or {@code http_proxy} by the server's scheme, unless {@code no_proxy} lists the host or one of
 * its domains. Lower-case names win over upper-case ones. Loopback addresses never use a proxy.
 *
 * @param credentials {@code user:password} from the proxy's URL
 */
public record HttpProxy(String host, int port, Optional<String> credentials) {
    private static final String EXPECTED = "http://[USER:PASSWORD@]HOST:PORT";
    private static final String DISABLED_FOR_TUNNELS = "jdk.http.auth.tunneling.disabledSchemes";

    /**
     * Returns the proxy for a server, or empty for a direct connection.
     *
     * @throws Failure if the variable is malformed; the message omits its value, which may contain a password
     */
    public static Optional<HttpProxy> forServer(URI server, Map<String, String> environment) {
        String name = server.getScheme().toLowerCase(Locale.ROOT) + "_proxy";
        String value = variable(name, environment);
        if (value.isEmpty() || isExempt(server.getHost().toLowerCase(Locale.ROOT), environment)) {
            return Optional.empty();
        }
        try {
            URI url = HttpUrl.forLibrary(value.contains("://") ? value : "http://" + value, EXPECTED);
            if (!"http".equalsIgnoreCase(url.getScheme())) {
                throw new IllegalArgumentException(EXPECTED);
            }
            int port = url.getPort() < 0 ? 80 : url.getPort();
            return Optional.of(new HttpProxy(url.getHost(), port, Optional.ofNullable(url.getUserInfo())));
        } catch (IllegalArgumentException e) {
            throw Failure.usage(name.toUpperCase(Locale.ROOT) + ": invalid (expected: " + e.getMessage() + ")");
        }
    }

    private static boolean isExempt(String host, Map<String, String> environment) {
        return HostPort.isLoopback(host)
                || Stream.of(variable("no_proxy", environment)
                                .toLowerCase(Locale.ROOT)
                                .split("[,\\s]+"))
                        .map(entry -> entry.replaceFirst("^\\*?\\.", ""))
                        .anyMatch(entry -> entry.equals("*") || host.equals(entry) || host.endsWith("." + entry));
    }

    private static String variable(String name, Map<String, String> environment) {
        return environment
                .getOrDefault(name, environment.getOrDefault(name.toUpperCase(Locale.ROOT), ""))
                .trim();
    }

    /**
     * Lets this JVM send the credentials to the proxy, including for a tunnel, where the JDK forbids Basic authentication
     * by default. Call it before the first use of an HTTP client's classes, which read that setting only once.
     */
    public void enableAuthentication() {
        if (credentials.isEmpty()) {
            return;
        }
        System.getProperties().putIfAbsent(DISABLED_FOR_TUNNELS, "");
        String[] parts = credentials.get().split(":", 2);
        char[] password = (parts.length == 2 ? parts[1] : "").toCharArray();
        Authenticator.setDefault(new Authenticator() {
            @Override
            protected PasswordAuthentication getPasswordAuthentication() {
                boolean isThisProxy = getRequestorType() == RequestorType.PROXY
                        && host.equalsIgnoreCase(getRequestingHost())
                        && port == getRequestingPort();
                return isThisProxy ? new PasswordAuthentication(parts[0], password) : null;
            }
        });
    }

    /** Explains a failed connection to a server. With a proxy, only the proxy is resolved and dialed from here. */
    public static String explain(Throwable cause, String server, Optional<HttpProxy> proxy) {
        ConnectionFailure failure = ConnectionFailure.of(cause);
        if (proxy.isEmpty()) {
            return failure.describe(server);
        }
        return switch (failure.kind()) {
            case DNS, REFUSED -> failure.describe("the proxy " + proxy.get());
            default -> failure.describe(server + " through the proxy " + proxy.get());
        };
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
