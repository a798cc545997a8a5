package dev.likewise.common;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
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
import javax.crypto.BadPaddingException;
import javax.net.ssl.SSLException;

/**
 * The reason why a connection or request failed before there was a response. Client libraries bury the cause in a chain
 * of exceptions, often without a message.
 *
 * @param reason a phrase such as {@code connection refused}; it contains no addresses, so that repeated failures
 *     compare equal
 */
public record ConnectionFailure(Kind kind, String reason) {
    /** The causes that have different remedies. */
    public enum Kind {
        DNS("check the host name and this machine's DNS"),
        REFUSED("check the port, and that the server is running"),
        TIMEOUT("check the address, the firewalls on the way, and the server's load"),
        /** Any other failure below TLS, such as a reset. */
        NETWORK("check the address and the server's log"),
        PROXY("check the proxy's address, credentials and rules"),
        /** This side does not trust the other side's certificate. */
        UNTRUSTED("specify the certificate of its CA with --ca-file"),
        HOST_NAME("use a host name that the certificate lists"),
        EXPIRED("renew the certificate, or correct this machine's clock"),
        /** The other side does not accept this side's certificate. */
        REJECTED("check which client certificates the server requires"),
        NOT_TLS("check the port, or connect without TLS"),
        /** Any other failure of TLS, such as an unsupported protocol version. */
        TLS("check the server's TLS settings and its log");

        private final String remedy;

        Kind(String remedy) {
            this.remedy = remedy;
        }

        /** Advice for the user of a command. */
        public String remedy() {
            return remedy;
        }

        /**
         * Returns whether either side's TLS settings or certificates are wrong, in which case retrying does not help.
         */
        public boolean isTls() {
            return switch (this) {
                case DNS, REFUSED, TIMEOUT, NETWORK, PROXY -> false;
                case UNTRUSTED, HOST_NAME, EXPIRED, REJECTED, NOT_TLS, TLS -> true;
            };
        }
    }

    private static final int CAUSES_MAX = 20;

    // The JDK has no exception types for these causes, so their messages are the only evidence.
    private static final Pattern WRONG_NAME = Pattern.compile("No (subject alternative|name matching).*");
    private static final Pattern UNDERSCORE = Pattern.compile("Illegal given domain name: .*_.*");
    private static final Pattern PLAIN_TEXT = Pattern.compile(".*[Uu]nrecognized SSL message.*");
    private static final Pattern CERTIFICATE_ALERT =
            Pattern.compile(".*Received fatal alert: (\\w*certificate\\w*|unknown_ca)");
    private static final Pattern TUNNEL = Pattern.compile("(?:Tunnel failed|Unable to tunnel).*?\\b([0-9]{3})\\b.*");

    /** Classifies an exception by the innermost of its causes that is recognized. */
    public static ConnectionFailure of(Throwable failure) {
        List<Throwable> chain = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
        for (int i = chain.size() - 1; i >= 0; i--) {
            Throwable cause = chain.get(i);
            Optional<ConnectionFailure> known = ofTls(cause).or(() -> ofNetwork(cause));
            if (known.isPresent()) {
                return known.get();
            }
        }
        Throwable root = chain.get(chain.size() - 1);
        String message = message(root).isEmpty() ? root.getClass().getSimpleName() : message(root);
        if (chain.stream().anyMatch(SSLException.class::isInstance)) {
            return new ConnectionFailure(Kind.TLS, "TLS failed: " + message);
        }
        if (root instanceof ClosedChannelException) {
            return new ConnectionFailure(Kind.NETWORK, "the other side closed the connection");
        }
        // Netty adds the system call, the error number and the address.
        String bare = message.replaceFirst("^.*failed( with error\\(-?[0-9]+\\))?: ", "")
                .replaceFirst(": [^ ]*/[^ ]*$", "");
        return new ConnectionFailure(Kind.NETWORK, bare.toLowerCase(Locale.ROOT));
    }

    private static Optional<ConnectionFailure> ofNetwork(Throwable e) {
        String message = message(e);
        if (e instanceof UnknownHostException || e instanceof UnresolvedAddressException) {
            return known(Kind.DNS, "DNS lookup failed" + (message.isEmpty() ? "" : ": " + message));
        }
        if (e instanceof SocketTimeoutException
                || e instanceof HttpTimeoutException
                || e instanceof TimeoutException
                || (e instanceof ConnectException && message.contains("timed out"))) {
            return known(Kind.TIMEOUT, "timed out");
        }
        if (e instanceof ConnectException && (message.isEmpty() || message.contains("refused"))) {
            return known(Kind.REFUSED, "connection refused");
        }
        if (e instanceof ProtocolException) {
            // The message quotes the response, which may echo a user's data.
            return known(Kind.NETWORK, "the response is not valid HTTP");
        }
        Matcher tunnel = TUNNEL.matcher(message);
        return tunnel.matches()
                ? known(Kind.PROXY, "the proxy rejected the tunnel with status " + tunnel.group(1))
                : Optional.empty();
    }

    private static Optional<ConnectionFailure> ofTls(Throwable e) {
        String message = message(e);
        if (e instanceof CertificateExpiredException) {
            return known(Kind.EXPIRED, "the other side's certificate has expired");
        }
        if (e instanceof CertificateNotYetValidException) {
            return known(Kind.EXPIRED, "the other side's certificate is not valid yet");
        }
        if (UNDERSCORE.matcher(message).matches()) {
            return known(Kind.HOST_NAME, "Java's TLS rejects the underscore in the host name, which needs an alias");
        }
        if (e instanceof CertificateException) {
            return WRONG_NAME.matcher(message).matches()
                    ? known(Kind.HOST_NAME, "the other side's certificate is for another host name")
                    : known(Kind.UNTRUSTED, "the other side's certificate is not trusted");
        }
        if (e instanceof SslHandshakeTimeoutException) {
            return known(Kind.TIMEOUT, "the TLS " + message);
        }
        // A peer that aborts before it has the handshake keys sends its alert unencrypted, so decryption fails.
        if (e instanceof BadPaddingException || message.contains("close_notify") || message.contains("user_canceled")) {
            return known(Kind.TIMEOUT, "the other side aborted the TLS handshake, probably after a timeout");
        }
        if (e instanceof NotSslRecordException || PLAIN_TEXT.matcher(message).matches()) {
            return known(Kind.NOT_TLS, "the other side does not speak TLS");
        }
        Matcher alert = CERTIFICATE_ALERT.matcher(message);
        return alert.matches()
                ? known(Kind.REJECTED, "the other side does not accept our certificate: " + alert.group(1))
                : Optional.empty();
    }

    private static Optional<ConnectionFailure> known(Kind kind, String reason) {
        return Optional.of(new ConnectionFailure(kind, reason));
    }

    private static String message(Throwable e) {
        return Objects.requireNonNullElse(e.getMessage(), "");
    }

    /** Returns a message of the form {@code could not reach SERVER (reason): remedy}. */
    public String describe(String server) {
        return "could not reach " + server + " (" + reason + "): " + kind.remedy();
    }
}
