package dev.likewise.node.runtime.peer;

import dev.likewise.common.ConnectionFailure;
import dev.likewise.crdt.ReplicaId;
import dev.likewise.node.runtime.peer.FrameCodec.MalformedFrame;
import dev.likewise.node.runtime.peer.PeerSettings.CertifiedRegion;
import dev.likewise.node.security.CertificateValidity;
import dev.likewise.replication.proto.Frame;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * Verifies the peer's certificate. The connection becomes active only if the certificate names a region of this
 * cluster, and the peer's {@code Hello} must name the same region. Placed after the decoder in the pipeline. Event loop
 * only.
 */
final class CertificateCheck extends ChannelInboundHandlerAdapter {
    /** The user event fired when the peer does not use TLS. */
    static final Object WITHOUT_TLS = new Object();

    /**
     * The JDK's message for a missing certificate. A client also sends none if this side does not trust its CA. Newer
     * JDKs prefix the message with the alert's name.
     */
    private static final String NO_CERTIFICATE = "Empty client certificate chain";

    private enum State {
        WAITING,
        WITHOUT_TLS,
        CERTIFIED,
        REJECTED
    }

    private final CertifiedRegion self;
    private final CertificateValidity term;
    private final Instant connected;
    private final boolean dialed;
    private final int waitMillis;
    private final Consumer<ConnectionFailure> rejected;
    private State state = State.WAITING;
    private String region;

    /**
     * @param self this node's cluster and region
     * @param term the validity of this node's certificate
     * @param connected when the connection was established
     * @param waitMillis the time limit of the handshake
     * @param rejected receives the reason if the handshake fails, and must close the connection
     */
    CertificateCheck(
            CertifiedRegion self,
            CertificateValidity term,
            Instant connected,
            boolean dialed,
            int waitMillis,
            Consumer<ConnectionFailure> rejected) {
        this.self = self;
        this.term = term;
        this.connected = connected;
        this.dialed = dialed;
        this.waitMillis = waitMillis;
        this.rejected = rejected;
    }

    /** Defers the event until the handshake completes. */
    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        ctx.executor()
                .schedule(
                        () -> {
                            if (state == State.WAITING) {
                                reject(new ConnectionFailure(
                                        ConnectionFailure.Kind.TIMEOUT,
                                        "the TLS handshake timed out after " + waitMillis + " ms"));
                            }
                        },
                        waitMillis,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == WITHOUT_TLS) {
            state = State.WITHOUT_TLS;
            ctx.fireChannelActive();
        } else if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                identify(ctx);
            } else {
                reject(reason(handshake.cause()));
            }
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    private void identify(ChannelHandlerContext ctx) {
        X509Certificate certificate;
        try {
            SslHandler tls = ctx.pipeline().get(SslHandler.class);
            certificate = (X509Certificate) tls.engine().getSession().getPeerCertificates()[0];
        } catch (SSLException e) {
            reject(reason(e));
            return;
        }
        Optional<String> certified = self.regionOf(certificate);
        if (certified.isPresent()) {
            state = State.CERTIFIED;
            region = certified.get();
            ctx.fireChannelActive();
            return;
        }
        String wrong = "a certificate for " + CertifiedRegion.uris(certificate) + " (expected: " + self.uriPrefix()
                + " and the region)";
        if (dialed) {
            reject(new ConnectionFailure(ConnectionFailure.Kind.TLS, "the other side has " + wrong));
        } else {
            // The connection must be active to send the rejection.
            ctx.fireChannelActive();
            rejectInput(ctx, wrong);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (state == State.REJECTED) {
            return;
        }
        if (message instanceof Frame frame) {
            if (state == State.WITHOUT_TLS) {
                rejectInput(
                        ctx,
                        "a connection without TLS (expected: gossip-tls-cert-file and related settings on both nodes)");
                return;
            }
            if (frame.hasHello() && !isInRegion(region, frame.getHello().getReplica())) {
                rejectInput(
                        ctx,
                        "a certificate for " + self.uriPrefix() + region + " presented by "
                                + frame.getHello().getReplica());
                return;
            }
        }
        ctx.fireChannelRead(message);
    }

    /** Accepts a malformed replica id, because the protocol rejects it later. */
    private static boolean isInRegion(String region, String replica) {
        try {
            return ReplicaId.parse(replica).region().equals(region);
        } catch (IllegalArgumentException e) {
            return true;
        }
    }

    private void rejectInput(ChannelHandlerContext ctx, String detail) {
        state = State.REJECTED;
        ctx.fireChannelRead(new MalformedFrame(detail, false));
    }

    private void reject(ConnectionFailure why) {
        if (state != State.REJECTED) {
            state = State.REJECTED;
            rejected.accept(why);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        Throwable real = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
        if (real instanceof SSLException || (real instanceof IOException && state == State.WAITING)) {
            // With TLS 1.3 the client learns only after its handshake that the server rejects its certificate.
            reject(reason(real));
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    /** Adds context that only this side has: its settings and its own certificate. */
    private ConnectionFailure reason(Throwable cause) {
        ConnectionFailure failure = ConnectionFailure.of(cause);
        String reason = failure.reason();
        if (reason.endsWith(NO_CERTIFICATE)) {
            reason = "the other side presented no certificate from a CA in gossip-tls-ca-file";
        } else if (failure.kind() == ConnectionFailure.Kind.NOT_TLS) {
            reason += " (expected: gossip-tls-cert-file and related settings on both nodes)";
        } else if (failure.kind() == ConnectionFailure.Kind.REJECTED
                && term.until().isBefore(connected)) {
            // The peer's TLS alert does not give the reason.
            reason = "this node's certificate expired at " + term.until() + ": renew "
                    + term.file().setting();
        }
        return new ConnectionFailure(failure.kind(), reason);
    }
}
