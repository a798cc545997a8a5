package dev.likewise.node.security;

import dev.likewise.common.Pem;
import dev.likewise.common.PrivateFiles;
import dev.likewise.common.Trees;
import dev.likewise.node.security.TlsFiles.PemFile;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A private certificate authority for the nodes of a cluster, stored as {@code ca.pem} and {@code ca.key}. Java has no
 * API that creates certificates, so this runs the runtime's {@code keytool}. Bouncy Castle would add 10 MB to
 * every package.
 *
 * <p>All methods block. The message of an {@link IOException} is meant for the operator.
 */
public final class CertificateAuthority {
    private static final int AUTHORITY_DAYS = 20 * 365;
    private static final String LABEL = "[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?";
    /** A name does not end with a number, so that a mistyped IP address is rejected. */
    private static final Pattern HOST_NAME = Pattern.compile("(\\*\\.)?(" + LABEL + "\\.){0,16}(?![0-9]+$)" + LABEL);

    private final Path directory;
    private final TlsFiles files;

    public CertificateAuthority(Path directory) {
        this.directory = directory;
        this.files = pair(directory, "ca");
    }

    /** Whether a certificate can name this: an IP address, or a host name that may start with a wildcard. */
    public static boolean isHost(String host) {
        return isAddress(host) || HOST_NAME.matcher(host).matches();
    }

    private static boolean isAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || (host.matches("[0-9A-Fa-f:.]+") && NetUtil.isValidIpV6Address(host));
    }

    /** Creates the authority unless one of its files exists, and returns whether it has done so. */
    public boolean createIfMissing(String cluster) throws IOException {
        if (files.paths().stream().anyMatch(Files::exists)) {
            return false;
        }
        if (hasIssued()) {
            throw new IOException(directory + " has the certificates of nodes, but no ca.pem and ca.key: restore"
                    + " these, or use another directory for a new authority");
        }
        // Differs from the name of an earlier authority, with which this one shares a file during a rotation.
        String name = "Likewise " + cluster + " " + UUID.randomUUID().toString().substring(0, 8);
        generate(Optional.empty(), name, AUTHORITY_DAYS, List.of("bc:c=ca:true", "ku:c=keyCertSign"), files);
        return true;
    }

    private boolean hasIssued() throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> found = Files.find(directory, 3, (file, attributes) -> file.endsWith("node.pem"))) {
            return found.findAny().isPresent();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /**
     * Writes {@code node.pem}, {@code node.key} and {@code ca.pem} into a directory, and replaces any that exist.
     *
     * @param hosts each accepted by {@link #isHost}
     * @return when the certificate or its authority expires
     */
    public Instant issue(String cluster, String region, List<String> hosts, int days, Path target) throws IOException {
        String names = hosts.stream()
                .map(host -> (isAddress(host) ? ",ip:" : ",dns:") + host)
                .collect(Collectors.joining("", "san=uri:spiffe://" + cluster + "/" + region, ""));
        List<String> extensions = List.of(names, "ku:c=digitalSignature", "eku=serverAuth,clientAuth");
        TlsKeyPair authority = TlsKeyPair.read(files);
        if (authority.chain()[0].getBasicConstraints() < 0
                || !isCurrent(authority.chain()[0])) {
            throw files.certificates()
                    .invalid("has expired or is not a CA's", "a valid CA; another directory gets a new one", null);
        }
        TlsFiles node = pair(target, "node");
        generate(Optional.of(authority), "Likewise node in " + region, days, extensions, node);
        // Not a copy of the file, which may also hold the authority's key.
        PrivateFiles.replace(target.resolve("ca.pem"), pem(authority.chain()));
        return TlsKeyPair.read(node).term().until();
    }

    private static boolean isCurrent(X509Certificate certificate) {
        try {
            certificate.checkValidity();
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static TlsFiles pair(Path directory, String name) {
        return new TlsFiles(
                new PemFile("certificate", directory.resolve(name + ".pem")),
                new PemFile("key", directory.resolve(name + ".key")),
                TlsFiles.CHECK_MILLIS);
    }

    /** The chain includes the signer, so that a node also reports the expiry of its authority. */
    private void generate(Optional<TlsKeyPair> signer, String name, int days, List<String> extensions, TlsFiles target)
            throws IOException {
        String password = UUID.randomUUID().toString();
        // Starts an hour ago, for nodes whose clocks are behind this machine's.
        List<String> options = new ArrayList<>(
                List.of("-genkeypair -alias new -keyalg EC -groupname secp256r1 -startdate -1H".split(" ")));
        options.addAll(List.of("-dname", "CN=" + name, "-validity", Integer.toString(days)));
        extensions.forEach(extension -> options.addAll(List.of("-ext", extension)));
        try {
            Path scratch = Files.createTempDirectory(PrivateFiles.createDirectories(directory), ".keytool");
            try {
                Path file = scratch.resolve("keys.p12");
                if (signer.isPresent()) {
                    save(signer.get(), file, password.toCharArray());
                    options.addAll(List.of("-signer", "ca"));
                }
                keytool(options, file, password);
                KeyStore store = KeyStore.getInstance(file.toFile(), password.toCharArray());
                String key = Pem.encode(
                        "PRIVATE KEY",
                        store.getKey("new", password.toCharArray()).getEncoded());
                PrivateFiles.replace(target.key().path(), key.getBytes(StandardCharsets.US_ASCII));
                PrivateFiles.replace(target.certificates().path(), pem(store.getCertificateChain("new")));
            } finally {
                Trees.remove(scratch);
            }
        } catch (FileSystemException e) {
            throw new IOException(e.getFile() + " cannot be written (expected: a writable directory)", e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Java cannot read its own key store", e);
        }
    }

    private static void save(TlsKeyPair signer, Path file, char[] password)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        // The file may list further authorities after the signer.
        store.setKeyEntry("ca", signer.key(), password, new Certificate[] {signer.chain()[0]});
        try (OutputStream out = PrivateFiles.newOutputStream(file)) {
            store.store(out, password);
        }
    }

    private static void keytool(List<String> options, Path store, String password) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-keystore",
                store.toString(),
                "-storepass:env",
                "PASSWORD");
        builder.command().addAll(options);
        builder.environment().put("PASSWORD", password);
        Process process = builder.redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("keytool has failed: " + output.strip().replaceAll("\\s+", " "));
        }
    }

    private static byte[] pem(Certificate[] certificates) {
        StringBuilder text = new StringBuilder();
        try {
            for (Certificate certificate : certificates) {
                text.append(Pem.encode("CERTIFICATE", certificate.getEncoded()));
            }
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("Java cannot write a certificate that it has read", e);
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }
}
