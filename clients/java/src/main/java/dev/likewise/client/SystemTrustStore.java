package dev.likewise.client;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.KeyStoreSpi;
import java.security.Provider;
import java.security.Security;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A read-only key store of Java's certificate authorities and those of the operating system, which it finds as OpenSSL
 * does. As the JVM's default trust store, it applies to every library, and is loaded by the first TLS connection.
 */
public final class SystemTrustStore extends KeyStoreSpi {
    private static final String TYPE = "LikewiseSystem";
    private static final String PROPERTY = "javax.net.ssl.trustStore";

    /** Those of Debian and Ubuntu, of Red Hat (two), of SUSE, and of macOS. */
    private static final List<String> BUNDLES = List.of(
            "/etc/ssl/certs/ca-certificates.crt",
            "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
            "/etc/pki/tls/certs/ca-bundle.crt",
            "/etc/ssl/ca-bundle.pem",
            "/etc/ssl/cert.pem");

    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----");

    private final Map<String, Certificate> authorities = new TreeMap<>();

    private SystemTrustStore() {}

    /**
     * Makes this the default trust store of the whole JVM, unless its options name one. The commands of Likewise call
     * it before their first TLS connection; the client itself never does.
     */
    public static void install() {
        if (System.getProperty(PROPERTY) == null && System.getProperty(PROPERTY + "Type") == null) {
            Security.addProvider(new StoreProvider());
            System.setProperty(PROPERTY + "Type", TYPE);
        }
    }

    /** @param cacerts Java's own trust store */
    @Override
    public void engineLoad(InputStream cacerts, char[] password) throws IOException {
        try {
            KeyStore own = KeyStore.getInstance(KeyStore.getDefaultType());
            own.load(cacerts, password);
            for (String alias : Collections.list(own.aliases())) {
                authorities.put(alias, own.getCertificate(alias));
            }
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            systemFiles().forEach(file -> add(file, factory));
        } catch (GeneralSecurityException e) {
            throw new IOException("Java cannot load its trust store", e);
        }
    }

    private static List<Path> systemFiles() {
        List<Path> files = new ArrayList<>();
        String bundle = System.getenv().getOrDefault("SSL_CERT_FILE", "");
        if (bundle.isEmpty()) {
            BUNDLES.stream().map(Path::of).filter(Files::exists).findFirst().ifPresent(files::add);
        } else {
            files.add(Path.of(bundle));
        }
        for (String directory : System.getenv().getOrDefault("SSL_CERT_DIR", "").split(File.pathSeparator, -1)) {
            if (!directory.isEmpty()) {
                try (Stream<Path> entries = Files.list(Path.of(directory))) {
                    entries.filter(Files::isRegularFile).forEach(files::add);
                } catch (IOException e) {
                    warn(directory, e);
                }
            }
        }
        return files;
    }

    /** One certificate that Java cannot parse must not cost the others. */
    private void add(Path file, CertificateFactory factory) {
        try {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            for (MatchResult block : CERTIFICATE.matcher(text).results().toList()) {
                try (InputStream in = new ByteArrayInputStream(block.group().getBytes(StandardCharsets.ISO_8859_1))) {
                    authorities.put(file + ":" + block.start(), factory.generateCertificate(in));
                } catch (CertificateException e) {
                    warn(file, e);
                }
            }
        } catch (IOException e) {
            warn(file, e);
        }
    }

    private static void warn(Object source, Exception cause) {
        System.getLogger(SystemTrustStore.class.getName())
                .log(Level.WARNING, "Skipping unreadable CA certificates in " + source + ": " + cause);
    }

    @Override
    public Enumeration<String> engineAliases() {
        return Collections.enumeration(authorities.keySet());
    }

    @Override
    public Certificate engineGetCertificate(String alias) {
        return authorities.get(alias);
    }

    @Override
    public boolean engineContainsAlias(String alias) {
        return authorities.containsKey(alias);
    }

    @Override
    public boolean engineIsCertificateEntry(String alias) {
        return authorities.containsKey(alias);
    }

    @Override
    public int engineSize() {
        return authorities.size();
    }

    @Override
    public boolean engineIsKeyEntry(String alias) {
        return false;
    }

    @Override
    public Key engineGetKey(String alias, char[] password) {
        return null;
    }

    @Override
    public Certificate[] engineGetCertificateChain(String alias) {
        return null;
    }

    @Override
    public Date engineGetCreationDate(String alias) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String engineGetCertificateAlias(Certificate certificate) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void engineSetKeyEntry(String alias, Key key, char[] password, Certificate[] chain) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void engineSetKeyEntry(String alias, byte[] key, Certificate[] chain) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void engineSetCertificateEntry(String alias, Certificate certificate) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void engineDeleteEntry(String alias) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void engineStore(OutputStream stream, char[] password) {
        throw new UnsupportedOperationException();
    }

    private static final class StoreProvider extends Provider {
        private static final long serialVersionUID = 1L;

        StoreProvider() {
            super(TYPE, "1", "The certificate authorities of Java and of the operating system");
            putService(new Service(this, "KeyStore", TYPE, SystemTrustStore.class.getName(), null, null) {
                @Override
                public Object newInstance(Object parameter) {
                    return new SystemTrustStore();
                }
            });
        }
    }
}
