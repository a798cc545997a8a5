package dev.likewise.node.net;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.crypto.BadPaddingException;
import javax.net.ssl.SSLException;

/**
 * Why a connection failed, in words for an operator.
 *
 * @param reason a phrase in lower case, without addresses, so that a repeated failure has the same text
 */
public record LinkFailure(Kind kind, String reason) {
    private static final String ALERT = "Received fatal alert: ";
    private static final int CAUSES_MAX = 10;

    /** What an operator has to look at. */
    public enum Kind {
        /** DNS, a timeout, a reset or a closed connection. No setting is known to be wrong. */
        NETWORK,
        /** This side does not trust the other side's certificate, or the certificate is for another host. */
        UNTRUSTED_CERTIFICATE,
        /** The other side has rejected this side's certificate. */
        REJECTED_CERTIFICATE,
        /** The other side does not speak TLS. */
        NOT_TLS,
        /** Any other failure of TLS, such as an expired certificate or another protocol version. */
        TLS
    }

    /** Names the cause of an exception from the resolver, a socket or a TLS handshake. */
    public static LinkFailure of(Throwable thrown) {
        List<Throwable> causes = Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .toList();
        Throwable root = causes.get(causes.size() - 1);
        String message =
                Objects.requireNonNullElse(root.getMessage(), root.getClass().getSimpleName());
        if (root instanceof UnknownHostException) {
            return new LinkFailure(Kind.NETWORK, "DNS lookup failed: " + message);
        }
        if (root instanceof ClosedChannelException) {
            return new LinkFailure(Kind.NETWORK, "the other side closed the connection before the handshake ended");
        }
        if (causes.stream().anyMatch(cause -> cause instanceof SSLException)) {
            return ofTls(root, message, causes.stream().anyMatch(cause -> cause instanceof CertificateException));
        }
        // Netty adds the system call, the error number and the address.
        return new LinkFailure(
                Kind.NETWORK,
                message.toLowerCase(Locale.ROOT)
                        .replaceFirst("^.*failed( with error\\(-?[0-9]+\\))?: ", "")
                        .replaceFirst(": [^ ]*/[^ ]*$", ""));
    }

    private static LinkFailure ofTls(Throwable root, String message, boolean aboutCertificate) {
        if (root instanceof SslHandshakeTimeoutException) {
            return new LinkFailure(Kind.NETWORK, "the TLS " + message);
        }
        // A peer that gives up before it has the handshake keys sends its alert unencrypted, so decryption fails.
        if (root instanceof BadPaddingException
                || message.contains("close_notify")
                || message.contains("user_canceled")) {
            return new LinkFailure(Kind.NETWORK, "the other side aborted the TLS handshake, probably after a timeout");
        }
        if (root instanceof NotSslRecordException) {
            return new LinkFailure(Kind.NOT_TLS, "the other side does not speak TLS");
        }
        if (root instanceof CertificateExpiredException) {
            return new LinkFailure(Kind.TLS, "the other side's certificate has expired (" + message + "): renew it");
        }
        if (root instanceof CertificateNotYetValidException) {
            return new LinkFailure(
                    Kind.TLS, "the other side's certificate is not valid yet (" + message + "): check both clocks");
        }
        if (aboutCertificate) {
            return new LinkFailure(
                    Kind.UNTRUSTED_CERTIFICATE, "the other side's certificate is not trusted: " + message);
        }
        int start = message.indexOf(ALERT);
        String alert = start < 0 ? "" : message.substring(start + ALERT.length());
        if (alert.contains("certificate") || alert.equals("unknown_ca")) {
            return new LinkFailure(
                    Kind.REJECTED_CERTIFICATE, "the other side does not take this node's certificate: " + alert);
        }
        return new LinkFailure(Kind.TLS, "TLS: " + message);
    }
}
