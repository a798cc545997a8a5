package dev.likewise.client;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/** A node, a gateway or a load balancer. Its {@link Router} guards the mutable fields. */
final class Endpoint {
    private final URI url;

    /** Empty until the first ping has succeeded. */
    String region = "";

    long latencyNanos = Long.MAX_VALUE;

    /** Whether it is avoided until it responds to a ping. */
    boolean isFailing;

    /** The number of calls that it has failed with a 5xx since it last served one. */
    int failedCalls;

    /** The number of times that it has been probed since it last served a call. */
    int probes;

    Endpoint(URI url) {
        this.url = url;
    }

    /** Returns a base URL without trailing slashes, or empty if the string is not one. */
    static Optional<URI> parse(String text) {
        try {
            URI url = new URI(text.replaceFirst("/+$", ""));
            boolean isHttp = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
            boolean hasExtras = url.getUserInfo() != null || url.getQuery() != null || url.getFragment() != null;
            return isHttp && url.getHost() != null && !hasExtras ? Optional.of(url) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    URI url() {
        return url;
    }
}
