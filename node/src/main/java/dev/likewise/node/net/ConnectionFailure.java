package dev.likewise.node.net;

import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Why a request to another server failed before there was a response. Client libraries bury the cause in a chain of
 * exceptions, and often without a message.
 *
 * @param reason a few words in lower case, such as {@code connection refused}
 */
public record ConnectionFailure(Kind kind, String reason) {
    /** The causes that have different remedies. */
    public enum Kind {
        DNS("check the host name and this machine's DNS"),
        REFUSED("check the port, and that the server is running"),
        TIMEOUT("check the address, the firewalls on the way, and the server's load"),
        UNTRUSTED("give the certificate of its CA with --ca-file"),
        HOST_NAME("use a host name that the certificate lists"),
        EXPIRED("renew the certificate, or correct this machine's clock"),
        NOT_TLS("check the port, or connect without TLS"),
        PROXY("check the proxy's address, credentials and rules"),
        OTHER("check the address and the server's log");

        private final String remedy;

        Kind(String remedy) {
            this.remedy = remedy;
        }

        /** Advice for the user of a command. */
        public String remedy() {
            return remedy;
        }
    }

    /** The JDK has no exception types for these causes, so their messages are the only evidence. */
    private static final Pattern WRONG_NAME = Pattern.compile("No (subject alternative|name matching).*");

    private static final Pattern PLAIN_TEXT = Pattern.compile(".*[Uu]nrecognized SSL message.*");
    private static final Pattern TUNNEL = Pattern.compile("(?:Tunnel failed|Unable to tunnel).*?\\b([0-9]{3})\\b.*");

    /** Classifies an exception by the innermost of its causes that is recognised. */
    public static ConnectionFailure of(Throwable failure) {
        List<Throwable> chain = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(20)
                .toList();
        for (int i = chain.size() - 1; i >= 0; i--) {
            Optional<ConnectionFailure> known = recognise(chain.get(i));
            if (known.isPresent()) {
                return known.get();
            }
        }
        Throwable root = chain.get(chain.size() - 1);
        String prefix = chain.stream().anyMatch(SSLException.class::isInstance) ? "TLS failed: " : "";
        return new ConnectionFailure(Kind.OTHER, prefix + message(root));
    }

    private static Optional<ConnectionFailure> recognise(Throwable e) {
        String message = String.valueOf(e.getMessage());
        if (e instanceof UnknownHostException || e instanceof UnresolvedAddressException) {
            return known(Kind.DNS, "unknown host");
        }
        if (e instanceof SocketTimeoutException
                || e instanceof HttpTimeoutException
                || e instanceof TimeoutException
                || (e instanceof ConnectException && message.contains("timed out"))) {
            return known(Kind.TIMEOUT, "timed out");
        }
        if (e instanceof ConnectException && (e.getMessage() == null || message.contains("refused"))) {
            return known(Kind.REFUSED, "connection refused");
        }
        if (e instanceof CertificateExpiredException) {
            return known(Kind.EXPIRED, "its TLS certificate has expired");
        }
        if (e instanceof CertificateNotYetValidException) {
            return known(Kind.EXPIRED, "its TLS certificate is not valid yet");
        }
        if (e instanceof CertPathBuilderException || e instanceof CertPathValidatorException) {
            return known(Kind.UNTRUSTED, "its TLS certificate is not trusted");
        }
        if (e instanceof CertificateException && WRONG_NAME.matcher(message).matches()) {
            return known(Kind.HOST_NAME, "its TLS certificate is for another host name");
        }
        if (e instanceof SSLException && PLAIN_TEXT.matcher(message).matches()) {
            return known(Kind.NOT_TLS, "it does not use TLS on this port");
        }
        if (e instanceof ProtocolException) {
            // The message quotes the response, which may echo a user's data.
            return known(Kind.OTHER, "the response is not valid HTTP");
        }
        Matcher tunnel = TUNNEL.matcher(message);
        return tunnel.matches()
                ? known(Kind.PROXY, "the proxy refused the tunnel with status " + tunnel.group(1))
                : Optional.empty();
    }

    private static Optional<ConnectionFailure> known(Kind kind, String reason) {
        return Optional.of(new ConnectionFailure(kind, reason));
    }

    private static String message(Throwable e) {
        String message = Objects.requireNonNullElse(e.getMessage(), "");
        return message.isEmpty()
                ? e.getClass().getSimpleName()
                : message.substring(0, 1).toLowerCase(Locale.ROOT) + message.substring(1);
    }

    /** {@code could not reach SERVER (reason): remedy}. */
    public String sentence(String server) {
        return "could not reach " + server + " (" + reason + "): " + kind.remedy();
    }
}
