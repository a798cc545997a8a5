package dev.likewise.node.security;

import java.nio.file.Path;
import java.util.List;

/**
 * The files of a certificate and its key.
 *
 * @param certificates the chain in PEM, the own certificate first
 * @param key the private key in PEM: PKCS#8, not encrypted
 * @param checkMillis how often to look for changes
 */
public record TlsFiles(PemFile certificates, PemFile key, long checkMillis) {
    public static final long CHECK_MILLIS = 10_000;

    public List<Path> paths() {
        return List.of(certificates.path(), key.path());
    }
}
