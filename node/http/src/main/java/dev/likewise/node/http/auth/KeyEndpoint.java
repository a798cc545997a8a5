package dev.likewise.node.http.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.proc.SecurityContext;
import dev.likewise.common.ConnectionFailure;
import dev.likewise.common.HttpProxy;
import dev.likewise.common.HttpUrl;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.json.Json;
import dev.likewise.node.net.BoundedCalls;
import dev.likewise.node.security.TlsFiles.PemFile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Downloads the identity provider's public keys, from {@code jwt-jwks-url} or by OpenID Connect Discovery 1.0. Nimbus's
 * own download is not used, because it has no time limit for a response that trickles in. Not thread-safe.
 */
final class KeyEndpoint implements JWKSetSource<SecurityContext> {
    /** The member of a fetched set that counts the keys in the response, including unusable ones. */
    static final String LISTED = "listed";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DISCOVERY_TTL = Duration.ofHours(1);

    /** Enough for {@link KeySet#KEYS_MAX} keys with their certificates. */
    private static final int BYTES_MAX = 512 << 10;

    private final JwtSettings settings;
    private final Optional<SSLContext> tls;

    /** The discovery document and the keys may be on different hosts, of which only one needs a proxy. */
    private final Map<Optional<HttpProxy>, HttpClient> clients = new HashMap<>();

    /** The result of the last discovery; {@code null} after a failure. */
    private URI discovered;

    private long discoveredMillis;

    private record Metadata(String issuer, String jwksUri) {}

    /** @throws IOException if {@code jwt-ca-file} cannot be used */
    KeyEndpoint(JwtSettings settings) throws IOException {
        this.settings = settings;
        this.tls = tls(settings);
    }

    private HttpClient newClient(Optional<HttpProxy> proxy) {
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(TIMEOUT)
                .followRedirects(HttpClient.Redirect.NORMAL);
        tls.ifPresent(builder::sslContext);
        proxy.map(HttpProxy::selector).ifPresent(builder::proxy);
        return builder.build();
    }

    /** Reads {@code jwt-ca-file}, if it is set. Blocks. */
    static Optional<SSLContext> tls(JwtSettings settings) throws IOException {
        if (settings.caFile().isEmpty()) {
            return Optional.empty();
        }
        PemFile file = new PemFile("jwt-ca-file", settings.caFile().get());
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate authority : file.certificates("certificates in PEM")) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return Optional.of(context);
        } catch (GeneralSecurityException e) {
            throw file.invalid("cannot be used", "certificates in PEM", e);
        }
    }

    /** Returns the first URL that is requested. */
    URI url() {
        return URI.create(settings.jwksUrl()
                .orElseGet(() -> issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration"));
    }

    /** Identifies the settings with which keys are fetched. */
    String source() {
        return url() + " " + settings.claims().issuer().orElse("") + " "
                + settings.caFile().map(Path::toString).orElse("");
    }

    private String issuer() {
        return settings.claims().issuer().orElseThrow();
    }

    /**
     * Downloads the keys. Blocks for at most ten seconds.
     *
     * @param nowMillis a monotonic time
     * @throws KeySourceException with a message that names the setting, the URL and the remedy
     */
    @Override
    public JWKSet getJWKSet(JWKSetCacheRefreshEvaluator always, long nowMillis, SecurityContext none)
            throws KeySourceException {
        try {
            if (discovered == null || nowMillis - discoveredMillis > DISCOVERY_TTL.toMillis()) {
                discovered = settings.jwksUrl().isPresent() ? url() : discover();
                discoveredMillis = nowMillis;
            }
            return keys(discovered);
        } catch (KeySourceException e) {
            discovered = null;
            throw e;
        }
    }

    private URI discover() throws KeySourceException {
        try {
            Metadata metadata = Json.read(get(url()), Metadata.class);
            if (!metadata.issuer().equals(issuer())) {
                String named = metadata.issuer().matches("[!-~]{1,255}") ? metadata.issuer() : "another issuer";
                throw failure(
                        url(),
                        "describes " + named + ", not " + issuer()
                                + ": set jwt-issuer to exactly the iss of your tokens");
            }
            URI keys = HttpUrl.forLibrary(metadata.jwksUri(), "a URL");
            boolean losesTls = url().getScheme().equalsIgnoreCase("https")
                    && !keys.getScheme().equalsIgnoreCase("https");
            if (losesTls || (JwtSettings.isProtected(url()) && !JwtSettings.isProtected(keys))) {
                throw failure(url(), "publishes its keys without TLS: set jwt-jwks-url to their HTTPS URL");
            }
            return keys;
        } catch (IllegalArgumentException e) {
            throw failure(
                    url(), "is not an OpenID Connect discovery document: correct jwt-issuer, or set jwt-jwks-url");
        }
    }

    /** Parses each key separately, because an odd one must not prevent the rotation or withdrawal of the others. */
    private JWKSet keys(URI url) throws KeySourceException {
        JsonNode listed;
        try {
            listed = Json.reader(JsonNode.class).readTree(get(url)).path("keys");
        } catch (IOException e) {
            listed = MissingNode.getInstance();
        }
        if (listed.size() > KeySet.KEYS_MAX) {
            throw failure(url, "has more than " + KeySet.KEYS_MAX + " keys: remove old keys at the provider");
        }
        List<JWK> keys = listed.valueStream().flatMap(KeyEndpoint::parse).toList();
        if (!listed.isArray() || (keys.isEmpty() && !listed.isEmpty())) {
            throw failure(url, "is not a JWK set: check the URL and the provider");
        }
        // Anyone can sign with a secret or a private key that has been published.
        return new JWKSet(keys.stream().filter(key -> !key.isPrivate()).toList(), Map.of(LISTED, listed.size()));
    }

    private static Stream<JWK> parse(JsonNode key) {
        try {
            return Stream.of(JWK.parse(key.toString()));
        } catch (ParseException | RuntimeException e) {
            return Stream.empty();
        }
    }

    private byte[] get(URI url) throws KeySourceException {
        Optional<HttpProxy> proxy = proxy(url);
        HttpRequest.Builder request = HttpRequest.newBuilder(url)
                .header("Accept", "application/json, application/jwk-set+json")
                .header("Cache-Control", "no-cache");
        proxy.ifPresent(chosen -> chosen.headers().forEach(request::header));
        try {
            return BoundedCalls.send(
                            clients.computeIfAbsent(proxy, this::newClient),
                            request.build(),
                            BYTES_MAX,
                            TIMEOUT.toMillis())
                    .get();
        } catch (ExecutionException e) {
            ConnectionFailure cause = ConnectionFailure.of(e);
            String remedy = cause.kind() == ConnectionFailure.Kind.UNTRUSTED
                    ? "set jwt-ca-file to the certificate of its CA"
                    : cause.reason().equals("status 404")
                            ? "correct the URL"
                            : cause.kind().remedy();
            String route = proxy.map(chosen -> " through the proxy " + chosen).orElse("");
            throw failure(
                    url,
                    "cannot be fetched" + route + " (" + cause.reason() + "): " + remedy
                            + (proxy.isPresent() ? ", or list the host in NO_PROXY" : ""));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure(url, "cannot be fetched during shutdown");
        }
    }

    private Optional<HttpProxy> proxy(URI url) throws KeySourceException {
        return HttpProxy.forServer(url, System.getenv(), issue -> failure(url, "cannot be fetched: " + issue));
    }

    private KeySourceException failure(URI url, String issue) {
        String withoutProvider =
                settings.secretFile().isPresent() && settings.jwksUrl().isEmpty()
                        ? "; if you sign all tokens with jwt-secret-file, set jwt-jwks-url=disabled"
                        : "";
        return new KeySourceException(
                settings.providerSetting().orElseThrow() + ": " + url + " " + issue + withoutProvider);
    }

    /** Returns why these keys are of no use, or empty if at least one is usable. */
    Optional<String> whyUnusable(KeySet keys) {
        return Optional.of(
                        settings.providerSetting().orElseThrow() + ": " + url() + " offers no usable public key:"
                                + " enable asymmetric signing keys at the provider, or set jwt-secret-file and jwt-jwks-url=disabled")
                .filter(unused -> keys.size() == 0);
    }

    @Override
    public void close() {
        // A client closes its connections when it is garbage collected.
    }
}
