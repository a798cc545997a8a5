package dev.likewise.node.http.auth;

import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.JWKSetCacheRefreshEvaluator;
import com.nimbusds.jose.jwk.source.JWKSetSource;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.jwk.source.RateLimitedJWKSetSource;
import com.nimbusds.jose.proc.SecurityContext;
import dev.likewise.common.CheckedText;
import dev.likewise.common.PrivateFiles;
import dev.likewise.common.ProtectedFiles;
import dev.likewise.common.ShellWords;
import dev.likewise.common.Trees;
import dev.likewise.node.config.AuthSettings.JwtSettings;
import dev.likewise.node.telemetry.Alert;
import dev.likewise.node.telemetry.Health.Step;
import dev.likewise.node.telemetry.HealthCheck;
import dev.likewise.node.telemetry.MetricWriter;
import dev.likewise.node.telemetry.Monitored;
import dev.likewise.node.work.Worker;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current keys of the identity provider (ADR 0060). They are fetched periodically, and whenever a token names an
 * unknown key, but at most twice in five seconds. The latest set that the provider has published replaces all earlier
 * ones, and stays in use while fetching fails, also across restarts.
 *
 * <p>A token with an unknown key waits for a fetch that begins after its arrival. A key rotation therefore fails no
 * request, even if forged tokens have used up the rate. Thread-safe.
 */
final class ProviderKeys implements Monitored {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderKeys.class);
    private static final Duration RATE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(20);

    private final JwtSettings settings;
    private final KeyEndpoint endpoint;
    private final JWKSetSource<SecurityContext> source;
    private final long startNanos = System.nanoTime();
    private final Queue<Waiter> arrivals = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean wanted = new AtomicBoolean(true);

    private volatile Runnable trigger;
    private volatile KeySet keys = KeySet.EMPTY;
    private volatile KeySet withdrawn = KeySet.EMPTY;
    private volatile Optional<String> fetchFailure = Optional.empty();
    private volatile Optional<String> saveFailure = Optional.empty();

    // Confined to the worker.
    private final List<Waiter> waiting = new ArrayList<>();
    private KeySet previous = KeySet.EMPTY;
    private String installedJson = "";
    private String savedJson = "";

    /** @param tried the keys that did not verify the token */
    private record Waiter(JWSHeader header, KeySet tried, Runnable next) {}

    /**
     * Reads the saved keys. Blocks.
     *
     * @throws IOException if {@code jwt-ca-file} cannot be used
     */
    ProviderKeys(JwtSettings settings) throws IOException {
        this.settings = settings;
        this.endpoint = new KeyEndpoint(settings);
        this.source = new RateLimitedJWKSetSource<>(endpoint, RATE_INTERVAL.toMillis(), null);
        settings.cacheFile().ifPresent(this::load);
    }

    /**
     * Fetches the keys, and keeps them current. The first fetch blocks for up to ten seconds, so that a key that was
     * withdrawn while this process was down is not accepted even briefly. Its failure is only reported.
     */
    void start(Worker worker) {
        poll();
        trigger = worker.repeatOnDemand(POLL, this::poll);
        worker.repeat(Duration.ofMillis(settings.refreshMillis()), this::requestFetch);
        // A process without keys is not ready, so no token arrives that would cause a fetch.
        worker.repeat(RATE_INTERVAL, () -> whyMissing().ifPresent(reason -> requestFetch()));
    }

    /** Fetches the keys once, without saving them, and returns why that has failed. Blocks. */
    Optional<String> probe() {
        try {
            install(endpoint.getJWKSet(JWKSetCacheRefreshEvaluator.forceRefresh(), 0, null));
        } catch (KeySourceException e) {
            fetchFailure = Optional.of(e.getMessage());
        }
        return problem();
    }

    /** Returns why no usable key is known, or empty if one is. */
    Optional<String> whyMissing() {
        KeySet known = keys;
        return known.size() > 0 ? Optional.empty() : fetchFailure.or(() -> endpoint.whyUnusable(known));
    }

    private Optional<String> problem() {
        return fetchFailure.or(() -> endpoint.whyUnusable(keys));
    }

    /** Never blocks. */
    KeySet current() {
        return keys;
    }

    /** Whether the last fetch failed, in which case an unknown key may well be valid. */
    boolean areStale() {
        return fetchFailure.isPresent();
    }

    /**
     * Whether the key was removed by the latest change, and another fetch has confirmed that. Many users may have such
     * tokens, and should learn at once that they need new ones. One response may come from a replica that lags.
     */
    boolean hasWithdrawn(JWSHeader header) {
        return !withdrawn.candidates(header).isEmpty()
                && keys.candidates(header).isEmpty();
    }

    /**
     * Requests a fetch for a token whose key is unknown. Never blocks. The caller limits the number of such tokens.
     *
     * @param next runs on the worker, when the key has arrived or the fetch has ended
     */
    void awaitKey(JWSHeader header, Runnable next) {
        arrivals.add(new Waiter(header, keys, next));
        trigger.run();
    }

    /** Never blocks. */
    void requestFetch() {
        wanted.set(true);
        trigger.run();
    }

    /** Fetches the keys if that is needed, and returns whether the rate limit has postponed it. */
    private boolean poll() {
        for (Waiter arrived = arrivals.poll(); arrived != null; arrived = arrivals.poll()) {
            waiting.add(arrived);
        }
        release(waiter -> !keys.equals(waiter.tried())
                && !keys.candidates(waiter.header()).isEmpty());
        if (!wanted.getAndSet(false) && waiting.isEmpty()) {
            return false;
        }
        try {
            long nowMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            install(source.getJWKSet(JWKSetCacheRefreshEvaluator.forceRefresh(), nowMillis, null));
            fetchFailure.ifPresent(unused -> LOG.info("The identity provider's keys can be fetched again"));
            fetchFailure = Optional.empty();
        } catch (RateLimitReachedException e) {
            wanted.set(true);
            return true;
        } catch (KeySourceException e) {
            if (fetchFailure.isEmpty()) {
                LOG.warn("{}; {} known keys remain in use", e.getMessage(), keys.size());
            }
            fetchFailure = Optional.of(e.getMessage());
        }
        release(waiter -> true);
        settings.cacheFile().ifPresent(this::save);
        return false;
    }

    private void release(Predicate<Waiter> isDue) {
        List<Waiter> due = waiting.stream().filter(isDue).toList();
        waiting.removeIf(isDue);
        due.forEach(waiter -> waiter.next().run());
    }

    private void install(JWKSet published) {
        if (published.toString().equals(installedJson)) {
            withdrawn = previous;
            return;
        }
        installedJson = published.toString();
        withdrawn = KeySet.EMPTY;
        previous = keys;
        keys = KeySet.of(endpoint.url().toString(), published.getKeys());
        LOG.info(
                "Using {} of the {} keys of {}",
                keys.size(),
                published.getAdditionalMembers().get(KeyEndpoint.LISTED),
                endpoint.url());
    }

    /**
     * Rejects a cache file that cannot be written, or that holds something else, which saving would destroy. A full disk
     * is no reason not to start. Writes nothing, and blocks.
     */
    static void requireReplaceable(Path file) throws KeyFileException {
        Path directory = file.toAbsolutePath().getParent();
        while (directory != null && !Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            directory = directory.getParent();
        }
        if (Files.isDirectory(file) || !Files.isDirectory(directory) || !Files.isWritable(directory)) {
            throw new KeyFileException(
                    "jwt-cache-file", file, "cannot be written", "a file in a writable directory", null);
        }
        try (InputStream in = Files.newInputStream(file)) {
            String start = new String(in.readNBytes(5), StandardCharsets.ISO_8859_1);
            // A cache file is empty, or begins with the URL of its source.
            if (start.matches("|http[s:]") || file.endsWith(JwtSettings.OWN_CACHE)) {
                return;
            }
        } catch (NoSuchFileException e) {
            return;
        } catch (IOException e) {
            throw new KeyFileException(
                    "jwt-cache-file", file, "cannot be read: " + Trees.reason(e), "a file of this process", e);
        }
        throw new KeyFileException(
                "jwt-cache-file",
                file,
                "holds something else",
                "a new file; your own keys belong in jwt-jwks-file",
                null);
    }

    /** The file names its source, so that saved keys are never used for another provider, and hide no wrong setting. */
    private void load(Path file) {
        try {
            if (ProtectedFiles.isForeign(file)) {
                LOG.warn("jwt-cache-file: ignoring '{}', which belongs to another user", file);
                return;
            }
            List<String> lines = CheckedText.read(file).orElse(List.of());
            if (lines.size() == 2 && lines.get(0).equals(endpoint.source())) {
                install(JWKSet.parse(lines.get(1)));
                savedJson = installedJson;
            }
        } catch (IOException | ParseException e) {
            LOG.warn("jwt-cache-file: ignoring '{}', which cannot be read", file, e);
        }
    }

    private void save(Path file) {
        try {
            if (!savedJson.equals(installedJson)) {
                PrivateFiles.replace(file, CheckedText.encode(List.of(endpoint.source(), installedJson)));
                savedJson = installedJson;
            }
            saveFailure = Optional.empty();
        } catch (IOException e) {
            // The old file may have withdrawn keys. Deleting it also works on a full disk.
            savedJson = file.toFile().isFile() && file.toFile().delete() ? "" : savedJson;
            String failure = "jwt-cache-file: '" + file + "' cannot be written (" + Trees.reason(e)
                    + "), so a restart needs the identity provider: free space, or choose a writable directory";
            if (saveFailure.isEmpty()) {
                LOG.warn(failure);
            }
            saveFailure = Optional.of(failure);
        }
    }

    @Override
    public void writeMetrics(MetricWriter out) {
        writeMetrics(out, areStale() && keys.size() > 0, keys.size() == 0);
    }

    /** A process without a provider exports the metrics too. */
    static void writeMetrics(MetricWriter out, boolean stale, boolean missing) {
        out.gauge(
                        "likewise_provider_keys_stale",
                        "1 if the identity provider's keys are known, but the last fetch failed.")
                .is(stale ? 1 : 0);
        out.gauge(
                        "likewise_provider_keys_missing",
                        "1 if there is an identity provider, but no usable key of it is known.")
                .is(missing ? 1 : 0);
    }

    @Override
    public void checkHealth(HealthCheck check) {
        problem().ifPresent(reason -> {
            Step fetch = check.machine()
                    .shell("check what the provider responds:", "curl -iL " + ShellWords.quoted(endpoint.url()));
            check.raise(
                    keys.size() == 0 ? Alert.NO_PROVIDER_KEYS : Alert.PROVIDER_KEYS_STALE,
                    reason,
                    List.of(fetch),
                    check.node());
            check.warn(reason);
        });
        saveFailure.ifPresent(check::warn);
    }
}
