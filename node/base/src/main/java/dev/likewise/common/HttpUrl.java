package dev.likewise.common;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP or HTTPS URL to which this process connects. Container names such as {@code shop_web} resolve like any
 * other, but {@link URI#getHost} returns {@code null} for them, and Java matches no certificate to them. An underscore
 * therefore works only with our own clients and without TLS, and is otherwise rejected here with a remedy.
 *
 * @param host an unresolved name, or an IP address without brackets
 * @param port the scheme's default if the URL has none
 */
public record HttpUrl(URI uri, boolean tls, String host, int port) {
    /** Describes the URL of a server in an error message. */
    public static final String EXPECTED = "http://HOST:PORT or https://HOST:PORT";

    private static final Pattern SYNTAX =
            Pattern.compile("(?i)http(?<tls>s)?://(?:[^/?#@]*@)?(?<host>\\[[^]]+]|[a-z0-9._-]+)(?<port>"
                    + HostPort.OPTIONAL_PORT + ")(?:[/?#].*)?");

    /**
     * Parses the URL of a node or a gateway.
     *
     * @throws IllegalArgumentException if the URL is unusable. The message continues "expected: ", and omits the URL,
     *     which may contain a password.
     */
    public static HttpUrl parse(String text) {
        return parse(text, EXPECTED);
    }

    /**
     * Parses a URL for a library that relies on {@link URI#getHost}, such as Java's HTTP client or the AWS SDK. Throws
     * like {@link #parse(String)}.
     *
     * @param expected the message for a malformed URL
     */
    public static URI forLibrary(String text, String expected) {
        HttpUrl url = parse(text, expected);
        requireNoUnderscore(url.host, "the HTTP client library");
        if (url.uri.getHost() == null) {
            throw new IllegalArgumentException(expected);
        }
        return url.uri;
    }

    private static HttpUrl parse(String text, String expected) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(expected);
        }
        boolean tls = parts.group("tls") != null;
        String host = parts.group("host").replaceAll("[\\[\\]]", "");
        if (tls) {
            requireNoUnderscore(host, "Java's TLS");
        }
        String port = parts.group("port");
        int defaultPort = tls ? 443 : 80;
        try {
            URI ascii = new URI(new URI(text).toASCIIString());
            return new HttpUrl(ascii, tls, host, port.isEmpty() ? defaultPort : Integer.parseInt(port.substring(1)));
        } catch (URISyntaxException e) {
            // Without the cause, which quotes the URL.
            throw new IllegalArgumentException(expected);
        }
    }

    private static void requireNoUnderscore(String host, String rejectedBy) {
        if (host.contains("_")) {
            throw new IllegalArgumentException("a host name without an underscore, which " + rejectedBy
                    + " rejects; give the host a DNS or network alias, or use its IP address");
        }
    }
}
