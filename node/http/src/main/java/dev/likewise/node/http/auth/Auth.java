package dev.likewise.node.http.auth;

import com.github.benmanes.caffeine.cache.Ticker;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.config.AuthSettings;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.config.AuthSettings.VisitorSettings;
import dev.likewise.node.http.server.Dispatcher.Authenticator;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.http.server.Request;
import dev.likewise.node.http.server.Role;
import dev.likewise.node.http.server.RouteSpec;
import dev.likewise.node.security.WatchedFiles;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricSamples;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.telemetry.Threshold;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import io.netty.handler.codec.http.HttpMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up authentication for both ports, and owns its threads and watched files. Thread-safe. */
public final class Auth implements Monitored, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Auth.class);
    private static final long POLL_MILLIS = 1_000;

    private final Optional<JwtSettings> jwt;
    private final Credentials credentials;
    private final Optional<AdminAccess> admin;
    private final AuditLog log;
    private final List<WatchedFiles<?>> files = new ArrayList<>();
    private final Optional<ProviderKeys> provider;
    private final AuthReadiness readiness;
    private final List<Worker> workers = new ArrayList<>();

    private Auth(
            ApiSettings api, Clock clock, HttpCounters counters, Budgets budgets, Supervisor supervisor, AuditLog log)
            throws IOException {
        AuthSettings settings = api.auth();
        this.log = log;
        jwt = settings.jwt();
        provider = jwt.flatMap(JwtSettings::providerSetting).isPresent()
                ? Optional.of(new ProviderKeys(jwt.get()))
                : Optional.empty();
        Optional<TokenVerifier> verifier = Optional.empty();
        if (settings.visitors().filter(VisitorSettings::generatesKey).isPresent()) {
            VisitorTokens.generateKeyFile(settings.visitors().get().keyFile());
        }
        if (settings.jwt().isPresent() || settings.visitors().isPresent()) {
            verifier = Optional.of(
                    new TokenVerifier(settings, provider.isPresent() ? provider.get()::current : () -> KeySet.EMPTY));
            files.add(verifier.get().files());
        }
        Optional<BearerCredentials> bearer = verifier.map(tokens -> new BearerCredentials(
                new TokenCache(tokens, clock, Ticker.systemTicker()), provider, budgets, counters, log));
        if (settings.adminCredentialsFile().isPresent()) {
            Path file = settings.adminCredentialsFile().get();
            AdminCredentials known = new AdminCredentials(file);
            files.add(new WatchedFiles<>(List.of(file), () -> {
                var before = known.all();
                try {
                    return known.reload();
                } finally {
                    log.credentialsChanged(before, known.all());
                }
            }));
            admin = Optional.of(new AdminAccess(known, bearer.filter(any -> jwt.isPresent()), counters, log));
        } else {
            admin = Optional.empty();
        }
        credentials = settings.needsTokens() ? bearer.orElseThrow() : new ClaimedCredentials(bearer);
        // Threads start last, so that no exception leaves one running.
        Worker watch = supervisor.worker("auth-files");
        workers.add(watch);
        readiness = new AuthReadiness(api, verifier, provider, watch);
        files.forEach(file -> watch.repeat(Duration.ofMillis(POLL_MILLIS), file::poll));
        watch.repeat(AuditLog.INTERVAL, log::flush);
        provider.ifPresent(keys -> {
            Worker fetch = supervisor.worker("auth-provider");
            workers.add(fetch);
            keys.start(fetch);
        });
        slowSignatures(jwt).ifPresent(LOG::warn);
    }

    /**
     * Reads the files, fetches the identity provider's keys and starts the threads. Blocks.
     *
     * @param clock the wall clock, for the validity period of tokens
     * @throws IOException if a file cannot be used, in which case no thread is left running
     */
    public static Auth start(
            ApiSettings settings,
            Clock clock,
            HttpCounters counters,
            Budgets budgets,
            Supervisor supervisor,
            AuditLog log)
            throws IOException {
        return new Auth(settings, clock, counters, budgets, supervisor, log);
    }

    /**
     * Validates the files without starting anything. Blocks.
     *
     * @param data the data directory of a node, which is checked elsewhere
     * @throws IOException if a file cannot be used
     */
    public static void requireReadable(AuthSettings settings, Optional<Path> data) throws IOException {
        if (settings.jwt().isPresent()) {
            KeySet.read(settings.jwt().get());
            KeyEndpoint.tls(settings.jwt().get());
            Optional<Path> cache = settings.jwt().get().cacheFile();
            if (cache.isPresent()) {
                SecretFile.requireProtected("jwt-cache-file", cache.get());
            }
            if (cache.isPresent() && !cache.equals(data.map(dir -> dir.resolve(JwtSettings.OWN_CACHE)))) {
                ProviderKeys.requireReplaceable(cache.get());
            }
        }
        if (settings.visitors().isPresent()) {
            VisitorTokens.requireUsable(settings.visitors().get());
        }
        if (settings.adminCredentialsFile().isPresent()) {
            new AdminCredentials(settings.adminCredentialsFile().get()).reload();
        }
    }

    /**
     * What a process would report after its start.
     *
     * @param notReady see {@link AuthReadiness#notReady}
     */
    public record Probe(Optional<String> notReady, List<String> warnings) {}

    /**
     * Fetches the identity provider's keys once, which blocks for up to ten seconds. Writes nothing.
     *
     * @param data the data directory of a node
     * @throws IOException if a file cannot be used
     */
    public static Probe probe(ApiSettings api, Optional<Path> data) throws IOException {
        AuthSettings settings = api.auth();
        List<String> warnings = new ArrayList<>();
        slowSignatures(settings.jwt()).ifPresent(warnings::add);
        Stream<TokenHistory.Value> keys = KeySet.read(settings.jwtSettings()).values();
        if (settings.jwt().flatMap(JwtSettings::providerSetting).isPresent()) {
            ProviderKeys provider = new ProviderKeys(settings.jwtSettings());
            Optional<String> problem = provider.probe();
            if (provider.current().size() == 0) {
                return new Probe(problem, warnings);
            }
            problem.ifPresent(warnings::add);
            keys = Stream.concat(keys, provider.current().values());
        }
        if (settings.visitors().isPresent()) {
            keys = Stream.concat(keys, VisitorTokens.values(settings.visitors().get()));
        }
        return new Probe(TokenHistory.conflict(data.map(TokenHistory::read).orElse(List.of()), api, keys), warnings);
    }

    private static Optional<String> slowSignatures(Optional<JwtSettings> jwt) {
        return jwt.filter(keys ->
                        keys.jwksFile().isPresent() || keys.providerSetting().isPresent())
                .flatMap(unused -> SignatureProvider.nativeFailure())
                .map(reason -> "Signatures are verified by the JDK, which accepts only a few hundred new ES256 tokens"
                        + " per second and core, because Conscrypt cannot be loaded (" + reason
                        + "): use a system with glibc, and a temporary directory that is writable and not noexec");
    }

    /** Returns the authenticator of the public port. */
    public Credentials credentials() {
        return credentials;
    }

    public AuthReadiness readiness() {
        return readiness;
    }

    /** Returns the gate of the admin port; empty if that port has no credentials. */
    public Optional<Gate> adminGate() {
        return admin.map(Gate.class::cast);
    }

    /** Returns a gate for the public port that admits every request, and records the refusals of routes with roles. */
    public Gate publicGate() {
        return new Gate() {
            @Override
            public void check(Request request) {}

            @Override
            public void refused(Request request, int status) {
                if (!request.spec().roles().isEmpty()) {
                    log.refused(request, Map.of("status", status));
                }
            }
        };
    }

    /** Returns the authenticator for requests that the admin port's gate has admitted. */
    public Authenticator operators() {
        return admin.map(Authenticator.class::cast).orElse(Authenticator.OPERATOR);
    }

    /**
     * Prepares a route for the admin port. It writes to the audit log, unless all that it does is to report a state.
     *
     * @throws IllegalArgumentException if it declares no role, or lets a read-only role change something
     */
    public RouteSpec onAdminPort(RouteSpec spec) {
        boolean reportsState = spec.open()
                || spec.roles().contains(Role.METRICS)
                || spec.roles().contains(Role.OPERATOR);
        if (reportsState ? !spec.method().equals(HttpMethod.GET) : spec.roles().isEmpty()) {
            throw new IllegalArgumentException(
                    spec.method() + " " + spec.template() + ": no suitable role is declared");
        }
        return reportsState ? spec : spec.around((request, responder) -> log.record(spec.route(), request, responder));
    }

    /**
     * Prepares a route for the public port, where the audit log records the callers that have one of its roles. A gateway
     * may speak for any user and any other scope, but not for a consumer of the feed. That consumer's own token must
     * be valid on this node's admin port, or the gateway's credential would suffice to export everything.
     */
    public RouteSpec onPublicPort(RouteSpec spec) {
        if (spec.roles().isEmpty()) {
            return spec;
        }
        boolean checksScopes = credentials instanceof BearerCredentials;
        return spec.around((request, responder) -> {
            Runnable recorded = () -> log.record(spec.route(), request, responder);
            if (request.isForwarded() && spec.roles().contains(Role.FEED)) {
                operators().identify(request, responder, recorded);
            } else if (checksScopes && spec.roleOf(request.caller()).isPresent()) {
                recorded.run();
            } else {
                spec.route().handle(request, responder);
            }
        });
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        // A process without any key files exports the metric too.
        WatchedFiles.unusable(out).is(0);
        files.forEach(file -> file.writeMetrics(out));
        out.gauge(
                        "likewise_signature_fallback",
                        "1 if token signatures are verified by the JDK, which is much slower, because the native library"
                                + " cannot be loaded.")
                .is(slowSignatures(jwt).isPresent() ? 1 : 0);
        provider.ifPresentOrElse(keys -> keys.writeMetrics(out), () -> ProviderKeys.writeMetrics(out, false, false));
    }

    @Override
    public void checkHealth(HealthCheck check) {
        files.forEach(file -> file.checkHealth(check));
        provider.ifPresent(keys -> keys.checkHealth(check));
        slowSignatures(jwt).ifPresent(check::warn);
        if (check.metrics().increase("likewise_logging_dropped_total", "log", "audit") > 0) {
            check.raise(Alert.AUDIT_LOG_INCOMPLETE, "", List.of(), check.node());
        }
        double rejected = check.metrics().increase("likewise_tokens_rejected_total", "reason", "key", "signature");
        if (MetricSamples.extrapolate(rejected, Alert.UNKNOWN_KEY_WINDOW) >= Threshold.UNKNOWN_KEY_TOKENS.value()) {
            Stream<Path> keyFiles = Stream.concat(
                    jwt.flatMap(JwtSettings::jwksFile).stream(), jwt.flatMap(JwtSettings::secretFile).stream());
            check.raise(Alert.UNKNOWN_TOKEN_KEYS, "", check.keyFileSteps(keyFiles), check.node());
        }
    }

    @Override
    public void close() {
        workers.forEach(Worker::close);
        log.flush();
    }
}
