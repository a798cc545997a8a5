package dev.likewise.node.http.auth;

import com.github.benmanes.caffeine.cache.Ticker;
import dev.likewise.node.budget.Budgets;
import dev.likewise.node.budget.Resource;
import dev.likewise.node.config.Settings.JwtSettings;
import dev.likewise.node.http.auth.AuthSettings.Visitors;
import dev.likewise.node.http.server.Dispatcher.Gate;
import dev.likewise.node.http.server.Dispatcher.Identification;
import dev.likewise.node.http.server.FairExecutor;
import dev.likewise.node.http.server.HttpCounters;
import dev.likewise.node.security.WatchedFiles;
import dev.likewise.node.work.Supervisor;
import dev.likewise.node.work.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Sets up authentication for both ports, and owns its threads and watched files. Safe for all threads. */
public final class Auth implements AutoCloseable {
    private static final long POLL_MILLIS = 1_000;
    private static final String ADMIN_SETTING = "admin-token-file";

    /** Without {@code auth jwt} all checks are cheap, and one thread is enough. */
    private static final int VISITOR_THREADS = 1;

    private final Credentials credentials;
    private final Optional<AdminTokenGate> adminGate;
    private final List<WatchedFiles<?>> files = new ArrayList<>();
    private final Optional<FairExecutor> pool;
    private final Worker watch;

    private Auth(AuthSettings settings, Clock clock, HttpCounters counters, Budgets budgets, Supervisor supervisor)
            throws IOException {
        Optional<WatchedFiles<TokenCache>> cache = Optional.empty();
        if (settings.visitors().filter(Visitors::makesKey).isPresent()) {
            VisitorTokens.makeKeyFile(settings.visitors().get().keyFile());
        }
        if (settings.jwt().isPresent() || settings.visitors().isPresent()) {
            cache = Optional.of(cache(settings, clock));
            files.add(cache.get());
        }
        if (settings.adminTokenFile().isPresent()) {
            Path file = settings.adminTokenFile().get();
            WatchedFiles<AdminTokens> tokens =
                    new WatchedFiles<>(List.of(file), () -> AdminTokens.read(ADMIN_SETTING, file));
            files.add(tokens);
            adminGate = Optional.of(new AdminTokenGate(tokens, counters));
        } else {
            adminGate = Optional.empty();
        }
        // Threads start last, so that no exception leaves one running.
        pool = cache.map(used -> new FairExecutor(
                supervisor,
                "auth",
                settings.jwt().map(JwtSettings::threads).orElse(VISITOR_THREADS),
                budgets.of(Resource.QUEUED_TOKEN_CHECKS),
                budgets.workerCpu()));
        Optional<BearerCredentials> bearer =
                cache.map(tokens -> new BearerCredentials(tokens, pool.orElseThrow(), counters));
        credentials = settings.needsTokens() ? bearer.orElseThrow() : new ClaimedCredentials(bearer);
        watch = supervisor.worker("auth-files");
        files.forEach(file -> watch.repeat(Duration.ofMillis(POLL_MILLIS), file::look));
    }

    /**
     * Reads the files and starts the threads. Blocks.
     *
     * @param clock the time of day, for the validity of tokens
     * @throws IOException if a file cannot be used; nothing is left running then
     */
    public static Auth start(
            AuthSettings settings, Clock clock, HttpCounters counters, Budgets budgets, Supervisor supervisor)
            throws IOException {
        return new Auth(settings, clock, counters, budgets, supervisor);
    }

    /**
     * Reads the files only. Blocks.
     *
     * @throws KeyFileException if one cannot be used
     */
    public static void requireReadable(AuthSettings settings) throws KeyFileException {
        // A key that the node makes comes later, because an empty data directory must stay empty until it has a store.
        var unused = new TokenVerifier(settings.jwt(), settings.visitors().filter(visitors -> !visitors.makesKey()));
        if (settings.adminTokenFile().isPresent()) {
            AdminTokens.read(ADMIN_SETTING, settings.adminTokenFile().get());
        }
    }

    private static WatchedFiles<TokenCache> cache(AuthSettings settings, Clock clock) throws IOException {
        List<Path> files = Stream.of(
                        settings.jwt().flatMap(JwtSettings::secretFile),
                        settings.jwt().flatMap(JwtSettings::jwksFile),
                        settings.visitors().map(Visitors::keyFile))
                .flatMap(Optional::stream)
                .toList();
        return TokenCache.watching(
                files, () -> new TokenVerifier(settings.jwt(), settings.visitors()), clock, Ticker.systemTicker());
    }

    /** Identifies the callers of the public port. */
    public Credentials credentials() {
        return credentials;
    }

    /** The gate of the admin port; empty if that port has no token. */
    public Optional<Gate> adminGate() {
        return adminGate.map(Gate.class::cast);
    }

    /** Identifies the callers that the gate of the admin port has admitted. */
    public Identification operators() {
        return adminGate.map(Identification.class::cast).orElse(Identification.OPERATOR);
    }

    /** One sentence for each file that is unusable now. */
    public List<String> fileTroubles() {
        return files.stream().flatMap(file -> file.trouble().stream()).toList();
    }

    @Override
    public void close() {
        watch.cancel();
        pool.ifPresent(FairExecutor::close);
    }
}
