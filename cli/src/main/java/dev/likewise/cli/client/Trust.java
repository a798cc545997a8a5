package dev.likewise.cli.client;

import dev.likewise.common.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** The certificate authorities that TLS clients trust. Thread-safe. */
public final class Trust {
    /** Java's default authorities. They are slow to load, so they are loaded by the first TLS connection. */
    public static final Trust DEFAULT = new Trust(List.of());

    /** Empty for Java's default authorities. */
    private final List<Certificate> authorities;

    private Trust(List<Certificate> authorities) {
        this.authorities = authorities;
    }

    /**
     * Trusts only the certificates in a file, and certificates that they signed.
     *
     * @param file certificates in PEM, one after the other
     * @throws IOException if it cannot be read
     * @throws CertificateException if it holds none
     */
    public static Trust in(Path file) throws IOException, CertificateException {
        List<Certificate> authorities = Pem.certificates(Files.readAllBytes(file));
        if (authorities.isEmpty()) {
            throw new CertificateException("none in it");
        }
        return new Trust(authorities);
    }

    /**
     * Returns these authorities plus Java's, for servers other than nodes. One {@code --ca-file} applies to all
     * connections of a command, and a private CA for the nodes must not lock out a public service such as Amazon S3.
     */
    public Trust withPublicAuthorities() {
        if (authorities.isEmpty()) {
            return this;
        }
        List<Certificate> all = new ArrayList<>(authorities);
        for (TrustManager manager : DEFAULT.managers()) {
            if (manager instanceof X509TrustManager x509) {
                all.addAll(List.of(x509.getAcceptedIssuers()));
            }
        }
        return new Trust(all);
    }

    /** Returns the authorities as trust managers. */
    public TrustManager[] managers() {
        try {
            KeyStore store = null;
            if (!authorities.isEmpty()) {
                store = KeyStore.getInstance(KeyStore.getDefaultType());
                store.load(null, null);
                for (Certificate authority : authorities) {
                    store.setCertificateEntry("authority-" + store.size(), authority);
                }
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory.getTrustManagers();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Java cannot load its trust store", e);
        }
    }

    /** Returns a TLS context that trusts the authorities. */
    public SSLContext context() {
        try {
            if (authorities.isEmpty()) {
                return SSLContext.getDefault();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, managers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java lacks TLS", e);
        }
    }
}
