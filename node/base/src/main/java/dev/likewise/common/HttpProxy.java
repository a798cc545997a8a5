package dev.likewise.common;

import java.net.Authenticator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The forward proxy that the environment selects for a server other than a node. It follows the common convention:
 * {@code https_proxy} or {@code http_proxy} by the server's scheme, unless {@code no_proxy} lists the host, with or
 * without its port, one of its domains, or a block that contains its literal address. Lower-case names win over
 * upper-case ones. Loopback addresses never use a proxy.
 *
 * @param credentials {@code user:password} from the proxy's URL
 */
public record HttpProxy(String host, int port, Optional<String> credentials) {
    private static final String EXPECTED = "http://[USER:PASSWORD@]HOST:PORT";
    private static final String DISABLED_FOR_TUNNELS = "jdk.http.auth.tunneling.disabledSchemes";

    /**
     * Returns the proxy for a server, or empty for a direct connection.
     *
     * @param invalid creates the exception for a malformed variable; its message omits the value, which may contain a
     *     password
     */
    public static <E extends Exception> Optional<HttpProxy> forServer(
            URI server, Map<String, String> environment, Function<String, E> invalid) throws E {
        String name = server.getScheme().toLowerCase(Locale.ROOT) + "_proxy";
        String value = variable(name, environment);
        if (value.isEmpty() || isExempt(server, environment)) {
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
            throw invalid.apply(name.toUpperCase(Locale.ROOT) + ": invalid (expected: " + e.getMessage() + ")");
        }
    }

    private static boolean isExempt(URI server, Map<String, String> environment) {
        String host = server.getHost().toLowerCase(Locale.ROOT);
        HttpUrl url = HttpUrl.parse(server.toString());
        return HostPort.isLoopback(host)
                || Stream.of(variable("no_proxy", environment)
                                .toLowerCase(Locale.ROOT)
                                .split("[,\\s]+"))
                        .map(entry -> entry.replaceFirst("^\\*?\\.", "").replaceFirst(":" + url.port() + "$", ""))
                        .anyMatch(entry -> entry.equals("*")
                                || host.equals(entry)
                                || host.endsWith("." + entry)
                                || blockContains(entry, url.host()));
    }

    private static boolean blockContains(String block, String host) {
        try {
            InetAddress address = AddressBlock.address(host);
            return address != null && AddressBlock.parse(block).contains(address);
        } catch (IllegalArgumentException notABlock) {
            return false;
        }
    }

    private static String variable(String name, Map<String, String> environment) {
        return environment
                .getOrDefault(name, environment.getOrDefault(name.toUpperCase(Locale.ROOT), ""))
                .trim();
    }

    /**
     * Lets this JVM send credentials for a tunnel, where the JDK forbids Basic authentication by default. Call it before
     * the first use of an HTTP client's classes, which read that setting only once.
     */
    public static void allowCredentialsForTunnels() {
        System.getProperties().putIfAbsent(DISABLED_FOR_TUNNELS, "");
    }

    /** Like {@link #allowCredentialsForTunnels}, and also answers this proxy's challenges to a URL connection. */
    public void enableAuthentication() {
        if (credentials.isEmpty()) {
            return;
        }
        allowCredentialsForTunnels();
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

    /** Returns a selector that sends all requests of a client to this proxy. */
    public ProxySelector selector() {
        return ProxySelector.of(InetSocketAddress.createUnresolved(host, port));
    }

    /**
     * Returns the header with the credentials, if there are any. An authenticator would make Java's client drop a
     * request's own {@code Authorization} header.
     */
    public Map<String, String> headers() {
        return credentials
                .map(pair -> pair.contains(":") ? pair : pair + ":")
                .map(pair -> Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)))
                .map(encoded -> Map.of("Proxy-Authorization", "Basic " + encoded))
                .orElse(Map.of());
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
