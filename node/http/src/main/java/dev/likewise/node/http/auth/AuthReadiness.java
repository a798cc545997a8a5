package dev.likewise.node.http.auth;

import dev.likewise.node.config.ApiSettings;
import dev.likewise.node.http.auth.TokenHistory.Value;
import dev.likewise.node.work.Worker;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a process that has just started from being ready while it would reject its users' tokens, so that a rolling
 * update with a wrong setting stops there (ADR 0076). It needs the identity provider's keys, and settings that fit the
 * {@link TokenHistory}. Thread-safe.
 */
public final class AuthReadiness {
    private static final Logger LOG = LoggerFactory.getLogger(AuthReadiness.class);
    private static final Duration SAVE_DELAY = Duration.ofMillis(10);

    private final ApiSettings settings;
    private final Optional<TokenVerifier> verifier;
    private final Optional<ProviderKeys> provider;
    private final Worker worker;

    /** The history of other processes; empty while a gateway has yet to receive it. */
    private volatile Optional<List<Value>> inherited = Optional.of(List.of());

    /** @param verifier empty if the process uses no tokens */
    AuthReadiness(
            ApiSettings settings, Optional<TokenVerifier> verifier, Optional<ProviderKeys> provider, Worker worker) {
        this.settings = settings;
        this.verifier = verifier;
        this.provider = provider;
        this.worker = worker;
    }

    /** Returns the history of this process; empty if it uses no tokens. */
    public Optional<TokenHistory> history() {
        return verifier.map(TokenVerifier::history);
    }

    /** Records that a page of this origin, which {@code cors-origins} lists, has sent a request. */
    public void recordOrigin(String origin) {
        history().ifPresent(history -> history.add(List.of(Value.ofOrigin(origin))));
    }

    /** Continues the history in a node's data directory. Call it before the ports open. Blocks. */
    public void keepHistoryIn(Path data) {
        history().ifPresent(history -> {
            history.add(TokenHistory.read(data));
            history.onChange(worker.repeatOnDemand(SAVE_DELAY, () -> {
                try {
                    history.write(data);
                } catch (IOException e) {
                    // The node reports a full or failing disk itself.
                    LOG.info("Cannot save {}: {}", data.resolve(TokenHistory.FILE), e.toString());
                }
                return false;
            }));
        });
    }

    /** Keeps a gateway unready until {@link #inherit}. Call it before the ports open. */
    public void expectInheritedHistory() {
        inherited = Optional.empty();
    }

    /** Replaces the history of the other gateways, except for their origins, because they may serve other sites. */
    public void inherit(List<Value> history) {
        inherited = Optional.of(history.stream()
                .filter(value -> !value.setting().equals(TokenHistory.ORIGINS))
                .toList());
    }

    /** Returns why the process must not receive clients yet, with the remedy; empty if it may. Never blocks. */
    public Optional<String> notReady() {
        return provider.flatMap(ProviderKeys::whyMissing)
                .or(() -> inherited.isEmpty()
                        ? Optional.of("no node has reported yet which tokens the other gateways accept")
                        : conflict());
    }

    private Optional<String> conflict() {
        return verifier.flatMap(tokens -> TokenHistory.conflict(
                Stream.concat(inherited.orElse(List.of()).stream(), tokens.history().values().stream())
                        .toList(),
                settings,
                tokens.keys()));
    }
}
