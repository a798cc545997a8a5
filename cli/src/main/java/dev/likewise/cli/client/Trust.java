package dev.likewise.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Which certificates to trust. Safe for all threads. */
public final class Trust {
    /** The certificates that Java trusts. They are slow to load, so only the first HTTPS connection loads them. */
    public static final Trust USUAL = new Trust(() -> (SSLSocketFactory) SSLSocketFactory.getDefault());

    private final Supplier<SSLSocketFactory> sockets;

    private Trust(Supplier<SSLSocketFactory> sockets) {
        this.sockets = sockets;
    }

    /**
     * Trusts only the certificates in a file, and certificates that they signed.
     *
     * @param file certificates in PEM, one after the other
     * @throws IOException if it cannot be read
     * @throws CertificateException if it holds none
     */
    public static Trust in(Path file) throws IOException, CertificateException {
        try (InputStream pem = Files.newInputStream(file)) {
            Collection<? extends Certificate> signers =
                    CertificateFactory.getInstance("X.509").generateCertificates(pem);
            if (signers.isEmpty()) {
                throw new CertificateException("none in it");
            }
            return new Trust(contextOf(signers)::getSocketFactory);
        }
    }

    private static SSLContext contextOf(Collection<? extends Certificate> signers) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate signer : signers) {
                store.setCertificateEntry("signer-" + store.size(), signer);
            }
            TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers.getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Java lacks its default key store or TLS", e);
        }
    }

    SSLSocketFactory sockets() {
        return sockets.get();
    }
}
